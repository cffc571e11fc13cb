/** The fuzzer tells the failures that its corpus expects from new ones. */
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { scratchFolder } from '../../../test/kit/folders.js';
import { fuzzPlans, fuzzSummary } from '../src/fuzz/fuzz-plans.js';
import type { Plan } from '../src/plans/plan.js';

test('a run is a known failure only if the corpus names both its seed and its property', async () => {
  const corpus = scratchFolder();
  mkdirSync(join(corpus, 'known-failures'));
  for (const name of ['connected-1', 'connected+registered-2', 'registered-3', 'connected-40'])
    writeFileSync(join(corpus, 'known-failures', `${name}.yaml`), '');
  const breach = { property: 'connected', atMs: 1, nodes: [], found: 'two halves' };
  const run = async ({ plan }: { readonly plan: Plan }) =>
    ({ outcome: { breaches: plan.rng <= 4 ? [breach] : [] } }) as never;
  const result = await fuzzPlans({
    pool: { run },
    threads: 1,
    runsMax: 5,
    rng: 1,
    corpus,
    signal: new AbortController().signal,
    mustEnd: () => false,
    onRun: () => {},
    print: () => {},
  });
  expect(fuzzSummary(result, { rng: 1, tookMs: 0, corpus })).toMatchObject({
    line: '5 runs from 1 on in 0 s: 2 failed, apart from 2 known failures',
    json: { runs: 5, failures: [{ rng: 3 }, { rng: 4 }], knownFailures: 2 },
  });
  expect(readdirSync(corpus)).toEqual(['connected-3.yaml', 'connected-4.yaml', 'known-failures']);
});
