/**
 * `npm run soak`: measures how fast a dead peer is removed. Each run starts three seeds and some
 * peers, then kills (SIGKILL) or stops (SIGSTOP) one peer. The run is good if every seed that
 * listed the peer removes it within (strikes + 1) liveness intervals and two seconds, and no seed
 * removes any other peer.
 */

import { join } from 'node:path';
import { medianOf } from '@hearsay/common/averages';
import { formatSeconds } from '@hearsay/common/number-format';
import { formatDuration } from '@hearsay/common/options/parsers';
import { pluralize } from '@hearsay/common/pluralize';
import type { Result } from '@hearsay/common/result';
import { onInterrupt } from '@hearsay/runtime/cli/interrupt';
import { type Column, type ColumnVariant, formatTable } from '@hearsay/runtime/cli/text-table';
import type { LocalCluster, StartError } from '../processes/local-cluster.js';
import { withTemporaryCluster } from '../processes/temporary-cluster.js';
import { NetworkState } from './network-state.js';

export interface SoakOptions {
  readonly runs: number;
  readonly peers: number;
  /** Liveness and gossip interval, in milliseconds. */
  readonly intervalMs: number;
  /** Each run gets a folder in it. */
  readonly logDir: string;
  /** Print the results as JSON on stdout, and all else on stderr. */
  readonly json: boolean;
}

/** @returns the exit code: 0 if every run was good, otherwise 1. */
export async function soak(options: SoakOptions): Promise<number> {
  const { runs, peers, intervalMs, logDir } = options;
  const abortController = new AbortController();
  const stopHandling = onInterrupt(() => abortController.abort());
  const { signal } = abortController;
  const print = (line: string): void => void process.stderr.write(`${line}\n`);
  const bound = formatSeconds(removalMsMax(intervalMs));
  print(
    `${pluralize(runs, 'run')} with three seeds and ${pluralize(peers, 'peer')}, ` +
      `liveness interval ${formatDuration(intervalMs)}: one peer is killed or stopped, and ` +
      `must be removed within ${bound}.`,
  );
  const results: SoakRun[] = [];
  while (results.length < runs) {
    const number = results.length + 1;
    const how = number % 2 === 1 ? 'killed' : 'stopped';
    const folder = join(logDir, `run-${number}`);
    const result = await runSoakOnce({ peers, intervalMs, how, logDir: folder, signal });
    if (signal.aborted) break;
    if (!result.ok) {
      const { node, code, stderr } = result.error;
      print(`lab: node ${node} did not start (${code}) ${stderr.trim()}`);
      break;
    }
    results.push(result.value);
    print(`${number}/${runs} ${describeRun(result.value)}`);
  }
  stopHandling();
  const good = results.filter((result) => result.good).length;
  if (options.json) {
    const summary = { runs, peers, intervalMs, boundMs: removalMsMax(intervalMs), good };
    process.stdout.write(`${JSON.stringify({ ...summary, results }, undefined, 2)}\n`);
  } else {
    for (const line of resultTable(results)) process.stdout.write(`${line}\n`);
    process.stdout.write(`${good} of ${pluralize(runs, 'run')} good; logs in ${logDir}\n`);
  }
  return good === runs ? 0 : 1;
}

function describeRun(run: SoakRun): string {
  if (run.victim === null) return 'NOT GOOD: the network did not form';
  const removed =
    `${run.victim} ${run.how}, removed after ` + `${formatOptionalTime(run.removedAfterMs)}`;
  if (run.good) return removed;
  const wrong = run.wronglyRemoved.length > 0 ? `, wrongly removed: ${run.wronglyRemoved}` : '';
  return `NOT GOOD: ${removed} at ${run.removedAt} of ${pluralize(run.listedAt, 'seed')}${wrong}`;
}

export function resultTable(runs: readonly SoakRun[]): string[] {
  const text = (
    title: string,
    cellOf: (run: SoakRun) => string,
    ...footer: string[]
  ): ColumnVariant => ({
    title,
    cells: [...runs.map(cellOf), ...footer],
  });
  const times = (title: string, timeOf: (run: SoakRun) => number | null): ColumnVariant => {
    const all = runs.map((run) => timeOf(run) ?? Number.POSITIVE_INFINITY);
    const footer = [medianOf(all), Math.max(...all)];
    return { title, cells: [...all, ...footer].map(formatOptionalTime), align: 'right' };
  };
  const wronglyRemoved = (run: SoakRun): string => run.wronglyRemoved.join(' ') || 'none';
  const columns: readonly Column[] = [
    {
      name: 'run',
      variants: [text('run', (run) => String(runs.indexOf(run) + 1), 'median', 'worst')],
    },
    {
      name: 'peer',
      variants: [
        text('peer', (run) => `${run.victim ?? '-'} ${run.how}`),
        text('peer', (run) => `${run.victim?.replace(/.*:/, '') ?? '-'} ${run.how}`),
      ],
    },
    { name: 'formed', variants: [times('formed', (run) => run.formedAfterMs), undefined] },
    { name: 'reported', variants: [times('reported', (run) => run.reportedAfterMs), undefined] },
    { name: 'removed', variants: [times('removed', (run) => run.removedAfterMs)] },
    {
      name: 'seeds',
      variants: [text('seeds', (run) => `${run.removedAt} of ${run.listedAt}`), undefined],
    },
    {
      name: 'wrongly removed',
      variants: [text('wrongly removed', wronglyRemoved), text('wrong', wronglyRemoved)],
    },
    { name: 'verdict', variants: [text('', (run) => (run.good ? 'good' : 'NOT GOOD'))] },
  ];
  const shrinkOrder = ['peer', 'wrongly removed', 'formed', 'reported', 'seeds'];
  return formatTable(columns, shrinkOrder, process.stdout.columns || Number.POSITIVE_INFINITY);
}

