/**
 * Writes X.509 certificates (RFC 5280) for Ed25519 keys, which Node can only read and verify. The
 * build loads asn1js at its first use, so that nodes without TLS start faster. It stays at version
 * 3, because version 4 is only an ES module, which Jest cannot load without a configuration.
 */
import { createPublicKey, hash, type KeyObject, sign, X509Certificate } from 'node:crypto';
import * as asn1 from 'asn1js';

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

const objectIds = { ed25519: '1.3.101.112', commonName: '2.5.4.3', basicConstraints: '2.5.29.19' };

/** The same arguments always give the same certificate. */
export function issueCertificate(
  subject: NamedKey,
  issuer: NamedKey,
  { validity: [notBefore, notAfter] = always, isAuthority = false }: Terms = {},
): X509Certificate {
  const publicKey = createPublicKey(subject.privateKey).export({ type: 'spki', format: 'der' });
  // The leading 1 keeps the number positive.
  const serialNumber = Uint8Array.of(1, ...hash('sha256', publicKey, 'buffer').subarray(0, 15));
  const algorithm = sequence(objectId('ed25519'));
  const version3 = tagged(0, new asn1.Integer({ value: 2 }));
  const signedPart = sequence(
    version3,
    new asn1.Integer({ valueHex: serialNumber }),
    algorithm,
    nameOf(issuer),
    sequence(timeOf(notBefore), timeOf(notAfter)),
    nameOf(subject),
    asn1.fromBER(publicKey).result,
    ...(isAuthority ? [authorityExtensions()] : []),
  );
  const signature = sign(null, Buffer.from(signedPart.toBER()), issuer.privateKey);
  const certificate = sequence(signedPart, algorithm, new asn1.BitString({ valueHex: signature }));
  return new X509Certificate(Buffer.from(certificate.toBER()));
}

function nameOf({ name }: NamedKey): asn1.AsnType {
  const attribute = sequence(objectId('commonName'), new asn1.Utf8String({ value: name }));
  return sequence(new asn1.Set({ value: [attribute] }));
}

/** RFC 5280 demands whole seconds, and a year of two digits before 2050. */
function timeOf(date: Date): asn1.AsnType {
  const Time = date.getUTCFullYear() < 2050 ? asn1.UTCTime : asn1.GeneralizedTime;
  return new Time({ valueDate: new Date(date.getTime() - date.getUTCMilliseconds()) });
}

function authorityExtensions(): asn1.AsnType {
  const isCritical = new asn1.Boolean({ value: true });
  const mayIssue = new asn1.Boolean({ value: true });
  const constraints = new asn1.OctetString({ valueHex: sequence(mayIssue).toBER() });
  return tagged(3, sequence(sequence(objectId('basicConstraints'), isCritical, constraints)));
}

function sequence(...value: asn1.AsnType[]): asn1.AsnType {
  return new asn1.Sequence({ value });
}

function objectId(name: keyof typeof objectIds): asn1.AsnType {
  return new asn1.ObjectIdentifier({ value: objectIds[name] });
}

/** An optional field, which the RFC writes as `[tagNumber] EXPLICIT`. */
function tagged(tagNumber: number, field: asn1.AsnType): asn1.AsnType {
  return new asn1.Constructed({ idBlock: { tagClass: 3, tagNumber }, value: [field] });
}
