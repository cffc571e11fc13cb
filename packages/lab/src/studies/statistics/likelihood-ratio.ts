/**
 * Whether a tail more likely follows a power law or an exponential law, which random graphs without
 * preference have: the test of Vuong (1989) as in Clauset, Shalizi and Newman (section 5 and
 * appendix C).
 */

import { meanOf } from '@hearsay/common/averages';
import { hurwitzZeta, type PowerLaw } from './power-law.js';

/**
 * Compares the two laws on the tail of the power law. The result is in standard deviations:
 * positive for the power law, negative for the exponential law.
 */
export function compareWithExponential(numbers: readonly number[], law: PowerLaw): number {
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
  const mean = meanOf(ratios);
  const variance = meanOf(ratios.map((ratio) => (ratio - mean) ** 2));
  return (mean * Math.sqrt(ratios.length)) / Math.sqrt(variance);
}
