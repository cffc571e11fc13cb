/**
 * Chooses from a node's options its key, its certificate, and whom it admits. Throws a {@link
 * StartError}.
 */
import { statSync } from 'node:fs';
import { LIMITS } from '@hearsay/common/limits';
import { attempt, success } from '@hearsay/common/result';
import { readUpTo } from './files/text-file.js';
import { type Admission, watchTrustFiles } from './keys/admission.js';
import { type AuthorityFiles, readAuthorityFiles } from './keys/authority-files.js';
import { type Credentials, credentialsOf, selfSigned } from './keys/credentials.js';
import { isExposed, readCredentials, readKey } from './keys/credentials-file.js';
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
  flags: CredentialFlags,
  machine: Machine,
): Promise<Credentials | undefined> {
  refuseConflicts(flags);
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
    throw conflict(`${given} needs ${other}: give both files, or neither`);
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
  const read = () => {
    const renewed = readAuthorityFiles(files);
    return renewed.ok ? success([renewed.value.trust]) : renewed;
  };
  const watch = watchTrustFiles({ file: files.ca, snapshot, read }, machine.warn);
  const issued = valueOrThrow(readAuthorityFiles(files, machine.warn), 'INVALID_FILE');
  const { privateKey, certificate, trust } = issued;
  const canSign = privateKey.asymmetricKeyType === 'ed25519';
  return {
    ...credentialsOf(privateKey, certificate),
    ...(!canSign && { signingKey: (await machine.makeCredentials()).privateKey }),
    admission: { trusts: [trust], watch },
  };
}

/** Empty if the file cannot be read. Also empty for a pipe, which can be read only once. */
function contentOf(path: string): string {
  const read = () => (statSync(path).isFile() ? readUpTo(path, LIMITS.configBytesMax) : undefined);
  return attempt(read)?.toString('latin1') ?? '';
}
