/** How streams flow: one copy for each peer, batches, backpressure, rates and bounds. */
import { LIMITS } from '@hearsay/common/limits';
import { encodeStreamMessage, type StreamMessage } from '@hearsay/service/wire/stream-message';
import { idAt, recordsOf } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { SERVICE_LIMITS } from '../../src/limits.js';
import { patternBytes } from '../helpers/agent-cluster.js';
import { fast, numbered, StreamCluster, subscriber } from '../helpers/stream-cluster.js';

const patient = { ...fast, livenessIntervalMs: 60_000 };
const kilobytes = (count: number) => numbered(1, count, 900);
const dataOf = (frames: ReturnType<StreamCluster['tapFrames']>) =>
  frames.filter(({ type }) => type === 'data');

/** Peer 1 is the author, and peer 4 has two ways to it, of which it uses that through peer 2. */
function diamond() {
  const cluster = new StreamCluster({ peer: patient }).line({}, {}).start(4, [2], subscriber);
  return cluster.wait(500).burst(1, ['0']).wait(500).start(3, [1, 4]).wait(500);
}

describe('the tree of a stream', () => {
  test('brings each of twelve well connected peers one copy', { tags: 'slow' }, () => {
    const cluster = new StreamCluster({ latencyMs: 5 });
    for (let port = 1; port <= 12; port += 1) {
      const neighbors = [port - 1, port - 2, port - 5].filter((other) => other > 0);
      cluster.start(port, neighbors, subscriber);
    }
    const frames = cluster.wait(500).tapFrames();
    for (const text of numbered(1, 20)) cluster.burst(6, [text]).wait(300);
    expect(dataOf(frames)).toHaveLength(11 * 20);
    expect(cluster.streamAt(12)).toEqual(numbered(1, 20));
  });

  test('is silent while nothing is published', () => {
    const cluster = diamond().wait(3_000);
    const frames = cluster.tapFrames();
    cluster.wait(60_000);
    expect(frames).toEqual([]);
  });

  test('noteIntervalMs, sourceTimeoutMs: leaves a frozen source for a neighbor that is ahead', () => {
    const cluster = diamond();
    cluster.peerAt(2).suspend();
    cluster
      .burst(1, ['1'])
      .wait(SERVICE_LIMITS.noteIntervalMs + SERVICE_LIMITS.sourceTimeoutMs + 50);
    cluster.peerAt(2).resume();
    expect(cluster.messagesAt(4).at(-1)).toMatchObject({ text: '1', receivedFrom: idAt(3) });
    expect(cluster.burst(1, ['2']).wait(20).streamAt(4)).toEqual(['0', '1', '2']);
  });

  test('replaces a source that has left at once', () => {
    const cluster = diamond();
    cluster.agent(2).leave();
    expect(cluster.wait(10).burst(1, ['1']).wait(20).streamAt(4)).toEqual(['0', '1']);
  });

  test('sourceTimeoutMsMax: is not stalled by a neighbor that claims more and sends nothing', () => {
    const cluster = new StreamCluster({ peer: patient }).line({}, {}, subscriber);
    const frames = cluster.tapFrames();
    cluster.burst(1, ['0']).wait(500);
    const { stream } = frames.find((frame) => frame.type === 'want') as { stream: string };
    const liar = cluster.script(9, 3, 'streams');
    liar.client.send(encodeStreamMessage({ type: 'notes', notes: [[stream, 1, 1e9, false]] }));
    for (const text of numbered(1, 20)) {
      cluster
        .wait(5_000)
        .burst(1, [text])
        .wait(SERVICE_LIMITS.sourceTimeoutMsMax + 50);
      expect(cluster.streamAt(3).at(-1)).toBe(text);
    }
  });
});

