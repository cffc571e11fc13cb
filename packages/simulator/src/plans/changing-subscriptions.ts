/**
 * Adds changing subscriptions to random plans. The oracle demands most of a small mesh with right
 * clocks and one kind of fault, so half of these plans become such a mesh.
 */
import { drawsFrom } from './draws.js';
import { nodeNames } from './fault-schedule.js';
import { type Plan, type PlanInput, parsePlan } from './plan.js';

/** By this time, the members of a small mesh have met. */
const settledMs = 4_000;

function smallMesh({ rng, lan }: Plan): PlanInput {
  const { random, oneOf, between } = drawsFrom(rng ^ 0x3e5a);
  const [peers, forMs] = [between(2, 4), 16_000];
  const names = nodeNames('peer', peers);
  const delay = (atMs: number, forMs: number) => {
    const [node, ...others] = random.shuffle(names) as [string, ...string[]];
    const from = others.slice(0, oneOf(1, peers));
    return oneOf(true, true, false)
      ? { kind: 'cut' as const, atMs, forMs, from, to: [node], isOneWay: oneOf(true, false) }
      : { kind: 'stop' as const, atMs, forMs, node };
  };
  const towardsFirst = {
    kind: 'cut' as const,
    from: names.slice(1),
    to: ['peer 1'],
    isOneWay: true,
  };
  const crash = (atMs: number) =>
    ({ kind: 'crash', atMs, forMs: between(100, 2_000), node: oneOf(...names) }) as const;
  const every = (ms: number) =>
    Array.from(
      { length: (forMs - settledMs) / ms },
      (_, n) => settledMs + n * ms + between(0, 250),
    );
  return {
    peers,
    forMs,
    joinMs: 0,
    overlay: 'mesh',
    graph: undefined,
    lan: lan && { dnsDelayMs: 0 },
    limits: {},
    network: { latencyMs: oneOf<[number, number]>([1, 2], [1, 20], [70, 90]) },
    agent: {
      callIntervalMs: oneOf(1_000, forMs),
      largeBytes: 2_000,
      burstMax: 3,
      settings: oneOf({}, {}, { retentionMs: between(2_000, 4_000) }),
    },
    faults: oneOf<PlanInput['faults']>(
      [],
      // The author hears of each change at once, while its messages are late.
      every(1_000).map((atMs) => ({ ...towardsFirst, atMs, forMs: 700 })),
      every(4_000).map(crash),
      every(1_500).map((atMs) => delay(atMs, between(200, 900))),
      [delay(settledMs, between(3_000, 11_000))],
    ),
  };
}

/** Changes two in five of the plans that use the agent. */
export function withChangingSubscriptions(usual: Plan): Plan {
  const { oneOf, between } = drawsFrom(usual.rng ^ 0x5ab);
  if (usual.agent === null || between(1, 5) > 2) return usual;
  const plan = oneOf(usual, parsePlan({ ...usual, ...smallMesh(usual) }));
  const subscriptions = {
    rooms: oneOf(2, 4, 12),
    publishIntervalMs: Math.ceil(plan.forMs / oneOf(150, 400)),
    changeIntervalMs: [10, Math.ceil(plan.forMs / oneOf(20, 100))] as [number, number],
    unused: oneOf(0, 0.3, 0.9, 1),
    patterns: oneOf(true, true, false),
    redisClients: oneOf(0, 1, 2),
    history: between(1, 8) === 1,
  };
  const limits = {
    ...plan.limits,
    ...oneOf({}, {}, { countedTopicsMax: between(1, 3) }),
    ...oneOf({}, {}, { passedTopicsMax: between(1, 3) }),
  };
  return parsePlan({ ...plan, limits, agent: { ...plan.agent, subscriptions } });
}
