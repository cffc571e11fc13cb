/**
 * Chooses from a node's options its key, its certificate, and whom it admits. Throws a {@link
 * StartError}.
 */
import { statSync } from 'node:fs';
import { LIMITS } from '@hearsay/common/limits';
import { attempt, success } from '@hearsay/common/result';
import { decodeText } from './files/text-encoding.js';
import { readUpTo } from './files/text-file.js';
import { type Admission, watchTrustFiles } from './keys/admission.js';
import { type AuthorityFiles, readAuthorityFiles } from './keys/authority-files.js';
import { type Credentials, credentialsOf, selfSigned } from './keys/credentials.js';
import { isExposed, pemBlocks, readCredentials, readKey } from './keys/credentials-file.js';
import { keyFormatProblem } from './keys/key-formats.js';
import { readSecretFile, trustsOfSecrets } from './keys/secret-file.js';
import type { Machine } from './machine.js';
import { StartError, valueOrThrow } from './start-error.js';

interface CredentialFlags {
  readonly transport: string;
  readonly key: string | undefined;
  readonly cert: string | undefined;
  readonly secret?: string | undefined;
  readonly secretFile?: string | undefined;
  readonly ca?: string | undefined;
}

const secretSource = 'HEARSAY_SECRET (or the option secret)';

/** Reads the key and certificate, or creates temporary ones. Undefined in plain text. */
export async function credentialsFor(
  given: CredentialFlags,
  machine: Machine,
): Promise<Credentials | undefined> {
  const flags = { ...given, cert: given.cert ?? ifCombined(given.key) };
  refuseConflicts(flags);
  refuseUnsafeDeno(flags);
  const { transport, key, cert, ca } = flags;
  const admission = admissionBySecret(flags, machine);
  if (admission !== undefined) {
    // The node issues its own certificates, so it does not read `--cert`.
    const stored = key && valueOrThrow(readKey(key, { warn: machine.warn }), 'INVALID_FILE');
    return { ...(stored ? selfSigned(stored) : await machine.makeCredentials()), admission };
  }
  if (key === undefined || cert === undefined) {
    return transport === 'tls' ? machine.makeCredentials() : undefined;
  }
  if (ca !== undefined) return issuedCredentials({ ca, key, cert }, machine);
  return valueOrThrow(readCredentials(key, cert, machine.warn), 'INVALID_FILE');
}

/** The path, if its file holds both a key and a certificate. */
function ifCombined(path: string | undefined): string | undefined {
  const text = path === undefined ? '' : contentOf(path);
  const kinds = ['PRIVATE KEY', 'CERTIFICATE'] as const;
  return kinds.every((kind) => pemBlocks(text, kind).length > 0) ? path : undefined;
}

function refuseConflicts({ transport, key, cert, secret, secretFile, ca }: CredentialFlags): void {
  const conflict = (line: string) => new StartError('INVALID_OPTION', line);
  const sources = Object.entries({
    [secretSource]: secret,
    '--secret-file': secretFile,
    '--ca': ca,
  });
  const [source, second] = sources.flatMap(([name, value]) => (value === undefined ? [] : name));
  if (second !== undefined) {
    throw conflict(`${source} and ${second} both say whom to admit: give only one of them`);
  }
  if (key === undefined && cert === undefined) {
    if (ca === undefined) return;
    throw conflict('--ca needs --key and --cert: give a certificate that the authority has issued');
  }
  const [given, other] = key === undefined ? ['--cert', '--key'] : ['--key', '--cert'];
  if (transport !== 'tls' && source === undefined) {
    throw conflict(`${given} needs --transport tls: add it, or leave ${given} out`);
  }
  const hasSecret = (secret ?? secretFile) !== undefined;
  if (key === undefined || (cert === undefined && !hasSecret)) {
    if (key !== undefined) refuseOtherFormat(key, ca);
    const fix = ifCombined(cert) ? `give ${cert} as --key` : 'give both files, or neither';
    throw conflict(`${given} needs ${other}: ${fix}`);
  }
}

/** A PKCS#12 file holds its certificate, and an OpenSSH key has none, so `--cert` is no remedy. */
function refuseOtherFormat(path: string, ca: string | undefined): void {
  const problem = keyFormatProblem(
    { path, bytes: bytesOf(path) },
    { hasAuthority: ca !== undefined },
  );
  if (problem !== undefined) throw new StartError('INVALID_FILE', `${path}: ${problem}`);
}

/** Deno admits a forged certificate of X.509 version 1, and does not ask for its key. */
function refuseUnsafeDeno({ transport, ca, secret, secretFile }: CredentialFlags): void {
  const { deno } = process.versions;
  if (deno === undefined) return;
  if (ca !== undefined) {
    const problem = '--ca is not safe in Deno, which does not verify every certificate';
    throw new StartError('INVALID_OPTION', `${problem}: use a secret, or Node`);
  }
  const usesTls = transport === 'tls' || (secret ?? secretFile) !== undefined;
  if (usesTls && /^(1|2\.[0-7])\./.test(deno)) {
    const problem = `TLS and secrets are not supported in Deno ${deno}`;
    throw new StartError('INVALID_OPTION', `${problem}: use Deno 2.8 or later, or Node`);
  }
}

function admissionBySecret(
  { secret, secretFile: file }: CredentialFlags,
  { warn }: Machine,
): Admission | undefined {
  if (secret !== undefined) {
    return { trusts: valueOrThrow(trustsOfSecrets(secret, secretSource), 'INVALID_OPTION') };
  }
  if (file === undefined) return undefined;
  const read = () => readSecretFile(file);
  const watch = watchTrustFiles({ file, snapshot: () => contentOf(file), read }, warn);
  const trusts = valueOrThrow(read(), 'INVALID_FILE');
  if (isExposed(file)) warn(`${file}: all users of this machine can read it: chmod 600 ${file}`);
  return { trusts, watch };
}

async function issuedCredentials(files: AuthorityFiles, machine: Machine): Promise<Credentials> {
  const snapshot = () => Object.values(files).map(contentOf).join('\0');
  // A renewal or a handshake would repeat the warnings about the files.
  const warned = new Set<string>();
  const warnOnce = (line: string) => {
    if (!warned.has(line)) machine.warn(line);
    warned.add(line);
  };
  const read = async () => {
    const renewed = await readAuthorityFiles(files, warnOnce);
    return renewed.ok ? success([renewed.value.trust]) : renewed;
  };
  const watch = watchTrustFiles({ file: files.ca, snapshot, read }, machine.warn);
  const issued = valueOrThrow(await readAuthorityFiles(files, warnOnce), 'INVALID_FILE');
  const { privateKey, certificate, trust } = issued;
  const canSign = privateKey.asymmetricKeyType === 'ed25519';
  return {
    ...credentialsOf(privateKey, certificate),
    ...(!canSign && { signingKey: (await machine.makeCredentials()).privateKey }),
    admission: { trusts: [trust], watch },
  };
}

function contentOf(path: string): string {
  return decodeText(bytesOf(path));
}

/** Empty if the file cannot be read. Also empty for a pipe, which can be read only once. */
function bytesOf(path: string): Buffer {
  const read = () => (statSync(path).isFile() ? readUpTo(path, LIMITS.configBytesMax) : undefined);
  return attempt(read) ?? Buffer.alloc(0);
}
