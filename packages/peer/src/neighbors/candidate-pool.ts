/**
 * Decides which peers to try next, and when:
 * - after a refusal or failure a peer is left alone for a while, twice as long each time in a row;
 * - attempts have a rate limit, so that a list of dead addresses costs little;
 * - dead neighbors are tried again in turn, regardless of backoff: a partition may separate them.
 */
import { addressOf, type NodeId } from '@hearsay/common/address';
import type { Limits } from '@hearsay/common/limits';
import type { Timer } from '@hearsay/common/node/timers';
import type { ConnectRefusal, RequestFailure } from '@hearsay/common/reasons';
import { TokenBucket } from '@hearsay/common/token-bucket';
import type { PeerContext } from '../context.js';
import type { Neighbor } from './neighbor.js';
import type { NeighborSelector } from './neighbor-selector.js';
import { checkHangUp } from './probe.js';

interface Backoff {
  readonly sinceMs: number;
  readonly untilMs: number;
  /** Failures in a row. */
  readonly failures: number;
  /** Times that it closed the connection without an answer. */
  readonly hangUps: number;
}

export class CandidatePool {
  private readonly backoffs = new Map<NodeId, Backoff>();
  private readonly reconnectQueue: ReconnectQueue;
  private readonly requestRate: TokenBucket;
  private readonly retryTimer: Timer;
  /** Set when backoffs were shortened. */
  private readonly earlyRetryTimer: Timer;

  /** @param retry called when candidates may be available again. */
  constructor(
    private readonly context: PeerContext,
    private readonly selector: NeighborSelector,
    retry: () => void,
  ) {
    const { limits, timers } = context;
    this.reconnectQueue = new ReconnectQueue(limits);
    this.requestRate = new TokenBucket(
      limits.connectRequestsMax,
      limits.connectRequestsPerSecondMax,
    );
    this.retryTimer = timers.create(retry);
    this.earlyRetryTimer = timers.create(retry);
  }

  /** Returns fewer than `count` if there are no more, or the rate limit is reached. */
  pick(
    knownPeers: readonly NodeId[],
    isEligible: (id: NodeId) => boolean,
    count: number,
  ): NodeId[] {
    if (count <= 0) return [];
    const { runtime, random } = this.context;
    const nowMs = runtime.monotonicMs();
    const isReady = () => this.requestRate.readyAtMs(nowMs) <= nowMs;
    const isAvailable = (id: NodeId) => isEligible(id) && !this.isBackingOff(id, nowMs);
    const drawn = isReady() ? this.selector.pick(knownPeers, isAvailable, count, random) : [];
    const picks = drawn.filter(() => this.requestRate.take(nowMs));
    if (picks.length < count && !isReady()) this.retryTimer.set(this.requestRate.readyAtMs(nowMs));
    return picks;
  }

  nextLost(isEligible: (id: NodeId) => boolean): NodeId | undefined {
    return this.reconnectQueue.next(this.context.runtime.monotonicMs(), isEligible);
  }

  isLost(id: NodeId): boolean {
    return this.reconnectQueue.has(id);
  }

  /** A short pause that does not count as a failure. */
  pause(id: NodeId): void {
    this.setBackoff(id, this.context.limits.candidateRestMs, this.failuresOf(id));
  }

  recordRefusal(id: NodeId, reason: ConnectRefusal): void {
    this.context.log.write({ event: 'neighbor-refused', neighbor: id, reason, by: id });
    if (reason === 'duplicate') return this.pause(id);
    const { refreshFewMs, candidateRestMs, candidateRestMsMax } = this.context.limits;
    // By then a full peer has asked its seeds whether this peer is listed.
    const firstMs = reason === 'full' ? refreshFewMs : candidateRestMs;
    this.backOffLonger(id, candidateRestMsMax, firstMs);
  }

  /** @param isAlone whether this peer has no neighbors: then others may have started with it. */
  recordFailure(id: NodeId, reason: RequestFailure | 'classic', isAlone = false): void {
    if (this.reconnectQueue.has(id)) return this.pause(id);
    // Where classic peers are refused, one is dialed again and again: log only the first time.
    const isNews = this.failuresOf(id) === 0 || this.context.settings.refusesClassic !== true;
    if (isNews) this.context.log.write({ event: 'connect-failed', neighbor: id, reason });
    // This was a problem of this machine.
    if (reason === 'no-resources') return this.pause(id);
    const { refreshFewMs, candidateRestMs, candidateRestMsMax } = this.context.limits;
    this.backOffLonger(id, candidateRestMsMax, isAlone ? refreshFewMs : candidateRestMs);
    if (reason === 'closed') this.recordHangUp(id);
  }

