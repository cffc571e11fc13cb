import { LIMITS } from '@hearsay/common/limits';
import type { RawClient, RawServer } from '@hearsay/simulator/network/raw-client';
import type { Simulator } from '@hearsay/simulator/simulator';
import {
  lastRecordOf,
  recordsOf,
  TestCluster,
  type TestClusterOptions,
  testSigner,
  toAddress,
} from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import {
  acceptingClassicPeer,
  acceptingPeer,
  hearsaySeed,
  registeringAddress,
  type Script,
  ScriptedDialer,
  ScriptedListener,
} from '../helpers/scripted-nodes.js';

const peers = ['127.0.0.1:7001', '127.0.0.1:7002'];

/** A classic seed: answers every registration with the same list, without a line end. */
function classicSeed(...list: readonly string[]): Script {
  return (text) => (registeringAddress(text) === undefined ? undefined : list.join(','));
}

/** One classic seed and a peer that has been registered there for `forMs`. */
function peerAtClassicSeed(script: Script, forMs: number, options: TestClusterOptions = {}) {
  const cluster = new TestCluster({ seeds: 1, ...options });
  const seed = new ScriptedListener(cluster.simulator, '127.0.0.1:5001', script);
  const peer = cluster.startPeer();
  cluster.simulator.run({ forMs });
  return { cluster, simulator: cluster.simulator, seed, peer };
}

