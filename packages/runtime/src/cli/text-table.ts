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
