import { setImmediate as nextTurn } from 'node:timers/promises';
import { LIMITS } from '@hearsay/common/limits';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { followFakeTimers } from '../../../../test/kit/fake-time.js';
import { FairReader, type ReadSource } from '../../src/sockets/fair-reader.js';

followFakeTimers();

const { smallChunkBytesMax, sliceBytesMax, turnMs } = LIMITS;

/** A reader with its own clock, which records what it delivers. */
function createFairReader(costMs = 0) {
  let nowMs = 0;
  const delivered: string[] = [];
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
  onTestFinished(() => clock.mockRestore());
  const reader = new FairReader();
  const source = (name: string): ReadSource => ({
    deliver: (bytes) => {
      nowMs += costMs;
      delivered.push(`${name} ${bytes.length}`);
    },
    resume: () => delivered.push(`${name} on`),
  });
  const advance = (ms: number): void => {
    nowMs += ms;
  };
  return { reader, delivered, source, advance };
}

describe('a small chunk', () => {
  test.each([
    ['below', smallChunkBytesMax - 1, true],
    ['at', smallChunkBytesMax, true],
    ['above', smallChunkBytesMax + 1, false],
  ])('is delivered at once: %s smallChunkBytesMax, or not', (_, bytes, isHeard) => {
    const { reader, delivered, source } = createFairReader();
    expect(reader.take(source('a'), Buffer.alloc(bytes))).toBe(isHeard);
    expect(delivered).toEqual(isHeard ? [`a ${bytes}`] : []);
  });

  test('is delivered before large ones, whose sources are paused', async () => {
    const { reader, delivered, source } = createFairReader();
    const pouring = source('a');
    expect(reader.take(pouring, Buffer.alloc(sliceBytesMax))).toBe(false);
    expect(reader.hasPending(pouring)).toBe(true);
    expect(reader.take(source('b'), Buffer.from('psst'))).toBe(true);
    expect(delivered).toEqual(['b 4']);
    await nextTurn();
    expect(delivered).toEqual(['b 4', `a ${sliceBytesMax}`, 'a on']);
    expect(reader.hasPending(pouring)).toBe(false);
  });

  test('waits for the next turn if there are too many at once', async () => {
    const { reader, delivered, source } = createFairReader(turnMs / 2);
    const names = ['a', 'b', 'c', 'd'];
    const taken = names.map((name) => reader.take(source(name), Buffer.from('psst')));
    expect(taken).toEqual([true, true, false, false]);
    await nextTurn();
    expect(delivered).toEqual(['a 4', 'b 4', 'c 4', 'c on', 'd 4', 'd on']);
    expect(reader.take(source('e'), Buffer.from('psst'))).toBe(true);
  });
});

describe('large chunks', () => {
  test('are delivered in equal slices, in turn, each in order', async () => {
    const { reader, source } = createFairReader();
    const [a, b] = [Buffer.alloc(3 * sliceBytesMax), Buffer.alloc(2 * sliceBytesMax + 7)];
    for (const chunk of [a, b]) for (let i = 0; i < chunk.length; i += 1) chunk[i] = i % 251;
    const order: string[] = [];
    const parts = new Map<string, Uint8Array[]>([
      ['a', []],
      ['b', []],
    ]);
    const keeping = (name: string): ReadSource => ({
      ...source(name),
      deliver: (bytes) => {
        order.push(name);
        parts.get(name)?.push(bytes);
      },
    });
    reader.take(keeping('a'), a);
    reader.take(keeping('b'), b);
    await nextTurn();
    expect(order).toEqual(['a', 'b', 'a', 'b', 'a', 'b']);
    expect(Buffer.concat(parts.get('a') ?? []).equals(a)).toBe(true);
    expect(Buffer.concat(parts.get('b') ?? []).equals(b)).toBe(true);
  });

  test('are delivered for a limited time, and continue in the next turn', async () => {
    const { reader, delivered, source } = createFairReader(turnMs / 2);
    for (const name of ['a', 'b', 'c']) reader.take(source(name), Buffer.alloc(2 * sliceBytesMax));
    const slice = (name: string) => `${name} ${sliceBytesMax}`;
    await nextTurn();
    expect(delivered).toEqual([slice('a'), slice('b')]);
    await nextTurn();
    expect(delivered.slice(2)).toEqual([slice('c'), slice('a'), 'a on']);
    await nextTurn();
    expect(delivered.slice(5)).toEqual([slice('b'), 'b on', slice('c'), 'c on']);
  });

  test('get at least one slice per turn, however slow the node is', async () => {
    const { reader, delivered, source } = createFairReader(10 * turnMs);
    reader.take(source('a'), Buffer.alloc(2 * sliceBytesMax));
    await nextTurn();
    await nextTurn();
    expect(delivered).toEqual([`a ${sliceBytesMax}`, `a ${sliceBytesMax}`, 'a on']);
  });
});

