/**
 * Complete runs are deterministic, and recover from every kind of fault.
 *
 * @module-tag slow
 */

import { type Fault, faultKinds, type PlanInput, parsePlan } from '@hearsay/simulator/plans/plan';
import { breachLines } from '@hearsay/simulator/properties/properties';
import { runOutcomeOf } from '@hearsay/simulator/run-outcome';
import { type RunObserver, SimulationRun } from '@hearsay/simulator/simulation-run';
import { describe, expect, test } from 'vitest';

/** Short intervals for short runs. */
const quick = { gossipIntervalMs: 500, livenessIntervalMs: 1_000, statusIntervalMs: 1_000 };

function play(input: PlanInput, observer?: RunObserver): SimulationRun {
  const plan = parsePlan({ forMs: 20_000, peers: 8, peer: quick, ...input });
  const run = new SimulationRun(plan, observer);
  while (!run.isOver) run.advance(1_000);
  return run;
}

/** As text, so that a failed test explains itself. */
const breachesOf = (run: SimulationRun) => run.breaches.flatMap(breachLines);

test('the same random seed gives the same run, and another seed another run', () => {
  const faulty = { troublesPerMinute: 30, churn: { sessionMs: 10_000, awayMs: 1_000 } } as const;
  const [one, same, other] = [7, 7, 8].map((rng) => runOutcomeOf(play({ rng, ...faulty })));
  expect(one).toEqual(same);
  expect(one?.logLines).toBeGreaterThan(1_000);
  expect(other?.traceHash).not.toBe(one?.traceHash);
});

test('a network without faults delivers every message and removes no peer', () => {
  const run = play({ joinMs: 4_000 });
  const { messages, deliveries, deliveriesPossible, falseRemovals, hops } = runOutcomeOf(run);
  expect(breachesOf(run)).toEqual([]);
  expect(run.formedMs).toBeLessThan(7_000);
  expect(messages).toBe(8 * 10 + 3);
  expect(deliveries / deliveriesPossible).toBeGreaterThan(0.95);
  expect(falseRemovals).toBe(0);
  expect(hops.max).toBeGreaterThanOrEqual(1);
});

describe('the network recovers', () => {
  const all = [...Array(8).keys()].map((n) => `peer ${n + 1}`);
  const [at, forMs] = [{ atMs: 5_000 }, 8_000];
  const examples: Record<Fault['kind'], readonly Fault[]> = {
    cut: [
      { kind: 'cut', ...at, forMs, from: all.slice(0, 4), to: all.slice(4), isOneWay: false },
      { kind: 'cut', ...at, forMs, from: ['seed 1', 'seed 2'], to: all, isOneWay: true },
    ],
    disconnect: [
      { kind: 'disconnect', ...at, node: 'peer 1', other: 'peer 2', isHeardByBoth: true },
      { kind: 'disconnect', ...at, node: 'peer 3', other: 'seed 1', isHeardByBoth: false },
    ],
    stop: [
      { kind: 'stop', ...at, forMs, node: 'peer 2' },
      { kind: 'stop', ...at, forMs, node: 'seed 2' },
    ],
    crash: [
      { kind: 'crash', ...at, forMs, node: 'peer 2', death: 'ended', keepsState: true },
      { kind: 'crash', ...at, forMs: null, node: 'peer 3', death: 'silent', keepsState: false },
      { kind: 'crash', ...at, forMs: 500, node: 'seed 1', death: 'reset', keepsState: true },
    ],
    leave: [{ kind: 'leave', ...at, forMs, node: 'peer 5', keepsState: false }],
    close: [{ kind: 'close', ...at, forMs, nodes: all.slice(0, 3), keepsState: false }],
    deploy: [{ kind: 'deploy', ...at, nodes: all, keepsState: false }],
    job: [{ kind: 'job', ...at, node: 'peer 5', runs: 3, keepsState: false }],
    sleep: [{ kind: 'sleep', ...at, forMs, node: 'peer 5', behindMs: 1_000 }],
    narrow: [{ kind: 'narrow', ...at, forMs, node: 'peer 5', bytesPerSecond: 8_000 }],
    slow: [{ kind: 'slow', ...at, forMs, node: 'seed 3', paceMs: 30 }],
    clock: [{ kind: 'clock', ...at, node: 'peer 1', jumpMs: -3_600_000, rate: 1.2 }],
    weather: [{ kind: 'weather', ...at, forMs, loss: 0.4, latencyMs: [50, 300] }],
    replay: [{ kind: 'replay', ...at, node: 'peer 4' }],
    forge: [{ kind: 'forge', ...at, node: 'peer 4' }],
    lie: [{ kind: 'lie', ...at, forMs, node: 'seed 1', how: 'yes' }],
    firewall: [{ kind: 'firewall', ...at, forMs, node: 'peer 2' }],
    rotate: [{ kind: 'rotate', ...at, forMs }],
    stranger: [{ kind: 'stranger', ...at, has: 'no-secret' }],
  };

  test.each(faultKinds)('after %s', (kind) => {
    const announcements: string[] = [];
    const transport = kind === 'replay' ? 'tls' : 'tcp';
    const faults = [...examples[kind]];
    const files = kind === 'forge' ? { count: 2 } : null;
    const lan = ['firewall', 'rotate', 'stranger'].includes(kind) ? {} : null;
    const run = play(
      { transport, files, lan, faults, ...(kind === 'lie' && { seed: { decide: 'majority' } }) },
      { announced: (text) => announcements.push(text) },
    );
    expect(breachesOf(run)).toEqual([]);
    expect(announcements.length).toBeGreaterThan(examples[kind].length);
  });

  test('after constant churn', () => {
    const churn = {
      sessionMs: { kind: 'exponential', mean: 6_000 },
      awayMs: [100, 4_000],
    } as const;
    const run = play({ peers: 12, forMs: 40_000, churn: { ...churn, awayMs: [100, 4_000] } });
    expect(breachesOf(run)).toEqual([]);
    expect(run.detectionTimesMs.count).toBeGreaterThan(5);
  });
});

