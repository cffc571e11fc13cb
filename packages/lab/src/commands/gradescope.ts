/** `lab gradescope`: makes the archive of an autograder for Gradescope. */

import { createWriteStream } from 'node:fs';
import { pipeline } from 'node:stream/promises';
import {
  scenarioContents,
  scenariosWithClassic,
} from '@hearsay/assisted/grading/autograder-contents';
import type { ScenarioRubric } from '@hearsay/assisted/grading/rubric-file';
import { file, list } from '@hearsay/common/options/builders';
import { pluralize } from '@hearsay/common/pluralize';
import { failure, success } from '@hearsay/common/result';
import {
  autograderFiles,
  courseContents,
} from '@hearsay/grader/class/platforms/gradescope-archive';
import type { ArchiveFile } from '@hearsay/grader/class/platforms/package-parts';
import { loadStage } from '@hearsay/grader/course/run-stages';
import { rulingsKey } from '@hearsay/grader/grade/corrections';
import { UsageError } from '@hearsay/runtime/cli/usage-error';
import { ZipFile } from 'yazl';
import { readAdapter } from './assisted-inputs.js';
import {
  adapterOption,
  correctionsOption,
  impliedCourse,
  refuseAdapter,
  rubricOption,
  rubricOrCourseOption,
} from './grading.js';
import { loadGradingSetup } from './grading-setup.js';
import { labCommand } from './lab-command.js';

const packagesPattern = /^[a-z\d][a-z\d+.-]*(?: +[a-z\d][a-z\d+.-]*)*$/;

const parsePackages = (text: string) =>
  packagesPattern.test(text)
    ? success(text.split(/ +/))
    : failure('Use names of Ubuntu packages, like "cargo python3-msgpack".');

const program = {
  name: 'lab gradescope',
  summary: 'Makes the autograder archive for Gradescope, with the grader, a rubric and an adapter.',
  examples: {
    'lab gradescope --adapter ours.yaml': 'one adapter for all submissions',
    'lab gradescope --packages "python3-msgpack"':
      'each submission has its own adapter.yaml, and uses a library',
  },
  options: {
    rubricFile: rubricOrCourseOption(),
    adapterFile: adapterOption("each submission's own adapter.yaml", 'adapter for all submissions'),
    corrections: correctionsOption('corrections.yaml, if it exists; only `N/A` is included'),
    packages: list('--packages NAMES', "those that the adapter's commands need", parsePackages, {
      help: 'more Ubuntu packages to install, separated by spaces',
    }),
    out: file('--out FILE', 'autograder.zip', { help: 'archive to write' }),
  },
};

export const gradescopeCommand = labCommand(program, async (values, cli) => {
  const { adapterFile, packages, out } = values;
  const rubricFile =
    values.rubricFile ?? (await impliedCourse(adapterFile, [])) ?? rubricOption.fallback;
  const noStudents = { submissions: [], areAll: false };
  const { rubric, corrections } = await loadGradingSetup(
    { rubric: rubricFile, corrections: values.corrections },
    noStudents,
  );
  refuseAdapter(rubric, adapterFile);
  const rulings = corrections.get(rulingsKey);
  const adapter = adapterFile ? { file: adapterFile, value: readAdapter(adapterFile) } : undefined;
  try {
    for (const stage of rubric.course?.stages ?? []) await loadStage(stage);
    const contents = rubric.course
      ? courseContents(rubric.course)
      : scenarioContents({ rubricFile, rubric: rubric as ScenarioRubric, adapter });
    await writeArchive(autograderFiles({ rubric, contents, packages, rulings }), out);
  } catch (error) {
    throw new UsageError(`the archive cannot be written: ${(error as Error).message}`);
  }
  cli.print([`${out}: upload it to Gradescope (Configure Autograder)`]);
  if (rulings)
    cli.print([`it has ${pluralize(rulings.size, 'ruling')} on items that do not apply`]);
  cli.note(contentsWarning(rubric.course ? [] : scenariosWithClassic(rubric as ScenarioRubric)));
  if (rubric.course?.stages.some(({ isHidden }) => isHidden))
    cli.note(['It also has the hidden stages, whose results only Gradescope holds back.']);
  return 0;
});

function contentsWarning(classicScenarios: readonly string[]): string[] {
  return [
    'warning: Classroom 50 publishes this archive, and a submission that is not confined',
    "can read it. It has the rubric, its scenarios, your adapter and the grader's",
    'code, with the guest nodes that speak the protocol.',
    ...(classicScenarios.length === 0
      ? ['It has no solution.']
      : [
          'It also has a solution: the classic program. To leave that out, remove',
          `these scenarios from the rubric: ${classicScenarios.join(', ')}`,
        ]),
  ];
}

const fileMode = 0o100644;
const programMode = 0o100755;

async function writeArchive(files: readonly ArchiveFile[], out: string): Promise<void> {
  const archive = new ZipFile();
  for (const { path: name, content, isProgram } of files) {
    const mode = isProgram ? programMode : fileMode;
    archive.addBuffer(Buffer.from(content), name, { mode });
  }
  archive.end();
  await pipeline(archive.outputStream, createWriteStream(out));
}
