/** Adapters that are drafted from what programs say and write, in notations of real ones. */

import type { Address } from '@hearsay/common/address';
import { describe, expect, test } from 'vitest';
import { knownLogEvents } from '../../src/adapters/log-reader.js';
import { HistoryBuilder } from '../judge/history-builder.js';
import { type Notation, notations, type Talk, talkIn } from './notations.js';
import { loadDraft } from './read-draft.js';

describe.each(Object.entries(notations))('a program with %s', (_, notation) => {
  const talk = talkIn(notation);
  const { adapter, codec, reader, writer, textOf } = loadDraft(talk);

  test('is understood: each message is what it was meant to be', () => {
    const read = talk.pieces.map((piece) => textOf(piece).parsed.kind);
    expect(read).toEqual(talk.kinds);
  });

  test('has lists in which every peer is found', () => {
    const lists = talk.pieces.flatMap((piece) => {
      const { parsed } = textOf(piece);
      return parsed.kind === 'list' ? parsed.peers.length : [];
    });
    expect(lists.toSorted()).toEqual([1, 1, 2, 2, 3, 3, 4, 4]);
  });

  test('has one identity for each message, whoever passes it on', () => {
    const ids = talk.pieces.flatMap((piece) => {
      const { parsed } = textOf(piece);
      return parsed.kind === 'gossip' ? parsed.id : [];
    });
    // Ten rounds of four authors, one of which dies after seven.
    expect(new Set(ids).size).toBe(37);
  });

  test('has logs in which the judge finds each message, its time and its sender', () => {
    const builder = new HistoryBuilder({ peers: 4 }).withFrame({ logs: knownLogEvents(adapter) });
    builder.start();
    for (const piece of talk.pieces) {
      const { parsed, text } = textOf(piece);
      if (parsed.kind === 'gossip') builder.send(piece.from, piece.to, parsed, undefined, text);
    }
    for (const event of talk.lines.flatMap((line) => reader(line))) builder.add(event);
    const { saw } = builder.wait(2_000).judge('receipts-logged-once');
    expect(saw).toBe(`${talk.receipts} messages logged once each`);
    const checks = ['receipts-logged', 'receipts-have-time', 'receipts-name-sender'] as const;
    expect(checks.map((check) => builder.verdict(check))).toEqual(['pass', 'pass', 'pass']);
  });

  test('is spoken by the lab, with the values of the node that it plays', () => {
    const sender = { ip: '127.0.0.1', port: 30_001 };
    const gossip = writer.write('gossip', { sender, number: 3 });
    const { parsed } = textOf({ from: 'peer 2', to: 'peer 3', text: gossip ?? '' });
    expect(parsed).toMatchObject({ kind: 'gossip', number: expect.stringMatching(/3$/) });

    // No template has an address of the watched run.
    expect(JSON.stringify(adapter.dialect)).not.toMatch(/201\d\d/);

    const connect = writer.write('connect', { sender });
    expect(connect).toContain('30001');
    const peers = [{ ip: '127.0.0.1', port: 30_002 }];
    const list = writer.write('list', { sender, peers, asker: sender });
    const listed = textOf({ from: 'seed 1', to: 'peer 3', text: list ?? '' }).parsed;
    expect(listed).toMatchObject({ kind: 'list', peers: [{ port: 30_002 }, { port: 30_001 }] });
  });

  test('needs no line for what the assignment says', () => {
    expect(adapter.timing).toMatchObject({ gossip: 4_000, 'gossip-count': 10, liveness: 13_000 });
    expect(codec.dialect.connections).toBe('kept');
  });
});

const plain = notations['lines with fractions of seconds'] as Notation;
const bare = talkIn({ ...plain, frame: (text) => text });

test('a program with an answer of its own is not refused in words that it does not know', () => {
  expect(loadDraft(talkIn(plain)).codec.has('refused')).toBe(true);
  const own = talkIn({ ...plain, accepted: () => 'New peer connection accepted' });
  expect(loadDraft(own).codec.has('refused')).toBe(false);
});

