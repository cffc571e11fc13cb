/**
 * Collects the files of an autograder: the scripts for Gradescope, the code of `lab grade`, and the
 * course's rubric, scenarios and adapter. Some platforms publish the archive, so it has only what
 * grading needs. Hearsay's own seed and peer and the reference programs would be solutions.
 */

import { stringify } from 'yaml';
import { defaultCorrectionsFile, rulingsKey } from '../../grade/corrections.js';
import type { Course } from '../../grade/course-file.js';
import type { Correction } from '../../grade/grade.js';
import { type Rubric, stableName } from '../../grade/rubric.js';
import { fingerprintsFile } from '../solution-copies.js';
import {
  type ArchiveFile,
  filesAt,
  manifestFile,
  modulePaths,
  runnerPaths,
  stageFiles,
  textFile,
} from './package-parts.js';

/** What one method of grading needs: its rubric with other files, and Ubuntu's packages. */
export interface AutograderContents {
  readonly files: readonly ArchiveFile[];
  readonly packages: readonly string[];
}

/** What the autograder is made of. */
export interface AutograderParts {
  readonly rubric: Rubric;
  readonly contents: AutograderContents;
  /** More Ubuntu packages, which staff has named. */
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

/** All files. Throws if one cannot be read. */
export function autograderFiles(parts: AutograderParts): ArchiveFile[] {
  const { contents, packages } = parts;
  const hasAdapter = contents.files.some(({ path }) => path === `${rubricFolder}/adapter.yaml`);
  const paths = [
    ...projectFiles,
    ...modulePaths(['lab.js', 'isolated-process.js'], /^grade-\w+\.js$/),
  ];
  const project = [
    ...paths.flatMap(filesAt),
    ...packageFiles(),
    ...contents.files,
    ...rulingFiles(parts),
  ];
  return [
    {
      path: 'setup.sh',
      content: setupScript([...contents.packages, ...packages]),
      isProgram: true,
    },
    { path: 'run_autograder', content: runScript(hasAdapter), isProgram: true },
    ...project.map((file) => ({ ...file, path: `hearsay/${file.path}` })),
  ];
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

export function courseContents({ title, edition, rng, stages, items }: Course): AutograderContents {
  const hidden = stages.flatMap(({ id, isHidden }) => (isHidden ? id : []));
  const file = textFile(
    `${rubricFolder}/rubric.yaml`,
    stringify({ title, edition, rng, hidden, items }),
  );
  return {
    files: [file, ...stageFiles(stages)],
    packages: ['python3', 'build-essential', 'default-jdk'],
  };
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
export const rubricFolder = 'course';
/** The newest releases of the current LTS line of Node, which is supported until April 2029. */
const nodeReleases = 'https://nodejs.org/dist/latest-v26.x';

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
  const adapter = hasAdapter ? ` --adapter ${rubricFolder}/adapter.yaml` : '';
  return `#!/usr/bin/env bash
# Gradescope runs this for each submission. What it prints is shown to staff.
cd ${projectPath} || exit 1
runs=$(mktemp -d)
node packages/lab/bin/lab.js grade /autograder/submission \\
  --rubric ${rubricFolder}/rubric.yaml${adapter} --runs-dir "$runs"
# Without a grade the lab ends with 1, and the file says why.
cp "$runs/latest/results.json" /autograder/results/results.json
`;
}
