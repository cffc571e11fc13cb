/** Peers that share files, as other msgpack programs see them. */

import { recordsOf, TestCluster } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test, vi } from 'vitest';
import { FILE_LIMITS } from '../../../src/variants/files/limits.js';
import { RawFileClient, testContent } from '../../helpers/raw-file-client.js';

const bytesOfText = (contents: string): Uint8Array => Buffer.from(contents);

describe('the classic requests', () => {
  test('ping, getpeerlist, search and getfile are answered as any msgpack client expects', () => {
    const cluster = new TestCluster();
    cluster.startSharing(5001).put('notes.txt', bytesOfText('hello'));
    cluster.startSharing(5002, [5001]);
    cluster.simulator.run({ forMs: 2_000 });
    const client = new RawFileClient(cluster, { ip: '127.0.0.1', port: 9_000 });
    expect(client.request(5001, { msgtype: 'ping' })).toEqual([
      { msgtype: 'pong', replyto: expect.anything() },
    ]);
    expect(client.request(5001, { msgtype: 'getpeerlist' })).toEqual([
      { msgtype: 'peerlist', replyto: expect.anything(), peers: [cluster.addressOf(5002)] },
    ]);
    expect(client.request(5001, { msgtype: 'search', filename: 'notes.txt' })).toEqual([
      { msgtype: 'searchresult', replyto: expect.anything(), atpeer: cluster.addressOf(5001) },
    ]);
    expect(client.request(5001, { msgtype: 'getfile', filename: 'notes.txt' })).toEqual([
      { msgtype: 'filecontents', replyto: expect.anything(), filecontents: bytesOfText('hello') },
    ]);
  });
});

describe('a downloaded file', () => {
  test.each([
    ['of no bytes', 0],
    ['of some', 700],
    ['of several blocks', 300_000],
  ])('%s arrives unchanged, and is then shared by both', { tags: 'slow' }, (_, length) => {
    const cluster = new TestCluster({ ipOf: (port) => `10.0.0.${port - 5_000}` });
    const contents = testContent(length);
    cluster.startSharing(5001).put('a.bin', contents);
    const store = cluster.startSharing(5002, [5001]);
    cluster.simulator.run({ forMs: 2_000 });
    cluster.peerAt(5002).type('/get a.bin');
    cluster.simulator.run({ forMs: 5_000 });
    expect(recordsOf(cluster.peerAt(5002), 'file-got')).toMatchObject([
      { file: 'a.bin', bytes: length, holders: length > 0 ? [cluster.idOf(5001)] : [] },
    ]);
    expect(Buffer.from(contents).equals(store.contentsOf('a.bin') ?? bytesOfText('none'))).toBe(
      true,
    );
  });

  test('arrives once, although it is requested again during the download', { tags: 'slow' }, () => {
    const cluster = new TestCluster({ ipOf: (port) => `10.0.0.${port - 5_000}` });
    cluster.startSharing(5001).put('a.bin', testContent(300_000));
    cluster.startSharing(5002, [5001]);
    cluster.simulator.run({ forMs: 2_000 });
    cluster.peerAt(5002).type('/get a.bin');
    cluster.simulator.run({ forMs: 10 });
    cluster.peerAt(5002).type('/get a.bin');
    cluster.simulator.run({ forMs: 5_000 });
    expect(recordsOf(cluster.peerAt(5002), 'file-got')).toHaveLength(1);
    expect(recordsOf(cluster.peerAt(5002), 'file-missed')).toEqual([]);
    expect(cluster.peerAt(5002).printed).toContain('a.bin is already being downloaded');
  });

  test.each([
    ['as it was, if another still has that', true],
    ['as it is now, if no provider has the old one', false],
  ])('that changes during the download arrives %s', { tags: 'slow' }, (_, isKept) => {
    const cluster = new TestCluster({
      ipOf: (port) => `10.0.0.${port - 5_000}`,
      latencyMs: 20,
    });
    const [old, fresh] = [testContent(2_000_000, 1), testContent(2_000_000, 2)];
    const changing = cluster.startSharing(5001);
    changing.put('a.bin', old);
    if (isKept) cluster.startSharing(5003, [5001]).put('a.bin', old);
    const store = cluster.startSharing(5002, [5001, 5003]);
    cluster.simulator.run({ forMs: 2_000 });
    cluster.peerAt(5002).type('/get a.bin');
    cluster.simulator.run({ forMs: 300 });
    expect(store.contentsOf('a.bin')).toBeUndefined();
    changing.put('a.bin', fresh);
    cluster.simulator.run({ forMs: 60_000 });
    if (!isKept) cluster.peerAt(5002).type('/get a.bin');
    cluster.simulator.run({ forMs: 60_000 });
    const expected = isKept ? old : fresh;
    expect(Buffer.from(expected).equals(store.contentsOf('a.bin') ?? bytesOfText('none'))).toBe(
      true,
    );
  });

  test('arrives although a fifth of all datagrams are lost, duplicated or late', {
    tags: 'slow',
  }, () => {
    const cluster = new TestCluster({
      ipOf: (port) => `10.0.0.${port - 5_000}`,
      latencyMs: [5, 30],
      loss: 0.2,
      duplication: 0.1,
      reordering: 0.2,
      lateMs: 80,
    });
    const contents = testContent(500_000);
    cluster.startSharing(5001).put('a.bin', contents);
    const store = cluster.startSharing(5002, [5001]);
    cluster.simulator.run({ forMs: 10_000 });
    cluster.peerAt(5002).type('/get a.bin');
    cluster.simulator.runUntil(() => store.contentsOf('a.bin') !== undefined, {
      withinMs: 120_000,
    });
    expect(recordsOf(cluster.peerAt(5002), 'file-got')).toMatchObject([{ bytes: 500_000 }]);
    expect(Buffer.from(contents).equals(store.contentsOf('a.bin') ?? bytesOfText('none'))).toBe(
      true,
    );
  });
});

