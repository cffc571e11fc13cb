/**
 * Information about other processes: the owner of a file, and the parent. Most of it is only
 * available on Linux.
 *
 * `npx seed` runs npx, a shell and the node. A signal to npx ends npx and the shell, but the node
 * would keep its port. So a node started by npm ends when its parent does. An exception is `nohup
 * npx seed &`: closing the terminal ends npx, but the node must continue. It is recognized by the
 * missing terminal.
 */
import { readdirSync, statSync } from 'node:fs';
import { isatty } from 'node:tty';
import { readProcess } from './process-entry.js';

/** False for our own ID, which another process may have had in an earlier container. */
export function isAlive(pid: number): boolean {
  if (!(pid > 0) || pid === process.pid) return false;
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}

/**
 * Whether another process has the file open. Except on Linux this is assumed if the process exists,
 * although its ID may have been reused.
 */
export function hasFileOpen(pid: number, path: string): boolean {
  if (!isAlive(pid)) return false;
  const { dev, ino } = statSync(path);
  const folder = `/proc/${pid}/fd`;
  try {
    return readdirSync(folder).some((name) => {
      const file = statSync(`${folder}/${name}`, { throwIfNoEntry: false });
      return file?.dev === dev && file.ino === ino;
    });
  } catch {
    return true;
  }
}

/**
 * Whether any standard stream is a terminal. Checked at the start, since a closed terminal is not
 * recognized later.
 */
export const hasTerminal = [0, 1, 2].some((file) => isatty(file));

/** Each check wakes an idle node. */
const checkMs = 500;
/** A SIGHUP that ended the parent has arrived after this time. */
const hangUpMs = 250;

/** Whether npm or npx runs only this program. */
export function isStartedByNpm(program: string): boolean {
  const script = process.env.npm_lifecycle_script ?? '';
  return new RegExp(`^['"]?${program}['"]?( [^&|;]*)?$`).test(script);
}

/**
 * Whether the parent ended before this process could check it: then the new parent belongs to
 * another session. A session leader (setsid) always differs from its parent, which proves nothing.
 */
function isOrphaned(): boolean {
  const session = readProcess(process.pid)?.session;
  return session !== process.pid && session !== readProcess(process.ppid)?.session;
}

/** Calls back once when the parent process has ended. Returns a function that stops this. */
export function onParentExit(callback: () => void): () => void {
  const parent = isOrphaned() ? undefined : process.ppid;
  let checking = setInterval(() => {
    if (process.ppid === parent) return;
    clearInterval(checking);
    checking = setTimeout(() => {
      stop();
      callback();
    }, hangUpMs).unref();
  }, checkMs).unref();
  const stop = (): void => {
    clearInterval(checking);
    process.off('SIGHUP', stop);
  };
  if (!hasTerminal) process.on('SIGHUP', stop);
  return stop;
}

/**
 * Ends this process by a signal with its default action. With a closed terminal, `process.exit`
 * aborts on Node 20 and can wait forever for files that are being opened.
 */
export function endBySignal(signal: 'SIGHUP' | 'SIGINT'): void {
  process.removeAllListeners(signal);
  process.kill(process.pid, signal);
}
