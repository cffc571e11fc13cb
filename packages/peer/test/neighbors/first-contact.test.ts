/** A peer joins other people's programs, however they read and whatever they make of the tag. */
import { LIMITS } from '@hearsay/common/limits';
import type { RawClient } from '@hearsay/simulator/network/raw-client';
import { recordsOf, TestCluster } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { PEER_LIMITS } from '../../src/limits.js';
import {
  acceptingClassicPeer,
  acceptingPeer,
  hearsaySeed,
  neighborsOf,
  peerWithCandidates,
  requestsAt,
  type Script,
  ScriptedDialer,
  ScriptedListener,
} from '../helpers/scripted-nodes.js';

const selfId = '127.0.0.1:6001';
const id = '127.0.0.1:7001';

const hangUp: Script = (_, client) => void client.end();

/** Reads only whole lines. After a line that it does not know, it is deaf on that connection. */
function lineReader(script: Script, reject?: Script): Script {
  const deaf = new Set<RawClient>();
  return (text, client) => {
    if (!client.received.endsWith('\n') || deaf.has(client)) return undefined;
    if (reject === undefined || !/Hearsay|Extensions/.test(text)) return script(text, client);
    deaf.add(client);
    return reject(text, client);
  };
}

function peerAtSeed(script: Script) {
  const cluster = new TestCluster({ seeds: 1 });
  const seed = new ScriptedListener(cluster.simulator, '127.0.0.1:5001', script);
  return { cluster, simulator: cluster.simulator, seed, peer: cluster.startPeer() };
}

describe.each<[string, Script | undefined, number, number]>([
  ['accepts the tag', undefined, 0, 0],
  ['is silent after the tag', () => undefined, PEER_LIMITS.silentSeedMs, PEER_LIMITS.silentPeerMs],
  ['answers with an error', () => 'ERROR\n', PEER_LIMITS.reactionMs, PEER_LIMITS.reactionMs],
  ['refuses the request', () => 'New Connect Refused:bad request\n', 300, 300],
  ['hangs up', hangUp, 500, 500],
])('a program that reads lines and %s', (_, reject, seedMs, peerMs) => {
  const readingPeer = () => lineReader(acceptingPeer(id), reject);

  test('A3, A8, A11: is joined soon, and then gets gossip, requests and reports', () => {
    const { cluster, simulator, seed, peer } = peerAtSeed(lineReader(hearsaySeed(id), reject));
    const other = new ScriptedListener(simulator, id, readingPeer());
    cluster.runUntil(() => recordsOf(peer, 'neighbor').length > 0, seedMs + 50);
    other.clients.at(-1)?.send(`${simulator.wallMs / 1_000}:${id}:1\n`);
    simulator.run({ forMs: 60_000 });
    expect(other.texts().filter((text) => text.includes('GOSSIP'))).toHaveLength(10);
    expect(recordsOf(peer, 'gossip-received')).toHaveLength(1);
    expect([...recordsOf(peer, 'strike'), ...recordsOf(peer, 'seed-lost')]).toEqual([]);
    other.kill();
    simulator.run({ forMs: 6_000 });
    expect(seed.clients.at(-1)?.received).toMatch(/\nDead Node:127.0.0.1:7001:.*\n/);
    seed.clients.at(-1)?.end();
    cluster.runUntil(() => recordsOf(peer, 'seed-lost').length > 0, 100);
  });

  test('A5: becomes a neighbor soon if a Hearsay seed lists it', () => {
    const { cluster, simulator, peer } = peerWithCandidates([id], readingPeer);
    cluster.runUntil(() => recordsOf(peer, 'neighbor').length > 0, peerMs + 50);
    simulator.run({ forMs: 10_000 });
    expect(recordsOf(peer, 'strike')).toEqual([]);
  });
});

