// packages/grader/src/course/stages/three-misses.ts
async function three_misses_default(t) {
  const livenessMs = t.interval(150);
  t.rule("A10", "The peer must first send liveness requests.");
  const { peer, a, b, seeds } = await t.startLinkedPeer({ livenessMs });
  const c = await t.lookalike(b);
  await t.join(c, ":Hearsay/1");
  const reportOf = (one) => seeds.flatMap((seed) => seed.reportsOf(one))[0];
  const checkOf = ({ address }) => [a, b, c].flatMap((one) => one.copies(`Check Request:${address}`))[0];
  const staying = /* @__PURE__ */ new Set();
  const answerRarely = (one) => {
    const hint = "Count misses for each neighbor, when the next request is due.";
    t.rule("A11", `${hint} A reply in either form clears them.`, one);
    let asked = 0;
    staying.add(one);
    one.remark("answers only every third request");
    one.answers["liveness-request"] = (line) => line.link !== one.link || ++asked % 3 === 0 ? one.replyTo(line, asked % 2 === 0 ? t.ip : one.address) : void 0;
    t.never(
      () => staying.has(one) && (reportOf(one) ?? checkOf(one) ?? one.hangUp),
      `${one.name} has never missed three in a row`
    );
    return () => asked > 6 && asked % 3 === 0;
  };
  const hasJustReplied = answerRarely(b);
  const guests = await t.guests(1);
  for (const guest of guests) answerRarely(guest);
  const talkWithoutReplying = (one) => {
    one.freeze("sends messages, but no replies");
    one.onLine = ({ kind }) => kind === "liveness-request" && one.sayNow([t.gossip(), one.request()]);
  };
  const expectDeath = async (dead) => {
    const answered = dead.requests.length;
    const diedWallMs = Date.now();
    t.never(() => dead.requests[answered + 3], `${dead.name} has missed three requests already`);
    const text2 = `Dead Node:${dead.address}:TIME:${peer.address}`;
    const missing = { from: peer.name, to: "its seeds", text: text2 };
    const saw2 = `${dead.name} does not answer`;
    const first = await t.until(() => reportOf(dead), saw2, missing, 5 * livenessMs);
    const missed = dead.requests.length - answered;
    t.check(
      missed >= 3,
      `${dead.name} has missed only ${missed} of three requests on its link`,
      first
    );
    t.rule("A11", "Send one report to each of your seeds. Shut the link down, and forget it.");
    for (const seed of seeds.filter(({ link }) => link?.isOpen)) {
      const find = () => seed.reportsOf(dead)[0];
      t.checkForm(
        await seed.expect(text2, "each connected seed needs the report", find),
        "dead-node"
      );
      t.never(() => seed.reportsOf(dead)[1], `${seed.name} has this report already`);
    }
    await t.until(() => dead.hangUp, `the link to ${dead.name} is still open`);
    t.rule("A11", "Read the clock for each report, and print the seconds with decimals.");
    t.timing.checkTime(first, diedWallMs + livenessMs);
  };
  t.rule("A11", "Do not wait for a reply or an error. Count the requests that have no reply.", a);
  a.freeze();
  await expectDeath(a);
  if (c.requests.length > 0) {
    t.rule(
      "A11",
      "Only a reply clears the misses. Report the address from the connect request.",
      c
    );
    talkWithoutReplying(c);
    await expectDeath(c);
  }
  t.rule("A11", "Go on with the other neighbors after a report.", b);
  const [text, saw] = [`Liveness Request:TIME:${peer.address}`, `${b.name} is still a neighbor`];
  await b.expect(
    text,
    saw,
    () => hasJustReplied() ? b.requests.at(-1) : void 0,
    6 * livenessMs
  );
  talkWithoutReplying(b);
  for (const guest of guests) guest.sayNow(["New Connect Refused:leaving"]);
  staying.clear();
  await expectDeath(b);
  t.timing.checkDecimals(seeds.flatMap((seed) => seed.got("dead-node")));
  if (!reportOf(b)?.text.includes(b.address)) await testSearch(t);
}
async function testSearch(t) {
  await t.startSeed();
  t.rule("A12", "Report the port too, or let the seed remove each peer that gives it no reply.");
  const [reporter, frozen, other] = [await t.peer(), await t.peer(), await t.peer()];
  for (const one of [other, frozen, reporter]) await t.register(one);
  frozen.freeze();
  if (reporter.hangUp) await reporter.dial();
  await reporter.say(reporter.report({ address: t.ip }, t.ip));
  await t.idle(3e3);
  await t.expectList([other, reporter], [frozen]);
}
export {
  three_misses_default as default
};
