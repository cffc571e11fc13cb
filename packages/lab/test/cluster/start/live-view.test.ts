import type { NeighborLoss } from '@hearsay/common/reasons';
import { colorsFor } from '@hearsay/runtime/cli/colors';
import { clip, widthOf } from '@hearsay/runtime/cli/printable';
import { formatTable } from '@hearsay/runtime/cli/text-table';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  PlainTextView,
  renderLiveView,
  TerminalView,
} from '../../../src/cluster/start/live-view.js';
import { NoticeBoard } from '../../../src/cluster/start/notice-board.js';
import { formatSummary, summarizeNetwork } from '../../../src/cluster/start/summary.js';
import { addressAt, LoggedNetwork, startMs } from '../logged-network.js';

const noColors = colorsFor({ isTTY: false }, {});

function formedNetwork(peerCount = 5): LoggedNetwork {
  const peers = Array.from({ length: peerCount }, (_, index) => 6_001 + index);
  const logged = new LoggedNetwork([5001, 5002, 5003], peers);
  logged.startAndConnect();
  for (const peer of peers) logged.writeStatus(1_500, peer, { made: 1_234, received: 98_765 });
  return logged;
}

const logFiles = new Map([
  ['127.0.0.1:5002', 'logs/seedlog_5002.txt'],
  ['127.0.0.1:6004', 'logs/peerlog_pc2_127.0.0.1_6004.txt'],
]);

function render(logged: LoggedNetwork, columns: number, rows = 24, colors = noColors): string[] {
  const { network } = logged;
  const times = { nowMs: startMs + 65_000, startedMs: startMs };
  const snapshot = { network, ...times, logDir: 'logs', logFiles, hint: 'Ctrl-C ends it' };
  return renderLiveView(snapshot, boardOf(logged), { columns, colors }, rows);
}

function boardOf({ notices }: LoggedNetwork): NoticeBoard {
  const board = new NoticeBoard();
  for (const notice of notices) board.add(notice);
  return board;
}

test('a wide terminal shows registrations, neighbors, counters and log files', () => {
  const text = render(formedNetwork(), 160).join('\n');
  for (const expected of [
    '3 seeds · 5 peers · formed after 1.0 s',
    '127.0.0.1:5001  15001  running  6001 6002 6003 6004 6005',
    '127.0.0.1:6001  16001  running  5001 5002 5003  6002 6003 6004 6005  1234     98765',
    'logs/seedlog_5002.txt',
    'logs/peerlog_pc2_127.0.0.1_6004.txt',
    'kill -9 16001',
    'Ctrl-C ends it',
  ]) {
    expect(text).toContain(expected);
  }
});

test.each([60, 40])('%i columns show every peer with its state and its counters', (columns) => {
  const lines = render(formedNetwork(), columns);
  const rows = lines.filter((line) => /^60\d\d /.test(line));
  expect(rows).toHaveLength(5);
  for (const row of rows) expect(row).toMatch(/running.* 98765 .* 4/);
});

test('the output never exceeds the size of the terminal', { tags: 'slow' }, async () => {
  const logged = formedNetwork(12);
  logged.network.recordExit(addressAt(6005), 'killed', startMs + 2_000);
  await fc.assert(
    fc.property(
      fc.integer({ min: 1, max: 200 }),
      fc.integer({ min: 1, max: 60 }),
      (width, height) => {
        const lines = render(logged, width, height);
        expect(Math.max(...lines.map((line) => line.length))).toBeLessThanOrEqual(width);
        expect(lines.length).toBeLessThanOrEqual(height);
      },
    ),
  );
});

test.each([
  [100, 'to see the network recover: kill -9 16001  (kills peer 127.0.0.1:6001)'],
  [60, 'kill -9 16001 kills peer 127.0.0.1:6001'],
  [38, 'kill -9 16001 kills peer 6001'],
])('at %i columns, the kill hint contains the complete address', (columns, hint) => {
  expect(render(formedNetwork(), columns)).toContain(hint);
});

test('the kill hint spares a peer that is the only path between others', () => {
  const logged = formedNetwork(3);
  logged.loseNeighbor(1_200, 6002, 6003, 'surplus');
  logged.loseNeighbor(1_200, 6003, 6002, 'surplus');
  expect(render(logged, 100).join('\n')).toContain('kill -9 16002');
});

test('counts of one use the singular', () => {
  const logged = new LoggedNetwork([5001], [6001]);
  logged.startAndConnect();
  expect(render(logged, 80)[0]).toContain('1 seed · 1 peer · formed');
  const fake = createTerminal(80, 24);
  const view = new PlainTextView(fake);
  for (const ms of [0, 6_000]) view.refresh(snapshotOf(logged, ms));
  expect(fake.text).toMatch(/ 1 peer · messages/);
  expect(logged.notices.map(({ text }) => text)).toContain(
    'peer 127.0.0.1:6001 registered with 1 seed (needs 1)',
  );
  const summary = summarizeNetwork(logged.network, startMs, startMs + 1_000, []);
  expect(formatSummary({ ...summary, duplicates: 1 }).join('\n')).toContain(', 1 duplicate, ');
});

