/**
 * Runs with a full mesh or with keys: splits during which both sides grow, and restarts.
 *
 * @module-tag slow
 */
import { LIMITS } from '@hearsay/common/limits';
import { InMemoryPeerStore } from '@hearsay/common/node/peer-store';
import type { Peer } from '@hearsay/peer/peer';
import { isRunning } from '@hearsay/simulator/cluster/cluster-member';
import { type Fault, type PlanInput, parsePlan } from '@hearsay/simulator/plans/plan';
import { breachLines } from '@hearsay/simulator/properties/properties';
import { unmetProperties } from '@hearsay/simulator/properties/recovery-checks';
import { runOutcomeOf } from '@hearsay/simulator/run-outcome';
import { type RunObserver, SimulationRun } from '@hearsay/simulator/simulation-run';
import { describe, expect, test } from 'vitest';

/** Short intervals for short runs. */
const quick = { gossipIntervalMs: 500, livenessIntervalMs: 1_000, statusIntervalMs: 1_000 };

function meshRun(input: PlanInput, observer?: RunObserver): SimulationRun {
  const mesh = { overlay: 'mesh', transport: 'tls', forMs: 20_000, peers: 8, peer: quick } as const;
  return new SimulationRun(parsePlan({ ...mesh, ...input }), observer);
}

function play(input: PlanInput, observer?: RunObserver): SimulationRun {
  const run = meshRun(input, observer);
  while (!run.isOver) run.advance(1_000);
  return run;
}

const breachesOf = (run: SimulationRun) => run.breaches.flatMap(breachLines);

