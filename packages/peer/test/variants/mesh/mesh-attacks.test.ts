/**
 * Attacks on a mesh and on the names of others, by members and unknown peers with their own keys.
 */

import type { RawClient } from '@hearsay/simulator/network/raw-client';
import {
  addressAt,
  idAt,
  recordsOf,
  TestCluster,
  testSigner,
} from '@hearsay/simulator/testing/test-cluster';
import { expect, test } from 'vitest';
import { acceptingPeer, ScriptedDialer } from '../../helpers/scripted-nodes.js';

const ports = [8080, 8081, 8082, 8083];
const keyOf = (name: string) => testSigner(name).fingerprint;

/** Four members that know each other. */
function meshOfFour(options = {}) {
  const mesh = new TestCluster({ transport: 'tls', latencyMs: [1, 10], ...options });
  for (const port of ports) mesh.startInMesh(port, port === 8080 ? [] : [8080]);
  mesh.simulator.run({ forMs: 5_000 });
  expect(mesh.isComplete(ports)).toBe(true);
  return mesh;
}

test('silent attackers at each node do not stop the network from healing after a partition', {
  tags: 'slow',
}, () => {
  const mesh = meshOfFour();
  for (const port of ports) {
    for (const n of [1, 2, 3]) {
      new ScriptedDialer(mesh.simulator, mesh.peerAt(port), idAt(7_000 + n), keyOf(`guest ${n}`));
    }
  }
  mesh.simulator.run({ forMs: 2_000 });
  const [here, there] = [ports.slice(0, 2), ports.slice(2)].map((some) =>
    some.map((port) => mesh.peerAt(port)),
  ) as [ReturnType<typeof mesh.peerAt>[], ReturnType<typeof mesh.peerAt>[]];
  const cut = mesh.simulator.cut(here, there);
  mesh.simulator.run({ forMs: 30_000 });
  mesh.simulator.heal(cut);
  mesh.simulator.run({ forMs: 60_000 });
  for (const port of ports) {
    const others = ports.filter((other) => other !== port).map(idAt);
    expect(mesh.neighborsOf(port)).toEqual(expect.arrayContaining(others));
  }
});

test('one key gets one place, whatever names it gives', { tags: 'slow' }, () => {
  const mesh = meshOfFour();
  for (let n = 0; n < 600; n += 1) {
    new ScriptedDialer(
      mesh.simulator,
      mesh.peerAt(8080),
      `10.9.${n >> 8}.${n & 255}:80`,
      keyOf('one key'),
    );
  }
  mesh.simulator.run({ forMs: 5_000 });
  expect(mesh.neighborsOf(8080)).toHaveLength(4);
});

test('many keys without a reachable address take at most half of the places', {
  tags: 'slow',
}, () => {
  const mesh = meshOfFour({ peer: { neighborsMax: 20 } });
  for (let n = 0; n < 40; n += 1) {
    new ScriptedDialer(mesh.simulator, mesh.peerAt(8080), `10.9.0.${n}:80`, keyOf(`key ${n}`));
  }
  mesh.simulator.run({ forMs: 5_000 });
  expect(mesh.neighborsOf(8080)).toHaveLength(3 + 10);
  mesh.startInMesh(9000, [8080]);
  mesh.simulator.run({ forMs: 10_000 });
  expect(mesh.neighborsOf(9000)).toEqual(ports.map(idAt));
});

