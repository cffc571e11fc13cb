// packages/grader/src/course/stages/connects.ts
async function connects_default(t) {
  const expectRequest = async (peer) => {
    const request = `New Connect Request From:${t.program.address}`;
    const saw = `a seed has listed ${peer.name}, ${peer.address}`;
    t.checkForm(await peer.expect(request, saw, () => peer.greeting), "connect");
  };
  const [a, b] = [await t.peer(), await t.peer()];
  t.rule("A4", "Merge the lists of all your seeds, and send the connect requests at once.");
  const seeds = await t.seeds(3);
  let first;
  for (const seed of seeds) {
    seed.answers.addresses = () => {
      first ??= seed;
      return `${(seed === first ? a : b).address},${t.program.address}`;
    };
  }
  await t.startPeer(seeds);
  await expectRequest(a);
  await t.happens(() => b.greeting, 1e3);
  if (seeds.filter(({ link }) => link).length > 1) await expectRequest(b);
  t.rule("A5", "Keep the connection to a neighbor, and use it for all messages.");
  t.never(() => a.hangUp ?? b.hangUp, "the connection must stay open");
  t.rule("A4", "A peer may be in several lists, but it is in their union only once.");
  const agreeing = await t.seeds(5);
  for (const seed of agreeing) seed.answers = {};
  const own = await t.startPeer(agreeing);
  const similar = await t.lookalike(own);
  for (const seed of agreeing) seed.answerFromNowOn(`${own.address},${similar.address}`);
  t.never(() => similar.got("connect")[1], `${similar.name} is a neighbor already`);
  t.rule("A4", "Your own address can be anywhere in a list. Compare whole addresses to find it.");
  await expectRequest(similar);
  await t.idle(100);
  t.rule("A4", "Remove your own address from the union.");
  t.check(!await t.program.wasDialed(), "your peer has connected to itself");
  t.rule("A5", "Stop drawing when two, three or four peers have accepted. n may be 1.");
  const peers = await t.peers(7 + t.random.below(5));
  const listing = await t.seeds(3, peers);
  const requests = () => t.entries.filter(({ kind }) => kind === "connect");
  const counts = /* @__PURE__ */ new Set();
  for (let start = 0; start < (counts.size > 1 ? 25 : 5); start += 1) {
    await t.startPeer(start === 1 ? listing.slice(0, 1) : listing);
    t.never(() => requests()[4], "four peers have accepted already", { isCertain: true });
    await t.until(
      () => peers.filter(({ link }) => link)[1],
      "the peer needs at least two neighbors"
    );
    await t.idle(start === 0 ? 200 : void 0);
    const again = peers.flatMap((peer) => peer.got("connect").slice(1))[0];
    t.check(!again, "this peer is a neighbor already", again);
    counts.add(requests().length);
  }
}
export {
  connects_default as default
};
