/**
 * Publish and subscribe as users get it: only public APIs, and a process for each node.
 * docs/reference/performance.md states the method, and systems/pubsub-trials.ts carries it out.
 */
import { randomBytes } from 'node:crypto';
import { medianAt, numberAt, roughlyAt, rowsWith } from '@hearsay/studies/rows';
import type { Row } from '@hearsay/studies/study';
import type { Benchmark } from '../benchmark.js';
import type { Goal } from '../goals.js';
import { regularGraph, starGraph } from '../graph.js';
import { startNodePrograms, startSeeds } from '../systems/node-programs.js';
import { amounts, fanout, frozen, network, retentionMb } from '../systems/pubsub-trials.js';

const setups = { fanout, network, frozen };
type Point = { setup: keyof typeof setups; system: string; content: 'text' | 'bytes' };

const withSecret = 'hearsay with secret';
const text = (system: string): Point => ({ setup: 'fanout', system, content: 'text' });
const bytes = (system: string): Point => ({ setup: 'fanout', system, content: 'bytes' });
const among = (system: string): Point => ({ setup: 'network', system, content: 'bytes' });
const oneFrozen: Point = { setup: 'frozen', system: 'hearsay', content: 'bytes' };
const variants = { text: text('hearsay'), bytes: bytes('hearsay'), secret: text(withSecret) };

