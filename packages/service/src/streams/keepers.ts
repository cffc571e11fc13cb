/**
 * In a mesh, only the author has all of its messages. While another member is behind or away, the
 * author therefore gives a copy to a few neighbors. These *keepers* can bring the messages around a
 * cut link, and they still have them if the author crashes.
 *
 * If an author crashes before its keepers have their copies, a subscriber that was cut off for less
 * than a second, or slow for less than three, can get a gap. If that author has used over 32 topics
 * a second (`passedTopicsMax`), that gap can have `exact: false`.
 *
 * The copying can take up to three seconds to begin. Until then, a crash of the author can lose
 * messages that a subscriber still lacks, or that a later member wants as history.
 */

import type { NodeId } from '@hearsay/common/address';
import type { HostContext } from '@hearsay/common/node/service';
import type { Timer } from '@hearsay/common/node/timers';
import type { AbsentMembers } from './absent-members.js';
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

/** Whether a neighbor lacks messages from this one on, because the author has left them out. */
export function hasPassed({ held }: Sender, stream: Stream, from: number): boolean {
  const known = held.get(stream);
  return known?.hasPassed === true && known.first > from;
}

/** The neighbors that have the least to fetch. Each stream spreads its copies differently. */
export function chooseKeepers(senders: readonly Sender[], stream: Stream, count: number) {
  const rankOf = (one: Sender) =>
    (one.channel.neighbor.isAnswering ? 0 : Number.MAX_SAFE_INTEGER / 2) +
    (one.held.get(stream)?.first ?? stream.log.next);
  const turn = stream.run % Math.max(1, senders.length);
  return [...senders.slice(turn), ...senders.slice(0, turn)]
    .filter(({ channel }) => channel.can.select)
    .sort((a, b) => rankOf(a) - rankOf(b))
    .slice(0, count);
}

export class Keepers {
  private debts = new Map<NodeId, Debt>();
  /** These have fallen behind as keepers, so their links may be too narrow for that. */
  private readonly slow = new WeakSet<Sender>();
  private chosen: readonly Sender[] = [];
  /** The log's end at the last check. */
  private checked = { next: 1, offset: 0 };
  private readonly timer: Timer;

  constructor(
    private readonly context: HostContext,
    private readonly senders: Senders,
    private readonly absent: AbsentMembers,
    private readonly stream: Stream,
  ) {
    this.timer = context.timers.create((nowMs) => this.check(nowMs));
  }

  /** This follows each new batch, and the loss of a neighbor, which may have been a keeper. */
  watch(): void {
    if (!this.timer.isSet) this.timer.after(this.context.limits.keepCheckMs);
  }

  private check(nowMs: number): void {
    const { stream, checked } = this;
    const { log } = stream;
    const debts = this.debtsAt(nowMs);
    const late = new Map([...debts].filter(([, { isLate }]) => isLate));
    this.choose(late);
    const isKept = late.size === 0 || this.keep(late);
    const isUntold = this.senders.staying.some(
      (one) => (one.positionIn(stream) ?? log.next) < log.next,
    );
    this.debts = debts;
    this.checked = { next: log.next, offset: log.offset };
    const isSettled = late.size === debts.size && isKept && !isUntold;
    if (!log.isEmpty && (!isSettled || checked.next < log.next)) this.watch();
  }

  /** Copies would add to the load of a member that is reading. An old node acknowledges late. */
  private patienceMsFor(id: NodeId, nowMs: number): number {
    const { keepCheckMs, stallMs } = this.context.limits;
    const usualMs = patientChecks * keepCheckMs;
    const channel = this.senders.to(id)?.channel;
    if (channel === undefined) return usualMs;
    return nowMs - channel.acknowledgedMs < usualMs || !channel.can.select ? stallMs : usualMs;
  }

  private get isCalm(): boolean {
    const { retentionBytes } = this.context.settings;
    return this.stream.log.offset - this.checked.offset < retentionBytes / 64;
  }

  private choose(late: ReadonlyMap<NodeId, Debt>): void {
    const { stream } = this;
    const { limits, settings } = this.context;
    const { keepersMax } = limits;
    for (const one of this.chosen) {
      const bytes = this.isCalm ? 0 : stream.log.bytesFrom(one.unsentIn(stream) ?? stream.log.next);
      if (late.has(one.channel.neighbor.id) || bytes > settings.retentionBytes / 4)
        this.slow.add(one);
    }
    const able =
      late.size === 0
        ? []
        : this.senders.staying.filter((one) => !late.has(one.channel.neighbor.id));
    const fast = able.filter((one) => !this.slow.has(one));
    const former = this.chosen.filter((one) => fast.includes(one));
    const others = chooseKeepers(fast.length > 0 || !this.isCalm ? fast : able, stream, keepersMax);
    for (const { selection } of this.chosen) if (selection) selection.isKeeper = false;
    this.chosen = [...new Set([...former, ...others])].slice(0, keepersMax);
    for (const { selection } of this.chosen) if (selection) selection.isKeeper = true;
  }

  private debtsAt(nowMs: number): Map<NodeId, Debt> {
    const { stream } = this;
    const { log } = stream;
    const { keepCheckMs } = this.context.limits;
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
      const { id } = sender.channel.neighbor;
      const had = sender.held.get(stream)?.last ?? guessFor(id);
      add(id, had, (sender.selection?.untoldFrom ?? log.next) - 1);
    }
    return debts;
  }

  /** @returns whether the keepers have all that the members may need. */
  private keep(late: ReadonlyMap<NodeId, Debt>): boolean {
    const { stream } = this;
    const { key, log } = stream;
    const { limits, settings } = this.context;
    const from = Math.max(log.first, Math.min(...[...late.values()].map((one) => one.from)));
    // A keeper gets nothing new while it fetches, and eviction could overtake it under heavy load.
    const mayFetch = this.isCalm || log.bytesFrom(from) < settings.retentionBytes / 8;
    const behind = [...late.keys()].slice(0, limits.absentHoldersMax);
    for (const keeper of this.chosen) {
      keeper.hurry(stream);
      keeper.channel.send({ type: 'keep', stream: key, from: mayFetch ? from : log.next, behind });
    }
    const isComplete = (one: Sender) =>
      !hasPassed(one, stream, from) && one.held.get(stream)?.last === log.next - 1;
    return this.chosen.every(isComplete);
  }
}
