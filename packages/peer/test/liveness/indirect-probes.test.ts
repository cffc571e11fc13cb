/** Indirect probes over TCP (A16): a peer asks other neighbors before it reports one. */

import { Random } from '@hearsay/common/random';
import { Peer } from '@hearsay/peer/peer';
import type { PeerSettings } from '@hearsay/peer/settings/options';
import type { RawClient } from '@hearsay/simulator/network/raw-client';
import type { SimulatedProcess } from '@hearsay/simulator/network/simulated-process';
import { Simulator } from '@hearsay/simulator/simulator';
import {
  idAt,
  recordsOf,
  TestCluster,
  testSigner,
  toAddress,
} from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { PEER_LIMITS } from '../../src/limits.js';
import {
  acceptingClassicPeer,
  acceptingPeer,
  hearsaySeed,
  peerWithDialers,
  ScriptedDialer,
  ScriptedListener,
} from '../helpers/scripted-nodes.js';

const on = { indirectProbes: 'on', forwardsOnly: true } as const;
const lastStrike = 3 + PEER_LIMITS.suspicionIntervals;
const alive = (id: string) => `Liveness Testimony:${id}`;
const silent = (id: string) => `Liveness Silence:${id}`;

/** The strikes that a peer had counted when it reported; undefined if it has not reported. */
function strikesAtReport(peer: SimulatedProcess): number | undefined {
  if (recordsOf(peer, 'dead-reported').length === 0) return undefined;
  return recordsOf(peer, 'strike').at(-1)?.strikes;
}

/** A peer with scripted witnesses and a suspect that has just got its third strike. */
function suspicion(witnessCount: number, settings: Partial<PeerSettings> = on) {
  const { cluster, dialers, ...rest } = peerWithDialers(witnessCount + 1, { peer: settings }, true);
  const [suspect, ...witnesses] = dialers;
  for (const dialer of dialers) dialer.sendLine('Extensions:suspicion');
  suspect.isAlive = false;
  cluster.runUntil(() => recordsOf(rest.peer, 'strike').length === 3);
  rest.simulator.run({ forMs: 100 });
  const say = (witness: ScriptedDialer | undefined, text: string) => {
    witness?.sendLine(text);
    rest.simulator.run({ forMs: 100 });
  };
  return { ...rest, cluster, suspect, witnesses, say };
}

