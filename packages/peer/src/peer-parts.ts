/** The parts, settings and earlier state with which a peer starts. */
import type { Address } from '@hearsay/common/address';
import type { Limits } from '@hearsay/common/limits';
import type { PeerStore } from '@hearsay/common/node/peer-store';
import type { Runtime } from '@hearsay/common/node/runtime';
import type { Profile } from '@hearsay/common/protocol/agent-message';
import type { Random } from '@hearsay/common/random';
import type { readSigned, Signer } from '@hearsay/common/signatures';
import type { PeerSettings } from './context.js';
import type { DiscoveryFactory } from './discovery/discovery.js';
import type { FileSharingOptions } from './files/file-sharing.js';
import type { MessageFormat } from './gossip/message-format.js';
import type { MessageHashCache } from './gossip/seen-messages.js';
import type { NeighborSelector } from './neighbors/neighbor-selector.js';
import type { UdpGossipOptions } from './udp/udp-gossip.js';

/** `createPeer` makes these from plain options. */
export interface PeerParts {
  readonly runtime: Runtime;
  readonly random: Random;
  /** The address that other nodes use. */
  readonly self: Address;
  readonly limits: Limits;
  readonly settings: PeerSettings;
  readonly discovery: DiscoveryFactory;
  readonly neighborSelector: NeighborSelector;
  readonly messageFormat: MessageFormat;
  /** Signs messages, with TLS. */
  readonly signer?: Signer | undefined;
  /** Reads signed messages; a cache can replace it where many peers run in one process. */
  readonly readSigned?: typeof readSigned | undefined;
  /** What the peer says about itself on the member list. */
  readonly profile?: Profile | undefined;
  readonly peerStore?: PeerStore | undefined;
  readonly udpGossip?: UdpGossipOptions | undefined;
  readonly files?: FileSharingOptions | undefined;
  /** Whether the user does not see the log records. */
  readonly isQuiet?: boolean | undefined;
  readonly logFile?: string | undefined;
  /** Number of the last message before a restart. */
  readonly lastMessageNumber?: number | undefined;
  /** Shared by the peers of one process, if there are many. */
  readonly hashCache?: MessageHashCache | undefined;
}
