/** `peer.map()`, mostly in virtual time. docs/guides/shared-state.md has these promises. */
import { once } from 'node:events';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { SERVICE_LIMITS } from '@hearsay/service/limits';
import { describe, expect, onTestFinished, test } from 'vitest';
import { scratchFolder } from '../../../test/kit/folders.js';
import {
  ConfigError,
  type MapChange,
  MapError,
  type Peer,
  type PeerOptions,
  type SharedMap,
} from '../src/index.js';
import { createNetwork, type Network } from '../src/testing/index.js';
import { modes, numbers, pair, real, warningsOf } from './nodes.js';

const lan: PeerOptions = { profile: 'lan', host: '127.0.0.1' };
const ephemeral = { ephemeral: true };

function joinTo(network: Network, contact: Peer, options: PeerOptions = {}): Promise<Peer> {
  return network.createPeer({ ...lan, connect: [contact.address], ...options });
}

/** Three members of a mesh that have caught up with each other, and their map `m`. */
async function threeMembers() {
  const network = createNetwork({ delay: ['1ms', '10ms'] });
  const first = await network.createPeer(lan);
  const peers = [first, await joinTo(network, first), await joinTo(network, first)] as const;
  const maps = [first.map('m'), peers[1].map('m'), peers[2].map('m')] as const;
  await Promise.all(maps.map((map) => map.ready()));
  return { network, peers, maps };
}

async function loneMap(): Promise<SharedMap> {
  return (await createNetwork().createPeer(lan)).map('m');
}

function changesOf(map: SharedMap): MapChange[] {
  const changes: MapChange[] = [];
  map.on('change', (change) => changes.push(change));
  return changes;
}

describe.each([
  ['simulated', () => createNetwork()],
  ['real', () => real],
])('in a %s network', (_, worldOf) => {
  test.each(modes)(
    'a value reaches the other member, and its deletion, with %s',
    async (_, options) => {
      const world = worldOf();
      const { sender, receiver } = await pair(world, options);
      const changes = changesOf(receiver.map('flags'));
      await sender.map('flags').set('new-checkout', true);
      await world.runUntil(() => changes.length === 1);
      await sender.map('flags').delete('new-checkout');
      await world.runUntil(() => changes.length === 2);
      const subject = {
        map: 'flags',
        key: 'new-checkout',
        author: sender.address,
        ephemeral: false,
      };
      expect(changes).toEqual([
        { ...subject, value: true },
        { ...subject, value: undefined },
      ]);
    },
  );
});

describe('a map', () => {
  test('shows its own write at once, and iterates in the order of the keys', async () => {
    const map = await loneMap();
    const writes = [map.set('b', 2), map.set('c', null), map.set('a', 1), map.set('d', 4)];
    writes.push(map.delete('d'), map.delete('never set'));
    expect([map.size, map.get('b'), map.has('c'), map.has('d')]).toEqual([3, 2, true, false]);
    expect([...map.keys()]).toEqual(['a', 'b', 'c']);
    expect([...map.values()]).toEqual([1, 2, null]);
    expect([...map]).toEqual([...new Map(Object.entries({ a: 1, b: 2, c: null }))]);
    await Promise.all(writes);
  });

  test('is the same object at each call, and shares no keys or events with another map', async () => {
    const peer = await createNetwork().createPeer(lan);
    const changes = changesOf(peer.map('other'));
    await peer.map('m').set('key', 1);
    expect(peer.map('m')).toBe(peer.map('m'));
    expect([peer.map('other').size, changes]).toEqual([0, []]);
  });

  test('keeps copies, so changing an object changes no entry', async () => {
    const map = await loneMap();
    const [value, bytes] = [{ rooms: [7] }, Uint8Array.of(1)];
    await Promise.all([map.set('value', value), map.set('bytes', bytes)]);
    value.rooms.push(8);
    bytes[0] = 2;
    (map.get('value') as typeof value).rooms.push(9);
    expect([...map.values()]).toEqual([Buffer.of(1), { rooms: [7] }]);
  });

  test('carries any text as a key, and JSON and bytes as values', async () => {
    const { network, maps } = await threeMembers();
    const entries: [string, unknown][] = [
      ['__proto__', JSON.parse('{"__proto__":{"a":1}}')],
      ['line\nbreak "quoted" \\', ['base64', '\u2028\0']],
      ['\ud800 alone', Buffer.from([0, 255, 10])],
      ['größe 🌍', ''],
      ['empty', Buffer.alloc(0)],
      ['number', 6.02e23],
    ];
    for (const [key, value] of entries) await maps[0].set(key, value);
    await network.runUntil(() => maps[1].size === entries.length);
    expect(new Map(maps[1])).toEqual(new Map(entries));
  });

  test('lets a program await one change after another', async () => {
    const { network, maps } = await threeMembers();
    const keys: string[] = [];
    void (async () => {
      for (;;) keys.push((await once(maps[1], 'change'))[0].key);
    })();
    await Promise.all(numbers(5).map((key) => maps[0].set(key, 1)));
    await network.run('1s');
    expect(keys).toEqual(numbers(5));
  });

  test('can be read after its peer is closed, but not changed', async () => {
    const { peers, maps } = await threeMembers();
    await maps[0].set('key', 1);
    await peers[0].close();
    expect(maps[0].get('key')).toBe(1);
    for (const call of [
      () => maps[0].set('key', 2),
      () => maps[0].delete('key'),
      () => maps[0].ready(),
    ])
      await expect(call()).rejects.toMatchObject({ code: 'CLOSED' });
  });
});

