/** What TLS gets of a node's key, its certificates and its authorities. */
import type { SecureContextOptions } from 'node:tls';
import type { Trust } from './admission.js';
import { asTrustAnchor } from './chains.js';

/** The list of authorities replaces those of the system, also if it is empty. */
export function contextOptions(
  { privateKey, chain }: ReturnType<Trust['identityOf']>,
  authorities: readonly string[],
): SecureContextOptions {
  const key = privateKey.export({ type: 'pkcs8', format: 'pem' });
  return {
    key,
    cert: chain,
    ca: authorities.map(asTrustAnchor),
    allowPartialTrustChain: true,
    minVersion: 'TLSv1.3',
  };
}
