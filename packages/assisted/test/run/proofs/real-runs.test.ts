/**
 * Each check gives the right verdict, with a true sentence, for real programs.
 *
 * @module-tag alone
 */

import { join } from 'node:path';
import { mayHaveDelayedPrograms } from '@hearsay/grader/run/host-load';
import type { ScenarioReport } from '@hearsay/grader/run/outcome';
import { beforeAll, describe, expect, test } from 'vitest';
import { scratchFolder } from '../../../../../test/kit/folders.js';
import { runSuites } from '../../../src/run/suite-run.js';
import { outcomeOf } from '../scenario-runner.js';
import { type ProofRun, proofRuns, proofsOf, suiteOf } from './proofs.js';

const reports = new Map<ProofRun, ScenarioReport>();

async function play(runs: readonly ProofRun[]): Promise<void> {
  const folder = scratchFolder();
  // Without scored expectations, the grader does not repeat the failures that are wanted here.
  const suites = runs.map((run, index) => ({
    ...suiteOf(run, join(folder, String(index))),
    rng: 1,
    scored: new Set<string>(),
  }));
  const options = { processesMax: undefined, callbacks: {}, signal: new AbortController().signal };
  const all = await runSuites(suites, options);
  for (const [index, run] of runs.entries()) reports.set(run, all[index]?.[0] as ScenarioReport);
}

/** Like the grader, the test repeats a run alone if the other runs may have spoiled it. */
function isSpoiled(run: ProofRun): boolean {
  const report = reports.get(run) as ScenarioReport;
  const isAsStated = proofsOf(run).every(({ name, verdict, sentence }) => {
    const outcome = outcomeOf(report, name);
    return outcome.verdict === verdict && sentence.test(outcome.saw);
  });
  return !isAsStated && mayHaveDelayedPrograms(report.strain);
}

beforeAll(async () => {
  await play(proofRuns);
  for (const run of proofRuns.filter(isSpoiled)) await play([run]);
});

const verbs = { pass: 'passes', fail: 'fails', unknown: 'stays open' } as const;

for (const run of proofRuns) {
  describe(run.title, () => {
    for (const { name, verdict, sentence } of proofsOf(run)) {
      test(`\`${name}\` ${verbs[verdict]}`, () => {
        const outcome = outcomeOf(reports.get(run) as ScenarioReport, name);
        const stated = { verdict, saw: expect.stringMatching(sentence) };
        expect(outcome, `${outcome.verdict}: ${outcome.saw}`).toMatchObject(stated);
        expect(outcome.isUnseen).toBeUndefined();
      });
    }
  });
}
