/**
 * Reads and writes key and certificate files. An error is one line that tells the user what to do.
 */

import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import { accessSync, closeSync, constants, openSync, rmSync, statSync, writeSync } from 'node:fs';
import { resolve } from 'node:path';
import { attempt, failure, type Result, success } from '@hearsay/common/result';
import { errorCodeOf } from '../files/system-error.js';
import { type FileUse, readTextFile } from '../files/text-file.js';
import { typedCommand } from '../process/typed-command.js';
import {
  type CertificateProblem,
  type Credentials,
  credentialsOf,
  verifyCertificate,
} from './credentials.js';

const createHint = `create a pair with ${typedCommand('peer keygen')}`;
const keyUse: FileUse = { flag: '--key', content: 'private key', createHint };
const certificateUse: FileUse = { flag: '--cert', content: 'certificate', createHint };

/**
 * Reads PEM files. The error is one line. Never throws.
 *
 * @param warn receives a line if other users can read the key but it is still accepted.
 */
export function readCredentials(
  keyFile: string,
  certificateFile: string,
  warn: (line: string) => void = () => {},
): Result<Credentials, string> {
  const keyText = readTextFile(keyFile, keyUse);
  if (!keyText.ok) return keyText;
  if (keyText.value.includes('-----BEGIN CERTIFICATE')) {
    return failure(`${keyFile}: this is a certificate, not a key: exchange --key and --cert`);
  }
  const worldReadable = isWorldReadable(keyFile);
  if (!worldReadable.ok) return worldReadable;
  if (worldReadable.value) {
    warn(`${keyFile}: all users of this machine or container can read this private key`);
  }
  const key = parseKey(keyText.value);
  if (!key.ok) return failure(`${keyFile}: ${key.error}`);
  const text = readTextFile(certificateFile, certificateUse);
  if (!text.ok) return text;
  const certificate = attempt(() => new X509Certificate(text.value));
  if (certificate === undefined) {
    return failure(`${certificateFile}: this is not a PEM certificate: ${createHint}`);
  }
  if (!certificate.checkPrivateKey(key.value)) {
    return failure(
      `${certificateFile}: this certificate does not match the key in ${keyFile}: ${createHint}`,
    );
  }
  const identity = verifyCertificate(certificate, Date.now());
  if (identity.ok) return success(credentialsOf(key.value, certificate));
  return failure(`${certificateFile}: ${describe(identity.error, certificate)}: ${createHint}`);
}

/**
 * Whether all users can read a key, or an error if the file is unsafe. As with ssh and PostgreSQL,
 * a file owned by this user must be private. Another owner's file, such as a container secret, must
 * only be protected from changes. Windows has no such modes.
 */
function isWorldReadable(path: string): Result<boolean, string> {
  const { mode, uid } = statSync(path);
  if (process.platform === 'win32' || (mode & 0o077) === 0) return success(false);
  const isOwn = uid === process.getuid?.();
  const isOnReadOnlyMount = errorCodeOf(() => accessSync(path, constants.W_OK)) === 'EROFS';
  if ((isOwn || (mode & 0o022) !== 0) && !isOnReadOnlyMount) {
    const fix = isOwn ? `chmod 600 ${path}` : `copy it with install -m 600 ${path} my.key`;
    return failure(`${path}: other users may read or change this private key: ${fix}`);
  }
  return success((mode & 0o004) !== 0);
}

function parseKey(text: string): Result<KeyObject, string> {
  if (/^-----BEGIN ENCRYPTED |^Proc-Type: .*ENCRYPTED/m.test(text)) {
    return failure('this key has a password, which is not supported: save it without one');
  }
  const key = attempt(() => createPrivateKey(text));
  if (key === undefined) return failure(`this is not a PEM private key: ${createHint}`);
  if (key.asymmetricKeyType === 'ed25519') return success(key);
  return failure(`this is not an Ed25519 key (but ${key.asymmetricKeyType}): ${createHint}`);
}

function describe(problem: CertificateProblem, { validFrom, validTo }: X509Certificate): string {
  return problem === 'certificate-expired'
    ? `this certificate is only valid from ${validFrom} to ${validTo}`
    : 'this certificate is not signed by its own key';
}

export interface NewFile {
  readonly path: string;
  readonly text: string;
  /** File mode, set when the file is created. */
  readonly mode: number;
  /** The flag to name in errors. */
  readonly flag: `--${string}`;
}

/** Writes all files or none, and never overwrites. The error is one line. Never throws. */
export function writeNewFiles(files: readonly NewFile[]): Result<void, string> {
  const written: string[] = [];
  for (const { path, text, mode, flag } of files) {
    try {
      const file = openSync(path, 'wx', mode);
      written.push(path);
      try {
        writeSync(file, text);
      } finally {
        closeSync(file);
      }
    } catch (error) {
      for (const other of written) rmSync(other, { force: true });
      const { code } = error as NodeJS.ErrnoException;
      const use = code === 'EEXIST' ? 'use it, or ' : '';
      return failure(`${resolve(path)}: ${causeOf(code)}: ${use}name another with ${flag}`);
    }
  }
  return success(undefined);
}

function causeOf(code: string | undefined): string {
  switch (code) {
    case 'EEXIST':
      return 'it already exists and is not overwritten';
    case 'ENOENT':
    case 'ENOTDIR':
      return 'there is no such folder';
    case 'EACCES':
    case 'EPERM':
    case 'EROFS':
      return 'permission denied';
    default:
      return `it cannot be written (${code})`;
  }
}
