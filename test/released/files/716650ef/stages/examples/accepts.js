// packages/grader/src/course/stages/accepts.ts
async function accepts_default(t) {
  await testRequests(t);
  await t.stop();
  await testRefusals(t);
  await t.stop();
  await testDeadPeers(t);
}
async function testRequests(t) {
  t.rule("A5", 'Accept at least eight neighbors. A request may end with ":Hearsay/1".');
  await t.startPeer(await t.seeds(3));
  const [first, stranger] = [await t.peer(), await t.peer()];
  await stranger.say(stranger.request());
  for (const [index, peer] of [first, ...await t.peers(6), await t.lookalike(first)].entries()) {
    await peer.say(peer.connectRequest(index === 1 ? ":Hearsay/1" : ""));
    t.never(() => peer.got("refused")[0], "the peer has fewer than eight neighbors");
    const answer = await peer.expect("New Connect Accepted", "the peer must accept this request");
    t.check(answer.link === peer.link, "the answer must use the connection of the request", answer);
    t.check(answer === peer.firstLine, "the first line back must be the answer", peer.firstLine);
    t.never(() => peer.hangUp, "the connection must stay open");
    t.never(() => peer.got("connect")[0], "neighbors use one connection in both directions");
  }
}
async function testRefusals(t) {
  t.rule("A5", "Send nothing more until a peer accepts. After a refusal, draw another peer.");
  const [common, rare, seeds] = [await t.peers(14), await t.peers(5), await t.seeds(5)];
  for (const [index, seed] of seeds.entries())
    seed.list = [...common, ...rare.slice(index, index + 1)];
  const peers = [...common, ...rare];
  const drawn = [];
  for (const [index, peer] of peers.entries()) {
    peer.answers.connect = () => {
      if (!drawn.includes(peer)) drawn.push(peer);
      const reason = index % 2 === 0 ? "full" : "not Accepted";
      return drawn[12] === peer ? "New Connect Accepted" : `New Connect Refused:${reason}`;
    };
  }
  const livenessMs = t.interval(100);
  const { address } = await t.startPeer(seeds, { livenessMs });
  const neighbor = await t.until(
    () => peers.find(({ link }) => link),
    "the peer has stopped drawing, although other listed peers would accept"
  );
  await neighbor.say(t.gossip());
  for (const peer of peers.filter((one) => one !== neighbor))
    t.never(
      () => peer.got("gossip")[0] ?? peer.got("liveness-request").find(({ link }) => link === peer.greeting?.link),
      `${peer.name} has refused`
    );
  t.rule("A5", "Draw from the lists of all your seeds, until two have accepted or none is left.");
  const expectDrawn = async (listed) => {
    const [request, saw] = [`New Connect Request From:${address}`, "only one peer has accepted"];
    for (const peer of listed) await peer.expect(request, saw, () => peer.greeting);
  };
  await expectDrawn(common);
  await t.idle(2 * livenessMs);
  if (rare.filter(({ greeting }) => greeting).length > 1)
    await expectDrawn(seeds.flatMap(({ link, list }) => link ? list : []));
}
async function testDeadPeers(t) {
  const livenessMs = t.interval(100);
  t.rule("A5", "A list may name dead peers. If a connection fails or ends, draw another.");
  const [dead, live] = [await t.peers(t.downNodesMax), await t.peer()];
  for (const peer of dead) peer.die();
  const dying = await t.peers(Math.min(8, t.downNodesMax));
  for (const [index, peer] of dying.entries()) {
    peer.onLine = ({ link }) => {
      peer.remark("ends the connection without an answer");
      if (index % 2 === 0) link.close();
      else link.reset();
    };
    peer.answers = {};
  }
  const full = await t.peer();
  full.answers.connect = () => "New Connect Refused:full";
  const seeds = await t.seeds(3, [...dying, full, ...dead, live]);
  const dueMs = (dead.length + dying.length) * t.refusalMs;
  const reports = () => seeds.flatMap((seed) => seed.got("dead-node"));
  for (let start = 0; start < 3; start += 1) {
    const { address } = await t.startPeer(seeds, { livenessMs });
    t.never(
      () => reports().find(({ text }) => !text.includes(live.address)),
      "a peer that was no neighbor is not reported"
    );
    const saw = `only ${live.name} would accept, at ${live.address}`;
    await live.expect(
      `New Connect Request From:${address}`,
      saw,
      () => live.got("connect")[0],
      dueMs
    );
  }
  await t.idle(5 * livenessMs);
}
export {
  accepts_default as default
};
