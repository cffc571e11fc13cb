/**
 * Random plans that search for unexpected failures. They are small, since most defects show in
 * small networks, and short, so that many run in a minute. Now and then a limit is so low that the
 * run reaches it.
 */

import { Random } from '@hearsay/common/random';
import type { AllLimits } from '../all-limits.js';
import type { KillMode } from '../network/simulated-process.js';
import { busyProcessPlan } from './busy-process.js';
import { withChangingSubscriptions } from './changing-subscriptions.js';
import { withClassicRelays } from './classic-relays.js';
import { drawsFrom } from './draws.js';
import { nodeNames, randomFault, randomLinkConditions } from './fault-schedule.js';
import {
  lies,
  limitsOf,
  type Plan,
  type PlanInput,
  parsePlan,
  peerLies,
  strangerKinds,
} from './plan.js';
import { withServiceFaults } from './service-faults.js';
import { withSlowReaders } from './slow-readers.js';
import { turnoverPlan } from './turnover.js';

export const randomLanPlan = (rng: number) =>
  withSlowReaders(withChangingSubscriptions(withServiceFaults(lanPlan(rng))));
/** Of sixteen such plans, one has a busy process, and two have a turnover of members. */
export function randomStreamsPlan(rng: number): Plan {
  if (rng % 16 === 9) return busyProcessPlan(rng);
  if (rng % 16 === 5 || rng % 16 === 12) return turnoverPlan(rng);
  const plan = withChangingSubscriptions(withServiceFaults(streamsPlan(rng)));
  return withSlowReaders(withClassicRelays(plan));
}
export const randomMapsPlan = (rng: number) => withServiceFaults(mapsPlan(rng));

/** By the value of `lab fuzz --profile`. */
export const randomPlans = {
  course: randomPlan,
  lan: randomLanPlan,
  streams: randomStreamsPlan,
  maps: randomMapsPlan,
};

/** Limits that a small network can reach, with ranges that still let it connect. */
const lowLimits: Partial<Record<keyof AllLimits, readonly [min: number, max: number]>> = {
  recentMessagesMax: [1, 50],
  recentTextsMin: [1, 50],
  neighborMessagesMax: [200, 1_000],
  sendQueueBytesMax: [2_000, 100_000],
  candidateBackoffsMax: [4, 64],
  lostNeighborsMax: [8, 64],
  countedNeighborsMax: [4, 64],
  probesMax: [1, 16],
  newcomerProbesMax: [1, 8],
  waitingReportsMax: [1, 8],
  listRecordCharactersMax: [10, 200],
  seedConnectionsMax: [100, 200],
  peerConnectionsMax: [100, 200],
};

/**
 * Every third plan has files. This is not a divisor of the number of shapes, so each shape gets
 * some.
 */
const plansPerFilePlan = 3;

/** Plan n has shape n modulo their number. */
const networkShapes: readonly Pick<Plan, 'transport' | 'overlay'>[] = [
  { transport: 'udp', overlay: 'ranked' },
  { transport: 'tls', overlay: 'mesh' },
  { transport: 'tcp', overlay: 'ranked' },
  { transport: 'tcp', overlay: 'ranked' },
  { transport: 'udp', overlay: 'ranked' },
  { transport: 'tcp', overlay: 'mesh' },
  { transport: 'tls', overlay: 'ranked' },
  { transport: 'tcp', overlay: 'ranked' },
];

/** Sizes from a few bytes to some hundred blocks. */
function randomFiles(rng: number): NonNullable<PlanInput['files']> | null {
  if (rng % plansPerFilePlan !== 0) return null;
  const random = new Random(rng ^ 0xf11e5);
  const bytesMax = 10 ** (2 + random.below(4));
  return {
    count: 1 + random.below(8),
    bytes: [0, bytesMax],
    fetchIntervalMs: [10, 100 * 10 ** random.below(3)],
    areFar: random.below(3) > 0,
    versions: 1 + random.below(2),
  };
}

