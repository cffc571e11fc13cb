/** The budget refuses work before Node aborts the process, and not while memory is plentiful. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { pair, real } from '../../packages/library/test/nodes.js';

const member = join(import.meta.dirname, 'memory-limits-member.js');

test.each([
  ['a flag', ['--max-old-space-size=96', member], ''],
  ['NODE_OPTIONS', [member], '--max_old_space_size=64'],
  ["a worker thread's limits", [member, '64'], ''],
])('a peer whose heap is set by %s refuses in time', async (_, words, options) => {
  const env = { ...process.env, NODE_OPTIONS: options };
  const { stdout } = await promisify(execFile)(process.execPath, words, { env });
  expect(stdout).toContain("this peer's memory for maps is full");
});

test('60,000 requests can be open at once', async () => {
  const { sender, receiver } = await pair(real, { profile: 'lan' });
  receiver.respond(() => 'ok');
  await sender.ready({ members: 2 });
  const ask = () => sender.request(receiver.address, 'x'.repeat(200), { timeout: '60s' });
  const answers = await Promise.all(Array.from({ length: 60_000 }, ask));
  expect(answers.filter(({ text }) => text === 'ok')).toHaveLength(60_000);
});
