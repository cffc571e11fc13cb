/** A producer makes the frames of one part of the service for one link, when that has room. */

import { Fifo } from '@hearsay/common/fifo';
import { type Frame, frameOf, type Read } from '../wire/stream-message.js';

/**
 * A link has one producer of each rank, and asks the lowest rank first. So topic pages precede
 * `retell`, `sync` and `synced`, and the note that names a stream precedes `synced` and the data.
 */
export const ranks = {
  topics: 1,
  notices: 2,
  notes: 4,
  acknowledgements: 8,
  roundTrips: 16,
  direct: 32,
  messages: 64,
  maps: 128,
} as const;

/** The frames of these producers count against a window, and are paced. */
export const dataRanks = ranks.messages | ranks.maps;
export const controlRanks = ranks.messages - 1;

export interface Producer {
  readonly rank: number;
  /**
   * The link sends the result for certain. After undefined, it asks no more until the next wake.
   * @param bytesMax the longest part of a batch that a frame should have.
   */
  next(bytesMax: number): Frame | undefined;
}

/** The single frames that have found the connection full. */
export class Notices implements Producer {
  readonly rank = ranks.notices;
  bytes = 0;
  private read: Read | undefined;
  private readonly frames = new Fifo<Frame>();

  add(frame: Frame): void {
    this.frames.push(frame);
    this.bytes += frame.bytes.length;
  }

  /** Only the latest `read` is sent, since it covers the earlier ones. */
  replaceRead(read: Read): void {
    this.read = read;
  }

  next(): Frame | undefined {
    const { read } = this;
    const frame = this.frames.shift();
    if (frame !== undefined) this.bytes -= frame.bytes.length;
    else this.read = undefined;
    return frame ?? (read && frameOf(read));
  }
}
