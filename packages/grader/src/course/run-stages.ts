/**
 * Runs stages against a submission. Each becomes a report with one outcome, as a scenario does, so
 * that grades, pages and class tools need no second format. A stage passes or fails. If the tester
 * itself cannot work, there is an error and no report.
 */

import { setMaxListeners } from 'node:events';
import { mkdir, realpath } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as elapsed } from 'node:timers/promises';
import type { NodeRole } from '@hearsay/common/address';
import { escapeControlCharacters } from '@hearsay/common/control-characters';
import { system } from '@hearsay/runtime/system/system';
import type { Edition, Stage } from '../grade/course-file.js';
import { isMachineFault, MachineFault } from '../program/sandbox/machine-fault.js';
import { hasProcessTable } from '../program/sandbox/process-table.js';
import { removeFolder } from '../program/submission/submission-files.js';
import { temporaryFolder } from '../program/submission/temporary-folder.js';
import type { Outcome, ScenarioReport } from '../run/outcome.js';
import { formatProblem } from '../yaml/problem.js';
import { type BuildOptions, type BuiltProgram, BuiltPrograms } from './built-programs.js';
import { hearsayWarnings } from './copies.js';
import { loadProgramFile } from './program-file.js';
import { SilentStarts } from './silent-starts.js';
import { StartFailure } from './start-command.js';
import { Tester } from './tester/tester.js';
import { type Entry, excerpt, StageFailure, summary } from './tester/transcript.js';

export interface StagesRun extends BuildOptions {
  readonly edition: Edition;
  readonly stages: readonly Stage[];
  /** Each stage gets a subfolder for the logs. */
  readonly folder: string;
  readonly rng: number;
  readonly stopsAtFailure?: boolean;
  /** It is called in the order of the stages. */
  readonly onFinish: (report: ScenarioReport) => void;
}

type Playing = StagesRun & { readonly starts: SilentStarts };

/** A stage mostly waits, so several run at once if the clock can see how they delay each other. */
const laneCount = hasProcessTable ? 4 : 1;
/** It takes as long as all others together, so it gets a lane of its own if all have to run. */
const longestStage = 'whole-network';
/** How much longer the short intervals are when a delay may have caused a failure. */
const repetitionSlackMs = 600;
const stageMinutesMax = 10;

/** Returns the reports of the stages that have finished. Throws if the tester cannot run. */
export async function runStages(run: StagesRun): Promise<ScenarioReport[]> {
  const { stages } = run;
  const submission = await realpath(run.submission);
  const file = loadProgramFile(submission);
  if (!file.ok) throw new Error(file.error.map(formatProblem).join('\n'));
  const ending = new AbortController();
  const signal = AbortSignal.any([run.signal, ending.signal]);
  setMaxListeners(0, signal);
  await using workFolder = await temporaryFolder('hearsay-course-');
  const programs = new BuiltPrograms(file.value, workFolder.path, { ...run, submission, signal });
  const starts = new SilentStarts(signal);
  const waiting = [...stages];
  const started = new Map<Stage, Promise<ScenarioReport>>();
  const start = (index = 0): void => {
    const [stage] = signal.aborted ? [] : waiting.splice(index, 1);
    if (stage === undefined) return;
    const report = runStage(stage, { ...run, signal, starts }, programs);
    started.set(stage, report);
    // The loop below throws the error.
    report.then(
      () => start(),
      () => {},
    );
  };
  for (let lane = 0; lane < laneCount; lane += 1) start();
  const longest = waiting.findIndex(({ id }) => id === longestStage);
  if (longest >= 0 && laneCount > 1 && !run.stopsAtFailure) start(longest);
  const reports: ScenarioReport[] = [];
  try {
    for (const stage of stages) {
      // The end of an earlier stage has started this one, unless the run was interrupted.
      const report = await started.get(stage);
      if (report === undefined) break;
      reports.push(report);
      run.onFinish(report);
      if (run.stopsAtFailure && !hasPassed(report)) break;
    }
  } catch (error) {
    if (!run.signal.aborted) throw error;
  } finally {
    ending.abort();
    await Promise.allSettled(started.values());
    await programs.close();
  }
  const startProblems = starts.problems;
  if (startProblems.length > 0 && programs.failedDownload) throw programs.failedDownload;
  return reports.map((report, index) => (index === 0 ? { ...report, startProblems } : report));
}

export function hasPassed({ outcomes }: ScenarioReport): boolean {
  return outcomes.every(({ verdict }) => verdict === 'pass');
}