test('the header says whether connections are encrypted', () => {
  const logged = formedNetwork();
  expect(render(logged, 80)[0]).not.toContain('encrypted');
  logged.startPeer(6006, { transport: 'tls' });
  expect(render(logged, 80)[0]).toMatch(/ · formed after 1\.0 s · encrypted$/);
});

test('a mesh shows how many of the other peers each one is connected to, and their ping times', () => {
  const logged = new LoggedNetwork([], [6001, 6002, 6003]);
  logged.startAndConnect();
  logged.write(900, 6001, { event: 'ping', neighbor: addressAt(6002), ms: 0.82 });
  logged.write(900, 6001, { event: 'ping', neighbor: addressAt(6003), ms: 14.6 });
  const text = render(logged, 100).join('\n');
  expect(text).toContain('mesh of 3 peers · formed after 1.0 s');
  expect(text).toMatch(/6001 +16001 +running +2 of 2 +6002:0\.8 6003:15 /);
  expect(text).not.toContain('seed');
  logged.network.recordExit(addressAt(6003), 'killed', startMs + 2_000);
  logged.loseNeighbor(5_000, 6001, 6003);
  const rows = render(logged, 40).filter((line) => /^600\d /.test(line));
  expect(rows).toEqual([
    expect.stringMatching(/^6001 running +1\/2 /),
    expect.stringMatching(/^6002 running +2\/2 /),
    expect.stringMatching(/^6003 killed +1\/2 /),
  ]);
});

test('if there are more peers than rows, the table says how many are hidden', () => {
  expect(render(formedNetwork(30), 80).join('\n')).toMatch(/… and 2\d more peers/);
});

test('text received from peers cannot move the cursor or start a new line', () => {
  const logged = formedNetwork();
  const reason = '\x1b[2J\r\nfake line \u202e\u{1f600}\x07' as NeighborLoss;
  logged.write(2_000, 6001, { event: 'neighbor-lost', neighbor: addressAt(6002), reason });
  const lines = render(logged, 200);
  // biome-ignore lint/suspicious/noControlCharactersInRegex: the test checks that there are none.
  expect(lines.join('')).not.toMatch(/[\x00-\x1f\x7f-\x9f\u202e]/u);
  expect(lines.join('\n')).toContain('\\u{1b}[2J\\u{d}\\u{a}fake line \\u{202e}\u{1f600}');
});

test('any text stays on one line and within its column', async () => {
  await fc.assert(
    fc.property(
      fc.string({ unit: 'binary', maxLength: 30 }),
      fc.integer({ min: 0, max: 30 }),
      (text, width) => {
        expect(clip(text, width)).not.toMatch(/[\p{Cc}\p{Zl}\p{Zp}\p{Cs}]/u);
        for (const line of formatTable([text], { a: [['a', String]] }, '', width))
          expect(widthOf(line)).toBeLessThanOrEqual(width);
      },
    ),
  );
});

test('columns are aligned after names in any script', () => {
  const cells = [
    'Übung',
    '山田太郎',
    'محمد',
    'नमस्ते',
    '👨\u200d👩\u200d👧 Kim',
    'e\u0301t\u0065\u0301',
    'x',
  ];
  const columns = { a: [['name', String]], b: [['marks', () => '10']] } as const;
  const [head = '', ...rows] = formatTable(cells, columns, '', 80);
  const place = widthOf(head.slice(0, head.indexOf('marks')));
  for (const [index, row] of rows.entries()) {
    expect(row.startsWith(cells[index] as string)).toBe(true);
    expect(widthOf(row.slice(0, row.indexOf('10')))).toBe(place);
  }
  // Padded by hand, because the test is about text width.
  expect(rows[1]).toBe('山田太郎  10   ');
  expect(rows[0]).toBe('Übung     10   ');
});