test('a repeated search is not forwarded, however late it arrives', () => {
  const cluster = new TestCluster();
  cluster.startSharing(5001);
  cluster.startSharing(5002, [5001]);
  cluster.simulator.run({ forMs: 2_000 });
  const client = new RawFileClient(cluster, { ip: '127.0.0.1', port: 9_000 });
  const search = { msgtype: 'search', filename: 'a.bin', searchid: 'one' } as const;
  client.request(5001, search);
  cluster.simulator.run({ forMs: 2 * FILE_LIMITS.searchMs });
  client.request(5001, search);
  expect(recordsOf(cluster.peerAt(5001), 'search-passed')).toHaveLength(1);
});

test('answers over 1,200 bytes are sent once per second to an unverified address', () => {
  const cluster = new TestCluster();
  cluster.startSharing(5001).put('large.txt', testContent(2_000));
  const client = new RawFileClient(cluster, { ip: '127.0.0.1', port: 9_000 });
  cluster.simulator.run({ forMs: 1_000 });
  for (let n = 0; n < 10; n += 1) {
    client.send(cluster.addressOf(5001), { msgtype: 'getfile', msgid: n, filename: 'large.txt' });
  }
  cluster.simulator.run({ forMs: 3_500 });
  expect(client.received).toHaveLength(4);
  expect(FILE_LIMITS.unverifiedPauseMs).toBe(1_000);
});

test('the console shows that a provider has a file and is still computing its SHA-256', {
  tags: 'slow',
}, () => {
  const cluster = new TestCluster();
  const store = cluster.startSharing(5001);
  cluster.startSharing(5002, [5001]);
  cluster.simulator.run({ forMs: 2_000 });
  const finding = vi.spyOn(store, 'find').mockReturnValue({ size: 2 ** 30, sha256: undefined });
  const user = cluster.peerAt(5002);
  user.type('/search big.iso');
  cluster.simulator.run({ forMs: 1_000 });
  const provider = cluster.idOf(5001);
  const checking = `${provider} has it (1 GB) and is still computing its SHA-256`;
  expect(user.printed).toEqual([`big.iso is at ${provider}`, checking]);
  user.type('/get big.iso');
  cluster.simulator.run({ forMs: 60_000 });
  user.type('/files');
  cluster.simulator.run({ forMs: 10 });
  expect(user.printed).toContain(`big.iso  waiting: ${checking}`);
  expect(recordsOf(user, 'file-missed')).toEqual([]);
  finding.mockRestore();
});

