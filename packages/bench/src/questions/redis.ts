/** The same Redis client with a Redis server, and with the Redis port of a peer in each process. */
import { formatNumber } from '@hearsay/common/number-format';
import { pluralize } from '@hearsay/common/pluralize';
import { groupsOf, medianAt, rowsWith } from '@hearsay/lab/studies/rows';
import type { Row } from '@hearsay/lab/studies/study';
import type { Benchmark } from '../benchmark.js';
import { roundColumn } from '../goals.js';
import { completeGraph } from '../graph.js';
import { type ShapeName, shapes } from '../measuring/shapes.js';
import { startNodePrograms } from '../systems/node-programs.js';
import { amounts, inShapes } from '../systems/pubsub-trials.js';

type Point = { setup: 'shapes'; subscribers: number; system: string };

const port = 'redis-port';
const audiences = [1, 4];
/** These shapes have one publisher. */
const measured = ['text', 'burst', 'large', 'delay'] as const satisfies ShapeName[];
const goal = 0.7;

export const redis: Benchmark<Point> = {
  question: 'Redis clients',
  setting:
    'Each process uses ioredis with automatic pipelining, and one of them publishes. ' +
    `With ${port}, each connects to a peer in its own process.`,
  varied: ['setup', 'subscribers', 'shape', 'system'],
  derived: ['speed'],
  columns: {
    setup: { title: 'setup' },
    subscribers: { title: 'subscribers' },
    shape: { title: 'shape of the traffic' },
    system: { title: 'system' },
    perS: { title: 'deliveries per second' },
    delayMs: { title: 'ms until the last subscriber has a single message, median' },
    speed: { title: 'times as fast as Redis' },
    peakMb: { title: 'highest resident MB of any process with a client' },
    inGaps: { title: 'deliveries that gap events reported as missed' },
    lost: { title: 'deliveries that were neither made nor reported as missed within 60 s' },
    disordered: { title: 'deliveries that were repeated or out of order' },
  },
  points: (size) =>
    audiences
      .slice(0, size === 'quick' ? 1 : undefined)
      .flatMap((subscribers) =>
        ['redis', port].map((system): Point => ({ setup: 'shapes', subscribers, system })),
      ),
  measure: async ({ subscribers, system }, size) => {
    const programs = await startNodePrograms(system, completeGraph(subscribers + 1), (node) => ({
      isSubscriber: false,
      isText: true,
      peer: { profile: 'lan', host: '127.0.0.1', name: `node-${node}` },
    }));
    const chosen = measured.map((name) => [name, shapes[name]] as const);
    return inShapes(programs, chosen, amounts[size]);
  },
  conclude: (rows) => {
    const table = groupsOf(rows, [roundColumn]).flatMap((round) =>
      round.map((row) => {
        const speed =
          row.system === port && speedIn(round, `${row.shape}`, Number(row.subscribers));
        return { ...row, speed: Number.isFinite(speed) ? Number(speed) : null };
      }),
    );
    const speeds = measured.map((shape) => {
      const figures = audiences.map((subscribers) =>
        formatNumber(medianAt(table, 'speed', { shape, subscribers, system: port }), 2),
      );
      return `${figures.join('× and ')}× (${shapes[shape].title})`;
    });
    const dots = measured.flatMap((shape) =>
      rowsWith(table, { shape, system: port }).map((row) => ({
        ...row,
        name: shapes[shape].title,
        subscribers: `${row.subscribers}`,
      })),
    );
    return {
      answer:
        `With ${audiences.join(' and with ')} subscribers, the speed as a multiple of a Redis ` +
        `server's is ${speeds.join(', ')}.`,
      panels: [{ rows: dots, x: 'name', y: 'speed', series: 'subscribers' }],
      table: groupsOf(table, ['subscribers', 'shape']).flat(),
    };
  },
  isNeededForGoals: () => true,
  goals: audiences.flatMap((subscribers) =>
    measured
      .filter((shape) => shape !== 'delay')
      .map((shape) => ({
        name: `${shapes[shape].title}, ${pluralize(subscribers, 'subscriber')}: against Redis`,
        unit: '×',
        must: { atLeast: goal },
        of: (rows: readonly Row[]) => speedIn(rows, shape, subscribers),
      })),
  ),
};

/** The speed in one round. It is 0 if the port has lost or reordered a message. */
function speedIn(round: readonly Row[], shape: string, subscribers: number): number {
  const own = { shape, subscribers, system: port };
  const rival = { ...own, system: 'redis' };
  if (rowsWith(round, own).some((row) => row.lost || row.inGaps || row.disordered)) return 0;
  if (shape === 'delay') return medianAt(round, 'delayMs', rival) / medianAt(round, 'delayMs', own);
  return medianAt(round, 'perS', own) / medianAt(round, 'perS', rival);
}
