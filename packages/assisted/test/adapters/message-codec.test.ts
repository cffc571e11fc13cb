/** Reading and writing messages with the same templates. */

import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { type Dialect, dialectSchema } from '../../src/adapters/dialect.js';
import { type Direction, MessageCodec } from '../../src/adapters/message-codec.js';
import { MessageWriter } from '../../src/adapters/message-writer.js';

const sender = { ip: '127.0.0.1', port: '6001' };
const toSeed: Direction = { from: 'peer', to: 'seed' };
const toPeer: Direction = { from: 'seed', to: 'peer' };
const peerToPeer: Direction = { from: 'peer', to: 'peer' };
const localAddress = (port: number | undefined) => ({ ip: '127.0.0.1', port });

function createCodec(dialect: object = {}): MessageCodec {
  return new MessageCodec(dialectSchema.parse(dialect) as Dialect);
}

describe('in the classic format', () => {
  const classic = createCodec();

  test('an address is a registration from a peer, and a list from a seed', () => {
    const text = '127.0.0.1:6001';
    expect(classic.read(text, toSeed)).toEqual({ kind: 'register', peer: localAddress(6001) });
    expect(classic.read(text, toPeer)).toEqual({ kind: 'list', peers: [localAddress(6001)] });
    expect(classic.read(text, peerToPeer)).toEqual({ kind: 'other' });
  });

  test.each([
    ['New Connect Request From:127.0.0.1:6001', { kind: 'connect', peer: localAddress(6001) }],
    ['New Connect Accepted', { kind: 'accepted' }],
    ['New Connect Refused:full', { kind: 'refused' }],
    [
      'Liveness Request:17.5:127.0.0.1',
      { kind: 'liveness-request', time: '17.5', peer: localAddress(undefined) },
    ],
    [
      'Liveness Reply:17.5:127.0.0.1:6001:127.0.0.1:6002',
      { kind: 'liveness-reply', time: '17.5', asker: localAddress(6001), peer: localAddress(6002) },
    ],
    [
      'Dead Node:127.0.0.1:6003:17.5:127.0.0.1',
      { kind: 'dead-node', time: '17.5', dead: localAddress(6003), peer: localAddress(undefined) },
    ],
    ['hello', { kind: 'other' }],
  ])('`%s` is read', (text, parsed) => {
    expect(classic.read(text, peerToPeer)).toEqual(parsed);
  });

  test('written messages are read back unchanged', async () => {
    const endpoint = fc.integer({ min: 1, max: 65_535 }).map((port) => ({ ip: '127.0.0.1', port }));
    const time = fc.integer({ min: 1_000_000_000, max: 2_000_000_000 }).map(String);
    const parsed = fc.oneof(
      fc.record({ kind: fc.constant('connect' as const), peer: endpoint }),
      fc.record({ kind: fc.constant('liveness-request' as const), time, peer: endpoint }),
      fc.record({
        kind: fc.constant('liveness-reply' as const),
        time,
        asker: endpoint,
        peer: endpoint,
      }),
      fc.record({ kind: fc.constant('dead-node' as const), time, dead: endpoint, peer: endpoint }),
    );
    await fc.assert(
      fc.property(parsed, (said) => {
        const text = new MessageWriter(classic, {}).write(said.kind, {
          ...said,
          sender: said.peer,
        });
        expect(classic.read(text ?? '', peerToPeer)).toEqual(said);
      }),
    );
  });

  test('a message with text uses the template that has a field for it', () => {
    const gossip = { ...sender, time: '17.5', number: '3' };
    const bare = classic.write('gossip', gossip);
    const typed = classic.write('gossip', { ...gossip, text: 'hello: you' });
    expect([bare, typed]).toEqual([
      '17.5:127.0.0.1:6001:GOSSIP3',
      '17.5:127.0.0.1:6001:GOSSIP3:hello: you',
    ]);
    expect(classic.read(typed ?? '', peerToPeer)).toMatchObject({
      kind: 'gossip',
      text: 'hello: you',
    });
  });

  test('the sender of a list request comes last in the list', () => {
    const peers = [localAddress(6002), localAddress(6003)];
    const list = { sender: { ip: '127.0.0.1', port: 5001 }, peers, asker: localAddress(6001) };
    expect(new MessageWriter(classic, {}).write('list', list)).toBe(
      '127.0.0.1:6002,127.0.0.1:6003,127.0.0.1:6001',
    );
    const without = createCodec({ 'list-ends-with-asker': false, 'list-joint': ' ' });
    expect(new MessageWriter(without, {}).write('list', list)).toBe(
      '127.0.0.1:6002 127.0.0.1:6003',
    );
  });

  test('messages in one read are separated, with times in seconds, milliseconds or dates', () => {
    const dated = createCodec({ gossip: '{clock}:{ip}:{port}:GOSSIP{number}' });
    const asking = 'New Connect Request From:127.0.0.1:16335';
    const gossip = '2026-02-02 02:40:00.123:127.0.0.1:16335:GOSSIP1';
    expect(dated.splitMessages(asking + gossip, peerToPeer)).toEqual([asking, gossip]);
    const inMs = ['Liveness Request:1770000000123:127.0.0.1', '1770000000123:127.0.0.1:1'];
    expect(classic.splitMessages(inMs.join(''), peerToPeer)).toEqual(inMs);
    const inSeconds = ['New Connect Request From:127.0.0.1:15170', '1770000000:127.0.0.1:1'];
    expect(classic.splitMessages(inSeconds.join(''), peerToPeer)).toEqual(inSeconds);
  });

  test('a time of day may follow a number directly, and an object another', () => {
    const daily = createCodec({ gossip: "{clock}:('{ip}', {port}):Message {number}" });
    const messages = [1, 10].map((number) => `11.42.54:('127.0.0.1', 16216):Message ${number}`);
    expect(daily.splitMessages(messages.join(''), peerToPeer)).toEqual(messages);
    const json = createCodec({
      gossip: '{"type":"gossip","text":"{time}:{number}"}',
      connect: '{"type":"hello","port":{port}}',
    });
    const objects = ['{"type":"hello","port":6001}', '{"type":"gossip","text":"1770000000:1"}'];
    expect(json.splitMessages(objects.join(''), peerToPeer)).toEqual(objects);
  });

  test('messages in one read are separated, and one that contains a time stays whole', async () => {
    const texts = [
      '1770000000.1:127.0.0.1:6001:GOSSIP1',
      '1770000000:127.0.0.1:6001:GOSSIP22',
      'Liveness Request:1770000000.5:127.0.0.1:6001',
      'Dead Node:127.0.0.1:6003:1770000000.5:127.0.0.1:6001',
      'New Connect Accepted',
      'Liveness Reply:1770000000.5:127.0.0.1:6001:127.0.0.1:6002',
    ];
    await fc.assert(
      fc.property(fc.array(fc.constantFrom(...texts), { minLength: 1 }), (some) => {
        expect(classic.splitMessages(some.join(''), peerToPeer)).toEqual(some);
      }),
    );
  });
});

