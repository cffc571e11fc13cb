/**
 * The identity of a node with encrypted connections: an Ed25519 key and a self-signed certificate.
 * There is no certificate authority; the node decides which keys it trusts.
 */

import { KeyObject, webcrypto, X509Certificate } from 'node:crypto';
import { type Fingerprint, fingerprintOf } from '@hearsay/common/fingerprint';
import { LIMITS } from '@hearsay/common/limits';
import type { HandshakeFailure } from '@hearsay/common/reasons';
import { attempt, failure, type Result, success } from '@hearsay/common/result';

export interface Credentials {
  readonly privateKey: KeyObject;
  readonly publicKey: KeyObject;
  /** PEM. */
  readonly certificate: string;
  readonly fingerprint: Fingerprint;
}

const dayMs = 86_400_000;

/** Longer than any network of this kind exists. */
export const certificateDays = 3_650;

/**
 * Creates a key and a certificate. It is valid from yesterday, since other clocks may be behind.
 */
export async function makeCredentials(days = certificateDays): Promise<Credentials> {
  // Loaded on demand, because it takes longer than the rest of the node's start.
  const { X509CertificateGenerator } = await import('./x509.js');
  const algorithm = { name: 'Ed25519' };
  const keys = (await webcrypto.subtle.generateKey(algorithm, true, [
    'sign',
    'verify',
  ])) as webcrypto.CryptoKeyPair;
  const nowMs = Date.now();
  const selfSigned = await X509CertificateGenerator.createSelfSigned({
    name: 'CN=hearsay',
    keys,
    signingAlgorithm: algorithm,
    notBefore: new Date(nowMs - dayMs),
    notAfter: new Date(nowMs + days * dayMs),
  });
  return credentialsOf(
    KeyObject.from(keys.privateKey),
    new X509Certificate(selfSigned.toString('pem')),
  );
}

/** Combines a key with its certificate. */
export function credentialsOf(privateKey: KeyObject, certificate: X509Certificate): Credentials {
  const { publicKey } = certificate;
  const fingerprint = fingerprintOf(publicKey.export({ type: 'spki', format: 'der' }));
  return { privateKey, publicKey, certificate: certificate.toString(), fingerprint };
}

export type CertificateProblem = Extract<HandshakeFailure, `${string}certificate${string}`>;

/**
 * Returns the key's fingerprint if the certificate is valid and signed by its own Ed25519 key.
 *
 * @param wallMs the current time; the other clock may differ by `LIMITS.clockSkewMs`.
 */
export function verifyCertificate(
  certificate: X509Certificate | undefined,
  wallMs: number,
): Result<Fingerprint, CertificateProblem> {
  if (certificate === undefined) return failure('no-certificate');
  // Reading an unsupported type of key throws.
  const key = attempt(() => certificate.publicKey);
  if (key?.asymmetricKeyType !== 'ed25519') return failure('certificate-unfit');
  if (!certificate.verify(key)) return failure('certificate-forged');
  const fromMs = Date.parse(certificate.validFrom) - LIMITS.clockSkewMs;
  const toMs = Date.parse(certificate.validTo) + LIMITS.clockSkewMs;
  // Also false for invalid dates (NaN).
  if (!(fromMs <= wallMs && wallMs <= toMs)) return failure('certificate-expired');
  return success(fingerprintOf(key.export({ type: 'spki', format: 'der' })));
}
