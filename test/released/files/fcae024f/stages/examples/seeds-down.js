// packages/grader/src/course/stages/seeds-down.ts
async function seeds_down_default(t) {
  const knowsMajority = await withMinorityDown(t);
  t.rule("A3", "Without a majority, try the other seeds again in each liveness interval.");
  const livenessMs = t.interval(100);
  const [a, b] = [await t.peer(), await t.peer()];
  const seeds = await t.seeds(5, [a]);
  const [first, ...late] = seeds;
  first.list = [];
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
  t.rule("A3", "Draw neighbors also from the lists of seeds that you reach late.");
  const request = `New Connect Request From:${peer.address}`;
  await a.expect(request, `a seed has listed ${a.name}`, () => a.greeting);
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
async function withMinorityDown(t) {
  t.rule("A3", "If the connection to a seed fails, take another seed at once.");
  const downCount = Math.min(8, t.downNodesMax);
  const seeds = await t.seeds(2 * downCount + 1);
  const registered = () => seeds.filter(({ link }) => link);
  await t.startPeer(seeds);
  await t.happens(() => registered()[downCount], 500);
  const usual = registered().slice(0, downCount + 1);
  await t.stop();
  const down = usual.slice(0, downCount);
  const expectMajority = async () => {
    const { name, address } = await t.startPeer(seeds);
    const saw = `the peer needs ${downCount + 1} of ${seeds.length} seeds, and enough are up`;
    for (let count = 0; count < Math.max(1, usual.length); count += 1) {
      const missing = { from: name, to: "a seed", text: address };
      await t.until(() => registered()[count], saw, missing, down.length * t.refusalMs);
    }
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
