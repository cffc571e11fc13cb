/** The verdict on an adapter follows what the checks could decide with it. */

import { noBlame, type Outcome, type ScenarioReport } from '@hearsay/grader/run/outcome';
import { expect, test } from 'vitest';
import { fitOf, itemsOf } from '../../src/adapt/fit.js';
import { misfitsIn, rehearsals } from '../../src/adapt/rehearsal.js';
import { outcomesOf } from '../../src/run/scenario-outcomes.js';
import { tooBusy } from '../../src/run/schedule.js';

const { scenario } = rehearsals[0] as (typeof rehearsals)[number];
const { steps } = scenario;

function fitAfter(
  changes: Record<string, Partial<Outcome>>,
  notesOfRuns: readonly string[][] = [[]],
) {
  const outcomes = outcomesOf(scenario, (_, name) => {
    const change = changes[name] ?? changes.all;
    return { verdict: 'pass', saw: 'it was so', evidence: [], ...change };
  });
  const reports = notesOfRuns.map((notes) => ({ id: 'reading', outcomes, notes }));
  return fitOf(misfitsIn(reports as unknown as ScenarioReport[]));
}

test('each rehearsed check has items', () => {
  for (const { expect: check } of steps) if (check) expect(itemsOf).toHaveProperty(check);
});

test('an open check names its items and its reason', () => {
  expect(fitAfter({ 'once-per-link': { verdict: 'unknown', saw: 'one; two' } })).toEqual({
    verdict: 'fit-except',
    items: ['forwards-to-all', 'not-back-to-sender', 'once-per-link'],
    lines: ['A trial run left checks open: one.'],
  });
});

test.each<[string, Partial<Outcome>, string]>([
  ['fail', { verdict: 'fail' }, 'fit'],
  ['do not apply', { verdict: 'unknown', isNotApplicable: true }, 'fit'],
  ['suffer from a busy machine', { verdict: 'unknown', saw: `late; ${tooBusy}` }, 'fit'],
  ['stay open', { verdict: 'unknown' }, 'not-fit'],
  ['are hidden by a crash', { verdict: 'fail', isCrash: true }, 'fit-except'],
])('if all checks %s, the adapter is judged accordingly', (_, all, verdict) => {
  expect(fitAfter({ all }).verdict).toBe(verdict);
});

test('an adapter is not fit if no failure counts in any run', () => {
  const notes = [`${noBlame}: an address was not translated`];
  expect(fitAfter({}, [notes, notes]).verdict).toBe('not-fit');
  expect(fitAfter({}, [notes, []]).verdict).toBe('fit');
});
