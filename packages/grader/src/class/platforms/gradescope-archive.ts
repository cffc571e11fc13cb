/**
 * Collects the files of an autograder: the scripts for Gradescope, the code of `lab grade`, and the
 * course's rubric, scenarios and adapter. Some platforms publish the archive, so it has only what
 * grading needs. Hearsay's own seed and peer and the reference programs would be solutions.
 */

import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { parseDocument, stringify } from 'yaml';
import { fingerprintsFile } from '../../course/copies.js';
import { defaultCorrectionsFile, rulingsKey } from '../../grade/corrections.js';
import type { Correction } from '../../grade/grade.js';
import { type Rubric, stableName } from '../../grade/rubric.js';
import { type Adapter, programConfigsOf } from '../../program/adapters/adapter.js';
import {
  type ArchiveFile,
  filesAt,
  manifestFile,
  modulePaths,
  runnerPaths,
  stageFiles,
  textFile,
} from './package-parts.js';

/** What the autograder is made of. */
export interface AutograderParts {
  readonly rubricFile: string;
  readonly rubric: Rubric;
  /** This is undefined if each submission brings its own. */
  readonly adapter: { readonly file: string; readonly value: Adapter } | undefined;
  /** More Ubuntu packages, besides those that the adapter's commands need. */
  readonly packages: readonly string[];
  /** By the item's title. Students can read the archive, so it has no other corrections. */
  readonly rulings?: ReadonlyMap<string, Correction> | undefined;
}

/** What `lab grade` needs besides its modules. */
const projectFiles = [
  ...runnerPaths,
  fingerprintsFile,
  'packages/lab/former-scenario-texts.json',
  ...['brake.c', 'lab.js', 'namespace.sh', 'ping.sh'].map((name) => `packages/lab/bin/${name}`),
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
    ...(rubric.course ? ['python3', 'build-essential', 'default-jdk'] : []),
  ];
  // A report tells how to repeat a scenario only if the project has it under that name.
  const shippedScenarios = rubric.scenarios
    .map(({ id }) => `scenarios/${id}.yaml`)
    .filter((path) => !path.includes('../') && existsSync(join(projectFolder, path)));
  const paths = [
    ...projectFiles,
    ...modulePaths(['lab.js', 'isolated-process.js'], /^grade-\w+\.js$/),
    ...shippedScenarios,
    ...(needsClassic ? classicFiles : []),
  ];
  const project = [
    ...paths.flatMap(filesAt),
    ...packageFiles(),
    ...courseFiles(parts),
    ...rulingFiles(parts),
  ];
  return [
    { path: 'setup.sh', content: setupScript([...needed, ...packages]), isProgram: true },
    { path: 'run_autograder', content: runScript(adapter !== undefined), isProgram: true },
    ...project.map((file) => ({ ...file, path: `hearsay/${file.path}` })),
  ];
}

/** The ids of the scenarios that run the classic program among the nodes under test. */
export function scenariosWithClassic({ scenarios }: Rubric): string[] {
  return scenarios.filter(({ scenario }) => scenario.network.classic?.length).map(({ id }) => id);
}

/** The help says `npx hearsay lab grade`. */
function packageFiles(): ArchiveFile[] {
  const bin = { hearsay: 'packages/lab/bin/hearsay.js', lab: 'packages/lab/bin/lab.js' };
  const launcher = `#!/usr/bin/env node
if (process.argv[2] === 'lab') process.argv.splice(2, 1);
await import('./lab.js');
`;
  return [manifestFile(bin), textFile(bin.hearsay, launcher)];
}

/** The rubric may lie anywhere, so it is stored together with its scenarios. */
function courseFiles({ rubricFile, rubric, adapter }: AutograderParts): ArchiveFile[] {
  if (rubric.course !== undefined) {
    const { title, edition, rng, stages } = rubric.course;
    const hidden = stages.flatMap(({ id, isHidden }) => (isHidden ? id : []));
    const file = textFile(
      `${courseFolder}/rubric.yaml`,
      stringify({ title, edition, rng, hidden }),
    );
    return [file, ...stageFiles(stages)];
  }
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

/** Every platform runs `lab grade` in the project's folder, where it finds this file by itself. */
function rulingFiles({ rubric, rulings }: AutograderParts): ArchiveFile[] {
  if (rulings === undefined) return [];
  const ruled = rubric.items.filter(({ item }) => rulings.has(item));
  const byName = new Map(ruled.map((one) => [stableName(one), rulings.get(one.item)]));
  const content = stringify({ [rulingsKey]: byName });
  return [{ path: defaultCorrectionsFile, content, isProgram: false }];
}

/** Where Gradescope unpacks the archive; the project has a folder of its own there. */
const projectPath = '/autograder/source/hearsay';
/** The folder of the project with the course's own files. */
const courseFolder = 'course';
/** The newest releases of the current LTS line of Node, which is supported until April 2029. */
const nodeReleases = 'https://nodejs.org/dist/latest-v26.x';

/** Ubuntu's packages for the programs that adapters call. */
const runtimePackages: readonly (readonly [programs: RegExp, name: string])[] = [
  [/^python(3[\d.]*)?$/, 'python3'],
  [/^pip3?$/, 'python3-pip'],
  [/^(javac?|gradlew|mvnw)$/, 'default-jdk'],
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

/**
 * Gradescope runs this script once, as root on Ubuntu, when it builds the image
 * (gradescope-autograders.readthedocs.io).
 *
 * @param packages names of Ubuntu packages.
 */
function setupScript(packages: readonly string[]): string {
  // From version 25 on, Node does not start without libatomic.
  const all = [...new Set(['ca-certificates', 'curl', 'libatomic1', 'xz-utils', ...packages])];
  return `#!/usr/bin/env bash
# Gradescope runs this once, as root, when it builds the image.
set -eo pipefail

export DEBIAN_FRONTEND=noninteractive
apt-get update
apt-get install -y ${all.join(' ')}

# The Node of Ubuntu's packages is too old for the lab.
case $(uname -m) in aarch64) cpu=arm64 ;; *) cpu=x64 ;; esac
cd "$(mktemp -d)"
curl -fsSL ${nodeReleases}/SHASUMS256.txt | grep -- "-linux-$cpu.tar.xz$" > checksum
read -r _ file < checksum
curl -fsSL "${nodeReleases}/$file" > "$file"
sha256sum --check checksum
tar -xJf "$file" -C /usr/local --strip-components=1
rm "$file"
`;
}

/** @param hasAdapter whether the archive has one; otherwise each submission brings its own. */
function runScript(hasAdapter: boolean): string {
  const adapter = hasAdapter ? ` --adapter ${courseFolder}/adapter.yaml` : '';
  return `#!/usr/bin/env bash
# Gradescope runs this for each submission. What it prints is shown to staff.
cd ${projectPath} || exit 1
runs=$(mktemp -d)
node packages/lab/bin/lab.js grade /autograder/submission \\
  --rubric ${courseFolder}/rubric.yaml${adapter} --runs-dir "$runs"
# Without a grade the lab ends with 1, and the file says why.
cp "$runs/latest/results.json" /autograder/results/results.json
`;
}
