/** Which peers the seeds list, and when they remove them (A2, A12). */
import { pluralize } from '@hearsay/common/pluralize';
import type { NodeName } from '../../history/run-event.js';
import type { RunHistory } from '../../history/run-history.js';
import type { Check, CheckResult } from '../check.js';
import {
  type CheckViolation,
  checkedNodes,
  deathCheck,
  failed,
  formatNames,
  invariantCheck,
  livePeerCheck,
  nodesWithRole,
  passed,
  unsure,
} from '../check-helpers.js';
import { missingOr, missingRegistrations } from '../inactivity.js';
import { availabilityIn } from '../projections/availability.js';
import { cutsIn } from '../projections/cuts.js';
import { deadNodeReportsIn, isSuspicionJustified } from '../projections/deaths.js';
import { listRequestsIn } from '../projections/list-requests.js';
import { logLinesIn } from '../projections/log-lines.js';
import { messageTracesIn } from '../projections/message-traces.js';
import { peerListsIn } from '../projections/peer-lists.js';
import { processesIn } from '../projections/processes.js';
import { registrationsIn } from '../projections/registrations.js';

/** The time in which a seed may probe a reported node before it removes it. */
const removalMs = 2_000;
/** The time in which a seed sends its list. */
const listMs = 1_500;

const listed = livePeerCheck({
  rules: ['A2'],
  expected: 'Seeds list the peers that have registered with them.',
  needsSeedLists: true,
  judge: (history) => (peer) => {
    const availability = availabilityIn(history);
    const registrations = registrationsIn(history)
      .of(peer, availability.runStartMs(peer, history.nowMs))
      // A seed that has started again since then has lost its list.
      .filter(({ seed, event }) => availability.wasUp(seed, event.atMs, history.nowMs));
    const first = new Map(registrations.toReversed().map((one) => [one.seed, one]));
    if (first.size === 0) {
      const question = `${peer} is not registered with a live seed`;
      return missingOr(missingRegistrations(history), question);
    }
    const latest = [...first.values()].map(({ seed, event }) =>
      peerListsIn(history).conclusiveFor(peer, seed, event.atMs).at(-1),
    );
    const known = latest.filter((list) => list !== undefined);
    const listing = known.filter(({ peers }) => peers.includes(peer));
    // One seed may still be probing the new peer.
    const needed = Math.floor(first.size / 2) + 1;
    const saw = `${peer} is on ${listing.length} of ${pluralize(first.size, 'list')}`;
    const events = known.map(({ event }) => event);
    if (listing.length >= needed) return passed(saw, ...listing.map(({ event }) => event));
    const unknown = first.size - known.length;
    if (listing.length + unknown < needed) return failed(saw, ...events);
    return unsure(`${saw}, and ${unknown} of them have not been seen since`, ...events);
  },
});

const removed = deathCheck({
  rules: ['A12'],
  expected: 'A seed removes a node that was reported dead.',
  takes: { count: 'the least number of seeds that remove it (default: all that got a report)' },
  needsSeedLists: true,
  judge:
    (history, { count }) =>
    ({ node, atMs }) => {
      // Only the seeds that got a report can be judged.
      const seeds = nodesWithRole(history, 'seed', 'no guests').filter((seed) =>
        availabilityIn(history).wasUp(seed, atMs, history.nowMs),
      );
      const seedResults = seeds.flatMap((seed) => judgeRemoval(history, node, seed, atMs) ?? []);
      if (seedResults.length === 0) return unsure(`no seed got a report of ${node}`);
      if (count === undefined) return seedResults;
      const removals = seedResults.filter(({ verdict }) => verdict === 'pass');
      if (removals.length >= count) return removals;
      const saw = `${pluralize(removals.length, 'seed')} removed ${node}`;
      const possible = seedResults.filter(({ verdict }) => verdict !== 'fail').length;
      return possible >= count || seedResults.length < count ? unsure(saw) : seedResults;
    },
});

/** Whether a seed has removed a dead node; undefined if it got no report. */
function judgeRemoval(
  history: RunHistory,
  node: NodeName,
  seed: NodeName,
  diedMs: number,
): CheckResult | undefined {
  // A guest may have told the seed, too: the node is dead.
  const report = deadNodeReportsIn(history).all.find(
    (one) =>
      one.seed === seed && one.dead === node && one.reporter !== node && one.event.atMs >= diedMs,
  );
  const reportByIp = deadNodeReportsIn(history).all.find(
    (one) => one.seed === seed && one.dead === undefined && one.event.atMs >= diedMs,
  );
  const reportEvent = report?.event ?? reportByIp?.event;
  const line = logLinesIn(history)
    .of(seed, 'removed')
    .find(({ about, atMs }) => about === node && atMs >= diedMs);
  const list = peerListsIn(history).conclusiveFor(node, seed, diedMs).at(-1);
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
  // An IP alone may belong to several nodes.
  const saw = `${seed} got a report of ${node}, but still lists it`;
  return (report === undefined ? unsure : failed)(saw, list.event, reportEvent);
}

