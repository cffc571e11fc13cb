/** The verdict on an adapter follows what the checks could decide with it. */
import { expect, test } from 'vitest';
import { fitOf, itemsOf } from '../../src/adapt/fit.js';
import { misfitsIn, rehearsals } from '../../src/adapt/rehearsal.js';
import { noBlame, type Outcome, outcomesOf, type ScenarioReport } from '../../src/run/outcome.js';
import { tooBusy } from '../../src/run/schedule.js';

const { scenario } = rehearsals[0] as (typeof rehearsals)[number];
const { steps } = scenario;

function fitAfter(changes: Record<string, Partial<Outcome>>, notes: readonly string[] = []) {
  const outcomes = outcomesOf(scenario, (_, name) => {
    const change = changes[name] ?? changes.all;
    return { verdict: 'pass', saw: 'it was so', evidence: [], ...change };
  });
  return fitOf(misfitsIn({ id: 'reading', outcomes, notes } as unknown as ScenarioReport));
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
  ['are hidden by a crash', { verdict: 'fail', isCrash: true }, 'not-fit'],
])('if all checks %s, the adapter is judged accordingly', (_, all, verdict) => {
  expect(fitAfter({ all }).verdict).toBe(verdict);
});

test('an adapter with which no failure counts is not fit', () => {
  expect(fitAfter({}, [`${noBlame}: an address was not translated`]).verdict).toBe('not-fit');
});
