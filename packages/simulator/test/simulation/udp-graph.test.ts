/**
 * Runs without seeds: peers gossip by datagram on a static graph.
 *
 * @module-tag slow
 */

import type { Peer } from '@hearsay/peer/peer';
import { connectedComponents, randomGraph } from '@hearsay/simulator/cluster/static-graph';
import { MetricsCollector } from '@hearsay/simulator/metrics-collector';
import { type Fault, type PlanInput, parsePlan } from '@hearsay/simulator/plans/plan';
import { breachLines } from '@hearsay/simulator/properties/properties';
import { unmetProperties } from '@hearsay/simulator/properties/recovery-checks';
import { runOutcomeOf } from '@hearsay/simulator/run-outcome';
import { SimulationRun } from '@hearsay/simulator/simulation-run';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';

/** Short intervals for short runs. */
const quick = { gossipIntervalMs: 500, livenessIntervalMs: 1_000, statusIntervalMs: 1_000 };

function graphRun(input: PlanInput, collector?: MetricsCollector): SimulationRun {
  const plan = parsePlan({ transport: 'udp', forMs: 20_000, peers: 8, peer: quick, ...input });
  return new SimulationRun(plan, collector);
}

function play(input: PlanInput): SimulationRun {
  const run = graphRun(input);
  while (!run.isOver) run.advance(1_000);
  return run;
}

const breachesOf = (run: SimulationRun) => run.breaches.flatMap(breachLines);

test('a random graph is connected and undirected, and respects the maximum degree', async () => {
  await fc.assert(
    fc.property(
      fc.nat(2 ** 31 - 1),
      fc.integer({ min: 1, max: 40 }),
      fc.integer({ min: 1, max: 5 }),
      fc.integer({ min: 1, max: 3 }),
      (rng, peers, neighborsMin, more) => {
        const neighborsMax = neighborsMin + more;
        const graph = randomGraph(parsePlan({ rng, peers, peer: { neighborsMin, neighborsMax } }));
        const all = [...graph.keys()];
        expect(connectedComponents(graph, all).map(({ length }) => length)).toEqual([peers]);
        for (const [one, neighbors] of graph.entries()) {
          expect(neighbors.length).toBeLessThanOrEqual(neighborsMax);
          expect(new Set(neighbors).size).toBe(neighbors.length);
          for (const other of neighbors) expect(graph[other]).toContain(one);
        }
      },
    ),
  );
});

test('a graph without faults delivers every message, and is the same every time', () => {
  const [one, same, other] = [3, 3, 4].map((rng) => play({ rng })) as [
    SimulationRun,
    SimulationRun,
    SimulationRun,
  ];
  expect(breachesOf(one)).toEqual([]);
  const { messages, deliveries, deliveriesPossible, traceHash } = runOutcomeOf(one);
  expect(one.cluster.all).toHaveLength(8);
  expect(messages).toBe(8 * 10 + 3);
  expect(deliveries).toBe(deliveriesPossible);
  expect(runOutcomeOf(same).traceHash).toBe(traceHash);
  expect(runOutcomeOf(other).traceHash).not.toBe(traceHash);
});

describe('a graph recovers', () => {
  const [at, forMs] = [{ atMs: 5_000 }, 8_000];
  const halves = { from: ['peer 1', 'peer 2', 'peer 3'], to: ['peer 4', 'peer 5', 'peer 6'] };
  test.each<Fault>([
    { kind: 'cut', ...at, forMs, ...halves, isOneWay: false },
    { kind: 'cut', ...at, forMs, ...halves, isOneWay: true },
    { kind: 'disconnect', ...at, node: 'peer 1', other: 'peer 2', isHeardByBoth: false },
    { kind: 'stop', ...at, forMs, node: 'peer 2' },
    { kind: 'crash', ...at, forMs, node: 'peer 2', death: 'silent', keepsState: false },
    { kind: 'crash', ...at, forMs: 500, node: 'peer 1', death: 'ended', keepsState: true },
    { kind: 'leave', ...at, forMs, node: 'peer 1', keepsState: false },
    { kind: 'clock', ...at, node: 'peer 1', jumpMs: -3_600_000, rate: 1.2 },
    { kind: 'weather', ...at, forMs, loss: 0.4, latencyMs: [50, 300] },
  ])('after $kind', (fault) => {
    expect(breachesOf(play({ faults: [fault] }))).toEqual([]);
  });

  test('after constant churn', () => {
    const churn = { sessionMs: { kind: 'exponential', mean: 6_000 }, awayMs: 2_000 } as const;
    expect(breachesOf(play({ forMs: 40_000, churn }))).toEqual([]);
  });
});

