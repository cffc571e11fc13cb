/**
 * Formats a table that fits a width. Each column has variants, from the widest to the narrowest; an
 * undefined variant hides the column. While the table is too wide, the next column of `shrinkOrder`
 * changes to its next variant.
 */
import { clip, printable, widthOf } from './printable.js';

/** One way to show a column: its title and a cell for each row. */
export interface ColumnVariant {
  readonly title: string;
  readonly cells: readonly string[];
  readonly align?: 'right';
}

export interface Column {
  readonly name: string;
  readonly variants: readonly (ColumnVariant | undefined)[];
}

/** Paints a padded cell; it must not change its width. */
export type CellPainter = (text: string, column: string, row: number) => string;

/**
 * The header line and one line for each row, none wider than `width`.
 *
 * @param shrinkOrder names of columns, in the order in which they are to be made narrower.
 */
export function formatTable(
  columns: readonly Column[],
  shrinkOrder: readonly string[],
  width: number,
  paint: CellPainter = (text) => text,
): string[] {
  const left = columns.map(({ name, variants }) => ({ name, variants: [...variants] }));
  const currentColumns = () =>
    left.flatMap(({ name, variants: [variant] }) =>
      variant === undefined ? [] : { name, variant, width: variantWidth(variant) },
    );
  const isTooWide = (gap: number) =>
    currentColumns().reduce((sum, column) => sum + gap + column.width, -gap) > width;
  const gap = isTooWide(2) ? 1 : 2;
  for (const name of shrinkOrder) {
    if (!isTooWide(gap)) break;
    left.find((column) => column.name === name)?.variants.shift();
  }
  const shown = currentColumns();
  const rowCount = Math.max(0, ...shown.map(({ variant }) => variant.cells.length));
  const lineOf = (row: number): string => {
    let remaining = width;
    let line = '';
    for (const { name, variant, width: wantedWidth } of shown) {
      const gapHere = line === '' ? 0 : gap;
      const columnWidth = Math.min(wantedWidth, remaining - gapHere);
      if (columnWidth <= 0) break;
      const text = clip(row < 0 ? variant.title : (variant.cells[row] ?? ''), columnWidth);
      const space = ' '.repeat(columnWidth - widthOf(text));
      const padded = variant.align === 'right' ? space + text : text + space;
      line += ' '.repeat(gapHere) + paint(padded, name, row);
      remaining -= gapHere + columnWidth;
    }
    return line;
  };
  return Array.from({ length: rowCount + 1 }, (_, index) => lineOf(index - 1));
}

function variantWidth(variant: ColumnVariant): number {
  return Math.max(variant.title.length, ...variant.cells.map((cell) => widthOf(printable(cell))));
}

/** A variant whose cells come from the items of the rows. Undefined hides the column. */
export type Variant<Row> =
  | readonly [title: string, cellOf: (row: Row) => string, align?: 'right']
  | undefined;

/** Each column has a name, and its variants from the widest to the narrowest. */
export type Columns<Row> = Record<string, Variant<Row>[]>;

/**
 * Like {@link formatTable}, with a row for each item.
 *
 * @param shrinkOrder the names of the columns, in the order in which they take their next variant.
 */
export function tableOf<Row>(
  rows: readonly Row[],
  columns: Columns<Row>,
  shrinkOrder: string,
  width: number,
  paint?: CellPainter,
): string[] {
  const filled = (one: Variant<Row>) =>
    one && { title: one[0], cells: rows.map(one[1]), ...(one[2] && { align: one[2] }) };
  const all = Object.entries(columns).map(([name, list]) => ({ name, variants: list.map(filled) }));
  return formatTable(all, shrinkOrder.split(' '), width, paint);
}
