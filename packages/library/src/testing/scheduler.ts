/**
 * Joins promises and virtual time. The simulator runs while some call waits for it. It stops after
 * each step that concerns the user's code, until all promises that follow from it have run. So that
 * code takes no virtual time, and a run depends on no real clock.
 */

import { realTime } from '@hearsay/runtime/system/real-time';
import type { Simulator } from '@hearsay/simulator/simulator';
import { withoutContext } from '../async-context.js';

interface Waiter {
  readonly condition: () => boolean;
  readonly untilMs: number;
  readonly resolve: (isMet: boolean) => void;
  readonly reject: ((error: unknown) => void) | undefined;
}

export class Scheduler {
  private readonly waiters = new Set<Waiter>();
  private readonly callbacks: (() => void)[] = [];
  private isStepDue = false;
  private holds = 0;

  constructor(protected readonly simulator: Simulator) {}

  /** @param takesErrors whether it rejects if code of the user throws meanwhile. */
  waitUntil(condition: () => boolean, withinMs: number, takesErrors = false): Promise<boolean> {
    return new Promise((resolve, reject) => {
      const untilMs = this.simulator.nowMs + withinMs;
      this.waiters.add({ condition, untilMs, resolve, reject: takesErrors ? reject : undefined });
      this.stepSoon();
    });
  }

  passTimeUntil(condition: () => boolean): void {
    const isAwaited = this.waiters.values().some((waiter) => waiter.condition === condition);
    if (!isAwaited) void this.waitUntil(condition, Number.POSITIVE_INFINITY);
  }

  defer(callback: () => void): void {
    this.callbacks.push(callback);
    this.stepSoon();
  }

  afterPromises(callback: () => void): void {
    this.callbacks.unshift(callback);
    this.stepSoon();
  }

  /** Stops the clock during work that takes real time. */
  async waitForDisk<T>(work: Promise<T>): Promise<T> {
    this.holds += 1;
    try {
      return await work;
    } finally {
      this.holds -= 1;
      this.stepSoon();
    }
  }

  private stepSoon(): void {
    if (this.isStepDue || this.waiters.size + this.callbacks.length === 0) return;
    this.isStepDue = true;
    withoutContext(() => realTime.setImmediate(this.stepNow));
  }

  private readonly stepNow = (): void => {
    this.isStepDue = false;
    if (this.holds > 0) return;
    try {
      this.step();
    } catch (error) {
      this.fail(error);
    } finally {
      this.stepSoon();
    }
  };

  private step(): void {
    const { simulator, callbacks } = this;
    if (callbacks.length > 0) return callbacks.shift()?.();
    const waiters = [...this.waiters];
    if (waiters.length === 0) return;
    const first = waiters.reduce((a, b) => (b.untilMs < a.untilMs ? b : a));
    let met: Waiter | undefined;
    const isDue = () => {
      if (callbacks.length > 0) return true;
      met = waiters.find(({ condition }) => condition());
      return met !== undefined;
    };
    simulator.runUntil(isDue, { withinMs: first.untilMs - simulator.nowMs });
    if (callbacks.length > 0) return;
    const ended = met ?? first;
    this.waiters.delete(ended);
    ended.resolve(met !== undefined);
  }

  /** If no pending call takes the error, it is uncaught, as with a real peer's listener. */
  private fail(error: unknown): void {
    const takers = this.waiters
      .values()
      .filter(({ reject }) => reject !== undefined)
      .toArray();
    if (takers.length === 0) throw error;
    for (const waiter of takers) {
      this.waiters.delete(waiter);
      waiter.reject?.(error);
    }
  }
}
