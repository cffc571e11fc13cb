// The member whose memory memory.test.ts fills. It runs and answers the steps that it is sent.
import { randomUUID } from 'node:crypto';
import { setImmediate as turn } from 'node:timers/promises';
import { createPeer } from 'hearsay';

const peer = await createPeer(JSON.parse(process.argv[2]));
/** The consequences of full shares that the program has seen. */
const seen = new Set();
peer.on('warning', (_, { code }) => seen.add(code));
peer.on('gap', ({ reason }) => seen.add(`gap ${reason}`));

const never = () => new Promise(() => {});
const longName = () => randomUUID().padEnd(1_000, 'é');
const removers = [];
const map = peer.map('filled');
let isFilling = false;
let receivedCount = 0;

/** The names and texts are cut from a long text, as a program may do with its requests. */
const cut = (text) => `${text}\n${'x'.repeat(20_000)}`.slice(0, text.length);

async function fill() {
  const note = (call) => (error) => seen.add(`${call} ${error.code}`);
  while (isFilling) {
    for (let count = 0; count < 20; count += 1) {
      try {
        removers.push(peer.subscribe(cut(longName()), never, { concurrency: 1 }));
      } catch (error) {
        note('subscribe')(error);
      }
      map.set(cut(randomUUID()), 'ж'.repeat(2_000)).catch(note('set'));
      peer.request('feeder-0', cut('ж'.repeat(2_000)), { timeout: '1m' }).catch(note('request'));
      peer.publish(Buffer.alloc(20_000), { topic: cut(`reply:${randomUUID()}`) }).catch(() => {});
    }
    await turn();
  }
}

const steps = {
  /** Its handlers and its responder hang, as when a database is down. */
  hang() {
    for (let room = 0; room < 200; room += 1)
      removers.push(peer.subscribe(`room:${room}`, never, { concurrency: 1 }));
    peer.respond(never);
  },
  count(pattern) {
    peer.subscribe({ pattern }, () => (receivedCount += 1));
  },
  /** It has a queue, but no reader that could be told of the losses. */
  ignore(pattern) {
    peer.subscribe({ pattern });
  },
  fill() {
    isFilling = true;
    void fill();
  },
  async release() {
    isFilling = false;
    for (const remove of removers.splice(0)) remove();
    await Promise.all([...map.keys()].map((key) => map.delete(key)));
  },
  /** Subscribes until the peer refuses. */
  subscribeToAll() {
    try {
      for (;;) removers.push(peer.subscribe(longName(), never));
    } catch {}
  },
  unsubscribeFromAll() {
    for (const remove of removers.splice(0)) remove();
  },
  /** Writes until the peer refuses. */
  async fillMap() {
    const write = () =>
      map.set(randomUUID(), 'x'.repeat(2_000)).catch(({ code }) => seen.add(code));
    while (!seen.has('MAPS_FULL')) await Promise.all(Array.from({ length: 500 }, write));
  },
  entries: () => map.size,
  /** Each request names the topic for its reply in its first line. */
  reply() {
    peer.subscribe('service', ({ text }) => peer.publish('ok', { topic: text.split('\n')[0] }));
  },
  /** Has a topic for each of so many requests. */
  async ask(count) {
    const askOnce = () =>
      new Promise((resolve) => {
        const topic = `reply:${randomUUID()}`;
        const remove = peer.subscribe(topic, () => resolve(remove()));
        void peer.publish(`${topic}\n`, { topic: 'service' });
      });
    for (let done = 0; done < count; done += 500)
      await Promise.all(Array.from({ length: 500 }, askOnce));
  },
  state: () => ({ seen: [...seen], receivedCount, ...peer.stats() }),
  memory() {
    globalThis.gc();
    const { heapUsed, arrayBuffers } = process.memoryUsage();
    return { heapUsed, arrayBuffers, peakBytes: 1_024 * process.resourceUsage().maxRSS };
  },
};

process.on('message', async ({ id, step, value }) =>
  process.send({ id, result: await steps[step](value) }),
);
process.on('disconnect', () => process.exit());
process.send({ id: 0, result: { address: peer.address, redisUrl: peer.redisUrl } });
