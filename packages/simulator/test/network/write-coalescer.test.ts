import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { WriteCoalescer } from '../../src/network/write-coalescer.js';

/** A socket with its sent chunks. */
class TestSocket {
  firstChunk = -1;
  lastChunk = -1;
  readonly sent: Uint8Array[] = [];
}

/** Texts that do not fit into the rest of the buffer, alone or together. */
const large = fc.constantFrom('a'.repeat(30_000), 'b'.repeat(70_000));

const step = fc.oneof(
  { weight: 6, arbitrary: fc.tuple(fc.nat(3), fc.string({ maxLength: 9 })) },
  { weight: 1, arbitrary: fc.tuple(fc.nat(3), large) },
  { weight: 1, arbitrary: fc.tuple(fc.nat(3), fc.constant(undefined)) },
  { weight: 1, arbitrary: fc.constant('flush' as const) },
);

test('the chunks of each socket are joined in order, by a flush or when the socket takes them', async () => {
  await fc.assert(
    fc.property(fc.array(step, { size: 'max', maxLength: 100 }), (steps) => {
      const coalescer = new WriteCoalescer<TestSocket>();
      const sockets = Array.from({ length: 4 }, () => new TestSocket());
      const expected = sockets.map(() => ({
        sent: [] as string[],
        waiting: undefined as string | undefined,
      }));
      const send = (socket: TestSocket) => {
        const bytes = coalescer.take(socket);
        if (bytes !== undefined) socket.sent.push(bytes);
      };
      const expectSent = (model: (typeof expected)[number]) => {
        if (model.waiting !== undefined) model.sent.push(model.waiting);
        model.waiting = undefined;
      };
      for (const what of [...steps, 'flush' as const]) {
        if (what === 'flush') {
          coalescer.flush(send);
          expected.forEach(expectSent);
          continue;
        }
        const [at, text] = what;
        const [socket, model] = [
          sockets[at] as TestSocket,
          expected[at] as (typeof expected)[number],
        ];
        if (text !== undefined) {
          coalescer.add(socket, Buffer.from(text));
          model.waiting = (model.waiting ?? '') + text;
        } else {
          send(socket);
          expectSent(model);
        }
      }
      // Compared at the end, because later writes must not overwrite earlier chunks.
      const texts = sockets.map(({ sent }) => sent.map((bytes) => Buffer.from(bytes).toString()));
      expect(texts).toEqual(expected.map(({ sent }) => sent));
    }),
  );
});

test('add tells which chunk is the first since the last flush', () => {
  const coalescer = new WriteCoalescer<TestSocket>();
  const [one, other] = [new TestSocket(), new TestSocket()];
  expect(coalescer.add(one, Buffer.from('a'))).toBe(true);
  expect(coalescer.add(other, Buffer.from('b'))).toBe(false);
  coalescer.take(one);
  expect(coalescer.add(one, Buffer.from('c'))).toBe(false);
  coalescer.flush((socket) => coalescer.take(socket));
  expect(coalescer.add(one, Buffer.from('d'))).toBe(true);
});
