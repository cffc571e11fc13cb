/** Writes the table and the figure of a study, and returns what the commands print. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TerminalStyle } from '@hearsay/runtime/cli/colors';
import { makeFolder } from '@hearsay/runtime/files/make-folder';
import { stringify } from 'csv-stringify/sync';
import type { Row, Study } from './study.js';
import { studyLines } from './study-lines.js';

export interface StudyFilesOptions {
  readonly name: string;
  readonly isQuick: boolean;
  /** The folder for the files. */
  readonly out: string;
  readonly style: TerminalStyle;
}

/** The lines for the terminal, and the result as `--json` prints it. */
export interface StudyOutput {
  readonly lines: readonly string[];
  readonly json: object;
}

/** Concludes from the rows of all runs. Throws if the files cannot be written. */
export async function writeStudy(
  study: Study,
  rows: readonly Row[],
  { name, isQuick, out, style }: StudyFilesOptions,
): Promise<StudyOutput> {
  const conclusion = study.conclude(rows);
  // Loaded only here, since Vega is larger than all the rest of the lab.
  const { drawFigure } = await import('./figure.js');
  const figure = await drawFigure(study, rows, conclusion, isQuick);
  makeFolder(out);
  const [table, picture] = [join(out, `${name}.csv`), join(out, `${name}.svg`)];
  writeFileSync(table, csvOf(study, rows));
  writeFileSync(picture, figure);
  const files = [table, picture];
  return {
    lines: [...studyLines(study, rows, conclusion, style), '', files.join(' ')],
    json: { name, question: study.question, answer: conclusion.answer, files, rows },
  };
}

/** The columns are the varied values, the random seed, and the measured values. */
function csvOf({ sweep, columns }: Study, rows: readonly Row[]): string {
  const varied = Object.keys(sweep);
  const measured = Object.keys(columns).filter((name) => !varied.includes(name));
  return stringify([...rows], { header: true, columns: [...varied, 'rng', ...measured] });
}