/** The plan of a random seed. Two plans in five use the agent. */
export function randomPlan(rng: number): Plan {
  const plan = randomNetworkPlan(rng);
  if (rng % 5 > 1 || plan.peer.diffusionMs !== undefined) return plan;
  const { oneOf, between } = drawsFrom(rng ^ 0xa6e7);
  // As with the default limits, the queue of a connection must hold a long answer with a receipt.
  const sendQueueBytesMax = Math.max(limitsOf(plan).sendQueueBytesMax, 4_096);
  const unitBytes = Math.floor(Math.min(oneOf(1_024, 32_768), sendQueueBytesMax / 32));
  return parsePlan({
    ...plan,
    peer: { ...plan.peer, startsEarly: plan.seeds > 0 },
    limits: { ...plan.limits, sendQueueBytesMax },
    agent: {
      topics: between(1, 3),
      callIntervalMs: [10, oneOf(1_000, 5_000)],
      largeBytes: [0, unitBytes * oneOf(1, 2, unitBytes > 1_024 ? 3 : 20)],
    },
  });
}

function randomNetworkPlan(rng: number): Plan {
  const { random, oneOf, between } = drawsFrom(rng);
  const neighborsMin = between(2, 5);
  const drawn = { seeds: between(1, 7), peers: between(2, oneOf(5, 12, 30)) };
  const shape = networkShapes[rng % networkShapes.length] as (typeof networkShapes)[number];
  const isGraph = shape.transport === 'udp';
  const isMesh = shape.overlay === 'mesh';
  const size = isGraph || isMesh ? { ...drawn, seeds: 0 } : drawn;
  const hidesAuthors = isGraph && random.below(4) === 0;
  const forMs = between(10_000, 120_000);
  const files = parsePlan({ files: randomFiles(rng) }).files;
  const limits = Object.entries(lowLimits)
    .filter(() => random.below(12) === 0)
    .map(([name, [min, max]]) => [name, between(min, max)]);
  const churn: PlanInput['churn'] = {
    sessionMs: { kind: 'lognormal', median: between(5_000, 60_000), sigma: 1 },
    awayMs: [between(0, 1_000), between(1_000, 20_000)],
    death: oneOf('ended', 'reset', 'silent', 'leave'),
    keepsState: random.below(2) === 0,
  };
  const livenessIntervalMs = between(300, oneOf(2_000, 13_000));
  return parsePlan({
    rng,
    ...shape,
    ...size,
    forMs,
    joinMs: oneOf(0, 0, between(0, 10_000)),
    peer: {
      // Messages without an author share one rate limit, and those above it are dropped. In a mesh
      // each message goes over nearly all connections, so a run with many would take minutes.
      gossipIntervalMs: between(hidesAuthors ? 100 * size.peers : isMesh ? 1_000 : 100, 5_000),
      gossipCount: oneOf(0, 10),
      livenessIntervalMs,
      strikesMax: between(2, 4),
      neighborsMin,
      neighborsMax: between(neighborsMin + 4, 64),
      statusIntervalMs: 2_000,
      alpha: random.fraction(),
      ...(hidesAuthors ? { diffusionMs: between(1, 500) } : {}),
    },
    seed: { probeIntervalMs: between(2_000, 30_000), statusIntervalMs: 2_000 },
    limits: Object.fromEntries(limits),
    network: {
      latencyMs: oneOf<number | [number, number]>(1, [0, 30]),
      ...(random.below(3) === 0 ? randomLinkConditions(random) : {}),
    },
    churn: random.below(4) === 0 ? churn : null,
    files,
    faults: Array.from({ length: random.below(oneOf(1, 4, 16)) }, () =>
      randomFault({ ...shape, ...size, forMs, files }, random),
    ),
  });
}

/** Limits of voting that a small network can reach. */
const lowVotingLimits = {
  recheckMs: 5_000,
  removalsMax: 2,
  ballotsMax: 4,
  certificatesAtOnceMax: 1,
};

/**
 * A plan with seeds that decide by majority. Most faults hit seeds: fewer than a majority of them
 * lie, and all may restart with or without their data. Peers gossip little, so runs are quick.
 */
