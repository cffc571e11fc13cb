/**
 * Runs many scenarios against one submission, or against several at once. It builds them if
 * necessary, and ends all processes, also on an interruption.
 */

import { setMaxListeners } from 'node:events';
import { join, resolve } from 'node:path';
import { confined } from '@hearsay/grader/program/confinement/confined';
import { isolated } from '@hearsay/grader/program/sandbox/namespace';
import type { ProcessSupervisor } from '@hearsay/grader/program/sandbox/process-supervisor';
import { mayPing, readProject, runsPing } from '@hearsay/grader/program/submission/project-text';
import { contentHash, removeFolder } from '@hearsay/grader/program/submission/submission-files';
import type { ScenarioReport } from '@hearsay/grader/run/outcome';
import type { Verdict } from '@hearsay/grader/run/verdict';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { classicProgram } from '../adapters/load-adapter.js';
import { laterBuildsFolder, ProgramBuilds } from '../submission/build.js';
import { unbuiltCodeWarnings } from '../submission/compiled-code.js';
import type { ProgramRun } from '../submission/node-folders.js';
import { oldRuntimeWarning } from '../submission/runtime-needs.js';
import { CapacityLimiter, hasLongIntervals, processLimitFor } from './capacity-limiter.js';
import { atOwnIntervals } from './own-intervals.js';
import { recordingFile } from './recording.js';
import { replayRun } from './replay.js';
import { runScenario } from './run-scenario.js';
import type { NamedScenario } from './scenario/load-scenarios.js';
import { estimateScenarioMs } from './scenario-duration.js';
import { outcomesOf } from './scenario-outcomes.js';
import { type Job, runSchedule, type ScheduleCallbacks } from './schedule.js';
import { reasonToSkip } from './system-gaps.js';

/** Each scenario gets a subfolder of `folder`. */
export interface SuiteRun extends Omit<ProgramRun, 'builds' | 'supervisor'> {
  readonly scenarios: readonly NamedScenario[];
  readonly rng: number;
  /**
   * Expectations that cost points, as `scenario/expectation`. A failure of these is repeated
   * with the unchanged program. Undefined: only failures on a busy machine are repeated.
   */
  readonly scored?: ReadonlySet<string>;
  /**
   * Set for each of several suites, and put before the IDs of its jobs. Its reports then keep only
   * the events that are evidence. Hundreds of scenarios have a gigabyte of events, and garbage
   * collection would pause the lab for up to half a second, which changes when messages arrive.
   */
  readonly name?: string;
  /** Whether each run leaves a recording. */
  readonly isRecorded?: boolean;
  /** The folder of an earlier suite. Its recordings replace new runs wherever that is sound. */
  readonly earlier?: string | undefined;
}

export interface ScheduleOptions {
  /** Default: what the machine can handle. */
  readonly processesMax: number | undefined;
  readonly callbacks: ScheduleCallbacks;
  /** Ends all scenarios early. */
  readonly signal: AbortSignal;
}

/** The weight of a job is its share of the machine, in millionths, so that sums are exact. */
const wholeMachine = 1_000_000;

/** Returns the reports of finished scenarios, in their original order. */
export async function runSuite(options: SuiteRun & ScheduleOptions): Promise<ScenarioReport[]> {
  return (await runSuites([options], options)).flat();
}

/** Runs several suites in one schedule, and returns the reports of each. */
export async function runSuites(
  suites: readonly SuiteRun[],
  options: ScheduleOptions,
): Promise<ScenarioReport[][]> {
  const [submission, ...companions] = suites.map((suite) => suite.submission);
  if (submission === undefined) return [];
  const scenarios = suites.flatMap((suite) => suite.scenarios);
  if (scenarios.some(({ scenario }) => scenario.network.classic?.length))
    companions.push(classicProgram().submission);
  const results = suites.map(({ folder }) => folder);
  return confined({ submission, companions, results, signal: options.signal }, (supervisor) =>
    scheduleSuites(suites, options, supervisor),
  );
}

async function scheduleSuites(
  suites: readonly SuiteRun[],
  { processesMax, callbacks, signal }: ScheduleOptions,
  supervisor: ProcessSupervisor,
): Promise<ScenarioReport[][]> {
  const limiter = new CapacityLimiter(() => supervisor.usage, signal);
  const isScored = suites.some(({ scored }) => scored !== undefined);
  const scored = isScored ? new Set(suites.flatMap((one) => [...(one.scored ?? [])])) : undefined;
  try {
    const jobs: Job[][] = [];
    for (const suite of suites) {
      jobs.push(await createJobs(suite, processesMax, supervisor, limiter, signal));
    }
    const reports = await runSchedule(jobs.flat(), wholeMachine, callbacks, signal, scored);
    return jobs.map((own) => own.flatMap(({ id }) => reports.get(id) ?? []));
  } finally {
    await supervisor.close();
    for (const { folder } of suites) await removeFolder(join(folder, laterBuildsFolder));
  }
}

