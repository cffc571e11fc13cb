/** What is known about the students' programs, and how mistakes of the grader are counted. */
import { join } from 'node:path';
import type { ScenarioReport } from '@hearsay/grader/run/outcome';
import type { Verdict } from '@hearsay/grader/run/verdict';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { expect, test } from 'vitest';
import {
  fairnessOf,
  loadKnownSubmissions,
  resultOf,
  type SubmissionResult,
} from '../../src/selftest/submission-selftest.js';

test('ten programs and more, in four languages, have defects that cost items of their rubric', () => {
  const known = loadKnownSubmissions(join(projectFolder, 'packages/lab/submissions'));
  if (!known.ok) throw new Error(JSON.stringify(known.error));
  expect(known.value.length).toBeGreaterThanOrEqual(10);
  expect(new Set(known.value.map(({ language }) => language)).size).toBeGreaterThanOrEqual(4);
  expect(known.value.filter(({ defects }) => defects.length === 0).length).toBeGreaterThan(4);
});

function result(more: Partial<SubmissionResult>): SubmissionResult {
  return {
    ...{ name: 'one', language: 'Python', earned: 90, possible: 100, openPoints: 10 },
    defects: [{ what: 'It makes eleven messages.', loses: ['It makes ten'] }],
    ...{ accused: [], missed: [], open: [], reports: [] },
    ...{ accusedPoints: 0, undeserved: [], undeservedPoints: 0 },
    ...more,
  };
}

test('a grader is fair without any false accusation, with nearly all defects and few open points', () => {
  expect(fairnessOf([result({})])).toMatchObject({ defects: 1, found: 1, isFair: true });
  expect(fairnessOf([result({ accused: ['It answers'] })]).isFair).toBe(false);
  expect(fairnessOf([result({ missed: ['It makes eleven messages.'] })]).isFair).toBe(false);
  expect(fairnessOf([result({ openPoints: 11 })]).isFair).toBe(false);
  expect(fairnessOf([result({ undeservedPoints: 4 })]).isFair).toBe(false);
  expect(fairnessOf([result({ problem: 'It does not start.' })]).isFair).toBe(false);
});

test('a grade is compared with the truth item by item, and doubtful items count for nothing', () => {
  const verdicts: Record<string, Verdict> = {
    ...{ right: 'pass', accused: 'fail', found: 'fail', missed: 'pass' },
    ...{ absent: 'pass', doubtful: 'fail', open: 'unknown' },
  };
  const names = Object.keys(verdicts);
  const items = names.map((id, at) => ({ id, item: id, points: 2 ** at, shownBy: [`run/${id}`] }));
  const outcomes = names.map((name) => ({ name, verdict: verdicts[name], saw: '', evidence: [] }));
  const defects = ['found', 'missed'].map((what) => ({ what, loses: [what] }));
  const truth = { defects, doubtful: ['doubtful'], 'never-arises': ['absent'] };
  const known = { name: 'one', edition: 2025, language: 'C', about: 'A test.', folder: '' };
  const report = { id: 'run', outcomes, notes: [], events: [] } as unknown as ScenarioReport;
  const rubric = { title: 'R', items, scenarios: [] };
  expect(resultOf({ ...known, ...truth, rubric }, [report], undefined)).toMatchObject({
    ...{ accused: ['accused'], accusedPoints: 2, missed: ['missed'], openPoints: 64 },
    ...{ undeserved: ['missed', 'absent'], undeservedPoints: 24 },
  });
});
