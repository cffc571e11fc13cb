/**
 * Starts scenarios one after the other while the machine has capacity. Most programs are idle, so
 * many scenarios can run at once; some spin or take much memory. This shows only while they run, so
 * the first scenario runs alone for a while.
 */
import { availableParallelism, freemem } from 'node:os';

/** With more spinning programs on one processor, each would wait too long for it. */
const busyProgramsPerCpu = 3;
/** Some programs take more memory the longer they run. */
const memoryShareMax = 0.7;
/** After this time, a program has started and connected, and its needs are visible. */
const settleTimeMs = 10_000;
/** The time between two checks, and so between two starts, each of which is a burst of work. */
const pollIntervalMs = 1_000;

interface RunningJob {
  /** Number of programs. */
  readonly weight: number;
  readonly startedMs: number;
}

export class CapacityLimiter {
  private readonly runningJobs = new Set<RunningJob>();
  private queue: Promise<void> = Promise.resolve();
  /** Largest observed share of spinning programs; undefined before the first measurement. */
  private busyShare: number | undefined;
  /** Free memory before the first job. */
  private freeBytes = 0;
  /** Average memory of a program, measured while all jobs have settled. */
  private programBytes = 0;

  /**
   * @param countBusyPrograms returns the number of spinning programs.
   * @param signal when aborted, waiting jobs start immediately, so that they can finish.
   */
  constructor(
    private readonly countBusyPrograms: () => number,
    private readonly signal: AbortSignal,
    private readonly freeMemoryBytes: () => number = freemem,
  ) {}

  /** Runs the task as soon as there is capacity; immediately if no other job is running. */
  async run<T>(weight: number, task: () => Promise<T>): Promise<T> {
    const admitted = this.queue.then(() => this.waitForCapacity(weight));
    this.queue = admitted.then(() => {});
    const job = await admitted;
    try {
      return await task();
    } finally {
      this.runningJobs.delete(job);
    }
  }

  private async waitForCapacity(weight: number): Promise<RunningJob> {
    while (this.runningJobs.size > 0 && !this.signal.aborted) {
      await new Promise((resolve) => setTimeout(resolve, pollIntervalMs));
      if (this.hasCapacity(weight)) break;
    }
    if (this.runningJobs.size === 0) this.freeBytes = this.freeMemoryBytes();
    const job = { weight, startedMs: performance.now() };
    this.runningJobs.add(job);
    return job;
  }

  private hasCapacity(weight: number): boolean {
    if (this.runningJobs.size === 0) return true;
    const settledSinceMs = performance.now() - settleTimeMs;
    const all = [...this.runningJobs];
    if (all.every(({ startedMs }) => startedMs <= settledSinceMs)) {
      this.programBytes = (this.freeBytes - this.freeMemoryBytes()) / totalWeight(all);
    }
    if (all.some(({ startedMs }) => startedMs <= settledSinceMs)) {
      const share = this.countBusyPrograms() / totalWeight(all);
      // Some programs spin only at times, so the maximum counts.
      this.busyShare = Math.max(this.busyShare ?? 0, share);
    }
    if (this.busyShare === undefined) return false;
    const programs = totalWeight(all) + weight;
    return (
      programs * this.programBytes <= memoryShareMax * this.freeBytes &&
      programs * this.busyShare <= busyProgramsPerCpu * availableParallelism()
    );
  }
}

function totalWeight(jobs: readonly RunningJob[]): number {
  return jobs.reduce((sum, { weight }) => sum + weight, 0);
}
