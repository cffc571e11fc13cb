// packages/grader/src/course/stages/random-choice.ts
var listLength = 60;
var drawsPerStart = 24;
var equalChoicesMax = 10;
var pauseMs = 200;
var decisiveLogOdds = Math.log(1e5);
var weakestAlpha = 0.5;
var startsMax = 80;
async function random_choice_default(t) {
  const peers = await t.peers(listLength);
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
    if (isEvidence && logOdds < decisiveLogOdds)
      logOdds += logOddsOf(draws.map((peer) => peers.indexOf(peer) + 1));
    await t.stop();
    const positions = draws.slice(0, 12).map((peer) => peers.indexOf(peer) + 1);
    t.record({
      from: "your peer",
      text: `last drew the positions ${positions.join(", ")} of ${listLength}`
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
    t.entries.length = 0;
    if (!areSeedsRandom || !differ(peerChoices) || !isEvidence) await t.idle(pauseMs);
    else if (!needsPreference) return;
  }
}
function differ(choices) {
  const exceeds = (a, b) => a.some((node) => !b.includes(node));
  return choices.some((a) => choices.some((b) => exceeds(a, b) && exceeds(b, a)));
}
function logOddsOf(positions) {
  let weightLeft = 0;
  for (let position = 1; position <= listLength; position += 1)
    weightLeft += position ** -weakestAlpha;
  let logOdds = 0;
  for (const [count, position] of positions.entries()) {
    const weight = position ** -weakestAlpha;
    logOdds += Math.log(weight / weightLeft * (listLength - count));
    weightLeft -= weight;
  }
  return logOdds;
}
export {
  random_choice_default as default
};
