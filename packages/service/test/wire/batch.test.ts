/** Batches, the frames that carry them, and the numbered lines of gossip. */

import { encodeBinaryFrame, FrameDecoder } from '@hearsay/common/protocol/framing';
import { OpenBatch } from '@hearsay/service/streams/open-batch';
import { Ring } from '@hearsay/service/streams/ring';
import { decodeBatch, type Entry, Excerpts, idsOfStream } from '@hearsay/service/wire/batch';
import { decodeStreamMessage } from '@hearsay/service/wire/stream-message';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';

const head = { author: '[::1]:6001', run: 7, first: 41, sentAt: 1_770_000_000_123 };
const entry: fc.Arbitrary<Entry> = fc.record(
  {
    topic: fc.constantFrom(undefined, 't', 'socket.io:/chat'),
    content: fc.oneof(
      fc.string({ unit: 'binary', minLength: 1 }),
      fc.uint8Array({ minLength: 1 }).map((bytes) => Buffer.from(bytes)),
    ),
    wantsReceipt: fc.boolean(),
  },
  { noNullPrototype: true },
);
const entries = fc.array(entry, { minLength: 1 });

function bytesOf(some: readonly Entry[], isSigned = false): Buffer {
  // The batch begins at any distance from the end of a page.
  const ring = new Ring([]);
  ring.claim(262_144 - 7 * some.length - (isSigned ? 400 : 198));
  const batch = new OpenBatch(ring, head.author, isSigned ? (text) => text : undefined);
  for (const one of some) batch.add(one, Buffer.byteLength(one.content));
  batch.finish(head);
  return Buffer.concat(ring.views(batch.position, ring.end));
}

test('an excerpt has the wanted messages at their places, and passes for no whole batch', async () => {
  const property = fc.property(
    entries,
    fc.subarray(['', 't', 'socket.io:/chat']),
    (some, topics) => {
      const excerpt = new Excerpts(bytesOf(some)).of((topic) => topics.includes(topic));
      const wanted = some.map((one) => (topics.includes(one.topic ?? '') ? one : undefined));
      expect(decodeBatch(excerpt, false, 'excerpt')?.entries).toEqual(wanted);
      if (wanted.includes(undefined)) expect(decodeBatch(excerpt, false)).toBeUndefined();
    },
  );
  await fc.assert(property, { seed: 1 });
});

test('any messages come out of a batch as they went in', async () => {
  const property = fc.property(entries, fc.boolean(), (some, isSigned) => {
    const batch = decodeBatch(bytesOf(some, isSigned), isSigned);
    expect(batch).toMatchObject({ ...head, entries: some });
  });
  await fc.assert(property, { seed: 1 });
});

test('the ID of a message has its number in the digits 7 to 16, which receipts count on', () => {
  const idAt = idsOfStream('127.0.0.1:6001/7');
  const numbers = [1, 255, 256, 257, 2 ** 33 + 5, 3];
  const ids = numbers.map(idAt);
  expect(ids.map((id) => Number.parseInt(id.slice(6, 16), 16))).toEqual(numbers);
  expect(ids.filter((id) => !/^[0-9a-f]{64}$/.test(id))).toEqual([]);
  expect(idsOfStream('127.0.0.1:6001/8')(1)).not.toBe(ids[0]);
});

test('a batch that is cut short or lengthened is refused, and a signed one if any byte differs', async () => {
  const property = fc.property(entries, (some) => {
    const bytes = bytesOf(some);
    expect(decodeBatch(bytes.subarray(0, -1), false)).toBeUndefined();
    expect(decodeBatch(Buffer.concat([bytes, Buffer.of(0)]), false)).toBeUndefined();
    const signed = bytesOf(some, true);
    signed[signed.length - 1] = ~(signed.at(-1) as number);
    expect(decodeBatch(signed, true)).toBeUndefined();
  });
  await fc.assert(property, { seed: 1 });
});

test('a numbered line of gossip is a batch of one message', () => {
  const line = '1770000000.123000007:[::1]:6001:GOSSIP41:a: b';
  const entries = [{ topic: undefined, content: 'a: b' }];
  expect(decodeBatch(Buffer.from(`${line}\n`), false)).toMatchObject({ ...head, entries });
});

test.each([
  '1770000000.123:127.0.0.1:6001:GOSSIP41:typed',
  '1770000000.123456789:127.0.0.1:6001:GOSSIP41',
  '1770000000.123000000:127.0.0.1:6001:GOSSIP41:typed',
  'Query:1770000000.123:127.0.0.1:6001:41:{"text":"a","tags":{},"ms":1}',
])('%s belongs to no stream', (line) => {
  expect(decodeBatch(Buffer.from(`${line}\n`), false)).toBeUndefined();
});

test('lines and binary frames come apart, wherever the chunks end', async () => {
  const items = fc.array(fc.oneof(fc.stringMatching(/^[a-zé]{1,9}$/), fc.uint8Array()));
  const property = fc.property(items, fc.integer({ min: 1, max: 40 }), (some, size) => {
    const decoder = new FrameDecoder(64);
    decoder.binaryBytesMax = 1_000;
    const bytes = Buffer.concat(
      ['first', ...some].map((one) =>
        typeof one === 'string' ? Buffer.from(`${one}\n`) : encodeBinaryFrame('', one),
      ),
    );
    const found: unknown[] = [];
    for (let at = 0; at < bytes.length; at += size) {
      for (const event of decoder.push(bytes.subarray(at, at + size)))
        found.push(
          'payload' in event ? Uint8Array.from(event.payload) : 'text' in event && event.text,
        );
    }
    expect(found).toEqual(['first', ...some]);
  });
  await fc.assert(property, { seed: 1 });
});

test.each([
  '{"type":"ack","bytes":1}',
  '{"type":"ack","bytes":-1}\n',
  '{"type":"constructor"}\n',
  '{"type":"notes","notes":[["a",1,"2",true]]}\n',
  '{"type":"base","stream":"a","next":0}\n',
  '{"type":"base","stream":"a","next":2,"totals":[["no topic",1]]}\n',
])('%j is no stream message', (text) => {
  expect(decodeStreamMessage(Buffer.from(text))).toBeUndefined();
});
