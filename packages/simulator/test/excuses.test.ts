/** Each excuse of the checks rests on the manual, and the fuzzer says how often it has applied. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root, scratchFolder } from '../../../test/kit/folders.js';
import { sumOfCounts } from '../src/fuzz/excuse-counts.js';
import { fuzzPlans, fuzzSummary } from '../src/fuzz/fuzz-plans.js';
import type { Plan } from '../src/plans/plan.js';
import { excuses } from '../src/properties/excuses.js';

test.each(Object.entries(excuses))('the manual states the limit behind %s', (_, limit) => {
  const text = readFileSync(join(root, limit.page), 'utf8').replace(/\s+/g, ' ');
  expect(text.includes(limit.sentence), `${limit.page} lacks: ${limit.sentence}`).toBe(true);
});

test('the fuzzer counts the runs in which an excuse has applied', async () => {
  const corpus = scratchFolder();
  const run = async ({ plan }: { readonly plan: Plan }) =>
    ({ outcome: { breaches: [], excuses: plan.rng > 1 ? ['streams-forgotten'] : [] } }) as never;
  const result = await fuzzPlans({
    pool: { run },
    threads: 1,
    runsMax: 4,
    rng: 1,
    corpus,
    signal: new AbortController().signal,
    mustEnd: () => false,
    onRun: () => {},
    print: () => {},
  });
  const { table, json } = fuzzSummary(result, { rng: 1, tookMs: 0, corpus });
  expect(table[1]).toMatch(/^streams-forgotten +3 +75\.0 %$/);
  expect(json).toMatchObject({ excuses: { 'streams-forgotten': 3 } });
});

test('the counts of parts are added up, even if a stored part has no counts', () => {
  const sum = sumOfCounts([{ 'streams-forgotten': 2 }, undefined, { 'streams-forgotten': 3 }]);
  expect(sum['streams-forgotten']).toBe(5);
  expect(Object.keys(sum)).toEqual(Object.keys(excuses));
});

test('a stored part keeps its count of an excuse that no longer exists', () => {
  const stored = JSON.parse('{ "former-excuse": 4 }');
  expect(sumOfCounts([stored, {}])).toMatchObject({ 'former-excuse': 4 });
});
