/** The member list: names, tags and status of all peers, at no cost until it is used. */

import type { MemberInfo } from '@hearsay/common/api';
import { LIMITS } from '@hearsay/common/limits';
import { idAt, recordsOf, TestCluster, testSigner } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import {
  acceptingClassicPeer,
  peerWithCandidates,
} from '../../../peer/test/helpers/scripted-nodes.js';
import { SERVICE_LIMITS } from '../../src/limits.js';
import { AgentCluster, errorOf } from '../helpers/agent-cluster.js';

const web = { name: 'web-3', tags: { role: 'web' } };
const agentLinePattern = /agent|^Members?:/;

const claimOf = (port: number, incarnation: number, profile: object, status = 'alive') =>
  `Member:${status}:${idAt(port)}:${incarnation}:` +
  JSON.stringify({ version: '9', run: 1, ...profile });
const dropsAt = (cluster: AgentCluster, port: number) =>
  recordsOf(cluster.peerAt(port), 'dropped').map(({ reason }) => reason);

describe('a network that does not use the agent', () => {
  test('sends nothing of it, although a program listens and looks at the members', () => {
    const cluster = new AgentCluster();
    const lines = cluster.tapLines();
    cluster.line({}, {}, {}).agent(2).members();
    cluster.agent(2).setTags({});
    cluster.agent(2).unsubscribe('builds');
    cluster.publish(1, 'plain');
    cluster.wait(120_000);
    expect(cluster.textsAt(3)).toEqual(['plain']);
    expect(lines.filter((line) => agentLinePattern.test(line))).toEqual([]);
  });

  test('memberSettleMs: lists all members when the first user asks, with their round-trip times', () => {
    const cluster = new AgentCluster({ latencyMs: 7 }).line({}, {}, {}, {});
    const startMs = cluster.simulator.nowMs;
    const members = cluster.finish<MemberInfo[]>((done) => cluster.agent(1).refreshMembers(done));
    expect(members.map(({ address, rttMs, version }) => [address, rttMs, version])).toEqual([
      [idAt(1), 0, '1.2.3'],
      ...[2, 3, 4].map((port) => [idAt(port), 14, '1.2.3']),
    ]);
    expect(cluster.simulator.nowMs - startMs).toBeLessThan(SERVICE_LIMITS.memberSettleMs + 200);
  });
});

describe.each(['tcp', 'tls', 'udp'] as const)('over %s', (transport) => {
  test('a name and tags reach peers that are no neighbors, and a later one', () => {
    const cluster = new AgentCluster({ transport }).line({}, {}, web).start(4, [1]).wait(200);
    for (const port of [1, 4]) {
      expect(cluster.memberAt(port, 3)).toMatchObject({ ...web, status: 'alive' });
    }
    expect(cluster.changesAt(3, 4)).toEqual(['join']);
    expect(recordsOf(cluster.peerAt(2), 'neighbor-lost')).toEqual([]);
  });
});

describe('tags', () => {
  test('change while the peer runs', () => {
    const cluster = new AgentCluster().line({}, {}, web);
    const result = cluster.agent(3).setTags({ role: null, zone: 'b' });
    expect(result).toEqual({ ok: true, value: { zone: 'b' } });
    expect(cluster.wait(100).memberAt(1, 3)?.tags).toEqual({ zone: 'b' });
    expect(cluster.changesAt(1, 3)).toEqual(['join', 'update']);
    expect(recordsOf(cluster.peerAt(1), 'member').at(-1)).toMatchObject({ tags: 'zone=b' });
  });

  test('ownClaimsMax, ownClaimsPerSecondMax: a thousand changes send few records, and the last one', () => {
    const cluster = new AgentCluster().line({}, web);
    for (let count = 1; count <= 1_000; count += 1) cluster.agent(2).setTags({ n: `${count}` });
    expect(cluster.wait(1_000).memberAt(1, 2)?.tags.n).toBe('1000');
    expect(cluster.changesAt(1, 2).length).toBeLessThanOrEqual(SERVICE_LIMITS.ownClaimsMax + 4);
  });

  test('profileBytesMax: a tag of 10 kB is an error that names the limit, and changes nothing', () => {
    const cluster = new AgentCluster().line({}, web);
    const error = errorOf(cluster.agent(2).setTags({ big: 'x'.repeat(10_000) }));
    expect(error?.message).toMatch(/768 bytes together, but the tag big has 10000 bytes/);
    const many = Object.fromEntries([...'abcdefghij'].map((key) => [key, 'x'.repeat(80)]));
    expect(errorOf(cluster.agent(2).setTags(many))?.code).toBe('INVALID_OPTION');
    expect(cluster.wait(100).memberAt(1, 2)?.tags).toEqual(web.tags);
  });

  test('the largest profile fits into a signed message', () => {
    const cluster = new AgentCluster({ transport: 'tls' }).line({}, {});
    const room = LIMITS.profileBytesMax - '{"version":"1.2.3","tags":{"a":""}}'.length;
    expect(cluster.agent(2).setTags({ a: 'x'.repeat(room + 1) }).ok).toBe(false);
    expect(cluster.agent(2).setTags({ a: 'x'.repeat(room) }).ok).toBe(true);
    expect(cluster.wait(100).memberAt(1, 2)?.tags.a).toHaveLength(room);
  });

  test('a neighbor that sends a tag of 10 kB, or one with an escape, is not believed', () => {
    const cluster = new AgentCluster().line(web);
    const neighbor = cluster.script(9, 1);
    neighbor.sendLine(claimOf(8, 1, { tags: { big: 'x'.repeat(10_000) } }));
    neighbor.sendLine(claimOf(8, 1, { tags: { color: '\u001b[31m' } }));
    expect(cluster.wait(100).memberAt(1, 8)).toBeUndefined();
    expect(dropsAt(cluster, 1)).toEqual(['too long', 'malformed agent message']);
  });
});

