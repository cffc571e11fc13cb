// packages/grader/src/course/stages/accepts.ts
async function accepts_default(t) {
  t.rule("A5", 'Accept at least eight neighbors. A request may end with ":Hearsay/1".');
  await t.startPeer(await t.seeds(3));
  for (const [index, peer] of (await t.peers(8)).entries()) {
    await peer.say(peer.connectRequest(index === 1 ? ":Hearsay/1" : ""));
    t.never(() => peer.got("refused")[0], "the peer has fewer than eight neighbors");
    await peer.expect("New Connect Accepted", "the peer must accept this request");
    t.never(() => peer.hangUp, "the connection must stay open");
  }
  await t.stop();
  t.rule("A5", "Send nothing more until a peer accepts. After a refusal, draw another peer.");
  const peers = await t.peers(14);
  const refusing = /* @__PURE__ */ new Set();
  for (const peer of peers) {
    peer.answers.connect = () => {
      if (refusing.size < 12) refusing.add(peer);
      return refusing.has(peer) ? "New Connect Refused:full" : "New Connect Accepted";
    };
  }
  const livenessMs = t.interval(100);
  await t.startPeer(await t.seeds(3, peers), { livenessMs });
  const neighbor = await t.until(
    () => peers.find(({ link }) => link),
    "the peer has stopped drawing, although other listed peers would accept"
  );
  await neighbor.say(t.gossip());
  for (const peer of peers.filter((one) => refusing.has(one)))
    t.never(
      () => peer.got("gossip")[0] ?? peer.got("liveness-request").find(({ link }) => link === peer.greeting?.link),
      `${peer.name} has refused`
    );
  await t.idle(2 * livenessMs);
  await t.stop();
  t.rule("A5", "A list may name dead peers. If a connection fails or ends, draw another.");
  const [dead, live] = [await t.peers(t.downNodesMax), await t.peer()];
  for (const peer of dead) peer.die();
  const dying = await t.peers(Math.min(8, t.downNodesMax));
  for (const peer of dying) peer.onLine = () => peer.die("dies before it answers");
  const seeds = await t.seeds(3, [...dying, ...dead, live]);
  const dueMs = (dead.length + dying.length) * t.refusalMs;
  const reports = () => seeds.flatMap((seed) => seed.got("dead-node"));
  for (let start = 0; start < 3; start += 1) {
    const { address } = await t.startPeer(seeds, { livenessMs });
    t.never(
      () => reports().find(({ text }) => !text.includes(live.address)),
      "a peer that was no neighbor is not reported"
    );
    const saw = `only ${live.name} is up, at ${live.address}`;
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
