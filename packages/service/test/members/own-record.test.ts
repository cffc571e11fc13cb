/** When the neighbors of a peer get its record, and which changes of it they report. */
import { LIMITS } from '@hearsay/common/limits';
import { idAt, testSigner } from '@hearsay/simulator/testing/test-cluster';
import { expect, test } from 'vitest';
import { AgentCluster } from '../helpers/agent-cluster.js';

test('a classic neighbor shows in the record, but is no update of the member', () => {
  const cluster = new AgentCluster().line({}, { name: 'b' });
  const entry = cluster.memberListAt(1).entries.get(idAt(2));
  const flags = [true, false].map((hasClassicNeighbor) => {
    cluster.memberListAt(2).setHasClassicNeighbor(hasClassicNeighbor);
    cluster.wait(50);
    return entry?.claim.profile.hasClassicNeighbor;
  });
  expect(flags).toEqual([true, undefined]);
  expect(cluster.changesAt(1, 2)).toEqual(['join']);
});

test.each([
  [{}, '[0,0,2]'],
  [{ a: {} }, '[0,1,2]'],
  [{ 'a:b': {} }, '[0,1,1,2]'],
])('a record with the topics %j begins with the marks %s', (topics, marks) => {
  const { record } = new AgentCluster().line({ name: 'a', topics }).memberListAt(1).own.claim;
  expect(record).toContain(`{"version":${marks},"version":"1.2.3",`);
});

test.each([0, 706])(
  'a signed record from the longest address fits into a message, with a tag of %i bytes',
  (bytes) => {
    const self = { ip: '2001:1db8:1234:5678:9abc:def0:1234:5678', port: 65_000 };
    const cluster = new (class extends AgentCluster {
      override addressOf = () => self;
    })({ transport: 'tls' });
    const topics = Object.fromEntries(Array.from({ length: 1_000 }, (_, n) => [`${n}`, {}]));
    const profile = { version: '1', tags: { a: 'x'.repeat(bytes + 12) }, topics };
    cluster.startWithoutSeeds(1, { signer: testSigner('key'), profile });
    const { record } = cluster.wait(20).memberListAt(1).own.claim;
    expect(record).toContain(self.ip);
    expect(`Member:suspect:${record}`.length).toBeLessThanOrEqual(LIMITS.messageBytesMax);
  },
);

test('a peer sends its record to a new neighbor at once, and sends that of the neighbor back', () => {
  const cluster = new AgentCluster().line({ name: 'a' });
  const lines = cluster.tapLines();
  const neighbor = cluster.script(9, 1, 'agent,streams');
  expect(lines.filter((line) => line.startsWith(`Member:alive:${idAt(1)}`))).toHaveLength(1);
  const record = `${idAt(9)}:${Math.floor(cluster.simulator.wallMs)}:{"version":"1","run":1}`;
  const claim = `Member:alive:${record}`;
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
