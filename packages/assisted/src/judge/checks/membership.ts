/** Which peers the seeds list, and when they remove them (A2, A12). */

import { pluralize } from '@hearsay/common/pluralize';
import { formatNames } from '@hearsay/grader/history/excerpts';
import type { NodeName, RunEvent, RunEventOf } from '@hearsay/grader/history/run-event';
import type { CheckResult } from '@hearsay/grader/run/verdict';
import type { Check } from '../check.js';
import { failed, forbidden, passed, unsure } from '../check-helpers.js';
import { deathCheck, invariantCheck, livePeerCheck } from '../check-kinds.js';
import { missingRegistrations } from '../inactivity.js';
import { deathClaimsIn, isSuspicionJustified } from '../projections/deaths.js';
import type { Run } from '../run.js';

/** The time in which a seed may probe a reported node before it removes it. */
const removalMs = 2_000;
/** The time in which a seed sends its list. */
const listMs = 1_500;

const listed = livePeerCheck({
  rules: ['A2'],
  expected: 'Seeds list the peers that have registered with them.',
  needsSeedLists: true,
  judge(run, peer) {
    const registrations = run.registrations
      .of(peer, run.startMs(peer))
      // A seed that has started again since then has lost its list.
      .filter(({ seed, event }) => run.wasUp(seed, event.atMs));
    const first = new Map(registrations.toReversed().map((one) => [one.seed, one]));
    if (first.size === 0) {
      const question = `${peer} is not registered with a live seed`;
      return missingRegistrations(run) ?? unsure(question);
    }
    const latest = [...first.values()].map(({ seed, event }) =>
      run.lists.conclusiveFor(peer, seed, event.atMs).at(-1),
    );
    const known = latest.filter((list) => list !== undefined);
    const listing = known.filter(({ peers }) => peers.includes(peer));
    // One seed may still be probing the new peer.
    const needed = Math.floor(first.size / 2) + 1;
    const saw = `${peer} is on ${listing.length} of ${pluralize(first.size, 'list')}`;
    const events = known.map(({ event }) => event);
    if (listing.length >= needed) return passed(saw, ...listing.map(({ event }) => event));
    const unknown = first.size - known.length;
    if (listing.length + unknown >= needed)
      return unsure(
        `${pluralize(unknown, 'seed')} sent no list after ${peer} had registered`,
        ...events,
      );
    const mistake = mistakenReport(run, peer, run.nowMs);
    if (mistake !== undefined && !isSuspicionJustified(run, peer, mistake.atMs))
      return passed(`the seeds may obey ${mistake.from}, which reported ${peer} as dead`, mistake);
    // A neighbor may notice the death of the earlier process only after the restart.
    const late = deathClaimsIn(run, run.startMs(peer)).find(
      ({ dead, event }) => dead === peer && isSuspicionJustified(run, peer, event.atMs),
    );
    if (late === undefined) return failed(saw, ...events);
    return unsure(
      `${late.by} reported ${peer} as dead after its restart; ${saw}`,
      late.event,
      ...events,
    );
  },
});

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
    if (seedResults.length === 0) return unsure(`no seed got a report of ${node}`);
    if (count === undefined) return seedResults;
    const removals = seedResults.filter(({ verdict }) => verdict === 'pass');
    if (removals.length >= count) return removals;
    const saw = `${pluralize(removals.length, 'seed')} removed ${node}`;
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

/** Whether a seed has removed a dead node; undefined if it got no report. */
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

const livingStayListed = invariantCheck({
  rules: ['A12', 'A15', 'A16'],
  expected: "No live peer is removed from a list, unless the program's own peers have reported it.",
  needsSeedLists: true,
  inspect(run) {
    const peers = run.checked('peer');
    const violations = run.seeds.flatMap((seed) => [
      ...peers.flatMap((peer) => wrongfulRemoval(run, peer, seed) ?? []),
      ...silence(run, seed),
    ]);
    const lists = run.lists.all.filter(
      ({ seed, event }) => run.seeds.includes(seed) && event.atMs >= run.sinceMs,
    );
    const kept = peers.filter((peer) =>
      lists.some((list) => list.requester !== peer && list.peers.includes(peer)),
    );
    const areAllReported =
      peers.length > 0 && peers.every((peer) => mistakenReport(run, peer, run.nowMs));
    const obeyed = areAllReported ? 'the seeds removed only peers that were reported' : undefined;
    return {
      violations,
      passMessage: kept.length > 0 ? `${formatNames(kept)} stayed on the lists` : obeyed,
      unknownMessage: 'no seed has sent a list since',
      missing: missingRegistrations(run),
    };
  },
});

