/** Reads and writes a table that a platform has exported, and a spreadsheet may have saved. */

import { isDeepStrictEqual } from 'node:util';
import { failure, type Result, success } from '@hearsay/common/result';
import { printable } from '@hearsay/runtime/cli/printable';
import { decodeExactly } from '@hearsay/runtime/files/text-encoding';
import { parse } from 'csv-parse/sync';
import { stringify } from 'csv-stringify/sync';

export interface CsvLayout {
  readonly byteOrderMark: string;
  readonly delimiter: string;
  readonly lineEnd: string;
  readonly endsWithLineEnd: boolean;
}

export interface CsvRow {
  readonly cells: readonly string[];
  /** This is the row as it is in the file, without its line end. */
  readonly raw: string;
  /** The number of its first line in the file. */
  readonly line: number;
}

interface CsvTable extends CsvLayout {
  readonly header: CsvRow;
  /** All other rows that have any text, also those above the header. */
  readonly rows: readonly CsvRow[];
}

/** The header of each platform has at least this many titles. */
export const columnsMin = 4;
const delimiters = [',', ';', '\t'] as const;

/** @param downloadFix says how to get the file again, and ends each error. */
export function readTable(bytes: Buffer, downloadFix: string): Result<CsvTable, string> {
  if (/^(504b0304|d0cf11e0)/.test(bytes.toString('hex', 0, 4))) {
    return failure(`is a workbook or an archive: save it as "CSV UTF-8", or ${downloadFix}`);
  }
  // A wrong guess of the encoding would damage names and feedback, which are read again.
  const decoded = decodeExactly(bytes);
  if (!decoded.ok) return failure(`is not in UTF-8: save it as "CSV UTF-8", or ${downloadFix}`);
  const { text, byteOrderMark } = decoded.value;
  const delimiter = delimiterOf(text);
  const table = rowsOf(text, delimiter);
  if (!table.ok) return failure(`${table.error}: ${downloadFix}`);
  const header = table.value.find(({ cells }) => widthOf(cells) >= columnsMin);
  if (header === undefined) {
    return failure(`has no header with columns for the student and the grade: ${downloadFix}`);
  }
  return success({
    byteOrderMark,
    delimiter,
    lineEnd: text.includes('\r\n') ? '\r\n' : '\n',
    endsWithLineEnd: /[\r\n]$/.test(text),
    header,
    rows: table.value.filter((row) => row !== header && !/^"?sep=/i.test(row.raw)),
  });
}

/** The most frequent delimiter in the first line that has enough of one to be the header. */
function delimiterOf(text: string): string {
  for (const line of text.replace(/"[^"]*"/g, 'x').split(/[\r\n]+/)) {
    const count = (one: string): number => line.split(one).filter((cell) => cell.trim()).length;
    const [best = ','] = delimiters.toSorted((a, b) => count(b) - count(a));
    if (count(best) >= columnsMin) return best;
  }
  return ',';
}

/** All rows that have any text. */
function rowsOf(text: string, delimiter: string): Result<CsvRow[], string> {
  try {
    const records: { record: string[]; raw: string }[] = parse(text, {
      delimiter,
      record_delimiter: ['\r\n', '\n', '\r'],
      raw: true,
      relax_column_count: true,
    }) as never;
    let line = 1;
    const rows = records.map(({ record, raw }) => {
      // With the line ends of Windows, a part of them is at the beginning of the next record.
      const row = { cells: record, raw: raw.replace(/^[\r\n]+|[\r\n]+$/g, ''), line };
      line += row.raw.split(/\r\n?|\n/).length;
      return row;
    });
    return success(rows.filter(({ cells }) => widthOf(cells) > 0));
  } catch (error) {
    return failure(`is not valid CSV (${printable((error as Error).message)})`);
  }
}

/** The number of cells that have text. */
export function widthOf(cells: readonly string[]): number {
  return cells.filter((cell) => cell.trim() !== '').length;
}

export function cellOf({ cells }: CsvRow, column: number): string {
  return cells[column]?.trim() ?? '';
}

/** A number in any language's format, such as `7,5` or `1,000.00`; 0 for other texts. */
export function numberOf(text: string): number {
  const plain = text.replace(/[.,'\s](?=\d{3}[.,])/g, '');
  return /^\d+([.,]\d+)?$/.test(plain) ? Number(plain.replace(',', '.')) : 0;
}

/**
 * Puts an apostrophe before text that a spreadsheet would calculate. A single character, such as
 * the `-` of a missing grade, and numbers are harmless.
 */
export function escapeFormula(cell: string): string {
  const isFormula = /^[=+\-@\t\r]./s.test(cell) && !/^[+-][\d.,]+$/.test(cell);
  return isFormula ? `'${cell}` : cell;
}

/** @param originals the rows as they were read. An unchanged row is written byte for byte. */
export function tableText(
  { byteOrderMark, delimiter, lineEnd, endsWithLineEnd }: CsvLayout,
  rows: readonly (readonly string[])[],
  originals: readonly CsvRow[] = [],
): string {
  const lines = rows.map((cells, index) =>
    isDeepStrictEqual(cells, originals[index]?.cells)
      ? originals[index]?.raw
      : stringify([cells], { delimiter, eof: false, quoted_match: /[;\r]/ }),
  );
  return byteOrderMark + lines.join(lineEnd) + (endsWithLineEnd ? lineEnd : '');
}
