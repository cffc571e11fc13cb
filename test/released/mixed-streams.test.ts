/**
 * Real nodes of 29134f90, fcae024f and edbd10c8 share a network with today's, as during a rolling
 * upgrade. In every test, no node may drop a frame or ban another node.
 */
import { chmodSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { copyOf, patiently, readLines } from './harness.js';
import { type Peer, releasedLibrary, todaysLibrary, watchedLog } from './libraries.js';

const release = '29134f90';
const libraries = {
  old: releasedLibrary(release),
  '0.2.0': releasedLibrary('fcae024f'),
  '0.3.0': releasedLibrary('edbd10c8'),
  new: todaysLibrary,
};
type Version = keyof typeof libraries;
type Security = 'a secret' | 'open TLS' | 'plain TCP';

const slowly = { timeout: '30s' };

/** Old nodes have only the second secret of the file that today's nodes read. */
function optionsOf(version: Version, security: Security): object {
  const { logger, expectNoComplaint } = watchedLog();
  onTestFinished(expectNoComplaint);
  const common = { host: '127.0.0.1', logger };
  if (security !== 'a secret')
    return { ...common, transport: security === 'open TLS' ? 'tls' : 'tcp' };
  const secretFile = join(copyOf(release, 'closed'), 'public-test.secret');
  chmodSync(secretFile, 0o600);
  const secret = version === 'new' ? { secretFile } : { secret: readLines(secretFile)[1] };
  return { ...common, network: 'shop', ...secret };
}

async function startPeer(security: Security, version: Version, name: string, options: object = {}) {
  const peer = await libraries[version].createPeer({
    ...optionsOf(version, security),
    profile: 'lan',
    logEvents: 'all',
    name,
    topics: ['news'],
    ...options,
  });
  onTestFinished(() => peer.close());
  const heard: (string | object)[] = [];
  peer.on('message', ({ text }) => heard.push(text));
  peer.on('gap', (gap) => heard.push(gap));
  peer.respond(({ text }) => `${text} of ${name}`);
  return Object.assign(peer, { heard });
}

function untilListed(peer: Peer, member: object): Promise<void> {
  return expect
    .poll(() => peer.fetchMembers(), patiently)
    .toContainEqual(expect.objectContaining(member));
}

describe.each<[Version, Security, Version]>([
  ['old', 'a secret', 'new'],
  ['new', 'a secret', 'old'],
  ['old', 'open TLS', 'new'],
  ['new', 'open TLS', 'old'],
  ['old', 'plain TCP', 'new'],
  ['new', 'plain TCP', 'old'],
  ['0.2.0', 'a secret', 'new'],
  ['new', 'a secret', '0.2.0'],
  ['0.2.0', 'plain TCP', 'new'],
  ['new', 'open TLS', '0.2.0'],
  ['0.3.0', 'a secret', 'new'],
  ['new', 'a secret', '0.3.0'],
  ['0.3.0', 'open TLS', 'new'],
  ['new', 'plain TCP', '0.3.0'],
])('%s nodes with %s, joined by one %s peer,', (ours, security, theirs) => {
  const start = startPeer.bind(undefined, security);

  async function joinedTo(first: Peer, options: object = { connect: [first.address] }) {
    const second = await start(theirs, 'second', options);
    await untilListed(first, { name: 'second', status: 'alive' });
    await untilListed(second, { name: 'first', status: 'alive' });
    return second;
  }

  test('meet it through a seed, and see its tags and its departure', async () => {
    const seed = await libraries[ours].createSeed({ ...optionsOf(ours, security), port: 0 });
    onTestFinished(() => seed.close());
    const first = await start(ours, 'first', { seeds: [seed.address] });
    const second = await joinedTo(first, { seeds: [seed.address] });
    await second.setTags({ role: 'web' });
    await untilListed(first, { name: 'second', tags: { role: 'web' } });
    await second.close();
    await untilListed(first, { name: 'second', status: 'left' });
  });

  test('send it earlier and new messages once and in order, and get its receipt', async () => {
    const first = await start(ours, 'first');
    await first.publish('earlier', {});
    const second = await joinedTo(first, { connect: [first.address], history: true });
    await expect.poll(() => second.heard, patiently).toEqual(['earlier']);
    const texts = Array.from({ length: 1_000 }, (_, index) => `${index}`).with(
      500,
      'large'.repeat(40_000),
    );
    // Versions before 0.3.0 refuse to publish such a text without a topic, but they can receive it.
    if (ours === 'new' || ours === '0.3.0') texts[300] = 'two\r\nlines\0';
    await Promise.all(
      texts.map((text, index) => first.publish(text, index % 3 ? { topic: 'news' } : {})),
    );
    await first.publish('not subscribed', { topic: 'other' });
    expect(await first.publish(Buffer.from('bytes'), { receipts: true })).toMatchObject({
      deliveredTo: 1,
    });
    await expect.poll(() => second.heard, patiently).toEqual(['earlier', ...texts, 'bytes']);
  });

  test('reach each other through it', async () => {
    const first = await start(ours, 'first', { overlay: 'ranked' });
    const behind = ({ address }: Peer) => ({ overlay: 'ranked', neighbors: [address] });
    const third = await start(ours, 'third', behind(await joinedTo(first, behind(first))));
    await untilListed(first, { name: 'third' });
    await first.publish('passed on', { topic: 'news' });
    await first.map('flags').set('key', 1);
    await expect
      .poll(() => [third.heard, third.map('flags').get('key')], patiently)
      .toEqual([['passed on'], 1]);
    expect(third.neighbors()).toHaveLength(1);
  });

  test.for(theirs === 'old' ? ['user:é', 'x'.repeat(300)] : [])(
    'send any topic and empty messages through it, but no empty one to it (%#)',
    async (topic) => {
      const first = await start(ours, 'first', { overlay: 'ranked' });
      const behind = ({ address }: Peer) => ({ overlay: 'ranked', neighbors: [address] });
      const second = await joinedTo(first, behind(first));
      const third = await start(ours, 'third', { ...behind(second), patterns: [`${topic}*`] });
      await untilListed(first, { name: 'third' });
      await expect(first.publish('', { topic: 'news' })).rejects.toThrow(/older version/);
      for (const text of ['a', '']) await first.publish(text, { topic });
      await first.publish('last', { topic: 'news' });
      await expect
        .poll(() => [third.heard, second.heard], patiently)
        .toEqual([['a', '', 'last'], ['last']]);
    },
  );

  test.for([ours, theirs].includes('old') ? [] : ['user:é', 'x'.repeat(300)])(
    'send it any topic of its patterns and of its Redis clients, and flush to it (%#)',
    async (topic) => {
      const first = await start(ours, 'first');
      const patterns = [`${topic}*`];
      const second = await joinedTo(first, { connect: [first.address], patterns, redis: 0 });
      const redis = (command: string) => {
        const client = connect(Number(new URL(second.redisUrl).port), '127.0.0.1');
        onTestFinished(() => void client.destroy());
        const replies: Buffer[] = [];
        client.on('data', (bytes: Buffer) => replies.push(bytes)).write(`${command}\r\n`);
        return () => replies.join('');
      };
      const replies = redis('PSUBSCRIBE room:*');
      await expect.poll(replies, patiently).toContain('psubscribe');
      for (const name of [topic, 'other', 'room:1'])
        for (const text of [`on ${name}`, '']) await first.publish(text, { topic: name });
      await first.flush(slowly);
      redis('PUBLISH news hello');
      await expect
        .poll(() => [first.heard, second.heard], patiently)
        .toEqual([['hello'], expect.arrayContaining([`on ${topic}`, '', 'hello'])]);
      expect(second.heard).toHaveLength(3);
      await expect.poll(replies, patiently).toContain('on room:1');
    },
  );

  test('get its answers to queries and requests', async () => {
    const first = await start(ours, 'first');
    await joinedTo(first);
    const { answers } = await first.ask('load', slowly);
    expect(answers.map(({ text }) => text).sort()).toEqual(['load of first', 'load of second']);
    expect(await first.request('second', 'disk', slowly)).toMatchObject({ text: 'disk of second' });
  });

  test('get its queries, and send it theirs, in a mesh with both versions', async () => {
    const first = await start(ours, 'first');
    const peers = [first, await joinedTo(first)];
    for (const name of ['third', 'fourth', 'fifth', 'sixth'])
      peers.push(await start('new', name, { connect: [first.address] }));
    for (const peer of peers) await expect.poll(() => peer.neighbors(), patiently).toHaveLength(5);
    for (const peer of peers) {
      await expect.poll(() => peer.fetchMembers(), patiently).toHaveLength(6);
      const { answers } = await peer.ask('load', slowly);
      expect(answers).toHaveLength(6);
    }
  });

  test('send it batches that are longer than a frame of the old version', async () => {
    const first = await start(ours, 'first');
    const second = await joinedTo(first);
    const texts = Array.from({ length: 200 }, (_, index) => `${index}`.padEnd(16_000, '.'));
    await Promise.all(texts.map((text) => first.publish(text, { topic: 'news' })));
    await expect.poll(() => second.heard.length, patiently).toBe(texts.length);
    expect(second.heard).toEqual(texts);
  });

  test('share maps with it, and drop its ephemeral entry when it leaves', async () => {
    const first = await start(ours, 'first');
    const expectFlags = (peer: Peer, flags: object) =>
      expect.poll(() => Object.fromEntries(peer.map('flags')), patiently).toEqual(flags);
    for (const key of ['replaced', 'deleted']) await first.map('flags').set(key, { on: true });
    const second = await joinedTo(first);
    await expectFlags(second, { replaced: { on: true }, deleted: { on: true } });
    const bytes = Buffer.of(0, 255);
    await second.map('flags').set('replaced', bytes);
    await second.map('flags').delete('deleted');
    await second.map('flags').set('online', true, { ephemeral: true });
    await expectFlags(first, { replaced: bytes, online: true });
    await second.close();
    await expectFlags(first, { replaced: bytes });
  });

  test.for(theirs === 'new' ? [300] : [])(
    'acknowledge %i messages and entries when it closes',
    async (count) => {
      const first = await start(ours, 'first');
      const second = await joinedTo(first);
      const texts = Array.from({ length: count }, (_, index) => `${index}`.padEnd(3_000));
      await Promise.all(
        texts.flatMap((text, key) => [second.publish(text, {}), second.map('m').set(`${key}`, 1)]),
      );
      expect(await second.close()).toBeUndefined();
      expect([...first.map('m')]).toHaveLength(count);
      await expect.poll(() => first.heard, patiently).toEqual(texts);
    },
  );

  test('agree with it on the owner of each key', async () => {
    const first = await start(ours, 'first');
    const second = await joinedTo(first);
    const ownersAt = (peer: Peer) =>
      Array.from({ length: 64 }, (_, key) => peer.owner(`job ${key}`)?.name);
    for (const peer of [first, second])
      await expect
        .poll(() => new Set(ownersAt(peer)), patiently)
        .toEqual(new Set(['first', 'second']));
    expect(ownersAt(second)).toEqual(ownersAt(first));
  });
});

test.each(['old', '0.2.0', '0.3.0'] as const)(
  'the %s release cannot open a data file that is in use, and reads it after a rollback',
  async (version) => {
    const options = { noSeeds: true, dataDir: join(copyOf(release, 'closed'), 'other-data') };
    const peer = await libraries.new.createPeer(options);
    onTestFinished(() => peer.close());
    // Both peers have the same process ID, as in two containers.
    await expect(libraries[version].createPeer(options)).rejects.toMatchObject({
      code: 'INVALID_FILE',
    });
    await peer.map('m').set('key', 1);
    await peer.close();
    const old = await libraries[version].createPeer(options);
    onTestFinished(() => old.close());
    expect(old.map('m').get('key')).toBe(1);
  },
);
