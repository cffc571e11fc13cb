/** What a person at a terminal sees of a log, and what a pipe and the file get. */

import { PassThrough } from 'node:stream';
import { type LogRecord, wasRequested } from '@hearsay/common/log/records';
import type { ReportRefusal } from '@hearsay/common/reasons';
import { describe, expect, test } from 'vitest';
import { scratchFolder } from '../../../../test/kit/folders.js';
import { colorsFor } from '../../src/cli/colors.js';
import { Screen } from '../../src/cli/terminal.js';
import { openLog, outputOf } from './open-log.js';

const hash = '0123456789abcdef'.repeat(4);
const peer = '127.0.0.1:6003';
const from = '127.0.0.1:6004';
const header = '1770000000.100:127.0.0.1:6002:GOSSIP1';
const received = (message: string, more = {}): LogRecord => ({
  event: 'gossip-received',
  message,
  hash,
  from,
  ...more,
});

describe('messages', () => {
  test('a requested message has the usual line in the file and in a pipe', async () => {
    const records = [received(header), received(header, { [wasRequested]: true })];
    const { screen, file } = await outputOf(records, false);
    expect(file).toEqual(
      Array(2).fill(`gossip-received message=${header} hash=${hash} from=${from}`),
    );
    expect(screen).toEqual(file);
  });

  test('a terminal shows the author and the text first, and the file keeps every field', async () => {
    const { screen, file } = await outputOf([received(`${header}:see you: $& at 5`)]);
    const fields = `gossip-received message="${header}:see you: $& at 5"`;
    expect(screen).toEqual([
      '127.0.0.1:6002: see you: $& at 5',
      `got 012345 "${header}:see you: $& at 5" from ${from}`,
    ]);
    expect(file).toEqual([`${fields} hash=${hash} from=${from}`]);
  });

  test('a signed message is shown without its signature', async () => {
    const message = `${header}:hi:Signed:${'k'.repeat(43)}:${'s'.repeat(86)}`;
    const more = { text: 'hi', signer: 'QT2S-FRAK-FX2V-VIJO' };
    expect((await outputOf([received(message, more)])).screen).toEqual([
      '127.0.0.1:6002: hi',
      `got 012345 ${header}:hi from ${from} signer=QT2S-FRAK…`,
    ]);
  });

  test('an automatic message has one line, so that typed ones stand out', async () => {
    expect((await outputOf([received(header)])).screen).toEqual([
      `got 012345 ${header} from ${from}`,
    ]);
  });

  test.each<[string, LogRecord]>([
    ['[::1]:6002: hi', received('1770000000.100:[::1]:6002:GOSSIP1:hi')],
    [
      `via ${from}: a\\u{a}\\u{1b}[2J`,
      received('01/02/2026 09:30:00a\n\x1b[2J', { sentAt: '01/02/2026', text: 'a\n\x1b[2J' }),
    ],
    [
      `${peer} on builds: done`,
      { event: 'delivered', topic: 'builds', text: 'done', bytes: 4, id: 'a', author: peer },
    ],
  ])('other kinds of messages begin the same way, as text: %s', async (first, record) => {
    expect((await outputOf([record])).screen).toEqual([
      first,
      expect.stringMatching(/^(got|delivered) [ -~]+$/),
    ]);
  });

  test('A14: the short hash of an own message finds its line in the file', async () => {
    const made = { event: 'gossip-made', message: header, hash, neighbors: 2 } as const;
    const { screen, file } = await outputOf([made]);
    expect(screen).toEqual([`sent 012345 ${header} to 2 neighbors`]);
    expect(file[0]).toContain('hash=012345');
  });

  test('a pipe gets the lines of the file', async () => {
    const leave: LogRecord = { event: 'neighbor-lost', neighbor: peer, reason: 'refused: leaving' };
    const { screen, file } = await outputOf([received(`${header}:hi`), leave], false);
    expect(screen).toEqual(file);
  });
});

