/**
 * Timers and promises inherit the `AsyncLocalStorage` context of the code that creates them. A peer
 * does the work of many callers in one batch, so its callbacks must not inherit any caller's.
 */
import { AsyncResource } from 'node:async_hooks';

/** A peer may be created during a request, but the library is usually loaded before the first. */
const neutral = new AsyncResource('hearsay');

/** Calls a function that schedules work, so that the work has no caller's context. */
export function withoutContext(schedule: () => unknown): void {
  neutral.runInAsyncScope(schedule);
}
