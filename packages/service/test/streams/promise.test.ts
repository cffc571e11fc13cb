/** A subscriber gets each message of an author once and in order, or a gap that counts it. */
import { LIMITS } from '@hearsay/common/limits';
import { InMemoryPeerStore } from '@hearsay/common/node/peer-store';
import { addressAt, idAt, recordsOf, testSigner } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { patternBytes } from '../helpers/agent-cluster.js';
import { fast, numbered, StreamCluster, subscriber, topic } from '../helpers/stream-cluster.js';

const small = { ...fast, retentionBytes: 65_536 };
const meetAgain = (cluster: StreamCluster, port: number) =>
  cluster.heal().until(() => cluster.agent(port).neighbors().length > 0);

describe.each(['tcp', 'tls'] as const)('over %s', (transport) => {
  test('plain texts, topics, bytes and large messages keep their common order', {
    tags: 'slow',
  }, () => {
    const cluster = new StreamCluster({ transport, latencyMs: 20 }).line({}, {}, subscriber);
    const texts = numbered(1, 60).map((text, n) =>
      text.padEnd([0, 0, 0, 2_000, 200_000][n % 5] ?? 0, '.'),
    );
    for (const [n, text] of texts.entries())
      cluster.burst(1, [n % 5 === 2 ? Buffer.from(text) : text], n % 2 ? { topic } : {});
    expect(cluster.wait(3_000).streamAt(3)).toEqual(texts);
    expect(new Set(cluster.messagesAt(3).map(({ id }) => id)).size).toBe(60);
  });

  test('a peer is complete within a second of reconnecting, beyond what repair could bring', {
    tags: 'slow',
  }, () => {
    const cluster = new StreamCluster({ transport, peer: fast }).line({}, {}, subscriber);
    const texts = numbered(1, 2 * LIMITS.recentMessagesMax);
    cluster.wait(3_000).cut([1, 2], [3]).burst(1, texts).wait(20_000);
    meetAgain(cluster, 3);
    expect(cluster.wait(100).streamAt(3)).toEqual(texts);
  });

  test('a gap stands at its place, and counts only the topics of the subscriber', () => {
    const cluster = new StreamCluster({ transport, peer: small }).line({}, subscriber);
    cluster.burst(1, ['first']).wait(3_000).cut([1], [2]).wait(10_000);
    const texts = numbered(1, 300, 500);
    for (const text of texts) cluster.burst(1, [text]).burst(1, [text], { topic: 'other' }).wait(1);
    meetAgain(cluster, 2);
    const [first, missed, ...rest] = cluster.wait(1_000).streamAt(2);
    expect([first, rest]).toEqual(['first', texts.slice(missed as number)]);
    expect(rest.length).toBeGreaterThan(20);
    const gap = { author: idAt(1), missed, reason: 'expired' };
    expect(cluster.gapsAt(2)).toEqual([{ ...gap, exact: true, topics: { t: missed } }]);
    expect(recordsOf(cluster.peerAt(2), 'gap')).toEqual([{ event: 'gap', ...gap }]);
  });

  test('the last messages are missed in the open, even if the stream began during the partition', () => {
    const cluster = new StreamCluster({ transport, peer: { retentionMs: 5_000 } });
    cluster.line({}, {}, subscriber).wait(3_000).cut([1, 2], [3]).wait(10_000);
    cluster.burst(1, numbered(1, 7)).wait(10_000);
    meetAgain(cluster, 3);
    expect(cluster.wait(2_000).gapsAt(3)).toMatchObject([{ missed: 7, exact: true }]);
    expect(cluster.burst(1, ['8']).wait(100).streamAt(3)).toEqual([7, '8']);
  });

  test('a peer gets what was published since its start, and with history what is retained', () => {
    const cluster = new StreamCluster({ transport }).line({}, {}).burst(1, ['old']).wait(1_000);
    cluster
      .start(3, [2], subscriber)
      .start(4, [2], { ...subscriber, settings: { wantsHistory: true } });
    cluster.burst(1, ['new']).wait(2_000);
    expect([cluster.streamAt(3), cluster.streamAt(4)]).toEqual([['new'], ['old', 'new']]);
  });
});

test('a neighbor that has evicted messages does not cost those that another one has', () => {
  const cluster = new StreamCluster({ peer: fast }).line({}, { settings: small });
  cluster.start(3, [1]).start(4, [2, 3], subscriber).burst(1, ['0']).wait(3_000);
  const texts = numbered(1, 400, 500);
  cluster.peerAt(4).suspend();
  for (let round = 0; round < 8; round += 1) cluster.burst(1, texts).wait(10);
  cluster.peerAt(4).resume();
  expect(cluster.wait(3_000).streamAt(4)).toEqual(['0', ...Array(8).fill(texts).flat()]);
});

