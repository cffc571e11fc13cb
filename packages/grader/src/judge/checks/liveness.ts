/** Neighbors send each other liveness requests and answer them (A10). */

import { formatSeconds } from '@hearsay/common/number-format';
import { pluralize } from '@hearsay/common/pluralize';
import type { NodeName } from '../../history/run-event.js';
import type { Check, CheckResult } from '../check.js';
import {
  eventualCheck,
  failed,
  livePeerCheck,
  onePassSuffices,
  passed,
  timingMismatch,
  unsure,
  wireUnreadable,
} from '../check-helpers.js';
import { missingLiveness, missingOr } from '../inactivity.js';
import type { ObservedLivenessRequest } from '../projections/liveness-requests.js';
import type { Run } from '../run.js';

/** How late a request may be: a share of the interval, but at least this many milliseconds. */
const delayToleranceShare = 0.25;
const delayToleranceMs = 400;
/** Requests closer than this share of an interval count as one. */
const duplicateShareMax = 0.25;
/** Intervals that are needed to show that a program asks too often. */
const gapsMin = 4;
/** The time for an answer, unless the interval is shorter. */
const answerMsMax = 2_000;

const asksNeighbors = livePeerCheck({
  rules: ['A10'],
  expected: 'Each peer sends each neighbor one liveness request per interval.',
  takes: { about: 'the peers that ask (default: all)' },
  none: 'no two peers have been neighbors for two intervals',
  judge(run) {
    if (!run.wireComplete) return unsure(wireUnreadable);
    const missing = missingLiveness(run);
    if (missing !== undefined) return failed(missing.saw);
    const { senders } = run.probes;
    const hasSender = run.peers.some((peer) => senders.has(peer));
    if (!hasSender && run.mayPing)
      return unsure('no peer sent a liveness request; the program may use `ping` instead');
    const others = run.allPeers;
    return (peer) => others.flatMap((other) => judgeSender(run, peer, other) ?? []);
  },
});

/** Some editions leave the interval to the program. */
const livenessInterval = eventualCheck({
  rules: ['A10'],
  expected: 'Peers send liveness requests at the interval of the assignment.',
  takes: {},
  judge(run) {
    const seconds = formatSeconds(run.timing.livenessMs);
    return timingMismatch(run, 'livenessMs') ?? passed(`the interval is ${seconds}`);
  },
});

/** How a peer asks a neighbor; undefined if they have not been neighbors for long enough. */
function judgeSender(run: Run, peer: NodeName, other: NodeName): CheckResult | undefined {
  const { livenessMs } = run.timing;
  const period = run.neighbors.at(peer, other, run.nowMs);
  const slackMs = Math.max(delayToleranceMs, livenessMs * delayToleranceShare);
  if (period === undefined || run.nowMs - period.fromMs < 2 * livenessMs + slackMs)
    return undefined;
  // Many programs connect before they listen themselves.
  const wasDown = (node: NodeName): boolean =>
    run.availability
      .downtimesIn(node, period.fromMs, run.nowMs)
      .some(({ event, hasEnded }) => hasEnded || event.kind !== 'started');
  const areBothUp =
    ![peer, other].some(wasDown) && !run.cuts.separated(peer, other, period.fromMs, run.nowMs);
  if (!areBothUp) return undefined;
  const requests = run.probes.of(peer, other).filter(({ event }) => event.atMs >= period.fromMs);
  const events = requests.map(({ event }) => event);
  const unread = run.unread.between([peer], [other], period.fromMs);
  if (requests.length === 0 && unread.length > 0)
    return unsure(`${peer} sent ${other} messages that the lab cannot read`, ...unread);
  const silent = run.dials.withoutWord(peer, other);
  if (requests.length === 0 && silent.length > 1)
    return unsure(`${peer} connects to ${other} without a message; that may be its way`, ...silent);
  if (requests.length === 0)
    return failed(`${peer} never sent ${other} a liveness request`, period.event);
  const gapsMs = intervalsBetween(requests, livenessMs * duplicateShareMax);
  const sinceLastMs = run.nowMs - (events.at(-1)?.atMs ?? 0);
  const longestMs = Math.max(sinceLastMs, ...gapsMs);
  if (longestMs > livenessMs + slackMs) {
    return failed(
      `${peer} sent ${other} no liveness request for ${formatSeconds(longestMs)}`,
      ...events.slice(-2),
    );
  }
  const short = gapsMs.filter((gapMs) => gapMs < livenessMs / 2);
  const isTooFrequent = gapsMs.length >= gapsMin && short.length > gapsMs.length / 2;
  const saw = `${peer} asked ${other} ${pluralize(requests.length, 'time')}`;
  if (isTooFrequent)
    return failed(`${saw}, far more often than once per interval`, ...events.slice(-2));
  return passed(`${saw}, once per interval`, ...events.slice(-2));
}

function intervalsBetween(
  requests: readonly ObservedLivenessRequest[],
  duplicateMsMax: number,
): number[] {
  const gapsMs: number[] = [];
  let lastMs: number | undefined;
  for (const { event } of requests) {
    if (lastMs !== undefined && event.atMs - lastMs < duplicateMsMax) continue;
    if (lastMs !== undefined) gapsMs.push(event.atMs - lastMs);
    lastMs = event.atMs;
  }
  return gapsMs;
}

const answersLiveness = livePeerCheck({
  rules: ['A10'],
  expected: 'A peer answers every liveness request.',
  takes: { about: 'the peers that answer (default: all)' },
  // Some programs only ask peers that they dialed, so the newest peer is never asked.
  combine: onePassSuffices,
  judge(run) {
    if (!run.wireComplete) return unsure(wireUnreadable);
    return (peer) => judgeReceiver(run, peer);
  },
});

function judgeReceiver(run: Run, peer: NodeName): CheckResult {
  const { livenessMs, strikes } = run.timing;
  const answerMs = Math.min(livenessMs, answerMsMax);
  let answered: ObservedLivenessRequest | undefined;
  for (const sender of run.allPeers) {
    const due = run.probes
      .of(sender, peer)
      .filter(({ event: { atMs } }) => mustAnswer(run, sender, peer, atMs, atMs + answerMs));
    // One missing answer may be lost with its connection; as many as there are strikes may not.
    const last = due.slice(-strikes);
    if (last.length === strikes && last.every(({ answer }) => answer === 'none')) {
      const events = last.map(({ event }) => event);
      return failed(`${peer} did not answer ${strikes} liveness requests of ${sender}`, ...events);
    }
    answered ??= due.find(({ answer }) => answer === 'given');
  }
  if (answered !== undefined) return passed(`${peer} answers`, answered.event);
  return missingOr(missingLiveness(run), `${peer} has not been asked often enough`);
}

function mustAnswer(
  run: Run,
  sender: NodeName,
  peer: NodeName,
  fromMs: number,
  toMs: number,
): boolean {
  return (
    toMs <= run.nowMs &&
    run.wasUp(peer, fromMs, toMs) &&
    run.wasUp(sender, fromMs, toMs) &&
    !run.cuts.separated(sender, peer, fromMs, toMs) &&
    !run.floods.overlap(fromMs, toMs)
  );
}

export const livenessChecks = {
  'asks-neighbors': asksNeighbors,
  'answers-liveness': answersLiveness,
  'liveness-interval': livenessInterval,
} as const satisfies Record<string, Check>;
