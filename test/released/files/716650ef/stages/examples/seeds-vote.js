// packages/grader/src/course/stages/seeds-vote.ts
var slowReplyMs = 550;
async function seeds_vote_default(t) {
  const half = 2 + t.random.below(2);
  const others = t.random.shuffle(await t.seeds(2 * half - 1));
  const asker = others[0];
  const support = /* @__PURE__ */ new Map();
  for (const [index, seed] of others.entries()) {
    seed.answers["vote-request"] = ({ text }) => {
      const motion = text.slice("Vote Request:".length);
      const agrees = index < (support.get(motion) ?? others.length);
      return `Vote Reply:${motion}:${agrees ? "yes" : "no"}`;
    };
  }
  await t.startSeed(others);
  const [a, b, c, d] = [await t.peer(), await t.peer(), await t.peer(), await t.peer()];
  t.rule("A16", "Ask all other seeds, add your own vote, and demand n / 2 + 1 votes of all n.");
  support.set(`add:${b.address}`, half).set(`add:${c.address}`, half - 1);
  for (const peer of [a, b, d]) await t.register(peer);
  const answer = await t.register(c);
  t.check(answer.addresses.includes(c.address), "a rejected peer must find itself", answer);
  t.check(answer.addresses.includes(a.address), "a rejected peer gets the whole list", answer);
  for (const seed of others)
    await seed.expect(`Vote Request:add:${b.address}`, "the seed must ask every other seed");
  await t.expectList([a, b, d], [c]);
  t.rule("A16", "Your own vote depends on your own probe, and counts like any other.");
  const [rejected, carried] = [await t.peer(), await t.peer()];
  support.set(`add:${rejected.address}`, half);
  for (const peer of [rejected, carried]) {
    peer.die("does not listen");
    await t.register(peer);
  }
  await t.expectList([carried], [rejected]);
  t.rule("A16", "Vote by your own probe of the peer, and leave your list unchanged.", a, b, c);
  b.die();
  const votes = [
    [`add:${c.address}`, "yes"],
    [`add:${b.address}`, "no"],
    [`remove:${a.address}`, "no"],
    [`remove:${b.address}`, "yes"]
  ];
  const expectVote = async (motion = "", vote = "") => {
    const count = asker.got("vote-reply").length;
    await asker.dial();
    asker.sayNow([`Vote Request:${motion}`]);
    const [right, find] = [`Vote Reply:${motion}:${vote}`, () => asker.got("vote-reply")[count]];
    const reply = await asker.expect(right, "the seed must vote", find, t.checkMs);
    t.check(reply.text === right, `the vote must be ${right}`, reply);
  };
  for (const [motion, vote] of votes) await expectVote(motion, vote);
  await t.expectList([a, b], [c]);
  t.rule("A16", "Give a probed peer one second, and understand its reply in either form.", c);
  c.answers["liveness-request"] = (line) => {
    setTimeout(() => c.sayNow([c.replyTo(line, t.ip)], line.link), slowReplyMs);
    return void 0;
  };
  await expectVote(`add:${c.address}`, "yes");
  t.rule("A16", "Hold a vote on each report. Your own vote depends on your own probe.");
  support.set(`remove:${b.address}`, half - 1).set(`remove:${d.address}`, half);
  for (const peer of [b, d]) await a.say(a.report(peer));
  t.rule("A16", "A probe needs a reply within a second. An accepted connection is not enough.", c);
  c.freeze();
  await expectVote(`remove:${c.address}`, "yes");
  t.rule("A16", "Hold a vote on each report. Your own vote depends on your own probe.");
  await t.expectList([a, b, d]);
  for (const seed of others)
    await seed.expect(`Vote Request:remove:${b.address}`, "the seed must ask every other seed");
  t.rule("A16", "A seed that is down does not vote, but it still counts in n.");
  others.at(-1)?.die();
  d.die();
  await a.say(a.report(d));
  await t.expectList([a], [d]);
  const e = await t.peer();
  support.set(`add:${e.address}`, half - 1);
  await t.register(e);
  await t.expectList([a], [e]);
  t.rule("A16", "Vote on a rejected peer again. Answer it afterwards, and serve others meanwhile.");
  const votesHeld = [];
  let isHolding = true;
  for (const seed of others) {
    seed.answers["vote-request"] = ({ text, link }) => {
      const vote = `${text.replace("Request", "Reply")}:yes`;
      if (!isHolding) return vote;
      votesHeld.push(() => seed.sayNow([vote], link));
      return void 0;
    };
  }
  await e.dial();
  await e.say(e.address);
  await t.until(() => votesHeld[0], "the seed must ask for votes", void 0, t.refusalMs);
  await expectVote(`remove:${a.address}`, "no");
  t.check(!e.firstLine, "no other seed has voted yet", e.firstLine);
  isHolding = false;
  for (const send of votesHeld) send();
  await t.expectList([a, e]);
}
export {
  seeds_vote_default as default
};
