/**
 * Grades programs in the manner of real students, whose defects are known, with adapters that the
 * lab drafts itself. This shows how fair a grade is for a program that the lab has never seen.
 *
 * The test fails if a correct item loses points, or if one of the `fairnessGoals` is missed.
 *
 * The manual's figures come from public submissions, which do not enter this repository. To measure
 * such programs:
 *
 * 1. Read each program before it is graded, and put it into a folder `NAME`.
 * 2. Write its defects into `NAME.yaml`, as in packages/lab/submissions. The key `doubtful` lists
 *    the items on which teachers could differ, and `never-arises` those whose situation cannot
 *    occur.
 * 3. Give the common folder to `hearsay lab selftest --programs`.
 *
 * A program counts only once. After you have learned from it, measure on other programs.
 */

import { readdirSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { basename, join } from 'node:path';
import { failure, type Result, success } from '@hearsay/common/result';
import { replaceFile } from '@hearsay/grader/class/saved-grading';
import { gradeOf } from '@hearsay/grader/grade/grade';
import { sumOf } from '@hearsay/grader/grade/points';
import { scoredExpectations } from '@hearsay/grader/grade/rubric';
import { failureLines } from '@hearsay/grader/report/scenario-lines';
import type { ScenarioReport } from '@hearsay/grader/run/outcome';
import { type Checked, formatProblem, type Problem } from '@hearsay/grader/yaml/problem';
import { readYamlFile } from '@hearsay/grader/yaml/yaml-file';
import type { TerminalStyle } from '@hearsay/runtime/cli/colors';
import { printable } from '@hearsay/runtime/cli/printable';
import { projectFolder } from '@hearsay/runtime/project-folder';
import * as z from 'zod';
import { adaptSubmission } from '../adapt/adapt-submission.js';
import type { Adapter } from '../adapters/adapter.js';
import { parseAdapter } from '../adapters/load-adapter.js';
import { countedPart, loadRubric, type ScenarioRubric } from '../grading/rubric-file.js';
import { runSuites, type ScheduleOptions, type SuiteRun } from '../run/suite-run.js';
import { itemsWith, titlesOf } from './selftest.js';

const text = z.string().min(1);

/** `NAME.yaml`, beside the folder of the program. */
const truthSchema = z.strictObject({
  edition: z.int().describe('the edition of the assignment, as in `rubrics/`'),
  language: text,
  about: text,
  defects: z.array(
    z.strictObject({ what: text, loses: z.array(text).min(1).describe('items of the rubric') }),
  ),
  doubtful: z.array(text).default([]).describe('items on which two teachers could differ'),
  'never-arises': z.array(text).default([]).describe('items whose situation cannot occur'),
});

export interface KnownSubmission extends z.output<typeof truthSchema> {
  readonly name: string;
  readonly folder: string;
  readonly rubric: ScenarioRubric;
}

/** How a submission was graded, compared with the truth. */
export interface SubmissionResult extends Pick<KnownSubmission, 'name' | 'language' | 'defects'> {
  readonly earned: number;
  readonly possible: number;
  /** Items that it lost although they are right. */
  readonly accused: readonly string[];
  readonly accusedPoints: number;
  /** Items that it earned although they are wrong, or their situation cannot occur. */
  readonly undeserved: readonly string[];
  readonly undeservedPoints: number;
  /** Defects that did not cost all of their items. */
  readonly missed: readonly string[];
  readonly open: readonly string[];
  readonly openPoints: number;
  /** Why it could not be graded. */
  readonly problem?: string;
  readonly reports: readonly ScenarioReport[];
}

export interface SubmissionSelftestOptions
  extends ScheduleOptions,
    Pick<SuiteRun, 'folder' | 'rng'> {
  readonly submissions: readonly KnownSubmission[];
  readonly onAdapted: (name: string, problem: string | undefined) => void;
}

/** Reads the truth about all submissions in a folder. */
export function loadKnownSubmissions(folder: string): Checked<KnownSubmission[]> {
  const found: KnownSubmission[] = [];
  for (const file of readdirSync(folder).filter((name) => name.endsWith('.yaml'))) {
    const truth = readYamlFile(join(folder, file), truthSchema);
    if (!truth.ok) return truth;
    const { value, problemAt } = truth.value;
    const rubric = loadRubric(join(projectFolder, `rubrics/${value.edition}.yaml`));
    if (!rubric.ok) return rubric;
    const problems: Problem[] = [];
    const titlesAt = (ids: readonly string[], ...path: (string | number)[]) =>
      titlesOf(ids, rubric.value, (fix) => problems.push(problemAt(path, fix)));
    const defects = value.defects.map(({ what, loses }, index) => ({
      what,
      loses: titlesAt(loses, 'defects', index, 'loses'),
    }));
    for (const key of ['doubtful', 'never-arises'] as const) titlesAt(value[key], key);
    if (problems.length > 0) return failure(problems);
    const name = basename(file, '.yaml');
    found.push({ ...value, defects, name, folder: join(folder, name), rubric: rubric.value });
  }
  return success(found);
}

/** Several programs are watched on each processor, since they mostly wait. */
const watchedPerCpu = 2;

export async function runSubmissionSelftest(
  options: SubmissionSelftestOptions,
): Promise<SubmissionResult[]> {
  const { submissions, rng, signal, onAdapted } = options;
  const suites: SuiteRun[] = [];
  const problems = new Map<string, string>();
  // All workers take their next submission from this one iterator.
  const waiting = submissions.values();
  const work = async (): Promise<void> => {
    for (const { name, folder: submission, rubric } of waiting) {
      const run = { name, submission, folder: join(options.folder, name) };
      const adapter = await draftAdapter({ ...run, signal, onStep: () => {} });
      const counted = {
        scenarios: countedPart(rubric).scenarios,
        scored: scoredExpectations(rubric),
      };
      if (!adapter.ok) problems.set(name, adapter.error);
      else suites.push({ ...run, ...counted, rng, adapter: adapter.value, isRecorded: true });
      onAdapted(name, problems.get(name));
    }
  };
  const workers = availableParallelism() * watchedPerCpu;
  await Promise.all(Array.from({ length: workers }, work));
  const reports = await runSuites(suites, options);
  return submissions.map((submission) => {
    const own = reports[suites.findIndex(({ name }) => name === submission.name)] ?? [];
    return resultOf(submission, own, problems.get(submission.name));
  });
}

/** Drafts an adapter, and keeps it in the folder. */
async function draftAdapter(
  options: Parameters<typeof adaptSubmission>[0],
): Promise<Result<Adapter, string>> {
  const draft = await adaptSubmission({ ...options, folder: join(options.folder, 'adapt') });
  if (!draft.ok) return draft;
  replaceFile(join(options.folder, 'adapter.yaml'), draft.value.yaml);
  const adapter = parseAdapter(`${options.name}.yaml`, draft.value.yaml);
  return adapter.ok ? adapter : failure(adapter.error.map(formatProblem).join('\n'));
}

/** Compares a grade with the truth. */
export function resultOf(
  { name, language, defects, rubric, ...truth }: KnownSubmission,
  reports: readonly ScenarioReport[],
  problem: string | undefined,
): SubmissionResult {
  const grade = gradeOf(name, countedPart(rubric), reports);
  const { earned, possible, open: openPoints } = grade;
  const lost = itemsWith(grade, 'fail');
  const promised = defects.flatMap(({ loses }) => loses);
  const doubtful = titlesOf(truth.doubtful, rubric);
  const unearned = [...promised, ...titlesOf(truth['never-arises'], rubric)];
  const accused = lost.filter((item) => !promised.includes(item) && !doubtful.includes(item));
  const undeserved = itemsWith(grade, 'pass').filter((item) => unearned.includes(item));
  const pointsOf = (titles: readonly string[]) =>
    sumOf(grade.items, ({ item, points }) => (titles.includes(item) ? points : 0));
  return {
    name,
    language,
    defects,
    earned,
    possible,
    openPoints,
    reports,
    accused,
    accusedPoints: pointsOf(accused),
    undeserved,
    undeservedPoints: pointsOf(undeserved),
    missed: defects
      .filter(({ loses }) => !loses.every((item) => lost.includes(item)))
      .map(({ what }) => what),
    open: itemsWith(grade, 'unknown'),
    ...(problem !== undefined && { problem }),
  };
}

/** The goals, as shares. Programs that were written here have to be graded better than others. */
export const fairnessGoals = {
  samples: { drafted: 1, found: 0.95, open: 0.1, undeserved: 0.03 },
  strangers: { drafted: 7 / 8, found: 0.75, open: 0.2, undeserved: 0.03 },
};

/** Sums up the results, and says whether the grader has reached its goals of fairness. */
export function fairnessOf(results: readonly SubmissionResult[], goals = fairnessGoals.samples) {
  const defects = sumOf(results, (one) => one.defects.length);
  const found = defects - sumOf(results, (one) => one.missed.length);
  const accusations = sumOf(results, (one) => one.accused.length);
  const possible = sumOf(results, (one) => one.possible);
  const openPoints = sumOf(results, (one) => one.openPoints);
  const undeserved = sumOf(results, (one) => one.undeservedPoints);
  const drafted = results.filter(({ problem }) => problem === undefined).length;
  const isFair =
    accusations === 0 &&
    drafted >= goals.drafted * results.length &&
    found >= goals.found * defects &&
    openPoints <= goals.open * possible &&
    undeserved <= goals.undeserved * possible;
  return { drafted, accusations, undeserved, defects, found, possible, openPoints, isFair };
}

/** Each submission with what the grader got wrong. */
export function submissionTable(results: readonly SubmissionResult[]): string[] {
  const rows = results.map(({ name, language, defects, missed, accused, earned, openPoints }) => {
    const found = `${defects.length - missed.length} of ${defects.length}`;
    return [name, language, found, accused.length, openPoints, earned].join(' | ');
  });
  return [
    'submission | language | defects found | false accusations | open points | earned',
    '--- | --- | --- | ---: | ---: | ---:',
    ...rows,
  ].map((row) => `| ${row} |`);
}

/** The figures of all submissions together, and the details of each mistake. */
export function submissionLines(
  results: readonly SubmissionResult[],
  style: TerminalStyle,
): string[] {
  const { drafted, accusations, undeserved, found, defects, openPoints, possible } =
    fairnessOf(results);
  const mistakes = results.flatMap(({ name, problem, accused, missed, open, reports, ...one }) => {
    const all = [
      ...(problem === undefined ? [] : [`  no adapter: ${printable(problem)}`]),
      ...accused.map((item) => `  falsely accused: ${item}`),
      ...one.undeserved.map((item) => `  not deserved: ${item}`),
      ...missed.map((what) => `  not found: ${what}`),
      ...open.map((item) => `  open: ${item}`),
    ];
    if (all.length === 0) return [];
    return ['', style.colors.bold(name), ...all, ...failureLines(reports, style)];
  });
  return [
    ...mistakes,
    '',
    `programs with a draft: ${drafted} of ${results.length}`,
    `false accusations: ${accusations}`,
    `undeserved points: ${undeserved} of ${possible}`,
    `defects found: ${found} of ${defects}`,
    `open points: ${openPoints} of ${possible}`,
  ];
}
