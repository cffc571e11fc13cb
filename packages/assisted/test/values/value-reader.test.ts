/** Messages that no template matches get their kind from their values. */
import { describe, expect, test } from 'vitest';
import { runOf } from '../../src/judge/run.js';
import { type Notation, notations, type Talk, talkIn, talkWith } from '../adapt/notations.js';
import { recordTalk } from './read-by-values.js';

const plain = notations['lines with fractions of seconds'] as Notation;
const plainTalk = talkIn(plain);
const portOf = (node: string): number => plainTalk.nodes.get(node)?.port ?? 0;
const wholeRun = { sinceMs: 0, about: undefined, count: undefined, text: undefined };

function without(talk: Talk, isLeftOut: (index: number) => boolean): Talk {
  const keeps = (_: unknown, index: number): boolean => !isLeftOut(index);
  return { ...talk, pieces: talk.pieces.filter(keeps), kinds: talk.kinds.filter(keeps) };
}

describe.each(Object.entries(notations))('without templates, a program with %s', (_, notation) => {
  const talk = talkIn(notation);
  const { said, kinds, ids } = recordTalk(talk);

  test('is understood', () => {
    expect(kinds).toEqual(talk.kinds);
  });

  test('has one identity for each message, whichever peer passes it on', () => {
    expect(new Set(ids).size).toBe(37);
  });

  test('has registrations, lists and reports that name the right peers', () => {
    const last = (kind: string) => said.findLast(({ message }) => message.kind === kind)?.message;
    expect(last('register')).toEqual({ kind: 'register', peer: 'peer 4' });
    expect(last('list')).toMatchObject({ peers: ['peer 1', 'peer 2', 'peer 3', 'peer 4'] });
    expect(last('dead-node')).toMatchObject({ dead: 'peer 1', lacks: undefined });
  });
});

test('degree questions, votes, acknowledgments and signs of life to seeds are chatter', {
  tags: 'slow',
}, () => {
  const talk = talkWith(plainTalk, (piece, kind) => {
    const back = { from: piece.to, to: piece.from, isFromDialer: !piece.isFromDialer };
    if (kind === 'gossip') return [{ ...back, text: 'got it\n' }];
    if (kind === 'accepted') {
      const update = `LINK 127.0.0.1:${portOf(piece.from)} degree+1\n`;
      return [
        { ...back, text: 'How many neighbors?\n' },
        { text: '2\n' },
        { from: piece.to, to: 'seed 1', isFromDialer: true, connection: 900, text: update },
      ];
    }
    if (kind !== 'list') return [];
    return [
      { ...back, text: `still here ${portOf(piece.to)}\n` },
      { to: 'seed 3', connection: 901, text: `yes to 127.0.0.1:${portOf(piece.to)}\n` },
    ];
  });
  expect(recordTalk(talk).kinds).toEqual(talk.kinds);
});

test('a question whether a suspect is alive is no liveness request', { tags: 'slow' }, () => {
  const silent = without(plainTalk, (index) => /^liveness/.test(plainTalk.kinds[index] ?? ''));
  const question = `suspect ${portOf('peer 1')} alive?\n`;
  const talk = talkWith(silent, ({ from, to }, kind) =>
    kind === 'gossip' && from === 'peer 2' && to === 'peer 3' ? [{ text: question }] : [],
  );
  expect(talk.pieces.length).toBeGreaterThan(silent.pieces.length);
  expect(recordTalk(talk).kinds).toEqual(talk.kinds);
});

test('a report without a telling word is known by naming the peer that is down', {
  tags: 'slow',
}, () => {
  const talk = talkIn({ ...plain, dead: ({ port }) => `weg ${port}` });
  const { said, kinds } = recordTalk(talk);
  expect(kinds).toEqual(talk.kinds);
  expect(said.at(-1)?.message).toMatchObject({ dead: 'peer 1', lacks: 'its time' });
  const aboutLive = recordTalk({ ...talk, killedAtMs: Number.POSITIVE_INFINITY });
  expect(aboutLive.kinds.at(-1)).toBe('other');
});

