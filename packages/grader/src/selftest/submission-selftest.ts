/**
 * Grades programs in the manner of real students, whose defects are known, with adapters that the
 * lab drafts itself. This shows how fair a grade is for a program that the lab has never seen.
 */

import { readdirSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { failure, type Result, success } from '@hearsay/common/result';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { z } from 'zod';
import { adaptSubmission } from '../adapt/adapt-submission.js';
import { gradeOf } from '../grade/grade.js';
import { loadRubric, type Rubric, scoredExpectations } from '../grade/rubric.js';
import type { Adapter } from '../program/adapters/adapter.js';
import { parseAdapter } from '../program/adapters/load-adapter.js';
import { ProcessSupervisor } from '../program/sandbox/process-supervisor.js';
import type { ScenarioReport } from '../run/outcome.js';
import { type Job, runSchedule, type ScheduleCallbacks } from '../run/schedule.js';
import { createJobs, processLimitFor } from '../run/suite-run.js';
import { type Checked, formatProblem } from '../yaml/problem.js';
import { readYamlFile } from '../yaml/yaml-file.js';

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

export interface SubmissionSelftestOptions {
  readonly submissions: readonly KnownSubmission[];
  readonly folder: string;
  readonly processesMax: number | undefined;
  readonly rng: number;
  readonly callbacks: ScheduleCallbacks;
  readonly onAdapted: (name: string, problem: string | undefined) => void;
  readonly signal: AbortSignal;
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
    const items = new Set(rubric.value.items.map(({ item }) => item));
    const unknown = value.defects.flatMap(({ loses }, index) =>
      loses
        .filter((item) => !items.has(item))
        .map((item) => problemAt(['defects', index, 'loses'], `the rubric has no item "${item}"`)),
    );
    if (unknown.length > 0) return failure(unknown);
    const name = basename(file, '.yaml');
    found.push({ ...value, name, folder: join(folder, name), rubric: rubric.value });
  }
  return success(found);
}

export async function runSubmissionSelftest(
  options: SubmissionSelftestOptions,
): Promise<SubmissionResult[]> {
  const { submissions, folder, signal, callbacks, rng } = options;
  const supervisor = new ProcessSupervisor();
  try {
    const adapters = await draftAdapters(options, supervisor);
    const jobs = new Map<string, Job[]>();
    const scored = new Set<string>();
    for (const { name, folder: submission, rubric } of submissions) {
      const adapter = adapters.get(name);
      if (!adapter?.ok) continue;
      const own = scoredExpectations(rubric);
      const needed = new Set([...own].map((reference) => dirname(reference)));
      for (const reference of own) scored.add(reference);
      const scenarios = rubric.scenarios.filter(({ id }) => needed.has(id));
      const run = { submission, scenarios, rng, scored: own, adapter: adapter.value };
      const home = join(folder, name);
      const created = await createJobs({ ...run, folder: home }, `${name}/`, supervisor, signal);
      const limit = options.processesMax ?? processLimitFor(adapter.value);
      jobs.set(
        name,
        created.map((job) => withShare(withoutEvents(job), limit)),
      );
    }
    const all = [...jobs.values()].flat();
    const reports = await runSchedule(all, 1, callbacks, signal, scored);
    return submissions.map((submission) => {
      const adapter = adapters.get(submission.name);
      const problem = adapter?.ok === false ? adapter.error : undefined;
      const own = (jobs.get(submission.name) ?? []).flatMap(({ id }) => reports.get(id) ?? []);
      return resultOf(submission, own, problem);
    });
  } finally {
    await supervisor.close();
  }
}

/** Programs mostly wait while they are watched. */
const watchedPerCpu = 2;

async function draftAdapters(
  { submissions, folder, signal, onAdapted }: SubmissionSelftestOptions,
  supervisor: ProcessSupervisor,
): Promise<ReadonlyMap<string, Result<Adapter, string>>> {
  const adapters = new Map<string, Result<Adapter, string>>();
  const waiting = [...submissions];
  const work = async (): Promise<void> => {
    for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
      const { name, folder: submission } = next;
      const own = { name, submission, folder: join(folder, name, 'adapt'), onStep: () => {} };
      const draft = await adaptSubmission({ ...own, supervisor, signal });
      const adapter = draft.ok ? readDraft(name, draft.value.yaml) : draft;
      adapters.set(name, adapter);
      onAdapted(name, adapter.ok ? undefined : adapter.error);
    }
  };
  const workers = availableParallelism() * watchedPerCpu;
  await Promise.all(Array.from({ length: workers }, work));
  return adapters;
}

function readDraft(name: string, yaml: string): Result<Adapter, string> {
  const adapter = parseAdapter(`${name}.yaml`, yaml);
  return adapter.ok ? adapter : failure(adapter.error.map(formatProblem).join('\n'));
}

/** Hundreds of scenarios have a gigabyte of events; those that prove a verdict stay with it. */
function withoutEvents(job: Job): Job {
  return { ...job, run: async (attempt) => ({ ...(await job.run(attempt)), events: [] }) };
}

/** Slow programs and quick ones share the machine, so weights are shares of it. */
function withShare(job: Job, processesMax: number): Job {
  return { ...job, weight: job.weight / processesMax };
}

function resultOf(
  { name, language, defects, rubric }: KnownSubmission,
  reports: readonly ScenarioReport[],
  problem: string | undefined,
): SubmissionResult {
  const { earned, possible, open: openPoints, items } = gradeOf(name, rubric, reports);
  const itemsWith = (verdict: string): string[] =>
    items.filter((one) => one.points > 0 && one.verdict === verdict).map(({ item }) => item);
  const lost = itemsWith('fail');
  const promised = new Set(defects.flatMap(({ loses }) => loses));
  return {
    ...{ name, language, defects, earned, possible, openPoints, reports },
    accused: lost.filter((item) => !promised.has(item)),
    missed: defects
      .filter(({ loses }) => !loses.every((item) => lost.includes(item)))
      .map(({ what }) => what),
    open: itemsWith('unknown'),
    ...(problem !== undefined && { problem }),
  };
}

/** What the grader has to reach. */
export interface Fairness {
  readonly accusations: number;
  readonly defects: number;
  readonly found: number;
  readonly possible: number;
  readonly openPoints: number;
  readonly isFair: boolean;
}

const foundShareMin = 0.95;
const openShareMax = 0.1;

export function fairnessOf(results: readonly SubmissionResult[]): Fairness {
  const sum = (of: (result: SubmissionResult) => number): number =>
    results.reduce((total, result) => total + of(result), 0);
  const defects = sum((result) => result.defects.length);
  const found = defects - sum(({ missed }) => missed.length);
  const accusations = sum(({ accused }) => accused.length);
  const [possible, openPoints] = [sum((one) => one.possible), sum((one) => one.openPoints)];
  const isFair =
    accusations === 0 && found >= foundShareMin * defects && openPoints <= openShareMax * possible;
  return { accusations, defects, found, possible, openPoints, isFair };
}
