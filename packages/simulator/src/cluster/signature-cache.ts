/**
 * Signatures that the peers of a cluster have checked. Each peer checks every message, which takes
 * about 100 µs; with this cache one check serves all peers.
 */

import { readSigned, type SignedText } from '@hearsay/common/signatures';
import { getOrCreate } from '@hearsay/peer/bounded-map';

export class SignatureCache {
  /** In the order of their first use. */
  private readonly texts = new Map<string, SignedText | undefined>();

  /** @param textsMax maximum number of cached texts. */
  constructor(private readonly textsMax: number) {}

  /** Works like {@link readSigned}. */
  read(whole: string): SignedText | undefined {
    return getOrCreate(this.texts, whole, this.textsMax, () => withCachedCheck(readSigned(whole)));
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
