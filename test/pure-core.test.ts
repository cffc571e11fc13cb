/**
 * The compiler refuses what would make the core impure. `npm run types` compiles the core itself.
 *
 * @module-tag slow
 */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { root } from './kit/folders.js';

const pure = [
  "import { hash } from 'node:crypto'; export const id = hash('sha256', 'text');",
  'export const time: string = new Date(0).toISOString();',
  // This loads nearly the whole core, so no package that it uses may bring Node's types along.
  "export * from '@hearsay/simulator/simulation-run';",
];
const impure = [
  'export const nowMs: number = Date.now();',
  'export const time = new Date().toISOString();',
  'export const nowMs = performance.now();',
  'export const isHeads = Math.random() < 0.5;',
  "export { randomBytes } from 'node:crypto';",
  'setTimeout(() => {}, 1);',
  'queueMicrotask(() => {});',
  'export const home = process.env.HOME;',
  "console.log('text');",
  "export { connect } from 'node:net';",
  "export { readFileSync } from 'node:fs';",
];

test('clocks, timers, chance, sockets and files do not compile in the pure core', () => {
  // Below the project, the compiler finds the packages. Git and the other tests ignore `runs`.
  mkdirSync(join(root, 'runs'), { recursive: true });
  const folder = mkdtempSync(join(root, 'runs', 'pure-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const sources = [...pure, ...impure];
  for (const [index, text] of sources.entries()) writeFileSync(join(folder, `${index}.mts`), text);
  const settings = {
    extends: join(root, 'scripts/config/tsconfig.pure.json'),
    include: ['*.mts', join(root, 'packages/common/pure.d.ts')],
  };
  writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify(settings));

  const compiler = join(root, 'node_modules/typescript-native/bin/tsc');
  const { stdout } = spawnSync(process.execPath, [compiler], { cwd: folder, encoding: 'utf8' });
  const refused = sources.filter((_, index) => new RegExp(`^${index}\\.mts\\(`, 'm').test(stdout));
  expect(refused).toEqual(impure);
});
