/**
 * Runs random simulations, and shrinks the plan of each that fails to the least that still fails.
 */

import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { pluralize } from '@hearsay/common/pluralize';
import type { Shard } from '@hearsay/runtime/cli/shard';
import { makeFolder } from '@hearsay/runtime/files/make-folder';
import { typedCommand } from '@hearsay/runtime/process/typed-command';
import type { Plan } from '../plans/plan.js';
import { randomMajorityPlan, randomPlans } from '../plans/random-plan.js';
import { shrinkPlan } from '../plans/shrink-plan.js';
import { type Breach, breachLines } from '../properties/properties.js';
import type { RunOutcome } from '../run-outcome.js';
import type { WorkerPool } from '../threads/worker-pool.js';
import { type ExcuseCounts, excuseLines, sumOfCounts } from './excuse-counts.js';

/** Maximum runs to shrink a plan; most need a few dozen. */
const shrinkRunsMax = 300;

/** The folder within the corpus for plans whose defects are not fixed yet. */
export const knownFailuresFolder = 'known-failures';

/** A run that broke a property. */
export interface FailedRun {
  readonly rng: number;
  readonly breach: Breach;
}

export interface FuzzOptions {
  readonly pool: Pick<WorkerPool, 'run'>;
  /** Number of runs at once. */
  readonly threads: number;
  /** Number of runs of all parts together. */
  readonly runsMax: number;
  /** The random seed of the first run. */
  readonly rng: number;
  /** Whether the plans have seeds that decide by majority, some of which lie. */
  readonly isMajority?: boolean;
  /** The kind of plans: closed clusters with `--profile lan`, or checks of messages and gaps. */
  readonly profile?: keyof typeof randomPlans;
  /** The part of the runs to do; by default all. */
  readonly shard?: Shard | undefined;
  /** The folder for the plans of failed runs. */
  readonly corpus: string;
  /** Whether no new run may begin. */
  readonly mustEnd: () => boolean;
  /** Whether the user has stopped the runs, so that their errors mean nothing. */
  readonly signal: AbortSignal;
  /** Called after each run. */
  readonly onRun: (done: number, failed: number) => void;
  readonly print: (lines: readonly string[]) => void;
}

/** The number of finished runs, and those that failed. */
export interface FuzzResult {
  readonly runs: number;
  readonly failures: readonly FailedRun[];
  /** The number of further runs that failed as the corpus expects. */
  readonly knownFailures?: number;
  /** The runs that have needed each excuse. A stored part may lack this. */
  readonly excuses?: ExcuseCounts;
}

/** A run that has broken its thread has told no excuses. */
type Verdict = Pick<RunOutcome, 'breaches'> & Partial<Pick<RunOutcome, 'excuses'>>;

/** Runs the simulations. Plans are saved as soon as they fail, since shrinking can be stopped. */
export async function fuzzPlans(options: FuzzOptions): Promise<FuzzResult> {
  const { pool, corpus, signal, print } = options;
  const { number, count } = options.shard ?? { number: 1, count: 1 };
  const planOf = options.isMajority ? randomMajorityPlan : randomPlans[options.profile ?? 'course'];
  const failures: FailedRun[] = [];
  const excuses = { ...sumOfCounts([]) };
  let [next, done, knownFailures] = [number - 1, 0, 0];

  /** A run that breaks its thread, for example by using all memory, has also failed. */
  const outcomeOf = async (plan: Plan): Promise<Verdict> => {
    try {
      return (await pool.run({ plan })).outcome;
    } catch (error) {
      if (signal.aborted) throw error;
      const found = (error as Error).message;
      return { breaches: [{ property: 'never-throws', atMs: 0, nodes: [], found }] };
    }
  };
  const breachOf = async (plan: Plan) => (await outcomeOf(plan)).breaches[0];

  const fail = async (failure: FailedRun): Promise<void> => {
    const { rng, breach } = failure;
    failures.push(failure);
    savePlan(corpus, failure, planOf(rng));
    const again = `  again: ${commandFor(failure, corpus)}`;
    print([`run ${rng} failed`, ...breachLines(breach), again, '  shrinking the plan …']);
    const plan = await shrinkPlan(planOf(rng), shrinkRunsMax, async (smaller) => {
      return (await breachOf(smaller))?.property === breach.property;
    });
    savePlan(corpus, { rng, breach: (await breachOf(plan)) ?? breach }, plan);
  };

  const work = async (): Promise<void> => {
    while (next < options.runsMax && !options.mustEnd() && !signal.aborted) {
      const rng = (options.rng + next) % 2 ** 31;
      next += count;
      const outcome = await outcomeOf(planOf(rng));
      const [breach] = outcome.breaches;
      for (const name of outcome.excuses ?? []) excuses[name] = (excuses[name] ?? 0) + 1;
      done += 1;
      options.onRun(done, failures.length);
      if (breach === undefined) continue;
      if (isKnown({ rng, breach }, corpus)) knownFailures += 1;
      else await fail({ rng, breach });
    }
  };

  try {
    await Promise.all(Array.from({ length: options.threads }, work));
  } catch (error) {
    if (!signal.aborted) throw error;
  }
  return {
    runs: done,
    failures: sortFailures(failures),
    ...(knownFailures > 0 && { knownFailures }),
    excuses,
  };
}

