/**
 * Timers and promises inherit the `AsyncLocalStorage` context of the code that creates them. A peer
 * does the work of many callers in one batch, so its callbacks must not inherit any caller's.
 */
import { AsyncResource } from 'node:async_hooks';

const neutral = new AsyncResource('hearsay');

// Even the library may be loaded during a request, and Node has no public way to leave all
// contexts. These are its names for the inherited stores, before and after version 24.
for (const key of Object.getOwnPropertySymbols(neutral)) {
  if (/^(kResourceStore|context_frame)$/.test(`${key.description}`))
    Reflect.set(neutral, key, undefined);
}

/** Calls a function that schedules work, so that the work has no caller's context. */
export function withoutContext<T>(schedule: (given: T) => unknown, given?: T): void {
  neutral.runInAsyncScope(schedule, undefined, given as T);
}

/** Calls code of the program, so that a context which it enters does not outlast the call. */
export function inOwnContext<T>(call: () => T): T {
  return new AsyncResource('hearsay').runInAsyncScope(call);
}
