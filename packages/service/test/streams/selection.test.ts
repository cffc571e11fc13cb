/** In a mesh, messages travel only to their subscribers, and the promises of the streams stay. */
import type { TopicSelector } from '@hearsay/common/api';
import { describe, expect, test } from 'vitest';
import { SERVICE_LIMITS } from '../../src/limits.js';
import { Mesh, mixed, on } from '../helpers/mesh-cluster.js';
import { numbered } from '../helpers/stream-cluster.js';

const only = (letters: string, texts: string[]) =>
  texts.filter((text) => letters.includes(text[0] as string));

describe.each(['tcp', 'tls'] as const)('over %s', (transport) => {
  test('a member gets the bodies of its own topics only, in their order and with their IDs', {
    tags: 'slow',
  }, () => {
    const cluster = new Mesh(['ab', 'b', '', 'abc'], { transport });
    const bytesAt = cluster.countBytes();
    const texts = mixed(200).map((text) => text.padEnd(500, '.'));
    for (let at = 0; at < texts.length; at += 10) cluster.send(...texts.slice(at, at + 10)).wait(5);
    cluster.wait(1_500);
    expect([2, 3, 4].map((port) => cluster.streamAt(port))).toEqual(
      ['ab', 'b', ''].map((letters) => only(letters, texts)),
    );
    const onB = cluster.messagesAt(5).filter(({ topic }) => topic === 'b');
    expect(cluster.messagesAt(3)).toEqual(onB);
    expect(bytesAt(3)).toBeLessThan(bytesAt(5) / 2);
    expect(bytesAt(4)).toBeLessThan(bytesAt(5) / 30);
  });

  test('a subscriber that was cut off gets its messages from a keeper after the author has crashed', {
    tags: 'slow',
  }, () => {
    const cluster = new Mesh(['a', 'b', '', ''], { transport }).send('a0', 'b0').wait(1_500);
    cluster
      .cut([2], [1, 3, 4, 5])
      .send(...mixed(20))
      .wait(1_000)
      .peerAt(1)
      .kill();
    cluster.wait(10_000).heal().wait(20_000);
    expect(cluster.streamAt(2)).toEqual(['a0', ...on('a', 20)]);
    expect([3, 4, 5].flatMap((port) => cluster.gapsAt(port))).toEqual([]);
  });
});

test('noteIntervalMs: the members that get no messages exchange no frames among each other', {
  tags: 'slow',
}, () => {
  const cluster = new Mesh(['a', '', '', '', '', '']).send('a0').wait(3_000);
  const frames = cluster.tapFrames();
  for (const text of on('a', 100)) cluster.send(text).wait(100);
  const notes = frames.filter(({ type }) => type === 'notes');
  expect(frames.filter(({ type }) => type === 'pass').length).toBeLessThanOrEqual(5 * 11);
  expect(notes.length).toBeLessThanOrEqual(5 * 11 + 10_000 / SERVICE_LIMITS.keepCheckMs);
  cluster.wait(3_000);
  frames.length = 0;
  cluster.wait(30_000);
  expect(frames.filter(({ type }) => type !== 'read' && type !== 'piece')).toEqual([]);
});

describe('a topic counts from the call of subscribe', () => {
  test('also if the author hears of the call only after it has published', () => {
    const cluster = new Mesh(['b', 'a']).send('a0', 'b0').wait(1_500).send('a1').wait(100);
    cluster.agent(2).subscribe('a');
    cluster.send('a2', 'b2', 'a3').wait(50);
    expect(cluster.streamAt(2)).toEqual(['b0', 'a2', 'b2', 'a3']);
  });

  test('and such a message does not wait for a later one', () => {
    const cluster = new Mesh(['']).send('a0').wait(1_500);
    cluster.agent(2).subscribe('a');
    expect(cluster.send('a1').wait(20).streamAt(2)).toEqual(['a1']);
  });

  test('also if the member is cut off from the author', () => {
    const cluster = new Mesh(['', '', '']).send('a0').wait(1_500).cut([1], [2]);
    cluster.agent(2).subscribe('a');
    expect(cluster.send('a1', 'b1').wait(4_000).streamAt(2)).toEqual(['a1']);
  });

  test('and a member that subscribes all the time keeps up', { tags: 'slow' }, () => {
    const cluster = new Mesh(['a']);
    const texts = mixed(300);
    for (let at = 0; at < texts.length; at += 3) {
      cluster.agent(2).subscribe(`user:${at}`);
      cluster.send(...texts.slice(at, at + 3)).wait(1);
    }
    expect(cluster.wait(20).streamAt(2)).toEqual(only('a', texts));
  });
});

