// packages/grader/src/course/stages/whole-network.ts
var quietMs = 10200;
var quietHint = "Remove the timeout from a socket that you keep. Silence does not end a link.";
async function whole_network_default(t) {
  const livenessMs = t.interval(400);
  const wakeQuietPeer = await startQuietPeer(t);
  const network = t.network();
  const join = async (intervals = { gossipMs: livenessMs, livenessMs }) => {
    t.rule("A5", "Find the last line between your own seeds and peers that got no right answer.");
    const peer = await network.startPeer(intervals);
    const isListed = () => t.entries.some(({ from, to }) => from.startsWith("seed") && to === peer.name);
    await t.until(isListed, `${peer.name} has got no Peer List`);
    const hasNeighbor = () => network.peers.length === 1 || network.neighborsOf(peer).length > 0;
    await t.until(hasNeighbor, `${peer.name} has found no neighbor`, void 0, t.refusalMs);
    await t.idle(100);
    return peer;
  };
  const expectSpread = async (send, peers) => {
    const sent = /* @__PURE__ */ new Set();
    const lines = () => network.lines("gossip").filter(({ text }) => sent.has(text));
    const unreached = () => peers.find(({ name }) => !lines().some((line) => line.to === name));
    await t.retry(() => {
      const message = t.gossip();
      sent.add(message);
      send(message);
      return t.happens(() => !unreached(), 500);
    });
    const missing2 = {
      from: "a neighbor",
      to: `${unreached()?.name}`,
      text: `${[...sent].at(-1)}`
    };
    t.check(!unreached(), "the message must pass through the whole network", missing2);
  };
  await network.startSeeds(3);
  const first = await join({});
  const [quietSinceMs, eventCount] = [performance.now(), t.events.length];
  const toFirst = await network.visit(first);
  for (let left = 4; left > 0; left -= 1) await join();
  const degreeOf = (peer) => network.neighborsOf(peer).length;
  const victim = network.peers.slice(1).toSorted((a, b) => degreeOf(b) - degreeOf(a))[0];
  const expectDelivery = () => {
    t.rule("A8", "Look in the replay for the peer at which the message stops.");
    const live = network.peers.filter(({ isStopped }) => !isStopped);
    return expectSpread(toFirst, live);
  };
  await expectDelivery();
  t.rule("A11", "Check that your peer understands the liveness replies of your own peer.");
  const isAbout = ({ address }, text) => text.includes(`Node:${address}:`);
  const isFalse = ({ text }) => network.peers.some((peer) => !peer.isStopped && isAbout(peer, text));
  t.never(() => network.lines("dead-node").find(isFalse), "this peer is alive");
  t.rule("A11", "The neighbors of a killed peer must report it.");
  await network.kill(victim);
  const missing = { from: "a neighbor", to: "a seed", text: `Dead Node:${victim.address}:TIME:ME` };
  const dueMs = 5 * livenessMs + t.checkMs;
  await t.until(() => network.lines("dead-node")[0], `${victim.name} is dead`, missing, dueMs);
  await t.idle(livenessMs);
  await join();
  await expectDelivery();
  t.rule("A12", "Check that your seed understands the reports of your own peer.");
  for (const seed of network.seeds) {
    const isInformed = network.lines("dead-node").some(({ to }) => to === seed.name);
    let list = await network.listOf(seed);
    const isStale = () => isInformed && list.text.includes(victim.address);
    if (isStale()) {
      await t.idle(1500 + t.refusalMs);
      list = await network.listOf(seed);
    }
    t.check(!isStale(), `this list must not name ${victim.name}, ${victim.address}`, list);
  }
  t.rule(void 0, quietHint);
  while (performance.now() < quietSinceMs + quietMs) await t.idle();
  for (const event of t.events.slice(eventCount)) {
    if (event.kind === "hung-up" && event.from.startsWith("seed") && event.to === first.name)
      t.fail(`${event.from} has closed its quiet connection to ${event.to}`);
  }
  await wakeQuietPeer();
}
async function startQuietPeer(t) {
  t.rule("A8", "The peer must first forward messages.");
  const { peer, a, b, seeds } = await t.startLinkedPeer();
  const [guests, stranger, old] = [await t.guests(1), await t.peer(), t.gossip()];
  await stranger.say(stranger.request());
  await t.warmUp(a, b);
  for (let count = 0; count < 2; count += 1) await a.say(old);
  await t.warmUp(a, b);
  const open = [a, b, ...guests, stranger, ...seeds].filter(({ link }) => link?.isOpen);
  const ignoresCopies = b.copies(old).length === 1;
  t.entries.length = 0;
  return async () => {
    t.record({ from: peer.name, text: "runs beside the network, and has had ten quiet seconds" });
    const closed = open.find(({ hangUp }) => hangUp);
    t.check(!closed, `${peer.name} has closed its quiet connection to ${closed?.name}`);
    for (const sender of [a, ...guests]) await t.warmUp(sender, b);
    if (!ignoresCopies) return;
    t.rule("A9", "Never drop a hash from the Message List, however old it is.");
    await a.say(old);
    t.never(() => b.copies(old)[1], `${b.name} got this message ten seconds ago`, {
      isCertain: true
    });
    await t.warmUp(a, b);
  };
}
export {
  whole_network_default as default
};
