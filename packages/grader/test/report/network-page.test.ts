/** The events that the lab writes beside a report, as the page reads them back. */

import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { accusationsIn, judge } from '@hearsay/web/model/accusation';
import { headlineOf } from '@hearsay/web/model/headline';
import { Network } from '@hearsay/web/model/network';
import { compareSeeds } from '@hearsay/web/model/seed-lists';
import { spreadOf } from '@hearsay/web/model/spread';
import type { Run } from '@hearsay/web/read/events-file';
import { openFolder } from '@hearsay/web/read/open-folder';
import { expect, test } from 'vitest';
import { scratchFolder } from '../../../../test/kit/folders.js';
import type { RunEvent, WireMessage } from '../../src/history/run-event.js';
import { eventTextOf } from '../../src/report/event-text.js';
import { gradeView } from '../../src/report/grade-view.js';
import { writeGrade, writeRun } from '../../src/report/write-report.js';
import type { ScenarioReport } from '../../src/run/outcome.js';
import { report, sampleGrade } from './sample-reports.js';

async function runsIn(folder: string): Promise<readonly Run[]> {
  const opened = await openFolder(folder);
  if (!opened.ok) throw new Error(opened.error);
  return opened.value.runs;
}

async function shown(events: readonly RunEvent[], more: Partial<ScenarioReport> = {}) {
  const starts = ['seed 1', 'peer 1', 'peer 2', 'peer 3'].map(
    (node): RunEvent => ({ atMs: 0, kind: 'started', node }),
  );
  const folder = scratchFolder();
  writeRun('one', [report('one', { events: [...starts, ...events], ...more })], folder);
  const [{ recording }] = (await runsIn(folder)) as [Run];
  const network = new Network(recording.overview(false));
  const query = { run: '', isAligned: false, atMs: 0, line: '', node: '', filter: '' };
  const [sent] = recording.queries(false).around({ ...query, show: 'messages' });
  const spread = spreadOf(
    network,
    recording.queries(false).select(sent?.id ?? '')?.receiptLines ?? [],
  );
  const hops = spread?.hops.map(({ node, depth }) => `${depth} ${node}`);
  return {
    network,
    hops,
    spread,
    headlineAt: (ms: number) => headlineOf(network, network.stateAt(ms)),
  };
}

function said(atMs: number, from: string, to: string, message: WireMessage): RunEvent {
  return { atMs, kind: 'said', connection: 1, from, to, message, text: message.kind };
}
const gossip = { kind: 'gossip', id: '1 one' } as const;

test('each link of the report to evidence leads to that very event in the page', {
  tags: 'slow',
}, async () => {
  const [folder, grade] = [scratchFolder(), sampleGrade()];
  writeGrade(gradeView(grade), folder);
  const runs = await runsIn(folder);
  const links = [
    ...readFileSync(join(folder, 'report.html'), 'utf8').matchAll(
      /"network\.html#([^"]*evidence[^"]*)"/g,
    ),
  ];
  const pieces = grade.reports.flatMap(({ outcomes }) =>
    outcomes.flatMap(({ verdict, evidence }) => (verdict === 'pass' ? [] : evidence)),
  );
  expect([links.length, pieces.length > 5]).toEqual([pieces.length, true]);
  for (const [, link = ''] of links) {
    const { run, verdict, evidence } = Object.fromEntries(
      new URLSearchParams(link.replaceAll('&amp;', '&')),
    );
    const outcome = grade.reports
      .find(({ id }) => id === run)
      ?.outcomes.find(({ name }) => name === verdict);
    const event = outcome?.evidence[Number(evidence) - 1] as RunEvent;
    const { recording, verdicts } = runs.find(({ id }) => id === run) as Run;
    const id = verdicts.find(({ name }) => name === verdict)?.evidence[Number(evidence) - 1] ?? '';
    const { description, text = '' } = eventTextOf(event);
    expect(recording.queries(false).select(id)).toMatchObject({
      atMs: event.atMs,
      place: description,
      text: expect.stringContaining(text),
    });
  }
});

test('the folder of one scenario shows only that scenario', { tags: 'slow' }, async () => {
  const folder = scratchFolder();
  writeRun('two', [report('first'), report('second', { folder: 'runs/x/second-again' })], folder);
  mkdirSync(join(folder, 'second-again'));
  expect((await runsIn(join(folder, 'second-again'))).map(({ id }) => id)).toEqual(['second']);
});

test('the first copy of a message at each peer is its hop, and a lost datagram is none', async () => {
  const { hops } = await shown([
    { ...said(10, 'peer 1', 'peer 3', gossip), lost: true } as RunEvent,
    said(11, 'peer 1', 'peer 2', gossip),
    said(12, 'peer 2', 'peer 3', gossip),
    said(13, 'peer 3', 'peer 1', gossip),
    said(14, 'peer 1', 'peer 3', gossip),
  ]);
  expect(hops).toEqual(['0 peer 1', '1 peer 2', '2 peer 3']);
});

