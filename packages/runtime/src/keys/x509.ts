/**
 * Writes X.509 certificates (RFC 5280) for Ed25519 keys, which Node can only read and verify. The
 * bundles load this file at its first use, so that nodes without TLS start faster.
 */
import { createPublicKey, hash, type KeyObject, sign, X509Certificate } from 'node:crypto';
import { AsnConvert, OctetString } from '@peculiar/asn1-schema';
import * as x509 from '@peculiar/asn1-x509';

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

const ed25519 = new x509.AlgorithmIdentifier({ algorithm: '1.3.101.112' });
const commonName = '2.5.4.3';

const mayIssue = new x509.Extension({
  extnID: x509.id_ce_basicConstraints,
  critical: true,
  extnValue: new OctetString(AsnConvert.serialize(new x509.BasicConstraints({ cA: true }))),
});

/** The same arguments always give the same certificate. */
export function issueCertificate(
  subject: NamedKey,
  issuer: NamedKey,
  { validity: [notBefore, notAfter] = always, isAuthority = false }: Terms = {},
): X509Certificate {
  const publicKey = createPublicKey(subject.privateKey).export({ type: 'spki', format: 'der' });
  const tbsCertificate = new x509.TBSCertificate({
    version: x509.Version.v3,
    // The leading 1 keeps the number positive.
    serialNumber: Uint8Array.of(1, ...hash('sha256', publicKey, 'buffer').subarray(0, 15)).buffer,
    signature: ed25519,
    issuer: nameOf(issuer),
    validity: new x509.Validity({ notBefore, notAfter }),
    subject: nameOf(subject),
    subjectPublicKeyInfo: AsnConvert.parse(publicKey, x509.SubjectPublicKeyInfo),
    ...(isAuthority && { extensions: new x509.Extensions([mayIssue]) }),
  });
  const signature = sign(null, derOf(tbsCertificate), issuer.privateKey);
  const signatureValue = Uint8Array.from(signature).buffer;
  const signed = { tbsCertificate, signatureAlgorithm: ed25519, signatureValue };
  return new X509Certificate(derOf(new x509.Certificate(signed)));
}

function nameOf({ name }: NamedKey): x509.Name {
  const value = new x509.AttributeValue({ utf8String: name });
  const attribute = new x509.AttributeTypeAndValue({ type: commonName, value });
  return new x509.Name([new x509.RelativeDistinguishedName([attribute])]);
}

function derOf(structure: object): Buffer {
  return Buffer.from(AsnConvert.serialize(structure));
}
