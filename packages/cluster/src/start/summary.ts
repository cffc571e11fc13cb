/** The summary of a finished network, as text and as JSON. */

import { formatSeconds } from '@hearsay/common/number-format';
import { pluralize } from '@hearsay/common/pluralize';
import type { Death } from './deaths.js';
import type { NetworkState, Overlay } from './network-state.js';
import { formatRatio } from './render-live-view.js';

/** Times are milliseconds since the death. */
interface DeathSummary {
  readonly peer: string;
  readonly how: Death['how'];
  readonly reportedAfterMs: number | null;
  readonly removedAfterMs: number | null;
  /** Seeds (in a mesh: neighbors) that listed it, and those that removed it. */
  readonly listedAt: number;
  readonly removedAt: number;
}

export interface NetworkSummary {
  readonly overlay: Overlay;
  readonly ranMs: number;
  readonly formedAfterMs: number | null;
  readonly made: number;
  readonly duplicates: number;
  /** Messages made after the network had formed, times the peers that should receive them. */
  readonly pairs: number;
  readonly delivered: number;
  readonly loggedTwice: number;
  readonly deadReports: number;
  readonly deaths: readonly DeathSummary[];
  readonly logs: readonly string[];
}

export function summarizeNetwork(
  network: NetworkState,
  startedMs: number,
  endedMs: number,
  logs: readonly string[],
): NetworkSummary {
  const { made, duplicates, reports } = network.totals();
  const { pairs, delivered, loggedTwice } = network.deliveries.counts;
  const { formedMs, overlay } = network;
  return {
    overlay,
    ranMs: endedMs - startedMs,
    formedAfterMs: formedMs === undefined ? null : formedMs - startedMs,
    made,
    duplicates,
    pairs,
    delivered,
    loggedTwice,
    // Peers of a mesh count the deaths they detect, but there are no seeds to report them to.
    deadReports: network.isMesh ? 0 : reports,
    deaths: network.deaths.all.map((death) => summarizeDeath(death, network)),
    logs,
  };
}

function summarizeDeath(death: Death, network: NetworkState): DeathSummary {
  const { peer, how, atMs, reportedMs, listedAt, removedMs } = death;
  const removed = network.removedMs(death);
  return {
    peer,
    how,
    reportedAfterMs: reportedMs === undefined ? null : reportedMs - atMs,
    removedAfterMs: removed === undefined ? null : removed - atMs,
    listedAt: listedAt.size,
    removedAt: removedMs.size,
  };
}

const listedLogsMax = 12;

export function formatSummary(summary: NetworkSummary): string[] {
  const { made, duplicates, pairs, delivered, loggedTwice, deaths, logs } = summary;
  const isMesh = summary.overlay === 'mesh';
  const reports = isMesh ? '' : `, dead-node messages sent: ${summary.deadReports}`;
  const describeDeath = isMesh ? describeMeshRemoval : describeRemoval;
  const formed =
    summary.formedAfterMs === null
      ? 'never formed'
      : `formed after ${formatSeconds(summary.formedAfterMs)}`;
  const listedLogs = logs.slice(0, listedLogsMax);
  return [
    `ran         ${formatSeconds(summary.ranMs)}, ${formed}`,
    `messages    ${made} made, ${pluralize(duplicates, 'duplicate')}, ` +
      `${loggedTwice || 'none'} logged twice`,
    `delivered   ${describeDelivery(delivered, pairs)}`,
    `deaths      ${deaths.length || 'none'}${reports}`,
    ...deaths.flatMap((death) => describeDeath(death).map((line) => `            ${line}`)),
    ...listedLogs.map((log, index) => `${index === 0 ? 'logs' : '    '}        ${log}`),
    ...(logs.length > listedLogsMax
      ? [`            and ${logs.length - listedLogsMax} more there`]
      : []),
  ];
}

function describeDelivery(delivered: number, pairs: number): string {
  return pairs === 0
    ? 'no message was made after the network had formed'
    : `${formatRatio(delivered, pairs)} (${delivered} of ${pairs} pairs of message and peer)`;
}

/** Two lines, so that they fit 80 columns. */
function describeRemoval(death: DeathSummary): string[] {
  const { peer, how, reportedAfterMs, listedAt, removedAt } = death;
  const reported =
    reportedAfterMs === null ? 'not reported' : `reported after ${formatSeconds(reportedAfterMs)}`;
  const seeds = `${removedAt} of ${pluralize(listedAt, 'seed')}`;
  return [`${peer} ${how}: ${reported},`, `removed at ${seeds}${removalTime(death)}`];
}

function describeMeshRemoval(death: DeathSummary): string[] {
  const { peer, how, listedAt, removedAt } = death;
  const neighbors = `${removedAt} of ${pluralize(listedAt, 'neighbor')}`;
  return [`${peer} ${how}: noticed by ${neighbors}${removalTime(death)}`];
}

function removalTime({ removedAfterMs }: DeathSummary): string {
  return removedAfterMs === null ? '' : ` after ${formatSeconds(removedAfterMs)}`;
}