describe('a seed that reads lines', () => {
  test('A3: gets the plain address once if it has listed the tag', () => {
    const list = [`${id}:Hearsay/1`];
    const { simulator, peer } = peerAtSeed((text) => {
      list.push(text);
      return `${list}\n`;
    });
    simulator.run({ forMs: 30_000 });
    expect(list.slice(2)).toEqual([selfId]);
    expect(recordsOf(peer, 'union')).toMatchObject([{ peers: [id] }]);
  });

  test.each(['\n', '[]\n'])('A4: may answer the first peer with %j', (list) => {
    const { cluster, peer } = peerAtSeed(() => list);
    cluster.runUntil(() => recordsOf(peer, 'majority-reached').length > 0, 50);
  });

  test.each<[string, Script]>([
    ['lists the peer twice', (text) => (text === selfId ? `${text},${text}\n` : `${selfId}\n`)],
    ['does not answer', (text) => (text === selfId ? undefined : `${selfId}\n`)],
  ])('is not asked for further lists if it then %s', (_, script) => {
    const { simulator, seed } = peerAtSeed(script);
    simulator.run({ forMs: 60_000 });
    expect(seed.texts().filter((text) => text === selfId)).toHaveLength(1);
  });
});

test('A3: a classic seed that takes two seconds gets one registration and nothing else', () => {
  const { simulator, seed, peer } = peerAtSeed(() => undefined);
  simulator.run({ forMs: 2_010 });
  seed.clients[0]?.send(selfId);
  simulator.run({ forMs: 30_000 });
  expect(seed.received).toHaveLength(1);
  expect(recordsOf(peer, 'registered')).toMatchObject([{ kind: 'classic' }]);
});

test('A10: a program that reads one untagged line from each connection stays a neighbor', () => {
  const oneLine = lineReader((text, client) => {
    const answer = acceptingPeer(id)(text, client);
    if (answer !== undefined) client.send(answer);
    return hangUp(text, client);
  }, hangUp);
  const { simulator, others, peer } = peerWithCandidates([id], () => oneLine);
  simulator.run({ forMs: 30_000 });
  expect(others.flatMap(requestsAt).filter((text) => text.endsWith(selfId))).toHaveLength(1);
  expect(others[0]?.received.filter(({ text }) => /GOSSIP\d+\n/.test(text))).toHaveLength(10);
  expect(recordsOf(peer, 'strike')).toEqual([]);
});

describe('a classic peer that asks first and listens later gets no request in return', () => {
  test.each([
    ['it counts as dead by then', id, '', 50],
    ['it writes lines', id, '\n', 13_000],
    ['it listens at another IP than it connects from', '127.0.0.2:7001', '', 13_000],
  ])('A5: if %s', (_, address, lineEnd, livenessIntervalMs) => {
    const cluster = new TestCluster({ seeds: 1, peer: { livenessIntervalMs } });
    const { simulator } = cluster;
    new ScriptedListener(simulator, '127.0.0.1:5001', hearsaySeed(address));
    const peer = cluster.startPeer();
    simulator.run({ forMs: 100 });
    const client = simulator.connect(peer.address, { onData: (own) => own.end() });
    client.send(`New Connect Request From:${address}${lineEnd}`);
    simulator.run({ forMs: LIMITS.validTextSilenceMs + 300 });
    const classic = new ScriptedListener(simulator, address, acceptingClassicPeer(address));
    simulator.run({ forMs: 30_000 });
    expect(requestsAt(classic)).toEqual([]);
    expect(neighborsOf(peer)).toEqual([address]);
  });

  test('A5: if this peer was full when it asked', () => {
    const cluster = new TestCluster({ seeds: 1, peer: { neighborsMin: 1, neighborsMax: 1 } });
    const { simulator } = cluster.startSeeds();
    const peer = cluster.startPeer();
    simulator.run({ forMs: 100 });
    const first = new ScriptedDialer(simulator, peer, '127.0.0.1:7002');
    simulator.connect(cluster.addressOf(5_001)).send(id);
    simulator.connect(peer.address).send(`New Connect Request From:${id}`);
    simulator.run({ forMs: 450 });
    const classic = new ScriptedListener(simulator, id, acceptingClassicPeer(id));
    first.sendLine('New Connect Refused:leaving');
    cluster.runUntil(() => neighborsOf(peer).includes(id));
    expect(requestsAt(classic)).toEqual([]);
  });
});
