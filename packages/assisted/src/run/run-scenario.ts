/**
 * Runs one scenario against one implementation. When it resolves, no process is left.
 *
 * The folder `program` starts the nodes, which reach each other only through a proxy. The steps,
 * the traffic and the logs become the `history` of the run, from which `judge` derives verdicts.
 * Afterwards `grade` turns the verdicts into points, and `report` writes the pages and files.
 */

import { join, relative } from 'node:path';
import { Random } from '@hearsay/common/random';
import { failure, type Result, success } from '@hearsay/common/result';
import { roleOf } from '@hearsay/grader/history/run-event';
import {
  assignmentTiming,
  type HistoryNode,
  type RunHistory,
  type Timing,
} from '@hearsay/grader/history/run-history';
import { HostLoadMeter } from '@hearsay/grader/run/host-load';
import { noBlame, type Outcome, type ScenarioReport } from '@hearsay/grader/run/outcome';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { system } from '@hearsay/runtime/system/system';
import type { Adapter } from '../adapters/adapter.js';
import { knownLogEvents } from '../adapters/log-reader.js';
import { MessageCodec } from '../adapters/message-codec.js';
import { type Placeholder, usesPlaceholder } from '../adapters/placeholders.js';
import { checks, isCheckName } from '../judge/check-registry.js';
import type { ProgramRun } from '../submission/node-folders.js';
import { EventRecorder } from './event-recorder.js';
import { labName } from './guests/guest-nodes.js';
import { quickLivenessMs, quickTiming, shortenableIntervals } from './own-intervals.js';
import { type RecordingTarget, saveRecording } from './recording.js';
import type { NamedScenario } from './scenario/load-scenarios.js';
import { firstGuest, nodeNamesOf } from './scenario/node-selection.js';
import { linksOf, type Scenario } from './scenario/scenario.js';
import { ScenarioNetwork } from './scenario-network.js';
import { sharesFiles } from './startup-addresses.js';
import { type StepResults, StepRunner } from './step-runner.js';
import { systemWarnings } from './system-gaps.js';

/**
 * A report keeps this many events, of half a kilobyte each. A typical scenario has a few thousand,
 * but a flooding program reaches the limit.
 */
const reportedEventsMax = 50_000;

export interface ScenarioRunOptions extends NamedScenario, ProgramRun {
  /** See {@link RunHistory}. */
  readonly mayPing: boolean;
  readonly oldRuntime?: string | undefined;
  /** Aborting it ends the run early. */
  readonly signal: AbortSignal;
  /** Random seed of the lab. */
  readonly rng: number;
  readonly recording?: RecordingTarget | undefined;
}

/**
 * The intervals that the programs use, and those they should use. The lab chooses both if the
 * adapter passes them to the program.
 */
export function timingOf(
  adapter: Adapter,
  scenario: Scenario,
): Pick<RunHistory, 'timing' | 'expectedTiming'> {
  const { gossip, liveness, strikes, 'gossip-count': count } = adapter.timing;
  const own = { gossipMs: gossip, gossipCount: count, livenessMs: liveness, strikes };
  const isQuick = scenario.timing === 'quick';
  const canShorten = shortenableIntervals(adapter);
  const chosen: Timing = {
    gossipMs: isQuick && canShorten.gossip ? quickTiming.gossipMs : gossip,
    gossipCount: scenario.network.messages,
    livenessMs: isQuick && canShorten.liveness ? quickLivenessMs(scenario) : liveness,
    strikes: isQuick ? quickTiming.strikes : strikes,
  };
  const isTold = (placeholder: Placeholder): boolean => usesPlaceholder(adapter, placeholder);
  const chosenOr = (fixed: Timing): Timing => ({
    gossipMs: isTold('gossip-seconds') ? chosen.gossipMs : fixed.gossipMs,
    gossipCount: isTold('gossip-count') ? chosen.gossipCount : fixed.gossipCount,
    livenessMs: isTold('liveness-seconds') ? chosen.livenessMs : fixed.livenessMs,
    strikes: isTold('strikes') ? chosen.strikes : fixed.strikes,
  });
  return { timing: chosenOr(own), expectedTiming: chosenOr(assignmentTiming) };
}

