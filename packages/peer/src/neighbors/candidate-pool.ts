/**
 * Decides which peers to try next, and when:
 * - after a refusal or failure a peer is left alone for a while, twice as long each time in a row;
 * - an address that only one seed names is tried last, since that seed may lie (A16);
 * - attempts have a rate limit, so that a list of dead addresses costs little;
 * - dead neighbors are tried again in turn, regardless of backoff: a partition may separate them.
 */
import type { NodeId } from '@hearsay/common/address';
import { backoffMs } from '@hearsay/common/backoff';
import { BoundedMap } from '@hearsay/common/bounded-map';
import type { Timer } from '@hearsay/common/node/timers';
import type { ConnectRefusal, RequestFailure } from '@hearsay/common/reasons';
import { TokenBucket } from '@hearsay/common/token-bucket';
import type { PeerContext } from '../context.js';
import type { PeerLimits } from '../limits.js';
import { confirmedIds, type Discovery } from './discovery.js';
import type { Neighbor } from './neighbor.js';
import { selectByRank } from './neighbor-selector.js';

/** What the pool remembers of a peer that it leaves alone for a while. */
interface Rest {
  readonly sinceMs: number;
  untilMs: number;
  /** Failures in a row. */
  readonly failures: number;
}

export class CandidatePool {
  readonly lost: ReconnectQueue;
  private readonly rests: BoundedMap<NodeId, Rest>;
  private readonly requestRate: TokenBucket;
  private readonly retryTimer: Timer;
  /** Fires when the last of the shortened backoffs has ended. */
  private readonly earlyRetryTimer: Timer;
  /** Fires when the next way is due. */
  private readonly wayTimer: Timer;

  /** @param retry called when candidates may be available again. */
  constructor(
    private readonly context: PeerContext,
    private readonly discovery: Discovery,
    retry: () => void,
  ) {
    const { connectRequestsMax, connectRequestsPerSecondMax } = context.limits;
    this.lost = new ReconnectQueue(context.limits);
    this.rests = new BoundedMap(context.limits.candidateBackoffsMax);
    this.requestRate = new TokenBucket(connectRequestsMax, connectRequestsPerSecondMax);
    this.retryTimer = context.timers.create(retry);
    this.earlyRetryTimer = context.timers.create(retry);
    this.wayTimer = context.timers.create((nowMs) => {
      this.wakeForWays(nowMs);
      retry();
    });
  }

  /** Returns fewer than `count` peers if there are no more, or the rate limit is reached. */
  pick(isEligible: (id: NodeId) => boolean, count: number): NodeId[] {
    if (count <= 0) return [];
    const nowMs = this.context.runtime.monotonicMs();
    const isReady = () => this.requestRate.readyAtMs(nowMs) <= nowMs;
    const isAvailable = (id: NodeId) =>
      isEligible(id) && (this.rests.get(id)?.untilMs ?? 0) <= nowMs;
    const drawn = isReady() ? this.draw(isAvailable, count) : [];
    const picks = drawn.filter(() => this.requestRate.take(nowMs));
    if (picks.length < count && !isReady()) this.retryTimer.set(this.requestRate.readyAtMs(nowMs));
    return picks;
  }

  /**
   * Draws the addresses that several seeds name first. The others are taken from each seed's list
   * in turn, so that a long list gets no more attempts than a short one.
   */
  private draw(isAvailable: (id: NodeId) => boolean, count: number): NodeId[] {
    const { random, settings } = this.context;
    const { knownPeers, listsToCompare: lists = [] } = this.discovery;
    if (lists.length < 2)
      return selectByRank(knownPeers, settings.alpha, isAvailable, count, random);
    const picks: NodeId[] = [];
    const pickFrom = (ids: ReadonlySet<NodeId>, wanted: number): boolean => {
      const isCandidate = (id: NodeId) => ids.has(id) && !picks.includes(id) && isAvailable(id);
      const drawn = selectByRank(knownPeers, settings.alpha, isCandidate, wanted, random);
      picks.push(...drawn);
      return drawn.length > 0;
    };
    pickFrom(confirmedIds(lists), count);
    let turns = random.shuffle(lists).map((list) => new Set(list));
    while (turns.length > 0)
      turns = turns.filter((ids) => picks.length < count && pickFrom(ids, 1));
    return picks;
  }

