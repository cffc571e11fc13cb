/**
 * Whether a few peers have many neighbors and many peers have few (A6, edition of 2025).
 *
 * The edition asks for a power law, but 30 degrees between 2 and 20 cannot show one: Clauset,
 * Shalizi and Newman (Power-law distributions in empirical data, SIAM Review 51, 2009) show that
 * with fewer than some hundred values a power law, a log-normal and an exponential distribution
 * pass each other's tests. This check therefore only asks whether the degrees are more unequal than
 * in a random graph with as many peers and edges.
 *
 * The measure is the sum of squared degrees: smallest in a regular graph, largest in a star. It is
 * compared with {@link samples} graphs of two kinds. The check passes if fewer than 1 in 200 graphs
 * with random edges are as unequal. It fails if fewer than 1 in 200 graphs in which each peer picks
 * equally many others are as equal, or if all degrees are equal. It also fails if there are many
 * peers and more than 1 in 10 graphs with random edges are as unequal. Otherwise the result is
 * unknown.
 *
 * Error rates: of graphs with random edges, 1 in 200 passes. If peers join one by one and pick at
 * random, older peers get more edges: of such networks with 40 peers, one in five passes. If all
 * pick at random at the same time, 1 in 200 fails. Regular graphs always fail. Networks that grow
 * by preferential attachment, like Hearsay's, passed in 500 of 500 cases with 40 peers, in 98 %
 * with 30, in 80 % with 20, and seldom with ten. With 40 peers, fewer than 1 in 20 random graphs
 * were as unequal as any of 180 such networks, so none of them fails.
 */

import { pluralize } from '@hearsay/common/pluralize';
import { Random } from '@hearsay/common/random';
import type { Check } from '../check.js';
import { eventualCheck, failed, passed, unsure, wireUnreadable } from '../check-helpers.js';
import { missingNeighbors, missingOr } from '../inactivity.js';
import { overlayGraphOf } from '../projections/overlay-graph.js';

/** Random graphs for each comparison. */
const samples = 1_000;
/** A network passes or fails if fewer random graphs than this are as extreme. */
const shareMax = 1 / 200;
/** Above this share, a network of many peers is no more unequal than random ones. */
const ordinaryShareMin = 0.1;
const manyPeers = 30;
/** Fewer peers have too few different graphs. */
const peersMin = 10;
/** The network may still be growing for this long after its last new edge. */
const settledMs = 2_000;
/** Fixed, so that the same graph always has the same result. */
const rng = 20_250_101;

/** The share of graphs with random edges whose degrees are at least as unequal. */
export function shareAsUnequal(degrees: readonly number[]): number {
  return shareOf(degrees, false, (drawn, given) => drawn >= given);
}

/** The share of graphs with equal numbers of picks whose degrees are at least as equal. */
export function shareAsEqual(degrees: readonly number[]): number {
  return shareOf(degrees, true, (drawn, given) => drawn <= given);
}

/**
 * @param inTurn whether the nodes pick others in turn; otherwise both ends of each edge are random.
 */
function shareOf(
  degrees: readonly number[],
  inTurn: boolean,
  counts: (drawn: number, given: number) => boolean,
): number {
  const links = degrees.reduce((sum, degree) => sum + degree, 0) / 2;
  const given = sumOfSquares(degrees);
  const random = new Random(rng);
  let found = 0;
  for (let sample = 0; sample < samples; sample += 1) {
    const drawn = sumOfSquares(randomDegrees(degrees.length, links, inTurn, random));
    if (counts(drawn, given)) found += 1;
  }
  return found / samples;
}

/** The degrees of a random graph without double edges. */
function randomDegrees(nodes: number, links: number, inTurn: boolean, random: Random): number[] {
  const degrees = new Array<number>(nodes).fill(0);
  const areLinked = new Uint8Array(nodes * nodes);
  for (let placed = 0, turn = 0; placed < links; turn += 1) {
    let one = turn % nodes;
    if (inTurn && degrees[one] === nodes - 1) continue;
    let other = one;
    while (other === one || areLinked[one * nodes + other] === 1) {
      if (!inTurn) one = random.below(nodes);
      other = random.below(nodes);
    }
    areLinked[one * nodes + other] = 1;
    areLinked[other * nodes + one] = 1;
    for (const node of [one, other]) degrees[node] = (degrees[node] as number) + 1;
    placed += 1;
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
  judge(run) {
    if (!run.wireComplete) return unsure(wireUnreadable);
    const graph = overlayGraphOf(run);
    const peers = run.live('peer');
    const neighbors = peers.map((peer) => {
      const all = [...(graph.get(peer) ?? [])].filter(([other]) => peers.includes(other));
      return all.map(([, event]) => event);
    });
    if (peers.length < peersMin) {
      return unsure(`${pluralize(peers.length, 'peer')} are too few for a result`);
    }
    const degrees = neighbors.map((events) => events.length).sort((a, b) => b - a);
    const saw = `the peers have ${degrees.join(', ')} neighbors`;
    const youngestMs = Math.max(...neighbors.flat().map(({ atMs }) => atMs));
    const isGrowing = degrees.at(-1) === 0 || run.nowMs < youngestMs + settledMs;
    if (isGrowing)
      return missingOr(missingNeighbors(run), `${saw}, but the network is still growing`);
    const most = neighbors.find((events) => events.length === degrees[0]) ?? [];
    if (degrees[0] === degrees.at(-1)) return failed(`${saw}: all have equally many`, ...most);
    const asUnequal = shareAsUnequal(degrees);
    if (asUnequal < shareMax) return passed(`${saw}: more unequal than random networks`, ...most);
    if (shareAsEqual(degrees) < shareMax)
      return failed(`${saw}: more equal than random networks`, ...most);
    const isOrdinary = peers.length >= manyPeers && asUnequal > ordinaryShareMin;
    const sentence = `${saw}: ${Math.round(asUnequal * 100)} % of random networks are as unequal`;
    return isOrdinary ? failed(sentence, ...most) : unsure(sentence, ...most);
  },
});

export const degreeChecks = {
  'degrees-unequal': degreesUnequal,
} as const satisfies Record<string, Check>;
