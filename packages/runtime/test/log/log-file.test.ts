/** Answers of `stat` that arrive late. The tests give them by hand. */
import { readFileSync, stat, statSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test, vi } from 'vitest';
import { scratchFolder } from '../../../../test/kit/folders.js';
import { until } from '../../../../test/kit/until.js';
import { LogFile } from '../../src/log/log-file.js';

vi.mock('node:fs', async (original) => ({ ...(await original<object>()), stat: vi.fn() }));

let path: string;
let file: LogFile;

beforeEach(() => {
  path = join(scratchFolder(), 'log.txt');
  file = new LogFile(
    path,
    '127.0.0.1:6001',
    () => {},
    () => 'again\n',
  );
});

/** Returns the function that answers the check. */
function beginCheck() {
  file.check();
  return vi.mocked(stat).mock.lastCall?.[1] as (error: object | null, found?: object) => void;
}

const written = () => until(() => file.waitingBytes === 0);

async function content(): Promise<string> {
  await file.end();
  return readFileSync(path, 'utf8');
}

test('a check that began before the file was created does not take it for removed', async () => {
  const answer = beginCheck();
  file.write('first\n');
  answer({ code: 'ENOENT' });
  expect(await content()).toBe('first\n');
});

test('two checks that see the same truncation repeat the first line once', async () => {
  file.write('first\n');
  await written();
  truncateSync(path);
  for (const answer of [beginCheck(), beginCheck()]) answer(null, statSync(path));
  expect(await content()).toBe('again\n');
});

test('a write that ends while a truncation is noticed is not taken for another', async () => {
  file.write('a long first line\n');
  await written();
  truncateSync(path);
  const answer = beginCheck();
  file.write('second\n');
  answer(null, Object.assign(statSync(path), { size: 'second\n'.length }));
  await written();
  beginCheck()(null, statSync(path));
  expect(await content()).toBe('second\nagain\n');
});
