/**
 * Plans in which one member of a mesh works without a break, as a service that computes reports
 * does. Nothing else goes wrong, so no call may wait much longer than one pause of that member.
 */
import { drawsFrom } from './draws.js';
import { nodeNames } from './fault-schedule.js';
import { type Plan, type PlanInput, parsePlan } from './plan.js';

const forMs = 16_000;
/** Between two pauses, the process runs for so long. */
const awakeMs = 1;

export function busyProcessPlan(rng: number): Plan {
  const { oneOf, between } = drawsFrom(rng ^ 0xb057);
  const peers = between(2, 4);
  const node = oneOf('peer 1', ...nodeNames('peer', peers));
  const [minMs, maxMs] = oneOf([50, 200], [200, 500], [200, 900], [400, 1_500]) as [number, number];
  const faults: PlanInput['faults'] = [];
  // The pauses begin before the first message or after it.
  for (let atMs = between(3_000, 6_000); atMs < forMs;) {
    const pauseMs = between(minMs, maxMs);
    faults.push({ kind: 'stop', atMs, forMs: pauseMs, node });
    atMs += pauseMs + awakeMs;
  }
  return parsePlan({
    rng,
    ...oneOf<PlanInput>({ overlay: 'mesh' }, { lan: { isMesh: true, dnsDelayMs: 0 } }),
    peers,
    forMs,
    joinMs: 0,
    talkers: 0,
    peer: { livenessIntervalMs: 1_000 },
    network: { latencyMs: oneOf<[number, number]>([1, 1], [1, 5]) },
    steady: { deadlineMs: 1.5 * maxMs + 300, largeBytes: oneOf(200, 30_000, 100_000) },
    faults,
  });
}
