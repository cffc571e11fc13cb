/**
 * Messages and requests as users get them: only public APIs, and a process for each node.
 * systems/pubsub-trials.ts carries out the method, and measuring/shapes.ts lists the workloads.
 *
 * Each message begins with its author and number, so every subscriber checks the order and count.
 * There are five setups:
 * - `steady`: new processes carry one message at a time, with a pause after each. The delays are
 *   those of all deliveries. The processor time is that of all processes, with a broker's server.
 * - `shapes`: each workload lasts 1.6 s after a warm-up of 1 s, and its time ends when the last
 *   subscriber has all messages. The delay is the median of 300 single messages, each at its
 *   slowest subscriber. Requests go to the other members in turn, which echo them. A request to a
 *   role goes to any one of them, which NATS does with a queue group.
 * - `container`: the workloads that need the most memory run again with `containerFlags`.
 * - `network`: Hearsay's 50 peers find each other through seeds, and gossipsub gets a random graph.
 *   Four authors take turns sending 200 messages, for 4 s after a warm-up of at least 40 s. Copies
 *   are all bytes read, with headers and control messages, divided by the bytes delivered. CPU time
 *   leaves out the seeds. Then each author sends 1 MB.
 * - `frozen`: one of four subscribers is stopped for 4 s. The publisher's memory is read once a
 *   second after a garbage collection, and the highest value counts. When the subscriber continues,
 *   its messages and gaps must add up to what was published.
 *
 * The systems do not all do the same work:
 * - Hearsay awaits its own peer's acceptance. It checks, orders and retains each batch in
 *   JavaScript, while a broker's client leaves such work to its server. Only Hearsay retains
 *   messages for a subscriber that reconnects. With Bun, Deno or a Node above 26, each read of a
 *   socket also makes garbage.
 * - A broker is one more process on the same cores, and adds a hop. NATS runs without JetStream,
 *   and its client awaits one `flush` for each group of messages. It is `@nats-io/transport-node`
 *   with `noAsyncTraces`, which spares each request a stack trace. The Redis client awaits the
 *   replies, and its server never disconnects a slow subscriber.
 * - gossipsub has its default settings, awaits its own node's acceptance, and promises no order.
 *   Like Hearsay without a secret, it neither encrypts nor signs.
 * - Bare sockets await only their writes, and show the upper limit.
 */
import { randomBytes } from 'node:crypto';
import { medianOf } from '@hearsay/common/averages';
import { formatNumber } from '@hearsay/common/number-format';
import { groupsOf, medianAt, roughlyAt, rowsWith } from '@hearsay/lab/studies/rows';
import type { Row } from '@hearsay/lab/studies/study';
import { type Benchmark, namesIn, type Size } from '../benchmark.js';
import { type Goal, ratioOf, roundColumn } from '../goals.js';
import { completeGraph, regularGraph, starGraph } from '../graph.js';
import { type ShapeName, type SteadyPhase, shapes, steadyPhases } from '../measuring/shapes.js';
import { pidsOf, startNodePrograms, startSeeds } from '../systems/node-programs.js';
import {
  amounts,
  frozen,
  inShapes,
  network,
  retentionMb,
  steady,
} from '../systems/pubsub-trials.js';

type Point = {
  setup: 'steady' | 'shapes' | 'container' | 'network' | 'frozen';
  members: number;
  pauseMs?: number;
  system: string;
};

const [withSecret, withTls] = ['hearsay with secret', 'nats with TLS'];
const ownSystems = ['hearsay', withSecret];
/** Redis runs only the shapes with one publisher and four subscribers. */
const redisMembers = 5;
const peakMbMax = 256;
/** With these flags, Node sizes its heap about as it does in a container of that size. */
const containerFlags = ['--max-old-space-size=128', '--max-semi-space-size=2'];
/** These shapes need the most memory. */
const containerShapes: readonly string[] = ['burst', 'large', 'requests', 'topics'];
const lan = { profile: 'lan', host: '127.0.0.1' } as const;
const rivalOf = (system: string) => (system === withSecret ? withTls : 'nats');
const among = (system: string) => ({ setup: 'network', system });
const oneFrozen = { setup: 'frozen', system: 'hearsay' };

export const steadyFigures = {
  p50Us: 'median delay',
  p99Us: '99th percentile',
  cpuUs: 'processor time',
};

