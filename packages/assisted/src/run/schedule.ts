/**
 * Runs scenarios in parallel, as many as the machine can handle, and repeats some of them. For a
 * grade, a failure that costs points counts only if a second run confirms it. Without a rubric,
 * only failures that the load of the machine may have caused are repeated. A repetition starts as
 * soon as there is room; it has the machine to itself only if other runs have disturbed the last
 * one. If a failure is still uncertain after that, its verdict is `unknown`.
 */

import { isOverloaded, mayHaveDelayedPrograms } from '@hearsay/grader/run/host-load';
import { isSkipped, noBlame, type Outcome, type ScenarioReport } from '@hearsay/grader/run/outcome';
import type { Check } from '../judge/check.js';
import { checks, isCheckName } from '../judge/check-registry.js';

export interface Job {
  /** Unique. */
  readonly id: string;
  /** What it takes of the machine, such as a number of processes. */
  readonly weight: number;
  /** The weight of a repetition, if it is another. */
  readonly repetitionWeight?: number;
  /** How long it is expected to take. Long jobs start first, so that none is left at the end. */
  readonly lengthMs?: number;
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

/** A run that is waiting or running. */
interface Turn {
  readonly job: Job;
  readonly weight: number;
  /** The earlier runs of its job. */
  readonly runs: readonly ScenarioReport[];
  readonly doubts: readonly string[];
  /** See {@link startFailureOf}. */
  readonly startFailure?: string | undefined;
  /** The final report if this repetition does not take place, because the lab was interrupted. */
  readonly unrepeated?: ScenarioReport;
}

/** The weight of a run that needs the machine to itself. */
const alone = Number.POSITIVE_INFINITY;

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
  const workOf = ({ weight, lengthMs = 1 }: Job): number => weight * lengthMs;
  const waiting = jobs
    .toSorted((a, b) => workOf(b) - workOf(a))
    .map((job): Turn => ({ job, weight: job.weight, runs: [], doubts: [] }));
  const running = new Map<Turn, Promise<void>>();
  const confirmedStartFailures = new Set<string | undefined>();
  // A single job has had the machine to itself, so repeating it would rarely help.
  const wasBusy = jobs.length > 1 ? mayHaveDelayedPrograms : isOverloaded;

  const finish = (job: Job, report: ScenarioReport): void => {
    reports.set(job.id, report);
    callbacks.onFinish?.(report, job);
  };
  const run = async ({ job, weight, runs, doubts: oldDoubts, startFailure }: Turn) => {
    const [first] = runs;
    if (first && confirmedStartFailures.has(startFailure)) return finish(job, first);
    const left = waiting.filter((turn) => turn.runs.length > 0).length;
    if (first) callbacks.onRepeat?.(job, oldDoubts, left);
    const report = await job.run(runs.length + 1);
    if (startFailure && startFailureOf(report)) confirmedStartFailures.add(startFailure);
    // Without another run, an uncertain failure stays uncertain.
    const judged = withUncertainFailures(report);
    const last = first ? judged : report;
    // A repetition that the load has spoiled is worth another, which runs alone.
    const isSpoiled = first !== undefined && weight !== alone && wasDisturbed(report);
    const doubts = scored ? doubtsIn(runs, last, scored, isSpoiled) : [];
    const isDoubtful = scored
      ? doubts.length > 0
      : !first && wasBusy(report.strain) && report.outcomes.some(mayChange);
    const final = scored && (isDoubtful || first) ? combineRuns(runs, last) : judged;
    if (!isDoubtful || signal.aborted) return finish(job, final);
    const failedStart = scored && !first ? startFailureOf(last) : undefined;
    // The events of many scenarios would fill the memory.
    const kept = failedStart === undefined ? { ...last, events: [] } : last;
    const turn: Turn = {
      job,
      doubts,
      weight: !scored || isSpoiled ? alone : (job.repetitionWeight ?? job.weight),
      runs: [...runs, kept],
      startFailure: failedStart,
      unrepeated: { ...final, events: kept.events },
    };
    if (turn.weight === alone) waiting.push(turn);
    else waiting.unshift(turn);
    callbacks.onRetry?.(report, job, doubts);
  };
  const hasRoomFor = ({ weight, startFailure }: Turn): boolean => {
    const others = [...running.keys()];
    if (startFailure && others.some((turn) => turn.startFailure === startFailure)) return false;
    return (
      others.length === 0 || others.reduce((sum, one) => sum + one.weight, weight) <= weightMax
    );
  };

  while ((waiting.length > 0 || running.size > 0) && !signal.aborted) {
    const next = waiting.findIndex(hasRoomFor);
    const [turn] = next < 0 ? [] : waiting.splice(next, 1);
    if (turn === undefined) {
      await Promise.race(running.values());
      continue;
    }
    const done = run(turn).finally(() => running.delete(turn));
    running.set(turn, done);
  }
  await Promise.all(running.values());
  for (const { job, unrepeated } of waiting) if (unrepeated) finish(job, unrepeated);
  return reports;
}

