/**
 * The full mesh: a peer finds all others through any member, and partitions heal.
 *
 * @module-tag slow
 */
import { LIMITS } from '@hearsay/common/limits';
import { addressAt, idAt, recordsOf, TestCluster } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { PEER_LIMITS } from '../../../src/limits.js';
import { MESH_LIMITS } from '../../../src/variants/mesh/limits.js';
import { ScriptedDialer } from '../../helpers/scripted-nodes.js';

const portsFrom = (first: number, count: number) =>
  Array.from({ length: count }, (_, n) => first + n);

/** A mesh of `count` members, each of which joined through the previous one. */
function meshOf(count: number, options = {}) {
  const mesh = new TestCluster({ latencyMs: [1, 20], ...options });
  const ports = portsFrom(8080, count);
  mesh.startInMesh(8080);
  for (const port of ports.slice(1)) {
    mesh.startInMesh(port, [8080 + Math.floor((port - 8080) / 2)]);
    mesh.simulator.run({ forMs: 100 });
  }
  return { mesh, ports };
}

test('thirty peers that know one node each become one mesh', () => {
  const { mesh, ports } = meshOf(30);
  mesh.simulator.run({ forMs: 10_000 });
  expect(mesh.isComplete(ports)).toBe(true);
});

test('peers that start together become one mesh through a node that starts last', () => {
  const mesh = new TestCluster();
  const ports = portsFrom(8080, 20);
  for (const port of ports.slice(1)) mesh.startInMesh(port, [8080]);
  mesh.simulator.run({ forMs: 10_000 });
  mesh.startInMesh(8080);
  mesh.simulator.run({ forMs: 40_000 });
  expect(mesh.isComplete(ports)).toBe(true);
});

test('a peer that starts just before the member that it joins finds it within 3 s', () => {
  for (let rng = 0; rng < 10; rng += 1) {
    const mesh = new TestCluster({ rng });
    mesh.startInMesh(8081, [8080]);
    mesh.simulator.run({ forMs: 500 });
    mesh.startInMesh(8080);
    mesh.simulator.run({ forMs: 3_000 });
    expect(mesh.isComplete([8080, 8081])).toBe(true);
  }
});

describe('a node that has stopped', () => {
  test('is detected as dead by all, and gets its neighbors back after a restart, however late', () => {
    const { mesh, ports } = meshOf(4);
    mesh.simulator.run({ forMs: 5_000 });
    mesh.peerAt(8083).kill('silent');
    mesh.simulator.run({ forMs: 6_000 });
    expect(mesh.isComplete(ports.slice(0, 3))).toBe(true);
    mesh.simulator.run({ forMs: 2 * 3_600_000 });
    mesh.startInMesh(8083, []);
    mesh.simulator.run({ forMs: 60_000 });
    expect(mesh.isComplete(ports)).toBe(true);
  });

  test('is retried without end, with pauses that grow up to candidateBackoffMsMax', () => {
    const { mesh } = meshOf(2);
    mesh.simulator.run({ forMs: 5_000 });
    mesh.peerAt(8081).kill('ended');
    mesh.simulator.run({ forMs: 5_000 });
    const connectionTimesMs: number[] = [];
    // A listener that accepts no connection, and records when one was requested.
    mesh.simulator.listen(addressAt(8081), {
      onData: (client) => {
        connectionTimesMs.push(mesh.simulator.nowMs);
        client.reset();
      },
    });
    mesh.simulator.run({ forMs: 4 * 3_600_000 });
    const pausesMs = connectionTimesMs
      .slice(1)
      .map((atMs, n) => atMs - (connectionTimesMs[n] as number));
    expect(pausesMs[0]).toBeLessThan(PEER_LIMITS.candidateBackoffMsMax / 2);
    const late = pausesMs.slice(-100);
    expect(Math.min(...late)).toBeGreaterThan(0.75 * PEER_LIMITS.candidateBackoffMsMax);
    expect(Math.max(...late)).toBeLessThan(1.5 * PEER_LIMITS.candidateBackoffMsMax);
  });
});

test('after a partition in which both sides grew, all become one mesh within 10 s', () => {
  const { mesh, ports } = meshOf(10);
  mesh.simulator.run({ forMs: 5_000 });
  const instances = (some: readonly number[]) => some.map((port) => mesh.peerAt(port));
  const [here, there] = [ports.slice(0, 5), ports.slice(5)];
  const newHere = portsFrom(9000, 3);
  const newThere = portsFrom(9100, 3);
  const cut = mesh.simulator.cut(instances(here), instances(there));
  mesh.simulator.run({ forMs: 20_000 });
  for (const port of newHere) mesh.startInMesh(port, [8080]);
  for (const port of newThere) mesh.startInMesh(port, [8089]);
  const more = [
    mesh.simulator.cut(instances(newHere), instances([...there, ...newThere])),
    mesh.simulator.cut(instances(newThere), instances([...here, ...newHere])),
  ];
  mesh.simulator.run({ forMs: 120_000 });
  expect(mesh.isComplete([...here, ...newHere])).toBe(true);
  expect(mesh.isComplete([...there, ...newThere])).toBe(true);
  for (const one of [cut, ...more]) mesh.simulator.heal(one);
  // By then the pauses between attempts are three times as long.
  mesh.simulator.run({ forMs: 10_000 });
  expect(mesh.isComplete([...ports, ...newHere, ...newThere])).toBe(true);
});

test('pings show which peer answered, and the round-trip time', () => {
  const { mesh } = meshOf(2, { latencyMs: 20 });
  mesh.simulator.run({ forMs: 10_000 });
  const pings = recordsOf(mesh.peerAt(8080), 'ping');
  expect(pings.length).toBeGreaterThan(8);
  expect(pings.every(({ neighbor, ms }) => neighbor === idAt(8081) && ms >= 40 && ms < 50)).toBe(
    true,
  );
});

test('a neighbor that sends more addresses than a mesh can have gets few accepted, and fills no log', () => {
  const mesh = new TestCluster();
  const peer = mesh.startInMesh(8080);
  const attacker = new ScriptedDialer(mesh.simulator, peer, idAt(7_001));
  mesh.simulator.run({ forMs: 100 });
  attacker.sendLine('Extensions:members');
  for (let line = 0; line < 10_000; line += 1) {
    const ids = Array.from({ length: 20 }, (_, n) => `10.${line >> 8}.${line % 256}.${n}:6001`);
    attacker.sendLine([...ids, idAt(8080)].join(','));
  }
  mesh.simulator.run({ forMs: 10_000 });
  const linesMax = LIMITS.peersPerListMax / MESH_LIMITS.listedPeersPerLineMax;
  const received = recordsOf(peer, 'list').length;
  expect(received).toBeGreaterThan(1);
  expect(received).toBeLessThanOrEqual(linesMax + 11 * LIMITS.listRequestsPerSecondMax);
});

test('listedPeersPerLineMax: a neighbor splits a longer list into several lines', () => {
  const { mesh, ports } = meshOf(8, { limits: { listedPeersPerLineMax: 3 } });
  const sizes = new Set<number>();
  mesh.simulator.tapStreams((_, bytes) => {
    const line = Buffer.from(bytes).toString();
    // The last address of a list is that of the requester.
    if (/^127.*,/.test(line)) sizes.add(line.split(',').length - 1);
  });
  mesh.startInMesh(9000, [8080]);
  mesh.simulator.run({ forMs: 10_000 });
  expect(mesh.isComplete([...ports, 9000])).toBe(true);
  expect(Math.max(...sizes)).toBe(3);
});