test('batchMessagesMax, batchBytesMax, framePartBytesMax, fastPartBytesMax: messages share frames of a bounded size', {
  tags: 'slow',
}, () => {
  const cluster = new StreamCluster({ peer: fast }).line({}, subscriber).burst(1, ['0']).wait(500);
  const frames = cluster.tapFrames();
  cluster.burst(1, numbered(1, 2 * SERVICE_LIMITS.batchMessagesMax)).wait(100);
  expect(dataOf(frames.splice(0))).toHaveLength(2);
  // The link has carried few bytes so far, so it does not count as fast.
  const sizesOf = (content: Uint8Array[] | string[]) => {
    cluster.burst(1, content).wait(100);
    return dataOf(frames.splice(0)).map(({ bytes }) => bytes);
  };
  const large = [patternBytes(3 * SERVICE_LIMITS.fastPartBytesMax)];
  expect(sizesOf(large)[0]).toBe(SERVICE_LIMITS.framePartBytesMax);
  expect(sizesOf(large).slice(0, 3)).toEqual(Array(3).fill(SERVICE_LIMITS.fastPartBytesMax));
  expect(sizesOf(kilobytes(500))).toHaveLength(
    Math.ceil((500_000 * 0.9) / SERVICE_LIMITS.batchBytesMax),
  );
  // A message that would make its batch too long for one frame begins the next.
  const mixed = [60_000, 50_000, 20_000, 60_000].map((bytes) => patternBytes(bytes));
  expect(sizesOf(mixed).map((bytes) => Math.round(bytes / 10_000))).toEqual([13, 6]);
});

describe('backpressure', () => {
  test('streamWindowBytes, sendBufferBytes: a busy subscriber makes the publisher wait, and loses nothing', {
    tags: 'slow',
  }, () => {
    const cluster = new StreamCluster({ peer: patient }).line({}, subscriber);
    cluster.burst(1, ['0']).wait(500).agent(2).flow.setBusy(true);
    cluster.burst(1, kilobytes(5_000)).wait(1_000);
    const { streamWindowBytes } = LIMITS;
    const { sendBufferBytes, batchBytesMax } = SERVICE_LIMITS;
    expect(cluster.messagesAt(2).length * 900).toBeLessThan(streamWindowBytes + 2 * batchBytesMax);
    expect(cluster.acceptedCount * 900).toBeGreaterThan(sendBufferBytes);
    expect(cluster.acceptedCount).toBeLessThan(3_200);
    let isFlushed = false;
    cluster.agent(1).flush(({ ok }) => {
      isFlushed = ok;
    });
    cluster.wait(100);
    expect(isFlushed).toBe(false);
    cluster.agent(2).flow.setBusy(false);
    expect(cluster.wait(100).streamAt(2)).toEqual(['0', ...kilobytes(5_000)]);
    expect(isFlushed).toBe(true);
  });

  test('stuckMs: a frozen subscriber stops the publisher only for a while', () => {
    const cluster = new StreamCluster({ peer: patient }).line({}, subscriber);
    cluster.burst(1, ['0']).wait(500).peerAt(2).suspend();
    expect(
      cluster.burst(1, kilobytes(5_000)).wait(SERVICE_LIMITS.stuckMs - 100).acceptedCount,
    ).toBeLessThan(5_000);
    expect(cluster.wait(700).acceptedCount).toBe(5_001);
  });

  function pauseBesideFastSubscriber(pauseMs: number) {
    const cluster = new StreamCluster({ peer: { ...patient, retentionBytes: 4_000_000 } });
    cluster.line({}, subscriber).start(3, [1], subscriber).wait(500).burst(1, ['0']).wait(500);
    cluster.agent(3).flow.setBusy(true);
    expect(cluster.burst(1, kilobytes(20_000)).wait(1_000).acceptedCount).toBeLessThan(5_000);
    expect(cluster.streamAt(2)).toHaveLength(20_001);
    cluster
      .wait(pauseMs - 1_000)
      .agent(3)
      .flow.setBusy(false);
    return cluster.wait(2_000);
  }

  test('a subscriber that pauses for nine seconds loses nothing, and delays no other one', {
    tags: 'slow',
  }, () => {
    expect(pauseBesideFastSubscriber(9_000).streamAt(3)).toEqual(['0', ...kilobytes(20_000)]);
  });

  test('a subscriber that pauses for twelve seconds gets a gap', { tags: 'slow' }, () => {
    const cluster = pauseBesideFastSubscriber(12_000);
    const [{ missed = 0 } = {}] = cluster.gapsAt(3);
    expect(missed).toBeGreaterThan(10_000);
    expect(cluster.messagesAt(3).length + missed).toBe(20_001);
  });

  test('sendBufferMessages: short messages make the publisher wait before they fill the buffer', () => {
    const limits = { sendBufferMessages: 100, streamWindowBytes: 1_000, batchMessagesMax: 10 };
    const cluster = new StreamCluster({ peer: patient, limits }).line({}, subscriber);
    cluster.burst(1, ['0']).wait(500).agent(2).flow.setBusy(true);
    expect(cluster.burst(1, numbered(1, 1_000)).wait(100).acceptedCount).toBeLessThan(300);
  });

  test('a relay stops its source before it would evict what the next peer lacks', {
    tags: 'slow',
  }, () => {
    const cluster = new StreamCluster({ peer: { ...patient, retentionBytes: 2_000_000 } });
    cluster.line({}, {}, subscriber).burst(1, ['0']).wait(500).agent(3).flow.setBusy(true);
    cluster.burst(1, kilobytes(30_000)).wait(9_000);
    expect(cluster.sharesAt(2).retained.bytes).toBeLessThan(3_000_000);
    cluster.agent(3).flow.setBusy(false);
    expect(cluster.wait(5_000).streamAt(3)).toEqual(['0', ...kilobytes(30_000)]);
  });

  test('a peer of an open network takes messages only at its own rate, and loses none', {
    tags: 'slow',
  }, () => {
    const cluster = new StreamCluster({ limits: { repairWindowMs: 1_000 } });
    cluster.line({ settings: fast }, subscriber).burst(1, kilobytes(8_000));
    expect(cluster.wait(3_000).messagesAt(2).length).toBeLessThan(5_000);
    expect(cluster.wait(160_000).streamAt(2)).toEqual(kilobytes(8_000));
  });
});

