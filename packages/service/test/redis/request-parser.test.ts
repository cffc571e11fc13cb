import { REDIS_LIMITS } from '@hearsay/service/redis/limits';
import { RequestParser } from '@hearsay/service/redis/request-parser';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { request } from '../../../../test/kit/resp.js';

/** Each chunk is overwritten after its turn, as the shared buffer of the sockets is. */
function parsed(chunks: readonly Buffer[], { isAnonymous = false, readsMax = Infinity } = {}) {
  const parser = new RequestParser(REDIS_LIMITS);
  const results: unknown[] = [];
  const read = (count: number) => {
    for (let left = count; left > 0; left -= 1) {
      const result = parser.next(isAnonymous ? 'anonymous' : 'runs-requests');
      const lent = result && 'content' in result && result.content?.toString('latin1');
      if (result !== undefined) results.push(lent ? (result as string[]).with(2, lent) : result);
      if (!Array.isArray(result)) return result !== undefined;
    }
    return false;
  };
  for (const chunk of chunks) {
    parser.push(chunk);
    if (read(readsMax)) return results;
    parser.keepRest();
    chunk.fill(0);
  }
  read(Infinity);
  return results;
}

const parsedText = (text: string, isAnonymous = false) =>
  parsed([Buffer.from(text, 'latin1')], { isAnonymous });

test('requests with any bytes arrive whole and in order, however they are cut and put off', async () => {
  const words = fc.oneof(
    fc.constantFrom('publish', 'publisH', 'news', ''),
    fc.uint8Array({ maxLength: 80 }).map((one) => Buffer.from(one).toString('latin1')),
  );
  const requests = fc.array(fc.array(words, { minLength: 1, maxLength: 4 }));
  const sizes = fc.array(fc.integer({ min: 1, max: 120 }), { minLength: 1 });
  const property = fc.property(requests, sizes, fc.nat(3), (all, lengths, readsMax) => {
    const bytes = Buffer.concat(all.map((one) => request(...one)));
    const chunks: Buffer[] = [];
    for (let at = 0; at < bytes.length; at += (chunks.at(-1) as Buffer).length)
      chunks.push(bytes.subarray(at, at + (lengths[chunks.length % lengths.length] as number)));
    expect(parsed(chunks, { readsMax })).toEqual(all);
  });
  await fc.assert(property, { seed: 67, numRuns: 500 });
});

test('long contents arrive whole, although they are lent, and a transaction gets copies', async () => {
  const contents = fc.array(fc.integer({ min: 4_000, max: 9_000 }), { maxLength: 6 });
  const property = fc.property(
    contents,
    fc.integer({ min: 7, max: 20_000 }),
    fc.nat(2),
    (lengths, size, readsMax) => {
      const all = lengths.map((length, n) => ['PUBLISH', 'n', `${n}\xff`.repeat(length / 2)]);
      const bytes = Buffer.concat(all.map((one) => request(...one)));
      const chunks = Array.from({ length: Math.ceil(bytes.length / size) }, (_, n) =>
        bytes.subarray(n * size, (n + 1) * size),
      );
      expect(JSON.stringify(parsed(chunks, { readsMax })) === JSON.stringify(all)).toBe(true);
    },
  );
  await fc.assert(property, { seed: 86, numRuns: 100 });
  const parser = new RequestParser(REDIS_LIMITS);
  parser.push(request('publish', 'n', 'x'.repeat(5_000)));
  expect(parser.next('keeps-requests')).toEqual(['publish', 'n', 'x'.repeat(5_000)]);
});

test('a typed line has words, which may be quoted, and empty requests are skipped', () => {
  const text = '\r\n*0\r\n*-1\r\n  PING\n publish\t"a b\\x41\\n\\"" \'c\\\'d\\n\' ""\r\n';
  expect(parsedText(text)).toEqual([['PING'], ['publish', 'a bA\n"', "c'd\\n", '']]);
});

test.each([
  ['a nested array', '*1\r\n*1\r\n$1\r\na\r\n', /expected '\$', got '\*'/],
  ['a count that is no number', '*1x\r\n', /invalid multibulk length/],
  ['a count without an end', `*${'1'.repeat(30)}`, /invalid multibulk length/],
  ['too many words', `*${REDIS_LIMITS.wordsMax + 1}\r\n`, /invalid multibulk length/],
  ['a negative length', '*1\r\n$-1\r\n', /invalid bulk length/],
  ['a leading zero', '*1\r\n$01\r\na\r\n', /invalid bulk length/],
  ['too long a word', `*1\r\n$${REDIS_LIMITS.wordBytesMax + 1}\r\n`, /the limit is 16777216/],
  ['too long a line', 'a'.repeat(REDIS_LIMITS.lineBytesMax + 1), /too big inline request/],
  ['an open quote', 'echo "a\n', /unbalanced quotes/],
  ['text after a quote', 'echo "a"b\n', /unbalanced quotes/],
])('%s is malformed', (_, text, problem) => {
  expect(parsedText(text)).toEqual([{ problem: expect.stringMatching(problem) }]);
});

test('a request may reach each limit', () => {
  const { wordsMax, wordBytesMax, lineBytesMax } = REDIS_LIMITS;
  for (const text of [`*${wordsMax}\r\n`, `*1\r\n$${wordBytesMax}\r\n`, 'a'.repeat(lineBytesMax)])
    expect(parsedText(text)).toEqual([]);
  expect(parsedText('*10\r\n$16384\r\n', true)).toEqual([]);
});

test.each(['*11\r\n', '*1\r\n$16385\r\n'])('%j is too much before the password', (text) => {
  expect(parsedText(text)).toEqual([]);
  expect(parsedText(text, true)).toEqual([{ problem: expect.stringMatching(/unauthenticated/) }]);
});

test.each(['GET / HTTP/1.1\r\n', 'POST /x\r\n', 'Host: a\r\n', '\x16\x03\x01'])(
  '%j belongs to another protocol, so no command after it is read',
  (text) => {
    expect(parsedText(`${text}publish a b\r\n`)).toMatchObject([{ isForeign: true }]);
  },
);
