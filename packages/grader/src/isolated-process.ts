/**
 * The process that runs one task inside its namespaces (program/sandbox/namespace.ts). It exits
 * as soon as the lab disconnects or dies, which ends all of its programs.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { failure, type Result } from '@hearsay/common/result';
import { folderVariable } from '@hearsay/runtime/control/socket-files';
import { SetupError } from './program/adapters/placeholders.js';
import { ProcessSupervisor } from './program/sandbox/process-supervisor.js';
import {
  type LabMessage,
  resultOf,
  type Settled,
  settle,
  type TaskMessage,
} from './program/sandbox/task-messages.js';

/** Only the task that runs is loaded, so that this process starts quickly. */
const tasks = {
  runScenario: async () => (await import('./run/run-scenario.js')).runScenario,
  findStart: async () => (await import('./adapt/find-start.js')).findStart,
  watchProgram: async () => (await import('./adapt/watch.js')).watchProgram,
};

const usageIntervalMs = 500;

const interruption = new AbortController();
const replies = new Map<number, (settled: Settled) => void>();
const send = (message: TaskMessage): void => void process.send?.(message, () => {});

/** A function that the lab carries out. */
function remote<Value>(name: string) {
  return async (...values: unknown[]): Promise<Value> => {
    const id = replies.size;
    const reply = new Promise<Settled>((resolve) => replies.set(id, resolve));
    send({ kind: 'call', id, name, values });
    return resultOf(await reply) as Value;
  };
}

/** A message does not keep the class of an error. */
async function folderFor(...values: unknown[]): Promise<Result<string, SetupError>> {
  const built = await remote<Result<string, Error>>('folderFor')(...values);
  return built.ok ? built : failure(new SetupError(built.error.message));
}

/** The proxy and the judge need a processor too, and are active for longer if they wait for it. */
function reportUsage(supervisor: ProcessSupervisor): void {
  let before = performance.eventLoopUtilization();
  setInterval(() => {
    const { nodes, processors } = supervisor.usage;
    const { utilization } = performance.eventLoopUtilization(before);
    before = performance.eventLoopUtilization();
    send({ kind: 'usage', usage: { nodes, processors: processors + utilization } });
  }, usageIntervalMs);
}

async function run({ task, data, calls }: Extract<LabMessage, { kind: 'start' }>): Promise<void> {
  const supervisor = new ProcessSupervisor(remote('runOutside'));
  reportUsage(supervisor);
  const options = {
    ...data,
    ...Object.fromEntries(calls.map((name) => [name, remote(name)])),
    ...(calls.includes('folderFor') && { builds: { folderFor } }),
    supervisor,
    signal: interruption.signal,
  };
  const settled = await settle(async () => (await tasks[task]())(options as never));
  await supervisor.close();
  send({ kind: 'done', settled });
}

// Hearsay's peers name their control sockets after their ports, which other namespaces use too.
const controlFolder = mkdtempSync(join(tmpdir(), 'hearsay-lab-'));
process.env[folderVariable] = controlFolder;
process.on('exit', () => rmSync(controlFolder, { recursive: true, force: true }));
process.on('disconnect', () => process.exit());
process.on('message', (message: LabMessage) => {
  if (message.kind === 'start') void run(message);
  else if (message.kind === 'abort') interruption.abort();
  else replies.get(message.id)?.(message.settled);
});