export function randomMajorityPlan(rng: number): Plan {
  const { random, oneOf, between, some } = drawsFrom(rng ^ 0x3a70);
  const size = { seeds: oneOf(1, 2, 3, 3, 3, 4, 4, 5, 7), peers: between(2, oneOf(4, 10)) };
  const shape = {
    ...size,
    transport: oneOf<'tcp' | 'tls'>('tcp', 'tcp', 'tcp', 'tls'),
    files: null,
  };
  const forMs = between(10_000, 90_000);
  const period = () => ({ atMs: between(0, forMs), forMs: between(100, oneOf(2_000, forMs)) });
  const names = (role: 'seed' | 'peer', count: number) => random.shuffle(nodeNames(role, count));
  const liars = names('seed', size.seeds).slice(0, Math.floor(size.seeds / 2));
  const crash = (role: 'seed' | 'peer', count: number) => ({
    kind: 'crash' as const,
    ...period(),
    ...(random.below(5) === 0 && { forMs: null }),
    node: oneOf(...names(role, count)),
    keepsState: oneOf(true, false),
    death: oneOf<'ended' | 'reset' | 'silent'>('ended', 'reset', 'silent'),
  });
  return parsePlan({
    rng,
    ...shape,
    forMs,
    joinMs: oneOf(0, between(0, 10_000)),
    peer: { gossipCount: 1, livenessIntervalMs: between(1_000, 4_000) },
    seed: {
      decide: 'majority',
      dataDir: random.below(4) > 0,
      probeIntervalMs: between(2_000, 20_000),
      statusIntervalMs: 2_000,
    },
    limits: Object.fromEntries(Object.entries(lowVotingLimits).filter(() => random.below(4) === 0)),
    network: random.below(4) === 0 ? randomLinkConditions(random) : {},
    faults: [
      ...liars.flatMap((node) =>
        some(2, () => ({ kind: 'lie' as const, ...period(), node, how: oneOf(...lies) })),
      ),
      ...some(3, () => crash('seed', size.seeds)),
      ...some(4, () => crash('peer', size.peers)),
      ...some(2, () => ({
        kind: 'cut' as const,
        ...period(),
        from: names('seed', size.seeds).slice(0, between(1, 2)),
        to: names('peer', size.peers).slice(0, between(1, size.peers)),
      })),
      ...some(5, () => randomFault({ ...shape, forMs }, random)),
    ],
  });
}

/** A plan of a closed cluster with `--profile lan`, and the faults that its operators meet. */
function lanPlan(rng: number): Plan {
  const { random, oneOf, between, some } = drawsFrom(rng ^ 0x1a4);
  const peers = between(2, oneOf(4, 8));
  const forMs = between(15_000, 45_000);
  const names = nodeNames('peer', peers);
  const place = () => ({ atMs: between(0, forMs), node: oneOf(...names) });
  const period = () => ({ atMs: between(0, forMs), forMs: between(100, forMs) });
  const has = () => oneOf(...strangerKinds);
  const restart = () => {
    const { atMs, node } = place();
    const awayMs = random.below(6) === 0 ? null : between(0, oneOf(1_000, 15_000));
    const end = { atMs, node, forMs: awayMs, moves: random.below(4) > 0 };
    const death = oneOf<KillMode>('ended', 'reset', 'silent');
    const takenMs = Math.min(forMs, atMs + between(1, 2_000));
    return [
      random.below(3) === 0
        ? { kind: 'leave' as const, ...end }
        : { kind: 'crash' as const, ...end, death },
      ...some(oneOf(0, 1), () => ({ kind: 'stranger' as const, atMs: takenMs, node, has: has() })),
    ];
  };
  const crashLoop = () => {
    const { atMs, node } = place();
    const crash = { kind: 'crash', node, death: 'silent', moves: true } as const;
    const soon = () => Math.min(forMs, atMs + between(0, 4_000));
    return some(4, () => ({ ...crash, atMs: soon(), forMs: between(0, 1_000) }));
  };
  const split = () => {
    const from = random.shuffle(names).slice(0, between(1, peers - 1));
    const to = names.filter((name) => !from.includes(name));
    return { kind: 'cut' as const, ...period(), from, to };
  };
  const wrongClock = () => {
    const jumpMs = oneOf(1, -1) * oneOf(20_000, 3_600_000, 86_400_000);
    const { atMs, node } = place();
    return { kind: 'clock' as const, ...period(), atMs: oneOf(0, 0, atMs), node, jumpMs };
  };
  const firewall = () => {
    const { atMs, node } = place();
    const loss = () => ({ kind: 'disconnect' as const, ...place(), other: node });
    return [{ kind: 'firewall' as const, atMs: oneOf(0, atMs), forMs, node }, ...some(1, loss)];
  };
  const shape = { transport: 'tls', files: null, seeds: 0, peers, forMs } as const;
  return parsePlan({
    rng,
    ...shape,
    joinMs: oneOf(0, between(0, 10_000)),
    lan: {
      isMesh: random.below(3) > 0,
      dnsDelayMs: [0, oneOf(100, 5_000, 20_000)],
      ...(random.below(3) === 0 && { network: 'shop' }),
    },
    peer: { neighborsMin: between(2, 4) },
    agent: random.below(4) < 2 ? { largeBytes: [0, 2_000] } : null,
    faults: [
      ...some(oneOf(1, 6), restart).flat(),
      ...some(oneOf(0, 1), crashLoop).flat(),
      ...some(oneOf(0, 1), split),
      ...some(oneOf(0, 1), wrongClock),
      ...some(oneOf(0, 2), () => ({ kind: 'stop' as const, ...place(), forMs: 5_000 })),
      ...some(1, firewall).flat(),
      ...some(1, () => ({ kind: 'rotate' as const, ...period() })),
      ...some(1, () => ({ kind: 'stranger' as const, atMs: between(0, forMs), has: has() })),
      ...some(oneOf(0, 0, 2), () => randomFault(shape, random)),
    ],
  });
}