test('messages that arrived in one piece are told apart', () => {
  const pieces: Talk['pieces'][number][] = [];
  const last = new Map<string, number>();
  for (const [index, piece] of bare.pieces.entries()) {
    const link = `${piece.from} ${piece.to}`;
    const at = last.get(link);
    const before = at === undefined ? undefined : pieces[at];
    if (
      at !== undefined &&
      before !== undefined &&
      piece.to.startsWith('peer') &&
      index % 5 === 0
    ) {
      pieces[at] = { ...before, text: before.text + piece.text };
    } else last.set(link, pieces.push(piece) - 1);
  }
  expect(pieces.length).toBeLessThan(bare.pieces.length);
  expect(loadDraft({ ...bare, pieces }).adapter.dialect).toEqual(loadDraft(bare).adapter.dialect);
});

test('a registration is known by being a peer’s first message, even if the seed speaks first', () => {
  const pieces = bare.pieces.map((piece, index) => {
    const [next, before] = [bare.pieces[index + 1], bare.pieces[index - 1]];
    if (bare.kinds[index] === 'register') return next ?? piece;
    return bare.kinds[index] === 'list' ? (before ?? piece) : piece;
  });
  const { adapter } = loadDraft({ ...bare, pieces });
  expect(adapter.dialect.register).toEqual(['Register {ip}:{port}']);
});

test('a list may have a line for each peer', () => {
  const list = (peers: readonly Address[]): string =>
    peers.map(({ ip, port }) => `IP: ${ip}, Port: ${port}`).join('\n');
  const { textOf, yaml } = loadDraft(talkIn({ ...plain, list }));
  expect(yaml).toContain('list-joint: "\\n"\n');
  const [asker, peer] = [30_001, 30_002].map((port) => ({ ip: '127.0.0.1', port }));
  const text = `${list([peer, asker] as Address[])}\n`;
  const { parsed } = textOf({ from: 'seed 1', to: 'peer 3', text });
  expect(parsed).toEqual({ kind: 'list', peers: [peer, asker] });
});

test('a program that never answers a connection request is not waited for', () => {
  const notation =
    notations['no answer to a connection request, and more fields in what is passed on'];
  const { adapter } = loadDraft(talkIn(notation as Notation));
  expect(adapter.dialect.accepted).toEqual([]);
});

test('gossip is known though each node puts its own time into what it passes on', () => {
  const gossip: Notation['gossip'] = (time, author, number, sender) =>
    JSON.stringify({
      ...{ ts: Number(time) + sender.port / 1_000_000, via: sender.port },
      text: `${author.ip}:${author.port}:Message-${number}`,
    });
  const { adapter } = loadDraft(talkIn({ ...plain, gossip }));
  expect(adapter.dialect.gossip).toEqual([
    '{"ts":{time},"via":{*},"text":"{ip}:{port}:Message-{number}"}',
  ]);
});

test('messages without the usual end are complete, if nothing follows them', () => {
  const talk = talkIn(plain);
  const pieces = talk.pieces.map((piece, index) => {
    const isFirst = ['register', 'connect', 'accepted'].includes(talk.kinds[index] ?? '');
    return isFirst ? { ...piece, text: piece.text.trimEnd() } : piece;
  });
  const { connect, accepted, register } = loadDraft({ ...talk, pieces }).adapter.dialect;
  const expected = loadDraft(talk).adapter.dialect;
  expect({ connect, accepted, register }).toEqual({
    ...{ connect: expected.connect, accepted: expected.accepted, register: expected.register },
  });
});

test('two values that are glued together are not taken for wording', () => {
  const talk = talkIn(plain);
  const lines = talk.lines.map((line) => ({
    ...line,
    text: line.text.replace(/(list of seed \S+:\d+): /, '$1'),
  }));
  const { adapter } = loadDraft({ ...talk, lines });
  expect(JSON.stringify(adapter.lines)).not.toMatch(/201\d\d/);
});

test('a registration names its sender, even if requests for the list are the first words as often', () => {
  const talk = talkIn(plain);
  const pieces = talk.pieces.flatMap((piece, index) => {
    if (talk.kinds[index] !== 'list') return piece;
    const connection = 1_000 + index;
    const request = { ...piece, from: piece.to, to: piece.from, isFromDialer: true };
    const again = { connection: connection + 1_000, atMs: piece.atMs + 500 };
    return [
      { ...request, connection, text: 'GET PEERS\n' },
      { ...piece, connection },
      { ...request, ...again, text: 'GET PEERS\n' },
      { ...piece, ...again },
    ];
  });
  const { dialect } = loadDraft({ ...talk, pieces }).adapter;
  expect(dialect.register).toEqual(['Register {ip}:{port}']);
  expect(dialect['list-request']).toEqual(['GET PEERS']);
});

