/** Peers that are identified by their keys, and signed messages. */
import { LIMITS } from '@hearsay/common/limits';
import {
  addressAt,
  idAt,
  recordsOf,
  TestCluster,
  testSigner,
} from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { MESH_LIMITS } from '../../src/variants/mesh/limits.js';
import { ScriptedDialer } from '../helpers/scripted-nodes.js';

const ports = [8080, 8081, 8082, 8083];

/** Four members that know each other. */
function meshOfFour() {
  const mesh = new TestCluster({ transport: 'tls', latencyMs: [1, 10] });
  for (const port of ports) mesh.startInMesh(port, port === 8080 ? [] : [8080]);
  mesh.simulator.run({ forMs: 5_000 });
  expect(mesh.isComplete(ports)).toBe(true);
  return mesh;
}

const receivedAt = (mesh: TestCluster, port: number) =>
  recordsOf(mesh.peerAt(port), 'gossip-received');

test('a typed message reaches all peers, with its text and the key of its author', () => {
  const mesh = meshOfFour();
  mesh.peerAt(8082).type('hello');
  mesh.simulator.run({ forMs: 1_000 });
  for (const port of [8080, 8081, 8083]) {
    const signer = testSigner('key of 8082').fingerprint;
    expect(receivedAt(mesh, port)).toMatchObject([{ text: 'hello', signer }]);
  }
});

describe('a known address with another key', () => {
  test('is refused by all, with both fingerprints and the remedy; other peers are not affected', () => {
    const mesh = meshOfFour();
    mesh.peerAt(8083).kill('ended');
    mesh.simulator.run({ forMs: 10_000 });
    const attacker = mesh.startInMesh(8083, [8080], 'another key');
    mesh.simulator.run({ forMs: 120_000 });
    const [known, fingerprint] = ['key of 8083', 'another key'].map(
      (key) => testSigner(key).fingerprint,
    );
    for (const port of [8080, 8081, 8082]) {
      const forget = `forget ${idAt(8083)}`;
      const mend = `if its key was replaced, type /${forget} or run hearsay ${forget}`;
      expect(recordsOf(mesh.peerAt(port), 'key-refused')).toMatchObject([
        { known, fingerprint, mend },
      ]);
    }
    expect(mesh.isComplete([8080, 8081, 8082])).toBe(true);
    expect(mesh.neighborsOf(8083)).toEqual([]);
    expect(recordsOf(attacker, 'neighbor-refused')).toContainEqual({
      event: 'neighbor-refused',
      neighbor: idAt(8080),
      reason: 'another key is known there: use its --key, or another port',
      remedy: expect.stringContaining(`hearsay forget ${idAt(8083)}`),
      by: idAt(8080),
    });
  });

  test('is accepted once its old key is forgotten', { tags: 'slow' }, () => {
    const mesh = meshOfFour();
    mesh.peerAt(8083).kill('ended');
    mesh.simulator.run({ forMs: 10_000 });
    mesh.startInMesh(8083, [8080], 'a new key');
    mesh.simulator.run({ forMs: 10_000 });
    for (const port of [8080, 8081, 8082]) mesh.peerAt(port).type(`/forget ${idAt(8083)}`);
    mesh.simulator.run({ forMs: 60_000 });
    expect(mesh.isComplete(ports)).toBe(true);
  });
});

test('a known key at a new address is the same peer, and its old address is no longer tried', {
  tags: 'slow',
}, () => {
  const mesh = meshOfFour();
  mesh.peerAt(8083).kill('ended');
  mesh.simulator.run({ forMs: 1_500 });
  mesh.startInMesh(9000, [8080], 'key of 8083');
  mesh.simulator.run({ forMs: 10_000 });
  expect(mesh.isComplete([8080, 8081, 8082, 9000])).toBe(true);
  for (const port of [8080, 8081, 8082]) {
    expect(recordsOf(mesh.peerAt(port), 'moved')).toMatchObject([
      { peer: idAt(9000), before: idAt(8083) },
    ]);
  }
  // A neighbor that had not noticed the move may name the old address, which is then tried a little
  // longer.
  mesh.simulator.run({ forMs: 2 * MESH_LIMITS.namedPeerMs });
  const connections = mesh.simulator.listen(addressAt(8083));
  mesh.simulator.run({ forMs: 600_000 });
  expect(connections.accepted).toHaveLength(0);
});

