/** Systems such as macOS have no /proc, so the lab knows a program only by its process group. */
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { freePort } from '../../../../../test/kit/ports.js';
import { until } from '../../../../../test/kit/until.js';
import { waitUntilListening } from '../../../src/program/sandbox/listening-ports.js';
import { ProgramRunner } from './program-runner.js';

vi.mock('../../../src/program/sandbox/process-table.js', async (importOriginal) => ({
  ...(await importOriginal<object>()),
  hasProcessTable: false,
  processIds: () => [],
  readProcess: () => undefined,
}));

let runner: ProgramRunner;
beforeEach(() => {
  runner = new ProgramRunner();
});
afterEach(() => runner.close());

const onLinux = test.runIf(process.platform === 'linux');

onLinux('a program is killed together with its children', async () => {
  const { program, observed } = runner.start(['sh', '-c', 'sleep 99 & echo up; wait']);
  await until(() => observed.lines.length > 0);
  expect(await waitUntilListening(program, [1], 0)).toEqual({ kind: 'silent', at: [] });
  program.kill();
  expect(await program.exited).toMatchObject({ signal: 'SIGKILL' });
  expect(runner.remainingPids).toEqual([]);
});

onLinux('a program runs until its last process has exited', async () => {
  const { program, observed } = runner.start(['sh', '-c', '(sleep 1.5; echo late) &']);
  await program.exited;
  expect(observed.texts).toEqual(['late']);
});

onLinux('a program listens as soon as the port that it was given is open', async () => {
  const port = await freePort();
  const { program } = runner.start([
    'node',
    '-e',
    `net.createServer().listen(${port}, '127.0.0.1')`,
  ]);
  const at = [{ ip: '127.0.0.1', port }];
  expect(await waitUntilListening(program, [port], 30_000)).toEqual({ kind: 'listening', at });
});
