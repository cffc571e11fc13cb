/**
 * Tests whether whole numbers, such as the degrees of a graph, follow a power law in their tail,
 * with the method of Clauset, Shalizi and Newman, "Power-law distributions in empirical data", SIAM
 * Review 51, 661 (2009). A straight line through a log-log plot proves neither the law nor its
 * exponent.
 *
 * The exponent is the maximum-likelihood estimate (their equation 3.5). The tail starts where the
 * Kolmogorov-Smirnov distance between law and data is smallest (3.9). The p-value is the share of
 * samples from the law with a larger distance (section 4.1).
 */
import type { Random } from '@hearsay/common/random';

export interface PowerLaw {
  /** γ of the share x^-γ. */
  readonly exponent: number;
  /** The first number of the tail. */
  readonly from: number;
  /** The numbers in the tail. */
  readonly tail: number;
  /** The maximum difference between the cumulative distributions of the sample and the law. */
  readonly distance: number;
}

/** The range of tested exponents; a steeper law looks like a sample without a tail. */
const exponentMin = 1.01;
const exponentMax = 10;
/** Accuracy of the exponent, far below its random error. */
const tolerance = 1e-4;
/** Minimum numbers in a tail; a fit to fewer says little (their section 3.3). */
const tailMin = 50;

/** Over longer gaps in the sample, the law's shares are computed at once, not added up. */
const gapMax = 10;

/**
 * Returns the best fit; undefined for too few numbers.
 * @param tailStart the first number of the tail; by default the best one.
 */
export function fitPowerLaw(numbers: readonly number[], tailStart?: number): PowerLaw | undefined {
  const counts = countsOf(numbers);
  let best: PowerLaw | undefined;
  let [tail, logarithms] = [0, 0];
  for (let at = counts.length - 1; at >= 0; at -= 1) {
    const [from, count] = counts[at] as Count;
    tail += count;
    logarithms += count * Math.log(from);
    if (tail < tailMin || (tailStart ?? from) !== from) continue;
    const exponent = mostLikelyExponent(from, logarithms / tail);
    const enough = best?.distance ?? Number.POSITIVE_INFINITY;
    const distance = kolmogorovSmirnovDistance(counts, at, tail, exponent, enough);
    if (distance < enough) best = { exponent, from, tail, distance };
  }
  return best;
}

/**
 * The p-value: the share of synthetic samples (the law above the start of the tail, the data below)
 * that are further from their best fit. Below 0.1 a power law is not plausible.
 */
export function goodnessOfFit(
  numbers: readonly number[],
  law: PowerLaw,
  random: Random,
  { samples = 1_000, tailStart }: { readonly samples?: number; readonly tailStart?: number } = {},
): number {
  const below = numbers.filter((number) => number < law.from);
  let further = 0;
  for (let sample = 0; sample < samples; sample += 1) {
    const drawn = numbers.map(() =>
      random.below(numbers.length) < law.tail
        ? samplePowerLaw(law, random)
        : (below[random.below(below.length)] as number),
    );
    const fitted = fitPowerLaw(drawn, tailStart);
    if (fitted === undefined || fitted.distance >= law.distance) further += 1;
  }
  return further / samples;
}

/** The law's share of numbers that are at least this large. */
export function tailShare({ exponent, from }: Pick<PowerLaw, 'exponent' | 'from'>, number: number) {
  return hurwitzZeta(exponent, number) / hurwitzZeta(exponent, from);
}

/** A random number from the law, by inverting its distribution (their appendix D). */
export function samplePowerLaw(
  { exponent, from }: Pick<PowerLaw, 'exponent' | 'from'>,
  random: Random,
): number {
  const all = hurwitzZeta(exponent, from);
  const wanted = (1 - random.fraction()) * all;
  // The share of numbers from x on falls with x: double x until the share is too small, then
  // bisect.
  let [low, high] = [from, 2 * from];
  while (hurwitzZeta(exponent, high) >= wanted) [low, high] = [high, 2 * high];
  while (high - low > 1) {
    const middle = Math.floor((low + high) / 2);
    if (hurwitzZeta(exponent, middle) >= wanted) low = middle;
    else high = middle;
  }
  return low;
}

