/**
 * Lists change only if a majority of the seeds agrees (A16). Each program has its own messages
 * between seeds, so these checks read only the effect: the lists that seeds send while no majority
 * can have agreed.
 */

import type { SentPeerList } from '@hearsay/grader/history/peer-lists';
import type { NodeName, RunEvent } from '@hearsay/grader/history/run-event';
import type { CheckResult } from '@hearsay/grader/run/verdict';
import type { Check } from '../check.js';
import { failed, held } from '../check-helpers.js';
import { invariantCheck } from '../check-kinds.js';
import { deadNodesOf } from '../projections/deaths.js';
import type { Run } from '../run.js';

/** The time in which a seed changes its list. An earlier list does not show that it refused. */
const decisionMs = 3_000;
/** A text with a port, or with binary data, may be a list that the lab cannot read. */
const addressPattern = /(?<![\d.])\d{4,5}(?![\d.])|\\u\{/;

/** What the seeds did about one peer. */
interface Finding {
  readonly peer: NodeName;
  readonly violations: readonly CheckResult[];
  /** The requests for the change that a seed had the time for, and did not follow. */
  readonly refused: readonly RunEvent[];
}

/**
 * Says how few seeds could vote since a time, such as `only 2 of 4 seeds`; undefined if they were a
 * majority. @param newcomer a peer that the voters must be able to reach.
 */
function minorityOf(
  run: Run,
  fromMs: number,
  toMs: number,
  newcomer?: NodeName,
): string | undefined {
  const { seeds } = run;
  const isAbsent = (seed: NodeName): boolean =>
    [
      ...run.availability.downtimesIn(seed, fromMs, toMs),
      ...(newcomer === undefined ? [] : run.cuts.of(seed, newcomer)),
    ].some((absence) => absence.fromMs <= fromMs && absence.toMs > toMs);
  const voters = seeds.filter((seed) => !isAbsent(seed)).length;
  return 2 * voters > seeds.length ? undefined : `only ${voters} of ${seeds.length} seeds`;
}

/** A seed without a majority may send empty lists, which says nothing about one peer. */
function hasOthers({ peers, requester }: SentPeerList): boolean {
  return peers.some((peer) => peer !== requester);
}

function combine(findings: readonly Finding[], refusal: string, unknownMessage: string) {
  const results = findings.flatMap(({ peer, violations, refused }) => [
    ...violations,
    ...held(`${refusal} ${peer}`, refused),
  ]);
  return { results, unknownMessage };
}

const newcomersNeedMajority = invariantCheck({
  rules: ['A16'],
  expected:
    'A seed tells other peers about a new peer only if a majority of the seeds are running and ' +
    'can reach the new peer.',
  takes: { about: 'the new peers and guests (default: all)' },
  needsSeedLists: true,
  inspect(run) {
    const peers = run.allPeers.filter((peer) => run.about?.includes(peer) ?? true);
    return combine(
      peers.flatMap((peer) => inspectNewcomer(run, peer) ?? []),
      'without a majority, no seed listed',
      'no list shows what a seed without a majority does with a new peer',
    );
  },
});

function inspectNewcomer(run: Run, peer: NodeName): Finding | undefined {
  const registrations = run.registrations.of(peer, 0);
  const first = registrations[0]?.event;
  if (first === undefined || first.atMs < run.sinceMs) return undefined;
  const minorityAt = ({ atMs }: RunEvent) => minorityOf(run, first.atMs, atMs, peer);
  const lists = run.seeds
    .flatMap((seed) => run.lists.conclusiveFor(peer, seed, first.atMs))
    .filter(({ event }) => minorityAt(event) !== undefined);
  const violations = lists
    .filter(({ peers }) => peers.includes(peer))
    .map(({ seed, event }) =>
      failed(`${seed} listed ${peer}, though ${minorityAt(event)} could reach it`, event, first),
    );
  const refused = registrations.filter(({ seed, event }) => {
    const isInTime = (one: RunEvent): boolean =>
      one.atMs >= event.atMs + decisionMs && minorityAt(one) !== undefined;
    const isLeftOut = lists.some(
      (one) => one.seed === seed && hasOthers(one) && isInTime(one.event),
    );
    return isLeftOut || requestsTurnedDown(run, seed).some(isInTime);
  });
  const events = refused.map(({ event }) => event);
  return { peer, violations, refused: isListable(run, peer) ? events : [] };
}

/**
 * The requests for its list that a seed has answered with no peer: with an error, an empty list,
 * or not at all. They count only if the seed has sent the same requester a list at another time,
 * which shows that it understands the request.
 */
function requestsTurnedDown(run: Run, seed: NodeName): RunEvent[] {
  const lists = run.lists.all.filter((list) => list.seed === seed && hasOthers(list));
  const requests = [...run.index.messages('register'), ...run.index.messages('list-request')];
  return requests.filter(({ from, to, atMs }) => {
    const served = lists.flatMap(({ requester, event }) => (requester === from ? event : []));
    if (to !== seed || served.length === 0 || !run.couldTalk(from, seed, atMs)) return false;
    const unread = run.unread
      .between([seed], [from])
      .filter(({ text }) => addressPattern.test(text));
    const isAnswer = (one: RunEvent): boolean => one.atMs >= atMs && one.atMs <= atMs + decisionMs;
    return atMs + decisionMs <= run.nowMs && ![...served, ...unread].some(isAnswer);
  });
}

/** Seeds that never list a guest may not understand its messages. */
function isListable(run: Run, peer: NodeName): boolean {
  if (!run.guests.includes(peer)) return true;
  return run.lists.all.some(
    ({ isAnswer, requester, peers }) =>
      isAnswer && peers.some((one) => one !== requester && run.guests.includes(one)),
  );
}

const removalsNeedMajority = invariantCheck({
  rules: ['A16'],
  expected: 'No seed removes a dead peer unless a majority of the seeds runs.',
  takes: { about: 'the dead nodes (default: all)' },
  needsSeedLists: true,
  inspect(run) {
    const findings = deadNodesOf(run).map(({ node: peer, atMs }): Finding => {
      const bySeed = run.seeds.map((seed) => inspectRemoval(run, peer, seed, atMs));
      const violations = bySeed.flatMap((finding) => finding.violations);
      return { peer, violations, refused: bySeed.flatMap(({ refused }) => refused) };
    });
    return combine(
      findings,
      'without a majority, no seed removed',
      'no list or log shows what a seed without a majority does with a reported peer',
    );
  },
});

/** Lists decide. A seed's log counts only if no list shows the outcome. */
function inspectRemoval(
  run: Run,
  peer: NodeName,
  seed: NodeName,
  diedMs: number,
): Omit<Finding, 'peer'> {
  const minorityAt = ({ atMs }: RunEvent) => minorityOf(run, diedMs, atMs);
  const counts = (event: RunEvent): boolean =>
    event.atMs >= diedMs && minorityAt(event) !== undefined;
  const removal = (event: RunEvent, ...more: RunEvent[]) => {
    const saw = `${seed} removed ${peer}, though ${minorityAt(event)} were running`;
    return { violations: [failed(saw, event, ...more)], refused: [] };
  };
  const lists = run.lists.conclusiveFor(peer, seed, 0).filter(hasOthers);
  const last = lists.findLast(({ event }) => counts(event));
  const listing = lists.findLast(
    ({ peers, event }) => peers.includes(peer) && event.atMs <= (last?.event.atMs ?? diedMs),
  );
  // An earlier list may have lost the peer while the seeds had a majority.
  const next = listing && lists[lists.indexOf(listing) + 1];
  if (listing && next && counts(next.event)) {
    const hasKeptList = run.wasUp(seed, listing.event.atMs, next.event.atMs);
    if (hasKeptList) return removal(next.event, listing.event);
  }
  const line = run.lines.of(seed, 'removed').find((one) => one.about === peer && counts(one));
  const listedMs = listing?.event.atMs ?? Number.NEGATIVE_INFINITY;
  if (line !== undefined && line.atMs > listedMs) return removal(line);
  // A seed may send no list without a majority. What it does later shows that it kept the peer.
  const keptMs = Math.max(
    ...lists.flatMap(({ peers, event }) => (peers.includes(peer) ? event.atMs : [])),
    ...run.lines.of(seed, 'removed').flatMap(({ about, atMs }) => (about === peer ? atMs : [])),
  );
  const refused = run.reports.filter(
    (one) =>
      one.to === seed &&
      one.message.dead === peer &&
      counts(one) &&
      minorityOf(run, diedMs, one.atMs + decisionMs) !== undefined &&
      one.atMs + decisionMs <= keptMs,
  );
  return { violations: [], refused };
}

export const seedMajorityChecks = {
  'newcomers-need-majority': newcomersNeedMajority,
  'removals-need-majority': removalsNeedMajority,
} as const satisfies Record<string, Check>;