test('peers that are separated by a dead one need not reach each other', () => {
  const plan = { rng: 2, peers: 12, peer: { ...quick, neighborsMin: 1 } };
  const graph = randomGraph(parsePlan(plan));
  const between = [...graph.keys()].find((one) => {
    const others = [...graph.keys()].filter((other) => other !== one);
    return connectedComponents(graph, others).length > 1;
  });
  const node = `peer ${(between ?? 0) + 1}`;
  const crash = { kind: 'crash', atMs: 5_000, forMs: null, node, death: 'ended' } as const;
  const run = play({ ...plan, faults: [crash] });
  expect(run.cluster.connectedComponents().length).toBeGreaterThan(1);
  expect(breachesOf(run)).toEqual([]);
});

/** Milliseconds for long runs on a busy machine. */
const wholeRunMs = 120_000;

test.each([[{ loss: 0.2 }], [{ loss: 0.2, duplication: 0.2, reordering: 0.3 }]])(
  'with %j every message reaches every node within 10 s',
  (network) => {
    for (const rng of [1, 2]) {
      const collector = new MetricsCollector();
      const run = graphRun(
        { rng, peers: 25, forMs: 60_000, peer: { gossipCount: 0 }, network },
        collector,
      );
      run.advance(59_999);
      const { formedMs = Number.NaN } = run;
      const { messages } = collector.metricsOf(run);
      const measured = messages.filter(({ madeAtMs }) => madeAtMs >= formedMs && madeAtMs < 49_000);
      expect(measured.length).toBeGreaterThan(100);
      for (const { delaysMs, expectedReceivers } of measured) {
        expect(delaysMs).toHaveLength(expectedReceivers);
        expect(delaysMs.at(-1)).toBeLessThan(10_000);
      }
      expect(breachesOf(run)).toEqual([]);
    }
  },
  wholeRunMs,
);

test('connected does not hold while two static neighbors have no connection', () => {
  const run = graphRun({});
  run.advance(5_000);
  expect([...unmetProperties(run.cluster)]).toEqual([]);
  const node = run.cluster.peers[0]?.instance?.node as NonNullable<unknown>;
  const [, ...others] = (node as Peer).neighbors.ids();
  (node as Peer).neighbors.ids = () => others;
  const [unmet, ...more] = unmetProperties(run.cluster);
  expect(unmet).toMatchObject({ property: 'connected', members: [{ name: 'peer 1' }, {}] });
  expect(more).toEqual([]);
});

test('once-a-link finds a peer that repeats a datagram too early', () => {
  const run = graphRun({});
  run.advance(5_000);
  const node = run.cluster.peers[0]?.instance?.node as unknown as {
    neighbors: { list(): Iterable<{ sendDatagram(text: string): void }> };
  };
  const [neighbor] = node.neighbors.list();
  for (const text of ['one', 'another']) neighbor?.sendDatagram(`01/02/2026 09:30:05${text}`);
  expect(run.breaches).toEqual([]);
  neighbor?.sendDatagram('01/02/2026 09:30:05one');
  expect(run.breaches.map(({ property }) => property)).toEqual(['once-a-link']);
});

test.each<[PlanInput, string]>([
  [{ seeds: 0 }, 'need seeds'],
  [{ peer: { diffusionMs: 100 } }, 'names its author'],
  [{ transport: 'udp', peer: { neighborsMin: 4, neighborsMax: 4 } }, 'connected graph'],
  [
    { transport: 'udp', faults: [{ kind: 'stop', atMs: 1, forMs: 1, node: 'seed 1' }] },
    'no seed 1',
  ],
])('a contradictory plan is rejected: %j', (plan, why) => {
  expect(() => parsePlan(plan)).toThrow(why);
});
