/**
 * Grades programs in the manner of real students, whose defects are known, with adapters that the
 * lab drafts itself. This shows how fair a grade is for a program that the lab has never seen.
 */

import { readdirSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { basename, join } from 'node:path';
import { failure, type Result, success } from '@hearsay/common/result';
import type { TerminalStyle } from '@hearsay/runtime/cli/colors';
import { printable } from '@hearsay/runtime/cli/printable';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { z } from 'zod';
import { adaptSubmission } from '../adapt/adapt-submission.js';
import { gradeOf, sumOf } from '../grade/grade.js';
import { countedPart, loadRubric, type Rubric, scoredExpectations } from '../grade/rubric.js';
import type { Adapter } from '../program/adapters/adapter.js';
import { parseAdapter } from '../program/adapters/load-adapter.js';
import { ProcessSupervisor } from '../program/sandbox/process-supervisor.js';
import { failureLines } from '../report/scenario-lines.js';
import type { ScenarioReport } from '../run/outcome.js';
import { runSuites, type ScheduleOptions, type SuiteRun } from '../run/suite-run.js';
import { type Checked, formatProblem } from '../yaml/problem.js';
import { readYamlFile } from '../yaml/yaml-file.js';
import { itemsWith, titlesOf, unknownItemFixes } from './selftest.js';

const text = z.string().min(1);

/** `NAME.yaml`, beside the folder of the program. */
const truthSchema = z.strictObject({
  edition: z.int().describe('the edition of the assignment, as in `rubrics/`'),
  language: text,
  about: text,
  defects: z.array(
    z.strictObject({ what: text, loses: z.array(text).min(1).describe('items of the rubric') }),
  ),
});

export interface KnownSubmission extends z.output<typeof truthSchema> {
  readonly name: string;
  readonly folder: string;
  readonly rubric: Rubric;
}

/** How a submission was graded, compared with the truth. */
export interface SubmissionResult extends Pick<KnownSubmission, 'name' | 'language' | 'defects'> {
  readonly earned: number;
  readonly possible: number;
  /** Items that it lost although they are right. */
  readonly accused: readonly string[];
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
    const unknown = value.defects.flatMap(({ loses }, index) =>
      unknownItemFixes(loses, rubric.value).map((fix) =>
        problemAt(['defects', index, 'loses'], fix),
      ),
    );
    if (unknown.length > 0) return failure(unknown);
    const name = basename(file, '.yaml');
    const defects = value.defects.map(({ what, loses }) => ({
      what,
      loses: titlesOf(loses, rubric.value),
    }));
    found.push({ ...value, defects, name, folder: join(folder, name), rubric: rubric.value });
  }
  return success(found);
}

export async function runSubmissionSelftest(
  options: SubmissionSelftestOptions,
): Promise<SubmissionResult[]> {
  const { submissions, rng } = options;
  const adapters = await draftAdapters(options);
  const suites = submissions.flatMap(({ name, folder: submission, rubric }): SuiteRun[] => {
    const adapter = adapters.get(name);
    if (!adapter?.ok) return [];
    const { scenarios } = countedPart(rubric);
    const [folder, scored] = [join(options.folder, name), scoredExpectations(rubric)];
    return [{ name, submission, folder, scenarios, rng, scored, adapter: adapter.value }];
  });
  const reports = await runSuites(suites, options);
  return submissions.map((submission) => {
    const adapter = adapters.get(submission.name);
    const own = reports[suites.findIndex(({ name }) => name === submission.name)] ?? [];
    return resultOf(submission, own, adapter?.ok === false ? adapter.error : undefined);
  });
}

/** Several programs are watched on each processor, since they mostly wait. */
const watchedPerCpu = 2;

async function draftAdapters({
  submissions,
  folder,
  signal,
  onAdapted,
}: SubmissionSelftestOptions) {
  const adapters = new Map<string, Result<Adapter, string>>();
  const supervisor = new ProcessSupervisor();
  // All workers take their next submission from this one iterator.
  const waiting = submissions.values();
  const work = async (): Promise<void> => {
    for (const { name, folder: submission } of waiting) {
      const own = { name, submission, folder: join(folder, name, 'adapt'), onStep: () => {} };
      const draft = await adaptSubmission({ ...own, supervisor, signal });
      const adapter = draft.ok ? readDraft(name, draft.value.yaml) : draft;
      adapters.set(name, adapter);
      onAdapted(name, adapter.ok ? undefined : adapter.error);
    }
  };
  const workers = availableParallelism() * watchedPerCpu;
  await Promise.all(Array.from({ length: workers }, work)).finally(() => supervisor.close());
  return adapters;
}

function readDraft(name: string, yaml: string): Result<Adapter, string> {
  const adapter = parseAdapter(`${name}.yaml`, yaml);
  return adapter.ok ? adapter : failure(adapter.error.map(formatProblem).join('\n'));
}

function resultOf(
  { name, language, defects, rubric }: KnownSubmission,
  reports: readonly ScenarioReport[],
  problem: string | undefined,
): SubmissionResult {
  const grade = gradeOf(name, countedPart(rubric), reports);
  const { earned, possible, open: openPoints } = grade;
  const lost = itemsWith(grade, 'fail');
  const promised = new Set(defects.flatMap(({ loses }) => loses));
  return {
    name,
    language,
    defects,
    earned,
    possible,
    openPoints,
    reports,
    accused: lost.filter((item) => !promised.has(item)),
    missed: defects
      .filter(({ loses }) => !loses.every((item) => lost.includes(item)))
      .map(({ what }) => what),
    open: itemsWith(grade, 'unknown'),
    ...(problem !== undefined && { problem }),
  };
}

const foundShareMin = 0.95;
const openShareMax = 0.1;

/** Sums up the results, and says whether the grader has reached its goals of fairness. */
export function fairnessOf(results: readonly SubmissionResult[]) {
  const defects = sumOf(results, (one) => one.defects.length);
  const found = defects - sumOf(results, (one) => one.missed.length);
  const accusations = sumOf(results, (one) => one.accused.length);
  const possible = sumOf(results, (one) => one.possible);
  const openPoints = sumOf(results, (one) => one.openPoints);
  const isFair =
    accusations === 0 && found >= foundShareMin * defects && openPoints <= openShareMax * possible;
  return { accusations, defects, found, possible, openPoints, isFair };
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
  const { accusations, found, defects, openPoints, possible } = fairnessOf(results);
  const mistakes = results.flatMap(({ name, problem, accused, missed, open, reports }) => {
    const all = [
      ...(problem === undefined ? [] : [`  no adapter: ${printable(problem)}`]),
      ...accused.map((item) => `  falsely accused: ${item}`),
      ...missed.map((what) => `  not found: ${what}`),
      ...open.map((item) => `  open: ${item}`),
    ];
    if (all.length === 0) return [];
    return ['', style.colors.bold(name), ...all, ...failureLines(reports, style)];
  });
  return [
    ...mistakes,
    '',
    `false accusations: ${accusations}`,
    `defects found: ${found} of ${defects}`,
    `open points: ${openPoints} of ${possible}`,
  ];
}
