// packages/grader/src/course/stages/logs.ts
var hint = "Print the line, append it to the log file, and flush both.";
async function logs_default(t) {
  t.rule("A13", hint);
  await t.startSeed();
  const [reporter, dead] = [await t.peer(), await t.peer()];
  await t.register(reporter);
  await t.register(dead);
  for (const peer2 of [reporter, dead]) await expectLogged(t, `Registered ${peer2.address}`);
  dead.die();
  for (let count2 = 0; count2 < 2; count2 += 1) {
    await t.idle();
    if (reporter.hangUp) await reporter.dial();
    const sent = reporter.report(dead);
    await reporter.say(sent);
    await expectLogged(t, sent);
  }
  await t.stop();
  t.rule("A14", hint);
  const { peer, a, b, seeds } = await t.startLinkedPeer();
  const lists = seeds.filter(({ link }) => link).length;
  await expectLogged(t, `Peer List ${a.address},${b.address},${peer.address}`, "", lists);
  t.rule("A14", "Log the address at which the sending neighbor listens, and the hash of the line.");
  const c = await t.peer();
  const senders = await t.join(c) ? [a, c] : [a, b];
  const hashes = /* @__PURE__ */ new Set();
  for (const sender of senders) {
    const message = t.gossip();
    await sender.say(message);
    hashes.add(await expectLogged(t, `Received ${message} from ${sender.address} hash `, "HASH"));
  }
  const withText = t.gossip("100%d sure", 6e4);
  await a.say(withText);
  if (await t.happens(() => b.copies(withText)[0], 200))
    await expectLogged(t, `Received ${withText} from `, "\u2026");
  t.check(hashes.size === 2 && !hashes.has(""), "different messages must have different hashes");
  t.rule("A14", "Log a message only if it is not yet in the Message List.");
  const [twice, later] = [t.gossip(), t.gossip()];
  for (const message of [twice, twice, later]) await a.say(message);
  await expectLogged(t, `Received ${later} `, "\u2026");
  const count = peer.log.filter(
    (line) => line.replace(/^\S+ /, "").startsWith(`Received ${twice} from ${a.address} hash `)
  ).length;
  t.check(count === 1 || b.copies(twice)[1], `the peer has logged ${twice} ${count} times`);
  await t.stop();
  t.rule("A14", hint);
  const livenessMs = t.interval(100);
  const second = await t.startLinkedPeer({ livenessMs, gossipMs: livenessMs });
  second.a.freeze();
  const reports = () => second.seeds.flatMap((seed) => seed.got("dead-node"));
  const report = await t.happens(() => reports()[0], 10 * livenessMs + t.checkMs);
  if (report !== void 0) await expectLogged(t, report.text);
  const own = second.peer.log.find((line) => /^\S+ Received \d\S+ from \S+ hash /.test(line));
  t.check(!own, `no neighbor has sent gossip, but the log says: ${own}`);
}
async function expectLogged(t, text, rest = "", count = 1) {
  const { program } = t;
  const places = { [program.logName]: () => program.log, screen: () => program.screen };
  const isMeant = (line) => rest ? line.includes(text) : line.trimEnd().endsWith(text);
  let after = "";
  for (const [to, linesOf] of Object.entries(places)) {
    const entryOf = (line2) => ({ from: program.name, to, text: line2 });
    const line = await t.happens(() => linesOf().filter(isMeant)[Math.max(1, count) - 1]);
    if (line === void 0) {
      for (const other of linesOf().slice(-4)) t.record(entryOf(other));
      const times = count > 1 ? `, once for each of ${count} seeds` : "";
      return t.fail(`the contract demands this line${times}`, entryOf(`TIME ${text}${rest}`));
    }
    const entry = entryOf(line);
    t.record(entry);
    const isNow = (one) => Math.abs(Number(one.split(" ")[0]) - Date.now() / 1e3) < 30;
    const hasTime = linesOf().filter(isMeant).some(isNow);
    t.check(hasTime, "the line must begin with the current time in seconds since 1970", entry);
    after = line.slice(line.indexOf(text) + text.length).trim();
  }
  return after;
}
export {
  logs_default as default
};
