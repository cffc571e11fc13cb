/**
 * Keeps the cost of liveness constant in a mesh with `--profile lan`. Neighbors that both offer the
 * extension `ring` let their link rest: it gets a liveness request only if there is a reason.
 * `Liveness` then repeats that request until it is answered, and counts the strikes as usual.
 *
 * The members form a ring in the order of their addresses, so a few watch each of them, as in Rapid
 * (Suresh et al., 2018). A peer asks a neighbor for one of these reasons:
 * 1. In each interval, it asks its successor, and looks past successors that owe an answer.
 * 2. It expects the next request of a neighbor that asks it regularly, and asks if none comes. So a
 *    member is also watched if it has no link to the member before it.
 * 3. It asks one idle neighbor after the other, which finds a link that was cut.
 * 4. It asks a neighbor that stays silent although it was sent something.
 * 5. If an answer in steps 1 or 3 is late, it asks all neighbors, since the members that watch them
 *    may have failed too. After a false alarm it first waits for two strikes, or the requests of
 *    all members on a busy machine would make ever more answers late.
 * 6. The service asks a member that others suspect.
 *
 * Traffic from a neighbor saves the request in steps 1 to 5.
 */
import type { Timer } from '@hearsay/common/node/timers';
import type { PeerContext } from '../context.js';
import type { Neighbor, ProtocolExtension } from '../neighbors/neighbor.js';
import type { ExtendedLiveness } from './extended-liveness.js';

const extensionName = 'ring';

// These times are in liveness intervals.
/** An answer or an expected request is late after this time. */
const lateIntervals = 0.25;
/** Only traffic this recent saves the request to the successor, since it delays the detection. */
const freshIntervals = 0.1;
/** A neighbor that only receives is asked after this much silence. */
const oneWayIntervals = 2;
/** A false alarm is remembered this long for each neighbor, since it has cost a request to each. */
const waryIntervals = 0.5;
const certainStrikes = 2;

interface Link {
  readonly neighbor: Neighbor;
  /** When the neighbor's last request arrived. */
  requestedMs: number;
  /** This is set while the neighbor asks regularly. */
  readonly silenceTimer: Timer;
}

export class WatchRing implements ProtocolExtension {
  private readonly links = new Map<Neighbor, Link>();
  /** The links in the order of the ring, from the successor to the predecessor. */
  private readonly order: Link[] = [];
  private adjacent: Link[] = [];
  private turn = 0;
  private roundCount = 0;
  private roundMs = 0;
  /** These neighbors were asked in this round, and have not answered yet. */
  private readonly awaited = new Set<Neighbor>();
  /** These were late, and have neither answered nor got their second strike. */
  private readonly late = new Set<Neighbor>();
  private waryUntilMs = Number.NEGATIVE_INFINITY;
  private readonly lateTimer: Timer;

  constructor(
    private readonly context: PeerContext,
    private readonly liveness: ExtendedLiveness,
  ) {
    this.lateTimer = context.timers.create(() => this.askAllIfLate());
  }

  extensionNameFor(neighbor: Neighbor): string {
    // A new connection may lead to a restarted process that no longer offers the extension.
    this.neighborRemoved(neighbor);
    return extensionName;
  }

  handleExtensions(neighbor: Neighbor, names: readonly string[]): void {
    if (!names.includes(extensionName) || this.links.has(neighbor)) return;
    const silenceTimer = this.context.timers.create(() => this.requestMissed(link));
    const link: Link = { neighbor, requestedMs: Number.NEGATIVE_INFINITY, silenceTimer };
    this.links.set(neighbor, link);
    this.order.splice(this.placeOf(neighbor), 0, link);
    neighbor.isInRing = true;
    this.markAdjacent();
  }

  neighborRemoved(neighbor: Neighbor): void {
    const link = this.links.get(neighbor);
    if (link === undefined) return;
    link.silenceTimer.clear();
    this.links.delete(neighbor);
    this.late.delete(neighbor);
    this.order.splice(this.placeOf(neighbor), 1);
    neighbor.isInRing = false;
    this.markAdjacent();
  }

  /** This peer has just replied to a request of the neighbor. */
  requested(neighbor: Neighbor): void {
    const link = this.links.get(neighbor);
    if (link === undefined) return;
    // The reply is no traffic, or the two ends would ask each other in turns forever.
    if (neighbor.connection !== undefined) neighbor.connection.framesSinceHeard -= 1;
    const nowMs = this.context.runtime.monotonicMs();
    const patienceMs = this.msOf(1 + lateIntervals);
    const isRegular = nowMs - link.requestedMs < patienceMs;
    // The request over a new connection says nothing about the ring.
    if (neighbor.hasAnswered) link.requestedMs = nowMs;
    if (!isRegular) return;
    link.silenceTimer.set(nowMs + patienceMs);
    if (!neighbor.isAdjacent) this.markAdjacent(link);
  }

