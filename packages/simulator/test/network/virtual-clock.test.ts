import { VirtualClock } from '@hearsay/simulator/network/virtual-clock';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';

test('events happen by time, and at equal times in the order in which they were scheduled', async () => {
  await fc.assert(
    fc.property(fc.array(fc.nat(20)), fc.nat(20), (timesMs, untilMs) => {
      const clock = new VirtualClock();
      const events: [number, number][] = [];
      timesMs.forEach((atMs, index) => {
        clock.at(atMs, () => events.push([clock.nowMs, index]));
      });
      while (clock.step(untilMs)) {
        // Each step is one event.
      }
      // A stable sort is a simple way to get the same order.
      const expected = timesMs
        .map((atMs, index): [number, number] => [atMs, index])
        .filter(([atMs]) => atMs <= untilMs)
        .sort(([a], [b]) => a - b);
      expect(events).toEqual(expected);
    }),
  );
});

test('an event for a past time happens now, after those scheduled before it', () => {
  const clock = new VirtualClock();
  const events: string[] = [];
  clock.skipTo(100);
  clock.after(0, () => events.push(`first at ${clock.nowMs}`));
  clock.at(5, () => events.push(`second at ${clock.nowMs}`));
  while (clock.step(1_000)) {
    // Each step is one event.
  }
  expect(events).toEqual(['first at 100', 'second at 100']);
});

test('events that schedule each other without end at one time are an error', () => {
  const clock = new VirtualClock(100);
  let count = 0;
  const again = (): void => {
    count += 1;
    clock.after(0, again);
  };
  again();
  const run = (): void => {
    while (clock.step(1)) {
      // Each step is one event.
    }
  };
  expect(run).toThrow('time no longer advances');
  expect(count).toBe(101);
});
