/** The checker of the black-box test accepts correct histories, and names the fault in others. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { Checker } from './checker.js';
import { type Fact, type Gap, type Line, topics } from './history.js';

const by = (name: string, ...facts: Fact[]): Line[] =>
  facts.map((fact) => ({ ...fact, by: name, at: 0 }));
const later = (lines: Line[]) => lines.map((line) => ({ ...line, at: 60_000 }));
const start = (name: string, subscribed = topics) =>
  by(name, { is: 'starting', address: name, topics: subscribed }, { is: 'started' });
const got = (numbers: number[], name = 'b') => by(name, { is: 'delivered', author: 'a', numbers });
const gap = (fields: Partial<Gap>, name = 'b') =>
  by(name, { is: 'gap', author: 'a', missed: 1, exact: true, topics: {}, ...fields });
const set = (value: string, name = 'a') => by(name, { is: 'set', key: 'k', value });
const mapsWith = (k?: string) => ({ entries: k ? { k } : {}, ballast: 0 });
const ready = (value?: string) => [...start('c'), ...by('c', { is: 'ready', ...mapsWith(value) })];
/** Ends a round, in which a has the first value and the others have the second. */
const end = (ofA?: string, ofOthers = ofA) => [
  ...by('a', { is: 'read', ...mapsWith(ofA) }),
  ...['b', 'c'].flatMap((name) => by(name, { is: 'read', ...mapsWith(ofOthers) })),
  ...by('schedule', { is: 'settled' }),
];

/** Their topics are red, green, blue and red. */
const four = by('a', { is: 'publish', count: 4 });
const overflow = [...by('schedule', { is: 'overflow' }), ...four];
const red = { topics: { red: 1 } };
const unknown = gap({ author: '', missed: 0, exact: false, unknown: true });
const flush = by('a', { is: 'flushed' });
const kill = by('a', { is: 'killed' });
const warning = by('a', { is: 'warning', text: '' });
const [closing, closed] = [by('a', { is: 'closing' }), by('a', { is: 'closed' })];
const deletion = by('a', { is: 'delete', key: 'k' });
const all = got([0, 1, 2, 3]);

const stretches = (count: number, name: string) => by(name, ...Array(count).fill({ is: 'worked' }));

const subscribe = (selector: string, id = 0, sink: 'handler' | 'redis' = 'handler') =>
  by('b', { is: 'subscribing', id, selector, sink }, { is: 'subscribed', id });
const heard = (numbers: number[], id = 0) =>
  numbers.flatMap((number) => by('b', { is: 'heard', id, author: 'a', number }));
/** The handler and the client match the first three of these posts. */
const posts = by('a', { is: 'post', count: 4 }, { is: 'posted', count: 4 });
const [handler, client] = [subscribe('room:a*'), subscribe('room:a*', 0, 'redis')];
const stop = by('b', { is: 'unsubscribed', id: 0 });
const widened = [stop, subscribe('room:*', 1)].flat();
const firstRoom = gap({ topics: { 'room:a1': 1 } });
const [cut, healed] = [by('schedule', { is: 'cut', text: '' }), by('schedule', { is: 'healed' })];
const dead = later(by('b', { is: 'dead', name: 'a' }));

function checkerAfter(history: Line[][]): Checker {
  const checker = new Checker();
  for (const line of [start('a'), start('b'), ...history].flat()) checker.add(line);
  return checker;
}

const correct = {
  'all messages in order': [four, all, end()],
  'a busy subscriber that gets its messages soon': [four, stretches(6, 'b'), all, end()],
  'only the subscribed topics': [start('c', ['red']), four, all, got([0, 3], 'c'), end()],
  'a newcomer without earlier messages': [four, all, start('c'), end()],
  'a true gap': [overflow, gap(red), got([1, 2, 3]), end()],
  'a gap with an upper bound': [overflow, gap({ exact: false, missed: 4 }), got([3]), end()],
  'a gap of unknown size': [overflow, unknown, end()],
  'the loss of what followed the last flush': [flush, four, set('1'), kill, end()],
  'a loss with a warning': [four, set('1'), closing, warning, closed, end()],
  'a subscriber that ends early': [four, got([0]), by('b', { is: 'killed' }), end()],
  'either of two concurrent writes': [set('1'), set('2', 'b'), end('1')],
  'a late write of a killed member': [set('1'), kill, end(), end('1')],
  'readiness without a write that is in flight': [set('1'), end('1'), set('2'), ready('1')],
  'the posts that match a pattern': [handler, posts, heard([0, 1, 2]), end()],
  'a subscription without earlier posts': [posts, handler, end()],
  'posts from just before the call': [posts, handler, heard([1, 2]), end()],
  'old posts that a cut has delayed': [cut, posts, later(handler), later(healed), heard([0])],
  'an end before the posts arrive': [handler, posts, heard([0]), stop, end()],
  'a gap in place of a post': [handler, posts, firstRoom, heard([1, 2]), end()],
  'inherited posts alone': [handler, posts, posts, widened, heard([0, 1, 2, 6, 7], 1), end()],
  'a disconnected client': [client, posts, by('b', { is: 'disconnected', id: 0 }), end()],
  'the loss of posts after the last flush': [handler, flush, posts, kill, end()],
};