describe('a peer that suspects a neighbor', () => {
  test.each([
    ['2 of 3 say silent', [silent, alive, silent], 3],
    ['the only one says silent', [silent], 3],
    ['both say silent', [silent, silent], 3],
    ['there are none', [], 3],
    ['1 of 2 says silent', [silent, alive], lastStrike],
    ['1 of 3 says silent', [alive, silent, alive], lastStrike],
    ['none answers', [undefined, undefined, undefined], lastStrike],
  ])('A16: reports early only if most witnesses say silent: %s', (_, answers, strikes) => {
    const { peer, simulator, suspect, witnesses } = suspicion(answers.length);
    for (let round = 0; round < 10; round += 1) {
      witnesses.forEach((witness, n) => {
        const answer = answers[n]?.(suspect.id);
        if (answer !== undefined) witness.sendLine(answer);
      });
      simulator.run({ forMs: 1_000 });
    }
    expect(strikesAtReport(peer)).toBe(strikes);
    expect(recordsOf(peer, 'dead-reported')).toMatchObject([{ peer: suspect.id }]);
  });

  test('A16: witnesses that always say alive only delay the report, by suspicionIntervals', () => {
    const { peer, simulator, suspect, witnesses } = suspicion(3);
    for (let round = 0; round < PEER_LIMITS.suspicionIntervals; round += 1) {
      expect(strikesAtReport(peer)).toBeUndefined();
      for (const witness of witnesses) witness.sendLine(alive(suspect.id));
      simulator.run({ forMs: 1_000 });
    }
    expect(recordsOf(peer, 'witness-answered')).toHaveLength(3 * PEER_LIMITS.suspicionIntervals);
    expect(strikesAtReport(peer)).toBe(lastStrike);
  });

  test('A16: witnesses that always say silent cause no report of a neighbor that answers', () => {
    const { peer, simulator, dialers } = peerWithDialers(4, { peer: on }, true);
    const [victim, ...liars] = dialers;
    for (const liar of liars) liar.sendLine('Extensions:suspicion');
    for (let round = 0; round < 40; round += 1) {
      for (const liar of liars) liar.sendLine(silent(victim.id));
      simulator.run({ forMs: 250 });
    }
    expect(recordsOf(peer, 'neighbor-lost')).toEqual([]);
    expect(recordsOf(peer, 'witness-answered')).toEqual([]);
  });

  test('A16: asks three witnesses, and counts and logs only their first answers', () => {
    const { peer, suspect, witnesses, say } = suspicion(6);
    const inquiry = `Liveness Inquiry:${suspect.id}`;
    const asked = witnesses.filter((one) => one.texts().includes(inquiry));
    const [record] = recordsOf(peer, 'suspected');
    expect(asked).toHaveLength(3);
    expect(record?.witnesses.toSorted()).toEqual(asked.map(({ id }) => id));
    expect(suspect.texts('Liveness Inquiry')).toEqual([]);
    for (const other of witnesses) if (!asked.includes(other)) other.sendLine(silent(suspect.id));
    for (const witness of [asked[0], asked[0]]) say(witness, silent(suspect.id));
    for (const answer of [alive, silent]) say(asked[1], answer(suspect.id));
    expect(strikesAtReport(peer)).toBeUndefined();
    say(asked[2], silent(suspect.id));
    expect(strikesAtReport(peer)).toBe(3);
    expect(recordsOf(peer, 'witness-answered')).toMatchObject(
      ['silent', 'alive', 'silent'].map((answer, n) => {
        return { neighbor: suspect.id, answer, from: asked[n]?.id };
      }),
    );
  });

  test('A16: ignores answers that arrive after the suspect has answered', () => {
    const { peer, simulator, suspect, witnesses, say } = suspicion(3);
    suspect.isAlive = true;
    say(suspect, `Liveness Reply:1.0:${idAt(6001)}:${suspect.id}`);
    for (const witness of witnesses) say(witness, silent(suspect.id));
    simulator.run({ forMs: 10_000 });
    expect(recordsOf(peer, 'neighbor-lost')).toEqual([]);
  });

  test('A16: ignores answers that arrive after the suspect has connected again', () => {
    const { peer, simulator, suspect, witnesses, say } = suspicion(3);
    say(suspect, `Liveness Reply:1.0:${idAt(6001)}:${suspect.id}`);
    simulator.runUntil(() => recordsOf(peer, 'suspected').length === 2, { withinMs: 5_000 });
    suspect.client.reset();
    simulator.run({ forMs: 50 });
    new ScriptedDialer(simulator, peer, suspect.id).isAlive = false;
    simulator.run({ forMs: 50 });
    for (const witness of witnesses) say(witness, silent(suspect.id));
    expect(recordsOf(peer, 'suspected')).toHaveLength(2);
    expect(recordsOf(peer, 'neighbor-lost')).toEqual([]);
  });

  test('A16: does not report a suspect that answers at its address while witnesses are asked', () => {
    const { peer, simulator, suspect } = suspicion(3);
    new ScriptedListener(simulator, suspect.id, acceptingPeer(suspect.id));
    simulator.run({ forMs: 5_000 });
    expect(recordsOf(peer, 'neighbor-lost')[0]?.reason).toContain('but the peer answers');
    expect(recordsOf(peer, 'dead-reported')).toEqual([]);
  });

  test('A16: does not wait for a witness that died together with the suspect', () => {
    const { cluster, simulator, peer, dialers } = peerWithDialers(2, { peer: on }, true);
    for (const dialer of dialers) dialer.sendLine('Extensions:suspicion');
    simulator.run({ forMs: 2_000 });
    for (const dialer of dialers) dialer.client.reset();
    cluster.runUntil(() => recordsOf(peer, 'dead-reported').length === 2);
    expect(recordsOf(peer, 'suspected')).toEqual([]);
  });

  test('A16: asks no witness that has strikes while it has others', () => {
    const { cluster, peer, dialers } = peerWithDialers(4, { peer: on }, true);
    for (const dialer of dialers) dialer.sendLine('Extensions:suspicion');
    for (const dialer of dialers.slice(1)) dialer.isAlive = false;
    cluster.runUntil(() => recordsOf(peer, 'suspected').length > 0);
    expect(recordsOf(peer, 'suspected')).toMatchObject([{ witnesses: [dialers[0].id] }]);
  });

  test('A16: asks no neighbor that has not offered the extension on its present connection', () => {
    const { cluster, simulator, peer, dialers } = peerWithDialers(3, { peer: on }, true);
    const [suspect, restarted, old] = dialers;
    restarted.sendLine('Extensions:suspicion');
    old.sendLine('Extensions:repair,witness');
    simulator.run({ forMs: 2_000 });
    restarted.client.reset();
    simulator.run({ forMs: 50 });
    new ScriptedDialer(simulator, peer, restarted.id);
    suspect.isAlive = false;
    cluster.runUntil(() => strikesAtReport(peer) !== undefined);
    expect(recordsOf(peer, 'neighbor-lost')).toMatchObject([{ neighbor: suspect.id }]);
    expect(recordsOf(peer, 'suspected')).toEqual([]);
  });
});

