/**
 * Runs the code of the program in order, outside of the node's own calls. All promises that follow
 * from one callback run before the next, so that `await once(peer, 'message')` misses nothing.
 */
import type { Environment } from './environment.js';

/** After this time, the event loop gets a turn, so that the peer can answer its neighbors. */
const sliceMs = 5;

/** @returns the function that adds a callback. */
export function createInbox(environment: Environment): (callback: () => void) => void {
  const added: (() => void)[] = [];
  /** The next callback is the last item, since `shift` would copy a long array. */
  let due: (() => void)[] = [];
  let [isActive, sliceEndMs] = [false, 0];
  const startSlice = () => {
    sliceEndMs = environment.monotonicMs() + sliceMs;
    runNext();
  };
  const runNext = () => {
    if (due.length === 0) due = added.splice(0).reverse();
    isActive = due.length > 0;
    try {
      due.pop()?.();
    } catch (error) {
      sliceEndMs = 0;
      environment.defer(() => {
        throw error;
      });
    }
    if (!isActive) return;
    if (environment.monotonicMs() >= sliceEndMs) environment.defer(startSlice);
    // A tick that a microtask has scheduled runs when no microtask is left.
    else void Promise.resolve(runNext).then(process.nextTick);
  };
  return (callback) => {
    added.push(callback);
    if (!isActive) environment.defer(startSlice);
    isActive = true;
  };
}
