/** How the page judges dead reports by the lines of the seeds. */
import type { ReportRefusal } from '@hearsay/common/reasons';
import { expect, test } from 'vitest';
import { folderWith } from '../../../test/kit/folders.js';
import { accusationsIn, decisionsOf, judge, originOf } from '../src/model/accusation.js';
import { address, logLine, made, networkOf, open, started } from './sample-logs.js';

const [peer, outsider, from] = [address(6001), address(7000), address(40_966)];

/** The lines in which a seed gets a report, and refuses it or removes the peer. */
function reportAt(
  seed: number,
  reason: string,
  { accused = peer, reporter = outsider, tag = '', about = '' } = {},
) {
  const message = `Dead Node:${accused}:1770000000.5:${reporter}${tag}`;
  const decision = { peer: about || accused, reporter };
  return (
    logLine(seed, 5_000, { event: 'dead-reported', peer: accused, message, from }) +
    logLine(
      seed,
      5_002,
      reason === 'reported'
        ? { event: 'removed', ...decision, reason, listed: 0 }
        : { event: 'report-refused', ...decision, reason: reason as ReportRefusal, from },
    )
  );
}

const seedLog = (port: number, lines: string) => ({
  [`seedlog_${port}.txt`]: started(port) + logLine(port, 10, { event: 'listed', peer }) + lines,
});
const livePeerLog = { 'peerlog_6001.txt': started(6001) + made(6001, 9_000) };

async function storiesIn(files: Record<string, string>) {
  const { network } = await open(folderWith(files));
  return accusationsIn(network).map((one) => ({
    text: judge(network, one).text,
    origin: originOf(network, one),
    decisions: decisionsOf(network, one).map(({ text }) => text),
  }));
}

test.each([
  ['refuses it', 'it answers', 'refused: it answers'],
  ['trusts it', 'reported', 'removed it'],
  ['does not list the peer', 'not on the list', 'did not list it'],
  ['is flooded', 'too many reports at once', 'refused: too many reports at once'],
])('a forged report is false and has its origin, if the seed %s', async (_, reason, decision) => {
  expect(await storiesIn({ ...seedLog(5001, reportAt(5001, reason)), ...livePeerLog })).toEqual([
    {
      text: 'False report: peer 6001 was running.',
      origin:
        `The report came to seed 5001 from ${from}. ` +
        `It names ${outsider} as its sender, which has no log here.`,
      decisions: [decision],
    },
  ]);
});

test('a forged report is false before any seed has decided', async () => {
  const [arrival] = reportAt(5001, '').split('\n');
  expect(await storiesIn({ ...seedLog(5001, `${arrival}\n`), ...livePeerLog })).toMatchObject([
    { text: 'False report: peer 6001 was running.', decisions: ['still listed it'] },
  ]);
});

test('the origin is the seed that got the report first, not one to which it was forwarded', async () => {
  const forwarded = seedLog(5001, reportAt(5001, 'reported', { tag: ':Hearsay/1' }));
  const firsthand = seedLog(5002, reportAt(5002, 'reported'));
  const [both] = await storiesIn({ ...forwarded, ...firsthand, ...livePeerLog });
  const [alone] = await storiesIn({ ...forwarded, ...livePeerLog });
  expect(both?.origin).toMatch(/^The report came to seed 5002 /);
  expect(alone?.origin).toMatch(/^The report was forwarded to seed 5001 /);
});

test.each(['it answers', 'reported'])(
  'a report that is forged in the name of the accused peer is no leave (%s)',
  async (reason) => {
    const seed = seedLog(5001, reportAt(5001, reason, { reporter: peer }));
    expect(await storiesIn({ ...seed, ...livePeerLog })).toMatchObject([
      {
        text: 'False report: peer 6001 was running.',
        origin: expect.stringContaining(
          'names peer 6001 as its sender, whose log has no such report',
        ),
      },
    ]);
  },
);

test.each([
  ['it answers', outsider, 'False report: peer 6001 answered a seed.'],
  ['it answers', peer, 'False report: peer 6001 answered a seed.'],
  ['reported', outsider, 'Unknown whether the report was right: peer 6001 has no log here.'],
  ['reported', peer, 'No death: peer 6001 left, and told its seeds.'],
])("with a seed's log alone, `%s` of a report by %s is: %s", async (reason, reporter, text) => {
  expect(await storiesIn(seedLog(5001, reportAt(5001, reason, { reporter })))).toMatchObject([
    { text },
  ]);
});

