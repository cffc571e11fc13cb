/** The option `redis`, with real sockets. */
import { once } from 'node:events';
import { expect, test } from 'vitest';
import { scratchFile } from '../../../test/kit/folders.js';
import { RedisConnection } from '../../../test/kit/redis-connection.js';
import { ConfigError, ListenError, type PeerOptions } from '../src/index.js';
import { createNetwork } from '../src/testing/index.js';
import { real, textsOf } from './nodes.js';

const lan = { profile: 'lan', host: '127.0.0.1', redis: 0 } as const;
const start = (options: PeerOptions = {}) => real.createPeer({ ...lan, ...options });

test('programs and Redis clients hear each other, and a program only on its own topics', async () => {
  const first = await start({ topics: ['user:é'] });
  const second = await start({ connect: [first.address], patterns: ['user:*'] });
  const heard = [textsOf(first), textsOf(second)];
  const [subscriber, publisher] = [first, second].map(
    ({ redisUrl }) => new RedisConnection(redisUrl),
  );
  await subscriber?.call('psubscribe', '*');
  const channel = Buffer.from('user:é').toString('latin1');
  expect(await publisher?.call('publish', 'other', 'a')).toBe(':1');
  expect(await publisher?.call('publish', channel, channel)).toBe(':3');
  await second.publish(Buffer.alloc(100_000, 255), { topic: 'large' });
  await second.publish('', { topic: 'user:é' });
  await expect
    .poll(() => subscriber?.unread)
    .toEqual(
      ['other a', `${channel} ${channel}`, `large ${'\xff'.repeat(100_000)}`, `${channel} `].map(
        (one) => `pmessage * ${one}`,
      ),
    );
  await expect.poll(() => heard).toEqual([['user:é', ''], ['user:é']]);
  expect(first.stats()).toMatchObject({ redisClients: 1, redisDisconnects: 0 });
});

test('a message of 16 MiB crosses both ports unchanged', async () => {
  const first = await start();
  const second = await start({ connect: [first.address] });
  const subscriber = new RedisConnection(first.redisUrl);
  await subscriber.call('subscribe', 'n');
  const content = Buffer.alloc(16 * 2 ** 20, '\xff\r\n0123', 'latin1').toString('latin1');
  expect(await new RedisConnection(second.redisUrl).call('publish', 'n', content)).toBe(':1');
  await real.runUntil(() => subscriber.unread.length > 0);
  expect(subscriber.unread[0] === `message n ${content}`).toBe(true);
});

test('a subscriber that stops reading is disconnected, and the program is warned', async () => {
  const peer = await start();
  const subscriber = new RedisConnection(peer.redisUrl);
  await subscriber.call('subscribe', 'n');
  subscriber.socket.pause();
  const codes: string[] = [];
  peer.on('warning', (_, { code }) => codes.push(code));
  for (let n = 0; n < 60; n += 1) await peer.publish(Buffer.alloc(2 ** 20), { topic: 'n' });
  await real.runUntil(() => codes.includes('REDIS_CLOSED'));
  expect(peer.stats()).toMatchObject({ redisClients: 0, redisDisconnects: 1 });
});

test('a request of a browser is closed without a reply, and its body publishes nothing', async () => {
  const peer = await start({ topics: ['n'] });
  const heard = textsOf(peer);
  const url = `${peer.redisUrl?.replace('redis', 'http')}`;
  await expect(fetch(url, { method: 'POST', body: 'publish n a\r\n' })).rejects.toThrow();
  await new RedisConnection(peer.redisUrl).call('publish', 'n', 'b');
  await expect.poll(() => heard).toEqual(['b']);
});

