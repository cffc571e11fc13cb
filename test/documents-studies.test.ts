/**
 * What studies.md shows is what the studies find: its figures are drawn from the tables beside
 * them, and say what these say. After a change to how figures look, `npm run figures` draws them
 * anew; after a change to a study, run its command again with `--out docs/studies`.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { formatNumber } from '@hearsay/common/number-format';
import { drawFigure } from '@hearsay/studies/figure';
import { studies } from '@hearsay/studies/studies';
import type { Row, Study } from '@hearsay/studies/study';
import { expect, test } from 'vitest';
import { bytesToAgree, digests, idsOfTwo } from './digest-cost.js';
import { Markdown, root } from './markdown.js';

const document = new Markdown('docs/reference/studies.md');
const columnsHeading = 'The columns of the tables';
const all = Object.entries(studies);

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

test('studies.md has a chapter for each study, with its question and its command', () => {
  const headings = document.prose.match(/^## .*$/gm)?.map((line) => line.slice(3));
  expect(headings).toEqual([...all.map(([, { question }]) => question), columnsHeading]);
  const commands = document.blocks.filter(({ info }) => info === 'sh lab');
  const named = commands.flatMap(({ lines }) => /lab study (\w+)$/.exec(lines[0] ?? '')?.[1] ?? []);
  expect(named).toEqual(all.map(([name]) => name));
});

test("studies.md's table of columns is what the studies measure", () => {
  const rows = document.tablesBelow(columnsHeading)[0]?.rows;
  const known = all.flatMap(([name, { columns }]) =>
    Object.entries(columns).map(([column, { title, isShare }]) => {
      return [`\`${name}\``, `\`${column}\``, isShare ? `${title}; 1 is all` : title];
    }),
  );
  expect(rows).toEqual(known);
});

test('the bytes by which studies.md compares digests are those of real messages', () => {
  const [table] = document.tablesBelow(studies.repair?.question ?? '');
  expect(table?.header.slice(2)).toEqual(Object.keys(digests));
  const rows = [300, 4_000].flatMap((messages) =>
    [0, 1, 50].map((missed) => {
      const ids = idsOfTwo(messages, missed);
      const bytes = Object.values(digests).map((digits) => bytesToAgree(digits, ids));
      return [messages, missed, ...bytes].map((number) => formatNumber(number));
    }),
  );
  expect(table?.rows).toEqual(rows);
});

test.each(all)(
  'the figure of %s shows its table, and its text what that says',
  async (name, study) => {
    const rows = rowsOf(name);
    const varied = Object.entries((study as Study).sweep);
    for (const [column, values] of varied) {
      expect(new Set(rows.map((row) => row[column])), column).toEqual(new Set(values));
    }
    const finding = study.conclude(rows);
    expect(document.prose).toContain(`![${finding.answer}](studies/${name}.svg)`);
    expect(document.links).toContain(`studies/${name}.csv`);
    const file = join(root, `docs/studies/${name}.svg`);
    await expect(await drawFigure(study, rows, finding)).toMatchFileSnapshot(file);
  },
);
