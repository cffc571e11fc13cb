/**
 * The figures in performance.md and its pictures are made from docs/benchmarks.
 * `npm run figures` writes them anew, after a measurement or a change of their wording.
 *
 * @module-tag slow
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { namesIn } from '@hearsay/bench/benchmark';
import { benchmarks } from '@hearsay/bench/benchmarks';
import { evaluateGoal } from '@hearsay/bench/goals';
import { type ShapeName, shapes } from '@hearsay/bench/measuring/shapes';
import { pubsub, speedText } from '@hearsay/bench/questions/pubsub';
import { boundOf, measuredText, verdictOf } from '@hearsay/bench/report';
import { drawResults, resultsJson, type SavedResults } from '@hearsay/bench/results';
import { pluralize } from '@hearsay/common/pluralize';
import { numberAt, roughlyAt } from '@hearsay/studies/rows';
import { expect, test } from 'vitest';
import { root } from './kit/folders.js';
import { withSection } from './measured-sections.js';

const path = join(root, 'docs/reference/performance.md');

/** Where the results of a benchmark are kept. */
function fileOf(name: string, ending: 'json' | 'svg'): string {
  return join(root, `docs/benchmarks/${name}.${ending}`);
}

/** The manual shows the benchmarks that help a user to decide something. */
const shown = ['pubsub', 'redis', 'maps', 'rest'];

const all = Object.entries(benchmarks)
  .filter(([name]) => shown.includes(name))
  .map(([name, benchmark]) => {
    const saved: SavedResults = JSON.parse(readFileSync(fileOf(name, 'json'), 'utf8'));
    return { name, benchmark, saved, machine: saved.machine.split(', ') };
  });

/** Whether all benchmarks share this fact about the machine, which the page then states once. */
const isShared = (fact: string) => all.every(({ machine }) => machine.includes(fact));

const pubsubRows = all.find(({ name }) => name === 'pubsub')?.saved.rows ?? [];

/** Replaces the rows of the table whose first heading is given. */
function withRows(page: string, heading: string, rows: readonly (readonly string[])[]): string {
  const table = new RegExp(`(^\\| ${heading} \\|.*\\n.*\\n)(\\|.*\\n)*`, 'm');
  expect(page).toMatch(table);
  const lines = rows.map((cells) => `| ${cells.join(' | ')} |\n`);
  return page.replace(table, (_, head: string) => head + lines.join(''));
}

/** The title of a shape, the figures of NATS and Hearsay, and the speeds of some systems. */
function cellsOf(shape: ShapeName, ...others: string[]): string[] {
  const figures = ['nats', 'hearsay'].map((system) => {
    const point = { setup: 'shapes', shape, system };
    if (shape === 'delay') return `${numberAt(pubsubRows, 'delayMs', point, 2)} ms`;
    return `${roughlyAt(pubsubRows, 'perS', point)}/s`;
  });
  const systems = ['hearsay', 'hearsay with secret', ...others];
  const speeds = systems.map((system) => speedText(pubsubRows, shape, system));
  return [shapes[shape].title, ...figures, ...speeds];
}

test('performance.md has the headline and the origin of each benchmark: npm run figures', async () => {
  const shared = all[0]?.machine.filter(isShared).join(', ');
  let page = readFileSync(path, 'utf8');
  expect(page).toMatch(/^Machine: /m);
  page = page.replace(/^Machine: .*/m, `Machine: ${shared}.`);
  for (const { name, benchmark, saved, machine } of all) {
    const own = machine.filter((fact) => !isShared(fact));
    const leftOut = saved.leftOut.map((text) => `without ${text}`);
    page = withSection(page, {
      question: benchmark.question,
      answer: benchmark.conclude(saved.rows).answer,
      picture: `../benchmarks/${name}.svg`,
      data: `../benchmarks/${name}.json`,
      code: `../../packages/bench/src/questions/${name}.ts`,
      origin: [pluralize(saved.rounds, 'round'), saved.date, ...own, ...leftOut].join(', '),
    });
  }
  const shapeRows = namesIn(shapes).map((name) => [
    ...cellsOf(name, 'sockets'),
    `${shapes[name].goal}×`,
  ]);
  page = withRows(page, 'shape', shapeRows);
  // The table of shapes has shown their goals.
  const others = pubsub.goals.filter(({ name }) => !name.endsWith('against NATS'));
  const goals = others.map((goal) => {
    const result = evaluateGoal(goal, pubsubRows);
    return [goal.name, boundOf(goal), measuredText(result), verdictOf(result).toLowerCase()];
  });
  await expect(withRows(page, 'goal', goals)).toMatchFileSnapshot(path);
});

test.each(all)(
  'the files of $name hold a whole run, with the current answer and picture',
  async ({ name, benchmark, saved }) => {
    expect(saved.size).toBe('full');
    await expect(resultsJson(benchmark, saved)).toMatchFileSnapshot(fileOf(name, 'json'));
    await expect(await drawResults(benchmark, saved)).toMatchFileSnapshot(fileOf(name, 'svg'));
  },
);
