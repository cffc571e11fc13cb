// packages/grader/src/course/stages/seed-removes.ts
async function seed_removes_default(t) {
  await t.startSeed();
  const [a, b, c, d] = [await t.peer(), await t.peer(), await t.peer(), await t.peer()];
  t.rule("A2", "The seed must first answer registrations.");
  const bystanders = await t.peers(3 + t.random.below(2));
  const all = [b, ...t.random.shuffle([a, c, d]), ...bystanders];
  for (const peer of all) await t.register(peer);
  const before = await t.expectList(all);
  const hasOrder = before.text.startsWith(all.map(({ address }) => address).join());
  t.rule("A12", 'Remove the peer whose IP and port follow "Dead Node:", and no other.');
  b.die();
  if (a.hangUp) await a.dial();
  await a.say(a.report(b));
  const answer = await t.expectList(all.slice(1), [b]);
  t.rule("A12", "A removal must leave the other peers in their order.");
  if (hasOrder) t.checkOrder(answer, before.addresses.slice(1));
  t.rule("A12", "A report may name a peer that is not listed. Compare whole addresses.");
  const newest = await t.peer();
  await t.register(newest);
  if (a.hangUp) await a.dial();
  await a.say(a.report(b));
  await a.say(a.report({ address: a.address.slice(0, -1) }));
  await a.say(a.report({ address: `127.0.0.2:${a.port}` }));
  await t.expectList([...all.slice(1), newest], [b]);
  t.rule("A12", "Read a report from the left, because the number of its last fields varies.");
  c.die();
  if (a.hangUp) await a.dial();
  await a.say(a.report(c, t.ip));
  await t.expectList([a, d], [c]);
  t.rule("A12", 'Accept a report on any connection, and also if it ends with ":Hearsay/1".');
  d.die();
  await a.dial();
  await a.say(`${a.report(d)}:Hearsay/1`);
  await t.expectList([a], [d]);
  t.rule("A12", "Forget a removed peer completely, so that it can register again.");
  await b.listen();
  await b.dial();
  await t.register(b);
  await t.expectList([a, b], [c, d]);
  t.check(!b.hangUp || newest.hangUp, "the connection must stay open", b.hangUp);
  b.die();
  if (a.hangUp) await a.dial();
  await a.say(a.report(b));
  await t.expectList([a], [b]);
}
export {
  seed_removes_default as default
};
