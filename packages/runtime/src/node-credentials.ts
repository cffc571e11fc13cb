/** Chooses the key and the certificate of a node from its options. Throws a {@link StartError}. */
import type { Credentials } from './keys/credentials.js';
import { readCredentials } from './keys/credentials-file.js';
import type { Machine } from './machine.js';
import { StartError, valueOrThrow } from './start-error.js';

interface CredentialFlags {
  readonly transport: string;
  readonly key: string | undefined;
  readonly cert: string | undefined;
}

/** Reads the key and certificate, or creates temporary ones. Undefined in plain text. */
export async function credentialsFor(
  { transport, key, cert }: CredentialFlags,
  machine: Machine,
): Promise<Credentials | undefined> {
  if (key === undefined && cert === undefined) {
    return transport === 'tls' ? machine.makeCredentials() : undefined;
  }
  const [given, other] = key === undefined ? ['--cert', '--key'] : ['--key', '--cert'];
  if (transport !== 'tls') {
    const line = `${given} needs --transport tls: add it, or leave ${given} out`;
    throw new StartError('INVALID_OPTION', line);
  }
  if (key === undefined || cert === undefined) {
    throw new StartError('INVALID_OPTION', `${given} needs ${other}: give both files, or neither`);
  }
  return valueOrThrow(readCredentials(key, cert, machine.warn), 'INVALID_FILE');
}