describe('a subscription that replaces another in one tick', () => {
  const [any, short, other] = [{ pattern: 'a*' }, { pattern: '[ac]' }, { pattern: 'b*' }];
  type Step = readonly ['subscribe' | 'unsubscribe', TopicSelector];

  /** The member is busy before the steps, while the author sends `a` and leaves the rest out. */
  function heardAfter(first: TopicSelector, ...steps: Step[]) {
    const cluster = new Mesh(['']);
    cluster.agent(2).subscribe(first);
    cluster.wait(100).send('a0', 'b0').wait(1_500).peerAt(2).suspend();
    cluster.send(...mixed(10)).wait(100);
    for (const [call, selector] of steps) cluster.agent(2)[call](selector);
    cluster.peerAt(2).resume();
    return cluster.send('a11', 'b11').wait(3_000).streamAt(2);
  }

  describe.each<[TopicSelector, TopicSelector]>([
    ['a', any],
    [any, 'a'],
    [any, short],
  ])('from %j to %j', (from, to) => {
    const steps: Step[] = [
      ['subscribe', to],
      ['unsubscribe', from],
    ];

    test.each([
      ['the new one begins', steps],
      ['the old one ends', steps.toReversed()],
    ])('gets the messages on their way, if %s first', (_, order) => {
      const heard = heardAfter(from, ...order).filter((text) => !`${text}`.startsWith('c'));
      expect(heard).toEqual(['a0', ...on('a', 11)]);
    });
  });

  test('gets the messages on their way, if many younger patterns end with the old one', () => {
    const many = on('x', 100).flatMap((pattern): Step[] => [
      ['subscribe', { pattern }],
      ['unsubscribe', { pattern }],
    ]);
    const heard = heardAfter(any, ...many, ['unsubscribe', any], ...many, ['subscribe', 'a']);
    expect(heard).toEqual(['a0', ...on('a', 11)]);
  });

  test.each(['a', any])('gets the messages on their way to the same %j', (same) => {
    const heard = heardAfter(same, ['unsubscribe', same], ['subscribe', same]);
    expect(heard).toEqual(['a0', ...on('a', 11)]);
  });

  test.each<[TopicSelector, TopicSelector]>([
    ['a', other],
    [any, 'b'],
    [any, other],
  ])('gets no earlier messages if %j and %j share no topic', (from, to) => {
    expect(heardAfter(from, ['subscribe', to], ['unsubscribe', from])).toEqual(['a0', 'b11']);
  });
});

test('a subscription that follows another after a pause gets no messages from that pause', () => {
  const cluster = new Mesh(['a']).send('a0').wait(1_500);
  cluster.agent(2).unsubscribe('a');
  cluster.wait(50).send('a1').wait(50).agent(2).subscribe('a');
  expect(cluster.send('a2').wait(2_000).streamAt(2)).toEqual(['a0', 'a2']);
});

test('a busy member gets no messages from the pause between two subscriptions either', () => {
  const cluster = new Mesh(['a']).send('a0').wait(1_500);
  cluster.agent(2).unsubscribe('a');
  cluster.wait(1_500).peerAt(2).suspend();
  cluster.send('a1').wait(100).agent(2).subscribe('a');
  cluster.peerAt(2).resume();
  expect(cluster.send('a2').wait(3_000).streamAt(2)).toEqual(['a0', 'a2']);
});

