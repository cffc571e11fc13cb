/** What the terminals of a mesh member and of a file-sharing peer show. */
import type { LogRecord } from '@hearsay/common/log/records';
import { describe, expect, test } from 'vitest';
import { address, outputOf } from './open-log.js';

const from = '127.0.0.1:6002';

describe('a peer that shows pings', () => {
  const showing = { showsPings: true };
  const request = {
    event: 'liveness-received',
    message: `Liveness Request:1:${from}`,
    from,
  } as const;
  const roundTrip = { event: 'ping', neighbor: from, ms: 1.5 } as const;
  const both = [`ping to ${from} answered in 1.5 ms`, `ping from ${from}`];

  test('shows those that it receives beside its round trips', async () => {
    const { screen } = await outputOf([roundTrip, request, roundTrip, request], true, showing);
    expect(screen).toEqual([...both, ...both]);
  });

  test('shows the first ping of a new neighbor', async () => {
    const added = {
      event: 'neighbor',
      neighbor: from,
      kind: 'hearsay',
      dialedBy: 'it',
      from,
    } as const;
    expect((await outputOf([added, request], true, showing)).screen).toContain(both[1]);
  });

  test('shows no more pings of a fast neighbor than round trips, but the file has all', async () => {
    const period = [roundTrip, ...Array(100).fill(request)];
    const { screen, file } = await outputOf([...period, ...period], true, showing);
    expect(screen).toEqual([...both, ...both]);
    expect(file).toHaveLength(202);
  });

  test.each<[string, LogRecord]>([
    ['a reply', { ...request, message: `Liveness Reply:1:${address}:${from}` }],
    ['a probe over a separate connection', { ...request, connection: 'separate' }],
  ])('does not show %s', async (_, record) => {
    expect((await outputOf([roundTrip, record], true, showing)).screen).toEqual([both[0]]);
  });

  test('gives a pipe only the round trips', async () => {
    const { screen, file } = await outputOf([roundTrip, request], false, showing);
    expect(screen).toEqual([file[0]]);
  });
});

describe('a peer that shares a folder', () => {
  const plainStart = {
    event: 'peer-started',
    version: '0',
    node: 'v20',
    process: 1,
    livenessIntervalMs: 1,
    strikesMax: 3,
    neighborsMin: 1,
    neighborsMax: 1,
    rng: 1,
  } as const;
  const started = { ...plainStart, share: 'my files', sharePort: 6001 };
  const hash = 'ab'.repeat(32);
  const header = `1770000000.100:${from}:GOSSIP1`;
  const gossipOf = (message: string): LogRecord[] => [
    { event: 'gossip-made', message, hash, neighbors: 1 },
    { event: 'gossip-received', message, hash, from },
  ];

  test('names the folder in its first line', async () => {
    expect((await outputOf([started])).screen).toEqual([
      `peer-started ${address} process=1 share="my files"`,
    ]);
  });

  test.each([
    header,
    '1770000000.10006002:127.0.0.1:1',
    '1770000000.100:[::1]:6002:GOSSIP1',
    `${header}:Signed:${'k'.repeat(43)}:${'s'.repeat(86)}`,
  ])('shows its file events, and says once where automatic gossip is: %s', async (message) => {
    const asked = { event: 'file-asked', file: 'a', from } as const;
    const { screen, file } = await outputOf([started, ...gossipOf(message), asked]);
    expect(screen.slice(1)).toEqual([
      expect.stringMatching(/^automatic gossip is only in .*peerlog_6001\.txt$/),
      `file-asked file=a from=${from}`,
    ]);
    expect(file).toHaveLength(4);
  });

  test.each(['hello', '5', 'GOSSIP2'])('shows the typed message %s', async (text) => {
    expect((await outputOf([started, ...gossipOf(`${header}:${text}`)])).screen.slice(1)).toEqual([
      expect.stringMatching(/^sent /),
      `${from}: ${text}`,
      expect.stringMatching(/^got /),
    ]);
  });

  test.each([
    ['without a log file', started, true, { dir: '' }],
    ['in a pipe', started, false, {}],
    ['if it shares nothing', plainStart, true, {}],
  ])('automatic gossip is shown %s', async (_, start, isTTY, more) => {
    const { screen } = await outputOf([start, ...gossipOf(header)], isTTY, more);
    expect(screen.filter((line) => line.includes(header))).toHaveLength(2);
  });
});

test('a search that the peer cannot pass on is shown once, although its sender retries', async () => {
  const search = { event: 'search-passed', file: 'a.txt', peers: 0, from } as const;
  const { screen, file } = await outputOf([search, search, { ...search, file: 'b.txt' }, search]);
  expect(screen).toEqual([file[0], file[2]]);
});

test.each(['us', from])(
  'a second connection that %s refuses is not called a refusal',
  async (by) => {
    const refusal = { event: 'neighbor-refused', neighbor: from, reason: 'duplicate', by } as const;
    expect((await outputOf([refusal])).screen).toEqual([
      `skipped a second connection with ${from}`,
    ]);
  },
);
