/** When the neighbors of a peer get its record, and which changes of it they report. */
import { idAt } from '@hearsay/simulator/testing/test-cluster';
import { expect, test } from 'vitest';
import { AgentCluster } from '../helpers/agent-cluster.js';

test('an old neighbor shows in the record, but is no update for new or older versions', () => {
  const cluster = new AgentCluster().line({}, { name: 'b' });
  const entry = cluster.memberListAt(1).entries.get(idAt(2));
  const states = [true, false].map((hasOldNeighbor) => {
    cluster.memberListAt(2).setHasOldNeighbor(hasOldNeighbor);
    cluster.wait(50);
    const { record = '', profile } = entry?.claim ?? {};
    // Older versions compare this text.
    const text = JSON.stringify(JSON.parse(record.slice(record.indexOf('{'))));
    return { flag: profile?.hasOldNeighbor, text };
  });
  expect(states.map(({ flag }) => flag)).toEqual([true, undefined]);
  expect(states[0]?.text).toBe(states[1]?.text);
  expect(cluster.changesAt(1, 2)).toEqual(['join']);
});

test('a peer sends its record to a new neighbor at once, and sends that of the neighbor back', () => {
  const cluster = new AgentCluster().line({ name: 'a' });
  const lines = cluster.tapLines();
  const neighbor = cluster.script(9, 1, 'agent,streams');
  expect(lines.filter((line) => line.startsWith(`Member:alive:${idAt(1)}`))).toHaveLength(1);
  const claim = `Member:alive:${idAt(9)}:${Math.floor(cluster.simulator.wallMs)}:{"version":"1"}`;
  neighbor.sendLine(claim);
  cluster.wait(20);
  expect(neighbor.texts()).toContain(claim);
});

test('a peer has joined only when a neighbor with streams has sent its record back', () => {
  const cluster = new AgentCluster().line({ name: 'a' });
  const neighbor = cluster.script(9, 1, 'agent,streams');
  cluster.until(() => cluster.peerAt(1).node.neighbors.get(idAt(9))?.hasAnswered === true);
  expect(cluster.agent(1).life.isConnected).toBe(false);
  neighbor.sendLine(`Member:alive:${cluster.memberListAt(1).own.claim.record}`);
  expect(cluster.wait(20).agent(1).life.isConnected).toBe(true);
});
