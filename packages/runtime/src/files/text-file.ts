/**
 * Reads text files that users write: configs, keys, scenarios. Accepts the encodings that editors
 * and shells use. An error is one line with the file, the cause and the fix.
 */
import { isUtf8 } from 'node:buffer';
import { closeSync, openSync, readSync } from 'node:fs';
import { resolve } from 'node:path';
import { TextDecoder } from 'node:util';
import { LIMITS } from '@hearsay/common/limits';
import { failure, type Result, success } from '@hearsay/common/result';
import { codeOf } from './system-error.js';

export interface DecodedText {
  /** Without a byte order mark. */
  readonly text: string;
  /**
   * The first line that is not valid UTF-8, counted from 1. The text was then decoded as
   * Windows-1252, and only its ASCII characters are certain.
   */
  readonly legacyLine?: number;
}

/** The error for such a file if every character matters. */
export const legacyFix =
  'is not UTF-8, but a legacy encoding such as Windows-1252: save the file as UTF-8';

/** Decodes UTF-8, UTF-16 (PowerShell's `>`) or, as a guess, Windows-1252. Never throws. */
export function decodeText(bytes: Buffer): DecodedText {
  const encoding = unicodeEncodingOf(bytes);
  if (encoding !== 'utf-8' || isUtf8(bytes))
    return { text: new TextDecoder(encoding).decode(bytes) };
  const text = new TextDecoder('windows-1252').decode(bytes);
  return { text, legacyLine: firstLegacyLine(bytes) };
}

/** Converts UTF-16 to UTF-8. Other texts are returned without copying. */
export function toUtf8(bytes: Buffer): Buffer {
  return unicodeEncodingOf(bytes) === 'utf-8' ? bytes : Buffer.from(decodeText(bytes).text);
}

/** Detected by the byte order mark or by the zero byte of an ASCII character, as YAML does. */
export function unicodeEncodingOf([first, second]: Buffer): 'utf-8' | 'utf-16le' | 'utf-16be' {
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return 'utf-16le';
  if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0)) return 'utf-16be';
  return 'utf-8';
}

function firstLegacyLine(bytes: Buffer): number {
  // Latin-1 has one character for each byte, so the lines keep their bytes.
  const lines = bytes.toString('latin1').split('\n');
  return 1 + lines.findIndex((line) => !isUtf8(Buffer.from(line, 'latin1')));
}

/** Describes the file in error messages. */
export interface FileUse {
  readonly flag: `--${string}`;
  /** For example `IP:port lines`. */
  readonly content: string;
  /** What to do if it does not exist, such as `write one`. */
  readonly createHint: string;
}

/**
 * Reads at most `bytesMax + 1` bytes; throws system errors. It does not check the size first, since
 * pipes and devices have none.
 */
export function readUpTo(path: string, bytesMax: number): Buffer {
  const bytes = Buffer.alloc(bytesMax + 1);
  const file = openSync(path, 'r');
  try {
    let length = 0;
    for (let read = -1; read !== 0 && length < bytes.length; length += read) {
      read = readSync(file, bytes, length, bytes.length - length, null);
    }
    return bytes.subarray(0, length);
  } finally {
    closeSync(file);
  }
}

/** The error is one line. Never throws. */
export function readTextFile(path: string, use: FileUse): Result<string, string> {
  let bytes: Buffer;
  try {
    bytes = readUpTo(path, LIMITS.configBytesMax);
  } catch (error) {
    // The full path shows if the user is in the wrong folder.
    return failure(`${resolve(path)}: ${describeReadError(codeOf(error), use)}`);
  }
  if (bytes.length > LIMITS.configBytesMax) {
    return failure(
      `${path}: larger than ${LIMITS.configBytesMax} bytes: ` +
        `name a file of ${use.content} with ${use.flag}`,
    );
  }
  return success(decodeText(bytes).text);
}

function describeReadError(code: string, { flag, createHint }: FileUse): string {
  switch (code) {
    case 'ENOENT':
    case 'ENOTDIR':
      return `there is no such file: ${createHint}, or name another with ${flag}`;
    case 'EISDIR':
      return `this is a folder: name the file in it with ${flag}`;
    case 'EACCES':
    case 'EPERM':
      return `permission denied: change its permissions, or name another with ${flag}`;
    default:
      return `it cannot be read (${code}): name another with ${flag}`;
  }
}
