/** The steps at the end of a turn, and the callers that wait there. */
import { expect, test, vi } from 'vitest';
import { Mesh } from './helpers/mesh-cluster.js';

function setUp() {
  const cluster = new Mesh(['']).wait(5_000);
  return {
    cluster,
    turn: cluster.serviceAt(1).context.turn,
    nowMs: cluster.peerAt(1).monotonicMs(),
  };
}

test('a wait ends in the turn of the event that meets its condition', () => {
  const { cluster, turn } = setUp();
  const done = vi.fn();
  const hasTopic = () => cluster.serviceAt(1).topicLists.index.subscribersOf('a').length > 0;
  turn.until(hasTopic, Infinity, done);
  cluster.wait(10).agent(2).subscribe('a');
  cluster.until(hasTopic);
  cluster.wait(1);
  expect(done.mock.calls).toEqual([[true]]);
});

test('a wait that nothing ends does not poll, and ends at its deadline', () => {
  const { cluster, turn, nowMs } = setUp();
  const [condition, done] = [vi.fn(() => false), vi.fn()];
  turn.until(condition, nowMs + 2_000, done);
  cluster.wait(1_990);
  expect(done).not.toHaveBeenCalled();
  expect(condition.mock.calls.length).toBeLessThan(40);
  cluster.wait(20);
  expect(done.mock.calls).toEqual([[false]]);
});

test('a peer that stops ends each wait once, unless it was cancelled', () => {
  const { cluster, turn } = setUp();
  const [done, cancelled] = [vi.fn(), vi.fn()];
  turn.until(() => false, Infinity, done);
  turn.until(() => false, Infinity, cancelled)();
  cluster.agent(1).leave();
  cluster.wait(5_000);
  expect([done.mock.calls, cancelled.mock.calls]).toEqual([[[false]], []]);
});

test('a message at a steady rate costs its author one turn, and its subscriber next to none', () => {
  const cluster = new Mesh(['a']).send('a').wait(5_000);
  const mocks = [1, 2].map((port) => vi.spyOn(cluster.peerAt(port).node, 'batchEnded').mock);
  for (let count = 0; count < 1_000; count += 1) cluster.send('a').wait(1);
  expect(mocks[0]?.calls.length).toBeLessThan(1_100);
  expect(mocks[1]?.calls.length).toBeLessThan(50);
});
