/** Both programs get split lines, glued lines, unknown lines and broken connections. */
import type { Line, PlayedNode } from '../tester/played-node.js';
import type { Tester } from '../tester/tester.js';

const bufferHint =
  'Keep a buffer of bytes for each connection. Take all complete lines from it, and keep the rest.';
const unknownHint = 'Ignore a line that is unknown or lacks a field, and read the next one.';
const brokenHint = 'Catch the errors of each connection, and drop its unfinished line.';
const unknownLines = new Set([
  'Extensions:none',
  '',
  'hello',
  'Dead Node:',
  'hello:world',
  'Status:up:since:noon',
  'Dead Node:127.0.0.1:None:1798316301.828:127.0.0.1',
  'Liveness Request',
  'Liveness Reply:',
  'New Connect Request',
  'New Connect Request From:',
  'Liveness Request:',
  '127.0.0.1',
  '127.0.0.1:',
  '1798316301.828:127.0.0.1',
  '1798316301.828:127.0.0.1:7001:',
  'GOSSIP3',
  'café '.padEnd(1_022, 'x'),
]);

export default async function (t: Tester): Promise<void> {
  await testSeed(t);
  await t.stop();
  await testNeighbors(t);
  await t.stop();
  await testAnswers(t);
}

async function testSeed(t: Tester): Promise<void> {
  await t.startSeed();
  const [a, b, c] = [await t.peer(), await t.peer(), await t.peer()];
  t.rule(undefined, bufferHint);
  const cut = -1 - t.random.below(3);
  await a.sayPiece(a.address.slice(0, cut));
  await t.register(b);
  await a.sayPiece(`${a.address.slice(cut)}\n`);
  await t.expectList([a, b]);

  t.rule(undefined, unknownHint);
  await c.say(...unknownLines);
  await t.idle();
  t.check(!c.firstLine, 'none of these lines is a registration', c.firstLine);
  t.check(!c.hangUp, 'the connection must stay open', c.hangUp);
  await t.register(c);
  t.rule(undefined, bufferHint);
  const hasty = await t.peer();
  await hasty.say('hello', hasty.address);
  await t.expectList([c, hasty]);
  await testReports(t, hasty);

  t.rule(undefined, brokenHint);
  const [d, e] = [await t.peer(), await t.peer()];
  await d.sayPiece('127.0');
  await t.idle();
  d.link?.reset();
  d.remark('resets its connection');
  await e.say(e.address, e.address, e.address);
  e.link?.close();
  e.remark('closes its connection before the answers');
  await t.idle(100);
  await t.register(await t.peer());
}

async function testReports(t: Tester, reporter: PlayedNode): Promise<void> {
  const [a, b, c, d] = [await t.peer(), await t.peer(), await t.peer(), await t.peer()];
  for (const one of [a, b, c, d]) await t.register(one);
  const isListed = async ({ address }: PlayedNode) => {
    await t.idle();
    return (await t.register(await t.peer())).addresses.includes(address);
  };
  // A seed that removes the wrong peers, or none, loses the points of another stage.
  for (const one of [a, b, c, d]) one.die();
  await reporter.say(reporter.report(a));
  const removes = await t.retry(async () => !(await isListed(a)));
  if (!removes || !(await isListed(d)) || reporter.hangUp) return;
  await reporter.say(`Dead Node:${d.address}`, reporter.report(b), reporter.report(c));
  await t.expectList([], [b, c], t.refusalMs);
  t.rule(undefined, unknownHint);
  await t.expectList([d]);
}

/** A peer that does not forward yet can still show by its log that it has read a message. */
function hasRead({ program }: Tester, receiver: PlayedNode, message: string): boolean {
  const isReceipt = (line: string) => line.includes(`Received ${message} from`);
  return receiver.copies(message).length > 0 || program.screen.some(isReceipt);
}

async function expectRead(t: Tester, receiver: PlayedNode, ...messages: string[]): Promise<void> {
  for (const text of messages) {
    if (hasRead(t, receiver, text)) continue;
    const missing = { from: t.program.name, to: receiver.name, text };
    await t.until(() => hasRead(t, receiver, text), 'the peer must read this whole line', missing);
  }
}