export const pubsub: Benchmark<Point> = {
  question: 'Publish and subscribe',
  setting:
    'Public APIs and a process for each node, on loopback. Unless a workload says otherwise, one ' +
    'publisher sends 100 bytes to four subscribers. The 50 processes run only once.',
  varied: ['setup', 'members', 'shape', 'system'],
  derived: ['speed'],
  runsOnce: ({ setup, system }) =>
    setup === 'network' || (setup === 'steady' && system === 'sockets'),
  columns: {
    setup: { title: 'setup' },
    members: { title: 'members' },
    shape: { title: 'shape of the traffic' },
    system: { title: 'system' },
    pauseMs: { title: 'ms of pause after each message' },
    p50Us: { title: 'µs until a subscriber has a message, median' },
    p99Us: { title: 'µs until a subscriber has a message, 99th percentile' },
    cpuUs: { title: 'µs of processor time per delivery' },
    perS: { title: 'deliveries or answers per second' },
    delayMs: { title: 'ms until the last subscriber has a single message, median' },
    speed: { title: 'times as fast as NATS, or with a secret as NATS with TLS' },
    peakMb: { title: 'highest resident MB of any member since its start' },
    neighbors: { title: 'neighbors per node, mean' },
    copies: { title: 'bytes read per byte delivered' },
    perCpuS: { title: 'deliveries per CPU second' },
    largeMs: { title: 'ms until the last process has 1 MB, median' },
    publishedMb: { title: 'MB published' },
    retentionMb: { title: 'MB of retention' },
    liveMb: { title: "MB by which the publisher's heap and buffers grew, after a collection" },
    residentMb: { title: "MB by which the publisher's resident memory grew" },
    inGaps: { title: 'deliveries that gap events reported as missed' },
    lost: { title: 'deliveries that were neither made nor reported as missed within 60 s' },
    disordered: { title: 'deliveries that were repeated or out of order, and wrong answers' },
  },
  points: (size) => {
    const { nodes, subscribers } = amounts[size];
    const sizes = size === 'quick' ? [nodes] : Object.values(shapes).map(({ members }) => members);
    const systems = ['sockets', 'redis', 'hearsay', 'nats', withSecret, withTls];
    const pauses = new Set(Object.values(steadyPhases).map(({ pauseMs }) => pauseMs));
    return [
      ...[...pauses].flatMap((pauseMs) =>
        systems
          .filter((system) => system !== 'redis')
          .map((system): Point => ({ setup: 'steady', members: subscribers + 1, pauseMs, system })),
      ),
      ...[...new Set(sizes)]
        .flatMap((members) =>
          systems.map((system): Point => ({ setup: 'shapes', members, system })),
        )
        .filter((point) => shapesAt(point, size).length > 0),
      { setup: 'container', members: subscribers + 1, system: withSecret },
      { setup: 'frozen', members: subscribers + 1, system: 'hearsay' },
      { setup: 'network', members: nodes, system: 'hearsay' },
      { setup: 'network', members: nodes, system: 'gossipsub' },
    ];
  },
  measure: async (point, size) => {
    const { setup, members, system } = point;
    if (setup === 'steady') {
      const programs = await startMesh(point);
      const phases = Object.entries(steadyPhases).filter(
        ([, one]) => one.pauseMs === point.pauseMs,
      );
      return steady(programs, await pidsOf(programs), phases, amounts[size]);
    }
    if (setup === 'shapes' || setup === 'container')
      return inShapes(await startMesh(point), shapesAt(point, size), amounts[size]);
    const isNetwork = setup === 'network';
    const peer = {
      ...lan,
      ...(isNetwork && system === 'hearsay' && { seeds: await startSeeds() }),
      ...(!isNetwork && { retentionSize: `${retentionMb}MB` as const }),
    };
    const programs = await startNodePrograms(
      system,
      isNetwork ? regularGraph(members) : starGraph(members - 1),
      (node) => ({ isSubscriber: isNetwork || node > 0, isText: false, peer }),
    );
    return [{ shape: 'bytes', ...(await { network, frozen }[setup](programs, amounts[size])) }];
  },
  conclude: (rows) => {
    const table = withSpeeds(rows);
    const ranked = rankedShapes(rows);
    const describe = (shape: ShapeName | undefined) => {
      const [plain, secret] = ownSystems.map((system) => speedText(rows, shape, system));
      return `(${shape ? shapes[shape].title : '?'}) it is ${plain}, and with a secret ${secret}`;
    };
    const perCpuS = (system: string) => roughlyAt(rows, 'perCpuS', among(system));
    const peakMb = (setup: string) => formatNumber(highestOf(rows, setup, ['peakMb']));
    const steadyText = (column: string) => {
      const own = { setup: 'steady', shape: 'cold', system: 'hearsay' };
      const ratios = groupsOf(rows, [roundColumn]).map(
        ratioOf(column, own, { ...own, system: 'nats' }).of,
      );
      return `${formatNumber(medianOf(ratios) ?? NaN, 2)}×`;
    };
    const isSound = ownSystems.every((system) =>
      ['steady', 'shapes', 'container', 'network'].every((setup) =>
        isFaultless(rows, { setup, system }),
      ),
    );
    const dots = [...ownSystems, 'sockets'].flatMap((system) =>
      namesIn(shapes).flatMap((shape) =>
        rowsWith(table, at(shape, system)).map((row) => ({ ...row, name: shapes[shape].title })),
      ),
    );
    return {
      answer:
        `Hearsay's speed is given as a multiple of NATS's. ` +
        `In the best workload ${describe(ranked[0])}. In the worst ${describe(ranked.at(-1))}. ` +
        `As a steady rate begins, the median delay is ${steadyText('p50Us')} NATS's, ` +
        `and the processor time ${steadyText('cpuUs')}. ` +
        `No member took more than ${peakMb('container')} MB with the heap of a 256 MB container, ` +
        `and ${peakMb('shapes')} MB without a limit. ` +
        `Among 50 processes, the number of deliveries per CPU second is ${perCpuS('hearsay')} ` +
        `(gossipsub: ${perCpuS('gossipsub')}).` +
        (isSound ? '' : ' Hearsay lost or reordered messages in these trials.'),
      panels: [{ rows: dots, x: 'name', y: 'speed', series: 'system', isLogY: true }],
      table: groupsOf(table, ['setup', 'shape']).flat(),
    };
  },
  isNeededForGoals: ({ system }) => system !== 'sockets' && system !== 'redis',
  goals: [
    ...Object.keys(steadyPhases).flatMap((phase) =>
      ownSystems.flatMap((system) => steadyGoals(phase, system)),
    ),
    ...namesIn(shapes).flatMap((shape) => ownSystems.map((system) => shapeGoal(shape, system))),
    {
      name: 'heap of a container: peak resident memory of a member',
      unit: ' MB',
      must: { atMost: peakMbMax },
      isForEachRound: true,
      of: (rows) => highestOf(rows, 'container', ['peakMb']),
    },
    {
      name: 'all shapes: missing or out of order',
      unit: '',
      must: { atMost: 0 },
      isForEachRound: true,
      of: (rows) =>
        Math.max(
          ...['steady', 'shapes'].map((setup) =>
            highestOf(rows, setup, ['lost', 'inGaps', 'disordered']),
          ),
        ),
    },
    goalOf('50 processes: copies per delivery', { atMost: 1.3 }, 'copies', among('hearsay')),
    ...[
      ['deliveries per CPU second', { atLeast: 20 }, 'perCpuS'] as const,
      ['time for 1 MB', { atMost: 1 }, 'largeMs'] as const,
    ].map(([name, must, column]) => {
      const title = `50 processes, ${name}: against gossipsub`;
      return goalOf(title, must, column, among('hearsay'), among('gossipsub'));
    }),
    memoryGoal('heap and buffers', 'liveMb'),
    memoryGoal('resident memory', 'residentMb'),
    {
      name: 'one frozen subscriber: lost without a gap, or out of order',
      unit: '',
      must: { atMost: 0 },
      isForEachRound: true,
      of: (rows) => medianAt(rows, 'lost', oneFrozen) + medianAt(rows, 'disordered', oneFrozen),
    },
  ],
};

