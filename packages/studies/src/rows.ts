/** Queries on the rows of many runs. */
import { medianOf } from '@hearsay/common/averages';
import type { Row, Value } from './study.js';

/** The numbers of a column, without missing values. */
export function numbersOf(rows: readonly Row[], column: string): number[] {
  return rows.flatMap((row) => (typeof row[column] === 'number' ? [row[column]] : []));
}

/** The rows with these values in these columns. */
export function rowsWith(rows: readonly Row[], values: Readonly<Record<string, Value>>): Row[] {
  return rows.filter((row) => Object.entries(values).every(([name, value]) => row[name] === value));
}

/** The median of a column over the rows with these values. */
export function medianAt(
  rows: readonly Row[],
  column: string,
  values: Readonly<Record<string, Value>>,
): number {
  return medianOf(numbersOf(rowsWith(rows, values), column)) ?? Number.NaN;
}

/** Groups rows by their values in some columns, in the order of the first row. */
export function groupsOf(rows: readonly Row[], columns: readonly string[]): Row[][] {
  const groups = new Map<string, Row[]>();
  for (const row of rows) {
    const key = JSON.stringify(columns.map((column) => row[column]));
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [row]);
    else group.push(row);
  }
  return [...groups.values()];
}
