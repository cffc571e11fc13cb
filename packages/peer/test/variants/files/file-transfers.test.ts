/**
 * Downloads from several providers, some of which stop, send wrong data, or have another version.
 */
import { hash } from 'node:crypto';
import type { InMemoryFileStore } from '@hearsay/simulator/cluster/in-memory-file-store';
import { recordsOf, TestCluster } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test, vi } from 'vitest';
import {
  decodeFileMessage,
  type FileBlock,
  type FileBlockRequest,
} from '../../../src/variants/files/file-message.js';
import { FILE_LIMITS } from '../../../src/variants/files/limits.js';
import { RawFileClient, testContent } from '../../helpers/raw-file-client.js';

const contents = testContent(400_000);
const remote = { ipOf: (port: number) => `10.0.0.${port - 5_000}`, latencyMs: 10 } as const;

/** Nodes that have the file, and one that knows all of them and downloads it. */
function clusterWithProviders(providers: readonly number[], options = {}): TestCluster {
  const cluster = new TestCluster({ ...remote, ...options });
  for (const port of providers) cluster.startSharing(port).put('a.bin', contents);
  cluster.startSharing(5009, providers);
  cluster.simulator.run({ forMs: 3_000 });
  return cluster;
}

/** The last record of the download. */
function outcomeOf(cluster: TestCluster): unknown {
  const instance = cluster.peerAt(5009);
  return [...recordsOf(instance, 'file-got'), ...recordsOf(instance, 'file-missed')];
}

function hasArrived(cluster: TestCluster): boolean {
  return cluster.stores.get(5009)?.contentsOf('a.bin')?.equals(contents) === true;
}

/** How often each block was sent to a port. */
function blocksTo(cluster: TestCluster, port: number): Map<string, number> {
  const counts = new Map<string, number>();
  cluster.simulator.tapDatagrams((from, to, bytes) => {
    const message = decodeFileMessage(bytes);
    if (!message.ok || message.value.msgtype !== 'filecontents' || to !== cluster.idOf(port))
      return;
    if (message.value.filecontents.length > 0) counts.set(from, (counts.get(from) ?? 0) + 1);
  });
  return counts;
}

describe('several providers', () => {
  test('send parts of a file in parallel, with hardly any duplicate block', {
    tags: 'slow',
  }, () => {
    const cluster = clusterWithProviders([5001, 5002, 5003]);
    const blocks = blocksTo(cluster, 5009);
    cluster.peerAt(5009).type('/get a.bin');
    cluster.simulator.run({ forMs: 10_000 });
    expect(hasArrived(cluster)).toBe(true);
    const counts = [...blocks.values()];
    expect(counts).toHaveLength(3);
    expect(Math.min(...counts)).toBeGreaterThan(50);
    const needed = Math.ceil(contents.length / FILE_LIMITS.blockBytes);
    expect(counts.reduce((sum, count) => sum + count, 0)).toBeLessThan(1.02 * needed);
  });

  test('one of two is killed half way, and the whole file still arrives', () => {
    const cluster = clusterWithProviders([5001, 5002], { loss: 0.05 });
    const blocks = blocksTo(cluster, 5009);
    cluster.peerAt(5009).type('/get a.bin');
    cluster.simulator.runUntil(() => (blocks.get(cluster.idOf(5001)) ?? 0) > 100, {
      withinMs: 9_000,
    });
    expect(hasArrived(cluster)).toBe(false);
    cluster.peerAt(5001).kill('ended');
    cluster.simulator.run({ forMs: 10_000 });
    expect(hasArrived(cluster)).toBe(true);
  });

  test('one that pauses is not waited for, and takes part again when it continues', () => {
    const cluster = clusterWithProviders([5001]);
    const blocks = blocksTo(cluster, 5009);
    cluster.peerAt(5009).type('/get a.bin');
    cluster.simulator.runUntil(() => (blocks.get(cluster.idOf(5001)) ?? 0) > 100, {
      withinMs: 9_000,
    });
    cluster.simulator.cut([cluster.peerAt(5001)], [cluster.peerAt(5009)]);
    cluster.simulator.run({ forMs: FILE_LIMITS.transferSilenceMs - 10_000 });
    cluster.simulator.heal();
    cluster.simulator.run({ forMs: 10_000 });
    expect(hasArrived(cluster)).toBe(true);
  });
});

