/**
 * Queries among real processes. Hearsay answers from a function, in small programs without log
 * files, and serf only acknowledges the query. With a shell handler, both run `echo ok`. The first
 * query is counted apart, because Hearsay's peers exchange their member lists only then.
 */
import { setTimeout as elapsed } from 'node:timers/promises';
import { medianOf, quantileOf } from '@hearsay/common/averages';
import { medianAt, numberAt, rowsWith } from '@hearsay/lab/studies/rows';
import type { Row } from '@hearsay/lab/studies/study';
import type { Benchmark, Size } from '../benchmark.js';
import { type Running, type System, shellCommand, withNodes } from '../system.js';
import { hearsayCommands, silentPeerFlags } from '../systems/hearsay-processes.js';
import { hearsayPrograms } from '../systems/node-programs.js';
import { serf } from '../systems/serf.js';

/** The nodes get `settleMs` to finish their start. The count omits the first query. */
const amounts = {
  full: { nodes: 50, queries: 20, settleMs: 2_000 },
  quick: { nodes: 3, queries: 1, settleMs: 0 },
} as const;

const query = { task: 'query', system: 'hearsay' } as const;
/** Milliseconds between two queries, so that each travels alone. */
const pauseMs = 200;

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
  question: 'Queries',
  setting: `${amounts.full.nodes} processes on loopback ask all processes, one at a time.`,
  varied: ['task', 'system'],
  mostlyWaits: true,
  columns: {
    task: { title: 'task' },
    system: { title: 'system' },
    firstMs: { title: 'ms for the first query' },
    medianMs: { title: 'ms, median after the first' },
    worstMs: { title: 'ms, worst after the first' },
    incomplete: { title: 'incomplete after 10 s', isShare: true },
  },
  points: () =>
    Object.entries(askers).flatMap(([task, systems]) =>
      Object.keys(systems).map((system) => ({ task, system })),
    ),
  measure: ({ task, system }, size) => {
    const asker = askers[task]?.[system] as System<'ask'>;
    return withNodes(asker, amounts[size].nodes, (network) => askAll(network, size));
  },
  conclude: (rows) => {
    const at = (system: string, column: string) => numberAt(rows, column, { ...query, system });
    return {
      answer:
        `All processes answer a query in ${at('hearsay', 'medianMs')} ms (serf: ` +
        `${at('serf', 'medianMs')} ms), but the first query takes ${at('hearsay', 'firstMs')} ms ` +
        `(serf: ${at('serf', 'firstMs')} ms).`,
      panels: [{ rows: rowsWith(rows, { task: 'query' }), x: 'system', y: 'medianMs' }],
    };
  },
  isNeededForGoals: ({ task, system }) => system === 'hearsay' && task === 'query',
  goals: [
    {
      name: 'all answers of 50 processes, median',
      unit: ' ms',
      must: { atMost: 100 },
      // The figure counts only if all answers arrived.
      of: (rows) =>
        medianAt(rows, 'incomplete', query) > 0 ? Infinity : medianAt(rows, 'medianMs', query),
    },
  ],
};

async function askAll(network: Running<'ask'>, size: Size): Promise<Row[]> {
  const { nodes, queries, settleMs } = amounts[size];
  await elapsed(settleMs);
  const times: (number | null)[] = [];
  for (let n = 0; n <= queries; n += 1) {
    await elapsed(pauseMs);
    times.push(await network.ask(n % nodes));
  }
  const later = times.slice(1).filter((ms) => ms !== null);
  const row = {
    firstMs: times[0] ?? null,
    medianMs: medianOf(later),
    worstMs: quantileOf(later, 1),
    incomplete: times.filter((ms) => ms === null).length / times.length,
  };
  return [row];
}