test('liveness messages and new rows of the message list are only in the file', async () => {
  const row = { event: 'ml-entry', hash, message: header, sentTo: [], from } as const;
  const { screen, file } = await outputOf([
    { event: 'liveness-sent', message: 'Liveness Request:1:127.0.0.1:6001', to: peer },
    { event: 'liveness-received', message: 'Liveness Request:1:127.0.0.1:6003', from: peer },
    { ...row, row: 1 },
    row,
  ]);
  expect(file).toHaveLength(4);
  expect(screen).toEqual([`ml-entry 012345678… ${header} from ${from} to no peer`]);
});

test('a row of the message list keeps the first sender apart from later copies', async () => {
  const [early, crossed] = ['127.0.0.1:6005', '127.0.0.1:6006'];
  const route = { from, sentTo: [peer, crossed], alsoFrom: [early], crossedWith: [crossed] };
  const { screen } = await outputOf([{ event: 'ml-entry', hash, message: 'm', ...route }]);
  expect(screen).toEqual([
    `ml-entry 012345678… m from ${from} to ${peer} ${crossed} later copies from ${early} ${crossed}`,
  ]);
});

test.each([
  ['with', {}],
  ['without', { dir: '' }],
])('a terminal %s a log file shows the text of a datagram once', async (_, more) => {
  const sentAt = '01/02/2026 09:30:00';
  const { screen } = await outputOf([received(`${sentAt}hi`, { sentAt, text: 'hi' })], true, more);
  expect(screen).toEqual([`via ${from}: hi`, `got 012345 dated ${sentAt} from ${from}`]);
});

describe('a terminal of 80 columns', () => {
  async function rowsOf(record: LogRecord, dir = scratchFolder()) {
    const out = Object.assign(new PassThrough(), { isTTY: true, columns: 80 });
    const wallMs = () => new Date(2026, 1, 1, 9, 30, 5).getTime();
    const log = openLog(dir, { screen: new Screen(out), wallMs });
    log.record(record);
    await log.close();
    return `${out.read(out.readableLength)}`.trimEnd().split('\n');
  }

  test.each(['1770000000.100:127.0.0.1:46002:GOSSIP10', '1770000000.10046002:192.168.1.10:10'])(
    'A14: shows the local time, a hash, the message %s and its sender in one row',
    async (message) => {
      expect(await rowsOf(received(message, { from: '127.0.0.1:46004' }))).toEqual([
        `09:30:05 got 012345 ${message} from 127.0.0.1:46004`,
      ]);
    },
  );

  test('says in the first row that a message was requested', async () => {
    expect(await rowsOf(received(header, { [wasRequested]: true }))).toEqual([
      `09:30:05 got 012345 (requested) ${header}`,
      `         from ${from}`,
    ]);
  });

  test('breaks a long remedy between its clauses, and keeps its command whole', async () => {
    const command = `type /forget ${peer} or run hearsay forget ${peer}`;
    const mend = `if its key was replaced, ${command}`;
    const rows = await rowsOf({ event: 'key-refused', peer, reason: 'r', mend, fingerprint: 'f' });
    expect(rows.filter(({ length }) => length > 80)).toEqual([]);
    expect(rows.join('\n')).toContain(command);
  });

  const peers = Array.from({ length: 20 }, (_, index) => `192.168.1.${index}:6001`);
  const message = `Dead Node:${peer}:1770000000.100:${from}:Hearsay/1`;
  test.each<[LogRecord, string[]]>([
    [{ event: 'moved', peer, before: from, fingerprint: hash }, [hash]],
    [{ event: 'list', peers, from }, [from, ...peers]],
    [{ event: 'dead-reported', peer, message, from }, [message]],
    [{ event: 'registered', peer, kind: 'classic', message: peer, from }, [peer, from]],
  ])('A13, A14: splits and omits no address or message (%#)', async (record, demanded) => {
    const rows = await rowsOf(record);
    expect(rows.filter(({ length }) => length > 80)).toEqual([]);
    for (const text of demanded) expect(rows.join('\n')).toContain(text);
  });

  test('gets no control characters from a report', async () => {
    expect(`${await rowsOf({ event: 'dead-reported', peer, message: '\x1b[2J' })}`).toContain(
      '\\u{1b}[2J',
    );
  });

  test('shows all fields if there is no log file', async () => {
    expect(`${await rowsOf(received(header), '')}`).toContain(`hash=${hash}`);
  });
});

