/** Queries on the rows of many runs. */
import { medianOf } from '@hearsay/common/averages';
import { formatNumber, formatPercent } from '@hearsay/common/number-format';
import type { Row } from './study.js';

/** The numbers of a column, without missing values. */
export function numbersOf(rows: readonly Row[], column: string): number[] {
  return rows.flatMap((row) => (typeof row[column] === 'number' ? [row[column]] : []));
}

/** The rows with these values in these columns. */
export function rowsWith(rows: readonly Row[], values: Row): Row[] {
  return rows.filter((row) => Object.entries(values).every(([name, value]) => row[name] === value));
}

/** The median of a column over the rows with these values. */
export function medianAt(rows: readonly Row[], column: string, values: Row): number {
  return medianOf(numbersOf(rowsWith(rows, values), column)) ?? Number.NaN;
}

/** That median as text, or a question mark if nothing was measured. */
export function numberAt(rows: readonly Row[], column: string, point: Row, decimals = 0): string {
  return formatNumber(medianAt(rows, column, point), decimals);
}

/** Like {@link numberAt}, with three significant digits, since more would only show noise. */
export function roughlyAt(rows: readonly Row[], column: string, point: Row): string {
  return formatNumber(Number(medianAt(rows, column, point).toPrecision(3)));
}

/** The lowest and the highest value of a column as text, such as `200 to 213`. */
export function rangeOf(rows: readonly Row[], column: string): string {
  const numbers = numbersOf(rows, column);
  const ends = [Math.min(...numbers), Math.max(...numbers)].map((end) => formatNumber(end));
  return [...new Set(ends)].join(' to ');
}

/** Like {@link numberAt}, for a share that is written in percent. */
export function percentAt(rows: readonly Row[], column: string, point: Row, decimals = 1): string {
  const share = medianAt(rows, column, point);
  return Number.isNaN(share) ? '?' : formatPercent(share, decimals);
}

/** Groups rows by their values in some columns, in the order of the first row. */
export function groupsOf(rows: readonly Row[], columns: readonly string[]): Row[][] {
  const keyOf = (row: Row) => JSON.stringify(columns.map((column) => row[column]));
  return [...Map.groupBy(rows, keyOf).values()];
}
