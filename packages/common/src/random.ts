/**
 * Random numbers from a seeded generator (xoroshiro128+ of the pure-rand library), so that a run
 * can be repeated with the same `rng`.
 */
import { uniformFloat64 } from 'pure-rand/distribution/uniformFloat64';
import { uniformInt } from 'pure-rand/distribution/uniformInt';
import { xoroshiro128plus } from 'pure-rand/generator/xoroshiro128plus';

export class Random {
  private readonly generator: ReturnType<typeof xoroshiro128plus>;

  /** @param rng a 32-bit integer; the same number gives the same sequence on every machine. */
  constructor(rng: number) {
    this.generator = xoroshiro128plus(rng);
  }

  /** A number in [0, 1). */
  fraction(): number {
    return uniformFloat64(this.generator);
  }

  /** An integer in [0, limit); `limit` is at least 1. */
  below(limit: number): number {
    return uniformInt(this.generator, 0, limit - 1);
  }

  /** One of the items, or undefined if there are none. */
  pick<T>(items: readonly T[]): T {
    return items[this.below(Math.max(1, items.length))] as T;
  }

  /** Changes a duration by up to 20 percent, so that nodes do not act in lockstep. */
  jitter(durationMs: number): number {
    return durationMs * (0.8 + 0.4 * this.fraction());
  }

  /** Returns a shuffled copy (Fisher–Yates). */
  shuffle<T>(items: readonly T[]): T[] {
    const shuffled = [...items];
    for (let last = shuffled.length - 1; last > 0; last -= 1) {
      const other = this.below(last + 1);
      [shuffled[last], shuffled[other]] = [shuffled[other] as T, shuffled[last] as T];
    }
    return shuffled;
  }
}
