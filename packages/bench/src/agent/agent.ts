/** Large messages and queries among real processes. */

import { formatNumber } from '@hearsay/common/number-format';
import { medianAt, rowsWith } from '@hearsay/studies/rows';
import type { Row } from '@hearsay/studies/study';
import type { Benchmark } from '../benchmark.js';
import { runInChild } from '../child.js';
import type { Goal } from '../goals.js';
import { installRivals, isSerf, missingProgram } from '../rivals.js';
import type { AgentOptions } from './child.js';

const amounts = {
  full: { nodes: 50, messages: 4, queries: 20, settleMs: 2_000 },
  quick: { nodes: 3, messages: 1, queries: 1, settleMs: 0 },
} as const;

const megabyte = 2 ** 20;
const message = { task: 'message', system: 'hearsay' } as const;
const query = { task: 'query', system: 'hearsay' } as const;
const points: readonly Pick<AgentOptions, 'task' | 'system'>[] = [
  message,
  { ...message, system: 'gossipsub' },
  { ...message, system: 'serf' },
  query,
  { ...query, system: 'serf' },
  { task: 'query, shell handler', system: 'hearsay' },
  { task: 'query, shell handler', system: 'serf' },
];

export const agent: Benchmark = {
  question: 'Large messages and queries',
  setting:
    `${amounts.full.nodes} processes on loopback send messages of 1 MB, or ask all processes, ` +
    'one at a time. Serf sends the largest message that it accepts.',
  varied: ['task', 'system'],
  columns: {
    task: { title: 'task' },
    system: { title: 'system' },
    bytes: { title: 'bytes per message' },
    firstMs: { title: 'ms, the first' },
    medianMs: { title: 'ms, median after the first' },
    worstMs: { title: 'ms, worst after the first' },
    incomplete: { title: 'incomplete after 10 s', isShare: true },
    copiesPerReceiver: { title: 'copies per receiver' },
    copiesPerLink: { title: 'copies per link' },
  },
  trials: (size) =>
    points.map((point) => ({
      point,
      missingRequirement: () =>
        point.system === 'hearsay'
          ? undefined
          : ((isSerf(point.system) ? missingProgram('serf') : undefined) ?? installRivals()),
      measure: async () => {
        const { messages, queries, ...rest } = amounts[size];
        const [bytes, times] = point.task === 'message' ? [megabyte, messages] : [0, queries];
        const options: AgentOptions = { ...point, ...rest, bytes, times };
        return [await runInChild<Row>(new URL('./child.js', import.meta.url), options)];
      },
    })),
  conclude: (rows) => {
    const at = (point: Row, system: string, column: string, decimals = 0) =>
      formatNumber(medianAt(rows, column, { ...point, system }), decimals);
    const delivery = (system: string) =>
      `${at(message, system, 'medianMs')} ms with ` +
      `${at(message, system, 'copiesPerReceiver', 1)} copies per receiver`;
    const large = rowsWith(rows, { bytes: megabyte });
    return {
      answer:
        `1 MB reaches all processes in ${delivery('hearsay')} (gossipsub: ` +
        `${delivery('gossipsub')}; serf accepts ${at(message, 'serf', 'bytes')} bytes). All ` +
        `answer a query in ${at(query, 'hearsay', 'medianMs')} ms (serf: ` +
        `${at(query, 'serf', 'medianMs')} ms).`,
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
