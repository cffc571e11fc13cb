// packages/grader/src/course/stages/generates.ts
async function generates_default(t) {
  const gossipMs = t.interval(100);
  t.rule("A7", "Send all neighbors a message in each --gossip-interval, which is in seconds.");
  const { a, b } = await t.startLinkedPeer({ gossipMs });
  const firsts = [await expectMessage(t, a, 1), await expectMessage(t, b, 1)];
  const isShared = () => a.got("gossip").some(({ text }) => b.copies(text).length > 0);
  await t.until(isShared, `${a.name} and ${b.name} must get the same line`);
  for (const line of firsts) t.checkForm(line, "gossip");
  t.check(firsts.map(numberOf).includes(1), "a neighbor must get message 1 first", firsts[0]);
  await testTenMessages(t, gossipMs);
  await testBeginning(t);
}
var foreignText = "from afar";
function ownMessages(receiver) {
  return receiver.got("gossip").filter(({ text }) => !text.endsWith(foreignText));
}
function numberOf({ text }) {
  return Number(/\d+$/.exec(text)?.[0]);
}
function expectMessage(t, receiver, number, dueMs = 0) {
  return receiver.expect(
    `TIME:${t.program.address}:GOSSIP${number}`,
    `the peer must send its message ${number}`,
    () => ownMessages(receiver)[number - 1],
    dueMs
  );
}
async function testTenMessages(t, gossipMs) {
  t.rule(
    "A7",
    "Wait for the first neighbor, also one that connects to you. Then count from 1 to 10."
  );
  const [c, d, e, down] = [await t.peer(), await t.peer(), await t.peer(), await t.peer()];
  await t.stop();
  down.die();
  await t.startPeer(await t.seeds(3, [down]), { gossipMs });
  const stranger = await t.peer();
  await stranger.say(stranger.request());
  await t.idle(2.5 * gossipMs + t.refusalMs);
  await c.dial();
  const joinedWallMs = Date.now();
  c.sayNow([c.connectRequest()]);
  for (let number = 1; number <= 10; number += 1) {
    const line = await expectMessage(t, c, number);
    t.check(line !== c.firstLine, "the first line back must be the answer", line);
    t.checkForm(line, "gossip");
    t.check(numberOf(line) === number, `this must be message ${number}`, line);
    if (number === 2) await t.join(d);
    if (number === 4) c.sayNow([t.gossip(foreignText)]);
  }
  t.never(() => ownMessages(c)[10], "a peer generates only ten messages");
  const messages = ownMessages(c).slice(0, 10);
  const last = messages[9];
  await d.expect(last.text, `${d.name} has become a neighbor too`);
  for (const { text } of messages.slice(messages.findIndex(({ text: text2 }) => d.copies(text2)[0])))
    await d.expect(text, `${d.name} has become a neighbor too`);
  t.rule("A7", "Wait for one --gossip-interval between two messages. It can be as short as 0.1.");
  if (last.wallMs - joinedWallMs < 7.5 * gossipMs)
    t.failForCertain("ten messages must take nine intervals", last);
  t.timing.checkPace(messages, gossipMs, `the messages must be ${gossipMs} ms apart, and not more`);
  t.rule("A7", "Read the clock for each message. Print the decimals with their leading zeros.");
  t.timing.checkDecimals(messages);
  for (const [index, line] of messages.entries())
    t.timing.checkTime(line, joinedWallMs + (index - 2) * gossipMs);
  await t.idle(1.5 * gossipMs);
  t.rule("A7", "Generate the ten messages only once, whichever neighbors come and go.");
  for (const one of [c, d]) one.sayNow(["New Connect Refused:leaving"]);
  await t.idle();
  await t.join(e);
  t.never(() => e.got("gossip")[0], "a peer generates only ten messages");
  await t.idle(1.5 * gossipMs);
}
async function testBeginning(t) {
  const gossipMs = t.interval(450);
  t.rule("A7", "Send message 1 at most one --gossip-interval after you get your first neighbor.");
  await t.startPeer(await t.seeds(3), { gossipMs });
  const guest = await t.peer();
  const acceptance = await t.join(guest);
  const first = await expectMessage(t, guest, 1, gossipMs);
  const saw = `this message was due within ${gossipMs} ms`;
  if (acceptance) t.timing.checkWaits([[acceptance, first]], 1.5 * gossipMs, saw);
}
export {
  generates_default as default
};
