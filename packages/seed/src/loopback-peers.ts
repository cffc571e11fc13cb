/** A seed names a peer on loopback only to seeds of its own machine, where the address means it. */

import { type Address, isLoopbackId, type NodeId, sharesLoopback } from '@hearsay/common/address';
import type { SeedAddress } from '@hearsay/common/node/seed-address';
import type { SeedSettings } from './settings.js';

interface OwnSeed {
  readonly self: Address;
  readonly settings: Pick<SeedSettings, 'host'>;
}

export function mayName({ self, settings }: OwnSeed, peer: NodeId, other: SeedAddress): boolean {
  return !isLoopbackId(peer) || sharesLoopback(self, other.address?.ip ?? '', settings.host);
}
