/** The moment at which the page opens, its headline after an end, and its sentence on the seeds. */
import { expect, test } from 'vitest';
import { folderWith } from '../../../test/kit/folders.js';
import { headlineOf } from '../src/model/headline.js';
import { agreementOf, compareSeeds } from '../src/model/seed-lists.js';
import { eventsFormat } from '../src/read/events-file.js';
import { address, headlineAt, logLine, networkOf, open, started, startMs } from './sample-logs.js';

/** @param logs by port: the lines after the start. */
async function networkWith(logs: Record<number, string>, decide = 'alone') {
  const files = Object.entries(logs).map(([port, lines]) => [
    `${port}.log`,
    started(Number(port)).replace('probeIntervalMs=1', `$& decide=${decide}`) + lines,
  ]);
  return (await open(folderWith(Object.fromEntries(files)))).network;
}

const stopped = (port: number, afterMs: number, reason = 'SIGINT') =>
  logLine(port, afterMs, { event: 'stopped', reason });
const left = (port: number, afterMs: number, reason = 'left') =>
  logLine(port, afterMs, { event: 'left', seeds: [] }) + stopped(port, afterMs + 500, reason);
const reported = (port: number, afterMs: number) =>
  logLine(port, afterMs, { event: 'dead-reported', peer: address(6001), message: 'Dead Node' });

test.each([
  ['after a /leave', left(6001, 18_000), stopped(6002, 20_000), 19_999],
  [
    'after a /leave that Ctrl-C cuts short',
    left(6001, 19_600, 'SIGINT'),
    stopped(6002, 20_000),
    19_999,
  ],
  [
    'before the first Ctrl-C in terminal after terminal',
    stopped(6001, 13_000),
    stopped(6002, 17_000),
    12_999,
  ],
  ['before all peers leave together', left(6001, 19_000), left(6002, 19_100), 18_999],
  ['after a /quit long before', stopped(6001, 9_000, 'quit'), stopped(6002, 20_000), 19_999],
  [
    'after a Ctrl-C that was reported',
    stopped(6001, 16_000),
    reported(6002, 19_000) + stopped(6002, 20_000),
    19_999,
  ],
  ['at the end while a peer runs', stopped(6001, 20_000), '', 20_200],
])('the page opens %s', async (_, first, second, afterMs) => {
  const network = await networkWith({ 6001: first, 6002: second, 5001: stopped(5001, 20_200) });
  expect(network.lastMomentMs - startMs).toBe(afterMs);
});

test.each([
  ['seeds that decide alone', {}],
  ['seeds that vote', { seed: { decide: 'majority' } }],
  ['a mesh', { overlay: 'mesh' }],
] as const)(
  'at no moment of a leave does anything look faulty, with %s',
  { tags: 'slow' },
  async (_, plan) => {
    const faults = [{ kind: 'leave', atMs: 5_000, forMs: null, node: 'peer 2' } as const];
    const network = await networkOf({ ...plan, faults, forMs: 8_000 });
    const states = Array.from({ length: 1_000 }, (_, ms) => network.stateAt(startMs + 5_000 + ms));
    const headlines = new Set(
      states.map((state) => headlineOf(network, state).replace('3 seeds, ', '')),
    );
    expect([...headlines]).toEqual([
      '4 peers; all connected; peer 6002 leaving',
      '4 peers; all connected',
    ]);
    expect(states.flatMap(compareSeeds).filter(({ problem }) => problem)).toEqual([]);
    const ends = [states[0], states.at(-1)].map((state) => state?.get(address(6002)));
    expect(ends.map((peer) => [peer?.life, peer?.neighbors.size])).toEqual([
      ['leaving', 0],
      ['left', 0],
    ]);
  },
);

test.each([
  ['seeds that vote', { seed: { decide: 'majority' } }, '3 seeds, '],
  ['a mesh', { overlay: 'mesh' }, ''],
  ['udp', { transport: 'udp' }, ''],
] as const)(
  'the headline names a killed peer until the network has healed, with %s',
  { tags: 'slow' },
  async (_, plan, seeds) => {
    const faults = [{ kind: 'crash', atMs: 5_500, forMs: null, node: 'peer 3' } as const];
    const network = await networkOf({ ...plan, faults, forMs: 14_000 });
    expect(headlineAt(network, 7_000)).toContain('peer 6003 silent since');
    expect(headlineAt(network, 13_000)).toBe(`${seeds}4 peers; all connected`);
  },
);