test('closing disconnects the clients and frees the port, which no second peer can take before', async () => {
  const peer = await start();
  const redis = Number(new URL(`${peer.redisUrl}`).port);
  await expect(start({ redis })).rejects.toBeInstanceOf(ListenError);
  const client = new RedisConnection(peer.redisUrl);
  await client.call('subscribe', 'n');
  // This handler keeps the peer from ending, but a closing peer must refuse new clients at once.
  const refused = new Promise((resolve) => {
    const handler = async () => {
      await real.runUntil(() => peer.closed);
      resolve(await once(new RedisConnection(peer.redisUrl).socket, 'connect').catch((one) => one));
    };
    peer.subscribe('last', handler, { concurrency: 1 });
  });
  await new RedisConnection(peer.redisUrl).call('publish', 'last', '');
  await Promise.all([once(client.socket, 'close'), peer.close()]);
  expect(await refused).toMatchObject({ code: 'ECONNREFUSED' });
  expect((await start({ redis })).redisUrl).toBe(peer.redisUrl);
});

test.each<[string, string | Buffer]>([
  ['without a line end', 'pä ss'],
  ['from Windows', '\ufeffpä ss\r\n'],
  ['from PowerShell', Buffer.from('\ufeffpä ss\r\n', 'utf16le')],
  ['with blank lines', '\npä ss \n\n'],
])('a password file %s admits the clients that give the password', async (_, content) => {
  const { redisUrl } = await start({ redisPasswordFile: scratchFile(content) });
  const client = new RedisConnection(redisUrl);
  expect(await client.call('subscribe', 'n')).toMatch(/^-NOAUTH/);
  expect(await client.call('auth', 'pa ss')).toMatch(/^-WRONGPASS/);
  expect(await client.call('auth', Buffer.from('pä ss').toString('latin1'))).toBe('+OK');
});

test('a password may contain the character that stands for unreadable ones', async () => {
  const password = 'p\ufffd ss';
  const { redisUrl } = await start({ redisPasswordFile: scratchFile(password) });
  const client = new RedisConnection(redisUrl);
  expect(await client.call('auth', Buffer.from(password).toString('latin1'))).toBe('+OK');
});

test('a password file in a legacy encoding is refused, since no client could give its password', async () => {
  const redisPasswordFile = scratchFile(Buffer.from('pä ss\r\n', 'latin1'));
  await expect(start({ redisPasswordFile })).rejects.toMatchObject({
    code: 'INVALID_FILE',
    message: expect.stringContaining('save the file as UTF-8'),
  });
});

test.each([
  ['a', ['CREDENTIALS']],
  ['passwordpassword', ['CREDENTIALS']],
  ['abcdefghijklmnopqrstuvwxyz', ['CREDENTIALS']],
  ['k9#Tq2!vLx8@Rm4z', []],
  ['c1f0a7d94be2385d6e70b9a4f31c82d5', []],
])(
  'the password %s gives the warnings %j, and a wrong one gives another',
  async (text, expected) => {
    const peer = await start({ redisPasswordFile: scratchFile(text) });
    const codes: string[] = [];
    peer.on('warning', (_, { code }) => codes.push(code));
    await new RedisConnection(peer.redisUrl).call('auth', 'wrong');
    await expect.poll(() => codes).toEqual([...expected, 'REDIS_REFUSED']);
  },
);

test.each<[RegExp, () => PeerOptions]>([
  [/add `redisPasswordFile`/, () => ({ redis: '0.0.0.0:0' })],
  [/add `redisPasswordFile`/, () => ({ redis: '[::]:6379' })],
  [/add `redisPasswordFile`/, () => ({ redis: '127.example.org:6379' })],
  [/it is empty/, () => ({ redisPasswordFile: scratchFile(' \n') })],
  [/several lines/, () => ({ redisPasswordFile: scratchFile('a\nb') })],
  [/no such file/, () => ({ redisPasswordFile: `${scratchFile('')}.missing` })],
  [/needs `redis`/, () => ({ redis: undefined, redisPasswordFile: scratchFile('a') })],
  [/like 6379/, () => ({ redis: 'redis://localhost' })],
])('the start fails with %s, even in a simulated network', async (message, options) => {
  const started = createNetwork().createPeer({ ...lan, ...options() });
  await expect(started).rejects.toBeInstanceOf(ConfigError);
  await expect(started).rejects.toThrow(message);
});

test('a simulated peer opens no port', async () => {
  expect((await createNetwork().createPeer(lan)).redisUrl).toBeUndefined();
});
