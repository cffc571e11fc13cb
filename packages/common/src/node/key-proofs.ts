/**
 * What happens when a node stops trusting a secret or an authority. A connection that was admitted
 * with it may belong to a node that has the new secret too. So the node first opens another
 * connection to each such node. A key that is admitted there keeps all its connections, and the
 * runtime closes the connections of the other keys.
 */
import { addressOf } from '../address.js';
import type { Fingerprint } from '../fingerprint.js';
import { LIMITS, type Limits } from '../limits.js';
import { OneShotRequest, type RequestContext } from './one-shot-request.js';

/** A key gets several rounds to be admitted again, because a dial can fail on a busy machine. */
const proofRounds = 3;

interface ProofRuntime {
  /** The connected keys whose last admission no longer counts. */
  unprovenKeys(): ReadonlySet<Fingerprint>;
  requestProofs(keys: ReadonlySet<Fingerprint>): void;
  disconnectUnproven(): void;
  after(delayMs: number, nextRound: () => void): void;
}

/** The runtime's part. Each round lasts as long as a dial may take. */
export function awaitProofs(runtime: ProofRuntime, roundsLeft = proofRounds): void {
  const keys = runtime.unprovenKeys();
  if (keys.size === 0) return;
  if (roundsLeft === 0) return runtime.disconnectUnproven();
  runtime.after(LIMITS.dialMs, () => awaitProofs(runtime, roundsLeft - 1));
  runtime.requestProofs(keys);
}

/** The node's part. The handshake admits both keys anew, so no message is needed. */
export function proveKeysAgain(
  context: RequestContext,
  { probesMax }: Limits,
  keys: ReadonlySet<Fingerprint>,
): void {
  // The dial has its own timeout. A second one could end the proofs of a node that was paused.
  const request = { text: '', isLineFramed: true, answerTimeoutMs: Number.POSITIVE_INFINITY };
  for (const id of context.connections.nodesWithKeys(keys).slice(0, probesMax))
    new OneShotRequest(context, { ...request, to: addressOf(id) }, () => {});
}