test('two peers with the same key: the second is refused while the first is there', () => {
  const mesh = meshOfFour();
  mesh.startInMesh(9000, [8080], 'key of 8083');
  mesh.simulator.run({ forMs: 60_000 });
  expect(mesh.isComplete(ports)).toBe(true);
  expect(mesh.neighborsOf(9000)).toEqual([]);
  const reason = `${idAt(8083)} has the same key`;
  expect(recordsOf(mesh.peerAt(8080), 'key-refused')).toMatchObject([{ reason }]);
  expect(recordsOf(mesh.peerAt(9000), 'neighbor-refused')[0]).toMatchObject({ reason });
});

test('an unproven address is not passed on to other peers', () => {
  const mesh = meshOfFour();
  const fingerprint = testSigner('liar').fingerprint;
  new ScriptedDialer(mesh.simulator, mesh.peerAt(8080), idAt(7_001), fingerprint);
  mesh.simulator.run({ forMs: 10_000 });
  expect(mesh.neighborsOf(8080)).toContain(idAt(7_001));
  mesh.startInMesh(9000, [8080]);
  mesh.simulator.run({ forMs: 10_000 });
  expect(mesh.neighborsOf(9000)).toEqual(ports.map(idAt));
});

describe('a relay', () => {
  /** A neighbor with its own key, which receives a message of 8081. */
  function withRelay() {
    const mesh = meshOfFour();
    const fingerprint = testSigner('relay').fingerprint;
    const relay = new ScriptedDialer(mesh.simulator, mesh.peerAt(8080), idAt(7_001), fingerprint);
    mesh.simulator.run({ forMs: 1_000 });
    mesh.peerAt(8081).type('pay 10');
    mesh.simulator.run({ forMs: 500 });
    const [message = ''] = relay.gossip;
    expect(message).toContain('pay 10');
    return { mesh, relay, message };
  }

  test('cannot alter a message, and is banned for trying', () => {
    const { mesh, relay, message } = withRelay();
    relay.sendLine(message.replace('pay 10', 'pay 99'));
    mesh.simulator.run({ forMs: 500 });
    for (const port of ports) {
      expect(receivedAt(mesh, port).every(({ text }) => text === 'pay 10')).toBe(true);
    }
    expect(recordsOf(mesh.peerAt(8080), 'gossip-refused')).toMatchObject([
      { reason: 'signature missing or wrong' },
    ]);
    expect(recordsOf(mesh.peerAt(8080), 'shut-out')).toMatchObject([{ reason: 'forged messages' }]);
    expect(mesh.neighborsOf(8080)).not.toContain(idAt(7_001));
  });

  test("cannot send a message in another's name with its own key, or with none", () => {
    const { mesh, relay } = withRelay();
    const text = `${(mesh.simulator.wallMs / 1_000).toFixed(3)}:${idAt(8082)}:GOSSIP7:it was me`;
    relay.sendLine(text + testSigner('relay').sign(text));
    relay.sendLine(text);
    mesh.simulator.run({ forMs: 500 });
    expect(recordsOf(mesh.peerAt(8080), 'gossip-refused').map(({ reason }) => reason)).toEqual([
      'signed by another peer',
      'signature missing or wrong',
    ]);
  });

  test('cannot replay a message later, not even to a restarted peer', { tags: 'slow' }, () => {
    const { mesh, message } = withRelay();
    mesh.peerAt(8083).kill('ended');
    mesh.simulator.run({ forMs: 1_000 });
    mesh.startInMesh(8083);
    mesh.simulator.run({ forMs: 10_000 });
    const relay = new ScriptedDialer(
      mesh.simulator,
      mesh.peerAt(8083),
      idAt(7_002),
      testSigner('2').fingerprint,
    );
    mesh.simulator.run({ forMs: 500 });
    relay.sendLine(message);
    mesh.simulator.run({ forMs: 500 });
    expect(receivedAt(mesh, 8083)).toEqual([]);
    mesh.simulator.run({ forMs: LIMITS.messageWindowMs + LIMITS.clockSkewMs });
    relay.sendLine(message);
    mesh.simulator.run({ forMs: 500 });
    expect(receivedAt(mesh, 8083)).toEqual([]);
    expect(recordsOf(mesh.peerAt(8083), 'gossip-refused')).toMatchObject([
      { reason: expect.stringMatching(/^too old/) },
    ]);
  });
});