describe('status', () => {
  test.each(['reset', 'silent'] as const)(
    'a peer that is killed (%s) is suspect, then dead, once and everywhere; then it joins again',
    (death) => {
      const cluster = new AgentCluster().line({}, {}, {}, web);
      cluster.peerAt(4).kill(death);
      cluster.wait(4_000 + LIMITS.refuteMs + 100);
      for (const port of [1, 2, 3]) {
        expect(cluster.changesAt(port, 4)).toEqual(['join', 'suspect', 'dead']);
      }
      expect(cluster.memberAt(1, 4)).toMatchObject({ ...web, status: 'dead', rttMs: undefined });
      cluster.start(4, [3], { name: 'again' }).wait(3_000);
      expect(cluster.changesAt(1, 4).at(-1)).toBe('join');
      expect(cluster.memberAt(1, 4)?.name).toBe('again');
    },
  );

  test('a strike makes a neighbor a suspect for all, before any probe of a member fails', () => {
    const cluster = new AgentCluster().line(web);
    const neighbor = cluster.script(9, 1);
    cluster.simulator.listen(
      { ip: '127.0.0.1', port: 9 },
      {
        onData: (client) => client.send('Liveness Reply:1.0:127.0.0.1:1:127.0.0.1:9\n'),
      },
    );
    neighbor.sendLine(claimOf(9, 1, {}));
    expect(cluster.wait(5_000).memberAt(1, 9)?.status).toBe('alive');
    neighbor.isAlive = false;
    cluster.until(() => recordsOf(cluster.peerAt(1), 'strike').length > 0);
    expect(cluster.memberAt(1, 9)?.status).toBe('suspect');
  });

  test('formerMemberMs: a peer that leaves has left, is never dead, and is forgotten', {
    tags: 'slow',
  }, () => {
    const cluster = new AgentCluster({ peer: { livenessIntervalMs: 60_000 } }).line({}, {}, web);
    cluster.peerAt(3).type('/leave');
    expect(cluster.wait(SERVICE_LIMITS.formerMemberMs - 1_000).changesAt(1, 3)).toEqual([
      'join',
      'left',
    ]);
    expect(cluster.memberAt(1, 3)?.status).toBe('left');
    expect(cluster.wait(2_000).memberAt(1, 3)).toBeUndefined();
  });

  test('a peer that dies together with its only neighbor is found dead by probes', () => {
    const cluster = new AgentCluster().line(web, {}, {});
    for (const port of [2, 3]) cluster.peerAt(port).kill('silent');
    expect(cluster.wait(10_000).changesAt(1, 3)).toEqual(['join', 'suspect', 'dead']);
  });

  test('one probe that times out makes no suspect', () => {
    const cluster = new AgentCluster().line(web, {}, {}).wait(1_000);
    for (let count = 0; count < 8; count += 1) {
      cluster.cut([1], [3]).wait(900).simulator.heal();
      cluster.wait(2_350);
    }
    expect(cluster.changesAt(1, 3)).toEqual(['join']);
  });

  test('refuteMs: a member refutes a false claim of its death before any peer calls it dead', () => {
    const cluster = new AgentCluster().line({}, {}, web);
    const liar = cluster.script(9, 1);
    liar.sendLine('Members:00000000');
    cluster.wait(50);
    const [claim = ''] = liar.texts(`Member:alive:${idAt(3)}`);
    liar.sendLine(claim.replace('alive', 'dead'));
    expect(cluster.wait(10_000).changesAt(1, 3)).toEqual(['join', 'suspect', 'update']);
  });

  test('after a partition all members return, and none of the own side was ever dead', {
    tags: 'slow',
  }, () => {
    const cluster = new AgentCluster().line(web, {}, {}, {}, {}, {});
    cluster.cut([1, 2, 3], [4, 5, 6]).wait(30_000);
    expect(cluster.memberAt(1, 6)?.status).toBe('dead');
    cluster.simulator.heal();
    cluster.wait(40_000);
    expect(cluster.changesAt(1, 6)).toEqual(['join', 'suspect', 'dead', 'join']);
    // Peer 3 has dialed 4 now, and keeps its fixed neighbor too.
    expect(recordsOf(cluster.peerAt(3), 'neighbor-lost')).toMatchObject([{ reason: 'dead' }]);
    expect(cluster.changesAt(1, 2)).not.toContain('dead');
    expect(cluster.changesAt(6, 5)).not.toContain('dead');
  });

  test('a peer that was suspended gives suspects their time again', () => {
    const cluster = new AgentCluster().line(web);
    const neighbor = cluster.script(9, 1);
    for (const status of ['alive', 'dead']) neighbor.sendLine(claimOf(8, 1, {}, status));
    cluster.wait(50).peerAt(1).suspend();
    cluster.wait(20_000).peerAt(1).resume();
    expect(cluster.wait(100).memberAt(1, 8)?.status).toBe('suspect');
  });

  test('roundTripMs, roundTripProbesMax: silent members delay the list by a second at most', {
    tags: 'slow',
  }, () => {
    const cluster = new AgentCluster({ peer: { livenessIntervalMs: 60_000 } });
    cluster.line(web, ...Array.from({ length: 20 }, () => ({})));
    for (let port = 2; port <= 21; port += 1) cluster.peerAt(port).suspend();
    const lines = cluster.tapLines();
    const startMs = cluster.simulator.nowMs;
    cluster.finish((done) => cluster.agent(1).refreshMembers(done));
    expect(cluster.simulator.nowMs - startMs).toBeLessThanOrEqual(SERVICE_LIMITS.roundTripMs + 1);
    expect(lines.filter((line) => line.startsWith('Member Probe:'))).toHaveLength(8);
  });
});

