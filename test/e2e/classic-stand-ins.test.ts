/**
 * The simulated classic programs behave as their headers say. The interoperability tests rely on
 * them, so they must have the same defects as real ones.
 */
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { freePort } from '../kit/ports.js';
import { ClassicNetwork, type ClassicProcess } from './classic-harness.js';

let network: ClassicNetwork;
let sockets: { destroy(): void }[] = [];
/** An address at which no program listens. */
let client: string;

beforeEach(async () => {
  network = new ClassicNetwork();
  client = `127.0.0.1:${await freePort()}`;
});

afterEach(async () => {
  for (const socket of sockets) socket.destroy();
  sockets = [];
  await network.end();
});

/** A plain connection to a classic program, and the text received. */
class TestConnection {
  received = '';
  ended = false;
  closed = false;
  private constructor(readonly socket: Socket) {
    socket.on('data', (chunk) => {
      this.received += chunk.toString();
    });
    socket.on('end', () => {
      this.ended = true;
    });
    socket.on('close', () => {
      this.closed = true;
    });
    socket.on('error', () => socket.destroy());
  }

  static async to(address: string, text: string): Promise<TestConnection> {
    const [host, port] = address.split(':') as [string, string];
    const socket = connect({ host, port: Number(port), allowHalfOpen: true, noDelay: true });
    sockets.push(socket);
    const connection = new TestConnection(socket);
    await once(socket, 'connect');
    socket.write(text);
    return connection;
  }

  /** Sends one more message and waits for more bytes to come. */
  async ask(text: string): Promise<string> {
    const before = this.received.length;
    this.socket.write(text);
    return this.answer(before);
  }

  async answer(before = 0): Promise<string> {
    await network.until('an answer', () => this.received.length > before);
    return this.received.slice(before);
  }
}

/** A seed that answers every registration with the same list. */
async function startFakeSeed(list: string): Promise<{ address: string; texts: string[] }> {
  const texts: string[] = [];
  const port = await freePort();
  const server = createServer((socket) => {
    sockets.push(socket);
    socket.on('error', () => socket.destroy());
    socket.on('data', (chunk) => {
      texts.push(chunk.toString());
      if (!texts.at(-1)?.startsWith('Dead Node')) socket.write(list);
    });
  });
  await new Promise<void>((resolve) => server.listen(port, '127.0.0.1', () => resolve()));
  sockets.push({ destroy: () => server.close() });
  return { address: `127.0.0.1:${port}`, texts };
}

/** A peer that sends nothing by itself. */
function quietPeer(
  seeds: readonly { address: string }[],
  ...flags: string[]
): Promise<ClassicProcess> {
  const quiet = ['--gossip-count', '0', '--liveness-interval-ms', '60000'];
  return network.classicPeer(addressesOf(seeds), ...quiet, ...flags);
}

function addressesOf(nodes: readonly { address: string }[]): string[] {
  return nodes.map((node) => node.address);
}

