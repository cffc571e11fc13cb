/** Any text is a topic, a message may be empty, and a pattern has the promises of a topic. */
import { LIMITS } from '@hearsay/common/limits';
import { idAt, recordsOf } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { errorOf } from '../helpers/agent-cluster.js';
import { Mesh, on } from '../helpers/mesh-cluster.js';
import { StreamCluster } from '../helpers/stream-cluster.js';

const long = `long ${'ü'.repeat(2_000)}`;
const names = [
  'user:a@b.c',
  ' two\nlines\0"$(x)" ',
  '__proto__',
  '💀',
  'hearsay:t:8J-SgA',
  // The keys hold the first name of each pair, and only a hash of the second.
  ...[88, 89].map((length) => '@'.repeat(length)),
  ...[128, 129].map((length) => 'x'.repeat(length)),
  long,
];
const heardAt = (cluster: StreamCluster, port: number) =>
  cluster.messagesAt(port).map(({ topic, text }) => [topic, text]);

function subscribed(
  cluster: Mesh,
  ...selectors: Parameters<ReturnType<Mesh['agent']>['subscribe']>[0][]
) {
  for (const [at, selector] of selectors.entries())
    expect(cluster.agent(at + 2).subscribe(selector).ok).toBe(true);
  return cluster.wait(100);
}

describe.each(['tcp', 'tls'] as const)('with %s', (transport) => {
  test('each name reaches its own subscriber through a relay, with texts, bytes and nothing', () => {
    const topics = Object.fromEntries(names.map((name) => [name, {}]));
    const cluster = new StreamCluster({ transport }).line({}, {}, { topics });
    const contents = ['a b', '', Buffer.of(255, 32), Buffer.alloc(0)];
    for (const topic of [...names, `${long}!`]) cluster.burst(1, contents, { topic });
    const heard = cluster.wait(1_000).messagesAt(3);
    expect(heard.map(({ topic }) => topic)).toEqual(
      names.flatMap((one) => contents.map(() => one)),
    );
    expect(heard.map(({ text, data }) => Buffer.from(data ?? text))).toEqual(
      names.flatMap(() => contents.map((one) => Buffer.from(one))),
    );
    expect(heard.slice(0, 4).map(({ data }) => data !== undefined)).toEqual([
      false,
      false,
      true,
      true,
    ]);
    expect(recordsOf(cluster.peerAt(3), 'delivered').at(-2)).toMatchObject({
      topic: long,
      bytes: 2,
    });
    expect(cluster.messagesAt(2)).toEqual([]);
  });

  test('a pattern gets the topics that match, once and in order, and counts as a recipient', () => {
    const cluster = subscribed(
      new Mesh(['', '', ''], { transport }),
      { pattern: 'user:*' },
      { pattern: 'long*ü' },
      'user:1',
    );
    cluster.agent(2).subscribe({ pattern: '*:1' });
    const results = ['user:1', 'other', 'user:é', long, `${long}!`].map((topic) =>
      cluster.publish(1, 'x', { topic, receipts: true }),
    );
    expect(results.map(({ recipients }) => recipients)).toEqual([2, 0, 1, 1, 0]);
    expect(results.map(({ deliveredTo }) => deliveredTo)).toEqual([2, 0, 1, 1, 0]);
    expect(heardAt(cluster.wait(100), 2)).toEqual([
      ['user:1', 'x'],
      ['user:é', 'x'],
    ]);
    expect(heardAt(cluster, 3)).toEqual([[long, 'x']]);
  });
});

test('in a mesh, a member is not sent the messages that its patterns do not match', {
  tags: 'slow',
}, () => {
  const cluster = subscribed(
    new Mesh(['', '', '']),
    { pattern: 'a*' },
    { pattern: 'b*' },
    `${long}!`,
  );
  const bytesTo = cluster.countBytes();
  cluster.burst(1, on('a', 300, 900), { topic: 'a é' }).wait(100);
  expect(cluster.textsAt(2)).toHaveLength(300);
  expect(Math.max(bytesTo(3), bytesTo(4))).toBeLessThan(10_000);
  cluster.burst(1, on('a', 300, 900), { topic: long }).wait(100);
  expect(bytesTo(4)).toBeLessThan(20_000);
});

