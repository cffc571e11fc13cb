/** Running scenarios in parallel, and handling failures on a busy machine. */

import type { Outcome, ScenarioReport } from '@hearsay/grader/run/outcome';
import type { Verdict } from '@hearsay/grader/run/verdict';
import { expect, test } from 'vitest';
import { combineRuns, type Job, runSchedule } from '../../src/run/schedule.js';

const idleHost = { lagMs: 10, busy: 0.3, heldUp: 0.05 };
const busyHost = { lagMs: 900, busy: 1, heldUp: 0.05 };
/** A check whose failures cannot be caused by a busy machine. */
const timingIndependentCheck = 'not-back-to-sender' as const;
const neverAborted = new AbortController().signal;

function report(id: string, verdict: Verdict, strain = idleHost): ScenarioReport {
  const outcome: Outcome = {
    name: 'listed',
    check: 'listed',
    rule: 'A2',
    points: 1,
    expected: '',
    verdict,
    saw: 'what was seen',
    evidence: [],
  };
  return {
    id,
    title: id,
    about: undefined,
    outcomes: [outcome],
    notes: [],
    events: [],
    strain,
    factsLeftOut: 0,
    tookMs: 1,
    beganWallMs: 0,
    folder: '',
  };
}

/** A job that ends when the test says so. */
function job(id: string, weight: number, reports: readonly ScenarioReport[]) {
  const ends: (() => void)[] = [];
  const made: Job & { runs: number; end(): void } = {
    id,
    weight,
    runs: 0,
    end: () => ends.shift()?.(),
    run(attempt) {
      made.runs += 1;
      return new Promise((resolve) => {
        ends.push(() => resolve(reports[attempt - 1] as ScenarioReport));
      });
    },
  };
  return made;
}

const nextTurn = () => new Promise((resolve) => setImmediate(resolve));

test('as many jobs run at once as the limit allows', async () => {
  const jobs = ['a', 'b', 'c'].map((id) => job(id, 10, [report(id, 'pass')]));
  const done = runSchedule(jobs, 20, {}, neverAborted);
  await nextTurn();
  expect(jobs.map(({ runs }) => runs)).toEqual([1, 1, 0]);
  jobs[0]?.end();
  await nextTurn();
  expect(jobs.map(({ runs }) => runs)).toEqual([1, 1, 1]);
  for (const one of jobs) one.end();
  expect((await done).size).toBe(jobs.length);
});

test('a job above the limit runs alone', async () => {
  const [heavy, light] = [job('a', 90, [report('a', 'pass')]), job('b', 5, [report('b', 'pass')])];
  const done = runSchedule([light, heavy], 20, {}, neverAborted);
  await nextTurn();
  expect([heavy.runs, light.runs]).toEqual([1, 0]);
  heavy.end();
  await nextTurn();
  light.end();
  expect((await done).size).toBe(2);
});

test.each(['fail', 'unknown'] as const)(
  '%s on a busy machine is repeated alone, and the second result counts',
  async (verdict) => {
    const doubtful = job('a', 1, [report('a', verdict, busyHost), report('a', 'pass')]);
    const again: string[] = [];
    const done = runSchedule([doubtful], 9, { onRetry: ({ id }) => again.push(id) }, neverAborted);
    await nextTurn();
    doubtful.end();
    await nextTurn();
    expect(again).toEqual(['a']);
    doubtful.end();
    const reports = await done;
    expect(reports.get('a')?.outcomes[0]?.verdict).toBe('pass');
  },
);

test('a repeated failure on a busy machine is unknown', async () => {
  const failed = report('a', 'fail', busyHost);
  const doubtful = job('a', 1, [failed, failed]);
  const done = runSchedule([doubtful], 9, {}, neverAborted);
  await nextTurn();
  doubtful.end();
  await nextTurn();
  doubtful.end();
  const reports = await done;
  const outcome = reports.get('a')?.outcomes[0];
  expect(outcome?.verdict).toBe('unknown');
  expect(outcome?.saw).toContain('too busy');
});

