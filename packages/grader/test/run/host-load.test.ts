import { setTimeout as elapsed } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { assignmentTiming } from '../../src/history/run-history.js';
import { HostLoadMeter, isOverloaded, mayHaveDelayedPrograms } from '../../src/run/host-load.js';

const loadEvent = { kind: 'load', node: 'peer 1', overMs: 1_000 } as const;

test('a blocked event loop is detected', async () => {
  const meter = new HostLoadMeter();
  await elapsed(120);
  const over = elapsed(10);
  // The load is measured every 50 ms, so this timer is due before the next measurement.
  for (const untilMs = performance.now() + 500; performance.now() < untilMs;);
  await over;
  expect((await meter.finish([], assignmentTiming)).lagMs).toBeGreaterThan(400);
});

test('waiting for a processor counts as a delay, except for spinning programs', async () => {
  const timing = { ...assignmentTiming, gossipMs: 400, livenessMs: 800 };
  const calm = { ...loadEvent, atMs: 1_000, share: 0.7, waitedMs: 600 };
  const spinning = { ...loadEvent, atMs: 1_000, share: 1, waitedMs: 700 };
  const held = await new HostLoadMeter().finish([calm], timing);
  expect(held.heldUp).toBe(1.5);
  expect(mayHaveDelayedPrograms(held)).toBe(true);
  expect((await new HostLoadMeter().finish([spinning], timing)).heldUp).toBe(0);
});

test.each([
  ['waits long for each turn', { share: 0.7, waitedMs: 600, turnWaitMs: 100 }, [true, false]],
  ['waits once', { share: 0.1, waitedMs: 100, turnWaitMs: 100 }, [false, false]],
  ['works much, in quick turns', { share: 0.8, waitedMs: 600, turnWaitMs: 5 }, [false, false]],
  ['spins among few others', { share: 1, waitedMs: 900, turnWaitMs: 30 }, [false, false]],
  ['spins among hundreds', { share: 1, waitedMs: 990, turnWaitMs: 500 }, [true, true]],
])('the delay of a node that %s is compared with its deadlines', async (_, load, overloaded) => {
  const events = [{ ...loadEvent, atMs: 1_000, ...load }];
  const quick = { ...assignmentTiming, gossipMs: 400, livenessMs: 800 };
  const strains = [quick, assignmentTiming].map((one) => new HostLoadMeter().finish(events, one));
  expect((await Promise.all(strains)).map(isOverloaded)).toEqual(overloaded);
});