test('a peer that shows seeds all the time that it lives does not register again, or get lists', () => {
  const talk = talkIn(plain);
  const pieces = talk.pieces.flatMap((piece, index) => {
    if (talk.kinds[index] !== 'register') return piece;
    const own = piece.text.trim().replace('Register ', '');
    const signs = Array.from({ length: 20 }, (_, round) => {
      const at = {
        connection: 1_000 + 100 * index + round,
        atMs: piece.atMs + 5_000 * (round + 1),
      };
      const answer = { from: piece.to, to: piece.from, isFromDialer: false };
      return [
        { ...piece, ...at, text: `I live: ${own}\n` },
        { ...piece, ...at, ...answer, text: `heard of ${own}\n` },
      ];
    });
    return [piece, ...signs.flat()];
  });
  const { dialect } = loadDraft({ ...talk, pieces }).adapter;
  expect(dialect.register).toEqual(['Register {ip}:{port}']);
  expect(dialect.list).toEqual(loadDraft(talk).adapter.dialect.list);
});

test('the IP of the asker in the answer of a seed is no peer', () => {
  const talk = talkIn(plain);
  const pieces = talk.pieces.map((piece, index) => {
    if (talk.kinds[index] !== 'list') return piece;
    const others = piece.text.trim().split(',').slice(0, -1);
    return { ...piece, text: `Success#127.0.0.1#[${others.map((one) => `'${one}'`)}]\n` };
  });
  const { adapter, textOf } = loadDraft({ ...talk, pieces });
  expect(adapter.dialect.list).toBe('Success#{*}#{peers}');
  const peers = [{ ip: '127.0.0.1', port: 30_002 }];
  const text = "Success#127.0.0.1#['127.0.0.1:30002']\n";
  expect(textOf({ from: 'seed 1', to: 'peer 3', text }).parsed).toMatchObject({ peers });
});

test('a program that speaks in objects is not told of deaths in plain text', () => {
  const talk = talkIn(
    notations['JSON behind its length, with the address of the one that forwards'] as Notation,
  );
  const isReport = (_: unknown, index: number): boolean => talk.kinds[index] === 'dead-node';
  const pieces = talk.pieces.filter((piece, index) => !isReport(piece, index));
  expect(loadDraft({ ...talk, pieces }).codec.has('dead-node')).toBe(false);
});

test("the answer to a seed's probe is not taken for a request for the list", () => {
  const talk = talkIn(notations['lines with fractions of seconds'] as Notation);
  const pieces = talk.pieces.flatMap((piece, index) => {
    if (talk.kinds[index] !== 'list') return piece;
    const probe = { ...piece, connection: 1_000 + index, atMs: piece.atMs - 2 };
    const reply = { ...probe, from: piece.to, to: piece.from, atMs: piece.atMs - 1 };
    return [{ ...probe, isFromDialer: true, text: 'PING\n' }, { ...reply, text: 'PONG\n' }, piece];
  });
  const { codec } = loadDraft({ ...talk, pieces: pieces.toSorted((a, b) => a.atMs - b.atMs) });
  expect(codec.dialect).toMatchObject({ registered: [], 'list-request': [] });
});

test('a confirmation is known though the seeds vote for seconds before they send it', () => {
  const talk = talkIn(notations['lines with fractions of seconds'] as Notation);
  const pieces = talk.pieces.flatMap((piece, index) => {
    const later = { ...piece, atMs: piece.atMs + 2_000 };
    if (talk.kinds[index] !== 'list') return talk.kinds[index] === 'register' ? piece : later;
    const request = { from: piece.to, to: piece.from, isFromDialer: true, text: 'GET_PEERS\n' };
    return [
      { ...later, atMs: later.atMs - 2, text: 'REG_OK\n' },
      { ...later, ...request, atMs: later.atMs - 1 },
      later,
    ];
  });
  const { codec } = loadDraft({ ...talk, pieces: pieces.toSorted((a, b) => a.atMs - b.atMs) });
  expect(codec.dialect).toMatchObject({ registered: ['REG_OK'], 'list-request': ['GET_PEERS'] });
});

