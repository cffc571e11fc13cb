/**
 * Runs scenarios in parallel, as many as the machine can handle, and repeats some of them alone.
 * For a grade, a failure that costs points counts only if a second run confirms it. Without a
 * rubric, only failures that the load of the machine may have caused are repeated. If a failure is
 * still uncertain after that, its verdict is `unknown`.
 */
import type { Check } from '../judge/check.js';
import { checks } from '../judge/check-registry.js';
import { type HostLoad, isOverloaded, mayHaveDelayedPrograms } from './host-load.js';
import type { Outcome, ScenarioReport } from './outcome.js';

export interface Job {
  /** Unique. */
  readonly id: string;
  /** What it takes of the machine, such as a number of processes. */
  readonly weight: number;
  /**
   * Never rejects; errors are part of the report.
   *
   * @param attempt 1 for the first time.
   */
  run(attempt: number): Promise<ScenarioReport>;
}

export interface ScheduleCallbacks {
  /** Called with the final report. `onRetry` is called if the scenario will be repeated. */
  onFinish?(report: ScenarioReport, job: Job): void;
  /** @param doubts expectations that cost points if they fail again; empty if none are scored. */
  onRetry?(report: ScenarioReport, job: Job, doubts: readonly string[]): void;
  /** A repetition begins. @param left number of repetitions that are planned after it. */
  onRepeat?(job: Job, doubts: readonly string[], left: number): void;
}

/** A scenario that will be repeated. */
interface Repetition {
  readonly job: Job;
  readonly runs: readonly ScenarioReport[];
  readonly doubts: readonly string[];
  /** The final report if there is no repetition, because the lab was interrupted. */
  readonly unrepeated: ScenarioReport;
}

/**
 * Returns the reports by job ID.
 *
 * @param weightMax how much may run at a time; a heavier job runs alone.
 * @param scored expectations that cost points, as `scenario/expectation`; a failure of these only
 * counts if it is confirmed. Undefined: only failures on a busy machine are repeated.
 */
export async function runSchedule(
  jobs: readonly Job[],
  weightMax: number,
  callbacks: ScheduleCallbacks,
  signal: AbortSignal,
  scored?: ReadonlySet<string>,
): Promise<ReadonlyMap<string, ScenarioReport>> {
  const reports = new Map<string, ScenarioReport>();
  const repetitions: Repetition[] = [];
  const waiting = [...jobs].sort((a, b) => b.weight - a.weight);
  const running = new Set<Promise<void>>();
  let weight = 0;
  // A single job has had the machine to itself, so repeating it would not help.
  const wasBusy = jobs.length > 1 ? mayHaveDelayedPrograms : isOverloaded;

  const finish = (job: Job, report: ScenarioReport): void => {
    reports.set(job.id, report);
    callbacks.onFinish?.(report, job);
  };
  const run = async (job: Job, earlier: readonly ScenarioReport[] = []): Promise<void> => {
    const report = await job.run(earlier.length + 1);
    const isFirst = earlier.length === 0;
    // Without another run, an uncertain failure stays uncertain.
    const judged = withUncertainFailures(report, isFirst ? wasBusy : isOverloaded);
    const last = isFirst ? report : judged;
    const doubts = scored === undefined ? [] : doubtsIn(earlier, last, scored);
    const isDoubtful = scored === undefined ? isFirst && judged !== report : doubts.length > 0;
    const isCombined = scored !== undefined && (isDoubtful || !isFirst);
    const final = isCombined ? combineRuns(earlier, last) : judged;
    if (isDoubtful && !signal.aborted) {
      // The events of many scenarios would fill the memory.
      const kept = startFailureOf(last) === undefined ? { ...last, events: [] } : last;
      const unrepeated = { ...final, events: kept.events };
      repetitions.push({ job, runs: [...earlier, kept], doubts, unrepeated });
      callbacks.onRetry?.(report, job, doubts);
    } else finish(job, final);
  };

  while ((waiting.length > 0 || running.size > 0) && !signal.aborted) {
    const next = waiting.findIndex((job) => running.size === 0 || weight + job.weight <= weightMax);
    const [job] = next < 0 ? [] : waiting.splice(next, 1);
    if (job === undefined) {
      await Promise.race(running);
      continue;
    }
    weight += job.weight;
    const done: Promise<void> = run(job).finally(() => {
      weight -= job.weight;
      running.delete(done);
    });
    running.add(done);
  }
  await Promise.all(running);
  const confirmedStartFailures = new Set<string>();
  // A repetition may add another one.
  for (const [index, { job, runs, doubts, unrepeated }] of repetitions.entries()) {
    if (signal.aborted) {
      finish(job, unrepeated);
      continue;
    }
    const [first] = runs;
    const startFailure = scored && first && startFailureOf(first);
    if (startFailure !== undefined && confirmedStartFailures.has(startFailure)) {
      finish(job, first as ScenarioReport);
      continue;
    }
    callbacks.onRepeat?.(job, doubts, repetitions.length - index - 1);
    await run(job, runs);
    const again = reports.get(job.id);
    if (startFailure !== undefined && again !== undefined && startFailureOf(again) !== undefined) {
      confirmedStartFailures.add(startFailure);
    }
  }
  return reports;
}

