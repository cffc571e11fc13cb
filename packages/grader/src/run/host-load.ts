/**
 * Measures how much the machine delayed the lab and the programs. A late program is at fault only
 * if the lab was on time and few processes were waiting for a processor. A busy processor alone
 * does no harm: some programs spin, and the system still schedules the others.
 */

import { readFileSync } from 'node:fs';
import { availableParallelism, loadavg } from 'node:os';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setImmediate as turn } from 'node:timers/promises';
import { attempt } from '@hearsay/common/result';
import { type RunEvent, spinningCpuShare } from '../history/run-event.js';
import type { Timing } from '../history/run-history.js';

export interface HostLoad {
  /** Longest delay of a timer in the lab, in milliseconds. */
  readonly lagMs: number;
  /** Average number of processes that want each processor: with 3, each waits for two others. */
  readonly busy: number;
  /**
   * Longest time that a non-spinning program waited for a processor within a second, as a share of
   * its shortest deadline.
   */
  readonly heldUp: number;
}

const lagResolutionMs = 20;
const pollIntervalMs = 200;
/** If the lab is late by more than this, a program may miss a deadline because of it. */
const overloadedLagMs = 400;
/** At a higher load, a process waits about 40 ms for each turn, and a message needs several. */
const overloadedBusy = 12;

/**
 * Above this, a program may have missed a deadline, so the scenario is repeated alone. If it is
 * late again, its own nodes are slowing each other down.
 */
const heldUpMax = 0.25;

/** A program gets this long to answer or to forward, whatever its intervals are. */
const responseTimeMs = 2_000;

export class HostLoadMeter {
  private readonly eventLoopDelay = monitorEventLoopDelay({ resolution: lagResolutionMs });
  private readonly timer = setInterval(() => this.sample(), pollIntervalMs).unref();
  private samples = 0;
  private busySum = 0;

  constructor() {
    this.eventLoopDelay.enable();
  }

  /** @param events include the processor load of the nodes. */
  async finish(events: readonly RunEvent[], { gossipMs, livenessMs }: Timing): Promise<HostLoad> {
    // After the event loop was blocked, all timers are due at once, and that of the histogram may
    // come last.
    await turn();
    if (this.samples === 0) this.sample();
    this.stop();
    // The histogram contains whole intervals, in nanoseconds.
    const lagMs = Math.max(0, Math.round(this.eventLoopDelay.max / 1e6 - lagResolutionMs));
    // A spinning node causes the load instead of suffering from it.
    const waitsMs = events.flatMap((event) =>
      event.kind === 'load' && event.share < spinningCpuShare ? [event.waitedMs] : [],
    );
    const heldUp =
      waitsMs.reduce((a, b) => Math.max(a, b), 0) / Math.min(gossipMs, livenessMs, responseTimeMs);
    return { lagMs, busy: this.busySum / this.samples, heldUp };
  }

  stop(): void {
    this.eventLoopDelay.disable();
    clearInterval(this.timer);
  }

  private sample(): void {
    this.samples += 1;
    this.busySum += runnablePerCpu();
  }
}

/** Runnable threads per processor, without the one that asks. */
export function runnablePerCpu(): number {
  const processors = availableParallelism();
  const running = attempt(() => readFileSync('/proc/loadavg', 'latin1'))?.split(' ')[3];
  // Other systems only provide the average of a minute.
  if (running === undefined) return (loadavg()[0] ?? 0) / processors;
  return Math.max(0, Number.parseInt(running, 10) - 1) / processors;
}

/** Whether the load can explain a late program. */
export function isOverloaded({ lagMs, busy }: HostLoad): boolean {
  return lagMs > overloadedLagMs || busy > overloadedBusy;
}

/** Whether other scenarios may have delayed a program. */
export function mayHaveDelayedPrograms(strain: HostLoad): boolean {
  return isOverloaded(strain) || strain.heldUp > heldUpMax;
}
