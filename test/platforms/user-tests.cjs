// The tests that a user might write. test-runners.test.ts copies them into the test files of each
// runner, because Vitest reports only the leaks that begin in a test file.
const assert = process.getBuiltinModule('node:assert/strict');
const { randomBytes } = process.getBuiltinModule('node:crypto');
const { once } = process.getBuiltinModule('node:events');
const { mkdtempSync } = process.getBuiltinModule('node:fs');

/** Starts two real peers with a secret and with files. */
async function startPair({ createPeer }) {
  const secret = randomBytes(32).toString('hex');
  const folder = mkdtempSync('files-');
  const options = { profile: 'lan', host: '127.0.0.1', secret, logDir: folder };
  const { signal } = new AbortController();
  const first = await createPeer({ ...options, control: 'on', dataDir: folder, signal });
  const connect = [first.address.replace('127.0.0.1', 'localhost')];
  const second = await createPeer({ ...options, connect, topics: ['t'] });
  await Promise.all([first, second].map((peer) => peer.ready({ members: 2, signal })));
  return [first, second];
}

/** The bytes are those of Node and those of the test's realm, which differ under jsdom. */
async function expectDelivery(sender, receiver) {
  for (const content of ['text', Buffer.of(1, 2), Uint8Array.of(3, 4)]) {
    const [[{ text, data }]] = await Promise.all([
      once(receiver, 'message'),
      sender.publish(content, { topic: 't', receipts: true }),
    ]);
    if (content === 'text') assert.equal(text, content);
    else assert.deepEqual([...data], [...content]);
  }
}

async function expectWorkingPair(first, second) {
  await expectDelivery(first, second);
  second.respond(({ text }) => text + text);
  assert.equal((await first.request(second.address, 'a')).text, 'aa');
  const changed = once(second.map('m'), 'change');
  await Promise.all([first.map('m').set('key', Buffer.of(5)), changed]);
  assert.deepEqual([...second.map('m').get('key')], [5]);
  await assert.rejects(first.ready({ members: 3, timeout: '20ms' }), { code: 'TIMEOUT' });
}

const close = (...peers) => Promise.all(peers.map((peer) => peer.close()));

/**
 * @param fakeTimers fakes the timers, and returns a function that restores them.
 * @param load returns the exports of `hearsay` and of `hearsay/testing`.
 */
module.exports = (test, fakeTimers, load) => {
  test('real peers and a client work', async () => {
    const [hearsay] = await load();
    const restore = fakeTimers();
    const [first, second] = await startPair(hearsay);
    await expectWorkingPair(first, second);
    const client = await hearsay.connectPeer({ peer: first.address });
    await expectDelivery(client, second);
    await close(client, first, second);
    restore();
  });

  test('real peers work while the timers are fake for a time, and afterwards', async () => {
    const [first, second] = await startPair((await load())[0]);
    const restore = fakeTimers();
    await expectDelivery(first, second);
    restore();
    await expectWorkingPair(first, second);
    await close(first, second);
  });

  test('simulated peers work', async () => {
    const [, { createNetwork }] = await load();
    const restore = fakeTimers();
    const network = createNetwork();
    const first = await network.createPeer({ profile: 'lan' });
    const connect = [first.address];
    const second = await network.createPeer({ profile: 'lan', connect, topics: ['t'] });
    await network.run('1s');
    await expectDelivery(first, second);
    await network.close();
    restore();
  });
};
