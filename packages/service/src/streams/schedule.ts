/**
 * Decides which neighbor hears of a change when, so that a turn costs nothing for the neighbors
 * that it does not concern:
 * - A neighbor that wants the stream or seeks a source is served at the end of the turn.
 * - An author in a mesh soon gets a note, by which it learns who is behind (`LateMembers`).
 * - The other neighbors get a note at the next tick. A peer that has the stream from such an author
 *   tells them only once, since they have it from the author too.
 */

import type { Timer } from '@hearsay/common/node/timers';
import type { HostContext } from '../host-context.js';
import type { Sender } from './sender.js';
import type { Senders } from './senders.js';
import type { Stream } from './stream.js';
import type { StreamTable } from './stream-table.js';

export class Schedule {
  private readonly eager = new Map<Stream, readonly Sender[]>();
  /** The streams that have changed since the last tick, and since their authors were told. */
  private readonly grown = new Set<Stream>();
  private readonly unacknowledged = new Set<Stream>();
  private toldNext = 1;
  private readonly tickTimer: Timer;
  private readonly authorsTimer: Timer;

  constructor(
    private readonly peer: HostContext,
    private readonly senders: Senders,
    private readonly table: StreamTable,
  ) {
    this.tickTimer = peer.timers.create(() => this.tick());
    this.authorsTimer = peer.timers.create(() => this.tellAuthors());
  }

  /** The result of `Sender.isEager` may have changed. */
  forgetEager(): void {
    if (this.eager.size > 0) this.eager.clear();
  }

  eagerFor(stream: Stream): readonly Sender[] {
    const known = this.eager.get(stream);
    if (known !== undefined) return known;
    const eager = this.senders.all.filter((one) => one.isEager(stream));
    this.eager.set(stream, eager);
    return eager;
  }

  /** @param hasAuthor whether this peer has the stream from an author that selects. */
  changed(stream: Stream, hasAuthor: boolean): void {
    const eager = this.eagerFor(stream);
    for (let at = 0; at < eager.length; at += 1) (eager[at] as Sender).changed(stream);
    this.grown.add(stream);
    if (!this.tickTimer.isSet) this.tickSoon();
    if (!hasAuthor) return;
    this.unacknowledged.add(stream);
    if (!this.authorsTimer.isSet) this.authorsTimer.after(this.peer.limits.keepCheckMs);
  }

  /**
   * One neighbor hears of this position in the peer's own stream without the keys of all topics
   * before it. If this peer crashed, that neighbor could not tell the others what they lack. So all
   * that have topics hear of the position too.
   */
  tellPosition(own: Stream, next: number, first: Sender): void {
    if (next <= this.toldNext) return;
    this.toldNext = next;
    for (const sender of this.senders.all) {
      const isBehind = sender !== first && (sender.positionIn(own) ?? next) < next;
      if (isBehind && sender.selection?.interest !== 'none') sender.hurry(own);
    }
  }

  tickSoon(): void {
    if (!this.tickTimer.isSet) this.tickTimer.after(this.peer.limits.noteIntervalMs);
  }

  tick(): void {
    const { senders, table } = this;
    this.tellAuthors();
    for (const stream of this.grown) {
      const source = table.find(stream.key)?.source;
      const isQuiet = source?.isAnnounced === true && source.selectingAuthor !== undefined;
      for (const sender of senders.all) sender.grown(stream, isQuiet);
      source?.announced();
    }
    this.grown.clear();
    this.forgetEager();
    for (const sender of senders.all) sender.tick();
  }

  private tellAuthors(): void {
    const { senders, table } = this;
    for (const stream of this.unacknowledged) {
      const author = table.find(stream.key)?.source.selectingAuthor;
      if (author !== undefined) senders.get(author.neighbor)?.grown(stream, false);
    }
    this.unacknowledged.clear();
  }
}
