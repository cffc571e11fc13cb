/**
 * The figures in performance.md and README.md, and the charts, are made from docs/benchmarks.
 * `npm run figures` writes them anew, after a measurement or a change of their wording.
 *
 * @module-tag slow
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { namesIn } from '@hearsay/bench/benchmark';
import { benchmarks } from '@hearsay/bench/benchmarks';
import { roundColumn } from '@hearsay/bench/goals';
import { shapes, steadyPhases } from '@hearsay/bench/measuring/shapes';
import { disturbances } from '@hearsay/bench/questions/busy';
import { highestOf, steadyFigures } from '@hearsay/bench/questions/pubsub';
import { drawResults, resultsJson, type SavedResults } from '@hearsay/bench/results';
import { formatNumber } from '@hearsay/common/number-format';
import { pluralize } from '@hearsay/common/pluralize';
import { groupsOf, medianAt, numberAt, roughlyAt, rowsWith } from '@hearsay/lab/studies/rows';
import type { Row } from '@hearsay/lab/studies/study';
import { expect, test } from 'vitest';
import { root } from './kit/folders.js';

const path = join(root, 'docs/reference/performance.md');

/** Where the results of a benchmark are kept. */
function fileOf(name: string, ending: 'json' | 'svg'): string {
  return join(root, `docs/benchmarks/${name}.${ending}`);
}

/** The manual shows the benchmarks that help a user to decide something. */
const shown = ['pubsub', 'busy', 'redis', 'maps', 'rest'];

const all = Object.entries(benchmarks)
  .filter(([name]) => shown.includes(name))
  .map(([name, benchmark]) => {
    const saved: SavedResults = JSON.parse(readFileSync(fileOf(name, 'json'), 'utf8'));
    return { name, benchmark, saved, machine: saved.machine.split(', ') };
  });

/** Whether all benchmarks share this fact about the machine, which the page then states once. */
const isShared = (fact: string) => all.every(({ machine }) => machine.includes(fact));

const rowsOf = (benchmark: string) => all.find(({ name }) => name === benchmark)?.saved.rows ?? [];
const [pubsub, redis] = [rowsOf('pubsub'), rowsOf('redis')];
const [maps, rest] = [rowsOf('maps'), rowsOf('rest')];

type Table = readonly (readonly string[])[];

/**
 * The figures of two systems and their ratio, all from the round with the median ratio. The medians
 * of the two figures could come from different rounds, and would then not give that ratio.
 */
function comparison(
  rows: readonly Row[],
  point: Row,
  systems: readonly [rival: string, own: string],
  column = point.shape === 'delay' ? 'delayMs' : 'perS',
) {
  const rounds = groupsOf(rowsWith(rows, { setup: 'shapes', ...point }), [roundColumn]).map(
    (round) => {
      const [rival = NaN, own = NaN] = systems.map((system) => medianAt(round, column, { system }));
      return { round, ratio: column === 'perS' ? own / rival : rival / own };
    },
  );
  rounds.sort((one, other) => one.ratio - other.ratio);
  const { round = [], ratio = NaN } = rounds[Math.floor((rounds.length - 1) / 2)] ?? {};
  const figures = systems.map((system) => {
    if (column === 'perS') return `${roughlyAt(round, column, { system })}/s`;
    const isMs = column === 'delayMs';
    return `${numberAt(round, column, { system }, isMs ? 3 : 0)} ${isMs ? 'ms' : 'µs'}`;
  });
  return [...figures, `${formatNumber(ratio, 2)}×`];
}

function againstNats(point: Row, column?: string): string[] {
  return [
    ...comparison(pubsub, point, ['nats', 'hearsay'], column),
    ...comparison(pubsub, point, ['nats with TLS', 'hearsay with secret'], column),
  ];
}