describe('a member that joins', () => {
  test('gets the state without its history, also from authors that are long gone', async () => {
    const { network, peers, maps } = await threeMembers();
    for (const value of [1, 2, 3]) await maps[1].set('counter', value);
    await maps[1].set('deleted', true);
    await maps[2].set('killed', true);
    await maps[1].delete('deleted');
    await peers[1].close();
    network.crash(peers[2]);
    await network.run('1h');
    const map = (await joinTo(network, peers[0])).map('m');
    await map.ready();
    expect(Object.fromEntries(map)).toEqual({ counter: 3, killed: true });
  });

  test.each([1, 2, 3])(
    'has all entries when it is ready, beside other newcomers (%i)',
    async (rng) => {
      const network = createNetwork({ rng, delay: ['1ms', '80ms'] });
      const first = await network.createPeer(lan);
      await first.map('m').set('held', 0, ephemeral);
      await Promise.all(numbers(5_000).map((key) => first.map('m').set(key, key.padEnd(200))));
      const sizes = [7001, 7002, 7003, 7004].map(async (port, _, all) => {
        const map = (await joinTo(network, first, { port, connect: [...all, first.address] })).map(
          'm',
        );
        await map.ready();
        return map.size;
      });
      expect(await Promise.all(sizes)).toEqual([5_001, 5_001, 5_001, 5_001]);
    },
  );

  test('can write before its contact runs, and hands its writes to the first member that it meets', async () => {
    const network = createNetwork();
    const early = await network.createPeer({ ...lan, connect: [7000] });
    await expect(early.map('m').ready()).rejects.toMatchObject({ code: 'TIMEOUT' });
    await early.map('m').set('key', 1);
    const late = await network.createPeer({ ...lan, port: 7000 });
    await network.runUntil(() => late.map('m').get('key') === 1, { within: '30s' });
  });
});

describe('a member that leaves', () => {
  test('first hands over all that it has written, even if it has awaited nothing', async () => {
    const { network, peers, maps } = await threeMembers();
    const writer = await joinTo(network, peers[0]);
    const warnings = warningsOf(writer);
    for (const key of numbers(20_000)) void writer.map('m').set(key, key.padEnd(100));
    await writer.close();
    await network.run('5s');
    expect([maps.map(({ size }) => size), warnings]).toEqual([[20_000, 20_000, 20_000], []]);
  });

  test('warns if it takes the only copy of a change along', async () => {
    const peer = await createNetwork().createPeer(lan);
    const warnings = warningsOf(peer);
    await peer.map('m').set('key', 1);
    await peer.close();
    expect(warnings).toEqual([expect.stringContaining('1 change of the maps')]);
  });
});

test('after a partition both sides have the last write of each key, and no deleted key', async () => {
  const { network, peers, maps } = await threeMembers();
  await maps[0].set('deleted', 1);
  await network.run('1s');
  network.partition([peers[2]]);
  await network.run('1m');
  for (const [key, sides] of Object.entries({
    left: [maps[2], maps[0]],
    right: [maps[0], maps[2]],
  })) {
    for (const [turn, map] of sides.entries())
      await Promise.all([map.set(key, turn), network.run('1s')]);
  }
  await maps[1].delete('deleted');
  await network.run('20m');
  network.heal();
  await network.run('2m');
  for (const map of maps) expect(Object.fromEntries(map)).toEqual({ left: 1, right: 1 });
});

