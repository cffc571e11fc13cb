/** Several suites share one schedule, as in the self-tests. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { folderWith } from '../../../../test/kit/folders.js';
import { adapterSchema } from '../../src/adapters/adapter.js';
import { scenarioSchema } from '../../src/run/scenario/scenario.js';
import { runSuites, type SuiteRun } from '../../src/run/suite-run.js';

/** A seed that exits at once with its last words. */
function suiteNamed(name: string): SuiteRun {
  const seed = { run: `echo error of ${name}` };
  const steps = [{ start: 'seeds' }, { expect: 'listens' }];
  const scenario = scenarioSchema.parse({ title: 'T', network: { seeds: 1, peers: 0 }, steps });
  return {
    name,
    adapter: adapterSchema.parse({ name, seed, peer: seed }),
    submission: folderWith(),
    folder: join(folderWith(), name),
    scenarios: [{ id: 'start', scenario }],
    rng: 1,
  };
}

test('suites with the same scenario each get their own report, with only its evidence', async () => {
  const finished: string[] = [];
  const reports = await runSuites([suiteNamed('ann'), suiteNamed('bo')], {
    processesMax: undefined,
    callbacks: { onFinish: (_, { id }) => finished.push(id) },
    signal: new AbortController().signal,
  });
  expect(finished.toSorted()).toEqual(['ann/start', 'bo/start']);
  expect(reports).toMatchObject(
    ['ann', 'bo'].map((name) => [
      {
        notes: [expect.stringContaining(`error of ${name}`)],
        events: [],
        outcomes: [{ evidence: [{ kind: 'ended' }] }],
      },
    ]),
  );
});
