/**
 * Keeps a submission in its folder. Its builds and runs can write only to their own copy and to
 * private temporary folders, and see nothing of staff or of classmates. The grader takes the first
 * method that works: a mount namespace, another user, or a warning beside the marks.
 */
import { spawnSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { resolve } from 'node:path';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { system } from '@hearsay/runtime/system/system';
import {
  appArmorRemedy,
  hidesProcesses,
  namespaceChoices,
  probeTimeoutMs,
} from '../sandbox/namespace.js';
import { ProcessSupervisor } from '../sandbox/process-supervisor.js';
import { removeFolder } from '../submission/submission-files.js';
import { Launcher, type Method } from './launcher.js';
import { otherUserFlags, takeTurn } from './other-user.js';
import { createPlan, type Plan, type RunFolders } from './plan.js';
import type { SharedDownloads } from './shared-downloads.js';

export interface ConfinedRun extends RunFolders {
  readonly signal: AbortSignal;
  readonly downloads?: SharedDownloads | undefined;
}

/** A warning begins like this if the machine could not keep the programs in their folder. */
export const unconfinedPrefix = 'submissions were not confined, and could';

type Task<Value> = (supervisor: ProcessSupervisor) => Promise<Value>;

/** Confines all that a task starts with the given supervisor. Calls must not be nested. */
export async function confined<Value>(run: ConfinedRun, task: Task<Value>): Promise<Value> {
  const { submission, results, signal, downloads } = run;
  const runWith = async (method: Method, warnings: readonly string[] = []): Promise<Value> => {
    await using supervisor = new ProcessSupervisor(new Launcher(method, warnings));
    return await task(supervisor);
  };
  // Hearsay's own nodes need no confinement, because the grader runs the same code.
  if (resolve(submission) === resolve(projectFolder)) return runWith({ kind: 'none' });
  const runUnconfined = () => runWith({ kind: 'none' }, [unconfinedWarning()]);
  if (!system.hasNamespaces) return runUnconfined();
  for (const folder of results) mkdirSync(folder, { recursive: true });
  const plan = createPlan(run);
  try {
    await downloads?.fill(plan.home, submission, signal);
    const method = namespaceChoices()
      .map((flags) => ({ kind: 'namespace', plan, flags }) as const)
      .find((one) => works(one, plan));
    if (method !== undefined) {
      const isSeparate = method.flags.user.length > 0 || hidesProcesses();
      return await (isSeparate ? runWith(method) : afterOthers(() => runWith(method)));
    }
    const turn = canChangeUser() && (await takeTurn(plan, signal));
    if (!turn) return await runUnconfined();
    const warnings = exposureWarnings(turn.exposed);
    return await runWith({ kind: 'other-user', plan }, warnings).finally(turn.end);
  } finally {
    await downloads?.collect(plan.home).catch(() => {}); // Later builds only download more.
    await removeFolder(plan.scratch);
  }
}

let lastRun: Promise<unknown> = Promise.resolve();

/** With neither a user nor a PID namespace, running submissions would reach each other in /proc. */
function afterOthers<Value>(run: () => Promise<Value>): Promise<Value> {
  const result = lastRun.then(run, run);
  lastRun = result;
  return result;
}

function works(method: Method, { temporary }: Plan): boolean {
  // Some versions of `mount` and `setpriv` fail silently. 402 stands for the kept capabilities.
  const check = 'test -w . && test ! -w / && grep -q "^CapEff:.0*402$" /proc/self/status';
  const trial = { command: ['/bin/sh', '-c', check], environment: {}, isBuild: true };
  const launch = new Launcher(method, []).confine(trial, { folder: temporary });
  const [file = '', ...words] = launch.command;
  return spawnSync(file, words, { env: launch.environment, timeout: probeTimeoutMs }).status === 0;
}

function canChangeUser(): boolean {
  return spawnSync('setpriv', [...otherUserFlags, '/bin/sh', '-c', ':']).status === 0;
}

function exposureWarnings(paths: readonly string[]): string[] {
  const remedy = 'move the class and your files into a folder of their own on a writable disk';
  return paths.length === 0 ? [] : [`${unconfinedPrefix} read ${paths.join(', ')}: ${remedy}`];
}

function unconfinedWarning(): string {
  const risk = `${unconfinedPrefix} read and change your files, including the marks`;
  if (!system.hasNamespaces) return `${risk}: to prevent that, ${system.linuxAdvice}`;
  if (process.env.HEARSAY_NO_NAMESPACES) return `${risk}: unset HEARSAY_NO_NAMESPACES`;
  const remedy = appArmorRemedy() ?? 'allow them and install util-linux, or grade as root';
  return `${risk}, because namespaces do not work here: ${remedy}`;
}
