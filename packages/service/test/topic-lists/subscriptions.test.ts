/** How members learn each other's topics, and what that costs. */

import { LIMITS } from '@hearsay/common/limits';
import { parseHandler } from '@hearsay/common/options/handler';
import { Random } from '@hearsay/common/random';
import { encodePage } from '@hearsay/service/wire/topics-frame';
import { idAt, recordsOf } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { SERVICE_LIMITS } from '../../src/limits.js';
import { errorOf } from '../helpers/agent-cluster.js';
import { namesOf, TopicCluster, topicsOf } from '../helpers/topic-cluster.js';

const many = namesOf(2_000);
const droppedIn = (cluster: TopicCluster, ports: number[]) =>
  ports.flatMap((port) => recordsOf(cluster.peerAt(port), 'dropped'));

describe.each(['tcp', 'tls', 'udp'] as const)('over %s', (transport) => {
  test('a member with 2,000 long topics has all of them when it joins, two hops away too', () => {
    const cluster = new TopicCluster({ transport }).line({ name: 'a' }, {});
    const atJoin: string[][] = [];
    cluster
      .agent(1)
      .listen(({ event }) => event === 'join' && atJoin.push(cluster.knownAt(1, 3, many)));
    cluster.start(3, [2], { topics: topicsOf(many) }).wait(200);
    expect(atJoin).toEqual([many]);
    expect(cluster.changesAt(1, 3)).toEqual(['join']);
    expect(droppedIn(cluster, [1, 2, 3])).toEqual([]);
  });
});

describe('a list of topics', () => {
  test('follows many calls of subscribe and one of unsubscribe, as updates of its member', () => {
    const cluster = new TopicCluster().line({ name: 'a' }, {}, {}).cut([1], [3]);
    expect(cluster.subscribe(3, many).wait(500).knownAt(1, 3, many)).toEqual(many);
    cluster.agent(3).unsubscribe(many[0] as string);
    expect(cluster.wait(500).knownAt(1, 3, many)).toEqual(many.slice(1));
    cluster.subscribe(3, many.slice(1)).agent(3).unsubscribe('other');
    expect(cluster.wait(500).changesAt(1, 3)).toEqual(['join', 'update', 'update']);
  });

  test('topicsMax: may have that many topics, which the neighbor knows once the peer has joined', {
    tags: 'slow',
  }, () => {
    const names = namesOf(LIMITS.topicsMax, 'user:', 40);
    const cluster = new TopicCluster().line({}).start(2, [1], { topics: topicsOf(names) });
    cluster.until(() => cluster.agent(2).life.isConnected);
    expect(cluster.knownAt(1, 2, names)).toHaveLength(names.length);
    expect(errorOf(cluster.agent(2).subscribe('more'))?.message).toMatch(
      /100000 topics, not 100001/,
    );
    expect(cluster.agent(2).subscribe(names[0] as string, { rate: 1 }).ok).toBe(true);
    expect(errorOf(cluster.agent(1).subscribe('x'.repeat(4_097)))?.message).toMatch(/1 to 4096/);
  });

  test('topicPageBytes, topicWindowBytes: reaches each peer once, and not again with a refutation or a tag', {
    tags: 'slow',
  }, () => {
    const cluster = new TopicCluster().start(1, [], { name: 'a' }).start(2, [1]).start(3, [1, 2]);
    const traffic = cluster.wait(500).tapTopics();
    cluster.start(4, [1, 2, 3], { topics: topicsOf(many) }).wait(500);
    cluster.memberListAt(1).accuse(idAt(4), 'suspect');
    cluster.wait(100).agent(4).setTags({ role: 'web' });
    expect(cluster.wait(60_000).knownAt(1, 4, many)).toEqual(many);
    expect(cluster.changesAt(1, 4)).toEqual(['join', 'suspect', 'update', 'update']);
    expect(traffic.bytes).toBeLessThan(3.3 * many.join().length);
  });

  test('topicListWaitMs: that takes longer to arrive does not keep its member off the list', () => {
    const limits = { topicListWaitMs: 10, topicWindowBytes: 1 };
    const cluster = new TopicCluster({ limits }).line({ name: 'a' });
    cluster.start(2, [1], { topics: topicsOf(many) });
    expect(cluster.memberAt(1, 2)?.version).toBeDefined();
    expect(cluster.versionAt(1, 2)).toBeUndefined();
    expect(cluster.wait(500).knownAt(1, 2, many)).toEqual(many);
  });

  test('keeps the limits of each subscriber, and lifts them with the subscription', () => {
    const cluster = new TopicCluster().form(3);
    const refusal = () =>
      errorOf(cluster.wait(50).tryPublish(1, 'x'.repeat(30), { topic: 'a:b' }))?.message;
    cluster.agent(2).subscribe('a:b', { size: 20 });
    expect(refusal()).toMatch(/set by m2/);
    cluster.agent(3).subscribe('a:b', { size: 10 });
    expect(refusal()).toMatch(/set by m3/);
    cluster.agent(3).subscribe('a:b');
    expect(refusal()).toMatch(/set by m2/);
    cluster.agent(2).unsubscribe('a:b');
    expect(refusal()).toBeUndefined();
    expect(cluster.publish(1, 'x', { topic: 'a:b' }).recipients).toBe(1);
  });
});

