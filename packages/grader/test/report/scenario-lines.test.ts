/** The terminal output of scenarios and grades. */

import { terminalStyleOf } from '@hearsay/runtime/cli/colors';
import { wrap } from '@hearsay/runtime/cli/wrap';
import { expect, test } from 'vitest';
import { gradeView } from '../../src/report/grade-view.js';
import { pointsTable } from '../../src/report/points-table.js';
import { failureLines, scenarioLines, summaryLines } from '../../src/report/scenario-lines.js';
import type { ScenarioReport } from '../../src/run/outcome.js';
import { outcome, report, sampleGrade, sampleReports } from './sample-reports.js';

const page = 'runs/latest/report.html';

function linesOn(out: { isTTY?: boolean; columns?: number }): string[] {
  const style = terminalStyleOf(out, {});
  const reports = sampleReports();
  return [
    ...reports.flatMap((report) => scenarioLines(report, style)),
    ...failureLines(reports, style),
    ...summaryLines(reports, 20_000, style),
    ...pointsTable(gradeView(sampleGrade()), page, style),
  ];
}

// biome-ignore lint/suspicious/noControlCharactersInRegex: colours are made of them.
const withoutColour = (line: string): string => line.replace(/\x1b\[\d+m/g, '');

test.each([30, 40, 63, 80, 120])('every line fits a terminal of %i columns', (columns) => {
  const lines = linesOn({ isTTY: true, columns }).map(withoutColour);
  const wide = lines.filter((line) => line.length > columns && !line.endsWith(page));
  expect(wide).toEqual([]);
  // No text of a program can move the cursor.
  expect(lines.join('')).toMatch(/^[ -~·…→]*$/);
});

test('in a pipe there is no colour, and no text is wrapped', () => {
  const lines = linesOn({});
  expect(lines.join('')).toMatch(/^[ -~·…→]*$/);
  expect(lines).toContain(
    '      FAIL  removed: seed 3 still lists peer 1, 7.0 s after the first report',
  );
  expect(lines).toContain('4 of 7 expectations met · 2 failed · 1 open · 3 scenarios · 20.0 s');
});

test('a failure shows what was expected, what was seen, and the evidence', () => {
  const lines = failureLines(sampleReports(), terminalStyleOf({}, {}));
  const from = lines.indexOf('FAIL  killed-peer/removed (A12)');
  expect(lines.slice(from + 1, from + 5)).toEqual([
    '  expected  The seeds remove a peer that was reported dead.',
    '  saw       seed 3 still lists peer 1, 7.0 s after the first report',
    '  logs in   runs/one/killed-peer',
    '  evidence  seed-1/seedlog.txt:41: Dead Node:127.0.0.1:6001:1770000012.345:127.0.0.1:6002',
  ]);
  expect(lines.findIndex((line) => line.startsWith('OPEN'))).toBeGreaterThan(from);
});

test('why a program did not start is said once', () => {
  const saw = 'seed 1 exited before it listened';
  const outcomes = (['listed', 'removed'] as const).map((name) =>
    outcome(name, { verdict: 'fail', saw }),
  );
  const reports = [report('dead', { outcomes, notes: [saw, 'a step was left out'] })];
  const style = terminalStyleOf({}, {});
  const lines = [
    ...scenarioLines(reports[0] as ScenarioReport, style),
    ...failureLines(reports, style),
  ];
  expect(lines.slice(1)).toEqual([
    `      FAIL  listed, removed: ${saw}`,
    '      note: a step was left out',
  ]);
});

test('the table of points has what is earned, lost and open of each item, and their sums', () => {
  const lines = pointsTable(gradeView(sampleGrade()), page, terminalStyleOf({}, {}));
  expect(lines.map((line) => line.split(/\s{2,}/).slice(0, 5))).toEqual(
    expect.arrayContaining([
      ['FAIL', '2.1', 'A neighbor is dead after three unanswered requests, not before'],
      ['OPEN', '3', 'Each message is logged when it comes first'],
      ['', '10', '6.3', '5', '10 points earned, 6.3 lost, 5 open'],
    ]),
  );
  expect(lines.at(-1)).toBe(`report: ${page}`);
});

test('text is wrapped between words, and long words are split', () => {
  expect(wrap('a peer that is dead', 18, '> ')).toEqual(['> a peer that is', '  dead']);
  expect(wrap('x'.repeat(40), 20)).toEqual(['x'.repeat(20), 'x'.repeat(20)]);
  expect(wrap('映'.repeat(20), 20)).toEqual(['映'.repeat(10), '映'.repeat(10)]);
  // The vowel signs of one letter, each a column wide, are wider than the line.
  expect(wrap(`क${'ा'.repeat(50)}`, 16).join('')).toBe(`क${'ा'.repeat(50)}`);
});
