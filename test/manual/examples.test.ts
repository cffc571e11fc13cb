/**
 * The files in examples/ start the parts of a class on other machines. Each is compared with the
 * schema of its system, and its commands run here with few parts and a course file.
 */

import {
  cpSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { parse } from 'yaml';
import { Session } from '../e2e/documents-harness.js';
import { root } from '../kit/folders.js';
import { validateManifest } from '../kit/kubernetes.js';
import { runWorkflow } from './documents-workflow.js';

const exampleOf = (name: string): string => readFileSync(join(root, 'examples', name), 'utf8');
const kubernetes = exampleOf('kubernetes-job.yaml');
const slurm = exampleOf('slurm-array.sh');
const github = exampleOf('github-actions.yml');

const courseFiles = {
  'course.yaml': `edition: 2025
points: { seed-listens: 7 }
stages: [{ id: ours, file: ours.mjs, points: 30, title: Ours, about: It always passes. }]
`,
  'ours.mjs': 'export default async () => {};',
};
/** The starter passes the first stage and that of staff. */
const totals = { Ann: '', Bo: '37', Cy: '' };

let session: Session;
/** The project's folder, beside that of the class. */
let project: string;

beforeEach(() => {
  session = new Session();
  project = join(session.folder, 'hearsay');
  for (const folder of [project, join(session.folder, 'class')]) mkdirSync(folder);
  for (const name of [
    '.npmrc',
    'node_modules',
    'package.json',
    'package-lock.json',
    'packages',
    'rubrics',
    'scenarios',
  ]) {
    symlinkSync(join(root, name), join(project, name));
  }
  writeFileSync(join(session.folder, 'class/Ann.zip'), 'I will hand it in tomorrow');
  cpSync(join(root, 'course/starters/python'), join(session.folder, 'class/Bo'), {
    recursive: true,
  });
  writeFileSync(join(session.folder, 'class/Cy.zip'), 'I will hand it in tomorrow');
  for (const [name, text] of Object.entries(courseFiles))
    writeFileSync(join(session.folder, name), text);
});

/** Types a command in the project's folder. */
async function type(command: string): Promise<void> {
  const { exit, transcript } = await session.run(command, project);
  expect(exit, transcript).toBe(0);
}

/** The totals in the merged table, by student. */
function totalsIn(folder: string): Record<string, string> {
  const lines = readFileSync(join(folder, 'marks.csv'), 'utf8').trim().split('\n');
  const [header = [], ...rows] = lines.map((line) => line.replace(/"[^"]*"/g, '').split(','));
  return Object.fromEntries(rows.map((cells) => [cells[0], cells[header.indexOf('total')]]));
}

/** The command in the comment at the top of a file. */
function mergeCommandIn(text: string): string {
  return `${/^# +(npx .* lab merge .*)$/m.exec(text)?.[1]} || [ $? = 1 ]`;
}

test('the Kubernetes job is valid, and its pods grade the whole class', async () => {
  const job = parse(kubernetes);
  await validateManifest(job);
  expect(job.spec).toMatchObject({ completionMode: 'Indexed', completions: 20 });
  const [{ command, args }] = job.spec.template.spec.containers;
  expect([command, args.length]).toEqual([['sh', '-c'], 1]);
  const local = (text: string) => text.replaceAll('/grading', session.folder).replace('/20', '/2');
  for (const index of [0, 1]) await type(`export JOB_COMPLETION_INDEX=${index}; ${local(args[0])}`);
  await type(local(mergeCommandIn(kubernetes)));
  expect(totalsIn(join(session.folder, 'marks'))).toEqual(totals);
});

/**
 * The options of sbatch that the example uses, with the values that its manual allows. There is no
 * published schema.
 */
const sbatchOptions: Readonly<Record<string, RegExp>> = {
  'job-name': /^[\w-]+$/,
  array: /^\d+-\d+(%\d+)?$/,
  nodes: /^\d+$/,
  ntasks: /^\d+$/,
  'cpus-per-task': /^\d+$/,
  mem: /^\d+[KMGT]?$/,
  time: /^(\d+-)?\d\d:\d\d:\d\d$/,
};

test('the Slurm array has valid options, and its tasks grade the whole class', async () => {
  const lines = slurm.split('\n');
  const options = lines.flatMap((line) => /^#SBATCH --([\w-]+)=(\S+)$/.exec(line)?.slice(1) ?? []);
  expect(options.length).toBe(2 * lines.filter((line) => line.startsWith('#SBATCH')).length);
  for (let index = 0; index < options.length; index += 2) {
    const [name = '', value] = options.slice(index);
    expect(value, name).toMatch(sbatchOptions[name] ?? /^unknown option$/);
  }
  expect(slurm).toContain('--array=1-20\n');
  // sbatch ignores options behind the first command.
  const firstCommand = lines.findIndex((line) => /^[^#]/.test(line));
  expect(lines.findLastIndex((line) => line.startsWith('#SBATCH'))).toBeLessThan(firstCommand);
  writeFileSync(join(project, 'array.sh'), slurm.replace('/20', '/2'));
  for (const id of [1, 2]) await type(`SLURM_ARRAY_TASK_ID=${id} bash array.sh`);
  await type(mergeCommandIn(slurm).replace('of-20', 'of-2'));
  expect(totalsIn(join(project, 'runs/class-class'))).toEqual(totals);
});

test('the GitHub workflow is valid, and its jobs grade the whole class', async () => {
  for (const name of ['class', ...Object.keys(courseFiles)])
    renameSync(join(session.folder, name), join(project, name));
  rmSync(join(project, 'node_modules'));
  const artifacts = await runWorkflow(session, github, { own: project });
  await type(`tar -xzf ${artifacts}/marks/marks.tgz`);
  expect(totalsIn(join(project, 'runs/class-class'))).toEqual(totals);
});
