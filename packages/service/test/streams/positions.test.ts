/**
 * What a subscriber is owed follows from its position, and each gap tells the truth.
 *
 * @module-tag slow
 */
import { idAt, recordsOf } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { SERVICE_LIMITS } from '../../src/limits.js';
import { encodeStreamMessage } from '../../src/wire/stream-message.js';
import { patternBytes } from '../helpers/agent-cluster.js';
import { fast, numbered, StreamCluster, subscriber, topic } from '../helpers/stream-cluster.js';

const forgetful = { retentionMs: 1_000 };
const jobPorts = [11, 12, 13, 14, 15, 16];

/** Each job publishes its port through peer 1, and leaves. */
function runJobs(cluster: StreamCluster): StreamCluster {
  for (const port of jobPorts)
    cluster
      .start(port, [1])
      .burst(port, [`${port}`])
      .wait(1_500)
      .agent(port)
      .leave();
  return cluster.wait(1_000);
}

describe('after a partition in which many authors have come and gone', () => {
  const cutOff = (limits: object) => {
    const cluster = new StreamCluster({ limits }).line({}, subscriber, subscriber);
    return runJobs(cluster.cut([1], [2, 3]).wait(10_000));
  };

  test('a subscriber hears of more of them than are announced at once', () => {
    const cluster = cutOff({ announcedStreamsMax: 2 }).heal().wait(90_000);
    expect(cluster.streamAt(3).sort()).toEqual(jobPorts.map(String));
  });

  test('those that are forgotten are a gap of unknown size, also behind a relay', () => {
    const cluster = cutOff({ streamsMax: 2, forgottenStreamsMax: 2 }).heal().wait(90_000);
    for (const port of [2, 3]) {
      expect(cluster.textsAt(port)).toEqual(['15', '16']);
      expect(cluster.gapsAt(port)).toMatchObject([{ unknown: true, exact: false }]);
      expect(recordsOf(cluster.peerAt(port), 'gap')).toHaveLength(1);
    }
  });

  test('a member that has replaced the only witness still tells of them', () => {
    const cluster = cutOff({ announcedStreamsMax: 2 }).cut([4], [2, 3]).start(4, [1, 2]);
    cluster.wait(5_000).peerAt(1).kill();
    const gaps = cluster.heal().wait(90_000).gapsAt(2);
    expect(gaps.map(({ unknown, missed }) => unknown ?? missed).sort()).toEqual([1, 1, true]);
  });
});

test.each([
  ['waits until its successor has the positions', 20_000, jobPorts.map(() => ({ missed: 1 }))],
  ['without time for that leaves a gap of unknown size', 0, [{ unknown: true }]],
])('a closing member %s', (_, closeTimeoutMs, gaps) => {
  const cluster = new StreamCluster({ peer: forgetful }).line(
    { settings: { closeTimeoutMs } },
    subscriber,
  );
  runJobs(cluster.cut([1, 3], [2]).wait(10_000)).wait(5_000);
  // A peer that wants the history asks for nothing in its first second.
  cluster
    .start(3, [1, 2], { settings: { wantsHistory: true } })
    .agent(1)
    .leave();
  expect(cluster.wait(5_000).heal().wait(90_000).gapsAt(2)).toMatchObject(gaps);
});

test.each([
  ['its time away is a gap', 1_000, [{ unknown: true }]],
  ['an earlier time is none', 10_000, []],
])(
  'for a subscriber, an author that a neighbor can no longer name from %s',
  (_, unnamedAgeMs, gaps) => {
    const cluster = new StreamCluster().line(subscriber).wait(20_000);
    const first = cluster.script(9, 1, 'streams');
    first.client.end();
    const frame = encodeStreamMessage({ type: 'forgot', streams: [], unnamedAgeMs });
    cluster.wait(5_000).script(9, 1, 'streams').client.send(frame);
    expect(cluster.wait(5_000).gapsAt(1)).toMatchObject(gaps);
  },
);

test('forgotten authors are no gap for a subscriber that has read them, or is younger', () => {
  const cluster = runJobs(new StreamCluster({ limits: { streamsMax: 2 } }).line({}, subscriber));
  cluster.start(3, [1, 2], subscriber).cut([1], [2]).wait(10_000).heal().wait(90_000);
  expect([cluster.streamAt(2), cluster.streamAt(3)]).toEqual([jobPorts.map(String), []]);
});