test('a mesh without faults delivers every message, and is the same every time', () => {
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

test('peers that join at once through one member connect within seconds, not intervals', () => {
  const peer = { ...quick, livenessIntervalMs: 60_000 };
  for (const rng of [1, 2, 3, 4]) {
    const run = meshRun({ rng, peers: 4, peer });
    run.advance(5_000);
    expect(run.formedMs).toBeLessThan(5_000);
  }
});

test('after a split during which both sides grew, all members form one mesh', () => {
  const names = [...Array(16).keys()].map((n) => `peer ${n + 1}`);
  const [from, to] = [0, 1].map((side) => names.filter((_, n) => n % 2 === side)) as [
    string[],
    string[],
  ];
  // Six peers have started before the cut; the other ten start during it, on alternating sides.
  const cut: Fault = { kind: 'cut', atMs: 5_500, forMs: 40_000, from, to, isOneWay: false };
  const run = meshRun({ peers: 16, joinMs: 15_000, forMs: 60_000, faults: [cut] });
  const neighborsOf = (name: string) =>
    (run.cluster.memberNamed(name).instance?.node as Peer | undefined)?.status().neighbors.length;
  run.advance(5_400);
  expect(names.filter((name) => isRunning(run.cluster.memberNamed(name)))).toHaveLength(6);
  expect(neighborsOf('peer 1')).toBe(5);
  run.advance(40_000);
  for (const name of names) expect([name, neighborsOf(name)]).toEqual([name, 7]);
  run.advance(10_000);
  for (const name of names) expect([name, neighborsOf(name)]).toEqual([name, 15]);
  while (!run.isOver) run.advance(1_000);
  expect(breachesOf(run)).toEqual([]);
});

describe.each<PlanInput>([
  { overlay: 'mesh', transport: 'tls' },
  { overlay: 'mesh', transport: 'tcp' },
  { overlay: 'ranked', transport: 'tls' },
])('%j recovers', (shape) => {
  const [at, forMs] = [{ atMs: 5_000 }, 8_000];
  const halves = { from: ['peer 1', 'peer 2', 'peer 3'], to: ['peer 4', 'peer 5', 'peer 6'] };
  test.each<Fault>([
    { kind: 'cut', ...at, forMs, ...halves, isOneWay: true },
    { kind: 'disconnect', ...at, node: 'peer 1', other: 'peer 2', isHeardByBoth: false },
    { kind: 'stop', ...at, forMs, node: 'peer 2' },
    { kind: 'crash', ...at, forMs, node: 'peer 2', death: 'silent', keepsState: false },
    { kind: 'crash', ...at, forMs: 500, node: 'peer 1', death: 'ended', keepsState: true },
    { kind: 'crash', ...at, forMs: null, node: 'peer 1', death: 'ended', keepsState: true },
    { kind: 'leave', ...at, forMs, node: 'peer 1', keepsState: true },
    { kind: 'clock', ...at, node: 'peer 1', jumpMs: -3_600_000, rate: 1.2 },
  ])('after $kind', (fault) => {
    expect(breachesOf(play({ ...shape, faults: [fault] }))).toEqual([]);
  });

  test.each([true, false])('after constant churn (state: %s)', (keepsState) => {
    const sessionMs = { kind: 'exponential', mean: 6_000 } as const;
    const churn = { sessionMs, awayMs: 2_000, keepsState };
    expect(breachesOf(play({ ...shape, forMs: 40_000, churn }))).toEqual([]);
  });
});

test('a restarted peer keeps its key, and no two peers share one', () => {
  const signers = new Map<string, Set<string>>();
  const crash = { kind: 'crash', atMs: 4_000, forMs: 500, node: 'peer 1', death: 'ended' } as const;
  const run = play(
    { faults: [crash] },
    {
      recorded: (_, { record }) => {
        if (record.event !== 'gossip-received') return;
        const [, author = ''] = /:(\d+):GOSSIP/.exec(record.message) ?? [];
        signers.set(author, (signers.get(author) ?? new Set()).add(record.signer ?? ''));
      },
    },
  );
  expect(run.cluster.peers[0]?.processNumber).toBe(8);
  expect([...signers.values()].map(({ size }) => size)).toEqual(Array(8).fill(1));
  expect(new Set([...signers.values()].flatMap((own) => [...own])).size).toBe(8);
});

describe('a replayed message from before a restart', () => {
  const node = 'peer 1';
  const crash = { kind: 'crash', atMs: 6_000, forMs: 500, node, death: 'ended' } as const;
  const replay = { kind: 'replay', atMs: 8_000, node } as const;
  const accepted: string[] = [];
  const observer: RunObserver = {
    recorded: ({ name }, { record }, { nowMs }) => {
      const isOld = record.event === 'gossip-received' && nowMs < 9_000;
      const isFromAttacker = isOld && Number(record.from.split(':')[1]) > 40_000;
      if (isFromAttacker && name === node) accepted.push(record.message);
    },
  };

  test('is accepted if the peer has lost its state, unless it was altered', () => {
    accepted.length = 0;
    const run = play({ faults: [{ ...crash, keepsState: false }, replay] }, observer);
    expect(accepted.length).toBeGreaterThan(20);
    expect(breachesOf(run)).toEqual([]);
  });

  test('is rejected if the peer has kept its state; otherwise delivered-once finds it', () => {
    accepted.length = 0;
    const faults = [{ ...crash, keepsState: true }, replay];
    expect(breachesOf(play({ faults }, observer))).toEqual([]);
    expect(accepted).toEqual([]);
    const run = meshRun({ faults }, observer);
    run.advance(5_900);
    const { peerStore } = run.cluster.memberNamed(node);
    if (peerStore === undefined) throw new Error('it has no memory');
    peerStore.forNextRun = () => new InMemoryPeerStore(LIMITS, peerStore.currentPeers);
    run.advance(3_000);
    expect(new Set(run.breaches.map(({ property }) => property))).toEqual(
      new Set(['delivered-once']),
    );
  });
});

test('connected does not hold in a mesh while a member lacks a neighbor or has a dead one', () => {
  const run = meshRun({});
  run.advance(5_000);
  expect([...unmetProperties(run.cluster)]).toEqual([]);
  run.cluster.memberNamed('peer 4').instance?.kill('silent');
  const unmet = [...unmetProperties(run.cluster)];
  expect(unmet).toHaveLength(7);
  expect(unmet[0]).toMatchObject({ property: 'connected', members: [{ name: 'peer 1' }] });
  run.cluster.start(run.cluster.memberNamed('peer 4'));
  expect([...unmetProperties(run.cluster)]).toHaveLength(1);
});

test('removed-if-unreachable finds a member that takes a running one for dead', () => {
  const run = meshRun({});
  run.advance(5_000);
  const [one, other] = run.cluster.peers;
  if (one === undefined || other === undefined) throw new Error('there are eight');
  const record = { event: 'neighbor-lost', neighbor: other.id, reason: 'dead' } as const;
  run.safetyChecker.recorded(one, { wallMs: 0, role: 'peer', address: one.id, record });
  expect(run.breaches.map(({ property }) => property)).toEqual(['removed-if-unreachable']);
});

test.each<[PlanInput, string]>([
  [{ overlay: 'mesh', transport: 'udp' }, 'the neighbors are fixed'],
  [{ overlay: 'mesh', peers: 514 }, 'at most 513 peers'],
  [{ transport: 'tls', seeds: 0 }, 'need seeds'],
  [{ faults: [{ kind: 'replay', atMs: 1, node: 'peer 1' }] }, 'no signatures'],
])('a contradictory plan is rejected: %j', (plan, why) => {
  expect(() => parsePlan(plan)).toThrow(why);
});
