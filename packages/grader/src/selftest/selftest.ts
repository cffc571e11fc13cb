/**
 * Grades the reference submission and its variations, and compares the items that each lost with
 * those that it had to lose. This shows that the grader finds every defect and reports no other.
 */

import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { failure, type Result, success } from '@hearsay/common/result';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { z } from 'zod';
import { gradeOf } from '../grade/grade.js';
import type { Rubric, RubricItem } from '../grade/rubric.js';
import { loadRubric } from '../grade/rubric.js';
import { loadAdapter } from '../program/adapters/load-adapter.js';
import { ProcessSupervisor } from '../program/sandbox/process-supervisor.js';
import type { ScenarioReport } from '../run/outcome.js';
import type { NamedScenario } from '../run/scenario/load-scenarios.js';
import { type Job, runSchedule, type ScheduleCallbacks } from '../run/schedule.js';
import { createJobs } from '../run/suite-run.js';
import type { Checked, Problem } from '../yaml/problem.js';
import { readYamlFile } from '../yaml/yaml-file.js';

/** The files and settings of a self-test. */
export interface SelftestOptions {
  /** The reference submission's folder. */
  readonly reference: string;
  readonly rubric: Rubric;
  readonly variations: readonly Variation[];
  readonly folder: string;
  readonly processesMax: number;
  readonly rng: number;
  readonly callbacks: ScheduleCallbacks;
  readonly signal: AbortSignal;
}

/** The result of one variation. */
export interface VariationResult {
  readonly variation: Variation;
  readonly earned: number;
  /** Items that it lost, and items that are undecided. */
  readonly lost: readonly string[];
  readonly open: readonly string[];
  /** Whether it lost exactly the items that it had to lose. */
  readonly isAsPromised: boolean;
  readonly reports: readonly ScenarioReport[];
}

/** Grades them all. */
export async function runSelftest(
  options: SelftestOptions,
): Promise<Result<VariationResult[], string>> {
  const { rubric, variations, folder, signal, rng } = options;
  const supervisor = new ProcessSupervisor();
  try {
    const jobs = new Map<Variation, Job[]>();
    for (const variation of variations) {
      const home = join(folder, variation.name);
      const submission = join(home, 'submission');
      makeVariation(options.reference, variation, submission);
      const adapter = loadAdapter(join(submission, 'adapter.yaml'));
      if (!adapter.ok) return failure(`${variation.name}: its adapter cannot be read`);
      const campaign = {
        submission,
        folder: home,
        rng,
        scenarios: scenariosFor(variation, variation.rubric ?? rubric),
      };
      const prefix = `${variation.name}/`;
      const own = await createJobs(
        { ...campaign, adapter: adapter.value },
        prefix,
        supervisor,
        signal,
      );
      jobs.set(variation, own.map(withoutFacts));
    }
    const all = [...jobs.values()].flat();
    const reports = await runSchedule(all, options.processesMax, options.callbacks, signal);
    return success(
      variations.map((variation) => {
        const own = (jobs.get(variation) ?? []).flatMap(({ id }) => reports.get(id) ?? []);
        return resultOf(variation, variation.rubric ?? rubric, own);
      }),
    );
  } finally {
    await supervisor.close();
  }
}

/**
 * Drops the events of a finished scenario. Hundreds of scenarios have a gigabyte of them, and
 * garbage collection would then pause the lab for up to half a second, which changes when messages
 * arrive.
 */
function withoutFacts(job: Job): Job {
  return { ...job, run: async (attempt) => ({ ...(await job.run(attempt)), events: [] }) };
}

/**
 * Whether an item counts. Advice has no points, and counts only for a mutant that has to cause it.
 */
function isCounted({ item, points }: RubricItem, { loses }: Variation): boolean {
  return points > 0 || loses.includes(item);
}

function scenariosFor(variation: Variation, { items, scenarios }: Rubric): NamedScenario[] {
  const shownBy = items
    .filter((item) => isCounted(item, variation))
    .flatMap((item) => item.shownBy);
  return scenarios.filter(({ id }) => shownBy.some((reference) => dirname(reference) === id));
}