test('a forgotten author that publishes again goes on without a gap', () => {
  const cluster = new StreamCluster({ limits: { streamsMax: 2 } }).line(subscriber, {});
  runJobs(cluster.burst(2, ['a']).wait(500))
    .burst(2, ['b'])
    .wait(3_000);
  expect(cluster.streamAt(1)).toEqual(['a', ...jobPorts.map(String), 'b']);
});

describe.each(['tcp', 'tls'] as const)('the gap of a newcomer over %s', (transport) => {
  function gapsWith(pastSpansMax: number) {
    const cluster = new StreamCluster({
      transport,
      peer: forgetful,
      limits: { pastSpansMax },
    }).line({});
    for (const text of numbered(1, 50)) cluster.burst(1, [text]).wait(100);
    cluster.wait(5_000).cut([1], [2]).start(2, [1], subscriber);
    cluster.burst(1, numbered(1, 5)).burst(1, ['x'], { topic: 'other' });
    return cluster.wait(10_000).heal().wait(60_000).gapsAt(2);
  }

  test('counts nothing from before its start, and no other topic', () => {
    expect(gapsWith(4)).toMatchObject([{ missed: 5, exact: true }]);
  });

  test('is only a maximum if its start lies within a span', () => {
    expect(gapsWith(1)).toMatchObject([{ missed: 55, exact: false }]);
  });
});

test.each([
  [7, { missed: 5, exact: true }],
  [2, { missed: 55, exact: false }],
])('if %i silent authors keep their spans, the seventh last leaves the gap %j', (count, gap) => {
  const cluster = new StreamCluster({ peer: forgetful, limits: { detailedStreamsMax: count } });
  cluster.line({}, {}).burst(2, numbered(1, 50)).wait(5_000);
  cluster.cut([1, 2], [3]).start(3, [1], subscriber).wait(500).burst(2, numbered(1, 5));
  cluster.agent(2).leave();
  runJobs(cluster).wait(60_000).heal().wait(90_000);
  expect(cluster.gapsAt(3).filter(({ author }) => author === idAt(2))).toMatchObject([gap]);
});

test('the gap of a newcomer is exact if a member that was cut off too has named its beginning', () => {
  const cluster = new StreamCluster({ peer: forgetful }).line({}, {});
  cluster.burst(1, ['0']).wait(500).cut([1], [2, 3]).wait(10_000).burst(1, numbered(1, 50));
  cluster.wait(5_000).start(3, [2, 1], subscriber).wait(500).burst(1, numbered(1, 5));
  const gaps = cluster.wait(10_000).heal().wait(90_000).gapsAt(3);
  expect(gaps).toMatchObject([{ missed: 5, exact: true }]);
});

test.each([
  ['counted', ['t', 'u', 'v', 'w'], { missed: 1, exact: true }],
  ['not counted', ['u', 'v', 'w', 't'], { missed: 2, exact: false, topics: {} }],
])('with too many topics, a gap on one that is %s says what is known', (_, names, gap) => {
  const cluster = new StreamCluster({ limits: { countedTopicsMax: 2 }, peer: forgetful });
  cluster.line({}, subscriber).wait(3_000).cut([1], [2]).wait(10_000);
  for (const name of names) cluster.burst(1, ['x'], { topic: name });
  expect(cluster.wait(5_000).heal().wait(60_000).gapsAt(2)).toMatchObject([gap]);
});

describe.each([
  ['goes on', 0],
  ['stands still too', -100_000],
])('after a sleep in which its wall clock %s, a subscriber gets', (_, jumpMs) => {
  test.each([
    ['the messages of a new author', 300_000, ['1', '2']],
    ['a gap for those that have expired', 1_000, [2]],
  ])('%s', (_name, retentionMs, expected) => {
    const cluster = new StreamCluster({ peer: { retentionMs } }).line({}, subscriber).wait(5_000);
    cluster.peerAt(2).sleep();
    cluster.wait(20_000).start(3, [1]).burst(3, ['1', '2']).wait(80_000).peerAt(2).wakeUp();
    cluster.peerAt(2).clock.jump(jumpMs);
    expect(cluster.wait(90_000).streamAt(2)).toEqual(expected);
  });
});

