// packages/grader/src/course/stages/liveness.ts
async function liveness_default(t) {
  t.rule("A5", "The peer must first connect to neighbors.");
  const { a, b } = await t.startLinkedPeer();
  const ask = async (asker, request) => {
    const count = asker.got("liveness-reply").length;
    await asker.say(request);
    const echo = request.replace("Request", "Reply");
    const right = [
      `${echo}:${t.program.address}`,
      `${echo}:${t.ip}`,
      `${echo.replace(/:\d+$/, "")}:${t.ip}`
    ];
    const find = () => asker.got("liveness-reply")[count];
    const reply = await asker.expect(`${right[0]}`, "the peer must answer", find);
    t.check(right.includes(reply.text), `the reply must be ${right[0]}`, reply);
    t.check(reply.link === asker.link, "the reply must use the connection of the request", reply);
    t.never(() => b.copies(request)[0], "a liveness request is not gossip");
  };
  t.rule("A10", "Answer every request. Repeat its text as it is, and add your address.", a);
  await ask(a, a.request().replace(/\.\d+/, `.${t.random.below(1e4)}00`));
  await ask(a, a.request(t.ip));
  const stranger = await t.peer();
  t.rule(
    "A10",
    "Answer on every connection. A seed probes you without a connect request.",
    stranger
  );
  for (let count = 0; count < 2; count += 1) await ask(stranger, stranger.request());
  t.rule("A5", "A connection belongs to a neighbor only after a connect request.", stranger);
  await a.say(t.gossip());
  t.never(
    () => stranger.got("accepted")[0] ?? stranger.got("gossip")[0],
    `${stranger.name} is no neighbor`
  );
  t.rule("A10", "Answer a stranger also if you have no room for another neighbor.", stranger);
  for (const one of await t.peers(6)) if (!await t.join(one)) break;
  await t.idle();
  await stranger.dial();
  await ask(stranger, stranger.request());
  t.rule(
    "A10",
    "Serve connections while you register. A seed may probe you before it answers.",
    stranger
  );
  const seeds = await t.seeds(1);
  for (const seed of seeds) seed.answers = {};
  await t.startPeer(seeds);
  await ask(stranger, stranger.request());
  await t.stop();
  const livenessMs = t.interval(150);
  const linked = await t.startLinkedPeer({ livenessMs });
  const guest = await t.peer();
  const joinedMs = performance.now();
  await t.join(guest);
  for (const one of [guest, linked.a, linked.b]) {
    t.rule(
      "A10",
      "In each --liveness-interval, send a request on the link to every neighbor.",
      one
    );
    const request = `Liveness Request:TIME:${t.program.address}`;
    const saw = `${one.name} needs a request in each interval`;
    const last = await one.expect(request, saw, () => one.requests[2], 3 * livenessMs);
    for (const line of one.requests) t.checkForm(line, "liveness-request");
    t.check(last.text !== one.requests[0]?.text, "each request must have the current time", last);
  }
  t.rule("A10", "Wait for one --liveness-interval between requests. It can be a fraction.", guest);
  await t.idle(4 * livenessMs);
  const dueCount = Math.ceil((performance.now() - joinedMs) / livenessMs) + 2;
  const surplus = guest.requests[dueCount];
  t.check(!surplus, "a neighbor gets only one request in each interval", surplus);
}
export {
  liveness_default as default
};
