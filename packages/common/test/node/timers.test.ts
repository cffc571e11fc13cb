import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { type Timer, Timers } from '../../src/node/timers.js';

/** A simple model: a list of timers in the order in which they were set. */
class SortedTimerModel {
  private firedAtMs = 0;
  private pending: { name: number; atMs: number }[] = [];

  set(name: number, atMs: number): void {
    this.clear(name);
    this.pending.push({ name, atMs: Math.max(atMs, this.firedAtMs) });
  }

  clear(name: number): void {
    this.pending = this.pending.filter((timer) => timer.name !== name);
  }

  atMs(name: number): number | undefined {
    return this.pending.find((timer) => timer.name === name)?.atMs;
  }

  nextDueMs(): number | undefined {
    return this.pending.length === 0
      ? undefined
      : Math.min(...this.pending.map(({ atMs }) => atMs));
  }

  /** Sorting is stable, so equal times keep their order. */
  fireDue(nowMs: number): number[] {
    this.firedAtMs = nowMs;
    const due = this.pending.filter(({ atMs }) => atMs <= nowMs).sort((a, b) => a.atMs - b.atMs);
    this.pending = this.pending.filter(({ atMs }) => atMs > nowMs);
    return due.map(({ name }) => name);
  }
}

const timerCount = 16;
const step = fc.oneof(
  {
    weight: 5,
    arbitrary: fc.record({
      kind: fc.constant('set' as const),
      name: fc.nat(timerCount - 1),
      // Near times are often equal, distant ones make a deep heap.
      afterMs: fc.oneof(fc.integer({ min: -2, max: 6 }), fc.nat(1_000)),
    }),
  },
  {
    weight: 2,
    arbitrary: fc.record({ kind: fc.constant('clear' as const), name: fc.nat(timerCount - 1) }),
  },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('ring' as const), afterMs: fc.nat(4) }) },
);

test('timers behave like a sorted list for any sequence of set, move, clear and fire', {
  tags: 'slow',
}, async () => {
  await fc.assert(
    fc.property(fc.array(step, { size: 'max', maxLength: 100 }), (steps) => {
      const timers = new Timers({ monotonicMs: () => 0, wakeAt: () => {} });
      const model = new SortedTimerModel();
      timers.fireDue(0);
      const fired: number[] = [];
      const all = Array.from({ length: timerCount }, (_, name) =>
        timers.create(() => fired.push(name)),
      );
      let nowMs = 0;
      for (const { kind, ...rest } of steps) {
        if (kind === 'set') {
          const { name, afterMs } = rest as { name: number; afterMs: number };
          all[name]?.set(nowMs + afterMs);
          model.set(name, nowMs + afterMs);
        } else if (kind === 'clear') {
          const { name } = rest as { name: number };
          all[name]?.clear();
          model.clear(name);
        } else {
          nowMs += (rest as { afterMs: number }).afterMs;
          fired.length = 0;
          timers.fireDue(nowMs);
          expect(fired).toEqual(model.fireDue(nowMs));
        }
        expect(timers.nextDueMs()).toBe(model.nextDueMs());
        expect(all.map((timer) => timer.atMs)).toEqual(all.map((_, name) => model.atMs(name)));
      }
    }),
  );
});