describe('the lists of two neighbors', () => {
  test('are compared now and then, so a record that was refused arrives later', () => {
    const limits = { memberClaimsMax: 2, memberClaimsPerSecondMax: 1 };
    const cluster = new AgentCluster({ limits }).line({}, web);
    for (const n of ['1', '2', '3', '4']) cluster.agent(2).setTags({ n });
    expect(cluster.wait(5_000).memberAt(1, 2)?.tags.n).not.toBe('4');
    expect(cluster.wait(2 * LIMITS.repairIntervalMs).memberAt(1, 2)?.tags.n).toBe('4');
  });

  test('are not sent more than twice at once, and bring no dead member that was unknown', () => {
    const cluster = new AgentCluster().line(web);
    const neighbor = cluster.script(9, 1, 'agent,streams');
    neighbor.sendLine(claimOf(8, 1, {}, 'dead') + '\nMembers:00000000'.repeat(50));
    expect(cluster.wait(50).memberAt(1, 8)).toBeUndefined();
    // The first record was sent when the neighbor connected.
    expect(neighbor.texts('Member:')).toHaveLength(1 + 2);
  });
});

describe('peers without the agent', () => {
  test('a classic neighbor that was reported is dead, although a seed still lists it', () => {
    const { simulator, peer, others } = peerWithCandidates(
      ['127.0.0.1:7001'],
      acceptingClassicPeer,
    );
    simulator.run({ forMs: 1_000 });
    others[0]?.kill();
    simulator.run({ forMs: 6_000 });
    expect(peer.node.agent.members()[1]?.status).toBe('dead');
  });

  test('the peers that a seed has listed stay members while no seed answers', () => {
    const cluster = new TestCluster({ seeds: 1, peer: { neighborsMin: 1 } }).startSeeds();
    const peers = cluster.startPeers(6);
    cluster.simulator.run({ forMs: 10_000 });
    for (const seed of cluster.seeds.values()) seed.kill();
    cluster.simulator.run({ forMs: 1_000 });
    for (const { node } of peers) expect(node.agent.members()).toHaveLength(6);
  });

  test('a neighbor that returns without the extension gets no more of the agent', () => {
    const cluster = new AgentCluster().line(web);
    const neighbor = cluster.script(9, 1);
    cluster.wait(2_000);
    neighbor.client.reset();
    const plain = cluster.wait(20).script(9, 1, 'repair');
    cluster.agent(1).setTags({ role: 'db' });
    expect(recordsOf(cluster.wait(50).peerAt(1), 'neighbor')).toHaveLength(1);
    expect(plain.texts('Member')).toEqual([]);
  });

  test('memberSettleMsMax: a classic neighbor is listed by its address, and gets nothing new', () => {
    const id = '127.0.0.1:7001';
    const { simulator, peer, others } = peerWithCandidates([id], acceptingClassicPeer);
    simulator.run({ forMs: 1_000 });
    let members: MemberInfo[] = [];
    const { agent } = peer.node;
    agent.refreshMembers((all) => (members = all));
    agent.publish('news', { topic: 'builds' }, () => {});
    simulator.run({ forMs: SERVICE_LIMITS.memberSettleMsMax + 100 });
    expect(members[1]).toEqual({ address: id, name: id, tags: {}, status: 'alive' });
    simulator.run({ forMs: 60_000 });
    const assignment = /^(New Connect Request|Liveness Request|[\d.]+:[\d.:]+GOSSIP\d+$)/;
    expect(others[0]?.texts().filter((text) => !assignment.test(text))).toEqual([]);
    // The numbers of the assignment's messages have no gap (A7).
    expect(
      others[0]
        ?.texts()
        .filter((text) => /GOSSIP/.test(text))
        .at(-1),
    ).toMatch(/GOSSIP10$/);
  });

  test('a neighbor without the extension gets the offer and nothing else, and may send nothing of it', () => {
    const cluster = new AgentCluster().line({}, {});
    const plain = cluster.script(9, 1, 'repair');
    cluster.publish(2, 'news', { topic: 'builds' });
    cluster.wait(60_000);
    expect(plain.texts('Extensions').at(-1)).toMatch(/^Extensions:repair,streams,agent,is\/\w+$/);
    expect(plain.texts().filter((text) => /^(Member|Query)/.test(text))).toEqual([]);
    // Its checksums would never agree with those of a list that has the broadcast.
    expect(plain.texts('Compare').at(-1)).toMatch(/:00000000(,00000000){15}$/);
    plain.sendLine(claimOf(8, 1, {}));
    expect(dropsAt(cluster.wait(50), 1)).toEqual(['agent was not offered']);
  });
});

