/**
 * Measures what the nodes of a submission use, and limits it. `ulimit` enforces the limits of
 * single processes. Those of a whole node are checked by scanning its processes and its folder.
 */

import type { ProcessEntry } from '@hearsay/runtime/process/process-entry';
import { system } from '@hearsay/runtime/system/system';
import * as z from 'zod';
import type { CpuLoad } from '../../history/run-event.js';
import { readSchedulingTimes, type SchedulingTimes } from './process-table.js';
import { markingScript } from './process-tracker.js';

export type Limits = z.output<typeof limitsSchema>;

export const limitsSchema = z.strictObject({
  memory: z.int().min(16).max(8_192).default(1_024).describe('memory per node, in MiB'),
  disk: z.int().min(1).max(4_096).default(256).describe('disk space per node, in MiB'),
  'open-files': z.int().min(16).max(65_536).default(1_024).describe('open files per process'),
  processes: z.int().min(1).max(512).default(32).describe('processes per node'),
  'cpu-seconds': z.int().min(1).max(7_200).default(600).describe('CPU time per process'),
});

const mebibyte = 1_048_576;
/** POSIX counts `ulimit -f` and `stat.blocks` in this unit, whatever the disk uses. */
export const blockBytes = 512;
/**
 * Added to the file size limit, so that the scan sees the excess before the system ends the
 * process.
 */
const diskSpareMiB = 1;
/** This is added to the processor time limit, so that the scan sees that excess first too. */
const cpuSpareSeconds = 5;
/**
 * Limit on all processes and threads of this user: more than any lab needs, but low enough to stop
 * a fork bomb.
 */
const userProcessesMax = 8_192;

/**
 * Sets the limits, then replaces itself with the program. Stdout and stderr are merged to keep the
 * order of their lines. If a limit cannot be set, the system's own is already lower. `-u` and `-p`
 * are the same limit in different shells.
 *
 * Programs run at a lower priority than the lab: all their traffic passes through it, and a
 * spinning program would delay the others.
 */
const script = `exec 2>&1
{ ulimit -c 0; ulimit -f "$1"; ulimit -n "$2"; ulimit -t "$3"
ulimit -u "$4" || ulimit -p "$4"
${markingScript}; } 2>/dev/null
shift 4
exec nice -n 5 "$@"`;

export function withLimits(command: readonly string[], limits: Limits): string[] {
  if (!system.hasUnixTools) return [...command];
  const bounds = [
    ((limits.disk + diskSpareMiB) * mebibyte) / blockBytes,
    limits['open-files'],
    limits['cpu-seconds'] + cpuSpareSeconds,
    userProcessesMax,
  ];
  return ['/bin/sh', '-c', script, 'sh', ...bounds.map(String), ...command];
}

export function diskLimitText(limits: Limits): string {
  return `more than ${limits.disk} MiB written`;
}

/** Describes the limit that a node exceeds, if any. */
export function exceededLimit(
  processes: readonly ProcessEntry[],
  diskBytes: number,
  limits: Limits,
): string | undefined {
  if (processes.length > limits.processes) return `more than ${limits.processes} processes`;
  const memoryBytes = processes.reduce((sum, one) => sum + one.memoryBytes, 0);
  if (memoryBytes > limits.memory * mebibyte) return `more than ${limits.memory} MiB of memory`;
  if (processes.some(({ cpuSeconds }) => cpuSeconds > limits['cpu-seconds'])) {
    return `more than ${limits['cpu-seconds']} seconds of processor time`;
  }
  return diskBytes > limits.disk * mebibyte ? diskLimitText(limits) : undefined;
}

const periodMs = 1_000;

/**
 * Measures how much processor time a node wants, not how much it gets: on a busy machine a spinning
 * program gets no more than the others, but it waits whenever it does not run. Linux counts both.
 */
export class CpuLoadMeter {
  /** The thread that ran longest in the last period. */
  busiestThread: number | undefined;
  /** The processors that its threads wanted together; those of Python take turns in spinning. */
  demand = 0;
  private sinceMs = performance.now();
  private usedSeconds = 0;
  private schedulingTimes: ReadonlyMap<number, SchedulingTimes> = new Map();

  /** Returns undefined if the last measurement is too recent. */
  measure(processes: readonly ProcessEntry[]): CpuLoad | undefined {
    const nowMs = performance.now();
    const overMs = nowMs - this.sinceMs;
    if (overMs < periodMs) return undefined;
    const usedSeconds = processes.reduce((sum, one) => sum + one.cpuWithChildrenSeconds, 0);
    // The time of a process that exited without being waited for is lost.
    const usedMs = 1_000 * Math.max(0, usedSeconds - this.usedSeconds);
    const schedulingTimes = new Map(processes.flatMap(({ pid }) => [...readSchedulingTimes(pid)]));
    const since = [...schedulingTimes].map(([thread, { ranMs, waitedMs, turns }]) => {
      const before = this.schedulingTimes.get(thread);
      return {
        thread,
        ranMs: ranMs - (before?.ranMs ?? 0),
        turns: turns - (before?.turns ?? 0),
        waitedMs: waitedMs - (before?.waitedMs ?? waitedMs),
        wantedMs: ranMs + waitedMs - (before === undefined ? 0 : before.ranMs + before.waitedMs),
      };
    });
    const [busiest] = since.toSorted((a, b) => b.ranMs - a.ranMs);
    this.busiestThread = busiest?.thread;
    const totalMs = since.reduce((sum, { wantedMs }) => sum + wantedMs, 0);
    this.demand = Math.max(usedMs, totalMs) / overMs;
    this.sinceMs = nowMs;
    this.usedSeconds = usedSeconds;
    this.schedulingTimes = schedulingTimes;
    return {
      share: Math.max(usedMs, ...since.map(({ wantedMs }) => wantedMs)) / overMs,
      waitedMs: Math.max(0, ...since.map(({ waitedMs }) => waitedMs)),
      turnWaitMs: (busiest?.waitedMs ?? 0) / Math.max(1, busiest?.turns ?? 0),
      overMs,
    };
  }
}
