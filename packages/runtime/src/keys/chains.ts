/** The chain that leads from a node's certificate to an authority that the node trusts. */
import { X509Certificate } from 'node:crypto';
import { attempt } from '@hearsay/common/result';
import { realTime } from '../system/real-time.js';
import { isValidAt } from './credentials.js';

export type Certificates = readonly [X509Certificate, ...X509Certificate[]];

/**
 * The certificate and its issuers, up to the first one that is among the authorities. Undefined if
 * there is no such chain. This checks signatures, but neither dates nor usages.
 */
export function chainOf(
  certificate: X509Certificate,
  intermediates: readonly X509Certificate[],
  authorities: readonly X509Certificate[],
): Certificates | undefined {
  // A file may hold both the old and the renewed certificate of an authority.
  const rank = (one: X509Certificate) => (isValidAt(one, realTime.wallMs()) ? expiryMsOf(one) : 0);
  const bestFirst = (all: readonly X509Certificate[]) => all.toSorted((a, b) => rank(b) - rank(a));
  const unused = new Set([...bestFirst(authorities), ...bestFirst(intermediates)]);
  const from = (subject: X509Certificate): Certificates | undefined => {
    for (const issuer of unused) {
      if (!hasIssued(issuer, subject)) continue;
      unused.delete(issuer);
      const rest = authorities.includes(issuer) ? [issuer] : from(issuer);
      if (rest !== undefined) return [subject, ...rest];
    }
    return undefined;
  };
  return from(certificate);
}

export function hasIssued(issuer: X509Certificate, subject: X509Certificate): boolean {
  const isNamed = subject.issuer === issuer.subject;
  return isNamed && attempt(() => subject.verify(issuer.publicKey)) === true;
}

export function isRoot({ issuer, subject }: X509Certificate): boolean {
  return issuer === subject;
}

export function expiryMsOf({ validTo }: X509Certificate): number {
  return Date.parse(validTo);
}

/** The subject in one line. It is empty if a certificate has only alternative names. */
export function nameOf({ subject = '' }: X509Certificate): string {
  return subject.replaceAll('\n', ', ');
}

/** OpenSSL's trust settings in DER: trusted for serverAuth and clientAuth. */
const trustedForTls = Buffer.from('3016301406082b0601050507030106082b06010505070302', 'hex');

/**
 * An authority as TLS must get it. OpenSSL ends a chain at an intermediate authority only if trust
 * settings follow its certificate. Node has an option for that, but its servers ignore it.
 */
export function asTrustAnchor(pem: string): string {
  const certificate = new X509Certificate(pem);
  // Bun cannot read the settings, but has the option.
  if (isRoot(certificate) || 'bun' in process.versions) return pem;
  const base64 = Buffer.concat([certificate.raw, trustedForTls]).toString('base64');
  const lines = base64.replace(/.{1,64}/g, '$&\n');
  return `-----BEGIN TRUSTED CERTIFICATE-----\n${lines}-----END TRUSTED CERTIFICATE-----\n`;
}
