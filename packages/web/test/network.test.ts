/** What the page concludes from logs, compared with what the simulator did. */
import type { SeedLoss } from '@hearsay/common/reasons';
import { expect, test } from 'vitest';
import { folderWith } from '../../../test/kit/folders.js';
import { accusationsIn, judge } from '../src/model/accusation.js';
import { Network } from '../src/model/network.js';
import { compareSeeds } from '../src/model/seed-lists.js';
import { spreadOf } from '../src/model/spread.js';
import {
  address,
  headlineAt,
  linked,
  logLine,
  made,
  networkOf,
  open,
  quickPeers,
  received,
  simulate,
  started,
  startMs,
} from './sample-logs.js';

const verdictsOf = (network: Network) =>
  accusationsIn(network).map((one) => [one.peer, judge(network, one).verdict]);

test('nodes that log nothing for minutes are idle, not dead', { tags: 'slow' }, async () => {
  const network = await networkOf({ forMs: 300_000, peer: { gossipCount: 1 } });
  expect(network.overview.silences).toEqual([]);
  expect(headlineAt(network, 200_000)).toBe('3 seeds, 5 peers; all connected');
});

test.each([
  ['tcp', { transport: 'tcp' }, '3 seeds, 5 peers'],
  ['tls', { transport: 'tls' }, '3 seeds, 5 peers'],
  ['a mesh', { overlay: 'mesh', seeds: 0 }, '5 peers'],
  ['udp', { transport: 'udp', seeds: 0 }, '5 peers'],
] as const)('a healthy network over %s is whole', { tags: 'slow' }, async (_, plan, counts) => {
  expect(headlineAt(await networkOf(plan), 15_000)).toBe(`${counts}; all connected`);
});

test.each([
  ['busy', quickPeers],
  ['idle', { ...quickPeers, gossipCount: 1 }],
])(
  'a peer that is %s when it is killed is silent from at most one liveness interval earlier (A11)',
  { tags: 'slow' },
  async (_, peer) => {
    const network = await networkOf({
      peer,
      faults: [{ kind: 'crash', atMs: 16_500, node: 'peer 3', forMs: null }],
      forMs: 25_000,
    });
    const [silence, ...others] = network.overview.silences;
    expect([silence?.node, silence?.toMs, others]).toEqual([address(6003), undefined, []]);
    expect(startMs + 16_500 - (silence?.fromMs ?? 0)).toSatisfy((ms) => ms >= 0 && ms <= 1_000);
    expect(headlineAt(network, 18_000)).toMatch(
      /^3 seeds, 4 peers; peer 6003 silent since 1[56]\.\d s$/,
    );
    expect(headlineAt(network, 24_000)).toBe('3 seeds, 4 peers; all connected');
    expect(verdictsOf(network)).toEqual([[address(6003), 'right']]);
  },
);

test('an idle seed that is killed is silent from when its peers lose it until it restarts', {
  tags: 'slow',
}, async () => {
  const network = await networkOf({
    faults: [{ kind: 'crash', atMs: 12_000, node: 'seed 2', forMs: 5_000 }],
  });
  expect([11_900, 14_000].map((ms) => headlineAt(network, ms))).toEqual([
    '3 seeds, 5 peers; all connected',
    '2 seeds, 5 peers; seed 5002 silent since 12.0 s',
  ]);
  // Its list is empty again, and that is no removal.
  const entries = compareSeeds(network.stateAt(startMs + 17_000)).map(({ entries }) => entries[1]);
  expect(new Set(entries)).toEqual(new Set(['absent']));
});

test('a peer that is suspended twice has two accusations, and both are right', {
  tags: 'slow',
}, async () => {
  const stop = (atMs: number) => ({ kind: 'stop', atMs, forMs: 6_000, node: 'peer 2' }) as const;
  const network = await networkOf({ forMs: 40_000, faults: [stop(5_000), stop(25_000)] });
  expect(headlineAt(network, 9_000)).toMatch(/peer 6002 suspended since [56]\.\d s/);
  expect(headlineAt(network, 22_000)).toBe('3 seeds, 5 peers; all connected');
  expect(verdictsOf(network)).toEqual([
    [address(6002), 'right'],
    [address(6002), 'right'],
  ]);
});

