// packages/grader/src/course/stages/seeds-down.ts
async function seeds_down_default(t) {
  const knowsMajority = await withMinorityDown(t);
  await withAllDown(t, knowsMajority);
  await t.stop();
  if (knowsMajority) await withSeedsComingSingly(t);
}
async function withAllDown(t, knowsMajority) {
  t.rule("A3", "Without a majority, try the other seeds again in each liveness interval.");
  const livenessMs = t.interval(100);
  const [listed, b] = [await t.peers(2), await t.peer()];
  let full;
  for (const one of listed) {
    one.answers.connect = () => {
      full ??= one;
      return one === full ? "New Connect Refused:full" : "New Connect Accepted";
    };
  }
  const seeds = await t.seeds(5, listed.slice(1));
  const [first, ...late] = seeds;
  first.list = listed.slice(0, 1);
  for (const seed of seeds) seed.die();
  const peer = await t.startPeer(seeds, { livenessMs, gossipMs: livenessMs });
  const missing = { from: peer.name, to: "a seed", text: peer.address };
  const retryMs = livenessMs + seeds.length * t.refusalMs;
  await t.idle(1.5 * livenessMs);
  await first.listen();
  await t.until(() => first.link, "the peer lacks a majority", missing, retryMs);
  const guest = await t.peer();
  await t.join(guest);
  await t.idle(4.5 * livenessMs);
  const services = () => [guest.got("gossip")[0], guest.requests[0]];
  await t.happens(() => services().every(Boolean), 1e3);
  const early = services();
  for (const seed of late) await seed.listen();
  const hasEnough = () => late.filter(({ link }) => link)[knowsMajority ? 1 : 0];
  await t.until(hasEnough, "the peer lacks a majority", missing, retryMs);
  t.rule(
    "A3",
    "Draw neighbors from all lists, whether you have reached their seeds early or late."
  );
  const request = `New Connect Request From:${peer.address}`;
  for (const one of listed)
    await one.expect(request, `a seed has listed ${one.name}`, () => one.greeting);
  const a = listed.find((one) => one !== full);
  const dueMs = 5 * livenessMs + t.checkMs;
  a.freeze();
  const informed = () => late.filter((seed) => seed.reportsOf(a)[0]);
  await t.happens(() => informed()[0], dueMs + 500);
  t.rule("A3", "Serve your neighbors also while you wait for a majority of the seeds.", guest);
  const overdue = services().find((line) => line && !early.includes(line));
  t.check(!overdue, `${guest.name} needed this before the seeds were up`, overdue);
  t.rule("A3", "Catch the errors on the connection to a seed, and go on with the other seeds.");
  first.link?.reset();
  first.die();
  await t.join(b);
  if (!await t.happens(() => b.requests[0])) return;
  for (const dead of [b, guest].filter(({ requests }) => requests.length > 0)) {
    dead.freeze();
    for (const seed of informed()) {
      const text = `Dead Node:${dead.address}:TIME:${peer.address}`;
      await seed.expect(
        text,
        `${seed.name} is still connected`,
        () => seed.reportsOf(dead)[0],
        dueMs + t.refusalMs
      );
    }
  }
}
async function withSeedsComingSingly(t) {
  t.rule("A3", "In each liveness interval, try all seeds again that have sent no Peer List.");
  const livenessMs = t.interval(100);
  const peers = await t.peers(9);
  const seeds = await t.seeds(7, peers.slice(0, 1));
  const [early, late] = [seeds.slice(0, 2), seeds.slice(-2)];
  for (const seed of seeds.slice(2)) {
    seed.freeze("closes each connection without an answer");
    seed.onLine = ({ link }) => seed.isAlive || link.close();
  }
  const peer = await t.startPeer(seeds, { livenessMs });
  const [guest] = await t.guests(1);
  guest?.freeze();
  for (const seed of late) {
    const saw = `the peer lacks a majority, and must try again every ${livenessMs} ms`;
    for (let count = 0; count < 7; count += 1)
      await seed.expect(peer.address, saw, () => seed.received[count]);
    t.timing.checkPace(seed.received, 2 * livenessMs + 100, saw);
  }
  const isGuestReported = () => early.some((seed) => seed.got("dead-node")[0]);
  const skipsReport = guest?.requests[0] && !await t.happens(isGuestReported);
  for (const [index, seed] of late.entries()) {
    seed.remark("answers from now on");
    seed.list = peers.slice(0, 5 + 4 * index);
    seed.isAlive = true;
    const missing = { from: peer.name, to: seed.name, text: peer.address };
    await t.until(() => seed.link, "the peer lacks a majority", missing, livenessMs);
    await t.idle();
  }
  t.rule("A3", "Go on drawing from a late list, until two, three or four have accepted in all.");
  const neighbors = () => peers.filter(({ link }) => link);
  const victim = await t.until(() => neighbors()[1], "the peer needs at least two neighbors");
  await t.idle();
  t.check(!neighbors()[5], "four peers have accepted already", neighbors()[5]?.greeting);
  t.rule("A14", "Log the Peer List of a late seed like any other.");
  const logLineOf = ({ list }) => `Peer List ${[...list, peer].map(({ address }) => address).join()}`;
  const isLogged = (seed) => peer.log.some((line) => line.endsWith(logLineOf(seed)));
  for (const seed of early.some(isLogged) ? late : []) {
    const missing = { from: peer.name, to: peer.logName, text: `TIME ${logLineOf(seed)}` };
    await t.until(() => isLogged(seed), "the contract demands this line", missing);
  }
  t.rule("A11", "Report to all seeds that you are connected to at that moment, however many.");
  victim.freeze();
  const isReported = () => early.every((seed) => seed.reportsOf(victim)[0]);
  if (!await t.happens(isReported, 5 * livenessMs + t.checkMs + 500)) return;
  const text = `Dead Node:${victim.address}:TIME:${peer.address}`;
  for (const seed of late)
    await seed.expect(text, `${seed.name} is connected too`, () => seed.reportsOf(victim)[0]);
  t.check(!skipsReport, `the peer did not report ${guest?.name} while it lacked a majority`);
}
async function withMinorityDown(t) {
  t.rule("A3", "If the connection to a seed fails, take another seed at once.");
  const downCount = Math.min(8, t.downNodesMax);
  const seeds = await t.seeds(2 * downCount + 1);
  const registered = () => seeds.filter(({ link }) => link);
  const beganMs = t.clock.nowMs;
  await t.startPeer(seeds);
  await t.happens(() => registered()[downCount]);
  const usualMs = t.clock.nowMs - beganMs;
  const usual = registered().slice(0, downCount + 1);
  await t.stop();
  const down = usual.slice(0, downCount);
  const expectMajority = async () => {
    const limitMs = t.clock.nowMs + 2 * usualMs + down.length * t.refusalMs + 1e3;
    const { name, address } = await t.startPeer(seeds);
    const saw = `the peer needs ${downCount + 1} of ${seeds.length} seeds, and enough are up`;
    for (let count = 0; count < Math.max(1, usual.length); count += 1) {
      const missing = { from: name, to: "a seed", text: address };
      await t.until(() => registered()[count], saw, missing, down.length * t.refusalMs);
    }
    t.check(t.clock.nowMs < limitMs, "the peer must pass over a seed that is down at once");
    await t.stop();
  };
  for (const seed of down) seed.die();
  await expectMajority();
  t.rule("A3", "A seed that closes the connection without a Peer List is down. Take another.");
  for (const seed of down) {
    await seed.listen();
    seed.onLine = () => seed.die("dies before it answers");
  }
  await expectMajority();
  return usual.length > downCount;
}
export {
  seeds_down_default as default
};