type Count = readonly [number: number, count: number];

/** How often each number occurs, sorted by number. */
export function countsOf(numbers: readonly number[]): Count[] {
  const counts = new Map<number, number>();
  for (const number of numbers) counts.set(number, (counts.get(number) ?? 0) + 1);
  return [...counts].sort(([a], [b]) => a - b);
}

/**
 * The exponent of maximum likelihood. The likelihood has one peak, found by golden-section search.
 */
function mostLikelyExponent(from: number, meanLogarithm: number): number {
  const negativeLogLikelihood = (exponent: number) =>
    Math.log(hurwitzZeta(exponent, from)) + exponent * meanLogarithm;
  const section = (Math.sqrt(5) - 1) / 2;
  let [low, high] = [exponentMin, exponentMax];
  let [left, right] = [high - section * (high - low), low + section * (high - low)];
  let [atLeft, atRight] = [negativeLogLikelihood(left), negativeLogLikelihood(right)];
  while (high - low > tolerance) {
    if (atLeft < atRight) {
      [high, right, atRight] = [right, left, atLeft];
      left = high - section * (high - low);
      atLeft = negativeLogLikelihood(left);
    } else {
      [low, left, atLeft] = [left, right, atRight];
      right = low + section * (high - low);
      atRight = negativeLogLikelihood(right);
    }
  }
  return (low + high) / 2;
}

/**
 * The maximum difference of the two distributions. A result above `enough` need not be exact.
 * Between two numbers of the sample only the law's distribution grows, so the maximum is at one of
 * them or just before the next.
 */
function kolmogorovSmirnovDistance(
  counts: readonly Count[],
  tailStart: number,
  tail: number,
  exponent: number,
  enough: number,
): number {
  const [from] = counts[tailStart] as Count;
  const all = hurwitzZeta(exponent, from);
  let [law, seen, distance, next] = [0, 0, 0, from];
  for (let at = tailStart; at < counts.length && distance < enough; at += 1) {
    const [number, count] = counts[at] as Count;
    if (number - next > gapMax) law = 1 - hurwitzZeta(exponent, number) / all;
    else for (; next < number; next += 1) law += next ** -exponent / all;
    const before = Math.abs(law - seen);
    law += number ** -exponent / all;
    next = number + 1;
    seen += count / tail;
    distance = Math.max(distance, before, Math.abs(law - seen));
  }
  return distance;
}

/** Terms that are added up; the formula below is then accurate to twelve digits for q ≥ 1. */
const terms = 10;
/** B₂ₖ / (2k)! of the Bernoulli numbers B₂ … B₈. */
const corrections = [1 / 12, -1 / 720, 1 / 30_240, -1 / 1_209_600];

/**
 * The Hurwitz zeta function ζ(s, q) = Σ (q + k)^-s over k ≥ 0, for s > 1 and q > 0. It normalizes
 * x^-s over the whole numbers from q on. The first terms are added up, and the Euler-Maclaurin
 * formula gives the rest (NIST Digital Library of Mathematical Functions, 25.11.28).
 */
export function hurwitzZeta(s: number, q: number): number {
  let sum = 0;
  for (let k = 0; k < terms; k += 1) sum += (q + k) ** -s;
  const from = q + terms;
  const power = from ** -s;
  sum += (power * from) / (s - 1) + power / 2;
  // s (s + 1) … (s + 2k - 2) / from^(s + 2k - 1)
  let factor = (s * power) / from;
  corrections.forEach((correction, k) => {
    sum += correction * factor;
    factor *= ((s + 2 * k + 1) * (s + 2 * k + 2)) / (from * from);
  });
  return sum;
}
