/**
 * The keys of a simulated cluster. They derive from the random seed and belong to places: a process
 * that starts again has the same key.
 */
import { createHash, createPrivateKey, type KeyObject } from 'node:crypto';
import { type Signer, signerOf } from '@hearsay/peer/gossip/signatures';

/** The PKCS #8 header before the 32 bytes of an Ed25519 key (RFC 8410, 7). */
const derHeader = Buffer.from('302e020100300506032b657004220420', 'hex');

/**
 * @param rng the random seed of the run.
 * @param name the name of the member, such as `peer 3`.
 */
export function deterministicKey(rng: number, name: string): KeyObject {
  const secret = createHash('sha256').update(`${rng} ${name}`).digest();
  const key = Buffer.concat([derHeader, secret]);
  return createPrivateKey({ key, format: 'der', type: 'pkcs8' });
}

export function deterministicSigner(rng: number, name: string): Signer {
  return signerOf(deterministicKey(rng, name));
}
