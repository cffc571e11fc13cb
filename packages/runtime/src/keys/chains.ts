/** The chain that leads from a node's certificate to an authority that the node trusts. */
import type { X509Certificate } from 'node:crypto';
import { attempt } from '@hearsay/common/result';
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
  const rank = (one: X509Certificate) => (isValidAt(one, Date.now()) ? expiryMsOf(one) : 0);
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
