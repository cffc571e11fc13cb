/** Silence does not make a neighbor classic, and a classic one hides no loss of a closing peer. */

import type { Loss } from '@hearsay/common/api';
import { LIMITS } from '@hearsay/common/limits';
import { idAt, recordsOf } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import {
  acceptingClassicPeer,
  acceptingPeer,
  ScriptedDialer,
  ScriptedListener,
} from '../../../peer/test/helpers/scripted-nodes.js';
import { fast, numbered, StreamCluster, subscriber, topic } from '../helpers/stream-cluster.js';

class Cluster extends StreamCluster {
  constructor() {
    super({ peer: { livenessIntervalMs: 13_000 } });
  }

  close(port: number, timeoutMs: number): Loss | undefined {
    return this.finish((done) => this.agent(port).handOver(done, timeoutMs));
  }

  hasClassicNeighbor(port: number): boolean {
    return this.memberListAt(port).profile.hasClassicNeighbor === true;
  }
}

test('a peer that drops the tag and then gives up is not taken for a classic program', () => {
  const cluster = new Cluster().start(1, [], subscriber);
  for (const tag of [':Hearsay/1', '']) {
    const client = cluster.simulator.connect(cluster.peerAt(1).address);
    client.send(`New Connect Request From:${idAt(2)}${tag}\n`);
    cluster.wait(50);
    client.reset();
    cluster.wait(50);
  }
  const kinds = recordsOf(cluster.peerAt(1), 'neighbor').map(({ kind }) => kind);
  expect(kinds).toEqual(['hearsay', 'hearsay']);
});

test('only a reply to a request that followed the offer shows that a neighbor is classic', () => {
  const cluster = new Cluster().start(1);
  const neighbor = new ScriptedDialer(cluster.simulator, cluster.peerAt(1), idAt(9));
  neighbor.isAlive = false;
  cluster.wait(100).burst(1, ['a']).wait(20_000);
  const verdicts = neighbor.texts('Liveness Request').map((request) => {
    neighbor.client.send(acceptingPeer(idAt(9))(request, neighbor.client) as string);
    return cluster.wait(10).hasClassicNeighbor(1);
  });
  expect(verdicts.slice(0, 2)).toEqual([false, true]);
});

test('a neighbor whose connection is stuck is not classic, although it answers at its address', () => {
  const cluster = new Cluster().start(1, [], subscriber);
  new ScriptedDialer(cluster.simulator, cluster.peerAt(1), idAt(9)).isAlive = false;
  new ScriptedListener(cluster.simulator, idAt(9), acceptingPeer(idAt(9)));
  expect(cluster.wait(3_000).burst(1, ['a'], {}).close(1, 5_000)).toMatchObject({ messages: 1 });
  expect(cluster.hasClassicNeighbor(1)).toBe(false);
});

test('a closing peer does not wait for the next liveness request to learn that a neighbor is classic', () => {
  const cluster = new Cluster().start(1);
  new ScriptedDialer(cluster.simulator, cluster.peerAt(1), idAt(9));
  new ScriptedListener(cluster.simulator, idAt(9), acceptingPeer(idAt(9)));
  expect(cluster.wait(3_000).burst(1, ['a'], {}).close(1, 2_000)).toBeUndefined();
});

test('a closing peer does not take a neighbor whose connection has broken for a classic one', () => {
  const cluster = new Cluster().line(subscriber, subscriber).wait(3_000);
  cluster.peerAt(2).suspend();
  cluster.peerAt(1).disconnect(cluster.peerAt(2), true);
  expect(cluster.burst(1, ['a']).close(1, 5_000)).toMatchObject({ messages: 1 });
  expect(cluster.hasClassicNeighbor(1)).toBe(false);
});

describe('a closing peer that reaches only a classic program', () => {
  function withClassic() {
    const cluster = new Cluster();
    new ScriptedListener(cluster.simulator, idAt(9), acceptingClassicPeer(idAt(9)));
    return cluster.start(1, [9], subscriber).wait(3_000);
  }

  test('ends at once if it has sent only gossip', () => {
    expect(withClassic().burst(1, ['a'], {}).close(1, 0)).toBeUndefined();
  });

  test('reports a message on a topic, which that program does not get', () => {
    expect(withClassic().burst(1, ['a']).close(1, 5_000)).toEqual({ messages: 1, entries: 0 });
  });

  test('waits for a member that is cut off', () => {
    const cluster = withClassic().start(2, [1], subscriber).wait(1_000).cut([1], [2]);
    cluster.wait(70_000).burst(1, ['a'], {});
    cluster.simulator.at(cluster.simulator.nowMs + 1_000, () => cluster.heal());
    expect(cluster.close(1, 60_000)).toBeUndefined();
    expect(cluster.textsAt(2)).toEqual(['a']);
  });
});

describe('at a raised rate, beside a classic program', () => {
  const options = { topic, waitsForTurn: true };
  const plain = { waitsForTurn: true };

  /** The author, peer 1, hears of that program only from the record of the reader, peer 2. */
  function besideClassic() {
    const cluster = new Cluster().line(
      { settings: fast, publishLimit: fast },
      { ...subscriber, settings: fast },
    );
    const classic = new ScriptedListener(cluster.simulator, idAt(9), acceptingClassicPeer(idAt(9)));
    cluster.simulator
      .connect(cluster.peerAt(2).address)
      .send(`New Connect Request From:${idAt(9)}`);
    cluster.until(() => cluster.hasClassicNeighbor(2), 5_000);
    return { cluster: cluster.wait(3_000), classic };
  }

  test('topics keep that rate, and carry empty messages', () => {
    const { cluster } = besideClassic();
    const texts = [...numbered(1, 3_000), ''];
    expect(cluster.burst(1, texts, options).wait(100).streamAt(2)).toEqual(texts);
    expect(recordsOf(cluster.peerAt(1), 'old-version')).toEqual([]);
  });

  test('a text without a topic reaches that program', () => {
    const { cluster, classic } = besideClassic();
    cluster.burst(1, ['hello'], plain).wait(500);
    expect(classic.texts().filter((text) => text.endsWith(':hello'))).toHaveLength(1);
  });

  test('texts without a topic keep to the rate that it takes, which is logged once', () => {
    const { cluster } = besideClassic();
    const { unlistedMessagesPerSecondMax: perSecond } = LIMITS;
    const burst = cluster.burst(1, numbered(1, 1_000), plain).wait(10).acceptedCount;
    expect(burst).toBeLessThan(LIMITS.unlistedMessagesMax);
    expect(cluster.wait(2_000).acceptedCount - burst).toBe(2 * perSecond);
    expect(recordsOf(cluster.peerAt(1), 'old-version')).toMatchObject([{ perSecond }]);
  });

  test('such texts do not hold up the topics of a Redis client', () => {
    const { cluster } = besideClassic();
    cluster.burst(1, numbered(1, 1_000), plain).wait(10);
    const startMs = cluster.simulator.nowMs;
    for (const text of numbered(1, 50)) cluster.publish(1, text, { ...options, isOfClient: true });
    expect(cluster.simulator.nowMs - startMs).toBeLessThan(20);
  });
});