describe('a classic seed', () => {
  test('A3: gets one registration and no refreshes, and the connection stays open', () => {
    const { peer, seed } = peerAtClassicSeed(classicSeed(...peers, '127.0.0.1:6001'), 300_000);
    expect(seed.texts()).toEqual(['127.0.0.1:6001:Hearsay/1']);
    expect(seed.clients.map(({ ended, closed }) => [ended, closed])).toEqual([[false, false]]);
    expect(recordsOf(peer, 'registered')).toMatchObject([{ kind: 'classic' }]);
  });

  test('A4: a list that ends with this peer is complete at once', () => {
    const { peer } = peerAtClassicSeed(classicSeed(...peers, '127.0.0.1:6001'), 10);
    expect(recordsOf(peer, 'list')).toMatchObject([{ peers: [...peers, '127.0.0.1:6001'] }]);
  });

  test('A4: a classic seed without other peers answers with only the address of this peer', () => {
    const { peer } = peerAtClassicSeed(classicSeed('127.0.0.1:6001'), 10);
    expect(recordsOf(peer, 'list')).toMatchObject([{ peers: ['127.0.0.1:6001'] }]);
    expect(recordsOf(peer, 'union')).toMatchObject([{ peers: [] }]);
  });

  test('validTextSilenceMs: any other list is complete only after a pause', () => {
    const { simulator, peer } = peerAtClassicSeed(
      classicSeed(...peers),
      LIMITS.validTextSilenceMs - 5,
    );
    expect(recordsOf(peer, 'list')).toEqual([]);
    simulator.run({ forMs: 20 });
    expect(recordsOf(peer, 'list')).toMatchObject([{ peers }]);
  });

  test.each([
    ',127.0.0.1:7001,127.0.0.1:7002,127.0.0.1:6001,',
    '127.0.0.1:7001;127.0.0.1:7002;127.0.0.1:6001',
    '127.0.0.1:7001:3;127.0.0.1:7002:1;127.0.0.1:6001:0',
    "['127.0.0.1:7001', '127.0.0.1:7002', '127.0.0.1:6001']",
    "[('127.0.0.1', 7001), ('127.0.0.1', 7002), ('127.0.0.1', 6001)]",
  ])('A3, A4: accepts the list notation of another program: %s', (list) => {
    const { peer } = peerAtClassicSeed(classicSeed(list), 500);
    expect(recordsOf(peer, 'registered')).toMatchObject([{ kind: 'classic' }]);
    expect(recordsOf(peer, 'list')).toMatchObject([{ peers: [...peers, '127.0.0.1:6001'] }]);
    expect(lastRecordOf(peer, 'union')?.peers).toEqual(peers);
  });

  test.each([/^[\d.]+:\d+$/, /^[\d.]+:\d+:\d+$/])(
    'A3: a seed that accepts only %s gets a registration of that form',
    (taken) => {
      const strictSeed: Script = (text, client) => {
        if (taken.test(text)) return '127.0.0.1:7001,127.0.0.1:6001';
        client.end();
        return undefined;
      };
      const { peer, seed } = peerAtClassicSeed(strictSeed, 20_000);
      expect(recordsOf(peer, 'registered')).toMatchObject([{ kind: 'classic' }]);
      expect(seed.texts().slice(0, 2)).toEqual(Array(2).fill('127.0.0.1:6001:Hearsay/1'));
    },
  );

  test('A5: a classic peer that rejects the Hearsay tag gets a request without it, and becomes a neighbor', () => {
    const { cluster, simulator, peer } = peerAtClassicSeed(
      classicSeed('127.0.0.1:7001', '127.0.0.1:6001'),
      0,
    );
    const answer = acceptingClassicPeer('127.0.0.1:7001');
    const other = new ScriptedListener(simulator, '127.0.0.1:7001', (text, client) => {
      if (!text.endsWith(':Hearsay/1')) return answer(text, client);
      client.end();
      return undefined;
    });
    cluster.runUntil(() => recordsOf(peer, 'neighbor').length > 0, 60_000);
    expect(other.texts('New Connect Request From:')).toEqual([
      'New Connect Request From:127.0.0.1:6001:Hearsay/1',
      'New Connect Request From:127.0.0.1:6001:Hearsay/1',
      'New Connect Request From:127.0.0.1:6001',
    ]);
  });

  test('A4: a list that arrives in pieces is one list, wherever it is cut', () => {
    const whole = [...peers, '127.0.0.1:60010'].join(',');
    for (let cut = 1; cut < whole.length; cut += 1) {
      const pieces = (text: string, client: RawClient) => {
        if (registeringAddress(text) === undefined) return undefined;
        client.send(whole.slice(0, cut));
        cluster.simulator.run({ forMs: 0 });
        later.push(() => client.send(whole.slice(cut)));
        return undefined;
      };
      const later: (() => void)[] = [];
      const cluster = new TestCluster({ seeds: 1 });
      new ScriptedListener(cluster.simulator, '127.0.0.1:5001', pieces);
      const peer = cluster.startPeer({}, '127.0.0.1:6009');
      cluster.simulator.run({ forMs: 50 });
      for (const send of later) send();
      cluster.simulator.run({ forMs: 500 });
      expect(recordsOf(peer, 'list').map((list) => list.peers.join(','))).toEqual([whole]);
    }
  });

  test('A4: duplicates in a list are logged as received, and count once', () => {
    const list = [
      '127.0.0.1:7002',
      '127.0.0.1:7001',
      '127.0.0.1:7002',
      '127.0.0.1:6001',
      '127.0.0.1:6001',
    ];
    const { peer } = peerAtClassicSeed(classicSeed(...list), 10);
    expect(recordsOf(peer, 'list')).toMatchObject([{ peers: list }]);
    expect(lastRecordOf(peer, 'union')?.peers).toEqual(['127.0.0.1:7002', '127.0.0.1:7001']);
  });

  test('A11: gets one message at a time, at least 200 ms apart', () => {
    const { simulator, seed, peer } = peerAtClassicSeed(classicSeed('127.0.0.1:6001'), 100);
    // They all become silent now, and are detected as dead 160 ms apart.
    const dialers = [7_001, 7_002, 7_003, 7_004].map((port) => {
      simulator.run({ forMs: 160 });
      return new ScriptedDialer(simulator, peer, `127.0.0.1:${port}`);
    });
    for (const dialer of dialers) dialer.isAlive = false;
    simulator.run({ forMs: 20_000 });
    const reports = seed.received.filter(({ text }) => text.startsWith('Dead Node:'));
    expect(reports).toHaveLength(4);
    expect(recordsOf(peer, 'dead-reported')).toHaveLength(4);
    for (const { text } of reports) expect(text).not.toContain('\n');
    const times = reports.map(({ atMs }) => atMs);
    for (const [n, ms] of times.slice(1).entries()) {
      expect(ms - (times[n] as number)).toBeGreaterThanOrEqual(LIMITS.classicSpacingMs);
    }
  });

  test('A3: counts like any other seed next to Hearsay seeds', () => {
    const cluster = new TestCluster({ seeds: 2 });
    new ScriptedListener(
      cluster.simulator,
      '127.0.0.1:5001',
      classicSeed(...peers, '127.0.0.1:6001'),
    );
    new ScriptedListener(cluster.simulator, '127.0.0.1:5002', hearsaySeed('127.0.0.1:7003'));
    const peer = cluster.startPeer();
    cluster.simulator.run({ forMs: 1_000 });
    expect(lastRecordOf(peer, 'majority-reached')?.registered).toBe(2);
    expect(
      recordsOf(peer, 'registered')
        .map(({ kind }) => kind)
        .sort(),
    ).toEqual(['classic', 'hearsay']);
    expect(lastRecordOf(peer, 'union')?.peers).toEqual([
      '127.0.0.1:7001',
      '127.0.0.1:7003',
      '127.0.0.1:7002',
    ]);
  });

  test('A5: a peer that does not listen yet at the first attempt is tried again', () => {
    const { simulator, peer } = peerAtClassicSeed(
      classicSeed('127.0.0.1:7001', '127.0.0.1:6001'),
      2_000,
    );
    expect(recordsOf(peer, 'connect-failed')[0]).toMatchObject({ reason: 'refused' });
    const late = new ScriptedListener(
      simulator,
      '127.0.0.1:7001',
      acceptingClassicPeer('127.0.0.1:7001'),
    );
    simulator.run({ forMs: 10_000 });
    expect(late.texts('New Connect Request')).toHaveLength(1);
    expect(recordsOf(peer, 'neighbor')).toMatchObject([
      { neighbor: '127.0.0.1:7001', kind: 'classic' },
    ]);
  });

  test('A11: a dead peer that stays on its list is retried slowly', () => {
    const { cluster, simulator, peer } = peerAtClassicSeed(
      classicSeed('127.0.0.1:7001', '127.0.0.1:6001'),
      10,
    );
    const neighbor = new ScriptedListener(
      simulator,
      '127.0.0.1:7001',
      acceptingPeer('127.0.0.1:7001'),
    );
    cluster.runUntil(() => recordsOf(peer, 'neighbor').length > 0, 20_000);
    neighbor.kill();
    cluster.runUntil(() => recordsOf(peer, 'neighbor-lost').length > 0, 20_000);
    // A program that accepts connections and closes them replaces it.
    let dials = 0;
    simulator.listen(
      { ip: '127.0.0.1', port: 7_001 },
      {
        onAccept: (client) => {
          dials += 1;
          client.end();
        },
      },
    );
    simulator.run({ forMs: 60_000 });
    // Once an interval as a lost neighbor, and about every five seconds as a candidate.
    expect(dials).toBeLessThan(80);
  });
});