test('colors do not change the width, and can be turned off', () => {
  const colored = render(formedNetwork(), 80, 24, colorsFor({ isTTY: true }, {}));
  expect(colored.join('')).toContain('\x1b[32m');
  // biome-ignore lint/suspicious/noControlCharactersInRegex: colors are control sequences.
  const bare = colored.map((line) => line.replaceAll(/\x1b\[\d+m/g, ''));
  expect(bare).toEqual(render(formedNetwork(), 80));
});

interface FakeTerminal {
  text: string;
  columns: number;
  rows: number;
  isTTY: true;
  writableNeedDrain: boolean;
  write(text: string): boolean;
}

function createTerminal(columns: number, rows: number): FakeTerminal {
  return {
    text: '',
    columns,
    rows,
    isTTY: true,
    writableNeedDrain: false,
    write(text) {
      this.text += text;
      return true;
    },
  };
}

function snapshotOf({ network }: LoggedNetwork, ms: number) {
  return { network, nowMs: startMs + ms, startedMs: startMs, logDir: 'logs', logFiles };
}

test('the table is redrawn in place, and the terminal is restored at the end', () => {
  const fake = createTerminal(80, 24);
  const view = new TerminalView(fake, noColors);
  view.refresh(snapshotOf(formedNetwork(), 1_000));
  expect(fake.text.startsWith('\x1b[?1049h\x1b[?25l')).toBe(true);
  fake.text = '';
  fake.columns = 40;
  view.refresh(snapshotOf(formedNetwork(), 2_000));
  expect(fake.text.startsWith('\x1b[H')).toBe(true);
  const lines = fake.text.slice(3).replaceAll('\x1b[K', '').replace('\x1b[J', '').split('\r\n');
  expect(Math.max(...lines.map((line) => line.length))).toBeLessThanOrEqual(40);
  fake.text = '';
  view.close();
  view.close();
  view.refresh(snapshotOf(formedNetwork(), 3_000));
  expect(fake.text).toBe('\x1b[?7h\x1b[?25h\x1b[?1049l');
});

test('a paused terminal gets no new frame', () => {
  const fake = createTerminal(80, 24);
  fake.writableNeedDrain = true;
  new TerminalView(fake, noColors).refresh(snapshotOf(formedNetwork(), 1_000));
  expect(fake.text).toBe('');
});

test('without a terminal, each event is a line, followed by regular summaries', () => {
  const logged = formedNetwork();
  const fake = createTerminal(80, 24);
  const view = new PlainTextView(fake);
  logged.write(1_000, 6001, {
    event: 'neighbor-lost',
    neighbor: addressAt(6002),
    reason: 'dead\x1b' as NeighborLoss,
  });
  view.addNotice(logged.notices.at(-1) as NonNullable<(typeof logged.notices)[0]>);
  for (let ms = 0; ms <= 12_000; ms += 250) view.refresh(snapshotOf(logged, ms));
  const lines = fake.text.trimEnd().split('\n');
  expect(lines[0]).toMatch(
    /^\d\d:\d\d:\d\d peer 127.0.0.1:6001 lost neighbor .*\(dead\\u\{1b\}\)$/,
  );
  expect(lines).toHaveLength(3);
  expect(lines[1]).toMatch(/5 peers · messages 6170 · received 493825 .* seen 4 · strikes 0/);
  expect(fake.text).not.toContain('\x1b');
});

test.each([
  [5, 24],
  [5, 40],
  [30, 24],
])('with %i peers in %i rows, the report and the removal outlast later events', (peers, rows) => {
  const logged = formedNetwork(peers);
  const routes = [{ wallMs: startMs, tone: 'plain', text: 'a route' }] as const;
  for (let port = 6002; port < 6008; port += 1) {
    const [peer, ms] = [addressAt(port), port * 100];
    logged.network.recordExit(peer, 'killed', startMs + ms);
    logged.write(ms, 6001, { event: 'dead-reported', peer, message: '', seeds: [] });
    for (const seed of [5001, 5002, 5003])
      logged.write(ms, seed, { event: 'removed', peer, reason: 'reported', listed: 4 });
    logged.startPeer(port + peers - 1);
    for (let count = 0; count < 50; count += 1) logged.connect(ms + 1, port + peers - 1, 6001);
  }
  const snapshot = {
    ...snapshotOf(logged, 0),
    routes,
    hint: 'no config\nto join\nbrowser\nCtrl-C',
  };
  const lines = renderLiveView(snapshot, boardOf(logged), { columns: 80, colors: noColors }, rows);
  const text = lines.join('\n');
  expect(text).toMatch(/a route.*removed 6006.*reported 6007.*removed 6007.*connected.*Ctrl-C$/s);
  expect(text.includes('more peers')).toBe(peers > 5);
  expect(lines).toHaveLength(rows);
});

test('in a mesh, the loss of a dead neighbor outlasts later events', () => {
  const logged = new LoggedNetwork([], [6001, 6002]);
  logged.loseNeighbor(0, 6001, 6002);
  for (let ms = 0; ms < 50; ms += 1) logged.connect(ms, 6003, 6001);
  expect(render(logged, 80).join('\n')).toContain('lost neighbor');
});

test('a repeated failure reaches a pipe, but not a terminal', () => {
  const [terminal, pipe] = [createTerminal(80, 24), createTerminal(80, 24)];
  for (const view of [new TerminalView(terminal, noColors), new PlainTextView(pipe)]) {
    view.addNotice({ wallMs: startMs, tone: 'bad', text: 'lost seed', isRepeat: true });
    view.refresh(snapshotOf(formedNetwork(), 0));
  }
  expect(terminal.text).not.toContain('lost seed');
  expect(pipe.text).toContain('lost seed');
});