test("at a peer's end, a terminal only says where the Message List is, but a pipe gets it", async () => {
  const row = { event: 'ml-entry', hash, message: header.padEnd(1_000, '0'), sentTo: [], from };
  const records: LogRecord[] = [
    { event: 'ml-size', entries: 100, shown: 100, windowMs: 1 },
    ...Array(100).fill(row),
    { event: 'stopped', reason: 'SIGINT' },
  ];
  const { screen, file } = await outputOf(records);
  expect(screen).toEqual([expect.stringContaining('peerlog_6001.txt'), 'stopped reason=SIGINT']);
  expect(file).toHaveLength(102);
  expect((await outputOf(records, false)).screen).toEqual(file);
});

test.each<[string, LogRecord]>([
  ['no reply', { event: 'strike', neighbor: peer, strikes: 1, reason: 'no reply' }],
  ['forwarded', { event: 'dead-reported', peer, message: 'm', forwarded: 'by a seed', from }],
  ['[::1]:1', { event: 'dead-reported', peer, message: 'm', sender: '[::1]:1', from }],
  [peer, { event: 'ml-entry', hash: 'h', message: 'm', sentTo: [], alsoFrom: [peer], from }],
  [peer, { event: 'ml-entry', hash: 'h', message: 'm', sentTo: [], skipped: peer, from }],
])('a terminal keeps the field that explains a line: %s', async (field, record) => {
  expect((await outputOf([record])).screen.join(' ')).toContain(field);
});

describe('deaths and leaves', () => {
  const colors = colorsFor({ isTTY: true }, {});
  const refusal = (reason: ReportRefusal): LogRecord => ({
    event: 'report-refused',
    peer,
    reason,
    reporter: from,
    from,
  });
  const report = (message: string): LogRecord => ({ event: 'dead-reported', peer, message, from });

  test('true reports of a peer that the seed never listed are explained once, calmly', async () => {
    const pair = [report(`Dead Node:${peer}:1:${from}`), refusal('not on the list')];
    const { screen, file } = await outputOf([...pair, ...pair]);
    const note = `nothing to do: ${peer} is not on this seed's list`;
    const shown = `dead-reported Dead Node:${peer}:1:${from} from ${from}`;
    expect(screen).toEqual([shown, note, shown]);
    const fields = `peer=${peer} reason="not on the list" reporter=${from}`;
    expect(file[3]).toBe(`report-refused ${fields} note="${note}" from=${from}`);
  });

  test.each<[string, LogRecord]>([
    [
      `${peer} has left the network`,
      { event: 'neighbor-lost', neighbor: peer, reason: 'refused: leaving' },
    ],
    [
      `${peer} is leaving the network`,
      { event: 'neighbor-refused', neighbor: peer, reason: 'leaving', by: peer },
    ],
    [
      `a report in the name of ${peer} says that it leaves: Dead Node:${peer}:1:${peer}:Hearsay/1`,
      report(`Dead Node:${peer}:1:${peer}:Hearsay/1`),
    ],
    [
      `${peer} is off the list, since a report in its name said that it leaves`,
      { event: 'removed', peer, reason: 'reported', listed: 0, reporter: peer },
    ],
    [`nothing to do: this seed has already removed ${peer}`, refusal('already removed')],
  ])('a normal event is a plain sentence without a color: %s', async (sentence, record) => {
    expect((await outputOf([record], true, { colors })).screen).toEqual([sentence]);
  });

  test.each<[string, LogRecord]>([
    ['33mreport-refused', refusal('it answers')],
    ['31mdead-reported', report('Dead Node:127.0.0.1:1:127.0.0.1')],
    ['31mremoved', { event: 'removed', peer, reason: 'reported', listed: 0, reporter: from }],
    ['33mneighbor-lost', { event: 'neighbor-lost', neighbor: peer, reason: 'dead' }],
  ])('a false report and a real death still stand out: %s', async (colored, record) => {
    const { screen, file } = await outputOf([record], true, { colors });
    expect(screen).toEqual([expect.stringContaining(`\x1b[${colored}`)]);
    expect(file[0]).not.toContain('note=');
  });
});

