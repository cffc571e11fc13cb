/**
 * The keys of a simulated cluster. They derive from the random seed and belong to places: a process
 * that starts again has the same key, even without `keepsState`. With a new key the other nodes
 * would rightly refuse it forever. Encryption itself is not simulated.
 */
import type { KeyObject } from 'node:crypto';
import { keyFromSecret, type Signer, signerOf } from '@hearsay/common/signatures';

/**
 * @param rng the random seed of the run.
 * @param name the name of the member, such as `peer 3`.
 */
export function deterministicKey(rng: number, name: string): KeyObject {
  return keyFromSecret(`${rng} ${name}`);
}

export function deterministicSigner(rng: number, name: string): Signer {
  return signerOf(deterministicKey(rng, name));
}
