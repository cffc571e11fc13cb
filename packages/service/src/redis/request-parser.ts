/**
 * Splits the bytes of a Redis client into requests. A request is a flat array of strings, or a line
 * of words as people type it. So nothing can be nested. Parsing takes linear time and never throws.
 */

import { isHttp } from '@hearsay/common/protocol/framing';
import type { ByteString } from '@hearsay/common/protocol/topic-name';
import { detached } from '../text-memory.js';
import type { RedisLimits } from './limits.js';

/** After such a problem, the connection must be closed. */
export interface Malformed {
  readonly problem: string;
  /** The client speaks another protocol, and gets no reply. */
  readonly isForeign?: true;
}

export type Words = readonly ByteString[] & {
  /** The long content of a `PUBLISH`, whose word is then empty. The next read overwrites it. */
  readonly content?: Buffer;
};

/** What the client may send at present. Only a request that runs at once can borrow its bytes. */
export type Phase = 'anonymous' | 'keeps-requests' | 'runs-requests';

const code = { newline: 10, return: 13, tlsHandshake: 22, dollar: 36, star: 42, zero: 48 };
const noBytes: Buffer = Buffer.alloc(0);
/** A line with a length has at most so many bytes. */
const headerBytesMax = 24;
const repeatedBytesMax = 64;
/** A longer content travels as bytes in any case, so a text would only be a further copy. */
const textBytesMax = 4_096;
const publishPattern = /^s?publish$/i;
/** What a word takes in memory beside its bytes. */
export const wordOverheadBytes = 24;

