/**
 * The plan of a simulated run: its nodes, its network and its faults. A run depends on nothing
 * else, so a file with the plan repeats it.
 *
 * This file is the reference for plan files, which are YAML or JSON. `planSchema` has the keys at
 * the top level, and `faultSchemas` the kinds of faults. `describe` explains a key, and `default`
 * gives its value if the plan leaves it out. Times are milliseconds of virtual time from the start.
 * Nodes are called `seed 1` or `peer 3`.
 */
import { LIMITS } from '@hearsay/common/limits';
import * as z from 'zod';
import { ALL_LIMITS, type AllLimits } from '../all-limits.js';

const time = z.number().min(0).max(1_000_000_000);
const positive = z.number().gt(0);
const share = z.number().min(0).max(0.9);
const node = z.string().regex(/^(seed|peer) [1-9]\d*$/, 'name a node like `seed 1` or `peer 3`');
const peerNode = node.startsWith('peer', 'this fault needs a peer');

/**
 * A duration that may be random: `20`, a range `[1, 20]`, `{ kind: exponential, mean: 20 }` or
 * `{ kind: lognormal, median: 20, sigma: 0.7 }`.
 */
const distribution = z.union([
  time,
  z.tuple([time, time]),
  z.strictObject({ kind: z.literal('exponential'), mean: positive }),
  z.strictObject({ kind: z.literal('lognormal'), median: positive, sigma: positive }),
]);

const network = z.strictObject({
  latencyMs: distribution.default([1, 20]).describe('one-way delay of a packet'),
  loss: share.default(0).describe('share of lost packets; TCP retransmits them'),
  duplication: share
    .default(0)
    .describe('share of duplicated packets; over TCP, a duplicate only uses bandwidth'),
  reordering: share
    .default(0)
    .describe('share of packets that are delayed further, so that others overtake them'),
  lateMs: distribution.default([1, 100]).describe('additional delay of a reordered packet'),
  bytesPerSecond: positive
    .nullable()
    .default(null)
    .describe('bandwidth of a connection in each direction, not of datagrams; null: unlimited'),
});

const peer = z.strictObject({
  gossipIntervalMs: positive.default(5_000).describe('time between two messages of a peer'),
  gossipCount: z.int().min(0).default(10).describe('messages that each peer sends; 0: unlimited'),
  startsEarly: z
    .boolean()
    .default(false)
    .describe('whether a peer sends its first message as soon as its neighbors have answered'),
  livenessIntervalMs: z
    .number()
    .min(50)
    .default(13_000)
    .describe('time between two liveness requests to a neighbor'),
  strikesMax: z
    .int()
    .min(1)
    .default(3)
    .describe('missed replies after which a peer reports a neighbor'),
  indirectProbes: z
    .enum(['auto', 'on', 'off'])
    .optional()
    .describe('whether other neighbors probe a suspect; by default with `udp` or voting seeds'),
  neighborsMin: z.int().min(1).default(4).describe('neighbors that a peer looks for'),
  neighborsMax: z
    .int()
    .min(1)
    .default(64)
    .describe('maximum neighbors of a peer; always 512 in a mesh'),
  statusIntervalMs: positive.default(10_000).describe('time between two status lines in the log'),
  alpha: z
    .number()
    .min(0)
    .max(10)
    .default(0.5)
    .describe('preference for older peers as neighbors; 0: none'),
  diffusionMs: positive
    .optional()
    .describe(
      'mean delay that hides the author of a message (`peer --diffusion`); only with `udp`',
    ),
});

const seed = z.strictObject({
  decide: z
    .enum(['alone', 'majority'])
    .default('alone')
    .describe('whether each seed changes its list alone, or the seeds vote'),
  dataDir: z
    .boolean()
    .default(false)
    .describe('whether seeds have a `--data-dir`; a restart without `keepsState` loses it'),
  trustReports: z
    .boolean()
    .default(false)
    .describe('whether a seed removes a reported peer without probing it'),
  probeIntervalMs: positive.default(60_000).describe('time between two probes of a listed peer'),
  statusIntervalMs: positive.default(10_000).describe('time between two status lines in the log'),
});

