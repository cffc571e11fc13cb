/**
 * Judges a scenario again from its recording, without running anything. That is sound only if the
 * same run could have happened with today's adapter, and if the lab waited long enough in it.
 */

import { existsSync } from 'node:fs';
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { attempt, failure, type Result, success } from '@hearsay/common/result';
import { roleOf } from '@hearsay/grader/history/run-event';
import type { RunHistory } from '@hearsay/grader/history/run-history';
import type { ScenarioReport } from '@hearsay/grader/run/outcome';
import type { CheckResult } from '@hearsay/grader/run/verdict';
import type { Adapter } from '../adapters/adapter.js';
import type { MessageKind } from '../adapters/dialect.js';
import { knownLogEvents, LogReader } from '../adapters/log-reader.js';
import { MessageCodec } from '../adapters/message-codec.js';
import { MessageSplitter } from '../adapters/message-splitter.js';
import type { Check } from '../judge/check.js';
import { checks } from '../judge/check-registry.js';
import { EventRecorder } from './event-recorder.js';
import { labName } from './guests/guest-nodes.js';
import { NodeDirectory } from './proxy/node-directory.js';
import { loadRecording, type Recording, recordingFile } from './recording.js';
import { eventsForReport, withoutBlame } from './run-scenario.js';
import { outcomesOf } from './scenario-outcomes.js';
import { continuedWithout, type Wait } from './step-runner.js';

/** A replay asks its checks less often than a run, since nothing waits for their answer. */
const pollIntervalMs = 500;

export interface ReplayOptions extends Pick<Recording, 'content' | 'adapter' | 'scenario'> {
  /** The folder that the report names for the logs. */
  readonly folder: string;
  /** See {@link RunHistory}. */
  readonly oldRuntime?: string | undefined;
}

/**
 * Takes a run over from the folder of an earlier suite into a new one, with its logs and its
 * recording. Returns undefined if the scenario has to run again.
 */
export async function replayRun(
  earlier: string,
  suiteFolder: string,
  run: string,
  options: Omit<ReplayOptions, 'folder'>,
): Promise<ScenarioReport | undefined> {
  const folder = join(suiteFolder, run);
  const recording = await loadRecording(recordingFile(earlier, run));
  // A recording that was edited by hand may lack anything.
  const replayed = recording && attempt(() => replayScenario(recording, { ...options, folder }));
  if (!replayed?.ok) return undefined;
  await cp(recordingFile(earlier, run), recordingFile(suiteFolder, run));
  if (existsSync(join(earlier, run))) await cp(join(earlier, run), folder, { recursive: true });
  return replayed.value;
}

/** The error says why the scenario has to run again. */
export function replayScenario(
  recording: Recording,
  options: ReplayOptions,
): Result<ScenarioReport, string> {
  const change = changeSince(recording, options);
  if (change !== undefined) return failure(change);
  const { report, shortfalls } = judgeAgain(recording, options);
  return shortfalls[0] === undefined ? success(report) : failure(shortfalls[0]);
}

/** A change that would have led to another run. */
function changeSince(recording: Recording, now: ReplayOptions): string | undefined {
  const differs = (partOf: (run: Pick<Recording, 'adapter' | 'scenario'>) => unknown) =>
    !isDeepStrictEqual(asStored(partOf(recording)), asStored(partOf(now)));
  if (recording.content !== now.content) return 'the submission has changed';
  if (recording.history.oldRuntime !== now.oldRuntime) return 'the runtime has changed';
  if (differs(({ scenario }) => ({ ...scenario, title: '', about: '' })))
    return 'the scenario has changed';
  if (differs(({ adapter }) => startKeysOf(adapter))) return 'the program starts differently';
  if (differs(({ adapter }) => usedInRun(adapter, recording)))
    return 'the grader speaks differently';
  const unseen = recording.report.outcomes.find(({ isUnseen }) => isUnseen);
  // The machine may have lacked a module or a compiler that it has now.
  if (unseen?.verdict === 'fail') return 'the program did not start';
  return unseen && differs(({ adapter }) => adapter) ? 'the run ended early' : undefined;
}

/** JSON leaves out the keys whose value is undefined. */
function asStored(value: unknown): unknown {
  return JSON.parse(JSON.stringify(value));
}

function startKeysOf({ name, dialect, examples, lines, 'not-fit': _, ...keys }: Adapter): unknown {
  return keys;
}

/** The message formats that did not only read the run, but shaped it. */
function usedInRun({ dialect, examples }: Adapter, { inputs, history }: Recording): unknown {
  const senders = new Set(inputs.flatMap((one) => (one.kind === 'piece' ? one.from : [])));
  const speakers = history.nodes.filter(({ name, isGuest }) => isGuest && senders.has(name));
  // Datagrams are recorded as they were read.
  const needsAll =
    !history.wireComplete ||
    inputs.some(({ kind }) => kind === 'said') ||
    speakers.some(({ name }) => name !== labName);
  if (needsAll) return { dialect, examples };
  const questions: MessageKind[] = speakers.length > 0 ? ['register', 'list-request'] : [];
  return questions.map((kind) => [dialect[kind], examples[kind], dialect['ends-with']]);
}