test('a program that waited for a processor is repeated once, then its failure counts', async () => {
  const failed = report('a', 'fail', { ...idleHost, heldUp: 0.5 });
  const crowded = job('a', 1, [failed, failed]);
  const other = job('b', 1, [report('b', 'pass')]);
  const done = runSchedule([crowded, other], 9, {}, neverAborted);
  await nextTurn();
  crowded.end();
  other.end();
  await nextTurn();
  crowded.end();
  const reports = await done;
  expect([crowded.runs, reports.get('a')?.outcomes[0]?.verdict]).toEqual([2, 'fail']);
});

test('failures on an idle machine count, and so do passes on a busy one', async () => {
  const jobs = [job('a', 1, [report('a', 'fail')]), job('b', 1, [report('b', 'pass', busyHost)])];
  const done = runSchedule(jobs, 9, {}, neverAborted);
  await nextTurn();
  for (const one of jobs) one.end();
  const reports = await done;
  const verdicts = [...reports.values()];
  expect(verdicts.map(({ outcomes }) => outcomes[0]?.verdict)).toEqual(['fail', 'pass']);
  expect(jobs.map(({ runs }) => runs)).toEqual([1, 1]);
});

test('a late start may be due to the load, whatever the expectation is', async () => {
  const outcomes = late.outcomes.map((one) => ({ ...one, isUnseen: true }) as const);
  const unseen = {
    ...late,
    outcomes: outcomes.map((one) => ({ ...one, check: timingIndependentCheck })),
  };
  const doubtful = job('a', 1, [unseen, report('a', 'pass')]);
  const done = runSchedule([doubtful], 9, {}, neverAborted);
  await nextTurn();
  doubtful.end();
  await nextTurn();
  expect(doubtful.runs).toBe(2);
  doubtful.end();
  await done;
});

test('after an interruption, no further job starts', async () => {
  const abortController = new AbortController();
  const jobs = [job('a', 9, [report('a', 'fail', busyHost)]), job('b', 9, [report('b', 'pass')])];
  const done = runSchedule(jobs, 9, {}, abortController.signal);
  await nextTurn();
  abortController.abort();
  jobs[0]?.end();
  const reports = await done;
  expect(jobs.map(({ runs }) => runs)).toEqual([1, 0]);
  // It is not repeated, and the machine is still the likely cause.
  expect(reports.get('a')?.outcomes[0]?.verdict).toBe('unknown');
});

test('after an interruption, failures that were not repeated yet are reported as open', async () => {
  const abortController = new AbortController();
  const jobs = ['a', 'b'].map((id) => job(id, 1, [report(id, 'fail'), report(id, 'unknown')]));
  // The repetitions do not fit side by side.
  for (const one of jobs) Object.assign(one, { repetitionWeight: 9 });
  const scored = new Set(['a/listed', 'b/listed']);
  const done = runSchedule(jobs, 9, {}, abortController.signal, scored);
  await nextTurn();
  for (const one of jobs) one.end();
  await nextTurn();
  abortController.abort();
  jobs[1]?.end();
  const reports = await done;
  expect(jobs.map(({ runs }) => runs)).toEqual([1, 2]);
  expect(reports.get('a')?.outcomes[0]?.verdict).toBe('unknown');
  expect(reports.get('a')?.notes.join()).toContain('stopped before it could confirm this');
});

/** The verdict of a scored expectation after these runs, and how many there were. */
async function confirmed(runs: readonly ScenarioReport[], scored = ['a/listed']) {
  const doubtful = job('a', 1, runs);
  const reports = runSchedule([doubtful], 9, {}, neverAborted, new Set(scored));
  for (const _ of runs) {
    await nextTurn();
    doubtful.end();
  }
  const outcome = (await reports).get('a')?.outcomes[0];
  return [outcome?.verdict, doubtful.runs];
}

