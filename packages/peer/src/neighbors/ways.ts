/**
 * Without seeds, an address that this peer dials may be only a way to a member: a forwarded port, a
 * tunnel, a load balancer or an entrance. A way is never a neighbor. The peer that answers there is
 * known by the address that it gives itself, as if it had dialed.
 *
 * A load balancer may also lead to members that no neighbor knows. So the peer keeps asking who is
 * behind each way, with growing pauses. It asks with a liveness request, whose reply names the
 * responder. If the reply names this peer's address, the request has either come back to this
 * process, or has reached another process that lacks `--advertise`.
 */
import { addressOf, formatAddress, type NodeId } from '@hearsay/common/address';
import { backoffMs } from '@hearsay/common/backoff';
import { OneShotRequest, type OneShotRequestOutcome } from '@hearsay/common/node/one-shot-request';
import { decode, encode } from '@hearsay/common/protocol/codec';
import { type Timestamp, timestampWithRun } from '@hearsay/common/protocol/message';
import { sharedAddressRemedy } from '@hearsay/common/reasons';
import type { PeerContext } from '../context.js';
import type { CandidatePool } from './candidate-pool.js';
import type { Attempt, ConnectOutcome } from './connect-attempt.js';
import type { Discovery } from './discovery.js';
import type { Neighbor } from './neighbor.js';
import type { NeighborTable } from './neighbor-table.js';
import { isLivenessReply, probeAddress } from './probe.js';

export class Ways {
  /** Whether each open request has arrived at this process, by its timestamp. */
  private readonly cameBack = new Map<Timestamp, boolean>();
  private hasWarned = false;
  /** An address that has refused each request as a duplicate, while this peer was alone. */
  private duplicate: { readonly at: NodeId; readonly sinceMs: number } | undefined;

  constructor(
    private readonly context: PeerContext,
    private readonly discovery: Discovery,
    private readonly table: NeighborTable,
    private readonly candidates: CandidatePool,
  ) {}

  /** Seeds list only addresses that peers have given themselves, and no datagram follows a way. */
  get arePossible(): boolean {
    return this.discovery.contacts !== undefined && this.context.settings.transport !== 'udp';
  }

  /** A connect request is needless while the last peer behind a way is no stranger. */
  needsOnlyProbe(id: NodeId): boolean {
    const way = this.context.ways.get(id);
    return way !== undefined && !way.isEntrance && !this.isStranger(way.peer);
  }

  /** Whether the outcome of a connect request leaves open which peers are behind its address. */
  needsProbeAfter(id: NodeId, outcome: ConnectOutcome): boolean {
    const { ways, connectFailures } = this.context;
    if (!this.arePossible || this.table.has(id)) return false;
    const isContact = ways.has(id) || this.discovery.contacts?.ids.includes(id) === true;
    if (outcome.kind === 'refused')
      return ['self', 'duplicate'].includes(outcome.reason) && (isContact || this.table.size === 0);
    // A load balancer hangs up if it has chosen a peer that does not run.
    const isFirstFailure = outcome.kind === 'failed' && isContact && !connectFailures.has(id);
    return isFirstFailure && isHangUp(outcome.reason);
  }

  /**
   * Asks who is behind an address. The request is repeated until it finds a stranger, so that one
   * unlucky choice of a load balancer does not make this peer the first member.
   * @param otherwise is the outcome unless the address turns out to be a way.
   */
  probe(id: NodeId, done: (outcome: ConnectOutcome) => void, otherwise?: ConnectOutcome): Attempt {
    const { selfId, ways, limits, random } = this.context;
    // With a fixed number, a round robin could give each peer the same answer every time.
    let triesLeft = ways.has(id) ? 1 + random.below(2) : limits.balancerProbesMax;
    let found: NodeId | undefined;
    const answered = (outcome: OneShotRequestOutcome, isOwn: boolean): void => {
      const peer = responderOf(outcome);
      if (peer === selfId && !isOwn) {
        this.warn(`the peer behind ${id} has the same address`);
        ways.delete(id);
        return done({ kind: 'refused', reason: 'self' });
      }
      if (peer === id && otherwise !== undefined) return done(otherwise);
      found = isOwn ? (found ?? peer) : (peer ?? found);
      const reason = outcome.kind === 'failed' ? outcome.reason : 'unanswered';
      const isMiss = peer ? !this.isStranger(peer) : reason === 'refused' || isHangUp(reason);
      triesLeft -= 1;
      if (isMiss && peer !== id && triesLeft > 0) cancel = this.ask(id, answered);
      else done(found ? { kind: 'way', peer: found } : (otherwise ?? { kind: 'failed', reason }));
    };
    let cancel = this.ask(id, answered);
    return { hasSentRequest: false, cancel: () => cancel() };
  }

