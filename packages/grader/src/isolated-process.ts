/**
 * The process that runs one task inside its namespaces (program/sandbox/namespace.ts). It exits
 * as soon as the lab tells it to or dies, which ends all of its programs.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { failure, type Result } from '@hearsay/common/result';
import { folderVariable } from '@hearsay/runtime/control/socket-files';
import { Launcher } from './program/confinement/launcher.js';
import type { TaskName } from './program/sandbox/namespace.js';
import { ProcessSupervisor } from './program/sandbox/process-supervisor.js';
import { connectTo } from './program/sandbox/remote-calls.js';
import { SetupError } from './program/setup-error.js';

type Tasks = Record<TaskName, () => Promise<(options: never) => Promise<unknown>>>;
type CallLab = ReturnType<typeof connectTo>;

const usageIntervalMs = 500;

/** A message does not keep the class of an error. */
async function folderFor(
  callLab: CallLab,
  ...values: unknown[]
): Promise<Result<string, SetupError>> {
  const built = await callLab<Result<string, Error>>('folderFor', ...values);
  return built.ok ? built : failure(new SetupError(built.error.message));
}

/** The proxy and the judge need a processor too, and are active for longer if they wait for it. */
function reportUsage(callLab: CallLab, supervisor: ProcessSupervisor): void {
  let before = performance.eventLoopUtilization();
  setInterval(() => {
    const { nodes, processors } = supervisor.usage;
    const { utilization } = performance.eventLoopUtilization(before);
    before = performance.eventLoopUtilization();
    void callLab('reportUsage', { nodes, processors: processors + utilization });
  }, usageIntervalMs);
}

/** Waits until the lab names one of these tasks, and runs it. */
export function serveTasks(tasks: Tasks): void {
  const interruption = new AbortController();
  const callLab = connectTo(process, {
    run,
    abort: () => interruption.abort(),
    exit: () => process.exit(),
  });

  /** @param callbacks names the options that are functions, which the lab carries out. */
  async function run(
    task: TaskName,
    data: object,
    callbacks: string[],
    hasBuilds: boolean,
    confined?: Pick<Launcher, 'method' | 'warnings'>,
  ) {
    const launcher = confined && new Launcher(confined.method, confined.warnings, true);
    const supervisor = new ProcessSupervisor(launcher, (command) => callLab('runOutside', command));
    reportUsage(callLab, supervisor);
    const builds = {
      folderFor: (...values: unknown[]) =>
        supervisor.disk.whileBuilding(folderFor(callLab, ...values)),
    };
    const options = {
      ...data,
      ...Object.fromEntries(callbacks.map((name) => [name, callLab.bind(undefined, name)])),
      ...(hasBuilds && { builds }),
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
}
