/**
 * Recognizes the files for keys and certificates that other tools write, and gives the command that
 * converts each to PEM, the only format that a node reads. No command changes the user's own file.
 */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { attempt } from '@hearsay/common/result';
import { decodeText } from '../files/text-encoding.js';
import { typedPath } from '../system/command-line.js';
import { keygenHint, signingRequestHint } from './new-key-hints.js';

interface KeyFile {
  readonly path: string;
  readonly bytes: Buffer;
}

interface Network {
  /** With `--ca`, keys other than Ed25519 keys are accepted too. */
  readonly hasAuthority: boolean;
}

/** These match the start of a file in hex: a sequence, and the version or the type of content. */
const pkcs12Pattern = /^30(..){1,5}02010330(..){1,5}06092a864886f70d0107/;
const pkcs7Pattern = /^30(..){1,5}06092a864886f70d010702/;
const patternBytes = 32;

/** Older tools encrypt PKCS#12 files with RC2, which OpenSSL 3 reads only with `-legacy`. */
const rc2ObjectId = Buffer.from('2a864886f70d010c0106', 'hex');

const openSshPattern = /-----BEGIN OPENSSH PRIVATE KEY-----([^-]*)/;
const encryptedPattern = /^-----BEGIN ENCRYPTED PRIVATE KEY|^Proc-Type: .*ENCRYPTED/m;

export const exchangedFilesText = 'this is a certificate, not a key: exchange --key and --cert';

/** What a file for `--key` is instead of a plain PEM key, and the remedy. Undefined if unknown. */
export function keyFormatProblem(file: KeyFile, network: Network): string | undefined {
  const { path, bytes } = file;
  const text = decodeText(bytes);
  const [, openSshKey] = openSshPattern.exec(text) ?? [];
  if (openSshKey !== undefined) return openSshProblem(path, openSshKey, network);
  if (encryptedPattern.test(text)) {
    const remedy = conversion(path, 'pkey', '--key', 'decrypted');
    return `this key has a password, which is not supported: ${remedy}`;
  }
  if (startsWith(bytes, pkcs12Pattern))
    return pkcs12Problem(file, '-nodes', '--key, without --cert');
  if (isDerCertificate(bytes)) return exchangedFilesText;
  if (!isDerKey(bytes)) return undefined;
  return `this key is in DER, not PEM: ${conversion(path, 'pkey -inform DER', '--key')}`;
}

/** The same for a file that should hold PEM certificates. */
export function certificateFormatProblem(file: KeyFile, flag: string): string | undefined {
  const { path, bytes } = file;
  // A node's own certificate does not belong among its authorities.
  if (startsWith(bytes, pkcs12Pattern))
    return pkcs12Problem(file, flag === '--ca' ? '-nokeys -cacerts' : '-nokeys', flag);
  const isDerPkcs7 = startsWith(bytes, pkcs7Pattern);
  if (isDerPkcs7 || decodeText(bytes).includes('-----BEGIN PKCS7-----')) {
    const command = `pkcs7 -print_certs -inform ${isDerPkcs7 ? 'DER' : 'PEM'}`;
    return `this is a PKCS#7 file: ${conversion(path, command, flag)}`;
  }
  if (!isDerCertificate(bytes)) return undefined;
  return `this certificate is in DER, not PEM: ${conversion(path, 'x509 -inform DER', flag)}`;
}

function pkcs12Problem({ path, bytes }: KeyFile, options: string, use: string): string {
  const legacy = bytes.includes(rc2ObjectId) ? ' -legacy' : '';
  return `this is a PKCS#12 file, not PEM: ${conversion(path, `pkcs12${legacy} ${options}`, use)}`;
}

/** Many versions of ssh-keygen leave an Ed25519 key in their own format, without an error. */
function openSshProblem(path: string, base64: string, network: Network): string {
  const problem = 'this is an OpenSSH key, which TLS cannot read';
  if (!network.hasAuthority) return `${problem}: ${keygenHint()}`;
  const isEd25519 = Buffer.from(base64, 'base64').includes('ssh-ed25519');
  if (isEd25519) return `${problem}: ${signingRequestHint}`;
  const copy = typedPath(`${path}.pem`);
  const command = `cp ${typedPath(path)} ${copy} && ssh-keygen -p -N "" -m PKCS8 -f ${copy}`;
  return `${problem}: convert it with \`${command}\`, and give ${copy} as --key`;
}

function conversion(path: string, subcommand: string, use: string, ending = 'pem'): string {
  const converted = typedPath(`${path}.${ending}`);
  const command = `openssl ${subcommand} -in ${typedPath(path)} -out ${converted}`;
  return `convert it with \`${command}\`, and give ${converted} as ${use}`;
}

function startsWith(bytes: Buffer, pattern: RegExp): boolean {
  return pattern.test(bytes.toString('hex', 0, patternBytes));
}

/** The constructor reads PEM too. */
function isDerCertificate(bytes: Buffer): boolean {
  return !bytes.includes('-----BEGIN ') && attempt(() => new X509Certificate(bytes)) !== undefined;
}

function isDerKey(key: Buffer): boolean {
  return (['pkcs8', 'pkcs1', 'sec1'] as const).some((type) => {
    try {
      createPrivateKey({ key, format: 'der', type });
      return true;
    } catch (error) {
      return (error as NodeJS.ErrnoException).code === 'ERR_MISSING_PASSPHRASE';
    }
  });
}
