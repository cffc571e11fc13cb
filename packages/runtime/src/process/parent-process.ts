/**
 * Notices the end of the parent process.
 *
 * `npx seed` runs npx, a shell and the node. A signal to npx ends npx and the shell, but the node
 * would keep its port. So a node started by npm ends when its parent does. An exception is `nohup
 * npx seed &`: closing the terminal ends npx, but the node must continue. It is recognized by the
 * missing terminal.
 */
import { isatty } from 'node:tty';
import { isParent } from '../system/processes.js';
import { readProcess } from './process-entry.js';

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
  return new RegExp(`^['"]?${RegExp.escape(program)}['"]?( [^&|;]*)?$`).test(script);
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
    if (isParent(parent)) return;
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