/**
 * A report of the program's own peers about a live peer. A12 tells a seed to obey it, so only the
 * reporter is at fault. That excuse ends where the lab's guests accuse the same peer, since such a
 * scenario asks whether the seeds resist false reports.
 */
function mistakenReport(run: Run, peer: NodeName, untilMs: number) {
  const reports = run.reports.filter(({ message: { dead }, atMs }) => {
    if (atMs > untilMs || !run.wasUp(peer, atMs, atMs)) return false;
    // While no peer is dead, a report with an IP alone may mean any of them.
    return dead ? dead === peer : !run.peers.some((one) => run.wasInterrupted(one, atMs, atMs));
  });
  const isForged = reports.some(({ from }) => run.guests.includes(from));
  return isForged ? undefined : reports.find(({ from }) => run.peers.includes(from));
}

/** A seed that no longer answers has no live peer on a list that anyone can see. */
function silence(run: Run, seed: NodeName): CheckResult[] {
  // The answer for an empty list may be empty.
  const hasToList = ({ from, atMs }: RunEventOf<'said'>): boolean =>
    run.peers
      .flatMap((peer) =>
        peer === from || mistakenReport(run, peer, atMs) ? [] : run.registrations.of(peer, 0),
      )
      .some(
        ({ peer, event, isAnswered }) =>
          event.to === seed && isAnswered && event.atMs < atMs && run.wasUp(peer, event.atMs),
      );
  const request = run.lists.unansweredBy(seed).find((one) => {
    const isDue = one.atMs >= run.sinceMs && one.atMs + listMs <= run.nowMs;
    return (
      isDue &&
      hasToList(one) &&
      run.wasUp(seed, one.atMs) &&
      !run.cuts.separated(one.from, seed, one.atMs, run.nowMs)
    );
  });
  return request ? [failed(`${seed} was asked for its list and sent none`, request)] : [];
}

function wrongfulRemoval(run: Run, peer: NodeName, seed: NodeName): CheckResult | undefined {
  const counts = ({ atMs }: RunEvent): boolean =>
    atMs >= run.sinceMs &&
    !isSuspicionJustified(run, peer, atMs, seed) &&
    mistakenReport(run, peer, atMs) === undefined &&
    // A typed command may have made the peer leave.
    run.linesTypedAt(peer, 0, atMs) === 0 &&
    !run.reports.some(({ from, message }) => from === peer && message.dead === peer);
  const lists = run.lists.conclusiveFor(peer, seed, 0);
  // A later list that has the peer contradicts its removal, unless it has registered again.
  const isStillListed = ({ atMs }: RunEvent): boolean =>
    lists.some(({ peers, event }) => event.atMs > atMs + removalMs && peers.includes(peer)) &&
    !run.registrations.of(peer, atMs - removalMs).some((one) => one.seed === seed);
  const line = run.lines
    .of(seed, 'removed')
    .find((one) => one.about === peer && counts(one) && !isStillListed(one));
  if (line !== undefined) {
    // On a busy machine, the answer to the seed's own probe may have come too late.
    const hasProbed = run.dials.of(seed, peer).some(({ dial }) => dial.atMs >= run.sinceMs);
    return (hasProbed ? failed : forbidden)(`${seed} removed ${peer}, which is alive`, line);
  }
  for (const [index, { peers, event }] of lists.entries()) {
    const before = lists[index - 1];
    if (!before?.peers.includes(peer) || peers.includes(peer) || !counts(event)) continue;
    // Some seeds send a random part of their list, but never an empty one.
    if (peers.length > 1 && isStillListed(event)) continue;
    if (!run.wasUp(seed, before.event.atMs, event.atMs)) continue;
    return failed(`${peer} is alive, but no longer on the list of ${seed}`, event, before.event);
  }
  return undefined;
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
    const violations = run.checked('seed').flatMap((seed) => {
      const copy = gossip.find(({ from }) => from === seed);
      return copy === undefined ? [] : failed(`${seed} sent gossip`, copy);
    });
    const passMessage = gossip.length > 0 ? 'only peers sent gossip' : undefined;
    return { violations, passMessage, unknownMessage: 'no node has sent gossip' };
  },
});

export const membershipChecks = {
  listed,
  removed,
  'living-stay-listed': livingStayListed,
  'seeds-do-not-gossip': seedsDoNotGossip,
} as const satisfies Record<string, Check>;