describe('behind a port proxy, which accepts connections and closes them while a node is down', () => {
  function proxyAt(simulator: Simulator, id: string): RawServer {
    return simulator.listen(toAddress(id), { onAccept: (client) => client.end() });
  }

  test.each([2, 3, 4, 5, 6])(
    'A3: a Hearsay seed that starts after %d closed connections gets a Hearsay registration',
    (count) => {
      const cluster = new TestCluster({ seeds: 1 });
      const proxy = proxyAt(cluster.simulator, '127.0.0.1:5001');
      const peer = cluster.startPeer();
      cluster.runUntil(() => proxy.accepted.length === count);
      proxy.close();
      cluster.startSeeds();
      cluster.runUntil(() => recordsOf(peer, 'registered').length > 0);
      expect(recordsOf(peer, 'registered')).toMatchObject([
        { kind: 'hearsay', message: '127.0.0.1:6001:Hearsay/1' },
      ]);
    },
  );

  test.each([10, 20, 30, 40, 50, 60])(
    'A5: a Hearsay peer that starts after %d seconds becomes a Hearsay neighbor',
    (seconds) => {
      const { cluster, simulator, peer } = peerAtClassicSeed(
        classicSeed('127.0.0.1:7001', '127.0.0.1:6001'),
        0,
      );
      const proxy = proxyAt(simulator, '127.0.0.1:7001');
      simulator.run({ forMs: 1_000 * seconds });
      proxy.close();
      const other = new ScriptedListener(
        simulator,
        '127.0.0.1:7001',
        acceptingPeer('127.0.0.1:7001'),
      );
      cluster.runUntil(() => recordsOf(peer, 'neighbor').length > 0);
      expect(other.texts('New Connect Request From:')).toEqual([
        'New Connect Request From:127.0.0.1:6001:Hearsay/1',
      ]);
    },
  );
});