test('a peer that leaves for good is removed at once, which is no false removal', () => {
  const leave = { kind: 'leave', atMs: 4_000, forMs: null, node: 'peer 4' } as const;
  const run = play({ peers: 5, faults: [leave] });
  expect(breachesOf(run)).toEqual([]);
  expect(run.falseRemovals).toBe(0);
});

test('faults are announced in words', () => {
  const at = { atMs: 4_000, forMs: 1_000 };
  const announced: string[] = [];
  const from = ['peer 1'];
  play(
    {
      peers: 4,
      faults: [
        { kind: 'weather', ...at, loss: 0.313, latencyMs: [50, 300], bytesPerSecond: 58_237 },
        { kind: 'clock', atMs: 4_100, node: 'peer 1', jumpMs: 0, rate: 0.9 },
        { kind: 'cut', ...at, atMs: 4_200, from, to: ['peer 2', 'peer 3'], isOneWay: false },
        { kind: 'disconnect', atMs: 4_300, node: 'peer 1', other: 'peer 2', isHeardByBoth: false },
      ],
    },
    { announced: (text) => announced.push(text) },
  );
  expect(announced.slice(0, 4)).toEqual([
    'the network changes: packets take 50 to 300 ms, 31.3 % are lost, 58 kB a second',
    'the clock of peer 1 runs 10 % slow',
    'cut: peer 1 and peers 2 and 3 cannot reach each other',
    'peer 1 loses its connections to peer 2, and peer 2 does not notice',
  ]);
});

test('a peer restarted with its state continues its message numbers; without it they start at 1', () => {
  for (const keepsState of [true, false]) {
    const numbers: number[] = [];
    const crash = { kind: 'crash', atMs: 4_000, forMs: 1_000, node: 'peer 1', keepsState } as const;
    play(
      { faults: [crash] },
      {
        logged: ({ name }, line) => {
          const [, number] = /gossip-made message=\S*:GOSSIP(\d+) /.exec(line) ?? [];
          if (name === 'peer 1' && number !== undefined) numbers.push(Number(number));
        },
      },
    );
    const again = numbers.findIndex((number, at) => number <= (numbers[at - 1] ?? 0));
    expect(again === -1, `${keepsState}: ${numbers}`).toBe(keepsState);
  }
});

test('two overlapping faults of one kind end together with the last one', () => {
  const node = 'peer 1';
  const run = new SimulationRun(
    parsePlan({
      peers: 4,
      forMs: 60_000,
      peer: quick,
      faults: [
        { kind: 'stop', atMs: 5_000, forMs: 20_000, node },
        { kind: 'stop', atMs: 6_000, forMs: 1_000, node },
      ],
    }),
  );
  const receivedBy = (ms: number) => {
    run.advance(ms - run.nowMs);
    return run.cluster.peers[0]?.instance?.node.status().received ?? 0;
  };
  const received = receivedBy(8_000);
  expect(receivedBy(20_000)).toBe(received);
  expect(receivedBy(30_000)).toBeGreaterThan(received);
});

test('a peer that is leaving when the faults end is restarted', () => {
  const leave = { kind: 'leave', atMs: 19_900, forMs: 5_000, node: 'peer 3' } as const;
  const run = play({ faults: [leave] });
  expect(runOutcomeOf(run).livingPeers).toBe(8);
  expect(breachesOf(run)).toEqual([]);
});

test.each([
  [{ joinMs: 3_000, forMs: 2_000 }, 'peers join for longer'],
  [{ forMs: 10, faults: [{ kind: 'weather', atMs: 11, forMs: 1 }] }, 'must start before'],
] as const)('a plan whose run would ignore a part of it is rejected: %j', (plan, why) => {
  expect(() => parsePlan(plan as PlanInput)).toThrow(why);
});

test('a plan with a fault for a missing node is rejected', () => {
  const stop = { kind: 'stop', atMs: 1, forMs: 1, node: 'peer 9' } as const;
  expect(() => parsePlan({ peers: 8, faults: [stop] })).toThrow('there is no peer 9');
});
