/** A draft is tested against the run from which it was learned. */
import { expect, test } from 'vitest';
import { draftAdapter } from '../../src/adapt/draft.js';
import { learnMessages } from '../../src/adapt/learn-messages.js';
import { doubtfulKinds } from '../../src/adapt/message-fit.js';
import { type Notation, notations, talkIn, talkWith } from './notations.js';
import { loadDraft } from './read-draft.js';

const plain = notations['lines with fractions of seconds'] as Notation;
const talk = talkIn(plain);
const doubtsWith = (templates: object) =>
  doubtfulKinds({ register: 'Register {ip}:{port}', ...templates }, learnMessages(talk));

test('templates that read their own messages, and those of kinds that were never sent, are fine', () => {
  expect(doubtsWith({})).toEqual([]);
});

test.each([
  ['matches anything', 'accepted', '{*}'],
  ['takes messages of another kind', 'gossip', '{*}{time}:{ip}{*}'],
  ['misses its own messages', 'accepted', 'New Connect Accepted '],
  ['cannot tell two gossip messages apart', 'gossip', '17{*}:{ip}:{port}:{*}'],
  ['loses the peers of a list', 'list', '{*}:{*},{peers}'],
])('a template that %s is doubtful, and the others are not', (_, kind, template) => {
  expect(doubtsWith({ [kind]: template })).toEqual([kind]);
});

test('a draft without gossip says which message may have been gossip', () => {
  const { fit } = loadDraft(talkIn({ ...plain, gossip: () => 'good morning' }));
  expect(fit.verdict).toBe('not-fit');
  expect(fit.lines[0]).toMatch(/^No peer sent a gossip .* did not understand `good morning`/);
});

test('a draft does not blame the program for messages that passed the lab by', () => {
  const start = { name: 'mine', seed: { run: './seed' }, peer: { run: './peer' }, relayed: false };
  const { fit } = draftAdapter(start, { ...talk, pieces: [] });
  expect(fit.verdict).toBe('not-fit');
  expect(fit.lines).toEqual([expect.stringContaining('the grader cannot see their messages')]);
});

test('a doubtful template is left out of the draft, which says so', () => {
  const words = ['red', 'green', 'blue'];
  const gossip: Notation['gossip'] = (time, { ip }, number) => `${words[number % 3]}:${time}:${ip}`;
  const { adapter, yaml } = loadDraft(talkIn({ ...plain, gossip }));
  expect(yaml).toContain('# No template fits `gossip`');
  expect(adapter.dialect.gossip).toEqual([]);
});

test("a seed's heartbeat is no list, even if no list can be read", () => {
  const beating = talkWith(talkIn({ ...plain, list: () => 'qxzv' }), (piece, kind) =>
    kind === 'list' ? [{ text: `Heartbeat ${talk.nodes.get(piece.from)?.port}\n` }] : [],
  );
  expect(loadDraft(beating).fit.lines[0]).toMatch(/^No seed sent a list .* `qxzv`/);
});

test('no template has the weekday or the month of the day on which it was drafted', () => {
  const gossip: Notation['gossip'] = (time, { port }, number) =>
    `Monday, 2 February ${time}:${port}:${number}`;
  const { adapter } = loadDraft(talkIn({ ...plain, gossip }));
  expect(adapter.dialect.gossip[0]).toBe('{*}, {*} {*} {time}:{port}:{number}');
});
