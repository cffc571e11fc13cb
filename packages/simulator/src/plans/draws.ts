/** Ways to draw the parts of a plan from one random seed. */
import { Random } from '@hearsay/common/random';

export function drawsFrom(rng: number) {
  const random = new Random(rng);
  const oneOf = <T>(...choices: readonly T[]): T => random.pick(choices);
  const between = (min: number, max: number) => min + random.below(max - min + 1);
  const some = <T>(countMax: number, make: () => T) =>
    Array.from({ length: between(0, countMax) }, make);
  return { random, oneOf, between, some };
}
