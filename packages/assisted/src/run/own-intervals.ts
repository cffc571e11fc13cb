/**
 * When the lab may shorten the intervals of a program, and how it runs at its own, in its unchanged
 * source. A failure that costs points is confirmed under these conditions.
 */

import type { Timing } from '@hearsay/grader/history/run-history';
import { type Adapter, placeholders } from '../adapters/adapter.js';
import { hasPlaceholder, type Placeholder, usesPlaceholder } from '../adapters/placeholders.js';
import type { Scenario } from './scenario/scenario.js';

const intervals = new Set(['gossip-seconds', 'gossip-count', 'liveness-seconds', 'strikes']);
const allPlaceholders = Object.keys(placeholders) as Placeholder[];

/** The shortened intervals, which are still long enough for ten peers on a busy processor. */
export const quickTiming: Timing = { gossipMs: 400, gossipCount: 0, livenessMs: 800, strikes: 3 };
const quickPeersMax = 10;

/**
 * More peers probe less often. Otherwise their requests overload the machine, late answers make
 * them replace their neighbors, and that causes still more load.
 */
export function quickLivenessMs({ network }: Scenario): number {
  return quickTiming.livenessMs * Math.max(1, Math.ceil(network.peers / quickPeersMax));
}

/**
 * The lab may shorten an interval only if the values that depend on it change too. A program that
 * keeps its own message count would fall silent within seconds. One that keeps its own timeout
 * would still wait for an answer when the next request is due.
 */
export function shortenableIntervals(adapter: Adapter): Record<'gossip' | 'liveness', boolean> {
  const { 'gossip-count': count, 'reply-timeout': timeoutMs } = adapter.timing;
  // A program that takes the interval as an option is expected to adapt its time-out to it.
  const isOption = usesPlaceholder({ ...adapter, replace: [] }, 'liveness-seconds');
  const fits = timeoutMs === undefined ? isOption : timeoutMs <= quickTiming.livenessMs;
  return {
    gossip:
      usesPlaceholder(adapter, 'gossip-seconds') &&
      (usesPlaceholder(adapter, 'gossip-count') || count === 0),
    liveness: usesPlaceholder(adapter, 'liveness-seconds') && fits,
  };
}

/**
 * The same run at the program's own intervals. Replacements of intervals and counts are left out;
 * addresses are still replaced. A program that is told its intervals is told those of its adapter.
 */
export function atOwnIntervals(adapter: Adapter, scenario: Scenario) {
  const replace = adapter.replace.filter(({ with: text }) => {
    const used = allPlaceholders.filter((name) => hasPlaceholder(text, name));
    return used.length === 0 || !used.every((name) => intervals.has(name));
  });
  const own: Scenario = { ...scenario, timing: 'assignment' };
  return { adapter: { ...adapter, replace }, scenario: own };
}
