/** How much of the lists that seeds send is accepted, kept and logged. */

import { LIMITS } from '@hearsay/common/limits';
import { MergedPeerList } from '@hearsay/peer/discovery/peer-lists';
import type { SimulatedProcess } from '@hearsay/simulator/network/simulated-process';
import { recordsOf } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { PEER_LIMITS } from '../../src/limits.js';
import { type DiscoveryNode, startDiscoveryNode } from '../helpers/discovery-node.js';
import { hearsaySeed, idsOf, registeringAddress, type Script } from '../helpers/scripted-nodes.js';

const requester = '127.0.0.1:6001';
const unrequestedReason = 'unrequested peer list';

const listsOf = (instance: SimulatedProcess<DiscoveryNode>) =>
  recordsOf(instance, 'list').map(({ peers }) => peers);
const reasonsOf = (instance: SimulatedProcess<DiscoveryNode>) =>
  recordsOf(instance, 'dropped').map(({ reason }) => reason);

/** A classic seed: sends the list without a line end. */
function classicSeed(...peers: readonly string[]): Script {
  return (text) =>
    registeringAddress(text) === undefined ? undefined : [...peers, requester].join(',');
}

describe('an unrequested list', () => {
  test('is dropped, whatever the sender and the number, and neither kept nor logged', () => {
    const { simulator, seeds, instance, node } = startDiscoveryNode([
      hearsaySeed('127.0.0.1:7001'),
    ]);
    simulator.run({ forMs: 1_000 });
    const [client] = seeds[0].clients;
    for (let n = 0; n < 1_000; n += 1) client?.send(`127.0.0.1:${8_001 + n},${requester}\n`);
    simulator.run({ forMs: 1_500 });
    expect(listsOf(instance)).toEqual([['127.0.0.1:7001', requester]]);
    expect(node.discovery.knownPeers).toEqual(['127.0.0.1:7001']);
    expect(new Set(reasonsOf(instance))).toEqual(new Set([unrequestedReason]));
    expect(instance.records.length).toBeLessThan(30);
  });

  test('is dropped after the answer to a refresh, and the next refresh counts again', () => {
    const { simulator, seeds, instance, node } = startDiscoveryNode([hearsaySeed()]);
    simulator.run({ forMs: 1_000 });
    const twice: Script = () => `127.0.0.1:7001,${requester}\n127.0.0.1:7002,${requester}\n`;
    seeds[0].script = twice;
    instance.type('soon');
    simulator.run({ forMs: 1_000 });
    expect(node.discovery.knownPeers).toEqual(['127.0.0.1:7001']);
    expect(reasonsOf(instance)).toEqual([unrequestedReason]);
    seeds[0].script = hearsaySeed('127.0.0.1:7003');
    instance.type('soon');
    simulator.run({ forMs: 2_000 });
    expect(node.discovery.knownPeers).toEqual(['127.0.0.1:7003']);
  });

  test.each([
    ['below', -20, true],
    ['above', 20, false],
  ])(
    'classicListMs: the rest of a classic list that arrives %s the limit',
    (_, beyondMs, isTaken) => {
      const { simulator, seeds, instance, node } = startDiscoveryNode([
        classicSeed('127.0.0.1:7001'),
      ]);
      simulator.run({ forMs: PEER_LIMITS.classicListMs + beyondMs });
      seeds[0].clients[0]?.send(`,127.0.0.1:7002,${requester}`);
      simulator.run({ forMs: 1_000 });
      expect(node.discovery.knows('127.0.0.1:7002')).toBe(isTaken);
      expect(reasonsOf(instance)).toEqual(isTaken ? [] : [unrequestedReason]);
    },
  );

  test.each([
    ['below', 4, 4],
    ['at', 5, 5],
    ['above', 90, 5],
  ])(
    'classicPiecesMax: %s the limit: of a classic list in %d pieces %d are accepted',
    (_, count, taken) => {
      const stage = startDiscoveryNode([classicSeed('127.0.0.1:7001')], { classicPiecesMax: 5 });
      const { simulator, seeds, instance, node } = stage;
      for (const id of idsOf(count - 1, 7_002)) {
        simulator.run({ forMs: 10 });
        seeds[0].clients[0]?.send(`,${id},${requester}`);
      }
      simulator.run({ forMs: 1_500 });
      expect(node.discovery.knownPeers).toEqual(idsOf(taken));
      expect(listsOf(instance)).toHaveLength(taken);
      expect(new Set(reasonsOf(instance))).toEqual(
        new Set(count > taken ? [unrequestedReason] : []),
      );
      expect(instance.records.length).toBeLessThan(60);
    },
  );
});