/** A plan in which users publish bursts, and check the order of their messages and gaps. */
function streamsPlan(rng: number): Plan {
  const { random, oneOf, between, some } = drawsFrom(rng ^ 0x57e);
  const peers = between(3, oneOf(4, 5, 6, 12));
  // A few plans last long enough for a subscriber to give up waiting for a message.
  const forMs = between(3_000, oneOf(8_000, 8_000, 15_000, 60_000));
  const security = oneOf<PlanInput>({}, { transport: 'tls', isClosed: oneOf(true, false) });
  const shape = oneOf<PlanInput>(
    { ...security, seeds: 1 },
    { ...security, overlay: 'mesh' },
    { ...security, graph: 'line' },
    { ...security, graph: 'ring' },
    { lan: { isMesh: random.below(3) > 0, dnsDelayMs: 0 } },
  );
  // A line has no way around a liar, and only open TLS networks doubt a neighbor's positions.
  const [lie, isOpenTls] = [oneOf(...peerLies), shape.isClosed === false];
  const mayLie = shape.graph !== 'line' && (lie !== 'skips' || isOpenTls);
  const fault = () =>
    randomFault({ transport: 'tcp', files: null, seeds: 0, peers, forMs }, random);
  return parsePlan({
    rng,
    ...shape,
    peers,
    forMs,
    joinMs: oneOf(0, between(0, 3_000)),
    talkers: 0,
    peer: { livenessIntervalMs: oneOf(1_000, 4_000), neighborsMin: between(2, 3) },
    agent: {
      topics: between(1, 4),
      callIntervalMs: [10, Math.round(forMs / oneOf(4, 10))],
      largeBytes: [0, oneOf(2_000, 2_000, 200_000)],
      burstMax: oneOf(3, 10, 10, 100),
      validators: oneOf(0, 0, 0.3),
      ...oneOf<object>({}, {}, mayLie ? { lie } : {}),
      busyMs: oneOf(0, between(100, forMs)),
      settings: {
        ...oneOf({}, {}, { retentionBytes: 65_536 }, { retentionMs: between(1_000, 5_000) }),
        ...oneOf({}, {}, { messageRate: oneOf(100, 10_000_000) }),
      },
    },
    faults: some(oneOf(2, 6, 12), fault),
  });
}

/** Users change shared maps. With few tombstones, a short partition acts like a long one. */
function mapsPlan(rng: number): Plan {
  const { random, oneOf, between } = drawsFrom(rng ^ 0x3a95);
  const plan = rng % 4 === 0 ? lanPlan(rng) : streamsPlan(rng);
  const { peers, forMs, faults } = plan;
  const from = random.shuffle(nodeNames('peer', peers));
  const to = from.splice(between(1, peers - 1));
  const split = { kind: 'cut', atMs: between(0, forMs), forMs, from, to } as const;
  const jumpMs = oneOf(1, -1) * oneOf(120_000, 3_600_000);
  const clock = { kind: 'clock', atMs: 0, forMs, node: from[0] as string, jumpMs } as const;
  const base = rng % 5 === 0 ? [clock] : faults;
  return parsePlan({
    ...plan,
    agent: null,
    maps: {
      keys: oneOf(1, 3, 20),
      callIntervalMs: [10, Math.round(forMs / oneOf(5, 20))],
      dataDir: oneOf(true, false),
    },
    limits: {
      ...oneOf({}, { mapTombstonesMax: between(1, 3) }),
      ...oneOf({}, {}, {}, {}, { mapEntriesMax: between(2, 10) }),
      ...oneOf({}, { framePartBytesMax: 100, fastPartBytesMax: 200, streamWindowBytes: 1_000 }),
    },
    faults: rng % 2 === 0 ? base : [...base, split],
  });
}