test('a validator sees its topic without a subscription', () => {
  const cluster = new Mesh(['a', '']);
  const seen: string[] = [];
  cluster.agent(3).validate('a', ({ text }, decide) => {
    seen.push(text);
    decide('accept');
  });
  cluster.send(...mixed(3)).wait(1_500);
  expect([seen, cluster.streamAt(3)]).toEqual([on('a', 3), []]);
});

describe('keepers', () => {
  test('bring the messages around a cut link, and get no more when it works again', () => {
    const cluster = new Mesh(['a', '', '', '']).send('a0').wait(1_500).cut([1], [2]);
    expect(cluster.send('a1', 'b1').wait(1_500).streamAt(2)).toEqual(['a0', 'a1']);
    cluster
      .heal()
      .wait(SERVICE_LIMITS.sourceTimeoutMsMax)
      .send('a2')
      .wait(1_000 + SERVICE_LIMITS.wholeBatchesMs);
    const bytesAt = cluster.countBytes();
    cluster.send(...on('a', 100, 900)).wait(1_500);
    expect(cluster.messagesAt(2)).toHaveLength(103);
    expect(Math.max(...[3, 4, 5].map(bytesAt))).toBeLessThan(5_000);
  });

  test.each(['flush', 'close'])(
    'have the history after %s, although no member had subscribed',
    (call) => {
      const cluster = new Mesh(['', '', '']).send(...mixed(5)).wait(2_000);
      if (call === 'close')
        expect(cluster.finish((done) => cluster.agent(1).handOver(done))).toBe(undefined);
      else
        expect(cluster.finish((done) => cluster.agent(1).flush(done))).toMatchObject({ ok: true });
      cluster.peerAt(1).kill();
      cluster.add(5, 'b', { wantsHistory: true });
      expect(cluster.wait(5_000).streamAt(5)).toEqual(on('b', 5));
    },
  );

  test('get each message once while a member is away, however rare the messages are', {
    tags: 'slow',
  }, () => {
    const cluster = new Mesh(['a', '', '', '']).send('a0').wait(1_500).cut([2], [1, 3, 4, 5]);
    const frames = cluster.wait(10_000).send('a1').wait(5_000).tapFrames();
    for (const text of on('b', 10)) cluster.send(text).wait(5_000);
    expect(frames.filter(({ type }) => type === 'data')).toHaveLength(
      10 * SERVICE_LIMITS.keepersMax,
    );
  });

  test('hand their copies on when they close', () => {
    const cluster = new Mesh(['', '', '', '']).send(...mixed(5)).wait(2_000);
    for (const port of [1, 2, 3, 4]) cluster.wait(1_000).agent(port).leave();
    cluster.wait(1_000).add(6, 'b', { wantsHistory: true });
    expect(cluster.wait(5_000).streamAt(6)).toEqual(on('b', 5));
  });
});

