/**
 * Turns the bytes of a file into text, and back. chardet tells whether it is UTF-8, or UTF-16 as
 * PowerShell and Excel write it. Its other guesses are ignored, because it takes a short UTF-8 text
 * such as "Müller" for Latin-1. Decoders that are only ES modules are no option, because Jest
 * cannot load them without a configuration.
 */
import { TextDecoder } from 'node:util';
import { attempt, failure, type Result, success } from '@hearsay/common/result';
import { analyse } from 'chardet';

const encodings = ['UTF-8', 'UTF-16LE', 'UTF-16BE'] as const;
export type Encoding = (typeof encodings)[number];

/** chardet needs no more than this to tell these encodings apart. */
const sampleBytes = 32;

export function encodingOf(bytes: Buffer): Encoding {
  const names = analyse(bytes.subarray(0, sampleBytes)).map(({ name }) => name as Encoding);
  return names.find((name) => encodings.includes(name)) ?? 'UTF-8';
}

/** Never throws. Bytes of another encoding become U+FFFD, and ASCII stays readable. */
export function decodeText(bytes: Buffer, encoding = encodingOf(bytes)): string {
  return new TextDecoder(encoding).decode(bytes);
}

/** A text, and what is needed to write it in the same way again. */
export interface ExactText {
  readonly text: string;
  readonly encoding: Encoding;
  /** The file's byte order mark, or an empty string. */
  readonly byteOrderMark: string;
}

/** For files in which every character matters. The error is the first unreadable line, from 1. */
export function decodeExactly(bytes: Buffer): Result<ExactText, number> {
  const encoding = encodingOf(bytes);
  const text = decodeText(bytes, encoding);
  const strict = new TextDecoder(encoding, { fatal: true, ignoreBOM: true });
  const marked = attempt(() => strict.decode(bytes));
  if (marked === undefined)
    return failure(text.slice(0, text.indexOf('\ufffd')).split('\n').length);
  return success({ text, encoding, byteOrderMark: marked.slice(0, marked.length - text.length) });
}

export function encodeText(text: string, encoding: Encoding): Buffer {
  if (encoding === 'UTF-8') return Buffer.from(text);
  const bytes = Buffer.from(text, 'utf16le');
  return encoding === 'UTF-16BE' ? bytes.swap16() : bytes;
}

/** Converts UTF-16 to UTF-8. Other bytes are returned unchanged, without copying. */
export function toUtf8(bytes: Buffer): Buffer {
  const encoding = encodingOf(bytes);
  return encoding === 'UTF-8' ? bytes : Buffer.from(decodeText(bytes, encoding));
}

/** What to tell the user about a file that cannot be decoded exactly. */
export const legacyFix =
  'is not UTF-8, but a legacy encoding such as Windows-1252: save the file as UTF-8';
