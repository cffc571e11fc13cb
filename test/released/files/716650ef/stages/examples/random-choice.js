// packages/grader/src/course/stages/random-choice.ts
var listLength = 60;
var drawsPerStart = 24;
var equalChoicesMax = 10;
var pauseMs = 200;
var decisiveLogOdds = Math.log(1e5);
var weakestAlpha = 0.5;
var [strongestAlpha, excessiveAlpha] = [3, 5];
var startsMax = 80;
async function random_choice_default(t) {
  const peers = fromMiddlePort(await t.peers(listLength));
  const seeds = await t.seeds(11, peers);
  t.ports.beginRange();
  let drawn = [];
  for (const peer of peers) {
    peer.answers.connect = () => {
      if (!drawn.includes(peer)) drawn.push(peer);
      return drawn.length > drawsPerStart ? "New Connect Accepted" : "New Connect Refused:full";
    };
  }
  const seedChoices = [];
  const peerChoices = [];
  let logOdds = 0;
  let excessLogOdds = 0;
  let givesUp = false;
  for (let starts = 1; starts <= startsMax; starts += 1) {
    await t.stop();
    drawn = [];
    t.rule("A5", "The peer must first connect to listed peers.");
    await t.startPeer(seeds);
    await t.until(() => drawn[0], "the peer has sent no connect request");
    for (let count = 1; count < drawsPerStart; count += 1)
      if (!await t.happens(() => drawn[count], givesUp ? 60 : void 0)) break;
    await t.idle();
    givesUp = drawn.length < drawsPerStart;
    const draws = drawn.slice(0, drawsPerStart);
    const isRepeated = peerChoices.slice(-1).some((last) => !differ([last, draws]));
    seedChoices.push(seeds.filter(({ link }) => link));
    peerChoices.push(draws);
    const isEvidence = !isRepeated || draws.length <= 4;
    const positions = draws.map((peer) => peers.indexOf(peer) + 1);
    const oddsOf = (alpha, other) => isEvidence ? logChanceOf(positions, alpha) - logChanceOf(positions, other) : 0;
    if (logOdds < decisiveLogOdds) logOdds += oddsOf(weakestAlpha, 0);
    if (!givesUp) excessLogOdds += oddsOf(excessiveAlpha, strongestAlpha);
    await t.stop();
    t.record({
      from: "your peer",
      text: `last drew the positions ${positions.slice(0, 12).join(", ")} of ${listLength}`
    });
    const areSeedsRandom = differ(seedChoices) || seedChoices.at(-1)?.length === seeds.length;
    const mayGoOn = starts < equalChoicesMax;
    t.rule("A3", "Shuffle the seeds, with a generator that starts differently in each process.");
    t.check(areSeedsRandom || mayGoOn, `the peer has chosen the same seeds ${starts} times`);
    t.rule("A5", "Draw peers with a generator that starts differently in each process.");
    t.check(differ(peerChoices) || mayGoOn, `the peer has drawn the same peers ${starts} times`);
    t.rule("A6", "Keep the order of the list, and give position j the weight 1/j in every draw.");
    const needsPreference = t.edition === 2025 && logOdds < decisiveLogOdds;
    t.check(!needsPreference || logOdds > -decisiveLogOdds, "the draws do not prefer old peers");
    const mayExceed = t.edition === 2025 && !givesUp && excessLogOdds > -decisiveLogOdds / 2;
    const isExcessive = mayExceed && differ(peerChoices) && excessLogOdds > decisiveLogOdds;
    t.check(!isExcessive, "the draws prefer old peers more than \u03B1 = 3 allows");
    t.entries.length = 0;
    if (!areSeedsRandom || !differ(peerChoices) || !isEvidence) await t.idle(pauseMs);
    else if (!needsPreference && !mayExceed) return;
  }
}
function fromMiddlePort(peers) {
  const sorted = peers.toSorted((a, b) => a.port - b.port);
  const distanceOf = (peer) => Math.abs(sorted.indexOf(peer) - sorted.length / 2);
  return sorted.toSorted((a, b) => distanceOf(a) - distanceOf(b));
}
function differ(choices) {
  const exceeds = (a, b) => a.some((node) => !b.includes(node));
  return choices.some((a) => choices.some((b) => exceeds(a, b) && exceeds(b, a)));
}
function logChanceOf(positions, alpha) {
  const weights = Array.from({ length: listLength }, (_, index) => (index + 1) ** -alpha);
  let logChance = 0;
  for (const position of positions) {
    logChance += Math.log(position ** -alpha / weights.reduce((sum, weight) => sum + weight));
    weights[position - 1] = 0;
  }
  return logChance;
}
export {
  random_choice_default as default
};
