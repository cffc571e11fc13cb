/**
 * Collects the files of an autograder: the scripts for Gradescope, the code of `lab grade`, and the
 * course's rubric, scenarios and adapter. Some platforms publish the archive, so it has only what
 * grading needs. Hearsay's own seed and peer and the reference programs would be solutions.
 */

import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { version } from '@hearsay/runtime/version';
import { parseDocument, stringify } from 'yaml';
import { defaultCorrectionsFile, rulingsKey } from '../../grade/corrections.js';
import type { Correction } from '../../grade/grade.js';
import { type Rubric, stableName } from '../../grade/rubric.js';
import { type Adapter, programConfigsOf } from '../../program/adapters/adapter.js';

/** A file of the archive. */
export interface ArchiveFile {
  /** The path in the archive, with slashes on every system. */
  readonly path: string;
  readonly content: string | Buffer;
  readonly isProgram: boolean;
}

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
  'dist/page',
  'dist/THIRD-PARTY-LICENSES.txt',
  'packages/runtime/bin/launch.cjs',
  'packages/lab/former-scenario-texts.json',
  ...['brake.c', 'lab.js', 'namespace.sh', 'ping.sh', 'watchdog.sh'].map(
    (name) => `packages/lab/bin/${name}`,
  ),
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

/** The modules that `lab grade` loads: the entry points, and the imports of that command. */
function gradingModules(): string[] {
  const names = new Set(['lab.js', 'isolated-process.js']);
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

/** The package offers no script that the archive lacks. The help says `npx hearsay lab grade`. */
function packageFiles(): ArchiveFile[] {
  const bin = { hearsay: 'packages/lab/bin/hearsay.js', lab: 'packages/lab/bin/lab.js' };
  const manifest = { name: 'hearsay', version, private: true, type: 'module', bin };
  const launcher = `#!/usr/bin/env node
if (process.argv[2] === 'lab') process.argv.splice(2, 1);
await import('./lab.js');
`;
  return [
    { path: 'package.json', content: JSON.stringify(manifest, undefined, 2), isProgram: false },
    { path: bin.hearsay, content: launcher, isProgram: true },
  ];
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
