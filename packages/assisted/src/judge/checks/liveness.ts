/** Neighbors send each other liveness requests and answer them (A10). */

import { medianOf } from '@hearsay/common/averages';
import { formatSeconds } from '@hearsay/common/number-format';
import { pluralize } from '@hearsay/common/pluralize';
import type { NodeName } from '@hearsay/grader/history/run-event';
import type { CheckResult } from '@hearsay/grader/run/verdict';
import type { Check } from '../check.js';
import { allMustPass, failed, onePassSuffices, passed, unsure } from '../check-helpers.js';
import { eventualCheck, livePeerCheck } from '../check-kinds.js';
import { missingLiveness } from '../inactivity.js';
import { burstMs, gapsBetween, roundsOf } from '../projections/liveness-requests.js';
import { roundShareMin } from '../projections/misses.js';
import type { Run } from '../run.js';
import { unlessUnread, wireUnreadable } from '../unseen.js';

/**
 * How much a program's interval may differ from that of the assignment, which is less than one
 * second in 13. The minimum is for short intervals on slow machines.
 */
const intervalToleranceShare = 0.06;
const intervalToleranceMs = 150;
/** The median of so many intervals shows the usual one. */
const measuredIntervals = 3;
/** If this share of the times between requests agrees, the requests are no repetitions. */
const regularShareMin = 0.75;
/** How late a request may be: a share of the interval, but at least this many milliseconds. */
const delayToleranceShare = 0.25;
const delayToleranceMs = 400;
/** Requests closer than this share of an interval count as one. */
const duplicateShareMax = 0.25;
/** Intervals that are needed to show that a program asks too often. */
const gapsMin = 4;
/** The time for an answer, unless the interval is shorter. */
const answerMsMax = 2_000;
/** A single answer does not show that a peer answers every request. */
const answersMin = 2;

const asksNeighbors = livePeerCheck({
  rules: ['A10'],
  expected: 'Each peer sends each neighbor one liveness request per interval.',
  showsHabit: true,
  takes: { about: 'the peers that ask (default: all)' },
  none: 'no two peers have been undisturbed neighbors for two intervals',
  needs(run) {
    const hasSender = run.peers.some((peer) => run.probes.senders.has(peer));
    const question = 'no peer sent a liveness request; the program may use `ping` instead';
    const mayPing = !hasSender && run.mayPing ? unsure(question) : undefined;
    return wireUnreadable(run) ?? missingLiveness(run) ?? mayPing;
  },
  judge: (run, peer) => run.allPeers.flatMap((other) => judgeSender(run, peer, other) ?? []),
});

/** Some editions leave the interval to the program. */
const livenessInterval = eventualCheck({
  rules: ['A10'],
  expected: 'Peers send liveness requests at the interval of the assignment.',
  takes: { count: 'the number of intervals to measure (default: 3)' },
  needs: wireUnreadable,
  judge(run) {
    const { count = measuredIntervals } = run;
    const wantedMs = run.expectedTiming.livenessMs;
    const toleranceMs = Math.max(intervalToleranceMs, intervalToleranceShare * wantedMs);
    const gapsMs = intervalsOf(run, toleranceMs);
    if (gapsMs.length < count) {
      const question = 'the peers have sent too few liveness requests to show their interval';
      return missingLiveness(run) ?? unsure(question);
    }
    const ownMs = medianOf(gapsMs) ?? 0;
    const saw = `the median time between a peer's requests was ${formatSeconds(ownMs)}`;
    const [requests = []] = run.peers
      .flatMap((peer) => run.allPeers.map((other) => run.probes.of(peer, other)))
      .sort((a, b) => b.length - a.length);
    const events = requests.slice(-measuredIntervals).map(({ event }) => event);
    if (Math.abs(ownMs - wantedMs) <= toleranceMs) return passed(saw, ...events);
    return failed(`${saw} instead of ${formatSeconds(wantedMs)}`, ...events);
  },
});

/**
 * The times between the rounds of requests. Several requests within an interval are one round,
 * unless they come regularly.
 */
function intervalsOf(run: Run, toleranceMs: number): number[] {
  const allMs = run.probes.gapsOf(run.peers, burstMs);
  const usualMs = medianOf(allMs) ?? 0;
  const regular = allMs.filter((gapMs) => Math.abs(gapMs - usualMs) <= toleranceMs);
  if (regular.length >= regularShareMin * allMs.length) return allMs;
  const roundsMs = run.probes.gapsOf(run.peers, roundShareMin * run.timing.livenessMs);
  return roundsMs.length > 0 ? roundsMs : allMs;
}

