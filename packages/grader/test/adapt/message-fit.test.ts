/** A draft is tested against the run from which it was learned. */
import { expect, test } from 'vitest';
import { learnMessages } from '../../src/adapt/learn-messages.js';
import { doubtfulKinds } from '../../src/adapt/message-fit.js';
import { type Notation, notations, talkIn, talkWith } from './notations.js';
import { loadDraft } from './read-draft.js';

const plain = notations['lines with fractions of seconds'] as Notation;
const talk = talkIn(plain);
const doubtsWith = (templates: object) => [
  ...doubtfulKinds(
    { register: 'Register {ip}:{port}', ...templates },
    learnMessages(talk),
  ).values(),
];

test('templates that read their own messages, and those of kinds that were never sent, are fine', () => {
  expect(doubtsWith({})).toEqual([]);
});

test('a template that matches anything is doubtful, and the others are not', () => {
  expect(doubtsWith({ gossip: '{*}' })).toEqual([
    'The `gossip` template `{*}` matches almost any message.',
  ]);
});

test('a template that takes messages of another kind is doubtful', () => {
  expect(doubtsWith({ gossip: '{*}{time}:{ip}{*}' })).toEqual([
    expect.stringMatching(
      /^The `gossip` template `{\*}{time}:{ip}{\*}` also matches another message: `/,
    ),
  ]);
});

test('a template that misses its own messages is doubtful', () => {
  expect(doubtsWith({ accepted: 'New Connect Accepted ' })).toEqual([
    'The `accepted` template `New Connect Accepted ` does not match this message: `New Connect Accepted`',
  ]);
});

test('a draft without gossip says which message may have been gossip', () => {
  const { fit } = loadDraft(talkIn({ ...plain, gossip: () => 'good morning' }));
  expect(fit.verdict).toBe('not-fit');
  expect(fit.lines).toContain(
    'No `gossip` message was found, but peer 1 sent peer 2 this: `good morning`',
  );
});

test('a doubtful template is left out of the draft', () => {
  const words = ['red', 'green', 'blue'];
  const gossip: Notation['gossip'] = (time, { ip }, number) => `${words[number % 3]}:${time}:${ip}`;
  const { adapter, fit } = loadDraft(talkIn({ ...plain, gossip }));
  expect(fit.lines[0]).toMatch(/^The `gossip` template .* also matches another message/);
  expect(adapter.dialect.gossip).toEqual([]);
});

test("a seed's heartbeat is no list, even if no list can be read", () => {
  const beating = talkWith(talkIn({ ...plain, list: () => 'qxzv' }), (piece, kind) =>
    kind === 'list' ? [{ text: `Heartbeat ${talk.nodes.get(piece.from)?.port}\n` }] : [],
  );
  expect(loadDraft(beating).fit.lines[0]).toContain('No `list` message was found');
});

test('no template has the weekday or the month of the day on which it was drafted', () => {
  const gossip: Notation['gossip'] = (time, { port }, number) =>
    `Monday, 2 February ${time}:${port}:${number}`;
  const { adapter } = loadDraft(talkIn({ ...plain, gossip }));
  expect(adapter.dialect.gossip[0]).toBe('{*}, {*} {*} {time}:{port}:{number}');
});

test('a gossip template that cannot tell two messages apart is doubtful', () => {
  expect(doubtsWith({ gossip: '17{*}:{ip}:{port}:{*}' })).toEqual([
    'The `gossip` template `17{*}:{ip}:{port}:{*}` has neither a time nor a number.',
  ]);
});

test('a list template that loses peers is doubtful', () => {
  expect(doubtsWith({ list: '{*}:{*},{peers}' })).toEqual([
    expect.stringMatching(/^The `list` template .* does not match this message/),
  ]);
});
