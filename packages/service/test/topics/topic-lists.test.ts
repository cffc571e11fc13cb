/** Topics that do not fit into a member's record. */

import { hash } from 'node:crypto';
import { LIMITS } from '@hearsay/common/limits';
import { parseHandler } from '@hearsay/common/options/handler';
import { isKey } from '@hearsay/common/protocol/member-profile';
import { subscribes } from '@hearsay/service/topics/topic-limits';
import { idAt, recordsOf, testSigner } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { AgentCluster, errorOf } from '../helpers/agent-cluster.js';

const namesOf = (count: number, prefix = 'room:') =>
  Array.from({ length: count }, (_, n) => `${prefix}${n}`.padEnd(128, '.'));
const topicsOf = (names: string[]) => Object.fromEntries(names.map((name) => [name, {}]));
const many = namesOf(1_000);
const isList = (line: string) => line.startsWith('Topics:') && line.includes('"text":"{\\"room');

/** The topics of a member, as a peer knows them. */
function topicsAt(cluster: AgentCluster, port: number, about: number): string[] {
  const profile = cluster.memberListAt(port).entries.get(idAt(about))?.claim.profile;
  return Object.keys(profile?.topics ?? {}).filter((one) => profile && subscribes(profile, one));
}

/** The claim and the list of a scripted member. */
function scripted(cluster: AgentCluster, port: number, text: string) {
  const sum = hash('sha256', text, 'base64url').slice(0, 22);
  const json = `{"version":[0,"${sum}"],"version":"1","topics":{"short":{}},"run":1}`;
  return {
    claim: `Member:alive:${idAt(port)}:${Math.floor(cluster.simulator.wallMs)}:${json}`,
    list: `Topics:${'0'.repeat(16)}:${idAt(9)}:${JSON.stringify({ text })}`,
  };
}

describe.each(['tcp', 'tls', 'udp'] as const)('over %s', (transport) => {
  test('a member with 1,000 long topics has all of them when it joins, two hops away too', () => {
    const cluster = new AgentCluster({ transport }).line({ name: 'a' }, {});
    const atJoin: string[][] = [];
    cluster
      .agent(1)
      .listen(({ event }) => event === 'join' && atJoin.push(topicsAt(cluster, 1, 3)));
    cluster.start(3, [2], { topics: topicsOf(many) }).wait(200);
    expect(atJoin).toEqual([many]);
    expect([1, 2, 3].flatMap((port) => recordsOf(cluster.peerAt(port), 'dropped'))).toEqual([]);
  });
});