describe('a witness', () => {
  const id = '127.0.0.1:7100';

  test.each([
    ['a live peer', acceptingPeer(id), alive(id)],
    ['a live classic peer', acceptingClassicPeer(id), alive(id)],
    [
      'a live reader of lines',
      (_: string, client: RawClient) =>
        client.received.endsWith('\n')
          ? acceptingPeer(id)(client.received.trim(), client)
          : undefined,
      alive(id),
    ],
    ['a stopped peer', () => undefined, silent(id)],
    ['a closed port', undefined, silent(id)],
  ])(
    'A16: probes %s, first without a line end, and answers within an interval',
    (what, script, answer) => {
      const { simulator, dialers } = peerWithDialers(1, { peer: on });
      const suspect = script && new ScriptedListener(simulator, id, script);
      dialers[0].sendLine(`Extensions:suspicion\nLiveness Inquiry:${id}`);
      simulator.run({ forMs: 900 });
      expect(dialers[0].texts().filter((text) => text.endsWith(id))).toEqual([answer]);
      const [first, ...later] = suspect?.received.map(({ text }) => text) ?? [''];
      expect(first).not.toContain('\n');
      expect(later).toEqual(/lines|stopped/.test(what) ? ['\n'] : []);
    },
  );

  test('A16: says silent only to a neighbor that has offered the extension', () => {
    const { simulator, dialers } = peerWithDialers(1, { peer: on });
    dialers[0].sendLine(`Liveness Inquiry:${id}`);
    simulator.run({ forMs: 2_000 });
    expect(dialers[0].texts('Liveness Silence')).toEqual([]);
  });

  test('A16: says nothing if it cannot open a connection itself', () => {
    const simulator = new Simulator();
    const self = toAddress(idAt(6001));
    const peer = simulator.spawn(
      self,
      (runtime) => {
        runtime.dial = () => 1_000_000;
        return new Peer({ runtime, random: new Random(1), self, settings: on });
      },
      'peer',
    );
    const asker = new ScriptedDialer(simulator, peer, idAt(7001));
    simulator.run({ forMs: 100 });
    for (const reason of ['refused', 'no-resources'] as const) {
      asker.sendLine(`Extensions:suspicion\nLiveness Inquiry:${id}`);
      simulator.run({ forMs: 100 });
      peer.node.dialFailed(1_000_000, reason);
    }
    simulator.run({ forMs: 10_000 });
    expect(asker.texts('Liveness Silence')).toHaveLength(1);
  });

  test('A16: answers no more inquiries at once than indirectProbesMax', () => {
    const { simulator, dialers } = peerWithDialers(1, { peer: on });
    dialers[0].sendLine(`Extensions:suspicion${`\nLiveness Inquiry:${id}`.repeat(200)}`);
    simulator.run({ forMs: 2_000 });
    expect(dialers[0].texts('Liveness Silence')).toHaveLength(PEER_LIMITS.indirectProbesMax);
  });

  test.each([
    ['the key in the inquiry', 'suspect', alive(id)],
    ['another key', 'impostor', silent(id)],
  ])('A16: with TLS, tells whether %s answers at an address that is new to it', (_, key, said) => {
    const mesh = new TestCluster({ transport: 'tls', peer: on });
    const { simulator } = mesh;
    const witness = mesh.startInMesh(6001);
    simulator.listen(toAddress(id), {
      fingerprint: testSigner(key).fingerprint,
      onData: (client) => client.send(`Liveness Reply:1.0:${idAt(6001)}:${id}\n`),
    });
    const asker = new ScriptedDialer(simulator, witness, idAt(7001), testSigner('a').fingerprint);
    simulator.run({ forMs: 100 });
    const { fingerprint } = testSigner('suspect');
    asker.sendLine(`Extensions:suspicion\nLiveness Inquiry:${id}:${fingerprint}`);
    simulator.run({ forMs: 900 });
    expect(asker.texts().filter((text) => text.endsWith(id))).toEqual([said]);
  });
});

