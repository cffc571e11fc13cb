// packages/grader/src/course/stages/framing.ts
var bufferHint = "Keep a buffer of bytes for each connection. Take all complete lines from it, and keep the rest.";
var unknownHint = "Ignore a line that is unknown or lacks a field, and read the next one.";
var brokenHint = "Catch the errors of each connection, and drop its unfinished line.";
var unknownLines = /* @__PURE__ */ new Set([
  "Extensions:none",
  "",
  "hello",
  "Dead Node:",
  "hello:world",
  "Status:up:since:noon",
  "Dead Node:127.0.0.1:None:1798316301.828:127.0.0.1",
  "Liveness Request",
  "Liveness Reply:",
  "New Connect Request",
  "New Connect Request From:",
  "Liveness Request:",
  "127.0.0.1",
  "127.0.0.1:",
  "1798316301.828:127.0.0.1",
  "1798316301.828:127.0.0.1:7001:",
  "GOSSIP3",
  "caf\xE9 ".padEnd(1022, "x")
]);
async function framing_default(t) {
  await testSeed(t);
  await t.stop();
  await testNeighbors(t);
  await t.stop();
  await testAnswers(t);
}
async function testSeed(t) {
  await t.startSeed();
  const [a, b, c] = [await t.peer(), await t.peer(), await t.peer()];
  t.rule(void 0, bufferHint);
  const cut = -1 - t.random.below(3);
  await a.sayPiece(a.address.slice(0, cut));
  await t.register(b);
  await a.sayPiece(`${a.address.slice(cut)}
`);
  await t.expectList([a, b]);
  t.rule(void 0, unknownHint);
  await c.say(...unknownLines);
  await t.idle();
  t.check(!c.firstLine, "none of these lines is a registration", c.firstLine);
  t.check(!c.hangUp, "the connection must stay open", c.hangUp);
  await t.register(c);
  t.rule(void 0, bufferHint);
  const hasty = await t.peer();
  await hasty.say("hello", hasty.address);
  await t.expectList([c, hasty]);
  await testReports(t, hasty);
  t.rule(void 0, brokenHint);
  const [d, e] = [await t.peer(), await t.peer()];
  await d.sayPiece("127.0");
  await t.idle();
  d.link?.reset();
  d.remark("resets its connection");
  await e.say(e.address, e.address, e.address);
  e.link?.close();
  e.remark("closes its connection before the answers");
  await t.idle(100);
  await t.register(await t.peer());
}
async function testReports(t, reporter) {
  const [a, b, c, d] = [await t.peer(), await t.peer(), await t.peer(), await t.peer()];
  for (const one of [a, b, c, d]) await t.register(one);
  const isListed = async ({ address }) => {
    await t.idle();
    return (await t.register(await t.peer())).addresses.includes(address);
  };
  for (const one of [a, b, c, d]) one.die();
  await reporter.say(reporter.report(a));
  const removes = await t.retry(async () => !await isListed(a));
  if (!removes || !await isListed(d) || reporter.hangUp) return;
  await reporter.say(`Dead Node:${d.address}`, reporter.report(b), reporter.report(c));
  await t.expectList([], [b, c], t.refusalMs);
  t.rule(void 0, unknownHint);
  await t.expectList([d]);
}
function hasRead({ program }, receiver, message) {
  const isReceipt = (line) => line.includes(`Received ${message} from`);
  return receiver.copies(message).length > 0 || program.screen.some(isReceipt);
}
async function expectRead(t, receiver, ...messages) {
  for (const text of messages) {
    if (hasRead(t, receiver, text)) continue;
    const missing = { from: t.program.name, to: receiver.name, text };
    await t.until(() => hasRead(t, receiver, text), "the peer must read this whole line", missing);
  }
}
async function isRead(t, sender, receiver, message = t.gossip()) {
  await sender.say(message);
  return t.happens(() => hasRead(t, receiver, message), 1e3);
}
async function testNeighbors(t) {
  t.rule("A8", "The peer must first forward or log messages.");
  const { a, b, seeds } = await t.startLinkedPeer();
  if (!await isRead(t, a, b)) {
    const message = t.gossip();
    await a.say(message);
    await expectRead(t, b, message);
  }
  t.rule(void 0, unknownHint);
  for (const seed of seeds.filter(({ link, hangUp }) => link?.isOpen && !hangUp)) {
    seed.sayNow(["hello"]);
    t.never(() => seed.hangUp, "the connection must stay open");
  }
  await t.idle();
  await testLink(t, a, b);
  const guest = await t.peer();
  if (!await t.join(guest) || !await isRead(t, guest, b)) return;
  await testLink(t, guest, b);
  await testNewcomers(t, a, b);
}
async function testLink(t, a, b) {
  const pass = async (...messages) => {
    await a.say(...messages);
    await expectRead(t, b, ...messages);
  };
  t.rule(void 0, bufferHint);
  await pass(...Array.from({ length: 3 + t.random.below(3) }, () => t.gossip()));
  const [whole, split, cut] = [t.gossip(), t.gossip(), 5 + t.random.below(25)];
  await a.sayPiece(`${whole}
${split.slice(0, cut)}`);
  await b.say(t.gossip());
  await a.sayPiece(split.slice(cut));
  await a.sayPiece("\n");
  await expectRead(t, b, whole, split);
  await pass(...Array.from({ length: 120 }, () => t.gossip()));
  if (await isRead(t, a, b, t.gossip("\xE9\u{1F642}"))) {
    await pass(...[..."xyz"].map((letter) => t.gossip(letter).padEnd(1023, letter)));
    t.rule(void 0, "Decode only whole lines, because a piece can end inside a character.");
    const accented = t.gossip("\xE9\u{1F642}");
    const bytes = Buffer.from(`${accented}
`);
    for (const piece of [bytes.subarray(0, -6), bytes.subarray(-6, -3), bytes.subarray(-3)])
      await a.sayPiece(piece);
    await expectRead(t, b, accented);
  }
  t.rule(void 0, unknownHint);
  const count = a.received.length;
  await a.say(...unknownLines);
  const isAnswer = ({ kind }) => ["other", "liveness-reply", "accepted"].includes(kind);
  t.never(() => a.received.slice(count).find(isAnswer), "none of these lines needs an answer");
  const isUnknown = ({ text }) => unknownLines.has(text);
  t.never(() => b.received.find(isUnknown), "this line is not gossip");
  await pass(t.gossip());
}
async function testNewcomers(t, a, b) {
  const expectAnswer = (one) => one.expect(
    "New Connect Accepted",
    "this request is whole",
    () => one.got("accepted")[0] ?? one.got("refused")[0]
  );
  const [slow, hasty, odd] = [await t.peer(), await t.peer(), await t.peer()];
  t.rule(void 0, "Read the first line of a connection with the same buffer as all others.");
  const message = t.gossip();
  await hasty.say(hasty.connectRequest(), message);
  await expectRead(t, b, message);
  t.rule(void 0, "Neighbors can join while you forward. Answer and add each under one lock.");
  for (const guest of await t.peers(3)) {
    await guest.dial();
    await t.idle();
    const messages = Array.from({ length: 200 }, () => t.gossip());
    a.sayNow(messages);
    guest.sayNow([guest.connectRequest()]);
    await expectRead(t, b, ...messages);
    const lacking = b.copies(message)[0] ? messages.filter((text) => !b.copies(text)[0]) : [];
    for (const text of lacking) await b.expect(text, `${b.name} must get every message`);
    if (await expectAnswer(guest) !== guest.firstLine)
      t.failForCertain("the first line back must be the answer", guest.firstLine);
  }
  t.rule(void 0, "Accept only a connect request. Ignore other first lines, and keep reading.");
  await odd.say("hello", "hello:world", odd.replyTo({ text: odd.request(t.program.address) }));
  await t.idle();
  t.check(!odd.got("accepted")[0], `${odd.name} has not asked`, odd.got("accepted")[0]);
  await odd.say(odd.connectRequest());
  await expectAnswer(odd);
  t.rule(void 0, "Catch the errors of each new connection, and do not read where you accept.");
  const [broken, next] = [await t.peer(), await t.peer()];
  await broken.dial();
  broken.link?.close();
  broken.remark("connects, and closes without a line");
  for (const piece of ["Live", `New Connect Request From:${t.ip}
`]) {
    await broken.dial();
    await broken.sayPiece(piece);
    await t.idle();
    t.check(!broken.got("accepted")[0], "this request lacks the port", broken.got("accepted")[0]);
    broken.link?.reset();
    broken.remark("resets its connection");
  }
  await slow.sayPiece(slow.connectRequest().slice(0, 8));
  await next.say(next.connectRequest());
  await expectAnswer(next);
  const later = t.gossip();
  await a.say(later);
  await expectRead(t, b, later);
  t.rule(void 0, bufferHint);
  await slow.sayPiece(`${slow.connectRequest().slice(8)}
`);
  await expectAnswer(slow);
}
async function testAnswers(t) {
  t.rule(void 0, "Read an answer like all other lines, and keep its buffer for the later ones.");
  const [b, listed, seeds] = [await t.peer(), await t.peers(99), await t.seeds(2)];
  for (const seed of seeds) seed.answers = {};
  let drawn;
  for (const one of listed) {
    one.answers.connect = () => {
      drawn ??= one;
      return drawn === one ? void 0 : "New Connect Accepted";
    };
  }
  const peer = await t.startPeer(seeds);
  const list = [...listed, peer].map(({ address }) => address).join();
  for (let count = 0; count < 10; count += 1) {
    const seed = await t.happens(() => drawn ?? seeds.find(({ received }) => received[0]));
    if (seed === void 0 || seed === drawn) break;
    seed.link = seed.received.shift()?.link;
    for (const piece of [list.slice(0, 7), `${list.slice(7)}
`]) await seed.sayPiece(piece);
  }
  for (const seed of seeds) seed.answerFromNowOn(list);
  const request = {
    from: peer.name,
    to: "a peer",
    text: `New Connect Request From:${peer.address}`
  };
  const a = drawn ?? t.fail("the peer must read a list of 100 peers that comes in pieces", request);
  a.link = a.greeting?.link;
  await b.say(b.connectRequest());
  const message = t.gossip();
  await a.sayPiece("New Connect Acc");
  await a.sayPiece(`epted
${message}
`);
  await expectRead(t, b, message);
  const logged = peer.screen.find((line) => line.includes(`Peer List ${list.slice(0, 100)}`));
  t.check(!logged || logged.includes(list.slice(0, -20)), "the peer has cut a long Peer List off");
  await testLongList(t, listed);
}
async function testLongList(t, listed) {
  for (const one of listed) one.answers.connect = () => "New Connect Refused:full";
  const { address } = await t.startPeer(await t.seeds(2, listed));
  t.rule(void 0, "Keep all peers of a Peer List. It may have 100.");
  if (!await t.happens(() => listed.filter(({ greeting }) => greeting)[14])) return;
  const request = `New Connect Request From:${address}`;
  for (const one of listed) await one.expect(request, "no peer has accepted", () => one.greeting);
}
export {
  framing_default as default
};
