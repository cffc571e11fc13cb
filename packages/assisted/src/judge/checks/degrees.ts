/**
 * Whether a few peers have many neighbors and many peers have few (A6, edition of 2025).
 *
 * The edition asks for a power law, but 40 degrees between 2 and 20 cannot show one: Clauset,
 * Shalizi and Newman (Power-law distributions in empirical data, SIAM Review 51, 2009) show that
 * with fewer than some hundred values a power law, a log-normal and an exponential distribution
 * pass each other's tests. This check therefore only asks whether the degrees are more unequal than
 * without any preference: in a network that grows by peers that pick earlier ones at random. The
 * measure is the sum of squared degrees, which is smallest in a regular graph.
 *
 * In simulations with 40 peers, preferential attachment passes in 94 to 100 % of the networks and
 * fails in at most 0.5 %. Uniform attachment passes in 5 % and fails in 70 %.
 */

import { medianOf } from '@hearsay/common/averages';
import { pluralize } from '@hearsay/common/pluralize';
import { Random } from '@hearsay/common/random';
import type { Check } from '../check.js';
import { failed, passed, unsure } from '../check-helpers.js';
import { eventualCheck } from '../check-kinds.js';
import { hangingStart, missingNeighbors } from '../inactivity.js';
import { overlayGraphOf } from '../projections/overlay-graph.js';
import { wireUnreadable } from '../unseen.js';

/** Random networks for each comparison. */
const samples = 1_000;
/** A network passes if fewer random networks than this are as unequal. */
const unusualShareMax = 0.05;
/** A network of many peers fails if more random networks than this are as unequal. */
const ordinaryShareMin = 0.3;
const manyPeers = 30;
/** Fewer peers have too few different graphs. */
const peersMin = 10;
/** A few peers without a neighbor have another fault, and are left out. */
const connectedShareMin = 0.9;
/** The network may still be growing for this long after its last new edge. */
const settledMs = 2_000;
/** Fixed, so that the same graph always has the same result. */
const rng = 20_250_101;

/** The share of random networks with as many edges whose degrees are at least as unequal. */
export function shareAsUnequal(degrees: readonly number[]): number {
  const links = degrees.reduce((sum, degree) => sum + degree, 0) / 2;
  const random = new Random(rng);
  const sums = Array.from({ length: samples }, () =>
    sumOfSquares(randomDegrees(degrees.length, links, random)),
  );
  return sums.filter((sum) => sum >= sumOfSquares(degrees)).length / samples;
}

/** Each newcomer picks about equally many of the earlier nodes. */
function randomDegrees(nodes: number, links: number, random: Random): number[] {
  const degrees = [0];
  for (let left = links; degrees.length < nodes;) {
    const count = Math.min(degrees.length, Math.round(left / (nodes - degrees.length)));
    const picked = new Set<number>();
    while (picked.size < count) picked.add(random.below(degrees.length));
    for (const other of picked) degrees[other] = (degrees[other] as number) + 1;
    degrees.push(count);
    left -= count;
  }
  return degrees;
}

function sumOfSquares(numbers: readonly number[]): number {
  return numbers.reduce((sum, number) => sum + number * number, 0);
}

const degreesUnequal = eventualCheck({
  rules: ['A6'],
  expected: 'A few peers have many neighbors and many have few: more so than in a random network.',
  takes: {},
  needsAllPeers: true,
  needs: wireUnreadable,
  judge(run) {
    const graph = overlayGraphOf(run);
    const peers = run.live('peer');
    const [hanging] = peers.flatMap((peer) => hangingStart(run, peer) ?? []);
    if (peers.length < peersMin)
      return hanging ?? unsure(`${pluralize(peers.length, 'peer')} are too few for a result`);
    const connected = peers.filter((peer) => graph.get(peer)?.size);
    const isComplete = connected.length >= connectedShareMin * peers.length;
    const neighbors = (isComplete ? connected : peers)
      .map((peer) => peers.flatMap((other) => graph.get(peer)?.get(other) ?? []))
      .sort((a, b) => b.length - a.length);
    const degrees = neighbors.map(({ length }) => length);
    const [most = []] = neighbors;
    const saw = `the peers have ${degrees.join(', ')} neighbors`;
    const youngestMs = Math.max(...neighbors.flat().map(({ atMs }) => atMs));
    if (degrees.at(-1) === 0 || run.nowMs < youngestMs + settledMs)
      return hanging ?? missingNeighbors(run) ?? unsure(`the network is still growing: ${saw}`);
    if (most.length === degrees.at(-1)) return failed(`${saw}: all have equally many`, ...most);
    const hasHubs = most.length >= 2 * (medianOf(degrees) ?? 0);
    const share = hasHubs ? shareAsUnequal(degrees) : 1;
    if (share < unusualShareMax)
      return passed(`${saw}: more unequal than random networks`, ...most);
    const reason = hasHubs
      ? `${Math.round(share * 100)} % of random networks are as unequal`
      : 'none has twice as many as the median';
    const isOrdinary = peers.length >= manyPeers && share > ordinaryShareMin;
    return (isOrdinary ? failed : unsure)(`${saw}: ${reason}`, ...most);
  },
});

export const degreeChecks = {
  'degrees-unequal': degreesUnequal,
} as const satisfies Record<string, Check>;