test('a report that comes after the restart of a peer is late, not false', async () => {
  const peer = address(6002);
  const strike = (strikes: number) =>
    logLine(6001, 4_000 + 1_000 * strikes, { event: 'strike', neighbor: peer, strikes });
  const report = logLine(6001, 7_000, { event: 'dead-reported', peer, message: 'Dead Node' });
  const { network } = await open(
    folderWith({
      'peerlog_6001.txt': [
        started(6001),
        linked(6001, 1, peer),
        ...[1, 2, 3].map(strike),
        report,
      ].join(''),
      'peerlog_6002.txt': started(6002) + started(6002, 6_500, 2),
    }),
  );
  expect(verdictsOf(network)).toEqual([[peer, 'late']]);
});

test('a logged liveness reply is the last answer before a strike, and ends the strike', async () => {
  const neighbor = address(6002);
  const reply = (afterMs: number) =>
    logLine(6001, afterMs, {
      event: 'liveness-received',
      message: 'Liveness Reply:1.5',
      from: neighbor,
    });
  const strike = logLine(6001, 3_010, { event: 'strike', neighbor, strikes: 1 });
  const { network } = await open(
    folderWith({
      'peerlog_6001.txt':
        started(6001) + linked(6001, 1, neighbor) + reply(1_001) + strike + reply(3_500),
      'peerlog_6002.txt': started(6002) + made(6002, 4_000),
    }),
  );
  expect(accusationsIn(network)[0]?.marks[0]?.heard).toEqual({
    atMs: startMs + 1_001,
    line: 'peerlog_6001.txt:3',
  });
  expect([3_499, 3_500].map((ms) => headlineAt(network, ms))).toEqual([
    '2 peers; no peer has a neighbor',
    '2 peers; all connected',
  ]);
});

test('strikes from before its restart do not cut a peer off', { tags: 'slow' }, async () => {
  const network = await networkOf({
    peer: {},
    forMs: 60_000,
    faults: [{ kind: 'crash', atMs: 5_000, forMs: 32_000, node: 'peer 3' }],
  });
  expect(headlineAt(network, 38_000)).toBe('3 seeds, 5 peers; all connected');
});

test.each([
  ['one of three peers has lost its connection', ['closed'], '1 seed'],
  ['one of three peers times out', ['timed-out'], '1 seed'],
  ['two of three peers time out', ['timed-out', 'timed-out'], '0 seeds'],
  ['its port refuses a peer', ['refused'], '0 seeds'],
])('an idle seed is judged by the peers: %s', async (_, reasons, count) => {
  const seed = address(5001);
  const logs = [6001, 6002, 6003].map((port, index) => {
    const lines = [
      started(port),
      logLine(port, 5, { event: 'registered', seed, kind: 'hearsay', message: 'x', from: seed }),
      // This seed has never started.
      logLine(port, 6, { event: 'seed-lost', seed: address(5002), reason: 'refused', retryMs: 1 }),
      ...reasons
        .slice(index, index + 1)
        .map((reason) =>
          logLine(port, 900, { event: 'seed-lost', seed, reason: reason as SeedLoss, retryMs: 1 }),
        ),
    ];
    return [`peerlog_${port}.txt`, lines.join('')];
  });
  const { network } = await open(
    folderWith({ 'seedlog_5001.txt': started(5001), ...Object.fromEntries(logs) }),
  );
  expect(headlineAt(network, 900).split(',')[0]).toBe(count);
});

test('reports across a cut are false, and make no peer silent', { tags: 'slow' }, async () => {
  const network = await networkOf({
    faults: [{ kind: 'cut', atMs: 5_000, forMs: 8_000, from: ['peer 1'], to: ['peer 4'] }],
  });
  expect(verdictsOf(network).sort()).toEqual([
    [address(6001), 'false'],
    [address(6004), 'false'],
  ]);
  expect(network.overview.silences).toEqual([]);
});

test.each([1, 2, 3, 4, 5, 6])(
  'with churn, each running peer is shown so, and each reported one is not (rng %i)',
  { tags: 'slow' },
  async (rng) => {
    const { files, trueTimes } = simulate({
      rng,
      peers: 12,
      forMs: 60_000,
      peer: quickPeers,
      churn: { sessionMs: [10_000, 40_000], awayMs: 8_000 },
    });
    const { network } = await open(folderWith(files));
    const verdicts = verdictsOf(network).map(([, verdict]) => verdict);
    expect(verdicts).toContain('right');
    expect(verdicts).not.toContain('false');
    // A node that writes a line runs.
    for (const [id, atMs] of trueTimes) {
      const node = address(Number(/\d+/.exec(id)?.[0]));
      const isSilent = network.overview.silences.some(
        (one) =>
          one.node === node &&
          one.fromMs < atMs - 1 &&
          atMs < (one.toMs ?? Number.POSITIVE_INFINITY),
      );
      if (isSilent) expect.fail(`${id} was written in a silence`);
    }
  },
);