test.each([
  ['it answers', peer, 'False report: peer 6001 was running.'],
  ['2 of 2 peers at this IP answered', '', 'False report: 127.0.0.1 answered a seed.'],
])('a report without a port is judged by the decision `%s`', async (reason, about, text) => {
  const seed = seedLog(5001, reportAt(5001, reason, { accused: '127.0.0.1', about }));
  expect(await storiesIn({ ...seed, ...livePeerLog })).toMatchObject([
    { text, origin: expect.stringContaining(from) },
  ]);
});

test('a report by hand of a killed peer is right, although no neighbor has missed the peer yet', async () => {
  const files = { ...seedLog(5001, reportAt(5001, 'reported')), 'peerlog_6001.txt': started(6001) };
  expect(await storiesIn(files)).toMatchObject([
    { text: 'Correct report: peer 6001 was silent since 0.0 s.' },
  ]);
});

test('a report that reaches a seed late belongs to its reporter, and a replay of it does not', async () => {
  const [reporter, message] = [address(6002), `Dead Node:${peer}:1770000000.5:${address(6002)}`];
  const late = reportAt(5001, 'it answers', { reporter });
  const stories = await storiesIn({
    ...seedLog(5001, late + late.replaceAll(':05.', ':08.')),
    'peerlog_6001.txt': started(6001) + started(6001, 2_000, 2),
    'peerlog_6002.txt':
      started(6002) + logLine(6002, 1_000, { event: 'dead-reported', peer, message }),
  });
  expect(stories).toMatchObject([
    {
      text: expect.stringMatching(/^Correct report/),
      origin: undefined,
      decisions: ['refused: it answers'],
    },
    { text: 'False report: peer 6001 was running.', origin: expect.stringContaining(from) },
  ]);
});

test.each([
  [2, 'majority'],
  [5, 'alone'],
] as const)(
  'under random faults no honest report looks forged (rng %i, %s)',
  { tags: 'slow' },
  async (rng, decide) => {
    const peer = { livenessIntervalMs: 1_000, gossipCount: 2 };
    const network = await networkOf({
      rng,
      peers: 8,
      forMs: 90_000,
      troublesPerMinute: 10,
      peer,
      seed: { decide },
    });
    const origins = accusationsIn(network).map((one) => originOf(network, one));
    expect(new Set(origins)).toEqual(new Set([undefined]));
  },
);

test('a death right after a forged report does not hide that report', async () => {
  const stories = await storiesIn({
    ...seedLog(5001, reportAt(5001, 'it answers')),
    'peerlog_6001.txt': started(6001) + logLine(6001, 5_500, { event: 'stopped', reason: 'quit' }),
    'peerlog_6002.txt':
      started(6002) + logLine(6002, 6_000, { event: 'dead-reported', peer, message: 'Dead Node' }),
  });
  expect(stories.map(({ text }) => text)).toEqual([
    'False report: peer 6001 was running.',
    'Correct report: peer 6001 had stopped at 5.5 s.',
  ]);
});

test.each([
  ['crash', {}, ['did not list it', 'removed it', 'removed it']],
  ['leave', {}, ['did not list it', 'removed it', 'removed it']],
  ['leave', { trustReports: true }, ['did not list it', 'removed it', 'removed it']],
  ['leave', { decide: 'majority' }, ['removed it', 'removed it', 'removed it']],
] as const)(
  'no seed seems to refuse the true report of a %s (%o)',
  { tags: 'slow' },
  async (kind, seed, decisions) => {
    const faults = [{ kind, atMs: 5_000, forMs: null, node: 'peer 2' }];
    const network = await networkOf({ seed, faults, forMs: 12_000 });
    expect(
      accusationsIn(network).map((one) => [
        judge(network, one).verdict,
        originOf(network, one),
        decisionsOf(network, one)
          .map(({ text }) => text)
          .sort(),
      ]),
    ).toEqual([[kind === 'leave' ? 'left' : 'right', undefined, decisions]]);
  },
);
