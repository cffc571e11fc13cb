/**
 * Large messages and queries among real processes. Hearsay and unsigned gossipsub run in small
 * programs without log files. Hearsay answers a query from a function, and serf only acknowledges
 * it. With a shell handler, both run `echo ok`. The first message or query is counted apart,
 * because Hearsay's peers exchange their member lists only then.
 *
 * Copies are all bytes that the processes read, divided by the bytes of the messages and by the
 * number of receivers or connections. Hearsay sends Base64, so it cannot get below 1.33 copies per
 * receiver.
 */
import { setTimeout as elapsed } from 'node:timers/promises';
import { medianOf, quantileOf } from '@hearsay/common/averages';
import { medianAt, numberAt, rowsWith } from '@hearsay/studies/rows';
import type { Row } from '@hearsay/studies/study';
import type { Benchmark, Size } from '../benchmark.js';
import type { Goal } from '../goals.js';
import { readBytesOf } from '../measuring/usage.js';
import { type Running, type System, shellCommand, withNodes } from '../system.js';
import { gossipsubPrograms } from '../systems/gossipsub.js';
import { hearsayCommands, hearsayPrograms, silentPeerFlags } from '../systems/hearsay-processes.js';
import { serf } from '../systems/serf.js';

/** The nodes get `settleMs` to finish their start. The counts omit the first message or query. */
const amounts = {
  full: { nodes: 50, messages: 4, queries: 20, settleMs: 2_000 },
  quick: { nodes: 3, messages: 1, queries: 1, settleMs: 0 },
} as const;

const megabyte = 2 ** 20;
const message = { task: 'message', system: 'hearsay' } as const;
const query = { task: 'query', system: 'hearsay' } as const;
/** Milliseconds between two messages or queries, so that each travels alone. */
const pauseMs = 200;

type Sending = 'publishBytes' | 'acceptedBytes' | 'pids' | 'links';

const senders: Record<string, System<Sending>> = {
  hearsay: hearsayPrograms,
  gossipsub: gossipsubPrograms,
  serf: serf({}),
};
const peerFlags = [...silentPeerFlags, '--on', `query=${shellCommand}`];
/** The systems that are asked, by task. */
const askers: Record<string, Record<string, System<'ask'>>> = {
  query: { hearsay: hearsayPrograms, serf: serf({}) },
  'query, shell handler': {
    hearsay: hearsayCommands({ peerFlags, stopsReadingLogs: true }),
    serf: serf({ hasHandler: true }),
  },
};

export const agent: Benchmark<{ task: string; system: string }> = {
  question: 'Large messages and queries',
  setting:
    `${amounts.full.nodes} processes on loopback send messages of 1 MB, or ask all processes, ` +
    'one at a time. Serf sends the largest message that it accepts.',
  varied: ['task', 'system'],
  mostlyWaits: true,
  columns: {
    task: { title: 'task' },
    system: { title: 'system' },
    bytes: { title: 'bytes per message' },
    firstMs: { title: 'ms for the first message or query' },
    medianMs: { title: 'ms, median after the first' },
    worstMs: { title: 'ms, worst after the first' },
    incomplete: { title: 'incomplete after 10 s', isShare: true },
    copiesPerReceiver: { title: 'copies per receiver' },
    copiesPerLink: { title: 'copies per link' },
  },
  points: () =>
    Object.entries({ message: senders, ...askers }).flatMap(([task, systems]) =>
      Object.keys(systems).map((system) => ({ task, system })),
    ),
  measure: ({ task, system }, size) => {
    const [{ nodes }, asker] = [amounts[size], askers[task]?.[system]];
    if (asker !== undefined) return withNodes(asker, nodes, (network) => askAll(network, size));
    const sender = senders[system] as System<Sending>;
    return withNodes(sender, nodes, (network) => sendMessages(network, size));
  },
  conclude: (rows) => {
    const at = (point: Row, system: string, column: string, decimals = 0) =>
      numberAt(rows, column, { ...point, system }, decimals);
    const copies = (system: string) => at(message, system, 'copiesPerReceiver', 1);
    const large = rowsWith(rows, { bytes: megabyte });
    return {
      answer:
        `A message of 1 MB reaches all processes in ${at(message, 'hearsay', 'medianMs')} ms ` +
        `(gossipsub: ${at(message, 'gossipsub', 'medianMs')} ms), and each process receives ` +
        `${copies('hearsay')} copies (gossipsub: ${copies('gossipsub')}). All answer a query in ` +
        `${at(query, 'hearsay', 'medianMs')} ms (serf: ${at(query, 'serf', 'medianMs')} ms), but ` +
        `the first query takes ${at(query, 'hearsay', 'firstMs')} ms (serf: ` +
        `${at(query, 'serf', 'firstMs')} ms).`,
      panels: [
        { title: 'Message of 1 MB', rows: large, x: 'system', y: 'medianMs' },
        { title: 'Query', rows: rowsWith(rows, { task: 'query' }), x: 'system', y: 'medianMs' },
      ],
    };
  },
  isNeededForGoals: ({ task, system }) => system === 'hearsay' && task !== 'query, shell handler',
  goals: [
    goalOf('1 MB to 50 processes, the first', message, 'firstMs', 3_000, ' ms'),
    goalOf('1 MB to 50 processes, worst after the first', message, 'worstMs', 3_000, ' ms'),
    goalOf('1 MB to 50 processes, copies per link', message, 'copiesPerLink', 1, ''),
    goalOf('all answers of 50 processes, median', query, 'medianMs', 100, ' ms'),
  ],
};