describe('a topic list', () => {
  test('follows 1,000 calls of subscribe and one of unsubscribe', () => {
    const cluster = new AgentCluster().line({ name: 'a' }, {}, {});
    for (const topic of many) expect(cluster.agent(3).subscribe(topic).ok).toBe(true);
    expect(topicsAt(cluster.wait(500), 1, 3)).toEqual(many);
    const { revision } = cluster.memberListAt(1);
    cluster.agent(3).unsubscribe(many[0] as string);
    expect(topicsAt(cluster.wait(500), 1, 3)).toEqual(many.slice(1));
    expect(cluster.memberListAt(1).revision).toBeGreaterThan(revision);
  });

  test('topicsMax, topicListBytesMax: has room for that many topics with limits, and one more is an error', () => {
    const limits = { rate: 0.0012345678901234567, size: LIMITS.contentBytesMax };
    const names = namesOf(LIMITS.topicsMax);
    const topics = Object.fromEntries(names.map((name) => [name, limits]));
    const cluster = new AgentCluster().line({}, { topics });
    expect(cluster.memberListAt(1).entries.get(idAt(2))?.claim.profile.topics).toEqual(topics);
    expect(errorOf(cluster.agent(2).subscribe('more'))?.message).toMatch(/2000 topics, not 2001/);
    expect(errorOf(cluster.agent(1).subscribe('x'.repeat(129)))?.message).toMatch(/up to 128/);
  });

  test('reaches each peer once, and is not sent again with a refutation or a new tag', () => {
    const cluster = new AgentCluster().start(1, [], { name: 'a' }).start(2, [1]).start(3, [1, 2]);
    const lines = cluster.wait(500).tapLines();
    cluster.start(4, [1, 2, 3], { topics: topicsOf(many) }).wait(500);
    cluster.memberListAt(1).accuse(idAt(4), 'suspect');
    cluster.wait(100).agent(4).setTags({ role: 'web' });
    expect(topicsAt(cluster.wait(60_000), 1, 4)).toEqual(many);
    expect(cluster.changesAt(1, 4)).toEqual(['join', 'suspect', 'update', 'update']);
    expect(lines.filter(isList)).toHaveLength(3);
  });

  test('comes from a neighbor if its member cannot be reached', () => {
    const cluster = new AgentCluster().line({}, {}, { name: 'c' }).cut([1], [3]);
    cluster.agent(3).subscribe('a:b');
    expect(topicsAt(cluster.wait(100), 1, 3)).toEqual(['a:b']);
  });

  test('that is late does not keep its member off the list, and is requested again', () => {
    const cluster = new AgentCluster().line({ name: 'a' });
    const { claim, list } = scripted(cluster, 9, '{"short":{},"a:b":{}}');
    const [neighbor, lines] = [cluster.script(9, 1), cluster.tapLines()];
    neighbor.sendLine(claim);
    neighbor.sendLine(list.replace('a:b', 'a:c'));
    expect(topicsAt(cluster.wait(LIMITS.refuteMs + 50), 1, 9)).toEqual(['short']);
    expect(
      lines.filter((line) => line.startsWith(`Topics:${'0'.repeat(16)}:${idAt(1)}`)),
    ).toHaveLength(2);
    const { revision } = cluster.memberListAt(1);
    neighbor.sendLine(list);
    expect(topicsAt(cluster.wait(20), 1, 9)).toEqual(['short', 'a:b']);
    expect(cluster.memberListAt(1).revision).toBeGreaterThan(revision);
    expect(cluster.changesAt(1, 9)).toEqual(['join']);
  });

  test.each([
    ['malformed topic list', '{"a b":{}}'],
    ['too many topic lists', JSON.stringify(topicsOf(namesOf(2)))],
  ])('topicListsBytesMax: is dropped with the reason "%s"', (reason, text) => {
    const cluster = new AgentCluster({ limits: { topicListsBytesMax: 200 } }).line({ name: 'a' });
    const { claim, list } = scripted(cluster, 9, text);
    cluster.script(9, 1).sendLine(`${claim}\n${list}`);
    expect(recordsOf(cluster.wait(50).peerAt(1), 'dropped')).toMatchObject([{ reason }]);
  });
});

describe('an older version', () => {
  test('reads in the record the first topics that it accepts, and gets no list', () => {
    const short = Array.from({ length: 100 }, (_, n) => `topic-${n}`);
    const cluster = new AgentCluster().line({ topics: topicsOf([...many, ...short]) });
    const lines = cluster.tapLines();
    cluster.script(9, 1);
    const claim = lines.find((line) => line.startsWith('Member:')) as string;
    const { topics, ...rest } = JSON.parse(claim.slice(claim.indexOf('{')));
    expect(rest).toEqual({ version: '1.2.3', run: expect.any(Number) });
    expect(Object.keys(topics)).toEqual(short.slice(0, 53));
    expect(Object.keys(topics).every(isKey)).toBe(true);
    expect(lines.filter((line) => line.startsWith('Topics:'))).toEqual([]);
  });

  test('can read the longest signed record from the longest address', () => {
    const self = { ip: '2001:1db8:1234:5678:9abc:def0:1234:5678', port: 65_000 };
    const cluster = new (class extends AgentCluster {
      override addressOf = () => self;
    })({ transport: 'tls' });
    const topics = topicsOf(Array.from({ length: 200 }, (_, n) => `${n}`));
    const options = { signer: testSigner('key'), profile: { version: '1', topics } };
    cluster.startWithoutSeeds(1, options);
    const { record } = cluster.wait(20).memberListAt(1).own.claim;
    expect(record).toContain(self.ip);
    expect(`Member:suspect:${record}`.length).toBeLessThanOrEqual(LIMITS.messageBytesMax);
  });
});

test('the topic of a handler may have colons', () => {
  expect(parseHandler('message:a:b=cat')).toMatchObject({ value: [{ filter: 'a:b' }] });
});
