/** Plans, scenarios, adapters and the parts of jobs mean what they meant in a release. */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import {
  copyOf,
  currentRelease,
  emptyFolder,
  files,
  filesIn,
  read,
  readJson,
  releases,
  releasesWith,
  run,
  shippedVersions,
  shippedWith,
} from './harness.js';

/**
 * The number of log lines holds only until a line is added. Take a release off this list only for
 * such a change, never to let moved code pass.
 */
const sameLineCount = ['e2d085bd', '29134f90', 'fcae024f', 'edbd10c8', '716650ef'];

describe.each(releases)('the plans of %s', (release) => {
  const released = (name: string) => readJson(files, release, 'plans', name);

  test.each(['written.yaml', 'saved.json'])('%s gives the same run', async (plan) => {
    const folder = copyOf(release, 'plans');
    const { json } = await run(`lab sim ${plan} --save again.json --json`, folder);
    expect(readJson(folder, 'again.json')).toMatchObject(released('saved.json'));
    const { tookMs: _, heldBytes: __, logLines, ...results } = released('result.json');
    expect(json()).toMatchObject({
      ...results,
      tookMs: expect.any(Number),
      heldBytes: expect.any(Number),
      logLines: sameLineCount.includes(release) ? logLines : expect.any(Number),
      traceHash: expect.stringMatching(/^\w{64}$/),
    });
  });
});

test('what a plan leaves out has the same defaults as in every release', async () => {
  const folder = emptyFolder();
  await run('lab sim --for 1s --save defaults.json', folder);
  for (const release of releases) {
    const released = readJson(files, release, 'plans/defaults.json');
    expect(readJson(folder, 'defaults.json'), release).toMatchObject(released);
  }
  // That file cannot show the default of `--for`.
  await run('lab sim --peers 2 --save long.json', folder);
  expect(readJson(folder, 'long.json').forMs).toBe(120_000);
});

test.each(releasesWith('plans/streams.json'))(
  'the plan with streams of %s has the same settings, and all properties hold',
  async (release) => {
    const folder = copyOf(release, 'plans');
    for (const plan of ['streams.yaml', 'streams.json']) {
      await run(`lab sim ${plan} --save again.json`, folder);
      // The limits that these plans set are gone, and `old` has become `classic`.
      const { limits: _, agent, ...settings } = readJson(folder, 'streams.json');
      const { old: classic, ...users } = agent;
      const expected = { ...settings, agent: { ...users, classic } };
      expect(readJson(folder, 'again.json')).toMatchObject(expected);
    }
  },
);

test.each(releasesWith('plans/limits.json'))(
  'a plan of %s that sets every limit runs, and all properties hold',
  async (release) => {
    const folder = copyOf(release, 'plans');
    expect(Object.keys(readJson(folder, 'limits.json').limits).length).toBeGreaterThan(300);
    for (const plan of ['limits.yaml', 'limits.json']) await run(`lab sim ${plan}`, folder);
  },
);

describe('the shipped files', () => {
  /** One scenario is wrong, so none runs. The lab names each file that it refuses. */
  async function refusedIn(folder: string, adapter: string, scenarios: readonly string[] = []) {
    for (const name of ['wrong.yaml', 'other.yaml'])
      writeFileSync(join(folder, name), 'no-such-key: 1\n');
    const words = ['lab', 'run', 'wrong.yaml', ...scenarios, '--adapter', adapter];
    return [...new Set((await run(words, folder, 2)).stderr.match(/^[^\s:]+\.yaml/gm))];
  }

  test.each(releases)('every scenario that came with %s is accepted', async (release) => {
    const folder = shippedWith(release);
    const paths = filesIn(folder, 'scenarios').map((name) => `scenarios/${name}`);
    expect(paths.length).toBeGreaterThan(40);
    expect(await refusedIn(folder, 'adapters/hearsay.yaml', paths)).toEqual(['wrong.yaml']);
  });

  test.each(shippedVersions('adapters'))(
    '$path of $release is accepted',
    async ({ release, path }) => {
      expect(await refusedIn(shippedWith(release), path)).toEqual(['wrong.yaml']);
    },
  );

  test('a wrong adapter or a further wrong scenario would be named', async () => {
    const folder = shippedWith(currentRelease);
    expect(await refusedIn(folder, 'other.yaml')).toContain('other.yaml');
    expect(await refusedIn(folder, 'adapters/hearsay.yaml', ['other.yaml'])).toContain(
      'other.yaml',
    );
  });
});

describe.each(releasesWith('course/fuzz.json'))('the parts that %s wrote', (release) => {
  test('those of a study merge into the same table', async () => {
    const folder = copyOf(release, 'course');
    rmSync(join(folder, 'studies'), { recursive: true });
    await run('lab merge runs/study-loss-1-of-2 runs/study-loss-2-of-2', folder);
    expect(read(folder, 'studies/loss.csv')).toBe(read(files, release, 'course/studies/loss.csv'));
  });

  test('those of the fuzzer merge into the same result', async () => {
    const folder = copyOf(release, 'course');
    const { json } = await run('lab merge runs/fuzz-1-of-2 runs/fuzz-2-of-2 --json', folder);
    expect(json()).toMatchObject(readJson(folder, 'fuzz.json'));
  });
});
