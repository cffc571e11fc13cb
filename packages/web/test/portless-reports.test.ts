/** How the page reads reports that name only IPs, as `--format literal` sends them. */
import { formatLogLine } from '@hearsay/common/log/log-line';
import { TestCluster, type TestClusterOptions } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { folderWith } from '../../../test/kit/folders.js';
import { accusationsIn, decisionsOf, judge, originOf } from '../src/model/accusation.js';
import { notableMarks } from '../src/model/narration.js';
import { Network } from '../src/model/network.js';
import { address, logLine, made, open, started } from './sample-logs.js';

function storiesIn(network: Network) {
  const stories = accusationsIn(network).map((one) => ({
    peer: network.labelOf(one.peer),
    verdict: judge(network, one).verdict,
    hasSender: originOf(network, one) === undefined,
    decisions: decisionsOf(network, one)
      .map(({ text }) => text)
      .sort(),
  }));
  return stories.sort((a, b) => a.peer.localeCompare(b.peer));
}

const decisions = ['did not list it', 'removed it', 'removed it'];

describe.each<[string, number, TestClusterOptions]>([
  ['at one IP', 5, {}],
  ['at one IP', 3, { rng: 2 }],
  ['with an IP each', 5, { ipOf: (port) => `10.0.0.${port - 6_000}` }],
])('of literal peers %s (%d)', (_, count, options) => {
  async function networkAfter(act: (cluster: TestCluster) => void, wantedLogs = /./) {
    const cluster = new TestCluster({ ...options, peer: { format: 'literal' } }).startSeeds();
    cluster.startPeers(count);
    cluster.simulator.run({ forMs: 5_000 });
    act(cluster);
    cluster.simulator.run({ forMs: 15_000 });
    const logs = [...cluster.seeds.values(), ...cluster.peers.values()].map(
      ({ address, records }) =>
        [
          `${records[0]?.role}log_${address.port}.txt`,
          `${records.map(formatLogLine).join('\n')}\n`,
        ] as const,
    );
    const files = Object.fromEntries(logs.filter(([name]) => wantedLogs.test(name)));
    return (await open(folderWith(files))).network;
  }

  test.each([[[6002]], [[6002, 6003]]])(
    'the killed %j are rightly reported, and no other',
    { tags: 'slow' },
    async (ports) => {
      const network = await networkAfter((cluster) => {
        for (const port of ports) cluster.peerAt(port).kill();
      });
      expect(storiesIn(network)).toEqual(
        ports.map((port) => ({ peer: `${port}`, verdict: 'right', hasSender: true, decisions })),
      );
      expect(notableMarks(network).filter(({ kind }) => kind === 'refusal')).toEqual([]);
    },
  );

  test("the killed one is found without its reporters' logs", async () => {
    const network = await networkAfter((cluster) => cluster.peerAt(6002).kill(), /seed|6002/);
    expect(storiesIn(network)).toEqual([
      { peer: '6002', verdict: 'right', hasSender: false, decisions },
    ]);
  });

  test('one that leaves is no death', async () => {
    const network = await networkAfter((cluster) => cluster.type(6002, '/leave'));
    expect(storiesIn(network)).toMatchObject([{ peer: '6002', verdict: 'left', decisions }]);
  });
});

test('a report by hand is no goodbye, and a live page names its peer once the seed has decided', async () => {
  const [ip, from] = ['127.0.0.1', address(40_966)];
  const { network: whole } = await open(
    folderWith({
      'peerlog_6001.txt': started(6001) + made(6001, 9_000),
      'peerlog_6002.txt': started(6002),
      'seedlog_5001.txt': [
        started(5001),
        ...[6001, 6002].map((port) => logLine(5001, 10, { event: 'listed', peer: address(port) })),
        logLine(5001, 5_000, {
          event: 'dead-reported',
          peer: ip,
          message: `Dead Node:${ip}:1770000000.5:${ip}`,
          from,
        }),
        logLine(5001, 5_001, {
          event: 'removed',
          peer: address(6002),
          reason: 'reported',
          listed: 1,
          reporter: ip,
        }),
        logLine(5001, 5_002, {
          event: 'report-refused',
          peer: ip,
          reason: '1 of 2 peers at this IP answered',
          reporter: ip,
          from,
        }),
      ].join(''),
    }),
  );
  const { overview } = whole;
  const later = overview.marks.filter(({ kind }) => kind === 'remove' || kind === 'refusal');
  const early = new Network({
    ...overview,
    marks: overview.marks.filter((one) => !later.includes(one)),
  });
  expect(storiesIn(early)).toMatchObject([
    { peer: ip, verdict: 'unknown', decisions: ['unknown'] },
  ]);
  expect(notableMarks(early).map(({ kind }) => kind)).toContain('arrival');
  for (const network of [whole, new Network({ ...overview, isUpdate: true, marks: later }, early)])
    expect(storiesIn(network)).toMatchObject([
      { peer: '6002', verdict: 'right', decisions: ['removed it'] },
    ]);
});
