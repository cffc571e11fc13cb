/**
 * Counts the rounds of liveness requests that a node had left unanswered when a peer reported it.
 *
 * The lab sees each request to a frozen node, and each call of `ping`, so those counts are exact.
 * A request to a killed node fails inside the sender's system. The count then continues with the
 * rounds that fell due, and is an upper bound: a peer that reports when its third round is due may
 * have tried that request or not. Only a frozen node therefore tells two strikes from three.
 */

import { medianOf } from '@hearsay/common/averages';
import type { NodeName, RunEvent } from '@hearsay/grader/history/run-event';
import type { Run } from '../run.js';
import type { Downtime } from './availability.js';
import { type ObservedLivenessRequest, roundsOf } from './liveness-requests.js';

/** Requests that are closer than this share of the interval belong to one round. */
export const roundShareMin = 0.6;
/** Requests that are closer than this say nothing about the interval. */
const burstMs = 250;
/** After a late round, the next one may be early by this share of the interval. */
const earlyRoundShare = 0.25;
/** What a peer does at one moment may be recorded this far apart, and in either order. */
const sameMomentMs = 250;
/** A request that leaves together with the report has had no time for an answer, and is no miss. */
const timeoutMsMin = 30;

export interface Misses {
  /** The rounds whose answer the peer has certainly waited for in vain. */
  readonly atLeast: number;
  /** This also counts the rounds that the lab cannot see. */
  readonly atMost: number;
  /** The first request of each unanswered round that the lab has seen. */
  readonly requests: readonly RunEvent[];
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

  const last = requests.at(-1) ?? roundsOf(sent, apartMs).at(-1)?.event;
  const nextMs = Math.max(fromMs, last ? last.atMs + (1 - earlyRoundShare) * intervalMs : 0);
  const due = Math.max(0, 1 + Math.floor((untilMs - nextMs) / intervalMs));
  const isExact = last !== undefined && wouldSeeNext(run, last, downtime, reportMs);
  return {
    atLeast: sentBefore(sameMomentMs).filter(({ atMs }) => atMs >= fromMs).length,
    atMost: isExact ? sentBefore(timeoutMsMin).length : requests.length + due,
    requests,
  };
}

/** The adapter's interval, unless the peers ask more often, which must not make a report early. */
function intervalOf(run: Run, sent: readonly ObservedLivenessRequest[], downMs: number): number {
  const { livenessMs } = run.timing;
  const usualMs = medianOf(run.probes.gapsOf(run.peers, burstMs)) ?? livenessMs;
  const lastMs = sent.findLast(({ event }) => event.atMs < downMs)?.event.atMs ?? downMs;
  return Math.min(livenessMs, Math.max(usualMs, downMs - lastMs));
}

/** Whether the lab would have seen another request after this one. */
function wouldSeeNext(
  run: Run,
  last: ObservedLivenessRequest['event'],
  { hasEnded }: Downtime,
  reportMs: number,
): boolean {
  if (last.kind === 'pinged') return true;
  const { from, to, atMs } = last;
  const beforeMs = Math.max(atMs, reportMs - sameMomentMs);
  // A peer may probe in another way after a miss, such as by a new connection.
  const hasRedialed = run.dials
    .of(from, to)
    .some(
      ({ dial, lastMessage }) =>
        dial.atMs > atMs &&
        dial.atMs < reportMs + sameMomentMs &&
        lastMessage?.message.kind !== 'gossip',
    );
  return (
    !hasEnded &&
    !hasRedialed &&
    run.wireComplete &&
    run.neighbors.at(from, to, beforeMs) !== undefined &&
    run.unread.between([from], [to], atMs).length === 0
  );
}
