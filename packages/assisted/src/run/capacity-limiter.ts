/**
 * Decides how many programs the machine can run at once. At their own intervals most programs are
 * idle, but some start slowly, spin or take much memory. This shows only while they run, so such
 * scenarios start one after the other, as long as those that are running leave room.
 */
import { availableParallelism, freemem } from 'node:os';
import type { Usage } from '@hearsay/grader/program/sandbox/process-supervisor';
import { system } from '@hearsay/runtime/system/system';
import type { Adapter } from '../adapters/adapter.js';
import { shortenableIntervals } from './own-intervals.js';
import { sharesFiles } from './startup-addresses.js';

/**
 * Processes per processor for quick networks. With more, timers of the lab itself are late
 * (measured).
 */
const quickProcessesPerCpu = 14;
/** More programs can run at the assignment's intervals, since they are mostly idle. */
const slowProcessesPerCpu = 150;
/**
 * Fewer nodes run at once if they share files. They answer quickly, so the lab spends its time on
 * starting processes, and many at once would make it late.
 */
const sharingProcessesPerCpu = 6;
/** A network with shorter intervals counts as quick. */
const quickIntervalMs = 2_000;

/** No scenario starts while the nodes want more than so many times the machine's processors. */
const demandMax = 2;
/** Some programs take more memory the longer they run. */
const memoryShareMax = 0.7;
/** The time between two starts, each of which is a burst of work. */
export const startIntervalMs = 2_000 / availableParallelism();

/** @param isUnchanged whether the program runs at its own intervals in any case. */
export function processLimitFor(adapter: Adapter, isUnchanged = false): number {
  const slow = hasLongIntervals(adapter, isUnchanged);
  const perCpu = slow ? slowProcessesPerCpu : quickProcessesPerCpu;
  // Where the lab cannot measure the load of the programs, it leaves more room.
  const processors = availableParallelism() / (system.hasProc ? 1 : 2);
  const limit = processors * (sharesFiles(adapter) ? sharingProcessesPerCpu : perCpu);
  return Math.min(limit, system.labNodesMax);
}

/** Programs that share files have no intervals. */
export function hasLongIntervals(adapter: Adapter, isUnchanged: boolean): boolean {
  const isShortened = !isUnchanged && shortenableIntervals(adapter).liveness;
  return !sharesFiles(adapter) && !isShortened && adapter.timing.liveness > quickIntervalMs;
}

export class CapacityLimiter {
  /** The nodes of the running scenarios, including those that have not started yet. */
  private plannedNodes = 0;
  private queue: Promise<void> = Promise.resolve();
  /** Free memory before the first scenario. */
  private freeBytes = 0;

  /** @param signal when aborted, waiting scenarios start immediately, so that they can finish. */
  constructor(
    private readonly usage: () => Usage,
    private readonly signal: AbortSignal,
    private readonly freeMemoryBytes: () => number = freemem,
  ) {}

  /** Runs the task as soon as there is capacity; immediately if no other is running. */
  async run<T>(nodes: number, task: () => Promise<T>): Promise<T> {
    this.queue = this.queue.then(() => this.waitForCapacity(nodes));
    await this.queue;
    try {
      return await task();
    } finally {
      this.plannedNodes -= nodes;
    }
  }

  private async waitForCapacity(nodes: number): Promise<void> {
    while (this.plannedNodes > 0 && !this.signal.aborted) {
      await new Promise((resolve) => setTimeout(resolve, startIntervalMs));
      if (this.hasCapacity(nodes)) break;
    }
    if (this.plannedNodes === 0) this.freeBytes = this.freeMemoryBytes();
    this.plannedNodes += nodes;
  }

  private hasCapacity(moreNodes: number): boolean {
    const { nodes, processors } = this.usage();
    const nodeBytes = (this.freeBytes - this.freeMemoryBytes()) / Math.max(1, nodes);
    return (
      (this.plannedNodes + moreNodes) * nodeBytes <= memoryShareMax * this.freeBytes &&
      processors <= demandMax * availableParallelism()
    );
  }
}