/** Whether other runs may have taken the processors, the memory or a port that this one needed. */
function wasDisturbed({ strain, wasCutShort = false, notes, protection }: ScenarioReport): boolean {
  const isFault = (note: string): boolean =>
    note.startsWith(noBlame) && !(protection === 'namespace' && note.includes('port was in use'));
  return isOverloaded(strain) || (wasCutShort && notes.some(isFault));
}

function dependsOnTiming({ verdict, check, isUnseen, isLoadIndependent }: Outcome): boolean {
  const ofCheck: Partial<Check> = isCheckName(check) ? checks[check] : {};
  return verdict === 'fail' && (isUnseen || !(isLoadIndependent || ofCheck.isLoadIndependent));
}

/** Whether a run on an idle machine may have another result. */
function mayChange(outcome: Outcome): boolean {
  if (isSkipped(outcome)) return false;
  return dependsOnTiming(outcome) || (outcome.verdict === 'unknown' && !outcome.isNotApplicable);
}

export const tooBusy = 'the machine was too busy to tell';

/** Changes failures that the load may have caused to `unknown`. */
function withUncertainFailures(report: ScenarioReport): ScenarioReport {
  if (!isOverloaded(report.strain)) return report;
  const { lagMs, delayMs = 0 } = report.strain;
  const explanation = `${tooBusy} (it delayed the run by up to ${Math.max(lagMs, delayMs)} ms)`;
  const outcomes = report.outcomes.map(
    (outcome): Outcome =>
      dependsOnTiming(outcome)
        ? { ...outcome, verdict: 'unknown', saw: `${outcome.saw}; ${explanation}` }
        : outcome,
  );
  return { ...report, outcomes };
}

/** The third run decides if one of the first two ended early or was disturbed. */
const runsMax = 3;

/**
 * The expectations that another run has to decide.
 *
 * @param scored expectations that cost points, as `scenario/expectation`.
 * @param isSpoiled whether other runs have disturbed the last one.
 */
export function doubtsIn(
  earlier: readonly ScenarioReport[],
  last: ScenarioReport,
  scored: ReadonlySet<string>,
  isSpoiled = false,
): string[] {
  const runs = [...earlier, last];
  if (runs.length === runsMax) return [];
  return last.outcomes.flatMap(({ name, saw }, index) => {
    const verdicts = runs.map(({ outcomes }) => outcomes[index]?.verdict);
    const isHopeless = runs.length > 1 && !verdicts.includes('fail') && !isSpoiled;
    const isSettled = verdicts.includes('pass') || isConfirmed(runs, index) || isHopeless;
    const isOpen =
      verdicts.at(-1) === 'fail' || last.wasCutShort || (isSpoiled && saw.includes(tooBusy));
    return scored.has(`${last.id}/${name}`) && !isSettled && isOpen ? name : [];
  });
}

/**
 * Why a program did not start, without what differs between scenarios; undefined if it did. All
 * scenarios with the same reason need only one repetition.
 */
function startFailureOf({ outcomes, notes, folder }: ScenarioReport): string | undefined {
  const [first] = outcomes;
  const isUnstarted = ({ verdict, saw }: Outcome) => verdict === 'fail' && notes.includes(saw);
  if (first === undefined || !outcomes.every(isUnstarted)) return undefined;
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
    const all = runs.flatMap((run) => run.outcomes[index] ?? []);
    if (verdict === 'fail' || all.every((one) => one.verdict !== 'fail')) return [];
    return `\`${name}\` costs no points: ${unconfirmedText(all)}`;
  });
  return { ...last, outcomes, notes: [...last.notes, ...notes] };
}

/** Says what each run saw. */
function unconfirmedText(all: readonly Outcome[]): string {
  if (all.length === 1)
    return `${all[0]?.saw}; the grader was stopped before it could confirm this`;
  const names = ['the first run', "a repetition at the program's own intervals", 'a third run'];
  const textOf = ({ verdict, saw }: Outcome): string =>
    ({ pass: 'passed', fail: `saw "${saw}"`, unknown: `could not decide: "${saw}"` })[verdict];
  return all.map((outcome, place) => `${names[place]} ${textOf(outcome)}`).join('; ');
}

function combinedOutcome(runs: readonly ScenarioReport[], last: Outcome, index: number): Outcome {
  if (last.verdict === 'pass') return last;
  const lastWith = (verdict: Outcome['verdict']) =>
    runs.map((run) => run.outcomes[index]).findLast((one) => one?.verdict === verdict);
  const passed = lastWith('pass');
  // Its evidence is in the folder of another run.
  if (passed !== undefined) return { ...passed, evidence: [] };
  return (isConfirmed(runs, index) && lastWith('fail')) || { ...last, verdict: 'unknown' };
}

/** Whether two runs saw the same kind of failure: something wrong, or that nothing was done. */
function isConfirmed(runs: readonly ScenarioReport[], index: number): boolean {
  const failures = runs.flatMap(({ outcomes }) =>
    outcomes[index]?.verdict === 'fail' ? (outcomes[index].isOmission ?? false) : [],
  );
  return failures.length > new Set(failures).size;
}