/** In the order of their random seeds, whichever run ended first. */
export function sortFailures(failures: readonly FailedRun[]): readonly FailedRun[] {
  return failures.toSorted((a, b) => a.rng - b.rng);
}

/** The file of a failed run's plan in the corpus. */
export function planFileOf({ rng, breach }: FailedRun): string {
  return `${breach.property}-${rng}.yaml`;
}

/** Reads the name of a known failure, in which `+` joins the properties that the plan breaks. */
export function readPlanFileName(name: string): { properties: string[]; rng: number } {
  const [, properties = '', rng] = /^(.+)-(\d+)\.yaml$/.exec(name) ?? [];
  return { properties: properties.split('+'), rng: Number(rng) };
}

function isKnown({ rng, breach }: FailedRun, corpus: string): boolean {
  const folder = join(corpus, knownFailuresFolder);
  const known = existsSync(folder) ? readdirSync(folder).map(readPlanFileName) : [];
  return known.some((one) => one.rng === rng && one.properties.includes(breach.property));
}

/** The result as `--json` prints it, and as a table of excuses and a line for the terminal. */
export function fuzzSummary(
  { runs, failures, knownFailures, excuses = {} }: FuzzResult,
  { rng, tookMs, corpus }: { rng: number; tookMs: number; corpus: string },
): { readonly table: readonly string[]; readonly line: string; readonly json: object } {
  const failed = failures.length === 0 ? 'none failed' : `${failures.length} failed`;
  const seconds = (tookMs / 1_000).toFixed(0);
  const known = knownFailures ? `, apart from ${pluralize(knownFailures, 'known failure')}` : '';
  return {
    table: excuseLines(excuses, runs),
    line: `${pluralize(runs, 'run')} from ${rng} on in ${seconds} s: ${failed}${known}`,
    json: {
      runs,
      tookMs,
      failures: failures.map((one) => ({ ...one, again: commandFor(one, corpus) })),
      ...(knownFailures && { knownFailures }),
      excuses,
    },
  };
}

/** The command that repeats a run. Its plan file is replaced while the plan shrinks. */
function commandFor(failure: FailedRun, corpus: string): string {
  const file = relative('', join(corpus, planFileOf(failure)));
  return `${typedCommand('lab sim')} ${file} --trace story`;
}

/** Writes a plan and its breach into the corpus. */
function savePlan(corpus: string, failure: FailedRun, plan: Plan): void {
  makeFolder(corpus);
  const found = breachLines(failure.breach).map(
    (text) => `# ${text.replace(/\s+/g, ' ').trim()}\n`,
  );
  const text = `${found.join('')}${JSON.stringify(plan, undefined, 2)}\n`;
  writeFileSync(join(corpus, planFileOf(failure)), text);
}
