/**
 * Runs a program once in a small network, whose traffic passes through the lab, and collects all
 * that its nodes say and write. One peer is killed or frozen, so that its death is reported.
 */
import { setTimeout as elapsed } from 'node:timers/promises';
import type { Address } from '@hearsay/common/address';
import { Random } from '@hearsay/common/random';
import { failure, type Result, success } from '@hearsay/common/result';
import { type NodeName, roleOf } from '@hearsay/grader/history/run-event';
import { assignmentTiming } from '@hearsay/grader/history/run-history';
import { reportsPortInUse } from '@hearsay/grader/program/sandbox/machine-fault';
import type { ProcessSupervisor } from '@hearsay/grader/program/sandbox/process-supervisor';
import type { Adapter } from '../adapters/adapter.js';
import { dialectSchema } from '../adapters/dialect.js';
import { MessageCodec } from '../adapters/message-codec.js';
import { readCharactersMax } from '../adapters/template.js';
import { EventRecorder } from '../run/event-recorder.js';
import { StepError } from '../run/scenario/scenario.js';
import { ScenarioNetwork } from '../run/scenario-network.js';
import { ProgramBuilds } from '../submission/build.js';
import { learnMessages, type Traffic } from './learn-messages.js';
import { linesWritten } from './lines-written.js';
import type { Observation, TimedPiece } from './observation.js';
import { silentDialect } from './observed-messages.js';

export type Death = 'kill' | 'suspend';

export interface WatchOptions {
  readonly death: Death;
  /** How the program is started; nothing is known about its messages. */
  readonly adapter: Adapter;
  readonly submission: string;
  readonly folder: string;
  readonly supervisor: ProcessSupervisor;
  readonly signal: AbortSignal;
}

const watchedSeeds = ['seed 1', 'seed 2', 'seed 3'];
const watchedPeers = ['peer 1', 'peer 2', 'peer 3', 'peer 4', 'peer 5'];
/** The others know the first peer, whichever way they find neighbors. */
const killed = 'peer 1';

/** Two rounds of the assignment's liveness requests, and some messages. */
const beforeDeathMs = 30_000;
/** Three misses, and the time until they are noticed. */
const afterDeathMs = 62_000;
/** For the seeds to write down a report. */
const settleMs = 3_000;
const pollMs = 2_000;

/** The longest time that watching takes, without the starts. */
export const watchMsMax = beforeDeathMs + afterDeathMs + settleMs;

/** The error is a sentence. */
export async function watchProgram(options: WatchOptions): Promise<Result<Observation, string>> {
  const { adapter, folder, signal, submission, supervisor } = options;
  const { build, limits, config, replace } = adapter;
  const pieces: TimedPiece[] = [];
  const recorder = new EventRecorder({
    nodes: [],
    timing: assignmentTiming,
    expectedTiming: assignmentTiming,
    logs: { seed: new Set(), peer: new Set(), never: new Set() },
    mayPing: true,
    canRefuse: true,
  });
  const opened = await ScenarioNetwork.open({
    ...options,
    ...{ seeds: watchedSeeds, peers: watchedPeers, guests: [], classic: [], links: [], files: [] },
    guestSeeds: false,
    ...(build !== undefined && {
      builds: new ProgramBuilds(submission, build, limits, folder, supervisor, signal),
    }),
    timing: assignmentTiming,
    recorder,
    codec: new MessageCodec(dialectSchema.parse(silentDialect)),
    random: new Random(1),
    onPiece: (piece) => {
      // Unidentified dialers are named by their address.
      if (piece.text === '' || `${piece.from} ${piece.to}`.includes(':')) return;
      const text = piece.text.slice(0, readCharactersMax);
      pieces.push({ ...piece, text, atMs: recorder.nowMs });
    },
  });
  if (!opened.ok) return opened;
  const network = opened.value;
  const { proxy } = network;
  let killedAtMs = 0;
  const nodes = new Map<NodeName, Address>();
  try {
    await network.start([...watchedSeeds, ...watchedPeers]).catch((error) => {
      // A peer that crashes is a defect, and the others still show how the program talks.
      const isFew = error instanceof StepError && error.kind === 'few';
      if (!isFew || reportsPortInUse(error.message)) throw error;
    });
    await wait(beforeDeathMs, signal);
    for (const name of [...watchedSeeds, ...watchedPeers]) {
      const address = proxy.addressOf(name);
      if (address !== undefined) nodes.set(name, address);
    }
    // Some peers report a closed connection before the lab has seen the process end.
    killedAtMs = recorder.nowMs;
    await network.signal([killed], options.death);
    const seen = { nodes, killed, killedAtMs, pieces, beganWallMs: recorder.beganWallMs };
    const untilMs = killedAtMs + afterDeathMs;
    while (recorder.nowMs < untilMs && !signal.aborted) {
      const known = pieces.length;
      await wait(pollMs, signal);
      // Learning takes time in which the proxy does not work, and a report may be in any words.
      const isToSeed = ({ from, to }: TimedPiece) =>
        roleOf(from) === 'peer' && roleOf(to) === 'seed';
      if (pieces.slice(known).some(isToSeed) && isComplete(seen)) break;
    }
    await wait(settleMs, signal);
  } catch (error) {
    if (error instanceof StepError) return failure(error.message);
    throw error;
  } finally {
    await network.close();
  }
  if (signal.aborted) return failure('interrupted');
  const ownText = (text: string): string => withOwnSockets(text, proxy, nodes);
  return success({
    ...{ nodes, killed, killedAtMs, pieces },
    beganWallMs: recorder.beganWallMs,
    tookMs: recorder.nowMs,
    lines: linesWritten({
      ...{ folder, submission, ownText },
      nodes: [...watchedSeeds, ...watchedPeers],
      changed: [config.file, ...(config.templates ?? []), ...replace.map((one) => one.in)],
    }),
    choosesPorts: adapter['chooses-ports'],
    pinged: recorder.events.flatMap((event) => (event.kind === 'pinged' ? event.whom : [])),
  });
}

/** Some programs begin to gossip late, and report a death at once. */
function isComplete(traffic: Traffic): boolean {
  const { groups } = learnMessages(traffic);
  return groups.has('gossip') && (groups.get('dead-node')?.at(-1)?.atMs ?? 0) > traffic.killedAtMs;
}

function wait(ms: number, signal: AbortSignal): Promise<void> {
  return elapsed(ms, undefined, { signal }).catch(() => undefined);
}

/** Programs may log the socket from which a node has connected. */
function withOwnSockets(
  text: string,
  proxy: ScenarioNetwork['proxy'],
  nodes: ReadonlyMap<NodeName, Address>,
): string {
  return proxy.withOwnAddresses(text).replace(/(?<![\d.])\d{5}(?![\d.]\d)/g, (digits) => {
    const node = proxy.nameOfSocket(Number(digits));
    return String((node && nodes.get(node)?.port) ?? digits);
  });
}
