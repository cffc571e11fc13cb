// packages/grader/src/course/stages/seed-lists.ts
var peersMax = 100;
async function seed_lists_default(t) {
  await t.startSeed();
  const [a, b, c] = [await t.peer(), await t.peer(), await t.peer()];
  const oldestFirst = /* @__PURE__ */ new Set();
  const register = async (peer, suffix = "") => {
    oldestFirst.add(peer.address);
    await t.idle();
    const answer = await t.register(peer, suffix);
    const { text, addresses } = answer;
    t.check(text === addresses.join(), "the form must be ADDRESS,ADDRESS,\u2026", answer);
    t.check(addresses.includes(peer.address), `this list lacks the asker, ${peer.address}`, answer);
    t.check(new Set(addresses).size === addresses.length, "this list names a peer twice", answer);
    const stranger = addresses.find((one) => !oldestFirst.has(one));
    t.check(!stranger, `no peer has registered ${stranger}`, answer);
    const lost2 = [...oldestFirst].find((one) => !addresses.includes(one));
    t.check(!lost2, `this list lacks ${lost2}`, answer);
    const { demand } = t;
    t.rule("A2", "Keep the peers in the order of their first registration. A set has no order.");
    t.checkOrder(answer, [...oldestFirst]);
    t.demand = demand;
  };
  t.rule("A2", "Add the address in the line to a list, and send the list, joined by commas.");
  await register(a);
  t.rule("A2", "Keep reading from each connection, in a thread of its own or in an event loop.");
  const staying = await t.peers(2 + t.random.below(2));
  const hangUp = () => [a, ...staying].find((peer) => peer.hangUp)?.hangUp;
  t.never(hangUp, "the connection must stay open");
  for (const peer of [c, ...staying]) await register(peer);
  t.rule("A2", 'Cut ":Hearsay/1" off the registration before you store the address.');
  await register(b, ":Hearsay/1");
  t.rule("A2", "Compare whole addresses, because one can be the start of another.");
  await register(await t.lookalike(a));
  t.rule("A2", "Answer a repeated registration too, but leave the list as it is.");
  await register(a);
  await register(a, ":Hearsay/1");
  t.rule("A2", "Ignore gossip in the seed.");
  for (const message of [t.gossip(), t.gossip().replace(/\d+:GOSSIP/, ""), t.gossip("hello")]) {
    await b.say(message);
    t.never(() => [a, b, c].flatMap((peer) => peer.copies(message))[0], "a seed never gossips");
  }
  await register(b);
  t.rule("A2", "Keep every peer in the list, even if its connection has closed.");
  b.remark("closes its connection");
  b.link?.close();
  c.remark("resets its connection");
  c.link?.reset();
  await t.idle(100);
  await register(await t.peer());
  t.rule("A2", "A listed peer keeps its place if it registers over a new connection.");
  await c.dial();
  await register(c);
  t.rule("A2", "Send the whole list, and keep all connections. There may be 100 peers.");
  const hasty = await t.peers(4);
  for (const peer of await t.peers(peersMax - oldestFirst.size - hasty.length)) {
    staying.push(peer);
    await t.register(peer);
  }
  t.rule("A2", "Keep and send up to 100 peers. Use a lock, as they can register at once.");
  for (const peer of hasty) await peer.dial();
  await t.idle();
  for (const peer of hasty) peer.sayNow([peer.address]);
  for (const peer of hasty)
    await peer.expect("ADDRESS,ADDRESS,\u2026", "the seed must answer", () => peer.firstLine);
  await t.idle();
  const full = await t.register(a);
  const lost = [a, ...staying, ...hasty].find(({ address }) => !full.addresses.includes(address));
  t.check(!lost, `this list lacks ${lost?.name}, ${lost?.address}`, full);
  t.checkOrder(full, [...oldestFirst]);
}
export {
  seed_lists_default as default
};
