/**
 * The figures in performance.md are those of the files in docs/benchmarks. After a new measurement
 * `npm run figures` updates the document. A benchmark without a file has no figures there.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Benchmark } from '@hearsay/bench/benchmark';
import { benchmarks } from '@hearsay/bench/benchmarks';
import { benchmarkTable } from '@hearsay/bench/report';
import { drawResults, type SavedResults } from '@hearsay/bench/results';
import { expect, test } from 'vitest';
import { Markdown, root } from './markdown.js';

const path = 'docs/reference/performance.md';
const all = Object.entries(benchmarks);

/** Where the results of a benchmark are kept. */
function fileOf(name: string, ending: 'json' | 'svg'): string {
  return join(root, `docs/benchmarks/${name}.${ending}`);
}

function savedOf(name: string): SavedResults {
  return JSON.parse(readFileSync(fileOf(name, 'json'), 'utf8'));
}

/** The figure, the table, and what was measured on, as they stand in the document. */
function measuredLines(name: string, benchmark: Benchmark): string[] {
  const { rows, rounds, machine, leftOut } = savedOf(name);
  const columns = benchmarkTable(benchmark, rows);
  const lines = [
    columns.map((column) => benchmark.columns[column.name]?.title),
    columns.map(() => '---'),
    ...(columns[0]?.cells ?? []).map((_, line) => columns.map(({ cells }) => cells[line])),
  ];
  return [
    `![${benchmark.conclude(rows).answer}](benchmarks/${name}.svg)`,
    '',
    ...lines.map((cells) => `| ${cells.join(' | ')} |`),
    '',
    `${rounds === 1 ? 'One round' : `Medians of ${rounds} rounds`} on ${machine}. All figures: [${name}.json](benchmarks/${name}.json)`,
    ...leftOut.map((text) => `\nLeft out: ${text}`),
    '',
  ];
}

test('performance.md has a chapter for each benchmark, with its question, and room for figures', () => {
  const { prose } = new Markdown(path);
  const found = [...prose.matchAll(/^## (.*)$|^<!-- measured: (\w+) -->$/gm)];
  const places = found.flatMap(([, , name], at) =>
    name === undefined ? [] : [[name, found[at - 1]?.[1]]],
  );
  expect(places).toEqual(all.map(([name, { question }]) => [name, question]));
});

test('the figures in performance.md are those of docs/benchmarks: npm run figures', async () => {
  const text = readFileSync(join(root, path), 'utf8');
  const current = text.replaceAll(
    /(<!-- measured: (\w+) -->\n).*?(?=<!-- end -->)/gs,
    (_, head: string, name: string) => {
      if (!existsSync(fileOf(name, 'json'))) return head;
      return `${head}${measuredLines(name, benchmarks[name] as Benchmark).join('\n')}\n`;
    },
  );
  await expect(current).toMatchFileSnapshot(join(root, path));
});

test.each(all.filter(([name]) => existsSync(fileOf(name, 'json'))))(
  'the picture of %s shows the results of a whole run',
  async (name, benchmark) => {
    const saved = savedOf(name);
    expect(saved.size).toBe('full');
    await expect(await drawResults(benchmark, saved)).toMatchFileSnapshot(fileOf(name, 'svg'));
  },
);