describe('a provider that answers first with wrong data does not prevent the download', () => {
  const sha256 = hash('sha256', contents, 'hex');
  const size = contents.length;
  type Asked = Pick<FileBlockRequest, 'offset' | 'length'>;
  const zeros = ({ offset = 0, length = 0 }: Asked): Partial<FileBlock> => ({
    offset,
    filecontents: new Uint8Array(Math.min(length, size - offset)),
  });

  /** A provider that claims to have each file. @param give its answer; undefined: none. */
  function liarIn(cluster: TestCluster, give: (asked: Asked) => object | undefined): void {
    const attacker: RawFileClient = new RawFileClient(
      cluster,
      { ip: '10.0.0.66', port: 5_066 },
      (message) => {
        if (!('msgid' in message)) return undefined;
        const replyto = message.msgid;
        if (message.msgtype === 'ping') return { msgtype: 'pong', replyto };
        if (message.msgtype === 'search') {
          return { msgtype: 'searchresult', replyto, atpeer: attacker.address };
        }
        const given = message.msgtype === 'getfile' ? give(message) : undefined;
        const filecontents = new Uint8Array();
        return given && { msgtype: 'filecontents', replyto, filecontents, token: 'x', ...given };
      },
    );
    attacker.request(5009, { msgtype: 'getpeerlist' });
  }

  const isAbout = ({ length }: Asked): boolean => length === 0;
  test.each<[string, (asked: Asked) => object | undefined]>([
    ['spoils its part', (asked) => ({ ...zeros(asked), size, sha256 })],
    ['spoils the end, and says nothing when it is asked alone', spoilsOnce()],
    ['says that it is shorter', (asked) => ({ ...zeros(asked), size: 1, sha256 })],
    ['says that it is empty', () => ({ size: 0, sha256 })],
    [
      'has another of that name, and never sends it',
      (asked) => (isAbout(asked) ? { size, sha256: '0'.repeat(64) } : undefined),
    ],
    [
      'says that it is gone when it is asked for a block',
      (asked) => (isAbout(asked) ? { size, sha256 } : { error: 'gone' }),
    ],
    [
      'has another of that name, and says that this one is gone',
      (asked) => (isAbout(asked) ? { size, sha256: '0'.repeat(64) } : { error: 'gone' }),
    ],
    [
      'has one of a petabyte, and sends none of it',
      ({ offset = 0 }) => ({ offset, size: 2 ** 50, sha256: '0'.repeat(64) }),
    ],
  ])('if it %s', { tags: 'slow' }, (_, give) => {
    const cluster = new TestCluster(remote);
    cluster.startSharing(5009);
    liarIn(cluster, give);
    cluster.startSharing(5001, [5009]).put('a.bin', contents);
    cluster.simulator.run({ forMs: 3_000 });
    cluster.peerAt(5009).type('/get a.bin');
    cluster.simulator.run({ forMs: 3 * FILE_LIMITS.transferSilenceMs });
    expect(hasArrived(cluster)).toBe(true);
    expect(outcomeOf(cluster)).toMatchObject([{ event: 'file-got', holders: ['10.0.0.1:5001'] }]);
  });

  function spoilsOnce(): (asked: Asked) => object | undefined {
    let given = 0;
    return (asked) => {
      given += isAbout(asked) ? 0 : 1;
      return given > 50 ? undefined : { ...zeros(asked), size, sha256 };
    };
  }
});