test('a list is found whatever its length, though the seed names itself beside it', () => {
  const list = (peers: readonly Address[]): string => {
    const members = peers.slice(0, -1).map(({ ip, port }) => [`${ip}:${port}`, { age: 0.5 }]);
    return JSON.stringify({ members: Object.fromEntries(members), by: '127.0.0.1:20100' });
  };
  const { adapter, fit } = loadDraft(talkIn({ ...plain, list }));
  expect([adapter.dialect.list, fit.verdict]).toEqual(['{"members":{peers}', 'fit']);
});

test('a hello is known though both peers say it', () => {
  const talk = talkIn({ ...plain, accepted: plain.connect });
  expect(loadDraft(talk).adapter.examples.connect).toBe(
    'New Connect Request From:127.0.0.1:20152\n',
  );
});

test('gossip with a port names its author, even without a number and in whole seconds', () => {
  const gossip: Notation['gossip'] = (time, { port }) =>
    `News ${Number.parseInt(time, 10)} ${port}`;
  const { codec } = loadDraft(talkIn({ ...plain, gossip }));
  expect(codec.gossipId('News 1770000000 20139')).toBe('1770000000 127.0.0.1 20139 0');
});

test('a list may have a title and a last line', () => {
  const list = (peers: readonly Address[]): string =>
    ['MEMBERS', ...peers.map(({ ip, port }) => `${ip}:${port}`), 'DONE'].join('\n');
  const text = 'MEMBERS\n127.0.0.1:30001\nDONE\n';
  const { parsed } = loadDraft(talkIn({ ...plain, list })).textOf({
    from: 'seed 1',
    to: 'peer 1',
    text,
  });
  expect(parsed).toEqual({ kind: 'list', peers: [{ ip: '127.0.0.1', port: 30_001 }] });
});

test('gossip without a time and a number is known by its random ID', () => {
  const gossip: Notation['gossip'] = (_, { port }, number) =>
    `news abc${port}0${number} by ${port}`;
  expect(loadDraft(talkIn({ ...plain, gossip })).adapter.dialect.gossip).toEqual([
    'news {text} by {*}',
  ]);
});

test('the parts of a message that was written a few bytes at a time are no messages', () => {
  const talk = talkIn({ ...plain, frame: (text) => text, accepted: () => 'Fine' });
  const pieces = talk.pieces.flatMap((piece, index) =>
    talk.kinds[index] === 'liveness-request' && index % 3 === 0
      ? [piece.text.slice(0, 10), piece.text.slice(10)].map((text) => ({ ...piece, text }))
      : piece,
  );
  expect(loadDraft({ ...talk, pieces }).yaml).toBe(loadDraft(talk).yaml);
});

test('a confirmation is not joined with the list that follows it at once', () => {
  const talk = talkIn({
    ...plain,
    frame: (text) => text,
    gossip: (...all) => `news ${plain.gossip(...all)}`,
  });
  const pieces = talk.pieces.flatMap((piece, index) =>
    talk.kinds[index] === 'list'
      ? [{ ...piece, text: 'OK' }, { ...piece, text: 'OK' }, piece]
      : piece,
  );
  expect(loadDraft({ ...talk, pieces }).adapter.examples.list).toMatch(/^127/);
});

test('a list may have a sign between the IP and the port that the lab does not know', () => {
  const { textOf } = loadDraft(talkIn(plain));
  const { parsed } = textOf({ from: 'seed 1', to: 'peer 3', text: '127.0.0.1_30001\n' });
  expect(parsed).toEqual({ kind: 'list', peers: [{ ip: '127.0.0.1', port: 30_001 }] });
});

test('a date with a time without signs is one value', () => {
  const talk = talkIn(notations['times without signs, and a port that touches its IP'] as Notation);
  expect(loadDraft(talk).adapter.dialect.gossip).toEqual(['{clock}:{ip}:{port}:{number}']);
});

test('a draft is not called fit while the peers ping an IP that all nodes share', () => {
  const talk = talkIn(notations['lines with fractions of seconds'] as Notation);
  expect(loadDraft({ ...talk, pinged: ['peer 2'] }).fit.verdict).toBe('fit');
  expect(loadDraft({ ...talk, pinged: ['127.0.0.1'] }).fit).toMatchObject({
    verdict: 'fit-except',
    items: expect.arrayContaining(['probes-and-answers', 'reports-frozen-neighbor']),
  });
});
