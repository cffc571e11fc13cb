// packages/grader/src/course/stages/duplicates.ts
async function duplicates_default(t) {
  const gossipMs = t.interval(100);
  t.rule("A8", "The peer must first forward messages.");
  const { peer, a, b } = await t.startLinkedPeer({ gossipMs });
  const c = await t.peer();
  await t.join(c);
  await t.warmUp(a, b);
  const forbidCopies = (message) => {
    for (const one of [a, b, c])
      t.never(() => one.copies(message)[1], `${one.name} has got this message already`);
  };
  const pass = async (message, from, to) => {
    from.sayNow([message]);
    await to.expect(message, "this message is new");
  };
  t.rule("A9", "Keep the hashes of whole lines in one list for all links, and never drop one.");
  const first = t.gossip().replace(/\d+$/, "1");
  forbidCopies(first);
  await pass(first, a, b);
  for (const sender of [a, b, c]) await sender.say(first);
  await t.idle();
  const endMs = t.clock.nowMs + 800;
  for (let count = 0; count < 300 && t.clock.nowMs < endMs; count += 1)
    await pass(t.gossip(), a, b);
  t.clock.forgetDelays();
  await a.say(first);
  await t.idle();
  t.rule("A8", "Hash the whole line, because two messages may differ in any one field.");
  await pass(first.replace(":", "1:"), a, b);
  await pass(first.replace(":7", ":8"), a, b);
  await pass(`${first}0`, a, b);
  const withText = t.gossip(`${"-".repeat(300)}12`);
  a.sayNow([withText]);
  if (await t.happens(() => b.copies(withText)[0])) await pass(withText.replace(/12$/, "21"), a, b);
  t.rule("A9", "Look a hash up and add it under one lock, before you log or forward.");
  for (let count = 0; count < 10; count += 1) {
    const message = t.gossip();
    forbidCopies(message);
    await c.say(message);
    await pass(message, a, b);
  }
  t.rule("A9", "Add your own messages to the Message List too.");
  const isOwn = ({ text }) => text.includes(peer.address) || text.split(":").length === 3;
  const own = await t.happens(() => b.got("gossip").find(isOwn), 3 * gossipMs);
  if (own !== void 0) {
    forbidCopies(own.text);
    await a.say(own.text);
  }
  await t.idle();
  await pass(t.gossip(), a, b);
}
export {
  duplicates_default as default
};