const lan = z.strictObject({
  isMesh: z.boolean().default(true).describe('false: `--overlay ranked`, without seeds'),
  network: z
    .string()
    .regex(/^[a-z]{1,64}$/)
    .optional()
    .describe('name of the network (`--network`), in lowercase letters'),
  dnsDelayMs: distribution
    .default([0, 5_000])
    .describe('time until the name server knows that a peer has started or ended'),
});

const churn = z.strictObject({
  sessionMs: distribution.describe('time until a peer stops'),
  awayMs: distribution.default(10_000).describe('time until the peer starts again'),
  death: z
    .enum(['ended', 'reset', 'silent', 'leave'])
    .default('ended')
    .describe('how a peer stops: like `death` of a `crash`, or by the command `/leave`'),
  keepsState: z
    .boolean()
    .default(false)
    .describe('whether a restarted peer continues its message numbers'),
});

/** A size or a range of sizes. Each peer holds the content in memory, so there is a maximum. */
function sizeUpTo(bytesMax: number) {
  const bytes = z.int().min(0).max(bytesMax);
  return z.union([bytes, z.tuple([bytes, bytes])]).default([0, 100_000]);
}

const files = z.strictObject({
  count: z.int().min(1).max(1_000).describe('number of file names'),
  versions: z
    .int()
    .min(1)
    .max(10)
    .default(1)
    .describe('number of different files with the same name; each starts on one peer'),
  bytes: sizeUpTo(100_000_000).describe('file size: a number or a range'),
  fetchIntervalMs: distribution
    .default(5_000)
    .describe('time between two fetches in the whole network'),
  areFar: z
    .boolean()
    .default(true)
    .describe('whether each peer has its own IP, which makes blocks shorter'),
});

/** How a neighbor can lie about streams; see ../faults/lying-peer.ts. `forges` needs `tls`. */
export const peerLies = ['claims', 'withholds', 'replays', 'skips', 'refuses', 'forges'] as const;

const subscriptions = z.strictObject({
  rooms: z.int().min(1).max(2_000).default(4).describe('number of topics with steady messages'),
  publishIntervalMs: distribution
    .default(50)
    .describe('time between two batches in the whole network'),
  changeIntervalMs: distribution
    .default([10, 300])
    .describe('time between two changes of subscriptions in the whole network'),
  unused: z
    .number()
    .min(0)
    .max(1)
    .default(0)
    .describe('share of the changes that concern topics without messages'),
  patterns: z.boolean().default(false).describe('whether some subscriptions are patterns'),
  redisClients: z.int().min(0).max(100).default(0).describe('Redis clients of each peer'),
  history: z
    .union([z.boolean(), z.array(peerNode)])
    .default(false)
    .describe('whether all peers have `--history`, or a list of those that have it'),
});

const readers = z.strictObject({
  count: z.int().min(1).default(1).describe('number of peers, from peer 1 on, with such a reader'),
  workMs: distribution.default(100).describe('time that a reader needs for one message'),
  publish: z.boolean().default(false).describe('whether the readers publish to each other'),
  memoryBytes: positive.default(1_000_000).describe("memory for a reader's queue"),
});

const agent = z.strictObject({
  topics: z.int().min(1).max(20).default(2).describe('number of topics'),
  callIntervalMs: distribution
    .default(1_000)
    .describe('time between two calls in the whole network'),
  largeBytes: sizeUpTo(1_000_000).describe('size of a large message: a number or a range'),
  burstMax: z.int().min(0).default(0).describe('messages that a user may publish at once'),
  validators: share.default(0).describe('share of the processes whose validators ignore spam'),
  classic: share
    .default(0)
    .describe('share of the processes that are classic relays, which forward only gossip'),
  busyMs: time.default(0).describe('time for which a user sometimes reads no messages'),
  readers: readers.optional().describe('slow readers of the first two topics'),
  requests: z.boolean().optional().describe('whether users also send requests to single members'),
  subscriptions: subscriptions
    .optional()
    .describe('subscriptions that begin, overlap and end under steady messages on further topics'),
  lie: z.enum(peerLies).optional().describe('how peer 1 lies to its neighbors for the whole run'),
  settings: z
    .partialRecord(z.enum(['retentionBytes', 'retentionMs', 'messageRate']), positive)
    .default({})
    .describe('`--retention-size`, `--retention-time` and `--message-rate` of all peers'),
});

