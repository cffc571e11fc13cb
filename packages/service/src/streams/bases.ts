/** Makes the `base` frames, which tell a neighbor where it goes on, and what it skips. */

import type { Runtime } from '@hearsay/common/node/runtime';
import { clockOffsetOf, sleepIn } from '../clock.js';
import type { Start } from '../link/start-time.js';
import type { Base } from '../wire/stream-message.js';
import { outlineOf, recentTopicsMax, roomIn } from '../wire/topic-outline.js';
import type { Stream } from './stream.js';

/**
 * The neighbor is owed the messages since its start, or since an earlier time if it wants the
 * history. If some of them are evicted, it begins before them, and a gap follows.
 */
export function firstBase(runtime: Runtime, stream: Stream, sinceMs: number, start: Start): Base {
  const span = stream.log.spanSince(sinceMs);
  const base = baseAt(runtime, stream, span?.first ?? stream.log.firstSince(sinceMs));
  const firstMs = span?.firstMs ?? stream.log.find(base.next)?.publishedMs ?? Infinity;
  // If this peer has slept, the messages are older than they seem.
  const sleptMs = sleepIn(clockOffsetOf(runtime) - stream.openedClockMs);
  const historyMs = Math.max(0, start.earliestMs - sinceMs);
  if (firstMs - sleptMs >= start.latestMs - historyMs) return base;
  return { ...base, vague: true };
}

export function baseAt(runtime: Runtime, stream: Stream, next: number): Base {
  const { log, key } = stream;
  const { beganMs = -Infinity } = stream.facts;
  const { totals, lastMs, proof } = log.pastOf(next);
  const ages = { ageMs: ageOf(runtime, lastMs), streamAgeMs: ageOf(runtime, beganMs) };
  const marks = log.marks.map(
    (one) =>
      [
        one.next,
        ageOf(runtime, one.lastMs) ?? 0,
        ageOf(runtime, one.nextMs) ?? 0,
        [...one.totals],
      ] as const,
  );
  const past = { totals: totals && [...totals], proof, ...(marks.length > 0 && { marks }) };
  return { type: 'base', stream: key, next, ...ages, ...past };
}

/** Tells a neighbor what it loses from this message on, in as much detail as the frame can hold. */
export function skippedBefore(runtime: Runtime, { log }: Stream, base: Base, from: number) {
  const topics = outlineOf(log.topicsIn(from, base.next), recentTopicsMax, roomIn(base));
  return { from, topics, ageMs: ageOf(runtime, log.earliestMsOf(from)) };
}

function ageOf(runtime: Runtime, atMs: number): number | undefined {
  return Number.isFinite(atMs) ? Math.floor(runtime.monotonicMs() - atMs) : undefined;
}