describe('in a mesh', () => {
  test.each([1, 2_000])(
    'a change is one short frame to each neighbor, with %i topics',
    { tags: 'slow' },
    (count) => {
      const cluster = new TopicCluster().form(5).subscribe(1, namesOf(count, 'user:', 40));
      const traffic = cluster.wait(500).tapTopics();
      const changes = 1_500;
      for (let n = 0; n < changes / 2; n += 1) {
        cluster.subscribe(1, [`new:${n}`]).wait(1);
        cluster.agent(1).unsubscribe(`new:${n}`);
        cluster.wait(1);
      }
      const { own } = cluster.wait(20).serviceAt(1).topicLists;
      expect(cluster.versionAt(5, 1)).toBe(own.version);
      expect(traffic.writes / changes / 4).toBeLessThan(1.05);
      expect(traffic.bytes / changes / 4).toBeLessThan(400);
      expect(own.log.bytes).toBeLessThan(4_000 + 2.5 * 43 * count);
      // Updates of topics have the same limit as a member's records.
      const updatesMax = SERVICE_LIMITS.ownClaimsMax + 3 * SERVICE_LIMITS.ownClaimsPerSecondMax;
      expect(cluster.toldAt(5).length).toBeLessThan(updatesMax);
    },
  );

  test('changes go around a cut link, and stop doing so when it is back', () => {
    const cluster = new TopicCluster().form(4).cut([1], [2]).subscribe(1, ['a:1']);
    expect(cluster.wait(15_000).knownAt(2, 1, ['a:1'])).toEqual(['a:1']);
    expect(cluster.subscribe(1, ['a:2']).wait(50).knownAt(2, 1, ['a:2'])).toEqual(['a:2']);
    cluster.simulator.heal();
    cluster.until(() => cluster.versionAt(2, 1) !== undefined);
    const traffic = cluster.wait(5_000).tapTopics();
    cluster.subscribe(1, ['a:3']).wait(50);
    expect(traffic.writes).toBe(3);
  });

  test('the version belongs to the process at the other end, and the topics end with it', () => {
    const cluster = new TopicCluster().form(2).subscribe(2, ['a:1', 'a:2']).wait(50);
    expect([cluster.versionAt(1, 2), cluster.versionAt(2, 1)]).toEqual([2, 0]);
    cluster.peerAt(2).kill();
    cluster.wait(5_000);
    expect(cluster.serviceAt(1).topicLists.index.audienceOf('a:1')).toEqual([idAt(2)]);
    expect(cluster.publish(1, 'x', { topic: 'a:1' }).recipients).toBe(0);
    cluster.join(2, 'm2', [1]).subscribe(2, ['a:3']);
    cluster.until(() => cluster.versionAt(1, 2) !== undefined);
    expect(cluster.versionAt(1, 2)).toBe(1);
    expect(cluster.knownAt(1, 2, ['a:1', 'a:2', 'a:3'])).toEqual(['a:3']);
  });

  test('the topics of a member are forgotten when it leaves, or has been dead for long', () => {
    const cluster = new TopicCluster().form(3, { retentionMs: 10_000 });
    const { topicLists } = cluster.subscribe(2, ['a:1']).subscribe(3, ['a:1']).serviceAt(1);
    cluster.wait(50).agent(2).leave();
    cluster.peerAt(3).kill();
    cluster.wait(50);
    expect(topicLists.index.audienceOf('a:1')).toEqual([idAt(3)]);
    cluster.wait(20_000);
    expect(topicLists.index.audienceOf('a:1')).toEqual([]);
  });

  test('if the share is full, the longest list is dropped with a warning, until it fits again', () => {
    const cluster = new TopicCluster().form(3);
    cluster.sharesAt(1).topics.bytesMax = 200_000;
    cluster.subscribe(2, many.slice(0, 500)).wait(500).subscribe(3, namesOf(200, 'b:'));
    const traffic = cluster.wait(500).tapTopics();
    expect([cluster.versionAt(1, 2), cluster.versionAt(1, 3)]).toEqual([undefined, 200]);
    expect(cluster.wait(60_000).knownAt(1, 2, many)).toEqual([]);
    expect(traffic.bytes).toBe(0);
    expect(recordsOf(cluster.peerAt(1), 'topics-unknown')).toMatchObject([{ peer: idAt(2) }]);
    cluster.agent(3).leave();
    expect(cluster.wait(500).knownAt(1, 2, many)).toHaveLength(500);
    cluster.subscribe(2, many).wait(500);
    expect(cluster.versionAt(1, 2)).toBeUndefined();
    for (const topic of many.slice(5)) cluster.agent(2).unsubscribe(topic);
    expect(cluster.wait(500).knownAt(1, 2, many)).toEqual(many.slice(0, 5));
  });
});

