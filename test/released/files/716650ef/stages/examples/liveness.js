// packages/grader/src/course/stages/liveness.ts
var replyMs = 160;
var strangerCount = 33;
async function liveness_default(t) {
  await testReplies(t);
  await testWhileWaiting(t);
  await t.stop();
  await testRequests(t);
}
async function ask(t, asker, request = asker.request()) {
  const count = asker.got("liveness-reply").length;
  await asker.say(request);
  const askedMs = t.clock.nowMs;
  const right = [t.program.address, t.ip].map((sender) => asker.replyTo({ text: request }, sender));
  const find = () => asker.got("liveness-reply")[count];
  const reply = await asker.expect(`${right[0]}`, "the peer must answer", find);
  t.check(right.includes(reply.text), `the reply must be ${right[0]}`, reply);
  t.check(reply.link === asker.link, "the reply must use the connection of the request", reply);
  return { reply, waitedMs: reply.idleMs - askedMs };
}
async function testReplies(t) {
  t.rule("A5", "The peer must first connect to neighbors.");
  const { a, b } = await t.startLinkedPeer();
  const askInEachForm = async (asker) => {
    const long = asker.request().replace(/\.\d+/, `$&${1e3 + t.random.below(9e3)}00`);
    const short = asker.request(t.ip).replace(/(\.\d)\d+/, "$1");
    const answers = [];
    for (const request of [long, short, short]) {
      answers.push(await ask(t, asker, request));
    }
    t.never(() => b.copies(long)[0], "a liveness request is not gossip");
    const late = answers.filter(({ waitedMs }) => waitedMs > replyMs)[1];
    t.check(!late, "the peer must reply at once", late?.reply);
  };
  for (const one of [a, ...await t.guests(1)]) {
    t.rule("A10", "Answer every request. Repeat its text as it is, and add your address.", one);
    await askInEachForm(one);
  }
  const stranger = await t.peer();
  t.rule(
    "A10",
    "Answer on every connection. A seed probes you without a connect request.",
    stranger
  );
  await askInEachForm(stranger);
  t.rule("A5", "A connection belongs to a neighbor only after a connect request.", stranger);
  await a.say(t.gossip());
  t.never(
    () => stranger.got("accepted")[0] ?? stranger.got("gossip")[0],
    `${stranger.name} is no neighbor`
  );
  await t.guests(5);
  await t.idle();
  for (const one of await t.peers(strangerCount)) {
    t.rule("A10", "Answer any number of strangers, also if you have eight neighbors.", one);
    await ask(t, one);
  }
}
async function testWhileWaiting(t) {
  const [seeds, slow, stranger] = [await t.seeds(1), await t.peer(), await t.peer()];
  t.rule(
    "A10",
    "Serve connections while you register. A seed may probe you before it answers.",
    stranger
  );
  for (const seed of seeds) seed.answers = {};
  slow.answers.connect = () => void 0;
  const peer = await t.startPeer(seeds);
  await ask(t, stranger);
  t.rule("A10", "Serve connections while you wait for the answer to a connect request.", stranger);
  for (const seed of seeds) seed.answerFromNowOn(`${slow.address},${peer.address}`);
  await t.happens(() => slow.greeting);
  await ask(t, stranger);
}
async function testRequests(t) {
  const livenessMs = t.interval(100);
  const { peer, a, b } = await t.startLinkedPeer({ livenessMs });
  const neighbors = [a, b, ...await t.guests(6)];
  a.onLine = ({ kind }) => kind === "liveness-request" && b.sayNow([t.gossip()]);
  for (const one of neighbors) {
    t.rule(
      "A10",
      "In each --liveness-interval, send a request on the link to every neighbor.",
      one
    );
    const request = `Liveness Request:TIME:${peer.address}`;
    const saw = `${one.name} needs a request every ${livenessMs} ms`;
    for (let count = 0; count < 9; count += 1)
      t.checkForm(await one.expect(request, saw, () => one.requests[count]), "liveness-request");
    t.check(
      one.requests[0] !== one.firstLine || one.got("connect")[0],
      "the first line back must be the answer",
      one.firstLine
    );
    t.timing.checkPace(one.requests, livenessMs, saw);
    t.rule("A10", "Wait for one --liveness-interval between requests. It can be a fraction.", one);
    const linkedWallMs = one.greeting?.wallMs ?? 0;
    const earliestWallMs = (index) => linkedWallMs + (index - 2) * livenessMs;
    const surplus = one.requests.find(({ wallMs }, index) => wallMs < earliestWallMs(index));
    t.check(!surplus, "a neighbor gets only one request in each interval", surplus);
    t.rule("A10", "Read the clock for each request, and print the seconds with decimals.", one);
    t.timing.checkDecimals(one.requests);
    for (const [index, line] of one.requests.entries())
      t.timing.checkTime(line, earliestWallMs(index));
  }
}
export {
  liveness_default as default
};
