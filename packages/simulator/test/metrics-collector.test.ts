/**
 * The metrics that studies use agree with the run.
 *
 * @module-tag slow
 */

import { MetricsCollector } from '@hearsay/simulator/metrics-collector';
import { type PlanInput, parsePlan } from '@hearsay/simulator/plans/plan';
import { runOutcomeOf } from '@hearsay/simulator/run-outcome';
import { SimulationRun } from '@hearsay/simulator/simulation-run';
import { expect, test } from 'vitest';

function runWithMetrics(input: PlanInput) {
  const collector = new MetricsCollector();
  const simulation = new SimulationRun(parsePlan(input), collector);
  simulation.advance(simulation.plan.forMs - 1);
  return {
    simulation,
    outcome: runOutcomeOf(simulation),
    metrics: collector.metricsOf(simulation),
  };
}

test('deliveries are recorded with their delay, path length and sender', () => {
  const { outcome, metrics } = runWithMetrics({
    peers: 20,
    forMs: 30_000,
    network: { latencyMs: 7 },
  });
  const { messages } = metrics;
  const reached = messages.reduce((sum, { delaysMs }) => sum + delaysMs.length, 0);
  expect([messages.length, reached]).toEqual([outcome.messages, outcome.deliveries]);
  const hops = messages.flatMap((message) => message.hops).toSorted((a, b) => a - b);
  expect(hops.at(-1)).toBe(outcome.hops.max);
  // Every connection adds the seven milliseconds of a packet.
  for (const { delaysMs, hops, author, receivers, senders } of messages) {
    expect(delaysMs).toEqual(hops.map((n) => 7 * n));
    // The sender is the author, or has received the message earlier.
    const before = senders.map((name) => (name === author ? 0 : receivers.indexOf(name) + 1));
    expect(before.every((place, at) => place <= at && (place > 0 || hops[at] === 1))).toBe(true);
  }
});

test('degrees count connections that both ends know, of running peers only', () => {
  const { simulation, metrics } = runWithMetrics({
    peers: 12,
    forMs: 20_000,
    faults: [{ kind: 'crash', atMs: 10_000, forMs: null, node: 'peer 3', death: 'silent' }],
  });
  const names = simulation.cluster.peers.map(({ name }) => name);
  expect(Object.keys(metrics.degrees)).toEqual(names.filter((name) => name !== 'peer 3'));
  const sum = Object.values(metrics.degrees).reduce((a, b) => a + b, 0);
  expect([sum % 2, sum > 30]).toEqual([0, true]);
});

test('traffic to and from seeds is counted per second', () => {
  const { metrics } = runWithMetrics({ peers: 5, joinMs: 5_000, forMs: 20_000 });
  const { seconds } = metrics;
  expect(seconds.length).toBeLessThanOrEqual(20);
  const joining = seconds.slice(0, 6).reduce((sum, { toSeeds }) => sum + toSeeds.messages, 0);
  const later = seconds.slice(6).reduce((sum, { toSeeds }) => sum + toSeeds.messages, 0);
  // Each of the five peers registers with each of the three seeds.
  expect(joining).toBeGreaterThanOrEqual(15);
  expect(later).toBeLessThan(joining);
  expect(seconds[0]?.fromSeeds.bytes).toBeGreaterThan(0);
});

test('comparisons among neighbors and false reports are counted', () => {
  const limits = { repairIntervalMs: 2_000, repairSettleMs: 500 };
  const calm = runWithMetrics({ peers: 6, forMs: 20_000, limits });
  const repair = calm.metrics.seconds.reduce((sum, { repair: { messages } }) => sum + messages, 0);
  expect(repair).toBeGreaterThan(20);
  expect(calm.metrics.falseReports).toBe(0);
  const stopped = runWithMetrics({
    peers: 6,
    forMs: 30_000,
    peer: { livenessIntervalMs: 1_000 },
    faults: [{ kind: 'stop', atMs: 10_000, forMs: 15_000, node: 'peer 2' }],
  });
  expect(stopped.metrics.falseReports).toBeGreaterThan(0);
});
