/** A worker thread that runs simulations. */
import { parentPort } from 'node:worker_threads';
import { MetricsCollector } from '../metrics-collector.js';
import { breachLines } from '../properties/properties.js';
import { progressOf, runOutcomeOf } from '../run-outcome.js';
import { SimulationRun } from '../simulation-run.js';
import { RunLogFolder } from './run-log-folder.js';
import { usedBytes } from './used-memory.js';
import type { SimulationTask, WorkerMessage } from './worker-pool.js';

/** Milliseconds between two progress messages. */
const progressMs = 200;
/** Virtual milliseconds between two looks at the real clock. */
const stepMs = 100;

function send(message: WorkerMessage): void {
  parentPort?.postMessage(message);
}

function run({ plan, traceDir, collectsMetrics, measuresMemory }: SimulationTask): void {
  const baselineBytes = measuresMemory ? usedBytes().all : 0;
  const startMs = performance.now();
  const folder = traceDir === undefined ? undefined : new RunLogFolder(traceDir);
  const collector = collectsMetrics ? new MetricsCollector() : undefined;
  const simulation = new SimulationRun(plan, folder ?? collector);
  // Stops just before the faults end.
  const untilMs = collectsMetrics ? plan.forMs - 1 : Number.POSITIVE_INFINITY;
  let reportedMs = startMs;
  while (!simulation.isOver && simulation.nowMs < untilMs) {
    simulation.advance(Math.min(stepMs, untilMs - simulation.nowMs));
    if (performance.now() - reportedMs < progressMs) continue;
    reportedMs = performance.now();
    send({ kind: 'progress', progress: progressOf(simulation) });
    // The thread may be ended at any time; its log files then show why the run took so long.
    folder?.flush();
  }
  const tookMs = performance.now() - startMs;
  const outcome = runOutcomeOf(simulation);
  for (const breach of outcome.breaches) {
    for (const line of breachLines(breach)) folder?.announced(line, breach.atMs);
  }
  folder?.flush();
  const metrics = collector?.metricsOf(simulation);
  const heldBytes = measuresMemory ? usedBytes().all - baselineBytes : 0;
  send({ kind: 'done', outcome, cost: { tookMs, heldBytes }, metrics });
}

parentPort?.on('message', run);
