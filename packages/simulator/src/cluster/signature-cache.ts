/**
 * Signatures that the peers of a cluster have checked. Each peer checks every message, which takes
 * about 100 µs; with this cache one check serves all peers.
 */

import { BoundedMap } from '@hearsay/common/bounded-map';
import { readSigned, type SignedText } from '@hearsay/common/signatures';

export class SignatureCache {
  /** In the order of their first use. */
  private readonly texts: BoundedMap<string, SignedText | undefined>;

  /** @param textsMax maximum number of cached texts. */
  constructor(textsMax: number) {
    this.texts = new BoundedMap(textsMax);
  }

  /** Works like {@link readSigned}. */
  read(whole: string): SignedText | undefined {
    return this.texts.getOrCreate(whole, () => withCachedCheck(readSigned(whole)));
  }
}

function withCachedCheck(signed: SignedText | undefined): SignedText | undefined {
  if (signed === undefined) return undefined;
  let isGenuine: boolean | undefined;
  return {
    ...signed,
    isGenuine: () => {
      isGenuine ??= signed.isGenuine();
      return isGenuine;
    },
  };
}
