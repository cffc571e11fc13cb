/**
 * Parses a line of the control socket. JSON can take thirty times its size as objects, so a long
 * line is parsed only if it has a message: one long string, and next to nothing else.
 */

import { isUtf8 } from 'node:buffer';
import { type Fields, parseObject } from '@hearsay/common/json';

/** The largest value of a map fits into this, even with all its characters escaped. */
const shortBytesMax = 524_288;
/** A long line has at most this many bytes beside its long string and its spaces. */
const frameBytesMax = 65_536;

const [quote, backslash] = [0x22, 0x5c];
const opening = Buffer.from('{[');
const closing = Buffer.from('}]');
const spaceMax = 0x20;

interface RequestLine {
  /** This is undefined unless the line is a JSON object in UTF-8. */
  readonly fields: Fields | undefined;
  /** The line was not parsed, so its `params` are empty. */
  readonly isTooLong: boolean;
}

export function parseRequestLine(line: Buffer): RequestLine {
  if (!isUtf8(line)) return { fields: undefined, isTooLong: false };
  if (line.length <= shortBytesMax)
    return { fields: parseObject(`${line}`.trim()), isTooLong: false };
  const { head, tokenBytes } = outlineOf(line);
  const outer = head && parseObject(head.trim());
  const hasContent = outer && (outer.method === 'publish' || outer.method === 'request');
  if (!hasContent || tokenBytes > frameBytesMax)
    return { fields: outer || undefined, isTooLong: true };
  return { fields: parseObject(`${line}`.trim()), isTooLong: false };
}

/** Gives the line without the content of its inner objects, and counts each string as one byte. */
function outlineOf(line: Buffer): { head: string | undefined; tokenBytes: number } {
  const parts: Buffer[] = [];
  let [depth, partStart, headBytes, tokenBytes] = [0, 0, 0, 0];
  const keepUpTo = (end: number) => {
    headBytes += end - partStart;
    if (headBytes <= shortBytesMax) parts.push(line.subarray(partStart, end));
  };
  for (let at = 0; at < line.length; at += 1) {
    const byte = line[at] as number;
    if (byte > spaceMax) tokenBytes += 1;
    if (byte === quote) at = endOfString(line, at);
    else if (byte === opening[0] || byte === opening[1]) {
      depth += 1;
      if (depth === 2) keepUpTo(at + 1);
    } else if (byte === closing[0] || byte === closing[1]) {
      if (depth === 2) partStart = at;
      depth -= 1;
    }
  }
  keepUpTo(line.length);
  return { head: headBytes > shortBytesMax ? undefined : `${Buffer.concat(parts)}`, tokenBytes };
}

function endOfString(line: Buffer, start: number): number {
  for (let at = line.indexOf(quote, start + 1); at >= 0; at = line.indexOf(quote, at + 1)) {
    let backslashes = 0;
    while (line[at - 1 - backslashes] === backslash) backslashes += 1;
    if (backslashes % 2 === 0) return at;
  }
  return line.length;
}
