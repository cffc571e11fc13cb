/**
 * The installed package under the test runners of its users, with their fake timers, with jsdom and
 * with their checks for leaks, and under Vite's reloads. The installation needs the registry.
 *
 * @module-tag alone
 */

import { randomBytes } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { real } from '../../packages/library/test/nodes.js';
import { archiveName, putArchiveInto } from '../kit/archive.js';
import { root, scratchFolder } from '../kit/folders.js';
import { freePort } from '../kit/ports.js';
import { Program, runWell } from '../kit/programs.js';
import { Markdown } from '../markdown.js';

const tools = [
  'vite@8.4.6',
  'vitest@5.1.2',
  'jsdom@31.3.0',
  'jest@30.5.2',
  'jest-environment-jsdom@30.5.2',
  '@sinonjs/fake-timers@16.0.1',
];
const project = scratchFolder();
const userTests = readFileSync(join(root, 'test/platforms/user-tests.cjs'), 'utf8').replace(
  'module.exports =',
  'const addTests =',
);
const testsInFile = 3;

beforeAll(async () => {
  await putArchiveInto(project);
  writeFileSync(join(project, 'package.json'), '{}');
  const flags = ['--prefix=.', '--prefer-offline', '--no-audit', '--ignore-scripts'];
  await runWell(['npm', 'install', ...flags, `./${archiveName}`, ...tools], { cwd: project });
});

interface Runner {
  /** The first lines of a test file, which define `test`. */
  readonly header: string;
  readonly fake: string;
  readonly restore: string;
}

/**
 * Writes two test files. The first fakes the timers within each test. The second fakes them before
 * it loads the library, and never restores them.
 */
function writeTests(name: string, { header, fake, restore }: Runner): string[] {
  const loader = name.endsWith('.mjs') ? 'await import' : 'require';
  const load = `async () => [${loader}('hearsay'), ${loader}('hearsay/testing')]`;
  return Object.entries({
    late: `addTests(test, () => { ${fake}; return () => ${restore}; }, ${load});`,
    early: `${fake}; addTests(test, () => () => {}, ${load});`,
  }).map(([moment, body]) => {
    writeFileSync(join(project, `${moment}-${name}`), [header, userTests, body].join('\n'));
    return `${moment}-${name}`;
  });
}

/** Fails unless the runner exits by itself, with 0. */
async function run(...words: string[]): Promise<string> {
  const variables = { NO_COLOR: '1', HEARSAY_CONTROL_DIR: scratchFolder() };
  const { stdout, stderr } = await runWell([process.execPath, ...words], {
    cwd: project,
    variables,
  });
  return stdout + stderr;
}

test.for(['node', 'jsdom'])('Vitest runs peers in %s, and finds no leak', async (environment) => {
  const files = writeTests('vitest.test.mjs', {
    // Vitest's check for leaks itself waits forever for a fake `setImmediate`.
    header: "import { afterAll, test, vi } from 'vitest'; afterAll(() => vi.useRealTimers());",
    fake: 'vi.useFakeTimers({ now: 0 })',
    restore: 'vi.useRealTimers()',
  });
  const output = await run(
    ...['node_modules/vitest/vitest.mjs', 'run', `--environment=${environment}`, ...files],
    ...['--detectAsyncLeaks', '--reporter=default', '--reporter=hanging-process'],
    '--testTimeout=30000',
  );
  expect(output).toContain(`${files.length * testsInFile} passed`);
  expect(output).not.toMatch(/leak|keeping the process running/i);
});

test.for([
  ['node', 'cjs'],
  ['node', 'mjs'],
  ['jsdom', 'cjs'],
  ['jsdom', 'mjs'],
])('Jest runs peers in %s from .%s files, and finds no open handle', async ([name, extension]) => {
  const isModule = extension === 'mjs';
  const files = writeTests(`jest.test.${extension}`, {
    header: isModule ? "import { jest } from '@jest/globals';" : '',
    fake: 'jest.useFakeTimers({ now: 0 })',
    restore: 'jest.useRealTimers()',
  });
  const output = await run(
    ...(isModule ? ['--experimental-vm-modules'] : []),
    ...['node_modules/jest/bin/jest.js', `--env=${name}`, ...files],
    ...['--detectOpenHandles', '--testTimeout=30000'],
  );
  expect(output).toContain(`${files.length * testsInFile} passed`);
  expect(output).not.toMatch(/open handle|did not exit|torn down/i);
});

test.for<[string, Runner]>([
  [
    'node:test',
    {
      header: "import { mock, test } from 'node:test';",
      fake: 'mock.timers.enable()',
      restore: 'mock.timers.reset()',
    },
  ],
  [
    'Sinon',
    {
      header: "import { test } from 'node:test'; import sinon from '@sinonjs/fake-timers';",
      // Node's own sockets do not work without `process.nextTick`.
      fake: `const clock = sinon.install({
        toNotFake: ['nextTick'],
        shouldSyncBuiltinESMExports: true,
      })`,
      restore: 'clock.uninstall()',
    },
  ],
])('peers run although %s fakes the module node:timers too', async ([, runner]) => {
  const files = writeTests('node.test.mjs', runner);
  const output = await run('--test', '--test-timeout=30000', '--test-reporter=tap', ...files);
  expect(output).toContain(`# pass ${files.length * testsInFile}`);
});

test('Vite reloads the service of production.md, which then still leaves on a signal', async () => {
  const secret = randomBytes(32).toString('hex');
  const other = await real.createPeer({ profile: 'lan', host: '127.0.0.1', secret });
  const events: string[] = [];
  other.subscribe('cache', ({ text }) => events.push(text));
  other.on('member-left', () => events.push('left')).on('member-dead', () => events.push('dead'));
  const { blocks } = new Markdown('docs/guides/production.md');
  const service = (blocks.find(({ info }) => info === 'js service.mjs')?.lines ?? [])
    .join('\n')
    .replace('web:7000', other.address)
    .replace('7000,', `${await freePort()}, dataDir: 'data', logDir: 'logs',`);
  writeFileSync(join(project, 'service.mjs'), service);
  const server = `
    import { appendFileSync } from 'node:fs';
    import { once } from 'node:events';
    import { createServer } from 'vite';
    const server = { middlewareMode: true, ws: false };
    const vite = await createServer({ logLevel: 'error', server });
    const load = () => vite.ssrLoadModule('/service.mjs');
    await load();
    const listeners = process.listenerCount('SIGINT');
    // The watcher may start only after the first edit.
    const editing = setInterval(() => appendFileSync('service.mjs', '\\n'), 100);
    await once(vite.watcher, 'change');
    clearInterval(editing);
    await vite.watcher.close();
    await load();
    // These reloads overlap, as after quick edits.
    const reloads = [];
    while (reloads.length < 3) {
      const former = globalThis.hearsayPeer;
      vite.moduleGraph.invalidateAll();
      reloads.push(load());
      while (globalThis.hearsayPeer === former) await new Promise(setImmediate);
    }
    await (await Promise.all(reloads)).at(-1).invalidate('key');
    console.log('more listeners: ' + (process.listenerCount('SIGINT') - listeners));`;
  writeFileSync(join(project, 'server.mjs'), server);
  const variables = { HEARSAY_SECRET: secret };
  const program = new Program([process.execPath, 'server.mjs'], { cwd: project, variables });
  await program.printed(/^more listeners: 0$/m);
  await expect.poll(() => events.at(-1)).toBe('key');
  expect([await program.end('SIGINT'), program.stderr]).toEqual([0, '']);
  await expect.poll(() => events.at(-1)).toBe('left');
  expect(events).not.toContain('dead');
});
