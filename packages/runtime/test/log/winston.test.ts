/** What the winston logger of a command is given, and what its transports do with that. */
import { PassThrough } from 'node:stream';
import type { LogRecord } from '@hearsay/common/log/records';
import { expect, onTestFinished, test, vi } from 'vitest';
import winston from 'winston';
import { followFakeTimers } from '../../../../test/kit/fake-time.js';
import { scratchFolder } from '../../../../test/kit/folders.js';
import { Screen } from '../../src/cli/terminal.js';
import { LogFile } from '../../src/log/log-file.js';
import { droppedRecord, linesOf, openLog } from './open-log.js';

followFakeTimers();

const peer = '127.0.0.1:6003';
const row: LogRecord = {
  event: 'ml-entry',
  hash: 'h',
  message: 'm',
  sentTo: [],
  from: peer,
  row: 1,
};

test('any winston transport gets each record with a level, a message and its line', async () => {
  const createLogger = vi.spyOn(winston, 'createLogger');
  onTestFinished(() => createLogger.mockRestore());
  const log = openLog(scratchFolder());
  const stream = new PassThrough({ objectMode: true });
  createLogger.mock.results[0]?.value.add(
    new winston.transports.Stream({ stream, level: 'debug' }),
  );
  log.record({ event: 'removed', peer, reason: 'reported', listed: 0 });
  log.record(droppedRecord(1));
  log.record({ event: 'stopped', reason: 'SIGTERM' });
  log.record(row);
  await log.close();
  const infos = await stream.end().toArray();
  expect(infos.map(({ level, message }) => `${level} ${message}`)).toEqual([
    'error removed',
    'warn dropped',
    'info stopped',
    'debug ml-entry',
  ]);
  expect(infos.map((info) => info[Symbol.for('message')])).toEqual(linesOf(log.path));
});

test('a line goes to the file before the screen shows it, although their batches differ', async () => {
  vi.useFakeTimers();
  const written = vi.spyOn(LogFile.prototype, 'write');
  onTestFinished(() => {
    vi.useRealTimers();
    written.mockRestore();
  });
  const out = new PassThrough();
  const log = openLog(scratchFolder(), { screen: new Screen(out) });
  let shown = '';
  for (let step = 1; step <= 200; step += 1) {
    log.record(step % 3 === 0 ? droppedRecord(step) : row);
    vi.advanceTimersByTime(7);
    shown = `${out.read(out.readableLength) ?? shown}`;
    expect(written.mock.calls.join('')).toContain(shown.split('\n').at(-2) ?? '');
  }
  expect(shown).not.toBe('');
  await log.close();
});

test('a log without a file and a screen prints nothing, and winston does not complain', async () => {
  const complain = vi.spyOn(console, 'error');
  onTestFinished(() => complain.mockRestore());
  const log = openLog('');
  log.record(droppedRecord(1));
  await log.close();
  expect(complain).not.toHaveBeenCalled();
});
