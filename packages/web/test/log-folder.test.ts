/** Reading folders as people have them: growing, rotated, saved by other systems, or hostile. */
import { execFileSync } from 'node:child_process';
import {
  appendFileSync,
  readdirSync,
  renameSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { formatJsonLine, parseLogLine } from '@hearsay/common/log/log-line';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { folderWith } from '../../../test/kit/folders.js';
import { Network } from '../src/model/network.js';
import type { Recording } from '../src/model/recording.js';
import type { LinesQuery } from '../src/model/source.js';
import { eventOfLogLine } from '../src/read/log-line-event.js';
import { openFolder } from '../src/read/open-folder.js';
import {
  address,
  linked,
  logLine,
  made,
  open,
  quickPeers,
  received,
  simulate,
  started,
  startMs,
} from './sample-logs.js';

const { files } = simulate({
  peers: 5,
  forMs: 12_000,
  peer: quickPeers,
  faults: [{ kind: 'crash', atMs: 4_000, node: 'peer 3', forMs: null }],
});

function linesOf(recording: Recording, query: Partial<LinesQuery> = {}) {
  const base = {
    run: '',
    isAligned: false,
    atMs: startMs,
    line: '',
    show: 'all',
    node: '',
    filter: '',
  } as const;
  return recording.queries(false).around({ ...base, ...query });
}

const asJson = (line: string): string => {
  const entry = parseLogLine(line);
  return entry.ok ? formatJsonLine(entry.value) : line;
};

const utf16 = (text: string) => Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`, 'utf16le');

test.each([
  ['with CRLF', (text: string) => text.replaceAll('\n', '\r\n')],
  ['with CR alone', (text: string) => text.replaceAll('\n', '\r')],
  ['with spaces at the ends of lines', (text: string) => text.replaceAll('\n', '  \n')],
  ['with a byte order mark', (text: string) => `\ufeff${text}`],
  ['in UTF-16, as from PowerShell', utf16],
  ['in big-endian UTF-16', (text: string) => utf16(text).swap16()],
  ['without a last line end', (text: string) => text.trimEnd()],
  ['as JSON', (text: string) => text.split('\n').map(asJson).join('\n')],
])('logs %s show the same network', async (_, convert) => {
  const folder = folderWith(
    Object.fromEntries(Object.entries(files).map(([name, text]) => [name, convert(text)])),
  );
  for (const name of readdirSync(folder)) utimesSync(join(folder, name), 1, 1);
  const [clean, converted] = [await open(folderWith(files)), await open(folder)];
  expect(converted.network.overview).toEqual({ ...clean.network.overview, isLive: false });
});

test('logs that were collected into a subfolder for each machine are one network', async () => {
  const { network } = await open(
    folderWith({
      'a/peerlog_6001.txt': started(6001),
      'b/peerlog_6001.txt': started(6002),
      'c/web.log': started(6003),
    }),
  );
  expect(network.nodes.map(({ name }) => name)).toEqual([6001, 6002, 6003].map(address));
});

test('a subfolder beside logs is another network', async () => {
  const { network } = await open(
    folderWith({ 'peerlog_6001.txt': started(6001), 'graph/peerlog_5000.txt': started(6002) }),
  );
  expect(network.nodes.map(({ name }) => name)).toEqual([address(6001)]);
});

test('the old logs of a restarted peer belong to the network, and those of an earlier network do not', async () => {
  const { network } = await open(
    folderWith({
      'seedlog_5001.txt.1': started(5001, -9_000),
      'peerlog_6001.txt.3': started(6001, -8_000, 1) + made(6001, -1_000),
      'seedlog_5001.txt': started(5001, 0, 2),
      'peerlog_6001.txt.2': started(6001, 1_000, 2) + made(6001, 2_000),
      'peerlog_6001.txt.1': started(6001, 3_000, 3),
      'peerlog_6001.txt': started(6001, 4_000, 4),
    }),
  );
  expect(network.marks.map(({ line }) => line.slice(0, -2))).toEqual([
    'seedlog_5001.txt',
    'peerlog_6001.txt.2',
    'peerlog_6001.txt.1',
    'peerlog_6001.txt',
  ]);
  expect(
    network
      .downTimesOf(address(6001))
      .flat()
      .map((ms) => ms - startMs),
  ).toEqual([2_000, 3_000, 3_000, 4_000]);
});

test('however the logs grow, the updates add up to the same network as one reading', {
  tags: 'slow',
}, async () => {
  const whole = (await open(folderWith(files))).network;
  const sorted = <T>(items: readonly T[]) =>
    items.map((item) => JSON.stringify({ ...item, id: 0 })).sort();
  await fc.assert(
    fc.property(
      fc.array(fc.double({ min: 0, max: 1, noNaN: true }), { maxLength: 6 }),
      async (cuts) => {
        const folder = folderWith({});
        let { network, recording, update } = await open(folder);
        let from = 0;
        for (const to of [...cuts.sort((a, b) => a - b), 1]) {
          for (const [name, text] of Object.entries(files))
            appendFileSync(
              join(folder, name),
              text.slice(Math.floor(from * text.length), Math.floor(to * text.length)),
            );
          from = to;
          await update();
          network = new Network(recording.overview(false, network.overview.cursor), network);
        }
        expect(sorted(network.spans)).toEqual(sorted(whole.spans));
        expect(sorted(network.marks)).toEqual(sorted(whole.marks));
      },
    ),
    { numRuns: 15, seed: 27 },
  );
});

test('a log that is first read between a CR and its LF keeps its line numbers', async () => {
  const name = 'peerlog_6001.txt';
  const folder = folderWith({ [name]: started(6001).replace('\n', '\r') });
  const { recording, update } = await open(folder);
  const second = linked(6001, 10, address(6002)).trimEnd();
  appendFileSync(join(folder, name), `\n${second}\r\n`);
  await update();
  expect(linesOf(recording).at(-1)).toMatchObject({ id: `${name}:2`, text: second });
});

test('an update has only what changed since its cursor', async () => {
  const folder = folderWith(files);
  const { network, recording, update } = await open(folder);
  appendFileSync(join(folder, 'peerlog_6001.txt'), linked(6001, 30_000, address(6009)));
  await update();
  const { spans, marks } = recording.overview(false, network.overview.cursor);
  expect([spans.map(({ other }) => other), marks]).toEqual([[address(6009)], []]);
});

test('a rotated log is read to its end, its lines stay readable, and the node has not restarted', async () => {
  const folder = folderWith({ 'peerlog_6001.txt': started(6001) + linked(6001, 5, address(6002)) });
  const path = join(folder, 'peerlog_6001.txt');
  const { recording, update } = await open(folder);
  appendFileSync(path, made(6001, 10, 1));
  renameSync(path, `${path}.1`);
  writeFileSync(path, started(6001, 20) + made(6001, 30, 2));
  await update();
  expect(
    linesOf(recording, { show: 'messages' }).map(({ id, text }) => [
      id,
      /GOSSIP\d/.exec(text)?.[0],
    ]),
  ).toEqual([
    ['peerlog_6001.txt:3', 'GOSSIP1'],
    ['peerlog_6001.txt (2):2', 'GOSSIP2'],
  ]);
  const network = new Network(recording.overview(false));
  expect(network.stateAt(startMs + 30).get(address(6001))?.neighbors.size).toBe(1);
});

test('a log that is overwritten is read anew, and no old line shows a new text', async () => {
  const folder = folderWith({ 'peerlog_6001.txt': started(6001) + made(6001, 10, 1) });
  const { recording, update } = await open(folder);
  writeFileSync(
    join(folder, 'peerlog_6001.txt'),
    started(6001, 20, 2) + made(6001, 30, 2) + made(6001, 40, 3),
  );
  await update();
  const texts = linesOf(recording, { show: 'messages' }).map(
    ({ text }) => /GOSSIP\d|no longer/.exec(text)?.[0],
  );
  expect(texts).toEqual(['no longer', 'GOSSIP2', 'GOSSIP3']);
});

test('stepping forward and back visits each line once, also among lines of one millisecond', {
  tags: 'slow',
}, async () => {
  const { recording } = await open(folderWith(files));
  const visit = (isForward: boolean): string[] => {
    const ids: string[] = [];
    let at = { atMs: isForward ? 0 : 2 * startMs, id: '' };
    for (;;) {
      const near = linesOf(recording, { atMs: at.atMs, line: at.id });
      const next = isForward
        ? near.find(({ isLater }) => isLater)
        : near.findLast(({ isLater, id }) => !isLater && id !== at.id);
      if (next === undefined) return ids;
      ids.push(next.id);
      at = next;
    }
  };
  const forward = visit(true);
  expect([forward.length, new Set(forward).size]).toEqual([
    recording.index.length,
    recording.index.length,
  ]);
  expect(visit(false).reverse()).toEqual(forward);
});

test('the filter finds all its words in any case, in all files', async () => {
  const { recording } = await open(folderWith(files));
  const found = linesOf(recording, { filter: ' RECEIVED  [peer 6002:gossip7 ' });
  expect(found.map(({ node }) => node).sort()).toEqual([6001, 6004, 6005].map(address));
});

const [request, reply] = [
  'Liveness Request:1.5:127.0.0.1:6002',
  'Liveness Reply:1.5:127.0.0.1:6002:127.0.0.1:6001',
];
const from = address(6001);

test.each([
  ['receive', received(6002, 1_234, 6001, 77)],
  ['answer', logLine(6002, 1, { event: 'liveness-received', message: reply, from })],
  ['other', logLine(6002, 1, { event: 'liveness-received', message: request, from })],
  ['other', logLine(6002, 1, { event: 'liveness-sent', message: reply, to: from })],
  [
    'other',
    logLine(6002, 1, { event: 'ml-entry', hash: 'ab', message: 'x', sentTo: [], row: 1, from }),
  ],
])('the quick reading and the general parser both give `%s` for %s', (kind, text) => {
  const line = text.trimEnd();
  expect(eventOfLogLine(line)?.kind).toBe(kind);
  expect(eventOfLogLine(line)).toEqual(eventOfLogLine(asJson(line)));
  expect(eventOfLogLine(line.replace('-02-01', '-13-01'))).toBeUndefined();
});

test('giant lines and broken bytes are gaps, and the lines after them keep their numbers', {
  tags: 'slow',
}, async () => {
  const damaged = Buffer.concat([
    Buffer.from(`${started(6001)}${'x'.repeat(20_000_000)}\n`),
    Buffer.from([0xff, 0xfe, 0x00, 0xc3, 0x1b, 0x0a]),
    Buffer.from(made(6001, 10) + linked(6001, 11, 'y'.repeat(5_000))),
  ]);
  const { network, recording } = await open(folderWith({ 'peerlog_6001.txt': damaged }));
  const lines = linesOf(recording);
  expect(lines.map(({ id, kind }) => `${id.split(':')[1]} ${kind}`)).toEqual([
    '1 start',
    '2 gap',
    '3 gap',
    '4 send',
    '5 gap',
  ]);
  expect(Math.max(...lines.map(({ text }) => text.length))).toBeLessThan(1_100);
  expect(lines[2]?.text).toContain('\\u{1b}');
  expect(network.overview.notes).toEqual(['peerlog_6001.txt has lines that cannot be read.']);
});

test('a peer list of megabytes is no gap, and neither is an event of a later version', async () => {
  const head = made(6001, 5).split(' gossip-made')[0];
  const peers = '10.0.0.1:6001,'.repeat(100_000);
  const log = `${started(6001)}${head} list peers=${peers} from=x\n${head} later-event peer=x\n`;
  const { network } = await open(folderWith({ 'peerlog_6001.txt': log }));
  expect([network.marks.map(({ kind }) => kind), network.overview.notes]).toEqual([['start'], []]);
});

test('links out of the folder are not followed, and a pipe does not block', async () => {
  const outside = folderWith({ 'peerlog_6666.txt': started(6666), 'events.ndjson': '{}' });
  const folder = folderWith({ 'peerlog_6001.txt': started(6001) });
  symlinkSync(join(outside, 'peerlog_6666.txt'), join(folder, 'peerlog_6666.txt'));
  symlinkSync(join(outside, 'events.ndjson'), join(folder, 'events.ndjson'));
  symlinkSync(outside, join(folder, 'more'));
  execFileSync('mkfifo', [join(folder, 'peerlog_6002.txt')]);
  const { network } = await open(folder);
  expect(network.nodes.map(({ name }) => name)).toEqual([address(6001)]);
  expect(network.overview.notes).toEqual([
    'peerlog_6666.txt is a link, and links are not followed.',
  ]);
});

test('a log that is replaced by a link after it was read shows nothing of the target', async () => {
  const log = started(6001) + made(6001, 1, 1, 'public');
  const outside = folderWith({ secret: log.replace('public', 'secret') });
  const folder = folderWith({ 'peerlog_6001.txt': log });
  const { recording } = await open(folder);
  symlinkSync(join(outside, 'secret'), join(folder, 'link'));
  renameSync(join(folder, 'link'), join(folder, 'peerlog_6001.txt'));
  expect(linesOf(recording).map(({ text }) => text)).toEqual(
    Array(2).fill('(no longer in the file)'),
  );
});

test.each([
  ['a missing folder', {}, 'gone', /does not exist: name a folder with logs/],
  ['a file', { 'a.txt': '' }, 'a.txt', /is a file: name its folder/],
  [
    'logs of another program',
    { 'peerlog_1.txt': 'Received hello\n' },
    '',
    /not from Hearsay: run the program with `lab run/,
  ],
  [
    'a run without its events',
    { 'timeline.txt': '', 'gossip/peer-1/peerlog_1.txt': started(6001) },
    '',
    /without events\.ndjson/,
  ],
  [
    'its scenario',
    { 'timeline.txt': '', 'gossip/peer-1/peerlog_1.txt': started(6001) },
    'gossip',
    /without events\.ndjson/,
  ],
  ['the folder of all runs', { 'latest/events.ndjson': '' }, '', /several runs: name one/],
  [
    'events of a later version',
    { 'events.ndjson': '{"format":"hearsay-events","version":2}' },
    '',
    /version 2 of the format: update Hearsay/,
  ],
  [
    'damaged events',
    { 'events.ndjson': '{"format":"hearsay-events","version":1}' },
    '',
    /is damaged/,
  ],
])('%s gets an error with a remedy', async (_, contents, name, error) => {
  expect(await openFolder(join(folderWith(contents), name))).toEqual({
    ok: false,
    error: expect.stringMatching(error),
  });
});