const wordPattern =
  /([^ \t\r"']*)(?:"((?:\\.|[^"\\])*)"|'((?:\\'|\\(?!')|[^'\\])*)')?(?:[ \t\r]+|$)/sy;
const escapes: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', b: '\b', a: '\x07' };

export class RequestParser {
  /** The bytes from `at` on are unread. The buffer is the caller's, or the start of `store`. */
  private buffer = noBytes;
  private at = 0;
  private isBorrowed = false;
  private store = noBytes;
  /** The caller's bytes behind the word that the store completes. */
  private following = noBytes;
  /** The bytes that the buffer lacks of its last word, if that is known. */
  private missingBytes = 0;
  private words: ByteString[] = [];
  /** The first two words of an earlier request. */
  private readonly repeated: ByteString[] = ['', ''];
  private missingWords = 0;
  /** The memory of the words of the unfinished request. */
  wordBytes = 0;
  /** The position after the last header that was read. */
  private headerEnd = 0;

  constructor(private readonly limits: RedisLimits) {}

  get unreadBytes(): number {
    return this.buffer.length - this.at + this.following.length;
  }

  /** The chunk must not change before `keepRest` is called. */
  push(chunk: Buffer): void {
    const { missingBytes } = this;
    this.missingBytes = 0;
    if (this.following.length > 0) this.keepRest();
    if (this.at === this.buffer.length) this.borrow(chunk);
    else if (missingBytes === 0) this.append(chunk);
    else {
      this.append(chunk.subarray(0, missingBytes));
      this.following = chunk.subarray(missingBytes);
    }
  }

  private borrow(chunk: Buffer): void {
    [this.buffer, this.at, this.isBorrowed, this.following] = [chunk, 0, true, noBytes];
  }

  keepRest(): void {
    if (this.following.length > 0) this.append(this.following);
    this.following = noBytes;
    if (this.at === this.buffer.length) [this.buffer, this.store, this.at] = [noBytes, noBytes, 0];
    else if (this.isBorrowed) this.append(noBytes);
  }

  private append(chunk: Buffer): void {
    const rest = this.buffer.subarray(this.at);
    const length = rest.length + chunk.length;
    const isInPlace = !this.isBorrowed && this.at === 0 && length <= this.store.length;
    if (length > this.store.length) this.store = Buffer.allocUnsafe(2 * length);
    if (!isInPlace) this.store.set(rest);
    this.store.set(chunk, rest.length);
    [this.buffer, this.at, this.isBorrowed] = [this.store.subarray(0, length), 0, false];
  }

  /** @returns undefined if more bytes are needed. */
  next(phase: Phase): Words | Malformed | undefined {
    while (this.unreadBytes > 0) {
      if (this.at === this.buffer.length) this.borrow(this.following);
      const isLine = this.missingWords === 0 && this.buffer[this.at] !== code.star;
      const result = isLine ? this.readLine() : this.readArray(phase);
      if (result === undefined && this.following.length > 0) continue;
      if (!Array.isArray(result) || result.length > 0) return result;
    }
    this.keepRest();
    return undefined;
  }

  private readArray(phase: Phase): Words | Malformed | undefined {
    const { buffer, limits } = this;
    const isAnonymous = phase === 'anonymous';
    if (this.missingWords === 0) {
      const count = this.readHeader();
      if (count === undefined) return undefined;
      if (!(count <= limits.wordsMax)) return { problem: 'invalid multibulk length' };
      if (isAnonymous && count > limits.anonymousWordsMax)
        return { problem: 'unauthenticated multibulk length' };
      this.at = this.headerEnd;
      this.missingWords = Math.max(0, count);
    }
    for (; this.missingWords > 0; this.missingWords -= 1) {
      const first = buffer[this.at];
      if (first === undefined) return undefined;
      if (first !== code.dollar)
        return { problem: `expected '$', got '${String.fromCharCode(first)}'` };
      const length = this.readHeader();
      if (length === undefined) return undefined;
      if (!(length >= 0)) return { problem: 'invalid bulk length' };
      if (isAnonymous && length > limits.anonymousWordBytesMax)
        return { problem: 'unauthenticated bulk length' };
      if (length > limits.wordBytesMax)
        return { problem: `invalid bulk length, since the limit is ${limits.wordBytesMax} bytes` };
      const end = this.headerEnd + length;
      this.missingBytes = Math.max(0, end + 2 - buffer.length);
      if (this.missingBytes > 0) return undefined;
      if (length > textBytesMax && phase === 'runs-requests' && this.isAtContent)
        Object.assign(this.words, { 2: '', content: buffer.subarray(this.headerEnd, end) });
      else this.words.push(this.wordAt(this.headerEnd, end));
      this.wordBytes += length + wordOverheadBytes;
      this.at = end + 2;
    }
    const { words } = this;
    this.words = [];
    this.wordBytes = 0;
    return words;
  }

  private get isAtContent(): boolean {
    const { words, missingWords } = this;
    return words.length === 2 && missingWords === 1 && publishPattern.test(words[0] as ByteString);
  }

  /** A command and its channel often repeat, and comparing them is faster than decoding them. */
  private wordAt(start: number, end: number): ByteString {
    const { buffer, repeated } = this;
    const index = this.words.length;
    const known = repeated[index];
    if (known === undefined || end - start > repeatedBytesMax)
      return buffer.toString('latin1', start, end);
    let isSame = known.length === end - start;
    for (let at = start; isSame && at < end; at += 1)
      isSame = buffer[at] === known.charCodeAt(at - start);
    if (!isSame) repeated[index] = buffer.toString('latin1', start, end);
    return repeated[index] as ByteString;
  }

  /** Reads the number after a `*` or `$`. @returns NaN if the line holds anything else. */
  private readHeader(): number | undefined {
    const { buffer, at } = this;
    const last = Math.min(buffer.length - 1, at + headerBytesMax);
    let end = at + 1;
    let value = 0;
    for (; end < last && buffer[end] !== code.return; end += 1) {
      const digit = (buffer[end] as number) - code.zero;
      value = digit >= 0 && digit <= 9 ? 10 * value + digit : Number.NaN;
    }
    if (end >= last) return end < at + headerBytesMax ? undefined : Number.NaN;
    this.headerEnd = end + 2;
    if (value > 0 && buffer[at + 1] !== code.zero) return value;
    return integerIn(buffer.toString('latin1', at + 1, end));
  }

  private readLine(): Words | Malformed | undefined {
    const { buffer, at } = this;
    if (buffer[at] === code.tlsHandshake) return { problem: 'it speaks TLS', isForeign: true };
    const end = buffer.indexOf(code.newline, at);
    if ((end < 0 ? buffer.length : end) - at > this.limits.lineBytesMax)
      return { problem: 'too big inline request' };
    if (end < 0) return undefined;
    this.at = end + 1;
    const line = buffer.toString('latin1', at, end).replace(/^[ \t\r]+/, '');
    if (isHttp(line)) return { problem: 'it speaks HTTP', isForeign: true };
    return wordsIn(line) ?? { problem: 'unbalanced quotes in request' };
  }
}

/** Redis takes no plus sign, no space and no leading zero. @returns NaN for such a text. */
export function integerIn(text: ByteString): number {
  return /^(?:0|-?[1-9]\d{0,17})$/.test(text) ? Number(text) : Number.NaN;
}

function wordsIn(line: ByteString): Words | undefined {
  const words: ByteString[] = [];
  for (wordPattern.lastIndex = 0; wordPattern.lastIndex < line.length;) {
    const [, bare, double = '', single = ''] = wordPattern.exec(line) ?? [];
    if (bare === undefined) return undefined;
    const unescaped = double.replace(/\\(?:x([\da-fA-F]{2})|(.))/gs, (_, hex, other) =>
      hex ? String.fromCharCode(Number.parseInt(hex, 16)) : (escapes[other] ?? other),
    );
    words.push(detached(bare + unescaped + single.replaceAll("\\'", "'")));
  }
  return words;
}
