// packages/grader/src/course/stages/logs.ts
var hint = "Print the line, append it to the log file, and flush both.";
var receiptPattern = /^\S+ Received (\d\S+) from \S+ hash /;
async function logs_default(t) {
  for (const test of [testSeed, testReceipts, testReports]) {
    await test(t);
    await t.stop();
  }
}
async function testSeed(t) {
  t.rule("A13", hint);
  const seed = await t.startSeed();
  const [reporter, dead, unknown] = [await t.peer(), await t.peer(), await t.peer()];
  await t.register(reporter);
  await t.register(dead, ":Hearsay/1");
  for (const peer of [reporter, dead]) await expectLogged(t, `Registered ${peer.address}`);
  for (const peer of [dead, unknown]) peer.die();
  t.rule("A13", "Log every report as it is, even if its peer is not listed.");
  const reports = [
    reporter.report(dead),
    reporter.report(dead, t.ip),
    `${reporter.report(unknown)}:Hearsay/1`
  ];
  for (const report of reports) {
    await t.idle(50);
    if (reporter.hangUp) await reporter.dial();
    const sinceWallMs2 = Date.now();
    await reporter.say(report);
    await expectLogged(t, report, { sinceWallMs: sinceWallMs2 });
  }
  checkDecimals(t);
  if ((await t.register(await t.peer())).addresses.includes(dead.address)) return;
  t.rule("A13", "Log a removed peer again when it registers again.");
  const text = `Registered ${dead.address}`;
  const count = seed.log.filter((line) => line.endsWith(text)).length + 1;
  await dead.listen();
  await dead.dial();
  const sinceWallMs = Date.now();
  await t.register(dead);
  await expectLogged(t, text, { count, sinceWallMs });
}
async function testReceipts(t) {
  t.rule("A14", hint);
  const { peer, a, b, seeds } = await t.startLinkedPeer();
  const count = Math.max(1, seeds.filter(({ link }) => link).length);
  await expectLogged(t, `Peer List ${a.address},${b.address},${peer.address}`, { count });
  t.rule("A14", "Log the address at which the sending neighbor listens, and the hash of the line.");
  const expectReceipt = (message, { address }, sinceWallMs) => expectLogged(t, `Received ${message} from ${address} hash `, { rest: "HASH", sinceWallMs });
  const send = async (message, sender) => {
    const sinceWallMs = Date.now();
    await sender.say(message);
    return sinceWallMs;
  };
  const c = await t.peer();
  const senders = await t.join(c, ":Hearsay/1") ? [a, b, c] : [a, b];
  const hashes = /* @__PURE__ */ new Set();
  for (const sender of senders) {
    const message = t.gossip();
    hashes.add(await expectReceipt(message, sender, await send(message, sender)));
  }
  t.check(
    hashes.size === senders.length && !hashes.has(""),
    "different messages must have different hashes"
  );
  const unusual = [
    // The time of this message is not that of its receipt.
    t.gossip("100%d sure", 6e4),
    t.gossip().replace(/\d+:GOSSIP/, ""),
    t.gossip("x").padEnd(1023, "x")
  ];
  for (const message of unusual) {
    const sinceWallMs = await send(message, a);
    if (await t.happens(() => b.copies(message)[0])) await expectReceipt(message, a, sinceWallMs);
  }
  checkDecimals(t);
  t.rule("A14", "Log a message only if it is not yet in the Message List.");
  const [repeated, later] = [t.gossip(), t.gossip()];
  for (const sender of [a, b, a]) await sender.say(repeated);
  await expectReceipt(later, a, await send(later, a));
  if (b.copies(repeated)[1] || a.copies(repeated)[0]) return;
  for (const lines of [peer.log, peer.screen]) {
    const { length } = lines.filter((line) => receiptPattern.exec(line)?.[1] === repeated);
    t.check(length === 1, `the peer has logged ${repeated} ${length} times`);
  }
}
async function testReports(t) {
  t.rule("A14", "Log each Peer List as it arrives, before you sort or merge it.");
  const livenessMs = t.interval(100);
  const peers = await t.peers(2);
  const lists = [[], peers, peers.toReversed()];
  const seeds = await t.seeds(4);
  const answers = [];
  for (const seed of seeds) {
    seed.answers.addresses = () => {
      const list = lists[answers.length] ?? peers;
      answers.push([...list, t.program].map(({ address }) => address).join());
      return answers.at(-1);
    };
  }
  const peer = await t.startPeer(seeds, { livenessMs, gossipMs: livenessMs });
  await t.happens(() => peers.every(({ link }) => link));
  for (const one of peers) if (one.link === void 0) await t.join(one);
  for (const answer of answers) await expectLogged(t, `Peer List ${answer}`);
  t.rule("A14", hint);
  for (const [index, dead] of peers.entries()) {
    const sinceWallMs = Date.now() + livenessMs;
    if (index === 0) dead.freeze();
    else dead.die();
    const reports = () => seeds.flatMap((seed) => seed.reportsOf(dead));
    const report = await t.happens(() => reports()[0], 10 * livenessMs + t.checkMs);
    if (report !== void 0) await expectLogged(t, report.text, { sinceWallMs });
    await t.idle();
  }
  const own = peer.log.find((line) => receiptPattern.test(line));
  t.check(!own, `no neighbor has sent gossip, but the log says: ${own}`);
}
function checkDecimals(t) {
  t.rule(t.demand.rule, "Print the seconds with decimals.");
  for (const place of [t.program.logName, "screen"])
    t.timing.checkDecimals(t.entries.filter(({ to }) => to === place));
}
async function expectLogged(t, text, { rest = "", count = 1, sinceWallMs = 0 } = {}) {
  const { program } = t;
  const places = { [program.logName]: () => program.log, screen: () => program.screen };
  const isMeant = (line) => {
    const wording = /^\d{10}(?:\.\d+)? (.*)/.exec(line)?.[1];
    return rest ? wording?.startsWith(text) : wording?.trimEnd() === text;
  };
  let after = "";
  for (const [to, linesOf] of Object.entries(places)) {
    const entryOf = (line2) => ({ from: program.name, to, text: line2, wallMs: Date.now() });
    const line = await t.happens(() => linesOf().filter(isMeant)[count - 1]);
    if (line === void 0) {
      for (const other of linesOf().slice(-4)) t.record(entryOf(other));
      const times = count > 1 ? ` ${count} times` : "";
      const saw = `the contract demands this line${times}, with TIME in seconds since 1970`;
      return t.fail(saw, entryOf(`TIME ${text}${rest}`));
    }
    const entry = entryOf(line);
    t.record(entry);
    t.timing.checkTime(entry, sinceWallMs);
    after = line.slice(line.indexOf(text) + text.length).trim();
  }
  return after;
}
export {
  logs_default as default
};
