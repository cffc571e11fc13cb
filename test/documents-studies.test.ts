/**
 * What studies.md shows is what the studies find: its figures are drawn from the tables beside
 * them, and say what these say. After a change to how figures look, `npm run figures` draws them
 * anew; after a change to a study, run its command again with `--out docs/studies`.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { drawFigure } from '@hearsay/lab/studies/figure';
import { studies } from '@hearsay/lab/studies/studies';
import type { Row, Study } from '@hearsay/lab/studies/study';
import { expect, test } from 'vitest';
import { bytesToAgree, digests, idsOfTwo } from './digest-cost.js';
import { root } from './kit/folders.js';
import { withSection } from './measured-sections.js';

const path = join(root, 'docs/reference/studies.md');
/** The manual leaves out two studies that vary only the size of the network. */
const all = Object.entries(studies).filter(([name]) => !['spread', 'seeds'].includes(name));
/** The page only links to these figures, which state their answers themselves. */
const linked = ['attack', 'witnesses', 'repair'];

/** The rows of a study's table; none of its texts has a comma. */
function rowsOf(name: string): Row[] {
  const text = readFileSync(join(root, `docs/studies/${name}.csv`), 'utf8');
  const [header = [], ...lines] = text
    .trim()
    .split('\n')
    .map((line) => line.split(','));
  return lines.map((cells) =>
    Object.fromEntries(
      header.map((column, index) => {
        const cell = cells[index] ?? '';
        const number = Number(cell);
        return [column, cell === '' ? null : Number.isNaN(number) ? cell : number];
      }),
    ),
  );
}

/** Compares a generated table with its file in docs/studies. */
async function expectTable(name: string, rows: readonly (readonly unknown[])[]): Promise<void> {
  const cellOf = (value: unknown) => (`${value}`.includes(',') ? `"${value}"` : value);
  const text = rows.map((row) => `${row.map(cellOf).join(',')}\n`).join('');
  await expect(text).toMatchFileSnapshot(join(root, `docs/studies/${name}.csv`));
}

test('studies.md has the answer of each study that it shows: npm run figures', async () => {
  let page = readFileSync(path, 'utf8');
  for (const [name, study] of all.filter(([name]) => !linked.includes(name))) {
    page = withSection(page, {
      question: study.question,
      answer: study.conclude(rowsOf(name)).answer,
      picture: `../studies/${name}.svg`,
      data: `../studies/${name}.csv`,
      code: `../../packages/lab/src/studies/${name}.ts`,
      origin: `\`${name}\`, ${study.repetitions} runs`,
    });
  }
  await expect(page).toMatchFileSnapshot(path);
});

test('columns.csv explains every column of every study', async () => {
  const rows = Object.entries(studies).flatMap(([name, { columns }]) =>
    Object.entries(columns).map(([column, { title, isShare }]) => {
      return [name, column, isShare ? `${title} (a share from 0 to 1)` : title];
    }),
  );
  const rng = ['all', 'rng', 'random seed of the run; a row is a run or a part of one'];
  await expectTable('columns', [['study', 'column', 'meaning'], rng, ...rows]);
});

test('the bytes by which digests.csv compares digests are those of real messages', {
  tags: 'slow',
}, async () => {
  const rows = [300, 4_000].flatMap((messages) =>
    [0, 1, 50].map((missed) => {
      const ids = idsOfTwo(messages, missed);
      const bytes = Object.values(digests).map((digits) => bytesToAgree(digits, ids));
      return [messages, missed, ...bytes];
    }),
  );
  const costs = Object.keys(digests).map((digest) => `bytes to compare by ${digest}`);
  await expectTable('digests', [['messages', 'messages that one peer lacks', ...costs], ...rows]);
});

test.each(all)('the figure of %s shows its whole table', { tags: 'slow' }, async (name, study) => {
  const rows = rowsOf(name);
  const varied = Object.entries((study as Study).sweep);
  for (const [column, values] of varied) {
    expect(new Set(rows.map((row) => row[column])), column).toEqual(new Set(values));
  }
  expect(new Set(rows.map(({ rng }) => rng)).size).toBe(study.repetitions);
  const file = join(root, `docs/studies/${name}.svg`);
  await expect(await drawFigure(study, rows, study.conclude(rows))).toMatchFileSnapshot(file);
});
