/**
 * Measures how much the machine delayed one run: its proxy and its own nodes. The delay is compared
 * with the deadlines of that run. What else keeps the machine busy does not matter, and neither
 * does a busy processor as such: some programs spin, and the system still schedules the others.
 */

import { availableParallelism, loadavg } from 'node:os';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setImmediate as turn } from 'node:timers/promises';
import { readProc } from '@hearsay/runtime/system/files';
import { system } from '@hearsay/runtime/system/system';
import { type CpuLoad, type RunEvent, spinningCpuShare } from '../history/run-event.js';
import type { Timing } from '../history/run-history.js';

export interface HostLoad {
  /** Longest delay of a timer in the lab, in milliseconds. */
  readonly lagMs: number;
  /** The machine's load average for each processor. No verdict depends on it. */
  readonly busy: number;
  /**
   * Longest time that a non-spinning program waited for a processor within a second, as a share of
   * its shortest deadline.
   */
  readonly heldUp: number;
  /** Longest time by which the machine may have delayed one answer of a node. */
  readonly delayMs?: number;
  /** The shortest deadline of the run. */
  readonly deadlineMs?: number;
}

const lagResolutionMs = 50;
/** For reports that do not have a deadline: that of shortened intervals. */
const shortestDeadlineMs = 400;
/** A program gets this long to answer or to forward, whatever its intervals are. */
const responseTimeMs = 2_000;
/** A node needs about so many turns on a processor to answer, even if another thread spins. */
const turnsPerAnswer = 5;
/** Above this, a second run is worth its time. */
const heldUpMax = 0.25;

/** A longer delay makes a run overloaded. */
export function shortestDeadlineOf({ gossipMs, livenessMs }: Timing): number {
  return Math.min(gossipMs, livenessMs, responseTimeMs);
}

export class HostLoadMeter {
  private readonly eventLoopDelay = monitorEventLoopDelay({ resolution: lagResolutionMs });

  constructor() {
    this.eventLoopDelay.enable();
  }

  /** @param events include the processor load of the nodes. */
  async finish(events: readonly RunEvent[], timing: Timing): Promise<HostLoad> {
    // After the event loop was blocked, all timers are due at once, and that of the histogram may
    // come last.
    await turn();
    this.stop();
    const loads = events.filter((event) => event.kind === 'load');
    const longest = (msOf: (load: CpuLoad) => number) =>
      loads.reduce((ms, load) => Math.max(ms, msOf(load)), 0);
    const deadlineMs = shortestDeadlineOf(timing);
    return {
      // The histogram contains whole intervals, in nanoseconds.
      lagMs: Math.max(0, Math.round(this.eventLoopDelay.max / 1e6 - lagResolutionMs)),
      busy: (loadavg()[0] ?? 0) / availableParallelism(),
      heldUp: longest((load) => (load.share < spinningCpuShare ? load.waitedMs : 0)) / deadlineMs,
      delayMs: Math.round(longest(answerDelayMs)),
      deadlineMs,
    };
  }

  stop(): void {
    this.eventLoopDelay.disable();
  }
}

/** The total wait would also grow with the work that a program makes for itself. */
function answerDelayMs({ share, waitedMs, turnWaitMs = 0 }: CpuLoad): number {
  const delayMs = turnsPerAnswer * turnWaitMs;
  return share < spinningCpuShare ? Math.min(waitedMs, delayMs) : delayMs;
}

/** Runnable threads per processor, without the one that asks. */
export function runnablePerCpu(): number {
  const processors = availableParallelism();
  const running = readProc('loadavg').split(' ')[3];
  // Other systems only provide the average of a minute.
  if (running === undefined) return (loadavg()[0] ?? 0) / processors;
  return Math.max(0, Number.parseInt(running, 10) - 1) / processors;
}

/** Whether the load can explain a missed deadline. */
export function isOverloaded({ lagMs, delayMs = 0, deadlineMs }: HostLoad): boolean {
  return Math.max(lagMs, delayMs) > (deadlineMs ?? shortestDeadlineMs);
}

/** Whether other scenarios may have delayed a program. Only /proc can rule that out. */
export function mayHaveDelayedPrograms(strain: HostLoad): boolean {
  return isOverloaded(strain) || strain.heldUp > heldUpMax || !system.hasProc;
}
