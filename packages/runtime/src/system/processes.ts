/** Finds, starts, signals and inspects processes in the way of each system. */
import { execFile, spawnSync } from 'node:child_process';
import { closeSync, openSync, readdirSync, statSync } from 'node:fs';
import { constants, uptime } from 'node:os';
import { join } from 'node:path';
import { attempt } from '@hearsay/common/result';
import { isHeld, isSameFile } from './files.js';
import { realTime } from './real-time.js';
import { isWindows, system } from './system.js';

/** False for our own ID, which another process may have had in an earlier container. */
export function isAlive(pid: number): boolean {
  if (!(pid > 0) || pid === process.pid) return false;
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}

/** Unix gives an orphan another parent, but Windows keeps the ID of the one that has ended. */
export function isParent(pid: number | undefined): boolean {
  return process.ppid === pid && (!isWindows || isAlive(pid));
}

/** With this flag of libuv (`UV_FS_O_EXLOCK`), Windows refuses to open a file that is open. */
const exclusiveFlag = 0x1000_0000;

/** Whether another process has the file open. Its ID alone proves nothing, since IDs are reused. */
export function hasFileOpen(pid: number, path: string): boolean {
  if (!isAlive(pid)) return false;
  const stats = statSync(path);
  if (isWindows) {
    try {
      closeSync(openSync(path, exclusiveFlag));
      return false;
    } catch (error) {
      return isHeld(error);
    }
  }
  // macOS does not tell, but no writer has survived a restart of the machine.
  if (!system.hasProc) return stats.mtimeMs > realTime.wallMs() - 1_000 * uptime();
  const folder = `/proc/${pid}/fd`;
  const isThatFile = (name: string) =>
    isSameFile(statSync(`${folder}/${name}`, { throwIfNoEntry: false }), stats);
  return attempt(() => readdirSync(folder).some(isThatFile)) ?? true;
}

/**
 * Ends this process by a signal with its default action. `process.exit` could wait forever for
 * files that are being opened. Windows cannot send these signals, so there the exit code is the one
 * that a Unix shell would report. The same goes for the first process of a container, because Linux
 * drops a signal for which it has no handler.
 */
export function endBySignal(signal: 'SIGHUP' | 'SIGINT'): void {
  if (isWindows || process.pid === 1) process.exit(128 + constants.signals[signal]);
  process.removeAllListeners(signal);
  process.kill(process.pid, signal);
}

/**
 * The options of `spawn` for a process that {@link signalGroup} can reach. On Windows, it also ends
 * with this process. If it were detached there, each of its children would open a window.
 */
export const groupOptions = { detached: !isWindows, windowsHide: true } as const;

/** The full path, since Windows would prefer a program of that name in the current folder. */
export function windowsTool(name: string): string {
  return join(process.env.SystemRoot ?? 'C:\\Windows', 'System32', `${name}.exe`);
}

/**
 * Signals a process and its descendants; signal 0 only looks for them. Windows kills them whatever
 * the signal is, and finds them only while the first process runs.
 *
 * @param isExiting whether this process exits next, and so cannot wait for anything.
 * @returns whether the group has a process.
 */
export function signalGroup(leader: number, signal: NodeJS.Signals | 0, isExiting = false) {
  if (!isWindows) return attempt(() => process.kill(-leader, signal)) ?? false;
  if (!isAlive(leader)) return false;
  if (signal === 0) return true;
  const command = [
    windowsTool('taskkill'),
    ['/pid', `${leader}`, '/t', '/f'],
    groupOptions,
  ] as const;
  if (isExiting) spawnSync(...command);
  // A policy of the machine may forbid taskkill.
  else execFile(...command, (error) => error && attempt(() => process.kill(leader)));
  return true;
}

interface Exit {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
}

/** How a process ended after {@link signalGroup}. Windows reports a kill as exit code 1. */
export function exitAfter(sent: NodeJS.Signals | undefined, exit: Exit): Exit {
  return isWindows && sent !== undefined ? { code: null, signal: sent } : exit;
}

/** The variables of this process. Windows ignores the case of their names, and writes `Path`. */
export function ownVariables(): [name: string, value: string][] {
  const all = Object.entries(process.env);
  return all.map(([name, value = '']) => [isWindows ? name.toUpperCase() : name, value]);
}
