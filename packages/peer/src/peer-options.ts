/** What a peer is built from. Its clock, its sockets and its random numbers come from outside. */

import type { Address } from '@hearsay/common/address';
import type { Limits } from '@hearsay/common/limits';
import type { Contact } from '@hearsay/common/node/host-name';
import type { PeerStore } from '@hearsay/common/node/peer-store';
import type { Runtime } from '@hearsay/common/node/runtime';
import type { Random } from '@hearsay/common/random';
import type { readSigned, Signer } from '@hearsay/common/signatures';
import type { MessageHashCache } from './gossip/seen-messages.js';
import type { DiscoveryFactory } from './neighbors/discovery.js';
import type { PeerSettings } from './settings/options.js';
import type { VariantOptions } from './variants/variants.js';

export interface PeerOptions extends VariantOptions {
  readonly runtime: Runtime;
  readonly random: Random;
  /** The address that other nodes use. */
  readonly self: Address;
  /** May also hold limits of the peer, its variants and the service, which replace the defaults. */
  readonly limits?: Limits;
  /** The path that `/log` shows. */
  readonly logFile?: string | undefined;
  readonly settings?: Partial<PeerSettings>;
  /** Seeds to register with. Without seeds, peers are found through `neighbors` and `connect`. */
  readonly seeds?: readonly Contact[] | undefined;
  /** Replaces the discovery that follows from the other options. */
  readonly discovery?: DiscoveryFactory;
  readonly peerStore?: PeerStore | undefined;
  /** Only a peer with TLS signs its messages. */
  readonly signer?: Signer | undefined;
  /** Number of the last message before a restart. */
  readonly lastMessageNumber?: number | undefined;
  /** If one process has many peers, they can share their hashes and their checks of signatures. */
  readonly hashCache?: MessageHashCache | undefined;
  readonly readSigned?: typeof readSigned | undefined;
}
