/**
 * Decides which neighbor hears of a change when, so that a turn costs nothing for the neighbors
 * that it does not concern:
 * - A neighbor that wants the stream or seeks a source is served at the end of the turn.
 * - An author in a mesh soon gets a note, by which it learns who is behind (`LateMembers`).
 * - The other neighbors get a note at the next tick. A peer that has the stream from such an author
 *   tells them only once, since they have it from the author too.
 */

import type { Timer } from '@hearsay/common/node/timers';
import type { ServiceContext } from '../context.js';
import { steps } from '../turn.js';
import type { Agenda } from './agenda.js';
import type { Sender } from './sender.js';
import type { Senders } from './senders.js';
import type { Source } from './source.js';
import type { Stream } from './stream.js';

export class Schedule {
  /** The neighbors that hear of each change of a stream at once, at a revision of the agenda. */
  private readonly eager = new Map<Stream, readonly Sender[]>();
  private eagerRevision = 0;
  /** The streams that have changed since the last tick, and since their authors were told. */
  private readonly grown = new Map<Stream, Source | undefined>();
  private readonly unacknowledged = new Map<Stream, Source>();
  private readonly authorsTimer: Timer;

  constructor(
    private readonly context: ServiceContext,
    private readonly senders: Senders,
    private readonly agenda: Agenda,
  ) {
    this.authorsTimer = context.peer.timers.create(() => this.tellAuthors());
    context.turn.define(steps.tick, () => this.tick());
    context.turn.define(steps.positions, () => this.tellPosition(agenda.ownPosition));
  }

  eagerFor(stream: Stream): readonly Sender[] {
    if (this.eagerRevision !== this.agenda.eagerRevision) this.eager.clear();
    this.eagerRevision = this.agenda.eagerRevision;
    return this.eager.getOrInsertComputed(stream, this.findEager);
  }

  private readonly findEager = (stream: Stream) =>
    this.senders.all.filter((one) => one.isEager(stream));

  /** @param source is undefined for this peer's own stream. */
  changed(stream: Stream, source: Source | undefined): void {
    const eager = this.eagerFor(stream);
    for (let at = 0; at < eager.length; at += 1) (eager[at] as Sender).changed(stream);
    this.grown.set(stream, source);
    this.agenda.tickSoon();
    if (source?.selectingAuthor === undefined) return;
    this.unacknowledged.set(stream, source);
    if (!this.authorsTimer.isSet) this.authorsTimer.after(this.context.peer.limits.keepCheckMs);
  }

  private tellPosition(next: number): void {
    for (const sender of this.senders.all) {
      const { selection } = sender;
      if (selection === undefined || !selection.isInterested) continue;
      if ((sender.positionIn(selection.stream) ?? next) < next) sender.hurry(selection.stream);
    }
  }

  tick(): void {
    const { senders } = this;
    this.tellAuthors();
    for (const [stream, source] of this.grown) {
      const isQuiet = source?.isAnnounced === true && source.selectingAuthor !== undefined;
      for (const sender of senders.all) sender.grown(stream, isQuiet);
      source?.announced();
    }
    this.grown.clear();
    this.eager.clear();
    for (const sender of senders.all) sender.tick();
  }

  private tellAuthors(): void {
    for (const [stream, { selectingAuthor }] of this.unacknowledged)
      if (selectingAuthor) this.senders.get(selectingAuthor.neighbor)?.grown(stream, false);
    this.unacknowledged.clear();
  }
}
