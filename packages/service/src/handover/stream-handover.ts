/**
 * Finds out whether a member that stays has one stream up to its present end. In a mesh, the others
 * may have only its position, so a few of them are asked to fetch a copy.
 */

import type { NodeId } from '@hearsay/common/address';
import type { HostContext } from '@hearsay/common/node/service';
import type { AbsentMembers } from '../streams/absent-members.js';
import { chooseKeepers, hasPassed } from '../streams/keepers.js';
import type { Sender } from '../streams/sender.js';
import type { Stream } from '../streams/stream.js';
import type { Note } from '../wire/stream-message.js';

export interface Heirs {
  /** The neighbors that are not closing. */
  readonly staying: readonly Sender[];
  /** Whether a member may be alive that has no channel to this peer. */
  readonly isAnyAbsent: boolean;
  readonly absent: AbsentMembers;
  /** Whether there is such a member besides these. */
  expectsBesides(addresses: readonly NodeId[]): boolean;
}

export class StreamHandover {
  private readonly first: number;
  readonly last: number;
  private readonly asked = new Set<Sender>();
  /** These neighbors were asked to fetch what was left out for them. */
  private readonly copiers = new Set<Sender>();

  /** @param flushed is given for a flush. The messages up to this one need no further copy. */
  constructor(
    private readonly context: HostContext,
    private readonly stream: Stream,
    private readonly flushed?: number,
  ) {
    this.first = stream.log.first;
    this.last = stream.log.next - 1;
  }

  /** Counts the messages that would be lost if this peer ended now. */
  unsafeCount(heirs: Heirs): number {
    const { staying, isAnyAbsent, absent } = heirs;
    const { stream, first, last } = this;
    if (staying.length === 0 && !this.isLacked(heirs))
      return Math.max(0, last - stream.acknowledged);
    // If all members have come this far, none of them needs the messages any more.
    if (!isAnyAbsent && staying.every((one) => this.lastAt(one) >= last)) return 0;
    const safeUpTo = Math.max(
      // Messages that expire during the wait still need a member that stays, to tell of the gap.
      Math.min(first - 1, stream.acknowledged),
      ...(staying.length === 0 ? absent.positionsIn(stream) : []),
      ...staying
        .filter((one) => !this.isLatecomer(one) && !this.hasPassed(one))
        .map((one) => this.lastAt(one)),
    );
    const heldLater = staying.map((one) => {
      const heldFrom = one.held.get(stream)?.first ?? Infinity;
      return Math.min(last, this.lastAt(one)) - Math.max(heldFrom - 1, safeUpTo);
    });
    return Math.max(0, last - safeUpTo - Math.max(0, ...heldLater));
  }

  /** Whether fewer members that stay have all messages than could have them. */
  lacksCopies({ staying }: Heirs): boolean {
    const { author } = this.stream;
    // An author that stays has its messages, and gives out the copies itself.
    if (staying.some((one) => one.channel.neighbor.id === author && this.lastAt(one) >= this.last))
      return false;
    const mayFetch = (one: Sender) => this.hasPassed(one) && one.channel.neighbor.isAnswering;
    return staying.some(mayFetch) && this.holders(staying).length < this.copiesMin;
  }

  /** After a flush, the author still has the messages too. */
  private get copiesMin(): number {
    return this.flushed === undefined ? this.context.limits.keepersMax : 1;
  }

  private holders(staying: readonly Sender[]): Sender[] {
    return staying.filter(
      (one) => this.lastAt(one) >= this.last && !this.hasPassed(one) && !this.isLatecomer(one),
    );
  }

  /** Counts the messages of which an absent member may hear nothing, if no neighbor stays. */
  doubtfulCount(heirs: Heirs): number {
    const { stream, first, last } = this;
    if (!this.isLacked(heirs)) return 0;
    return last - Math.min(first - 1, ...heirs.absent.positionsIn(stream));
  }

  private isLacked({ isAnyAbsent, absent, expectsBesides }: Heirs): boolean {
    return isAnyAbsent && expectsBesides(absent.holdersOf(this.stream, this.last));
  }

  /**
   * Asks each neighbor for its position, as soon as it has been sent all messages. Any version
   * answers a seeking note at once if it is ahead, so the first note leaves one message out.
   */
  ask(heirs: Heirs): void {
    const { stream, last } = this;
    const [key, first, , , ...passed] = stream.noteOf(false);
    for (const sender of heirs.staying) {
      if (this.asked.has(sender)) continue;
      if (sender.selection?.untoldFrom !== undefined) sender.hurry(stream);
      if ((sender.positionIn(stream) ?? Infinity) <= last) continue;
      const notes: Note[] = [
        [key, first, last - 1, true, ...passed],
        [key, first, last, false, ...passed],
      ];
      if (sender.channel.send({ type: 'notes', notes })) this.asked.add(sender);
    }
    this.askForCopies(heirs);
  }

  /** The neighbors that have come to the end can fetch a copy without delaying their messages. */
  private askForCopies({ staying }: Heirs): void {
    const { stream, copiers, context } = this;
    const { runtime, limits } = context;
    const holders = this.holders(staying).slice(0, this.copiesMin);
    const able = staying.filter((one) => this.lastAt(one) >= this.last && this.hasPassed(one));
    const asked = able.filter((one) => copiers.has(one));
    const count = Math.max(0, this.copiesMin - holders.length - asked.length);
    const fresh = chooseKeepers(
      able.filter((one) => !copiers.has(one)),
      stream,
      count,
    );
    // A further pass would drop a copy before `Keepers` has noticed a member that depends on it.
    const untilMs = runtime.monotonicMs() + limits.wholeBatchesMs;
    for (const sender of [...holders, ...asked, ...fresh])
      if (sender.selection?.stream === stream) sender.sendWhole(untilMs);
    for (const sender of fresh) {
      copiers.add(sender);
      sender.channel.send({ type: 'keep', stream: stream.key, from: this.firstToCopy });
    }
  }

  /** @param isLate whether the members that should have the messages have had their time. */
  repeat({ staying }: Heirs, isLate: boolean): void {
    this.asked.clear();
    if (!isLate) return;
    // A neighbor may have stopped, or may have been unable to fetch the messages when it was asked.
    this.copiers.clear();
    const latecomer = staying.find((one) => this.isLatecomer(one) && one.channel.can.keepCopies);
    latecomer?.channel.send({ type: 'keep', stream: this.stream.key });
  }

  private get firstToCopy(): number {
    return Math.max(this.first, this.stream.log.first, (this.flushed ?? 0) + 1);
  }

  private hasPassed(sender: Sender): boolean {
    return hasPassed(sender, this.stream, this.firstToCopy);
  }

  private lastAt(sender: Sender): number {
    return sender.held.get(this.stream)?.last ?? 0;
  }

  /** A latecomer has a position in the stream, but not the messages from before its start. */
  private isLatecomer({ held, start }: Sender): boolean {
    const { log } = this.stream;
    const { publishedMs = Infinity } = log.find(log.first) ?? {};
    return (
      (held.get(this.stream)?.first ?? 0) > log.first && publishedMs < (start?.earliestMs ?? 0)
    );
  }
}