test('a port that only leads to a member does not free its address for others', () => {
  const mesh = meshOfFour();
  const cut = mesh.simulator.cut(
    [mesh.peerAt(8083)],
    [8080, 8081, 8082].map((port) => mesh.peerAt(port)),
  );
  mesh.simulator.run({ forMs: 10_000 });
  const honest = acceptingPeer(idAt(8083));
  mesh.simulator.listen(addressAt(9999), {
    fingerprint: keyOf('key of 8083'),
    onData: (client, text) => {
      const reply = honest(text.trimEnd(), client);
      if (reply !== undefined) client.send(reply);
    },
  });
  new ScriptedDialer(mesh.simulator, mesh.peerAt(8080), idAt(9999), keyOf('liar'));
  mesh.simulator.run({ forMs: 10_000 });
  mesh.peerAt(8083).kill('ended');
  mesh.simulator.heal(cut);
  mesh.startInMesh(8083, [8080], 'another key');
  mesh.simulator.run({ forMs: 30_000 });
  expect(recordsOf(mesh.peerAt(8080), 'moved')).toEqual([]);
  expect(mesh.neighborsOf(8080)).not.toContain(idAt(8083));
});

test('a neighbor that forwards a forged message in the name of a new peer does not keep that peer out', () => {
  const mesh = meshOfFour();
  const attacker = new ScriptedDialer(mesh.simulator, mesh.peerAt(8080), idAt(9000), keyOf('liar'));
  mesh.simulator.run({ forMs: 100 });
  attacker.sendLine(`${(mesh.simulator.wallMs / 1_000).toFixed(3)}:${idAt(9000)}:GOSSIP1:x`);
  mesh.simulator.run({ forMs: 100 });
  expect(recordsOf(mesh.peerAt(8080), 'shut-out')).toHaveLength(1);
  mesh.startInMesh(9000, [8080]);
  mesh.simulator.run({ forMs: 10_000 });
  expect(mesh.isComplete([...ports, 9000])).toBe(true);
});

test('a banned peer is banned under any name', () => {
  const mesh = meshOfFour();
  const forger = new ScriptedDialer(
    mesh.simulator,
    mesh.peerAt(8080),
    idAt(7_001),
    keyOf('forger'),
  );
  mesh.simulator.run({ forMs: 100 });
  forger.sendLine(`${(mesh.simulator.wallMs / 1_000).toFixed(3)}:${idAt(8082)}:GOSSIP7:it was me`);
  mesh.simulator.run({ forMs: 100 });
  new ScriptedDialer(mesh.simulator, mesh.peerAt(8080), idAt(7_002), keyOf('forger'));
  mesh.simulator.run({ forMs: 5_000 });
  expect(mesh.neighborsOf(8080)).toEqual([8081, 8082, 8083].map(idAt));
});

test('a signed message without a port is dropped, because its key cannot be looked up', () => {
  const mesh = meshOfFour();
  const relay = new ScriptedDialer(mesh.simulator, mesh.peerAt(8080), idAt(7_001), keyOf('relay'));
  mesh.simulator.run({ forMs: 100 });
  for (const signer of ['one', 'another']) {
    const text = `${(mesh.simulator.wallMs / 1_000).toFixed(3)}:127.0.0.1:GOSSIP7:${signer}`;
    relay.sendLine(text + testSigner(signer).sign(text));
  }
  mesh.simulator.run({ forMs: 1_000 });
  expect(recordsOf(mesh.peerAt(8080), 'dropped')).toHaveLength(2);
  expect(recordsOf(mesh.peerAt(8080), 'gossip-received')).toEqual([]);
});

test('a flood of invalid messages does not hide that a peer has another key', {
  tags: 'slow',
}, () => {
  const mesh = meshOfFour();
  mesh.peerAt(8083).kill('ended');
  mesh.simulator.run({ forMs: 5_000 });
  const flood = mesh.simulator.connect(addressAt(8080), { fingerprint: keyOf('flood') });
  mesh.startInMesh(8083, [8080], 'another key');
  for (let n = 0; n < 300; n += 1) {
    for (let line = 0; line < 30; line += 1) flood.send('rubbish\n');
    mesh.simulator.run({ forMs: 100 });
  }
  expect(recordsOf(mesh.peerAt(8080), 'key-refused')).toHaveLength(1);
});