  /** Leaves a peer alone for a short time, without counting a failure. */
  pause(id: NodeId): void {
    this.startRest(id, this.context.limits.candidateBackoffMs, this.failuresOf(id));
  }

  /** Tries an address again after this pause, whatever has failed there before. */
  retryAfter(id: NodeId, pauseMs: number): void {
    this.lost.delete(id);
    this.rests.delete(id);
    this.startRest(id, pauseMs, 0);
    this.wakeForWays(this.context.runtime.monotonicMs());
  }

  private wakeForWays(nowMs: number): void {
    const endsMs = [...this.context.ways.keys()].map((id) => this.rests.get(id)?.untilMs ?? 0);
    const nextMs = Math.min(...endsMs.filter((endMs) => endMs > nowMs));
    if (Number.isFinite(nextMs)) this.wayTimer.set(nextMs);
  }

  recordRefusal(id: NodeId, reason: ConnectRefusal): void {
    const { limits } = this.context;
    recordRefusedBy(this.context, id, reason);
    if (reason === 'duplicate') return this.pause(id);
    // A full peer may accept soon, once it has asked its seeds whether this peer is listed.
    this.backOff(id, reason === 'full' ? limits.refreshBackoffMsMax : limits.candidateBackoffMs);
  }

  /** @param isAlone whether this peer has no neighbors: the other peer may still be starting. */
  recordFailure(id: NodeId, reason: RequestFailure | 'classic', isAlone = false): void {
    const { log, settings } = this.context;
    if (this.lost.has(id)) return this.pause(id);
    // Where classic peers are refused, one is dialed again and again: log only the first time.
    const isNews = this.failuresOf(id) === 0 || !settings.refusesClassic;
    if (isNews) log.write({ event: 'connect-failed', neighbor: id, reason });
    // The other peer is not to blame if this machine has run out of sockets.
    if (reason === 'no-resources') return this.pause(id);
    this.recordAbsence(id, isAlone);
  }

  /** No peer is at this address now. */
  recordAbsence(id: NodeId, isAlone: boolean): void {
    const { limits } = this.context;
    this.backOff(id, isAlone ? limits.refreshBackoffMsMax : limits.candidateBackoffMs);
  }

  /** Counts a further connection of an attempt. @returns whether the rate limit allows it. */
  takeDial(): boolean {
    return this.requestRate.take(this.context.runtime.monotonicMs());
  }

  returnDial(): void {
    this.requestRate.giveBack();
  }

  /** These peers are known to be alive, so the first, short backoff is enough for them. */
  shortenBackoffs(ids: readonly NodeId[]): void {
    const { runtime, limits } = this.context;
    const rests = ids.flatMap((id) => this.rests.get(id) ?? []);
    for (const rest of rests)
      rest.untilMs = Math.min(rest.untilMs, rest.sinceMs + limits.candidateBackoffMs);
    const lastMs = Math.max(...rests.map(({ untilMs }) => untilMs));
    if (lastMs > runtime.monotonicMs()) this.earlyRetryTimer.set(lastMs);
  }

  /** The next backoff starts short again. */
  clearBackoff(id: NodeId): void {
    this.rests.delete(id);
  }

  /** A neighbor that never proved itself has only blocked a place, so it is left alone longer. */
  recordLeft({ id, isProven }: Neighbor): void {
    const { candidateBackoffMs, unprovenBackoffMsMax } = this.context.limits;
    if (isProven) this.pause(id);
    else this.backOff(id, candidateBackoffMs, unprovenBackoffMsMax);
  }

  /** A dead neighbor is retried if it was reachable before, as a partition may have cut it off. */
  recordDead({ id, isProven, hasAnswered }: Neighbor): void {
    // A full mesh needs no reconnect queue, because it keeps dialing every known peer.
    if (this.context.settings.overlay === 'mesh') return;
    const wasThere = isProven || (hasAnswered && this.failuresOf(id) === 0);
    if (wasThere) this.lost.setNewest(id, this.context.runtime.monotonicMs());
  }

