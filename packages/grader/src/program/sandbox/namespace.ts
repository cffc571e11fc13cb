/**
 * Runs a task in Linux namespaces of its own, where the machine allows that. Its programs then
 * reach no outside network, may use any address and port, and cannot signal other processes. The
 * proxy has to be in the same network, so the whole task runs in a child process. Builds stay
 * outside: they download modules, and all scenarios of a suite share them.
 */
import { spawn, spawnSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { system } from '@hearsay/runtime/system/system';
import { brakeLibrary } from './brake.js';
import type { ProcessSupervisor, SandboxCommand, Usage } from './process-supervisor.js';
import { connectTo } from './remote-calls.js';
import { runOneShotCommand } from './sandboxed-program.js';

/** The functions that run a submission's programs. lab/src/isolated-process.ts loads them. */
export type TaskName = 'runScenario' | 'runStages' | 'findStart' | 'watchProgram';

/** The other options of a task are plain data or callbacks, and its result is plain data. */
interface TaskOptions {
  readonly supervisor: ProcessSupervisor;
  readonly signal: AbortSignal;
  readonly builds?: { folderFor(...values: never[]): unknown } | undefined;
}

const script = join(projectFolder, 'packages/lab/bin/namespace.sh');
const isolatedEntry = join(projectFolder, 'dist/tools/isolated-process.js');
const probeTimeoutMs = 10_000;
const restriction = 'apparmor_restrict_unprivileged_userns';

/** The flags of `unshare` that work, by PATH; undefined if there are none. */
const knownFlags = new Map<string | undefined, string[] | undefined>();

function workingFlags(): string[] | undefined {
  const { PATH, HEARSAY_NO_NAMESPACES } = process.env;
  if (!system.hasNamespaces || HEARSAY_NO_NAMESPACES) return undefined;
  // In a user namespace, root would lose its access to the files of other users.
  const network = process.getuid?.() === 0 ? ['--net'] : ['--user', '--map-root-user', '--net'];
  // Some containers allow a network namespace, but no new /proc.
  const choices = [[...network, '--pid', '--fork', '--mount-proc'], network];
  const works = (flags: string[]): boolean =>
    spawnSync('unshare', wordsFor(flags, 'true'), { timeout: probeTimeoutMs }).status === 0;
  if (!knownFlags.has(PATH)) knownFlags.set(PATH, choices.find(works));
  return knownFlags.get(PATH);
}

/** Names the remedy if AppArmor keeps this user from using namespaces, as on Ubuntu 24.04. */
export function namespaceWarnings(): string[] {
  if (process.getuid?.() === 0 || process.env.HEARSAY_NO_NAMESPACES) return [];
  if (!isRestrictedByAppArmor() || workingFlags() !== undefined) return [];
  return [
    "the programs could reach this machine's network, because AppArmor restricts namespaces: " +
      `to allow them until the next boot, type \`sudo sysctl -w kernel.${restriction}=0\``,
  ];
}

function isRestrictedByAppArmor(): boolean {
  try {
    return readFileSync(`/proc/sys/kernel/${restriction}`, 'utf8').trim() === '1';
  } catch {
    return false; // Other kernels do not have this setting.
  }
}

function wordsFor(flags: readonly string[], ...command: string[]): string[] {
  return [...flags, '/bin/sh', script, String(randomInt(2 ** 30)), ...command];
}

/** Calls a task: by its name in namespaces if that is possible, and otherwise in this process. */
export async function isolated<Options extends TaskOptions, Value>(
  name: TaskName,
  task: (options: Options) => Promise<Value>,
  options: NoInfer<Options>,
): Promise<Value> {
  brakeLibrary(); // Compiling it during a run would delay the proxy.
  const flags = workingFlags();
  return flags === undefined ? task(options) : runInChild(flags, name, options);
}

/** Resolves when the child has exited. */
async function runInChild<Value>(
  flags: readonly string[],
  task: TaskName,
  { supervisor, signal, builds, ...others }: TaskOptions,
): Promise<Value> {
  const ended = new AbortController();
  const entries = Object.entries(others);
  const callbacks = Object.fromEntries(entries.filter(([, value]) => typeof value === 'function'));
  const data = Object.fromEntries(entries.filter(([name]) => !(name in callbacks)));
  // In a session of its own, the child does not get the terminal's Ctrl-C, but is told of it.
  const child = spawn('unshare', wordsFor(flags, process.execPath, isolatedEntry), {
    stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
    serialization: 'advanced',
    detached: true,
  });
  const exited = once(child, 'exit');
  if (child.pid === undefined) await exited; // Throws the error of the system.
  const printed = text(child.stderr as NodeJS.ReadableStream);
  const adopted = supervisor.adopt(child.pid as number);
  const call = connectTo(child, {
    ...callbacks,
    folderFor: builds?.folderFor.bind(builds),
    runOutside: (command: SandboxCommand) => runOneShotCommand(command, supervisor, ended.signal),
    reportUsage: (usage: Usage) => void Object.assign(adopted.usage, usage),
  });
  const endedEarly = exited.then(async ([code, signalName]) => {
    const how = `${signalName ?? `exit code ${code}`}) ${await printed}`.trim();
    throw new Error(`the lab's process in the namespace ended early (${how}`);
  });
  const abort = (): void => {
    void call('abort');
    ended.abort();
  };
  signal.addEventListener('abort', abort);
  if (signal.aborted) abort();
  try {
    const result = call<Value>('run', task, data, Object.keys(callbacks), builds !== undefined);
    return await Promise.race([result, endedEarly]);
  } finally {
    // `disconnect` would never take effect if a message of the child has arrived in part.
    void call('exit');
    await exited;
    signal.removeEventListener('abort', abort);
    ended.abort();
    adopted.release();
  }
}