describe('an interrupted download', () => {
  test('ends with a reason when all providers are silent, and the next one resumes it', () => {
    const cluster = clusterWithProviders([5001]);
    const blocks = blocksTo(cluster, 5009);
    cluster.peerAt(5009).type('/get a.bin');
    cluster.simulator.runUntil(() => (blocks.get(cluster.idOf(5001)) ?? 0) > 200, {
      withinMs: 9_000,
    });
    cluster.peerAt(5001).kill('ended');
    cluster.simulator.run({ forMs: FILE_LIMITS.transferSilenceMs + 1_000 });
    expect(outcomeOf(cluster)).toEqual([
      {
        event: 'file-missed',
        file: 'a.bin',
        reason: 'all providers stopped answering: fetch it again to continue',
      },
    ]);
    blocks.clear();
    cluster.startSharing(5001);
    cluster.simulator.run({ forMs: 5_000 });
    cluster.peerAt(5009).type('/get a.bin');
    cluster.simulator.run({ forMs: 10_000 });
    expect(hasArrived(cluster)).toBe(true);
    const again = contents.length / FILE_LIMITS.blockBytes - 200;
    expect(blocks.get(cluster.idOf(5001))).toBeLessThan(again + 10);
  });

  test('waits for a provider that recomputes the SHA-256, and continues afterwards', () => {
    const cluster = clusterWithProviders([5001]);
    const blocks = blocksTo(cluster, 5009);
    cluster.peerAt(5009).type('/get a.bin');
    cluster.simulator.runUntil(() => (blocks.get(cluster.idOf(5001)) ?? 0) > 100, {
      withinMs: 9_000,
    });
    const store = cluster.stores.get(5001) as InMemoryFileStore;
    const hashing = vi.spyOn(store, 'find').mockImplementation(() => ({
      size: contents.length,
      sha256: undefined,
    }));
    cluster.simulator.run({ forMs: 1_000 });
    hashing.mockClear();
    cluster.simulator.run({ forMs: 5_000 });
    expect(hashing.mock.calls.length).toBeLessThan(10);
    hashing.mockRestore();
    cluster.simulator.run({ forMs: 10_000 });
    expect(hasArrived(cluster)).toBe(true);
  });

  test('of a file that no peer has says so', () => {
    const cluster = clusterWithProviders([5001]);
    cluster.peerAt(5009).type('/get b.bin');
    cluster.simulator.run({ forMs: FILE_LIMITS.findMs + 100 });
    expect(cluster.peerAt(5009).printed).toEqual([
      'the file b.bin was not downloaded: no peer that was asked has it',
    ]);
  });
});

test('a file that changes during the download is never assembled from two versions', () => {
  const cluster = clusterWithProviders([5001]);
  const blocks = blocksTo(cluster, 5009);
  cluster.peerAt(5009).type('/get a.bin');
  cluster.simulator.runUntil(() => (blocks.get(cluster.idOf(5001)) ?? 0) > 100, {
    withinMs: 9_000,
  });
  const changed = testContent(400_000, 2);
  cluster.stores.get(5001)?.put('a.bin', changed);
  cluster.simulator.run({ forMs: 100 });
  expect(outcomeOf(cluster)).toMatchObject([
    { reason: 'the file was changed or removed at the provider: fetch it again' },
  ]);
  cluster.peerAt(5009).type('/get a.bin');
  cluster.simulator.run({ forMs: 10_000 });
  expect(cluster.stores.get(5009)?.contentsOf('a.bin')?.equals(changed)).toBe(true);
});

test('a file from a classic program, which does not support blocks, arrives too', () => {
  const cluster = clusterWithProviders([]);
  const small = Buffer.from('hello');
  const classic: RawFileClient = new RawFileClient(
    cluster,
    { ip: '10.0.0.66', port: 5_066 },
    (message) => {
      if (!('msgid' in message)) return undefined;
      const replyto = message.msgid;
      if (message.msgtype === 'ping') return { msgtype: 'pong', replyto };
      if (message.msgtype === 'search') {
        return { msgtype: 'searchresult', replyto, atpeer: classic.address };
      }
      return { msgtype: 'filecontents', replyto, filecontents: small };
    },
  );
  classic.request(5009, { msgtype: 'getpeerlist' });
  cluster.peerAt(5009).type('/get notes.txt');
  cluster.simulator.run({ forMs: 2_000 });
  expect(outcomeOf(cluster)).toMatchObject([{ event: 'file-got', holders: ['10.0.0.66:5066'] }]);
  expect(cluster.stores.get(5009)?.contentsOf('notes.txt')).toEqual(small);
});
