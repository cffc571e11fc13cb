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
import { runOneShotCommand } from './one-shot-command.js';
import type { ProcessSupervisor, SandboxCommand, Usage } from './process-supervisor.js';
import { connectTo } from './remote-calls.js';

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
export const probeTimeoutMs = 10_000;
const restriction = 'apparmor_restrict_unprivileged_userns';

/** The flags of `unshare` for a user namespace and for a PID namespace. Either may be empty. */
export type NamespaceFlags = Readonly<Record<'user' | 'pid', readonly string[]>>;

/** The flags that may work on this machine, the best first. */
export function namespaceChoices(): NamespaceFlags[] {
  if (!system.hasNamespaces || process.env.HEARSAY_NO_NAMESPACES) return [];
  const asUser = ['--user', '--map-root-user'];
  // In a user namespace, root loses its access to the files of other users.
  const users = process.getuid?.() === 0 ? [[], asUser] : [asUser];
  // Some containers allow namespaces, but no new /proc.
  const pids = [['--pid', '--fork', '--mount-proc'], []];
  return users.flatMap((user) => pids.map((pid) => ({ user, pid })));
}

/** The flags of `unshare` that work, by PATH; undefined if there are none. */
const knownFlags = new Map<string | undefined, string[] | undefined>();

function workingFlags(): string[] | undefined {
  const { PATH } = process.env;
  const choices = namespaceChoices().map(({ user, pid }) => [...user, '--net', ...pid]);
  if (choices.length === 0) return undefined;
  const works = (flags: string[]): boolean =>
    spawnSync('unshare', wordsFor(flags, 'true'), { timeout: probeTimeoutMs }).status === 0;
  if (!knownFlags.has(PATH)) knownFlags.set(PATH, choices.find(works));
  return knownFlags.get(PATH);
}

/** Whether `isolated` keeps the programs of a task from seeing other processes. */
export function hidesProcesses(): boolean {
  return workingFlags()?.includes('--pid') ?? false;
}

/** The remedy if AppArmor keeps users from using namespaces, as on Ubuntu 24.04. */
export function appArmorRemedy(): string | undefined {
  if (!isRestrictedByAppArmor()) return undefined;
  return `to allow them until the next boot, type \`sudo sysctl -w kernel.${restriction}=0\``;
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
  // A user namespace has no second user.
  const isAnotherUser = options.supervisor.confinement?.method.kind === 'other-user';
  if (flags === undefined || (isAnotherUser && flags.includes('--user'))) return task(options);
  return runInChild(flags, name, options);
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
    throw new Error(`the grader's process in the namespace ended early (${how}`);
  });
  const abort = (): void => {
    void call('abort');
    ended.abort();
  };
  signal.addEventListener('abort', abort);
  if (signal.aborted) abort();
  try {
    const { confinement } = supervisor;
    const confined = confinement && { method: confinement.method, warnings: confinement.warnings };
    const names = Object.keys(callbacks);
    const result = call<Value>('run', task, data, names, builds !== undefined, confined);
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