describe('the classic seed', () => {
  test('registers the IP of the socket and the port of the text, and answers with the new peer last', async () => {
    const seed = await network.classicSeed();
    const first = await TestConnection.to(seed.address, '0.0.0.0:6001');
    expect(await first.answer()).toBe('127.0.0.1:6001');
    const second = await TestConnection.to(seed.address, '10.1.1.1:6002:Hearsay/1');
    expect(await second.answer()).toBe('127.0.0.1:6001,127.0.0.1:6002');
    // What it prints may come later than what it sends.
    await seed.until((line) => line.startsWith('REGISTERED 127.0.0.1:6002'));
    expect(seed.fieldsOf('REGISTERED')).toEqual([
      '127.0.0.1:6001 Received Connection -- 127.0.0.1:6001',
      '127.0.0.1:6002 Received Connection -- 127.0.0.1:6002',
    ]);
    expect(seed.fieldsOf('GARBLED')).toEqual([]);
  });

  test('lists a peer twice that registers twice, and once with --dedupe', async () => {
    const plain = await network.classicSeed();
    const connection = await TestConnection.to(plain.address, '127.0.0.1:6001');
    await connection.answer();
    expect(await connection.ask('127.0.0.1:6001')).toBe('127.0.0.1:6001,127.0.0.1:6001');

    const careful = await network.classicSeed('--dedupe');
    const other = await TestConnection.to(careful.address, '127.0.0.1:6001');
    await other.answer();
    await other.ask('127.0.0.1:6002');
    expect(await other.ask('127.0.0.1:6001')).toBe('127.0.0.1:6002,127.0.0.1:6001');
  });

  test('removes the first entry of a reported node, without a check', async () => {
    const seed = await network.classicSeed();
    const connection = await TestConnection.to(seed.address, '127.0.0.1:6001');
    await connection.answer();
    await connection.ask('127.0.0.1:6001');
    await TestConnection.to(seed.address, 'Dead Node:127.0.0.1:6001:1700000000.5:127.0.0.1');
    await seed.until((line) => line === 'REMOVED 127.0.0.1:6001');
    expect(seed.fieldsOf('DEAD')).toEqual(['Dead Node:127.0.0.1:6001:1700000000.5:127.0.0.1']);
    expect(await connection.ask('127.0.0.1:6003')).toBe('127.0.0.1:6001,127.0.0.1:6003');
  });

  test('reads two messages in one segment as one, and prints GARBLED', async () => {
    const seed = await network.classicSeed();
    const glued = 'Dead Node:127.0.0.1:1:1.5:127.0.0.1Dead Node:127.0.0.1:2:1.5:127.0.0.1';
    await TestConnection.to(seed.address, glued);
    await seed.until((line) => line === `DEAD ${glued}`);
    expect(seed.fieldsOf('GARBLED')).toEqual([glued]);
    expect(seed.fieldsOf('DEAD')).toEqual([glued]);
    await TestConnection.to(seed.address, '127.0.0.1:6001\n');
    await seed.until((line) => line === 'GARBLED 127.0.0.1:6001\\u{a}');
  });

  test('reads messages that arrive while it is busy as one', async () => {
    const seed = await network.classicSeed('--slow', '4000');
    const connection = await TestConnection.to(seed.address, '127.0.0.1:6001');
    await seed.until((line) => line.startsWith('REGISTERED'));
    connection.socket.write('127.0.0.1:6002');
    connection.socket.write('127.0.0.1:6003');
    await seed.until((line) => line === 'GARBLED 127.0.0.1:6002127.0.0.1:6003');
    expect(await connection.answer()).toMatch(/^127\.0\.0\.1:6001/);
  });

  test('keeps half-closed connections, and closes its own side only with --eof-after-reply', async () => {
    const seed = await network.classicSeed();
    const connection = await TestConnection.to(seed.address, '127.0.0.1:6001');
    await connection.answer();
    connection.socket.end();
    const later = await TestConnection.to(seed.address, '127.0.0.1:6002');
    await later.answer();
    expect(connection.ended).toBe(false);

    const ending = await network.classicSeed('--eof-after-reply');
    const other = await TestConnection.to(ending.address, '127.0.0.1:6001');
    await network.until('the end of the stream', () => other.ended);
    expect(other.received).toBe('127.0.0.1:6001');
  });

  test('closes a connection only after a text without a colon', async () => {
    const seed = await network.classicSeed();
    const connection = await TestConnection.to(seed.address, 'hello');
    await network.until('the close', () => connection.closed || connection.ended);
    expect(seed.fieldsOf('REGISTERED')).toEqual([]);
  });
});

