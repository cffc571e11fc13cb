/**
 * Threads that run one simulation each at a time. A separate thread keeps the terminal responsive,
 * and may use more memory than Node's default.
 */
import { constants, setPriority, totalmem } from 'node:os';
import { Worker } from 'node:worker_threads';
import { attempt } from '@hearsay/common/result';
import type { RunMetrics } from '../metrics-collector.js';
import type { Plan } from '../plans/plan.js';
import type { RunOutcome, RunProgress } from '../run-outcome.js';

export interface SimulationTask {
  readonly plan: Plan;
  /** The folder for log files; without it nothing is written. */
  readonly traceDir?: string | undefined;
  /** For studies: collects metrics, and stops when the faults would end. */
  readonly collectsMetrics?: boolean;
  /** Whether to measure `heldBytes`, which takes longer than a small run does. */
  readonly measuresMemory?: boolean;
}

export interface RunCost {
  readonly tookMs: number;
  /** Memory of the network at the end; 0 without `measuresMemory`. */
  readonly heldBytes: number;
}

export interface FinishedRun {
  readonly outcome: RunOutcome;
  readonly cost: RunCost;
  /** Only with `collectsMetrics`. */
  readonly metrics?: RunMetrics | undefined;
}

export type WorkerMessage =
  | { readonly kind: 'progress'; readonly progress: RunProgress }
  | ({ readonly kind: 'done' } & FinishedRun);

/** The share of the machine's memory that all threads together may use. */
const memoryShare = 0.85;
/** Megabytes for new objects; a larger space means fewer copies by the garbage collector. */
const youngMegabytes = 192;

/**
 * Milliseconds between two checks for stalled runs. After a pause of the whole process only one
 * check has been missed, so no run times out because of it.
 */
const checkMs = 1_000;

interface QueuedTask {
  readonly task: SimulationTask;
  /** Milliseconds without progress, as counted by the checks. */
  idleMs: number;
  readonly onProgress: ((progress: RunProgress) => void) | undefined;
  readonly resolve: (finished: FinishedRun) => void;
  readonly reject: (error: Error) => void;
}

export class WorkerPool {
  private readonly idleWorkers = new Set<Worker>();
  /** All threads with their current tasks. */
  private readonly jobs = new Map<Worker, QueuedTask | undefined>();
  private readonly waiting: QueuedTask[] = [];
  private watchdog: NodeJS.Timeout | undefined;

  /** @param timeoutMs maximum time without progress before a run is given up; none by default. */
  constructor(
    private readonly size: number,
    private readonly timeoutMs?: number,
  ) {}

  /**
   * Runs a plan as soon as a thread is free. Rejects if the thread fails, the run stalls, or the
   * pool is closed.
   */
  run(task: SimulationTask, onProgress?: (progress: RunProgress) => void): Promise<FinishedRun> {
    return new Promise((resolve, reject) => {
      this.waiting.push({ task, idleMs: 0, onProgress, resolve, reject });
      this.startNext();
    });
  }

  /** Ends all threads at once. */
  async close(): Promise<void> {
    clearInterval(this.watchdog);
    for (const { reject } of this.waiting.splice(0)) reject(new Error('the run was stopped'));
    await Promise.all([...this.jobs.keys()].map((worker) => worker.terminate()));
  }

  private startNext(): void {
    if (this.waiting.length === 0) return;
    const [idle] = this.idleWorkers;
    const worker = idle ?? (this.jobs.size < this.size ? this.startWorker() : undefined);
    if (worker === undefined) return;
    const job = this.waiting.shift() as QueuedTask;
    this.idleWorkers.delete(worker);
    this.jobs.set(worker, job);
    worker.postMessage(job.task);
    if (this.timeoutMs !== undefined)
      this.watchdog ??= setInterval(() => this.checkTimeouts(), checkMs);
  }

  private checkTimeouts(): void {
    for (const [worker, job] of this.jobs) {
      if (job === undefined) continue;
      job.idleMs += checkMs;
      if (job.idleMs < (this.timeoutMs ?? Number.POSITIVE_INFINITY)) continue;
      const seconds = (this.timeoutMs ?? 0) / 1_000;
      this.removeWorker(worker, new Error(`the run made no progress for ${seconds} s`));
      void worker.terminate();
    }
  }

  private startWorker(): Worker {
    lowerPriority();
    const megabytes = Math.floor((memoryShare * totalmem()) / this.size / 1_048_576);
    const worker = new Worker(new URL('./worker.js', import.meta.url), {
      resourceLimits: {
        maxOldGenerationSizeMb: Math.max(youngMegabytes, megabytes - youngMegabytes),
        maxYoungGenerationSizeMb: youngMegabytes,
      },
    });
    worker.on('message', (message: WorkerMessage) => this.handleMessage(worker, message));
    worker.on('error', (error: Error) => this.removeWorker(worker, error));
    worker.on('exit', () => this.removeWorker(worker, new Error('the thread ended')));
    return worker;
  }

  private handleMessage(worker: Worker, message: WorkerMessage): void {
    const job = this.jobs.get(worker);
    // A thread that was given up may still send messages.
    if (job === undefined) return;
    job.idleMs = 0;
    if (message.kind === 'progress') return job.onProgress?.(message.progress);
    this.jobs.set(worker, undefined);
    this.idleWorkers.add(worker);
    job.resolve(message);
    this.startNext();
  }

  private removeWorker(worker: Worker, error: Error): void {
    this.jobs.get(worker)?.reject(error);
    this.jobs.delete(worker);
    this.idleWorkers.delete(worker);
    this.startNext();
  }
}

/**
 * Gives way to other programs, since a simulation uses its processor completely. New threads
 * inherit the priority.
 */
function lowerPriority(): void {
  // If the system refuses, the simulation runs at normal priority.
  attempt(() => setPriority(constants.priority.PRIORITY_BELOW_NORMAL));
}
