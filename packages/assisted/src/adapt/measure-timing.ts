/** Measures the intervals of a program; those of the assignment need no line in its adapter. */

import { medianOf, quantileOf } from '@hearsay/common/averages';
import { roleOf } from '@hearsay/grader/history/run-event';
import { assignmentTiming } from '@hearsay/grader/history/run-history';
import { messageIdOf } from '../adapters/message-codec.js';
import { fieldNamer, fieldsIn } from '../values/fields.js';
import { pausesOf } from '../values/kinds.js';
import type { LearnedMessages } from './learn-messages.js';
import type { Observation } from './observation.js';
import type { ObservedMessage } from './observed-messages.js';

/** Keys of an adapter's `timing`. */
export interface MeasuredTiming {
  gossip?: string;
  'gossip-count'?: number;
  liveness?: string;
}

/** Programs sleep for the interval and then work. */
const toleranceShare = 0.15;
/** Intervals after which a node has made its last message. */
const silentIntervals = 2.5;
/** Copies for several neighbors follow each other faster. */
const burstMs = 100;
/** The scenarios allow for this wait. */
const usualWaitMs = 2_500;
/** Each peer has begun to talk within so many pieces. */
const firstPiecesMax = 1_000;

export function measureTiming(
  { groups }: LearnedMessages,
  { killed }: Observation,
): MeasuredTiming {
  const gossip = groups.get('gossip') ?? [];
  const namer = fieldNamer('gossip', gossip);
  const copies = Map.groupBy(gossip, (one) => messageIdOf(fieldsIn(one, namer)));
  // A peer that puts its own time into another's message has not made it.
  const made = [...copies.values()]
    .flatMap((some) => some.slice(0, 1))
    .filter((one) => (one.marks[namer(one).indexOf('port')]?.node ?? one.from) === one.from);
  const gossipMs = intervalOf(made);
  const requests = groups.get('liveness-request') ?? [];
  const livenessMs = intervalOf(requests.filter(({ to }) => to !== killed));

  // A peer has finished if it stays silent although it still reaches a neighbor.
  const counts = [...Map.groupBy(made, ({ from }) => from)].map(([peer, own]) => {
    const quietMs = (own.at(-1)?.atMs ?? 0) + silentIntervals * gossipMs;
    const isOver = requests.some(
      (one) => one.from === peer && one.to !== killed && one.atMs > quietMs,
    );
    return { isOver, count: 1 + pausesBetween(own.map((one) => ({ ...one, to: '' }))).length };
  });
  // The first peers make some messages before they have a neighbor.
  const most = Math.max(0, ...counts.map(({ count }) => count));
  const isCertain = counts.filter(({ count, isOver }) => isOver && count === most).length > 1;
  return {
    ...(differs(gossipMs, assignmentTiming.gossipMs) && { gossip: durationText(gossipMs) }),
    ...(isCertain && most !== assignmentTiming.gossipCount && { 'gossip-count': most }),
    ...(differs(livenessMs, assignmentTiming.livenessMs) && { liveness: durationText(livenessMs) }),
  };
}

/**
 * Finds out whether peers wait before they contact others or begin to gossip. The assignment does
 * not forbid that, so the deadlines of a scenario begin afterwards.
 */
export function measureReadiness(
  { groups }: LearnedMessages,
  { pieces }: Observation,
): { 'ready-after'?: string } {
  const ofPeers = pieces.filter(({ from }) => roleOf(from) === 'peer');
  const beganMs = new Map(ofPeers.toReversed().map(({ from, atMs }) => [from, atMs]));
  const soonestMs = (sent: readonly { from: string; atMs: number }[]) =>
    Math.min(...sent.map(({ from, atMs }) => atMs - (beganMs.get(from) ?? 0)));
  const waitsMs = [
    soonestMs(ofPeers.filter(({ to }) => roleOf(to) === 'peer').slice(0, firstPiecesMax)),
    // The first message may follow a whole interval.
    soonestMs(groups.get('gossip')?.slice(0, firstPiecesMax) ?? []) - assignmentTiming.gossipMs,
  ];
  const waitMs = Math.max(0, ...waitsMs.filter(Number.isFinite));
  return waitMs > usualWaitMs ? { 'ready-after': durationText(waitMs) } : {};
}

function pausesBetween(messages: readonly ObservedMessage[]): number[] {
  return pausesOf(messages).filter((ms) => ms > burstMs);
}

/**
 * Load makes pauses longer, so the shorter ones count. It may also delay a message on its way and
 * so shorten the next pause; the message's own time does not have that fault.
 */
function intervalOf(messages: readonly ObservedMessage[]): number {
  const timed = messages.map((one) => {
    const [, seconds, fraction = ''] = /(?<!\d)(1\d{9})\.?(\d+)/.exec(one.text) ?? [];
    return { ...one, atMs: 1_000 * Number(`${seconds}.${fraction}`) };
  });
  const pauses = pausesBetween(timed.every(({ atMs }) => atMs > 0) ? timed : messages);
  const median = medianOf(pauses) ?? 0;
  const usual = pauses.filter((ms) => ms > median / 2);
  return quantileOf(usual, 0.25) ?? 0;
}

function differs(measuredMs: number, expectedMs: number): boolean {
  return measuredMs > 0 && Math.abs(measuredMs - expectedMs) > toleranceShare * expectedMs;
}

/** Programs have round intervals. */
function durationText(ms: number): string {
  return ms > 2_000 ? `${Math.round(ms / 1_000)}s` : `${Math.round(ms / 100) * 100}ms`;
}
