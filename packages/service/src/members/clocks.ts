/**
 * Members whose clocks differ by over `clockSkewMs` refuse each other's records, so their lists
 * differ. One of them must then step back. Both decide alike from the times in the liveness
 * requests: the clock with fewer supporters is wrong, or else the one that was set, or else that of
 * the younger processes.
 *
 * A member that steps back because it is behind judges records by the winning clock. Otherwise it
 * would pass on none of them, and the members on each side of it would count it for their quorum.
 */

import type { NodeId } from '@hearsay/common/address';
import type { Neighbor } from '@hearsay/common/node/service';
import type { Timer } from '@hearsay/common/node/timers';
import { decode } from '@hearsay/common/protocol/codec';
import { timestampMs } from '@hearsay/common/protocol/message';
import type { ServiceContext } from '../context.js';
import type { MemberList } from './member-list.js';

interface Reading {
  /** How far the neighbor's clock is ahead of this one. */
  readonly aheadMs: number;
  readonly neighbor?: Neighbor;
  /** This peer's `offsetMs` when the two clocks last agreed, if they ever did. */
  readonly agreedOffsetMs: number | undefined;
}

const own: Reading = { aheadMs: 0, agreedOffsetMs: undefined };
/** The two ends measure a difference with opposite errors, because requests take time. */
const errorMs = 2_000;

export class Clocks {
  /** Why this peer steps back, if it does. */
  problem: string | undefined;
  /** The neighbors that must step back, unless this peer does. */
  readonly refused = new Set<NodeId>();
  /** These are called when `problem` or `refused` may have changed. */
  readonly listeners = new Set<() => void>();
  private readonly readings = new Map<NodeId, Reading>();
  /** How much earlier than this process each neighbor has started. */
  private readonly olderMs = new WeakMap<Neighbor, number>();
  /** These readings are from before this clock was set. */
  private stale = new Set<NodeId>();
  /** The time of day minus the monotonic time. */
  private offsetMs = 0;
  private behindMs = 0;
  /** If several clocks are close to this one and no other is known, one more changes nothing. */
  private areAllClose = false;
  private readonly warningTimer: Timer;

  constructor(
    private readonly context: ServiceContext,
    private readonly members: MemberList,
  ) {
    const { timers, runtime } = context.peer;
    this.warningTimer = timers.create(() => {
      if (this.problem) runtime.record({ event: 'not-ready', reason: this.problem });
    });
    members.listeners.add(() => {
      if (this.refused.size > 0) this.decide();
    });
  }

  /** The time of day, or that of the other members if this clock is behind theirs. */
  get latestMs(): number {
    return this.context.peer.runtime.wallMs() + this.behindMs;
  }

  /** How far this clock is behind the winning one. This is 0 unless this peer steps back. */
  get lagMs(): number {
    return this.problem === undefined ? 0 : this.behindMs;
  }

  greeted(neighbor: Neighbor, olderMs: number): void {
    this.olderMs.set(neighbor, olderMs);
    if (!this.agree(this.readings.get(neighbor.id) ?? own, own)) this.decide();
  }

  read(neighbor: Neighbor, request: string): void {
    if (neighbor.kind === 'classic') return;
    const { id } = neighbor;
    const { neighbors, peer } = this.context;
    const { runtime, limits } = peer;
    const decoded = decode(request);
    if (!decoded.ok || decoded.value.kind !== 'liveness-request') return;
    const aheadMs = timestampMs(decoded.value.timestamp) - runtime.wallMs();
    if (!Number.isFinite(aheadMs)) return;
    const offsetMs = runtime.wallMs() - runtime.monotonicMs();
    if (Math.abs(offsetMs - this.offsetMs) >= limits.clockStepMs) {
      this.stale = new Set(this.readings.keys());
      for (const { neighbor: one } of this.readings.values()) if (one) neighbors.check(one);
    }
    this.offsetMs = offsetMs;
    const before = this.readings.get(id);
    const agrees = Math.abs(aheadMs) <= limits.clockSkewMs;
    const isSame =
      before && Math.abs(before.aheadMs - aheadMs) < errorMs && this.agree(before, own) === agrees;
    if (!this.stale.delete(id) && isSame) return;
    const agreedOffsetMs = agrees ? offsetMs : before?.agreedOffsetMs;
    this.readings.set(id, { aheadMs, neighbor, agreedOffsetMs });
    // Over a link that rests, the other end reads this clock only if it is sent a request.
    if (before !== undefined && !isSame) neighbors.check(neighbor);
    const isUsual = before === undefined && Math.abs(aheadMs) < errorMs && this.areAllClose;
    if (!isUsual) this.decide();
  }

