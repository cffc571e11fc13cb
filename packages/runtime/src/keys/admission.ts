/**
 * Whom a node of a closed network admits. Each secret stands for a certificate authority whose key
 * is derived from it, so every node that has the secret can issue its own certificate. With `--ca`
 * the authorities and the certificate come from files. In both cases, TLS verification decides.
 */
import { createHmac, type KeyObject, type X509Certificate } from 'node:crypto';
import type { Result } from '@hearsay/common/result';
import { keyFromSecret } from '@hearsay/common/signatures';
import { realTime } from '../system/real-time.js';
import { issueCertificate } from './x509.js';

/** One way into a closed network: a secret, or all authorities of a `--ca` file. */
export interface Trust {
  /** Names it in a handshake. It is sent in the clear, and does not reveal the secret. */
  readonly label: string;
  /** The PEM certificates of the authorities. */
  readonly authorities: readonly string[];
  /** The key and the PEM certificates that the node with this key shows. */
  identityOf(privateKey: KeyObject): { readonly privateKey: KeyObject; readonly chain: string };
  /** Only with `--ca`: the node's certificate and its issuers, up to a trusted authority. */
  readonly ownChain?: readonly X509Certificate[];
  /** Gets the certificate of each node that this trust admits. */
  readonly onAdmitted?: (certificate: X509Certificate) => void;
}

export interface Admission {
  /** What the node trusts at its start. Never empty. */
  readonly trusts: readonly Trust[];
  /** Reports each change of the files, until the returned function is called. */
  readonly watch?: (onChange: (trusts: readonly Trust[], file: string) => void) => () => void;
}

/** Nodes of all versions must derive the same values, so the texts in here never change. */
export function trustOfSecret(secret: string): Trust {
  // This is HKDF (RFC 5869) for up to 32 bytes. Vitest would report Node's `hkdfSync` as a leak.
  const key = createHmac('sha256', 'hearsay').update(secret).digest();
  const derive = (purpose: string, bytes: number) =>
    createHmac('sha256', key).update(`${purpose}\x01`).digest().toString('hex', 0, bytes);
  const label = derive('label', 8);
  const authority = { name: label, privateKey: keyFromSecret(derive('authority', 32)) };
  return {
    label,
    authorities: [issueCertificate(authority, authority, { isAuthority: true }).toString()],
    identityOf: (privateKey) => {
      const chain = issueCertificate({ name: 'hearsay', privateKey }, authority).toString();
      return { privateKey, chain };
    },
  };
}

/** Polling also notices what file events miss: a swapped symbolic link, or a bind mount. */
const pollMs = 1_000;

type Reading = Result<readonly Trust[], string>;

export interface TrustFiles {
  /** The file that log records name. */
  readonly file: string;
  /** The contents of all files. It is cheap, and differs whenever `read` may differ. */
  readonly snapshot: () => string;
  readonly read: () => Reading | Promise<Reading>;
}

/** Files that are missing or invalid change nothing, and cause one warning. */
export function watchTrustFiles(
  { file, snapshot, read }: TrustFiles,
  warn: (line: string) => void,
): NonNullable<Admission['watch']> {
  let applied = snapshot();
  let previous = applied;
  return (onChange) => {
    let isWatching = true;
    const poll = async () => {
      const current = snapshot();
      // Files that are being written must first stay the same for one interval.
      const isSettled = current === previous;
      previous = current;
      if (!isSettled || current === applied) return;
      applied = current;
      const trusts = await read();
      if (!isWatching || applied !== current) return;
      if (trusts.ok) onChange(trusts.value, file);
      else warn(`${trusts.error}; until then, this node uses what it has read before`);
    };
    const timer = realTime.setInterval(() => void poll(), pollMs / 2).unref();
    return () => {
      isWatching = false;
      realTime.clearInterval(timer);
    };
  };
}
