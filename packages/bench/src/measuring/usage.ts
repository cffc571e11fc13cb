/** CPU time and memory of processes on Linux (proc(5)). */
import { readFileSync } from 'node:fs';
import { meanOf } from '@hearsay/common/averages';

/** Clock ticks per second in /proc: USER_HZ, always 100 on Linux. */
const ticksPerS = 100;

export function cpuSecondsOf(pid: number): number {
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
  // The program's name may contain spaces; the fields after its parenthesis do not.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return (Number(fields[11]) + Number(fields[12])) / ticksPerS;
}

/**
 * What one of these processes uses on average: its share of a CPU core during an activity, and its
 * megabytes of memory afterwards.
 */
export async function usageDuring(pids: readonly number[], activity: () => Promise<unknown>) {
  const [before, beganMs] = [meanOf(pids.map(cpuSecondsOf)), performance.now()];
  await activity();
  const tookS = (performance.now() - beganMs) / 1_000;
  const cpu = (meanOf(pids.map(cpuSecondsOf)) - before) / tookS;
  return { cpu, mb: meanOf(pids.map(residentMbOf)) };
}

/** Resident megabytes, including shared memory. */
function residentMbOf(pid: number): number {
  const [, kilobytes] = /^VmRSS:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8')) ?? [];
  return Number(kilobytes) / 1_024;
}

/** Bytes that a process has read from files and sockets. */
export function readBytesOf(pid: number): number {
  return Number(/^rchar: (\d+)/m.exec(readFileSync(`/proc/${pid}/io`, 'utf8'))?.[1]);
}