describe('gaps', () => {
  const wide = (round: number) => numbered(1, 100).map((n) => `user:${n} ${round}`);

  test('are exact among many topics, whose counts the member has yet to get', () => {
    const cluster = new Mesh([''], { retentionMs: 2_000 });
    cluster.agent(2).subscribe('user:7');
    const send = (round: number) => {
      for (const text of wide(round))
        cluster.burst(1, [text], { topic: text.split(' ')[0] as string });
      cluster.wait(10);
    };
    cluster.wait(100);
    for (const round of [1, 2]) send(round);
    cluster.cut([1], [2]).wait(10_000);
    for (const round of [3, 4, 5]) send(round);
    cluster.wait(5_000).heal().wait(20_000);
    expect(cluster.streamAt(2)).toEqual(['user:7 1', 'user:7 2', 3]);
    expect(cluster.gapsAt(2)).toMatchObject([{ exact: true, topics: { 'user:7': 3 } }]);
  });

  /** Only peer 3 hears of the last messages, and only an excerpt. */
  const withLoneReader = () => {
    const cluster = new Mesh(['a', 'a', '']).send('a0', 'b0').wait(1_500);
    return cluster.cut([1], [2, 4]).send('a1', 'b1', 'a2').wait(10);
  };

  test('tell a subscriber exactly what an author has taken with it in a crash', () => {
    const cluster = withLoneReader();
    cluster.peerAt(1).kill();
    cluster.wait(20_000);
    expect(cluster.gapsAt(2)).toMatchObject([{ exact: true, topics: { a: 2 } }]);
    expect(cluster.gapsAt(4)).toEqual([]);
  });

  test('wait for an author that is only cut off', () => {
    const cluster = withLoneReader().cut([1], [3]).wait(30_000);
    expect(cluster.heal().wait(30_000).streamAt(2)).toEqual(['a0', 'a1', 'a2']);
  });

  /** The author, peer 3, is unknown to the subscriber. Only peer 4 meets it, after its messages. */
  function withLateRelays(): Mesh {
    const cluster = new Mesh(['a']).cut([1, 2], [3, 4]).add(3, '').wait(3_000);
    cluster.burst(3, ['a1', 'a2'], { topic: 'a' }).wait(3_000).add(4, 'a').wait(3_000);
    return cluster.heal().cut([3], [1, 2, 4, 5]).add(5, 'a').wait(30_000);
  }

  test('wait for a silent author if the other members have joined after its messages', () => {
    expect(withLateRelays().heal().wait(60_000).streamAt(2)).toEqual(['a1', 'a2']);
  });

  test('come through such members once that author is found to have ended', () => {
    const cluster = withLateRelays();
    cluster.peerAt(3).kill('ended');
    expect(cluster.gapsAt(2)).toEqual([]);
    expect(cluster.heal().wait(60_000).gapsAt(2)).toMatchObject([{ missed: 2, exact: true }]);
  });
});

test('a newcomer pays nothing for the members that have left', { tags: 'slow' }, () => {
  const cluster = new Mesh(['a', '']);
  const notesOfJob = (port: number) => {
    const frames = cluster.tapFrames();
    cluster
      .add(port, '')
      .wait(500)
      .burst(port, ['a'], { topic: 'a' })
      .wait(100)
      .agent(port)
      .leave();
    cluster.wait(3_000);
    return frames.flatMap((one) => (one.type === 'notes' ? one.notes : [])).length;
  };
  const costs = Array.from({ length: 20 }, (_, n) => notesOfJob(4 + n));
  expect(costs.at(-1)).toBeLessThanOrEqual(costs[1] as number);
  expect(cluster.textsAt(2)).toHaveLength(20);
  expect(cluster.add(24, 'a', { wantsHistory: true }).wait(5_000).textsAt(24)).toHaveLength(20);
});

test('sendBufferBytes: the only subscriber slows the publisher, however many other members idle', {
  tags: 'slow',
}, () => {
  const cluster = new Mesh(['a', '', ''], { retentionBytes: 4_000_000 }).send('a0').wait(3_000);
  cluster.agent(2).flow.setBusy(true);
  expect(cluster.send(...on('a', 8_000, 900)).wait(1_500).acceptedCount).toBeLessThan(2_000);
  cluster.agent(2).flow.setBusy(false);
  expect(cluster.wait(1_000).messagesAt(2)).toHaveLength(8_001);
});

test('a slow subscriber does not hold up a message without a topic for a member that has none', () => {
  const cluster = new Mesh(['a', ''], { retentionBytes: 1_000_000 }).send('a0').wait(500);
  cluster.simulator.narrow(cluster.peerAt(2), 16_000);
  cluster.send(...on('a', 1, 300_000)).wait(100);
  cluster.burst(1, [Buffer.alloc(200_000)], {});
  expect(cluster.wait(3_000).messagesAt(3)).toHaveLength(1);
});

test('a slow subscriber does not hold up a rare topic of another member', () => {
  const cluster = new Mesh(['a', 'b', ''], { retentionBytes: 4_000_000 }).send('a0', 'b0');
  cluster.wait(3_000).simulator.narrow(cluster.peerAt(2), 100_000);
  cluster.send(...on('a', 300, 10_000), 'b1');
  const startMs = cluster.simulator.nowMs;
  cluster.until(() => cluster.textsAt(3).includes('b1'));
  expect(cluster.simulator.nowMs - startMs).toBeLessThan(3_000);
});

