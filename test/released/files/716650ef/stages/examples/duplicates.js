// packages/grader/src/course/stages/duplicates.ts
var [batchCount, batchSize] = [21, 100];
var collisionsMax = 2;
async function duplicates_default(t) {
  t.rule("A8", "The peer must first forward messages.");
  const { a, b } = await t.startLinkedPeer();
  const c = await t.peer();
  await t.join(c);
  await t.warmUp(a, b);
  t.rule("A9", "Keep the hashes of whole lines in one list for all links, and never drop one.");
  const first = t.gossip().replace(/\d+$/, "1");
  forbidCopies(t, first, [a, b, c]);
  await pass(first, a, b);
  for (const sender of [a, b, c]) await sender.say(first);
  await t.idle();
  await testSimilar(t, first, a, b);
  t.rule("A9", "Look a hash up and add it under one lock, before you log or forward.");
  for (let count = 0; count < 10; count += 1) {
    const message = t.gossip();
    forbidCopies(t, message, [a, b, c]);
    await c.say(message);
    await pass(message, a, b);
  }
  await testMany(t, a, b, c);
  await testChanges(t);
}
function forbidCopies(t, message, receivers) {
  for (const one of receivers) {
    const saw = `${one.name} has got this message already`;
    t.never(() => one.copies(message)[1], saw, { isCertain: true });
  }
}
async function pass(message, from, to) {
  from.sayNow([message]);
  await to.expect(message, "this message is new");
}
async function repeat(t, messages, from, to) {
  for (const message of messages) {
    forbidCopies(t, message, [to]);
    await from.say(message);
  }
  await t.idle();
  await pass(t.gossip(), from, to);
}
async function testSimilar(t, first, a, b) {
  t.rule("A8", "Hash the whole line as it is, because two messages may differ in any one byte.");
  const passed = [];
  const passAfter = async (sample, ...similar) => {
    a.sayNow([sample]);
    if (!await t.happens(() => b.copies(sample)[0])) return;
    passed.push(sample);
    for (const message of similar) await pass(message, a, b);
  };
  for (const digit of "10") await pass(first.replace(":", `${digit}:`), a, b);
  await pass(first.replace(":7", ":8"), a, b);
  await pass(first.replace(t.ip, "127.0.0.2"), a, b);
  await pass(`${first}0`, a, b);
  const literal = (message) => message.replace(/\d+:GOSSIP/, "");
  await passAfter(literal(t.gossip("", 1e3)), literal(`${first}0`), literal(first));
  const texts = ["ab ", "ab", "aB", "ab:c", "ab\xE9", "Hearsay/1"];
  await passAfter(t.gossip("\xE9: "), ...texts.map((text) => `${first}:${text}`));
  const long = t.gossip("-").padEnd(1021, "-");
  await passAfter(`${long}12`, `${long}21`);
  t.rule("A9", "Add messages of every form and age to the Message List.");
  await passAfter(t.gossip("", 61e3));
  await repeat(t, passed, a, b);
}
async function testMany(t, a, b, c) {
  const arrived = /* @__PURE__ */ new Set();
  const awaited = /* @__PURE__ */ new Set();
  b.onLine = (line) => {
    if (line.kind !== "gossip") return;
    if (arrived.has(line.text)) t.failForCertain(`${b.name} has got this message already`, line);
    arrived.add(line.text);
    awaited.delete(line.text);
  };
  const passBatch = async (...senders) => {
    const batch = Array.from({ length: batchSize }, () => t.gossip());
    for (const message of batch) awaited.add(message);
    for (const sender of senders) sender.sayNow(batch);
    while (awaited.size > collisionsMax) {
      const { size } = arrived;
      if (!await t.happens(() => arrived.size > size)) return false;
    }
    return true;
  };
  const readsBatches = await passBatch(a, c);
  t.rule("A9", "Let the Message List grow without a limit, and never drop or shorten a hash.");
  if (readsBatches) {
    for (let count = 1; count < batchCount; count += 1)
      if (!await passBatch(a)) await b.expect(`${[...awaited][0]}`, "this message is new");
  } else {
    for (let count = 0; count < 3 * batchSize; count += 1) await pass(t.gossip(), a, b);
  }
  const known = [...arrived];
  await repeat(t, [...known.slice(0, 3), ...known.slice(-2)], a, b);
}
async function testChanges(t) {
  const intervalMs = t.interval(100);
  await t.startPeer(await t.seeds(3), { gossipMs: intervalMs, livenessMs: 1.5 * intervalMs });
  t.rule("A9", "Keep every hash, even without a receiver, and when neighbors come and go.");
  const [a, b, dying] = [await t.peer(), await t.peer(), await t.peer()];
  if (!await t.join(a)) return;
  const [lonely, shared] = [t.gossip(), t.gossip()];
  const own = () => a.got("gossip").filter(({ text }) => ![lonely, shared].includes(text));
  await a.say(lonely);
  await t.idle();
  for (const one of [b, dying]) await t.join(one);
  await a.say(shared);
  dying.freeze();
  await t.happens(() => own()[9], 15 * intervalMs);
  const generated = own().map(({ text }) => text);
  const expectIgnored = async (messages) => {
    for (const message of messages) {
      const count = b.copies(message).length;
      t.never(() => b.copies(message)[count], "the peer knows this message already");
    }
    await repeat(t, messages, a, b);
  };
  await t.idle(60);
  await expectIgnored([lonely, shared]);
  t.rule("A9", "Add each of your own messages to the Message List too.");
  await expectIgnored([...generated.slice(0, 2), ...generated.slice(-1)]);
  t.rule("A8", "Only the Message List says whether a line is new, even if it has your address.");
  await pass(t.gossip("", 6e4).replace(/:.*:/, `:${t.program.address}:`), a, b);
}
export {
  duplicates_default as default
};