test.each([
  '127.0.0.1:6001, 127.0.0.1:6002,',
  "[('127.0.0.1', 6001), ('127.0.0.1', 6002)]",
  '[["127.0.0.1",6001],["127.0.0.1",6002]]',
  '127.0.0.1:6001:0;127.0.0.1:6002:12;',
  '{"type":"peer_list","peers":[{"ip":"127.0.0.1","port":6001},{"ip":"127.0.0.1","port":6002}]}',
])('`%s` is a list of two peers in any format', (text) => {
  const parsed = createCodec().read(text, toPeer);
  expect(parsed).toMatchObject({ kind: 'list', peers: [localAddress(6001), localAddress(6002)] });
});

test('an empty text or empty brackets are an empty list, but a sentence is not', () => {
  for (const text of ['', '[]']) {
    expect(createCodec().read(text, toPeer)).toEqual({ kind: 'list', peers: [] });
  }
  expect(createCodec().read('welcome 127.0.0.1:6001', toPeer)).toEqual({ kind: 'other' });
});

test('a gossip message keeps its ID when it is wrapped, quoted or logged', () => {
  const classic = createCodec();
  const text = '1770000000.25:127.0.0.1:6001:GOSSIP12';
  const id = classic.gossipId(text);
  expect(classic.read(text, peerToPeer)).toMatchObject({ id });
  for (const logged of [
    `'${text}'`,
    `b"${text}"\n`,
    `message=${text} hash=12`,
    `"${text}:hi \\"you\\""`,
  ]) {
    expect(classic.gossipId(logged), logged).toBe(id);
  }
  expect(classic.gossipId('1770000000.25:127.0.0.1:6001:GOSSIP1')).not.toBe(id);
  expect(classic.gossipId('Liveness Request:1770000000.25:127.0.0.1:6001')).toBeUndefined();
  expect(classic.gossipId('hello')).toBeUndefined();
});

test('a text with only a time is part of the message ID', () => {
  const dated = createCodec({ gossip: '{clock}{text}' });
  const idOf = (text: string) => dated.gossipId(`20/12/2026 10:30:00${text}`);
  expect(idOf('good morning')).toBe('20/12/2026_10:30:00 good_morning');
  expect(idOf('good night')).not.toBe(idOf('good morning'));
});

test("a custom format is read and written with the adapter's templates", () => {
  const json = createCodec({
    register: '{"hello":["{ip}",{port}]}',
    gossip: ['/(?<time>\\d+)\\|(?<ip>[\\d.]+)\\|(?<number>\\d+)/', '{time}|{ip}|{number}'],
  });
  const registration = json.write('register', sender);
  expect(registration).toBe('{"hello":["127.0.0.1",6001]}');
  expect(json.read(registration ?? '', toSeed)).toEqual({
    kind: 'register',
    peer: localAddress(6001),
  });
  // A regular expression cannot be used for writing, so the next template is.
  expect(json.write('gossip', { ...sender, time: '17', number: '3' })).toBe('17|127.0.0.1|3');
});

test('a message that would lack a part is not written', () => {
  const json = createCodec({
    register: '{"hello":"{ip}","since":{*}}',
    'liveness-request': '{number} alive?',
    refused: 'No:{*}',
  });
  expect(json.write('register', sender)).toBeUndefined();
  expect(json.write('liveness-request', { ...sender, time: '17' })).toBeUndefined();
  expect(json.write('refused', {})).toBe('No:');
});
