// packages/grader/src/course/stages/peers-check.ts
var slowReplyMs = 550;
async function peers_check_default(t) {
  const livenessMs = t.interval(150);
  t.rule("A10", "The peer must first send liveness requests.");
  const { peer, a, b, seeds } = await t.startLinkedPeer({ livenessMs });
  const [c, d] = [await t.peer(), await t.peer()];
  for (const one of [c, d]) await t.join(one);
  const reportOf = (one) => seeds.flatMap((seed) => seed.reportsOf(one))[0];
  const answered = a.requests.length;
  a.freeze("no longer answers your peer");
  d.freeze("answers no liveness request");
  b.answers["check-request"] = () => void 0;
  t.rule("A16", "Wait for the answers of all other neighbors, and go on with your work meanwhile.");
  let isVouchedFor = true;
  t.never(() => isVouchedFor && (reportOf(a) ?? a.hangUp), `${b.name} can still reach ${a.name}`);
  t.never(() => reportOf(b) ?? reportOf(c), "this neighbor has answered every request");
  t.rule("A16", "Ask only the other neighbors, and keep the checks of two suspects apart.");
  t.never(() => a.copies(`Check Request:${a.address}`)[0], `${a.name} is the suspect`);
  const questionsAboutD = () => c.copies(`Check Request:${d.address}`);
  t.never(() => questionsAboutD()[1], `no neighbor has said that ${d.name} is alive`);
  const [live, dead] = [await t.peer(), await t.peer()];
  const expectCheck = (suspect) => {
    t.rule(
      "A16",
      "Probe every suspect, even a neighbor, for a second on a new connection.",
      suspect
    );
    const text = `Check Reply:${suspect.address}:${suspect.isAlive ? "alive" : "dead"}`;
    return c.expect(text, "the peer must tell the result of its probe", void 0, 1e3);
  };
  dead.die();
  live.answers["liveness-request"] = (line) => {
    setTimeout(() => live.sayNow([live.replyTo(line, t.ip)], line.link), slowReplyMs);
    return void 0;
  };
  for (const suspect of [live, dead, d]) await c.say(`Check Request:${suspect.address}`);
  t.rule("A16", 'Ask all other neighbors. After one "alive", count the misses from zero.', a);
  const question = `Check Request:${a.address}`;
  for (const one of [b, c])
    await one.expect(question, "the peer must ask before it reports", void 0, 5 * livenessMs);
  await t.idle(300);
  const asked = a.requests.length;
  const checks = b.copies(question).length;
  b.sayNow([`Check Reply:${a.address}:alive`]);
  const find = () => b.copies(question)[checks];
  const again = await b.expect(
    question,
    `${a.name} still does not answer`,
    find,
    5 * livenessMs + t.checkMs
  );
  const isCleared = a.requests.length - asked >= Math.min(3, asked - answered);
  t.check(isCleared, '"alive" must set the count back to zero', again);
  isVouchedFor = false;
  await t.idle();
  for (const one of [b, d])
    if (one.copies(question)[checks]) one.sayNow([`Check Reply:${a.address}:dead`]);
  for (const suspect of [live, dead, d]) await expectCheck(suspect);
  t.rule("A16", "Wait at most two seconds for the answers about a suspect, and then report it.");
  for (const one of [a, d]) {
    const text = `Dead Node:${one.address}:TIME:${peer.address}`;
    const missing = { from: peer.name, to: "its seeds", text };
    await t.until(
      () => reportOf(one),
      `the last check of ${one.name} had no "alive"`,
      missing,
      t.checkMs
    );
    await t.until(() => one.hangUp, `the link to ${one.name} is still open`);
  }
  t.rule("A16", "Give a neighbor that has not answered the whole two seconds.");
  const waitedMs = (reportOf(d)?.atMs ?? 0) - (questionsAboutD()[0]?.atMs ?? 0);
  t.check(waitedMs > 0.7 * t.checkMs, `${b.name} could still have answered`, reportOf(d));
}
export {
  peers_check_default as default
};
