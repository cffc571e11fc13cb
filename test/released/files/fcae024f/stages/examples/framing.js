// packages/grader/src/course/stages/framing.ts
var bufferHint = "Keep a buffer of bytes for each connection. Take all complete lines from it, and keep the rest.";
var unknownHint = "Ignore a line that is unknown or lacks a field, and read the next one.";
var brokenHint = "Catch the errors of each connection, and drop its unfinished line.";
var unknownLines = [
  "Extensions:none",
  "",
  "hello",
  "Dead Node:",
  "hello:world",
  "Status:up:since:noon",
  "Dead Node:127.0.0.1:None:1798316301.828:127.0.0.1",
  "Liveness Request",
  "Liveness Reply:",
  "New Connect Request"
];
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
  t.check(!c.got("addresses")[0], "none of these lines is a registration", c.got("addresses")[0]);
  t.check(!c.hangUp, "the connection must stay open", c.hangUp);
  await t.register(c);
  t.rule(void 0, bufferHint);
  const hasty = await t.peer();
  await hasty.say("hello", hasty.address);
  await t.expectList([c, hasty]);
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
function hasRead({ program }, receiver, message) {
  const isReceipt = (line) => line.includes(`Received ${message} from`);
  return receiver.copies(message).length > 0 || program.screen.some(isReceipt);
}
async function expectRead(t, receiver, ...messages) {
  for (const text of messages) {
    const missing = { from: t.program.name, to: receiver.name, text };
    await t.until(() => hasRead(t, receiver, text), "the peer must read this whole line", missing);
  }
}
async function testNeighbors(t) {
  t.rule("A8", "The peer must first forward or log messages.");
  const { a, b, seeds } = await t.startLinkedPeer();
  const isRead = async (sender, message = t.gossip()) => {
    await sender.say(message);
    return t.happens(() => hasRead(t, b, message), 1e3);
  };
  const pass = async (...messages) => {
    await a.say(...messages);
    await expectRead(t, b, ...messages);
  };
  if (!await isRead(a)) await pass(t.gossip());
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
  if (await isRead(a, t.gossip("\xE9"))) {
    await pass(t.gossip("x").padEnd(1023, "x"));
    t.rule(void 0, "Decode only whole lines, because a piece can end inside a character.");
    const accented = t.gossip("\xE9");
    const bytes = Buffer.from(`${accented}
`);
    await a.sayPiece(bytes.subarray(0, -2));
    await a.sayPiece(bytes.subarray(-2));
    await expectRead(t, b, accented);
  }
  t.rule(void 0, unknownHint);
  await a.say(...unknownLines);
  for (const line of unknownLines) t.never(() => b.copies(line)[0], "this line is not gossip");
  for (const seed of seeds.filter(({ link, hangUp }) => link?.isOpen && !hangUp)) {
    seed.sayNow(["hello"]);
    t.never(() => seed.hangUp, "the connection must stay open");
  }
  await pass(t.gossip());
  const usual = await t.peer();
  if (await t.join(usual) && await isRead(usual)) await testNewcomers(t, a, b);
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
  t.rule(void 0, "Neighbors can join while you forward. Guard their list with a lock.");
  for (const guest of await t.peers(3)) {
    await guest.dial();
    await t.idle();
    const messages = Array.from({ length: 200 }, () => t.gossip());
    a.sayNow(messages);
    guest.sayNow([guest.connectRequest()]);
    await expectRead(t, b, ...messages);
    if (b.copies(message)[0])
      for (const text of messages) await b.expect(text, `${b.name} must get every message`);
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
}
export {
  framing_default as default
};
