/**
 * Whether a tail more likely follows a power law or an exponential law, which random graphs without
 * preference have: the test of Vuong (1989) as in Clauset, Shalizi and Newman (section 5 and
 * appendix C).
 */
import { hurwitzZeta, type PowerLaw } from './power-law.js';

export interface Comparison {
  /** In standard deviations: positive for the power law, negative for the exponential law. */
  readonly ratio: number;
  /** The probability of such a ratio by chance. */
  readonly pValue: number;
}

/** Compares the two laws on the tail of the power law. */
export function compareWithExponential(numbers: readonly number[], law: PowerLaw): Comparison {
  const { exponent, from } = law;
  const tail = numbers.filter((number) => number >= from);
  const beyond = tail.reduce((sum, number) => sum + number - from, 0) / tail.length;
  // The share (1 - e^-λ) e^(-λ (x - from)), with the λ of maximum likelihood.
  const lambda = Math.log(1 + 1 / beyond);
  const ofPower = -Math.log(hurwitzZeta(exponent, from));
  const ofExponential = Math.log(1 - Math.exp(-lambda));
  const ratios = tail.map(
    (number) => ofPower - exponent * Math.log(number) - (ofExponential - lambda * (number - from)),
  );
  const mean = ratios.reduce((a, b) => a + b, 0) / ratios.length;
  const variance = ratios.reduce((sum, ratio) => sum + (ratio - mean) ** 2, 0) / ratios.length;
  const ratio = (mean * Math.sqrt(ratios.length)) / Math.sqrt(variance);
  return { ratio, pValue: 2 * normalTailShare(Math.abs(ratio)) };
}

/** The share of a normal distribution above so many standard deviations. */
function normalTailShare(deviations: number): number {
  // Abramowitz and Stegun, 26.2.17: accurate to 7.5e-8.
  const t = 1 / (1 + 0.231_641_9 * deviations);
  const density = Math.exp((-deviations * deviations) / 2) / Math.sqrt(2 * Math.PI);
  const polynomial =
    0.319_381_53 +
    t * (-0.356_563_782 + t * (1.781_477_937 + t * (-1.821_255_978 + t * 1.330_274_429)));
  return density * t * polynomial;
}
