import { describe, expect, test } from 'vitest';
import { type Framing, registrationText, SeedHarness } from './seed-harness.js';

const one = '127.0.0.1:6001';

describe('A2, A4: a registration is answered with the list at once, in the same framing', () => {
  test.each([
    ['a Hearsay peer by its tag', '127.0.0.1:6001:Hearsay/1', '127.0.0.1:6001\n'],
    ['a person with nc', '127.0.0.1:6001\n', '127.0.0.1:6001\n'],
    ['a person at a Windows terminal', '127.0.0.1:6001\r\n', '127.0.0.1:6001\n'],
    ['a person who does not know the own IP', '0.0.0.0:6001\n', '127.0.0.1:6001\n'],
  ])('%s', (_, sent, received) => {
    const harness = new SeedHarness();
    const client = harness.connectAndSend(sent);
    harness.run(5);
    expect(client.received).toBe(received);
    expect(client.open).toBe(true);
  });

  test('a classic peer after 150 ms of silence, because `…:600` is the start of `…:6001`', () => {
    const harness = new SeedHarness();
    const client = harness.connectAndSend('127.0.0.1:600');
    harness.run(100);
    client.send('1');
    harness.run(harness.limits.validTextSilenceMs - 1);
    expect(client.received).toBe('');
    harness.run(5);
    expect(client.received).toBe('127.0.0.1:6001,127.0.0.1:6001');
    expect(client.open).toBe(true);
  });

  test('a classic peer that ends its stream, without waiting for silence', () => {
    const harness = new SeedHarness();
    const client = harness.connectAndSend('127.0.0.1:6001');
    client.end();
    harness.run(5);
    expect(client.received).toBe('127.0.0.1:6001,127.0.0.1:6001');
    expect(client.ended).toBe(true);
  });

  test.each<[Framing, string]>([
    ['tagged', '127.0.0.1:6001\n'],
    ['line', '127.0.0.1:6001\n'],
    ['bare', '127.0.0.1:6001,127.0.0.1:6001'],
  ])('one byte at a time: %s', (framing, received) => {
    const harness = new SeedHarness();
    const client = harness.connectAndSend('');
    for (const byte of registrationText(one, framing)) {
      client.send(byte);
      harness.run(20);
    }
    harness.run(harness.limits.validTextSilenceMs);
    expect(client.received).toBe(received);
    expect(harness.records('registered').map(({ peer }) => peer)).toEqual([one]);
  });

  test('a list that is transmitted one byte at a time arrives complete', () => {
    const harness = new SeedHarness();
    harness.join(one);
    harness.simulator.options.chunkBytes = 1;
    expect(harness.list).toEqual([one]);
  });
});

describe('Classic peers at a seed', () => {
  test('the IP comes from the socket and the port from the text', () => {
    const harness = new SeedHarness();
    const client = harness.connectAndSend('0.0.0.0:6001', '127.0.0.7');
    const attacker = harness.connectAndSend('10.9.8.7:6002', '127.0.0.8');
    harness.run(200);
    expect(client.received).toBe('127.0.0.7:6001,127.0.0.7:6001');
    expect(attacker.received).toBe('127.0.0.8:6002,127.0.0.8:6002');
  });

  test('A3: one that omits its IP, or has a number after its address, is registered', () => {
    const harness = new SeedHarness();
    const vague = harness.connectAndSend(':6001', '127.0.0.7');
    const numbered = harness.connectAndSend('0.0.0.0:6002:0', '127.0.0.7');
    harness.run(200);
    expect(vague.received).toBe('127.0.0.7:6001,127.0.0.7:6001');
    expect(numbered.received).toBe('127.0.0.7:6002:0;127.0.0.7:6002:0');
  });

  test('one that sends an unknown text and waits for an answer is disconnected', () => {
    const harness = new SeedHarness();
    const client = harness.connectAndSend('UPDATE:127.0.0.1:6001:0');
    const user = harness.connectAndSend('what?\n');
    harness.run(harness.limits.invalidTextSilenceMs + 200);
    expect([client.ended, user.ended]).toEqual([true, false]);
    expect(harness.records('dropped')).toHaveLength(2);
  });

  test('the item before the requester is repeated, for programs that remove one item or two', () => {
    const harness = new SeedHarness();
    for (const port of [6001, 6002, 6003]) harness.join(`127.0.0.1:${port}`);
    const client = harness.register('0.0.0.0:6009', 'bare');
    expect(client.received).toBe(
      '127.0.0.1:6001,127.0.0.1:6002,127.0.0.1:6003,127.0.0.1:6003,127.0.0.1:6009',
    );
  });

  test('A2: it is listed like any other, although it registers before it listens', () => {
    const harness = new SeedHarness();
    harness.join('127.0.0.1:6001', 'bare');
    harness.join('127.0.0.1:6002', 'tagged');
    expect(harness.list).toEqual(['127.0.0.1:6001', '127.0.0.1:6002']);
  });

  test('it is probed without a line end, whatever framing others use to register its address', () => {
    const harness = new SeedHarness();
    const classic = harness.join(one, 'bare');
    harness.register(one, 'line');
    harness.report(one, one);
    harness.run(2_000);
    expect(classic.requests.map(({ text }) => text.endsWith('\n'))).toEqual([false, false]);
  });
});