describe('among real peers', () => {
  function network(settings: Partial<PeerSettings>) {
    const cluster = new TestCluster({ peer: settings }).startSeeds();
    const suspect = cluster.startPeer();
    const others = cluster.startPeers(4);
    cluster.simulator.run({ forMs: 5_000 });
    const reports = () => [suspect, ...others].flatMap((one) => recordsOf(one, 'dead-reported'));
    return { cluster, simulator: cluster.simulator, suspect, others, reports };
  }

  test.each([
    ['on', 5_000, 0],
    ['off', 5_000, 2],
    ['on', 30_000, 2],
  ] as const)(
    'A16: probes %s, a path that breaks for %d ms gives %d reports',
    { tags: 'slow' },
    (mode, forMs, n) => {
      const { simulator, suspect, others, reports } = network({ indirectProbes: mode });
      simulator.cut([suspect], others.slice(0, 1));
      simulator.run({ forMs });
      simulator.heal();
      simulator.run({ forMs: 10_000 });
      expect(reports()).toHaveLength(n);
    },
  );

  test('A16: a peer that is cut off from all others for a moment reports none of them', () => {
    const { simulator, suspect, others } = network(on);
    simulator.cut([suspect], others);
    simulator.run({ forMs: 5_000 });
    expect(recordsOf(suspect, 'suspected').length).toBeGreaterThanOrEqual(4);
    expect(recordsOf(suspect, 'dead-reported')).toEqual([]);
  });

  test.each(['ended', 'silent'] as const)('A16: a dead peer (%s) costs no more strikes', (how) => {
    const { simulator, suspect, others } = network(on);
    suspect.kill(how);
    simulator.run({ forMs: 5_000 });
    expect(others.map(strikesAtReport)).toEqual([3, 3, 3, 3]);
    for (const other of others) expect(recordsOf(other, 'witness-answered')).toHaveLength(2);
  });

  test('A16: fast detection asks witnesses too, and still reports within half a second', () => {
    const { simulator, suspect, others, reports } = network({ ...on, detect: 'fast' });
    suspect.kill('ended');
    simulator.run({ forMs: 500 });
    expect(reports()).toHaveLength(4);
    for (const other of others) expect(recordsOf(other, 'witness-answered')).toHaveLength(2);
  });

  test('A16: a classic neighbor is suspected like any other', () => {
    const cluster = new TestCluster({ seeds: 1, peer: on });
    const [classicId, witnessId] = [idAt(7001), idAt(6001)];
    new ScriptedListener(cluster.simulator, idAt(5001), (text, client) => {
      const others = text.startsWith(witnessId) ? [] : [classicId, witnessId];
      return hearsaySeed(...others)(text, client);
    });
    const script = acceptingClassicPeer(classicId);
    const classic = new ScriptedListener(cluster.simulator, classicId, script);
    const peer = cluster.startPeers(2)[1] as SimulatedProcess;
    cluster.simulator.run({ forMs: 3_000 });
    classic.kill();
    cluster.runUntil(() => strikesAtReport(peer) !== undefined);
    expect(recordsOf(peer, 'witness-answered')).toMatchObject([
      { neighbor: classicId, answer: 'silent', from: witnessId },
    ]);
  });

  test('A16: with TLS, the inquiry names the key of the suspect', () => {
    const mesh = new TestCluster({ transport: 'tls', peer: on });
    const sent = new Set<string>();
    mesh.simulator.tapStreams((_, bytes) => sent.add(Buffer.from(bytes).toString()));
    for (const port of [6001, 6002, 6003]) mesh.startInMesh(port, port === 6001 ? [] : [6001]);
    mesh.simulator.run({ forMs: 5_000 });
    mesh.peerAt(6003).kill();
    mesh.simulator.run({ forMs: 5_000 });
    const { fingerprint } = testSigner('key of 6003');
    expect(sent).toContain(`Liveness Inquiry:${idAt(6003)}:${fingerprint}\n`);
    expect(mesh.neighborsOf(6001)).toEqual([idAt(6002)]);
  });
});