  /** After the second hang-up the tag is omitted, so make sure that the tag is the reason. */
  private recordHangUp(id: NodeId): void {
    const hangUps = this.backoffs.get(id)?.hangUps ?? 0;
    const count = (): void => {
      const backoff = this.backoffs.get(id);
      if (backoff) this.backoffs.set(id, { ...backoff, hangUps: hangUps + 1 });
    };
    if (hangUps % 3 !== 1) return count();
    // The check opens another connection.
    const mayConnect = this.requestRate.take(this.context.runtime.monotonicMs());
    if (mayConnect) checkHangUp(this.context, addressOf(id), count);
  }

  /**
   * Whether to omit the Hearsay tag. Some classic programs accept exactly three fields, and close
   * the connection otherwise. After two hang-ups, every third request omits the tag.
   */
  omitsTag(id: NodeId): boolean {
    return (this.backoffs.get(id)?.hangUps ?? 0) % 3 === 2;
  }

  /** These peers are alive, so the first, short backoff is enough. */
  shortenBackoffs(ids: readonly NodeId[]): void {
    const { runtime, limits } = this.context;
    const nowMs = runtime.monotonicMs();
    let lastMs = nowMs;
    for (const id of ids) {
      const backoff = this.backoffs.get(id);
      if (backoff === undefined) continue;
      const untilMs = Math.min(backoff.untilMs, backoff.sinceMs + limits.candidateRestMs);
      this.backoffs.set(id, { ...backoff, untilMs });
      lastMs = Math.max(lastMs, untilMs);
    }
    if (lastMs > nowMs) this.earlyRetryTimer.set(lastMs);
  }

  recordAccepted(id: NodeId): void {
    this.reconnectQueue.delete(id);
  }

  /** The next backoff starts short again. */
  clearBackoff(id: NodeId): void {
    this.backoffs.delete(id);
  }

  /** A neighbor that never proved itself only took a place from others. */
  recordLeft({ id, isProven }: Neighbor): void {
    if (isProven) this.pause(id);
    else this.backOffLonger(id, this.context.limits.unprovenRestMsMax);
  }

  /** Retried only if it was reachable before: only then can a partition have cut it off. */
  recordDead({ id, isProven, hasAnswered }: Neighbor): void {
    const wasThere = isProven || (hasAnswered && this.failuresOf(id) === 0);
    if (wasThere) this.queueReconnect(id);
  }

  queueReconnect(id: NodeId): void {
    this.reconnectQueue.add(id, this.context.runtime.monotonicMs());
  }

  private isBackingOff(id: NodeId, nowMs: number): boolean {
    return (this.backoffs.get(id)?.untilMs ?? 0) > nowMs;
  }

  private failuresOf(id: NodeId): number {
    return this.backoffs.get(id)?.failures ?? 0;
  }

  /** Doubles the backoff, up to `longestMs`. */
  private backOffLonger(
    id: NodeId,
    longestMs: number,
    firstMs = this.context.limits.candidateRestMs,
  ): void {
    const failures = this.failuresOf(id);
    this.setBackoff(id, Math.min(firstMs * 2 ** failures, longestMs), failures + 1);
  }

  private setBackoff(id: NodeId, pauseMs: number, failures: number): void {
    const { runtime, limits, random } = this.context;
    const { untilMs: beforeMs = 0, hangUps = 0 } = this.backoffs.get(id) ?? {};
    const sinceMs = runtime.monotonicMs();
    const untilMs = Math.max(beforeMs, sinceMs + random.jitter(pauseMs));
    this.backoffs.delete(id);
    if (this.backoffs.size >= limits.candidatesRestingMax) {
      const [oldest] = this.backoffs.keys();
      this.backoffs.delete(oldest as NodeId);
    }
    this.backoffs.set(id, { sinceMs, untilMs, failures, hangUps });
  }
}

/** Lost neighbors, tried in turn for an hour each. This heals partitions. */
export class ReconnectQueue {
  private readonly lostAtMs = new Map<NodeId, number>();

  constructor(private readonly limits: Limits) {}

  add(id: NodeId, nowMs: number): void {
    this.lostAtMs.delete(id);
    this.lostAtMs.set(id, nowMs);
    if (this.lostAtMs.size <= this.limits.lostNeighborsMax) return;
    const [first] = this.lostAtMs.keys();
    this.lostAtMs.delete(first as NodeId);
  }

  has(id: NodeId): boolean {
    return this.lostAtMs.has(id);
  }

  delete(id: NodeId): void {
    this.lostAtMs.delete(id);
  }

  /** The next eligible peer. Entries that are too old are removed. */
  next(nowMs: number, isEligible: (id: NodeId) => boolean): NodeId | undefined {
    for (const [id, atMs] of [...this.lostAtMs]) {
      this.lostAtMs.delete(id);
      if (nowMs - atMs > this.limits.lostNeighborMs) continue;
      this.lostAtMs.set(id, atMs); // Move it to the end.
      if (isEligible(id)) return id;
    }
    return undefined;
  }
}
