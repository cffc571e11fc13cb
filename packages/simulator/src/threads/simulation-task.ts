/** The messages between the worker pool and its threads. */

import type { RunMetrics } from '../metrics-collector.js';
import type { Plan } from '../plans/plan.js';
import type { RunOutcome } from '../run-outcome.js';

export interface SimulationTask {
  readonly plan: Plan;
  /** The folder for log files; without it nothing is written. */
  readonly traceDir?: string | undefined;
  /** For studies: collects metrics, and stops when the faults would end. */
  readonly collectsMetrics?: boolean;
}

export interface RunProgress {
  readonly virtualMs: number;
  readonly phase: string;
  readonly livingPeers: number;
  readonly messages: number;
  readonly deliveries: number;
}

export interface RunCost {
  readonly tookMs: number;
  /** Memory of the network at the end. */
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
