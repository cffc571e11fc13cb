/** Measures the intervals of a program; those of the assignment need no line in its adapter. */

import { medianOf } from '@hearsay/common/averages';
import { assignmentTiming } from '../history/run-history.js';
import type { LearnedMessages } from './learn-messages.js';
import { gossipReader } from './message-template.js';
import type { Observation } from './observation.js';

/** Keys of an adapter's `timing`. */
export interface MeasuredTiming {
  gossip?: string;
  'gossip-count'?: number;
  liveness?: string;
}

/** A busy machine delays messages by less. */
const toleranceShare = 0.15;
/** Gaps after which a node has made its last message. */
const silentGaps = 3;

export function measureTiming(
  { groups }: LearnedMessages,
  { killed, killedAtMs }: Observation,
): MeasuredTiming {
  const timing: MeasuredTiming = {};
  const gossip = groups.get('gossip');
  const read = gossip === undefined ? undefined : gossipReader(gossip);
  const madeAtMs = new Map<string, number[]>();
  const keys = new Set<string>();
  for (const message of gossip?.messages ?? []) {
    const one = read?.(message);
    if (one === undefined || keys.has(one.key)) continue;
    keys.add(one.key);
    if (one.author === killed) continue;
    madeAtMs.set(one.author, [...(madeAtMs.get(one.author) ?? []), message.atMs]);
  }
  const gossipMs = medianOf([...madeAtMs.values()].flatMap(gaps)) ?? 0;
  if (differs(gossipMs, assignmentTiming.gossipMs)) timing.gossip = durationText(gossipMs);
  // After the death of a hub, others may have no neighbor left to send anything to.
  const counts = [...madeAtMs.values()]
    .filter(
      (times) =>
        times.length > 1 && killedAtMs - (times.at(-1) ?? killedAtMs) > silentGaps * gossipMs,
    )
    .map(({ length }) => length);
  const [count = 0] = new Set(counts).size === 1 ? counts : [];
  if (count > 0 && count !== assignmentTiming.gossipCount) timing['gossip-count'] = count;

  const requests = new Map<string, number[]>();
  for (const { from, to, atMs } of groups.get('liveness-request')?.messages ?? []) {
    if (atMs > killedAtMs) continue;
    const link = `${from} ${to}`;
    requests.set(link, [...(requests.get(link) ?? []), atMs]);
  }
  const livenessMs = medianOf([...requests.values()].flatMap(gaps)) ?? 0;
  if (differs(livenessMs, assignmentTiming.livenessMs)) timing.liveness = durationText(livenessMs);
  return timing;
}

function gaps(times: readonly number[]): number[] {
  return times.slice(1).map((time, index) => time - (times[index] ?? time));
}

function differs(measuredMs: number, expectedMs: number): boolean {
  return measuredMs > 0 && Math.abs(measuredMs - expectedMs) > toleranceShare * expectedMs;
}

/** Programs have round intervals. */
function durationText(ms: number): string {
  return ms > 2_000 ? `${Math.round(ms / 1_000)}s` : `${Math.round(ms / 100) * 100}ms`;
}
