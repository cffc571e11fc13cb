// packages/grader/src/course/stages/forwards.ts
async function forwards_default(t) {
  t.rule("A8", "Forward the line as it is to all neighbors, also those that connected to you.");
  const { a, b, seeds } = await t.startLinkedPeer();
  const similar = await t.lookalike(a);
  const neighbors = [a, b, ...await t.join(similar) ? [similar] : [], ...await t.guests(5)];
  for (const other of neighbors.slice(1)) await t.warmUp(a, other);
  await t.warmUp(b, a);
  t.rule("A8", "Send gossip only to neighbors.");
  t.never(() => seeds.flatMap((seed) => seed.got("gossip"))[0], "a seed is no neighbor");
  const writtenBy = ({ address }) => t.gossip().replace(/:.*:/, `:${address}:`);
  const messages = [
    // A sends the first of these, and B the second.
    writtenBy(b),
    writtenBy(b),
    ...neighbors.map(() => t.gossip()),
    t.gossip().replace(/\d+:GOSSIP/, ""),
    t.gossip().replace(":", "120000:"),
    t.gossip().replace(/\d\d:/, ":").replace(/\d+$/, "10"),
    t.gossip(`at 12:${10 + t.random.below(50)}, 100%s of  the caf\xE9 `),
    t.gossip("", 6e4),
    t.gossip("Liveness Request:Dead Node:Hearsay/1"),
    t.gossip("New Connect Refused:Liveness Reply:GOSSIP1"),
    t.gossip('"a\\n" \u{1F642}::'),
    `${t.gossip()}:`,
    t.gossip().replace(/\d+:GOSSIP\d/, "10")
  ];
  for (const [index, message] of messages.entries()) {
    const sender = neighbors[index % neighbors.length] ?? a;
    t.rule("A8", "Forward each new line, whatever its form, author and age. Do not trim it.");
    await sender.say(message);
    for (const other of neighbors.filter((one) => one !== sender))
      await other.expect(message, `${other.name} must get this message unchanged`);
    t.rule("A8", "Skip the connection on which the message came. The author is another peer.");
    t.never(() => sender.copies(message)[0], `${sender.name} sent this message`);
  }
  await t.idle(60);
}
export {
  forwards_default as default
};
