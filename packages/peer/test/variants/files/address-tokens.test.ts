/**
 * A node sends no files to addresses that did not request them, and knows which peers share files.
 */

import type { InMemoryFileStore } from '@hearsay/simulator/cluster/in-memory-file-store';
import { TestCluster } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test, vi } from 'vitest';
import {
  decodeFileMessage,
  encodeFileMessage,
  type FileBlock,
} from '../../../src/variants/files/file-message.js';
import { FILE_LIMITS } from '../../../src/variants/files/limits.js';
import { RawFileClient, testContent } from '../../helpers/raw-file-client.js';

const largeFile = testContent(300_000);

/** A node with a large file, and a client. */
function clusterAndClient(ip = '10.0.0.66'): [TestCluster, RawFileClient] {
  const cluster = new TestCluster();
  cluster.startSharing(5001).put('large.bin', largeFile);
  cluster.simulator.run({ forMs: 1_000 });
  return [cluster, new RawFileClient(cluster, { ip, port: 9_000 })];
}

const blockOf = ([reply]: readonly unknown[]): FileBlock => reply as FileBlock;

describe('an address token', () => {
  test('comes with the start of a large file, and lets a simple client request the rest', () => {
    const [, client] = clusterAndClient();
    const first = blockOf(client.request(5001, { msgtype: 'getfile', filename: 'large.bin' }));
    expect(first).toMatchObject({ offset: 0, size: largeFile.length });
    expect(first.filecontents).toHaveLength(FILE_LIMITS.wholeFileBytesMax);
    let got = Buffer.from(first.filecontents);
    while (got.length < largeFile.length) {
      const { token } = first;
      const request = { msgtype: 'getfile', filename: 'large.bin', length: 1e6, token };
      got = Buffer.concat([
        got,
        blockOf(client.request(5001, { ...request, offset: got.length })).filecontents,
      ]);
    }
    expect(got.equals(largeFile)).toBe(true);
  });

  test.each([undefined, 'a guess', '0123456789abcdef'])(
    '%s is not accepted as a token',
    (token) => {
      const [, client] = clusterAndClient();
      const request = { msgtype: 'getfile', filename: 'large.bin', offset: 0, length: 500, token };
      const block = blockOf(client.request(5001, request));
      expect(block.filecontents).toHaveLength(0);
      expect(block.token).toBeDefined();
    },
  );

  test('of one address is not valid for another', () => {
    const [cluster, client] = clusterAndClient();
    const head = { msgtype: 'getfile', filename: 'large.bin', length: 0 };
    const { token } = blockOf(client.request(5001, head));
    const other = new RawFileClient(cluster, { ip: '10.0.0.67', port: 9_000 });
    const request = { ...head, length: 500, token };
    expect(blockOf(client.request(5001, request)).filecontents).toHaveLength(500);
    expect(blockOf(other.request(5001, request)).filecontents).toHaveLength(0);
  });

  test('is renewed in time, and the old one stays valid for as long again', () => {
    const [cluster, client] = clusterAndClient();
    const head = { msgtype: 'getfile', filename: 'large.bin', length: 0 };
    const { token } = blockOf(client.request(5001, head));
    cluster.simulator.run({ forMs: FILE_LIMITS.tokenMs });
    const later = blockOf(client.request(5001, { ...head, length: 500, token }));
    expect(later.filecontents).toHaveLength(500);
    expect(later.token).not.toBe(token);
    cluster.simulator.run({ forMs: FILE_LIMITS.tokenMs });
    const tooLate = blockOf(client.request(5001, { ...head, length: 500, token }));
    expect(tooLate.filecontents).toHaveLength(0);
  });
});

