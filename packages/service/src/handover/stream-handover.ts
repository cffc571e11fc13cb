/**
 * Finds out whether a member that stays has one stream up to its present end. In a mesh, the others
 * may have only its position, and so has any member that has joined after the messages. The
 * handover therefore demands `Copies`:
 * - one of all that it covers, which `history` needs;
 * - at `close`, a second one of what an absent or late member lacks, in case of a further crash.
 */

import type { NodeId } from '@hearsay/common/address';
import type { HostContext } from '../host-context.js';
import type { AbsentMembers } from '../streams/absent-members.js';
import type { Copies, Demand } from '../streams/copies.js';
import type { Sender } from '../streams/sender.js';
import type { Stream } from '../streams/stream.js';
import type { Note } from '../wire/stream-message.js';

export interface Heirs {
  /** The neighbors that are not closing. */
  readonly staying: readonly Sender[];
  /** Whether a member may be alive that has no link to this peer. */
  readonly isAnyAbsent: boolean;
  readonly absent: AbsentMembers;
  /** Whether there is such a member besides these. */
  expectsBesides(addresses: readonly NodeId[]): boolean;
}

export class StreamHandover {
  private readonly first: number;
  readonly last: number;
  private readonly asked = new Set<Sender>();
  private readonly whole: Demand;
  private readonly lacked: Demand;

  /** @param flushed is given for a flush. The messages up to this one need no further copy. */
  constructor(
    private readonly peer: HostContext,
    private readonly stream: Stream,
    private readonly copies: Copies,
    private readonly flushed?: number,
  ) {
    this.first = stream.log.first;
    this.last = stream.log.next - 1;
    const { runtime, settings, limits } = peer;
    // A copy is retained from its arrival, so expired messages could be passed on forever.
    const unexpired = stream.log.firstSince(runtime.monotonicMs() - settings.retentionMs);
    this.whole = { from: Math.max(unexpired, (flushed ?? 0) + 1), upTo: this.last, holders: 1 };
    this.lacked = { ...this.whole, holders: limits.keepersMax };
  }

  /** Counts the messages that would be lost if this peer ended now. */
  unsafeCount(heirs: Heirs): number {
    const { staying, isAnyAbsent, absent } = heirs;
    const { stream, first, last } = this;
    if (staying.length === 0 && !this.isLacked(heirs))
      return Math.max(0, last - stream.facts.acknowledged);
    // If all members have come this far, none of them needs the messages any more.
    if (!isAnyAbsent && staying.every((one) => this.lastAt(one) >= last)) return 0;
    const safeUpTo = Math.max(
      // Messages that expire during the wait still need a member that stays, to tell of the gap.
      Math.min(first - 1, stream.facts.acknowledged),
      ...(staying.length === 0 ? absent.positionsIn(stream) : []),
      ...staying
        .filter((one) => !this.copies.isLatecomer(one) && !this.hasPassed(one))
        .map((one) => this.lastAt(one)),
    );
    const heldLater = staying.map((one) => {
      const heldFrom = one.held.get(stream)?.first ?? Infinity;
      return Math.min(last, this.lastAt(one)) - Math.max(heldFrom - 1, safeUpTo);
    });
    return Math.max(0, last - safeUpTo - Math.max(0, ...heldLater));
  }

  /**
   * The demands that a neighbor could still meet.
   * @param isLate whether the members that should have the messages have had their time.
   */
  openDemands({ staying, absent }: Heirs, isLate: boolean): Demand[] {
    const { stream, copies, whole, lacked, last } = this;
    // An author that stays has its messages, and gives out the copies itself.
    if (copies.holdersOf(whole).some(({ link }) => link.neighbor.id === stream.author)) return [];
    const able = staying.filter(
      ({ link }) => link.start !== undefined && link.neighbor.isAnswering,
    );
    // After a flush the author stays, so a latecomer needs no copy of what it was never owed.
    const lacks = (one: Sender, from: number) =>
      this.flushed === undefined ? copies.lacks(one, from) : copies.hasPassed(one, from);
    const isOpen = (demand: Demand) =>
      able.some((one) => lacks(one, demand.from)) &&
      copies.holdersOf(demand).length < demand.holders;
    const demands = [whole];
    if (this.flushed === undefined && staying.some((one) => this.hasPassed(one))) {
      const positions = [...absent.awaitedIn(stream).values()].map((one = 0) => one);
      if (isLate) positions.push(...staying.map((one) => this.lastAt(one)));
      lacked.from = Math.max(whole.from, Math.min(last, ...positions) + 1);
      if (lacked.from <= last) demands.push(lacked);
    }
    return demands.filter(isOpen);
  }

  /** Whether a neighbor is still fetching a copy, in a network whose members use `history`. */
  isCopiedForHistory({ staying }: Heirs): boolean {
    const isWanted =
      this.peer.settings.wantsHistory || staying.some((one) => one.link.wantsHistory);
    return isWanted && staying.some((one) => one.isBackfilling(this.stream));
  }

  /** Counts the messages of which a member may hear nothing, if no neighbor answers. */
  doubtfulCount(heirs: Heirs): number {
    const { stream, first, last } = this;
    const isAnyBehind = heirs.staying.some((one) => this.lastAt(one) < last);
    if (last === 0 || !(isAnyBehind || this.isLacked(heirs))) return 0;
    // A member that was never a neighbor has no position, so at least the last message is in doubt.
    return last - Math.min(first - 1, last - 1, ...heirs.absent.positionsIn(stream));
  }

  private isLacked({ isAnyAbsent, absent, expectsBesides }: Heirs): boolean {
    return isAnyAbsent && expectsBesides(absent.holdersOf(this.stream, this.last));
  }

  /**
   * Asks each neighbor for its position, as soon as it has been sent all messages. A neighbor
   * answers a seeking note at once if it is ahead, so the first note leaves one message out.
   */
  ask(heirs: Heirs, isRepeated: boolean): void {
    const { stream, last } = this;
    if (isRepeated) this.asked.clear();
    const [key, first, , , ...passed] = stream.noteOf(false);
    for (const sender of heirs.staying) {
      if (this.asked.has(sender)) continue;
      if (sender.selection?.leftOutFrom !== undefined) sender.hurry(stream);
      if ((sender.positionIn(stream) ?? Infinity) <= last) continue;
      const notes: Note[] = [
        [key, first, last - 1, true, ...passed],
        [key, first, last, false, ...passed],
      ];
      sender.link.send({ type: 'notes', notes });
      this.asked.add(sender);
    }
  }

  /** A latecomer is only asked when no other neighbor has taken the messages in time. */
  require(open: readonly Demand[], { staying }: Heirs, isLate: boolean, isRepeated: boolean): void {
    const { stream, copies, whole, last } = this;
    // A long copy is needless if a neighbor that has yet to answer has the messages.
    const mayHold = (one: Sender) => this.lastAt(one) < last && !copies.lacks(one, whole.from);
    const isLong = stream.log.bytesFrom(whole.from) > this.peer.limits.streamWindowBytes;
    if (!isLate && isLong && staying.some(mayHold)) return;
    for (const demand of isLate && open.length === 0 ? [whole] : open)
      copies.require(demand, { isRepeated: isRepeated && isLate });
  }

  private hasPassed(sender: Sender): boolean {
    return this.copies.hasPassed(sender, this.whole.from);
  }

  private lastAt(sender: Sender): number {
    return this.copies.lastAt(sender);
  }
}
