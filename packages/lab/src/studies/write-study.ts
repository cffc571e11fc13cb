/** The output of a study: its table and its figure as files, and what the commands print. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { medianOf } from '@hearsay/common/averages';
import { formatPercent } from '@hearsay/common/number-format';
import type { TerminalStyle } from '@hearsay/runtime/cli/colors';
import type { Cli } from '@hearsay/runtime/cli/command';
import { type CellPainter, type Columns, formatTable } from '@hearsay/runtime/cli/text-table';
import { wrap } from '@hearsay/runtime/cli/wrap';
import { makeFolder } from '@hearsay/runtime/files/make-folder';
import { stringify } from 'csv-stringify/sync';
import { groupsOf, numbersOf } from './rows.js';
import { type Column, conditionsOf, type Row, type Study, type Value } from './study.js';

/** Significant digits of a number in the table. */
const significantDigits = 4;

export interface StudyFilesOptions {
  readonly name: string;
  readonly isQuick: boolean;
  /** The folder for the files. */
  readonly out: string;
}

/** Concludes from the rows of all runs, and prints that. Throws if it cannot write the files. */
export async function writeStudy(
  study: Study,
  rows: readonly Row[],
  { name, isQuick, out }: StudyFilesOptions,
  cli: Cli,
): Promise<void> {
  const conclusion = study.conclude(rows);
  // Loaded only here, since Vega is larger than all the rest of the lab.
  const { drawFigure } = await import('./figure.js');
  const figure = await drawFigure(study, rows, conclusion, isQuick);
  makeFolder(out);
  const [table, picture] = [join(out, `${name}.csv`), join(out, `${name}.svg`)];
  writeFileSync(table, csvOf(study, rows));
  writeFileSync(picture, figure);
  const files = [table, picture];
  const shown = studyTable(study, conclusion.table ?? mediansOf(study, rows));
  const lines = answerLines(shown, conclusion.answer, conditionsOf(study, isQuick), cli.style);
  cli.print([...lines, '', files.join(' ')]);
  cli.printJson({ name, question: study.question, answer: conclusion.answer, files, rows });
}

/** The columns are the varied values, the random seed, and the measured values. */
function csvOf(study: Study, rows: readonly Row[]): string {
  const { varied, measured } = columnsOf(study);
  return stringify([...rows], { header: true, columns: [...varied, 'rng', ...measured] });
}

function columnsOf({ sweep, columns }: Study) {
  const varied = Object.keys(sweep);
  return { varied, measured: Object.keys(columns).filter((name) => !varied.includes(name)) };
}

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

export type TableColumn = { readonly name: string; readonly cells: readonly string[] };

/** The table of a study or a benchmark, and below it the answer and its conditions. */
export function answerLines(
  table: readonly TableColumn[],
  answer: string,
  conditions: string,
  style: TerminalStyle,
): string[] {
  const below = [answer, conditions].flatMap((text) => wrap(text, style.columns));
  return [...tableLines(table, style), '', ...below];
}

export function tableLines(
  table: readonly TableColumn[],
  { columns: width, colors }: TerminalStyle,
): string[] {
  const columns: Columns<number> = {};
  for (const { name, cells } of table) columns[name] = [[name, (row) => cells[row] ?? '', 'right']];
  const rows = [...(table[0]?.cells.keys() ?? [])];
  const paint: CellPainter = (text, _, row) => (row < 0 ? colors.dim(text) : text);
  return formatTable(rows, columns, '', width, paint);
}

function studyTable({ columns }: Study, rows: readonly Row[]): TableColumn[] {
  const cellsOf = (name: string) => rows.map((row) => cellOf(row[name], columns[name]));
  return Object.keys(rows[0] ?? {}).map((name) => ({ name, cells: cellsOf(name) }));
}

/** A row for each point: the varied value, and the median of each measure. */
function mediansOf(study: Study, rows: readonly Row[]): Row[] {
  const { varied, measured } = columnsOf(study);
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
