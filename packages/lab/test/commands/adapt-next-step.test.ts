/** What the commands say after an adapter was drafted, or could not be. */
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runSubmissionSelftest } from '@hearsay/assisted/selftest/submission-selftest';
import { failure, success } from '@hearsay/common/result';
import { afterEach, expect, test, vi } from 'vitest';
import { folderWith } from '../../../../test/kit/folders.js';
import { zipOf } from '../../../grader/test/class/zip.js';
import { adaptCommand } from '../../src/commands/adapt.js';
import { loadSubmission } from '../../src/commands/assisted-inputs.js';

vi.mock('@hearsay/assisted/adapt/adapt-submission', () => ({
  adaptSubmission: async ({ name }: { readonly name: string }) =>
    name === 'broken'
      ? failure('it "ends"\nat once')
      : success({
          yaml: 'name: A\n',
          fit: {
            verdict: name === 'mute' ? 'not-fit' : 'fit',
            items: [],
            lines: name === 'mute' ? ['No gossip.'] : [],
          },
        }),
}));

afterEach(() => {
  vi.restoreAllMocks();
});

test('the draft of an archive is checked with the folder that it was unpacked into', async () => {
  const folder = folderWith({ 'mine.zip': zipOf([{ path: 'seed.py', text: 'x' }]) });
  let printed = '';
  vi.spyOn(process.stderr, 'write').mockImplementation((text) => {
    printed += text;
    return true;
  });
  const out = join(folder, 'mine.yaml');
  const args = [join(folder, 'mine.zip'), '--out', out, '--runs-dir', join(folder, 'runs')];
  expect(await adaptCommand.run(args)).toBe(0);
  const [, submission = '', adapter = ''] = /lab check (\S+) --adapter (\S+)/.exec(printed) ?? [];
  writeFileSync(adapter, 'name: A\npeer: { run: python3 seed.py }\n');
  expect(await loadSubmission(submission, adapter)).toMatchObject({ adapterFile: out });
});

test('a class with one hand-in gets its adapter beside it, or where --out says', async () => {
  const folder = folderWith({ 'class/mine.zip': zipOf([{ path: 'seed.py', text: 'x' }]) });
  vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  const args = [join(folder, 'class'), '--runs-dir', join(folder, 'runs')];
  const out = join(folder, 'named.yaml');
  expect(await adaptCommand.run([...args, '--out', out])).toBe(0);
  expect(await adaptCommand.run(args)).toBe(0);
  for (const file of [out, join(folder, 'class/mine.yaml')]) expect(existsSync(file)).toBe(true);
});

test('why a program of the self-test has no adapter is told as it was said', async () => {
  const folder = folderWith({});
  const rubric = { title: 'R', items: [], scenarios: [] };
  const about = { edition: 2025, language: 'C', about: 'It ends.', defects: [], rubric, folder };
  const [names, problems] = [['broken', 'incomplete'], new Map<string, string | undefined>()];
  const results = await runSubmissionSelftest({
    submissions: names.map((name) => ({ ...about, name, doubtful: [], 'never-arises': [] })),
    ...{ folder, processesMax: 1, rng: 1, callbacks: {}, signal: new AbortController().signal },
    onAdapted: (name, problem) => problems.set(name, problem),
  });
  expect(problems.get('broken')).toBe('it "ends"\nat once');
  expect(problems.get('incomplete')).toMatch(/^incomplete\.yaml:1:\d+: /);
  expect(results.map(({ problem }) => problem)).toEqual(names.map((name) => problems.get(name)));
});

test('a draft that is not fit is written, but ends with its verdict and exit code 1', async () => {
  const zip = zipOf([{ path: 'seed.py', text: 'x' }]);
  const folder = folderWith({ 'class/mute.zip': zip, 'class/mine.zip': zip });
  const stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const stdout = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  const run = (path: string, ...more: string[]) =>
    adaptCommand.run([join(folder, path), '--runs-dir', join(folder, 'runs'), ...more]);
  expect(await run('class/mute.zip', '--json')).toBe(1);
  expect(stderr.mock.calls.join('')).toMatch(/Not fit: .*\n.* {2}No gossip\.\n$/);
  expect(JSON.parse(stdout.mock.calls.join(''))).toMatchObject({ fit: { verdict: 'not-fit' } });
  expect(await run('class')).toBe(1);
  expect(stdout.mock.calls.join('')).toMatch(/mine\.yaml\n {2}Fit: .*\nmute\.yaml\n {2}Not fit: /);
  expect(existsSync(join(folder, 'class/mute.yaml'))).toBe(true);
});