describe('the classic peer', () => {
  test('registers before it listens, and learns its IP from the list', async () => {
    const seed = await network.classicSeed();
    const peer = await quietPeer([seed]);
    const port = peer.address.split(':')[1];
    expect(peer.lines.slice(0, 4)).toEqual([
      `REGISTERED ${seed.address} 0.0.0.0:${port}`,
      `LIST ${seed.address} ${peer.address}`,
      'UNION ',
      `LISTENING ${peer.address}`,
    ]);
  });

  test('chooses a majority of the seeds', async () => {
    const seeds = [await network.classicSeed(), await network.classicSeed()];
    const third = await network.classicSeed();
    const peer = await quietPeer([...seeds, third]);
    expect(peer.fieldsOf('REGISTERED')).toHaveLength(2);
  });

  test('removes one item from the end of the list, or two', async () => {
    const [a, b, c] = [client, `127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`];
    const seed = await startFakeSeed([a, b, b, c].join());
    const one = await quietPeer([seed], '--cut', 'one');
    expect(one.fieldsOf('UNION')).toEqual([`${a},${b}`]);
    const two = await quietPeer([seed], '--cut', 'two');
    expect(two.fieldsOf('UNION')).toEqual([`${a},${b}`]);

    const bare = await startFakeSeed([a, b, c].join());
    const loser = await quietPeer([bare], '--cut', 'two', '--ip', '127.0.0.1');
    expect(loser.fieldsOf('UNION')).toEqual([a]);

    const lone = await startFakeSeed(c);
    const lost = await quietPeer([lone], '--cut', 'two', '--ip', '127.0.0.1');
    expect(lost.fieldsOf('FAILED')).toEqual([`${lone.address} the list is too short`]);
  });

  test('accepts neighbors until it is full, then does not answer', async () => {
    const peer = await quietPeer([await network.classicSeed()], '--full', '1');
    const first = await TestConnection.to(peer.address, `New Connect Request From:${client}`);
    expect(await first.answer()).toBe('New Connect Accepted');
    const second = await TestConnection.to(
      peer.address,
      `New Connect Request From:${client}:Hearsay/1`,
    );
    await peer.until((line) => line === `REFUSED ${client}`);
    expect(await second.ask('Liveness Request:1.5:127.0.0.1:7002')).toBe(
      `Liveness Reply:1.5:127.0.0.1:${peer.address}`,
    );
    expect(peer.fieldsOf('ACCEPTED')).toEqual([client]);
  });

  test('leaves ports out of liveness messages with --no-port-liveness', async () => {
    const seed = await network.classicSeed();
    const full = await quietPeer([seed], '--full', '0');
    const peer = await quietPeer([seed], '--no-port-liveness');
    expect(peer.fieldsOf('CONNECTED')).toEqual([full.address]);
    const request = await full.until((line) =>
      / Liveness Request:\d+\.\d+:127\.0\.0\.1$/.test(line),
    );
    expect(request).toContain('RECEIVED');
    const connection = await TestConnection.to(peer.address, 'Liveness Request:1.5:127.0.0.1');
    expect(await connection.answer()).toBe('Liveness Reply:1.5:127.0.0.1:127.0.0.1');
    expect(await connection.ask('Liveness Request:1.5:127.0.0.1:7001')).toBe(
      'Liveness Reply:1.5:127.0.0.1:7001:127.0.0.1',
    );
  });

  test('throws on gossip with three fields, except with --fields 3', async () => {
    const seed = await network.classicSeed();
    const four = await quietPeer([seed]);
    const thrown = await TestConnection.to(four.address, '1700000000.5:127.0.0.1:1');
    await network.until('the close', () => thrown.closed || thrown.ended);
    await four.until((line) => line.startsWith('THREW'));
    expect(four.fieldsOf('FIRST')).toEqual([]);
    expect(four.fieldsOf('THREW')).toHaveLength(1);

    const three = await quietPeer([seed], '--fields', '3');
    await TestConnection.to(three.address, '1700000000.5:127.0.0.1:1');
    await three.until((line) => line === 'FIRST 1700000000.5:127.0.0.1:1');
  });

  test('with --eof closes its side after each message, and ignores that the other side closes', async () => {
    const peer = await quietPeer([await network.classicSeed()], '--eof', '--timestamps', 'integer');
    const requester = await TestConnection.to(peer.address, `New Connect Request From:${client}`);
    await network.until('the end of the stream', () => requester.ended);
    expect(requester.received).toBe('New Connect Accepted');

    const silent = await TestConnection.to(peer.address, '1700000000.5:127.0.0.1:7001:GOSSIP1');
    silent.socket.end();
    await peer.until((line) => line.startsWith('FIRST'));
    expect(silent.ended || silent.closed).toBe(false);
  });

  test('prints GARBLED if one read has two messages', async () => {
    const peer = await quietPeer([await network.classicSeed()]);
    const glued = '1.5:127.0.0.1:7001:GOSSIP11.5:127.0.0.1:7001:GOSSIP2';
    await TestConnection.to(peer.address, glued);
    await peer.until((line) => line === `GARBLED ${glued}`);
  });
});

describe('a network of classic programs alone', () => {
  test('gossips, and a killed peer is reported and removed', async () => {
    const seeds = [await network.classicSeed(), await network.classicSeed()];
    const timing = ['--gossip-interval-ms', '150', '--liveness-interval-ms', '1000'];
    const flags = [...timing, '--gossip-count', '1000'];
    const peers: ClassicProcess[] = [];
    for (let count = 0; count < 3; count += 1) {
      peers.push(await network.classicPeer(addressesOf(seeds), ...flags));
    }
    const [first, second, third] = peers as [ClassicProcess, ClassicProcess, ClassicProcess];

    for (const peer of peers) {
      for (const origin of peers.filter((other) => other !== peer)) {
        await network.until(`${peer.address} has gossip of ${origin.address}`, () => {
          const texts = peer
            .fieldsOf('FIRST')
            .filter((text) => text.includes(`:${origin.address}:`));
          return texts.length >= 3;
        });
      }
      const firsts = peer.fieldsOf('FIRST');
      expect(new Set(firsts).size).toBe(firsts.length);
      expect(firsts.filter((text) => text.includes(`:${peer.address}:`))).toEqual([]);
    }

    await third.end('SIGKILL');
    for (const seed of seeds) await seed.until((line) => line === `REMOVED ${third.address}`);
    for (const peer of [first, second]) {
      await peer.until((line) => line.startsWith(`DEAD Dead Node:${third.address}:`));
    }
    for (const node of network.processes) expect(node.fieldsOf('GARBLED')).toEqual([]);
    for (const seed of seeds) {
      const dead = seed.fieldsOf('DEAD').map((text) => text.split(':').slice(1, 3).join(':'));
      expect(new Set(dead)).toEqual(new Set([third.address]));
    }
  });
});