  neighborRemoved({ id }: Neighbor): void {
    if (this.readings.delete(id)) this.decide();
  }

  private decide(): void {
    const { limits, settings } = this.context.peer;
    const mattered = this.problem !== undefined || this.refused.size > 0;
    const all = [own];
    this.refused.clear();
    for (const [id, reading] of this.readings) {
      if (this.stale.has(id)) continue;
      all.push(reading);
      if (Math.abs(reading.aheadMs) > limits.clockSkewMs + errorMs) this.refused.add(id);
    }
    this.areAllClose = all.length > 3 && all.every(({ aheadMs }) => Math.abs(aheadMs) < errorMs);
    const winner = all.find((one) => !this.agree(one, own) && this.losesTo(one, all));
    const median = all.sort((a, b) => a.aheadMs - b.aheadMs)[(all.length - 1) >> 1] as Reading;
    this.behindMs = Math.max(0, (winner ?? median).aheadMs);
    // The warning waits, because the requests that arrived during a pause have old times.
    if (winner && !this.problem) this.warningTimer.after(settings.livenessIntervalMs);
    this.problem = winner && problemOf(winner);
    if (mattered || winner || this.refused.size > 0)
      for (const listener of this.listeners) listener();
  }

  private losesTo(other: Reading, all: readonly Reading[]): boolean {
    const ours = all.filter((one) => this.agree(one, own) && !this.agree(one, other));
    const theirs = all.filter((one) => this.agree(one, other) && !this.agree(one, own));
    if (ours.length !== theirs.length) return ours.length < theirs.length;
    if (other.agreedOffsetMs !== undefined)
      return Math.abs(this.offsetMs - other.agreedOffsetMs) > Math.abs(other.aheadMs) / 2 - errorMs;
    if (this.hasDistantSupporter(other)) return true;
    const ageOf = ({ neighbor }: Reading) =>
      neighbor ? (this.olderMs.get(neighbor) ?? -Infinity) : 0;
    const oldest = (side: Reading[]) => Math.max(...side.map(ageOf));
    return oldest(theirs) >= oldest(ours);
  }

  /**
   * A peer with one neighbor reads no third clock. But a neighbor that is behind passes on records
   * from its future only if it has stepped back. Without such a record, all others are behind too.
   */
  private hasDistantSupporter({ aheadMs }: Reading): boolean {
    const { partners, peer } = this.context;
    if (aheadMs >= 0 || partners.size !== 1) return false;
    const acceptedMs = peer.runtime.wallMs() + aheadMs + peer.limits.clockSkewMs + errorMs;
    const [, ...others] = this.members.live;
    return others.length > 1 && others.every(({ claim }) => claim.incarnation <= acceptedMs);
  }

  private agree(a: Reading, b: Reading): boolean {
    return Math.abs(a.aheadMs - b.aheadMs) <= this.context.peer.limits.clockSkewMs;
  }
}

function problemOf({ aheadMs }: Reading): string {
  const minutes = Math.round(Math.abs(aheadMs) / 60_000);
  const difference = `${minutes} minutes ${aheadMs > 0 ? 'behind' : 'ahead of'}`;
  return `this peer's clock is ${difference} the other members, so it owns no key: set the clock`;
}
