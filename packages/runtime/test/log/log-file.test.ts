import { readFileSync, stat } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { LogFile } from '../../src/log/log-file.js';
import { scratchFolder } from '../scratch.js';

vi.mock('node:fs', async (original) => ({ ...(await original<object>()), stat: vi.fn() }));

test('a check that began before the file was created does not take it for removed', async () => {
  const path = join(scratchFolder(), 'log.txt');
  const listener = { failed() {}, recovered() {}, replaced() {}, firstLine: () => 'again\n' };
  const file = new LogFile(path, '127.0.0.1:6001', listener);
  file.check();
  file.write('first\n');
  const answer = vi.mocked(stat).mock.calls[0]?.[1] as (error: object) => void;
  answer({ code: 'ENOENT' });
  await file.end();
  expect(readFileSync(path, 'utf8')).toBe('first\n');
});
