/**
 * Reads and writes key and certificate files. An error is one line that tells the user what to do.
 */

import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import { accessSync, closeSync, constants, openSync, statSync, writeSync } from 'node:fs';
import { resolve } from 'node:path';
import { attempt, failure, type Result, success } from '@hearsay/common/result';
import { errorCodeOf } from '../files/system-error.js';
import { decodeText } from '../files/text-encoding.js';
import { type FileUse, readBytes } from '../files/text-file.js';
import { removePath } from '../system/files.js';
import { realTime } from '../system/real-time.js';
import { system } from '../system/system.js';
import type { Certificates } from './chains.js';
import { type Credentials, credentialsOf, verifyCertificate } from './credentials.js';
import { certificateFormatProblem, exchangedFilesText, keyFormatProblem } from './key-formats.js';
import { keygenHint } from './new-key-hints.js';

interface KeyRules {
  /** Receives a line if other users can read the key but it is still accepted. */
  readonly warn: (line: string) => void;
  readonly createHint?: string;
  /** How to keep a key that is not an Ed25519 key. */
  readonly otherTypeHint?: string;
  /** Whether other keys than Ed25519 keys are accepted. */
  readonly isAnyType?: boolean;
}

/** Reads a key and its self-signed certificate. The error is one line. Never throws. */
export function readCredentials(
  keyFile: string,
  certificateFile: string,
  warn: KeyRules['warn'] = () => {},
): Result<Credentials, string> {
  const otherTypeHint =
    'or, to keep an RSA or P-256 pair, add --ca FILE with the certificate of its authority, or ' +
    'with the self-signed certificates of all nodes';
  const pair = readKeyPair(keyFile, certificateFile, { warn, otherTypeHint });
  if (!pair.ok) return pair;
  const [certificate] = pair.value.certificates;
  const identity = verifyCertificate(certificate, realTime.wallMs());
  if (identity.ok) return success(credentialsOf(pair.value.privateKey, certificate));
  const problem =
    identity.error === 'certificate-forged'
      ? 'is not signed by its own key: add --ca FILE with the certificate of its authority, or'
      : `${describeValidity(certificate)}:`;
  return failure(`${certificateFile}: this certificate ${problem} ${keygenHint()}`);
}

/** The two files may be the same. The key's own certificate is the first of the result. */
export function readKeyPair(
  keyFile: string,
  certificateFile: string,
  rules: KeyRules,
): Result<{ privateKey: KeyObject; certificates: Certificates }, string> {
  const { createHint = keygenHint() } = rules;
  const key = readKey(keyFile, rules);
  if (!key.ok) return key;
  const use: FileUse = { flag: '--cert', content: 'certificate', createHint };
  const certificates = readCertificates(certificateFile, use);
  if (!certificates.ok) return certificates;
  const own = certificates.value.find((one) => one.checkPrivateKey(key.value));
  if (own !== undefined) {
    const others = certificates.value.filter((one) => one !== own);
    return success({ privateKey: key.value, certificates: [own, ...others] });
  }
  return failure(
    `${certificateFile}: this certificate does not match the key in ${keyFile}: ${createHint}`,
  );
}

export function readKey(keyFile: string, rules: KeyRules): Result<KeyObject, string> {
  const { warn, createHint = keygenHint(), otherTypeHint, isAnyType = false } = rules;
  const bytes = readBytes(keyFile, { flag: '--key', content: 'private key', createHint });
  if (!bytes.ok) return bytes;
  const refuse = (problem: string) => failure(`${keyFile}: ${problem}`);
  const text = decodeText(bytes.value);
  const [pem = ''] = pemBlocks(text, 'PRIVATE KEY');
  if (pem === '' && pemBlocks(text, 'CERTIFICATE').length > 0) return refuse(exchangedFilesText);
  const worldReadable = isWorldReadable(keyFile);
  if (!worldReadable.ok) return worldReadable;
  if (worldReadable.value) {
    warn(`${keyFile}: all users of this machine or container can read this private key`);
  }
  const key = attempt(() => createPrivateKey(pem));
  if (key === undefined) {
    const problem = keyFormatProblem(
      { path: keyFile, bytes: bytes.value },
      { hasAuthority: isAnyType },
    );
    return refuse(problem ?? `this is not a PEM private key: ${createHint}`);
  }
  if (isAnyType || key.asymmetricKeyType === 'ed25519') return success(key);
  const remedy = otherTypeHint === undefined ? createHint : `${createHint}; ${otherTypeHint}`;
  return refuse(`this is not an Ed25519 key (but ${key.asymmetricKeyType}): ${remedy}`);
}

export function readCertificates(path: string, use: FileUse): Result<Certificates, string> {
  const bytes = readBytes(path, use);
  if (!bytes.ok) return bytes;
  const blocks = pemBlocks(decodeText(bytes.value), 'CERTIFICATE');
  const [first, ...others] = attempt(() => blocks.map((one) => new X509Certificate(one))) ?? [];
  if (first !== undefined) return success([first, ...others]);
  const problem = certificateFormatProblem({ path, bytes: bytes.value }, use.flag);
  return failure(`${path}: ${problem ?? `this is not a PEM certificate: ${use.createHint}`}`);
}

/** The blocks of one kind, without the text that tools write between them. */
export function pemBlocks(text: string, kind: 'CERTIFICATE' | 'PRIVATE KEY'): string[] {
  const blocks = text.split(/(?=-----BEGIN )/);
  return blocks
    .filter((block) => new RegExp(`^-----BEGIN [A-Z\\d ]*${kind}-----`).test(block))
    .map((block) => block.replace(/(-----END [A-Z\d ]+-----).*/s, '$1\n'));
}

export function describeValidity({ validFrom, validTo }: X509Certificate): string {
  return `is only valid from ${validFrom} to ${validTo}`;
}

/** Whether all users can read a file, although this user could prevent that. */
export function isExposed(path: string): boolean {
  const { mode = 0, uid } = attempt(() => statSync(path)) ?? {};
  return (mode & 0o004) !== 0 && uid === process.getuid?.() && !isOnReadOnlyMount(path);
}

function isOnReadOnlyMount(path: string): boolean {
  return errorCodeOf(() => accessSync(path, constants.W_OK)) === 'EROFS';
}

/**
 * Whether all users can read a key, or an error if the file is unsafe. As with ssh and PostgreSQL,
 * a file owned by this user must be private. Another owner's file, such as a container secret, must
 * only be protected from changes. Windows has no such modes.
 */
function isWorldReadable(path: string): Result<boolean, string> {
  // A file that is being renewed may be gone again.
  const { mode = 0, uid } = attempt(() => statSync(path)) ?? {};
  if (!system.hasFileModes || (mode & 0o077) === 0) return success(false);
  const isOwn = uid === process.getuid?.();
  if ((isOwn || (mode & 0o022) !== 0) && !isOnReadOnlyMount(path)) {
    const fix = isOwn ? `chmod 600 ${path}` : `copy it with install -m 600 ${path} my.key`;
    return failure(`${path}: other users may read or change this private key: ${fix}`);
  }
  return success((mode & 0o004) !== 0);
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
      for (const other of written) removePath(other);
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
