/** Finds the text of a row in its log file. Only the places of blocks are kept in memory. */
import { escapeControlCharacters } from '@hearsay/common/control-characters';
import { type LineTexts, matcherFor } from '../model/line-texts.js';
import type { LineText } from '../model/source.js';
import type { Block, TextFileBlocks } from './text-file-blocks.js';

export interface IndexedBlock extends Block {
  readonly file: TextFileBlocks;
  /** Unique in the folder. */
  readonly name: string;
  /** From 1. */
  readonly firstLine: number;
  readonly firstRow: number;
  readonly rows: number;
}

const shownCharactersMax = 1_000;
const cachedBlocksMax = 64;

export class FileTexts implements LineTexts {
  /** In order of their rows. */
  readonly blocks: IndexedBlock[] = [];
  private readonly cache = new Map<IndexedBlock, string[] | undefined>();
  /** The last search, which later blocks are added to. */
  private found = { filter: '', blocks: 0, rows: new Uint8Array(0) };

  idOf(row: number): string {
    const { name, firstLine, firstRow } = this.blockAt(row);
    return `${name}:${firstLine + row - firstRow}`;
  }

  rowOf(id: string): number | undefined {
    const [, name, number] = /^(.+):(\d+)$/.exec(id) ?? [];
    const line = Number(number);
    const block = this.blocks.find(
      (one) => one.name === name && one.firstLine <= line && line < one.firstLine + one.rows,
    );
    return block && block.firstRow + line - block.firstLine;
  }

  read(row: number): LineText {
    const block = this.blockAt(row);
    if (!this.cache.has(block)) {
      if (this.cache.size >= cachedBlocksMax) this.cache.clear();
      this.cache.set(block, block.file.reread(block));
    }
    const line = this.cache.get(block)?.[row - block.firstRow] ?? '(no longer in the file)';
    const text = line.length > shownCharactersMax ? `${line.slice(0, shownCharactersMax)}…` : line;
    const id = this.idOf(row);
    // A slice would keep its whole block in memory.
    return { id, place: id, text: structuredClone(escapeControlCharacters(text)) };
  }

  search(filter: string): (row: number) => boolean {
    const matches = matcherFor(filter);
    const last = this.blocks.at(-1);
    const rows = new Uint8Array(last === undefined ? 0 : last.firstRow + last.rows);
    const isSame = this.found.filter === filter;
    if (isSame) rows.set(this.found.rows);
    for (const block of this.blocks.slice(isSame ? this.found.blocks : 0)) {
      block.file.reread(block)?.forEach((line, index) => {
        if (matches(line)) rows[block.firstRow + index] = 1;
      });
    }
    this.found = { filter, blocks: this.blocks.length, rows };
    return (row) => rows[row] === 1;
  }

  private blockAt(row: number): IndexedBlock {
    let [low, high] = [0, this.blocks.length - 1];
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      if ((this.blocks[middle] as IndexedBlock).firstRow <= row) low = middle;
      else high = middle - 1;
    }
    return this.blocks[low] as IndexedBlock;
  }
}
