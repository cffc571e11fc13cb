/** `lab selftest`: checks the grader itself. */

import { join, relative } from 'node:path';
import { failure, type Result, success } from '@hearsay/common/result';
import { loadRubric } from '@hearsay/grader/grade/rubric';
import { loadAdapter } from '@hearsay/grader/program/adapters/load-adapter';
import { createRunFolder } from '@hearsay/grader/run/run-folder';
import { processLimitFor } from '@hearsay/grader/run/suite-run';
import { loadVariations, runSelftest } from '@hearsay/grader/selftest/selftest';
import {
  selftestFailures,
  selftestMarkdown,
  selftestTable,
  submissionLines,
  submissionTable,
} from '@hearsay/grader/selftest/selftest-table';
import {
  fairnessOf,
  loadKnownSubmissions,
  runSubmissionSelftest,
} from '@hearsay/grader/selftest/submission-selftest';
import { integer, path } from '@hearsay/runtime/cli/option-values';
import { type Program, type Settings, setting } from '@hearsay/runtime/cli/settings';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { version } from '@hearsay/runtime/version';
import { rubricSetting } from './grade.js';
import {
  commandOutput,
  failWith,
  interruptible,
  jsonSetting,
  printProblems,
  processesSetting,
  rngSetting,
  runsSetting,
} from './run-settings.js';
import { shippedPath } from './shipped-path.js';
import { defineSubcommand } from './subcommand.js';

/** Scenarios between two lines of progress in a log, about one a minute. */
const scenariosPerLine = 50;

const program = {
  name: 'lab selftest',
  version,
  meaning:
    'Grades a correct submission and its mutants, each with one defect, and checks that each ' +
    'loses exactly the points of its defect.',
  examples: [
    { command: 'npx --no-install lab selftest', does: 'all of them, in some minutes' },
    {
      command: 'npx --no-install lab selftest --only no-forwarding',
      does: 'one mutant',
    },
    {
      command: 'npx --no-install lab selftest --submissions',
      does: 'programs like those of students, with drafted adapters, in about an hour',
    },
  ],
  settings: {
    reference: setting({
      flag: '--reference',
      value: 'DIR',
      meaning: 'folder of the correct submission, with adapter.yaml and mutants.yaml',
      parse: shippedPath,
      fallback: join(projectFolder, 'packages/lab/reference'),
      fallbackText: 'packages/lab/reference',
    }),
    submissions: {
      flag: '--submissions',
      meaning: 'grade the programs in packages/lab/submissions, with adapters that the lab drafts',
    },
    only: setting<string | undefined>({
      flag: '--only',
      value: 'NAME',
      meaning: 'name of one variation in mutants.yaml, or of one submission',
      parse: path,
      fallback: undefined,
      fallbackText: 'all',
    }),
    repeat: setting({
      flag: '--repeat',
      value: 'N',
      meaning: 'number of repetitions, which must all give the same result',
      parse: integer({ min: 1, max: 1_000, example: 20 }),
      fallback: 1,
      fallbackText: '1',
    }),
    rubric: rubricSetting,
    runs: runsSetting,
    processes: processesSetting,
    rng: rngSetting,
    markdown: { flag: '--markdown', meaning: 'print the table as Markdown' },
    json: jsonSetting,
  },
} as const satisfies Program<Settings>;

/** The subcommand. Its exit code is 0 if all results are as expected, and 1 if not. */
export const selftestCommand = defineSubcommand(program, async (settings) => {
  if (settings.submissions) return gradeSubmissions(settings);
  const { reference, only, repeat, json } = settings;
  const rubric = loadRubric(settings.rubric);
  if (!rubric.ok) return printProblems(rubric.error);
  const loaded = loadVariations(join(reference, 'mutants.yaml'), rubric.value);
  if (!loaded.ok) return printProblems(loaded.error);
  const adapter = loadAdapter(join(reference, 'adapter.yaml'));
  if (!adapter.ok) return printProblems(adapter.error);
  const variations = namedOf(loaded.value, only);
  if (!variations.ok) return failWith(variations.error);
  const { style, print } = commandOutput(json);
  const folder = createRunFolder(settings.runs, 'selftest', Date.now());
  return interruptible(async (signal) => {
    let areAllAsPromised = true;
    for (let time = 1; time <= repeat && !signal.aborted; time += 1) {
      let done = 0;
      const results = await runSelftest({
        reference,
        rubric: rubric.value,
        variations: variations.value,
        signal,
        rng: settings.rng + time,
        folder: repeat === 1 ? folder : `${folder}/${time}`,
        processesMax: settings.processes ?? processLimitFor(adapter.value),
        callbacks: {
          onFinish: (_, { id }) => {
            done += 1;
            if (process.stderr.isTTY) process.stderr.write(`\r${done} done · ${id}\u001b[K`);
            else if (done % scenariosPerLine === 0)
              process.stderr.write(`${done} scenarios done\n`);
          },
        },
      });
      if (process.stderr.isTTY) process.stderr.write('\r\u001b[K');
      if (!results.ok) {
        return failWith(results.error);
      }
      if (signal.aborted) break;
      areAllAsPromised &&= results.value.every(({ isAsPromised }) => isAsPromised);
      const table = settings.markdown ? selftestMarkdown(results.value) : undefined;
      print(table ?? selftestTable(results.value, style));
      print(selftestFailures(results.value, style));
      if (json) {
        const plain = results.value.map(({ reports: _, ...result }) => ({
          ...result,
          variation: { ...result.variation, rubric: result.variation.rubric?.title },
        }));
        process.stdout.write(`${JSON.stringify(plain)}\n`);
      }
    }
    print([`logs: ${relative('', folder)}`]);
    return areAllAsPromised ? 0 : 1;
  });
});

/** Those that `--only` leaves. */
function namedOf<T extends { readonly name: string }>(
  all: readonly T[],
  only: string | undefined,
): Result<readonly T[], string> {
  const found = all.filter(({ name }) => only === undefined || name === only);
  if (found.length > 0) return success(found);
  return failure(`there is no ${only}: use one of ${all.map(({ name }) => name).join(', ')}`);
}

type SelftestSettings = Parameters<
  Parameters<typeof defineSubcommand<typeof program.settings>>[1]
>[0];

async function gradeSubmissions(settings: SelftestSettings): Promise<number> {
  const { only, processes, rng, runs, json } = settings;
  const known = loadKnownSubmissions(join(projectFolder, 'packages/lab/submissions'));
  if (!known.ok) return printProblems(known.error);
  const submissions = namedOf(known.value, only);
  if (!submissions.ok) return failWith(submissions.error);
  const { style, print } = commandOutput(json);
  const tell = (line: string): void => void process.stderr.write(`${line}\n`);
  return interruptible(async (signal) => {
    const results = await runSubmissionSelftest({
      ...{ submissions: submissions.value, rng, signal, processesMax: processes },
      folder: createRunFolder(runs, 'selftest', Date.now()),
      onAdapted: (name, problem) => tell(`${name}: ${problem ?? 'adapter drafted'}`),
      callbacks: {
        onFinish: (_, { id }) => tell(`done: ${id}`),
        onRepeat: ({ id }, doubts, left) =>
          tell(`confirming ${doubts.join(', ')} of ${id}; ${left} more`),
      },
    });
    if (signal.aborted) return 130;
    print(submissionTable(results));
    print(submissionLines(results, style));
    if (json) {
      const plain = results.map(({ reports: _, ...result }) => result);
      process.stdout.write(`${JSON.stringify(plain)}\n`);
    }
    return fairnessOf(results).isFair ? 0 : 1;
  });
}
