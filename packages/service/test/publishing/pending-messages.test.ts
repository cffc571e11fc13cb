/** Messages that wait for their turn: their pace, their order, and their end. */

import { LIMITS } from '@hearsay/common/limits';
import type { PublishOptions } from '@hearsay/service/types';
import { expect, test } from 'vitest';
import { SERVICE_LIMITS } from '../../src/limits.js';
import { AgentCluster, errorOf } from '../helpers/agent-cluster.js';

/** Peer 1 has used up its burst, and may publish ten messages a second. */
function exhaustedPeer() {
  const cluster = new AgentCluster().line({ publishLimit: { publishRate: 10 } }, {}).wait(2_000);
  const agent = cluster.agent(1);
  // Typed messages count against the rate, but never wait for it.
  for (let n = 0; n < LIMITS.unlistedMessagesMax; n += 1) cluster.serviceAt(1).peerChanged('typed');
  const outcomes: string[] = [];
  const publish = (content: string | Uint8Array, options: PublishOptions = {}) =>
    agent.publish(content, { waitsForTurn: true, ...options }, (result) =>
      outcomes.push(errorOf(result)?.code ?? 'sent'),
    );
  return { cluster, agent, outcomes, publish };
}

test('beyond the rate, a message waits for its turn if it may, and is refused otherwise', () => {
  const { cluster, outcomes, publish } = exhaustedPeer();
  for (const text of ['a', 'b', 'c']) publish(text);
  publish('impatient', { waitsForTurn: false });
  cluster.wait(250);
  expect(outcomes).toEqual(['TOO_MANY_MESSAGES', 'sent', 'sent']);
  expect(cluster.wait(100).textsAt(2)).toEqual(['a', 'b', 'c']);
});

test('a burst of large messages waits in the stream itself, and so is copied only once', () => {
  const cluster = new AgentCluster().line({}, { topics: { t: {} } }).wait(2_000);
  const agent = cluster.agent(1);
  const outcomes: string[] = [];
  for (let n = 0; n < 100; n += 1)
    agent.publish(Buffer.alloc(128_000, n), { topic: 't', receipts: false }, (result) =>
      outcomes.push(errorOf(result)?.code ?? 'sent'),
    );
  expect(cluster.serviceAt(1).streams.own?.next).toBe(101);
  expect(outcomes.length).toBeLessThan(100);
  cluster.until(() => outcomes.length === 100);
  expect(new Set(outcomes)).toEqual(new Set(['sent']));
});

test('an invalid message is refused before its turn, and uses none of the allowance', () => {
  const { cluster, outcomes, publish } = exhaustedPeer();
  publish('first');
  publish('');
  expect(outcomes).toEqual(['INVALID_TEXT']);
  cluster.wait(210);
  publish('', { waitsForTurn: false });
  publish('second', { waitsForTurn: false });
  expect(outcomes).toEqual(['INVALID_TEXT', 'sent', 'INVALID_TEXT', 'sent']);
});

test('a plain message does not overtake one that waits for the first member list', () => {
  const { cluster, outcomes, publish } = exhaustedPeer();
  cluster.wait(1_000);
  publish('on a topic', { topic: 't' });
  publish('plain');
  expect(outcomes).toEqual([]);
  cluster.wait(SERVICE_LIMITS.memberSettleMsMax);
  expect(outcomes).toEqual(['sent', 'sent']);
});

test('when the peer leaves, each waiting call ends at once, and so does a later one', () => {
  const { cluster, agent, outcomes, publish } = exhaustedPeer();
  publish('a');
  publish('b', { topic: 't' });
  agent.leave();
  publish('late');
  expect(outcomes).toEqual(['CLOSED', 'CLOSED', 'CLOSED']);
  expect([cluster.wait(1_000).textsAt(2), outcomes.length]).toEqual([[], 3]);
});

test('before the peer closes, a message still goes out if its call only waits for the turn to end', () => {
  const cluster = new AgentCluster().line({ name: 'a' }, {}).wait(2_000);
  const agent = cluster.agent(1);
  const texts = ['large'.repeat(20_000), 'small'];
  for (const text of texts) agent.publish(text, { waitsForTurn: true }, () => {});
  agent.refuseWaiting({ code: 'CLOSED', message: '' });
  expect(cluster.wait(100).textsAt(2)).toEqual(texts);
});
