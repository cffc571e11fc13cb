/** Messages with lengths around the limit. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { LIMITS } from '../../src/limits.js';
import { FrameDecoder, type FrameEvent } from '../../src/protocol/framing.js';

const chunkings: readonly [string, (bytes: Buffer) => Buffer[]][] = [
  ['in one piece', (bytes) => [bytes]],
  ['one byte at a time', (bytes) => [...bytes].map((byte) => Buffer.of(byte))],
];

function pushAll(decoder: FrameDecoder, chunks: readonly Buffer[]): FrameEvent[] {
  return chunks.flatMap((chunk) => decoder.push(chunk));
}

describe.each([LIMITS.messageBytesMax, 10_240, 1, 2])('with a limit of %i bytes', (bytesMax) => {
  describe.each(chunkings)('%s', (_, chunksOf) => {
    test.each(['\n', '\r\n'])(
      'a line that ends with %j is accepted up to the limit',
      { tags: 'slow' },
      (end) => {
        for (const length of [Math.max(bytesMax - 1, 1), bytesMax]) {
          const decoder = new FrameDecoder(bytesMax);
          const text = 'x'.repeat(length);
          expect(pushAll(decoder, chunksOf(Buffer.from(text + end)))).toEqual([
            { kind: 'message', text },
          ]);
        }
      },
    );

    test.each(['\n', '\r\n'])(
      'a longer line is refused, and the next one is accepted (%j)',
      (end) => {
        const decoder = new FrameDecoder(bytesMax);
        const text = 'x'.repeat(bytesMax + 1);
        const events = pushAll(decoder, chunksOf(Buffer.from(`${text}${end}y${end}`)));
        expect(events).toEqual([
          {
            kind: 'broken',
            code: 'too long',
            bytes: bytesMax + end.length,
            beginning: 'x'.repeat(Math.min(64, bytesMax)),
          },
          { kind: 'message', text: 'y' },
        ]);
      },
    );

    test('an unterminated message is accepted up to the limit', () => {
      const decoder = new FrameDecoder(bytesMax);
      pushAll(decoder, chunksOf(Buffer.alloc(bytesMax, 'x')));
      expect(decoder.pendingText).toBe('x'.repeat(bytesMax));
      expect(decoder.take()).toEqual({ kind: 'message', text: 'x'.repeat(bytesMax) });
      pushAll(decoder, chunksOf(Buffer.alloc(bytesMax + 1, 'x')));
      expect([decoder.pendingText, decoder.pendingBytes]).toEqual([undefined, bytesMax + 1]);
      expect(decoder.take()).toMatchObject({
        kind: 'broken',
        code: 'too long',
        bytes: bytesMax + 1,
      });
      expect([decoder.pendingBytes, decoder.take()]).toEqual([0, undefined]);
    });
  });
});

test('only one carriage return may exceed the limit', () => {
  const [event] = new FrameDecoder(4).push(Buffer.from('xxxx\r\r\n'));
  expect(event).toMatchObject({ kind: 'broken', code: 'too long', bytes: 6 });
});

test('a character across the limit makes the message too long and is not split', () => {
  const [event] = new FrameDecoder(4).push(Buffer.from('xx🦊\n'));
  expect(event).toMatchObject({ kind: 'broken', code: 'too long', bytes: 6 });
});

test('a tag beyond the limit completes nothing', () => {
  const decoder = new FrameDecoder(20);
  expect(decoder.push(Buffer.from('127.0.0.1:6001:Hearsay/1'))).toEqual([]);
  expect(decoder.isLineFramed).toBe(false);
});

test('the limit can be raised for peer lists', () => {
  const decoder = new FrameDecoder(4);
  decoder.bytesMax = 6;
  expect(decoder.push(Buffer.from('xxxxxx\nxxxxxxx\n'))).toMatchObject([
    { text: 'xxxxxx' },
    { code: 'too long' },
  ]);
});

/** The memory that a decoder uses, including the buffers behind its views. */
function bufferBytesOf(decoder: FrameDecoder): number {
  const { buffer, bufferedBytes } = decoder as unknown as { buffer: Buffer; bufferedBytes: number };
  return Math.max(buffer.length, bufferedBytes);
}

test('the buffer never exceeds the limit', { tags: 'slow' }, async () => {
  const piece = fc.oneof(
    fc.uint8Array({ maxLength: 40 }),
    fc
      .constantFrom('\n', '\r', '\r\n', ':Hearsay/1', '🦊')
      .map((text) => new TextEncoder().encode(text)),
  );
  const pieces = fc.array(piece, { size: 'max', maxLength: 30 });
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 32 }), pieces, (bytesMax, chunks) => {
      const decoder = new FrameDecoder(bytesMax);
      for (const chunk of chunks) {
        const events = decoder.push(chunk);
        const decodedBytes = events.map((event) =>
          event.kind === 'broken'
            ? event.beginning.length
            : Buffer.byteLength('text' in event ? event.text : event.payload),
        );
        expect(Math.max(bufferBytesOf(decoder), ...decodedBytes)).toBeLessThanOrEqual(bytesMax);
      }
    }),
    { numRuns: 200 },
  );
});

test('the buffer is a copy: the runtime can reuse its own', () => {
  const decoder = new FrameDecoder(100);
  const chunk = Buffer.from('first');
  decoder.push(chunk);
  chunk.fill('x');
  expect(decoder.push(Buffer.from('\n'))).toEqual([{ kind: 'message', text: 'first' }]);
});