function resultOf(
  variation: Variation,
  rubric: Rubric,
  reports: readonly ScenarioReport[],
): VariationResult {
  const { earned, items } = gradeOf(variation.name, rubric, reports);
  const scored = items.filter((item) => isCounted(item, variation));
  const itemsWith = (verdict: string) =>
    scored.filter((item) => item.verdict === verdict).map(({ item }) => item);
  const [lost, open] = [itemsWith('fail'), itemsWith('unknown')];
  const isAsPromised =
    open.length === 0 &&
    lost.length === variation.loses.length &&
    lost.every((item) => variation.loses.includes(item));
  return { variation, earned, lost, open, isAsPromised, reports };
}

const text = z.string().min(1);

const replacements = z
  .array(z.strictObject({ in: text, find: text, with: z.string() }))
  .min(1)
  .describe('texts that occur exactly once in the reference, with their replacements');

const variationsSchema = z.strictObject({
  mutants: z.array(
    z.strictObject({
      name: text,
      defect: text,
      rubric: text.optional().describe('a file in rubrics/ that it is always graded by'),
      loses: z.array(text).min(1).describe('the items of the rubric that it must lose'),
      replace: replacements,
    }),
  ),
  controls: z.array(z.strictObject({ name: text, difference: text, replace: replacements })),
});

/**
 * Creates the submissions that test the grader: mutants, which have one defect each, and controls,
 * which differ but are correct. Each is a copy of the reference submission with some texts replaced
 * (`reference/mutants.yaml`).
 *
 * One submission of the self-test.
 */
export interface Variation {
  readonly name: string;
  /** The difference, as a sentence. */
  readonly about: string;
  /** Replaces the rubric of the self-test, if only one edition knows the defect. */
  readonly rubric?: Rubric;
  /** The items of the rubric that it must lose: all of these and no others. */
  readonly loses: readonly string[];
  readonly replace: readonly {
    readonly in: string;
    readonly find: string;
    readonly with: string;
  }[];
}

/** Reads the variations; the first is the reference itself. */
export function loadVariations(file: string, usualRubric: Rubric): Checked<Variation[]> {
  const document = readYamlFile(file, variationsSchema);
  if (!document.ok) return document;
  const { value, problemAt } = document.value;
  const mutants: Variation[] = [];
  const problems: Problem[] = [];
  for (const [index, { defect, rubric: name, ...mutant }] of value.mutants.entries()) {
    const own = name === undefined ? undefined : loadRubric(join(projectFolder, 'rubrics', name));
    if (own?.ok === false) return own;
    const known = (own?.value ?? usualRubric).items.map(({ item }) => item);
    for (const item of mutant.loses.filter((one) => !known.includes(one)))
      problems.push(problemAt(['mutants', index, 'loses'], `the rubric has no item "${item}"`));
    mutants.push({ ...mutant, about: defect, ...(own && { rubric: own.value }) });
  }
  if (problems.length > 0) return failure(problems);
  const about = 'the reference submission, as it is';
  return success([
    { name: 'reference', about, loses: [], replace: [] },
    ...value.controls.map(({ difference, ...control }) => ({
      ...control,
      about: difference,
      loses: [],
    })),
    ...mutants,
  ]);
}

/**
 * Creates the variation in a new folder. Throws if a text to replace is not in the file exactly
 * once.
 */
export function makeVariation(reference: string, { name, replace }: Variation, to: string): void {
  cpSync(reference, to, { recursive: true });
  for (const { in: file, find, with: replacement } of replace) {
    const path = join(to, file);
    const before = readFileSync(path, 'utf8');
    if (before.split(find).length !== 2) {
      throw new Error(`${name}: ${file} must hold this text exactly once: ${find}`);
    }
    writeFileSync(
      path,
      before.replace(find, () => replacement),
    );
  }
}
