/**
 * The degree distribution of the overlay, and whether it follows a power law. Choosing neighbors by
 * rank gives the exponent 1 + 1/alpha in theory. Other distributions also look straight on
 * logarithmic axes, so the law is fitted and tested as by Clauset, Shalizi and Newman (SIAM Review
 * 51, 661, 2009).
 *
 * `ratio` compares the law with an exponential one: it is positive if the power law is more likely.
 * The limit on neighbors cuts off the end of the law, but bounds the load: a peer sends a copy of
 * every message to nearly all its neighbors.
 */

import { pluralize } from '@hearsay/common/pluralize';
import { Random } from '@hearsay/common/random';
import { round } from './measures.js';
import { groupsOf, medianAt, numbersOf, percentAt, rowsWith } from './rows.js';
import { compareWithExponential } from './statistics/likelihood-ratio.js';
import { countsOf, fitPowerLaw, goodnessOfFit, tailShare } from './statistics/power-law.js';
import { defineStudy, type GuideLine, type Row } from './study.js';

/** Samples per p-value, for an accuracy of 0.03 (Clauset et al., section 4.1). */
const samples = 250;
/** The minimum p-value of a plausible power law (section 4.2). */
const plausibleFrom = 0.1;
/** Milliseconds between two joining peers, so that each finds the earlier ones. */
const joinEveryMs = 20;
/** Milliseconds for the last peers to find their neighbors. */
const settleMs = 10_000;

/** The default maximum number of neighbors. */
const neighborsLimit = 64;

/** How peers choose their neighbors. The figure draws later choices on top. */
const choices = {
  'by rank without a limit': { alpha: 0.5, neighborsMax: 1_000 },
  'by rank up to 64 (default)': { alpha: 0.5, neighborsMax: neighborsLimit },
  'by chance (alpha 0)': { alpha: 0, neighborsMax: neighborsLimit },
} as const;
type Choice = keyof typeof choices;
const [, usual] = Object.keys(choices) as [Choice, Choice];

/** The columns that a fit gives for each run. */
const fitColumns = ['exponent', 'from', 'tail', 'p', 'ratio'];

export const degrees = defineStudy({
  question: 'Power-law degree distribution',
  setting: '2,000 simulated peers join one after the other; each connects to 4.',
  sweep: { choice: Object.keys(choices) as Choice[] },
  quick: {},
  repetitions: 15,
  columns: {
    choice: { title: 'neighbor selection' },
    degree: { title: 'neighbors' },
    peers: { title: 'peers with this many neighbors' },
    exponent: { title: 'exponent of the best-fitting power law' },
    from: { title: 'smallest number of neighbors that the law covers' },
    tail: { title: 'peers that the law covers', isShare: true },
    p: { title: 'p-value of the power law' },
    ratio: { title: 'log-likelihood ratio to an exponential law, in standard deviations' },
  },
  plan: ({ choice }, isQuick) => {
    const peers = isQuick ? 200 : 2_000;
    const joinMs = joinEveryMs * peers;
    return { peers, joinMs, forMs: joinMs + settleMs, talkers: 0, peer: choices[choice] };
  },
  measure: ({ metrics }) => {
    const all = Object.values(metrics.degrees);
    const fit = fitOf(all);
    return countsOf(all).map(([degree, peers]) => ({ degree, peers, ...fit }));
  },
  conclude: (rows) => {
    const runs = groupsOf(rows, ['choice', 'rng']);
    // Each row of a run has the columns of its fit.
    const fits = runs.map(([first = {}]) => first);
    const medianOfFits = (column: string, choice: Choice, decimals = 2) =>
      medianAt(fits, column, { choice }).toFixed(decimals);
    const plausibleIn = (choice: Choice) => {
      const all = numbersOf(rowsWith(fits, { choice }), 'p');
      return `${all.filter((p) => p >= plausibleFrom).length} of ${pluralize(all.length, 'run')}`;
    };
    const shares = runs.flatMap(sharesOf);
    return {
      answer:
        `Of all peers, ${percentAt(fits, 'tail', { choice: usual }, 0)} have at least ` +
        `${medianOfFits('from', usual, 0)} neighbors. Their neighbor counts roughly follow a ` +
        `power law with exponent ${medianOfFits('exponent', usual)} (theory: 3). The law passes ` +
        `a goodness-of-fit test (p ≥ 0.1) in ${plausibleIn(usual)}.`,
      panels: [
        {
          rows: shares,
          x: 'degree',
          y: 'share',
          series: 'choice',
          titleY: 'share of peers with at least this many',
          isLogX: true,
          isLogY: true,
          guides: [guideOf(fits, shares)],
        },
      ],
      table: Object.keys(choices).map((choice) => {
        const medians = fitColumns.map((column) => [column, medianAt(fits, column, { choice })]);
        return { choice, ...Object.fromEntries(medians) };
      }),
    };
  },
});

function fitOf(all: readonly number[]): Row {
  const law = fitPowerLaw(all);
  if (law === undefined) return { exponent: null, from: null, tail: null, p: null, ratio: null };
  return {
    exponent: round(law.exponent, 3),
    from: law.from,
    tail: law.tail / all.length,
    p: goodnessOfFit(all, law, new Random(1), { samples }),
    ratio: round(compareWithExponential(all, law), 2),
  };
}

/** The degrees in the figure, in steps of a sixth, and the limit. */
const shownDegrees = [
  ...new Set([neighborsLimit, ...Array.from({ length: 30 }, (_, n) => Math.round(4 * 1.16 ** n))]),
].sort((a, b) => a - b);

/** The share of peers with at least so many neighbors, in one run. */
function sharesOf(run: readonly Row[]): Row[] {
  const count = (from: number) =>
    run.reduce((sum, { degree, peers }) => sum + (Number(degree) >= from ? Number(peers) : 0), 0);
  const { choice = null } = run[0] ?? {};
  return shownDegrees.map((degree) => ({ choice, degree, share: count(degree) / count(0) }));
}

/** The median law of the default choice, from its first degree down to the smallest share. */
function guideOf(fits: readonly Row[], shares: readonly Row[]): GuideLine {
  const exponent = medianAt(fits, 'exponent', { choice: usual });
  const from = Math.ceil(medianAt(fits, 'from', { choice: usual }));
  const degree = shownDegrees.find((one) => one >= from) ?? from;
  const share = medianAt(shares, 'share', { choice: usual, degree });
  const least = Math.min(...numbersOf(shares, 'share').filter((one) => one > 0));
  const points = shownDegrees
    .filter((x) => x >= degree)
    .map((x) => ({ x, y: share * tailShare({ exponent, from: degree }, x) }));
  return { points: points.filter(({ y }) => y >= least), name: `exponent ${exponent.toFixed(2)}` };
}
