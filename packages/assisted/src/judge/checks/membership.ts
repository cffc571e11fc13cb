/** Which peers the seeds list, and when they remove them (A2, A12). */

import { pluralize } from '@hearsay/common/pluralize';
import type { NodeName } from '@hearsay/grader/history/run-event';
import type { CheckResult } from '@hearsay/grader/run/verdict';
import type { Check } from '../check.js';
import { failed, held, passed, unsure } from '../check-helpers.js';
import { deathCheck, invariantCheck, livePeerCheck } from '../check-kinds.js';
import { missingRegistrations } from '../inactivity.js';
import {
  deathClaimsIn,
  isSuspicionJustified,
  mistakenReport,
  removalMs,
} from '../projections/deaths.js';
import type { Run } from '../run.js';

const listed = livePeerCheck({
  rules: ['A2'],
  expected: 'Seeds list the peers that have registered with them.',
  takes: {
    count: 'the least number of seeds that list it (default: a majority of its own seeds)',
  },
  needsSeedLists: true,
  judge(run, peer) {
    const registrations = run.registrations
      .of(peer, run.startMs(peer))
      // A seed that has started again since then has lost its list.
      .filter(({ seed, event }) => run.wasUp(seed, event.atMs));
    const ownSeeds = new Map(registrations.toReversed().map((one) => [one.seed, one.event.atMs]));
    if (ownSeeds.size === 0) {
      const question = `${peer} is not registered with a live seed`;
      return missingRegistrations(run) ?? unsure(question);
    }
    // Without a count, one of its seeds may still be probing the new peer.
    const { count: needed = Math.floor(ownSeeds.size / 2) + 1 } = run;
    const seeds = run.count === undefined ? [...ownSeeds.keys()] : run.seeds.filter(run.isRunning);
    const firstMs = Math.min(...ownSeeds.values());
    const known = seeds.flatMap((seed) => {
      const sinceMs = ownSeeds.get(seed) ?? Math.max(firstMs, run.startMs(seed));
      const currentMs = Math.max(sinceMs, lastRemovalMs(run, peer, seed));
      return run.lists.conclusiveFor(peer, seed, currentMs).at(-1) ?? [];
    });
    const listing = known.filter(({ peers }) => peers.includes(peer));
    const saw = `${peer} is on ${listing.length} of ${pluralize(known.length, 'list')}`;
    const events = known.map(({ event }) => event);
    if (listing.length >= needed) return passed(saw, ...listing.map(({ event }) => event));
    const unknown = seeds.length - known.length;
    if (listing.length + unknown >= needed)
      return unsure(
        `${pluralize(unknown, 'seed')} sent no current list that could show ${peer}`,
        ...events,
      );
    // A12 tells a seed to obey a report, even a false one or one about the peer's earlier process.
    const late = deathClaimsIn(run, run.startMs(peer)).find(
      ({ dead, event }) => dead === peer && isSuspicionJustified(run, peer, event.atMs),
    );
    const mistake = mistakenReport(run, peer, run.nowMs);
    const { by, event } = late ?? { by: mistake?.from, event: mistake };
    if (event === undefined) return failed(`${saw}, not on ${needed}`, ...events);
    return unsure(
      `${by} reported ${peer} as dead, which the seeds may obey; ${saw}`,
      event,
      ...events,
    );
  },
});

/** An earlier list does not show whether the seed still lists the peer. */
function lastRemovalMs(run: Run, peer: NodeName, seed: NodeName): number {
  const report = run.reports.findLast(({ to, message }) => to === seed && message.dead === peer);
  const line = run.lines.of(seed, 'removed').findLast(({ about }) => about === peer);
  return Math.max(report?.atMs ?? 0, line?.atMs ?? 0);
}