/** How a peer asks a neighbor; undefined if they have not been neighbors for long enough. */
function judgeSender(run: Run, peer: NodeName, other: NodeName): CheckResult | undefined {
  const { livenessMs } = run.timing;
  const period = run.neighbors.at(peer, other, run.nowMs);
  const slackMs = Math.max(delayToleranceMs, livenessMs * delayToleranceShare);
  if (period === undefined || run.nowMs - period.fromMs < 2 * livenessMs + slackMs)
    return undefined;
  const isDisturbed = [peer, other].some((node) => run.wasInterrupted(node, period.fromMs));
  if (isDisturbed || run.cuts.separated(peer, other, period.fromMs, run.nowMs)) return undefined;
  const requests = run.probes.of(peer, other).filter(({ event }) => event.atMs >= period.fromMs);
  const events = requests.map(({ event }) => event);
  if (requests.length === 0) {
    const silent = run.dials
      .of(peer, other)
      .flatMap(({ messageCount, end }) => (messageCount === 0 && end) || []);
    if (silent.length > 1)
      return unsure(
        `${peer} connects to ${other} without a message; that may be its way`,
        ...silent,
      );
    const unread = run.unread.between([peer], [other], period.fromMs);
    return unlessUnread(unread, `${peer} never sent ${other} a liveness request`, period.event);
  }
  const gapsMs = gapsBetween(roundsOf(requests, livenessMs * duplicateShareMax));
  const sinceLastMs = run.nowMs - (events.at(-1)?.atMs ?? 0);
  const longestMs = Math.max(sinceLastMs, ...gapsMs);
  const last = events.slice(-2);
  if (longestMs > livenessMs + slackMs)
    return failed(
      `${peer} sent ${other} no liveness request for ${formatSeconds(longestMs)}`,
      ...last,
    );
  const short = gapsMs.filter((gapMs) => gapMs < livenessMs / 2);
  const isTooFrequent = gapsMs.length >= gapsMin && short.length > gapsMs.length / 2;
  const saw = `${peer} asked ${other} ${pluralize(requests.length, 'time')}`;
  if (isTooFrequent) return failed(`${saw}, far more often than once per interval`, ...last);
  return passed(`${saw}, with pauses of at most ${formatSeconds(longestMs)}`, ...last);
}

const answersLiveness = livePeerCheck({
  rules: ['A10'],
  expected: 'A peer answers every liveness request.',
  showsHabit: true,
  takes: { about: 'the peers that answer (default: all)' },
  // Some programs only ask peers that they dialed, so the newest peer is never asked.
  combine: onePassSuffices,
  needs: wireUnreadable,
  judge: judgeReceiver,
});

function judgeReceiver(run: Run, peer: NodeName): CheckResult {
  const results = run.allPeers.flatMap((sender) => judgeAnswers(run, peer, sender) ?? []);
  if (results.length > 0) return allMustPass(results, '');
  return missingLiveness(run) ?? unsure(`${peer} has not been asked often enough`);
}

/** How a peer has answered the last rounds of a sender; undefined if there were too few. */
function judgeAnswers(run: Run, peer: NodeName, sender: NodeName): CheckResult | undefined {
  const { livenessMs, strikes } = run.timing;
  const answerMs = Math.min(livenessMs, answerMsMax);
  const requests = run.probes.of(sender, peer);
  const due = requests.filter(({ event: { atMs } }) => {
    const dueMs = atMs + answerMs;
    return (
      dueMs <= run.nowMs &&
      run.couldTalk(sender, peer, atMs, dueMs) &&
      !run.floods.overlap(atMs, dueMs)
    );
  });
  // One missing answer may be lost with its connection; as many as there are strikes may not.
  const last = due.slice(-strikes);
  const events = last.map(({ event }) => event);
  if (last.length === strikes && last.every(({ answer }) => answer === 'none'))
    return failed(`${peer} did not answer ${strikes} liveness requests of ${sender}`, ...events);
  const [first] = last;
  if (first === undefined || last.length < answersMin) return undefined;
  const since = requests.slice(requests.indexOf(first));
  const rounds = roundsOf(since, livenessMs * duplicateShareMax).length;
  const replies = since.reduce((sum, request) => sum + request.replies, 0);
  const share = `${Math.min(replies, rounds)} of the last ${pluralize(rounds, 'request')}`;
  return (replies >= rounds ? passed : unsure)(`${peer} answered ${share} of ${sender}`, ...events);
}

export const livenessChecks = {
  'asks-neighbors': asksNeighbors,
  'answers-liveness': answersLiveness,
  'liveness-interval': livenessInterval,
} as const satisfies Record<string, Check>;