test('a report about a live peer is known by its words', () => {
  const { said } = recordTalk({ ...plainTalk, killedAtMs: Number.POSITIVE_INFINITY });
  expect(said.at(-1)?.message).toMatchObject({ kind: 'dead-node', dead: 'peer 1' });
});

test('gossip is known in a program that sends no hello, never forwards and never answers', () => {
  const talk = without(plainTalk, (index) => {
    const { from, text } = plainTalk.pieces[index] ?? { from: '', text: '' };
    const kind = plainTalk.kinds[index] ?? '';
    if (kind === 'gossip') return !text.includes(`:${portOf(from)}:`);
    return ['connect', 'accepted', 'liveness-reply'].includes(kind);
  });
  const { kinds, ids } = recordTalk(talk);
  expect(kinds).toEqual(talk.kinds);
  expect(new Set(ids).size).toBe(37);
});

test('gossip is known by its words if each copy has a new time, and copies come in bursts', {
  tags: 'slow',
}, () => {
  const pieces = plainTalk.pieces.flatMap((piece, index) =>
    plainTalk.kinds[index] !== 'gossip'
      ? piece
      : [1, 2, 3, 4].map((copy) => ({
          ...piece,
          text: `gmessage:${1770027600 + index}.${copy}25:127.0.0.1:${portOf(piece.from)}:1\n`,
        })),
  );
  const kinds = plainTalk.kinds.flatMap((kind) => (kind === 'gossip' ? Array(4).fill(kind) : kind));
  expect(recordTalk({ ...plainTalk, pieces, kinds }).kinds).toEqual(kinds);
});

test('two messages that arrived as one stay unread', { tags: 'slow' }, () => {
  const talk = talkWith(plainTalk, (piece, kind) =>
    kind === 'gossip' && piece.text.endsWith(':3\n')
      ? [{ text: `${piece.text.trim()}|${piece.text}`, kind: 'other' }]
      : [],
  );
  expect(recordTalk(talk).kinds).toEqual(talk.kinds);
});

test('what a guest makes up stays unread, even if peers pass it on', { tags: 'slow' }, () => {
  const text = '1770027631.125:10.0.0.1:garbage\n';
  const talk = talkWith(plainTalk, (piece, kind) =>
    kind === 'accepted' && piece.to === 'peer 4' && piece.from === 'peer 3'
      ? [
          { from: 'peer 4', to: 'peer 3', text, kind: 'other' },
          { from: 'peer 3', to: 'peer 2', text, kind: 'other' },
        ]
      : [],
  );
  expect(recordTalk(talk, {}, ['peer 4']).kinds).toEqual(talk.kinds);
});

test('a view of the run that was computed early is corrected when more is known', () => {
  const first = plainTalk.kinds.indexOf('gossip');
  const { recorder, history, said } = recordTalk(without(plainTalk, (index) => index > first));
  expect(runOf(history(), wholeRun).traces.all).toEqual([]);
  const copy = said.at(-1) as (typeof said)[number];
  recorder.add({ ...copy, from: copy.to, to: 'peer 4' });
  expect(runOf(history(), wholeRun).traces.all.map(({ copies }) => copies.length)).toEqual([2]);
  expect(copy.byValue).toBe(true);
});

