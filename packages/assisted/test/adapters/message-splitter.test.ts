/** Messages are found no matter how the bytes are split. */

import { excerptOf } from '@hearsay/grader/history/excerpts';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { dialectSchema } from '../../src/adapters/dialect.js';
import { type Direction, MessageCodec } from '../../src/adapters/message-codec.js';
import { MessageSplitter } from '../../src/adapters/message-splitter.js';

const codecs = {
  newline: new MessageCodec(dialectSchema.parse({ 'ends-with': 'newline' })),
  nothing: new MessageCodec(dialectSchema.parse({})),
};
const peerToPeer: Direction = { from: 'peer', to: 'peer' };
const gossip = (number: number) => `1770000000.25:127.0.0.1:10001:GOSSIP${number}`;

function createSplitter(ends: keyof typeof codecs, route = peerToPeer): MessageSplitter {
  return new MessageSplitter(codecs[ends], route);
}

/** The texts of all complete messages. */
function textsOf(splitter: MessageSplitter, ...pieces: string[]): string[] {
  const messages = [...pieces.flatMap((piece) => splitter.split(piece)), ...splitter.finish()];
  return messages.map(({ text }) => text);
}

test('blanks that fill a message to a fixed length are its end, and no part of it', () => {
  const texts = ['hello  there', gossip(1), gossip(2)];
  const padded = texts.map((text) => text.padEnd(256));
  const messages = createSplitter('nothing').split(padded.join(''));
  expect(messages.map(({ text }) => text)).toEqual(texts);
  expect(messages.map(({ raw }) => raw)).toEqual(padded);
  expect(messages.map(({ parsed }) => parsed.kind)).toEqual(['other', 'gossip', 'gossip']);
});

test('each line is a message, however it is split into reads', async () => {
  const lines = [gossip(1), 'hello', 'Liveness Request:1770000000.5:127.0.0.1:10001', gossip(2)];
  const text = `first\n${lines.join('\r\n')}\n`;
  await fc.assert(
    fc.property(fc.uniqueArray(fc.nat(text.length)), (cuts) => {
      const places = [0, ...cuts.sort((a, b) => a - b), text.length];
      const pieces = places.slice(1).map((end, index) => text.slice(places[index], end));
      expect(textsOf(createSplitter('newline'), ...pieces)).toEqual(['first', ...lines]);
    }),
  );
});

test('the first message may lack the line end', () => {
  const request = 'New Connect Request From:127.0.0.1:10001';
  expect(textsOf(createSplitter('newline'), request, `${gossip(1)}\n`)).toEqual([
    request,
    gossip(1),
  ]);
});

test('without a terminator, each read is a message, and lines are still separated', () => {
  expect(textsOf(createSplitter('nothing'), 'hello', gossip(1), 'a\nb\n')).toEqual([
    'hello',
    gossip(1),
    'a',
    'b',
  ]);
  expect(textsOf(createSplitter('nothing'), gossip(1) + gossip(2))).toEqual([gossip(1), gossip(2)]);
});

test('objects with nothing between them are separate messages', () => {
  const codec = new MessageCodec(
    dialectSchema.parse({
      gossip: '{"text": "{clock}:{ip}:{number}", "via": {*}}',
      'liveness-request': '{"time": "{clock}", "ip": "{ip}"}',
    }),
  );
  const one = '{"text": "23.03.15:127.0.0.1:1", "via": 20001}';
  const two = '{"time": "23.03.16", "ip": "127.0.0.1"}';
  const splitter = new MessageSplitter(codec, peerToPeer);
  expect(textsOf(splitter, one + two + one)).toEqual([one, two, one]);
});

test('a gossip message in two halves is reassembled', () => {
  const middle = 19;
  const halves = [gossip(7).slice(0, middle), gossip(7).slice(middle)];
  for (const ends of ['newline', 'nothing'] as const) {
    const splitter = createSplitter(ends);
    const found = halves.map((half) => splitter.split(half).map(({ text }) => text));
    expect(found).toEqual([[], [gossip(7)]]);
  }
});

test('an unfinished message does not absorb the next one', () => {
  const half = gossip(7).slice(0, 19);
  const accepted = 'New Connect Accepted';
  expect(textsOf(createSplitter('nothing'), half, accepted)).toEqual([half, accepted]);
});

test('the messages without a terminator add up to the input, whatever it is', async () => {
  const word = fc.constantFrom(gossip(1), gossip(2).slice(0, 19), 'Dead Node:', '127.0.0.1:10001');
  await fc.assert(
    fc.property(fc.array(fc.array(word).map((words) => words.join(''))), (pieces) => {
      expect(textsOf(createSplitter('nothing'), ...pieces).join('')).toBe(pieces.join(''));
    }),
  );
});

test('an endless message is not buffered forever', () => {
  const splitter = createSplitter('newline');
  const messages = Array.from({ length: 100 }, () => splitter.split('x'.repeat(1_000))).flat();
  expect(messages.length).toBeGreaterThan(5);
});

test('data that ends inside an address is incomplete', () => {
  const toSeed: Direction = { from: 'peer', to: 'seed' };
  const splitter = createSplitter('nothing', toSeed);
  for (const piece of ['1', '127.0.0.', 'hello 127.0.0.1:10'])
    expect(splitter.isCutShort(piece)).toBe(true);
  for (const piece of ['127.0.0.1:10001', 'hello 127.0.0.1:10001', 'hello 12', 'hello\n', '']) {
    expect(splitter.isCutShort(piece), piece).toBe(false);
  }
  // Gossip must arrive in the same pieces in which it was sent.
  expect(createSplitter('nothing').isCutShort(gossip(7).slice(0, 19))).toBe(false);
  expect(createSplitter('newline').isCutShort('New Conn')).toBe(true);
});

test('the first bytes of a message, and a list that ends in its middle, are incomplete', () => {
  expect(createSplitter('nothing').isCutShort('Liveness R')).toBe(true);
  expect(createSplitter('nothing').isCutShort('Liveness Request:17.5:127.0.0.1:100')).toBe(true);
  const codec = new MessageCodec(dialectSchema.parse({ list: 'Members {peers}' }));
  const splitter = new MessageSplitter(codec, { from: 'seed', to: 'peer' });
  expect(splitter.isCutShort('Members 127.0.0.1:10001,1')).toBe(true);
  expect(splitter.isCutShort('Members 127.0.0.1:10001')).toBe(false);
});

test('events store messages as one short line', () => {
  expect(excerptOf('Dead Node: "a" \\ b')).toBe('Dead Node: "a" \\ b');
  expect(excerptOf('a\nb\u001b[2J')).toBe('a\\u{a}b\\u{1b}[2J');
  expect(excerptOf('x'.repeat(5_000)).length).toBeLessThan(1_100);
});

test('messages can contain line ends', () => {
  const dialect = dialectSchema.parse({ connect: '(V{ip}\nI{port}\nt.' });
  const splitter = new MessageSplitter(new MessageCodec(dialect), { from: 'peer', to: 'peer' });
  const text = '(Vlocalhost\nI6001\nt.';
  expect(splitter.split(text)).toEqual([
    { raw: text, text, parsed: { kind: 'connect', peer: { ip: '127.0.0.1', port: 6001 } } },
  ]);
});