test.each([
  ['kill', 'killed'],
  ['stop', 'stopped'],
  ['suspend', 'suspended'],
])("after the event %s in a scenario's run, a peer is shown as %s", async (kind, life) => {
  const texts = { run: 'one', title: '', subject: '', folder: '' };
  const header = { ...eventsFormat, ...texts, endMs: 3_000, notes: [], verdicts: [] };
  const peer = { node: 'peer 1', role: 'peer', place: '' };
  const lines = [header, { ...peer, atMs: 0, kind: 'start' }, { ...peer, atMs: 1_000, kind }];
  const text = lines.map((line) => `${JSON.stringify(line)}\n`).join('');
  const { network } = await open(folderWith({ 'events.ndjson': text }));
  const lives = [500, 2_000].map((atMs) => network.stateAt(atMs).get('peer 1')?.life);
  expect(lives).toEqual(['running', life]);
});

const listed = (seed: number) => logLine(seed, 10, { event: 'listed', peer: address(6001) });
const removed = (seed: number) =>
  listed(seed) +
  logLine(seed, 20, { event: 'removed', peer: address(6001), reason: 'evicted', listed: 0 });
const gap = (seed: number) => logLine(seed, 30, { event: 'left-out', count: 1 });
const down = (seed: number) => stopped(seed, 30);
const absent = () => '';
const differ =
  'The seeds agree: their lists differ only because each peer registers with a majority, not all.';
const disagree = 'The seeds disagree about peer 6001.';

test.each([
  [[listed, listed, listed], 'alone', 'The seeds agree: they have the same list of 1 peer.', false],
  [[listed, listed, absent], 'alone', differ, false],
  [
    [listed, listed, removed],
    'alone',
    'The seeds agree by majority: only a minority has removed peer 6001.',
    false,
  ],
  [[listed, removed, removed], 'alone', disagree, true],
  [[listed, removed, down], 'alone', disagree, true],
  [[listed, listed, absent], 'majority', disagree, true],
  [[listed, listed, removed], 'majority', disagree, true],
  [[listed, absent, absent], 'alone', 'The seeds agree, but too few of them list peer 6001.', true],
  [
    [listed, listed, down],
    'majority',
    'The running seeds agree: they have the same list of 1 peer.',
    false,
  ],
  [
    [listed, listed, gap],
    'alone',
    'The seeds with complete logs agree: they have the same list of 1 peer.',
    false,
  ],
  [[listed, gap, gap], 'alone', 'The logs do not show whether the seeds agree.', false],
  [
    [listed, down, down],
    'alone',
    'Only one seed is running, so there are no lists to compare.',
    false,
  ],
  [[down, down, down], 'alone', 'No seed is running.', false],
])(
  'of seeds with %o that decide by `%s`, the page says: %s',
  async (logs, decide, sentence, isOdd) => {
    const seeds = Object.fromEntries(logs.map((log, index) => [5001 + index, log(5001 + index)]));
    const network = await networkWith({ ...seeds, 6001: '' }, decide);
    const state = network.stateAt(startMs + 30);
    expect([agreementOf(network, state), compareSeeds(state)[0]?.isOdd]).toEqual([sentence, isOdd]);
    expect(headlineOf(network, state).includes('the seeds disagree')).toBe(sentence === disagree);
  },
);

test('a stopped peer is in the headline, but is no fault, until the seeds have removed it', async () => {
  const removal = (seed: number) =>
    logLine(seed, 900, { event: 'removed', peer: address(6001), reason: 'silent', listed: 0 });
  const network = await networkWith({
    5001: listed(5001) + removal(5001),
    5002: listed(5002) + removal(5002),
    6001: stopped(6001, 100),
  });
  const state = network.stateAt(startMs + 500);
  expect(agreementOf(network, state)).toBe('The seeds agree, but have not removed peer 6001 yet.');
  expect(compareSeeds(state)).toMatchObject([{ problem: 'stopped, but listed', isOdd: false }]);
  expect([500, 900].map((ms) => headlineAt(network, ms))).toEqual([
    '2 seeds, 0 peers; peer 6001 stopped at 0.1 s',
    '2 seeds, 0 peers',
  ]);
});