test.each([
  ['the clock of that author was set back', 0, -3_600_000],
  ['the clock of its first neighbor was ahead', 3_600_000, 0],
])('a paused peer misses nothing of a new author although %s', (_, witnessMs, authorMs) => {
  const cluster = new StreamCluster().line({});
  cluster.peerAt(1).clock.jump(witnessMs);
  cluster.start(2, [1], subscriber).wait(5_000).peerAt(2).sleep();
  cluster.wait(20_000).peerAt(1).kill();
  cluster.start(3, [2]).burst(3, ['1']).wait(60_000).peerAt(3).clock.jump(authorMs);
  cluster.peerAt(2).wakeUp();
  cluster.peerAt(2).clock.jump(-80_000);
  expect(cluster.wait(90_000).streamAt(2)).toEqual(['1']);
});

test('a peer whose machine is paused before it has met a neighbor misses nothing', () => {
  const cluster = new StreamCluster().line({}).cut([1], [2]).start(2, [1], subscriber).wait(5_000);
  cluster.burst(1, ['1']).peerAt(2).sleep();
  cluster.wait(20_000).peerAt(2).wakeUp();
  cluster.peerAt(2).clock.jump(-20_000);
  expect(cluster.heal().wait(90_000).streamAt(2)).toEqual(['1']);
});

test.each([0, -20_000])(
  'a relay that has slept skips nothing, with its clock off by %i ms',
  (jumpMs) => {
    const cluster = new StreamCluster({ peer: { livenessIntervalMs: 60_000 } });
    cluster.line({}, {}, subscriber).peerAt(2).sleep();
    cluster.start(4, [1]).burst(4, ['1']).wait(20_000).peerAt(2).wakeUp();
    cluster.peerAt(2).clock.jump(jumpMs);
    expect(cluster.wait(30_000).streamAt(3)).toEqual(['1']);
  },
);

test('a relay that sends a note while it fetches older messages still gets them all', () => {
  const cluster = new StreamCluster({ peer: fast }).line({}, subscriber).wait(500);
  const texts = numbered(1, 30, 30_000);
  cluster.cut([1], [2]).wait(10_000).burst(1, texts).wait(1_000).start(3, [1]).wait(500);
  cluster.agent(3).flow.setBusy(true);
  const loss = cluster.finish((done) => {
    cluster.agent(1).handOver(done);
    const { streams } = cluster.wait(1_000).serviceAt(3);
    for (const { stream } of streams.table.values()) streams.table.changed(stream);
    cluster.wait(3_000).agent(3).flow.setBusy(false);
  });
  expect(loss).toBeUndefined();
});

test('a late relay keeps its messages if the author dies before it has the older ones', () => {
  const cluster = new StreamCluster({ peer: { livenessIntervalMs: 60_000 } }).line({}, subscriber);
  cluster.burst(1, ['1']).wait(500).cut([1, 3], [2]).burst(1, ['2']).wait(2_000);
  cluster.start(3, [1, 2]).wait(500).burst(1, ['3']).wait(500).peerAt(1).kill('silent');
  expect(cluster.heal().wait(200_000).streamAt(2)).toEqual(['1', 1, '3']);
});

test('a subscriber waits for a connected author before it accepts the loss of a relay', () => {
  const small = { settings: { retentionBytes: 65_536 } };
  const peer = { ...fast, livenessIntervalMs: 13_000 };
  const cluster = new StreamCluster({ peer }).line({}, subscriber).start(3, [1, 2], small);
  cluster.burst(1, ['0']).wait(2_000).cut([1], [2]).cut([3], [2]);
  const texts = numbered(1, 5, 30_000);
  for (const text of texts) cluster.burst(1, [text]).wait(20);
  cluster.heal().cut([1], [2]).wait(6_000).heal().wait(30_000);
  expect(cluster.streamAt(2).map((one) => `${one}`.length)).toEqual([
    1,
    ...texts.map(() => 30_000),
  ]);
});