describe('peersMax', () => {
  test.each([
    ['below', 3],
    ['at', 4],
    ['above', 5],
    ['far above', 400],
  ])(
    'of a list %s the limit the first peers are used, and the number of omitted ones is logged once',
    (_, count) => {
      const ids = idsOf(count);
      const { simulator, instance, node } = startDiscoveryNode([() => `${ids.join(',')}\n`], {
        peersMax: 4,
      });
      simulator.run({ forMs: 200_000 });
      expect(listsOf(instance)).toEqual([ids.slice(0, 4)]);
      expect(node.discovery.knownPeers).toEqual(ids.slice(0, 4));
      const rest = `,${ids.slice(4).join(',')}`;
      const text = rest.slice(0, LIMITS.quotedCharactersMax);
      const dropped = { reason: 'peer list too long', bytes: rest.length, text };
      expect(recordsOf(instance, 'dropped')).toMatchObject(count > 4 ? [dropped] : []);
    },
  );

  test('limits the total of all pieces of a classic list', () => {
    const { simulator, seeds, instance, node } = startDiscoveryNode(
      [classicSeed('127.0.0.1:7001')],
      { peersMax: 5 },
    );
    for (const port of [7_002, 7_003, 7_004]) {
      simulator.run({ forMs: 500 });
      seeds[0].clients[0]?.send(`,127.0.0.1:${port},${requester}`);
    }
    simulator.run({ forMs: 1_000 });
    expect(node.discovery.knownPeers).toEqual(idsOf(3));
    expect(reasonsOf(instance)).toEqual(['peer list too long', unrequestedReason]);
  });

  test.each([
    ['below', 1],
    ['at', 2],
    ['above', 3],
  ])('the merged list of two lists %s the limit holds the oldest peers', (_, each) => {
    const lists = [idsOf(each, 7_001), idsOf(each, 8_001)] as const;
    const scripts = lists.map((ids) => () => `${ids.join(',')}\n`);
    const { simulator, node } = startDiscoveryNode(scripts, { peersMax: 4 });
    simulator.run({ forMs: 100 });
    const oldest = [7_001, 8_001, 7_002, 8_002].slice(0, 2 * each);
    expect(node.discovery.knownPeers).toEqual(oldest.map((port) => `127.0.0.1:${port}`));
    expect(node.discovery.knows('127.0.0.1:8003')).toBe(false);
  });
});

describe('listRecordCharactersMax: a list that changes with each refresh', () => {
  /** Refreshed every 1.5 s for 50 s, with a liveness interval of 10 s. */
  function changing(charactersOver: number) {
    let turn = 0;
    const idsNow = () => idsOf(3, 7_001 + turn);
    const script: Script = (text) => {
      turn += 1;
      return hearsaySeed(...idsNow())(text, undefined as never);
    };
    const charactersNow = [...idsNow(), requester].join(',').length;
    const stage = startDiscoveryNode([script], {
      listRecordCharactersMax: charactersNow - charactersOver,
    });
    stage.simulator.run({ forMs: 10 });
    stage.instance.type('lacking');
    stage.simulator.run({ forMs: 50_000 });
    const times = stage.instance.records
      .filter(({ record }) => record.event === 'list')
      .map(({ wallMs }) => wallMs);
    const gaps = times.slice(1).map((ms, n) => ms - (times[n] as number));
    return { ...stage, gaps, idsNow, turns: () => turn };
  }

  test('A4: is logged each time while it is not longer than the limit', () => {
    const { instance, turns } = changing(0);
    expect(turns()).toBeGreaterThan(30);
    expect(listsOf(instance)).toHaveLength(turns());
    expect(recordsOf(instance, 'union')).toHaveLength(turns());
  });

  test('A4: is logged at first if it is longer, then once per liveness interval, in its latest form', () => {
    const { simulator, seeds, instance, gaps, idsNow, turns } = changing(1);
    expect(turns()).toBeGreaterThan(30);
    expect(gaps.length).toBeGreaterThanOrEqual(4);
    for (const ms of gaps) expect(ms).toBeGreaterThanOrEqual(10_000);
    const last = hearsaySeed(...idsNow());
    seeds[0].script = last;
    simulator.run({ forMs: 12_000 });
    expect(listsOf(instance).at(-1)).toEqual([...idsNow(), requester]);
  });

  test('A4: a pending record is written once before the process ends', () => {
    const { simulator, instance, idsNow } = changing(1);
    simulator.run({ forMs: 5_000 });
    const before = listsOf(instance).length;
    expect(listsOf(instance).at(-1)).not.toEqual([...idsNow(), requester]);
    for (let times = 0; times < 2; times += 1) {
      instance.interrupt();
      simulator.run({ forMs: 0 });
      expect(listsOf(instance).slice(before)).toEqual([[...idsNow(), requester]]);
    }
  });

  test('A4: the first list of each registration is logged, however long it is and however soon it arrives', () => {
    const { simulator, seeds, instance } = startDiscoveryNode([hearsaySeed(...idsOf(3))], {
      listRecordCharactersMax: 1,
    });
    simulator.run({ forMs: 100 });
    seeds[0].clients[0]?.end();
    simulator.run({ forMs: 2_000 });
    expect(listsOf(instance)).toEqual([
      [...idsOf(3), requester],
      [...idsOf(3), requester],
    ]);
    expect(recordsOf(instance, 'union').length).toBeGreaterThan(0);
  });
});

