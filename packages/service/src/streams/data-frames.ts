/** Makes the frames that carry batches. Several neighbors usually get the same in one turn. */

import { BoundedMap } from '@hearsay/common/bounded-map';
import type { HostContext } from '@hearsay/common/node/service';
import { Excerpts } from '../wire/batch.js';
import { type Frame, frameOfParts } from '../wire/stream-message.js';
import { bytesOf, viewsOf } from './retention.js';
import type { Stored, StreamLog } from './stream-log.js';
import { type Outline, outlineOf } from './topic-outline.js';

/** These are two windows of full frames. */
const sharedFramesMax = 16;
/** The neighbors can be this many batches apart. */
const sharedOutlinesMax = 128;

export class DataFrames {
  private frames: { stored: Stored; offset: number; end: number; frame: Frame }[] = [];
  private readonly outlines = new BoundedMap<string, Outline>(sharedOutlinesMax);
  private readonly excerpts = new Map<Stored, Excerpts>();

  constructor(private readonly context: HostContext) {}

  /** A frame has the age of its batch, so it is not kept beyond its turn. */
  clear(): void {
    if (this.frames.length > 0) this.frames = [];
    if (this.excerpts.size > 0) this.excerpts.clear();
  }

  /** If the frame has a `body`, that is the retention's own memory. */
  partOf(stored: Stored, offset: number, end: number): Frame {
    for (const known of this.frames)
      if (known.stored === stored && known.offset === offset && known.end === end)
        return known.frame;
    const { log, last, refused, publishedMs, size } = stored;
    const ageMs = Math.floor(this.context.runtime.monotonicMs() - publishedMs);
    const more = end < size || undefined;
    const data = { type: 'data', stream: log.key, last, ageMs, refused, more, offset } as const;
    const frame = frameOfParts(data, viewsOf(stored, offset, end), end - offset);
    if (this.frames.length < sharedFramesMax) this.frames.push({ stored, offset, end, frame });
    return frame;
  }

  /** A short outline of some messages of this peer. */
  outlineOf(own: StreamLog, from: number, next: number): Outline {
    return this.outlines.getOrCreate(`${from} ${next}`, () =>
      outlineOf(own.topicsIn(from, next), this.context.limits.passedTopicsMax),
    );
  }

  excerptOf(stored: Stored, isWanted: (topic: string) => boolean): Buffer {
    const excerpts = this.excerpts.get(stored) ?? new Excerpts(bytesOf(stored));
    if (this.excerpts.size < sharedFramesMax) this.excerpts.set(stored, excerpts);
    return excerpts.of(isWanted);
  }
}
