/**
 * A full disk, and space on it again. A limit on the size of files stands for the full disk: both
 * cut off a write within a line.
 */
import { spawnSync } from 'node:child_process';
import { truncateSync } from 'node:fs';
import { parseLogLine } from '@hearsay/common/log/log-line';
import { describe, expect, test } from 'vitest';
import { until } from '../../../../test/kit/until.js';
import {
  countLines,
  logOf,
  logPath,
  patientLimits,
  type SpawnedNode,
  spawnNode,
  untilStarted,
} from '../spawned-node.js';

const hasLimits = spawnSync('prlimit', ['--version']).status === 0;
/** Ends within a line. */
const logBytesMax = 102_400;

async function startWithFullDisk(): Promise<SpawnedNode> {
  const node = spawnNode('chatter', {
    limits: { ...patientLimits, outputQueueBytesMax: 1_000_000 },
    wrapCommand: (command) => ['sh', '-c', `ulimit -S -f ${logBytesMax / 512}; ${command}`],
  });
  await untilStarted(node);
  await until(() => node.err().includes('cannot write the log file'));
  expect(node.err()).toMatch(/ \(EFBIG: .*\); the node continues and will retry\n$/);
  expect(logOf(node)).toHaveLength(logBytesMax);
  expect(logOf(node)).not.toMatch(/\n$/);
  return node;
}

function freeSpace({ child }: SpawnedNode): void {
  spawnSync('prlimit', ['--pid', `${child.pid}`, '--fsize=unlimited']);
}

async function endOf(node: SpawnedNode): Promise<string> {
  await until(() => / can be written again\n$/.test(node.err()));
  node.child.kill('SIGTERM');
  expect(await node.ended).toBe(0);
  const log = logOf(node);
  const lines = log.trimEnd().split('\n');
  expect(lines.filter((line) => !parseLogLine(line).ok)).toEqual([]);
  return log;
}

describe.runIf(hasLimits)('a log file after the disk was full', () => {
  test('has every line, each whole, once there is space again', async () => {
    const node = await startWithFullDisk();
    freeSpace(node);
    expect(await endOf(node)).toBe(node.out());
  });

  test('outputQueueBytesMax: says how many lines are missing if more had to wait', async () => {
    const node = await startWithFullDisk();
    await until(() => node.err().includes('lines are omitted'));
    freeSpace(node);
    const { there, missing } = countLines(await endOf(node));
    expect(missing).toBeGreaterThan(0);
    expect(there + missing).toBe(countLines(node.out()).there);
  });

  test('starts with a whole line after it was truncated to free space', async () => {
    const node = await startWithFullDisk();
    truncateSync(logPath(node) as string);
    freeSpace(node);
    // The line that identifies the run is written again first.
    const [before, after, ...more] = (await endOf(node)).split(/^.* reason=start .*\n/m);
    expect(before).not.toBe('');
    expect(node.out().endsWith(`${before}${after}`)).toBe(true);
    expect(more).toEqual([]);
  });
});
