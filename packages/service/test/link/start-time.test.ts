/** The simulator's clocks give whole milliseconds, but real ones have fractions. */
import type { Runtime } from '@hearsay/common/node/runtime';
import { binaryHeadBytes } from '@hearsay/common/protocol/framing';
import { StartTime } from '@hearsay/service/link/start-time';
import { decodeStreamMessage, encodeStreamMessage } from '@hearsay/service/wire/stream-message';
import { expect, test } from 'vitest';

test.each([100.25, 60_000.25])(
  'a greeting is valid if the first neighbor comes at %d ms',
  (atMs) => {
    let nowMs = 0.5;
    const clocks = { monotonicMs: () => nowMs, wallMs: () => 1_800_000_000_000.125 + nowMs };
    const start = new StartTime(clocks as Runtime);
    const expectValidGreeting = () => {
      const frame = encodeStreamMessage({ type: 'hello', ...start.greeting });
      expect(decodeStreamMessage(frame.subarray(binaryHeadBytes))?.message.type).toBe('hello');
    };
    nowMs = atMs;
    expectValidGreeting();
    start.read({ type: 'hello', uptimeMs: 1, awakeMs: 1, wallMs: 1_900_000_000_000 }, nowMs);
    nowMs += 10_000;
    expectValidGreeting();
  },
);
