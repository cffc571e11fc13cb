/** A seed that goes on reading from a closed connection, with and without the brake. */

import { brakeLibrary } from '@hearsay/grader/program/sandbox/brake';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';
import { ScenarioRunner } from './scenario-runner.js';

const runner = new ScenarioRunner();
afterAll(() => runner.close());

/** It listens only after 30 empty reads, and first says what they returned and if it has slept. */
const seed = `
import socket, sys, time
mine, other = socket.socketpair()
other.close()
began = time.monotonic()
results = {mine.recv(9) for _ in range(30)}
has_slept = time.monotonic() - began >= 0.9
print(30, results, 'brake.so' in open('/proc/self/maps').read() and has_slept)
socket.create_server(('127.0.0.1', int(sys.argv[1]))).accept()
`;

async function printedWith(check: string, source = seed): Promise<string[]> {
  const { events } = await runner.run({
    files: { 'seed.py': source },
    adapter: { seed: { run: 'python3 seed.py {port}' } },
    steps: [{ start: 'everything' }, { wait: '300ms' }, { expect: check }],
  });
  return events.flatMap((event) => (event.kind === 'logged' ? event.text : []));
}

const brakes = test.skipIf(brakeLibrary() === '');

brakes('a loop around a closed connection is slowed down, and gets the same results', async () => {
  expect(await printedWith('keeps-running')).toEqual(["30 {b''} True"]);
});

brakes('a scenario that looks for busy loops runs without the brake', async () => {
  expect(await printedWith('stays-calm')).toEqual(["30 {b''} False"]);
});

/** It says whether its thread went to sleep in most of 200 rounds of this statement. */
const repeating = (statement: string) => `
import contextlib, resource, socket, sys
mine, other = socket.socketpair()
mine.setblocking(False)
sleeps = lambda: resource.getrusage(resource.RUSAGE_THREAD).ru_nvcsw
before = sleeps()
for _ in range(200):
    with contextlib.suppress(BlockingIOError): ${statement}
print(200, 'slept', sleeps() - before > 100)
socket.create_server(('127.0.0.1', int(sys.argv[1]))).accept()
`;

brakes('a loop that polls a silent connection is slowed down', async () => {
  expect(await printedWith('keeps-running', repeating('mine.recv(9)'))).toEqual(['200 slept True']);
});

brakes('a loop that gets data now and then is not slowed down', async () => {
  const source = repeating("other.send(b'x'); mine.recv(9); mine.recv(9)");
  expect(await printedWith('keeps-running', source)).toEqual(['200 slept False']);
});

test('without a compiler there is no brake', () => {
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv('HEARSAY_BRAKE', undefined);
  vi.stubEnv('PATH', runner.folder);
  expect(brakeLibrary()).toBe('');
});
