/**
 * Formats a table that fits a width. Each column has variants, from the widest to the narrowest; an
 * undefined variant hides the column. While the table is too wide, the next column of `shrinkOrder`
 * changes to its next variant.
 */
import { clip, printable, widthOf } from './printable.js';

/** One way to show a column: its title, and the function that gives the cell of a row. */
export type Variant<Row> = readonly [title: string, cellOf: (row: Row) => string, align?: 'right'];

/** The variants of each column, by its name. */
export type Columns<Row> = Record<string, readonly (Variant<Row> | undefined)[]>;

/** Paints a padded cell; it must not change its width. The header is row -1. */
export type CellPainter = (text: string, column: string, row: number) => string;

/**
 * The header line and one line for each row, none wider than `width`.
 *
 * @param shrinkOrder names of columns with spaces between them, in the order in which they are to
 *   be made narrower.
 */
export function formatTable<Row>(
  rows: readonly Row[],
  columns: Columns<Row>,
  shrinkOrder: string,
  width: number,
  paint: CellPainter = (text) => text,
): string[] {
  const fill = (name: string, [title, cellOf, align]: Variant<Row>) => {
    const cells = rows.map((row) => cellOf(row));
    const widths = cells.map((cell) => widthOf(printable(cell)));
    return { name, title, cells, align, width: Math.max(title.length, ...widths) };
  };
  const remainingVariants = new Map(
    Object.entries(columns).map(([name, all]) => [name, all.map((one) => one && fill(name, one))]),
  );
  const shown = () => [...remainingVariants.values()].flatMap(([first]) => first ?? []);
  const isTooWide = (gap: number) =>
    shown().reduce((sum, column) => sum + gap + column.width, -gap) > width;
  const gap = isTooWide(2) ? 1 : 2;
  for (const name of shrinkOrder.split(' '))
    if (isTooWide(gap)) remainingVariants.get(name)?.shift();
  const lineOf = (row: number): string => {
    let remaining = width;
    let line = '';
    for (const { name, title, cells, align, width: wantedWidth } of shown()) {
      const gapHere = line === '' ? 0 : gap;
      const columnWidth = Math.min(wantedWidth, remaining - gapHere);
      if (columnWidth <= 0) break;
      const text = clip(row < 0 ? title : (cells[row] as string), columnWidth);
      const space = ' '.repeat(columnWidth - widthOf(text));
      const padded = align === 'right' ? space + text : text + space;
      line += ' '.repeat(gapHere) + paint(padded, name, row);
      remaining -= gapHere + columnWidth;
    }
    return line;
  };
  return [-1, ...rows.keys()].map(lineOf);
}