describe('a neighbor that breaks the rules', () => {
  function scripted(limits = {}) {
    const cluster = new StreamCluster({ limits }).line(subscriber);
    const neighbor = cluster.script(9, 1, 'streams');
    const send = (message: StreamMessage, part?: Buffer) =>
      neighbor.client.send(encodeStreamMessage(message, part));
    const reasons = () =>
      recordsOf(cluster.wait(50).peerAt(1), 'dropped').map(({ reason }) => reason);
    return { cluster, neighbor, send, reasons };
  }
  const note = (run: number) => [`${idAt(9)}/${run}`, 1, 1, false] as const;

  test('frameBytesMax: cannot make a peer buffer a longer frame', () => {
    const { cluster, send, reasons } = scripted();
    send(cluster.hello(1), Buffer.alloc(LIMITS.frameBytesMax, 'x'));
    expect(reasons()).toContain('too long');
  });

  test('cannot send more than its window to a busy peer', () => {
    const { cluster, send, reasons } = scripted();
    cluster.agent(1).flow.setBusy(true);
    const data = { type: 'data', stream: note(1)[0], last: 1, ageMs: 0, more: true } as const;
    const part = Buffer.alloc(SERVICE_LIMITS.framePartBytesMax);
    for (let n = 0; n < 9; n += 1) send({ ...data, offset: n * part.length }, part);
    expect(reasons()).toEqual(['more data than the window allows']);
  });

  test('streamRequestsMax, streamRequestsPerSecondMax: cannot invent streams without end', () => {
    const { cluster, send, reasons } = scripted({ streamRequestsMax: 5 });
    send({ type: 'notes', notes: [1, 2, 3, 4, 5, 6].map(note) });
    expect(reasons()).toEqual(['too many new streams']);
    cluster.wait(1_000 / SERVICE_LIMITS.streamRequestsPerSecondMax);
    send({ type: 'notes', notes: [note(7)] });
    expect(reasons()).toHaveLength(1);
  });

  test('streamsMax: cannot make a peer deliver a message twice by pushing its stream out', () => {
    const { cluster, send } = scripted({ streamsMax: 3 });
    cluster.start(2, [1]).burst(2, ['a']).wait(3_000);
    send({ type: 'notes', notes: [1, 2, 3].map(note) });
    cluster.wait(100).start(3, [1, 2]).burst(2, ['b']).wait(10_000);
    expect(cluster.textsAt(1)).toEqual(['a', 'b']);
  });
});

test('batchMs: a single message leaves alone, and the messages of the next turns share a batch', () => {
  const settings = { ...fast, yieldsAfterEachMessage: false };
  const cluster = new StreamCluster({ peer: fast }).line({ settings }, subscriber);
  const frames = cluster.burst(1, ['0']).wait(500).tapFrames();
  const publishFrom = (n: number) => {
    cluster.burst(1, [`${n}`]);
    if (n < 50) cluster.peerAt(1).run(() => publishFrom(n + 1));
  };
  publishFrom(1);
  expect(cluster.wait(100).streamAt(2)).toEqual(numbered(0, 50));
  expect(dataOf(frames)).toMatchObject([{ last: 2 }, { last: 51 }]);
});