const maps = z.strictObject({
  keys: z.int().min(1).default(10).describe('number of keys in each map'),
  callIntervalMs: agent.shape.callIntervalMs,
  dataDir: z.boolean().default(false).describe('whether peers have a `--data-dir`; not with `lan`'),
});

const steady = z.strictObject({
  deadlineMs: positive.describe('time within which each call must have its effect'),
  largeBytes: z.int().min(0).max(1_000_000).default(0).describe('size of every 250th message'),
});

const atMs = time.describe('time at which the fault starts');
const forMs = time.describe('duration of the fault');
const away = time.nullable().describe('time until the restart; null: never');
const keepsState = z
  .boolean()
  .default(false)
  .describe('whether a peer continues its message numbers, and a seed its list');
const moves = z.boolean().optional().describe('whether it restarts at a new IP; only with `lan`');
const restarts = { atMs, keepsState, moves };

/** The highest rate of a process's clock, compared with the simulator's. */
export const clockRateMax = 2;

/** How a seed can lie. */
export const lies = [
  // It signs every vote that it gets, demands changes of its own, and forges their certificates.
  'yes',
  // It holds back its own votes, and signs the opposite of every vote that it gets.
  'no',
  // It sends old votes and certificates again, and completes old votes with its own signature.
  'replays',
  // It sends no votes, certificates or confirmations.
  'withholds',
  // It gives peers lists of addresses at which no peer runs.
  'false-lists',
] as const;

export type Lie = (typeof lies)[number];

/** A stranger of another network has the secret of the members. */
export const strangerKinds = ['other-secret', 'no-secret', 'other-network'] as const;

export type StrangerKind = (typeof strangerKinds)[number];

