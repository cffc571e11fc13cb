/** A data file without checksums opens whole, and gets them. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { scratchFolder } from '../../../../test/kit/folders.js';
import { openLines } from '../line-file.js';

function fileWith(lines: string): string {
  const path = join(scratchFolder(), 'data');
  writeFileSync(path, `# Lines\n# Process 4032 writes here.\n${lines}`);
  return path;
}

test.each([[['first', 'second']], [[]]])(
  'a file without checksums has its lines %j, is not taken for damaged, and gets checksums',
  async (lines: string[]) => {
    const path = fileWith(lines.map((line) => `${line}\n`).join(''));
    expect(await openLines(path)).toMatchObject({ data: lines, warnings: [] });
    expect(readFileSync(path, 'utf8')).toMatch(/^# sum \w{8}$/m);
  },
);

test('a draft that a crash has left beside such a file does not keep a node from saving', async () => {
  const path = fileWith('first\n');
  writeFileSync(`${path}.new`, '# Lines\n');
  const { data, save, warnings } = await openLines(path);
  expect([data, save('second'), warnings]).toEqual([['first'], true, []]);
});
