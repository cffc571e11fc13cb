/** The seed's limits are consistent with each other and with the shared ones. */
import { LIMITS } from '@hearsay/common/limits';
import { expect, test } from 'vitest';
import { SEED_LIMITS } from '../src/limits.js';

test('a list for a classic peer has the size that classic programs read at once', () => {
  expect(SEED_LIMITS.classicListBytesMax).toBe(10_240);
});

test("the pause that ends a message is shorter than the timeout of another seed's answer", () => {
  expect(SEED_LIMITS.seedAnswerMs).toBeGreaterThan(2 * LIMITS.validTextSilenceMs);
});

test('the backoff of a dial-back starts below its maximum, which is below its timeout', () => {
  expect(SEED_LIMITS.dialBackPauseMs).toBeLessThan(SEED_LIMITS.dialBackPauseMsMax);
  expect(SEED_LIMITS.dialBackPauseMsMax).toBeLessThan(SEED_LIMITS.dialBackMs);
});