test('hops follow the senders in the lines, even if each clock says the opposite', async () => {
  const { network, recording } = await open(
    folderWith({
      'peerlog_6001.txt': started(6001) + made(6001, 9_000),
      'peerlog_6002.txt': started(6002) + received(6002, 5_000, 6001),
      'peerlog_6003.txt': started(6003) + received(6003, 1_000, 6002),
      'peerlog_6004.txt': started(6004),
      'peerlog_6005.txt': started(6005, 10_000),
    }),
  );
  const receipts = recording.queries(false).select('peerlog_6003.txt:2')?.receiptLines ?? [];
  const spread = spreadOf(network, receipts);
  expect(spread?.hops.map(({ node, depth }) => [node, depth])).toEqual([
    [address(6001), 0],
    [address(6002), 1],
    [address(6003), 2],
  ]);
  // 6005 started later.
  expect(spread?.missed).toEqual([address(6004)]);
});

test('a peer with a gap in its log, or without a log, is unknown and not missed', async () => {
  const { network, recording } = await open(
    folderWith({
      'peerlog_6001.txt': started(6001) + linked(6001, 1, address(6009)) + made(6001, 1_000),
      'peerlog_6002.txt': started(6002) + logLine(6002, 2_000, { event: 'left-out', count: 7 }),
      'peerlog_6003.txt': `${started(6003) + received(6003, 1_500, 6001).slice(0, 60)}\n${made(6003, 2_000, 2)}`,
    }),
  );
  const spread = spreadOf(
    network,
    recording.queries(false).select('peerlog_6001.txt:3')?.receiptLines ?? [],
  );
  expect([spread?.missed, spread?.unknown]).toEqual([[], [6002, 6003, 6009].map(address)]);
  expect(headlineAt(network, 1_000)).toContain(
    'peer 6002 and peer 6003 partly unknown; peer 6009 without a log',
  );
});

test('senders without a log, and lines that name each other, still give each peer one hop', async () => {
  const { network } = await open(folderWith({ 'peerlog_6001.txt': started(6001) }));
  const receipt = (node: string, from: string) => ({ node, from, atMs: startMs, line: node });
  const spread = spreadOf(network, [
    receipt('a', 'b'),
    receipt('b', 'a'),
    receipt('c', 'x'),
    receipt('d', 'd'),
  ]);
  expect(spread?.hops.map(({ node }) => node).sort()).toEqual(['a', 'b', 'c', 'd', 'x']);
  expect(spread?.author).toBeUndefined();
});

test("a seed's list is unknown from a gap until a status that is whole, or whose length fits", async () => {
  const counters = {
    unlisted: [],
    unlistedCount: 0,
    registrations: 0,
    reports: 0,
    refused: 0,
    removals: 0,
    links: 0,
    dropped: 0,
    lost: 0,
  };
  const status = (afterMs: number, listed?: number) =>
    logLine(5001, afterMs, {
      event: 'seed-status',
      peers: [address(6001)],
      ...counters,
      ...(listed && { listed }),
    });
  const lines = [
    started(5001),
    logLine(5001, 1_000, { event: 'listed', peer: address(6002) }),
    status(2_000, 2),
    status(3_000, 2),
    logLine(5001, 4_000, { event: 'dropped-more', count: 3 }),
    status(5_000, 9),
    status(6_000),
  ];
  const { network } = await open(
    folderWith({ 'seedlog_5001.txt': lines.join(''), 'peerlog_6002.txt': started(6002) }),
  );
  const entryAt = (ms: number) =>
    compareSeeds(network.stateAt(startMs + ms)).find(({ peer }) => peer === address(6002))
      ?.entries[0];
  expect([999, 1_000, 2_500, 3_500, 5_500, 6_000].map(entryAt)).toEqual([
    'absent',
    'listed',
    'listed',
    'unknown',
    'unknown',
    'removed',
  ]);
});

test('nodes are labelled by port, by IP where ports repeat, and in full where both do', () => {
  const names = ['10.0.0.1:6001', '10.0.0.1:6002', '10.0.0.2:6001', '[::1]:7000'];
  const nodes = names.map((name) => ({ name, role: 'peer', hasLog: true }) as const);
  const network = new Network({ nodes, spans: [], marks: [], silences: [] } as never);
  expect(names.map((name) => network.labelOf(name))).toEqual([
    '10.0.0.1:6001',
    '6002',
    '10.0.0.2',
    '7000',
  ]);
});
