// packages/grader/src/course/stages/seed-lists.ts
async function seed_lists_default(t) {
  await t.startSeed();
  const [a, b] = [await t.peer(), await t.peer()];
  const peers = [a, b, ...await t.peers(3 + t.random.below(2))];
  const register = async (peer, suffix = "") => {
    const answer2 = await t.register(peer, suffix);
    const { text, addresses } = answer2;
    t.check(text === addresses.join(), "the form must be ADDRESS,ADDRESS,\u2026", answer2);
    t.check(addresses.includes(peer.address), `this list lacks the asker, ${peer.address}`, answer2);
    t.check(new Set(addresses).size === addresses.length, "this list names a peer twice", answer2);
    const stranger = addresses.find((one) => !peers.some(({ address }) => address === one));
    t.check(!stranger, `no peer has registered ${stranger}`, answer2);
  };
  t.rule("A2", "Add the address in the line to a list, and send the list, joined by commas.");
  await register(a);
  t.rule("A2", "Keep reading from each connection, in a thread of its own or in an event loop.");
  t.never(() => a.hangUp, "the connection must stay open");
  for (const peer of peers.slice(2)) await register(peer);
  t.rule("A2", 'Cut ":Hearsay/1" off the registration before you store the address.');
  await register(b, ":Hearsay/1");
  t.rule("A2", "Answer a repeated registration too, but leave the list as it is.");
  await register(a);
  t.rule("A2", "Ignore gossip in the seed.");
  const message = t.gossip();
  await b.say(message);
  t.never(() => peers.flatMap((peer) => peer.copies(message))[0], "a seed never gossips");
  t.rule("A2", "Keep every peer in the list, even if its connection has closed.");
  await t.idle();
  b.remark("closes its connection");
  b.link?.close();
  const answer = await t.expectList(peers);
  t.rule("A2", "Keep the peers in the order of their first registration. A set has no order.");
  const oldestFirst = [a, ...peers.slice(2), b].map(({ address }) => address);
  t.checkOrder(answer, oldestFirst);
  t.rule("A2", "Send the whole list in its order, however long it is.");
  const crowd = await t.peers(70 + t.random.below(15));
  for (const peer of crowd) await t.register(peer);
  t.checkOrder(await t.expectList([...peers, ...crowd]), oldestFirst);
}
export {
  seed_lists_default as default
};
