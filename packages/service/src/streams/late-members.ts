/**
 * Finds the members that are behind in this peer's stream or away, and demands `Copies` for them.
 *
 * If an author crashes before its keepers have their copies, a subscriber that was cut off for less
 * than a second, or slow for less than three, can get a gap. If that author has used over 32 topics
 * a second (`passedTopicsMax`), that gap can have `exact: false`.
 *
 * The copying can take up to three seconds to begin. Until then, a crash of the author can lose
 * messages that a subscriber still lacks, or that a later member wants as history.
 */

import type { NodeId } from '@hearsay/common/address';
import type { Timer } from '@hearsay/common/node/timers';
import type { HostContext } from '../host-context.js';
import type { AbsentMembers } from './absent-members.js';
import type { Copies, Demand } from './copies.js';
import type { Retention } from './retention.js';
import type { Sender } from './sender.js';
import type { Senders } from './senders.js';
import type { Stream } from './stream.js';

/** A member should have the messages up to `last` soon after `sinceMs`, and needs them `from`. */
interface Debt {
  readonly from: number;
  readonly last: number;
  readonly sinceMs: number;
  readonly isLate: boolean;
}

/** A member is behind if it has not acknowledged a message after so many checks. */
const patientChecks = 2;

export class LateMembers {
  private debts = new Map<NodeId, Debt>();
  /** These have fallen behind as keepers, so their links may be too narrow for that. */
  private readonly slow = new WeakSet<Sender>();
  private readonly demand: Demand = { from: 1, upTo: 'ongoing', holders: 0 };
  /** The log's end at the last check. */
  private checked = { next: 1, offset: 0 };
  private readonly timer: Timer;

  constructor(
    private readonly peer: HostContext,
    private readonly senders: Senders,
    private readonly absent: AbsentMembers,
    private readonly retention: Retention,
    private readonly stream: Stream,
    private readonly copies: Copies,
  ) {
    this.timer = peer.timers.create((nowMs) => this.check(nowMs));
  }

  /** This follows each new batch, and the loss of a neighbor, which may have been a keeper. */
  watch(): void {
    if (!this.timer.isSet) this.timer.after(this.peer.limits.keepCheckMs);
  }

  private check(nowMs: number): void {
    const { stream, checked } = this;
    const { log } = stream;
    const debts = this.debtsAt(nowMs);
    const late = new Map([...debts].filter(([, { isLate }]) => isLate));
    const isKept = this.demandCopies(late);
    const isAnyBehind = this.senders.staying.some(
      (one) => (one.positionIn(stream) ?? log.next) < log.next,
    );
    this.debts = debts;
    this.checked = { next: log.next, offset: log.offset };
    const isSettled = late.size === debts.size && isKept && !isAnyBehind;
    if (!log.isEmpty && (!isSettled || checked.next < log.next)) this.watch();
  }

  /** Copies would add to the load of a member that is reading. */
  private patienceMsFor(id: NodeId, nowMs: number): number {
    const { keepCheckMs, stallMs } = this.peer.limits;
    const usualMs = patientChecks * keepCheckMs;
    const link = this.senders.to(id)?.link;
    if (link === undefined) return usualMs;
    return nowMs - link.acknowledgedMs < usualMs ? stallMs : usualMs;
  }

  private get isCalm(): boolean {
    return this.stream.log.offset - this.checked.offset < this.retention.sizeBytes / 64;
  }

  /** @returns whether the keepers have all that the members may need. */
  private demandCopies(late: ReadonlyMap<NodeId, Debt>): boolean {
    const { stream, copies, demand, isCalm } = this;
    const { log } = stream;
    const retentionBytes = this.retention.sizeBytes;
    const { limits } = this.peer;
    if (late.size === 0 && demand.holders === 0) return true;
    for (const one of copies.keepersOf(demand)) {
      const bytes = isCalm ? 0 : log.bytesFrom(one.unsentIn(stream) ?? log.next);
      if (late.has(one.link.neighbor.id) || bytes > retentionBytes / 4) this.slow.add(one);
    }
    const able = this.senders.staying.filter(
      ({ link }) => link.start !== undefined && !late.has(link.neighbor.id),
    );
    const fast = able.filter((one) => !this.slow.has(one));
    const from = Math.max(
      log.first,
      Math.min(log.next, ...[...late.values()].map((one) => one.from)),
    );
    // A keeper gets nothing new while it fetches, and eviction could overtake it under heavy load.
    demand.from = isCalm || log.bytesFrom(from) < retentionBytes / 8 ? from : log.next;
    demand.holders = late.size === 0 ? 0 : limits.keepersMax;
    const behind = [...late.keys()].slice(0, limits.absentHoldersMax);
    const among = fast.length > 0 || !isCalm ? fast : able;
    copies.require(demand, { among, isRepeated: true, behind });
    return copies
      .keepersOf(demand)
      .every((one) => !copies.hasPassed(one, from) && copies.lastAt(one) === log.next - 1);
  }

  private debtsAt(nowMs: number): Map<NodeId, Debt> {
    const { stream } = this;
    const { log } = stream;
    const { keepCheckMs } = this.peer.limits;
    const debts = new Map<NodeId, Debt>();
    const add = (id: NodeId, had: number, last: number) => {
      const known = this.debts.get(id);
      const waitedMs = nowMs - (known?.sinceMs ?? nowMs);
      if (known !== undefined && had < known.last) {
        const isLate = known.isLate || waitedMs >= this.patienceMsFor(id, nowMs);
        debts.set(id, { ...known, from: had + 1, isLate });
      } else if (had < last) {
        // A member that was late stays so until it has been on time once.
        const isLate = known?.isLate === true && waitedMs > (patientChecks + 1) * keepCheckMs;
        debts.set(id, { from: had + 1, last, sinceMs: nowMs, isLate });
      }
    };
    // A member that has acknowledged nothing is owed the messages since it has appeared.
    const guessFor = (id: NodeId) => (this.debts.get(id)?.from ?? this.checked.next) - 1;
    for (const [id, had] of this.absent.awaitedIn(stream))
      add(id, had ?? guessFor(id), log.next - 1);
    for (const sender of this.senders.staying) {
      const { id } = sender.link.neighbor;
      const had = sender.held.get(stream)?.last ?? guessFor(id);
      add(id, had, (sender.selection?.leftOutFrom ?? log.next) - 1);
    }
    return debts;
  }
}