describe('retries', () => {
  const lost = { event: 'seed-lost', seed: peer, reason: 'refused', retryMs: 1 } as const;
  const failed = { event: 'connect-failed', neighbor: peer, reason: 'refused' } as const;
  const reason = 'another key is known there: use its --key, or another port';
  const refusalOver = (from: string, by = from): LogRecord => ({
    event: 'neighbor-refused',
    neighbor: by,
    reason,
    by,
    from,
  });

  test.each<[string, (attempt: number) => LogRecord]>([
    ['a seed that is down', (retryMs) => ({ ...lost, retryMs })],
    ['a dead address', () => failed],
    [
      'a full peer',
      () => ({ event: 'neighbor-refused', neighbor: peer, reason: 'full', by: peer }),
    ],
    [
      'a peer without TLS',
      (port) => ({ event: 'handshake-failed', reason: 'no-tls', from: `127.0.0.1:${port}` }),
    ],
    [
      'a refused registration',
      (port) => ({
        event: 'register-refused',
        peer,
        reason: 'r',
        message: peer,
        from: `127.0.0.1:${port}`,
      }),
    ],
    [
      'a refusal of its own key',
      (port) => ({ event: 'own-key-refused', by: `127.0.0.1:${port}`, remedy: 'r' }),
    ],
    [
      'a wrong password',
      (port) => ({ event: 'redis-refused', client: `127.0.0.1:${port}`, reason: 'r', remedy: 'r' }),
    ],
    ['a refusal by an unknown peer', (port) => refusalOver(`127.0.0.1:${port}`)],
    ['a refusal by a known peer', (port) => refusalOver(`127.0.0.1:${port}`, peer)],
    ['a repeated vote', (round) => ({ event: 'voted', peer, found: 'alive', step: 1, round })],
  ])('a terminal shows %s once, but a pipe and the file get each line', async (_, attempt) => {
    const records = [attempt(1), attempt(2), received(header), attempt(3)];
    const { screen, file } = await outputOf(records);
    expect([screen.length, file.length]).toEqual([2, 4]);
    expect((await outputOf(records, false)).screen).toEqual(file);
  });

  test('a refusal names each known peer once, and never a temporary port', async () => {
    const { screen } = await outputOf([
      { event: 'neighbor-refused', neighbor: peer, reason, by: peer },
      refusalOver('127.0.0.1:50001', peer),
      refusalOver('127.0.0.1:50002'),
      refusalOver('127.0.0.1:50003', from),
      refusalOver('192.0.2.1:50004'),
    ]);
    const refusers = [peer, from, 'a node at 192.0.2.1'];
    expect(screen).toEqual(
      refusers.map((one) => `neighbor-refused ${one} refuses this peer: ${reason}`),
    );
  });

  test('another node, another reason and a failure after a recovery are shown', async () => {
    const records: LogRecord[] = [
      lost,
      { ...lost, seed: from },
      { ...lost, reason: 'closed' },
      { event: 'registered', seed: peer, kind: 'hearsay', message: '', from },
      lost,
      failed,
      { event: 'neighbor', neighbor: peer, kind: 'hearsay', dialedBy: 'us', from },
      failed,
    ];
    expect((await outputOf(records)).screen).toHaveLength(records.length);
  });

  test.each<LogRecord>([
    { event: 'strike', neighbor: peer, strikes: 1 },
    { event: 'list', peers: [peer], from },
    { event: 'registered', peer, kind: 'classic', message: peer, from },
    { event: 'dead-reported', peer, message: `Dead Node:${peer}:1:${from}`, from },
  ])('A13, A14: each $event line is shown', async (record) => {
    expect((await outputOf([record, record])).screen).toHaveLength(2);
  });
});
