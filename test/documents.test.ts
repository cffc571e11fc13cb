/**
 * Compares tables, examples and links of the documents with the code. manual/documents.test.ts runs
 * the commands, and e2e/documents-flags.test.ts compares the options.
 */
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { LIMITS } from '@hearsay/common/limits';
import { parseLogLine } from '@hearsay/common/log/log-line';
import { parseLocalTime } from '@hearsay/common/protocol/local-time';
import { helpLines } from '@hearsay/peer/console/command-parser';
import { expect, test } from 'vitest';
import { root } from './kit/folders.js';
import { codeIn, documents, Markdown } from './markdown.js';

const all = documents();

function isBroken(document: Markdown, link: string): boolean {
  if (/^https?:/.test(link)) return false;
  const [file = '', anchor] = link.split('#');
  const path = file === '' ? document.path : document.resolve(file);
  if (!existsSync(join(root, path))) return true;
  return anchor !== undefined && !new Markdown(path).anchors.includes(anchor);
}

test('every link in the manual leads somewhere', () => {
  const api = 'docs/reference/api';
  const generated = readdirSync(join(root, api)).map((name) => new Markdown(`${api}/${name}`));
  const broken = [...all, ...generated].flatMap((page) =>
    page.links.filter((link) => isBroken(page, link)).map((link) => `${page.path}: ${link}`),
  );
  expect(broken).toEqual([]);
});

test('every npm script that the manual names is one of package.json', () => {
  const { scripts } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const unknown = all.flatMap(({ path }) =>
    [...readFileSync(join(root, path), 'utf8').matchAll(/\bnpm run ([a-z]+(?:[:-][a-z]+)*)/g)]
      .filter(([, name = '']) => !Object.hasOwn(scripts, name))
      .map(([command]) => `${path}: ${command}`),
  );
  expect(unknown).toEqual([]);
});

test("every command of a peer's terminal that getting-started.md names exists", () => {
  const { prose } = new Markdown('docs/learn/getting-started.md');
  const named = codeIn(prose).filter((text) => /^\/[a-z]+$/.test(text));
  const known = ['/help', ...helpLines.map((line) => line.split(' ')[0])];
  expect(named.length).toBeGreaterThan(4);
  expect(named.filter((command) => !known.includes(command))).toEqual([]);
});

const logLines = all.flatMap(({ path, blocks }) =>
  blocks
    .flatMap(({ lines }) => lines)
    .filter((line) => /^\d{4}-\d\d-\d\dT/.test(line))
    .map((line) => ({ path, line })),
);

test('every log line in the manual parses, and its message could be in it', () => {
  expect(logLines.length).toBeGreaterThan(5);
  for (const { path, line } of logLines) {
    const place = `${path}: ${line}`;
    const parsed = parseLogLine(line.replaceAll('…', ''));
    expect(parsed, place).toMatchObject({ ok: true });
    if (!parsed.ok) continue;
    const { record, wallMs } = parsed.value;
    if (!('hash' in record && 'message' in record)) continue;
    expect(createHash('sha256').update(record.message).digest('hex'), place).toContain(record.hash);
    const sentAt = record.event === 'gossip-received' ? record.sentAt : undefined;
    const sentMs =
      sentAt === undefined
        ? Number(record.message.split(':')[0]) * 1_000
        : parseLocalTime(sentAt, 0);
    expect(wallMs, place).toBeGreaterThanOrEqual(sentMs);
    expect(wallMs - sentMs, place).toBeLessThan(LIMITS.messageWindowMs);
  }
});
