/**
 * The memory of the retained batches. Bytes are added at one end and released at the other, and the
 * released pages are used again. With a buffer for each batch, the garbage collector would let the
 * process grow to twice the retention, and each batch would pay for fresh memory.
 */

import { Fifo } from '@hearsay/common/fifo';

const pageBytes = 262_144;

export class Ring {
  /** The position of the next byte. Positions count all bytes that were ever added. */
  end = 0;
  private readonly pages = new Fifo<Buffer>();
  private releasedPages = 0;
  private spare: Buffer[] = [];
  private readonly abandoned = new WeakSet<Buffer>();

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

  /** The bytes between two positions. They stay valid until they are released. */
  views(from: number, to: number): Buffer[] {
    const views: Buffer[] = [];
    for (let at = from; at < to; at += pageBytes - (at % pageBytes))
      views.push(this.pageAt(at).subarray(at % pageBytes, (at % pageBytes) + to - at));
    return views;
  }

  /** The views of these bytes must stay valid for ever, so their pages are not used again. */
  abandon(from: number, to: number): void {
    for (let at = from; at < to; at += pageBytes - (at % pageBytes))
      this.abandoned.add(this.pageAt(at));
  }

  /** The bytes before this position are no longer needed. */
  release(position: number): void {
    for (; (this.releasedPages + 1) * pageBytes <= position; this.releasedPages += 1) {
      const page = this.pages.shift() as Buffer;
      if (!this.abandoned.has(page)) this.spare.push(page);
    }
  }

  /** Gives up the released pages. */
  shrink(): void {
    this.spare = [];
  }

  private pageAt(position: number): Buffer {
    return this.pages.at(Math.floor(position / pageBytes) - this.releasedPages) as Buffer;
  }
}
