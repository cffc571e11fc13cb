/** Makes the frames that carry batches. Several neighbors usually get the same in one turn. */

import { BoundedMap } from '@hearsay/common/bounded-map';
import {
  binaryHeadBytes,
  encodeBinaryFrame,
  writeBinaryHead,
} from '@hearsay/common/protocol/framing';
import type { HostContext } from '../host-context.js';
import { Excerpts } from '../wire/batch.js';
import { type Data, type Frame, joinedOf } from '../wire/stream-message.js';
import { type Outline, outlineOf } from '../wire/topic-outline.js';
import { bytesOf, viewsOf } from './retention.js';
import type { Stored, StreamLog } from './stream-log.js';

/** These are two windows of full frames. */
const sharedFramesMax = 16;
/** The neighbors can be this many batches apart. */
const sharedOutlinesMax = 128;
/** Copying fewer bytes than these is cheaper than writing them apart from their head. */
const copiedBytesMax = 8_192;

export interface DataFrame extends Frame {
  readonly stored: Stored;
  readonly offset: number;
  readonly end: number;
  /** The frame refers to the batch's ring from this position on, unless it is a copy. */
  readonly position: number | undefined;
}

export class DataFrames {
  private frames: DataFrame[] = [];
  private readonly outlines = new BoundedMap<string, Outline>(sharedOutlinesMax);
  private readonly excerpts = new Map<Stored, Excerpts>();

  constructor(private readonly peer: HostContext) {}

  /** A frame has the age of its batch, so it is not kept beyond its turn. */
  clear(): void {
    if (this.frames.length > 0) this.frames = [];
    if (this.excerpts.size > 0) this.excerpts.clear();
  }

  partOf(stored: Stored, offset: number, end: number): DataFrame {
    const { frames } = this;
    for (let at = 0; at < frames.length; at += 1) {
      const known = frames[at] as DataFrame;
      if (known.stored === stored && known.offset === offset && known.end === end) return known;
    }
    const { log, last, refused, publishedMs, size, ring, rescued, onSent } = stored;
    const ageMs = Math.floor(this.peer.runtime.monotonicMs() - publishedMs);
    const more = end < size || undefined;
    const data: Data = { type: 'data', stream: log.key, last, ageMs, refused, more, offset };
    const line = `${JSON.stringify(data)}\n`;
    const headBytes = binaryHeadBytes + line.length;
    let position: number | undefined = stored.position + offset;
    let views: Buffer[];
    if (offset === 0 && position - headBytes >= ring.pageStart && headBytes <= stored.headroom) {
      // Sockets may still read this head later, so the room is used only once.
      stored.headroom = 0;
      position -= headBytes;
      writeBinaryHead(ring.page, position - ring.pageStart, line, line.length + end);
      views = ring.views(position, stored.position + end);
    } else if (end - offset <= copiedBytesMax) {
      position = undefined;
      views = [encodeBinaryFrame(line, joinedOf(viewsOf(stored, offset, end)))];
    } else {
      views = [Buffer.allocUnsafe(headBytes), ...viewsOf(stored, offset, end)];
      writeBinaryHead(views[0] as Buffer, 0, line, line.length + end - offset);
      if (rescued !== undefined) position = undefined;
    }
    const frame = {
      bytes: views[0] as Buffer,
      body: views.length > 1 ? views.slice(1) : undefined,
      onAcknowledged: onSent?.bind(undefined, offset / size, end / size),
      stored,
      offset,
      end,
      position,
    };
    if (frames.length < sharedFramesMax) frames.push(frame);
    return frame;
  }

  /** A short outline of some messages of this peer. */
  outlineOf(own: StreamLog, from: number, next: number): Outline {
    return this.outlines.getOrInsertComputed(`${from} ${next}`, () =>
      outlineOf(own.topicsIn(from, next), this.peer.limits.passedTopicsMax),
    );
  }

  excerptOf(stored: Stored, isWanted: (topic: string) => boolean): Buffer {
    const excerpts = this.excerpts.get(stored) ?? new Excerpts(bytesOf(stored));
    if (this.excerpts.size < sharedFramesMax) this.excerpts.set(stored, excerpts);
    return excerpts.of(isWanted);
  }
}
