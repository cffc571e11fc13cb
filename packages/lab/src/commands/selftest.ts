/** `lab selftest`: checks the grader itself. */
import { join, relative, resolve } from 'node:path';
import { loadAdapter } from '@hearsay/assisted/adapters/load-adapter';
import { loadRubric } from '@hearsay/assisted/grading/rubric-file';
import {
  loadVariations,
  runSelftest,
  selftestFailures,
  selftestMarkdown,
  selftestTable,
} from '@hearsay/assisted/selftest/selftest';
import {
  fairnessGoals,
  fairnessOf,
  loadKnownSubmissions,
  runSubmissionSelftest,
  submissionLines,
  submissionTable,
} from '@hearsay/assisted/selftest/submission-selftest';
import { count, file, flag, unset, type Values } from '@hearsay/common/options/builders';
import { createRunFolder } from '@hearsay/grader/run/run-folder';

import { type Cli, interruptedCode, jsonOption } from '@hearsay/runtime/cli/command';
import { UsageError } from '@hearsay/runtime/cli/usage-error';

import { projectFolder } from '@hearsay/runtime/project-folder';
import { processesOption, rubricOption, runsOption, shippedOption } from './grading.js';
import { labCommand, loaded, rngOption } from './lab-command.js';

/** Scenarios between two lines of progress in a log. */
const scenariosPerLine = 50;

const program = {
  name: 'lab selftest',
  summary:
    'Grades a correct submission and its mutants, each with one defect, and checks that each ' +
    'loses exactly the points of its defect.',
  examples: {
    'lab selftest': 'all of them (about 40 minutes)',
    'lab selftest --only no-forwarding': 'one mutant',
    'lab selftest --submissions':
      'programs like those of students, with drafted adapters (about 20 minutes)',
  },
  options: {
    reference: shippedOption(
      '--reference DIR',
      'packages/lab/reference',
      'folder of the correct submission, with adapter.yaml and mutants.yaml',
    ),
    submissions: flag('--submissions', {
      help: 'grade the programs in packages/lab/submissions, with adapters that the grader drafts',
    }),
    programs: file('--programs DIR', unset('none'), {
      help: 'like --submissions, for a folder of other programs with their known defects',
    }),
    only: file('--only NAME', unset('all'), {
      help: 'name of one variation in mutants.yaml, or of one submission',
    }),
    repeat: count('--repeat N', '1', [1, 1_000, 20], {
      help: 'number of repetitions, which must all give the same result',
    }),
    rubric: rubricOption,
    runs: runsOption,
    processesMax: processesOption,
    rng: rngOption,
    markdown: flag('--markdown', { help: 'print the table as Markdown' }),
    json: jsonOption,
  },
};

/** Exits with 0 if all results are as expected, and with 1 if not. */
export const selftestCommand = labCommand(program, async (values, cli) => {
  if (values.submissions || values.programs !== undefined) return gradeSubmissions(values, cli);
  const { reference, only, repeat } = values;
  const rubric = loaded(loadRubric(values.rubric));
  const allVariations = loaded(loadVariations(join(reference, 'mutants.yaml'), rubric));
  // A fault in the adapter is reported once and with its line, before it is copied.
  loaded(loadAdapter(join(reference, 'adapter.yaml')));
  const variations = chosenBy(only, allVariations);
  const folder = createRunFolder(values.runs, 'selftest', Date.now());
  const signal = cli.catchInterrupt();
  let areAllAsPromised = true;
  for (let time = 1; time <= repeat && !signal.aborted; time += 1) {
    let done = 0;
    const results = await runSelftest({
      reference,
      rubric,
      variations,
      signal,
      rng: values.rng + time,
      folder: repeat === 1 ? folder : `${folder}/${time}`,
      processesMax: values.processesMax,
      callbacks: {
        onFinish: (_, { id }) => {
          done += 1;
          if (process.stderr.isTTY) cli.progress.show(`${done} done · ${id}`);
          else if (done % scenariosPerLine === 0) cli.note([`${done} scenarios done`]);
        },
      },
    });

    if (signal.aborted) break;
    areAllAsPromised &&= results.every(({ isAsPromised }) => isAsPromised);
    cli.print(values.markdown ? selftestMarkdown(results) : selftestTable(results, cli.style));
    cli.print(selftestFailures(results, cli.style));
    const plain = results.map(({ reports: _, ...result }) => ({
      ...result,
      variation: { ...result.variation, rubric: result.variation.rubric?.title },
    }));
    cli.printJson(plain);
  }
  cli.print([`logs: ${relative('', folder)}`]);
  return areAllAsPromised ? 0 : 1;
});

/** The items that `--only` chooses. Throws a {@link UsageError} if it names none. */
function chosenBy<T extends { name: string }>(only: string | undefined, all: readonly T[]): T[] {
  const found = all.filter(({ name }) => only === undefined || name === only);
  if (found.length > 0) return found;
  throw new UsageError(`there is no ${only}: use one of ${all.map(({ name }) => name).join(', ')}`);
}

async function gradeSubmissions(values: Values<typeof program.options>, cli: Cli): Promise<number> {
  const programs = resolve(values.programs ?? join(projectFolder, 'packages/lab/submissions'));
  const known = loaded(loadKnownSubmissions(programs));
  const goals = fairnessGoals[values.programs === undefined ? 'samples' : 'strangers'];
  const signal = cli.catchInterrupt();
  const results = await runSubmissionSelftest({
    submissions: chosenBy(values.only, known),
    rng: values.rng,
    signal,
    processesMax: values.processesMax,
    folder: createRunFolder(values.runs, 'selftest', Date.now()),
    onAdapted: (name, problem) => cli.note([`${name}: ${problem ?? 'adapter drafted'}`]),
    callbacks: {
      onFinish: (_, { id }) => cli.note([`done: ${id}`]),
      onRepeat: ({ id }, doubts, left) =>
        cli.note([`confirming ${doubts.join(', ')} of ${id}; ${left} more`]),
    },
  });
  if (signal.aborted) return interruptedCode;
  cli.print([...submissionTable(results), ...submissionLines(results, cli.style)]);
  cli.printJson(results.map(({ reports: _, ...result }) => result));
  return fairnessOf(results, goals).isFair ? 0 : 1;
}
