/**
 * Collects the files of an autograder for Gradescope: its scripts, the bundled commands,
 * and the course's rubric, scenarios and adapter.
 */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { parseDocument } from 'yaml';
import type { Adapter } from '../adapters/adapter.js';
import type { Rubric } from '../grading/rubric.js';
import { projectFolder } from '../project-folder.js';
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
  readonly nodeVersion: string;
}

/** What the lab needs to run; anything else in the folder may be private. */
const projectFiles = [
  ...['package.json', 'dist', 'adapters', 'rubrics', 'scenarios'],
  ...['runtime', 'seed', 'peer', 'lab'].map((name) => `packages/${name}/bin`),
  ...['packages/lab/reference-graph', 'packages/lab/former-scenario-texts.json'],
];
const leftOut = /^(runs|__pycache__)$|\.(key|crt|log)$/;

/** All files. Throws if one cannot be read. */
export function autograderFiles(parts: AutograderParts): ArchiveFile[] {
  const { adapter, packages, nodeVersion } = parts;
  const needed = adapter === undefined ? [] : packagesFor(adapter.value);
  return [
    { path: 'setup.sh', content: setupScript(nodeVersion, [...needed, ...packages]) },
    { path: 'run_autograder', content: runScript(adapter !== undefined) },
  ]
    .map((script): ArchiveFile => ({ ...script, isProgram: true }))
    .concat(projectFiles.flatMap((name) => filesAt(name)))
    .concat(courseFiles(parts))
    .map((file) => (/^(setup\.sh|run_autograder)$/.test(file.path) ? file : inProject(file)));
}

function inProject(file: ArchiveFile): ArchiveFile {
  return { ...file, path: `hearsay/${file.path}` };
}

/** The files at a path of the project. */
function filesAt(path: string): ArchiveFile[] {
  const place = join(projectFolder, path);
  const status = statSync(place);
  if (status.isDirectory()) {
    const names = readdirSync(place).filter((name) => !leftOut.test(name));
    return names.toSorted().flatMap((name) => filesAt(`${path}/${name}`));
  }
  if (!status.isFile()) return [];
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
