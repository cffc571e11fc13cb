/** Finding messages inside the encodings of other languages. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { dialectSchema } from '../../src/adapters/dialect.js';
import { changeTexts, unwrapMessages } from '../../src/adapters/envelope.js';
import { MessageCodec } from '../../src/adapters/message-codec.js';
import { MessageSplitter } from '../../src/adapters/message-splitter.js';
import { unpickle } from '../../src/adapters/pickle.js';

const codec = new MessageCodec(dialectSchema.parse({ 'ends-with': 'zero-byte' }));
const localAddress = (port: number) => ({ ip: '127.0.0.1', port });
const gossip = '1770000000.5:127.0.0.1:10001:GOSSIP1';

// The output of Python's pickle.dumps, without and with its frame length.
const list = "]\x94(\x8c\t127.0.0.1\x94M\x11'\x86\x94h\x01M\x12'\x86\x94e.";
const pickles = {
  list: `\x80\x04\x95\x1d\0\0\0\0\0\0\0${list}`,
  oldList: "\x80\x03]q\0(X\t\0\0\x00127.0.0.1q\x01M\x11'\x86q\x02h\x01M\x12'\x86q\x03e.",
  set: "\x80\x04\x95\x16\0\0\0\0\0\0\0\x8f\x94(\x8c\t127.0.0.1\x94M\x11'\x86\x94\x90.",
  pair: "\x80\x04\x95\x12\0\0\0\0\0\0\0\x8c\t127.0.0.1\x94M\x11'\x86\x94.",
  text: `\x80\x04\x95(\0\0\0\0\0\0\0\x8c$${gossip}\x94.`,
  map:
    '\x80\x04}\x94(\x8c\x02op\x94\x8c\x04list\x94\x8c\x05peers\x94' +
    "]\x94]\x94(\x8c\t127.0.0.1\x94M\x11'eau.",
  numbers: '\x80\x03]q\0(K\x01G@\x04\0\0\0\0\0\0N\x88J\xe0\x93\x04\0e.',
};

test.each([
  [pickles.list, '[["127.0.0.1",10001],["127.0.0.1",10002]]'],
  [pickles.oldList, '[["127.0.0.1",10001],["127.0.0.1",10002]]'],
  [pickles.set, '[["127.0.0.1",10001]]'],
  [pickles.pair, '["127.0.0.1",10001]'],
  [pickles.text, gossip],
  [pickles.map, '{"op":"list","peers":[["127.0.0.1",10001]]}'],
  [pickles.numbers, '[1,2.5,null,true,300000]'],
])('%j is read', (pickled, text) => {
  expect(unpickle(pickled)).toBe(text);
});

test('objects that run code, contain themselves or fill the memory are rejected', async () => {
  const doubled = 'h\0'.repeat(2);
  expect(unpickle('\x80\x03cos\nsystem\nX\x02\0\0\0ls\x85R.')).toBeUndefined();
  expect(unpickle('\x80\x03]q\0h\0a.')).toBeUndefined();
  expect(unpickle(`\x80\x03]q\0${`(${doubled}tq\0`.repeat(60)}.`)).toBeUndefined();
  const bytes = fc
    .uint8Array({ maxLength: 200 })
    .map((some) => Buffer.from(some).toString('latin1'));
  await fc.assert(fc.property(bytes, (text) => void unpickle(`\x80\x04${text}.`)));
});

test('messages are separated by length prefixes, in digits or bytes', () => {
  const texts = ['New Connect Accepted', gossip, pickles.pair];
  const short = (length: number) => String.fromCharCode(length >> 8, length & 255);
  for (const header of [
    (n: number) => String(n).padEnd(10),
    short,
    (n: number) => `\0\0${short(n)}`,
  ]) {
    const parts = texts.map((text) => header(text.length) + text);
    const found = unwrapMessages(parts.join(''));
    expect(found?.map(({ raw }) => raw)).toEqual(parts);
    expect(found?.map(({ text }) => text)).toEqual([texts[0], gossip, '["127.0.0.1",10001]']);
    expect(unwrapMessages(`${parts.slice(0, 2).join('')}.`)).toBeUndefined();
  }
  for (const bare of [...texts.slice(0, 2), '', '5', '12 peers', '\n']) {
    expect(unwrapMessages(bare), bare).toBeUndefined();
  }
});

test('messages in envelopes are parsed like any other', () => {
  const toSeed = new MessageSplitter(codec, { from: 'peer', to: 'seed' });
  const toPeer = new MessageSplitter(codec, { from: 'seed', to: 'peer' });
  const peerToPeer = new MessageSplitter(codec, { from: 'peer', to: 'peer' });
  expect(toSeed.split(pickles.pair)[0]?.parsed).toEqual({
    kind: 'register',
    peer: localAddress(10_001),
  });
  const peers = [localAddress(10_001), localAddress(10_002)];
  expect(toPeer.split(pickles.list)[0]?.parsed).toMatchObject({ kind: 'list', peers });
  expect(peerToPeer.split(`36        ${gossip}`)).toMatchObject([{ text: gossip }]);
  expect(peerToPeer.split(pickles.text)).toMatchObject([{ text: gossip, raw: pickles.text }]);
  expect(peerToPeer.isCutShort(pickles.text)).toBe(false);
});

test('texts are changed inside their envelopes, whose lengths stay right', () => {
  const longer = (text: string) => text.replace('10001', '127.0.0.1:6001').replace('one', 'three');
  expect(changeTexts('from 10001', longer)).toBe('from 127.0.0.1:6001');
  expect(changeTexts('\0\x03one\0\x03two', longer)).toBe('\0\x05three\0\x03two');
  expect(changeTexts('\0\0\0\x03one', longer)).toBe('\0\0\0\x05three');
  expect(changeTexts('\x03\0\0\0one', longer)).toBe('\x05\0\0\0three');
  expect(changeTexts('3         one', longer)).toBe('5         three');
  // A pickled tuple stays a tuple, since lists cannot be members of a set.
  const port = (text: string) => text.replace('10001', '20001').replace('127.0.0.1', 'localhost');
  const changed = changeTexts(pickles.pair, port);
  expect(unwrapMessages(changed)?.[0]?.text).toBe('["localhost",20001]');
  expect(changed).toMatch(/\x86\x94?\.$/);
  expect(changeTexts(pickles.pair, (text) => text)).toBe(pickles.pair);
});

test('pickled objects that follow one another are separate messages', () => {
  const found = unwrapMessages(pickles.pair + pickles.text);
  expect(found?.map(({ text }) => text)).toEqual(['["127.0.0.1",10001]', gossip]);
});

const nextPort = (text: string) => text.replace('10001', '20001');

test.each([
  ['a line end', (object: string) => `${object}\n${object}\r\n`],
  ['lines of text', (object: string) => `hello\n${object}\nbye`],
  ['a length of eight bytes', (object: string) => `\0\0\0\0\0\0\0\x1d${object}`],
])('a pickled object keeps its length when it is changed next to %s', (_, surround) => {
  const changed = pickles.pair.replace("M\x11'", 'M!N');
  expect(changeTexts(surround(pickles.pair), nextPort)).toBe(surround(changed));
});

test('texts between pickled objects are separate messages', () => {
  const found = unwrapMessages(`hello\n${pickles.pair}\nbye\n`);
  expect(found?.map(({ text }) => text)).toEqual(['hello', '["127.0.0.1",10001]', 'bye']);
});

test('the values of a pickled instance of a class are shown and changed', () => {
  const instance = "\x80\x03c__main__\nPeer\nq\0)\x81q\x01}q\x02X\x04\0\0\0portq\x03M\x11'sb.";
  expect(unwrapMessages(changeTexts(instance, nextPort))?.[0]?.text).toBe('["port","20001"]');
});

test('large whole numbers in pickled objects are read and changed', () => {
  const milliseconds = '\x80\x04\x8a\x06\x7b\x68\xe5\x1c\x9c\x01.';
  expect(unpickle(milliseconds)).toBe('1770011322491');
  const later = changeTexts(milliseconds, (text) => String(Number(text) + 1));
  expect(unpickle(later)).toBe('1770011322492');
});

test('a length whose message has not arrived is incomplete', () => {
  const splitter = new MessageSplitter(codec, { from: 'peer', to: 'peer' });
  expect(splitter.isCutShort('\0\0\0\x20')).toBe(true);
  expect(splitter.isCutShort('\0\0\0\x03one')).toBe(false);
});

test('a zero byte can be the terminator', () => {
  expect(codec.terminator).toBe('\0');
  const splitter = new MessageSplitter(codec, { from: 'peer', to: 'peer' });
  const parts = [...splitter.split(`${gossip}\0New Conn`), ...splitter.split('ect Accepted\0')];
  const texts = parts.map(({ text }) => text);
  expect(texts).toEqual([gossip, 'New Connect Accepted']);
});