describe('an ephemeral entry', () => {
  test.each<[string, (network: Network, peer: Peer) => unknown]>([
    ['leaves', (_, peer) => peer.close()],
    ['is killed', (network, peer) => network.crash(peer)],
    ['loses its power', (network, peer) => network.crash(peer, { silent: true })],
  ])('disappears when its author %s, while a lasting one stays', async (_, end) => {
    const { network, peers, maps } = await threeMembers();
    await Promise.all([maps[1].set('held', 1, ephemeral), maps[1].set('lasting', 1)]);
    await network.run('1s');
    const changes = changesOf(maps[0]);
    await end(network, peers[1]);
    await network.run('10s');
    const author = peers[1].address;
    expect(changes).toEqual([{ map: 'm', key: 'held', value: undefined, author, ephemeral: true }]);
    expect([...maps[2].keys()]).toEqual(['lasting']);
  });

  test('disappears when its author restarts at once, under the same name and address', async () => {
    const { network, peers, maps } = await threeMembers();
    const start = () => joinTo(network, peers[0], { name: 'web', port: 7000 });
    await (await start()).map('m').set('held', 1, ephemeral);
    await network.runUntil(() => maps[1].has('held'));
    network.crash(7000, { silent: true });
    const restarted = await start();
    await network.run('10s');
    expect([...maps, restarted.map('m')].map(({ size }) => size)).toEqual([0, 0, 0, 0]);
  });

  test('returns after a false death, unless its author has deleted it meanwhile', async () => {
    const { network, peers, maps } = await threeMembers();
    await Promise.all(['kept', 'deleted'].map((key) => maps[2].set(key, 1, ephemeral)));
    await network.run('1s');
    network.partition([peers[2]]);
    await network.run('1m');
    expect(maps.map(({ size }) => size)).toEqual([0, 0, 2]);
    await maps[2].delete('deleted');
    const changes = changesOf(maps[0]);
    network.heal();
    await network.run('1m');
    expect(changes).toMatchObject([{ key: 'kept', value: 1 }]);
  });

  test('that two members hold stays while one of them lives', async () => {
    const { network, peers, maps } = await threeMembers();
    const changes = changesOf(maps[0]);
    for (const holder of [1, 2] as const)
      await Promise.all([maps[holder].set('user:42', holder, ephemeral), network.run('1s')]);
    for (const holder of [2, 1] as const) {
      network.crash(peers[holder]);
      await network.run('10s');
    }
    expect(changes.map(({ value }) => value)).toEqual([1, 2, 1, undefined]);
  });

  test('cannot be deleted by another member, and hides an older lasting value', async () => {
    const { network, maps } = await threeMembers();
    const valueAfter = async (write: Promise<void>) => {
      await Promise.all([write, network.run('1s')]);
      return maps[2].get('key');
    };
    expect(await valueAfter(maps[1].set('key', 'held', ephemeral))).toBe('held');
    expect(await valueAfter(maps[0].delete('key'))).toBe('held');
    expect(await valueAfter(maps[0].set('key', 'lasting'))).toBe('lasting');
    expect(await valueAfter(maps[1].set('key', 'held again', ephemeral))).toBe('held again');
    expect(await valueAfter(maps[1].delete('key'))).toBe(undefined);
  });
});

describe('limits and errors', () => {
  const nested = (levels: number): unknown => (levels === 0 ? 0 : [nested(levels - 1)]);
  const { mapKeyBytesMax, mapValueBytesMax, mapValueLevelsMax } = SERVICE_LIMITS;

  test.each<[string, (extra: number) => [string, unknown], string]>([
    ['key', (extra) => ['ä'.repeat(mapKeyBytesMax / 2) + 'a'.repeat(extra), 1], '1 to 512 bytes'],
    ['text', (extra) => ['key', 'a'.repeat(mapValueBytesMax - 2 + extra)], 'has 65537 bytes'],
    ['buffer', (extra) => ['k'.repeat(512), Buffer.alloc(mapValueBytesMax + extra)], 'has 65537'],
    ['nesting', (extra) => ['key', nested(mapValueLevelsMax + extra)], 'more than 64 levels'],
  ])('the largest %s arrives, and a larger one is refused', async (_, entryWith, message) => {
    const { network, maps } = await threeMembers();
    await expect(maps[0].set(...entryWith(1))).rejects.toThrow(message);
    expect(maps[0].size).toBe(0);
    await maps[0].set(...entryWith(0));
    await network.run('1s');
    expect([...maps[1]]).toEqual([entryWith(0)]);
  });

  test.each<[unknown, unknown, string]>([
    ['', 1, 'the key is invalid'],
    [42, 1, 'the key is invalid'],
    ['key', undefined, 'use null, or delete the key'],
    ['key', { at: new Date(0) }, 'the class Date'],
    ['key', new Map(), 'the class Map'],
    ['key', { bytes: Buffer.of(1) }, 'the class Buffer'],
    ['key', [Number.NaN], 'NaN'],
    ['key', [undefined], 'the type undefined'],
    ['key', 1n, 'the type bigint'],
  ])('set(%o, %o) is refused, since JSON would change it: %s', async (key, value, message) => {
    const error = await (await loneMap()).set(key as string, value).catch((one) => one);
    expect(error).toBeInstanceOf(MapError);
    expect(error).toMatchObject({
      code: 'INVALID_ENTRY',
      message: expect.stringContaining(message),
    });
  });

  test('a value that contains itself is refused', async () => {
    const cycle: unknown[] = [];
    cycle.push(cycle, cycle);
    await expect((await loneMap()).set('key', cycle)).rejects.toThrow('a cycle');
  });

  test('a wrong name of a map or of an option is an error', async () => {
    const peer = await createNetwork().createPeer(lan);
    expect(() => peer.map('two words')).toThrow(ConfigError);
    await expect(peer.map('m').set('key', 1, { ephemral: true } as never)).rejects.toThrow(
      'ephemeral',
    );
    await expect(peer.map('m').set('key', 1, { ephemeral: 'no' as never })).rejects.toThrow(
      'true or',
    );
  });

  test('a peer that hides its authorship refuses to write', async () => {
    const peer = await createNetwork().createPeer({
      noSeeds: true,
      transport: 'udp',
      diffusion: 500,
    });
    await expect(peer.map('m').set('key', 1)).rejects.toThrow('diffusion');
  });
});