/** The error is a sentence that says why the scenario could not start. */
export async function runScenario(
  options: ScenarioRunOptions,
): Promise<Result<ScenarioReport, string>> {
  const { id, scenario, adapter, folder, signal, recording } = options;
  const { title, about, network } = scenario;
  const incompatibility = incompatibilityOf(adapter, scenario);
  if (incompatibility !== undefined) return failure(incompatibility);
  const { timing, expectedTiming } = timingOf(adapter, scenario);
  const guestSeeds = network['guest-seeds'];
  const guestCount = Math.max(guestSeeds ? network.seeds : 0, guestCountOf(scenario));
  const nodeCounts = { ...network, guests: guestCount };
  const seeds = nodeNamesOf([{ role: 'seed' }], nodeCounts);
  const peers = nodeNamesOf([{ role: 'peer' }], nodeCounts);
  const guests = nodeNamesOf([{ role: 'guest' }], nodeCounts);
  const classic = nodeNamesOf(network.classic ?? [], nodeCounts);
  const judged = [...(guestSeeds ? [] : seeds), ...peers.filter((name) => !classic.includes(name))];
  const nodes = [...seeds, ...peers, ...guests, labName].map(
    (name): HistoryNode => ({ name, role: roleOf(name), isGuest: !judged.includes(name) }),
  );
  const codec = new MessageCodec(adapter.dialect);
  const recorder = new EventRecorder({
    nodes,
    timing,
    expectedTiming,
    logs: knownLogEvents(adapter),
    mayPing: options.mayPing,
    oldRuntime: options.oldRuntime,
    canRefuse: codec.has('refused'),
    isUnfit: adapter['not-fit'],
  });
  if (recording !== undefined) recorder.inputs = [];
  const opened = await ScenarioNetwork.open({
    ...options,
    seeds,
    peers,
    guests,
    guestSeeds,
    maySpin: scenario.steps.some((step) => (step.expect ?? step['wait-for']) === 'stays-calm'),
    links: linksOf(network),
    classic,
    files: network.files.map((file) => ({ ...file, at: nodeNamesOf(file.at, nodeCounts) })),
    timing,
    recorder,
    onPiece: (piece) => recorder.addInput({ kind: 'piece', ...piece }),
    codec,
    random: new Random(options.rng),
  });
  if (!opened.ok) return failure(opened.error);

  recorder.readValuesWith(opened.value.proxy);
  const stepRunner = new StepRunner(scenario, timing, nodeCounts, recorder, opened.value, signal);
  const meter = new HostLoadMeter();
  try {
    const played = await stepRunner.run();
    const { machineFault, guests: guestNodes, proxy } = opened.value;
    const results = withoutBlame(played, machineFault, guestNodes.problem);
    const { events, logs, ...history } = recorder.history(opened.value, true);
    const { beganWallMs, nowMs: tookMs, inputs } = recorder;
    const strain = await meter.finish(events, timing);
    const excerpt = eventsForReport(recorder);
    const limited = system.hasUnixTools ? 'limits' : 'none';
    const protection = options.supervisor.runOutside ? 'namespace' : limited;
    const facts = { strain, protection, tookMs, beganWallMs, factsLeftOut: 0 } as const;
    const unconfined = options.supervisor.confinement?.warnings ?? [];
    const warnings = [options.oldRuntime ?? [], systemWarnings(), unconfined].flat();
    const warned = warnings.length > 0 && { warnings };
    const report = { id, title, about, folder, ...facts, ...warned };
    // Another run may show more than one that was cut short, so that leaves no recording.
    if (recording && inputs && !results.wasCutShort && !signal.aborted) {
      await saveRecording(recording.file, {
        ...{ content: recording.content, adapter, scenario, history, inputs },
        directory: proxy.entries,
        waits: stepRunner.waits,
        guestProblem: guestNodes.problem,
        report: { ...report, ...played },
      });
    }
    return success({ ...report, ...results, ...excerpt });
  } finally {
    meter.stop();
    await opened.value.close();
  }
}

export function eventsForReport(recorder: EventRecorder) {
  const events = recorder.excerpt(reportedEventsMax);
  return { events, factsLeftOut: recorder.events.length - events.length };
}

/**
 * After a fault of the machine or of a guest, no failure counts; nor does it count that nothing
 * went wrong if a guest did not do its part. If it was the machine, the scenario should run again.
 */
export function withoutBlame(
  results: StepResults,
  machineFault: string | undefined,
  guestProblem: string | undefined,
): StepResults {
  const fault = machineFault ?? guestProblem;
  if (fault === undefined) return results;
  const outcomes = results.outcomes.map((outcome): Outcome => {
    const isAlways = isCheckName(outcome.check) && checks[outcome.check].holds === 'always';
    const isSilence = isAlways && guestProblem !== undefined;
    const isOpen = outcome.verdict === 'fail' || (outcome.verdict === 'pass' && isSilence);
    return isOpen ? { ...outcome, verdict: 'unknown' } : outcome;
  });
  const notes = [...results.notes, `${noBlame}: ${fault}`];
  return { ...results, outcomes, notes, ...(machineFault !== undefined && { wasCutShort: true }) };
}

function incompatibilityOf(adapter: Adapter, { network }: Scenario): string | undefined {
  const takesNeighbors =
    usesPlaceholder(adapter, 'neighbors') || usesPlaceholder(adapter, 'neighbor-ports');
  if (network.seeds === 0 && !takesNeighbors) {
    const { name } = adapter;
    return name === defaultAdapterName
      ? `the scenario has no seeds: add --adapter ${adapterWithoutSeeds(network)}`
      : 'the scenario has no seeds, but the adapter does not pass {neighbors} to the program';
  }
  if (network.files.length > 0 && !sharesFiles(adapter)) {
    return (
      'the scenario has shared files, but the adapter does not pass their folder to the ' +
      'program'
    );
  }
  if (network.seeds > 0 && adapter.seed === undefined) {
    return 'the scenario needs seeds, but the adapter has none';
  }
  return undefined;
}

/** The name in `adapters/hearsay.yaml`, which `lab run` uses by default. */
const defaultAdapterName = 'Hearsay';

/** The adapter for Hearsay in such a network, from the folder where the command was typed. */
function adapterWithoutSeeds({ files, links }: Scenario['network']): string {
  const kind = files.length > 0 ? 'files' : links.length > 0 ? 'graph' : 'mesh';
  return relative('', join(projectFolder, `adapters/hearsay-${kind}.yaml`));
}

/** The highest guest in the steps; `send` uses the first unless one is named. */
function guestCountOf({ steps }: Scenario): number {
  const groups = steps.flatMap(({ invite = [], send, by = send ? firstGuest : [] }) => [
    ...invite,
    ...by,
  ]);
  return Math.max(0, ...groups.map(({ role, to = 1 }) => (role === 'guest' ? to : 0)));
}
