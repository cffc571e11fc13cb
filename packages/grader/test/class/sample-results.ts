/** The results of a small class, as `lab grade-all` stores them. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type ClassRow, marksTable, rowOf } from '../../src/class/marks-table.js';
import { saveGrading, saveReports } from '../../src/class/saved-grading.js';
import { gradeOf } from '../../src/grade/grade.js';
import type { Rubric } from '../../src/grade/rubric.js';
import type { Outcome } from '../../src/run/outcome.js';
import { hostileText, outcome, report } from '../report/sample-reports.js';

export const sampleRubric: Rubric = {
  title: 'Tiny',
  items: [
    { id: 'lists', item: 'Seeds list their peers', points: 5, shownBy: ['one/listed'] },
    { id: 'removes', item: 'Seeds remove dead peers', points: 3, shownBy: ['one/removed'] },
  ],
};

export const hostileName = 'Eve <img src=x onerror=alert(1)>';

const busy = (saw: string): Partial<Outcome> => ({
  verdict: 'unknown',
  saw: `${saw}; the machine was too busy to tell (${saw.length} processes per processor)`,
  evidence: [
    {
      atMs: 6_000,
      kind: 'logged',
      node: 'seed 1',
      event: 'other',
      file: 'seed-1/log.txt',
      line: 7,
      text: hostileText,
    },
  ],
});
const failed = { verdict: 'fail', saw: 'seed 3 still lists peer 1' } as const;

interface SampleStudent {
  readonly listed?: Partial<Outcome>;
  readonly removed?: Partial<Outcome>;
  readonly notes?: readonly string[];
  readonly isDraft?: boolean;
}

const students: Readonly<Record<string, SampleStudent>> = {
  Ann: { listed: busy('seed 1 does not list peer 2'), removed: failed },
  Bob: { notes: ['`removed` costs no points: the first run saw "seed 2 lists peer 4"'] },
  Cho: { removed: failed, isDraft: true },
  [hostileName]: { listed: busy(hostileText), removed: busy('seed 2 still lists peer 5') },
};

/** Writes the results. The last student, Wu Li, has no report. */
export async function writeSampleResults(out: string): Promise<void> {
  const rows: ClassRow[] = [];
  for (const [student, { listed, removed, notes = [], isDraft = false }] of Object.entries(
    students,
  )) {
    const outcomes = [outcome('listed', listed), outcome('removed', removed)];
    const reports = [report('one', { outcomes, notes, events: [] })];
    const row = rowOf(gradeOf(student, sampleRubric, reports));
    const folder = join(out, 'reports', student.slice(0, 3));
    mkdirSync(folder, { recursive: true });
    await saveReports(reports, folder);
    const graded = { tookMs: 1, weightHash: '', isDraft, row };
    saveGrading(folder, { runHash: '', trouble: null, graded });
    rows.push(row);
  }
  const absent = { ...rowOf(gradeOf('Wu Li', sampleRubric, [])), note: 'it has no adapter' };
  writeFileSync(join(out, 'marks.csv'), marksTable([...rows, absent]));
}
