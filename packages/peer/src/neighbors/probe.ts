/** Probes of a node over a separate connection to its address. */
import { type Address, formatAddress, type NodeId } from '@hearsay/common/address';
import {
  OneShotRequest,
  type OneShotRequestOptions,
  type OneShotRequestOutcome,
} from '@hearsay/common/node/one-shot-request';
import { encode } from '@hearsay/common/protocol/codec';
import { formatTimestamp } from '@hearsay/common/protocol/message';
import { TokenBucket } from '@hearsay/common/token-bucket';
import { getOrCreate } from '../bounded-map.js';
import type { PeerContext } from '../context.js';

export function livenessRequest({ runtime, self }: PeerContext): string {
  const timestamp = formatTimestamp(runtime.wallMs());
  return encode({ kind: 'liveness-request', timestamp, ...self });
}

/** The fields do not matter: any reply shows that the node is alive. */
export function isLivenessReply(text: string): boolean {
  return text.startsWith('Liveness Reply');
}

/** Sends a liveness request: by default as to a Hearsay peer, with a timeout of one interval. */
export function probeAddress(
  context: PeerContext,
  to: Address,
  done: (outcome: OneShotRequestOutcome) => void,
  {
    answerTimeoutMs = context.settings.livenessIntervalMs,
    isLineFramed = true,
  }: Partial<Pick<OneShotRequestOptions, 'answerTimeoutMs' | 'isLineFramed'>> = {},
): OneShotRequest {
  const text = livenessRequest(context);
  const options = { to, text, isLineFramed, answerTimeoutMs, isAnswer: isLivenessReply };
  return new OneShotRequest(context, options, done);
}

/**
 * Finds out why a node closed the connection without an answer. Some classic programs do so because
 * of the Hearsay tag. But a port proxy (`ssh -L`, `kubectl port-forward`, Docker) also accepts and
 * closes connections while the node behind it is down. A second, silent connection tells: only a
 * running node keeps it open.
 * @param textRejected called if the node is running.
 */
export function checkHangUp(context: PeerContext, to: Address, textRejected: () => void): void {
  const { limits } = context;
  const answerTimeoutMs = limits.connectAnswerMs;
  const request = { to, text: '', isLineFramed: false, answerTimeoutMs, isAnswer: () => false };
  new OneShotRequest(context, request, (outcome) => {
    if (outcome.kind === 'failed' && outcome.reason === 'unanswered') textRejected();
  });
}

export class AddressVerifier {
  private readonly probeRate: TokenBucket;
  private readonly rateByAddress = new Map<NodeId, TokenBucket>();

  /** @param verified called when the key at an address is known. */
  constructor(
    private readonly context: PeerContext,
    private readonly verified: (id: NodeId) => void,
  ) {
    const { connectRequestsMax, connectRequestsPerSecondMax } = context.limits;
    this.probeRate = new TokenBucket(connectRequestsMax, connectRequestsPerSecondMax);
  }

  /** Probes an address, at most once an interval. */
  verify(address: Address): void {
    const { knownKeys, runtime, settings, limits } = this.context;
    const id = formatAddress(address);
    if (knownKeys.isVerified(id)) return;
    const nowMs = runtime.monotonicMs();
    const perSecond = 1_000 / settings.livenessIntervalMs;
    const addressRate = getOrCreate(this.rateByAddress, id, limits.rememberedPeersMax, () => {
      return new TokenBucket(1, perSecond);
    });
    if (!addressRate.take(nowMs) || !this.probeRate.take(nowMs)) return;
    // The answer does not matter: the key was checked when the connection opened.
    probeAddress(this.context, address, () => {
      if (knownKeys.isVerified(id)) this.verified(id);
    });
  }
}
