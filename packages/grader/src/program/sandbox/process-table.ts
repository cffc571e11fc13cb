/** Reads the process table of Linux from /proc. Other systems have none. */
import { closeSync, openSync, readdirSync, readFileSync } from 'node:fs';
import { setPriority } from 'node:os';
import { attempt } from '@hearsay/common/result';
import * as entries from '@hearsay/runtime/process/process-entry';

export const hasProcessTable = process.platform === 'linux';

/** The IDs of all processes, in ascending order; empty if the system does not list them. */
export function processIds(): number[] {
  if (!hasProcessTable) return [];
  const names = withSpareFile(() => readdirSync('/proc')).filter((name) => /^\d+$/.test(name));
  return names.map(Number).sort((a, b) => a - b);
}

/** Returns undefined if the process has exited. It works even if no more files can be opened. */
export function readProcess(pid: number): entries.ProcessEntry | undefined {
  return entries.readProcess(pid, withSpareFile);
}

/** The times are in milliseconds, and count from the start of the thread. */
export interface SchedulingTimes {
  readonly ranMs: number;
  /** Time it was ready to run, but waited for a processor. */
  readonly waitedMs: number;
}

/** Returns the times by thread ID; the map is empty if the system does not provide them. */
export function readSchedulingTimes(pid: number): Map<number, SchedulingTimes> {
  const times = new Map<number, SchedulingTimes>();
  for (const thread of threadsOf(pid)) {
    // The file is gone if the thread has exited.
    const text = attempt(() => readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'latin1'));
    if (text === undefined) continue;
    // Both are in nanoseconds.
    const [ranMs = 0, waitedMs = 0] = text.split(' ').map((count) => Number(count) / 1e6);
    times.set(thread, { ranMs, waitedMs });
  }
  return times;
}

function threadsOf(pid: number): number[] {
  // The folder is gone if the process has exited.
  return attempt(() => readdirSync(`/proc/${pid}/task`).map(Number)) ?? [];
}

/** Returns undefined if this user may not read it. */
export function readEnvironment(pid: number): Buffer | undefined {
  return attempt(() => readFileSync(`/proc/${pid}/environ`));
}

/** A nice value; the process gets about a tenth of the processor time of others. */
const lowPriority = 10;

/** Applies to all threads, since Linux schedules each separately. */
export function lowerPriority(pid: number): void {
  // A thread may have exited in the meantime.
  for (const thread of threadsOf(pid)) attempt(() => setPriority(thread, lowPriority));
}

/** Kept open, to be given up for a moment when there is no other. */
let spareFile = openSpare();

/** Reads files even if no more can be opened, as when a program floods its network. */
function withSpareFile<T>(read: () => T): T {
  try {
    return read();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EMFILE' || spareFile === undefined) throw error;
    closeSync(spareFile);
    try {
      return read();
    } finally {
      spareFile = openSpare();
    }
  }
}

function openSpare(): number | undefined {
  return attempt(() => openSync('/dev/null', 'r'));
}