const faulty: Record<string, Record<string, Line[][]>> = {
  early: {
    'a post from long before the call': [posts, later(handler), heard([0])],
    'an old post over a new connection': [cut, posts, dead, later(handler), healed, heard([0])],
  },
  starved: {
    'a busy subscriber that gets nothing': [four, stretches(7, 'b')],
    'a busy author whose messages do not leave': [four, stretches(7, 'a')],
  },
  ended: { 'a call after the end': [handler, posts, stop, heard([0])] },
  order: {
    'a repeated post': [handler, posts, heard([0, 0])],
    'a duplicate': [four, all, got([3])],
    'swapped messages': [four, got([1, 0])],
    'a message after its gap': [overflow, got([0, 1, 2]), gap(red), end(), got([3])],
  },
  invented: {
    'a post that does not match': [handler, posts, heard([3])],
    'a message that was never published': [got([0])],
    'a message on another topic': [start('c', ['red']), four, got([1], 'c')],
  },
  lost: {
    'a hole in an inherited room': [handler, posts, posts, widened, heard([0, 1, 2, 7], 1)],
    'a missing first post': [handler, posts, heard([1])],
    'a missing last post': [handler, posts, heard([0, 1]), end()],
    'a hole among the posts from before the call': [posts, handler, heard([0, 2])],
    'a loss of flushed posts': [handler, posts, flush, kill, end()],
    'a gap in another room': [handler, posts, firstRoom, heard([0, 2])],
    'one gap for two posts': [handler, posts, posts, firstRoom, heard([1, 2, 7])],
    'a hole at a client that stays connected': [client, posts, firstRoom, heard([1])],
    'an end without arrived posts': [handler, subscribe('room:b1', 1), posts, heard([3], 1), stop],
    'a gap of posts in place of a message': [overflow, firstRoom, got([1, 2, 3])],
    'a missing last message': [four, got([0, 1, 2]), end()],
    'a hole at a subscriber that has ended': [four, got([1]), by('b', { is: 'killed' }), end()],
    'a loss after a flush': [four, flush, kill, end()],
    'a loss after a close that only an old warning precedes': [
      warning,
      four,
      closing,
      closed,
      end(),
    ],
    'a loss of what another member has': [start('c'), four, kill, got([0], 'c'), end()],
    'a gap that is too small': [overflow, gap(red), got([1, 2]), end()],
    'an upper bound that is too small': [overflow, gap({ exact: false }), end()],
    'a gap that comes after later messages': [overflow, got([1, 2, 3]), gap(red), end()],
    'a gap although the messages were retained': [four, gap(red), got([1, 2, 3]), end()],
    'a loss after an earlier gap of unknown size': [overflow, unknown, end(), overflow, end()],
  },
  gap: {
    'a gap without a loss': [overflow, all, gap(red), end()],
    'a gap with a wrong total': [overflow, gap({ ...red, missed: 2 }), got([1, 2, 3]), end()],
    'a gap on another topic': [start('c', []), overflow, all, gap(red, 'c'), end()],
    'a gap from before the start': [overflow, all, later(start('c')), gap(red, 'c'), end()],
  },
  ready: {
    'readiness without a settled entry': [set('1'), end('1'), ready()],
    'readiness without the large map': [by('a', { is: 'ballast', count: 5 }), ready()],
  },
  maps: {
    'maps that differ': [set('1'), set('2', 'b'), end('1', '2')],
    'a lost write': [set('1'), closing, closed, end()],
    'a replaced value that wins': [set('1'), set('2'), end('1')],
    'a lost deletion': [set('1'), end('1'), deletion, end('1')],
    'a deleted key that returns': [set('1'), deletion, end(), end('1')],
    'maps that were not read': [by('schedule', { is: 'settled' })],
  },
  error: { 'a failed call': [by('a', { is: 'error', text: '' })] },
};

test.each(Object.entries(correct))('the checker accepts %s', (_, history) => {
  expect(checkerAfter(history).violations).toEqual([]);
});

for (const [rule, histories] of Object.entries(faulty)) {
  test.each(Object.entries(histories))('the checker finds %s', (_, history) => {
    const rules = checkerAfter(history).violations.map((violation) => violation.rule);
    expect(new Set(rules)).toEqual(new Set([rule]));
  });
}

test('the checker fails a run in which too little has happened', () => {
  const checker = checkerAfter([four, all]);
  checker.demand({ delivered: 4, killed: 1 });
  expect(checker.violations).toMatchObject([{ rule: 'too-little' }]);
});

test('the checker imports nothing of the product', () => {
  const importsOf = (file: string) =>
    readFileSync(new URL(file, import.meta.url), 'utf8').match(/(?<=from ')[^']+/g);
  const imports = new Set(['checker.ts', 'room-checker.ts', 'history.ts'].flatMap(importsOf));
  expect([...imports]).toEqual(['./history.js', './room-checker.js', 'node:fs']);
});
