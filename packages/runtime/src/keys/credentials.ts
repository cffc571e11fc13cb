/**
 * The identity of a node with encrypted connections. In an open network, it is an Ed25519 key with
 * a self-signed certificate, and the node decides which keys it trusts.
 */

import { type KeyObject, randomBytes, type X509Certificate } from 'node:crypto';
import { type Fingerprint, fingerprintOf } from '@hearsay/common/fingerprint';
import { LIMITS } from '@hearsay/common/limits';
import type { HandshakeFailure } from '@hearsay/common/reasons';
import { attempt, failure, type Result, success } from '@hearsay/common/result';
import { keyFromSecret } from '@hearsay/common/signatures';
import { realTime } from '../system/real-time.js';
import type { Admission } from './admission.js';
import { issueCertificate } from './x509.js';

export interface Credentials {
  readonly privateKey: KeyObject;
  readonly publicKey: KeyObject;
  /** PEM. */
  readonly certificate: string;
  readonly fingerprint: Fingerprint;
  /** Signs messages in place of `privateKey`, if that is not an Ed25519 key. */
  readonly signingKey?: KeyObject;
  /** Only set in a closed network. */
  readonly admission?: Admission;
}

const dayMs = 86_400_000;

/** Longer than any network of this kind exists. */
export const certificateDays = 3_650;

export function newKey(): KeyObject {
  return keyFromSecret(randomBytes(32).toString('hex'));
}

/** Creates a key and its certificate. */
export async function makeCredentials(days?: number): Promise<Credentials> {
  return selfSigned(newKey(), days);
}

/**
 * @param days the certificate is then valid from yesterday, since other clocks may be behind.
 * Without them it is valid at any time.
 */
export function selfSigned(privateKey: KeyObject, days?: number): Credentials {
  const inDays = (count: number) => new Date(realTime.wallMs() + count * dayMs);
  const validity = days === undefined ? undefined : ([inDays(-1), inDays(days)] as const);
  const self = { name: 'hearsay', privateKey };
  return credentialsOf(privateKey, issueCertificate(self, self, { validity }));
}

/** Combines a key with its certificate. */
export function credentialsOf(privateKey: KeyObject, certificate: X509Certificate): Credentials {
  const { publicKey } = certificate;
  const fingerprint = fingerprintOfKey(publicKey);
  return { privateKey, publicKey, certificate: certificate.toString(), fingerprint };
}

/**
 * Returns the key's fingerprint if the certificate is valid and signed by its own Ed25519 key.
 *
 * @param wallMs the current time; the other clock may differ by `LIMITS.clockSkewMs`.
 */
export function verifyCertificate(
  certificate: X509Certificate | undefined,
  wallMs: number,
): Result<Fingerprint, HandshakeFailure> {
  if (certificate === undefined) return failure('no-certificate');
  // Reading an unsupported type of key throws.
  const key = attempt(() => certificate.publicKey);
  if (key?.asymmetricKeyType !== 'ed25519') return failure('certificate-unfit');
  if (!certificate.verify(key)) return failure('certificate-forged');
  if (isValidAt(certificate, wallMs)) return success(fingerprintOfKey(key));
  const isEarly = wallMs < Date.parse(certificate.validFrom);
  return failure(isEarly ? 'certificate-not-yet-valid' : 'certificate-expired');
}

/** Allows for `LIMITS.clockSkewMs`. False for invalid dates. */
export function isValidAt({ validFrom, validTo }: X509Certificate, wallMs: number): boolean {
  const fromMs = Date.parse(validFrom) - LIMITS.clockSkewMs;
  return fromMs <= wallMs && wallMs <= Date.parse(validTo) + LIMITS.clockSkewMs;
}

export function fingerprintOfKey(publicKey: KeyObject): Fingerprint {
  return fingerprintOf(publicKey.export({ type: 'spki', format: 'der' }));
}