async function isRead(t: Tester, sender: PlayedNode, receiver: PlayedNode, message = t.gossip()) {
  await sender.say(message);
  return t.happens(() => hasRead(t, receiver, message), 1_000);
}

async function testNeighbors(t: Tester): Promise<void> {
  t.rule('A8', 'The peer must first forward or log messages.');
  const { a, b, seeds } = await t.startLinkedPeer();
  if (!(await isRead(t, a, b))) {
    const message = t.gossip();
    await a.say(message);
    await expectRead(t, b, message);
  }
  t.rule(undefined, unknownHint);
  for (const seed of seeds.filter(({ link, hangUp }) => link?.isOpen && !hangUp)) {
    seed.sayNow(['hello']);
    t.never(() => seed.hangUp, 'the connection must stay open');
  }
  await t.idle();
  await testLink(t, a, b);

  // A peer that accepts no neighbors loses the points of another stage.
  const guest = await t.peer();
  if (!(await t.join(guest)) || !(await isRead(t, guest, b))) return;
  await testLink(t, guest, b);
  await testNewcomers(t, a, b);
}

/** A sends the lines, and B shows whether the peer has read them. */
async function testLink(t: Tester, a: PlayedNode, b: PlayedNode): Promise<void> {
  const pass = async (...messages: string[]) => {
    await a.say(...messages);
    await expectRead(t, b, ...messages);
  };
  t.rule(undefined, bufferHint);
  await pass(...Array.from({ length: 3 + t.random.below(3) }, () => t.gossip()));
  const [whole, split, cut] = [t.gossip(), t.gossip(), 5 + t.random.below(25)];
  await a.sayPiece(`${whole}\n${split.slice(0, cut)}`);
  await b.say(t.gossip());
  await a.sayPiece(split.slice(cut));
  await a.sayPiece('\n');
  await expectRead(t, b, whole, split);
  await pass(...Array.from({ length: 120 }, () => t.gossip()));

  // A peer that reads no texts loses the points of another stage.
  if (await isRead(t, a, b, t.gossip('é🙂'))) {
    await pass(...[...'xyz'].map((letter) => t.gossip(letter).padEnd(1_023, letter)));
    t.rule(undefined, 'Decode only whole lines, because a piece can end inside a character.');
    const accented = t.gossip('é🙂');
    const bytes = Buffer.from(`${accented}\n`);
    for (const piece of [bytes.subarray(0, -6), bytes.subarray(-6, -3), bytes.subarray(-3)])
      await a.sayPiece(piece);
    await expectRead(t, b, accented);
  }

  t.rule(undefined, unknownHint);
  const count = a.received.length;
  await a.say(...unknownLines);
  const isAnswer = ({ kind }: Line) => ['other', 'liveness-reply', 'accepted'].includes(kind);
  t.never(() => a.received.slice(count).find(isAnswer), 'none of these lines needs an answer');
  const isUnknown = ({ text }: Line) => unknownLines.has(text);
  t.never(() => b.received.find(isUnknown), 'this line is not gossip');
  await pass(t.gossip());
}

