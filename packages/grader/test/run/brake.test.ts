/** A seed that goes on reading from a closed connection, with and without the brake. */
import { afterAll, expect, test } from 'vitest';
import { brakeLibrary } from '../../src/program/sandbox/brake.js';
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

async function printedWith(check: string): Promise<string[]> {
  const { events } = await runner.run({
    files: { 'seed.py': seed },
    adapter: { seed: { run: 'python3 seed.py {port}' } },
    steps: [{ start: 'everything' }, { wait: '300ms' }, { expect: check }],
  });
  return events.flatMap((event) => (event.kind === 'logged' ? event.text : []));
}

const brakes = test.skipIf(brakeLibrary() === '' && !process.env.TOOLS_INSTALLED);

brakes('a loop around a closed connection is slowed down, and gets the same results', async () => {
  expect(await printedWith('keeps-running')).toEqual(["30 {b''} True"]);
});

brakes('a scenario that looks for busy loops runs without the brake', async () => {
  expect(await printedWith('stays-calm')).toEqual(["30 {b''} False"]);
});