/** The shortfalls say where another run would have waited for a different time. */
function judgeAgain(recording: Recording, { adapter, scenario, folder }: ReplayOptions) {
  const playback = new Playback(recording, adapter);
  const results = judgeWaits(recording.waits, playback);
  const shortfalls: string[] = [];
  const judged = new Map<number, CheckResult>();
  const notes = recording.report.notes.filter((note) => !note.startsWith(continuedWithout));
  const isOpen = results.values().some(({ verdict }) => verdict === 'unknown');
  for (const [{ step, check, hasPassed, untilMs, deadlineMs }, result] of results) {
    const isMet = result.verdict === 'pass';
    const isOnlyAwaited = scenario.steps[step]?.expect === undefined;
    if (checks[check].holds === 'once' && hasPassed && !isMet && untilMs < deadlineMs)
      shortfalls.push(`the run did not wait long enough for \`${check}\``);
    // The programs may have sent their last message while the lab waited in vain.
    if (isOnlyAwaited && !hasPassed && isMet && isOpen)
      shortfalls.push(`the run waited too long for \`${check}\``);
    if (isOnlyAwaited && !isMet) notes.push(`${continuedWithout} \`${check}\`: ${result.saw}`);
    judged.set(step, result);
  }
  const before = (name: string) => recording.report.outcomes.find((one) => one.name === name);
  const outcomes = outcomesOf(scenario, (step, name) => judged.get(step) ?? before(name));
  const report: ScenarioReport = {
    ...recording.report,
    ...withoutBlame({ outcomes, notes }, undefined, recording.guestProblem),
    ...eventsForReport(playback.recorder),
    title: scenario.title,
    about: scenario.about,
    folder,
    isReplayed: true,
  };
  return { report, shortfalls };
}

/** Each result is the first pass, or else the result at the end of the wait. */
function judgeWaits(waits: readonly Wait[], playback: Playback): Map<Wait, CheckResult> {
  const results = new Map<Wait, CheckResult>();
  const polls = waits.flatMap((wait) => pollTimesOf(wait).map((atMs) => ({ atMs, wait })));
  for (const { atMs, wait } of polls.sort((a, b) => a.atMs - b.atMs)) {
    if (results.get(wait)?.verdict === 'pass') continue;
    const check: Check = checks[wait.check];
    results.set(wait, check.judge(playback.historyAt(atMs, wait.isAtEnd), wait.question));
  }
  playback.historyAt(Number.POSITIVE_INFINITY, true);
  return results;
}

function pollTimesOf({ isAtEnd, fromMs, judgedMs, untilMs, deadlineMs }: Wait): number[] {
  if (isAtEnd) return [judgedMs];
  const lastMs = Math.max(judgedMs, Math.min(untilMs, deadlineMs));
  const length = Math.ceil((lastMs - fromMs) / pollIntervalMs);
  const regular = Array.from({ length }, (_, index) => fromMs + index * pollIntervalMs);
  return [...regular, judgedMs, lastMs];
}

/** Reads the inputs of a recording in order, as the proxy and the log followers did in the run. */
class Playback {
  readonly recorder: EventRecorder;
  private readonly codec: MessageCodec;
  private readonly directory: NodeDirectory;
  private readonly logReader: LogReader;
  private readonly splitters = new Map<string, MessageSplitter>();
  private played = 0;
  private nowMs = 0;

  constructor(
    private readonly recording: Recording,
    adapter: Adapter,
  ) {
    this.codec = new MessageCodec(adapter.dialect);
    this.directory = NodeDirectory.from(recording.directory);
    this.logReader = new LogReader(adapter, this.codec, this.directory);
    const known = {
      logs: knownLogEvents(adapter),
      canRefuse: this.codec.has('refused'),
      isUnfit: adapter['not-fit'],
    };
    this.recorder = new EventRecorder({ ...recording.history, ...known }, () => this.nowMs);
    this.recorder.readValuesWith(this.directory);
  }

  historyAt(atMs: number, isComplete: boolean): RunHistory {
    const { inputs, history } = this.recording;
    for (let next = inputs[this.played]; next && next.atMs <= atMs; next = inputs[this.played]) {
      this.played += 1;
      this.nowMs = next.atMs;
      this.play(next);
    }
    this.nowMs = atMs;
    const hasSkippedOutput = history.omittedEvents > 0;
    return this.recorder.history({ ...history, hasSkippedOutput }, isComplete);
  }

  private play(input: Recording['inputs'][number]): void {
    const { recorder, directory, splitters } = this;
    if (input.kind === 'line') {
      for (const event of this.logReader.read(input.source, input.text)) recorder.add(event);
    } else if (input.kind === 'piece') {
      const { connection, from, to, isFromDialer, text } = input;
      const key = `${connection} ${isFromDialer}`;
      const direction = { from: roleOf(from), to: roleOf(to) };
      const splitter = splitters.getOrInsertComputed(
        key,
        () => new MessageSplitter(this.codec, direction),
      );
      for (const message of text === '' ? splitter.finish() : splitter.split(text))
        recorder.add({ connection, from, to, ...directory.describe(message) });
    } else {
      recorder.add(input);
    }
  }
}
