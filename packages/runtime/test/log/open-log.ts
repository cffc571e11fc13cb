/** Opens and reads logs in tests. */
import { spawn } from 'node:child_process';
import { closeSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { PassThrough } from 'node:stream';
import { formatJsonLine, formatLogLine } from '@hearsay/common/log/log-line';
import type { LogRecord } from '@hearsay/common/log/records';
import { expect, onTestFinished } from 'vitest';
import { scratchFolder } from '../../../../test/kit/folders.js';
import { colorsFor } from '../../src/cli/colors.js';
import { Screen } from '../../src/cli/terminal.js';
import { NodeLog, type NodeLogOptions } from '../../src/log/node-log.js';

/** The node that writes the log. */
export const address = '127.0.0.1:6001';
const plain = colorsFor({}, {});

export function droppedRecord(bytes: number): LogRecord {
  return { event: 'dropped', reason: 'unknown', bytes, text: 'line\nend', from: '127.0.0.1:1' };
}

/** Fails the test on warnings. */
export function openLog(dir: string, more: Partial<NodeLogOptions> = {}): NodeLog {
  return new NodeLog({
    role: 'peer',
    address,
    port: 6001,
    dir,
    format: 'text',
    screen: undefined,
    colors: plain,
    warn: (line) => expect.unreachable(line),
    ...more,
  });
}

/** Requires a line end after each line. */
export function linesOf(path: string): string[] {
  const text = readFileSync(path, 'utf8');
  expect(text === '' || text.endsWith('\n')).toBe(true);
  return text.split('\n').slice(0, -1);
}

/** The lines on the screen and in the file, without their times and the node's name. */
export async function outputOf(
  records: readonly LogRecord[],
  isTTY = true,
  more: Partial<NodeLogOptions> = {},
) {
  const out = Object.assign(new PassThrough({ highWaterMark: 1_000_000 }), { isTTY });
  const log = openLog(scratchFolder(), { screen: new Screen(out), ...more });
  for (const record of records) log.record(record);
  await log.close();
  const withoutHeader = (line: string) =>
    line.replace(/\d{4}-\S+Z \[peer \S+\] |^\d\d:\d\d:\d\d /, '');
  return {
    screen: `${out.read(out.readableLength) ?? ''}`.split('\n').slice(0, -1).map(withoutHeader),
    file: (log.path === '' ? [] : linesOf(log.path)).map(withoutHeader),
  };
}

/** The first line of a seed's log. */
export function startedLine(node: string, pid: number, format: 'text' | 'json' = 'text'): string {
  const record: LogRecord = {
    event: 'seed-started',
    version: '0',
    node: 'v20',
    process: pid,
    config: 'config.txt',
    seeds: [],
    trustReports: 'false',
    probeIntervalMs: 1,
  };
  const entry = { wallMs: 0, role: 'seed', address: node, record } as const;
  return `${format === 'json' ? formatJsonLine(entry) : formatLogLine(entry)}\n`;
}

/** Writes a file that another process keeps open until the test ends. Returns its process ID. */
export function writeOpenedByOther(path: string, textOf: (pid: number) => string): number {
  const file = openSync(path, 'a');
  const holder = spawn('sleep', ['600'], { stdio: [file, 'ignore', 'ignore'] });
  onTestFinished(() => void holder.kill());
  closeSync(file);
  const pid = holder.pid as number;
  writeFileSync(path, textOf(pid));
  return pid;
}