function dependsOnTiming({ verdict, check, isUnseen = false }: Outcome): boolean {
  const { isLoadIndependent = false }: Check = checks[check];
  return verdict === 'fail' && (isUnseen || !isLoadIndependent);
}

/**
 * Changes failures that the load may have caused to `unknown`; otherwise returns the same report.
 */
function withUncertainFailures(
  report: ScenarioReport,
  wasBusy: (strain: HostLoad) => boolean,
): ScenarioReport {
  if (!wasBusy(report.strain) || !report.outcomes.some(dependsOnTiming)) return report;
  const { lagMs, busy } = report.strain;
  const waiting = Math.round(busy);
  const line = `${waiting} ${waiting === 1 ? 'process' : 'processes'} per processor`;
  const explanation = `the machine was too busy to tell (${line}, the lab up to ${lagMs} ms late)`;
  const outcomes = report.outcomes.map(
    (outcome): Outcome =>
      dependsOnTiming(outcome)
        ? { ...outcome, verdict: 'unknown', saw: `${outcome.saw}; ${explanation}` }
        : outcome,
  );
  return { ...report, outcomes };
}

/** The third run decides if one of the first two ended early. */
const runsMax = 3;

/**
 * The expectations that another run has to decide.
 *
 * @param scored expectations that cost points, as `scenario/expectation`.
 */
export function doubtsIn(
  earlier: readonly ScenarioReport[],
  last: ScenarioReport,
  scored: ReadonlySet<string>,
): string[] {
  const runs = [...earlier, last];
  if (runs.length === runsMax) return [];
  return last.outcomes.flatMap(({ name }, index) => {
    const verdicts = verdictsOf(runs, index);
    const hasFailed = verdicts.includes('fail');
    const isSettled =
      verdicts.includes('pass') || isConfirmed(runs, index) || (runs.length > 1 && !hasFailed);
    const isOpen = verdicts.at(-1) === 'fail' || last.wasCutShort === true;
    return scored.has(`${last.id}/${name}`) && !isSettled && isOpen ? name : [];
  });
}

/**
 * Why a program did not start, without what differs between scenarios; undefined if it did. All
 * scenarios with the same reason need only one repetition.
 */
function startFailureOf({ outcomes, notes, folder }: ScenarioReport): string | undefined {
  const [first] = outcomes;
  const hasStarted = outcomes.some(
    ({ verdict, saw }) => verdict !== 'fail' || !notes.includes(saw),
  );
  if (first === undefined || hasStarted) return undefined;
  return first.saw
    .replaceAll(folder, '')
    .replace(/; the same happened to [^;]*/g, '')
    .replace(/\d+/g, '');
}

/** The last report, with the verdicts of all runs and a note on each unconfirmed failure. */
export function combineRuns(
  earlier: readonly ScenarioReport[],
  last: ScenarioReport,
): ScenarioReport {
  const runs = [...earlier, last];
  const outcomes = last.outcomes.map((outcome, index) => combinedOutcome(runs, outcome, index));
  const notes = outcomes.flatMap(({ name, verdict }, index) => {
    const place = verdictsOf(runs, index).indexOf('fail');
    const saw = runs[place]?.outcomes[index]?.saw;
    if (verdict === 'fail' || saw === undefined) return [];
    return `\`${name}\` costs no points: ${unconfirmedText(saw, place, runs.length)}`;
  });
  return { ...last, outcomes, notes: [...last.notes, ...notes] };
}

function unconfirmedText(saw: string, place: number, runCount: number): string {
  if (runCount === 1) return `${saw}; the lab was stopped before it could confirm this`;
  return place === 0
    ? `the first run saw "${saw}", but this was not confirmed when the scenario was repeated ` +
        "alone, at the program's own intervals"
    : `a repetition saw "${saw}", but the first run did not`;
}

function combinedOutcome(runs: readonly ScenarioReport[], last: Outcome, index: number): Outcome {
  if (last.verdict === 'pass') return last;
  const passed = runs.map((run) => run.outcomes[index]).find((one) => one?.verdict === 'pass');
  // Its evidence is in the folder of another run.
  if (passed !== undefined) return { ...passed, evidence: [] };
  return isConfirmed(runs, index) ? last : { ...last, verdict: 'unknown' };
}

/** Whether two runs saw the same kind of failure: something wrong, or that nothing was done. */
function isConfirmed(runs: readonly ScenarioReport[], index: number): boolean {
  const failures = runs.flatMap(({ outcomes }) =>
    outcomes[index]?.verdict === 'fail' ? (outcomes[index].isOmission ?? false) : [],
  );
  return failures.length > new Set(failures).size;
}

function verdictsOf(
  runs: readonly ScenarioReport[],
  index: number,
): (Outcome['verdict'] | undefined)[] {
  return runs.map(({ outcomes }) => outcomes[index]?.verdict);
}
