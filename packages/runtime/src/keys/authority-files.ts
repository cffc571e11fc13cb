/**
 * Reads `--ca` with `--key` and `--cert`. TLS decides whom a node admits. The checks in here only
 * tell the user at once why the other nodes would refuse this node's certificate.
 */
import type { KeyObject, X509Certificate } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import { attempt, failure, type Result, success } from '@hearsay/common/result';
import type { FileUse } from '../files/text-file.js';
import type { Trust } from './admission.js';
import { isValidAt } from './credentials.js';
import { describeValidity, readCertificates, readKeyPair } from './credentials-file.js';

export interface AuthorityFiles {
  readonly ca: string;
  readonly key: string;
  readonly cert: string;
}

interface Issued {
  readonly privateKey: KeyObject;
  readonly certificate: X509Certificate;
  readonly trust: Trust;
}

const createHint = 'get it from your certificate authority';
const authorityUse: FileUse = { flag: '--ca', content: 'certificates', createHint };

/** The extended key usages serverAuth and clientAuth. Every node both accepts and dials. */
const neededUsages = ['1.3.6.1.5.5.7.3.1', '1.3.6.1.5.5.7.3.2'];

/** The error is one line. Never throws. */
export function readAuthorityFiles(
  { ca, key, cert }: AuthorityFiles,
  warn: (line: string) => void = () => {},
): Result<Issued, string> {
  const authorities = readCertificates(ca, authorityUse);
  if (!authorities.ok) return authorities;
  const pair = readKeyPair(key, cert, { warn, createHint, isAnyType: true });
  if (!pair.ok) return pair;
  const { privateKey, certificates } = pair.value;
  const [certificate] = certificates;
  const refuse = (problem: string) => failure(`${cert}: ${problem}`);
  if (!leadsToRoot(certificate, certificates, authorities.value)) {
    const fix = 'put the root certificate there, and add intermediate certificates to this file';
    return refuse(`no root certificate in ${ca} has issued this certificate: ${fix}`);
  }
  if (!isValidAt(certificate, Date.now())) {
    return refuse(`${describeValidity(certificate)}: renew it, or correct the clock`);
  }
  if (neededUsages.some((usage) => certificate.keyUsage?.includes(usage) === false)) {
    return refuse('a node is both server and client: get one with serverAuth and clientAuth');
  }
  const chain = certificates.join('');
  const pem = privateKey.export({ type: 'pkcs8', format: 'pem' });
  if (attempt(() => createSecureContext({ key: pem, cert: chain, ca: [] })) === undefined) {
    return refuse('TLS refuses this certificate, probably for a weak key: get a new one');
  }
  const identityOf = () => ({ privateKey, chain });
  const trust = { label: 'ca', authorities: authorities.value.map(String), identityOf };
  return success({ privateKey, certificate, trust });
}

function leadsToRoot(
  certificate: X509Certificate,
  intermediates: readonly X509Certificate[],
  authorities: readonly X509Certificate[],
): boolean {
  const reached = new Set([certificate]);
  // The loop also visits the certificates that it adds.
  for (const subject of reached) {
    for (const issuer of [...authorities, ...intermediates]) {
      if (subject.issuer !== issuer.subject) continue;
      if (attempt(() => subject.verify(issuer.publicKey))) reached.add(issuer);
    }
  }
  return authorities.some((root) => reached.has(root) && root.issuer === root.subject);
}