/** One schema for each kind of fault. */
const faultSchemas = {
  cut: z
    .strictObject({
      kind: z.literal('cut'),
      atMs,
      forMs,
      from: z.array(node).min(1),
      to: z.array(node).min(1),
      isOneWay: z.boolean().default(false).describe('whether only traffic from `from` is blocked'),
    })
    .describe(
      'the nodes in `from` and `to` cannot reach each other; connections resume afterwards',
    ),
  disconnect: z
    .strictObject({
      kind: z.literal('disconnect'),
      atMs,
      node,
      other: node,
      isHeardByBoth: z
        .boolean()
        .default(true)
        .describe('whether both nodes notice; if false, the connection stays half open'),
    })
    .describe('the connections between two nodes break'),
  stop: z
    .strictObject({ kind: z.literal('stop'), atMs, forMs, node })
    .describe('a process is suspended (SIGSTOP) and resumed'),
  crash: z
    .strictObject({
      kind: z.literal('crash'),
      atMs,
      forMs: away,
      node,
      keepsState,
      moves,
      // After a power failure, a seed's data file may lack any part of what was not synced.
      death: z
        .enum(['ended', 'reset', 'silent'])
        .default('ended')
        .describe(
          'whether the connections are ended, reset, or left open as after a power failure',
        ),
    })
    .describe('a process is killed, and restarted unless `forMs` is null'),
  leave: z
    .strictObject({ kind: z.literal('leave'), atMs, forMs: away, node, keepsState, moves })
    .describe('a peer leaves, and is restarted unless `forMs` is null'),
  close: z
    .strictObject({ kind: z.literal('close'), ...restarts, forMs: away, nodes: z.array(peerNode) })
    .describe('peers get SIGTERM at once; each is restarted `forMs` after its exit'),
  deploy: z
    .strictObject({ kind: z.literal('deploy'), ...restarts, nodes: z.array(peerNode) })
    .describe('each peer gets SIGTERM and is restarted, as soon as the one before it is ready'),
  job: z
    .strictObject({
      kind: z.literal('job'),
      ...restarts,
      node: peerNode,
      runs: z.int().min(1).default(1).describe('number of processes, one after the other'),
    })
    .describe('a peer gets ready, publishes or writes, and gets SIGTERM when those calls end'),
  sleep: z
    .strictObject({
      kind: z.literal('sleep'),
      atMs,
      forMs,
      node,
      behindMs: time.default(0).describe('time after the sleep until the wall clock catches up'),
    })
    .describe('a machine sleeps: it answers nothing, and its monotonic clock stands still'),
  narrow: z
    .strictObject({ kind: z.literal('narrow'), atMs, forMs, node, bytesPerSecond: positive })
    .describe('all connections of a node share this bandwidth in each direction'),
  slow: z
    .strictObject({
      kind: z.literal('slow'),
      atMs,
      forMs,
      node,
      paceMs: positive.describe('milliseconds per event'),
    })
    .describe('a process needs `paceMs` for each event'),
  clock: z
    .strictObject({
      kind: z.literal('clock'),
      atMs,
      node,
      jumpMs: z.number().default(0).describe('jump of the wall clock in ms; negative: back'),
      forMs: time
        .optional()
        .describe('time until the jump is undone; until then a restarted process has it too'),
      rate: z
        .number()
        .min(0.5)
        .max(clockRateMax)
        .default(1)
        .describe('speed of the wall clock and the monotonic clock; 1 is correct'),
    })
    .describe('the clocks of a process jump or drift'),
  weather: z
    .strictObject({
      kind: z.literal('weather'),
      atMs,
      forMs,
      latencyMs: distribution.optional(),
      loss: share.optional(),
      duplication: share.optional(),
      reordering: share.optional(),
      lateMs: distribution.optional(),
      bytesPerSecond: positive.optional(),
    })
    .describe('some values of `network` change for a while'),
  replay: z
    .strictObject({ kind: z.literal('replay'), atMs, node })
    .describe(
      'an attacker replays recent messages to a peer, some of them altered; only with `tls`',
    ),
  forge: z
    .strictObject({ kind: z.literal('forge'), atMs, node })
    .describe(
      'an attacker requests files from a peer with forged sender addresses; only with `files`',
    ),
  lie: z
    .strictObject({
      kind: z.literal('lie'),
      atMs,
      forMs,
      node,
      how: z.enum(lies).describe('the kind of lie; see `lies`'),
    })
    .describe('a seed lies to the other seeds or to peers; only with `decide: majority`'),
  firewall: z
    .strictObject({ kind: z.literal('firewall'), atMs, forMs, node })
    .describe('a peer can dial others, but cannot be dialed; only with `lan`'),
  rotate: z
    .strictObject({ kind: z.literal('rotate'), atMs, forMs })
    .describe('all peers get a new secret, and then lose the old one; only with `lan`'),
  stranger: z
    .strictObject({
      kind: z.literal('stranger'),
      atMs,
      has: z.enum(strangerKinds).describe('how it differs from the members'),
      node: node.optional().describe('if this peer is down, the stranger takes its address'),
    })
    .describe('a peer of another cluster tries to join until the run ends; only with `lan`'),
} as const;

type FaultSchema = (typeof faultSchemas)[keyof typeof faultSchemas];

export const faultKinds = Object.keys(faultSchemas) as Fault['kind'][];

const limitNames = Object.keys(ALL_LIMITS) as (keyof AllLimits)[];

/** Maximum length of a plan: a thousand peers that come and go for an hour, with every fault. */
export const planCharactersMax = 16_777_216;

/** Default maximum neighbors of a peer in a mesh. */
const meshNeighborsMax = LIMITS.peerConnectionsMax / 2;

