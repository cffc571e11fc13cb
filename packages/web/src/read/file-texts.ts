/** Finds the text of a row in its log file. Only the places of blocks are kept in memory. */
import { escapeControlCharacters } from '@hearsay/common/control-characters';
import { parseLogLine } from '@hearsay/common/log/log-line';
import { noteFor } from '@hearsay/common/log/severity';
import type { Block, LogBlocks } from '@hearsay/runtime/log/log-reader';
import { rangeAt } from '../model/line-index.js';
import { type LineTexts, matcherFor } from '../model/line-texts.js';
import type { LineText } from '../model/source.js';

export interface IndexedBlock extends Block {
  readonly file: LogBlocks;
  /** The name of the file, which is unique in the folder. */
  readonly name: string;
  /** Lines are numbered from 1. */
  readonly firstLine: number;
  readonly fromRow: number;
  readonly rows: number;
}

const shownCharactersMax = 1_000;
const cachedBlocksMax = 64;

export class FileTexts implements LineTexts {
  /** The blocks are sorted by their rows. */
  readonly blocks: IndexedBlock[] = [];
  private readonly cache = new Map<IndexedBlock, string[] | undefined>();
  /** The last search, which later blocks are added to. */
  private found = { filter: '', blocks: 0, rows: new Uint8Array(0) };

  idOf(row: number): string {
    const { name, firstLine, fromRow } = rangeAt(this.blocks, row);
    return `${name}:${firstLine + row - fromRow}`;
  }

  rowOf(id: string): number | undefined {
    const [, name, number] = /^(.+):(\d+)$/.exec(id) ?? [];
    const line = Number(number);
    const block = this.blocks.find(
      (one) => one.name === name && one.firstLine <= line && line < one.firstLine + one.rows,
    );
    return block && block.fromRow + line - block.firstLine;
  }

  read(row: number): LineText {
    const block = rangeAt(this.blocks, row);
    if (!this.cache.has(block)) {
      if (this.cache.size >= cachedBlocksMax) this.cache.clear();
      this.cache.set(block, block.file.reread(block));
    }
    const line = this.cache.get(block)?.[row - block.fromRow] ?? '(no longer in the file)';
    const text = line.length > shownCharactersMax ? `${line.slice(0, shownCharactersMax)}…` : line;
    const id = this.idOf(row);
    const entry = parseLogLine(text);
    const note = entry.ok ? noteFor(entry.value.record) : undefined;
    // A slice would keep its whole block in memory.
    const copyOf = (slice: string) => structuredClone(escapeControlCharacters(slice));
    return { id, place: id, text: copyOf(text), note: note && copyOf(note) };
  }

  search(filter: string): (row: number) => boolean {
    const matches = matcherFor(filter);
    const last = this.blocks.at(-1);
    const rows = new Uint8Array(last === undefined ? 0 : last.fromRow + last.rows);
    const isSame = this.found.filter === filter;
    if (isSame) rows.set(this.found.rows);
    for (const block of this.blocks.slice(isSame ? this.found.blocks : 0)) {
      block.file.reread(block)?.forEach((line, index) => {
        if (matches(line)) rows[block.fromRow + index] = 1;
      });
    }
    this.found = { filter, blocks: this.blocks.length, rows };
    return (row) => rows[row] === 1;
  }
}
