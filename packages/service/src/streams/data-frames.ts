/** Makes the frames that carry batches. Several neighbors usually get the same in one turn. */

import type { HostContext } from '@hearsay/common/node/service';
import { Excerpts } from '../wire/batch.js';
import { type Frame, frameWithRoom } from '../wire/stream-message.js';
import type { Retention } from './retention.js';
import type { Stream } from './stream.js';
import type { Stored } from './stream-log.js';

/** These are two windows of full frames. */
const sharedFramesMax = 16;

export class DataFrames {
  /** The frames of this turn, by the position of their part in the retention. */
  private readonly frames = new Map<number, { end: number; frame: Frame }>();
  private readonly excerpts = new Map<Stored, Excerpts>();

  constructor(
    private readonly context: HostContext,
    private readonly retention: Retention,
  ) {}

  /** A frame has the age of its batch, so it is not kept beyond its turn. */
  clear(): void {
    if (this.frames.size > 0) this.frames.clear();
    if (this.excerpts.size > 0) this.excerpts.clear();
  }

  partOf({ key }: Stream, stored: Stored, offset: number, end: number): Frame {
    const known = this.frames.get(stored.position + offset);
    if (known?.end === end) return known.frame;
    const { last, refused, publishedMs, size } = stored;
    const ageMs = Math.floor(this.context.runtime.monotonicMs() - publishedMs);
    const more = end < size || undefined;
    const data = { type: 'data', stream: key, last, ageMs, refused, more, offset } as const;
    const frame = frameWithRoom(data, end - offset);
    this.retention.copy(stored, offset, frame.bytes, frame.bytes.length - (end - offset));
    if (this.frames.size < sharedFramesMax)
      this.frames.set(stored.position + offset, { end, frame });
    return frame;
  }

  excerptOf(stored: Stored, isWanted: (topic: string) => boolean): Buffer {
    const excerpts = this.excerpts.get(stored) ?? new Excerpts(this.retention.bytesOf(stored));
    if (this.excerpts.size < sharedFramesMax) this.excerpts.set(stored, excerpts);
    return excerpts.of(isWanted);
  }
}
