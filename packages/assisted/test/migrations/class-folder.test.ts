/** The upgrade of a class's folder finds the results that earlier versions saved. */

import { execFileSync } from 'node:child_process';
import { readdirSync, rmSync, symlinkSync } from 'node:fs';
import { basename, join } from 'node:path';
import { courseMethod } from '@hearsay/grader/class/course-method';
import type { ClassUpgrade } from '@hearsay/grader/class/grade-class';
import { gradingHashOf } from '@hearsay/grader/class/grading-hash';
import { rowOf } from '@hearsay/grader/class/marks-table';
import { classUpgrade, courseUpgrade } from '@hearsay/grader/class/migrations/class-folder';
import {
  type PrepareOptions,
  prepareAgain,
  prepareSubmission,
} from '@hearsay/grader/class/prepared-submission';
import { readSavedGrading, saveGrading } from '@hearsay/grader/class/saved-grading';
import { findSubmissions } from '@hearsay/grader/class/uploads/find-submissions';
import { contentHash } from '@hearsay/grader/program/submission/submission-files';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { expect, test } from 'vitest';
import { folderWith } from '../../../../test/kit/folders.js';
import { courseOf } from '../../../grader/test/course/solution.js';
import { sampleGrade } from '../../../grader/test/report/sample-reports.js';
import { assistedMethod } from '../../src/grading/assisted-method.js';
import { loadRubric } from '../../src/grading/rubric-file.js';
import { formerScenarioHashes } from '../../src/migrations/run-hashes.js';
import type { NamedScenario } from '../../src/run/scenario/load-scenarios.js';

const twoPrograms = 'seed: { run: python3 seed.py }\npeer: { run: python3 -u peer.py }\n';

/** Assisted grading with one adapter for all submissions. */
function byScenarios(scenarios: readonly NamedScenario[]) {
  const adapter = join(folderWith({ 'ours.yaml': `name: A\n${twoPrograms}` }), 'ours.yaml');
  const method = assistedMethod({ title: 'Ours', items: [], scenarios }, adapter);
  return { method, upgrade: classUpgrade(formerScenarioHashes(scenarios)) };
}

function byStages() {
  const course = courseOf(2025);
  return { method: courseMethod(course), upgrade: courseUpgrade(course) };
}

function setupOf({ method }: PrepareOptions) {
  return { rubric: { title: 'Ours', items: [] }, method, corrections: new Map() };
}

/** The only submission of a class, after the upgrade of the class's folder. */
async function upgraded(options: PrepareOptions & { readonly upgrade: ClassUpgrade }) {
  const [submission] = findSubmissions(options.folder, options.out);
  if (submission === undefined) throw new Error('the class cannot be read');
  const prepared = await prepareSubmission(submission, options);
  await options.upgrade([prepared], { ...options, setup: setupOf(options) });
  return prepared;
}

/** The hashes that earlier versions gave the only submission of a class. */
async function formerHashesIn(folder: string, scenarios: readonly NamedScenario[]) {
  const { runnable } = await upgraded({
    folder,
    out: join(folder, 'out'),
    ...byScenarios(scenarios),
  });
  if (!runnable.ok) throw new Error('it cannot be run');
  const content = await contentHash(runnable.value.submission);
  const hashes = formerScenarioHashes(scenarios)(content, runnable.value);
  return hashes.filter((hash) => hash !== runnable.value.runHash);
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
  const options = { folder, out, ...byScenarios([]) };
  const first = await upgraded(options);
  if (!first.runnable.ok) throw new Error('it cannot be run');
  const { runHash } = first.runnable.value;
  const graded = { tookMs: 1, weightHash: 'x', row: rowOf(sampleGrade()) };
  // A version in between has tried the submission, but not graded it.
  saveGrading(first.reportFolder, { runHash, trouble: null });
  saveGrading(join(out, 'reports', old), { runHash, trouble: null, graded });
  expect((await upgraded(options)).saved?.graded?.tookMs).toBe(1);
  expect(readdirSync(join(out, 'reports'))).toEqual([first.folderName]);
});

test('points that an earlier version has saved stay valid, and their report is due', async () => {
  const folder = folderWith({ 'Ann/seed.py': 'x' });
  const options = { folder, out: join(folder, 'out'), ...byScenarios([]) };
  const { runnable, reportFolder } = await upgraded(options);
  if (!runnable.ok) throw new Error('it cannot be run');
  const hashOf = (version?: number) => gradingHashOf('Ann', setupOf(options), version);
  const graded = { tookMs: 1, weightHash: hashOf(6), row: rowOf(sampleGrade()) };
  saveGrading(reportFolder, { runHash: runnable.value.runHash, trouble: null, graded });
  const { saved } = await upgraded(options);
  expect(saved?.graded).toMatchObject({ weightHash: hashOf(), isReportOutdated: true });
});