test('with history, a later subscribe brings no earlier messages', () => {
  const cluster = new Mesh([''], { wantsHistory: true }).send('a0').wait(5_000);
  cluster.send('a1').wait(500).agent(2).subscribe('a');
  expect(cluster.wait(100).send('a2').wait(2_000).streamAt(2)).toEqual(['a2']);
});

test('restarts at one address leave no active streams behind', { tags: 'slow' }, () => {
  const cluster = new Mesh(['a', '']).add(4, '').wait(500);
  for (let n = 0; n < 6; n += 1) {
    cluster.burst(4, ['a'], { topic: 'a' }).wait(100).agent(4).leave();
    cluster.wait(500).add(4, '').wait(5_000);
  }
  expect(cluster.serviceAt(2).streams.table.active().length).toBeLessThanOrEqual(1);
});

test('members that lack nothing fall silent after the host of an author has hung', () => {
  const cluster = new Mesh(['a', 'b', '']).send('a0', 'b0').wait(1_500);
  cluster.send('a1', 'b1').wait(50).send('a2', 'c2').wait(50).cut([1], [2, 3, 4]);
  const frames = cluster.wait(60_000).tapFrames();
  cluster.wait(60_000);
  expect(frames.map(({ type }) => type).filter((type) => type !== 'read')).toEqual([]);
});

test('an author that joined during a partition gives out copies', () => {
  const cluster = new Mesh(['a', '', '']).send('a0').wait(1_500);
  cluster.cut([2], [1, 3, 4, 5]).wait(20_000).add(5, '').wait(5_000);
  cluster.burst(5, ['a1'], { topic: 'a' }).wait(10_000).peerAt(5).kill();
  expect(cluster.wait(5_000).heal().wait(40_000).streamAt(2)).toEqual(['a0', 'a1']);
});

test('a peer that is no member of the mesh gets its messages through a member that does not want them', {
  tags: 'slow',
}, () => {
  const cluster = new Mesh(['', 'a', '']).send('a0').wait(1_500);
  cluster.start(5, [2], { topics: { a: {} }, settings: { messageRate: 10_000_000 } }).wait(5_000);
  for (const text of mixed(10)) cluster.send(text).wait(700);
  expect(cluster.wait(5_000).streamAt(5)).toEqual(on('a', 10));
  const frames = cluster.wait(10_000).tapFrames();
  cluster.wait(10_000);
  expect(frames.map(({ type }) => type).filter((type) => type !== 'read')).toEqual([]);
});

test.each([3, 4, 5])(
  'member %i on a narrow link gets no gap on its rare topic while another member is away',
  { tags: 'slow' },
  (port) => {
    const cluster = new Mesh(['a', 'b', 'b', 'b', ''], { retentionBytes: 4_000_000 });
    cluster.send('a0', 'b0').wait(3_000).simulator.narrow(cluster.peerAt(port), 50_000);
    cluster.cut([6], [1, 2, 3, 4, 5]);
    for (let n = 1; n <= 100; n += 1) cluster.send(...on('a', 20, 10_000), `b${n}`).wait(100);
    expect(cluster.wait(60_000).gapsAt(port)).toEqual([]);
  },
);

test('a flush during a partition makes no member pay after the partition', { tags: 'slow' }, () => {
  const cluster = new Mesh(['a', '', '', '']).send('a0').wait(1_500);
  cluster.cut([5], [1, 2, 3, 4]).wait(15_000);
  cluster.send('a1').finish((done) => cluster.agent(1).flush(done));
  cluster.heal().wait(30_000);
  for (const text of on('a', 10)) cluster.send(text).wait(1_000);
  const bytesAt = cluster.countBytes();
  cluster.send(...on('a', 100, 900)).wait(1_500);
  expect(Math.max(...[3, 4, 5].map(bytesAt))).toBeLessThan(5_000);
});
