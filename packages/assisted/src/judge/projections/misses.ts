/**
 * Counts the rounds of liveness requests that a node has left unanswered.
 *
 * The grader sees each request to a frozen node, and each call of `ping`, so those counts are
 * exact. A request to a killed node fails inside the sender's system, and the count continues with
 * the rounds that fell due. It then has two bounds: a peer that reports when its third round is due
 * may have tried that request or not. Only the lower bound is a proof of misses.
 */

import { medianOf } from '@hearsay/common/averages';
import { pluralize } from '@hearsay/common/pluralize';
import type { NodeName, RunEvent } from '@hearsay/grader/history/run-event';
import type { Run } from '../run.js';
import type { Downtime } from './availability.js';
import { burstMs, type ObservedLivenessRequest, roundsOf } from './liveness-requests.js';

/** Requests that are closer than this share of the interval belong to one round. */
export const roundShareMin = 0.6;
/** After a late round, the next one may be early by this share of the interval. */
const earlyRoundShare = 0.25;
/** The grader may notice an exit late by this share of the interval. */
const lateExitShare = 0.05;
/** What a peer does at one moment may be recorded this far apart, and in either order. */
const sameMomentMs = 250;
/** A request that leaves together with the report has had no time for an answer, and is no miss. */
const timeoutMsMin = 30;

export function roundsText(count: number): string {
  return `${pluralize(count, 'round')} of unanswered requests`;
}

export interface Misses {
  /** The rounds that have passed without an answer. */
  readonly atLeast: number;
  /** This also counts a round that the peer may have tried without the grader seeing it. */
  readonly atMost: number;
  /** The rounds that the grader has seen, without doubtful ones at the start and at the end. */
  readonly seen: number;
  /** The first request of each unanswered round that the grader has seen. */
  readonly requests: readonly ObservedLivenessRequest['event'][];
}

/** @param reportMs when the peer reported the node, during this downtime or after it. */
export function missesOf(
  run: Run,
  peer: NodeName,
  node: NodeName,
  downtime: Downtime,
  reportMs: number,
): Misses {
  const { fromMs, toMs } = downtime;
  const untilMs = Math.min(toMs, reportMs + sameMomentMs);
  const sent = run.probes.of(peer, node).filter(({ event }) => event.atMs <= untilMs);
  const intervalMs = intervalOf(run, sent, fromMs);
  // A request that was in flight when the node went down is missed too.
  const isMissed = ({ event, answeredMs = untilMs }: ObservedLivenessRequest): boolean =>
    answeredMs >= untilMs && event.atMs > fromMs - intervalMs;
  const apartMs = roundShareMin * intervalMs;
  const requests = roundsOf(sent.filter(isMissed), apartMs).map(({ event }) => event);
  const sentBefore = (waitMs: number): RunEvent[] =>
    requests.filter(({ kind, atMs }) => kind === 'pinged' || atMs + waitMs < reportMs);
  const seen = sentBefore(sameMomentMs).filter(({ atMs }) => atMs >= fromMs).length;
  const waitedFor = sentBefore(timeoutMsMin).length;

  const last = requests.at(-1) ?? sent.at(-1)?.event;
  if (last !== undefined && wouldSeeNext(run, last, downtime, reportMs))
    return { atLeast: waitedFor, atMost: waitedFor, seen, requests };

  const intervalsSince = (ms: number): number => (Math.min(toMs, reportMs) - ms) / intervalMs;
  const unseen = last === undefined ? 0 : Math.max(0, Math.round(intervalsSince(last.atMs)) - 1);
  // A single request does not show when the rounds are due, but each whole interval has one.
  const whole = sent.length > 1 ? 0 : Math.floor(intervalsSince(fromMs) + lateExitShare);
  const lastRound = requests.at(-1) ?? roundsOf(sent, apartMs).at(-1)?.event;
  const nextMs = lastRound ? lastRound.atMs + (1 - earlyRoundShare) * intervalMs : 0;
  const due = 1 + Math.floor((untilMs - Math.max(fromMs, nextMs)) / intervalMs);
  const atMost = requests.length + Math.max(0, due);
  const atLeast = Math.min(atMost, Math.max(waitedFor + unseen, whole));
  return { atLeast, atMost, seen, requests };
}

/** The adapter's interval, unless the peers ask more often, which must not make a report early. */
function intervalOf(run: Run, sent: readonly ObservedLivenessRequest[], downMs: number): number {
  const { livenessMs } = run.timing;
  const usualMs = medianOf(run.probes.gapsOf(run.peers, burstMs)) ?? livenessMs;
  const lastMs = sent.findLast(({ event }) => event.atMs < downMs)?.event.atMs ?? downMs;
  return Math.min(livenessMs, Math.max(usualMs, downMs - lastMs));
}

/** Whether the grader would have seen another round after this request. */
function wouldSeeNext(
  run: Run,
  last: ObservedLivenessRequest['event'],
  { hasEnded }: Downtime,
  reportMs: number,
): boolean {
  if (last.kind === 'pinged') return true;
  const { from, to, atMs } = last;
  const beforeMs = Math.max(atMs, reportMs - sameMomentMs);
  // A peer may probe in another way after a miss, such as by a new connection without a request.
  const hasRedialed = run.dials.of(from, to).some(({ dial, firstMessage }) => {
    const kind = firstMessage?.message.kind;
    const isKnown = kind === 'gossip' || kind === 'liveness-request';
    return !isKnown && dial.atMs > atMs && dial.atMs + timeoutMsMin < reportMs;
  });
  return (
    !hasEnded &&
    !hasRedialed &&
    run.wireComplete &&
    run.neighbors.at(from, to, beforeMs) !== undefined &&
    run.unread.between([from], [to], atMs).length === 0
  );
}