test('over TLS every registration and connect request has the Hearsay tag', () => {
  const cluster = new TestCluster({ seeds: 2 });
  const texts: string[] = [];
  for (const id of ['127.0.0.1:5001', '127.0.0.1:7001']) {
    cluster.simulator.listen(toAddress(id), {
      fingerprint: testSigner(id).fingerprint,
      onData: (client, text) => {
        texts.push(text);
        client.end();
      },
    });
  }
  new ScriptedListener(cluster.simulator, '127.0.0.1:5002', hearsaySeed('127.0.0.1:7001'));
  cluster.startPeer();
  cluster.simulator.run({ forMs: 60_000 });
  expect(new Set(texts)).toEqual(
    new Set(['127.0.0.1:6001:Hearsay/1\n', 'New Connect Request From:127.0.0.1:6001:Hearsay/1\n']),
  );
});

test('A3: a Hearsay seed that replaces a classic one gets a Hearsay registration', () => {
  const cluster = new TestCluster({ seeds: 1 });
  const strictSeed = new ScriptedListener(cluster.simulator, '127.0.0.1:5001', (text, client) => {
    if (text === '127.0.0.1:6001') return text;
    client.end();
    return undefined;
  });
  const peer = cluster.startPeer();
  cluster.runUntil(() => recordsOf(peer, 'registered').length === 1);
  strictSeed.kill();
  cluster.startSeeds();
  cluster.runUntil(() => recordsOf(peer, 'registered').length === 2);
  expect(recordsOf(peer, 'registered').map(({ kind }) => kind)).toEqual(['classic', 'hearsay']);
});

test('A4: the rest of a list that was taken as complete too early is added to it', () => {
  const cluster = new TestCluster({ seeds: 1 });
  const pieces: Script = (text, client) => {
    if (registeringAddress(text) === undefined) return undefined;
    // Cut in the middle of the requester's address, and again within a longer address.
    client.send('127.0.0.1:7001,127.0.0.1:6001');
    later.push(
      () => client.send(',127.0.0.1:7002,127.0.0.1:6001'),
      () => client.send('1,127.0.0.1:7003,127.0.0.1:6001'),
    );
    return undefined;
  };
  const later: (() => void)[] = [];
  new ScriptedListener(cluster.simulator, '127.0.0.1:5001', pieces);
  const peer = cluster.startPeer({}, '127.0.0.1:6001');
  cluster.simulator.run({ forMs: 50 });
  for (const send of later) {
    send();
    cluster.simulator.run({ forMs: 500 });
  }
  expect(recordsOf(peer, 'union').at(-1)?.peers).toEqual([
    '127.0.0.1:7001',
    '127.0.0.1:7002',
    '127.0.0.1:7003',
  ]);
  expect(recordsOf(peer, 'dropped')).toEqual([]);
});
