/**
 * The memory of the retained batches. Bytes are added at one end and released at the other, and the
 * released pages are used again. With a buffer for each batch, the garbage collector would let the
 * process grow to twice the retention, and each batch would pay for fresh memory.
 */

import { Fifo } from '@hearsay/common/fifo';

const pageBytes = 262_144;

export const pagesFor = (bytes: number): number => Math.ceil(bytes / pageBytes);

interface Page {
  readonly bytes: Buffer;
  pins: number;
}

/** The views of the bytes between two positions stay valid until `release` is called. */
export interface Pin {
  readonly ring: Ring;
  readonly from: number;
  readonly to: number;
  release(): void;
}

export class Ring {
  /** The position of the next byte. Positions count all bytes that were ever added. */
  end = 0;
  /** The last page, and the position of its first byte. */
  page: Buffer = Buffer.alloc(0);
  pageStart = -pageBytes;
  private readonly pages = new Fifo<Page>();
  private releasedPages = 0;

  /** @param spare the released pages, which all rings of a peer share. */
  constructor(private readonly spare: Buffer[]) {}

  /** Makes room at the end. @returns the position of that room. */
  claim(length: number): number {
    this.end += length;
    while (this.end > this.pageStart + pageBytes) {
      this.page = this.spare.pop() ?? Buffer.allocUnsafeSlow(pageBytes);
      this.pageStart += pageBytes;
      this.pages.push({ bytes: this.page, pins: 0 });
    }
    return this.end - length;
  }

  /** Fills claimed room. @param length the bytes of the content. */
  write(position: number, content: string | Uint8Array, length: number): void {
    const offset = position - this.pageStart;
    if (offset < 0) this.writeAcross(position, content, length);
    else if (typeof content !== 'string') this.page.set(content, offset);
    // Only a text in ASCII has as many bytes as characters, and Latin-1 writes that faster.
    else this.page.write(content, offset, length === content.length ? 'latin1' : 'utf8');
  }

  private writeAcross(position: number, content: string | Uint8Array, length: number): void {
    const bytes =
      typeof content === 'string' && content.length < length ? Buffer.from(content) : content;
    let done = 0;
    for (const view of this.views(position, position + length)) {
      if (typeof bytes === 'string') view.write(bytes.slice(done, done + view.length), 'latin1');
      else view.set(bytes.subarray(done, done + view.length));
      done += view.length;
    }
  }

  /** The bytes between two positions. They stay valid until they are released. */
  views(from: number, to: number): Buffer[] {
    const { page, pageStart } = this;
    if (from >= pageStart) return [page.subarray(from - pageStart, to - pageStart)];
    const views: Buffer[] = [];
    for (let at = from; at < to; at += pageBytes - (at % pageBytes))
      views.push(this.pageAt(at).bytes.subarray(at % pageBytes, (at % pageBytes) + to - at));
    return views;
  }

  /** A page that is released while it is pinned is not used again. A pin covers whole pages. */
  pin(first: number, end: number): Pin {
    const from = first - (first % pageBytes);
    const pages: Page[] = [];
    for (let at = from; at < end; at += pageBytes) pages.push(this.pageAt(at));
    for (const page of pages) page.pins += 1;
    const release = () => {
      for (const page of pages) page.pins -= 1;
    };
    return { ring: this, from, to: from + pages.length * pageBytes, release };
  }

  /** The bytes before this position are no longer needed. */
  release(position: number): void {
    for (; (this.releasedPages + 1) * pageBytes <= position; this.releasedPages += 1) {
      const { bytes, pins } = this.pages.shift() as Page;
      if (pins === 0) this.spare.push(bytes);
    }
  }

  private pageAt(position: number): Page {
    return this.pages.at(Math.floor(position / pageBytes) - this.releasedPages) as Page;
  }
}