const livingStayListed = invariantCheck({
  rules: ['A12', 'A15', 'A16'],
  expected: 'No live peer is removed from a list.',
  takes: { about: 'the peers (default: all)' },
  needsSeedLists: true,
  inspect(history, parameters) {
    const peers = checkedNodes(history, parameters, 'peer');
    const seeds = nodesWithRole(history, 'seed', 'no guests');
    const pairs = peers.flatMap((peer) => seeds.map((seed) => ({ peer, seed })));
    const violations = pairs.flatMap(({ peer, seed }) =>
      wrongfulRemovals(history, peer, seed, parameters.sinceMs),
    );
    violations.push(...seeds.flatMap((seed) => silence(history, seed, parameters.sinceMs)));
    const lists = peerListsIn(history).all.filter(
      ({ seed, event }) => seeds.includes(seed) && event.atMs >= parameters.sinceMs,
    );
    const kept = peers.filter((peer) =>
      lists.some((list) => list.requester !== peer && list.peers.includes(peer)),
    );
    return {
      violations,
      passMessage: kept.length > 0 ? `${formatNames(kept)} stayed on the lists` : undefined,
      unknownMessage: 'no seed has sent a list since',
      missing: missingRegistrations(history),
    };
  },
});

/** A seed that no longer answers has no live peer on a list that anyone can see. */
function silence(history: RunHistory, seed: NodeName, sinceMs: number): CheckViolation[] {
  const [request] = listRequestsIn(history)
    .unansweredBy(seed, sinceMs, history.nowMs - listMs)
    .filter(
      ({ from, atMs }) =>
        hasToList(history, seed, from, atMs) &&
        availabilityIn(history).wasUp(seed, atMs, history.nowMs) &&
        !cutsIn(history).separated(from, seed, atMs, history.nowMs),
    );
  if (request === undefined) return [];
  return [{ saw: `${seed} was asked for its list and sent none`, evidence: [request] }];
}

/** Whether a live peer was registered with a seed; the answer for an empty list may be empty. */
function hasToList(history: RunHistory, seed: NodeName, asker: NodeName, atMs: number): boolean {
  return [...registrationsIn(history).all].some(
    ({ peer, seed: registeredWith, event, isAnswered }) =>
      registeredWith === seed &&
      isAnswered &&
      peer !== asker &&
      event.atMs < atMs &&
      nodesWithRole(history, 'peer', 'no guests').includes(peer) &&
      availabilityIn(history).wasUp(peer, event.atMs, history.nowMs),
  );
}

function wrongfulRemovals(
  history: RunHistory,
  peer: NodeName,
  seed: NodeName,
  sinceMs: number,
): CheckViolation[] {
  const isExcused = (atMs: number): boolean =>
    isSuspicionJustified(history, peer, atMs, seed) ||
    // A typed command may have made the peer leave.
    processesIn(history).linesTypedAt(peer, Number.NEGATIVE_INFINITY, atMs) > 0 ||
    deadNodeReportsIn(history).all.some(({ reporter, dead }) => reporter === peer && dead === peer);
  const line = logLinesIn(history)
    .of(seed, 'removed')
    .find(({ about, atMs }) => about === peer && atMs >= sinceMs && !isExcused(atMs));
  if (line !== undefined)
    return [{ saw: `${seed} removed ${peer}, which is alive`, evidence: [line] }];
  const lists = peerListsIn(history).conclusiveFor(peer, seed, Number.NEGATIVE_INFINITY);
  const index = lists.findIndex(
    ({ peers, event }, at) =>
      event.atMs >= sinceMs &&
      !peers.includes(peer) &&
      lists[at - 1]?.peers.includes(peer) === true &&
      availabilityIn(history).wasUp(seed, lists[at - 1]?.event.atMs ?? 0, event.atMs) &&
      !isExcused(event.atMs),
  );
  const [before, after] = [lists[index - 1], lists[index]];
  if (before === undefined || after === undefined) return [];
  const saw = `${peer} is alive, but no longer on the list of ${seed}`;
  return [{ saw, evidence: [after.event, before.event] }];
}

const seedsDoNotGossip = invariantCheck({
  rules: ['A2'],
  expected: 'Seeds keep lists and do not gossip.',
  takes: { about: 'the seeds (default: all)' },
  isLoadIndependent: true,
  isConclusive: true,
  inspect(history, parameters) {
    const { firstGossip } = messageTracesIn(history);
    const violations = checkedNodes(history, parameters, 'seed').flatMap(
      (seed): CheckViolation[] => {
        const copy = firstGossip.get(seed);
        return copy === undefined ? [] : [{ saw: `${seed} sent gossip`, evidence: [copy] }];
      },
    );
    const passMessage = firstGossip.size > 0 ? 'only peers sent gossip' : undefined;
    return { violations, passMessage, unknownMessage: 'no node has sent gossip' };
  },
});

export const membershipChecks = {
  listed,
  removed,
  'living-stay-listed': livingStayListed,
  'seeds-do-not-gossip': seedsDoNotGossip,
} as const satisfies Record<string, Check>;
