/** Which peers the seeds list, and when they remove them (A2, A12). */

import { pluralize } from '@hearsay/common/pluralize';
import type { NodeName } from '../../history/run-event.js';
import type { Check, CheckResult } from '../check.js';
import {
  type CheckViolation,
  deathCheck,
  failed,
  forbidden,
  formatNames,
  invariantCheck,
  livePeerCheck,
  passed,
  unsure,
} from '../check-helpers.js';
import { missingOr, missingRegistrations } from '../inactivity.js';
import { isSuspicionJustified } from '../projections/deaths.js';
import type { Run } from '../run.js';

/** The time in which a seed may probe a reported node before it removes it. */
const removalMs = 2_000;
/** The time in which a seed sends its list. */
const listMs = 1_500;

const listed = livePeerCheck({
  rules: ['A2'],
  expected: 'Seeds list the peers that have registered with them.',
  needsSeedLists: true,
  judge: (run) => (peer) => {
    const registrations = run.registrations
      .of(peer, run.startMs(peer))
      // A seed that has started again since then has lost its list.
      .filter(({ seed, event }) => run.wasUp(seed, event.atMs));
    const first = new Map(registrations.toReversed().map((one) => [one.seed, one]));
    if (first.size === 0) {
      const question = `${peer} is not registered with a live seed`;
      return missingOr(missingRegistrations(run), question);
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
    (run) =>
    ({ node, atMs }) => {
      const { count } = run;
      // Only the seeds that got a report can be judged.
      const seeds = run.seeds.filter((seed) => run.wasUp(seed, atMs));
      const seedResults = seeds.flatMap((seed) => judgeRemoval(run, node, seed, atMs) ?? []);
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
  run: Run,
  node: NodeName,
  seed: NodeName,
  diedMs: number,
): CheckResult | undefined {
  // A guest may have told the seed, too: the node is dead.
  const report = run.reports.all.find(
    (one) =>
      one.seed === seed && one.dead === node && one.reporter !== node && one.event.atMs >= diedMs,
  );
  const reportByIp = run.reports.all.find(
    (one) => one.seed === seed && one.dead === undefined && one.event.atMs >= diedMs,
  );
  const reportEvent = report?.event ?? reportByIp?.event;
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
  // An IP alone may belong to several nodes.
  const saw = `${seed} got a report of ${node}, but still lists it`;
  return (report === undefined ? unsure : failed)(saw, list.event, reportEvent);
}

const livingStayListed = invariantCheck({
  rules: ['A12', 'A15', 'A16'],
  expected: 'No live peer is removed from a list.',
  takes: { about: 'the peers (default: all)' },
  needsSeedLists: true,
  inspect(run) {
    const peers = run.checked('peer');
    const seeds = run.seeds;
    const pairs = peers.flatMap((peer) => seeds.map((seed) => ({ peer, seed })));
    const violations = pairs.flatMap(({ peer, seed }) =>
      wrongfulRemovals(run, peer, seed, run.sinceMs),
    );
    violations.push(...seeds.flatMap((seed) => silence(run, seed, run.sinceMs)));
    const lists = run.lists.all.filter(
      ({ seed, event }) => seeds.includes(seed) && event.atMs >= run.sinceMs,
    );
    const kept = peers.filter((peer) =>
      lists.some((list) => list.requester !== peer && list.peers.includes(peer)),
    );
    return {
      violations,
      passMessage: kept.length > 0 ? `${formatNames(kept)} stayed on the lists` : undefined,
      unknownMessage: 'no seed has sent a list since',
      missing: missingRegistrations(run),
    };
  },
});

/** A seed that no longer answers has no live peer on a list that anyone can see. */
function silence(run: Run, seed: NodeName, sinceMs: number): CheckViolation[] {
  const [request] = run.listRequests
    .unansweredBy(seed, sinceMs, run.nowMs - listMs)
    .filter(
      ({ from, atMs }) =>
        hasToList(run, seed, from, atMs) &&
        run.wasUp(seed, atMs) &&
        !run.cuts.separated(from, seed, atMs, run.nowMs),
    );
  if (request === undefined) return [];
  return [{ saw: `${seed} was asked for its list and sent none`, evidence: [request] }];
}

/** Whether a live peer was registered with a seed; the answer for an empty list may be empty. */
function hasToList(run: Run, seed: NodeName, asker: NodeName, atMs: number): boolean {
  return [...run.registrations.all].some(
    ({ peer, seed: registeredWith, event, isAnswered }) =>
      registeredWith === seed &&
      isAnswered &&
      peer !== asker &&
      event.atMs < atMs &&
      run.peers.includes(peer) &&
      run.wasUp(peer, event.atMs),
  );
}

function wrongfulRemovals(
  run: Run,
  peer: NodeName,
  seed: NodeName,
  sinceMs: number,
): CheckViolation[] {
  const isExcused = (atMs: number): boolean =>
    isSuspicionJustified(run, peer, atMs, seed) ||
    // A typed command may have made the peer leave.
    run.processes.linesTypedAt(peer, Number.NEGATIVE_INFINITY, atMs) > 0 ||
    run.reports.all.some(({ reporter, dead }) => reporter === peer && dead === peer);
  const line = run.lines
    .of(seed, 'removed')
    .find(({ about, atMs }) => about === peer && atMs >= sinceMs && !isExcused(atMs));
  if (line !== undefined) return [forbidden(`${seed} removed ${peer}, which is alive`, line)];
  const lists = run.lists.conclusiveFor(peer, seed, Number.NEGATIVE_INFINITY);
  const index = lists.findIndex(
    ({ peers, event }, at) =>
      event.atMs >= sinceMs &&
      !peers.includes(peer) &&
      lists[at - 1]?.peers.includes(peer) === true &&
      run.wasUp(seed, lists[at - 1]?.event.atMs ?? 0, event.atMs) &&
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
  inspect(run) {
    const { firstGossip } = run.traces;
    const violations = run.checked('seed').flatMap((seed): CheckViolation[] => {
      const copy = firstGossip.get(seed);
      return copy === undefined ? [] : [{ saw: `${seed} sent gossip`, evidence: [copy] }];
    });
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