function formatOptionalTime(durationMs: number | null): string {
  return Number.isFinite(durationMs) ? formatSeconds(durationMs as number) : 'never';
}

export interface SoakRunOptions {
  readonly peers: number;
  /** Liveness and gossip interval, in milliseconds. */
  readonly intervalMs: number;
  readonly how: 'killed' | 'stopped';
  /** Folder for the config file and the logs. */
  readonly logDir: string;
  /** Time to wait beyond the limit, so that a late removal is still measured. */
  readonly extraWaitMs?: number;
  /** Aborts the run; its result is then meaningless. */
  readonly signal?: AbortSignal;
}

/** Times are in milliseconds; null: it did not happen. */
export interface SoakRun {
  readonly how: 'killed' | 'stopped';
  readonly victim: string | null;
  /** From the first process to a complete network. */
  readonly formedAfterMs: number | null;
  /** From the signal to the first dead-node message. */
  readonly reportedAfterMs: number | null;
  /** From the signal to the log line of the last seed that removed the victim. */
  readonly removedAfterMs: number | null;
  readonly listedAt: number;
  readonly removedAt: number;
  /** Live peers that a seed removed. */
  readonly wronglyRemoved: readonly string[];
  readonly good: boolean;
}

const seedCount = 3;
const strikesMax = 3;
/** The project's own target, on top of the intervals. */
const allowanceMs = 2_000;
const formationTimeoutMs = 30_000;
const extraWaitMsDefault = 5_000;

/** Longest acceptable time for the removal of a dead peer. */
function removalMsMax(intervalMs: number): number {
  return (strikesMax + 1) * intervalMs + allowanceMs;
}

/** The error is a node that did not start. */
export function runSoakOnce(options: SoakRunOptions): Promise<Result<SoakRun, StartError>> {
  const { logDir, peers, intervalMs, signal } = options;
  const interval = formatDuration(intervalMs);
  const common = ['--quiet', '--status-interval', '500ms'];
  const network = new NetworkState(peers);
  const removed = new Set<string>();
  const startedMs = Date.now();
  return withTemporaryCluster(
    {
      ...{ seeds: seedCount, peers, logDir, seedFlags: common },
      peerFlags: [
        ...common,
        ...['--gossip-interval', interval, '--gossip-count', '0'],
        ...['--liveness-interval', interval, '--strikes', String(strikesMax)],
      ],
      ...(signal === undefined ? {} : { signal }),
    },
    {
      onEntry: (entry) => {
        network.apply(entry);
        if (entry.record.event === 'removed') removed.add(entry.record.peer);
      },
    },
    (cluster) => measureRemoval(cluster, network, removed, options, startedMs),
  );
}

async function measureRemoval(
  cluster: LocalCluster,
  network: NetworkState,
  removed: ReadonlySet<string>,
  { intervalMs, how, extraWaitMs = extraWaitMsDefault }: SoakRunOptions,
  startedMs: number,
): Promise<SoakRun> {
  const formed = await cluster.waitUntil(() => {
    network.tick(Date.now());
    return network.isSettled;
  }, formationTimeoutMs);
  const candidates = cluster.runningNodes.filter((node) => node.role === 'peer');
  const victim = candidates[Math.floor(Math.random() * candidates.length)];
  if (!formed || victim === undefined) {
    return {
      how,
      victim: null,
      formedAfterMs: null,
      reportedAfterMs: null,
      removedAfterMs: null,
      listedAt: 0,
      removedAt: 0,
      wronglyRemoved: [...removed],
      good: false,
    };
  }
  if (how === 'killed') victim.kill();
  else victim.suspend();
  const death = network.recordDeath(victim.address, how, Date.now());
  const boundMs = removalMsMax(intervalMs);
  await cluster.waitUntil(() => network.removedMs(death) !== undefined, boundMs + extraWaitMs);
  // Wrongful removals follow a death within two more intervals.
  await cluster.waitUntil(() => removed.size > 1, 2 * intervalMs);
  const removedMs = network.removedMs(death);
  const wronglyRemoved = [...removed].filter((peer) => peer !== victim.address);
  const removedAfterMs = removedMs === undefined ? null : removedMs - death.atMs;
  return {
    how,
    victim: victim.address,
    formedAfterMs: (network.formedMs as number) - startedMs,
    reportedAfterMs: death.reportedMs === undefined ? null : death.reportedMs - death.atMs,
    removedAfterMs,
    listedAt: death.listedAt.size,
    removedAt: death.removedMs.size,
    wronglyRemoved,
    good: removedAfterMs !== null && removedAfterMs <= boundMs && wronglyRemoved.length === 0,
  };
}