test('the first member, restarted without its key, learns from all others why they refuse it', () => {
  const mesh = meshOfFour();
  mesh.peerAt(8080).kill('ended');
  mesh.simulator.run({ forMs: 5_000 });
  const restarted = mesh.startInMesh(8080, [], 'a fresh key');
  mesh.simulator.run({ forMs: 60_000 });
  const reason = 'another key is known there: use its --key, or another port';
  expect(recordsOf(restarted, 'neighbor-refused')[0]).toMatchObject({ reason });
});

test('a member that is restarted without its key names its contact, also when that one dials', () => {
  const mesh = meshOfFour();
  mesh.peerAt(8083).kill('ended');
  const restarted = mesh.startInMesh(8083, [8080], 'a fresh key');
  mesh.simulator.run({ forMs: 60_000 });
  const dialed = recordsOf(restarted, 'neighbor-refused').filter(({ from }) => from !== undefined);
  const named = dialed.filter(({ neighbor, from }) => neighbor !== from);
  expect(new Set(named.flatMap(({ neighbor, by }) => [neighbor, by]))).toEqual(
    new Set([idAt(8080)]),
  );
});

test('a restarted peer accepts no old message, even after more messages than it remembers', () => {
  const mesh = meshOfFour({ limits: { rememberedMessagesMax: 10 } });
  const relay = new ScriptedDialer(mesh.simulator, mesh.peerAt(8080), idAt(7_001), keyOf('relay'));
  mesh.simulator.run({ forMs: 1_000 });
  mesh.peerAt(8081).type('pay 10');
  mesh.simulator.run({ forMs: 500 });
  const [message = ''] = relay.gossip;
  for (let n = 0; n < 30; n += 1) mesh.peerAt(8082).type(`other ${n}`);
  mesh.simulator.run({ forMs: 1_000 });
  mesh.peerAt(8083).kill('ended');
  mesh.simulator.run({ forMs: 1_000 });
  mesh.startInMesh(8083);
  mesh.simulator.run({ forMs: 10_000 });
  const again = new ScriptedDialer(mesh.simulator, mesh.peerAt(8083), idAt(7_002), keyOf('2'));
  mesh.simulator.run({ forMs: 500 });
  again.sendLine(message);
  mesh.peerAt(8081).type('new');
  mesh.simulator.run({ forMs: 500 });
  expect(recordsOf(mesh.peerAt(8083), 'gossip-received').map(({ text }) => text)).toEqual(['new']);
});

test('in the name of an unknown peer an attacker can send messages only until that peer sends one itself', () => {
  const mesh = meshOfFour();
  const author = idAt(8500);
  mesh.simulator.listen(addressAt(8500), { fingerprint: keyOf('author') });
  const relay = new ScriptedDialer(mesh.simulator, mesh.peerAt(8080), idAt(7_001), keyOf('relay'));
  mesh.simulator.run({ forMs: 100 });
  const send = (signer: string, text: string) => {
    const message = `${(mesh.simulator.wallMs / 1_000).toFixed(3)}:${author}:GOSSIP1:${text}`;
    relay.sendLine(message + testSigner(signer).sign(message));
    mesh.simulator.run({ forMs: 1_000 });
  };
  send('liar', 'false, and first');
  send('author', 'true, and put to the test');
  send('liar', 'false');
  send('author', 'true');
  const received = recordsOf(mesh.peerAt(8080), 'gossip-received').map(({ text }) => text);
  expect(received).toEqual(['false, and first', 'true']);
  expect(recordsOf(mesh.peerAt(8080), 'gossip-refused').map(({ reason }) => reason)).toEqual([
    'signed by another peer',
    'signed by another peer',
  ]);
});

