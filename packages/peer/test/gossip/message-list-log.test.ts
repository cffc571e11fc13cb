/** The rows of the message list that a peer logs while it runs. */
import type { AllLimits } from '@hearsay/simulator/all-limits';
import { recordsOf } from '@hearsay/simulator/testing/test-cluster';
import { expect, test } from 'vitest';
import { AgentCluster } from '../../../service/test/helpers/agent-cluster.js';
import { peerWithDialers, quietSettings, sha256 } from '../helpers/scripted-nodes.js';

function loggingPeer(limits: Partial<AllLimits> = {}) {
  const peer = { ...quietSettings.peer, forwardsOnly: true, logsNewRows: true };
  const network = peerWithDialers(2, { peer, limits });
  const [sender] = network.dialers;
  return {
    ...network,
    send: (count: number) => {
      for (let n = 1; n <= count; n += 1) sender.sendLine(sender.message(n));
    },
    rows: () => recordsOf(network.peer, 'ml-entry').map(({ row }) => row),
  };
}

test('A14: the log of a killed peer has each row once, with its sender and receivers', () => {
  const { simulator, peer, dialers } = loggingPeer();
  const message = dialers[0].message(1);
  dialers[0].sendLine(message);
  simulator.run({ forMs: 5_000 });
  peer.type('hello');
  simulator.run({ forMs: 1_010 });
  peer.kill();
  expect(recordsOf(peer, 'ml-entry')).toMatchObject([
    { row: 1, hash: sha256(message), message, from: '127.0.0.1:7001', sentTo: ['127.0.0.1:7002'] },
    {
      row: 2,
      message: expect.stringMatching(/:hello$/),
      from: 'self',
      sentTo: ['127.0.0.1:7001', '127.0.0.1:7002'],
    },
  ]);
});

test('newRowsMs: a row is logged after that time, and not before', () => {
  const { simulator, send, rows } = loggingPeer({ newRowsMs: 300 });
  send(1);
  simulator.run({ forMs: 299 });
  expect(rows()).toEqual([]);
  simulator.run({ forMs: 20 });
  expect(rows()).toEqual([1]);
});

test('the rows of a burst are all logged, some in each second', () => {
  const { simulator, send, rows } = loggingPeer({ messageRowsMax: 2 });
  send(5);
  simulator.run({ forMs: 1_100 });
  expect(rows()).toEqual([1, 2]);
  simulator.run({ forMs: 10_000 });
  expect(rows()).toEqual([1, 2, 3, 4, 5]);
});

test('rows that are evicted before their turn are counted', () => {
  const { simulator, peer, send, rows } = loggingPeer({ messageRowsMax: 2, recentMessagesMax: 3 });
  send(7);
  simulator.run({ forMs: 10_000 });
  expect(recordsOf(peer, 'ml-skipped')).toMatchObject([{ count: 4 }]);
  expect(rows()).toEqual([5, 6, 7]);
});

test('messages on topics neither delay a row nor count as skipped', () => {
  const limits = { messageRowsMax: 2, recentMessagesMax: 8 };
  const cluster = new AgentCluster({ peer: { logsNewRows: true }, limits });
  cluster.line({}, { topics: { news: {} } });
  for (let n = 0; n < 20; n += 1) cluster.publish(1, `item ${n}`, { topic: 'news' });
  cluster.simulator.run({ forMs: 100 });
  const peer = cluster.peerAt(2);
  expect(recordsOf(peer, 'delivered')).toHaveLength(20);
  cluster.peerAt(1).type('hello');
  cluster.simulator.run({ forMs: 1_100 });
  expect(recordsOf(peer, 'ml-entry')).toMatchObject([{ message: expect.stringMatching(/hello$/) }]);
  expect(recordsOf(peer, 'ml-skipped')).toEqual([]);
});