  private failuresOf(id: NodeId): number {
    return this.rests.get(id)?.failures ?? 0;
  }

  /** Counts a failure, which doubles the pause. */
  private backOff(id: NodeId, firstMs: number, maxMs = this.context.limits.candidateBackoffMsMax) {
    const failures = this.failuresOf(id);
    this.startRest(id, backoffMs(firstMs, failures, maxMs), failures + 1);
  }

  private startRest(id: NodeId, pauseMs: number, failures: number): void {
    const { runtime, random } = this.context;
    const { untilMs: beforeMs = 0 } = this.rests.get(id) ?? {};
    const sinceMs = runtime.monotonicMs();
    const untilMs = Math.max(beforeMs, sinceMs + random.jitter(pauseMs));
    this.rests.setNewest(id, { sinceMs, untilMs, failures });
  }
}

/**
 * Logs that another peer has refused this one. Only the other peer's user can forget a key.
 * @param from is the connection, if the other peer has dialed it.
 */
export function recordRefusedBy(
  { log, selfId }: PeerContext,
  by: string,
  reason: ConnectRefusal,
  from?: string,
) {
  // A temporary port does not tell the user which peer has refused.
  const where = by === from ? 'every other peer' : 'that peer';
  const remedy = reason.startsWith('another key is known') && {
    remedy: `if this peer has a new key on purpose, run hearsay forget ${selfId} at ${where}`,
  };
  log.write({
    event: 'neighbor-refused',
    neighbor: by,
    reason,
    by,
    ...remedy,
    ...(from && { from }),
  });
}

/**
 * Lost neighbors with the time of their loss. They are tried in turn, which heals partitions.
 *
 * Short jobs can fill the queue of a mesh, and they seldom return. So the members that stayed much
 * longer than most get turns of their own, and are not evicted.
 */
export class ReconnectQueue extends BoundedMap<NodeId, number> {
  /** How long each member that has ended was a neighbor. */
  private readonly staysMs = new Map<NodeId, number>();

  constructor(private readonly limits: PeerLimits) {
    super(limits.lostNeighborsMax);
  }

  /** The next eligible peer. Peers that were lost too long ago are forgotten. */
  next(nowMs: number, isEligible: (id: NodeId) => boolean, among = [...this]): NodeId | undefined {
    for (const [id, atMs] of among) {
      this.delete(id);
      if (nowMs - atMs > this.limits.lostNeighborMs) continue;
      this.set(id, atMs); // This moves it to the end of the queue.
      if (isEligible(id)) return id;
    }
    return undefined;
  }

  nextLongLived(nowMs: number, isEligible: (id: NodeId) => boolean): NodeId | undefined {
    const longLived = this.longLived();
    const among = this.entries()
      .filter(([id]) => longLived.has(id))
      .toArray();
    return this.next(nowMs, isEligible, among);
  }

  addEnded(id: NodeId, nowMs: number, stayedMs: number): void {
    this.delete(id);
    for (const other of this.staysMs.keys()) if (!this.has(other)) this.staysMs.delete(other);
    if (this.size >= this.limits.lostNeighborsMax) {
      const longLived = this.longLived();
      const evicted = this.keys().find((other) => !longLived.has(other));
      if (evicted !== undefined) this.delete(evicted);
    }
    this.staysMs.set(id, stayedMs);
    this.set(id, nowMs);
  }

  private longLived(): Set<NodeId> {
    const stays = this.staysMs
      .entries()
      .filter(([id]) => this.has(id))
      .toArray();
    const sortedMs = stays.map(([, stayedMs]) => stayedMs).sort((a, b) => a - b);
    const medianMs = sortedMs[Math.floor(sortedMs.length / 2)] ?? 0;
    // The geometric mean of the median and the longest stay also leaves out the slower jobs.
    const thresholdMs = Math.max(2 * medianMs, Math.sqrt(medianMs * (sortedMs.at(-1) ?? 0)));
    return new Set(stays.filter(([, stayedMs]) => stayedMs > thresholdMs).map(([id]) => id));
  }
}
