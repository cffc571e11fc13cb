/** Peers with TLS that lack processor time must not throw away handshakes, which are costly. */
import { idAt, recordsOf, TestCluster } from '@hearsay/simulator/testing/test-cluster';
import { expect, test, vi } from 'vitest';
import { AgentCluster } from '../../../service/test/helpers/agent-cluster.js';
import { ScriptedListener } from '../helpers/scripted-nodes.js';

test('overloadLateMs, overloadHandshakesMax: a peer that woke late dials one peer at a time, and the others later', () => {
  const mesh = new TestCluster({ transport: 'tls' });
  const { simulator } = mesh;
  const ports = [8081, 8082, 8083, 8084, 8085, 8086];
  const silent = ports.map((port) => new ScriptedListener(simulator, idAt(port), () => undefined));
  const dials = () => silent.flatMap(({ clients }) => clients).length;
  const dialsIn = (forMs: number) => {
    const before = dials();
    simulator.run({ forMs });
    return dials() - before;
  };
  mesh.startInMesh(8079);
  const peer = mesh.startInMesh(8080, [8079, ...ports]);
  expect(dialsIn(1_000)).toBe(6);
  simulator.run({ forMs: 5_000 });
  peer.suspend();
  simulator.run({ forMs: 60_000 });
  peer.resume();
  expect(dialsIn(1_000)).toBeLessThan(2);
  expect(dialsIn(20_000)).toBeGreaterThanOrEqual(5);
});

test('tlsAnswerMs: a peer waits for a slow answer once the handshake is done', () => {
  const mesh = new TestCluster({ transport: 'tls' });
  const slow = mesh.startInMesh(8080);
  mesh.simulator.run({ forMs: 1_000 });
  slow.suspend();
  const peer = mesh.startInMesh(8081, [8080]);
  mesh.simulator.run({ forMs: 3_000 });
  slow.resume();
  mesh.simulator.run({ forMs: 500 });
  expect(recordsOf(peer, 'connect-failed')).toEqual([]);
  expect(recordsOf(peer, 'neighbor')).toMatchObject([{ neighbor: idAt(8080) }]);
});

test('busySeedBackoffMsMax: a peer retries a seed that is too busy at least every ten seconds', () => {
  const cluster = new TestCluster();
  const peer = cluster.startPeer();
  // The simulator has no handshakes, so its refused dials are given that reason.
  const dialFailed = peer.node.dialFailed.bind(peer.node);
  peer.node.dialFailed = (connection) => dialFailed(connection, 'handshake-timed-out');
  cluster.simulator.run({ forMs: 120_000 });
  const longestMs = Math.max(...recordsOf(peer, 'seed-lost').map(({ retryMs }) => retryMs));
  expect(longestMs).toBeGreaterThan(6_000);
  expect(longestMs).toBeLessThan(10_000);
});

test('a member that woke late pauses its periodic probes, and resumes them later', () => {
  const cluster = new AgentCluster({ transport: 'tls' }).line({ name: 'a' }, {}, {}).wait(10_000);
  const peer = cluster.peerAt(1);
  peer.suspend();
  cluster.wait(1_500);
  const dial = vi.spyOn(peer, 'dial');
  peer.resume();
  cluster.wait(2_500);
  expect(dial).not.toHaveBeenCalled();
  cluster.wait(3_000);
  expect(dial).toHaveBeenCalled();
});