/** Creates a job for each scenario. If the build fails, their reports say so. */
async function createJobs(
  { adapter, submission, scenarios, folder, rng, scored, name, isRecorded, earlier }: SuiteRun,
  processesMax: number | undefined,
  supervisor: ProcessSupervisor,
  limiter: CapacityLimiter,
  signal: AbortSignal,
): Promise<Job[]> {
  // One listener per scenario; Node warns above ten.
  setMaxListeners(0, signal);
  const { build, limits } = adapter;
  const builds =
    build === undefined
      ? undefined
      : new ProgramBuilds(submission, build, limits, folder, supervisor, signal);
  // The unchanged program is built first, to see whether it can be built at all.
  const buildUnchanged = async () => builds?.folderFor([], {});
  await buildUnchanged().catch(() => {}); // Each scenario reports the error.
  // Read once, before anything runs: a large project keeps the lab busy for half a second.
  const files = readProject(submission);
  const known = { mayPing: mayPing(files), oldRuntime: oldRuntimeWarning(files) };
  const isForeign = submission !== resolve(projectFolder);
  // The scenarios report a submission that cannot be read.
  const unbuilt = isForeign
    ? await unbuiltCodeWarnings({ adapter, submission, builds, folder }).catch(() => [])
    : [];
  const isPinging = isForeign && runsPing(files);
  const content = isRecorded ? await contentHash(submission) : '';
  const kept = (report: ScenarioReport): ScenarioReport => ({
    ...report,
    ...(unbuilt.length > 0 && { warnings: [...(report.warnings ?? []), ...unbuilt] }),
    ...(name !== undefined && { events: [] }),
  });
  let isFirstConfirmation = true;
  return scenarios.map(({ id, scenario }): Job => {
    const nodes = scenario.network.seeds + scenario.network.peers;
    const weightOf = (isUnchanged: boolean): number =>
      Math.floor((wholeMachine * nodes) / (processesMax ?? processLimitFor(adapter, isUnchanged)));
    return {
      id: name === undefined ? id : `${name}/${id}`,
      weight: weightOf(false),
      repetitionWeight: weightOf(true),
      lengthMs: estimateScenarioMs(adapter, scenario),
      run: async (attempt) => {
        const runName = id + '-again'.repeat(attempt - 1);
        const runFolder = join(folder, runName);
        const isConfirmation = attempt > 1 && scored !== undefined;
        const named = { id, scenario };
        const played = isConfirmation ? atOwnIntervals(adapter, scenario) : { adapter, scenario };
        try {
          const replayed =
            earlier &&
            (await replayRun(earlier, folder, runName, { ...played, ...known, content }));
          if (replayed) return kept(replayed);
          const skipped = await reasonToSkip(adapter, scenario, isPinging);
          if (skipped) return reportWithoutRun(named, 'unknown', skipped, runFolder);
          if (isConfirmation && isFirstConfirmation) await builds?.forgetFailures();
          isFirstConfirmation &&= !isConfirmation;
          const built = await buildUnchanged();
          if (built?.ok === false)
            return reportWithoutRun(named, 'fail', built.error.fix, runFolder);
          const run = () =>
            isolated('runScenario', runScenario, {
              id,
              ...played,
              recording: isRecorded ? { file: recordingFile(folder, runName), content } : undefined,
              submission,
              ...known,
              builds,
              supervisor,
              signal,
              folder: runFolder,
              rng: rng + attempt,
            });
          const isSlow = hasLongIntervals(adapter, isConfirmation);
          const report = await (isSlow ? limiter.run(nodes, run) : run());
          if (!report.ok) return reportWithoutRun(named, 'unknown', report.error, runFolder);
          return kept(report.value);
        } catch (error) {
          // For example a full disk, which is not the program's fault. Other scenarios may still
          // work.
          const why = `the grader could not continue: ${error}`;
          return { ...reportWithoutRun(named, 'unknown', why, runFolder), wasCutShort: true };
        }
      },
    };
  });
}

/** The report of a scenario that could not start or finish. */
function reportWithoutRun(
  { id, scenario }: NamedScenario,
  verdict: Verdict,
  why: string,
  folder: string,
): ScenarioReport {
  return {
    id,
    title: scenario.title,
    about: scenario.about,
    notes: [why],
    events: [],
    factsLeftOut: 0,
    folder,
    outcomes: outcomesOf(scenario, () => ({ verdict, saw: why, evidence: [] })),
    strain: { lagMs: 0, busy: 0, heldUp: 0 },
    tookMs: 0,
    beganWallMs: Date.now(),
  };
}