/** A figure counts only if everything arrived. */
function goalOf(name: string, point: Row, column: string, atMost: number, unit: string): Goal {
  const of = (rows: readonly Row[]) =>
    medianAt(rows, 'incomplete', point) > 0 ? Infinity : medianAt(rows, column, point);
  return { name, unit, must: { atMost }, of };
}

async function sendMessages(network: Running<Sending>, size: Size): Promise<Row[]> {
  const { nodes, messages, settleMs } = amounts[size];
  const { links } = network;
  const bytes = (await network.acceptedBytes?.(megabyte)) ?? megabyte;
  // Copies are counted only if the messages travel over connections.
  const pids = links === undefined ? [] : network.pids;
  await elapsed(settleMs);
  const readBefore = await readBytesWhenQuiet(pids, bytes);
  let copies = 0;
  const times: (number | null)[] = [];
  for (let n = 0; n <= messages; n += 1) {
    times.push(await network.publishBytes(n % nodes, bytes));
    copies = ((await readBytesWhenQuiet(pids, bytes)) - readBefore) / (times.length * bytes);
  }
  const row = { bytes, ...summaryOf(times) };
  if (links === undefined) return [row];
  return [{ ...row, copiesPerReceiver: copies / (nodes - 1), copiesPerLink: copies / links }];
}

async function askAll(network: Running<'ask'>, size: Size): Promise<Row[]> {
  const { nodes, queries, settleMs } = amounts[size];
  await elapsed(settleMs);
  const times: (number | null)[] = [];
  for (let n = 0; n <= queries; n += 1) {
    await elapsed(pauseMs);
    times.push(await network.ask(n % nodes));
  }
  return [summaryOf(times)];
}

/** @param times the milliseconds of each message or query, or null if it was incomplete. */
function summaryOf(times: readonly (number | null)[]): Row {
  const later = times.slice(1).filter((ms) => ms !== null);
  return {
    firstMs: times[0] ?? null,
    medianMs: medianOf(later),
    worstMs: quantileOf(later, 1),
    incomplete: times.filter((ms) => ms === null).length / times.length,
  };
}

/** All bytes that the processes have read, once no more copies of a message arrive. */
async function readBytesWhenQuiet(pids: readonly number[], messageBytes: number): Promise<number> {
  const total = () => pids.reduce((sum, pid) => sum + readBytesOf(pid), 0);
  for (;;) {
    const before = total();
    await elapsed(pauseMs);
    if (total() - before <= messageBytes / 10) return total();
  }
}
