/** Consecutive pages of one member's changes of topics, as that member has written them. */

import { Fifo } from '@hearsay/common/fifo';
import { decodePage, type Page } from '../wire/topics-frame.js';

/** What a page takes in memory beside its text. */
const pageOverheadBytes = 48;

export class TopicLog {
  bytes = 0;
  private readonly texts = new Fifo<string>();

  constructor(public first: number) {}

  get next(): number {
    return this.first + this.texts.length;
  }

  textAt(number: number): string {
    return this.texts.at(number - this.first) as string;
  }

  pageAt(number: number): Page {
    return decodePage(this.textAt(number)) as Page;
  }

  append(text: string): void {
    this.texts.push(text);
    this.bytes += text.length + pageOverheadBytes;
  }

  dropBefore(number: number): void {
    for (; this.first < number; this.first += 1)
      this.bytes -= (this.texts.shift() as string).length + pageOverheadBytes;
  }
}
