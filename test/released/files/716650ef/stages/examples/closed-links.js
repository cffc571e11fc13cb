// packages/grader/src/course/stages/closed-links.ts
async function closed_links_default(t) {
  const livenessMs = t.interval(150);
  t.rule("A10", "The peer must first send liveness requests.");
  const { peer, a, b, seeds } = await t.startLinkedPeer({ livenessMs, gossipMs: 1.5 * livenessMs });
  const [c, d, e] = [await t.peer(), await t.peer(), await t.peer()];
  for (const one of [c, d, e]) await t.join(one);
  const others = await t.guests(3);
  const reportOf = (one) => seeds.flatMap((seed) => seed.reportsOf(one))[0];
  const expectRequest = (one, index = one.requests.length) => one.expect(
    `Liveness Request:TIME:${peer.address}`,
    `${one.name} is a neighbor`,
    () => one.requests[index],
    2 * livenessMs
  );
  const leave = async (one) => {
    t.rule("A5", 'Forget a neighbor that sends "New Connect Refused" on its link.', one);
    one.answers.connect = () => "New Connect Refused:leaving";
    await one.say("New Connect Refused:leaving");
    t.never(() => reportOf(one), `${one.name} has ended the link`);
  };
  const visitor = await t.peer();
  await visitor.say(visitor.request());
  const early = t.gossip();
  await b.say(early);
  await expectRequest(a, a.requests.length + 1);
  const lastAnsweredMs = new Map([a, d].map((one) => [one, lastDueMs(one, livenessMs)]));
  await leave(c);
  await t.idle();
  c.die();
  const [isForwarding, asksGuests] = [e.copies(early)[0], e.requests[0]];
  const handlesStrangers = visitor.received.length === 1 && visitor.got("liveness-reply")[0];
  t.rule("A11", "Catch the errors of each read and write, and go on with the other neighbors.");
  const before = b.requests.length;
  if (t.edition !== 2026) {
    d.link?.reset();
    d.die();
  }
  a.die();
  const own = () => b.got("gossip").filter(({ text }) => text !== early);
  const generated = own();
  for (let sent = 0; sent < 3; sent += 1) {
    const message = t.gossip();
    await b.say(message);
    if (isForwarding) await e.expect(message, `${e.name} is still a neighbor`);
  }
  t.rule("A5", "Never write to a socket that you have closed. The next one gets its number.");
  for (const stranger of handlesStrangers ? await t.peers(3) : []) {
    await stranger.say(stranger.request());
    t.never(
      () => stranger.requests[0] ?? stranger.got("gossip")[0],
      `${stranger.name} is no neighbor`
    );
  }
  t.rule("A11", "Keep a neighbor whose connection has closed, and count one miss per interval.", b);
  const expectReport = async (one) => {
    const text = `Dead Node:${one.address}:TIME:${peer.address}`;
    const missing2 = { from: peer.name, to: "its seeds", text };
    const dueMs = 5 * livenessMs + t.checkMs;
    const report = await t.until(() => reportOf(one), `${one.name} is dead`, missing2, dueMs);
    const graceMs = livenessMs / 3;
    await t.idle(graceMs);
    const due = b.requests.slice(before).filter(({ atMs }) => atMs <= report.atMs + graceMs);
    const isDue = report.atMs > (lastAnsweredMs.get(one) ?? 0) + 2.5 * livenessMs;
    t.check(isDue && due.length >= 2, "three requests cannot have been due yet", report);
    return report;
  };
  const namesPort = (await expectReport(a)).text.includes(a.address);
  if (asksGuests && namesPort && !d.isAlive) await expectReport(d);
  t.rule("A11", "An error on one connection must not end the work on the others.", b);
  await expectRequest(b);
  const hadMessagesLeft = /\D[1-7]$/.test(generated.at(-1)?.text ?? "");
  if (hadMessagesLeft) {
    const saw = "the peer must go on with its ten messages";
    await b.expect(
      `TIME:${peer.address}:GOSSIPn`,
      saw,
      () => own()[generated.length + 2],
      5 * livenessMs
    );
  }
  await leave(b);
  const isLeftAlone = await t.retry(async () => {
    const count2 = b.requests.length;
    return !await t.happens(() => b.requests[count2], 2 * livenessMs);
  });
  t.check(isLeftAlone, `${b.name} has ended the link`, b.requests.at(-1));
  const late = t.gossip();
  await e.say(late);
  t.never(() => b.copies(late)[0], `${b.name} has ended the link`);
  t.rule("A11", "Report a neighbor only once, and then forget it.");
  const second = namesPort ? seeds.flatMap((seed) => seed.reportsOf(a).slice(1))[0] : void 0;
  t.check(!second, "this seed has the report already", second);
  if (!asksGuests) return;
  t.rule("A5", "A neighbor that has left or died makes room for a new one.");
  for (const one of others.length === 3 ? await t.peers(d.isAlive ? 2 : 3) : []) {
    await one.say(one.connectRequest());
    await one.expect("New Connect Accepted", "the peer has fewer than eight neighbors");
  }
  t.rule("A11", "Forget a reported neighbor and its misses. It can come back, and die again.", a);
  const reports = () => seeds.flatMap((seed) => seed.reportsOf(a));
  const count = reports().length;
  a.freeze("comes back, but answers no request");
  await a.dial();
  await t.join(a);
  for (let index = 0; index < 2; index += 1) await expectRequest(a, index);
  const missing = {
    from: peer.name,
    to: "its seeds",
    text: `Dead Node:${a.address}:TIME:${peer.address}`
  };
  await t.until(
    () => reports()[count],
    `${a.name} is dead again`,
    missing,
    3 * livenessMs + t.checkMs
  );
}
function lastDueMs({ requests }, intervalMs) {
  const estimates = requests.toReversed().map(({ atMs }, index) => atMs + index * intervalMs);
  return estimates.length > 0 ? Math.min(...estimates) : 0;
}
export {
  closed_links_default as default
};