describe('turning indirect probes on and off', () => {
  test.each([
    ['auto', 'majority', ['Extensions:repair', 'Extensions:suspicion']],
    ['auto', 'other', ['Extensions:repair']],
    ['off', 'majority', ['Extensions:repair']],
    ['on', 'majority', ['Extensions:suspicion,repair']],
  ] as const)(
    'A16: with %s and a late seed that offers %s, neighbors get %j',
    (mode, name, offers) => {
      const { cluster, simulator, peer, dialers } = peerWithDialers(2, {
        peer: { indirectProbes: mode },
      });
      const [suspect, witness] = dialers;
      witness.sendLine('Extensions:suspicion');
      new ScriptedListener(simulator, idAt(5001), (text, client) => {
        const list = hearsaySeed()(text, client);
        return list && `Extensions:${name}\n${list}`;
      });
      cluster.runUntil(() => recordsOf(peer, 'registered').length > 0);
      suspect.isAlive = false;
      cluster.runUntil(() => strikesAtReport(peer) !== undefined);
      expect(witness.texts('Extensions')).toEqual(offers);
      const isOn = offers.join().includes('suspicion');
      expect(witness.texts('Liveness Inquiry')).toHaveLength(
        isOn ? PEER_LIMITS.suspicionIntervals : 0,
      );
      expect(recordsOf(peer, 'dropped')).toEqual([]);
    },
  );

  test('A16: a classic neighbor gets no offer', () => {
    const cluster = new TestCluster({ seeds: 1 });
    const { simulator } = cluster;
    const seed = new ScriptedListener(simulator, idAt(5001), hearsaySeed(idAt(7001)));
    const classic = new ScriptedListener(simulator, idAt(7001), acceptingClassicPeer(idAt(7001)));
    const peer = cluster.startPeer();
    cluster.runUntil(() => recordsOf(peer, 'neighbor').length > 0);
    seed.clients[0]?.send('Extensions:majority\n');
    simulator.run({ forMs: 2_000 });
    expect(classic.texts('Extensions')).toEqual([]);
  });

  test('A16: a peer that has them off probes nothing for others', () => {
    const { simulator, dialers } = peerWithDialers(1);
    const target = new ScriptedListener(simulator, idAt(7100), () => undefined);
    dialers[0].sendLine(`Extensions:suspicion\nLiveness Inquiry:${target.id}`);
    simulator.run({ forMs: 2_000 });
    expect(target.clients).toEqual([]);
  });

  test.each([
    ['on', 0],
    ['off', 1],
  ] as const)('A16: by datagram, with %s a broken path costs %d neighbors', (mode, lost) => {
    const graph = new TestCluster({ peer: { indirectProbes: mode } });
    graph.startGraph({ 5000: [5001, 5002], 5001: [5000, 5002], 5002: [5000, 5001] });
    graph.simulator.cut([graph.peerAt(5000)], [graph.peerAt(5001)]);
    graph.simulator.run({ forMs: 20_000 });
    expect(recordsOf(graph.peerAt(5000), 'neighbor-lost')).toHaveLength(lost);
  });
});
