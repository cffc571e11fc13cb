/**
 * What a neighbor has acknowledged over one link. This outlasts the link, because a peer that is
 * cut off has only that word. Streams and the writers of the maps serve as keys.
 */

/** The messages of a stream that a neighbor has acknowledged, by a note or by sending them. */
export interface Held {
  first: number;
  last: number;
  /** It lacks the earlier messages because their author has left them out. */
  hasPassed: boolean;
}

export class Holdings {
  readonly streams = new WeakMap<object, Held>();
  /** The last write of each writer when the checksums were last equal. Most links share this. */
  equalWrites: ReadonlyMap<object, number> | undefined;
  readonly laterWrites = new WeakMap<object, number>();

  lastWriteOf(writer: object): number {
    return Math.max(this.equalWrites?.get(writer) ?? 0, this.laterWrites.get(writer) ?? 0);
  }
}
