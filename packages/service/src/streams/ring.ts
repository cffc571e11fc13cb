/**
 * The memory of the retained batches. Bytes are added at one end and released at the other, and the
 * released pages are used again. With a buffer for each batch, the garbage collector would let the
 * process grow to twice the retention, and each batch would pay for fresh memory.
 */

import { Fifo } from '@hearsay/common/fifo';

const pageBytes = 65_536;

export class Ring {
  /** The position of the next byte. Positions count all bytes that were ever added. */
  end = 0;
  private readonly pages = new Fifo<Buffer>();
  private releasedPages = 0;
  private spare: Buffer[] = [];

  add(bytes: Uint8Array): void {
    for (let done = 0; done < bytes.length; ) {
      const offset = this.end % pageBytes;
      if (offset === 0) this.pages.push(this.spare.pop() ?? Buffer.allocUnsafeSlow(pageBytes));
      const length = Math.min(pageBytes - offset, bytes.length - done);
      const part = length === bytes.length ? bytes : bytes.subarray(done, done + length);
      this.pageAt(this.end).set(part, offset);
      done += length;
      this.end += length;
    }
  }

  /** Fills the target from `at` to its end with the bytes from a position on. */
  copy(position: number, target: Buffer, at: number): void {
    for (let done = 0; at + done < target.length; ) {
      const from = position + done;
      done += this.pageAt(from).copy(target, at + done, from % pageBytes);
    }
  }

  /** The bytes before this position are no longer needed. */
  release(position: number): void {
    for (; (this.releasedPages + 1) * pageBytes <= position; this.releasedPages += 1)
      this.spare.push(this.pages.shift() as Buffer);
  }

  /** Gives up the released pages. */
  shrink(): void {
    this.spare = [];
  }

  private pageAt(position: number): Buffer {
    return this.pages.at(Math.floor(position / pageBytes) - this.releasedPages) as Buffer;
  }
}