describe('long answers to unverified addresses', () => {
  /** The times at which an IP received a long answer, in milliseconds. */
  function longAnswersTo(cluster: TestCluster, ip: string): number[] {
    const times: number[] = [];
    cluster.simulator.tapDatagrams((_, to, bytes) => {
      if (to.startsWith(ip) && bytes.length > FILE_LIMITS.unverifiedReplyBytesMax) {
        times.push(cluster.simulator.nowMs);
      }
    });
    return times;
  }

  test('are sent to an IP once per second, whatever port a request gives', () => {
    const [cluster] = clusterAndClient();
    const clients = Array.from(
      { length: 50 },
      (_, n) => new RawFileClient(cluster, { ip: '10.0.0.7', port: 9_000 + n }),
    );
    const times = longAnswersTo(cluster, '10.0.0.7');
    const request = { msgtype: 'getfile', msgid: 1, filename: 'large.bin' } as const;
    for (const client of clients) client.send(cluster.addressOf(5001), request);
    cluster.simulator.run({ forMs: 5_500 });
    expect(times.length).toBeGreaterThan(3);
    const pauses = times.slice(1).map((time, n) => time - (times[n] as number));
    expect(Math.min(...pauses)).toBeGreaterThanOrEqual(FILE_LIMITS.unverifiedPauseMs);
  });

  test('have a limit per second for all IPs together, and a short queue', { tags: 'slow' }, () => {
    const [cluster] = clusterAndClient();
    const times = longAnswersTo(cluster, '10.1.');
    const request = { msgtype: 'getfile', msgid: 1, filename: 'large.bin' } as const;
    for (let n = 0; n < 5_000; n += 1) {
      const client = new RawFileClient(cluster, { ip: `10.1.${n >> 8}.${n & 255}`, port: 9_000 });
      client.send(cluster.addressOf(5001), request);
    }
    cluster.simulator.run({ forMs: 10_000 });
    const { unverifiedRepliesPerSecondMax, waitingRepliesMax, answeredClientsMax } = FILE_LIMITS;
    expect(times).toHaveLength(unverifiedRepliesPerSecondMax + waitingRepliesMax);
    expect(answeredClientsMax).toBeGreaterThan(60 * unverifiedRepliesPerSecondMax);
  });

  test('that had to wait are sent at the first check after their pause', () => {
    const [cluster] = clusterAndClient();
    const times = longAnswersTo(cluster, '10.0.0.7');
    const client = new RawFileClient(cluster, { ip: '10.0.0.7', port: 9_000 });
    for (const msgid of [1, 2])
      client.send(cluster.addressOf(5001), { msgtype: 'getfile', msgid, filename: 'large.bin' });
    cluster.simulator.run({ forMs: 5_000 });
    const [firstMs = 0, secondMs = Number.POSITIVE_INFINITY] = times;
    expect(secondMs - firstMs).toBeLessThanOrEqual(
      FILE_LIMITS.unverifiedPauseMs + FILE_LIMITS.fileCheckMs,
    );
  });

  test('are sent at once to a new IP, even if another has many requests waiting', () => {
    const [cluster, client] = clusterAndClient();
    const busyClient = new RawFileClient(cluster, { ip: '10.0.0.7', port: 9_000 });
    const request = { msgtype: 'getfile', filename: 'large.bin' } as const;
    for (let msgid = 0; msgid < 1_000; msgid += 1) {
      busyClient.send(cluster.addressOf(5001), { ...request, msgid });
    }
    expect(client.request(5001, request)).toHaveLength(1);
  });

  test('are not read from disk before they may be sent', () => {
    const [cluster] = clusterAndClient();
    const read = vi.spyOn(cluster.stores.get(5001) as InMemoryFileStore, 'read');
    const busyClient = new RawFileClient(cluster, { ip: '10.0.0.7', port: 9_000 });
    for (let msgid = 0; msgid < 1_000; msgid += 1) {
      const request = { msgtype: 'getfile', msgid, filename: 'large.bin' } as const;
      busyClient.send(cluster.addressOf(5001), request);
    }
    cluster.simulator.run({ forMs: 500 });
    expect(read).toHaveBeenCalledTimes(1);
  });
});

test('short answers to an unverified address have a limit per second, so they cannot become a flood', () => {
  const [cluster] = clusterAndClient();
  cluster.stores.get(5001)?.put('short.txt', testContent(800));
  const victim = new RawFileClient(cluster, { ip: '10.0.0.7', port: 9_000 });
  for (let msgid = 0; msgid < 1_000; msgid += 1) {
    victim.send(cluster.addressOf(5001), { msgtype: 'getfile', msgid, filename: 'short.txt' });
    victim.send(cluster.addressOf(5001), { msgtype: 'getpeerlist', msgid });
  }
  cluster.simulator.run({ forMs: 500 });
  const { unverifiedShortRepliesMax, unverifiedShortRepliesPerSecondMax } = FILE_LIMITS;
  expect(victim.received.length).toBeGreaterThanOrEqual(unverifiedShortRepliesMax);
  expect(victim.received.length).toBeLessThan(
    unverifiedShortRepliesMax + unverifiedShortRepliesPerSecondMax,
  );
});

