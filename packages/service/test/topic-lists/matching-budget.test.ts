/**
 * Patterns that no index helps slow a peer down, but each of its turns stays short.
 *
 * @module-tag slow
 */

import type { Link } from '@hearsay/service/link/link';
import { idAt } from '@hearsay/simulator/testing/test-cluster';
import { expect, test, vi } from 'vitest';
import { SERVICE_LIMITS } from '../../src/limits.js';
import { Mesh } from '../helpers/mesh-cluster.js';

/** A search reads all these classes, which takes a tenth of a turn's steps. */
const patterns = Array.from(
  { length: SERVICE_LIMITS.matchingStepsMax / 10_000 },
  (_, n) => `[${`${n}`.padEnd(1_000, 'a')}]*`,
);
const topics = Array.from({ length: 60 }, (_, n) => `${n % 3 === 0 ? 'b' : 'a'}${n}`);
const matching = topics.filter((one) => one.startsWith('a'));

class CostlyMesh extends Mesh {
  subscribe(): this {
    for (const pattern of patterns) this.agent(2).subscribe({ pattern });
    return this;
  }

  publishAll(content: string | Buffer = 'x'): this {
    for (const topic of topics) this.burst(1, [content], { topic, receipts: false });
    return this;
  }

  /** @returns the steps of each of a peer's following turns, as a share of the budget. */
  watchTurns(port: number): number[] {
    const { budget } = this.serviceAt(port).topicLists;
    const [shares, renew] = [[] as number[], budget.renew.bind(budget)];
    vi.spyOn(budget, 'renew').mockImplementation(() => {
      const steps = Reflect.get(budget, 'ours').steps + Reflect.get(budget, 'theirs').steps;
      shares.push(steps / SERVICE_LIMITS.matchingStepsMax);
      return renew();
    });
    return shares;
  }
}

test.each([
  ['a burst of texts', (mesh: CostlyMesh) => mesh.subscribe().wait(500).publishAll()],
  ['a burst of bytes', (mesh: CostlyMesh) => mesh.subscribe().wait(500).publishAll(Buffer.of(1))],
  ['a batch that has overtaken the patterns', (mesh: CostlyMesh) => mesh.subscribe().publishAll()],
])('matchingStepsMax: %s arrives in order, and is matched in several turns', (_, act) => {
  const mesh = new CostlyMesh(['']);
  const turns = [mesh.watchTurns(1), mesh.watchTurns(2)];
  act(mesh).wait(3_000);
  expect(mesh.messagesAt(2).map(({ topic }) => topic)).toEqual(matching);
  expect(mesh.gapsAt(2)).toEqual([]);
  expect(Math.max(...turns.flat())).toBeGreaterThanOrEqual(1);
  expect(Math.max(...turns.flat())).toBeLessThan(1.3);
});

test('when the budget is spent, only a member with patterns counts for any new topic', () => {
  const mesh = new CostlyMesh(['', 'c']).subscribe().wait(500);
  const { topicLists } = mesh.serviceAt(1);
  const subscribersOf = (topic: string) =>
    [2, 3].filter((port) => topicLists.subscribes(idAt(port), topic));
  for (const topic of topics) subscribersOf(topic);
  expect([subscribersOf('b0'), subscribersOf('new')]).toEqual([[], [2]]);
  mesh.wait(1);
  expect(subscribersOf('new')).toEqual([]);
});

test('a reader that has paused in a batch acknowledges nothing until it has read the rest', () => {
  const mesh = new CostlyMesh(['']).subscribe().publishAll();
  const { streams, links } = mesh.serviceAt(2);
  mesh.until(() => mesh.messagesAt(2).length > 0);
  const [link] = [...links.open.values()] as [Link];
  streams.acknowledgements.acknowledge(link);
  mesh.until(() => link.received.openBytes('messages') === 0);
  expect(mesh.messagesAt(2)).toHaveLength(matching.length);
});

test('later batches wait behind the one in which the reader has paused', () => {
  const mesh = new CostlyMesh(['']).subscribe().publishAll();
  mesh.serviceAt(1).streams.own?.seal();
  const heard = mesh.send('a').wait(3_000).messagesAt(2);
  expect(heard.map(({ topic }) => topic)).toEqual([...matching, 'a']);
});
