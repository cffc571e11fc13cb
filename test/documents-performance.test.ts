/**
 * The headlines in performance.md and the pictures are made from the rows in docs/benchmarks.
 * `npm run figures` writes them anew, after a measurement or a change of their wording.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { benchmarks } from '@hearsay/bench/benchmarks';
import { drawResults, resultsJson, type SavedResults } from '@hearsay/bench/results';
import { pluralize } from '@hearsay/common/pluralize';
import { expect, test } from 'vitest';
import { root } from './markdown.js';
import { withSection } from './measured-sections.js';

const path = join(root, 'docs/reference/performance.md');

/** Where the results of a benchmark are kept. */
function fileOf(name: string, ending: 'json' | 'svg'): string {
  return join(root, `docs/benchmarks/${name}.${ending}`);
}

const all = Object.entries(benchmarks).map(([name, benchmark]) => {
  const saved: SavedResults = JSON.parse(readFileSync(fileOf(name, 'json'), 'utf8'));
  return { name, benchmark, saved, machine: saved.machine.split(', ') };
});

/** Whether all benchmarks share this fact about the machine, which the page then states once. */
const isShared = (fact: string) => all.every(({ machine }) => machine.includes(fact));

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
  await expect(page).toMatchFileSnapshot(path);
});

test.each(all)(
  'the files of $name hold a whole run, with the current answer and picture',
  async ({ name, benchmark, saved }) => {
    expect(saved.size).toBe('full');
    await expect(resultsJson(benchmark, saved)).toMatchFileSnapshot(fileOf(name, 'json'));
    await expect(await drawResults(benchmark, saved)).toMatchFileSnapshot(fileOf(name, 'svg'));
  },
);