function steadyTable(): Table {
  return Object.entries(steadyPhases).flatMap(([shape, { title }]) =>
    Object.entries(steadyFigures).map(([column, figure]) => [
      `${title}: ${figure}`,
      ...againstNats({ setup: 'steady', shape }, column),
    ]),
  );
}

function natsTable(): Table {
  return namesIn(shapes).map((shape) => [shapes[shape].title, ...againstNats({ shape })]);
}

function gossipsubTable(): Table {
  const both = (column: string) =>
    ['gossipsub', 'hearsay'].map((system) =>
      roughlyAt(pubsub, column, { setup: 'network', system }),
    );
  return [
    ['deliveries per CPU second', ...both('perCpuS')],
    ['milliseconds to spread 1 MB', ...both('largeMs')],
  ];
}

function memoryTable(): Table {
  const peak = (setup: string) => formatNumber(highestOf(pubsub, setup, ['peakMb']));
  const frozen = (column: string, decimals = 1) =>
    numberAt(pubsub, column, { setup: 'frozen' }, decimals);
  const retention = `a \`retentionSize\` of ${frozen('retentionMb', 0)} MB`;
  return [
    ['peak with the heap limits', peak('container')],
    ['peak without them', peak('shapes')],
    [`growth of heap and buffers, with a frozen subscriber and ${retention}`, frozen('liveMb')],
    ['growth of resident memory in that case', frozen('residentMb')],
  ];
}

function busyTable(): Table {
  const calls = { messageMs: 'message', requestMs: 'request', changeMs: 'map change' };
  return namesIn(disturbances).flatMap((busy) =>
    Object.entries(calls).map(([column, call]) => [
      busy,
      call,
      ...['nats', 'hearsay', 'hearsay with secret'].map((system) => {
        if (system === 'nats' && column === 'changeMs') return '–';
        const all = rowsWith(rowsOf('busy'), { busy, system }).map((row) => row[column] ?? NaN);
        return `${formatNumber(Math.max(...all.map(Number)))} ms`;
      }),
    ]),
  );
}

function redisTable(): Table {
  return (['text', 'burst', 'large', 'delay'] as const).flatMap((shape) =>
    [1, 4].map((subscribers) => [
      shapes[shape].title,
      `${subscribers}`,
      ...comparison(redis, { shape, subscribers }, ['redis', 'redis-port']),
    ]),
  );
}

function mapTable(): Table {
  const at = (setup: string, column: string) => numberAt(maps, column, { setup });
  return [
    ['a change reaches 50 members of a full mesh', `${at('mesh', 'changeMs')} ms`],
    ['a change reaches 50 members that use seeds', `${at('seeds', 'changeMs')} ms`],
    [
      'a new member fetches 100,000 keys',
      `${at('state', 'joinMs')} ms, ${at('state', 'joinKb')} kB`,
    ],
    ['a member catches up on 100 changed keys after a partition', `${at('state', 'returnKb')} kB`],
  ];
}

function idleTable(): Table {
  const node = (column: string) =>
    ['serf', 'peer'].map((program) => numberAt(rest, column, { program }));
  const cluster = (members: number, column: string, factor = 1, decimals = 0) =>
    ['serf cluster', 'lan mesh with a secret'].map((program) =>
      formatNumber(factor * medianAt(rest, column, { program, members }), decimals),
    );
  const emptyMb = numberAt(rest, 'mb', { program: 'empty' });
  return [
    [`MB of memory (an empty Node program takes ${emptyMb})`, ...node('mb')],
    ['milliseconds from the start to the first message', ...node('firstMessageMs')],
    ['bytes per second for each of 60 members', ...cluster(60, 'bytesPerS')],
    ['percent of a core for each of 60 members', ...cluster(60, 'cpu', 100, 2)],
    ['seconds until 100 members know of a killed one', ...cluster(100, 'killedMs', 0.001, 1)],
    ['seconds until 100 members know of a frozen one', ...cluster(100, 'frozenMs', 0.001, 1)],
  ];
}

