/** Compares file-sharing datagrams with the output of a msgpack library. */
import { decode, encode } from '@msgpack/msgpack';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import {
  decodeFileMessage,
  encodeFileMessage,
  type FileMessage,
  isFileMessage,
} from '../../../src/variants/files/file-message.js';
import { isPlausibleMsgpack } from '../../../src/variants/files/msgpack-scan.js';

const alice = { ip: '192.0.2.7', port: 5001 };
const bytesOfText = (contents: string): Uint8Array => Buffer.from(contents);

/** Decodes a message as another program would. */
const decodeAsOthers = (message: FileMessage, isBinary = false): unknown =>
  decode(encodeFileMessage(message, isBinary));

describe('messages to classic programs', () => {
  test.each<[FileMessage, unknown]>([
    [
      { msgtype: 'pong', replyto: 7 },
      { msgtype: 'pong', replyto: 7 },
    ],
    [
      { msgtype: 'peerlist', replyto: 'x', peers: [alice] },
      { msgtype: 'peerlist', replyto: 'x', peers: [['192.0.2.7', 5001]] },
    ],
    [
      { msgtype: 'searchresult', replyto: 7, atpeer: alice },
      { msgtype: 'searchresult', replyto: 7, atpeer: ['192.0.2.7', 5001] },
    ],
    [
      { msgtype: 'filecontents', replyto: 7, filecontents: bytesOfText('hello') },
      { msgtype: 'filecontents', replyto: 7, filecontents: 'aGVsbG8=' },
    ],
  ])('%j has exactly the fields of the assignment', (message, expected) => {
    expect(decodeAsOthers(message)).toEqual(expected);
  });

  test('an offset above four gigabytes is encoded as an integer, not a float', () => {
    const offset = 2 ** 33;
    const message = { msgtype: 'getfile', msgid: 1, filename: 'a', offset } as const;
    const bytes = encodeFileMessage(message);
    expect(decode(bytes, { useBigInt64: true })).toMatchObject({ offset: BigInt(offset) });
    expect(decodeFileMessage(bytes)).toMatchObject({ ok: true, value: { offset } });
  });
});

test('a msgid is returned unchanged, whatever its type', async () => {
  const ids = fc.oneof(
    fc.string({ maxLength: 20 }),
    fc.integer(),
    fc.bigInt({ min: 2n ** 53n, max: 2n ** 63n }),
    fc.uint8Array({ maxLength: 64 }),
  );
  await fc.assert(
    fc.property(ids, (msgid) => {
      const request = decodeFileMessage(encode({ msgtype: 'ping', msgid }, { useBigInt64: true }));
      if (!request.ok || request.value.msgtype !== 'ping') throw new Error('not read');
      const answer = encodeFileMessage({ msgtype: 'pong', replyto: request.value.msgid });
      const { replyto } = decode(answer, { useBigInt64: true }) as { replyto: unknown };
      expect(replyto).toEqual(msgid);
    }),
  );
});

test.each([
  ['bytes in the old raw type, which are no UTF-8', 'a3ff00fe'],
  ['a long one of these', `d920${'80'.repeat(32)}`],
  ['bytes', 'c403ff00fe'],
  ['text', 'a2c3a9'],
  ['the largest integer', 'cfffffffffffffffff'],
  ['the smallest one', 'd38000000000000000'],
  ['a small integer in 64 bits', 'cf0000000000000007'],
  ['a float', 'cb3ff0000000000000'],
  ['a short float', 'ca3fc00000'],
  ['an extension', 'd4057f'],
  ['a time', 'd6ff65000000'],
  ['an array', '93a161c0cb3ff8000000000000'],
  ['a map', '81a16101'],
  ['nothing', 'c0'],
  ['true', 'c3'],
])('a msgid is returned in the received bytes: %s', (_, hex) => {
  const msgid = Buffer.from(hex, 'hex');
  const before = Buffer.from('83a76d736774797065a470696e67a56d73676964', 'hex');
  const after = encode('filename');
  // {'msgtype': 'ping', 'msgid': …, 'filename': 'filename'}
  const request = decodeFileMessage(Buffer.concat([before, msgid, after, after]));
  if (!request.ok || request.value.msgtype !== 'ping') throw new Error('not read');
  const answer = encodeFileMessage({ msgtype: 'pong', replyto: request.value.msgid });
  const containsAll = [encode('msgtype'), encode('pong'), encode('replyto'), msgid].every((bytes) =>
    Buffer.from(answer).includes(Buffer.from(bytes)),
  );
  expect([answer[0], containsAll]).toEqual([0x82, true]);
  expect(answer).toHaveLength(1 + 8 + 5 + 8 + msgid.length);
});

