/** The summary of a finished network, as text and as JSON. */

import { formatSeconds } from '@hearsay/common/number-format';
import { pluralize } from '@hearsay/common/pluralize';
import type { NetworkState } from '../state/network-state.js';

export function summarizeNetwork(
  network: NetworkState,
  startedMs: number,
  endedMs: number,
  logs: readonly string[],
) {
  const { made, duplicates, reports } = network.totals();
  const { pairs, delivered, loggedTwice } = network.deliveries.counts;
  const { formedMs, overlay } = network;
  return {
    overlay,
    ranMs: endedMs - startedMs,
    formedAfterMs: formedMs === undefined ? null : formedMs - startedMs,
    made,
    duplicates,
    /** The messages made after the network had formed, times the peers that should receive them. */
    pairs,
    delivered,
    loggedTwice,
    // Peers of a mesh count the deaths they detect, but there are no seeds to report them to.
    deadReports: network.isMesh ? 0 : reports,
    deaths: network.deaths.map((one) => ({
      peer: one.peer,
      how: one.how,
      ...network.outcomeOf(one),
    })),
    logs,
  };
}

type NetworkSummary = ReturnType<typeof summarizeNetwork>;

const listedLogsMax = 12;

export function formatSummary(summary: NetworkSummary): string[] {
  const { made, duplicates, pairs, delivered, loggedTwice, deaths, logs, formedAfterMs } = summary;
  const isMesh = summary.overlay === 'mesh';
  const reports = isMesh ? '' : `, dead-node messages sent: ${summary.deadReports}`;
  const formed = formedAfterMs === null ? 'never formed' : `formed${after(formedAfterMs)}`;
  const delivery =
    pairs === 0
      ? 'no message was made after the network had formed'
      : `${formatRatio(delivered, pairs)} (${delivered} of ${pairs} pairs of message and peer)`;
  const moreLogs =
    logs.length > listedLogsMax ? [`and ${logs.length - listedLogsMax} more there`] : [];
  const sections = {
    ran: [`${formatSeconds(summary.ranMs)}, ${formed}`],
    messages: [
      `${made} made, ${pluralize(duplicates, 'duplicate')}, ${loggedTwice || 'none'} logged twice`,
    ],
    delivered: [delivery],
    deaths: [
      `${deaths.length || 'none'}${reports}`,
      ...deaths.flatMap((one) => linesOf(one, isMesh)),
    ],
    logs: [...logs.slice(0, listedLogsMax), ...moreLogs],
  };
  return Object.entries(sections).flatMap(([title, lines]) =>
    lines.map((line, index) => (index === 0 ? title : '').padEnd(12) + line),
  );
}

/** With seeds, a death takes two lines, so that it fits into 80 columns. */
function linesOf(death: NetworkSummary['deaths'][number], isMesh: boolean): string[] {
  const { peer, how, reportedAfterMs, removedAfterMs, listedAt, removedAt } = death;
  const nodes = pluralize(listedAt, isMesh ? 'neighbor' : 'seed');
  const removed = `${removedAt} of ${nodes}${after(removedAfterMs)}`;
  if (isMesh) return [`${peer} ${how}: noticed by ${removed}`];
  const reported = reportedAfterMs === null ? 'not reported' : `reported${after(reportedAfterMs)}`;
  return [`${peer} ${how}: ${reported},`, `removed at ${removed}`];
}

function after(durationMs: number | null): string {
  return durationMs === null ? '' : ` after ${formatSeconds(durationMs)}`;
}

/** Shows `100 %` only if nothing is missing. */
export function formatRatio(part: number, whole: number): string {
  return part === whole ? '100 %' : `${(Math.floor((part / whole) * 10_000) / 100).toFixed(2)} %`;
}