describe('if a template skips the part in which messages differ', () => {
  const templates = { gossip: '{time}:{*}' };
  const words = ['red', 'green', 'blue', 'white'];
  const gossip: Notation['gossip'] = (_, { port }, number) =>
    `${1_770_000_000 + number}:${words[port % words.length]}`;

  test('their bytes tell them apart, on the wire and in log lines', () => {
    const { ids, said, recorder, history } = recordTalk(talkIn({ ...plain, gossip }), templates);
    expect(new Set(ids).size).toBe(37);
    const line = {
      kind: 'logged',
      node: 'peer 2',
      event: 'received',
      file: 'log',
      line: 1,
    } as const;
    for (const word of ['white', 'red'])
      recorder.add({ ...line, id: '1770000001', text: `got 1770000001:${word}` });
    const logged = history().events.flatMap((one) => (one.kind === 'logged' ? one.id : []));
    const sent = (word: string) => said.find(({ text }) => text === `1770000001:${word}`)?.message;
    expect(logged.map((id) => ({ kind: 'gossip', id }))).toEqual([sent('white'), sent('red')]);
  });

  test('a port or a count that changes at each hop makes no new message', () => {
    for (const perHop of [(port: number) => port, (port: number) => port % 10]) {
      const withHop: Notation['gossip'] = (...values) =>
        `${gossip(...values)} ${perHop(values[3].port)}`;
      const { ids } = recordTalk(talkIn({ ...plain, gossip: withHop }), templates);
      expect(new Set(ids).size).toBe(37);
    }
  });

  /** Counts the messages among copies with one time. A copy has its sender, receiver and text. */
  function messageCountOf(
    copies: [number, number, string][],
    guests: string[] = [],
    apartMs = 1,
  ): number {
    const pieces = copies.map(([from, to, text], index) => ({
      ...{ atMs: index * apartMs, connection: index + 1, isFromDialer: true },
      ...{ from: `peer ${from}`, to: `peer ${to}`, text: `1770000001:${text}\n` },
    }));
    const { ids } = recordTalk({ ...plainTalk, pieces }, templates, guests);
    expect(ids).toHaveLength(copies.length);
    return new Set(ids).size;
  }

  test('the unchanged copies of a guest do not hide that the peers sign each copy', () => {
    const copies: [number, number, string][] = [
      [4, 2, 'hi'],
      [2, 1, 'hi'],
      [1, 3, 'hi ab'],
      [2, 4, 'hi'],
    ];
    expect(messageCountOf(copies, ['peer 2'])).toBe(1);
  });

  test('a signature for each neighbor makes no new message, even if no peer forwards it', () => {
    const round = (a: string, b: string): [number, number, string][] => [
      [1, 2, a],
      [1, 3, b],
    ];
    expect(messageCountOf(round('hi ab', 'hi cd'))).toBe(1);
    expect(messageCountOf([...round('hi ab', 'hi cd'), ...round('ho ef', 'ho gh')])).toBe(2);
  });

  test('other bytes are a new message if they come after 200 ms, or from another peer', () => {
    const first: [number, number, string] = [1, 2, 'hi ab'];
    expect(messageCountOf([first, [1, 3, 'hi cd']], [], 200)).toBe(1);
    expect(messageCountOf([first, [1, 3, 'hi cd']], [], 201)).toBe(2);
    expect(messageCountOf([first, [4, 3, 'hi cd']])).toBe(2);
  });

  test('messages with the same bytes stay the same', () => {
    const same: Notation['gossip'] = (_time, _author, number) => `${1_770_000_000 + number}:hi`;
    expect(new Set(recordTalk(talkIn({ ...plain, gossip: same }), templates).ids).size).toBe(10);
  });
});

test('beside gossip that templates read, other news that peers pass on is no gossip', {
  tags: 'slow',
}, () => {
  const talk = talkWith(plainTalk, (piece, kind) => {
    const text = `NEW 1770027000.125 127.0.0.1:${portOf('peer 1')}\n`;
    const isPassed = kind === 'liveness-request' && piece.atMs < 14_000;
    return isPassed ? [{ text, kind: 'other' }] : [];
  });
  expect(recordTalk(talk, { gossip: '{time}:{ip}:{port}:{number}' }).kinds).toEqual(talk.kinds);
});

test('copies with the same exact time are one message, whatever else differs', () => {
  const gossip: Notation['gossip'] = (time, author, number, sender) =>
    `${time}:${author.ip}:${number} ttl ${sender === author ? 5 : 4}`;
  const { ids } = recordTalk(talkIn({ ...plain, gossip }), { gossip: '{time}:{ip}:{number} {*}' });
  expect(new Set(ids).size).toBe(37);
});