test('A4: after a new registration the list of a classic seed is logged again', () => {
  const { simulator, seeds, instance, node } = startDiscoveryNode([classicSeed('127.0.0.1:7001')]);
  simulator.run({ forMs: 100 });
  seeds[0].clients[0]?.send(`,127.0.0.1:7002,${requester}`);
  simulator.run({ forMs: 100 });
  expect(node.discovery.knownPeers).toEqual(idsOf(2));
  seeds[0].clients[0]?.reset();
  simulator.run({ forMs: 2_000 });
  expect(recordsOf(instance, 'registered')).toHaveLength(2);
  expect(node.discovery.knownPeers).toEqual(idsOf(1));
  expect(listsOf(instance).at(-1)).toEqual(['127.0.0.1:7001', requester]);
});

test('unchanged lists cost nothing: they are not merged again', () => {
  const { simulator, seeds, node } = startDiscoveryNode([
    hearsaySeed(...idsOf(3)),
    hearsaySeed(...idsOf(4, 8_001)),
  ]);
  simulator.run({ forMs: 100 });
  const { knownPeers } = node.discovery;
  const trials = node.updates;
  simulator.run({ forMs: 300_000 });
  const refreshes = seeds[0].texts().length - 1;
  expect(refreshes).toBeGreaterThan(4);
  expect(node.discovery.knownPeers).toBe(knownPeers);
  // One for each refresh, because failed candidates may be back; none for the answers.
  expect(node.updates - trials).toBe(refreshes);
});

/** A list that counts how often its first item is read. */
function countingReads(...ids: string[]): { readonly list: readonly string[]; reads: number } {
  const one = { list: ids, reads: 0 };
  one.list = new Proxy(ids, {
    get: (target, key) => {
      if (key === '0') one.reads += 1;
      return Reflect.get(target, key);
    },
  });
  return one;
}

test('A4: the merged list is ordered by the smallest position in any list, then by address', () => {
  const mergedList = new MergedPeerList('me', 99);
  expect(mergedList.merge([['d', 'b', 'a', 'me'], ['c', 'd'], []])).toBe(true);
  expect(mergedList.ids).toEqual(['c', 'd', 'b', 'a']);
  expect(['a', 'b', 'c', 'd', 'e', 'me'].filter((id) => mergedList.has(id)).join('')).toBe('abcd');
});

test('unchanged lists are not merged again', () => {
  const mergedList = new MergedPeerList('me', 99);
  const counters = [countingReads('a', 'b'), countingReads('b', 'c')];
  const lists = counters.map(({ list }) => list);
  expect(mergedList.merge([...lists])).toBe(true);
  expect(mergedList.merge([...lists])).toBe(false);
  expect(counters.map(({ reads }) => reads)).toEqual([1, 1]);
  expect(mergedList.merge(lists.slice(1))).toBe(true);
  expect(mergedList.ids).toEqual(['b', 'c']);
});

test('other lists with the same peers leave it unchanged', () => {
  const mergedList = new MergedPeerList('me', 99);
  mergedList.merge([['a', 'b'], ['c']]);
  const { ids } = mergedList;
  expect(mergedList.merge([['c'], ['a', 'b']])).toBe(false);
  expect(mergedList.ids).toBe(ids);
});
