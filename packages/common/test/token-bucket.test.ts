import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { RateLimiter, TokenBucket } from '../src/token-bucket.js';

function taken(bucket: TokenBucket, tries: number, nowMs: number): number {
  return Array.from({ length: tries }, () => bucket.take(nowMs)).filter(Boolean).length;
}

describe('a token bucket', () => {
  test('allows its burst at once, then its rate', () => {
    const bucket = new TokenBucket(5, 10);
    expect(taken(bucket, 9, 1_000)).toBe(5);
    expect(taken(bucket, 9, 1_099)).toBe(0);
    expect(taken(bucket, 9, 1_100)).toBe(1);
    expect(taken(bucket, 9, 1_400)).toBe(3);
  });

  test('never saves more than its burst', () => {
    const bucket = new TokenBucket(5, 10);
    taken(bucket, 5, 0);
    expect(taken(bucket, 99, 3_600_000)).toBe(5);
  });

  test('knows when the next token is available', () => {
    const bucket = new TokenBucket(1, 3);
    expect(bucket.readyAtMs(50)).toBe(50);
    bucket.take(50);
    const readyAtMs = bucket.readyAtMs(60);
    expect(bucket.take(readyAtMs - 1)).toBe(false);
    expect(bucket.take(readyAtMs)).toBe(true);
  });

  test('with a rate of 0 only allows its burst', () => {
    const bucket = new TokenBucket(2, 0);
    expect(taken(bucket, 9, 1_000)).toBe(2);
    expect(taken(bucket, 9, 3_600_000)).toBe(0);
    expect(bucket.readyAtMs(3_600_000)).toBe(Number.POSITIVE_INFINITY);
  });

  test('never exceeds burst and rate, whatever the times', async () => {
    const pauses = fc.array(fc.double({ min: 0, max: 500, noNaN: true }), { maxLength: 200 });
    await fc.assert(
      fc.property(
        fc.integer({ min: 1, max: 9 }),
        fc.integer({ min: 0, max: 50 }),
        pauses,
        (...at) => {
          const [burst, perSecond, some] = at;
          const bucket = new TokenBucket(burst, perSecond);
          let nowMs = 0;
          let given = 0;
          for (const pauseMs of some) {
            nowMs += pauseMs;
            if (bucket.take(nowMs)) given += 1;
          }
          expect(given).toBeLessThanOrEqual(burst + (nowMs * perSecond) / 1_000 + 1e-6);
        },
      ),
    );
  });

  test('gives no extra tokens if the clock stops or goes back', () => {
    const bucket = new TokenBucket(1, 1_000);
    expect([bucket.take(100), bucket.take(100), bucket.take(50)]).toEqual([true, false, false]);
  });
});

describe('a rate limiter', () => {
  test('limits each key on its own', () => {
    const limiter = new RateLimiter(2, 1, 10);
    const takes = ['a', 'a', 'a', 'b'].map((key) => limiter.take(key, 0));
    expect(takes).toEqual([true, true, false, true]);
    expect([limiter.take('a', 999), limiter.take('a', 1_000)]).toEqual([false, true]);
  });

  test('forgets the oldest key when it has too many', () => {
    const limiter = new RateLimiter(1, 1, 2);
    const takes = ['a', 'b', 'a', 'c', 'b', 'a'].map((key) => limiter.take(key, 0));
    expect(takes).toEqual([true, true, false, true, false, true]);
  });

  test('gives a key the burst and the rate with which it was first used', () => {
    const limiter = new RateLimiter(1, 1, 10);
    expect(taken(limiter.bucketOf('a', 5, 3), 9, 0)).toBe(5);
    expect(taken(limiter.bucketOf('a'), 9, 1_000)).toBe(3);
  });
});
