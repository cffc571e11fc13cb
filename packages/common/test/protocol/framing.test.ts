import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { encode } from '../../src/protocol/codec.js';
import { encodeBinaryFrame, FrameDecoder, type FrameEvent } from '../../src/protocol/framing.js';
import { anyMessage, typedText } from './arbitrary-messages.js';

const bytesMax = 1_024;

function textsOf(events: readonly (FrameEvent | undefined)[]): string[] {
  return events.map((event) => {
    if (event?.kind !== 'message') throw new Error(`no message: ${JSON.stringify(event)}`);
    return event.text;
  });
}

function cut(bytes: Buffer, places: readonly number[]): Buffer[] {
  const ordered = [...places.map((place) => place % (bytes.length + 1)), bytes.length].sort(
    (a, b) => a - b,
  );
  return ordered.map((end, index) => bytes.subarray(ordered[index - 1] ?? 0, end));
}

function bytewise(bytes: Buffer): Buffer[] {
  return [...bytes].map((byte) => Buffer.of(byte));
}

/** Texts for lines, without the tag, which is tested separately. */
const lineText = fc.oneof(anyMessage.map(encode), typedText).filter((text) => {
  const isShort = Buffer.byteLength(text) <= bytesMax;
  return isShort && text !== '' && !/^\0|[\r\0]$/.test(text) && !/Hearsay\/1./s.test(text);
});

describe('lines', () => {
  test('are returned complete, in order and once, for any chunks', { tags: 'slow' }, async () => {
    const lines = fc.array(fc.tuple(lineText, fc.constantFrom('\n', '\r\n', '\n\n', '\n\r\n')));
    await fc.assert(
      fc.property(lines, fc.array(fc.nat(), { size: 'large', maxLength: 30 }), (some, places) => {
        const bytes = Buffer.from(some.map(([text, end]) => text + end).join(''));
        for (const chunks of [cut(bytes, places), bytewise(bytes), [bytes]]) {
          const decoder = new FrameDecoder(bytesMax);
          const events = chunks.flatMap((chunk) => decoder.push(chunk));
          expect(textsOf(events)).toEqual(some.map(([text]) => text));
          expect([decoder.pendingBytes, decoder.end()]).toEqual([0, undefined]);
        }
      }),
      { numRuns: 300 },
    );
  });

  test('are returned as soon as they are complete', () => {
    const decoder = new FrameDecoder(bytesMax);
    expect(textsOf(decoder.push(Buffer.from('one\ntwo\nthr')))).toEqual(['one', 'two']);
    expect(decoder.pendingBytes).toBe(3);
    expect(textsOf(decoder.push(Buffer.from('ee\n')))).toEqual(['three']);
  });

  test('are ignored if empty, and carriage returns at the end are removed', () => {
    const decoder = new FrameDecoder(bytesMax);
    expect(decoder.push(Buffer.from('\n\r\n\r\r\n\n'))).toEqual([]);
    expect(textsOf(decoder.push(Buffer.from('a\rb\r\r\n')))).toEqual(['a\rb']);
  });

  test('A8: an accepted text is the same at the next node', async () => {
    const byte = fc.constantFrom(...Buffer.from('ab:\r\r\r'));
    const bytes = fc.array(byte, { minLength: 1, maxLength: 12 }).map((some) => Buffer.from(some));
    await fc.assert(
      fc.property(bytes, fc.integer({ min: 1, max: 12 }), fc.boolean(), (sent, max, isLine) => {
        const first = new FrameDecoder(max);
        const events = first.push(isLine ? Buffer.concat([sent, Buffer.from('\n')]) : sent);
        const event = isLine ? events[0] : first.take();
        if (event?.kind !== 'message') return;
        expect(textsOf(new FrameDecoder(max).push(Buffer.from(`${event.text}\n`)))).toEqual([
          event.text,
        ]);
        const bare = new FrameDecoder(max);
        bare.push(Buffer.from(event.text));
        expect(bare.take()).toEqual(event);
      }),
      { numRuns: 1_000 },
    );
  });

  test('after a line feed, an unterminated text is never a message', () => {
    const decoder = new FrameDecoder(bytesMax);
    expect(decoder.isLineFramed).toBe(false);
    decoder.push(Buffer.from('one\n'));
    expect(decoder.isLineFramed).toBe(true);
    decoder.push(Buffer.from('127.0.0.1:6001'));
    expect(decoder.pendingText).toBeUndefined();
    expect(decoder.push(Buffer.from(':Hearsay/1'), () => true)).toEqual([]);
  });

  test('an unterminated line at the end of the stream is refused: …:50 may be the beginning of …:5001', () => {
    const decoder = new FrameDecoder(bytesMax);
    decoder.push(Buffer.from('one\n127.0.0.1:50'));
    const beginning = '127.0.0.1:50';
    expect(decoder.end()).toEqual({
      kind: 'broken',
      code: 'incomplete line',
      bytes: 12,
      beginning,
    });
    expect(decoder.end()).toBeUndefined();
  });
});