describe('A2, A4: the list', () => {
  test('is in the order of registration, not of answers, with the requester last', () => {
    const harness = new SeedHarness();
    harness.register('127.0.0.1:6003');
    for (const port of [6002, 6001]) harness.join(`127.0.0.1:${port}`);
    harness.join('127.0.0.1:6003');
    const client = harness.register('127.0.0.1:6002', 'tagged');
    expect(client.received).toBe('127.0.0.1:6003,127.0.0.1:6001,127.0.0.1:6002\n');
  });

  test('contains no peer that has not answered the dial-back', () => {
    const harness = new SeedHarness();
    harness.register('127.0.0.1:6001');
    harness.join('127.0.0.1:6002');
    expect(harness.list).toEqual(['127.0.0.1:6002']);
    expect(harness.register('127.0.0.1:6001').received).toBe('127.0.0.1:6002,127.0.0.1:6001\n');
  });

  test('knows an address only by its canonical form', () => {
    const harness = new SeedHarness();
    harness.join('[::1]:6001');
    harness.register('[0:0:0:0:0:0:0:1]:6001');
    expect(harness.list).toEqual(['[::1]:6001']);
  });
});

describe('A2: registering again', () => {
  test('on the same connection refreshes the list, without another record or a duplicate', () => {
    const harness = new SeedHarness();
    const peer = harness.join(one, 'tagged');
    harness.join('127.0.0.1:6002');
    for (let n = 0; n < 3; n += 1) peer.connection?.send(`${one}\n`);
    harness.run(10);
    const answers = [`${one}\n`, ...Array(3).fill(`127.0.0.1:6002,${one}\n`)];
    expect(peer.connection?.received).toBe(answers.join(''));
    expect(harness.records('registered').map(({ peer: id }) => id)).toEqual([
      one,
      '127.0.0.1:6002',
    ]);
    expect(harness.list).toEqual([one, '127.0.0.1:6002']);
  });

  test('on a new connection is logged, keeps the place in the list, and serves both connections', () => {
    const harness = new SeedHarness();
    const peer = harness.join(one);
    harness.join('127.0.0.1:6002');
    const again = harness.register(one);
    expect(harness.records('registered')).toHaveLength(3);
    expect(harness.list).toEqual([one, '127.0.0.1:6002']);
    expect([peer.connection?.open, again.open]).toEqual([true, true]);
  });

  test('as another peer on the same connection is refused and logged; the first registration stays', () => {
    const harness = new SeedHarness();
    const peer = harness.join(one);
    peer.connection?.send('127.0.0.1:6002\n');
    harness.run(10);
    expect(peer.connection?.received).toBe(`${one}\n`);
    expect(harness.records('register-refused')).toEqual([
      {
        event: 'register-refused',
        peer: '127.0.0.1:6002',
        reason: `this connection belongs to ${one}`,
        message: '127.0.0.1:6002',
        from: expect.stringMatching(/^127\.0\.0\.1:\d+$/),
      },
    ]);
    expect(harness.list).toEqual([one]);
  });
});

describe('A2: seeds are not peers', () => {
  test.each([
    ['the seed itself', '127.0.0.1:5001'],
    ['another seed of the config', '127.0.0.1:5002'],
  ])('the address of %s is refused in every framing, and logged', (_, address) => {
    const harness = new SeedHarness({ seeds: ['127.0.0.1:5001', '127.0.0.1:5002'] });
    harness.startSeed({ ip: '127.0.0.1', port: 5002 });
    const clients = (['tagged', 'line', 'bare'] as const).map((framing) =>
      harness.connectAndSend(registrationText(address, framing)),
    );
    harness.run(5_000);
    expect(clients.map((client) => client.received)).toEqual(['', '', '']);
    expect(harness.records('register-refused').map(({ peer }) => peer)).toEqual(
      Array(3).fill(address),
    );
    expect(harness.records('registered')).toEqual([]);
    expect(harness.list).toEqual([]);
  });
});