test('a stored msgid does not keep its datagram in memory', () => {
  const msgid = bytesOfText('id');
  const request = decodeFileMessage(encode({ msgtype: 'ping', msgid, more: 'x'.repeat(60_000) }));
  if (!request.ok || request.value.msgtype !== 'ping') throw new Error('not read');
  expect((request.value.msgid as Uint8Array).buffer.byteLength).toBe(2);
});

test('integers are accepted in any encoded length', () => {
  const peers = [['192.0.2.7', 5001n]];
  const list = encode({ msgtype: 'peerlist', replyto: 1n, peers }, { useBigInt64: true });
  expect(decodeFileMessage(list)).toMatchObject({ ok: true, value: { peers: [alice] } });
});

test('base64 is accepted as text, and as bytes from Python', () => {
  const contentsOf = (fields: object): string => {
    const read = decodeFileMessage(encode({ msgtype: 'filecontents', replyto: 1, ...fields }));
    if (!read.ok || read.value.msgtype !== 'filecontents') throw new Error('not read');
    return Buffer.from(read.value.filecontents).toString();
  };
  expect(contentsOf({ filecontents: 'aGVsbG8=' })).toBe('hello');
  expect(contentsOf({ filecontents: bytesOfText('aGVsbG8=') })).toBe('hello');
  // A client that sends the size accepts bytes instead of base64.
  expect(contentsOf({ filecontents: bytesOfText('aGVsbG8='), size: 8 })).toBe('aGVsbG8=');
});

describe('invalid datagrams', () => {
  test.each<[string, unknown, string]>([
    ['a list', [1, 2], 'not a map'],
    ['nothing', null, 'not a map'],
    ['another type', { msgtype: 'bye', msgid: 1 }, 'unknown msgtype'],
    ['a request without an id', { msgtype: 'ping' }, 'ping without a msgid'],
    ['a long id', { msgtype: 'ping', msgid: 'x'.repeat(65) }, 'ping without a msgid'],
    ['a search for nothing', { msgtype: 'search', msgid: 1 }, 'search without a filename'],
    ['an empty name', { msgtype: 'getfile', msgid: 1, filename: '' }, 'getfile without a filename'],
    ['an answer to nothing', { msgtype: 'pong' }, 'pong without a replyto'],
    [
      'a holder that is nowhere',
      { msgtype: 'searchresult', replyto: 1, atpeer: ['somewhere', 5001] },
      'searchresult without atpeer',
    ],
  ])('%s is refused with a reason', (_, value, error) => {
    expect(decodeFileMessage(encode(value))).toEqual({ ok: false, error });
  });

  test('the decoder never throws', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 200 }), (bytes) => {
        decodeFileMessage(bytes);
      }),
    );
  });

  test.each<[string, readonly number[]]>([
    ['long lists', [0xdc, 0x10, 0x00]],
    ['short lists', [0x9f]],
    ['lists of one', [0x91]],
    ['maps', [0x81, 0x01]],
  ])('a datagram of nested %s is refused quickly', (_, head) => {
    const bytes = Uint8Array.from({ length: 65_507 }, (_, n) => head[n % head.length] as number);
    const sinceMs = performance.now();
    for (let n = 0; n < 20; n += 1) decodeFileMessage(bytes);
    // Without the check, each took from 20 ms to 5 s.
    expect((performance.now() - sinceMs) / 20).toBeLessThan(10);
  });

  test('a list with a declared length of four billion is refused quickly', () => {
    expect(decodeFileMessage(Uint8Array.of(0xdd, 0xff, 0xff, 0xff, 0xff))).toEqual({
      ok: false,
      error: 'not msgpack',
    });
  });
});

test('all valid msgpack is plausible, and truncated msgpack is not', async () => {
  const anything = fc.anything({
    withBigInt: false,
    withNullPrototype: false,
    values: [
      fc.string(),
      fc.double(),
      fc.integer(),
      fc.boolean(),
      fc.constant(null),
      fc.uint8Array({ maxLength: 300 }),
      fc.string({ minLength: 250, maxLength: 70_000 }),
      fc.date({ noInvalidDate: true }),
    ],
  });
  await fc.assert(
    fc.property(anything, (more) => {
      const bytes = encode(more, { ignoreUndefined: true });
      expect(isPlausibleMsgpack(bytes, bytes.length)).toBe(true);
      expect(isPlausibleMsgpack(bytes.subarray(0, -1), bytes.length)).toBe(false);
    }),
  );
});

test('text and msgpack datagrams are never confused', async () => {
  const texts = fc.string({ unit: 'binary' });
  await fc.assert(
    fc.property(texts, (said) => {
      expect(isFileMessage(bytesOfText(said))).toBe(false);
    }),
  );
  const maps = fc.dictionary(fc.string(), fc.integer(), { maxKeys: 40 });
  await fc.assert(
    fc.property(maps, (map) => {
      expect(isFileMessage(encode(map))).toBe(true);
    }),
  );
});