describe('an unterminated message', () => {
  test('is buffered until a pause or the end of the stream', () => {
    for (const take of ['take', 'end'] as const) {
      const decoder = new FrameDecoder(bytesMax);
      for (const byte of bytewise(Buffer.from('127.0.0.1:6001')))
        expect(decoder.push(byte)).toEqual([]);
      expect(decoder.pendingText).toBe('127.0.0.1:6001');
      expect(textsOf([decoder[take]()])).toEqual(['127.0.0.1:6001']);
      expect([decoder.pendingText, decoder[take](), decoder.isLineFramed]).toEqual([
        undefined,
        undefined,
        false,
      ]);
    }
  });

  test('can be followed by others on the same connection', () => {
    const decoder = new FrameDecoder(bytesMax);
    for (const text of ['127.0.0.1:6001', 'Dead Node:127.0.0.1:1.0:127.0.0.1']) {
      decoder.push(Buffer.from(text));
      expect(textsOf([decoder.take()])).toEqual([text]);
    }
  });

  test('followed by a line feed is a line', () => {
    const decoder = new FrameDecoder(bytesMax);
    decoder.push(Buffer.from('127.0.0.1:6001'));
    expect(textsOf(decoder.push(Buffer.from('\n')))).toEqual(['127.0.0.1:6001']);
    expect(decoder.isLineFramed).toBe(true);
  });

  test('is complete if the caller recognizes its end, and the framing does not change', () => {
    const decoder = new FrameDecoder(bytesMax);
    const isComplete = (text: string): boolean => text.endsWith(',127.0.0.1:6003');
    expect(decoder.push(Buffer.from('127.0.0.1:6001,127.0.0.1:60'), isComplete)).toEqual([]);
    const events = decoder.push(Buffer.from('03'), isComplete);
    expect(textsOf(events)).toEqual(['127.0.0.1:6001,127.0.0.1:6003']);
    expect([decoder.isLineFramed, decoder.pendingBytes]).toEqual([false, 0]);
  });
});

describe('the tag Hearsay/1', () => {
  const tagged = '127.0.0.1:6001:Hearsay/1';

  test('completes a message, and lines follow it', () => {
    for (const chunks of [[Buffer.from(tagged)], bytewise(Buffer.from(tagged))]) {
      const decoder = new FrameDecoder(bytesMax);
      const last = chunks.pop() as Buffer;
      for (const chunk of chunks)
        expect([decoder.push(chunk), decoder.isLineFramed]).toEqual([[], false]);
      expect(textsOf(decoder.push(last))).toEqual([tagged]);
      expect(decoder.isLineFramed).toBe(true);
      expect(decoder.push(Buffer.from('Extensions:'))).toEqual([]);
      expect(textsOf(decoder.push(Buffer.from('a\n')))).toEqual(['Extensions:a']);
    }
  });

  test('followed by a line end, at once or later, is one message', () => {
    for (const places of [[], [tagged.length], [tagged.length + 1]]) {
      const decoder = new FrameDecoder(bytesMax);
      const chunks = cut(Buffer.from(`${tagged}\r\n`), places);
      expect(textsOf(chunks.flatMap((chunk) => decoder.push(chunk)))).toEqual([tagged]);
    }
  });
});

describe('invalid UTF-8', () => {
  test.each([
    ['a byte that no UTF-8 has', [0x61, 0xff, 0x62]],
    ['half a character', [0x61, 0xc3]],
    ['an overlong form', [0xc0, 0xaf]],
    ['a surrogate', [0xed, 0xa0, 0x80]],
    ['a TLS hello', [0x16, 0x03, 0x01, 0x02, 0x00, 0x01, 0x00, 0x01, 0xfc, 0x03, 0x03]],
  ])('(%s) is refused, and the next line is accepted', (_, bytes) => {
    const decoder = new FrameDecoder(bytesMax);
    const beginning = Buffer.from(bytes).toString('latin1');
    const broken = { kind: 'broken', code: 'not text', bytes: bytes.length, beginning };
    const next = { kind: 'message', text: 'next' };
    expect(decoder.push(Buffer.from([...bytes, 0x0a, ...Buffer.from('next\n')]))).toEqual([
      broken,
      next,
    ]);
    const bare = new FrameDecoder(bytesMax);
    expect(bare.push(Buffer.from(bytes), () => true)).toEqual([]);
    expect([bare.pendingText, bare.take()]).toEqual([undefined, broken]);
  });

  test('zero bytes and byte order marks inside a text are kept', () => {
    const decoder = new FrameDecoder(bytesMax);
    expect(textsOf(decoder.push(Buffer.from('a\0b\n\uFEFFc\n')))).toEqual(['a\0b', '\uFEFFc']);
  });

  test('a character split between chunks is complete after the second one', () => {
    const fox = Buffer.from('🦊');
    for (const place of [1, 2, 3]) {
      const decoder = new FrameDecoder(bytesMax);
      decoder.push(fox.subarray(0, place));
      expect(decoder.pendingText).toBeUndefined();
      decoder.push(fox.subarray(place));
      expect(decoder.pendingText).toBe('🦊');
      expect(textsOf(decoder.push(Buffer.from('\n')))).toEqual(['🦊']);
    }
  });

  test('is reported with its first bytes as Latin-1', () => {
    const bytes = Buffer.from([0xff, ...Buffer.alloc(500, 'x'), 0x0a]);
    const [event] = new FrameDecoder(bytesMax).push(bytes);
    expect(event).toMatchObject({ kind: 'broken', bytes: 501 });
    expect(event?.kind === 'broken' && event.beginning).toBe(`\u00FF${'x'.repeat(63)}`);
  });
});

test('frames and lines stay as they were when their chunks are overwritten', () => {
  const bytes = Buffer.concat([encodeBinaryFrame('one'), Buffer.from('two\n')]);
  for (let place = 0; place < bytes.length; place += 1) {
    const decoder = new FrameDecoder(bytesMax);
    decoder.binaryBytesMax = bytesMax;
    const events: FrameEvent[] = [];
    for (const chunk of cut(Buffer.from(bytes), [place])) {
      events.push(...decoder.push(chunk));
      chunk.fill(0);
    }
    expect(events).toEqual([
      { kind: 'binary', payload: Buffer.from('one') },
      { kind: 'message', text: 'two' },
    ]);
  }
});
