/** The fits of Clauset, Shalizi and Newman, tested on samples from known laws. */
import { Random } from '@hearsay/common/random';
import { expect, test } from 'vitest';
import { compareWithExponential } from '../../src/studies/statistics/likelihood-ratio.js';
import {
  fitPowerLaw,
  goodnessOfFit,
  hurwitzZeta,
  type PowerLaw,
  samplePowerLaw,
  tailShare,
} from '../../src/studies/statistics/power-law.js';

/** A sample from a power law, as large as a network. */
function powerLaw(exponent: number, from: number, rng = 1): number[] {
  const random = new Random(rng);
  return Array.from({ length: 2_000 }, () => samplePowerLaw({ exponent, from }, random));
}

/** Numbers from 4, each next one four fifths as likely: a tail without a power law. */
function exponential(rng = 1): number[] {
  const random = new Random(rng);
  const decay = Math.log(0.8);
  return Array.from(
    { length: 2_000 },
    () => 4 + Math.floor(Math.log(1 - random.fraction()) / decay),
  );
}

const fitted = (numbers: readonly number[]): PowerLaw => fitPowerLaw(numbers) as PowerLaw;

test.each([
  // ζ(2) = π²/6, ζ(3) is Apéry's constant, ζ(4) = π⁴/90; near the pole the value of Abramowitz and
  // Stegun.
  [2, 1, Math.PI ** 2 / 6],
  [3, 1, 1.202_056_903_159_594],
  [4, 1, Math.PI ** 4 / 90],
  [1.5, 1, 2.612_375_348_685_488],
  // ζ(2, ½) = π²/2, and each further q omits one term.
  [2, 0.5, Math.PI ** 2 / 2],
  [3, 3, 1.202_056_903_159_594 - 1 - 1 / 8],
])('ζ(%d, %d) is the published value', (s, q, value) => {
  expect(hurwitzZeta(s, q)).toBeCloseTo(value, 10);
});

test.each([
  [2, 1],
  [2.5, 3],
  [3, 6],
])('a fit finds the exponent %d of samples from %d on', (exponent, from) => {
  const law = fitted(powerLaw(exponent, from));
  // The standard error is (exponent - 1) / √2000.
  expect(Math.abs(law.exponent - exponent)).toBeLessThan(
    (4 * (exponent - 1)) / Math.sqrt(law.tail),
  );
});

test('the tail begins where the law begins, not where the data begin', () => {
  const random = new Random(3);
  const below = Array.from({ length: 3_000 }, () => 1 + random.below(9));
  const law = fitted([...powerLaw(2.5, 10), ...below]);
  expect(law.from).toBeGreaterThanOrEqual(9);
  expect(law.from).toBeLessThan(20);
  expect(law.exponent).toBeCloseTo(2.5, 0);
});

test('samples from a power law are plausible', { tags: 'slow' }, () => {
  const values = [1, 2, 3, 4].map((rng) => {
    const numbers = powerLaw(2.5, 4, rng);
    return goodnessOfFit(numbers, fitted(numbers), new Random(1), { samples: 50 });
  });
  // A p-value is below 0.1 once in ten times, so three of four are about once in three hundred.
  expect(values.filter((value) => value > 0.1).length).toBeGreaterThan(1);
});

test('an exponential sample and a truncated power law are not plausible', { tags: 'slow' }, () => {
  const decaying = exponential();
  const law = fitPowerLaw(decaying, 4) as PowerLaw;
  expect(goodnessOfFit(decaying, law, new Random(1), { samples: 50, tailStart: 4 })).toBe(0);
  const limited = powerLaw(2.2, 4).map((number) => Math.min(30, number));
  expect(goodnessOfFit(limited, fitted(limited), new Random(1), { samples: 50 })).toBeLessThan(0.1);
});

test('the likelihood ratio tells which law a sample is from', () => {
  const [lawful, decaying] = [powerLaw(2.5, 4), exponential()];
  expect(compareWithExponential(lawful, fitPowerLaw(lawful, 4) as PowerLaw)).toBeGreaterThan(3);
  const ratio = compareWithExponential(decaying, fitPowerLaw(decaying, 4) as PowerLaw);
  expect(ratio).toBeLessThan(-3);
});

test('samples follow the distribution of the law', () => {
  const numbers = powerLaw(2.2, 3);
  for (const number of [3, 4, 6, 10, 30]) {
    const share = numbers.filter((one) => one >= number).length / numbers.length;
    expect(share).toBeCloseTo(tailShare({ exponent: 2.2, from: 3 }, number), 1);
  }
});

test('there is no fit for a few numbers', () => {
  expect(fitPowerLaw([4, 5, 6, 7])).toBeUndefined();
});
