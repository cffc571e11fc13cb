/** Finds the program, the adapter and the saved results of a submission. */

import { execFileSync } from 'node:child_process';
import { readdirSync, rmSync, symlinkSync } from 'node:fs';
import { basename, join, relative } from 'node:path';
import { courseMethod } from '@hearsay/grader/class/course-method';
import { rowOf } from '@hearsay/grader/class/marks-table';
import { prepareAgain, prepareSubmission } from '@hearsay/grader/class/prepared-submission';
import { saveGrading } from '@hearsay/grader/class/saved-grading';
import { findSubmissions } from '@hearsay/grader/class/uploads/find-submissions';
import type { GradingMethod } from '@hearsay/grader/grade/grading-method';
import { ownAdapterFile } from '@hearsay/grader/program/submission/program-folder';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { expect, test } from 'vitest';
import { folderWith } from '../../../../test/kit/folders.js';
import { courseOf } from '../../../grader/test/course/solution.js';
import { sampleGrade } from '../../../grader/test/report/sample-reports.js';
import { parseAdapter } from '../../src/adapters/load-adapter.js';
import { assistedMethod } from '../../src/grading/assisted-method.js';
import { loadRubric } from '../../src/grading/rubric-file.js';
import type { NamedScenario } from '../../src/run/scenario/load-scenarios.js';
import { findProgramFolder } from '../../src/submission/adapter-files.js';

const twoPrograms = 'seed: { run: python3 seed.py }\npeer: { run: python3 -u peer.py }\n';

/** Assisted grading with one adapter for all submissions. */
function methodWith(scenarios: readonly NamedScenario[]): GradingMethod {
  const adapter = join(folderWith({ 'ours.yaml': `name: A\n${twoPrograms}` }), 'ours.yaml');
  return assistedMethod({ title: 'Ours', items: [], scenarios }, adapter);
}

// macOS stores letters and accents separately, which led to different folder names in the past.
test.each([
  ['Kim Jun_1_assignsubmission_file', 'Kim-Jun_1_assignsubmission_file'],
  ['김_1_assignsubmission_file'.normalize('NFD'), '_1_assignsubmission_file-3fb1e2'],
  ['Đặng_2_assignsubmission_file'.normalize('NFD'), 'ang-ec863e'],
])('the marks of %s are found in the folder of an earlier version', async (name, old) => {
  const folder = folderWith({
    [`${name}/seed.py`]: 'x',
    [`${name.replace('file', 'onlinetext')}/onlinetext.html`]: 'x',
  });
  const out = join(folder, 'out');
  const options = { folder, out, method: methodWith([]) };
  const [submission] = findSubmissions(folder, out);
  const prepare = async () => submission && (await prepareSubmission(submission, options));
  const first = await prepare();
  if (!first?.runnable.ok) throw new Error('it cannot be run');
  const { runHash } = first.runnable.value;
  const graded = { tookMs: 1, weightHash: 'x', row: rowOf(sampleGrade()) };
  // A version in between has tried the submission, but not graded it.
  saveGrading(first.reportFolder, { runHash, trouble: null });
  saveGrading(join(out, 'reports', old), { runHash, trouble: null, graded });
  expect((await prepare())?.saved?.graded?.tookMs).toBe(1);
  expect(readdirSync(join(out, 'reports'))).toEqual([submission?.folderName]);
});

test.each([
  ['scenarios', () => methodWith([])],
  ['stages', () => courseMethod(courseOf(2025))],
])(
  'a grading by %s stays valid if it had links to the libraries of merged uploads',
  async (_, methodOf) => {
    const upload = 'Kim_1_assignsubmission_file';
    const folder = folderWith({
      [`${upload}_app/seed.py`]: 'x',
      [`${upload}_app/peer.py`]: 'x',
      [`${upload}_app/venv/library.py`]: 'x',
      [`${upload}_notes.py`]: 'x',
    });
    const options = { folder, out: join(folder, 'out'), method: methodOf() };
    const [submission] = findSubmissions(folder, options.out);
    if (submission === undefined) throw new Error('the class cannot be read');
    const earlier = await prepareSubmission(submission, options);
    if (!earlier.runnable.ok) throw new Error('it cannot be run');
    const { runHash, submission: copy } = earlier.runnable.value;
    // This is the copy that version 0.2.0 made and hashed.
    rmSync(join(copy, 'venv'), { recursive: true });
    symlinkSync(join(folder, `${upload}_app/venv`), join(copy, 'venv'));
    await prepareAgain(earlier, options);
    expect(earlier.runnable.value.runHash).not.toBe(runHash);
    saveGrading(earlier.reportFolder, { runHash: earlier.runnable.value.runHash, trouble: null });
    expect((await prepareSubmission(submission, options)).saved).toEqual({
      runHash,
      trouble: null,
    });
  },
);