  /** A liveness request has arrived over a connection that belongs to no neighbor. */
  requestArrived(timestamp: Timestamp): void {
    if (this.cameBack.has(timestamp)) this.cameBack.set(timestamp, true);
  }

  /** Records the peer that has answered at an address, and when to try that address again. */
  found(id: NodeId, peer: NodeId): void {
    const { ways, connectFailures, limits } = this.context;
    connectFailures.delete(id);
    if (peer === id) return void ways.delete(id);
    const before = ways.get(id);
    const isNews = peer !== before?.peer && this.isStranger(peer) && !connectFailures.has(peer);
    const repeats = before === undefined || isNews ? 0 : before.repeats + 1;
    ways.setNewest(id, { peer, isEntrance: false, repeats });
    this.candidates.retryAfter(
      id,
      backoffMs(limits.balancerBackoffMs, repeats, limits.candidateBackoffMs),
    );
  }

  /** A neighbor is probed and redialed through its way, unless its own address leads to it too. */
  route(neighbor: Neighbor, way: NodeId): void {
    neighbor.route = addressOf(way);
    const done = (outcome: OneShotRequestOutcome): void => {
      if (responderOf(outcome) !== neighbor.id) return;
      neighbor.route = neighbor.address;
      this.discovery.addressVerified?.(neighbor.id);
    };
    const answerTimeoutMs = this.context.limits.tlsAnswerMs;
    probeAddress(this.context, neighbor.address, done, { answerTimeoutMs });
  }

  /**
   * Sees the outcome of each connect request. A peer that has restarted is a duplicate only until
   * the other end has counted the strikes of its former connection.
   */
  watchDuplicates(id: NodeId, outcome: ConnectOutcome): void {
    const { runtime, settings } = this.context;
    const isDuplicate = outcome.kind === 'refused' && outcome.reason === 'duplicate';
    if (!isDuplicate && this.duplicate?.at === id) this.duplicate = undefined;
    if (!isDuplicate || this.table.size > 0) return;
    this.duplicate ??= { at: id, sinceMs: runtime.monotonicMs() };
    const staleMs = (settings.strikesMax + 2) * settings.livenessIntervalMs;
    if (runtime.monotonicMs() > this.duplicate.sinceMs + staleMs)
      this.warn(`${id} is connected to another peer with the same address`);
  }

  connected(id: NodeId): void {
    this.context.ways.delete(id);
    this.duplicate = undefined;
  }

  private isStranger(peer: NodeId): boolean {
    return peer !== this.context.selfId && !this.table.isNeighborOrPending(peer);
  }

  /** Sends a liveness request with a unique timestamp. @returns a function that cancels it. */
  private ask(id: NodeId, done: (outcome: OneShotRequestOutcome, isOwn: boolean) => void) {
    const { runtime, random, self, limits } = this.context;
    const timestamp = timestampWithRun(runtime.wallMs(), random.below(1_000_000));
    const text = encode({ kind: 'liveness-request', timestamp, ...self });
    const answerTimeoutMs = limits.tlsAnswerMs;
    const options = { to: addressOf(id), text, isLineFramed: true, answerTimeoutMs };
    this.cameBack.set(timestamp, false);
    const request = new OneShotRequest(
      this.context,
      { ...options, isAnswer: isLivenessReply },
      (outcome) => {
        const isOwn = this.cameBack.get(timestamp) === true;
        this.cameBack.delete(timestamp);
        done(outcome, isOwn);
      },
    );
    return () => {
      this.cameBack.delete(timestamp);
      request.cancel();
    };
  }

  private warn(cause: string): void {
    const { runtime, selfId } = this.context;
    if (this.hasWarned) return;
    this.hasWarned = true;
    const [seeds, remedy] = [this.discovery.registeredSeeds, `${cause}: ${sharedAddressRemedy}`];
    runtime.record({ event: 'unreachable', advertised: selfId, seeds, remedy });
  }
}

/** The address in a liveness reply. The literal format has no port, and so names no peer. */
function responderOf(outcome: OneShotRequestOutcome): NodeId | undefined {
  const reply = outcome.kind === 'answered' ? decode(outcome.text) : undefined;
  if (!reply?.ok || reply.value.kind !== 'liveness-reply') return undefined;
  const { ownIp: ip, ownPort: port } = reply.value;
  return port === undefined ? undefined : formatAddress({ ip, port });
}

function isHangUp(reason: string): boolean {
  return reason === 'closed' || reason === 'hung-up';
}
