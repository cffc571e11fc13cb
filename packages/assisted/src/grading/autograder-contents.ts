/** What an autograder needs for a rubric of scenarios. */

import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import {
  type AutograderContents,
  rubricFolder,
} from '@hearsay/grader/class/platforms/gradescope-archive';
import { javaPackage } from '@hearsay/grader/class/platforms/gradescope-scripts';
import { type ArchiveFile, filesAt } from '@hearsay/grader/class/platforms/package-parts';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { parseDocument } from 'yaml';
import { type Adapter, programConfigsOf } from '../adapters/adapter.js';
import type { ScenarioRubric } from './rubric-file.js';

/** The classic program for graphs is also the reference solution for them. */
const classicFiles = ['classic.yaml', 'node.py'].map(
  (name) => `packages/lab/reference-graph/${name}`,
);

/** The ids of the scenarios that run the classic program among the nodes under test. */
export function scenariosWithClassic({ scenarios }: ScenarioRubric): string[] {
  return scenarios.filter(({ scenario }) => scenario.network.classic?.length).map(({ id }) => id);
}

/** Ubuntu's packages for the programs that adapters call. */
const runtimePackages: readonly (readonly [programs: RegExp, name: string])[] = [
  [/^python(3[\d.]*)?$/, 'python3'],
  [/^pip3?$/, 'python3-pip'],
  [/^(javac?|gradlew|mvnw)$/, javaPackage],
  [/^mvn$/, 'maven'],
  [/^gradle$/, 'gradle'],
  [/^kotlinc?$/, 'kotlin'],
  [/^go$/, 'golang'],
  [/^(cc|c\+\+|gcc|g\+\+|make)$/, 'build-essential'],
  [/^cmake$/, 'cmake'],
  [/^clang(\+\+)?$/, 'clang'],
  [/^(cargo|rustc)$/, 'cargo'],
  [/^dotnet$/, 'dotnet-sdk-8.0'],
  [/^ruby$/, 'ruby'],
  [/^php$/, 'php-cli'],
  [/^(elixir|mix)$/, 'elixir'],
  [/^(erl|escript)$/, 'erlang'],
  [/^ghc$/, 'ghc'],
];

/** The packages that a program needs, by the commands of its adapter. */
export function packagesFor(adapter: Adapter): string[] {
  const { build = '', prepare = '' } = adapter;
  const lines = [build, prepare, ...programConfigsOf(adapter).map(({ run }) => run)];
  // A command can stand inside `sh -c '…'`.
  const words = lines.flatMap((line) => line.match(/[\w.+-]+/g) ?? []);
  return runtimePackages.flatMap(([programs, name]) =>
    words.some((word) => programs.test(word)) ? [name] : [],
  );
}

interface ScenarioParts {
  readonly rubricFile: string;
  readonly rubric: ScenarioRubric;
  /** This is undefined if each submission brings its own. */
  readonly adapter: { readonly file: string; readonly value: Adapter } | undefined;
}

/** Throws if a file cannot be read. */
export function scenarioContents(parts: ScenarioParts): AutograderContents {
  const { rubric, adapter } = parts;
  const needsClassic = scenariosWithClassic(rubric).length > 0;
  // A report tells how to repeat a scenario only if the project has it under that name.
  const shippedScenarios = rubric.scenarios
    .map(({ id }) => `scenarios/${id}.yaml`)
    .filter((path) => !path.includes('../') && existsSync(join(projectFolder, path)));
  const paths = [...shippedScenarios, ...(needsClassic ? classicFiles : [])];
  return {
    files: [...paths.flatMap(filesAt), ...rubricFiles(parts)],
    packages: [
      ...(adapter ? packagesFor(adapter.value) : []),
      ...(needsClassic ? ['python3'] : []),
    ],
  };
}

/** The rubric may lie anywhere, so it is stored together with its scenarios. */
function rubricFiles({ rubricFile, rubric, adapter }: ScenarioParts): ArchiveFile[] {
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
  return files.map((file) => ({ ...file, path: `${rubricFolder}/${file.path}`, isProgram: false }));
}
