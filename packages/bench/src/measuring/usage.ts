/** What processes use of a Linux machine (proc(5)). */
import { readFileSync } from 'node:fs';
import { setTimeout as elapsed } from 'node:timers/promises';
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

/** All bytes that the processes have read, once each reads less than 5 kB in 100 ms on average. */
export async function readBytesWhenQuiet(pids: readonly number[]): Promise<number> {
  const total = () => pids.reduce((sum, pid) => sum + readBytesOf(pid), 0);
  for (let tries = 0; tries < 300; tries += 1) {
    const before = total();
    await elapsed(100);
    if (total() - before < 5_000 * pids.length) return total();
  }
  throw new Error('the nodes still sent data 30 s after the last message');
}