async function testNewcomers(t: Tester, a: PlayedNode, b: PlayedNode): Promise<void> {
  // A refusal is an answer too, because the peer may be full.
  const expectAnswer = (one: PlayedNode) =>
    one.expect(
      'New Connect Accepted',
      'this request is whole',
      () => one.got('accepted')[0] ?? one.got('refused')[0],
    );
  const [slow, hasty, odd] = [await t.peer(), await t.peer(), await t.peer()];

  t.rule(undefined, 'Read the first line of a connection with the same buffer as all others.');
  const message = t.gossip();
  await hasty.say(hasty.connectRequest(), message);
  await expectRead(t, b, message);

  t.rule(undefined, 'Neighbors can join while you forward. Answer and add each under one lock.');
  for (const guest of await t.peers(3)) {
    await guest.dial();
    await t.idle();
    const messages = Array.from({ length: 200 }, () => t.gossip());
    a.sayNow(messages);
    guest.sayNow([guest.connectRequest()]);
    await expectRead(t, b, ...messages);
    // A log shows the receipt even if the forwarding was cut short.
    const lacking = b.copies(message)[0] ? messages.filter((text) => !b.copies(text)[0]) : [];
    for (const text of lacking) await b.expect(text, `${b.name} must get every message`);
    if ((await expectAnswer(guest)) !== guest.firstLine)
      t.failForCertain('the first line back must be the answer', guest.firstLine);
  }

  t.rule(undefined, 'Accept only a connect request. Ignore other first lines, and keep reading.');
  await odd.say('hello', 'hello:world', odd.replyTo({ text: odd.request(t.program.address) }));
  await t.idle();
  t.check(!odd.got('accepted')[0], `${odd.name} has not asked`, odd.got('accepted')[0]);
  await odd.say(odd.connectRequest());
  await expectAnswer(odd);

  t.rule(undefined, 'Catch the errors of each new connection, and do not read where you accept.');
  const [broken, next] = [await t.peer(), await t.peer()];
  await broken.dial();
  broken.link?.close();
  broken.remark('connects, and closes without a line');
  for (const piece of ['Live', `New Connect Request From:${t.ip}\n`]) {
    await broken.dial();
    await broken.sayPiece(piece);
    await t.idle();
    t.check(!broken.got('accepted')[0], 'this request lacks the port', broken.got('accepted')[0]);
    broken.link?.reset();
    broken.remark('resets its connection');
  }
  await slow.sayPiece(slow.connectRequest().slice(0, 8));
  await next.say(next.connectRequest());
  await expectAnswer(next);
  const later = t.gossip();
  await a.say(later);
  await expectRead(t, b, later);
  t.rule(undefined, bufferHint);
  await slow.sayPiece(`${slow.connectRequest().slice(8)}\n`);
  await expectAnswer(slow);
}

async function testAnswers(t: Tester): Promise<void> {
  t.rule(undefined, 'Read an answer like all other lines, and keep its buffer for the later ones.');
  const [b, listed, seeds] = [await t.peer(), await t.peers(99), await t.seeds(2)];
  for (const seed of seeds) seed.answers = {};
  // The first peer that is drawn answers later, and in pieces.
  let drawn: PlayedNode | undefined;
  for (const one of listed) {
    one.answers.connect = () => {
      drawn ??= one;
      return drawn === one ? undefined : 'New Connect Accepted';
    };
  }
  const peer = await t.startPeer(seeds);
  const list = [...listed, peer].map(({ address }) => address).join();
  // A peer may register again, so each line gets an answer.
  for (let count = 0; count < 10; count += 1) {
    const seed = await t.happens(() => drawn ?? seeds.find(({ received }) => received[0]));
    if (seed === undefined || seed === drawn) break;
    seed.link = seed.received.shift()?.link;
    for (const piece of [list.slice(0, 7), `${list.slice(7)}\n`]) await seed.sayPiece(piece);
  }
  for (const seed of seeds) seed.answerFromNowOn(list);
  const request = {
    from: peer.name,
    to: 'a peer',
    text: `New Connect Request From:${peer.address}`,
  };
  const a = drawn ?? t.fail('the peer must read a list of 100 peers that comes in pieces', request);
  a.link = a.greeting?.link;
  await b.say(b.connectRequest());
  const message = t.gossip();
  await a.sayPiece('New Connect Acc');
  await a.sayPiece(`epted\n${message}\n`);
  await expectRead(t, b, message);
  const logged = peer.screen.find((line) => line.includes(`Peer List ${list.slice(0, 100)}`));
  t.check(!logged || logged.includes(list.slice(0, -20)), 'the peer has cut a long Peer List off');
  await testLongList(t, listed);
}

async function testLongList(t: Tester, listed: readonly PlayedNode[]): Promise<void> {
  for (const one of listed) one.answers.connect = () => 'New Connect Refused:full';
  const { address } = await t.startPeer(await t.seeds(2, listed));
  t.rule(undefined, 'Keep all peers of a Peer List. It may have 100.');
  // A peer that stops after refusals loses the points of another stage.
  if (!(await t.happens(() => listed.filter(({ greeting }) => greeting)[14]))) return;
  const request = `New Connect Request From:${address}`;
  for (const one of listed) await one.expect(request, 'no peer has accepted', () => one.greeting);
}