describe('linksPerPeerMax', () => {
  test.each([
    ['below', 1, []],
    ['at', 2, []],
    ['above', 4, [1, 2]],
  ])(
    '%s the limit: the oldest connection stays, and the oldest of the others is closed',
    (_, count, gone) => {
      const harness = new SeedHarness();
      const connections = Array.from({ length: count }, () => harness.register(one));
      harness.run(10);
      const closed = connections.flatMap((connection, n) =>
        connection.open && !connection.ended ? [] : [n],
      );
      expect(closed).toEqual(gone);
      expect(harness.records('evicted').map(({ bound }) => bound)).toEqual(
        gone.map(() => 'linksPerPeerMax'),
      );
      expect(harness.removals).toEqual([]);
    },
  );

  test.each([
    ['refreshes', true],
    ['is silent, as a classic one', false],
  ])(
    'registrations of a living peer by others do not cost it its connection: it %s',
    (_, refreshes) => {
      const harness = new SeedHarness();
      const peer = harness.join(one);
      for (let n = 0; n < 50; n += 1) {
        harness.register(one).send(`${one}\n`);
        if (refreshes && n % 10 === 0) peer.connection?.send(`${one}\n`);
        harness.run(100);
      }
      expect(peer.connection?.ended).toBe(false);
      expect(peer.connection?.open).toBe(true);
    },
  );

  test('a restarted peer keeps its new connection, although the old ones were never closed', () => {
    const harness = new SeedHarness();
    const peer = harness.join(one);
    for (let n = 0; n < 10; n += 1) {
      const again = harness.register(one);
      harness.run(2_000);
      expect([again.open, again.ended]).toEqual([true, false]);
    }
    peer.connection?.end();
    const last = harness.register(one);
    harness.run(2_000);
    expect([last.open, last.ended]).toEqual([true, false]);
    expect(harness.listed).toEqual([one]);
  });

  test('registrations of all listed peers by others leave places for other peers', () => {
    const harness = new SeedHarness({ limits: { seedConnectionsMax: 40 } });
    const peers = Array.from({ length: 12 }, (_, n) => harness.join(`127.0.0.1:${6001 + n}`));
    for (let round = 0; round < 3; round += 1) {
      for (const { id } of peers) harness.register(id);
      harness.run(100);
    }
    expect(peers.map(({ connection }) => connection?.open && !connection.ended)).toEqual(
      peers.map(() => true),
    );
    expect(harness.register('127.0.0.1:7001').ended).toBe(false);
  });

  test('when the oldest connection is closed, the next one is the oldest', () => {
    const harness = new SeedHarness();
    const peer = harness.join(one);
    const second = harness.register(one);
    peer.connection?.end();
    harness.run(10);
    const third = harness.register(one);
    for (let n = 0; n < 10; n += 1) harness.register(one);
    expect([second.ended, third.ended]).toEqual([false, true]);
  });
});

describe('lists are long, and a request for one is short', () => {
  test.each([
    ['below', 9, 0],
    ['at', 10, 0],
    ['above', 30, 20],
  ])('listRequestsMax: %s the limit; further requests are dropped', (_, count, dropped) => {
    const harness = new SeedHarness();
    const peer = harness.join(one);
    peer.connection?.send(`${one}\n`.repeat(count));
    harness.run(10);
    expect(peer.connection?.received).toBe(`${one}\n`.repeat(1 + count - dropped));
    expect(harness.records('dropped').map(({ reason }) => reason)).toEqual(
      Array(dropped).fill('too many requests'),
    );
    harness.run(1_100);
    expect(harness.records('seed-status').at(-1)?.dropped).toBe(dropped);
  });

  test('listRequestsPerSecondMax: after that so many per second are answered, for each connection', () => {
    const harness = new SeedHarness();
    const peer = harness.join(one);
    for (let n = 0; n < 200; n += 1) {
      peer.connection?.send(`${one}\n`);
      harness.run(50);
    }
    const { listRequestsMax, listRequestsPerSecondMax } = harness.limits;
    const lists = (peer.connection?.received.split('\n').length ?? 0) - 2;
    expect(lists).toBeGreaterThanOrEqual(listRequestsMax + 10 * listRequestsPerSecondMax - 2);
    expect(lists).toBeLessThanOrEqual(listRequestsMax + 10 * listRequestsPerSecondMax + 1);
    expect(harness.register(one).received).toBe(`${one}\n`);
  });

  test('a peer that lacks neighbors again and again is answered every time', () => {
    const harness = new SeedHarness();
    const peer = harness.join(one);
    for (let round = 0; round < 20; round += 1) {
      for (const pauseMs of [200, 400, 800]) {
        harness.run(pauseMs);
        peer.connection?.send(`${one}\n`);
      }
    }
    harness.run(10);
    expect(peer.connection?.received).toBe(`${one}\n`.repeat(61));
    expect(harness.records('dropped')).toEqual([]);
  });
});