test.each([
  ['malformed topic list', ['a b']],
  ['signature missing or wrong', ['a:b']],
])('a page is dropped with the reason "%s"', (reason, add) => {
  const cluster = new TopicCluster({ transport: 'tls' }).line({ name: 'a' }, {}, {});
  const { run } = cluster.serviceAt(3).context;
  const page = { member: idAt(3), run, number: 9, version: 9, size: 1, first: 9, add, remove: [] };
  for (const link of cluster.serviceAt(2).links.open.values())
    link.send({ type: 'topics', isOldest: true }, Buffer.from(encodePage(page)));
  expect(droppedIn(cluster.wait(50), [1])).toMatchObject([{ reason }]);
  expect(cluster.knownAt(1, 3, add)).toEqual([]);
});

describe.each(['mesh', 'ring'])('in a %s', (shape) => {
  test.each([1, 2])(
    'all lists agree after random changes, cuts and restarts (%i)',
    { tags: 'slow' },
    (rng) => {
      const limits = { topicPageBytes: 200, topicWindowBytes: 1_000 };
      const [cluster, random] = [new TopicCluster({ rng, limits }), new Random(rng)];
      const ports = [1, 2, 3, 4, 5];
      const names = [...namesOf(150, 'a:', 30), ...namesOf(3, 'b', 2)];
      const start = (port: number) => {
        const around = [1 + (port % 5), 1 + ((port + 3) % 5)];
        if (shape === 'mesh') cluster.join(port, `m${port}`, around);
        else cluster.start(port, around, { name: `m${port}` });
      };
      for (const port of ports) start(port);
      for (let step = 0; step < 400; step += 1) {
        const [port, other] = random.shuffle([...ports]) as [number, number];
        const dice = random.fraction();
        if (dice < 0.02) cluster.cut([port], [other]);
        else if (dice < 0.03) cluster.simulator.heal();
        else if (dice < 0.04) {
          cluster.peerAt(port).kill();
          cluster.wait(10);
          start(port);
        }
        for (const topic of random.shuffle([...names]).slice(0, random.pick([1, 1, 1, 5, 150]))) {
          if (dice < 0.5) cluster.agent(port).unsubscribe(topic);
          else cluster.agent(port).subscribe(topic, { rate: random.pick([undefined, 5]) });
        }
        cluster.wait(random.pick([0, 1, 3, 300]));
      }
      cluster.simulator.heal();
      cluster.wait(90_000);
      for (const about of ports) {
        const { topicLists, table } = cluster.serviceAt(about);
        const { own } = topicLists;
        for (const port of ports.filter((one) => one !== about)) {
          const known = cluster.knownAt(port, about, names);
          expect(known, `${about} at ${port}`).toEqual(
            names.filter((topic) => table.live.topics.has(topic)),
          );
          if (shape === 'mesh') expect(cluster.versionAt(port, about)).toBe(own.version);
        }
      }
      expect(droppedIn(cluster, ports)).toEqual([]);
    },
  );
});

test('the topic of a handler may have colons', () => {
  expect(parseHandler('message:a:b=cat')).toMatchObject({ value: [{ filter: 'a:b' }] });
});
