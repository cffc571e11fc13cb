// packages/grader/src/course/stages/generates.ts
async function generates_default(t) {
  const gossipMs = t.interval(100);
  const expectMessage = (peer, number) => peer.expect(
    `TIME:${t.program.address}:GOSSIP${number}`,
    `the peer must send its message ${number}`,
    () => peer.got("gossip")[number - 1]
  );
  t.rule("A7", "Send all neighbors a message in each --gossip-interval, which is in seconds.");
  const { a, b } = await t.startLinkedPeer({ gossipMs });
  await expectMessage(a, 1);
  await expectMessage(b, 1);
  const isShared = () => a.got("gossip").some(({ text }) => b.copies(text).length > 0);
  await t.until(isShared, `${a.name} and ${b.name} must get the same line`);
  t.rule(
    "A7",
    "Wait for the first neighbor, also one that connects to you. Then count from 1 to 10."
  );
  await t.startPeer(await t.seeds(3), { gossipMs });
  await t.idle(2.5 * gossipMs);
  const [c, d, e] = [await t.peer(), await t.peer(), await t.peer()];
  const joinedMs = performance.now();
  await t.join(c);
  const beganMs = t.clock.nowMs;
  const times = /* @__PURE__ */ new Set();
  for (let number = 1; number <= 10; number += 1) {
    const line = await expectMessage(c, number);
    t.checkForm(line, "gossip");
    t.check(/\d+$/.exec(line.text)?.[0] === `${number}`, `this must be message ${number}`, line);
    t.check(t.clock.nowMs - beganMs < number * gossipMs + 1500, "this message is overdue", line);
    if (number === 2) await t.join(d);
    times.add(line.text.slice(0, line.text.indexOf(":")));
  }
  const last = c.got("gossip")[9];
  t.never(() => c.got("gossip")[10], "a peer generates only ten messages");
  await d.expect(`${last?.text}`, `${d.name} has become a neighbor too`);
  t.rule("A7", "Wait for one --gossip-interval between two messages. It can be a fraction.");
  t.check(
    performance.now() - joinedMs > 7 * gossipMs,
    "ten messages must take nine intervals",
    last
  );
  t.rule("A7", "Read the clock for each message, and print the seconds with decimals.");
  t.check(times.size > 3, "each message must have the current time, with decimals", last);
  await t.idle(1.5 * gossipMs);
  t.rule("A7", "Generate the ten messages only once, whichever neighbors come and go.");
  for (const one of [c, d]) one.sayNow(["New Connect Refused:leaving"]);
  await t.idle();
  await t.join(e);
  t.never(() => e.got("gossip")[0], "a peer generates only ten messages");
  await t.idle(1.5 * gossipMs);
}
export {
  generates_default as default
};
