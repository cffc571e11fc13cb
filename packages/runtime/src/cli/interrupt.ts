/**
 * Detects every way to ask this process to end: Ctrl-C, SIGTERM, a closed terminal, a closed output
 * pipe (`npm start | head`), or the death of the npm process that started it. Other keyboard input
 * is discarded, so that it does not delay Ctrl-C.
 */

import { hasTerminal, onParentExit } from '../process/parent-process.js';
import { endBySignal } from '../system/processes.js';
import { discardInput } from './terminal.js';

/**
 * Milliseconds in which a second signal counts as the same request: npm receives the terminal's
 * Ctrl-C too, and passes it on.
 */
const repeatedSignalMs = 500;
/** Milliseconds that a command has for shutting down; a network of hundreds needs ten seconds. */
const shutdownTimeoutMs = 30_000;
/** Number of requests that ends the process at once. */
const forcedExitAfter = 3;

/** Exits at once. The process keeper ends all programs that are left. */
export function endNow(): void {
  endBySignal('SIGINT');
}

/**
 * Calls `listener` at each request, with `again` from the second on. Returns a function that stops
 * this.
 *
 * @param isReadingInput whether other code reads the keyboard.
 */
export function onInterrupt(
  callback: (isRepeated: boolean) => void,
  isReadingInput = false,
): () => void {
  let requestedMs: number | undefined;
  let requests = 0;
  const listener = (): void => {
    const nowMs = performance.now();
    if (requestedMs !== undefined && nowMs - requestedMs < repeatedSignalMs) return;
    requests += 1;
    if (requests >= forcedExitAfter) endNow();
    // One request is enough to end the process, even if the command hangs.
    if (requests === 1) setTimeout(endNow, shutdownTimeoutMs).unref();
    requestedMs = nowMs;
    callback(requests > 1);
  };
  const listenOnce = (): void => {
    // Each later write fails as well, but counts as the same request.
    if (requestedMs === undefined) listener();
  };
  process.on('SIGINT', listener);
  process.on('SIGTERM', listener);
  const onHangUp = (): void => {
    process.once('exit', () => endBySignal('SIGHUP'));
    listener();
  };
  // Without a terminal (nohup) the process keeps running.
  if (hasTerminal) process.on('SIGHUP', onHangUp);
  process.stdout.on('error', listenOnce);
  process.stderr.on('error', listenOnce);
  const stopDiscarding = isReadingInput ? () => {} : discardInput();
  // A program that was started without npm may outlive its parent (`nohup`, `&`).
  const isFromNpm = process.env.npm_lifecycle_event !== undefined;
  const stopWatching = isFromNpm ? onParentExit(listenOnce) : () => {};
  return () => {
    stopWatching();
    stopDiscarding();
    process.off('SIGINT', listener);
    process.off('SIGTERM', listener);
    process.off('SIGHUP', onHangUp);
  };
}
