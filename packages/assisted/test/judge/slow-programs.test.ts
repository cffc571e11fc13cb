/** What is only slow, or was started wrongly, loses no points; what spins does. */
import { expect, test } from 'vitest';
import { tokensOf } from '../../src/judge/projections/text-tokens.js';
import { chain, expectVerdict, HistoryBuilder } from './history-builder.js';

expectVerdict('has-neighbors', 'unknown', 'only one peer never listens', (builder) => {
  builder.start('peer 1', 'peer 2').connect('peer 1', 'peer 2');
  builder.add({ kind: 'started', node: 'peer 3' }).wait(9_000);
});
expectVerdict('has-neighbors', 'fail', 'no peer ever listens', (builder) =>
  builder.add({ kind: 'started', node: 'peer 3' }).wait(9_000),
);

test('no failure rests on an adapter that is not fit', () => {
  const builder = new HistoryBuilder().start().wait(9_000);
  expect(builder.verdict('registers-with-majority')).toBe('fail');
  expect(builder.withFrame({ isUnfit: true }).judge('registers-with-majority')).toMatchObject({
    verdict: 'unknown',
    doubt: 'the adapter is marked `not-fit`',
  });
});

test.each([
  ['fail', 2_000, 4],
  ['unknown', 5_000, 4],
  ['fail', 5_000, 6],
])('a missing report is a %s after pauses of %d ms and %d requests', (verdict, pauseMs, count) => {
  const builder = new HistoryBuilder();
  const { left } = chain(builder);
  builder.add({ kind: 'stopped', node: 'peer 1' });
  for (let sent = 0; sent < count; sent += 1)
    builder.send('peer 2', 'peer 1', { kind: 'liveness-request' }, left).wait(pauseMs);
  expect(builder.verdict('reports-dead')).toBe(verdict);
});

test.each([
  ['fail', 0.7, 6],
  ['pass', 0.7, 4],
  ['pass', 0.4, 6],
])('`stays-calm` is a %s with a load of %d for %d seconds', (verdict, share, seconds) => {
  const builder = new HistoryBuilder().start().wait(3_000);
  for (let second = 0; second < seconds; second += 1)
    builder.wait(1_000).add({ kind: 'load', node: 'seed 1', share, waitedMs: 0, overMs: 1_000 });
  expect(builder.verdict('stays-calm')).toBe(verdict);
});

expectVerdict('gossip-reaches-everyone', 'unknown', 'one peer has not begun yet', (builder) => {
  const { left, right } = chain(builder);
  builder.gossip('peer 1', 'peer 2', '1.5 ip 1 1', left);
  builder.gossip('peer 2', 'peer 3', '1.5 ip 1 1', right).wait(4_000);
});

test.each(['2026-12-27 140325', '20261227_140325'])('%s is a date and a time', (text) => {
  expect(tokensOf({ text }).map(({ kind }) => kind)).toEqual(['date', 'time']);
});

test.each([
  ['fail', 3],
  ['unknown', 2],
])('the union is a %s if %d of four peers dial, each from its last list', (verdict, count) => {
  const builder = new HistoryBuilder({ peers: 4, guests: 3 }).start();
  for (const peer of [1, 2, 3, 4]) {
    for (const seed of [1, 2, 3]) builder.register(`peer ${peer}`, `seed ${seed}`, `guest ${seed}`);
    if (peer <= count) builder.connect(`peer ${peer}`, 'guest 3');
  }
  expect(builder.verdict('takes-the-union')).toBe(verdict);
});

expectVerdict('guest-messages-arrive', 'pass', 'a glued message has got another ID', (builder) => {
  const { left, right } = chain(builder);
  const id = '1.5 ip 1 1';
  builder.add({ kind: 'offered', node: 'peer 1', id: '1.5 ip', text: id });
  builder.gossip('peer 1', 'peer 2', id, left).gossip('peer 2', 'peer 3', id, right);
});

expectVerdict('guest-messages-arrive', 'pass', 'its author gets unread answers', (builder) => {
  const { left, right } = chain(builder);
  const id = '1700000007 ip 1 1';
  builder.log('peer 1', 'received', { id: '1700000001 ip 2 1' });
  builder.send('peer 2', 'peer 1', { kind: 'other' }, left, 'thanks at 1700000007');
  builder.add({ kind: 'offered', node: 'peer 1', id, text: id });
  builder.gossip('peer 1', 'peer 2', id, left).gossip('peer 2', 'peer 3', id, right);
  builder.log('peer 1', 'received', { id: '1700000008 ip 2 2' });
});
