/** A failure that costs points counts only if a second run confirms it, under fair conditions. */
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import type { Outcome, ScenarioReport } from '@hearsay/grader/run/outcome';
import { expect, test, vi } from 'vitest';
import { folderWith } from '../../../../test/kit/folders.js';
import { useHome } from '../../../../test/kit/home.js';
import { adapterSchema } from '../../src/adapters/adapter.js';
import { scenarioSchema } from '../../src/run/scenario/scenario.js';
import { combineRuns, doubtsIn } from '../../src/run/schedule.js';
import { runSuite } from '../../src/run/suite-run.js';

// The load of the machine that runs the tests must not change a verdict.
vi.mock('@hearsay/grader/run/host-load', async (importOriginal) => ({
  ...(await importOriginal<typeof import('@hearsay/grader/run/host-load')>()),
  isOverloaded: () => false,
  mayHaveDelayedPrograms: () => false,
}));

const listen = `require('node:net').createServer().listen(PORT, '127.0.0.1');`;
const replacePort = { in: 'seed.js', find: 'PORT', with: '{port}' };

interface GradedSeed {
  /** The source of a seed. */
  readonly seed: string;
  readonly adapter?: object;
  /** Names of the scenarios; all are the same. */
  readonly ids?: readonly string[];
  readonly isDraft?: boolean;
}

/** Grades a seed that has to keep running, and returns the reports and what was repeated. */
async function grade({ seed, adapter, ids = ['trial'], isDraft = false }: GradedSeed) {
  useHome(folderWith());
  const submission = folderWith({ 'seed.js': seed });
  const steps = [{ start: 'seeds' }, { expect: 'keeps-running', rule: 'A2' }, { wait: '300ms' }];
  const network = { seeds: 1, peers: 0 };
  const scenario = scenarioSchema.parse({ title: 'A seed runs', network, steps });
  const repeated: string[] = [];
  const reports = await runSuite({
    adapter: adapterSchema.parse({
      name: 'trial',
      seed: { run: 'node seed.js {port}' },
      peer: { run: 'node seed.js {port}' },
      dialect: {},
      ...adapter,
    }),
    submission,
    scenarios: ids.map((id) => ({ id, scenario })),
    folder: folderWith(),
    rng: 1,
    processesMax: undefined,
    scored: new Set(isDraft ? [] : ids.map((id) => `${id}/keeps-running`)),
    callbacks: { onRepeat: ({ id }) => repeated.push(id) },
    signal: new AbortController().signal,
  });
  return { reports, repeated };
}

const verdictsIn = (reports: readonly ScenarioReport[]) =>
  reports.map(({ outcomes }) => outcomes[0]?.verdict);

test('a program that fails only at replaced intervals keeps its points, and the report says why', async () => {
  const seed = `const interval = 13; if (interval < 13) throw new Error('too short'); ${listen}`;
  const replace = [
    { in: 'seed.js', find: 'interval = 13', with: 'interval = {liveness-seconds}' },
    replacePort,
  ];
  // If the second run replaced the interval too, it would write 9.
  const adapter = { replace, timing: { liveness: '9s' } };
  const { reports, repeated } = await grade({ seed, adapter });
  expect([verdictsIn(reports), repeated]).toEqual([['pass'], ['trial']]);
  expect(reports[0]?.notes.join()).toMatch(
    /`keeps-running` costs no points: the first run saw ".*too short"; a repetition .* passed/,
  );
});

test('a program that takes its interval as an option is told its own in the second run', async () => {
  const seed = `if (process.argv[3] !== '7') throw new Error('not mine'); ${listen}`;
  const run = 'node seed.js {port} {liveness-seconds}';
  const adapter = { seed: { run }, timing: { liveness: '7s' }, replace: [replacePort] };
  expect(verdictsIn((await grade({ seed, adapter })).reports)).toEqual(['pass']);
});

test('what never starts is tried once more, however many scenarios there are', async () => {
  const seed = `throw new Error('no config in ' + __dirname)`;
  const { reports, repeated } = await grade({ seed, ids: ['one', 'two', 'three'] });
  expect(verdictsIn(reports)).toEqual(['fail', 'fail', 'fail']);
  expect(repeated).toHaveLength(1);
});

test('a port that is in use is the fault of the machine, however often it happens', async () => {
  const other = createServer().listen(0, '127.0.0.1');
  await once(other, 'listening');
  const { port } = other.address() as AddressInfo;
  const seed = listen.replace('PORT', String(port));
  const { reports, repeated } = await grade({ seed });
  other.close();
  expect([verdictsIn(reports), repeated]).toEqual([['unknown'], ['trial', 'trial']]);
  expect(reports[0]?.notes).toContain('no failure counts: seed 1 ended because a port was in use');
});

test('a program that goes on after it could not listen is told so', async () => {
  const words = 'OSError: [Errno 98] Address already in use';
  const seed = `console.log('${words}'); setInterval(() => {}, 99)`;
  const { reports } = await grade({ seed, adapter: { 'starts-within': '600ms' } });
  expect(reports[0]?.outcomes[0]).toMatchObject({
    verdict: 'fail',
    saw: expect.stringMatching(
      /^seed 1 could not listen on port \d+, and went on without it: OSError: .* in use$/,
    ),
  });
});

test('a port in use is recognized by the state of the system if the program says nothing', async () => {
  // A connection from the port holds it.
  const seed = `const { connect, createServer } = require('node:net');
    const other = createServer().listen(0, '127.0.0.1', () =>
      connect({ port: other.address().port, host: '127.0.0.1', localPort: +process.argv[2] }));`;
  const { reports } = await grade({ seed, adapter: { 'starts-within': '600ms' } });
  expect(reports[0]?.outcomes[0]?.saw).toMatch(
    /^seed 1 could not listen on port \d+, which is in use, and went on without it$/,
  );
});

test('nothing is repeated for a draft', async () => {
  const { reports, repeated } = await grade({ seed: `throw new Error('no')`, isDraft: true });
  expect([verdictsIn(reports), repeated]).toEqual([['fail'], []]);
});

const about = { expected: 'x', check: 'reports-once', rule: 'A11', points: 1 } as const;

/** A run in which one expectation failed, or was open. */
function runWith(outcome: Pick<Outcome, 'verdict'> & Partial<Outcome>): ScenarioReport {
  const outcomes = [{ ...about, name: 'reports-once', saw: 'x', evidence: [], ...outcome }];
  const empty = { title: '', about: undefined, notes: [], events: [], factsLeftOut: 0 };
  const times = { strain: { lagMs: 0, busy: 0, heldUp: 0 }, tookMs: 1, beganWallMs: 1 };
  return { ...empty, ...times, id: 'trial', outcomes, folder: '' };
}

test('a run in which nothing was done does not confirm what another did wrong', () => {
  const wrong = runWith({ verdict: 'fail' });
  const nothing = runWith({ verdict: 'fail', isOmission: true });
  const scored = new Set(['trial/reports-once']);
  const verdictOf = (...runs: readonly ScenarioReport[]) =>
    combineRuns(runs.slice(0, -1), runs.at(-1) ?? wrong).outcomes[0]?.verdict;
  expect(doubtsIn([wrong], nothing, scored)).toEqual(['reports-once']);
  expect(verdictOf(wrong, nothing)).toBe('unknown');
  expect(doubtsIn([wrong, nothing], wrong, scored)).toEqual([]);
  expect(verdictOf(wrong, nothing, wrong)).toBe('fail');
  expect(verdictOf(nothing, nothing)).toBe('fail');
});