test('links that lead to themselves do not keep a submission from being read', async () => {
  const folder = folderWith({ 'Kim/seed.py': 'x', 'Kim/peer.py': 'x' });
  symlinkSync('.', join(folder, 'Kim/loop'));
  symlinkSync('itself', join(folder, 'Kim/itself'));
  const out = join(folder, 'out');
  const [submission] = findSubmissions(folder, out);
  const options = { folder, out, method: methodWith([]) };
  expect(submission && (await prepareSubmission(submission, options)).runnable.ok).toBe(true);
});

test('a grading stays valid when the texts of its scenarios are reworded', async () => {
  const loaded = loadRubric(join(projectFolder, 'rubrics/2025.yaml'));
  if (!loaded.ok) throw new Error('the scenarios cannot be read');
  const { scenarios } = loaded.value;
  const folder = folderWith({ 'Kim/seed.py': 'x', 'Kim/peer.py': 'x' });
  const out = join(folder, 'out');
  const options = { folder, out, method: methodWith(scenarios) };
  const [submission] = findSubmissions(folder, out);
  const prepare = async () => submission && (await prepareSubmission(submission, options));
  const first = await prepare();
  if (!first?.runnable.ok) throw new Error('it cannot be run');
  const { earlierRunHashes } = first.runnable.value;
  // Today's scenarios, and the released ones with today's texts, the former texts and no texts.
  // Each form goes with the adapter as both earlier versions parsed it.
  expect(new Set(earlierRunHashes).size).toBe(4 * 2);
  for (const runHash of earlierRunHashes) {
    saveGrading(first.reportFolder, { runHash, trouble: null });
    expect((await prepare())?.saved).toMatchObject({ trouble: null });
  }
  saveGrading(first.reportFolder, { runHash: 'another run', trouble: null });
  expect((await prepare())?.saved).toBeUndefined();
});

test.each(['graph', 'files'])(
  'the first version hashed the former texts of the %s scenarios, and its gradings stay valid',
  async (name) => {
    const released = folderWith();
    const archive = join(projectFolder, 'test/released/files/f7b051c/shipped.tar.gz');
    execFileSync('tar', ['-xzf', archive, '-C', released]);
    const folder = folderWith({ 'Kim/seed.py': 'x', 'Kim/peer.py': 'x' });
    const options = { folder, out: join(folder, 'out') };
    const hashesIn = async (root: string, idOf: (id: string) => string) => {
      const rubric = loadRubric(join(root, `rubrics/${name}.yaml`));
      const [submission] = findSubmissions(folder, options.out);
      if (!rubric.ok || !submission) throw new Error('the class cannot be read');
      const scenarios = rubric.value.scenarios.map((one) => ({ ...one, id: idOf(one.id) }));
      const { runnable } = await prepareSubmission(submission, {
        ...options,
        method: methodWith(scenarios),
      });
      return runnable.ok ? runnable.value.earlierRunHashes : [];
    };
    // The ids have no folder if a rubric's `scenarios` names that folder.
    for (const idOf of [(id: string) => id, (id: string) => basename(id)]) {
      const [hashWithTexts] = await hashesIn(released, idOf);
      expect(await hashesIn(projectFolder, idOf)).toContain(hashWithTexts);
    }
  },
);

/** The path at which a program is found, by an adapter that names two of its files. */
async function programFolderIn(
  files: Readonly<Record<string, string>>,
  more = '',
): Promise<string> {
  const folder = folderWith(files);
  const adapter = parseAdapter('adapter.yaml', `name: A\n${twoPrograms}${more}`);
  if (!adapter.ok) throw new Error('the adapter cannot be read');
  return relative(folder, await findProgramFolder(folder, adapter.value));
}

test('a program beside a report is found if the adapter matches no other place', async () => {
  const files = { 'Report.pdf': 'x', 'p2p/code/seed.py': 'x', 'p2p/code/peer.py': 'x' };
  expect(await programFolderIn(files)).toBe('p2p/code');
  expect(await programFolderIn(files, 'build: make')).toBe('p2p/code');
});

test('two different copies of a program are refused', async () => {
  const copies = { 'a/seed.py': 'x', 'a/peer.py': 'x', 'b/seed.py': 'x', 'b/peer.py': 'x' };
  expect(await programFolderIn(copies)).toBe('a');
  expect(await programFolderIn({ ...copies, 'b/peer.py': 'y' })).toBe('');
  expect(await programFolderIn({ ...copies, 'seed.py': 'x', 'peer.py': 'y' })).toBe('');
  expect(await ownAdapterFile('/nowhere')).toBeUndefined();
  const adapters = folderWith({ 'a/adapter.yaml': 'x', 'b/adapter.yaml': 'y' });
  expect(await ownAdapterFile(adapters)).toBeUndefined();
});

test("the lab's own reference in a student's copy of this project is not the student's", async () => {
  const reference = 'packages/lab/reference';
  const copy = { [`${reference}/seed.py`]: 'x', [`${reference}/peer.py`]: 'x' };
  expect(await programFolderIn(copy)).toBe('');
  expect(await ownAdapterFile(folderWith({ [`${reference}/adapter.yaml`]: 'x' }))).toBeUndefined();
  expect(await ownAdapterFile(folderWith({ 'a/b/adapter.yaml': 'x' }))).toMatch(/a\/b\/adapter/);
});
