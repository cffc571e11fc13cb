/** How new members exchange topics with old nodes, which read and write only records. */

import { hash } from 'node:crypto';
import { LIMITS } from '@hearsay/common/limits';
import { isKey } from '@hearsay/common/protocol/member-profile';
import { idAt, recordsOf, testSigner } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { SERVICE_LIMITS } from '../../src/limits.js';
import { namesOf, TopicCluster, topicsOf } from '../helpers/topic-cluster.js';

const many = namesOf(1_000);
const listTitle = `Topics:${'0'.repeat(16)}`;

/** Makes a scripted old node a member. */
function joinOld(cluster: TopicCluster, json = '{"version":"1","run":1}') {
  const [lines, old] = [cluster.tapLines(), cluster.script(9, 1)];
  const record = `${idAt(9)}:${cluster.simulator.wallMs}:${json}`;
  old.sendLine(`Member:alive:${record}`);
  cluster.wait(20);
  const lastRecordOf = (port: number) => old.texts(`Member:alive:${idAt(port)}`).at(-1) as string;
  /** The topics of a member, as a node of 29134f90 fetches them. */
  const fetch = (port: number) => {
    const [, text] = /"version":\[[01],"([\w-]{22})"/.exec(lastRecordOf(port)) ?? [];
    const before = lines.length;
    old.sendLine(`${listTitle}:${idAt(9)}:${JSON.stringify({ text })}`);
    cluster.wait(50);
    const parts = lines.slice(before).filter((line) => line.startsWith(`${listTitle}:${idAt(1)}`));
    return Object.keys(JSON.parse(parts.map((part) => jsonIn(part).text).join('')));
  };
  return { lastRecordOf, fetch, leave: () => old.sendLine(`Member:left:${record}`) };
}

const jsonIn = (line: string) => JSON.parse(line.slice(line.indexOf('{')));

/** The claim and the list of a scripted member. */
function scripted(cluster: TopicCluster, port: number, text: string) {
  const sum = hash('sha256', text, 'base64url').slice(0, 22);
  const json = `{"version":[0,"${sum}"],"version":"1","topics":{"short":{}},"run":1}`;
  return {
    claim: `Member:alive:${idAt(port)}:${Math.floor(cluster.simulator.wallMs)}:${json}`,
    list: `Topics:${'0'.repeat(16)}:${idAt(9)}:${JSON.stringify({ text })}`,
  };
}

describe('the list of an old node', () => {
  test('that is late does not keep its member off the list, and is requested again', () => {
    const cluster = new TopicCluster().line({ name: 'a' });
    const { claim, list } = scripted(cluster, 9, '{"short":{},"a:b":{}}');
    const [neighbor, lines] = [cluster.script(9, 1), cluster.tapLines()];
    neighbor.sendLine(claim);
    neighbor.sendLine(list.replace('a:b', 'a:c'));
    expect(cluster.wait(LIMITS.refuteMs + 50).knownAt(1, 9, ['short', 'a:b'])).toEqual(['short']);
    expect(
      lines.filter((line) => line.startsWith(`Topics:${'0'.repeat(16)}:${idAt(1)}`)),
    ).toHaveLength(2);
    const recipients = () => cluster.publish(1, 'text', { topic: 'a:b' }).recipients;
    expect(recipients()).toBe(0);
    neighbor.sendLine(list);
    expect(cluster.wait(20).knownAt(1, 9, ['short', 'a:b'])).toEqual(['short', 'a:b']);
    expect(recipients()).toBe(1);
    expect(cluster.changesAt(1, 9)).toEqual(['join']);
  });

  test.each([
    ['malformed topic list', '{"a b":{}}'],
    ['too many topic lists', JSON.stringify(topicsOf(namesOf(2)))],
  ])('is dropped with the reason "%s"', (reason, text) => {
    const cluster = new TopicCluster().line({ name: 'a' });
    cluster.sharesAt(1).topics.bytesMax = 200;
    const { claim, list } = scripted(cluster, 9, text);
    cluster.script(9, 1).sendLine(`${claim}\n${list}`);
    expect(recordsOf(cluster.wait(50).peerAt(1), 'dropped')).toMatchObject([{ reason }]);
  });
});

describe('an older version', () => {
  test('reads in the record the first topics that it accepts, and gets no list unasked', () => {
    const short = Array.from({ length: 100 }, (_, n) => `topic-${n}`);
    const cluster = new TopicCluster().line({ topics: topicsOf([...many, ...short]) });
    const lines = cluster.tapLines();
    const { topics, ...rest } = jsonIn(joinOld(cluster, '{"version":"1"}').lastRecordOf(1));
    expect(rest).toEqual({ version: '1.2.3', run: expect.any(Number) });
    expect(Object.keys(topics)).toEqual(short.slice(0, 53));
    expect(Object.keys(topics).every(isKey)).toBe(true);
    expect(lines.filter((line) => line.startsWith('Topics:'))).toEqual([]);
  });

  test('learns the changes of a member two hops away, which writes records only meanwhile', {
    tags: 'slow',
  }, () => {
    const cluster = new TopicCluster().line({ name: 'a' }, {}).subscribe(2, many).wait(100);
    const old = joinOld(cluster);
    cluster.wait(100);
    expect(old.fetch(2)).toEqual(many);
    cluster.subscribe(2, ['a:b']).wait(100);
    expect(old.fetch(2)).toEqual([...many, 'a:b']);
    expect(cluster.changesAt(1, 2)).toEqual(['join', 'update', 'update']);
    old.leave();
    const { record } = cluster.wait(100).memberListAt(2).own.claim;
    cluster.subscribe(2, ['a:c']).wait(100);
    expect(cluster.memberListAt(2).own.claim).toMatchObject({ record, topicsText: undefined });
  });

  test('topicListBytesMax: gets as much of a longer list as it can read', () => {
    const names = namesOf(4_000);
    const cluster = new TopicCluster().line({ topics: topicsOf(names) }, {});
    const count = Math.floor(SERVICE_LIMITS.topicListBytesMax / 134);
    expect(joinOld(cluster).fetch(1)).toEqual(names.slice(0, count));
    expect(cluster.knownAt(2, 1, names)).toEqual(names);
  });

  test('passes on the records of a new member, from which others learn its changes', () => {
    const cluster = new TopicCluster().line({ name: 'a' });
    const old = cluster.script(9, 1);
    for (const [version, topic] of ['a', 'b'].entries()) {
      const json = `{"version":[0,${version + 1}],"version":"1","topics":{"${topic}":{}},"run":1}`;
      old.sendLine(`Member:alive:${idAt(8)}:${cluster.simulator.wallMs}:${json}`);
      expect(cluster.wait(20).knownAt(1, 8, ['a', 'b'])).toEqual([topic]);
    }
    expect(cluster.changesAt(1, 8)).toEqual(['join', 'update']);
  });

  test.each([0, 706])(
    'can read a signed record from the longest address, with a tag of %i bytes',
    (bytes) => {
      const self = { ip: '2001:1db8:1234:5678:9abc:def0:1234:5678', port: 65_000 };
      const cluster = new (class extends TopicCluster {
        override addressOf = () => self;
      })({ transport: 'tls' });
      const topics = topicsOf(Array.from({ length: 200 }, (_, n) => `${n}`));
      const options = {
        signer: testSigner('key'),
        profile: { version: '1', tags: { a: 'x'.repeat(bytes + 12) }, topics },
      };
      cluster.startWithoutSeeds(1, options);
      const { own } = cluster.wait(20).memberListAt(1);
      const current = own.currentTopics();
      own.currentTopics = () => ({ ...current, areForOldNodes: true });
      own.announce();
      const { record } = own.claim;
      expect(record).toContain(self.ip);
      expect(`Member:suspect:${record}`.length).toBeLessThanOrEqual(LIMITS.messageBytesMax);
    },
  );
});