test.each([2, 3])(
  'a short text makes no gap by overtaking what busy peer %i holds back',
  (busy) => {
    const limits = { streamWindowBytes: 4_000 };
    const cluster = new StreamCluster({ limits }).line({}, subscriber, subscriber);
    const texts = numbered(1, 10, 2_000);
    cluster.burst(1, ['0']).wait(500).agent(busy).flow.setBusy(true);
    for (const text of texts) cluster.burst(1, [text]).wait(100);
    cluster.wait(5_000).burst(1, ['short'], {}).wait(60_000).agent(busy).flow.setBusy(false);
    expect(cluster.wait(5_000).streamAt(3)).toEqual(['0', ...texts, 'short']);
  },
);

test('a restarted relay fetches what its neighbor has missed meanwhile', () => {
  const cluster = new StreamCluster().line({}, {}, subscriber).burst(1, ['1']).wait(1_000);
  cluster.peerAt(2).kill();
  cluster.wait(100).burst(1, ['2']).wait(1_000).start(2, [1, 3], subscriber).wait(100);
  cluster.burst(1, ['3']).wait(2_000);
  expect([cluster.streamAt(2), cluster.streamAt(3)]).toEqual([['3'], ['1', '2', '3']]);
});

test('relays that restart together fetch through each other what a subscriber has missed', () => {
  const cluster = new StreamCluster().line({}, {}, {}, subscriber).burst(1, ['1']).wait(1_000);
  for (const relay of [2, 3]) cluster.peerAt(relay).kill();
  cluster.wait(100).burst(1, ['2']).wait(1_000).start(2, [1]).start(3, [2]).wait(100);
  cluster.burst(1, ['3']).wait(60_000);
  expect(cluster.streamAt(4)).toEqual(['1', '2', '3']);
});

test('a subscriber gets its gap if the relays ask each other in vain for older messages', () => {
  const cluster = new StreamCluster().line(
    { settings: { retentionMs: 1_000 } },
    {},
    {},
    subscriber,
  );
  cluster.burst(1, ['1']).wait(1_000);
  for (const relay of [2, 3]) cluster.peerAt(relay).kill();
  cluster.wait(100).burst(1, ['2']).wait(3_000).start(2, [1]).start(3, [2]).wait(100);
  cluster.burst(1, ['3']).wait(60_000);
  expect(cluster.streamAt(4)).toEqual(['1', 1, '3']);
});

describe('a peer that restarts with its store', () => {
  /** The first process gets no history. @returns the texts and gaps of both processes. */
  function restartAfter(earlier: readonly string[]) {
    const cluster = new StreamCluster({ transport: 'tls' }).line({ name: 'author' });
    const send = (text: string) =>
      cluster
        .wait(2_000)
        .burst(1, [Buffer.from(text)], {})
        .wait(2_000);
    const startWith = (peerStore: InMemoryPeerStore, wantsHistory: boolean) => {
      const [signer, neighbors] = [testSigner('key of 2'), [addressAt(1)]];
      const settings = { transport: 'tls', wantsHistory } as const;
      cluster.startWithoutSeeds(2, { signer, neighbors, settings, peerStore });
      const heard: string[] = [];
      cluster.agent(2).listen((event) => {
        if (event.event === 'message') heard.push(event.message.text);
        if (event.event === 'gap') heard.push(`gap of ${event.gap.missed}`);
      });
      return heard;
    };
    earlier.forEach(send);
    const store = new InMemoryPeerStore(LIMITS);
    const before = startWith(store, false);
    send('1').peerAt(2).kill();
    const after = startWith(store.forNextRun(cluster.simulator.wallMs), true);
    send('2');
    return [before, after];
  }

  test('does not deliver the same messages again', () => {
    expect(restartAfter([])).toEqual([['1'], ['2']]);
  });

  test('reports a gap if those messages lie between others that it delivers', () => {
    expect(restartAfter(['0'])).toEqual([['1'], ['0', 'gap of 1', '2']]);
  });
});

test('a restarted author has a new stream, whose numbers are no duplicates', () => {
  const cluster = new StreamCluster().line(subscriber, {});
  for (const text of ['a', 'b', 'c']) {
    cluster.burst(2, [text]).burst(2, [text], {}).wait(1_000).peerAt(2).kill();
    cluster.wait(100).start(2, [1]).wait(500);
  }
  expect(cluster.streamAt(1)).toEqual(['a', 'a', 'b', 'b', 'c', 'c']);
});

