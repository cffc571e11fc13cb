/** The terminal output of studies. */

import { medianOf } from '@hearsay/common/averages';
import { formatPercent } from '@hearsay/common/number-format';
import type { TerminalStyle } from '@hearsay/runtime/cli/colors';
import { type ColumnVariant, formatTable } from '@hearsay/runtime/cli/text-table';
import { wrap } from '@hearsay/runtime/cli/wrap';
import { groupsOf, numbersOf } from './rows.js';
import type { Column, Conclusion, Row, Study, Value } from './study.js';

/** Significant digits of a number in the table. */
const significantDigits = 4;

/** All studies, each with its question. */
export function studyListLines(
  studies: Readonly<Record<string, Study>>,
  style: TerminalStyle,
): string[] {
  const width = Math.max(...Object.keys(studies).map((name) => name.length));
  return Object.entries(studies).map(
    ([name, { question }]) => `${style.colors.bold(name.padEnd(width))}  ${question}`,
  );
}

/** The table of a study, and its answer below. */
export function studyLines(
  study: Study,
  rows: readonly Row[],
  { answer, table }: Conclusion,
  { columns: width, colors }: TerminalStyle,
): string[] {
  const shown = table ?? mediansOf(study, rows);
  const variants = Object.keys(shown[0] ?? {}).map((name): ColumnVariant => {
    const column = study.columns[name];
    return { title: name, cells: shown.map((row) => cellOf(row[name], column)), align: 'right' };
  });
  const columns = variants.map((variant) => ({ name: variant.title, variants: [variant] }));
  const lines = formatTable(columns, [], width, (text, _, row) =>
    row < 0 ? colors.dim(text) : text,
  );
  return [...lines, '', ...wrap(answer, width)];
}

/** A row for each point: the varied value, and the median of each measure. */
function mediansOf({ sweep, columns }: Study, rows: readonly Row[]): Row[] {
  const varied = Object.keys(sweep);
  const measured = Object.keys(columns).filter((name) => !varied.includes(name));
  return groupsOf(rows, varied).map((group) => {
    const point = varied.map((name) => [name, group[0]?.[name]]);
    const medians = measured.map((name) => [name, medianOf(numbersOf(group, name))]);
    return Object.fromEntries([...point, ...medians]);
  });
}

function cellOf(value: Value | undefined, column: Column | undefined): string {
  if (typeof value !== 'number') return value ?? '-';
  if (column?.isShare === true) return formatPercent(value);
  return String(Number(value.toPrecision(significantDigits)));
}
