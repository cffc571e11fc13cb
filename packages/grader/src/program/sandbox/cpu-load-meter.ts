/**
 * Measures how much processor time a node wants, not how much it gets: on a busy machine a spinning
 * program gets no more than the others, but it waits whenever it does not run. Linux counts both.
 */
import type { CpuLoad } from '../../history/run-event.js';
import { type ProcessEntry, readSchedulingTimes, type SchedulingTimes } from './process-table.js';

const periodMs = 1_000;

export class CpuLoadMeter {
  private sinceMs = performance.now();
  private usedSeconds = 0;
  private schedulingTimes: ReadonlyMap<number, SchedulingTimes> = new Map();

  /** Undefined if the last measurement is too recent. */
  measure(processes: readonly ProcessEntry[]): CpuLoad | undefined {
    const nowMs = performance.now();
    const overMs = nowMs - this.sinceMs;
    if (overMs < periodMs) return undefined;
    const usedSeconds = processes.reduce((sum, one) => sum + one.cpuWithChildrenSeconds, 0);
    // The time of a process that exited without being waited for is lost.
    const usedMs = 1_000 * Math.max(0, usedSeconds - this.usedSeconds);
    const schedulingTimes = new Map(processes.flatMap(({ pid }) => [...readSchedulingTimes(pid)]));
    const since = [...schedulingTimes].map(([thread, { ranMs, waitedMs }]) => {
      const before = this.schedulingTimes.get(thread);
      return {
        waitedMs: waitedMs - (before?.waitedMs ?? waitedMs),
        wantedMs: ranMs + waitedMs - (before === undefined ? 0 : before.ranMs + before.waitedMs),
      };
    });
    this.sinceMs = nowMs;
    this.usedSeconds = usedSeconds;
    this.schedulingTimes = schedulingTimes;
    return {
      share: Math.max(usedMs, ...since.map(({ wantedMs }) => wantedMs)) / overMs,
      waitedMs: Math.max(0, ...since.map(({ waitedMs }) => waitedMs)),
      overMs,
    };
  }
}