test('a pattern gets what is published right after it, and nothing from before or after its time', () => {
  const cluster = new Mesh(['']).send('a0').wait(5);
  cluster.agent(2).subscribe({ pattern: 'a*' });
  cluster.send('a1', 'b1', 'a2').wait(100);
  cluster.agent(2).unsubscribe({ pattern: 'a*' });
  cluster.wait(100).send('a3').wait(2_000);
  expect(cluster.streamAt(2)).toEqual(['a1', 'a2']);
});

describe('after a partition that outlasts the retention', () => {
  function gapsAfter(topics: readonly string[], ...selectors: Parameters<typeof subscribed>[1][]) {
    const cluster = new Mesh([''], { retentionMs: 2_000 });
    for (const selector of selectors) subscribed(cluster, selector);
    cluster.send('z0').wait(2_000).cut([1], [2]);
    for (const topic of topics) cluster.burst(1, ['lost'], { topic });
    cluster.wait(15_000).send('z1').heal().wait(30_000);
    return cluster.gapsAt(2);
  }

  test('the gap of a pattern counts the topics that match, by their names', () => {
    const gaps = gapsAfter(['user:é', 'other', 'user:é', 'user:2'], { pattern: 'user:*' });
    expect(gaps).toMatchObject([{ missed: 3, exact: true, topics: { 'user:é': 2, 'user:2': 1 } }]);
  });

  test('the gap of a long name is exact for its subscriber, and a maximum for a pattern', () => {
    expect(gapsAfter([long, 'other'], long)).toMatchObject([{ missed: 1, topics: { [long]: 1 } }]);
    expect(gapsAfter([long, 'other'], { pattern: 'long*' })).toMatchObject([
      { missed: 1, exact: false },
    ]);
  });
});

test.each(['a é', long])(
  'limits and validators apply to a name that is not plain (%#)',
  (topic) => {
    const cluster = new StreamCluster().line({}, { topics: { [topic]: { size: 3 } } });
    cluster
      .agent(2)
      .validate(topic, ({ text }, decide) => decide(text === 'bad' ? 'ignore' : 'accept'));
    expect(errorOf(cluster.tryPublish(1, 'four', { topic }))?.code).toBe('TEXT_TOO_LONG');
    cluster.burst(1, ['bad', 'fit'], { topic }).wait(500);
    expect(cluster.streamAt(2)).toEqual(['fit']);
  },
);

test('beside a classic program, such names and an empty message arrive', () => {
  const cluster = new StreamCluster().line({}, { settings: { patterns: ['*'] } });
  const classic = cluster.startClassicRelay(3, [1]);
  cluster.wait(5_000);
  expect(cluster.memberListAt(1).profile.hasClassicNeighbor).toBe(true);
  for (const topic of names) cluster.burst(1, ['a', ''], { topic });
  expect(heardAt(cluster.wait(1_000), 2)).toEqual(
    names.flatMap((name) => [
      [name, 'a'],
      [name, ''],
    ]),
  );
  expect(recordsOf(classic, 'dropped')).toEqual([]);
});

test('topicBytesMax, patternBytesMax, patternWeightMax: a subscription beyond a limit is refused', {
  tags: 'slow',
}, () => {
  const cluster = new Mesh(['']);
  const agent = cluster.agent(2);
  const refusalOf = (...call: Parameters<typeof agent.subscribe>) =>
    errorOf(agent.subscribe(...call))?.message;
  expect(refusalOf('é'.repeat(LIMITS.topicBytesMax / 2))).toBeUndefined();
  expect(refusalOf(`${'é'.repeat(LIMITS.topicBytesMax / 2)}a`)).toMatch(/4096 bytes/);
  expect(refusalOf({ pattern: '*'.repeat(LIMITS.patternBytesMax + 1) })).toMatch(/1024 bytes/);
  expect(refusalOf({ pattern: '*' }, { rate: 1 })).toMatch(/cannot have a rate/);
  for (let n = 0; n < LIMITS.patternWeightMax - 3; n += 1) agent.subscribe({ pattern: `${n}:*` });
  expect(refusalOf({ pattern: 'a*four*z' })).toMatch(/20000 patterns/);
  expect(refusalOf({ pattern: 'start*the*long end' })).toBeUndefined();
  expect(refusalOf({ pattern: 'more*' })).toMatch(/20000 patterns/);
  const result = cluster.wait(2_000).publish(1, 'x', { topic: '9999:a', receipts: true });
  expect(result).toMatchObject({ recipients: 1, deliveredTo: 1 });
  expect(cluster.messagesAt(2)).toMatchObject([{ author: idAt(1), topic: '9999:a' }]);
});