export const planSchema = z
  .strictObject({
    rng: z
      .int()
      .min(0)
      .max(2 ** 31 - 1)
      .default(1)
      .describe('random seed'),
    transport: z
      .enum(['tcp', 'tls', 'udp'])
      .default('tcp')
      .describe('`tls` adds keys and signatures; `udp` uses a fixed random graph without seeds'),
    overlay: z
      .enum(['ranked', 'mesh'])
      .default('ranked')
      .describe('`ranked` uses seeds; in a `mesh`, all peers are neighbors and there are no seeds'),
    graph: z
      .enum(['line', 'ring'])
      .optional()
      .describe('shape of fixed neighbors; this decides `overlay` and `seeds`'),
    isClosed: z.boolean().optional().describe('whether all nodes share a secret; only with `tls`'),
    seeds: z
      .int()
      .min(0)
      .max(1_000)
      .default(3)
      .describe('number of seeds; always 0 with `udp` and in a mesh'),
    peers: z.int().min(1).max(200_000).default(20).describe('number of peers'),
    forMs: time.default(120_000).describe('duration of the faults; then the network must recover'),
    joinMs: time
      .default(0)
      .describe('time in which all peers start, one after the other; 0: at once'),
    talkers: z
      .int()
      .min(0)
      .nullable()
      .default(null)
      .describe('number of peers that send messages of their own; null: all'),
    peer: peer.prefault({}).describe('settings of the peers'),
    seed: seed.prefault({}).describe('settings of the seeds'),
    limits: z
      .partialRecord(z.enum(limitNames), positive)
      .default({})
      .describe('changed limits, by their names in packages/simulator/src/all-limits.ts'),
    network: network.prefault({}).describe('delays and losses of the network'),
    lan: lan
      .nullable()
      .default(null)
      .describe(
        'peers with `--profile lan`, a secret, one host name in `--connect` and a new key at ' +
          'each start; this decides `transport`, `overlay` and `seeds`, and only `neighborsMin` ' +
          'of `peer` applies',
      ),
    churn: churn.nullable().default(null).describe('peers that stop and start again at random'),
    files: files.nullable().default(null).describe('files that peers share and fetch'),
    agent: agent
      .nullable()
      .default(null)
      .describe('simulated users who subscribe, change tags, publish and send queries at random'),
    maps: maps.optional().describe('simulated users who change shared maps at random'),
    steady: steady
      .optional()
      .describe(
        'peer 1 sends messages, requests and map changes at a light rate; not with `agent`',
      ),
    troublesPerMinute: z.number().min(0).default(0).describe('number of random faults per minute'),
    faults: z
      .array(
        z.discriminatedUnion(
          'kind',
          Object.values(faultSchemas) as [FaultSchema, ...FaultSchema[]],
        ),
      )
      .default([])
      .describe('list of faults'),
  })
  .overwrite((plan) => {
    if (plan.lan === null) return plan;
    const overlay = plan.lan.isMesh ? ('mesh' as const) : ('ranked' as const);
    return { ...plan, transport: 'tls' as const, overlay, seeds: 0 };
  })
  .overwrite((plan) => {
    if (plan.graph !== undefined) return { ...plan, overlay: 'ranked' as const, seeds: 0 };
    if (plan.overlay === 'mesh') {
      return { ...plan, seeds: 0, peer: { ...plan.peer, neighborsMax: meshNeighborsMax } };
    }
    return plan.transport === 'udp' ? { ...plan, seeds: 0 } : plan;
  })
  .superRefine((plan, context) => {
    const { transport, overlay, seeds, peers, peer: peerSettings } = plan;
    const { joinMs, forMs: runMs, faults: planned, files: shared } = plan;
    const refuse = (path: (string | number)[], message: string) =>
      context.addIssue({ code: 'custom', path, message });
    if (transport !== 'udp' && overlay === 'ranked' && seeds === 0 && !plan.lan && !plan.graph) {
      refuse(['seeds'], 'peers need seeds to find each other');
    }
    if (plan.graph && plan.lan) refuse(['graph'], 'with `lan` the peers choose their neighbors');
    if (plan.isClosed && transport !== 'tls') refuse(['isClosed'], 'a secret needs `tls`');
    if (transport !== 'udp' && peerSettings.diffusionMs !== undefined) {
      refuse(['peer', 'diffusionMs'], `over ${transport} each message names its author`);
    }
    if (plan.agent !== null && peerSettings.diffusionMs !== undefined) {
      refuse(['agent'], 'topics and queries name their author, which `diffusionMs` hides');
    }
    if (plan.agent?.classic && !allowsClassicRelays(plan)) {
      const message = 'classic relays need `tcp` without a mesh, and take no `maps` or `steady`';
      refuse(['agent', 'classic'], message);
    }
    if (transport === 'udp' && overlay === 'mesh') {
      refuse(['overlay'], 'with `udp` the neighbors are fixed, so there is no mesh');
    }
    if (overlay === 'mesh' && peers > meshNeighborsMax + 1) {
      refuse(['peers'], `a mesh has at most ${meshNeighborsMax + 1} peers`);
    }
    if (transport === 'udp' && peerSettings.neighborsMax <= peerSettings.neighborsMin) {
      const message = '`neighborsMax` must be above `neighborsMin` for a connected graph';
      refuse(['peer', 'neighborsMax'], message);
    }
    if (plan.lan !== null && shared !== null) refuse(['files'], 'a closed network shares no files');
    const isMajority = plan.seed.decide === 'majority';
    if (isMajority && seeds === 0) refuse(['seed', 'decide'], 'there are no seeds that could vote');
    if (isMajority && plan.seed.trustReports) {
      refuse(['seed', 'trustReports'], 'seeds that decide by majority trust no report');
    }
    if (joinMs > runMs) {
      const message = 'peers join for longer than the run lasts: raise `forMs` or lower `joinMs`';
      refuse(['joinMs'], message);
    }
    for (const [at, fault] of planned.entries()) {
      const refuseFault = (message: string) => refuse(['faults', at], message);
      if (fault.atMs > runMs) refuseFault(`a fault must start before \`forMs\` (${runMs})`);
      if (fault.kind === 'replay' && transport !== 'tls') {
        refuseFault(`\`replay\` needs \`tls\`, because ${transport} has no signatures`);
      }
      if (fault.kind === 'forge' && shared === null) refuseFault('`forge` needs `files`');
      if (plan.lan === null && ['firewall', 'rotate', 'stranger'].includes(fault.kind)) {
        refuseFault(`\`${fault.kind}\` needs \`lan\``);
      }
      if (plan.lan === null && 'moves' in fault && fault.moves) refuseFault('`moves` needs `lan`');
      if (fault.kind === 'lie' && !(isMajority && fault.node.startsWith('seed'))) {
        refuseFault('`lie` needs a seed, and `seed: { decide: majority }`');
      }
      for (const name of nodesIn(fault).filter((one) => !hasNode(plan, one))) {
        refuseFault(`there is no ${name} in a plan of ${seeds} seeds and ${peers} peers`);
      }
    }
  });

