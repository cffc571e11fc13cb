/** Both programs write the demanded lines to the screen and to their files. */
import type { PlayedNode } from '../tester/played-node.js';
import type { Tester } from '../tester/tester.js';

const hint = 'Print the line, append it to the log file, and flush both.';
const receiptPattern = /^\S+ Received (\d\S+) from \S+ hash /;

export default async function (t: Tester): Promise<void> {
  for (const test of [testSeed, testReceipts, testReports]) {
    await test(t);
    await t.stop();
  }
}

async function testSeed(t: Tester): Promise<void> {
  t.rule('A13', hint);
  const seed = await t.startSeed();
  const [reporter, dead, unknown] = [await t.peer(), await t.peer(), await t.peer()];
  await t.register(reporter);
  await t.register(dead, ':Hearsay/1');
  for (const peer of [reporter, dead]) await expectLogged(t, `Registered ${peer.address}`);
  for (const peer of [dead, unknown]) peer.die();
  t.rule('A13', 'Log every report as it is, even if its peer is not listed.');
  const reports = [
    reporter.report(dead),
    reporter.report(dead, t.ip),
    `${reporter.report(unknown)}:Hearsay/1`,
  ];
  for (const report of reports) {
    await t.idle(50);
    if (reporter.hangUp) await reporter.dial();
    const sinceWallMs = Date.now();
    await reporter.say(report);
    await expectLogged(t, report, { sinceWallMs });
  }
  checkDecimals(t);

  // A seed that removes no peer loses the points of another stage.
  if ((await t.register(await t.peer())).addresses.includes(dead.address)) return;
  t.rule('A13', 'Log a removed peer again when it registers again.');
  const text = `Registered ${dead.address}`;
  const count = seed.log.filter((line) => line.endsWith(text)).length + 1;
  await dead.listen();
  await dead.dial();
  const sinceWallMs = Date.now();
  await t.register(dead);
  await expectLogged(t, text, { count, sinceWallMs });
}

async function testReceipts(t: Tester): Promise<void> {
  t.rule('A14', hint);
  const { peer, a, b, seeds } = await t.startLinkedPeer();
  const count = Math.max(1, seeds.filter(({ link }) => link).length);
  await expectLogged(t, `Peer List ${a.address},${b.address},${peer.address}`, { count });

  t.rule('A14', 'Log the address at which the sending neighbor listens, and the hash of the line.');
  const expectReceipt = (message: string, { address }: PlayedNode, sinceWallMs: number) =>
    expectLogged(t, `Received ${message} from ${address} hash `, { rest: 'HASH', sinceWallMs });
  const send = async (message: string, sender: PlayedNode) => {
    const sinceWallMs = Date.now();
    await sender.say(message);
    return sinceWallMs;
  };
  const c = await t.peer();
  const senders = (await t.join(c, ':Hearsay/1')) ? [a, b, c] : [a, b];
  const hashes = new Set<string>();
  for (const sender of senders) {
    const message = t.gossip();
    hashes.add(await expectReceipt(message, sender, await send(message, sender)));
  }
  t.check(
    hashes.size === senders.length && !hashes.has(''),
    'different messages must have different hashes',
  );
  const unusual = [
    // The time of this message is not that of its receipt.
    t.gossip('100%d sure', 60_000),
    t.gossip().replace(/\d+:GOSSIP/, ''),
    t.gossip('x').padEnd(1_023, 'x'),
  ];
  for (const message of unusual) {
    const sinceWallMs = await send(message, a);
    if (await t.happens(() => b.copies(message)[0])) await expectReceipt(message, a, sinceWallMs);
  }
  checkDecimals(t);

  t.rule('A14', 'Log a message only if it is not yet in the Message List.');
  const [repeated, later] = [t.gossip(), t.gossip()];
  for (const sender of [a, b, a]) await sender.say(repeated);
  await expectReceipt(later, a, await send(later, a));
  // A peer that also forwards a copy loses the points of another stage.
  if (b.copies(repeated)[1] || a.copies(repeated)[0]) return;
  for (const lines of [peer.log, peer.screen]) {
    const { length } = lines.filter((line) => receiptPattern.exec(line)?.[1] === repeated);
    t.check(length === 1, `the peer has logged ${repeated} ${length} times`);
  }
}

async function testReports(t: Tester): Promise<void> {
  t.rule('A14', 'Log each Peer List as it arrives, before you sort or merge it.');
  const livenessMs = t.interval(100);
  const peers = await t.peers(2);
  // One seed knows no other peer, and the lists of two others differ in their order.
  const lists = [[], peers, peers.toReversed()];
  const seeds = await t.seeds(4);
  const answers: string[] = [];
  for (const seed of seeds) {
    seed.answers.addresses = () => {
      const list = lists[answers.length] ?? peers;
      answers.push([...list, t.program].map(({ address }) => address).join());
      return answers.at(-1);
    };
  }
  const peer = await t.startPeer(seeds, { livenessMs, gossipMs: livenessMs });
  await t.happens(() => peers.every(({ link }) => link));
  for (const one of peers) if (one.link === undefined) await t.join(one);
  for (const answer of answers) await expectLogged(t, `Peer List ${answer}`);

  t.rule('A14', hint);
  for (const [index, dead] of peers.entries()) {
    const sinceWallMs = Date.now() + livenessMs;
    if (index === 0) dead.freeze();
    else dead.die();
    const reports = () => seeds.flatMap((seed) => seed.reportsOf(dead));
    const report = await t.happens(() => reports()[0], 10 * livenessMs + t.checkMs);
    if (report !== undefined) await expectLogged(t, report.text, { sinceWallMs });
    await t.idle();
  }
  const own = peer.log.find((line) => receiptPattern.test(line));
  t.check(!own, `no neighbor has sent gossip, but the log says: ${own}`);
}

/** Judges the log lines that `expectLogged` has found. */
function checkDecimals(t: Tester): void {
  t.rule(t.demand.rule, 'Print the seconds with decimals.');
  for (const place of [t.program.logName, 'screen'])
    t.timing.checkDecimals(t.entries.filter(({ to }) => to === place));
}

/**
 * Waits for `count` lines in the file and on the screen, and returns what follows the text in them.
 * `rest` names what must follow it, if anything does. `sinceWallMs` is the time of their cause.
 */
async function expectLogged(
  t: Tester,
  text: string,
  { rest = '', count = 1, sinceWallMs = 0 } = {},
): Promise<string> {
  const { program } = t;
  const places = { [program.logName]: () => program.log, screen: () => program.screen };
  const isMeant = (line: string) => {
    const wording = /^\d{10}(?:\.\d+)? (.*)/.exec(line)?.[1];
    return rest ? wording?.startsWith(text) : wording?.trimEnd() === text;
  };
  let after = '';
  for (const [to, linesOf] of Object.entries(places)) {
    const entryOf = (line: string) => ({ from: program.name, to, text: line, wallMs: Date.now() });
    const line = await t.happens(() => linesOf().filter(isMeant)[count - 1]);
    if (line === undefined) {
      for (const other of linesOf().slice(-4)) t.record(entryOf(other));
      const times = count > 1 ? ` ${count} times` : '';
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
