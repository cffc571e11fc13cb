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
import { javaPackage, runScript, setupScript } from './gradescope-scripts.js';
import {
  type ArchiveFile,
  filesAt,
  manifestFile,
  modulePaths,
  runnerPaths,
  stageFiles,
  textFile,
} from './package-parts.js';

/** The folder of the project with the course's own files. */
export const rubricFolder = 'course';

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
  ...['brake.c', 'confine.sh', 'lab.js', 'namespace.sh', 'ping.sh', 'restore-modes.cjs'].map(
    (name) => `packages/lab/bin/${name}`,
  ),
];

/** All files. Throws if one cannot be read. */
export function autograderFiles(parts: AutograderParts): ArchiveFile[] {
  const { rubric, contents, packages } = parts;
  const hasAdapter = contents.files.some(({ path }) => path === `${rubricFolder}/adapter.yaml`);
  const hasHiddenStages = rubric.items.some(({ isHidden }) => isHidden);
  const flags = [
    `--rubric ${rubricFolder}/rubric.yaml`,
    ...(hasAdapter ? [`--adapter ${rubricFolder}/adapter.yaml`] : []),
  ];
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
    textFile('setup.sh', setupScript([...contents.packages, ...packages])),
    textFile('run_autograder', runScript(flags.join(' '), hasHiddenStages)),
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
  const text = stringify({ title, edition, rng, hidden, items });
  return {
    files: [textFile(`${rubricFolder}/rubric.yaml`, text), ...stageFiles(stages)],
    packages: ['python3', 'build-essential', javaPackage],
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
