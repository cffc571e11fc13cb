/**
 * What a service meets at the beginning and the end of a member's life, and on bad links. Most
 * losses need several faults in a certain order, which independent draws would hardly ever give. So
 * each episode here draws such faults together.
 */
import type { AllLimits } from '../all-limits.js';
import { drawsFrom } from './draws.js';
import { nodeNames } from './fault-schedule.js';
import { type Plan, type PlanInput, parsePlan } from './plan.js';

/** An episode changes these parts of a plan. */
type Episode = Pick<PlanInput, 'agent' | 'maps' | 'faults' | 'forMs' | 'limits'>;

/** With limits in these ranges, a few peers overflow the tables of the service within seconds. */
function smallTables(peers: number) {
  return {
    streamsMax: [1, 6],
    announcedStreamsMax: [1, 3],
    forgottenStreamsMax: [1, 3],
    pastSpansMax: [1, 4],
    detailedStreamsMax: [1, 2],
    countedTopicsMax: [1, 3],
    earlyMessagesMax: [1, 8],
    batchMessagesMax: [1, 8],
    validatedMessagesMax: [1, 8],
    countedAuthorsMax: [1, 3],
    mapIdleWritersMax: [1, 3],
    streamWindowBytes: [1_000, 20_000],
    sendBufferBytes: [1_000, 20_000],
    // The members that run must fit, so only former ones overflow these two.
    memberPeersMax: [peers + 1, peers + 2],
    answerConnectionsMax: [peers, peers],
  } satisfies Partial<Record<keyof AllLimits, [min: number, max: number]>>;
}

function episodesFor({ rng, peers, joinMs, lan, overlay }: Plan) {
  const { random, oneOf, between } = drawsFrom(rng ^ 0xe915);
  const all = nodeNames('peer', peers);
  // These three follow each other on a line or a ring.
  const [node, relay, reader = relay] = oneOf(all, all.toReversed()) as [string, string, string?];
  const atMs = joinMs + between(3_000, 5_000);
  const how = { keepsState: oneOf(false, false, true), moves: lan !== null && oneOf(true, false) };
  const isolate = (one: string, forMs: number) => ({
    kind: 'cut' as const,
    atMs,
    forMs,
    from: [one],
    to: all.filter((other) => other !== one),
  });
  const narrow = (forMs: number, bytesPerSecond: number) =>
    ({ kind: 'narrow', atMs, forMs, node, bytesPerSecond }) as const;
  const job = (runs: number) => ({ kind: 'job', atMs: atMs + 100, node, runs, ...how }) as const;
  const restart = (one: string, afterMs: number, forMs: number) =>
    ({ kind: 'crash', atMs: atMs + afterMs, forMs, node: one }) as const;
  const shortRetention = { settings: { retentionMs: between(1_000, 2_000) } };
  // After this time, the members of most plans have given up a silent connection.
  const longMs = between(8_000, 10_000);
  const episodes = {
    close: () => {
      const nodes = random.shuffle(all).slice(0, between(1, peers));
      const forMs = oneOf(null, between(0, 2_000));
      return {
        faults: [job(1), { kind: 'close', atMs: atMs + between(100, 150), forMs, nodes, ...how }],
      };
    },
    'hindered close': () => {
      const forMs = oneOf(1_500, 1_500, longMs, 25_000);
      const others = all.filter((one) => one !== node);
      const hindrances = oneOf<NonNullable<Episode['faults']>>(
        others.map((one) => ({ kind: 'stop', atMs, forMs, node: one })),
        [isolate(node, forMs)],
        [narrow(forMs, 8_000)],
      );
      return { forMs, faults: [...hindrances, job(1)] };
    },
    'lost heir': () => ({
      // Nothing is published after the crash, or else the close would fail for those messages.
      forMs: 2 * longMs,
      agent: { callIntervalMs: [atMs + 500, atMs + 1_000] },
      faults: [
        isolate(reader, 2 * longMs),
        { ...restart(relay, 2_000, 0), forMs: null, death: oneOf('ended', 'silent') },
        { kind: 'close', atMs: atMs + longMs + 2_000, forMs: null, nodes: [node] },
      ],
    }),
    deploy: () => ({
      maps: { keys: 200, callIntervalMs: 150 },
      faults: [
        ...oneOf([], [narrow(longMs, 8_000)]),
        { kind: 'deploy', atMs, nodes: [node, ...all.filter((one) => one !== node)], ...how },
      ],
    }),
    jobs: () => ({ faults: [job(between(2, 5))] }),
    'long cut': () => ({
      forMs: longMs,
      agent: shortRetention,
      limits: oneOf({}, { streamsMax: between(2, 4), forgottenStreamsMax: between(1, 4) }),
      faults: [isolate(reader, longMs), job(between(1, 4))],
    }),
    newcomer: () => ({
      forMs: longMs,
      agent: { ...shortRetention, callIntervalMs: 400 },
      faults: [isolate(reader, longMs), restart(reader, -100, between(200, 4_000))],
    }),
    'death during a backfill': () => ({
      forMs: longMs,
      agent: { callIntervalMs: 400 },
      faults: [
        isolate(reader, longMs - 2_000),
        restart(relay, 2_000, 100),
        ...oneOf([], [], [narrow(longMs, 16_000)]),
        { ...isolate(node, longMs), to: [reader] },
        { ...restart(node, longMs - between(0, 2_500), 0), forMs: null, death: 'silent' },
      ],
    }),
    sleep: () => ({
      forMs: longMs + 4_000,
      agent: oneOf<object>({}, shortRetention),
      faults: [
        {
          kind: 'sleep',
          atMs,
          forMs: longMs,
          node: oneOf(reader, reader, relay),
          behindMs: oneOf(0, 0, 500, 4_000),
        },
        oneOf<NonNullable<Episode['faults']>[0]>(job(2), restart(oneOf(node, relay), 500, 100)),
      ],
    }),
    nap: () => ({
      // The connections outlast this sleep, while a new author publishes for a new reader.
      faults: [
        restart(reader, -500, 100),
        { kind: 'sleep', atMs, forMs: 2_000, node: relay, behindMs: oneOf(0, 1_000) },
        { ...isolate(node, 4_000), to: [reader] },
        job(1),
      ],
    }),
    'wrong clock': () => {
      const jumpMs = oneOf(1, -1) * oneOf(5_000, 120_000, 3_600_000);
      const forMs = between(1_000, atMs + 3_000);
      return { faults: [{ kind: 'clock', atMs: 0, forMs, node: oneOf(...all), jumpMs }, job(2)] };
    },
    'narrow link': () => ({
      forMs: longMs + 4_000,
      agent: { largeBytes: [150_000, 300_000], burstMax: 0, callIntervalMs: 500 },
      faults: [narrow(longMs + 4_000, oneOf(8_000, 16_000))],
    }),
    ...(overlay === 'mesh' && {
      'cut link': () => ({
        forMs: longMs + 2_000,
        agent: { burstMax: 0, callIntervalMs: 400, largeBytes: 2_000 },
        faults: [
          { ...isolate(node, longMs + 2_000), to: [relay], isOneWay: oneOf(false, false, true) },
        ],
      }),
    }),
  } satisfies Record<string, () => Episode>;
  return { atMs, episodes: episodes as Record<string, () => Episode> };
}