describe('the list of other file peers', () => {
  test('contains a peer that requested it from its answer until it is gone', () => {
    const [cluster, client] = clusterAndClient();
    let isThere = true;
    const filePeer = new RawFileClient(cluster, { ip: '10.0.0.8', port: 7_000 }, (message) =>
      isThere && message.msgtype === 'ping'
        ? { msgtype: 'pong', replyto: message.msgid }
        : undefined,
    );
    filePeer.request(5001, { msgtype: 'getpeerlist' });
    const peers = (): unknown => client.request(5001, { msgtype: 'getpeerlist' })[0];
    expect(peers()).toMatchObject({ peers: [filePeer.address] });
    expect(filePeer.request(5001, { msgtype: 'getpeerlist' })).toMatchObject([{ peers: [] }]);
    isThere = false;
    cluster.simulator.run({ forMs: 5_000 });
    expect(peers()).toMatchObject({ peers: [] });
  });

  test('is short enough for unverified addresses', () => {
    const longest = { ip: '2001:1db8:2db8:3db8:4db8:5db8:6db8:7db8', port: 65_535 };
    const peers = Array.from({ length: FILE_LIMITS.filePeersMax }, () => longest);
    const list = encodeFileMessage({ msgtype: 'peerlist', replyto: 'x'.repeat(64), peers });
    expect(list.length).toBeLessThanOrEqual(FILE_LIMITS.unverifiedReplyBytesMax);
  });

  test('keeps a limited number of the peers that request it', () => {
    const [cluster, client] = clusterAndClient();
    for (let n = 0; n < 100; n += 1) {
      new RawFileClient(cluster, { ip: `10.2.0.${n}`, port: 7_000 }, (message) =>
        message.msgtype === 'ping' ? { msgtype: 'pong', replyto: message.msgid } : undefined,
      ).send(cluster.addressOf(5001), { msgtype: 'getpeerlist', msgid: n });
    }
    cluster.simulator.run({ forMs: 3_000 });
    const [list] = client.request(5001, { msgtype: 'getpeerlist' });
    expect(list?.msgtype === 'peerlist' && list.peers).toHaveLength(FILE_LIMITS.filePeersMax);
  });

  test('gives few places to an IP that invents names', () => {
    const [cluster, client] = clusterAndClient();
    for (let n = 0; n < 20; n += 1) {
      new RawFileClient(cluster, { ip: '10.2.0.1', port: 7_000 + n }, (message) =>
        message.msgtype === 'ping' ? { msgtype: 'pong', replyto: message.msgid } : undefined,
      ).send(cluster.addressOf(5001), { msgtype: 'getpeerlist', msgid: n });
    }
    cluster.simulator.run({ forMs: 3_000 });
    const [list] = client.request(5001, { msgtype: 'getpeerlist' });
    expect(list?.msgtype === 'peerlist' && list.peers).toHaveLength(FILE_LIMITS.filePeersPerIpMax);
  });

  test('gets no entry from a pong that answers no ping of ours', () => {
    const [cluster, client] = clusterAndClient();
    const attacker = new RawFileClient(cluster, { ip: '10.0.0.8', port: 7_000 });
    attacker.request(5001, { msgtype: 'getpeerlist' });
    for (let replyto = 0; replyto < 100; replyto += 1) {
      attacker.send(cluster.addressOf(5001), { msgtype: 'pong', replyto });
    }
    cluster.simulator.run({ forMs: 500 });
    expect(client.request(5001, { msgtype: 'getpeerlist' })).toMatchObject([{ peers: [] }]);
  });
});

test('a file that fits into one datagram is sent whole, whatever bytes it has', () => {
  const { wholeFileBytesMax } = FILE_LIMITS;
  const filecontents = testContent(wholeFileBytesMax);
  const reply = { msgtype: 'filecontents', replyto: 'x'.repeat(64), filecontents } as const;
  const bytes = encodeFileMessage(reply);
  expect(bytes.length).toBeLessThan(65_507);
  expect(decodeFileMessage(bytes)).toMatchObject({ ok: true });
});

test('a block with its envelope fits into a datagram that every path can carry', () => {
  const head = { replyto: `${'0'.repeat(16)}.${'9'.repeat(12)}`, offset: 2 ** 40, size: 2 ** 40 };
  const blockOfLength = (length: number): number =>
    encodeFileMessage(
      {
        msgtype: 'filecontents',
        ...head,
        token: '0'.repeat(16),
        filecontents: testContent(length),
      },
      true,
    ).length;
  expect(blockOfLength(FILE_LIMITS.blockBytes)).toBeLessThan(1_200);
  expect(blockOfLength(FILE_LIMITS.localBlockBytes)).toBeLessThan(65_507);
});
