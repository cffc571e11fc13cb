/** Seeds keep live peers on their lists (A12, A15, A16). */

import { formatNames } from '@hearsay/grader/history/excerpts';
import type { NodeName, RunEvent, RunEventOf } from '@hearsay/grader/history/run-event';
import type { CheckResult } from '@hearsay/grader/run/verdict';
import type { Check } from '../check.js';
import { failed, forbidden, held, passed } from '../check-helpers.js';
import { invariantCheck } from '../check-kinds.js';
import { missingRegistrations } from '../inactivity.js';
import { isSuspicionJustified, mistakenReport, removalMs } from '../projections/deaths.js';
import type { Run } from '../run.js';

/** The time in which a seed sends its list. */
const listMs = 1_500;

const livingStayListed = invariantCheck({
  rules: ['A12', 'A15', 'A16'],
  expected: "No live peer is removed from a list, unless the program's own peers have reported it.",
  needsSeedLists: true,
  inspect(run) {
    const peers = run.checked('peer');
    const silences = run.seeds.flatMap((seed) => silence(run, seed));
    return {
      results: [...silences, ...peers.flatMap((peer) => judgeStay(run, peer))],
      unknownMessage: 'no list since has had a live peer',
      missing: missingRegistrations(run),
    };
  },
});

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

function judgeStay(run: Run, peer: NodeName): CheckResult[] {
  const removals = run.seeds.flatMap((seed) => removalsOf(run, peer, seed));
  const wrongful = removals.filter(({ seed, event }) => !mayRemove(run, peer, seed, event.atMs));
  if (wrongful.length > 0) return wrongful.map((removal) => wrongfulRemoval(run, peer, removal));
  const report = mistakenReport(run, peer, run.nowMs);
  const events = removals.map(({ event }) => event);
  if (report !== undefined)
    return [
      passed(`the seeds may remove ${peer}, which ${report.from} has reported`, report, ...events),
    ];
  // A peer that was dead or out of reach for a seed shows nothing there.
  const listing = run.seeds
    .filter((seed) => removals.every((one) => one.seed !== seed))
    .flatMap((seed) => run.lists.conclusiveFor(peer, seed, run.sinceMs))
    .filter(({ peers }) => peers.includes(peer));
  const seeds = formatNames([...new Set(listing.map(({ seed }) => seed))]);
  return held(
    `${peer} stayed on the lists of ${seeds}`,
    listing.map(({ event }) => event),
  );
}

/** A log line of a seed, or a list that lacks a peer which the list `before` had. */
interface Removal {
  readonly seed: NodeName;
  readonly event: RunEvent;
  readonly before?: RunEvent;
}

function removalsOf(run: Run, peer: NodeName, seed: NodeName): Removal[] {
  const lists = run.lists.conclusiveFor(peer, seed, 0);
  // A later list that has the peer contradicts its removal, unless it has registered again.
  const isStillListed = ({ atMs }: RunEvent): boolean =>
    lists.some(({ peers, event }) => event.atMs > atMs + removalMs && peers.includes(peer)) &&
    !run.registrations.of(peer, atMs - removalMs).some((one) => one.seed === seed);
  const logged = run.lines
    .of(seed, 'removed')
    .filter((line) => line.about === peer && !isStillListed(line))
    .map((event) => ({ seed, event }));
  const unlisted = lists.flatMap(({ peers, event }, index) => {
    const before = lists[index - 1];
    if (!before?.peers.includes(peer) || peers.includes(peer)) return [];
    // Some seeds send a random part of their list, but never an empty one.
    if (peers.length > 1 && isStillListed(event)) return [];
    if (!run.wasUp(seed, before.event.atMs, event.atMs)) return [];
    return { seed, event, before: before.event };
  });
  return [...logged, ...unlisted].filter(({ event }) => event.atMs >= run.sinceMs);
}

function mayRemove(run: Run, peer: NodeName, seed: NodeName, atMs: number): boolean {
  return (
    isSuspicionJustified(run, peer, atMs, seed) ||
    mistakenReport(run, peer, atMs) !== undefined ||
    // A typed command may have made the peer leave.
    run.linesTypedAt(peer, 0, atMs) > 0 ||
    run.reports.some(({ from, message }) => from === peer && message.dead === peer)
  );
}

function wrongfulRemoval(run: Run, peer: NodeName, { seed, event, before }: Removal): CheckResult {
  if (before !== undefined)
    return failed(`${peer} is alive, but no longer on the list of ${seed}`, event, before);
  // On a busy machine, the answer to the seed's own probe may have come too late.
  const hasProbed = run.dials.of(seed, peer).some(({ dial }) => dial.atMs >= run.sinceMs);
  return (hasProbed ? failed : forbidden)(`${seed} removed ${peer}, which is alive`, event);
}

export const liveListingChecks = {
  'living-stay-listed': livingStayListed,
} as const satisfies Record<string, Check>;