test.each([
  ['scenarios', () => byScenarios([])],
  ['stages', byStages],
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
    const options = { folder, out: join(folder, 'out'), ...methodOf() };
    const earlier = await upgraded(options);
    if (!earlier.runnable.ok) throw new Error('it cannot be run');
    const { runHash, submission: copy } = earlier.runnable.value;
    // This is the copy that version 0.2.0 made and hashed.
    rmSync(join(copy, 'venv'), { recursive: true });
    symlinkSync(join(folder, `${upload}_app/venv`), join(copy, 'venv'));
    await prepareAgain(earlier, options);
    expect(earlier.runnable.value.runHash).not.toBe(runHash);
    saveGrading(earlier.reportFolder, { runHash: earlier.runnable.value.runHash, trouble: null });
    expect((await upgraded(options)).saved).toEqual({ runHash, trouble: null });
    expect(readSavedGrading(earlier.reportFolder)).toEqual({ runHash, trouble: null });
  },
);

test('a grading stays valid when the texts of its scenarios are reworded', async () => {
  const loaded = loadRubric(join(projectFolder, 'rubrics/2025.yaml'));
  if (!loaded.ok) throw new Error('the scenarios cannot be read');
  const { scenarios } = loaded.value;
  const folder = folderWith({ 'Kim/seed.py': 'x', 'Kim/peer.py': 'x' });
  const out = join(folder, 'out');
  const options = { folder, out, ...byScenarios(scenarios) };
  const first = await upgraded(options);
  if (!first.runnable.ok) throw new Error('it cannot be run');
  const earlierRunHashes = await formerHashesIn(folder, scenarios);
  // The scenarios of 0.4.0, and those of 0.1.2 with today's texts, the former texts and no texts.
  // Each form goes with the adapter as both earlier versions parsed it.
  // One more hash has the scenarios of 0.4.0 without texts.
  expect(new Set(earlierRunHashes).size).toBe(4 * 2 + 1);
  for (const runHash of earlierRunHashes) {
    saveGrading(first.reportFolder, { runHash, trouble: null });
    expect((await upgraded(options)).saved).toMatchObject({ trouble: null });
  }
  saveGrading(first.reportFolder, { runHash: 'another run', trouble: null });
  expect((await upgraded(options)).saved).toBeUndefined();
});

test.each(['graph', 'files'])(
  'the first version hashed the former texts of the %s scenarios, and its gradings stay valid',
  async (name) => {
    const released = folderWith();
    const archive = join(projectFolder, 'test/released/files/f7b051c/shipped.tar.gz');
    execFileSync('tar', ['-xzf', archive, '-C', released]);
    const folder = folderWith({ 'Kim/seed.py': 'x', 'Kim/peer.py': 'x' });
    const hashesIn = async (root: string, idOf: (id: string) => string) => {
      const rubric = loadRubric(join(root, `rubrics/${name}.yaml`));
      if (!rubric.ok) throw new Error('the rubric cannot be read');
      const scenarios = rubric.value.scenarios.map((one) => ({ ...one, id: idOf(one.id) }));
      return formerHashesIn(folder, scenarios);
    };
    // The ids have no folder if a rubric's `scenarios` names that folder.
    for (const idOf of [(id: string) => id, (id: string) => basename(id)]) {
      const [hashWithTexts] = await hashesIn(released, idOf);
      expect(await hashesIn(projectFolder, idOf)).toContain(hashWithTexts);
    }
  },
);

test.each(['2024', '2025', '2026'])(
  'a class that 0.4.0 has graded by %s keeps its marks',
  async (name) => {
    const released = folderWith();
    const archive = join(projectFolder, 'test/released/files/716650ef/shipped.tar.gz');
    execFileSync('tar', ['-xzf', archive, '-C', released]);
    const folder = folderWith({ 'Kim/seed.py': 'x', 'Kim/peer.py': 'x' });
    const upgradedBy = (root: string) => {
      const rubric = loadRubric(join(root, `rubrics/${name}.yaml`));
      if (!rubric.ok) throw new Error('the rubric cannot be read');
      return upgraded({ folder, out: join(folder, 'out'), ...byScenarios(rubric.value.scenarios) });
    };
    const { runnable, reportFolder } = await upgradedBy(released);
    if (!runnable.ok) throw new Error('it cannot be run');
    const graded = { tookMs: 1, weightHash: 'x', row: rowOf(sampleGrade()) };
    saveGrading(reportFolder, { runHash: runnable.value.runHash, trouble: null, graded });
    const today = await upgradedBy(projectFolder);
    expect(today.saved?.runHash).not.toBe(runnable.value.runHash);
    expect(today.saved?.graded).toEqual(graded);
  },
);