async function runStage(
  stage: Stage,
  run: Playing,
  programs: BuiltPrograms,
): Promise<ScenarioReport> {
  const { id, number, title, about, points, isHidden } = stage;
  const beganWallMs = Date.now();
  const folder = join(run.folder, id);
  let { tester, finding, mayBeDelay } = await playStage(stage, run, programs, 0);
  // A reply that the machine has delayed is a real miss, which the program must count.
  if (mayBeDelay && (tester.isCloseCall || tester.clock.delayMs > tester.shortestMs / 2)) {
    ({ tester, finding, mayBeDelay } = await playStage(stage, run, programs, repetitionSlackMs));
    if (mayBeDelay && tester.clock.lagMs > tester.shortestMs)
      throw new MachineFault('the machine was too busy: end other programs, and try again', [
        `the grader was delayed in stage ${number}`,
      ]);
  }
  const outcome: Outcome = {
    name: 'passes',
    check: 'stage',
    rule: undefined,
    points,
    expected: `${title}.`,
    verdict: finding === undefined ? 'pass' : 'fail',
    saw: `stage ${number} passes with --rng ${run.rng}`,
    evidence: [],
    ...finding,
  };
  const repetition = `hearsay course test --stage ${id} --rng ${run.rng} repeats this stage.`;
  const limited = system.hasUnixTools ? 'limits' : 'none';
  return {
    id,
    title,
    about,
    outcomes: [outcome],
    notes: [isHidden ? `This hidden stage ran with --rng ${run.rng}.` : repetition],
    warnings: hearsayWarnings(
      programs.sources,
      tester.programs.flatMap(({ screen }) => screen),
      tester.entries,
    ).concat(run.supervisor.confinement?.warnings ?? [], ...programs.warnings),
    events: [...tester.events],
    factsLeftOut: 0,
    rng: run.rng,
    protection: run.supervisor.runOutside ? 'namespace' : limited,
    strain: { lagMs: 0, busy: 0, heldUp: 0 },
    tookMs: Date.now() - beganWallMs,
    beganWallMs,
    folder,
  };
}

async function playStage(stage: Stage, run: Playing, programs: BuiltPrograms, slackMs: number) {
  const play = await loadStage(stage);
  const logsFolder = join(run.folder, stage.id);
  await removeFolder(logsFolder);
  await mkdir(logsFolder, { recursive: true });
  const copies: Partial<Record<NodeRole, BuiltProgram>> = {};
  const programOf = async (role: NodeRole) => {
    run.starts.check(role);
    copies[role] ??= await programs.copy(role, `${stage.id}-${slackMs}`).catch((error: unknown) => {
      if (error instanceof StartFailure) run.starts.noteUnbuilt(role, error);
      throw error;
    });
    return copies[role];
  };
  // A stage gets the same values alone as among the others.
  const rng = [...stage.id].reduce((sum, one) => Math.imul(sum, 31) + one.charCodeAt(0), run.rng);
  const tester = new Tester({ ...run, rng: rng | 0, slackMs, logsFolder, programOf });
  let failure: unknown;
  try {
    await Promise.race([play(tester), overdue(run.signal)]);
    if (tester.waitCount > 0) throw new Error('one of its steps lacks `await`');
    await tester.idle();
  } catch (error) {
    failure = error ?? 'it threw no error object';
  }
  failure = await run.starts.explain(failure, tester);
  const entries = await tester.close();
  for (const { folder } of Object.values(copies)) await removeFolder(folder);
  return {
    tester,
    mayBeDelay: failure instanceof StageFailure && !failure.isCertain,
    finding: failure === undefined ? undefined : findingOf(failure, entries, stage),
  };
}

/** Gives up on a stage that is stuck. Any other stage ends by itself soon after the run does. */
async function overdue(signal: AbortSignal): Promise<never> {
  await elapsed(stageMinutesMax * 60_000, undefined, { signal }).catch(() =>
    elapsed(3_000, undefined, { ref: false }),
  );
  throw new Error(`it has not ended after ${stageMinutesMax} minutes`);
}

/** Throws if the code is no stage. */
export async function loadStage({ id, code }: Stage): Promise<(tester: Tester) => Promise<void>> {
  const url = `data:text/javascript,${encodeURIComponent(code)}`;
  const fix = 'it must export a default function, and import no other file';
  const loaded = await import(url).catch((error: Error) => {
    const reason = error.message.replace(url, 'its file');
    throw new Error(`the stage \`${id}\` cannot be loaded (${reason}): ${fix}`);
  });
  if (typeof loaded.default === 'function') return loaded.default;
  throw new Error(`the stage \`${id}\` cannot be loaded: ${fix}`);
}

function findingOf(
  failure: unknown,
  entries: readonly Entry[],
  { id, isHidden }: Stage,
): Partial<Outcome> {
  if (failure instanceof StageFailure) {
    const { rule, hint } = failure.demand;
    return { saw: summary(entries, failure), rule, hint, conversation: excerpt(entries, failure) };
  }
  if (failure instanceof StartFailure) {
    const conversation = [...failure.printed, `← ${failure.message}`].map(escapeControlCharacters);
    return { saw: failure.message, hint: failure.hint, conversation };
  }
  // An error that names a hidden stage is kept from the student.
  if (isMachineFault(failure) && !isHidden) throw failure;
  throw new Error(`the stage \`${id}\` cannot run: ${(failure as Error).message ?? failure}`);
}