test("a successor at the author's address cannot confirm a newcomer's beginning", () => {
  const cluster = new StreamCluster({ peer: forgetful }).line({}, {}, {}, {}).burst(2, ['1']);
  cluster.wait(2_000).peerAt(3).kill();
  cluster.burst(2, ['2']).wait(2_000).peerAt(2).kill();
  cluster.wait(3_000).cut([1], [2]).start(3, [4], subscriber).wait(2_000);
  cluster.start(2, [1, 3]).wait(3_000).heal().wait(60_000);
  expect(cluster.streamAt(3)).toEqual([]);
});

test('a beginning is no longer corrected once a message waits for its validator', () => {
  const cluster = new StreamCluster().line({}, subscriber).start(3, [], subscriber).wait(500);
  const batches: Buffer[] = [];
  cluster.simulator.tapStreams((_, bytes) => {
    if (Buffer.from(bytes).includes('"type":"data"')) batches.push(Buffer.from(bytes));
  });
  for (const text of numbered(1, 3)) cluster.burst(1, [text]).wait(100);
  const stream = cluster.serviceAt(1).streams.openOwn().stream.key;
  const verdicts: (() => void)[] = [];
  cluster.agent(3).validate(topic, (_, decide) => void verdicts.push(() => decide('accept')));
  const relay = cluster.script(9, 3, 'streams');
  for (const frame of [
    encodeStreamMessage({ type: 'notes', notes: [[stream, 1, 3, false]] }),
    encodeStreamMessage({ type: 'base', stream, next: 1, totals: [] }),
    batches[0],
    encodeStreamMessage({ type: 'base', stream, next: 3, totals: [[topic, 2]], start: true }),
    batches[2],
  ]) {
    relay.client.send(frame as Buffer);
    cluster.wait(20);
  }
  for (const accept of verdicts) accept();
  expect(cluster.wait(100).streamAt(3)).toEqual(['1']);
});

test('a relay that has its beginning from a closing neighbor still waits for older messages', () => {
  const cluster = new StreamCluster().line({}, {}).start(4, [], subscriber).wait(500);
  cluster.burst(1, ['1']).wait(3_000);
  cluster.finish((done) => cluster.agent(2).handOver(done));
  cluster.cut([3], [4]).start(3, [2, 4]).wait(500).agent(2).leave();
  cluster.heal().wait(20_000);
  expect(cluster.start(2, [1, 3]).wait(20_000).streamAt(4)).toEqual(['1']);
});

test('a source that was allowed one loss may not skip what another neighbor has', () => {
  const small = { settings: { retentionBytes: 65_536 } };
  const cluster = new StreamCluster({ peer: fast }).line({}, small, subscriber);
  cluster
    .agent(2)
    .validate(topic, ({ text }, decide) => decide(text === 'b' ? 'ignore' : 'accept'));
  cluster.burst(1, ['b']).wait(2_000).start(4, [1, 3]).wait(500).agent(3).flow.setBusy(true);
  const texts = numbered(1, 40, 30_000);
  for (const text of texts) cluster.burst(1, [text]).wait(20);
  cluster.wait(2_000).agent(3).flow.setBusy(false);
  const heads = cluster
    .wait(5_000)
    .streamAt(3)
    .map((one) => (typeof one === 'string' ? Number.parseInt(one, 10) : -one));
  expect(heads).toEqual([-1, ...numbered(1, 40).map(Number)]);
});

test.each(['tcp', 'tls'] as const)(
  'a large message resumes where its %s connection broke',
  (transport) => {
    const cluster = new StreamCluster({ transport }).line({}, subscriber).burst(1, ['0']).wait(500);
    const [frames, content] = [cluster.tapFrames(), patternBytes(800_000)];
    cluster.agent(2).flow.setBusy(true);
    cluster.burst(1, [content]).wait(500).cut([1], [2]).wait(20_000).agent(2).flow.setBusy(false);
    const { data, author } = cluster.heal().wait(60_000).messagesAt(2).at(-1) ?? {};
    expect([author, content.equals(data as Buffer)]).toEqual([idAt(1), true]);
    expect(frames.reduce((sum, { bytes }) => sum + bytes, 0)).toBeLessThan(810_000);
  },
);

