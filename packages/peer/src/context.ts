/** What the parts of a peer share. */

import { formatAddress, type NodeId } from '@hearsay/common/address';
import { BoundedMap } from '@hearsay/common/bounded-map';
import type { NodeContext } from '@hearsay/common/node/base-node';
import type { PeerStore } from '@hearsay/common/node/peer-store';
import { closedBy } from '@hearsay/common/options/node-options';
import type { PeerLimits } from './limits.js';
import type { PeerSettings } from './settings/options.js';
import { BanList } from './trust/ban-list.js';
import { KnownKeys, type KnownKeysOptions } from './trust/known-keys.js';

export interface PeerContext extends NodeContext<PeerLimits> {
  readonly settings: PeerSettings;
  readonly selfId: NodeId;
  readonly banList: BanList;
  readonly knownKeys: KnownKeys;
  /** Why the last attempt to connect to an address has failed. */
  readonly connectFailures: BoundedMap<NodeId, string>;
  /** The addresses that only lead to other peers. neighbors/ways.ts explains them. */
  readonly ways: BoundedMap<NodeId, Way>;
  /** Peers and messages known from earlier runs, if they are kept. */
  readonly peerStore: PeerStore | undefined;
}

interface Way {
  /** The peer that has answered there last. It may be this peer. */
  readonly peer: NodeId;
  readonly isEntrance: boolean;
  /** The answers in a row that have named no new peer. */
  readonly repeats: number;
}

type KeyOptions = Omit<KnownKeysOptions, 'log' | 'limits' | 'isClosed'>;

export function createContext(
  node: NodeContext<PeerLimits>,
  settings: PeerSettings,
  keys: KeyOptions,
): PeerContext {
  const { runtime, timers, connections, lookups, health, log, random, limits, self } = node;
  const isClosed = closedBy(settings) !== undefined;
  const knownKeys = new KnownKeys({ log, limits, isClosed, ...keys });
  const ways = new BoundedMap<NodeId, Way>(limits.peersPerListMax);
  connections.identityMismatch = ({ from, fingerprint }) =>
    ways.has(from) && knownKeys.isInUse(fingerprint)
      ? undefined
      : knownKeys.acceptDialed(from, fingerprint);
  if (settings.stretchesTimeouts) health.scoreIntervalMs = settings.livenessIntervalMs;
  // With a spread, V8 would give each peer's context a shape of its own. That slows down every
  // message in a process with many peers.
  return {
    runtime,
    timers,
    connections,
    lookups,
    health,
    log,
    random,
    limits,
    settings,
    self,
    selfId: formatAddress(self),
    banList: new BanList(runtime, limits),
    knownKeys,
    connectFailures: new BoundedMap(limits.peersPerListMax),
    ways,
    peerStore: keys.peerStore,
  };
}