  answered(neighbor: Neighbor): void {
    if (this.awaited.delete(neighbor) && this.awaited.size === 0) this.lateTimer.clear();
    if (this.late.delete(neighbor))
      this.waryUntilMs = this.roundMs + this.msOf(waryIntervals * this.order.length);
  }

  /** This must be called once an interval. */
  runRound(nowMs: number): void {
    this.roundMs = nowMs;
    this.roundCount += 1;
    this.awaited.clear();
    // A resting link has no interval of its own, in which it would notice a slow TLS record.
    for (const { neighbor } of this.order)
      if (neighbor.connection !== undefined) this.context.connections.poll(neighbor.connection);
    this.markAdjacent();
    const successor = this.order.find(({ neighbor }) => neighbor.isResting)?.neighbor;
    if (successor !== undefined && successor.progressMs < nowMs - this.msOf(freshIntervals))
      this.askInRound(successor);
    if (this.roundCount % this.context.limits.idleLinkIntervals === 0) this.askNextIdle(nowMs);
    const silentSinceMs = nowMs - this.msOf(oneWayIntervals);
    for (const { neighbor } of this.order) {
      const { framesSinceHeard = 0 } = neighbor.connection ?? {};
      if (framesSinceHeard > 0 && neighbor.heardMs < silentSinceMs) this.liveness.ask(neighbor);
    }
    const failed = this.late
      .values()
      .filter((one) => this.liveness.strikesOf(one) >= certainStrikes)
      .toArray();
    for (const neighbor of failed) this.late.delete(neighbor);
    if (failed.length > 0) this.askAll(nowMs - this.msOf(1));
    if (this.awaited.size === 0) return;
    // A neighbor that is always slow to answer is no sign of a failure.
    const usualMs = Math.max(...[...this.awaited].map(({ rttMs = 0 }) => 2 * rttMs));
    const lateMs = Math.max(this.msOf(lateIntervals), Math.min(usualMs, this.msOf(0.9)));
    this.lateTimer.set(nowMs + lateMs);
  }

  private askInRound(neighbor: Neighbor): void {
    this.awaited.add(neighbor);
    this.liveness.ask(neighbor);
  }

  private askNextIdle(nowMs: number): void {
    const { order } = this;
    // Traffic has no times in it, so the other end needs a rare request to compare the clocks.
    const isDue = ({ heardMs, answeredMs }: Neighbor) =>
      heardMs < nowMs - this.msOf(1) || answeredMs < nowMs - this.context.limits.repairIntervalMs;
    for (let step = 0; step < order.length; step += 1) {
      this.turn = (this.turn + 1) % order.length;
      const { neighbor } = order[this.turn] as Link;
      if (neighbor.isResting && isDue(neighbor)) return this.askInRound(neighbor);
    }
  }

  private askAllIfLate(): void {
    const silent = this.awaited
      .values()
      .filter(({ heardMs }) => heardMs < this.roundMs)
      .toArray();
    for (const neighbor of silent) this.late.add(neighbor);
    if (silent.length > 0 && this.roundMs >= this.waryUntilMs) this.askAll(this.roundMs);
  }

  private askAll(silentSinceMs: number): void {
    // Members that have failed together get their strikes at about the same time.
    const earlierMs = this.msOf(lateIntervals);
    for (const { neighbor } of this.order)
      if (neighbor.heardMs < silentSinceMs) this.liveness.ask(neighbor, earlierMs);
  }

  /** The neighbor has failed, has another successor, or takes traffic for this peer's answer. */
  private requestMissed({ neighbor, silenceTimer }: Link): void {
    const dueMs = neighbor.heardMs + this.msOf(1 + lateIntervals);
    if (dueMs > this.context.runtime.monotonicMs()) silenceTimer.set(dueMs);
    else this.liveness.ask(neighbor);
  }

  /** Marks the nearest answering neighbor on each side, and those that watch this peer. */
  private markAdjacent(watcher?: Link): void {
    const isAnswering = ({ neighbor }: Link) => neighbor.isAnswering;
    const watchers = this.adjacent.filter(({ silenceTimer }) => silenceTimer.isSet);
    const all = [this.order.find(isAnswering), this.order.findLast(isAnswering), watcher];
    for (const { neighbor } of this.adjacent) neighbor.isAdjacent = false;
    this.adjacent = [...new Set([...all, ...watchers])].filter((link) => link !== undefined);
    for (const { neighbor } of this.adjacent) neighbor.isAdjacent = true;
  }

  /** The number of links that come before a neighbor. */
  private placeOf({ id }: Neighbor): number {
    const { selfId } = this.context;
    let [low, high] = [0, this.order.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      const other = (this.order[middle] as Link).neighbor.id;
      const isBefore = other > selfId === id > selfId ? other < id : other > selfId;
      if (isBefore) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  private msOf(intervals: number): number {
    return intervals * this.context.settings.livenessIntervalMs;
  }
}
