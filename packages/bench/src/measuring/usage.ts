/** What processes use of a Linux machine (proc(5)). */
import { readFileSync } from 'node:fs';
import { meanOf } from '@hearsay/common/averages';
import { type ProcessEntry, readProcess } from '@hearsay/runtime/process/process-entry';

function runningProcess(pid: number): ProcessEntry {
  const entry = readProcess(pid);
  if (entry === undefined) throw new Error('a measured process has ended');
  return entry;
}

export function cpuSecondsOf(pid: number): number {
  return runningProcess(pid).cpuSeconds;
}

/**
 * What one of these processes uses on average: its share of a CPU core during an activity, and its
 * megabytes of resident memory afterwards, including shared memory.
 */
export async function usageDuring(pids: readonly number[], activity: () => Promise<unknown>) {
  const [before, beganMs] = [meanOf(pids.map(cpuSecondsOf)), performance.now()];
  await activity();
  const tookS = (performance.now() - beganMs) / 1_000;
  const cpu = (meanOf(pids.map(cpuSecondsOf)) - before) / tookS;
  return { cpu, mb: meanOf(pids.map((pid) => runningProcess(pid).memoryBytes)) / 2 ** 20 };
}

/** Bytes that a process has read from files and sockets. */
export function readBytesOf(pid: number): number {
  return Number(/^rchar: (\d+)/m.exec(readFileSync(`/proc/${pid}/io`, 'utf8'))?.[1]);
}