const removed = deathCheck({
  rules: ['A12'],
  expected: 'A seed removes a node that was reported dead.',
  takes: { count: 'the least number of seeds that remove it (default: all that got a report)' },
  needsSeedLists: true,
  judge(run, { node, atMs }) {
    const { count } = run;
    // Only the seeds that got a report can be judged.
    const seeds = run.seeds.filter((seed) => run.wasUp(seed, atMs));
    const seedResults = judgeRemovals(run, node, seeds, atMs);
    if (seedResults.length === 0) return unsure(`no seed that knew ${node} got a report of it`);
    if (count === undefined) return seedResults;
    const removals = seedResults.filter(({ verdict }) => verdict === 'pass');
    if (removals.length >= count) return removals;
    const saw = `${pluralize(removals.length, 'seed')} removed ${node}`;
    if (count > seeds.length) {
      const evidence = removals.flatMap((one) => one.evidence.slice(0, 1));
      return failed(`${saw}, not ${count}: only ${seeds.length} have kept running`, ...evidence);
    }
    const possible = seedResults.filter(({ verdict }) => verdict !== 'fail').length;
    return possible >= count || seedResults.length < count ? unsure(saw) : seedResults;
  },
});

/**
 * The lab only imitates a report. If a seed removes the node after a peer's report, and another
 * that has heard only the lab does not, the imitation may be at fault.
 */
function judgeRemovals(run: Run, node: NodeName, seeds: NodeName[], diedMs: number): CheckResult[] {
  const all = seeds.flatMap((seed) => {
    const result = judgeRemoval(run, node, seed, diedMs);
    const heardPeer = run.reports.some(({ from, to }) => to === seed && run.peers.includes(from));
    return result === undefined ? [] : { seed, result, heardPeer };
  });
  const arePeersObeyed = all.some(
    ({ result, heardPeer }) => heardPeer && result.verdict === 'pass',
  );
  return all.map(({ seed, result, heardPeer }) =>
    arePeersObeyed && !heardPeer && result.verdict === 'fail'
      ? unsure(`only the grader's guest has told ${seed}: ${result.saw}`, ...result.evidence)
      : result,
  );
}

/** Whether a seed has removed a dead node; undefined if it got no report, or never knew it. */
function judgeRemoval(
  run: Run,
  node: NodeName,
  seed: NodeName,
  diedMs: number,
): CheckResult | undefined {
  // A guest may have told the seed, too: the node is dead.
  const reports = run.reports.filter(({ to, atMs }) => to === seed && atMs >= diedMs);
  const report = reports.find(({ message, from }) => message.dead === node && from !== node);
  const reportEvent = report ?? reports.find(({ message }) => message.dead === undefined);
  const line = run.lines
    .of(seed, 'removed')
    .find(({ about, atMs }) => about === node && atMs >= diedMs);
  const list = run.lists.conclusiveFor(node, seed, diedMs).at(-1);
  const isListed = list?.peers.includes(node);
  const wasKnown =
    run.registrations.of(node, 0).some((one) => one.seed === seed) ||
    run.lists.conclusiveFor(node, seed, 0).some(({ peers }) => peers.includes(node));
  if (!wasKnown && line === undefined) return undefined;
  if (list !== undefined && !isListed && (reportEvent ?? line) !== undefined) {
    return passed(`${node} is not on the list of ${seed}`, list.event, ...(line ? [line] : []));
  }
  if (line !== undefined && !isListed)
    return passed(`${seed} logged that it removed ${node}`, line);
  if (reportEvent === undefined) return undefined;
  if (list === undefined || list.event.atMs < reportEvent.atMs + removalMs) {
    return unsure(`${seed} got a report of ${node}, but has sent no list since`, reportEvent);
  }
  const saw = `${seed} got a report of ${node}, but still lists it`;
  if (line !== undefined) {
    const doubt = `the log of ${seed} says that it removed ${node}, but its list does not`;
    return unsure(doubt, line, list.event);
  }
  // An IP alone may belong to several nodes.
  return (report === undefined ? unsure : failed)(saw, list.event, reportEvent);
}

const seedsDoNotGossip = invariantCheck({
  rules: ['A2'],
  expected: 'Seeds keep lists and do not gossip.',
  showsHabit: true,
  takes: { about: 'the seeds (default: all)' },
  isLoadIndependent: true,
  isConclusive: true,
  inspect(run) {
    const gossip = run.index.messages('gossip');
    const results = run.checked('seed').flatMap((seed) => {
      const copy = gossip.find(({ from }) => from === seed);
      return copy ? failed(`${seed} sent gossip`, copy) : held(`${seed} sent no gossip`, gossip);
    });
    return { results, unknownMessage: 'no gossip was seen beside a seed' };
  },
});

export const membershipChecks = {
  listed,
  removed,
  'seeds-do-not-gossip': seedsDoNotGossip,
} as const satisfies Record<string, Check>;