test('a peer that cannot be reached from outside is heard, also after a restart with another key', () => {
  const mesh = meshOfFour();
  const id = idAt(7_500);
  for (const key of ['old', 'new']) {
    const dialer = new ScriptedDialer(mesh.simulator, mesh.peerAt(8080), id, keyOf(key));
    mesh.simulator.run({ forMs: 1_000 });
    const text = `${(mesh.simulator.wallMs / 1_000).toFixed(3)}:${id}:GOSSIP1:${key}`;
    dialer.sendLine(text + testSigner(key).sign(text));
    mesh.simulator.run({ forMs: 1_000 });
    dialer.client.reset();
    mesh.simulator.run({ forMs: 20_000 });
  }
  const received = recordsOf(mesh.peerAt(8080), 'gossip-received').map(({ text }) => text);
  expect(received).toEqual(['old', 'new']);
});

test('an attacker cannot close the connection to a peer that knows us by another address', () => {
  const mesh = new TestCluster({ transport: 'tls', latencyMs: [1, 10] });
  mesh.startInMesh(8080);
  // A port that forwards to the first member, and so looks like its second address.
  const ways = new Map<RawClient, RawClient>();
  mesh.simulator.listen(addressAt(9999), {
    fingerprint: keyOf('key of 8080'),
    onData: (client, text) => {
      const way =
        ways.get(client) ??
        mesh.simulator.connect(addressAt(8080), {
          fingerprint: keyOf('key of 8081'),
          onData: (_, back) => void client.send(back),
        });
      ways.set(client, way);
      way.send(text);
    },
  });
  mesh.startInMesh(8081, [9999]);
  mesh.simulator.run({ forMs: 20_000 });
  expect(mesh.neighborsOf(8080)).toEqual([idAt(8081)]);
  new ScriptedDialer(mesh.simulator, mesh.peerAt(8080), idAt(8081), keyOf('unlisted'));
  mesh.simulator.run({ forMs: 5_000 });
  expect(recordsOf(mesh.peerAt(8080), 'neighbor-lost')).toEqual([]);
});

test('new peers find each other, however many peers were known before', { tags: 'slow' }, () => {
  const mesh = meshOfFour({ limits: { rememberedPeersMax: 10, peersPerListMax: 10 } });
  for (let n = 0; n < 12; n += 1) {
    const [port, fingerprint] = [9_500 + n, keyOf(`key ${n}`)];
    const answer = acceptingPeer(idAt(port));
    const server = mesh.simulator.listen(addressAt(port), {
      fingerprint,
      onData: (client, text) => {
        const reply = answer(text.trimEnd(), client);
        if (reply !== undefined) client.send(reply);
      },
    });
    const dialers = ports.map(
      (member) => new ScriptedDialer(mesh.simulator, mesh.peerAt(member), idAt(port), fingerprint),
    );
    mesh.simulator.run({ forMs: 5_000 });
    server.close();
    for (const client of [...dialers.map((dialer) => dialer.client), ...server.accepted]) {
      if (client.open) client.reset();
    }
  }
  mesh.startInMesh(9000, [8080]);
  mesh.startInMesh(9001, [8081]);
  mesh.simulator.run({ forMs: 120_000 });
  expect(mesh.isComplete([...ports, 9000, 9001])).toBe(true);
});

test('a peer that asks for a list over a connection of its own gets only confirmed addresses', () => {
  const mesh = meshOfFour();
  new ScriptedDialer(mesh.simulator, mesh.peerAt(8080), idAt(7001), keyOf('guest'));
  mesh.simulator.run({ forMs: 500 });
  expect(recordsOf(mesh.peerAt(8080), 'neighbor').at(-1)?.neighbor).toBe(idAt(7001));
  let list = '';
  const onData = (_: RawClient, text: string) => (list += text);
  const asker = mesh.simulator.connect(addressAt(8080), { fingerprint: keyOf('asker'), onData });
  asker.send(`${idAt(7002)}:Hearsay/1`);
  mesh.simulator.run({ forMs: 500 });
  const [marker, addresses = ''] = list.split('\n');
  expect(marker).toBe('Extensions:no-seed');
  expect(addresses.split(',').sort()).toEqual([7002, 8081, 8082, 8083].map(idAt));
});