describe('a provider that is computing the SHA-256 of a file', () => {
  function fetching() {
    const cluster = new TestCluster();
    const store = cluster.startSharing(5001);
    cluster.startSharing(5002, [5001]);
    cluster.simulator.run({ forMs: 2_000 });
    const finding = vi.spyOn(store, 'find').mockReturnValue({ size: 1_000, sha256: undefined });
    const user = cluster.peerAt(5002);
    user.type('/get big.iso');
    cluster.simulator.run({ forMs: 5_000 });
    user.type('/files');
    cluster.simulator.run({ forMs: 10 });
    expect(user.printed.join()).toContain('big.iso  waiting');
    return { cluster, finding, user };
  }

  test('is named as the failed provider if it dies in the meantime', () => {
    const { cluster, user } = fetching();
    cluster.peerAt(5001).kill('ended');
    cluster.simulator.run({ forMs: 20_000 });
    const reason = `${cluster.idOf(5001)}: said to have it, but does not send it`;
    expect(recordsOf(user, 'file-missed')).toEqual([
      { event: 'file-missed', file: 'big.iso', reason },
    ]);
  });

  test('is no longer waited for once it answers that it does not have the file', () => {
    const { cluster, finding, user } = fetching();
    finding.mockReturnValue(undefined);
    cluster.simulator.run({ forMs: 2_000 });
    user.type('/files');
    cluster.simulator.run({ forMs: 10 });
    expect(user.printed).toContain('big.iso  searching');
  });
});

test('the console shows the providers of a file, the progress, and which peer shares what', {
  tags: 'slow',
}, () => {
  const cluster = new TestCluster({ ipOf: (port) => `10.0.0.${port - 5_000}`, latencyMs: 20 });
  cluster.startSharing(5001).put('a b.bin', testContent(1_200_000));
  cluster.startSharing(5002, [5001]).put('notes.txt', bytesOfText('hello'));
  cluster.simulator.run({ forMs: 2_000 });
  const user = cluster.peerAt(5002);
  const typed = (line: string, forMs: number): string[] => {
    const before = user.printed.length;
    user.type(line);
    cluster.simulator.run({ forMs });
    return user.printed.slice(before);
  };
  expect(typed('/search a b.bin', 500)).toEqual(['"a b.bin" is at 10.0.0.1:5001']);
  typed('/get a b.bin', 200);
  expect(typed('/files', 0)).toEqual([
    'notes.txt  5 bytes',
    expect.stringMatching(/^"a b\.bin" {2}\d.* of 1\.1 MB received$/),
    'shared at 10.0.0.2:5002',
    'other peers that share files: 10.0.0.1:5001',
  ]);
  expect(typed('', 10_000)).toEqual([
    expect.stringMatching(/^"a b\.bin" downloaded: 1\.1 MB in \d\.\d s from 10\.0\.0\.1:5001$/),
  ]);
  expect(typed('/get', 0)).toEqual(['/get NAME: give the name of a file']);
});

test('a node that shares no files shows how to do so', () => {
  const cluster = new TestCluster({ seeds: 1 }).startSeeds();
  const peer = cluster.startPeer();
  cluster.simulator.run({ forMs: 1_000 });
  for (const line of ['/files', '/get a', '/search a']) peer.type(line);
  cluster.simulator.run({ forMs: 1 });
  const said = 'this peer shares no files: start it with --share DIR';
  expect(peer.printed).toEqual([said, said, said]);
});