test('a frozen subscriber learns what it has missed from an author that has left', () => {
  const cluster = new StreamCluster({ peer: fast }).line({}, subscriber).burst(1, ['0']).wait(500);
  const texts = numbered(1, 2_000, 500);
  cluster.agent(2).flow.setBusy(true);
  cluster.burst(1, texts).wait(100).agent(1).leave();
  const [, ...rest] = cluster.wait(22_000).streamAt(2);
  const missed = rest.pop() as number;
  expect(missed).toBeGreaterThan(500);
  expect(rest).toEqual(texts.slice(0, -missed));
});

describe('a validator on the way', () => {
  const ring = () => {
    const cluster = new StreamCluster().line({}, subscriber, subscriber);
    cluster
      .agent(2)
      .validate(topic, ({ text }, decide) => decide(text === 'b' ? 'ignore' : 'accept'));
    return cluster.burst(1, ['a']).wait(500);
  };

  test('is no gap for its own peer, but for one that has no other way', () => {
    const cluster = ring().burst(1, ['b', 'c']).wait(1_000);
    expect([cluster.streamAt(2), cluster.streamAt(3)]).toEqual([
      ['a', 'c'],
      ['a', 1, 'c'],
    ]);
    expect(cluster.gapsAt(3)).toMatchObject([{ reason: 'refused', exact: true }]);
  });

  test('costs a peer with another way nothing', () => {
    const cluster = ring().start(4, [1, 3]).wait(500).burst(1, ['b', 'c']).wait(1_000);
    expect(cluster.streamAt(3)).toEqual(['a', 'b', 'c']);
  });
});

describe('receipts', () => {
  test('can be chosen for any message, and travel in batches', () => {
    const cluster = new StreamCluster().line({}, subscriber, subscriber).burst(1, ['0']).wait(500);
    const lines = cluster.tapLines();
    const counts: unknown[] = [];
    for (const text of numbered(1, 200)) {
      cluster.agent(1).publish(text, { topic, receipts: true }, (result) => {
        counts.push(result.ok && result.value.deliveredTo);
      });
    }
    cluster.wait(100);
    expect(counts).toEqual(Array(200).fill(2));
    expect(lines.join().match(/Answer:|\["answer",/g)).toHaveLength(2);
    expect(cluster.publish(1, 'plain', { receipts: true }).deliveredTo).toBe(2);
    expect(cluster.publish(1, patternBytes(5), { receipts: false })).toEqual({
      sentTo: 1,
      recipients: 2,
    });
  });

  test('are not awaited with the profile lan', () => {
    const cluster = new StreamCluster({ peer: { preset: 'lan' } }).line({}, {});
    cluster.peerAt(2).kill('silent');
    expect(cluster.publish(1, patternBytes(5))).toEqual({ sentTo: 1, recipients: 1 });
  });

  test('name a stalled neighbor as silent, and not as a classic program', () => {
    const cluster = new StreamCluster({ peer: { livenessIntervalMs: 13_000 } }).line({}, {});
    cluster.peerAt(2).suspend();
    const { missing } = cluster.publish(1, patternBytes(5), { timeoutMs: 1_000 });
    expect(missing).toMatchObject([{ address: idAt(2), reason: 'silent' }]);
    cluster.peerAt(2).resume();
    expect(cluster.wait(100).messagesAt(2)).toHaveLength(1);
  });
});

test('a peer that subscribes just after it has joined still gets the history', () => {
  const cluster = new StreamCluster().line({}, {}).burst(1, ['old']).wait(1_000);
  cluster
    .start(3, [2], { settings: { wantsHistory: true } })
    .wait(500)
    .agent(3)
    .subscribe(topic);
  expect(cluster.wait(2_000).streamAt(3)).toEqual(['old']);
});

test('the first message needs no answer, so it reaches a frozen neighbor of an author that ends', () => {
  const cluster = new StreamCluster().line({ name: 'a' }, subscriber).wait(1_000);
  cluster.peerAt(2).suspend();
  cluster.burst(1, ['only']).wait(5).agent(1).leave();
  cluster.wait(1_000).peerAt(2).resume();
  expect(cluster.wait(1_000).streamAt(2)).toEqual(['only']);
});

test('a peer whose history still waits gets the first messages of an author too', () => {
  const cluster = new StreamCluster().line({}, { ...subscriber, settings: { wantsHistory: true } });
  expect(cluster.burst(1, ['1', '2']).wait(2_000).streamAt(2)).toEqual(['1', '2']);
});

test('a relay that restarts right after a message still fetches it for its neighbor', () => {
  const cluster = new StreamCluster({ latencyMs: 50 }).line({}, {}, subscriber);
  cluster.burst(1, ['1']).wait(3_000).peerAt(2).kill();
  cluster.wait(200).burst(1, ['2']).wait(60).start(2, [1, 3]);
  expect(cluster.wait(4_000).streamAt(3)).toEqual(['1', '2']);
});