const [failed, passed] = [report('a', 'fail'), report('a', 'pass')];
const outOfTime = { ...report('a', 'unknown'), wasCutShort: true };
const lacksPort = { ...outOfTime, notes: ['no failure counts: a port was in use'] };
const late = report('a', 'fail', busyHost);
const slow = { ...busyHost, busy: 30, heldUp: 0.4, deadlineMs: 2_000 };
const forbidden = {
  ...late,
  outcomes: late.outcomes.map((one) => ({ ...one, isLoadIndependent: true })),
};

test.each([
  ['fails twice', [failed, failed], 'fail', 2],
  ['fails once', [failed, passed], 'pass', 2],
  ['fails, then may be late twice', [failed, late, late], 'unknown', 3],
  ['fails, may be late, and fails alone', [failed, late, failed], 'fail', 3],
  ['fails, then does what no delay explains', [failed, forbidden], 'fail', 2],
  ['fails with a delay far below its deadlines', [failed, report('a', 'fail', slow)], 'fail', 2],
  ['lacks a port twice, and passes alone', [lacksPort, lacksPort, passed], 'pass', 3],
  ['reaches the time limit once', [outOfTime, passed], 'pass', 2],
  ['reaches the time limit, then fails twice', [outOfTime, failed, failed], 'fail', 3],
  ['always reaches the time limit', [outOfTime, outOfTime], 'unknown', 2],
  ['passes on a busy machine', [report('a', 'pass', busyHost)], 'pass', 1],
])(
  'an expectation with points that %s is decided by enough runs',
  async (_, runs, verdict, count) => {
    expect(await confirmed(runs)).toEqual([verdict, count]);
  },
);

test('a refusal that a delayed peer seems to ignore costs no points', async () => {
  const check = 'refusal-is-no-neighbor' as const;
  const ignored = { ...late, outcomes: late.outcomes.map((one) => ({ ...one, check })) };
  expect(await confirmed([failed, ignored, ignored])).toEqual(['unknown', 3]);
});

test('a failed piece of advice is not repeated', async () => {
  expect(await confirmed([failed], ['a/other'])).toEqual(['fail', 1]);
});

test('advice that fails while its nodes wait a little is not put down to the load', async () => {
  const waited = report('a', 'fail', { ...idleHost, heldUp: 0.5 });
  const jobs = [job('a', 1, [waited]), job('b', 1, [passed])];
  const done = runSchedule(jobs, 9, {}, neverAborted, new Set());
  await nextTurn();
  for (const one of jobs) one.end();
  expect((await done).get('a')?.outcomes[0]?.verdict).toBe('fail');
});

test('a repetition runs beside other jobs, and alone only after the load has spoiled one', async () => {
  const [doubtful, other] = [job('a', 1, [failed, late, failed]), job('b', 1, [passed])];
  const done = runSchedule([doubtful, other], 9, {}, neverAborted, new Set(['a/listed']));
  const runsAfterEndOf = async (ending: typeof other) => {
    ending.end();
    await nextTurn();
    return doubtful.runs;
  };
  expect(await runsAfterEndOf(doubtful)).toBe(2);
  expect(await runsAfterEndOf(doubtful)).toBe(2);
  expect(await runsAfterEndOf(other)).toBe(3);
  doubtful.end();
  await done;
});

test('the longest job starts first', async () => {
  const jobs = [1, 50, 7].map((lengthMs) =>
    Object.assign(job(`${lengthMs}`, 9, [passed]), { lengthMs }),
  );
  void runSchedule(jobs, 9, {}, neverAborted);
  await nextTurn();
  expect(jobs.map(({ runs }) => runs)).toEqual([0, 1, 0]);
});

test('the note on an unconfirmed failure says what each run saw', () => {
  const { notes } = combineRuns([failed], report('a', 'unknown'));
  expect(notes).toEqual([
    '`listed` costs no points: the first run saw "what was seen"; a repetition at the ' +
      `program's own intervals could not decide: "what was seen"`,
  ]);
});
