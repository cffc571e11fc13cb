/**
 * `npm run soak`: measures how fast a dead peer is removed. Each run starts three seeds and some
 * peers, then kills (SIGKILL) or stops (SIGSTOP) one peer. The run is good if every seed that
 * listed the peer removes it within (strikes + 1) liveness intervals and two seconds, and no seed
 * removes any other peer.
 */

import { join } from 'node:path';
import { medianOf } from '@hearsay/common/averages';
import { formatSeconds } from '@hearsay/common/number-format';
import { count, file, time, type Values } from '@hearsay/common/options/builders';
import { formatDuration } from '@hearsay/common/options/parsers';
import { pluralize } from '@hearsay/common/pluralize';
import { type Result, success } from '@hearsay/common/result';
import { type Cli, jsonOption } from '@hearsay/runtime/cli/command';
import { onInterrupt } from '@hearsay/runtime/cli/interrupt';
import { type Columns, formatTable } from '@hearsay/runtime/cli/text-table';
import { system } from '@hearsay/runtime/system/system';
import type { LocalCluster, StartError } from '../processes/local-cluster.js';
import { startTemporaryCluster } from '../processes/temporary-cluster.js';

export const soakOptions = {
  runs: count('--runs N', '20', [1, 10_000], {
    help: 'number of networks, run one after the other',
  }),
  peers: count('--peers N', '8', [3, 200], { help: 'peers in each network' }),
  intervalMs: time('--interval TIME', '500ms', ['100ms', '1m'], {
    help: 'liveness and gossip interval',
  }),
  logDir: file('--log-dir DIR', 'logs/soak', {
    help: 'folder for the log files, with a subfolder for each run',
  }),
  json: jsonOption,
};

type SoakOptions = Values<typeof soakOptions>;

/** @returns the exit code: 0 if every run was good, otherwise 1. */
export async function soak(options: SoakOptions, cli: Cli): Promise<number> {
  const { runs, peers, intervalMs, logDir } = options;
  const abortController = new AbortController();
  cli.atEnd(onInterrupt(() => abortController.abort()));
  const { signal } = abortController;
  const bound = formatSeconds(removalMsMax(intervalMs));
  cli.note([
    `${pluralize(runs, 'run')} with three seeds and ${pluralize(peers, 'peer')}, ` +
      `liveness interval ${formatDuration(intervalMs)}: one peer is killed or stopped, and ` +
      `must be removed within ${bound}.`,
  ]);
  if (!system.canSuspend)
    cli.tell(`${system.name} cannot freeze a process, so each run kills its peer`);
  const results: SoakRun[] = [];
  while (results.length < runs) {
    const number = results.length + 1;
    const how = number % 2 === 1 || !system.canSuspend ? 'killed' : 'stopped';
    const folder = join(logDir, `run-${number}`);
    const result = await runSoakOnce({ peers, intervalMs, how, logDir: folder, signal });
    if (signal.aborted) break;
    if (!result.ok) {
      const { node, code, stderr } = result.error;
      cli.tell(`node ${node} did not start (${code}) ${stderr.trim()}`);
      break;
    }
    results.push(result.value);
    cli.note([`${number}/${runs} ${describeRun(result.value)}`]);
  }
  const good = results.filter((result) => result.good).length;
  const summary = { runs, peers, intervalMs, boundMs: removalMsMax(intervalMs), good, results };
  const verdict = `${good} of ${pluralize(runs, 'run')} good; logs in ${logDir}`;
  if (options.json) process.stdout.write(`${JSON.stringify(summary, undefined, 2)}\n`);
  else cli.print([...resultTable(results), verdict]);
  return good === runs ? 0 : 1;
}

function describeRun(run: SoakRun): string {
  if (run.victim === null) return 'NOT GOOD: the network did not form';
  const time = formatOptionalTime(run.removedAfterMs);
  const removed = `${run.victim} ${run.how}, removed after ${time}`;
  if (run.good) return removed;
  const wrong = run.wronglyRemoved.length > 0 ? `, wrongly removed: ${run.wronglyRemoved}` : '';
  return `NOT GOOD: ${removed} at ${run.removedAt} of ${pluralize(run.listedAt, 'seed')}${wrong}`;
}

