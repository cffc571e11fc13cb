/**
 * Stand-ins for the files that a reader of the manual brings: submissions, a class, an adapter, a
 * rubric and Moodle's worksheet. The rubrics are cut down, so that grading takes seconds.
 */
import { cpSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parse, stringify } from 'yaml';
import { root } from '../kit/folders.js';

const linked = [
  '.npmrc',
  'examples',
  'node_modules',
  'package.json',
  'packages',
  'scenarios',
  'scripts',
];

const quickScenario = `title: A peer registers
network: { seeds: 3, peers: 1 }
steps:
  - start: everything
  - { expect: registers-with-majority, rule: A3, within: 20s }
`;

const worksheet = `Identifier,Full name,Status,Grade,Maximum Grade,Feedback comments
Participant 48213,Maria Garcia,Submitted,,100.00,
Participant 48215,Ada Okafor,Submitted,,100.00,
`;

/** Makes the reader's copy of the project, with its neighbors. Returns the path of the copy. */
export function setUpCourse(folder: string): string {
  const project = join(folder, 'hearsay');
  const write = (path: string, text: string): void => {
    mkdirSync(dirname(join(project, path)), { recursive: true });
    writeFileSync(join(project, path), text);
  };
  const read = (path: string): string => readFileSync(join(root, path), 'utf8');
  cpSync(join(root, 'adapters'), join(project, 'adapters'), { recursive: true });
  for (const name of linked) symlinkSync(join(root, name), join(project, name));
  write('adapters/ours.yaml', read('packages/lab/reference/adapter.yaml'));
  write('worksheet.csv', worksheet);
  write('quick/registration.yaml', quickScenario);
  for (const path of ['rubrics/2024.yaml', 'rubrics/2025.yaml']) {
    write(path, quickRubric(read(path), '../quick'));
  }
  for (const path of ['rubrics/graph.yaml', 'rubrics/files.yaml']) {
    const { title, items } = parse(read(path));
    write(path, stringify({ title, items: items.slice(0, 1) }));
  }
  for (const name of ['mine', 'class/Garcia Maria', 'class/Kim Jun', 'class/Okafor Ada']) {
    handIn(join(folder, name));
  }
  return project;
}

/** Replaces a folder with a correct submission, by default that for seeds and peers. */
export function handIn(folder: string, reference = 'reference'): void {
  rmSync(folder, { recursive: true, force: true });
  cpSync(join(root, 'packages/lab', reference), folder, { recursive: true });
}

/** The same items and points, all decided by the quick scenario. */
function quickRubric(text: string, scenarios: string): string {
  const { title, items } = parse(text);
  for (const item of items) item['shown-by'] = ['registration/registers-with-majority'];
  return stringify({ title, scenarios, items });
}
