/**
 * Reads `--ca` with `--key` and `--cert`. TLS decides whom a node admits. The checks in here only
 * tell the user at once why the other nodes would refuse this node's certificate.
 */
import type { KeyObject, X509Certificate } from 'node:crypto';
import { failure, type Result, success } from '@hearsay/common/result';
import type { FileUse } from '../files/text-file.js';
import { realTime } from '../system/real-time.js';
import type { Trust } from './admission.js';
import { type Certificates, chainOf, hasIssued, isRoot, nameOf } from './chains.js';
import { contextOptions } from './context-options.js';
import { isValidAt } from './credentials.js';
import { describeValidity, readCertificates, readKeyPair } from './credentials-file.js';
import { signingRequestHint } from './new-key-hints.js';
import { type TlsRefusal, tryHandshake } from './trial-handshake.js';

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

/** The error is one line. Never rejects. */
export async function readAuthorityFiles(
  { ca, key, cert }: AuthorityFiles,
  warn: (line: string) => void,
): Promise<Result<Issued, string>> {
  const authorities = readCertificates(ca, authorityUse);
  if (!authorities.ok) return authorities;
  const pair = readKeyPair(key, cert, { warn, createHint, isAnyType: true });
  if (!pair.ok) return pair;
  const { privateKey, certificates } = pair.value;
  const [certificate] = certificates;
  const refuse = (problem: string) => failure(`${cert}: ${problem}`);
  const ownChain = chainOf(certificate, certificates, authorities.value);
  if (ownChain === undefined) {
    return refuse(
      `no authority in ${ca} has issued this certificate: put the certificate of its issuer ` +
        `(${certificate.issuer?.replaceAll('\n', ', ')}) there, or add the missing ` +
        'intermediate certificates to this file',
    );
  }
  const problem = problemOf(ownChain);
  if (problem !== undefined) return refuse(problem);
  // Another node may trust only the root, and then needs the intermediates of both files.
  const intermediates = [...ownChain, ...certificates].filter((one) => !isRoot(one));
  const chain = [...new Set([certificate, ...intermediates].map(String))].join('');
  const trusted = authorities.value.map(String);
  const trial = await tryHandshake(contextOptions({ privateKey, chain }, trusted));
  if (!trial.ok) return failure(describeRefusal(trial.error, { ca, key, cert }, privateKey));
  const trust: Trust = {
    label: 'ca',
    authorities: trusted,
    identityOf: () => ({ privateKey, chain }),
    ownChain,
    onAdmitted: watchBranches(ca, authorities.value, certificate, warn),
  };
  return success({ privateKey, certificate, trust });
}

function describeRefusal(
  { of, reason }: TlsRefusal,
  files: AuthorityFiles,
  key: KeyObject,
): string {
  if (of === 'key')
    return `${files.key}: TLS 1.3 cannot use this key (${describeKey(key)}): ${signingRequestHint}`;
  const problem = `TLS refuses this certificate or its authority in ${files.ca} (${reason})`;
  return `${files.cert}: ${problem}: ask your certificate authority for one without this fault`;
}

function describeKey({ asymmetricKeyType, asymmetricKeyDetails = {} }: KeyObject): string {
  const { namedCurve, modulusLength } = asymmetricKeyDetails;
  const type = `key type ${asymmetricKeyType ?? 'unknown'}`;
  if (namedCurve !== undefined) return `${type}, curve ${namedCurve}`;
  return modulusLength === undefined ? type : `${type}, ${modulusLength} bits`;
}

function problemOf(chain: Certificates): string | undefined {
  for (const one of chain) {
    const name = one === chain[0] ? 'this certificate' : `its authority ${nameOf(one)}`;
    if (!isValidAt(one, realTime.wallMs()))
      return `${name} ${describeValidity(one)}: renew it, or correct the clock`;
    if (neededUsages.some((usage) => one.keyUsage?.includes(usage) === false)) {
      const fix = 'get one with serverAuth and clientAuth';
      return `${name} has the wrong key usage, since a node is both server and client: ${fix}`;
    }
    // Old root certificates have no extensions.
    if (one !== chain[0] && !one.ca && !isRoot(one))
      return `${name} may not issue certificates: get one from an authority with CA:TRUE`;
  }
  return undefined;
}

/**
 * An authority also admits the certificates of all authorities below it, which may belong to other
 * teams. This warns if the file seems to mean less, and when such a certificate is first admitted.
 */
function watchBranches(
  file: string,
  authorities: Certificates,
  own: X509Certificate,
  warn: (line: string) => void,
): NonNullable<Trust['onAdmitted']> {
  const fix = 'keep only the authorities that issue the certificates of this network in the file';
  for (const lower of authorities.filter((one) => !isRoot(one))) {
    const upper = authorities.find((one) => hasIssued(one, lower));
    if (upper === undefined) continue;
    const effect = `admits the nodes of every authority below it, not only of ${nameOf(lower)}`;
    warn(`${file}: ${nameOf(upper)} ${effect}: ${fix}`);
  }
  const expected = new Set([own.issuer, ...authorities.map(({ subject }) => subject)]);
  return ({ issuer }) => {
    if (expected.has(issuer)) return;
    const other = `another intermediate authority (${issuer.replaceAll('\n', ', ')})`;
    warn(`${file} has admitted a node of ${other}: if that node is a stranger, ${fix}`);
  };
}