describe('a neighbor that lies', () => {
  test('memberPeersMax, memberClaimsMax, memberClaimsPerSecondMax: cannot fill the memory', () => {
    const limits = { memberPeersMax: 5, memberClaimsMax: 8, memberClaimsPerSecondMax: 1 };
    const cluster = new AgentCluster({ limits }).line(web);
    const liar = cluster.script(9, 1);
    for (let port = 100; port < 110; port += 1) liar.sendLine(claimOf(port, 1, {}));
    expect(
      cluster
        .wait(50)
        .agent(1)
        .members()
        .filter(({ version }) => version),
    ).toHaveLength(5);
    expect(new Set(dropsAt(cluster, 1))).toEqual(
      new Set(['too many members', 'too many changes of members']),
    );
    // They are found dead, and make room.
    cluster.wait(15_000).start(2, [1]).wait(100);
    expect(cluster.memberAt(1, 2)?.version).toBe('1.2.3');
  });

  test('cannot bring a member back to a full list just after it has left', () => {
    const cluster = new AgentCluster({ limits: { memberPeersMax: 3 } }).line(web);
    const neighbor = cluster.script(9, 1);
    for (const port of [100, 101, 102, 100]) {
      neighbor.sendLine(claimOf(port, 1, {}));
      neighbor.sendLine(claimOf(port, 1, {}, 'left'));
    }
    expect(cluster.wait(50).changesAt(1, 100)).toEqual(['join', 'left']);
  });

  test('cannot make a record that its member could not refute', () => {
    const cluster = new AgentCluster().line({}, web);
    const liar = cluster.script(9, 1);
    liar.sendLine(claimOf(2, 999_999_999_999_999, { name: 'forever' }));
    liar.sendLine(claimOf(2, cluster.simulator.wallMs + 60_000, { name: 'for a moment' }));
    expect(cluster.wait(100).memberAt(1, 2)?.name).toBe('web-3');
    expect(dropsAt(cluster, 1)).toEqual(['member from the future']);
  });

  test('with TLS cannot give another member tags, and is banned for a record without a signature', () => {
    const cluster = new AgentCluster({ transport: 'tls' }).line({}, web);
    const signer = testSigner('liar');
    const liar = cluster.script(9, 1, 'agent', signer.fingerprint);
    const claim = claimOf(2, cluster.simulator.wallMs + 1_000, { tags: { role: 'db' } });
    liar.sendLine(claim + signer.sign(claim.replace('Member:alive:', '')));
    liar.sendLine(claim);
    expect(cluster.wait(100).changesAt(1, 2)).toEqual(['join']);
    expect(dropsAt(cluster, 1)).toEqual(['signed by another peer', 'signature missing or wrong']);
    expect(recordsOf(cluster.peerAt(1), 'shut-out')).toMatchObject([{ peer: idAt(9) }]);
  });
});
