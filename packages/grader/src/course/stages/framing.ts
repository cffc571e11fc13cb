/** Both programs get split lines, glued lines, unknown lines and broken connections. */
import type { Tester } from '../tester/tester.js';

const bufferHint =
  'Keep a buffer of bytes for each connection. Take all complete lines from it, and keep the rest.';
const unknownHint = 'Ignore a line that has none of the known forms, and read the next one.';
const brokenHint = 'Catch the errors of each connection, and drop its unfinished line.';
const unknownLines = ['Extensions:repair', '', 'hello', 'Dead Node:', 'Status:up:since:noon'];

export default async function (t: Tester): Promise<void> {
  await testSeed(t);
  await testPeer(t);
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
  for (const line of unknownLines) await c.say(line);
  await t.idle();
  t.check(!c.got('addresses')[0], 'none of these lines is a registration', c.got('addresses')[0]);
  t.check(!c.hangUp, 'the connection must stay open', c.hangUp);
  t.rule(undefined, bufferHint);
  await c.say('hello', c.address);
  await t.expectList([c]);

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
  await t.expectList([a]);
}

async function testPeer(t: Tester): Promise<void> {
  await t.stop();
  t.rule('A8', 'The peer must first forward messages.');
  const { a, b } = await t.startLinkedPeer();
  await t.warmUp(a, b);
  const expectAll = async (...messages: string[]) => {
    for (const message of messages) await b.expect(message, `${b.name} must get each whole line`);
  };

  t.rule(undefined, bufferHint);
  const glued = Array.from({ length: 3 + t.random.below(3) }, () => t.gossip());
  await a.say(...glued);
  await expectAll(...glued);
  const [whole, split, cut] = [t.gossip(), t.gossip(), 5 + t.random.below(25)];
  await a.sayPiece(`${whole}\n${split.slice(0, cut)}`);
  await b.say(t.gossip());
  await a.sayPiece(split.slice(cut));
  await a.sayPiece('\n');
  await expectAll(whole, split);

  // A peer that forwards no texts loses the points for that in another stage.
  const [plain, accented, long] = [t.gossip('é'), t.gossip('é'), t.gossip('x'.repeat(900))];
  await a.say(plain);
  if (await t.happens(() => b.copies(plain)[0], 1_000)) {
    t.rule(undefined, 'Decode only whole lines, because a piece can end inside a character.');
    const bytes = Buffer.from(`${accented}\n`);
    await a.sayPiece(bytes.subarray(0, -2));
    await a.sayPiece(bytes.subarray(-2));
    await a.say(long);
    await expectAll(accented, long);
  }

  t.rule(undefined, unknownHint);
  for (const line of unknownLines) {
    await a.say(line);
    t.never(() => b.copies(line)[0], 'this line is not gossip');
  }
  await t.warmUp(a, b);

  t.rule(undefined, brokenHint);
  const stranger = await t.peer();
  await stranger.sayPiece('New Conn');
  await t.warmUp(a, b);
  stranger.link?.reset();
  stranger.remark('resets its connection');
  await t.warmUp(a, b);

  t.rule(undefined, 'Use the same buffer for the answer to your request and for the later lines.');
  await t.stop();
  const request = a.request();
  const seeds = await t.seeds(3);
  a.answers.connect = ({ link }) => {
    a.link = link;
    a.sayNow(['New Connect Accepted', request]);
    return undefined;
  };
  for (const seed of seeds) seed.list = [a];
  await t.startPeer(seeds);
  if (!(await t.happens(() => a.link))) return;
  // Only a peer that answers a later request can be blamed for losing the glued one.
  await t.idle();
  await a.say(a.request());
  if (!(await t.happens(() => a.got('liveness-reply')[0], 200))) return;
  const reply = `${request.replace('Request', 'Reply')}:${t.program.address}`;
  await a.expect(reply, 'the line after the acceptance was lost', () => a.got('liveness-reply')[1]);
}
