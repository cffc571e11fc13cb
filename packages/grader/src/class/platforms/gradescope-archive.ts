/**
 * Collects the files of an autograder: the scripts for Gradescope, the code of `lab grade`, and the
 * course's rubric, scenarios and adapter. Some platforms publish the archive, so it has only what
 * grading needs. Hearsay's own seed and peer and the reference programs would be solutions.
 */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { parseDocument } from 'yaml';
import type { Rubric } from '../../grade/rubric.js';
import type { Adapter } from '../../program/adapters/adapter.js';
import { courseFolder, packagesFor, runScript, setupScript } from './gradescope-scripts.js';

/** A file of the archive. */
export interface ArchiveFile {
  /** With slashes. */
  readonly path: string;
  readonly content: string | Buffer;
  readonly isProgram: boolean;
}

/** What the autograder is made of. */
export interface AutograderParts {
  readonly rubricFile: string;
  readonly rubric: Rubric;
  /** Undefined if each submission brings its own. */
  readonly adapter: { readonly file: string; readonly value: Adapter } | undefined;
  /** More Ubuntu packages, besides those that the adapter's commands need. */
  readonly packages: readonly string[];
}

/** What `lab grade` needs besides its modules. */
const projectFiles = [
  ...['package.json', 'dist/page', 'dist/THIRD-PARTY-LICENSES.txt'],
  ...['packages/runtime/bin/launch.cjs', 'packages/lab/former-scenario-texts.json'],
  ...['lab.js', 'ping.sh', 'watchdog.sh'].map((name) => `packages/lab/bin/${name}`),
];
/** The classic program for graphs is also the reference solution for them. */
const classicFiles = ['classic.yaml', 'node.py'].map(
  (name) => `packages/lab/reference-graph/${name}`,
);

/** All files. Throws if one cannot be read. */
export function autograderFiles(parts: AutograderParts): ArchiveFile[] {
  const { rubric, adapter, packages } = parts;
  const needsClassic = scenariosWithClassic(rubric).length > 0;
  const needed = [
    ...(adapter === undefined ? [] : packagesFor(adapter.value)),
    ...(needsClassic ? ['python3'] : []),
  ];
  // A report tells how to repeat a scenario only if the project has it under that name.
  const shippedScenarios = rubric.scenarios
    .map(({ id }) => `scenarios/${id}.yaml`)
    .filter((path) => !path.includes('../') && existsSync(join(projectFolder, path)));
  const paths = [
    ...projectFiles,
    ...gradingModules(),
    ...shippedScenarios,
    ...(needsClassic ? classicFiles : []),
  ];
  return [
    { path: 'setup.sh', content: setupScript([...needed, ...packages]), isProgram: true },
    { path: 'run_autograder', content: runScript(adapter !== undefined), isProgram: true },
    ...[...paths.flatMap(filesAt), ...courseFiles(parts)].map(inProject),
  ];
}

/** The ids of the scenarios that run the classic program among the nodes under test. */
export function scenariosWithClassic({ scenarios }: Rubric): string[] {
  return scenarios.filter(({ scenario }) => scenario.network.classic?.length).map(({ id }) => id);
}

/** The bundled modules that `lab grade` loads: `lab` itself, and all imports of that command. */
function gradingModules(): string[] {
  const names = new Set(['lab.js']);
  for (const name of names) {
    const code = readFileSync(join(projectFolder, 'dist/tools', name), 'utf8');
    for (const [, call, imported = ''] of code.matchAll(
      /(?:from |import |(import\())"\.\/(.+?)"/g,
    )) {
      const isCommand = name === 'lab.js' && call !== undefined;
      if (!isCommand || /^grade-\w+\.js$/.test(imported)) names.add(imported);
    }
  }
  return [...names].map((name) => `dist/tools/${name}`);
}

function inProject(file: ArchiveFile): ArchiveFile {
  return { ...file, path: `hearsay/${file.path}` };
}

/** The files at a path of the project. */
function filesAt(path: string): ArchiveFile[] {
  const place = join(projectFolder, path);
  const status = statSync(place);
  if (status.isDirectory()) {
    return readdirSync(place).flatMap((name) => filesAt(`${path}/${name}`));
  }
  return [{ path, content: readFileSync(place), isProgram: (status.mode & 0o111) !== 0 }];
}

/** The rubric may lie anywhere, so it is stored together with its scenarios. */
function courseFiles({ rubricFile, rubric, adapter }: AutograderParts): ArchiveFile[] {
  const document = parseDocument(readFileSync(rubricFile, 'utf8'));
  const given = document.get('scenarios') ?? '../scenarios';
  const folder = resolve(dirname(rubricFile), String(given));
  document.set('scenarios', 'scenarios');
  const files = [
    { path: 'rubric.yaml', content: document.toString() },
    ...(adapter === undefined
      ? []
      : [{ path: 'adapter.yaml', content: readFileSync(adapter.file) }]),
    ...rubric.scenarios.map(({ id }) => ({
      path: `scenarios/${id}.yaml`,
      content: readFileSync(join(folder, `${id}.yaml`)),
    })),
  ];
  return files.map((file) => ({ ...file, path: `${courseFolder}/${file.path}`, isProgram: false }));
}
