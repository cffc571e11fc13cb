/**
 * The process that runs one task inside its namespaces (program/sandbox/namespace.ts). It exits
 * as soon as the lab tells it to or dies, which ends all of its programs.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { failure, type Result } from '@hearsay/common/result';
import { folderVariable } from '@hearsay/runtime/control/socket-files';
import { SetupError } from './program/adapters/placeholders.js';
import type { TaskName } from './program/sandbox/namespace.js';
import { ProcessSupervisor } from './program/sandbox/process-supervisor.js';
import { connectTo } from './program/sandbox/remote-calls.js';

/** Only the task that runs is loaded, so that this process starts quickly. */
const tasks = {
  runScenario: async () => (await import('./run/run-scenario.js')).runScenario,
  runStages: async () => (await import('./course/run-stages.js')).runStages,
  findStart: async () => (await import('./adapt/find-start.js')).findStart,
  watchProgram: async () => (await import('./adapt/watch.js')).watchProgram,
};

const usageIntervalMs = 500;

const interruption = new AbortController();
const callLab = connectTo(process, {
  run,
  abort: () => interruption.abort(),
  exit: () => process.exit(),
});

/** A message does not keep the class of an error. */
async function folderFor(...values: unknown[]): Promise<Result<string, SetupError>> {
  const built = await callLab<Result<string, Error>>('folderFor', ...values);
  return built.ok ? built : failure(new SetupError(built.error.message));
}

/** The proxy and the judge need a processor too, and are active for longer if they wait for it. */
function reportUsage(supervisor: ProcessSupervisor): void {
  let before = performance.eventLoopUtilization();
  setInterval(() => {
    const { nodes, processors } = supervisor.usage;
    const { utilization } = performance.eventLoopUtilization(before);
    before = performance.eventLoopUtilization();
    void callLab('reportUsage', { nodes, processors: processors + utilization });
  }, usageIntervalMs);
}

/** @param callbacks names the options that are functions, which the lab carries out. */
async function run(task: TaskName, data: object, callbacks: string[], hasBuilds: boolean) {
  const supervisor = new ProcessSupervisor((command) => callLab('runOutside', command));
  reportUsage(supervisor);
  const options = {
    ...data,
    ...Object.fromEntries(callbacks.map((name) => [name, callLab.bind(undefined, name)])),
    ...(hasBuilds && { builds: { folderFor } }),
    supervisor,
    signal: interruption.signal,
  };
  return (await tasks[task]())(options as never).finally(() => supervisor.close());
}

// Hearsay's peers name their control sockets after their ports, which other namespaces use too.
const controlFolder = mkdtempSync(join(tmpdir(), 'hearsay-lab-'));
process.env[folderVariable] = controlFolder;
process.on('exit', () => rmSync(controlFolder, { recursive: true, force: true }));
process.on('disconnect', () => process.exit());
