import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { LIMITS } from '@hearsay/common/limits';
import { fieldsOf, isEventName, RECORDS } from '@hearsay/common/log/records';
import { decodeStandard } from '@hearsay/common/protocol/codec';
import { expect, test } from 'vitest';
import { codeIn, Markdown, plain, root } from './markdown.js';

const cli = new Markdown('docs/reference/commands.md');
const protocol = new Markdown('docs/reference/protocol.md');

test('security.md links to tests by their names, and each of its claims has one', () => {
  const text = readFileSync(join(root, 'docs/reference/security.md'), 'utf8');
  const links = [...text.matchAll(/^- \[(.+)\]\(\.\.\/(packages\/.+\.ts)\)$/gm)];
  for (const [, name = '', path = ''] of links) {
    expect(readFileSync(join(root, path), 'utf8'), path).toContain(name);
  }
  const sections = text.split(/^## /m).slice(1, -1);
  const unproven = sections.filter((section) => !section.includes('\n- ['));
  expect(unproven.map((section) => section.split('\n')[0])).toEqual([]);
});

test("protocol.md's table of events is RECORDS: each event, its fields in order, its meaning", () => {
  const [table] = protocol.tablesBelow('The log');
  const source = readFileSync(join(root, 'packages/common/src/log/records.ts'), 'utf8');
  const events = Object.keys(RECORDS).map((event) => {
    const before = source.slice(0, source.search(new RegExp(`^  '?${event}'?: `, 'm')));
    const comment = before.slice(before.lastIndexOf('/**'));
    const meaning = comment.replaceAll(/\s*(\/\*\*|\*\/|\*)\s*/g, ' ').trim();
    if (!isEventName(event)) throw new Error(event);
    const fields = fieldsOf(event).map(([n, kind]) => `\`${n}${kind.endsWith('?') ? '?' : ''}\``);
    return [`\`${event}\``, fields.join(' '), meaning];
  });
  expect(table?.rows).toEqual(events);
});

const unitsMs: Record<string, number> = { ms: 1, s: 1_000, min: 60_000, h: 3_600_000 };

/** The numbers of a cell in order; those with a unit of time or size in milliseconds or bytes. */
function quantitiesOf(cell: string): number[] {
  if (cell === '2⁵³ − 1') return [2 ** 53 - 1];
  return [...cell.matchAll(/(\d[\d,]*(?:\.\d+)?)(?: (ms|s|min|h|MiB)\b)?/g)].map(
    ([, digits = '', unit = '']) =>
      Math.round(
        Number(digits.replaceAll(',', '')) * (unit === 'MiB' ? 2 ** 20 : (unitsMs[unit] ?? 1)),
      ),
  );
}

/** What the tables of timers and bounds say, name by name, a row's names in its numbers' order. */
function statedQuantities(): [string, number][] {
  const tables = ['Every timer', 'Bounds', 'Files', 'Large messages']
    .flatMap((heading) => protocol.tablesBelow(heading))
    .filter(({ header }) => header.at(-1) === 'name');
  return tables.flatMap(({ rows }) =>
    rows.flatMap(([what = '', much = '', named = '']) => {
      const names = codeIn(named);
      const quantities = quantitiesOf(plain(much));
      expect(quantities, `"${what}" has a number for each of ${names}`).toHaveLength(names.length);
      return names.map((name, index): [string, number] => [name, quantities[index] as number]);
    }),
  );
}

test("protocol.md's tables of timers and bounds name every limit with its number, once", () => {
  const stated = statedQuantities().filter(([name]) => !name.startsWith('--'));
  expect(stated.map(([name]) => name).toSorted()).toEqual(Object.keys(LIMITS).toSorted());
  expect(Object.fromEntries(stated)).toEqual(LIMITS);
});

test("protocol.md's table of timers gives the flags the defaults of commands.md", () => {
  const helps = cli.blocks.map(({ lines }) => lines.join(' ').replaceAll(/ +/g, ' ')).join(' ');
  const defaults = new Map(
    [...helps.matchAll(/ (--[a-z-]+) <\w+> (?:(?! --[a-z-]+ ).)*?\(default: ([^)]+)\)/g)].map(
      ([, flag = '', value = '']) => [flag, value],
    ),
  );
  const flags = statedQuantities().filter(([name]) => name.startsWith('--'));
  expect(flags.length).toBeGreaterThan(4);
  for (const [flag, stated] of flags) {
    const [, count, unit = ''] = /^(\d+)(ms|s|m)?$/.exec(defaults.get(flag) ?? '') ?? [];
    const factor = { ms: 1, s: 1_000, m: 60_000 }[unit] ?? 1;
    expect([flag, stated]).toEqual([flag, Number(count) * factor]);
  }
});

test("protocol.md's examples of what Hearsay sends are messages", () => {
  const [table] = protocol.tablesBelow("The assignment's messages, and ours");
  const sent = (table?.rows ?? []).flatMap(([, sends = '']) => codeIn(sends));
  const messages = sent.filter((text) => !text.startsWith(':'));
  expect(messages.length).toBeGreaterThan(5);
  // Only a one-shot request can decode a peer list.
  const texts = messages.filter((text) => !text.includes(','));
  expect(texts.filter((text) => !decodeStandard(text).ok)).toEqual([]);
});
