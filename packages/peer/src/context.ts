/** What the parts of a peer share. */
import type { NodeId } from '@hearsay/common/address';
import type { NodeContext } from '@hearsay/common/node/base-node';
import type { PeerStore } from '@hearsay/common/node/peer-store';
import type { PeerSettings } from './settings/options.js';
import type { BanList } from './trust/ban-list.js';
import type { KnownKeys } from './trust/known-keys.js';

export interface PeerContext extends NodeContext {
  readonly settings: PeerSettings;
  readonly selfId: NodeId;
  readonly banList: BanList;
  readonly knownKeys: KnownKeys;
  /** Peers and messages known from earlier runs, if they are kept. */
  readonly peerStore: PeerStore | undefined;
}
