// packages/grader/src/course/stages/forwards.ts
async function forwards_default(t) {
  t.rule("A8", "Forward the line as it is to all neighbors, also those that connected to you.");
  const { a, b } = await t.startLinkedPeer();
  const guests = await t.peers(1 + t.random.below(2));
  for (const guest of guests) await t.join(guest);
  const neighbors = [a, b, ...guests];
  for (const other of neighbors.slice(1)) await t.warmUp(a, other);
  await t.warmUp(b, a);
  const messages = [
    ...neighbors.map(() => t.gossip()),
    t.gossip().replace(/\d+:GOSSIP/, ""),
    t.gossip().replace(":", "120000:"),
    t.gossip().replace(/\d\d:/, ":").replace(/\d+$/, "10"),
    t.gossip(`at 12:${10 + t.random.below(50)}, 100%s of  the caf\xE9 `),
    t.gossip("", 6e4),
    t.gossip("Liveness Request:Dead Node:Hearsay/1")
  ];
  for (const [index, message] of messages.entries()) {
    const sender = neighbors[index % neighbors.length] ?? a;
    t.rule("A8", "Forward each new line, whatever its form, number and age. Do not trim it.");
    await sender.say(message);
    for (const other of neighbors.filter((one) => one !== sender))
      await other.expect(message, `${other.name} must get this message unchanged`);
    t.rule("A8", "Skip the connection on which the message came. The author is another peer.");
    t.never(() => sender.copies(message)[0], `${sender.name} sent this message`);
  }
}
export {
  forwards_default as default
};
