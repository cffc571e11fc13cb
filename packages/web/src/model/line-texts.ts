/** The texts of the rows of a `LineIndex`: in log files, or in memory. */
import type { LineText } from './source.js';

export interface LineTexts {
  idOf(row: number): string;
  rowOf(id: string): number | undefined;
  read(row: number): LineText;
  /** A test for the rows whose lines match a filter. */
  search(filter: string): (row: number) => boolean;
}

/** A test for the texts that contain all words of a filter, in any case. */
export function matcherFor(filter: string): (text: string) => boolean {
  const words = filter.split(/\s+/).filter(Boolean);
  const patterns = words.map((word) => new RegExp(RegExp.escape(word), 'i'));
  return (text) => patterns.every((pattern) => pattern.test(text));
}

export class MemoryTexts implements LineTexts {
  private readonly texts: LineText[] = [];
  private readonly rows = new Map<string, number>();

  add(text: LineText): void {
    this.rows.set(text.id, this.texts.push(text) - 1);
  }

  idOf(row: number): string {
    return this.read(row).id;
  }

  rowOf(id: string): number | undefined {
    return this.rows.get(id);
  }

  read(row: number): LineText {
    return this.texts[row] as LineText;
  }

  search(filter: string): (row: number) => boolean {
    const matches = matcherFor(filter);
    return (row) => matches(`${this.read(row).place} ${this.read(row).text}`);
  }
}