export function resultTable(runs: readonly SoakRun[]): string[] {
  // Below the runs come two rows with the median and the worst of each time.
  type Row = SoakRun | 'median' | 'worst';
  const text = (title: string, cellOf: (run: SoakRun) => string) =>
    [title, (row: Row) => (typeof row === 'string' ? '' : cellOf(row))] as const;
  const times = (name: 'formed' | 'reported' | 'removed') => {
    const all = runs.map((run) => run[`${name}AfterMs`] ?? Number.POSITIVE_INFINITY);
    const below = { median: medianOf(all), worst: Math.max(...all) };
    const timeOf = (row: Row) => (typeof row === 'string' ? below[row] : row[`${name}AfterMs`]);
    return [name, (row: Row) => formatOptionalTime(timeOf(row)), 'right'] as const;
  };
  const wronglyRemoved = (run: SoakRun): string => run.wronglyRemoved.join(' ') || 'none';
  const columns: Columns<Row> = {
    run: [['run', (row) => (typeof row === 'string' ? row : String(runs.indexOf(row) + 1))]],
    peer: [
      text('peer', (run) => `${run.victim ?? '-'} ${run.how}`),
      text('peer', (run) => `${run.victim?.replace(/.*:/, '') ?? '-'} ${run.how}`),
    ],
    formed: [times('formed'), undefined],
    reported: [times('reported'), undefined],
    removed: [times('removed')],
    seeds: [text('seeds', (run) => `${run.removedAt} of ${run.listedAt}`), undefined],
    wrong: [text('wrongly removed', wronglyRemoved), text('wrong', wronglyRemoved)],
    verdict: [text('', (run) => (run.good ? 'good' : 'NOT GOOD'))],
  };
  const width = process.stdout.columns || Number.POSITIVE_INFINITY;
  return formatTable(
    [...runs, 'median', 'worst'],
    columns,
    'peer wrong formed reported seeds',
    width,
  );
}

function formatOptionalTime(durationMs: number | null): string {
  return Number.isFinite(durationMs) ? formatSeconds(durationMs as number) : 'never';
}

export interface SoakRunOptions extends Pick<SoakOptions, 'peers' | 'intervalMs' | 'logDir'> {
  readonly how: 'killed' | 'stopped';
  /** The run waits this long beyond the limit, so that a late removal is still measured. */
  readonly extraWaitMs?: number;
  /** This aborts the run; its result is then meaningless. */
  readonly signal?: AbortSignal;
}

export type SoakRun = Awaited<ReturnType<typeof measureRemoval>>;

const seedCount = 3;
const strikesMax = 3;
/** The project's own target allows this much time on top of the intervals. */
const allowanceMs = 2_000;
const formationTimeoutMs = 30_000;
const extraWaitMsDefault = 5_000;

/** The longest acceptable time for the removal of a dead peer. */
function removalMsMax(intervalMs: number): number {
  return (strikesMax + 1) * intervalMs + allowanceMs;
}

/** The error is a node that did not start. */
export async function runSoakOnce(options: SoakRunOptions): Promise<Result<SoakRun, StartError>> {
  const interval = formatDuration(options.intervalMs);
  const seedFlags = ['--quiet', '--status-interval', '500ms'];
  const peerFlags = [
    ...seedFlags,
    ...['--gossip-interval', interval, '--gossip-count', '0'],
    ...['--liveness-interval', interval, '--strikes', String(strikesMax)],
  ];
  const startedMs = Date.now();
  const started = await startTemporaryCluster({
    ...options,
    seeds: seedCount,
    seedFlags,
    peerFlags,
  });
  if (!started.ok) return started;
  const cluster = started.value;
  return success(await measureRemoval(cluster, options, startedMs).finally(() => cluster.end()));
}

/** In the result, a time is null if the event did not happen. */
async function measureRemoval(cluster: LocalCluster, options: SoakRunOptions, startedMs: number) {
  const { intervalMs, how, extraWaitMs = extraWaitMsDefault } = options;
  const { network } = cluster;
  const boundMs = removalMsMax(intervalMs);
  const victim = (await cluster.waitUntilSettled(formationTimeoutMs)) && cluster.randomPeer();
  const death = victim ? await cluster.takeDown(victim, how, boundMs + extraWaitMs) : undefined;
  // If a seed wrongly removes a live peer, it does so within two more intervals.
  if (death) await cluster.waitUntil(() => network.removedPeers().length > 1, 2 * intervalMs);
  const outcome = death
    ? network.outcomeOf(death)
    : { reportedAfterMs: null, removedAfterMs: null, listedAt: 0, removedAt: 0 };
  const wronglyRemoved = network.removedPeers().filter((peer) => peer !== death?.peer);
  const isInTime = outcome.removedAfterMs !== null && outcome.removedAfterMs <= boundMs;
  return {
    how,
    victim: death?.peer ?? null,
    /** The time from the start of the first process until the network was complete. */
    formedAfterMs: death ? (network.formedMs as number) - startedMs : null,
    ...outcome,
    wronglyRemoved,
    good: isInTime && wronglyRemoved.length === 0,
  };
}
