/** Finds out whether a member that stays has one stream up to its present end. */

import type { NodeId } from '@hearsay/common/address';
import type { Sender } from '../streams/sender.js';
import type { Stream } from '../streams/stream.js';
import type { Note } from '../wire/stream-message.js';
import type { AbsentMembers } from './absent-members.js';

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
  private readonly last: number;
  private readonly asked = new Set<Sender>();
  /** This latecomer was asked to fetch the messages from before its start. */
  private keeper: Sender | undefined;

  constructor(private readonly stream: Stream) {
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
      ...staying.filter((one) => !this.isLatecomer(one)).map((one) => this.lastAt(one)),
    );
    const heldLater = staying.map((one) => {
      const heldFrom = one.held.get(stream)?.first ?? Infinity;
      return Math.min(last, this.lastAt(one)) - Math.max(heldFrom - 1, safeUpTo);
    });
    return Math.max(0, last - safeUpTo - Math.max(0, ...heldLater));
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
  ask({ staying }: Heirs): void {
    const { stream, last } = this;
    const { key, log } = stream;
    for (const sender of staying) {
      if (this.asked.has(sender) || (sender.positionIn(stream) ?? Infinity) <= last) continue;
      const notes: Note[] = [
        [key, log.first, last - 1, true],
        [key, log.first, last, false],
      ];
      if (sender.channel.send({ type: 'notes', notes })) this.asked.add(sender);
    }
  }

  /** @param isLate whether the members that should have the messages have had their time. */
  repeat({ staying }: Heirs, isLate: boolean): void {
    this.asked.clear();
    if (!isLate || (this.keeper !== undefined && staying.includes(this.keeper))) return;
    this.keeper = staying.find((one) => this.isLatecomer(one) && one.channel.understands('keep'));
    this.keeper?.channel.send({ type: 'keep', stream: this.stream.key });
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