test('where the proxy cannot read the messages, the logs give hops and neighbors', async () => {
  const line = { kind: 'logged', file: 'log', line: 1, text: '' } as const;
  const { hops, headlineAt } = await shown([
    { ...line, atMs: 5, node: 'peer 1', event: 'neighbor', about: 'peer 2' },
    { ...line, atMs: 10, node: 'peer 2', event: 'received', id: 'a', from: 'peer 1' },
    { ...line, atMs: 20, node: 'peer 1', event: 'made', id: 'a' },
  ]);
  expect([hops, headlineAt(30)]).toEqual([
    ['0 peer 1', '1 peer 2'],
    '1 seed, 3 peers; peer 3 without a neighbor',
  ]);
});

test('requests without a reply are strikes, and a cut makes the report false (A10, A11)', async () => {
  const ask = (atMs: number) => said(atMs, 'peer 1', 'peer 2', { kind: 'liveness-request' });
  const { network, headlineAt } = await shown([
    said(500, 'peer 1', 'peer 3', gossip),
    ask(1_000),
    said(1_005, 'peer 2', 'peer 1', { kind: 'liveness-reply' }),
    { atMs: 1_500, kind: 'cut', between: ['peer 1', 'peer 2'] },
    // The last is sent again over a new connection.
    ...[2_000, 3_000, 4_000, 4_020].map(ask),
    said(5_000, 'peer 1', 'seed 1', {
      kind: 'dead-node',
      dead: 'peer 2',
      by: 'peer 1',
      lacks: undefined,
    }),
  ]);
  expect([1_200, 1_600].map(headlineAt)).toEqual([
    '1 seed, 3 peers; all connected',
    '1 seed, 3 peers; peer 2 without a neighbor',
  ]);
  const accusations = accusationsIn(network);
  expect(
    accusations.map(({ marks }) =>
      marks.map(({ kind, atMs, heard }) => `${kind} ${atMs} ${heard?.atMs}`),
    ),
  ).toEqual([['strike 2000 1005', 'strike 3000 1005', 'strike 4000 1005', 'report 5000 1005']]);
  expect(accusations.map((one) => judge(network, one).text)).toEqual([
    'False report: peer 2 was running, but cut off from peer 1.',
  ]);
});

test.each([
  ['lacks the peer', [['peer 1']], 'removed'],
  ['still has it', [['peer 1', 'peer 2']], 'listed'],
  ['never comes', [], 'unknown'],
])(
  'of a seed that logs nothing, the next list tells what became of a report: it %s (A12)',
  async (_, lists, entry) => {
    const { network } = await shown([
      said(10, 'peer 2', 'seed 1', { kind: 'register', peer: 'peer 2' }),
      said(500, 'peer 1', 'seed 1', {
        kind: 'dead-node',
        dead: 'peer 2',
        by: 'peer 1',
        lacks: undefined,
      }),
      ...lists.flatMap((peers) => [
        said(9_000, 'lab', 'seed 1', { kind: 'list-request' }),
        said(9_001, 'seed 1', 'lab', { kind: 'list', peers }),
      ]),
    ]);
    const entryAt = (ms: number) => compareSeeds(network.stateAt(ms))[1]?.entries[0];
    expect([5, 20, 600].map(entryAt)).toEqual(['absent', 'listed', entry]);
  },
);

test('a guest that ignores requests on purpose is not reported falsely (A11)', async () => {
  const { network } = await shown([
    said(500, 'guest 1', 'peer 1', gossip),
    said(1_000, 'peer 1', 'guest 1', { kind: 'liveness-request' }),
    said(2_000, 'peer 1', 'seed 1', {
      kind: 'dead-node',
      dead: 'guest 1',
      by: 'peer 1',
      lacks: undefined,
    }),
  ]);
  expect(accusationsIn(network).map((one) => judge(network, one).verdict)).toEqual(['unknown']);
});

test('reports of one death are one accusation, however far apart', async () => {
  const reportBy = (by: string, atMs: number) =>
    said(atMs, by, 'seed 1', { kind: 'dead-node', dead: 'peer 3', by, lacks: undefined });
  const killed = { atMs: 100, kind: 'ended', node: 'peer 3', asked: true, how: 'SIGKILL' } as const;
  const { network } = await shown([killed, reportBy('peer 1', 3_000), reportBy('peer 2', 12_000)]);
  expect(accusationsIn(network).map((one) => judge(network, one).text)).toEqual([
    'Correct report: peer 3 was killed at 0.1 s.',
  ]);
});

test('a reply that the adapter does not know is no strike', async () => {
  const ask = (atMs: number) => said(atMs, 'peer 1', 'peer 2', { kind: 'liveness-request' });
  const { network } = await shown([
    ask(1_000),
    said(1_005, 'peer 2', 'peer 1', { kind: 'other' }),
    ask(2_000),
  ]);
  expect(accusationsIn(network)).toEqual([]);
});

test('after the last event that a report has kept, no peer counts as missed', async () => {
  const { spread, network } = await shown([said(10, 'peer 1', 'peer 2', gossip)], {
    factsLeftOut: 70_000,
  });
  expect([spread?.missed, spread?.unknown]).toEqual([[], ['peer 3']]);
  expect(network.overview.notes).toEqual(['The last 70,000 events were too many to keep.']);
});
