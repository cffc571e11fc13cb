/** Programs that are built get the lab's values before the compiler runs. */
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { folderWith } from '../../../../test/kit/folders.js';
import { adapterSchema } from '../../src/adapters/adapter.js';
import { scenarioSchema } from '../../src/run/scenario/scenario.js';
import { runSuite } from '../../src/run/suite-run.js';

/** Stands for a compiler: the program is what it makes of the source, and reports each call. */
const compiler = `const fs = require('node:fs');
const source = fs.readFileSync('seed.source', 'utf8');
if (source.includes('syntax error')) throw new Error('line 1');
require('node:net').connect(+process.argv[2], '127.0.0.1').end(source).resume();
fs.writeFileSync('seed.js', source);`;
const source = `require('node:net').createServer().listen(5000, '127.0.0.1');`;

async function run(text: string, replace: readonly object[] = [], more: object = {}) {
  const builds: string[] = [];
  const log = createServer((socket) => socket.on('data', (built) => builds.push(String(built))));
  await once(log.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void log.close());
  const folder = folderWith();
  const submission = folderWith({ 'seed.source': text, 'compile.js': compiler });
  const steps = [{ start: 'seeds' }, { expect: 'listens', rule: 'A2' }];
  const network = { seeds: 3, peers: 0 };
  const [report] = await runSuite({
    adapter: adapterSchema.parse({
      name: 'trial',
      build: `node compile.js ${(log.address() as AddressInfo).port}`,
      seed: { run: 'node seed.js' },
      peer: { run: 'node seed.js' },
      dialect: {},
      replace,
      ...more,
    }),
    submission,
    scenarios: [{ id: 'trial', scenario: scenarioSchema.parse({ title: 'T', network, steps }) }],
    folder,
    rng: 1,
    processesMax: undefined,
    callbacks: {},
    signal: new AbortController().signal,
  });
  return { outcome: report?.outcomes[0], builds, folder };
}

test('each node listens at the port that was written into its source', async () => {
  const { outcome, builds, folder } = await run(source, [
    { in: 'seed.source', find: '5000', with: '{port}' },
  ]);
  expect(outcome).toMatchObject({ verdict: 'pass' });
  // The unchanged program comes first, and shows whether it can be built at all.
  expect([builds.length, new Set(builds).size]).toEqual([4, 4]);
  expect(existsSync(join(folder, 'builds'))).toBe(false);
});

test('nodes with the same values share a build', async () => {
  const replace = [{ in: 'seed.source', find: '13', with: '{seeds-count}' }];
  expect((await run('const interval = 13;', replace)).builds).toHaveLength(2);
});

test('the error of a program that cannot be built is quoted', async () => {
  const { outcome } = await run('syntax error 5000', [
    { in: 'seed.source', find: '5000', with: '{port}' },
  ]);
  expect(outcome).toMatchObject({
    verdict: 'fail',
    saw: expect.stringMatching(/^the build failed: .*Error: line 1/s),
  });
});

test('a compiler that exceeds a limit of the adapter is named as the reason', async () => {
  const build = "sh -c 'sleep 9 & sleep 9 & wait'";
  const { outcome } = await run('', [], { build, limits: { processes: 1 } });
  expect(outcome?.saw).toMatch(
    /^the build failed: .*it used more than 1 processes: raise `limits`/s,
  );
});
