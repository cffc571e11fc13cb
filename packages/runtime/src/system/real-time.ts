/**
 * The machine's clocks and timers. The library uses no others, which test/tidy.test.ts checks.
 *
 * The tests of a program often fake the global timers, and jsdom has timers of its own. Sockets and
 * other nodes still run in real time, so a node whose timers stood still would stop working.
 *
 * This module keeps the functions that it finds when it is loaded. If they are fake already, it
 * uses slower substitutes that fake timers do not reach.
 */
import { performance } from 'node:perf_hooks';
import nodeTimers from 'node:timers';
import { scheduler } from 'node:timers/promises';
import { runInNewContext } from 'node:vm';

export interface Timer {
  /** Call this at once, because a substitute starts its delay again. */
  unref(): this;
  refresh(): this;
}

export type Immediate = object;

interface Timers {
  setTimeout(callback: () => void, ms: number): Timer;
  setInterval(callback: () => void, ms: number): Timer;
  setImmediate(callback: () => void): Immediate;
  clearTimeout(timer: Timer | undefined): void;
  clearInterval(timer: Timer | undefined): void;
  clearImmediate(immediate: Immediate | undefined): void;
}

/** Fakes have another name, or a property that leads to their clock. */
function isOriginal(found: unknown, name: string): boolean {
  return typeof found === 'function' && found.name === name && !('clock' in found);
}

/** A fake hides the method of an object's class, but leaves it there. Bun has no such classes. */
function methodOf<T extends object, Name extends keyof T>(owner: T, name: Name): T[Name] {
  return (Object.getPrototypeOf(owner)[name] ?? owner[name]).bind(owner);
}

class SubstituteTimer implements Timer {
  private waiting: AbortController | undefined;
  private isRef = true;

  constructor(
    private readonly callback: () => void,
    private readonly ms: number,
    private readonly repeats: boolean,
  ) {
    this.refresh();
  }

  unref(): this {
    this.isRef = false;
    return this.refresh();
  }

  refresh(): this {
    this.cancel();
    this.waiting = new AbortController();
    const options = { signal: this.waiting.signal, ref: this.isRef };
    const fire = () => {
      if (options.signal.aborted) return;
      if (this.repeats) this.refresh();
      this.callback();
    };
    methodOf(scheduler, 'wait')(this.ms, options).then(fire, () => {});
    return this;
  }

  cancel(): void {
    this.waiting?.abort();
  }
}

const substitutes: Timers = {
  setTimeout: (callback, ms) => new SubstituteTimer(callback, ms, false),
  setInterval: (callback, ms) => new SubstituteTimer(callback, ms, true),
  setImmediate(callback) {
    let isDue = true;
    void methodOf(scheduler, 'yield')().then(() => isDue && callback());
    return { cancel: () => (isDue = false) };
  },
  clearTimeout: cancel,
  clearInterval: cancel,
  clearImmediate: cancel,
};

function cancel(timer: object | undefined): void {
  (timer as Pick<SubstituteTimer, 'cancel'> | undefined)?.cancel();
}

const names = Object.keys(substitutes) as (keyof Timers)[];
const { setTimeout, setInterval, setImmediate, clearTimeout, clearInterval, clearImmediate } =
  names.every((name) => isOriginal(nodeTimers[name], name)) ? (nodeTimers as Timers) : substitutes;

const RealDate: DateConstructor = /^function Date\(\) \{\s*\[native code\]/.test(
  Function.prototype.toString.call(Date),
)
  ? Date
  : runInNewContext('Date');

export const realTime = {
  setTimeout,
  setInterval,
  setImmediate,
  clearTimeout,
  clearInterval,
  clearImmediate,
  nextTick: (isOriginal(process.nextTick, 'nextTick') ? process.nextTick : setImmediate) as (
    callback: () => void,
  ) => void,
  monotonicMs: methodOf(performance, 'now'),
  /** Fake timers replace all of `Date`. Replacing only `Date.now` simulates a wrong clock. */
  wallMs: () => RealDate.now(),

  /** @param options with `ref: false`, the wait does not keep the process running. */
  sleep(ms: number, { ref = true } = {}): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, ms);
      if (!ref) timer.unref();
    });
  },

  /** Unlike `AbortSignal.timeout`, this leaves no timer behind for the leak checks of tests. */
  async withTimeout<T>(ms: number, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const controller = new AbortController();
    const timer = setTimeout(() => controller.abort(), ms).unref();
    try {
      return await work(controller.signal);
    } finally {
      clearTimeout(timer);
    }
  },
};
