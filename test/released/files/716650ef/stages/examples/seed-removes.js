// packages/grader/src/course/stages/seed-removes.ts
var probeMs = 3e3;
async function seed_removes_default(t) {
  await t.startSeed();
  const [a, b, c, d] = [await t.peer(), await t.peer(), await t.peer(), await t.peer()];
  t.rule("A2", "The seed must first answer registrations.");
  const only = await t.peer();
  await t.register(only);
  t.rule("A12", "Accept a report on any connection, from any node. The list may become empty.");
  only.die();
  await a.say(a.report(only));
  await t.expectList([], [only]);
  await a.dial();
  t.rule("A2", "The seed must first answer registrations.");
  const bystanders = await t.peers(3 + t.random.below(2));
  const all = [b, ...t.random.shuffle([a, c, d]), ...bystanders];
  for (const peer of all) await t.register(peer);
  const before = await t.expectList(all);
  const hasOrder = before.text.includes(all.map(({ address }) => address).join());
  const similar = await t.lookalike(b);
  const { addresses } = await t.register(similar);
  if (addresses.includes(similar.address)) all.push(similar);
  const keepsConnections = !a.hangUp;
  const report = async (text) => {
    if (a.hangUp && !keepsConnections) await a.dial();
    await a.say(text);
    await t.idle();
    t.check(!keepsConnections || !a.hangUp, "the connection must stay open", a.hangUp);
  };
  t.rule("A12", 'Remove the peer whose IP and port follow "Dead Node:", and no other.');
  b.die();
  await report(a.report(b));
  const answer = await t.expectList(all.slice(1), [b]);
  t.rule("A12", "A removal must leave the other peers in their order.");
  if (hasOrder)
    t.checkOrder(
      answer,
      addresses.filter((one) => one !== b.address)
    );
  t.rule(
    "A12",
    "A report may name a peer that is not listed, or no longer. Keep reading after it."
  );
  const [newest, unknown] = [await t.peer(), await t.peer()];
  await t.register(newest);
  unknown.die("is down, and has never registered");
  for (const dead of [b, unknown, { address: `127.0.0.2:${a.port}` }]) await report(a.report(dead));
  await t.expectList([...all.slice(1), newest], [b, unknown]);
  t.rule("A12", "Read every report, and from the left, because the number of its fields varies.");
  c.die();
  await report(a.report(c, t.ip));
  await t.expectList([a, d], [c]);
  t.rule("A12", 'Accept a report on any connection, and also if it ends with ":Hearsay/1".');
  d.die();
  await a.dial();
  await a.say(`${a.report(d)}:Hearsay/1`);
  await t.expectList([a], [d]);
  t.rule("A12", "Forget a removed peer completely, so that it can register again as the newest.");
  await b.listen();
  await b.dial();
  await t.register(b);
  const afterReturn = await t.expectList([a, newest, b], [c, d]);
  if (hasOrder) t.checkOrder(afterReturn, [newest.address, b.address]);
  t.check(!keepsConnections || !b.hangUp, "the connection must stay open", b.hangUp);
  t.rule("A12", 'Compare whole addresses. A report in the literal form may end with ":Hearsay/1".');
  similar.die();
  await report(`${a.report(similar, t.ip)}:Hearsay/1`);
  await t.expectList([a, b, ...bystanders], [similar]);
  t.rule("A12", "Remove a peer each time that it dies, even if its connection is still open.");
  b.freeze();
  await report(a.report(b));
  await t.expectList([a], [b], probeMs);
}
export {
  seed_removes_default as default
};