/** Gives an episode to two plans in three, and small tables to one in four. */
export function withServiceFaults(usual: Plan): Plan {
  const { oneOf, between } = drawsFrom(usual.rng ^ 0x7ab1e);
  const hasSmallTables = oneOf(true, false, false, false);
  const tables = Object.entries(smallTables(Math.max(usual.peers, 4)))
    .filter(() => hasSmallTables && oneOf(true, false))
    .map(([name, range]) => [name, between(...range)]);
  const plan = { ...usual, limits: { ...usual.limits, ...Object.fromEntries(tables) } };
  if (oneOf(true, false, false)) return parsePlan(plan);
  // Some properties hold only while nothing else goes wrong, and in a small cluster no third member
  // makes up for a loss.
  const isAlone = oneOf(true, true, false);
  const peers = isAlone ? between(plan.maps ? 2 : 3, plan.maps ? 3 : 4) : plan.peers;
  const { atMs, episodes } = episodesFor({ ...plan, peers });
  const name = oneOf(...Object.keys(episodes));
  const episode = (episodes[name] as () => Episode)();
  const forMs = atMs + (episode.forMs ?? 4_000);
  const others = isAlone ? [] : plan.faults.filter((fault) => fault.atMs <= forMs);
  const calm = isAlone && { lie: undefined, busyMs: 0, validators: 0 };
  const callIntervalMs: [number, number] = [10, Math.round(forMs / 5)];
  return parsePlan({
    ...plan,
    peers,
    forMs,
    agent: plan.agent && {
      ...plan.agent,
      requests: true,
      callIntervalMs,
      ...calm,
      ...episode.agent,
    },
    ...(plan.maps && { maps: { ...plan.maps, callIntervalMs, ...episode.maps } }),
    peer: { ...plan.peer, ...(isAlone && { livenessIntervalMs: 1_000 }) },
    limits: { ...plan.limits, ...episode.limits },
    faults: [...others, ...(episode.faults ?? [])],
  });
}
