/**
 * Reads text files that users write: configs, keys, scenarios. Accepts the encodings that editors
 * and shells use. An error is one line with the file, the cause and the fix.
 */
import { closeSync, openSync, readSync } from 'node:fs';
import { resolve } from 'node:path';
import { LIMITS } from '@hearsay/common/limits';
import { failure, type Result, success } from '@hearsay/common/result';
import { codeOf } from './system-error.js';
import { decodeExactly, decodeText, legacyFix } from './text-encoding.js';

/** Describes a kind of file, mostly for error messages. */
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
  const bytes = readBytes(path, use);
  return bytes.ok ? success(decodeText(bytes.value)) : bytes;
}

/** The same, for a file in which every character matters. */
export function readExactTextFile(path: string, use: FileUse): Result<string, string> {
  const bytes = readBytes(path, use);
  if (!bytes.ok) return bytes;
  const decoded = decodeExactly(bytes.value);
  return decoded.ok ? success(decoded.value.text) : failure(`${path}: it ${legacyFix}`);
}

/** The same, for a file that may turn out to be binary. */
export function readBytes(path: string, use: FileUse): Result<Buffer, string> {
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
  return success(bytes);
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
