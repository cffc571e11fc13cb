/** Random plans, and how a failing plan is shrunk. */
import { isDeepStrictEqual } from 'node:util';
import {
  type Fault,
  faultKinds,
  nodesIn,
  parsePlan,
  peerLies,
  planSchema,
} from '@hearsay/simulator/plans/plan';
import {
  randomLanPlan,
  randomMajorityPlan,
  randomMapsPlan,
  randomPlan,
  randomStreamsPlan,
} from '@hearsay/simulator/plans/random-plan';
import { shrinkPlan } from '@hearsay/simulator/plans/shrink-plan';
import { expect, test } from 'vitest';
import { faultScheduleOf } from '../src/plans/fault-schedule.js';

const plans = Array.from({ length: 500 }, (_, rng) => randomPlan(rng));
const allPlans = [
  ...plans,
  ...[randomMajorityPlan, randomLanPlan, randomStreamsPlan, randomMapsPlan].flatMap((planOf) =>
    Array.from({ length: 50 }, (_, rng) => planOf(rng)),
  ),
];

test('a random seed always gives the same plan, which survives JSON', { tags: 'slow' }, () => {
  expect(randomPlan(12)).toEqual(randomPlan(12));
  for (const plan of allPlans)
    expect(planSchema.parse(JSON.parse(JSON.stringify(plan)))).toEqual(plan);
});

test('faults of every kind are drawn, all within the run and for its nodes', () => {
  const faults = allPlans.flatMap((plan) => plan.faults);
  expect(new Set(faults.map(({ kind }) => kind))).toEqual(new Set(faultKinds));
  for (const { faults: own, forMs } of allPlans) {
    expect(own.every(({ atMs }) => atMs >= 0 && atMs <= forMs)).toBe(true);
  }
});

test('some plans are graphs without seeds, and some of these hide the authors', () => {
  const graphs = plans.filter(({ transport }) => transport === 'udp');
  expect(graphs.length).toBeGreaterThan(100);
  expect(graphs.every(({ seeds }) => seeds === 0)).toBe(true);
  expect(new Set(graphs.map(({ peer }) => peer.diffusionMs === undefined)).size).toBe(2);
});

test('a third of the plans has files, in networks of every shape', () => {
  const shapes = plans.flatMap(({ files, transport, overlay }) =>
    files === null ? [] : [`${transport} ${overlay}`],
  );
  expect(shapes.length).toBeGreaterThan(plans.length / 4);
  expect(new Set(shapes).size).toBe(5);
});

test('more than a third of the plans use the agent, in networks of every shape', () => {
  const shapes = plans.flatMap(({ agent, transport, overlay }) =>
    agent === null ? [] : [`${transport} ${overlay}`],
  );
  expect(shapes.length).toBeGreaterThan(plans.length / 3);
  expect(new Set(shapes).size).toBe(5);
});

test('some plans for streams have classic relays, on a line, on a ring and with a seed', () => {
  const some = Array.from({ length: 100 }, (_, rng) => randomStreamsPlan(rng));
  const graphs = some.filter(({ agent }) => agent?.classic).map(({ graph }) => graph);
  expect(new Set(graphs)).toEqual(new Set(['line', 'ring', undefined]));
});

test('the plans for streams have every shape, every kind of connection, and every lie', {
  tags: 'slow',
}, () => {
  const some = Array.from({ length: 300 }, (_, rng) => randomStreamsPlan(rng));
  const kinds = some.map(({ lan, graph, overlay, transport, isClosed }) =>
    lan ? `lan ${overlay}` : `${isClosed ? 'closed' : transport} ${graph ?? overlay}`,
  );
  expect(new Set(kinds).size).toBe(2 + 3 * 4);
  expect(new Set(some.flatMap(({ agent }) => agent?.lie ?? []))).toEqual(new Set(peerLies));
});

test('with churn every peer leaves and returns at its own times', () => {
  const churn = { sessionMs: 10_000, awayMs: 1_000 } as const;
  const schedule = faultScheduleOf(parsePlan({ peers: 5, forMs: 100_000, churn }));
  expect(new Set(schedule.flatMap(nodesIn)).size).toBe(5);
  expect(schedule.length).toBeGreaterThanOrEqual(5 * 9);
  expect(schedule.map(({ atMs }) => atMs)).toEqual(
    schedule.map(({ atMs }) => atMs).sort((a, b) => a - b),
  );
  expect(schedule.every((fault) => fault.kind === 'crash' && fault.forMs === 1_000)).toBe(true);
});

test('shrinking a plan that fails because of two faults leaves these two and a small network', async () => {
  const stop = (node: string): Fault => ({ kind: 'stop', atMs: 9_000, forMs: 50, node });
  const culprits = [stop('peer 2'), stop('peer 3')];
  const large = plans.find(({ peers, faults }) => peers > 20 && faults.length > 8);
  if (large === undefined) throw new Error('no such plan');
  const faults = culprits.flatMap((culprit) => [...large.faults, culprit]);
  let tries = 0;
  const least = await shrinkPlan({ ...large, faults }, 300, async (plan) => {
    tries += 1;
    return culprits.every((culprit) =>
      plan.faults.some((fault) => isDeepStrictEqual(fault, culprit)),
    );
  });
  expect(least.faults).toEqual(culprits);
  expect(least).toMatchObject({ peers: 3, seeds: 1, churn: null, limits: {}, joinMs: 0 });
  expect(tries).toBeLessThan(300);
});

test('shrinking a plan that fails because of its liar removes the other troubles of its users', async () => {
  const settings = { retentionMs: 1_000 };
  const troubles = { burstMax: 100, validators: 0.3, busyMs: 500, settings };
  const agent = { ...troubles, lie: 'claims' } as const;
  const plan = parsePlan({ graph: 'ring', transport: 'tls', isClosed: true, agent });
  const least = await shrinkPlan(plan, 300, async (one) => one.agent?.lie !== undefined);
  expect(parsePlan(least)).toMatchObject({ transport: 'tcp', peers: 1 });
  expect(least.agent).toEqual(
    parsePlan({ agent: { topics: 1, largeBytes: 0, lie: 'claims' } }).agent,
  );
});

test('shrinking without any runs returns the original plan', async () => {
  const [plan = parsePlan({})] = plans;
  expect(await shrinkPlan(plan, 0, async () => true)).toBe(plan);
});

test('a plan with queries has room for a long answer and a receipt on each connection', () => {
  // This random seed draws a queue of 2,105 bytes, which one answer fills.
  expect(randomPlan(17_062_820).limits.sendQueueBytesMax).toBeGreaterThan(4_000);
});
