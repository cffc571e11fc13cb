/** The terminal output of a simulated run. */

import { formatNumber } from '@hearsay/common/number-format';
import { formatDuration } from '@hearsay/common/options/parsers';
import { pluralize } from '@hearsay/common/pluralize';
import type { TerminalStyle } from '@hearsay/runtime/cli/colors';
import type { Plan } from '@hearsay/simulator/plans/plan';
import { breachLines, properties } from '@hearsay/simulator/properties/properties';
import type { FileOutcome, Percentiles, RunOutcome } from '@hearsay/simulator/run-outcome';
import type { RunCost } from '@hearsay/simulator/threads/worker-pool';

/** Characters of the trace hash that are shown; `--json` has all. */
const hashCharacters = 16;

/** The results of a run as lines. */
export function simulationLines(
  plan: Plan,
  outcome: RunOutcome,
  cost: RunCost,
  style: TerminalStyle,
): string[] {
  const { colors } = style;
  const { breaches, detectionMs, falseRemovals, files, agent } = outcome;
  const hash = outcome.traceHash.slice(0, hashCharacters);
  const broken = new Set(breaches.map(({ property }) => property)).size;
  const rows = {
    network: networkText(plan, outcome),
    gossip: gossipText(outcome),
    copies: copiesText(outcome),
    ...((detectionMs.median !== null || falseRemovals > 0) && { deaths: deathsText(outcome) }),
    ...(files !== null && { files: filesText(files) }),
    ...(agent !== null && { agent: agentText(agent) }),
    speed: speedText(plan, outcome, cost),
    trace: `${hash}…, the hash of all ${formatNumber(outcome.logLines)} log lines`,
    properties:
      broken === 0
        ? `all ${Object.keys(properties).length} ${colors.green('hold')}`
        : colors.red(`${broken} ${broken === 1 ? 'does' : 'do'} not hold`),
  };
  return [
    ...Object.entries(rows).map(([name, text]) => `${colors.dim(name.padEnd(11))}${text}`),
    ...breaches.flatMap((breach) => breachLines(breach)).map((line) => `  ${line}`),
  ];
}

function networkText({ overlay, seeds, peers }: Plan, outcome: RunOutcome): string {
  const { formedMs, recoveredMs, livingPeers } = outcome;
  const hasSeeds = seeds > 0;
  const shape = overlay === 'mesh' ? 'a mesh of' : 'a graph of';
  const size = `${hasSeeds ? `${pluralize(seeds, 'seed')},` : shape} ${pluralize(peers, 'peer')}`;
  const living = livingPeers === peers ? '' : `, ${formatNumber(livingPeers)} of them living`;
  const formed =
    formedMs === null ? 'not formed before the end' : `formed after ${formatMs(formedMs)}`;
  const recovered =
    recoveredMs === null ? 'not recovered' : `recovered after ${formatMs(recoveredMs)}`;
  return `${size}${living}; ${formed}, ${recovered}`;
}

function gossipText({ messages, deliveries, deliveriesPossible, delayMs }: RunOutcome): string {
  const share = deliveriesPossible === 0 ? 1 : deliveries / deliveriesPossible;
  const reached = `${(100 * Math.min(1, share)).toFixed(2)} % of deliveries made`;
  return `${pluralize(messages, 'message')}, ${reached}; to a peer ${percentilesText(delayMs)}`;
}

function copiesText({ copies, deliveries, hops }: RunOutcome): string {
  const each = deliveries === 0 ? 0 : copies / deliveries;
  const hopsText =
    hops.max === null ? '' : `; ${pluralize(hops.median ?? 0, 'hop')}, at most ${hops.max}`;
  return `${formatNumber(copies)} sent, ${each.toFixed(1)} a delivery${hopsText}`;
}

function deathsText({ detectionMs, falseRemovals }: RunOutcome): string {
  const seen =
    detectionMs.median === null ? 'none to remove' : `removed ${percentilesText(detectionMs)}`;
  const wrong = falseRemovals === 0 ? 'no' : formatNumber(falseRemovals);
  return `${seen}; ${wrong} ${falseRemovals === 1 ? 'removal' : 'removals'} of running peers`;
}

function filesText({ count, fetched, missed, fetchMs, datagrams }: FileOutcome): string {
  const fetchedText =
    fetched === 0
      ? 'none fetched'
      : `${formatNumber(fetched)} fetched, ${percentilesText(fetchMs)}`;
  const missedText = missed === 0 ? '' : `, ${pluralize(missed, 'attempt')} in vain`;
  return (
    `${pluralize(count, 'file')}; ` +
    `${fetchedText}${missedText}; ${formatNumber(datagrams)} datagrams`
  );
}

function agentText(counts: NonNullable<RunOutcome['agent']>): string {
  const { messages, largeMessages, deliveries, queries, answers } = counts;
  const texts = `${pluralize(messages, 'text')}, ${pluralize(largeMessages, 'large message')}`;
  const asked = `${formatNumber(queries)} ${queries === 1 ? 'query' : 'queries'}`;
  const results = `${formatNumber(deliveries)} deliveries, ${pluralize(answers, 'answer')}`;
  return `${texts} and ${asked}; ${results}`;
}

function speedText({ seeds, peers }: Plan, outcome: RunOutcome, cost: RunCost): string {
  const { segments, virtualMs } = outcome;
  const { tookMs, heldBytes } = cost;
  const rate = `${formatNumber((1_000 * segments) / tookMs)} segments a second`;
  const state = `${formatNumber(heldBytes / 1_024 / (seeds + peers))} KiB a node`;
  return `${formatMs(virtualMs)} simulated in ${formatMs(tookMs)}, ${rate}, ${state}`;
}

function percentilesText({ median, p99, max }: Percentiles): string {
  if (median === null || p99 === null || max === null) return 'never';
  return `after ${formatMs(median)}, 99 % within ${formatMs(p99)}, all within ${formatMs(max)}`;
}

/** Milliseconds in a readable unit, rounded up. */
function formatMs(ms: number): string {
  if (ms < 1_000) return `${Math.ceil(ms)} ms`;
  if (ms < 10_000) return `${(Math.ceil(ms / 100) / 10).toFixed(1)} s`;
  if (ms < 600_000 && ms % 60_000 !== 0) return `${Math.ceil(ms / 1_000)} s`;
  return formatDuration(60_000 * Math.ceil(ms / 60_000));
}