describe('a timer', () => {
  function createTimers(): {
    timers: Timers;
    fired: string[];
    timer: (name: string, onFire?: () => void) => Timer;
  } {
    const timers = new Timers({ monotonicMs: () => 0, wakeAt: () => {} });
    const fired: string[] = [];
    const timer = (name: string, onFire?: () => void): Timer =>
      timers.create((nowMs) => {
        fired.push(`${name}@${nowMs}`);
        onFire?.();
      });
    return { timers, fired, timer };
  }

  test('that sets others while it fires causes one request for a wake, even if it throws', () => {
    const requests: unknown[] = [];
    const timers = new Timers({ monotonicMs: () => 0, wakeAt: (ms) => requests.push(ms) });
    const first = timers.create(() => {
      for (const ms of [40, 30, 20]) timers.create(() => {}).set(ms);
      throw new Error('a bug');
    });
    first.set(10);
    expect(() => timers.fireDue(10)).toThrow('a bug');
    expect(requests).toEqual([10, 20]);
  });

  test('counts a delay from the time on the clock', () => {
    let nowMs = 70;
    const timer = new Timers({ monotonicMs: () => nowMs, wakeAt: () => {} }).create(() => {});
    expect(timer.isSet).toBe(false);
    timer.after(30);
    expect([timer.isSet, timer.atMs]).toEqual([true, 100]);
    nowMs = 90;
    timer.after(5);
    expect(timer.atMs).toBe(95);
  });

  test('fires once, not early, and receives the current time', () => {
    const { timers, fired, timer } = createTimers();
    const one = timer('one');
    expect([one.atMs, timers.nextDueMs()]).toEqual([undefined, undefined]);
    one.set(10);
    expect([one.atMs, timers.nextDueMs()]).toEqual([10, 10]);
    timers.fireDue(9.999);
    expect(fired).toEqual([]);
    timers.fireDue(10);
    expect([one.atMs, timers.nextDueMs()]).toEqual([undefined, undefined]);
    timers.fireDue(11);
    expect(fired).toEqual(['one@10']);
  });

  test('that is late receives the current time, and late timers fire in order', () => {
    const { timers, fired, timer } = createTimers();
    timer('second').set(20);
    timer('first').set(10);
    timers.fireDue(500);
    expect(fired).toEqual(['first@500', 'second@500']);
  });

  test('fires in the order of setting among equal times', () => {
    const { timers, fired, timer } = createTimers();
    const [a, b, c, d] = ['a', 'b', 'c', 'd'].map((name) => timer(name)) as [
      Timer,
      Timer,
      Timer,
      Timer,
    ];
    for (const each of [d, a, c, b]) each.set(10);
    a.set(10);
    timers.fireDue(10);
    expect(fired).toEqual(['d@10', 'c@10', 'b@10', 'a@10']);
  });

  test('that sets itself for now fires in the next call, not forever', () => {
    const { timers, fired, timer } = createTimers();
    const again = timer('again', () => again.set(10));
    again.set(10);
    timers.fireDue(10);
    expect([fired, timers.nextDueMs()]).toEqual([['again@10'], 10]);
    timers.fireDue(10);
    expect(fired).toEqual(['again@10', 'again@10']);
  });

  test('that sets itself to a past time does not delay other due timers', () => {
    const { timers, fired, timer } = createTimers();
    const early = timer('early', () => early.set(0));
    early.set(1);
    timer('due').set(2);
    timers.fireDue(10);
    timers.fireDue(10);
    expect(fired).toEqual(['early@10', 'due@10', 'early@10']);
  });

  test('that is cleared by another one does not fire', () => {
    const { timers, fired, timer } = createTimers();
    const cleared = timer('victim');
    timer('first', () => cleared.clear()).set(10);
    cleared.set(10);
    timers.fireDue(10);
    timers.fireDue(99);
    expect(fired).toEqual(['first@10']);
  });

  test('that is postponed by another one fires later', () => {
    const { timers, fired, timer } = createTimers();
    const other = timer('other');
    timer('first', () => other.set(20)).set(10);
    other.set(10);
    timers.fireDue(10);
    expect([fired, timers.nextDueMs()]).toEqual([['first@10'], 20]);
  });

  test('can be cleared while it fires and when it is not set', () => {
    const { timers, fired, timer } = createTimers();
    const one = timer('one', () => one.clear());
    one.clear();
    one.set(10);
    timers.fireDue(10);
    one.clear();
    expect([fired, timers.nextDueMs()]).toEqual([['one@10'], undefined]);
  });
});