describe('a relay that has joined after some messages, and is cut off from their author', () => {
  function cutOff() {
    const cluster = new StreamCluster().line({}, {}, {}, subscriber).burst(1, ['1']).wait(500);
    cluster.peerAt(3).kill();
    cluster.wait(100).burst(1, ['2']).wait(2_000).cut([3], [4]).start(3, [2, 4]).wait(500);
    cluster.burst(1, ['3']).wait(500).peerAt(2).kill();
    return cluster.heal().wait(30_000);
  }

  test('lets its neighbor wait for them, until a way through another late relay opens', () => {
    const cluster = cutOff();
    expect(cluster.streamAt(4)).toEqual(['1']);
    expect(cluster.start(2, [1, 3]).wait(20_000).streamAt(4)).toEqual(['1', '2', '3']);
  });

  test('relayWaitMs: gives them up in time to deliver the later ones', () => {
    expect(cutOff().wait(SERVICE_LIMITS.relayWaitMs).streamAt(4)).toEqual(['1', 1, '3']);
  });

  test('hands the later messages over when it closes, behind a gap', () => {
    const cluster = cutOff();
    expect(cluster.finish((done) => cluster.agent(3).handOver(done))).toBeUndefined();
    expect(cluster.wait(100).streamAt(4)).toEqual(['1', 1, '3']);
  });
});

describe('a young relay that fetches older messages for a subscriber', () => {
  /** Peer 3 begins after the first message, and has asked its scripted source for that one. */
  function asked() {
    const cluster = new StreamCluster().line({}, subscriber).start(4, [], subscriber).start(3, [4]);
    let firstBatch = Buffer.alloc(0);
    cluster.simulator.tapStreams((_, bytes) => {
      if (Buffer.from(bytes).includes('"type":"data"')) firstBatch = Buffer.from(bytes);
    });
    cluster.wait(500).burst(1, ['1']).wait(100);
    const stream = cluster.serviceAt(1).streams.openOwn().stream.key;
    const [{ client }, frames] = [cluster.script(9, 3, 'streams'), cluster.tapFrames()];
    const sendBase = (next: number, start?: true) => {
      const past = { ageMs: 0, totals: [[topic, next - 1]], passed: true } as const;
      client.send(encodeStreamMessage({ type: 'base', stream, next, start, ...past }));
      cluster.wait(20);
    };
    const untilAsked = (since: number) =>
      cluster.until(() => frames.some((one) => one.type === 'want' && one.since === since));
    const sendFirst = () => {
      sendBase(1);
      client.send(firstBatch);
      cluster.wait(20);
    };
    client.send(encodeStreamMessage({ type: 'notes', notes: [[stream, 1, 1, false]] }));
    cluster.wait(20);
    sendBase(2);
    untilAsked(1);
    return { cluster, sendBase, sendFirst, untilAsked };
  }

  test('does not take a late correction of its own beginning for the answer', () => {
    const { cluster, sendBase, sendFirst } = asked();
    sendBase(3, true);
    sendFirst();
    expect(cluster.streamAt(4)).toEqual(['1']);
  });

  test('tells of a gap if its beginning moves on, and it gets no further messages', () => {
    const { cluster, sendBase, sendFirst, untilAsked } = asked();
    sendFirst();
    sendBase(3, true);
    untilAsked(2);
    sendBase(3);
    expect(cluster.wait(2 * SERVICE_LIMITS.relayWaitMs).streamAt(4)).toEqual(['1', 1]);
  });
});

test('a closing author does not wait for a neighbor that has its messages from another peer', () => {
  const cluster = new StreamCluster().line({}, subscriber).burst(1, ['1']).wait(500);
  const stream = cluster.serviceAt(1).streams.openOwn().stream.key;
  const { client } = cluster.script(9, 1, 'streams');
  client.send(encodeStreamMessage({ type: 'notes', notes: [[stream, 1, 1, false]] }));
  const startMs = cluster.wait(20).simulator.nowMs;
  expect(cluster.finish((done) => cluster.agent(1).handOver(done))).toBeUndefined();
  expect(cluster.simulator.nowMs - startMs).toBeLessThan(1_000);
});
