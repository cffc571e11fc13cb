import { parseConfig } from '@hearsay/common/config-text';
import { isEventName } from '@hearsay/common/log/records';
import { expect, test } from 'vitest';
import { codeIn, Markdown } from './markdown.js';

test('every event that a command of log-files.md searches for is one of RECORDS', () => {
  const { blocks } = new Markdown('docs/guides/log-files.md');
  const commands = blocks.flatMap(({ info, lines }) => (info === 'sh logs' ? lines : []));
  const events = commands.flatMap(
    (line) => /(?:[Eh] ' |== "|\] )\(?([a-z|-]+)/.exec(line)?.[1]?.split('|') ?? [],
  );
  expect(events.length).toBeGreaterThan(6);
  expect(events.filter((event) => !isEventName(event))).toEqual([]);
});

test('every line that several-machines.md calls an accepted form has a seed', () => {
  const page = new Markdown('docs/guides/several-machines.md');
  const [table] = page.tablesBelow('The format of config.txt');
  const lines = codeIn(table?.rows.flat().join('\n') ?? '').filter((text) => /\d/.test(text));
  expect(lines.length).toBeGreaterThan(6);
  expect(lines.filter((line) => !parseConfig(line).ok)).toEqual([]);
});