describe('with dataDir', () => {
  function startIn(dataDir: string, network = createNetwork(), options: PeerOptions = {}) {
    onTestFinished(() => network.close());
    return network.createPeer({ ...lan, dataDir, ...options });
  }

  test('a stale file can be read if the contact is down, but not if it is out of reach', async () => {
    const [folder, network] = [scratchFolder(), createNetwork()];
    const contact = await network.createPeer(lan);
    const start = () => startIn(folder, network, { port: 7000, connect: [contact.address] });
    const first = await start();
    await first.map('m').set('key', 1);
    await first.close();
    network.partition([contact], [first.address]);
    const second = await start();
    await expect(second.map('m').ready()).rejects.toMatchObject({ code: 'TIMEOUT' });
    await contact.close();
    network.heal();
    await second.map('m').ready();
    expect(second.map('m').get('key')).toBe(1);
  });

  test('a cluster keeps its lasting entries and its deletions across a restart', async () => {
    const [current, stale] = [scratchFolder(), scratchFolder()];
    const before = createNetwork();
    const first = await startIn(current, before);
    const second = await startIn(stale, before, { connect: [first.address] });
    await first.map('m').set('bytes', Buffer.of(0, 255));
    await first.map('m').set('held', 1, ephemeral);
    await first.map('m').set('deleted', 1);
    await before.runUntil(() => second.map('m').size === 3);
    await second.close();
    await first.map('m').delete('deleted');
    await first.close();

    const after = createNetwork({ rng: 2 });
    const returned = await startIn(stale, after);
    expect([...returned.map('m').keys()]).toEqual(['bytes', 'deleted']);
    const other = await startIn(current, after, { connect: [returned.address] });
    await after.run('1s');
    for (const peer of [returned, other])
      expect([...peer.map('m')]).toEqual([['bytes', Buffer.of(0, 255)]]);
  });

  test('a second peer cannot use the same file', async () => {
    const [folder, network] = [scratchFolder(), createNetwork()];
    await startIn(folder, network);
    await expect(startIn(folder, network)).rejects.toThrow('name another with');
  });

  test('a file of a later version stops the start, and stays as it is', async () => {
    const file = join(scratchFolder(), 'maps.txt');
    writeFileSync(file, '# Hearsay peer data, format 2\n');
    await expect(startIn(join(file, '..'))).rejects.toThrow('a later version of Hearsay wrote it');
    expect(readFileSync(file, 'utf8')).toBe('# Hearsay peer data, format 2\n');
  });

  test.skipIf(process.platform === 'win32')(
    'a write that cannot be saved is an error, and is saved once the folder is back',
    async () => {
      const [folder, network] = [join(scratchFolder(), 'data'), createNetwork()];
      const peer = await startIn(folder, network);
      rmSync(folder, { recursive: true });
      writeFileSync(folder, 'a file in place of the folder');
      const failure = { code: 'NOT_SAVED', unconfirmed: true };
      await expect(peer.map('m').set('key', 1)).rejects.toMatchObject(failure);
      rmSync(folder);
      mkdirSync(folder);
      await network.run('1m');
      await peer.close();
      expect((await startIn(folder)).map('m').get('key')).toBe(1);
    },
  );
});