/** The tables of the page, by their first headings. */
const tables = {
  'messages | NATS': steadyTable,
  'workload | NATS': natsTable,
  '50 processes': gossipsubTable,
  'memory of a member': memoryTable,
  'busy side and its pauses': busyTable,
  'workload | subscribers': redisTable,
  operation: mapTable,
  measurement: idleTable,
};

function withRows(page: string, headings: string, rows: Table): string {
  const start = `| ${headings} |`.replaceAll('|', '\\|');
  const table = new RegExp(`(^${start}.*\\n.*\\n)(\\|.*\\n)*`, 'm');
  expect(page).toMatch(table);
  expect(rows.join(), 'a figure is missing: measure again').not.toContain('?');
  const lines = rows.map((cells) => `| ${cells.join(' | ')} |\n`);
  return page.replace(table, (_, head: string) => head + lines.join(''));
}

/** Replaces the rest of the line that has this start. */
function withLine(page: string, start: string, end: string): string {
  expect(page).toContain(`\n${start}`);
  return page.replace(/^.+/gm, (line) => (line.startsWith(start) ? start + end : line));
}

/** A benchmark may measure its slowest setups in only one round. */
function roundsOf({ rows, rounds }: SavedResults): string {
  const sizes = new Set(groupsOf(rows, [roundColumn]).map(({ length }) => length));
  return `${sizes.size > 1 ? 'up to ' : ''}${pluralize(rounds, 'round')}`;
}

test('performance.md has the figures and the origin of each benchmark: npm run figures', async () => {
  const shared = all[0]?.machine.filter(isShared).join(', ');
  let page = withLine(readFileSync(path, 'utf8'), 'Machine: ', `${shared}.`);
  for (const { name, saved, machine } of all) {
    const own = machine.filter((fact) => !isShared(fact));
    const leftOut = saved.leftOut.map((text) => `without ${text}`);
    const origin = [roundsOf(saved), ...own, ...leftOut].join(', ');
    const data = `[data](../benchmarks/${name}.json)`;
    const code = `[code](../../packages/bench/src/questions/${name}.ts)`;
    page = withLine(page, `[Chart](../benchmarks/${name}.svg)`, `, ${data}, ${code}: ${origin}.`);
  }
  for (const [headings, table] of Object.entries(tables)) page = withRows(page, headings, table());
  await expect(page).toMatchFileSnapshot(path);
});

test('README.md compares a burst and a delay with NATS, both without and with encryption', async () => {
  const readme = join(root, 'README.md');
  const row = (title: string, point: Row, column?: string) => [
    title,
    ...againstNats(point, column).filter((cell) => !cell.endsWith('×')),
  ];
  const page = withRows(readFileSync(readme, 'utf8'), 'measurement', [
    row('deliveries in a burst of 50,000 short messages', { shape: 'burst' }),
    row(
      'median delay at a steady 900 messages a second',
      { setup: 'steady', shape: 'warm' },
      'p50Us',
    ),
  ]);
  await expect(page).toMatchFileSnapshot(readme);
});

test('no speed on the page comes from a run in which Hearsay lost or reordered messages', () => {
  const own = [...pubsub, ...redis].filter(
    ({ setup, system }) => setup !== 'frozen' && /^(hearsay|redis-port)/.test(`${system}`),
  );
  expect(own).not.toEqual([]);
  expect(own.filter((row) => row.lost || row.inGaps || row.disordered)).toEqual([]);
});

test.each(all)(
  'the files of $name hold a whole run, with the current answer and picture',
  async ({ name, benchmark, saved }) => {
    expect(saved.size).toBe('full');
    await expect(resultsJson(benchmark, saved)).toMatchFileSnapshot(fileOf(name, 'json'));
    await expect(await drawResults(benchmark, saved)).toMatchFileSnapshot(fileOf(name, 'svg'));
  },
);
