/** Reads the process table of Linux from /proc. Other systems have none. */
import { readdirSync, readFileSync } from 'node:fs';
import { setPriority } from 'node:os';
import { withSpareFile } from './open-files.js';

export interface ProcessEntry {
  readonly pid: number;
  readonly parent: number;
  readonly group: number;
  readonly session: number;
  /** In clock ticks since boot. PID and start time together identify a process. */
  readonly startTicks: number;
  /** Own processor time. */
  readonly cpuSeconds: number;
  /** Including exited children that it has waited for. */
  readonly cpuWithChildrenSeconds: number;
  /** Resident memory (RSS). Shared pages count for each process. */
  readonly memoryBytes: number;
}

export const hasProcessTable = process.platform === 'linux';

/** Keys of the auxiliary vector (getauxval(3)). */
const pageBytesKey = 6n;
const ticksPerSecondKey = 17n;

function systemNumbers(): { readonly pageBytes: number; readonly ticksPerSecond: number } {
  const numbers = new Map<bigint, number>();
  try {
    const pairs = readFileSync('/proc/self/auxv');
    for (let at = 0; at + 16 <= pairs.length; at += 16) {
      numbers.set(pairs.readBigUInt64LE(at), Number(pairs.readBigUInt64LE(at + 8)));
    }
  } catch {
    // Not Linux; the values are not used.
  }
  return {
    pageBytes: numbers.get(pageBytesKey) ?? 4_096,
    ticksPerSecond: numbers.get(ticksPerSecondKey) ?? 100,
  };
}

const { pageBytes, ticksPerSecond } = systemNumbers();

/** In ascending order. */
export function processIds(): number[] {
  const names = withSpareFile(() => readdirSync('/proc')).filter((name) => /^\d+$/.test(name));
  return names.map(Number).sort((a, b) => a - b);
}

/**
 * Undefined if the process has exited, even if it is still a zombie. A process whose main thread
 * has exited looks like a zombie, but has more than one thread.
 */
export function readProcess(pid: number): ProcessEntry | undefined {
  let line: string;
  try {
    line = withSpareFile(() => readFileSync(`/proc/${pid}/stat`, 'latin1'));
  } catch {
    return undefined;
  }
  // The name in parentheses may contain anything; the third field follows it.
  const fields = line.slice(line.lastIndexOf(')') + 2).split(' ');
  const field = (number: number): number => Number(fields[number - 3]);
  if (/^[ZXx]$/.test(fields[0] ?? 'X') && field(20) < 2) return undefined;
  const ownTicks = field(14) + field(15);
  return {
    pid,
    parent: field(4),
    group: field(5),
    session: field(6),
    startTicks: field(22),
    cpuSeconds: ownTicks / ticksPerSecond,
    cpuWithChildrenSeconds: (ownTicks + field(16) + field(17)) / ticksPerSecond,
    memoryBytes: field(24) * pageBytes,
  };
}

/** In milliseconds, since the thread started. */
export interface SchedulingTimes {
  readonly ranMs: number;
  /** Time it was ready to run, but waited for a processor. */
  readonly waitedMs: number;
}

/** By thread ID; empty if the system does not provide the data. */
export function readSchedulingTimes(pid: number): Map<number, SchedulingTimes> {
  const times = new Map<number, SchedulingTimes>();
  for (const thread of threadsOf(pid)) {
    try {
      const counts = readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'latin1').split(' ');
      // Both are in nanoseconds.
      const [ranMs = 0, waitedMs = 0] = counts.map((count) => Number(count) / 1e6);
      times.set(thread, { ranMs, waitedMs });
    } catch {
      // The thread has exited.
    }
  }
  return times;
}

function threadsOf(pid: number): number[] {
  try {
    return readdirSync(`/proc/${pid}/task`).map(Number);
  } catch {
    return []; // The process has exited.
  }
}

/** Undefined if this user may not read it. */
export function readEnvironment(pid: number): Buffer | undefined {
  try {
    return readFileSync(`/proc/${pid}/environ`);
  } catch {
    return undefined;
  }
}

/** A nice value; the process gets about a tenth of the processor time of others. */
const lowPriority = 10;

/** Applies to all threads, since Linux schedules each separately. */
export function lowerPriority(pid: number): void {
  for (const thread of threadsOf(pid)) {
    try {
      setPriority(thread, lowPriority);
    } catch {
      // The thread has exited.
    }
  }
}
