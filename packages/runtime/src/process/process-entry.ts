/** Reads what Linux tells about one process in /proc/PID/stat. Other systems tell nothing. */
import { readFileSync } from 'node:fs';
import { attempt } from '@hearsay/common/result';
import { readProc } from '../system/files.js';
import { system } from '../system/system.js';

export interface ProcessEntry {
  readonly pid: number;
  readonly parent: number;
  readonly group: number;
  readonly session: number;
  /** The process group that may read from the terminal of this process. */
  readonly foregroundGroup: number;
  /** In clock ticks since boot. PID and start time together identify a process. */
  readonly startTicks: number;
  /** Own processor time. */
  readonly cpuSeconds: number;
  /** Including exited children that it has waited for. */
  readonly cpuWithChildrenSeconds: number;
  /** Resident memory (RSS). Shared pages count for each process. */
  readonly memoryBytes: number;
}

/** Keys of the auxiliary vector (getauxval(3)). */
const pageBytesKey = 6n;
const ticksPerSecondKey = 17n;

function systemNumbers(): { readonly pageBytes: number; readonly ticksPerSecond: number } {
  const numbers = new Map<bigint, number>();
  // Other systems have no such file, and there the values are not used.
  const pairs = Buffer.from(readProc('self/auxv'), 'latin1');
  for (let at = 0; at + 16 <= pairs.length; at += 16) {
    numbers.set(pairs.readBigUInt64LE(at), Number(pairs.readBigUInt64LE(at + 8)));
  }
  return {
    pageBytes: numbers.get(pageBytesKey) ?? 4_096,
    ticksPerSecond: numbers.get(ticksPerSecondKey) ?? 100,
  };
}

const { pageBytes, ticksPerSecond } = systemNumbers();

/**
 * Undefined if the process has exited, even if it is still a zombie. A process whose main thread
 * has exited looks like a zombie, but has more than one thread.
 *
 * @param guard runs the reading, for a caller that can free a file descriptor for it.
 */
export function readProcess(
  pid: number,
  guard = (read: () => string) => read(),
): ProcessEntry | undefined {
  if (!system.hasProc) return undefined;
  const line = attempt(() => guard(() => readFileSync(`/proc/${pid}/stat`, 'latin1')));
  if (line === undefined) return undefined;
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
    foregroundGroup: field(8),
    startTicks: field(22),
    cpuSeconds: ownTicks / ticksPerSecond,
    cpuWithChildrenSeconds: (ownTicks + field(16) + field(17)) / ticksPerSecond,
    memoryBytes: field(24) * pageBytes,
  };
}
