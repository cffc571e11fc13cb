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

/** The average CPU share of some processes during an activity. */
export async function cpuShareDuring(
  pids: readonly number[],
  activity: () => Promise<unknown>,
): Promise<number> {
  const [before, beganMs] = [meanOf(pids.map(cpuSecondsOf)), performance.now()];
  await activity();
  const tookS = (performance.now() - beganMs) / 1_000;
  return (meanOf(pids.map(cpuSecondsOf)) - before) / tookS;
}

/** Resident megabytes, including shared memory. */
export function residentMbOf(pid: number): number {
  const [, kilobytes] = /^VmRSS:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8')) ?? [];
  return Number(kilobytes) / 1_024;
}

/** Bytes that a process has read from files and sockets. */
export function readBytesOf(pid: number): number {
  return Number(/^rchar: (\d+)/m.exec(readFileSync(`/proc/${pid}/io`, 'utf8'))?.[1]);
}
