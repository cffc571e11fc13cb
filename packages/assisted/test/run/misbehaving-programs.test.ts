/**
 * Misbehaving submissions. Each must get a verdict that says what happened, within a limited time,
 * and leave no processes behind.
 */

import { hasProcessTable } from '@hearsay/grader/program/sandbox/process-table';
import type { ScenarioReport } from '@hearsay/grader/run/outcome';
import { afterAll, expect, test } from 'vitest';
import { outcomeOf, processesBelow, ScenarioRunner, type TestScenario } from './scenario-runner.js';

const runner = new ScenarioRunner();
afterAll(() => runner.close());

const listenScript = `
  const server = require('node:net').createServer((socket) => socket.on('error', () => {}));
  server.listen(+process.argv[2], '127.0.0.1');`;
const steps = [{ start: 'seeds' }, { expect: 'keeps-running' }, { wait: '1500ms' }];

/** Runs a seed that consists of one file, and observes it briefly. */
async function runSeed(seed: string, more: Partial<TestScenario> = {}): Promise<ScenarioReport> {
  const report = await runner.run({ files: { 'seed.js': seed }, steps, ...more });
  expect(processesBelow(`${report.folder}/`), 'processes that are left').toEqual([]);
  // Ending a stubborn program may take time, but not more than this.
  expect(report.tookMs).toBeLessThan(15_000);
  return report;
}

test.concurrent('an immediate crash is quoted', async () => {
  const report = await runSeed(`throw new Error('no config for me')`);
  expect(outcomeOf(report, 'keeps-running')).toMatchObject({
    verdict: 'fail',
    saw: 'seed 1 exited before it listened; it had printed: Error: no config for me',
  });
});

test.concurrent('a crash of several nodes is quoted once', async () => {
  const report = await runSeed(`throw new Error('no config at ' + process.argv[2])`, {
    network: { seeds: 3, peers: 0 },
  });
  expect(outcomeOf(report, 'keeps-running').saw).toMatch(
    /^seed 1 exited [^;]*; it had printed: Error: [^;]*; the same happened to seed 2 and seed 3$/,
  );
});

test.concurrent('a later crash is quoted', async () => {
  const throwing = `process.on('SIGCONT', () => { throw new Error('later') });`;
  const report = await runSeed(`${throwing} ${listenScript}`, {
    steps: [
      { start: 'seeds' },
      { expect: 'keeps-running' },
      { stop: 'seeds' },
      { continue: 'seeds' },
      { wait: '3s' },
    ],
  });
  expect(outcomeOf(report, 'keeps-running')).toMatchObject({
    verdict: 'fail',
    saw: 'seed 1 ended (exit code 1; it had printed: Error: later)',
  });
});

test.concurrent('a program that does not listen on its port is told which port it should use', async () => {
  const silent = await runSeed('setInterval(() => {}, 1000)', {
    adapter: { 'starts-within': '700ms' },
  });
  expect(outcomeOf(silent, 'keeps-running')).toMatchObject({
    verdict: 'fail',
    saw: expect.stringMatching(/^seed 1 should listen on port \d+, but listens nowhere$/),
  });
  const elsewhere = await runSeed(`require('node:net').createServer().listen(0)`, {
    adapter: { 'starts-within': '3s' },
  });
  expect(outcomeOf(elsewhere, 'keeps-running')).toMatchObject({
    verdict: 'fail',
    saw: expect.stringMatching(/^seed 1 should listen on port \d+, but listens on port \d+$/),
  });
});

test('a program with endless binary output is judged normally', async () => {
  const report = await runSeed(`${listenScript}
    const bytes = require('node:crypto').createHash('shake256', { outputLength: 65536 }).digest();
    const print = () => process.stdout.write(bytes, () => setImmediate(print));
    print();`);
  expect(outcomeOf(report, 'keeps-running').saw).not.toContain('ended before');
});

test.runIf(hasProcessTable)('a program that fills the disk is killed', async () => {
  const report = await runSeed(
    `${listenScript} const fs = require('node:fs'); let n = 0;
    setInterval(() => fs.writeFileSync('junk' + n++, Buffer.alloc(1048576)), 20)`,
    // On a fast machine this program is nearly idle, so its folder is measured only every 5 s.
    {
      adapter: { limits: { disk: 4 } },
      steps: [{ start: 'seeds' }, { expect: 'keeps-running' }, { wait: '8s' }],
    },
  );
  expect(outcomeOf(report, 'keeps-running')).toMatchObject({
    verdict: 'fail',
    saw: expect.stringMatching(/^seed 1 .*used more than 4 MiB written/),
  });
});

test.runIf(hasProcessTable)(
  'a program that keeps forking is killed with all its processes',
  async () => {
    const report = await runSeed(
      `${listenScript} const { spawn } = require('node:child_process');
    setInterval(() => spawn('sleep', ['60'], { detached: true, stdio: 'ignore' }).unref(), 5)`,
      { adapter: { limits: { processes: 8 } } },
    );
    expect(outcomeOf(report, 'keeps-running')).toMatchObject({
      verdict: 'fail',
      saw: expect.stringMatching(/^seed 1 .*used more than 8 processes/),
    });
  },
);

test.concurrent('a program that ignores signals is killed at the end', async () => {
  const report = await runSeed(`${listenScript}
    for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP']) process.on(signal, () => {})`);
  expect(outcomeOf(report, 'keeps-running').verdict).toBe('pass');
});

test.concurrent('peers of silent seeds have no list', async () => {
  const peer = `require('node:net').createServer().listen(+process.argv[2], '127.0.0.1');
    const [seed] = require('node:fs').readFileSync('config.txt', 'utf8').split('\\n');
    const [host, port] = seed.split(':');
    require('node:net').connect(+port, host).write('127.0.0.1:' + process.argv[2]);`;
  const report = await runSeed('', {
    files: { 'seed.js': listenScript, 'peer.js': peer },
    network: { seeds: 1, peers: 2 },
    steps: [
      { start: 'everything' },
      { expect: 'registers-with-majority' },
      { expect: 'listed', within: '1s' },
      { expect: 'has-neighbors', within: '1s' },
    ],
  });
  expect(outcomeOf(report, 'registers-with-majority').verdict).toBe('pass');
  expect(outcomeOf(report, 'listed').verdict).not.toBe('pass');
  expect(outcomeOf(report, 'has-neighbors')).toMatchObject({
    verdict: 'fail',
    saw: 'peer 1 is connected to no peer; peer 2 is connected to no peer',
  });
});

const removeFolderScript = "require('node:fs').rmSync(process.cwd(), { recursive: true });";

test.concurrent('a program that removes its own folder cannot restart', async () => {
  const vanishing = `${listenScript} ${removeFolderScript}`;
  const steps = [
    ...[{ start: 'seeds' }, { kill: 'seeds' }, { restart: 'seeds' }],
    ...[{ expect: 'keeps-running' }, { wait: '100ms' }],
  ];
  expect(outcomeOf(await runSeed(vanishing, { steps }), 'keeps-running')).toMatchObject({
    verdict: 'fail',
    saw: expect.stringMatching(
      /^seed 1 exited before it listened; it had printed: spawn .* ENOENT/,
    ),
  });
});

test('a normal program is judged correctly after all of these', async () => {
  const report = await runSeed(listenScript);
  expect(processesBelow(runner.folder), 'processes of earlier tests').toEqual([]);
  expect(report.outcomes.map(({ verdict }) => verdict)).toEqual(['pass']);
});
