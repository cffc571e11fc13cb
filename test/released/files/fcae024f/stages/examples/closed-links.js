// packages/grader/src/course/stages/closed-links.ts
async function closed_links_default(t) {
  const livenessMs = t.interval(150);
  t.rule("A10", "The peer must first send liveness requests.");
  const { peer, a, b, seeds } = await t.startLinkedPeer({ livenessMs, gossipMs: livenessMs });
  const [c, d, e] = [await t.peer(), await t.peer(), await t.peer()];
  for (const one of [c, d, e]) await t.join(one);
  const reportOf = (one) => seeds.flatMap((seed) => seed.reportsOf(one))[0];
  const expectRequest = (one, index = one.requests.length) => one.expect(
    `Liveness Request:TIME:${peer.address}`,
    `${one.name} is a neighbor`,
    () => one.requests[index],
    2 * livenessMs
  );
  const leave = async (one) => {
    t.rule("A5", 'Forget a neighbor that sends "New Connect Refused" on its link.', one);
    await one.say("New Connect Refused:leaving");
    t.never(() => reportOf(one), `${one.name} has ended the link`);
  };
  const visitor = await t.peer();
  await visitor.say(visitor.request());
  const early = t.gossip();
  await b.say(early);
  await expectRequest(a, a.requests.length + 1);
  await leave(c);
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
    const missing = { from: peer.name, to: "its seeds", text };
    const dueMs = 5 * livenessMs + t.checkMs;
    const report = await t.until(() => reportOf(one), `${one.name} is dead`, missing, dueMs);
    const graceMs = livenessMs / 3;
    await t.idle(graceMs);
    const due = b.requests.slice(before).filter(({ atMs }) => atMs <= report.atMs + graceMs);
    t.check(due.length >= 2, "three requests cannot have been due yet", report);
    return report;
  };
  const namesPort = (await expectReport(a)).text.includes(a.address);
  if (asksGuests && namesPort && !d.isAlive) await expectReport(d);
  t.rule("A11", "An error on one connection must not end the work on the others.", b);
  await expectRequest(b);
  const hadMessagesLeft = /\D[1-6]$/.test(generated.at(-1)?.text ?? "");
  if (hadMessagesLeft) {
    const saw = "the peer must go on with its ten messages";
    await b.expect(`TIME:${peer.address}:GOSSIPn`, saw, () => own()[generated.length + 2]);
  }
  await leave(b);
  const isLeftAlone = await t.retry(async () => {
    const count = b.requests.length;
    return !await t.happens(() => b.requests[count], 2 * livenessMs);
  });
  t.check(isLeftAlone, `${b.name} has ended the link`, b.requests.at(-1));
  if (!asksGuests) return;
  t.rule("A11", "Forget a reported neighbor and its misses, so that it can come back.", a);
  await a.listen();
  await a.dial();
  await t.join(a);
  await expectRequest(a, 2);
}
export {
  closed_links_default as default
};
