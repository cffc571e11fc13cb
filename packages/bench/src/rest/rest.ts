/** What an idle process uses, compared with a program that does nothing. */

import { formatNumber } from '@hearsay/common/number-format';
import { medianAt } from '@hearsay/studies/rows';
import type { Benchmark } from '../benchmark.js';
import { runInChild } from '../child.js';
import { type Goal, ratioOf } from '../goals.js';
import { installRivals, isSerf, missingProgram, serfFigures, serfSystems } from '../rivals.js';
import type { RestOptions, RestResult } from './child.js';

const amounts = {
  // Node needs about twenty seconds until its memory is stable.
  full: { settleMs: 25_000, restMs: 20_000 },
  quick: { settleMs: 100, restMs: 100 },
} as const;

const programs: readonly RestOptions['program'][] = ['peer', 'seed', ...serfSystems, 'empty'];

export const rest: Benchmark = {
  question: 'Idle cost',
  setting:
    'Four peers and a seed after each peer has sent one message; four serf agents; and an empty ' +
    'program that only loads the same two libraries, commander and winston.',
  varied: ['program'],
  columns: {
    program: { title: 'program' },
    mb: { title: 'MB of memory' },
    cpu: { title: 'of a CPU core', isShare: true },
    firstMessageMs: { title: 'ms from start to first message' },
    versionRatio: { title: '--version against node -e 0' },
  },
  trials: (size) =>
    programs.map((program) => ({
      point: { program },
      lack: () => (isSerf(program) ? (missingProgram('serf') ?? installRivals()) : undefined),
      measure: async () => {
        const options: RestOptions = { program, ...amounts[size] };
        const module = new URL('./child.js', import.meta.url);
        return [{ versionRatio: null, ...(await runInChild<RestResult>(module, options)) }];
      },
    })),
  conclude: (rows) => {
    const at = (program: RestOptions['program'], column: string) =>
      medianAt(rows, column, { program });
    return {
      answer:
        `An idle peer uses ${formatNumber(at('peer', 'mb'))} MB (the empty program: ` +
        `${formatNumber(at('empty', 'mb'))} MB) and ${formatNumber(100 * at('peer', 'cpu'), 2)} ` +
        '% of a CPU core. It sends its first message ' +
        `${formatNumber(at('peer', 'firstMessageMs'))} ms after its start ` +
        `(${serfFigures(rows, (serf) => `${formatNumber(at(serf, 'firstMessageMs'))} ms`)}).`,
      panels: [
        { x: 'program', y: 'mb' },
        { x: 'program', y: 'cpu' },
      ],
    };
  },
  isNeededForGoals: ({ program }) => !isSerf(String(program)),
  goals: [
    {
      name: 'memory of a peer against the empty program',
      unit: '×',
      must: { atMost: 1.2 },
      of: ratioOf('mb', { program: 'peer' }, { program: 'empty' }),
    },
    {
      name: 'peer --version against node -e 0',
      unit: '×',
      must: { atMost: 1.5 },
      of: (rows) => medianAt(rows, 'versionRatio', { program: 'peer' }),
    },
    idleGoal('peer', 0.002),
    idleGoal('seed', 0.003),
  ],
};

function idleGoal(program: RestOptions['program'], atMost: number): Goal {
  return {
    name: `idle ${program}: share of a CPU core`,
    unit: '',
    must: { atMost },
    of: (rows) => medianAt(rows, 'cpu', { program }),
  };
}
