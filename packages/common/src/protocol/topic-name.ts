/**
 * A topic's name is any text, and a channel of Redis is any bytes. Each has one counterpart: a name
 * is the UTF-8 of its bytes, and a byte that is no UTF-8 stands as half a surrogate pair, as in
 * Python's file names.
 */

import { isUtf8 } from 'node:buffer';

/** Bytes as a string with one character for each. Such strings are cheap to compare and to join. */
export type ByteString = string;

/** In the library, `''` stands for no topic. So the channel without a name gets this one. */
const emptyName = '\udc00';
const escapedBytesStart = 0xdc00;
/** For so few characters, a loop is faster than a call into Node. */
const shortLengthMax = 32;

export function isAscii(text: string): boolean {
  if (text.length > shortLengthMax) return Buffer.byteLength(text) === text.length;
  for (let at = 0; at < text.length; at += 1) if (text.charCodeAt(at) > 0x7f) return false;
  return true;
}

export function bytesOfName(name: string): ByteString {
  if (isAscii(name)) return name;
  if (name === emptyName) return '';
  return name.replace(/([\udc80-\udcff])|[^\udc80-\udcff]+/gu, (part, escaped?: string) =>
    escaped === undefined
      ? Buffer.from(part).toString('latin1')
      : String.fromCharCode(escaped.charCodeAt(0) - escapedBytesStart),
  );
}

export function nameOfBytes(bytes: ByteString): string {
  if (isAscii(bytes)) return bytes || emptyName;
  const buffer = Buffer.from(bytes, 'latin1');
  if (isUtf8(buffer)) return buffer.toString();
  let name = '';
  for (let at = 0; at < buffer.length;) {
    const length = [1, 2, 3, 4].find((count) => isUtf8(buffer.subarray(at, at + count)));
    name += length
      ? buffer.toString('utf8', at, at + length)
      : String.fromCharCode(escapedBytesStart + (buffer[at] as number));
    at += length ?? 1;
  }
  return name;
}

/** Whether a text has at most so many bytes, and no other text has the same. */
export function isNameUpTo(value: unknown, bytesMax: number): value is string {
  if (typeof value !== 'string' || value === '' || value.length > bytesMax) return false;
  if (isAscii(value)) return true;
  const bytes = bytesOfName(value);
  return bytes.length <= bytesMax && nameOfBytes(bytes) === value;
}