describe('while clients are waiting to connect', () => {
  test('large chunks are delayed until no client is waiting', async () => {
    const { reader, delivered, source } = createFairReader();
    reader.take(source('a'), Buffer.alloc(sliceBytesMax));
    for (let newcomer = 1; newcomer <= 5; newcomer += 1) {
      reader.connectionAccepted();
      await nextTurn();
      expect(delivered).toEqual([]);
    }
    await nextTurn();
    expect(delivered).toEqual([`a ${sliceBytesMax}`, 'a on']);
  });

  test('large chunks are delayed by at most one turn', async () => {
    const { reader, delivered, source, advance } = createFairReader();
    const slicesMax = 20;
    reader.take(source('a'), Buffer.alloc(slicesMax * sliceBytesMax));
    const perTurn: number[] = [];
    for (let newcomer = 1; newcomer <= 6; newcomer += 1) {
      reader.connectionAccepted();
      await nextTurn();
      perTurn.push(delivered.splice(0).length);
      advance(turnMs / 2);
    }
    expect(perTurn).toEqual([0, 0, slicesMax + 1, 0, 0, 0]);
  });
});

describe('a callback for the end of a turn', () => {
  test('is called after the input that arrived meanwhile', async () => {
    const { reader, delivered, source } = createFairReader();
    reader.afterTurn(() => delivered.push('judged'));
    reader.take(source('a'), Buffer.alloc(2 * sliceBytesMax));
    await nextTurn();
    const slice = `a ${sliceBytesMax}`;
    expect(delivered).toEqual([slice, slice, 'a on', 'judged']);
  });

  test('is called once, even without input', async () => {
    const { reader, delivered } = createFairReader();
    reader.afterTurn(() => delivered.push('judged'));
    await nextTurn();
    expect(delivered).toEqual(['judged']);
    await nextTurn();
    expect(delivered).toEqual(['judged']);
  });

  test('is delayed as well while clients are waiting to connect', async () => {
    const { reader, delivered, source } = createFairReader();
    reader.take(source('a'), Buffer.alloc(sliceBytesMax));
    reader.connectionAccepted();
    reader.afterTurn(() => delivered.push('judged'));
    await nextTurn();
    expect(delivered).toEqual([]);
    await nextTurn();
    expect(delivered).toEqual([`a ${sliceBytesMax}`, 'a on', 'judged']);
  });
});

describe('the large chunks of long frames', () => {
  const bytes = 4 * sliceBytesMax;

  test('are delivered at once and whole by an idle node', () => {
    const { reader, delivered, source } = createFairReader();
    expect(reader.take({ ...source('a'), isBulk: true }, Buffer.alloc(bytes))).toBe(true);
    expect(delivered).toEqual([`a ${bytes}`]);
  });

  test('wait behind small chunks once they have taken some time', async () => {
    const { reader, delivered, source } = createFairReader(turnMs / 5);
    const bulk = { ...source('a'), isBulk: true };
    expect(reader.take(bulk, Buffer.alloc(bytes))).toBe(true);
    expect(reader.take(bulk, Buffer.alloc(bytes))).toBe(false);
    expect(reader.take(source('b'), Buffer.from('psst'))).toBe(true);
    await nextTurn();
    expect(delivered).toEqual([`a ${bytes}`, 'b 4', `a ${bytes}`, 'a on']);
    expect(reader.take(bulk, Buffer.alloc(bytes))).toBe(true);
  });

  test('overtake neither a chunk that waits nor a client that connects', () => {
    const [waiting, accepting] = [createFairReader(), createFairReader()];
    waiting.reader.take(waiting.source('a'), Buffer.alloc(bytes));
    accepting.reader.connectionAccepted();
    for (const { reader, source } of [waiting, accepting])
      expect(reader.take({ ...source('b'), isBulk: true }, Buffer.alloc(bytes))).toBe(false);
  });
});

test('the time of small chunks does not add up over many polls', async () => {
  const { reader, source } = createFairReader(turnMs / 100);
  for (let poll = 0; poll < 300; poll += 1) {
    expect(reader.take(source('a'), Buffer.from('psst'))).toBe(true);
    await nextTurn();
  }
});

test('a chunk that arrives although its source is paused follows the held one', async () => {
  const { reader } = createFairReader();
  let text = '';
  const source: ReadSource = { deliver: (bytes) => (text += bytes), resume: () => {} };
  const buffer = Buffer.alloc(smallChunkBytesMax + 1, 'a');
  reader.take(source, buffer);
  expect(reader.take(source, buffer.fill('b').subarray(0, 1))).toBe(false);
  await nextTurn();
  expect(text).toBe(`${'a'.repeat(buffer.length)}b`);
});
