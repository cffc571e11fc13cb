/** Tells one neighbor how far this peer is in the streams that it does not send there. */

import type { HostContext } from '../host-context.js';
import type { Link } from '../link/link.js';
import { type Producer, ranks } from '../link/producer.js';
import { type Frame, frameOf, type Note } from '../wire/stream-message.js';
import type { Agenda } from './agenda.js';
import type { Sources } from './sources.js';
import type { Stream } from './stream.js';

const notesPerFrameMax = 512;

export class StreamNotes implements Producer {
  readonly rank = ranks.notes;
  /** The streams that the neighbor has yet to hear of. The last ones are named first. */
  private unannounced: Stream[] = [];
  /** The notes on these streams can wait, since the neighbor has a source or was told of one. */
  private readonly supplied = new WeakMap<Stream, 'has-source' | 'told'>();
  /** The first note on a stream never waits, since the neighbor seeks only where it has one. */
  private readonly lastNotes = new WeakMap<Stream, Note>();
  readonly due = new Set<Stream>();

  constructor(
    private readonly peer: HostContext,
    private readonly agenda: Agenda,
    private readonly sources: Sources,
    private readonly link: Link,
  ) {}

  /** The neighbor has said whether it has a source for the stream. */
  noted(stream: Stream, isSeeking: boolean): void {
    if (isSeeking || !this.supplied.has(stream)) this.agenda.eagerChanged();
    if (isSeeking) this.supplied.delete(stream);
    else this.supplied.set(stream, 'has-source');
  }

  hasSource(stream: Stream): boolean {
    return this.supplied.get(stream) === 'has-source';
  }

  /** Whether the neighbor must hear of each change of the stream at once. */
  isEager(stream: Stream): boolean {
    return !this.supplied.has(stream) || !this.lastNotes.has(stream);
  }

  sendSoon(stream: Stream): void {
    this.due.add(stream);
    this.link.wake(this);
  }

  /**
   * Tells the neighbor of the changes that could wait.
   * @param isQuiet whether the author sees to it that each member with a source gets the stream.
   */
  grown(stream: Stream, isQuiet: boolean): void {
    if (isQuiet && this.supplied.get(stream) === 'has-source') return;
    const note = this.sources.noteOf(stream, this.link);
    const last = this.lastNotes.get(stream);
    if (note.length !== last?.length || note.some((field, at) => field !== last[at]))
      this.sendSoon(stream);
  }

  announceLater(streams: Stream[]): void {
    this.unannounced = streams;
    if (streams.length > 0) this.agenda.tickSoon();
  }

  /** Names more streams, at a pace that leaves the neighbor room for its requests. */
  announceMore(): void {
    const { streamRequestsPerSecondMax, noteIntervalMs } = this.peer.limits;
    const count = Math.ceil((streamRequestsPerSecondMax * noteIntervalMs) / 1_000 / 3);
    if (this.unannounced.length === 0) return;
    if (this.link.neighbor.isAnswering)
      for (const stream of this.unannounced.splice(-count)) this.sendSoon(stream);
    this.announceLater(this.unannounced);
  }

  retire(stream: Stream): void {
    this.supplied.delete(stream);
    this.lastNotes.delete(stream);
  }

  next(): Frame | undefined {
    if (this.due.size === 0) return undefined;
    const notes: Note[] = [];
    for (const stream of this.due) {
      const wasEager = this.isEager(stream);
      const note = this.sources.noteOf(stream, this.link);
      this.due.delete(stream);
      this.lastNotes.set(stream, note);
      // The neighbor now knows that there is more, and will ask for it if it has no source.
      if (stream.log.next > 1 && !this.supplied.has(stream)) this.supplied.set(stream, 'told');
      if (wasEager !== this.isEager(stream)) this.agenda.eagerChanged();
      if (notes.push(note) === notesPerFrameMax) break;
    }
    return frameOf({ type: 'notes', notes });
  }
}
