/**
 * Valid and invalid certificates. The library that makes them stays at version 2, because version 3
 * needs asn1js 4 beside it. src/keys/x509.ts says why Hearsay cannot use that.
 */
import 'reflect-metadata';
import { createPrivateKey, KeyObject, webcrypto } from 'node:crypto';
import {
  BasicConstraintsExtension,
  ExtendedKeyUsageExtension,
  X509CertificateGenerator,
} from '@peculiar/x509';

/** PEM, as `node:tls` expects. */
export interface TestCertificate {
  readonly key: string;
  readonly cert: string;
}

const dayMs = 86_400_000;

const algorithms = {
  Ed25519: { name: 'Ed25519' },
  RSA: {
    name: 'RSASSA-PKCS1-v1_5',
    hash: 'SHA-256',
    modulusLength: 2_048,
    publicExponent: Uint8Array.of(1, 0, 1),
  },
  EC: { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' },
} as const;

/**
 * Self-signed.
 * @param days the first and last day of its validity, relative to now.
 */
export async function createTestCertificate(
  kind: keyof typeof algorithms,
  days: readonly [number, number] = [-1, 1],
): Promise<TestCertificate> {
  const algorithm = algorithms[kind];
  const keys = (await webcrypto.subtle.generateKey(algorithm, true, [
    'sign',
    'verify',
  ])) as webcrypto.CryptoKeyPair;
  const [notBefore, notAfter] = days.map((day) => new Date(Date.now() + day * dayMs));
  const certificate = await X509CertificateGenerator.createSelfSigned({
    name: 'CN=test',
    keys,
    signingAlgorithm: algorithm,
    ...(notBefore && notAfter ? { notBefore, notAfter } : {}),
  });
  return { key: toPem(KeyObject.from(keys.privateKey)), cert: certificate.toString('pem') };
}

export interface IssuedCertificate extends TestCertificate {
  readonly name: string;
  readonly keys: webcrypto.CryptoKeyPair;
  readonly kind: keyof typeof algorithms;
}

interface Terms {
  readonly isAuthority?: boolean;
  readonly days?: readonly [number, number];
  readonly usages?: readonly string[];
  /** For a renewal that keeps the key. */
  readonly keys?: webcrypto.CryptoKeyPair;
}

/** As a user's own authority issues it. Without an issuer, it is a root certificate. */
export async function createIssued(
  kind: keyof typeof algorithms,
  name: string,
  issuer: IssuedCertificate | undefined,
  { isAuthority = false, days: [first, last] = [-1, 1], usages, keys }: Terms = {},
): Promise<IssuedCertificate> {
  const generated =
    keys ?? (await webcrypto.subtle.generateKey(algorithms[kind], true, ['sign', 'verify']));
  const subject = { name, kind, keys: generated as webcrypto.CryptoKeyPair };
  const signer = issuer ?? subject;
  const certificate = await X509CertificateGenerator.create({
    subject: `CN=${name}`,
    issuer: `CN=${signer.name}`,
    publicKey: subject.keys.publicKey,
    signingKey: signer.keys.privateKey,
    signingAlgorithm: algorithms[signer.kind],
    notBefore: new Date(Date.now() + first * dayMs),
    notAfter: new Date(Date.now() + last * dayMs),
    extensions: [
      new BasicConstraintsExtension(isAuthority),
      ...(usages ? [new ExtendedKeyUsageExtension([...usages])] : []),
    ],
  });
  const key = toPem(KeyObject.from(subject.keys.privateKey));
  return { ...subject, key, cert: certificate.toString('pem') };
}

/** Valid except for one bit of its signature. */
export async function createForgedCertificate(): Promise<TestCertificate> {
  const { key, cert } = await createTestCertificate('Ed25519');
  const der = Buffer.from(cert.replaceAll(/-----.*-----|\s/g, ''), 'base64');
  der.writeUInt8((der.at(-1) as number) ^ 1, der.length - 1);
  const lines = der.toString('base64').replaceAll(/.{64}/g, '$&\n');
  return { key, cert: `-----BEGIN CERTIFICATE-----\n${lines}\n-----END CERTIFICATE-----\n` };
}

/**
 * Another node's certificate without its key. OpenSSL refuses a certificate that does not match the
 * private key, but for elliptic curves it trusts the public key in the key file.
 */
export async function createStolenCertificate(): Promise<TestCertificate> {
  const [victim, thief] = [await createTestCertificate('EC'), await createTestCertificate('EC')];
  const [theirs, own] = [victim, thief].map(({ key }) =>
    createPrivateKey(key).export({ type: 'sec1', format: 'der' }),
  ) as [Buffer, Buffer];
  // The public key is the end of this format.
  const publicBytes = 65;
  const key = Buffer.concat([own.subarray(0, -publicBytes), theirs.subarray(-publicBytes)]);
  const claimed = createPrivateKey({ key, type: 'sec1', format: 'der' });
  return { key: toPem(claimed), cert: victim.cert };
}

function toPem(key: KeyObject): string {
  return key.export({ type: 'pkcs8', format: 'pem' }) as string;
}