/** A quick run measures all shapes in one small cluster. */
function shapesAt({ setup, members, system }: Point, size: Size) {
  if (setup === 'container')
    return Object.entries(shapes).filter(([name]) => containerShapes.includes(name));
  return Object.entries(shapes)
    .filter(([, shape]) => size === 'quick' || shape.members === members)
    .filter(([, shape]) => system !== 'redis' || shape.members === redisMembers)
    .filter(([, shape]) => !shape.isForRole || !['redis', 'sockets'].includes(system));
}

function startMesh({ setup, members, system }: Point) {
  const secret = system === withSecret && { secret: randomBytes(32).toString('base64url') };
  const optionsOf = (node: number) => {
    const peer = { ...lan, ...secret, name: `node-${node}` };
    return { isSubscriber: false, isText: true, peer };
  };
  const [program = ''] = system.split(' ');
  return startNodePrograms(program, completeGraph(members), optionsOf, {
    hasTls: system === withTls,
    nodeFlags: setup === 'container' ? containerFlags : [],
  });
}

function at(shape: string, system: string): Row {
  return { setup: 'shapes', shape, system };
}

/** How many times as fast as its rival a system was in one round. */
function speedIn(round: readonly Row[], shape: string, system: string): number {
  const [own, rival] = [at(shape, system), at(shape, rivalOf(system))];
  if (shape === 'delay') return medianAt(round, 'delayMs', rival) / medianAt(round, 'delayMs', own);
  return medianAt(round, 'perS', own) / medianAt(round, 'perS', rival);
}

