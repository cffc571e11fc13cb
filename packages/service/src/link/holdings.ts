/**
 * What a neighbor has acknowledged over one link. This outlasts the link, because a peer that is
 * cut off has only that word. Streams and the writers of the maps serve as keys.
 */

/** The messages of a stream that a neighbor has acknowledged, by a note or by sending them. */
export interface Held {
  first: number;
  /** Invariant: this only grows. */
  last: number;
  /** It lacks the earlier messages because their author has left them out. */
  hasPassed: boolean;
}

export class Holdings {
  private readonly held = new WeakMap<object, Held>();
  readonly streams: { get(stream: object): Readonly<Held> | undefined } = this.held;
  /** The last write of each writer when the checksums were last equal. Most links share this. */
  equalWrites: ReadonlyMap<object, number> | undefined;
  readonly laterWrites = new WeakMap<object, number>();

  /**
   * `first` grows in two cases. A neighbor that has passed messages has dropped the earlier ones.
   * And a neighbor that had only a position may have corrected it, without getting any message.
   */
  addMessages(stream: object, first: number, last: number, hasPassed: boolean): void {
    const known = this.held.get(stream);
    if (known === undefined) return void this.held.set(stream, { first, last, hasPassed });
    const hadNone = known.first > known.last;
    known.first = hasPassed || hadNone ? first : Math.min(known.first, first);
    known.last = Math.max(known.last, last);
    known.hasPassed = hasPassed;
  }

  forgetMessages(stream: object): void {
    this.held.delete(stream);
  }

  lastWriteOf(writer: object): number {
    return Math.max(this.equalWrites?.get(writer) ?? 0, this.laterWrites.get(writer) ?? 0);
  }
}
