/** A neighbor is reported after exactly three misses in a row, and only once. */
import type { PlayedNode } from '../tester/played-node.js';
import type { Tester } from '../tester/tester.js';

export default async function (t: Tester): Promise<void> {
  const livenessMs = t.interval(150);
  t.rule('A10', 'The peer must first send liveness requests.');
  const { peer, a, b, seeds } = await t.startLinkedPeer({ livenessMs });
  const c = await t.lookalike(b);
  await t.join(c, ':Hearsay/1');
  const reportOf = (one: PlayedNode) => seeds.flatMap((seed) => seed.reportsOf(one))[0];
  const checkOf = ({ address }: PlayedNode) =>
    [a, b, c].flatMap((one) => one.copies(`Check Request:${address}`))[0];

  const staying = new Set<PlayedNode>();
  const answerRarely = (one: PlayedNode) => {
    const hint = 'Count misses for each neighbor, when the next request is due.';
    t.rule('A11', `${hint} A reply in either form clears them.`, one);
    let asked = 0;
    staying.add(one);
    one.remark('answers only every third request');
    one.answers['liveness-request'] = (line) =>
      line.link !== one.link || ++asked % 3 === 0
        ? one.replyTo(line, asked % 2 === 0 ? t.ip : one.address)
        : undefined;
    t.never(
      () => staying.has(one) && (reportOf(one) ?? checkOf(one) ?? one.hangUp),
      `${one.name} has never missed three in a row`,
      // After an unanswered request, Nagle's algorithm can hold the next one for a whole interval.
      { isCloseCall: true },
    );
    return () => asked > 6 && asked % 3 === 0;
  };
  const hasJustReplied = answerRarely(b);
  const guests = await t.guests(1);
  for (const guest of guests) answerRarely(guest);
  const talkWithoutReplying = (one: PlayedNode) => {
    one.freeze('sends messages, but no replies');
    one.onLine = ({ kind }) =>
      kind === 'liveness-request' && one.sayNow([t.gossip(), one.request()]);
  };

  const expectDeath = async (dead: PlayedNode) => {
    const answered = dead.requests.length;
    const diedWallMs = Date.now();
    t.never(() => dead.requests[answered + 3], `${dead.name} has missed three requests already`);
    const text = `Dead Node:${dead.address}:TIME:${peer.address}`;
    const missing = { from: peer.name, to: 'its seeds', text };
    const saw = `${dead.name} does not answer`;
    const first = await t.until(() => reportOf(dead), saw, missing, 5 * livenessMs);
    const missed = dead.requests.length - answered;
    t.check(
      missed >= 3,
      `${dead.name} has missed only ${missed} of three requests on its link`,
      first,
    );
    t.rule('A11', 'Send one report to each of your seeds. Shut the link down, and forget it.');
    for (const seed of seeds.filter(({ link }) => link?.isOpen)) {
      const find = () => seed.reportsOf(dead)[0];
      t.checkForm(
        await seed.expect(text, 'each connected seed needs the report', find),
        'dead-node',
      );
      t.never(() => seed.reportsOf(dead)[1], `${seed.name} has this report already`);
    }
    await t.until(() => dead.hangUp, `the link to ${dead.name} is still open`);
    t.rule('A11', 'Read the clock for each report, and print the seconds with decimals.');
    t.timing.checkTime(first, diedWallMs + livenessMs);
  };
  t.rule('A11', 'Do not wait for a reply or an error. Count the requests that have no reply.', a);
  a.freeze();
  await expectDeath(a);

  // A peer that asks only the neighbors that it has chosen loses the points of another stage.
  if (c.requests.length > 0) {
    t.rule(
      'A11',
      'Only a reply clears the misses. Report the address from the connect request.',
      c,
    );
    talkWithoutReplying(c);
    await expectDeath(c);
  }
  t.rule('A11', 'Go on with the other neighbors after a report.', b);
  const [text, saw] = [`Liveness Request:TIME:${peer.address}`, `${b.name} is still a neighbor`];
  await b.expect(
    text,
    saw,
    () => (hasJustReplied() ? b.requests.at(-1) : undefined),
    6 * livenessMs,
  );
  talkWithoutReplying(b);
  // B dies as the last neighbor.
  for (const guest of guests) guest.sayNow(['New Connect Refused:leaving']);
  staying.clear();
  await expectDeath(b);
  t.timing.checkDecimals(seeds.flatMap((seed) => seed.got('dead-node')));
  if (!reportOf(b)?.text.includes(b.address)) await testSearch(t);
}

/** In 2024, a report may lack the dead peer's port, but only if the seed can then find the peer. */
async function testSearch(t: Tester): Promise<void> {
  await t.startSeed();
  t.rule('A12', 'Report the port too, or let the seed remove each peer that gives it no reply.');
  const [reporter, frozen, other] = [await t.peer(), await t.peer(), await t.peer()];
  for (const one of [other, frozen, reporter]) await t.register(one);
  frozen.freeze();
  if (reporter.hangUp) await reporter.dial();
  await reporter.say(reporter.report({ address: t.ip }, t.ip));
  // The contract lets the seed wait for three seconds for an answer on a new connection.
  await t.idle(3_000);
  await t.expectList([other, reporter], [frozen]);
}
