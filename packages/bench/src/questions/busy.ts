/**
 * A light load between two processes, of which one works without a break, as a service does that
 * computes reports. Its event loop turns once between two pauses of random length.
 *
 * The first process publishes 200 bytes every 20 ms, or at each turn if it is the busy one. With
 * Hearsay, it then changes a map in the same way. At last it sends requests, one after the other.
 * All systems get the same pauses, and each figure is the slowest call of its kind.
 */
import { randomBytes } from 'node:crypto';
import { formatNumber } from '@hearsay/common/number-format';
import { groupsOf, rowsWith } from '@hearsay/lab/studies/rows';
import type { Row } from '@hearsay/lab/studies/study';
import { type Benchmark, namesIn } from '../benchmark.js';
import { completeGraph } from '../graph.js';
import { steadyShape } from '../measuring/shapes.js';
import { type NodeProgram, startNodePrograms } from '../systems/node-programs.js';
import { Group } from '../systems/pubsub-trials.js';

export const disturbances = {
  'subscriber, 0.2 to 0.5 s': { node: 1, minMs: 200, maxMs: 500 },
  'subscriber, 0.4 to 1.5 s': { node: 1, minMs: 400, maxMs: 1_500 },
  'publisher, 0.2 to 0.9 s': { node: 0, minMs: 200, maxMs: 900 },
};

type Point = { busy: keyof typeof disturbances; system: string };

const withSecret = 'hearsay with secret';
const ownSystems = ['hearsay', withSecret];
const figures = ['messageMs', 'requestMs', 'changeMs'];
const pauseMs = 20;
const phaseMs = { full: 8_000, quick: 100 };

const goalMsOf = (busy: Point['busy']) => 1.5 * disturbances[busy].maxMs + 300;

export const busy: Benchmark<Point> = {
  question: 'A busy process',
  setting:
    'One of two processes blocks its event loop again and again, while the first sends 50 short ' +
    'messages a second, requests or map changes.',
  varied: ['busy', 'system'],
  mostlyWaits: true,
  columns: {
    busy: { title: 'the busy side, and its pauses' },
    system: { title: 'system' },
    messageMs: { title: 'ms until the slowest message has arrived' },
    requestMs: { title: 'ms until the slowest request is answered' },
    changeMs: { title: 'ms until the slowest map change has arrived' },
  },
  points: (size) =>
    namesIn(disturbances)
      .slice(0, size === 'quick' ? 1 : undefined)
      .flatMap((busy) => ['nats', ...ownSystems].map((system) => ({ busy, system }))),
  measure: async ({ busy, system }, size) => {
    const secret = system === withSecret && { secret: randomBytes(32).toString('base64url') };
    const [program = ''] = system.split(' ');
    const programs = await startNodePrograms(program, completeGraph(2), (node) => ({
      isSubscriber: false,
      isText: true,
      peer: { profile: 'lan', host: '127.0.0.1', name: `node-${node}`, ...secret },
    }));
    const shape = { ...steadyShape, members: 2 };
    const group = new Group(programs, shape);
    const [author, reader] = programs as [NodeProgram, NodeProgram];
    const slowestMs = async () => {
      await group.each(({ call }) => call('prepare', shape.bytes, true));
      await group.deliver(author, await author.call('publishSteadily', pauseMs, phaseMs[size]));
      const [{ timesMs: sent = [] }, { timesMs: received = [] }] = await Promise.all([
        author.call('timed'),
        reader.call('timed'),
      ]);
      return Math.max(...sent.map((ms, n) => (received[n] ?? Infinity) - ms));
    };
    const { node, minMs, maxMs } = disturbances[busy];
    await group.each(({ call }) => call('useShape', 'busy', shape));
    await programs[node]?.call('work', minMs, maxMs);
    const messageMs = await slowestMs();
    const hasMaps = program !== 'nats';
    if (hasMaps) await group.each(({ call }) => call('useMap', true));
    const changeMs = hasMaps ? await slowestMs() : null;
    // These come last, since they use up the numbers of the messages.
    const asked = await author.call('request', { ...shape, atOnce: 1 }, phaseMs[size], true);
    const requestMs = asked.lost + asked.disordered > 0 ? null : asked.slowestMs;
    return [{ messageMs, requestMs, changeMs }];
  },
  conclude: (rows) => {
    const worst = namesIn(disturbances).map(
      (busy) => `${formatNumber(slowestIn(rows, busy))} ms (${busy})`,
    );
    return {
      answer: `With Hearsay, the slowest call of any kind took ${worst.join(', ')}.`,
      panels: [{ rows, x: 'busy', y: 'messageMs', series: 'system' }],
      table: groupsOf(rows, ['busy']).flat(),
    };
  },
  isNeededForGoals: ({ system }) => system !== 'nats',
  goals: namesIn(disturbances).map((busy) => ({
    name: `busy ${busy}: the slowest message, request or map change`,
    unit: ' ms',
    must: { atMost: goalMsOf(busy) },
    isForEachRound: true,
    of: (rows) => slowestIn(rows, busy),
  })),
};

/** Hearsay's highest figure of any kind. It is NaN if one is missing. */
function slowestIn(rows: readonly Row[], busy: string): number {
  const own = ownSystems.flatMap((system) => rowsWith(rows, { busy, system }));
  const all = own.flatMap((row) => figures.map((column) => Number(row[column] ?? Number.NaN)));
  return all.length > 0 ? Math.max(...all) : Number.NaN;
}
