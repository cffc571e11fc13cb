/** Strangers stay out of a service that has its defaults, with real sockets. */
import { once } from 'node:events';
import { readdirSync, statSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { scratchFolder } from '../../../test/kit/folders.js';
import { RedisConnection } from '../../../test/kit/redis-connection.js';
import type { PeerOptions } from '../src/index.js';
import { portOf, real, secret, textsOf } from './nodes.js';

const everywhere = { host: '0.0.0.0', advertise: '127.0.0.1:7000' };
const remedies = /close the network with `secret` or `secretFile`, .* with `open: true`$/;

test('a peer without options is on loopback, and one that others could reach needs a choice', async () => {
  expect((await real.createPeer()).address).toMatch(/^127\.0\.0\.1:/);
  await expect(real.createPeer(everywhere)).rejects.toThrow(remedies);
  for (const choice of [{ secret }, { open: true }, { profile: 'course', noSeeds: true }] as const)
    expect((await real.createPeer({ ...everywhere, ...choice })).closed).toBe(false);
});

test('a peer of the course that others could reach takes a responder only after that choice', async () => {
  const options = { ...everywhere, profile: 'course', noSeeds: true } as const;
  const exposed = await real.createPeer(options);
  expect(() => exposed.respond(() => 'answer')).toThrow(remedies);
  expect((await exposed.request(exposed, 'question')).error).toBe('no handler');
  const open = await real.createPeer({ ...options, open: true });
  open.respond(() => 'answer');
  expect((await open.request(open, 'question')).text).toBe('answer');
});

describe('a security option that is unset or empty', () => {
  const names = ['secret', 'secretFile', 'ca', 'key', 'cert', 'redisPasswordFile'];
  const cases = names.flatMap((name) => [undefined, null, ''].map((value) => ({ name, value })));

  test.each(cases)('is refused: $name is $value', async (one) => {
    const options = { [one.name]: one.value };
    const refusal = { code: 'INVALID_OPTION', message: expect.stringContaining(one.name) };
    await expect(real.createPeer({ ...options, redis: 0 })).rejects.toMatchObject(refusal);
    if (one.name !== 'redisPasswordFile')
      await expect(real.createSeed({ ...options, port: 0 })).rejects.toMatchObject(refusal);
  });

  test('is accepted if another one closes the network', async () => {
    const options = { secret, secretFile: undefined, ca: undefined, host: '127.0.0.1' };
    expect((await real.createPeer(options)).fingerprint).toBeDefined();
  });
});

test('a program that a handler of a closed network has started does not come up open', async () => {
  vi.stubEnv('HEARSAY_PEER_CLOSED_BY', 'secret');
  onTestFinished(() => void vi.unstubAllEnvs());
  await expect(real.createPeer()).rejects.toThrow(remedies);
  expect((await real.createPeer({ secret, host: '127.0.0.1' })).fingerprint).toBeDefined();
});

describe('the Redis port of a closed network', () => {
  const closed = { secret, host: '127.0.0.1', redis: 0 };

  test('admits only clients that have its URL, and does not log the password', async () => {
    const lines: string[] = [];
    const log = (line: string, details: object) => lines.push(line + JSON.stringify(details));
    const peer = await real.createPeer({ ...closed, logger: { info: log, warn: log } });
    const { username, password } = new URL(peer.redisUrl ?? '');
    const client = new RedisConnection(peer.redisUrl);
    expect(await client.call('psubscribe', '*')).toMatch(/^-NOAUTH/);
    expect(await client.call('auth', username, password)).toBe('+OK');
    expect(lines.join()).toContain('redis-listening');
    expect(lines.join()).not.toContain(password);
    expect((await real.createPeer(closed)).redisUrl).not.toContain(password);
  });

  test('needs no password with `open`', async () => {
    const peer = await real.createPeer({ ...closed, open: true });
    expect(await new RedisConnection(peer.redisUrl).call('ping')).toBe('+PONG');
  });
});

describe('an HTTP request', () => {
  const gossip = () => `${(Date.now() / 1_000).toFixed(3)}:127.0.0.1:7000:GOSSIP1:from a page\n`;

  async function sendUntilHangUp(node: { address: string }, text: string): Promise<void> {
    const socket = connect(portOf(node), '127.0.0.1').on('error', () => {});
    socket.resume().write(text);
    await new Promise((resolve) => socket.on('close', resolve));
  }

  test.each([
    ['a form', 'POST / HTTP/1.1'],
    ['another method', 'PUT /a?b HTTP/1.0'],
    ['a path that is too long for a line', `POST /${'a'.repeat(5_000)} HTTP/1.1`],
  ])('publishes nothing, and its connection is closed: %s', async (_, first) => {
    const peer = await real.createPeer();
    const texts = textsOf(peer);
    await sendUntilHangUp(peer, `${first}\r\nHost: 127.0.0.1\r\n\r\n\n${gossip()}`);
    connect(portOf(peer), '127.0.0.1').resume().end(gossip().replace('a page', 'a program'));
    await once(peer, 'message');
    expect(texts).toEqual(['from a program']);
  });

  test('registers no peer at a seed', async () => {
    const seed = await real.createSeed({ port: 0 });
    await sendUntilHangUp(seed, 'POST / HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n127.0.0.1:7000\n');
    expect(seed.stats()).toMatchObject({ peersListed: 0, peersUnlisted: 0 });
  });
});

describe('other users can read a log', () => {
  const course = { profile: 'course', overlay: 'mesh' } as const;

  test.each<[string, boolean, PeerOptions, { topic?: string }?]>([
    ['of the assignment', true, { ...course, gossipInterval: 1, gossipCount: 1 }],
    ['of a service', false, {}],
    ['of a closed network', false, { ...course, secret }],
    ['with a text', false, course, {}],
    ['with a message on a topic', false, course, { topic: 'orders' }],
  ])('%s: %s', async (_, isReadable, options, published) => {
    const umask = process.umask(0o022);
    onTestFinished(() => void process.umask(umask));
    const logDir = scratchFolder();
    const reader = await real.createPeer({ ...options, logDir });
    const writer = await real.createPeer({ ...options, logDir, connect: [reader.address] });
    await expect
      .poll(() => readdirSync(logDir).filter((one) => /\.txt$/.test(one)))
      .toHaveLength(2);
    if (published?.topic) reader.subscribe(published.topic);
    if (published) await Promise.all([once(reader, 'message'), writer.publish('tea', published)]);
    await Promise.all([writer.close(), reader.close()]);
    const modes = readdirSync(logDir).map((name) => statSync(join(logDir, name)).mode & 0o777);
    expect(modes).toEqual(Array(2).fill(isReadable ? 0o644 : 0o600));
  });
});