function withSpeeds(rows: readonly Row[]): Row[] {
  return groupsOf(rows, [roundColumn]).flatMap((round) =>
    round.map((row) => {
      const speed = row.setup === 'shapes' && speedIn(round, `${row.shape}`, `${row.system}`);
      return { ...row, speed: Number.isFinite(speed) ? Number(speed) : null };
    }),
  );
}

/** The median of a system's speed against NATS, such as `1.52×`. */
function speedText(rows: readonly Row[], shape: string | undefined, system: string): string {
  return `${formatNumber(medianAt(withSpeeds(rows), 'speed', at(shape ?? '', system)), 2)}×`;
}

/** The measured shapes from Hearsay's best to its worst, by the slower of its two variants. */
function rankedShapes(rows: readonly Row[]): ShapeName[] {
  const table = withSpeeds(rows);
  const speedOf = (shape: ShapeName) =>
    Math.min(...ownSystems.map((system) => medianAt(table, 'speed', at(shape, system))));
  return namesIn(shapes)
    .filter((shape) => !Number.isNaN(speedOf(shape)))
    .toSorted((one, other) => speedOf(other) - speedOf(one));
}

/** The highest of some figures of Hearsay in any shape; NaN if one is missing. */
export function highestOf(rows: readonly Row[], setup: string, columns: readonly string[]): number {
  const own = ownSystems.flatMap((system) => rowsWith(rows, { setup, system }));
  const figures = own.flatMap((row) => columns.map((column) => Number(row[column] ?? Number.NaN)));
  return figures.length === 0 ? Number.NaN : Math.max(...figures);
}

function shapeGoal(shape: ShapeName, system: string): Goal {
  const { title, goal } = shapes[shape];
  return {
    name: `${title}: speed ${system === withSecret ? 'with a secret ' : ''}against NATS`,
    unit: '×',
    must: { atLeast: goal },
    canTie: goal === 1,
    of: (rows) => (isFaultless(rows, at(shape, system)) ? speedIn(rows, shape, system) : 0),
  };
}

function steadyGoals(shape: string, system: string): Goal[] {
  const { title, goals } = steadyPhases[shape] as SteadyPhase;
  const own = { setup: 'steady', shape, system };
  const rival = { ...own, system: rivalOf(system) };
  return namesIn(steadyFigures).flatMap((column) => {
    const atMost = goals[column];
    const secret = system === withSecret ? ' with a secret' : '';
    const name = `${title}: ${steadyFigures[column]}${secret} against NATS`;
    const of = (rows: readonly Row[]) =>
      isFaultless(rows, own) ? ratioOf(column, own, rival).of(rows) : Infinity;
    return atMost === undefined ? [] : { name, unit: '×', must: { atMost }, of };
  });
}

function memoryGoal(kind: string, column: string): Goal {
  return {
    name: `one frozen subscriber: growth of the publisher's ${kind}`,
    unit: ' MB',
    must: { atMost: retentionMb },
    // A load that does not fill the retention says nothing about the bound.
    of: (rows) => {
      const of = (name: string) => medianAt(rows, name, oneFrozen);
      return of('publishedMb') < of('retentionMb') ? Number.NaN : of(column);
    },
  };
}

function isFaultless(rows: readonly Row[], point: Row): boolean {
  return rowsWith(rows, point).every((row) => !row.lost && !row.inGaps && !row.disordered);
}

/** A figure among 50 processes, or its ratio to a rival's. It counts only without faults. */
function goalOf(name: string, must: Goal['must'], column: string, own: Row, rival?: Row): Goal {
  const of = (rows: readonly Row[]) => {
    if (!isFaultless(rows, own)) return 'atLeast' in must ? 0 : Infinity;
    return medianAt(rows, column, own) / (rival ? medianAt(rows, column, rival) : 1);
  };
  const canTie = rival !== undefined && Object.values(must).includes(1);
  return { name, must, unit: rival ? '×' : '', canTie, isMeasuredOnce: true, of };
}
