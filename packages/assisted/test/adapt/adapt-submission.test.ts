/** The runs from which an adapter is drafted. No program runs here. */
import { success } from '@hearsay/common/result';
import { expect, test, vi } from 'vitest';
import { folderWith, scratchFolder } from '../../../../test/kit/folders.js';
import { type AdaptOptions, adaptSubmission } from '../../src/adapt/adapt-submission.js';
import type { Death } from '../../src/adapt/watch.js';
import { type Notation, notations, talkIn } from './notations.js';

const { isolated } = vi.hoisted(() => ({ isolated: vi.fn() }));
vi.mock('@hearsay/grader/program/sandbox/namespace', () => ({ isolated }));
vi.mock('@hearsay/grader/program/confinement/confined', () => ({
  confined: (_: unknown, task: () => unknown) => task(),
}));
vi.mock('../../src/run/suite-run.js', () => ({ runSuite: async () => [] }));

const folder = scratchFolder();

const talk = talkIn(notations['lines with fractions of seconds'] as Notation);
const silent = { ...talk, pieces: talk.pieces.filter((_, at) => talk.kinds[at] !== 'dead-node') };
const start = { name: 'mine', seed: { run: './seed {port}' }, peer: { run: './peer {port}' } };

test.each<[Death, Death[]]>([
  ['kill', ['kill']],
  ['suspend', ['kill', 'suspend']],
])('a draft has a real report if peers send one only after: %s', async (reported, expected) => {
  const deaths: Death[] = [];
  isolated.mockImplementation(async (task: string, _, { death }: { death: Death }) => {
    if (task === 'findStart') return success(start);
    deaths.push(death);
    return success(death === reported ? talk : silent);
  });
  const { signal } = new AbortController();
  const options = { name: 'mine', submission: folder, folder, signal, onStep: () => {} };
  const draft = await adaptSubmission(options as unknown as AdaptOptions);
  expect(draft.ok && draft.value.yaml).toContain('dead-node: "Dead Node:127.0.0.1:20139');
  expect(deaths).toEqual(expected);
});

test.each([
  ['a folder of staff', folder],
  ['a file in /etc', '/etc/passwd'],
])("a draft never names %s that the student's instructions mention", async (_, path) => {
  const seed = { run: `/bin/sh seed.sh {port} /dev/null --data=${path}` };
  isolated.mockImplementation(async (task: string) =>
    success(task === 'findStart' ? { ...start, seed } : talk),
  );
  const { signal } = new AbortController();
  const options = { name: 'mine', submission: folderWith(), folder, signal, onStep: () => {} };
  expect(await adaptSubmission(options)).toEqual({
    ok: false,
    error: expect.stringContaining(path),
  });
});
