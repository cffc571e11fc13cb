/** Seeds and neighbors are drawn at random. In 2025, old peers are preferred. */
import type { PlayedNode } from '../tester/played-node.js';
import type { Tester } from '../tester/tester.js';

/** The list stays below 1,024 bytes, so that it does not test the program's buffer. */
const listLength = 60;
const drawsPerStart = 24;
/**
 * A correct peer repeats its 6 of 11 seeds with a chance of 1 in 462, and its 24 peers with less
 * than 1 in 100. So many equal choices practically never happen. With their pauses they span three
 * seconds of the clock, so that a generator that is seeded with the time passes too.
 */
const equalChoicesMax = 10;
const pauseMs = 200;
/**
 * Wald's sequential test compares the weakest allowed preference with none, and stops at odds of
 * 100,000 to 1. By Ville's inequality, the chance of a false accusation is at most the inverse.
 */
const decisiveLogOdds = Math.log(100_000);
const weakestAlpha = 0.5;
/** A second test compares the strongest allowed preference with one that is too strong. */
const [strongestAlpha, excessiveAlpha] = [3, 5];
const startsMax = 80;

export default async function (t: Tester): Promise<void> {
  const peers = fromMiddlePort(await t.peers(listLength));
  const seeds = await t.seeds(11, peers);
  // If the peer's own place in a sorted list varied, fixed draws would look random.
  t.ports.beginRange();
  let drawn: PlayedNode[] = [];
  // Refusals make one process draw many times.
  for (const peer of peers) {
    peer.answers.connect = () => {
      if (!drawn.includes(peer)) drawn.push(peer);
      return drawn.length > drawsPerStart ? 'New Connect Accepted' : 'New Connect Refused:full';
    };
  }
  const seedChoices: PlayedNode[][] = [];
  const peerChoices: PlayedNode[][] = [];
  let logOdds = 0;
  let excessLogOdds = 0;
  // A peer that stops after refusals needs more starts, and loses the points of another stage.
  let givesUp = false;

  for (let starts = 1; starts <= startsMax; starts += 1) {
    await t.stop();
    drawn = [];
    t.rule('A5', 'The peer must first connect to listed peers.');
    await t.startPeer(seeds);
    await t.until(() => drawn[0], 'the peer has sent no connect request');
    for (let count = 1; count < drawsPerStart; count += 1)
      if (!(await t.happens(() => drawn[count], givesUp ? 60 : undefined))) break;
    await t.idle();
    givesUp = drawn.length < drawsPerStart;
    const draws = drawn.slice(0, drawsPerStart);
    const isRepeated = peerChoices.slice(-1).some((last) => !differ([last, draws]));
    seedChoices.push(seeds.filter(({ link }) => link));
    peerChoices.push(draws);
    // Many equal draws come from the same random numbers, and are no new evidence.
    const isEvidence = !isRepeated || draws.length <= 4;
    const positions = draws.map((peer) => peers.indexOf(peer) + 1);
    const oddsOf = (alpha: number, other: number) =>
      isEvidence ? logChanceOf(positions, alpha) - logChanceOf(positions, other) : 0;
    if (logOdds < decisiveLogOdds) logOdds += oddsOf(weakestAlpha, 0);
    // A few requests at once do not show the order in which they were drawn.
    if (!givesUp) excessLogOdds += oddsOf(excessiveAlpha, strongestAlpha);

    // The single requests would explain nothing, so a failure shows only a summary.
    await t.stop();
    t.record({
      from: 'your peer',
      text: `last drew the positions ${positions.slice(0, 12).join(', ')} of ${listLength}`,
    });
    const areSeedsRandom = differ(seedChoices) || seedChoices.at(-1)?.length === seeds.length;
    const mayGoOn = starts < equalChoicesMax;
    t.rule('A3', 'Shuffle the seeds, with a generator that starts differently in each process.');
    t.check(areSeedsRandom || mayGoOn, `the peer has chosen the same seeds ${starts} times`);
    t.rule('A5', 'Draw peers with a generator that starts differently in each process.');
    t.check(differ(peerChoices) || mayGoOn, `the peer has drawn the same peers ${starts} times`);
    t.rule('A6', 'Keep the order of the list, and give position j the weight 1/j in every draw.');
    const needsPreference = t.edition === 2025 && logOdds < decisiveLogOdds;
    t.check(!needsPreference || logOdds > -decisiveLogOdds, 'the draws do not prefer old peers');
    const mayExceed = t.edition === 2025 && !givesUp && excessLogOdds > -decisiveLogOdds / 2;
    const isExcessive = mayExceed && differ(peerChoices) && excessLogOdds > decisiveLogOdds;
    t.check(!isExcessive, 'the draws prefer old peers more than α = 3 allows');
    t.entries.length = 0;
    if (!areSeedsRandom || !differ(peerChoices) || !isEvidence) await t.idle(pauseMs);
    else if (!needsPreference && !mayExceed) return;
  }
}

/** In this order, a program that sorts the addresses cannot prefer the old peers by chance. */
function fromMiddlePort(peers: readonly PlayedNode[]): PlayedNode[] {
  const sorted = peers.toSorted((a, b) => a.port - b.port);
  const distanceOf = (peer: PlayedNode) => Math.abs(sorted.indexOf(peer) - sorted.length / 2);
  return sorted.toSorted((a, b) => distanceOf(a) - distanceOf(b));
}

/** Whether two of the choices each have a node that the other lacks. */
function differ(choices: readonly PlayedNode[][]): boolean {
  const exceeds = (a: PlayedNode[], b: PlayedNode[]) => a.some((node) => !b.includes(node));
  return choices.some((a) => choices.some((b) => exceeds(a, b) && exceeds(b, a)));
}

/** The logarithm of the chance of these draws without replacement. */
function logChanceOf(positions: readonly number[], alpha: number): number {
  const weights = Array.from({ length: listLength }, (_, index) => (index + 1) ** -alpha);
  let logChance = 0;
  for (const position of positions) {
    logChance += Math.log(position ** -alpha / weights.reduce((sum, weight) => sum + weight));
    weights[position - 1] = 0;
  }
  return logChance;
}