export const pubsub: Benchmark<Point> = {
  question: 'Publish and subscribe',
  setting:
    'Public APIs, a process for each node, messages of 100 bytes on loopback. Only Hearsay with ' +
    'a secret encrypts. The 50 processes run only once.',
  varied: ['setup', 'system', 'content'],
  rounds: 2,
  runsOnce: ({ setup }) => setup === 'network',
  columns: {
    setup: { title: 'setup' },
    system: { title: 'system' },
    content: { title: 'type of the messages' },
    perS: { title: 'messages per second that all running subscribers received' },
    delayMs: { title: 'ms until the last subscriber has a single message, median' },
    burstMs: { title: 'ms until the last subscriber has a burst' },
    burstFaults: { title: 'deliveries of the burst that were missing or out of order' },
    neighbors: { title: 'neighbors per node, mean' },
    copies: { title: 'bytes read per byte delivered' },
    perCpuS: { title: 'deliveries per CPU second' },
    largeMs: { title: 'ms until the last process has 1 MB, median' },
    publishedMb: { title: 'MB published' },
    retentionMb: { title: 'MB of retention' },
    liveMb: { title: "MB by which the publisher's heap and buffers grew, after a collection" },
    residentMb: { title: "MB by which the publisher's resident memory grew" },
    inGaps: { title: 'deliveries that gap events reported as missed' },
    lost: { title: 'deliveries that were neither made nor reported as missed within 30 s' },
    disordered: { title: 'deliveries that were repeated or out of order' },
  },
  points: () => [
    ...['sockets', 'redis', 'hearsay', 'nats', withSecret].map(text),
    ...['redis', 'hearsay', 'nats'].map(bytes),
    oneFrozen,
    ...['hearsay', 'gossipsub'].map(among),
  ],
  measure: async ({ setup, system, content }, size) => {
    const isNetwork = setup === 'network';
    const peer = {
      profile: 'lan',
      host: '127.0.0.1',
      ...(isNetwork && system === 'hearsay' && { seeds: await startSeeds() }),
      ...(system === withSecret && { secret: randomBytes(32).toString('base64url') }),
      ...(setup === 'frozen' && { retentionSize: `${retentionMb}MB` as const }),
    } as const;
    const { nodes, subscribers } = amounts[size];
    const programs = await startNodePrograms(
      system === withSecret ? 'hearsay' : system,
      isNetwork ? regularGraph(nodes) : starGraph(subscribers),
      (node) => ({ isSubscriber: isNetwork || node > 0, isText: content === 'text', peer }),
    );
    return [await setups[setup](programs, amounts[size])];
  },
  conclude: (rows) => {
    const compare = (column: string, pointOf: typeof text, names: string[], decimals?: number) => {
      const [own, ...others] = ['Hearsay', ...names].map((name) => {
        const point = pointOf(name.toLowerCase());
        if (decimals === undefined) return roughlyAt(rows, column, point);
        return numberAt(rows, column, point, decimals);
      });
      const unit = column.endsWith('Ms') ? ' ms' : '';
      return `${own}${unit} (${names.map((name, n) => `${name}: ${others[n]}${unit}`).join(', ')})`;
    };
    const brokers = ['Redis', 'NATS'];
    const isSound = [...Object.values(variants), among('hearsay')].every((point) =>
      isFaultless(rows, point),
    );
    const named = rowsWith(rows, { setup: 'fanout' })
      .map((row) => ({ ...row, name: `${row.system}, ${row.content}` }))
      .toSorted((one, other) => one.name.localeCompare(other.name, 'en'));
    return {
      answer:
        'The number of texts per second that reach four subscribers is ' +
        `${compare('perS', text, brokers)}. For bytes it is ${compare('perS', bytes, brokers)}. ` +
        `A single text takes ${compare('delayMs', text, brokers, 2)}, and an unawaited burst ` +
        `takes ${compare('burstMs', text, brokers, 0)}. Among 50 processes, the number of ` +
        `deliveries per CPU second is ${compare('perCpuS', among, ['gossipsub'])}.` +
        (isSound ? '' : ' Hearsay lost or reordered messages in these trials.'),
      panels: [
        { title: 'Four subscribers under load', rows: named, x: 'name', y: 'perS' },
        { title: 'Four subscribers, one message at a time', rows: named, x: 'name', y: 'delayMs' },
      ],
    };
  },
  isNeededForGoals: ({ system }) => system !== 'sockets',
  goals: [
    ...Object.entries(variants).map(([name, point]) => {
      const brokers = ['redis', 'nats'].map((system) => ({ ...point, system }));
      const title = `messages per second, ${name}: against the faster broker`;
      return goalOf(title, { atLeast: 1 }, 'perS', point, brokers);
    }),
    goalOf('median delay: against Redis', { atMost: 1 }, 'delayMs', variants.text, [text('redis')]),
    {
      name: 'burst of 50,000: missing or out of order',
      unit: '',
      must: { atMost: 0 },
      isForEachRound: true,
      of: (rows) =>
        Math.max(...Object.values(variants).map((point) => medianAt(rows, 'burstFaults', point))),
    },
    goalOf('50 processes: copies per delivery', { atMost: 1.3 }, 'copies', among('hearsay')),
    ...[
      ['deliveries per CPU second', { atLeast: 20 }, 'perCpuS'] as const,
      ['time for 1 MB', { atMost: 1 }, 'largeMs'] as const,
    ].map(([name, must, column]) => {
      const title = `50 processes, ${name}: against gossipsub`;
      return goalOf(title, must, column, among('hearsay'), [among('gossipsub')]);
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

function memoryGoal(kind: string, column: string): Goal {
  return {
    name: `one frozen subscriber: growth of the publisher's ${kind}`,
    unit: ' MB',
    must: { atMost: retentionMb },
    // A load that does not fill the retention says nothing about the bound.
    of: (rows) => {
      const at = (name: string) => medianAt(rows, name, oneFrozen);
      return at('publishedMb') < at('retentionMb') ? Number.NaN : at(column);
    },
  };
}

function isFaultless(rows: readonly Row[], point: Point): boolean {
  return rowsWith(rows, point).every((row) => !row.lost && !row.inGaps && !row.disordered);
}

/** Hearsay's figure, or its ratio to the highest of some others. It counts only without faults. */
function goalOf(name: string, must: Goal['must'], column: string, own: Point, others?: Point[]) {
  const of = (rows: readonly Row[]) => {
    if (!isFaultless(rows, own)) return 'atLeast' in must ? 0 : Infinity;
    const theirs = others?.map((point) => medianAt(rows, column, point)) ?? [1];
    return medianAt(rows, column, own) / Math.max(...theirs);
  };
  return {
    name,
    must,
    unit: others === undefined ? '' : '×',
    canTie: others !== undefined && Object.values(must).includes(1),
    isMeasuredOnce: own.setup === 'network',
    of,
  };
}