/** A complete plan. */
export type Plan = z.output<typeof planSchema>;

/** A plan without its default values. */
export type PlanInput = z.input<typeof planSchema>;

export type Fault = z.output<FaultSchema>;

/** The names of the nodes in a fault. */
export function nodesIn(fault: Fault): readonly string[] {
  if (fault.kind === 'cut') return [...fault.from, ...fault.to];
  if ('nodes' in fault) return fault.nodes;
  if (fault.kind === 'disconnect') return [fault.node, fault.other];
  return 'node' in fault && fault.node !== undefined ? [fault.node] : [];
}

/** Whether a network of this size has a node with this name. */
export function hasNode(size: { seeds: number; peers: number }, name: string): boolean {
  const [role, number] = name.split(' ');
  return Number(number) <= (role === 'seed' ? size.seeds : size.peers);
}

/**
 * A classic program joins only an open network over TCP that is no mesh. The users of `maps` and
 * `steady` need the service on every peer.
 */
export function allowsClassicRelays(plan: Readonly<Record<string, unknown>>): boolean {
  const { transport = 'tcp', overlay, graph, lan, maps, steady } = plan;
  const isMesh = overlay === 'mesh' && graph === undefined;
  return transport === 'tcp' && !isMesh && !lan && !maps && !steady;
}

/** Whether the processes of this peer have `--history`. */
export function wantsHistory({ agent }: Plan, name: string): boolean {
  const history = agent?.subscriptions?.history ?? false;
  return typeof history === 'boolean' ? history : history.includes(name);
}

/** The default limits with those of the plan. */
export function limitsOf({ limits }: Plan): AllLimits {
  return { ...ALL_LIMITS, ...(limits as Partial<AllLimits>) };
}

/** Adds the default values; throws if the plan is invalid. */
export function parsePlan(input: PlanInput): Plan {
  return planSchema.parse(input);
}
