/** Trials run round by round, even if some fail. */
import { getEventListeners } from 'node:events';
import type { Benchmark } from '@hearsay/bench/benchmark';
import { type BenchmarkOptions, pointsWith, runBenchmark } from '@hearsay/bench/run-benchmark';
import type { Row } from '@hearsay/lab/studies/study';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';

interface Trial {
  readonly point: Row;
  measure(): Promise<readonly Row[]>;
  missingRequirement?(): string | undefined;
}

let said: string;
let made: string[];

beforeEach(() => {
  said = '';
  made = [];
  vi.spyOn(process.stderr, 'write').mockImplementation((text) => {
    said += text;
    return true;
  });
});
afterEach(() => void vi.restoreAllMocks());

/** A trial that records its run. */
function trial(system: string, more: Partial<Trial> = {}): Trial {
  const measure = async () => {
    made.push(system);
    return [{ pace: made.length }];
  };
  return { point: { system }, measure, ...more };
}

/** Runs the trials in this process. */
function run(
  trials: readonly Trial[],
  options: Partial<BenchmarkOptions> = {},
  more: Partial<Benchmark> = {},
) {
  const trialAt = (point: Row) => trials.find((one) => one.point === point) as Trial;
  const benchmark: Benchmark = {
    question: 'How fast?',
    setting: 'Here.',
    varied: ['system'],
    columns: { system: { title: 'system' }, pace: { title: 'pace' } },
    goals: [],
    points: () => trials.map(({ point }) => point),
    measure: (point) => trialAt(point).measure(),
    conclude: () => ({ answer: 'So fast.', panels: [] }),
    isNeededForGoals: ({ system }) => system === 'a',
    ...more,
  };
  const { signal } = new AbortController();
  return runBenchmark(
    benchmark,
    { name: 'pace', size: 'full', rounds: 1, isOnlyForGoals: false, signal, ...options },
    {
      measure: ({ point, size }) => benchmark.measure(point, size),
      missingFor: (point) => trialAt(point).missingRequirement?.(),
    },
  );
}

test('a row has null for a column that is not measured, and no derived or undeclared one', async () => {
  const columns = Object.fromEntries(
    ['system', 'pace', 'lost', 'ofPlain'].map((title) => [title, { title }]),
  );
  const { rows } = await run(
    [trial('a', { measure: async () => [{ pace: 1, other: 2 }] })],
    {},
    { columns, derived: ['ofPlain'] },
  );
  expect(rows).toEqual([{ system: 'a', pace: 1, lost: null, round: 1 }]);
});

test('every second round reverses the order, and each row has the number of its round', async () => {
  const { rows } = await run([trial('a'), trial('b'), trial('c')], { rounds: 3 });
  expect(made.join('')).toBe('abccbaabc');
  expect(rows.slice(2, 4)).toEqual([
    { system: 'c', pace: 3, round: 1 },
    { system: 'c', pace: 4, round: 2 },
  ]);
});

test('a trial that fails is left out and reported once, and the others continue', async () => {
  const measure = async () => Promise.reject(new Error('no port was free'));
  const { rows, leftOut } = await run([trial('a', { measure }), trial('b')], { rounds: 3 });
  expect(rows.map(({ system }) => system)).toEqual(['b', 'b', 'b']);
  expect(leftOut).toEqual(['system a: no port was free']);
  expect(said).toBe('bench: skipped: system a: no port was free\n');
});

test('a missing requirement is reported once, and its trial never runs', async () => {
  const missingRequirement = () => 'the program nats-server';
  const { rows, leftOut } = await run([trial('a', { missingRequirement }), trial('b')], {
    rounds: 2,
  });
  expect(made).toEqual(['b', 'b']);
  expect(rows).toHaveLength(2);
  expect(leftOut).toEqual(['system a: this machine lacks the program nats-server']);
  expect(said).toBe(`bench: skipped: ${leftOut[0]}\n`);
});

test('for the goals, other trials are neither prepared nor run', async () => {
  const missingRequirement = () => {
    throw new Error('it was made ready');
  };
  await run([trial('a'), trial('b', { missingRequirement })], { isOnlyForGoals: true });
  expect(made).toEqual(['a']);
});

test('an interruption does not wait for the running trial', async () => {
  const interruption = new AbortController();
  const measure = () => {
    interruption.abort();
    return new Promise<never>(() => {});
  };
  const all = [trial('a'), trial('b', { measure }), trial('c')];
  const { rows } = await run(all, { signal: interruption.signal });
  expect(made).toEqual(['a']);
  expect(rows).toHaveLength(1);
});

test('a finished benchmark leaves no listener on the signal, of which Node would warn', async () => {
  const { signal } = new AbortController();
  await run([trial('a')], { signal });
  expect(getEventListeners(signal, 'abort')).toEqual([]);
});

test('nothing runs after an interruption', async () => {
  await run([trial('a')], { signal: AbortSignal.abort() });
  expect(made).toEqual([]);
});

test('quick trials run in parallel, and their rows keep the order', async () => {
  let release = () => {};
  const second = new Promise<void>((resolve) => {
    release = resolve;
  });
  const waitForSecond = async () => {
    await second;
    return [{ pace: 0 }];
  };
  const releaseFirst = async () => {
    release();
    return [{ pace: 0 }];
  };
  const all = [trial('a', { measure: waitForSecond }), trial('b', { measure: releaseFirst })];
  const { rows } = await run(all, { size: 'quick' });
  expect(rows.map(({ system }) => system)).toEqual(['a', 'b']);
});

test.each([
  { size: 'full', mostlyWaits: true, atOnce: 1 },
  { size: 'quick', mostlyWaits: false, atOnce: 3 },
  { size: 'quick', mostlyWaits: true, atOnce: 5 },
] as const)(
  'of five trials, $atOnce run at once: $size, mostly waiting: $mostlyWaits',
  async ({ size, mostlyWaits, atOnce }) => {
    let [running, most] = [0, 0];
    const measure = async () => {
      running += 1;
      most = Math.max(most, running);
      await new Promise(setImmediate);
      running -= 1;
      return [];
    };
    await run(
      [...'abcde'].map((system) => trial(system, { measure })),
      { size },
      { mostlyWaits },
    );
    expect(most).toBe(atOnce);
  },
);

test('--only takes values of one column as alternatives, and refuses what selects nothing', () => {
  const points = [
    { system: 'a', nodes: 5 },
    { system: 'b', nodes: 5 },
    { system: 'c', nodes: 5 },
    { system: 'a', nodes: 50 },
  ];
  expect(pointsWith(points, [])).toEqual(points);
  expect(pointsWith(points, ['a', '5', 'b'])).toEqual(points.slice(0, 2));
  expect(() => pointsWith(points, ['d'])).toThrow('give --only some of a, 5, b, c, 50');
  expect(() => pointsWith(points, ['b', '50'])).toThrow('no trial has all the values');
});

test('a trial that runs once is left out of later rounds', async () => {
  await run([trial('a'), trial('b')], { rounds: 3 }, { runsOnce: ({ system }) => system === 'b' });
  expect(made.join('')).toBe('abaa');
});
