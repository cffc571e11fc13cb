/** Which peers a node asks for files, if there are more than it can ask. */
import { type Address, formatAddress } from '@hearsay/common/address';
import { Timers } from '@hearsay/common/node/timers';
import { SecretTokens } from '@hearsay/peer/variants/files/file-context';
import { FilePeers } from '@hearsay/peer/variants/files/file-peers';
import { ALL_LIMITS } from '@hearsay/simulator/all-limits';
import { expect, test } from 'vitest';
import { decodeFileMessage } from '../../../src/variants/files/file-message.js';
import { FILE_LIMITS } from '../../../src/variants/files/limits.js';

const { filePeersMax, sharingNeighborsMax } = FILE_LIMITS;
const intervalMs = 1_000;

/** A list of file peers, and other peers that answer at once while they are running. */
class FilePeersHarness {
  readonly neighbors: Address[] = [];
  readonly silentPeers = new Set<string>();
  readonly filePeers: FilePeers;
  private readonly timers = new Timers({ monotonicMs: () => this.nowMs, wakeAt: () => {} });
  private readonly pendingReplies: (() => void)[] = [];
  private nowMs = 0;

  constructor(secret: string) {
    const sendDatagram = (to: Address, bytes: Uint8Array): void => {
      const message = decodeFileMessage(bytes);
      if (!message.ok || !('msgid' in message.value) || this.silentPeers.has(formatAddress(to)))
        return;
      const { msgid: replyto } = message.value;
      this.pendingReplies.push(() => this.filePeers.handleReply(to, { msgtype: 'pong', replyto }));
    };
    const runtime = { monotonicMs: () => this.nowMs, sendDatagram };
    const { timers } = this;
    this.filePeers = new FilePeers(
      { runtime, timers, limits: ALL_LIMITS, secretTokens: new SecretTokens(secret) },
      {
        self: addressAt(0),
        namedPeers: [],
        neighbors: () => this.neighbors,
        intervalMs,
        strikesMax: 3,
      },
    );
    this.filePeers.start();
  }

  runIntervals(intervals: number): string[] {
    for (let n = 0; n < intervals; n += 1) {
      this.nowMs += intervalMs;
      this.timers.fireDue(this.nowMs);
      for (const hear of this.pendingReplies.splice(0)) hear();
    }
    return this.filePeers.list().map(formatAddress);
  }
}

const addressAt = (n: number): Address => ({ ip: `10.0.0.${n}`, port: 6_001 });

test('a neighbor that was silent for a long time is listed again when it answers', () => {
  const harness = new FilePeersHarness('a');
  const [neighbor, other] = [addressAt(1), addressAt(2)];
  harness.neighbors.push(neighbor);
  harness.filePeers.addCandidate(other);
  expect(harness.runIntervals(2)).toHaveLength(2);
  for (const one of [neighbor, other]) harness.silentPeers.add(formatAddress(one));
  expect(harness.runIntervals(10)).toEqual([]);
  harness.silentPeers.clear();
  expect(harness.runIntervals(2)).toEqual([formatAddress(neighbor)]);
});

test('neighbors get a place on a list that is full of other peers', () => {
  const harness = new FilePeersHarness('a');
  for (let n = 100; n < 150; n += 1) harness.filePeers.addCandidate(addressAt(n));
  expect(harness.runIntervals(2)).toHaveLength(filePeersMax);
  harness.neighbors.push(addressAt(1), addressAt(2));
  const list = harness.runIntervals(2);
  expect(list).toHaveLength(filePeersMax);
  expect(list).toEqual(expect.arrayContaining(['10.0.0.1:6001', '10.0.0.2:6001']));
});

test('with very many neighbors each node asks different ones, so that the newest is known too', {
  tags: 'slow',
}, () => {
  const neighbors = Array.from({ length: 60 }, (_, n) => addressAt(n + 1));
  const receiving = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h', 'i', 'j', 'k', 'l'].filter(
    (secret) => {
      const harness = new FilePeersHarness(secret);
      harness.neighbors.push(...neighbors);
      const list = harness.runIntervals(2);
      expect(list).toHaveLength(sharingNeighborsMax);
      return list.includes('10.0.0.60:6001');
    },
  );
  expect(receiving.length).toBeGreaterThan(0);
  expect(receiving.length).toBeLessThan(12);
});
