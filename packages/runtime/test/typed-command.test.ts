import { mkdirSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { expect, test } from 'vitest';
import { scratchFolder } from '../../../test/kit/folders.js';
import { asStarted, typedCommand } from '../src/process/typed-command.js';

const folder = scratchFolder();
const linked = join(folder, 'bin');
const local = join(folder, 'node_modules', '.bin');
for (const place of [linked, local]) {
  mkdirSync(place, { recursive: true });
  writeFileSync(join(place, 'hearsay'), '');
}

test('a user with hearsay on the path gets commands as the manual writes them', () => {
  expect(typedCommand('lab check', { PATH: linked })).toBe('hearsay lab check');
  expect(typedCommand('hearsay mesh', { PATH: local })).toBe('hearsay mesh');
  const underNpm = { PATH: [local, linked].join(delimiter), npm_command: 'start' };
  expect(typedCommand('seed', underNpm)).toBe('hearsay seed');
});

test('any other user gets commands that go through npx and install nothing', () => {
  expect(typedCommand('lab check', { PATH: folder })).toBe('npx --no-install hearsay lab check');
  expect(typedCommand('seed', {})).toBe('npx --no-install hearsay seed');
});

test('a folder that only npm has put on the path does not count', () => {
  const underNpm = { PATH: local, npm_command: 'exec' };
  expect(typedCommand('seed', underNpm)).toBe('npx --no-install hearsay seed');
});

test.each([
  ['start', 'lab.js start', 'lab start --web', 'npm start -- --web'],
  ['bench', 'bench.js', 'bench', 'npm run bench --'],
  ['fuzz', 'lab.js fuzz', 'lab fuzz-parsers', 'hearsay lab fuzz-parsers'],
  ['scenarios', 'lab.js run scenarios/', 'lab run', 'hearsay lab run'],
])('the npm script %s stands only for the words that it runs', (script, line, words, spelled) => {
  const env = { npm_lifecycle_event: script, npm_lifecycle_script: `exec node scripts/${line}` };
  expect(asStarted(words, env, 'scripts/lab.js')).toBe(spelled);
});
