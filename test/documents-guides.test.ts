import { parseConfig } from '@hearsay/common/config-text';
import { isEventName } from '@hearsay/common/log/records';
import { expect, test } from 'vitest';
import { codeIn, Markdown } from './markdown.js';

test('every event that log-files.md says how to read is one of RECORDS', () => {
  const tables = new Markdown('docs/guides/log-files.md').tablesBelow('Events');
  const events = tables.flatMap(({ rows }) => rows.flatMap(([names = '']) => codeIn(names)));
  expect(events.length).toBeGreaterThan(10);
  expect(events.filter((event) => !isEventName(event))).toEqual([]);
});

test('every line that several-machines.md calls an accepted form has a seed', () => {
  const [table] = new Markdown('docs/guides/several-machines.md').tablesBelow('Accepted forms');
  const lines = codeIn(table?.rows.flat().join('\n') ?? '').filter((text) => /\d/.test(text));
  expect(lines.length).toBeGreaterThan(6);
  expect(lines.filter((line) => !parseConfig(line).ok)).toEqual([]);
});
