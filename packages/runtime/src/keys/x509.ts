/**
 * Writes X.509 certificates (RFC 5280) for Ed25519 keys. Node can read and verify certificates, but
 * cannot write them. A node needs only one form, so this file fills in a fixed DER structure.
 */
import { createPublicKey, hash, type KeyObject, sign, X509Certificate } from 'node:crypto';

/** The subject or the issuer of a certificate. */
export interface NamedKey {
  readonly name: string;
  readonly privateKey: KeyObject;
}

interface Terms {
  /** Without it, the certificate is valid at any time, so a wrong clock does not matter. */
  readonly validity?: readonly [from: Date, to: Date] | undefined;
  /** Whether the subject may issue certificates. */
  readonly isAuthority?: boolean;
}

/** The first and the last time that a certificate can express. */
const always = [new Date('1950-01-01T00:00:00Z'), new Date('9999-12-31T23:59:59Z')] as const;

const tags = {
  integer: 0x02,
  bitString: 0x03,
  utf8String: 0x0c,
  utcTime: 0x17,
  generalizedTime: 0x18,
  sequence: 0x30,
  set: 0x31,
} as const;

const version3 = Buffer.from('a003020102', 'hex');
const ed25519 = Buffer.from('300506032b6570', 'hex');
const commonName = Buffer.from('0603550403', 'hex');
/** One critical extension: basicConstraints with CA:TRUE. */
const authorityExtensions = Buffer.from('a3133011300f0603551d130101ff040530030101ff', 'hex');

/** The same arguments always give the same certificate. */
export function issueCertificate(
  subject: NamedKey,
  issuer: NamedKey,
  { validity = always, isAuthority = false }: Terms = {},
): X509Certificate {
  const publicKey = createPublicKey(subject.privateKey).export({ type: 'spki', format: 'der' });
  // The leading 1 keeps the serial number positive.
  const serial = [Buffer.of(1), hash('sha256', publicKey, 'buffer').subarray(0, 15)];
  const signed = element(tags.sequence, [
    version3,
    element(tags.integer, serial),
    ed25519,
    nameOf(issuer),
    element(tags.sequence, validity.map(timeOf)),
    nameOf(subject),
    publicKey,
    ...(isAuthority ? [authorityExtensions] : []),
  ]);
  const signature = element(tags.bitString, [Buffer.of(0), sign(null, signed, issuer.privateKey)]);
  return new X509Certificate(element(tags.sequence, [signed, ed25519, signature]));
}

function nameOf({ name }: NamedKey): Buffer {
  const text = element(tags.utf8String, [Buffer.from(name)]);
  return element(tags.sequence, [element(tags.set, [element(tags.sequence, [commonName, text])])]);
}

/** Years before 2050 have two digits. */
function timeOf(date: Date): Buffer {
  const text = date.toISOString().replaceAll(/[-:T]|\.\d+/g, '');
  return date.getUTCFullYear() < 2050
    ? element(tags.utcTime, [Buffer.from(text.slice(2))])
    : element(tags.generalizedTime, [Buffer.from(text)]);
}

/** A tag, the length in its shortest form, and the content, which has less than 64 kB. */
function element(tag: number, parts: readonly Buffer[]): Buffer {
  const content = Buffer.concat(parts);
  const { length } = content;
  const longLength = length < 0x100 ? [0x81, length] : [0x82, length >> 8, length & 0xff];
  return Buffer.concat([Buffer.of(tag, ...(length < 0x80 ? [length] : longLength)), content]);
}
