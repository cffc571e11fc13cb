/**
 * What the neighbors need from a way of finding other peers. The assignment's way is
 * `SeedDiscovery`, and the folder `variants` has two ways without seeds.
 */
import type { NodeId } from '@hearsay/common/address';
import type { LivenessRequest } from '@hearsay/common/protocol/message';
import type { PeerContext } from '../context.js';
import type { ProtocolExtension } from './neighbor.js';

export interface Discovery {
  start(): void;
  /** The other peers that are known, oldest first. */
  readonly knownPeers: readonly NodeId[];
  knows(id: NodeId): boolean;
  /** A mesh counts its known peers that are no neighbors, without looking at all the others. */
  countMissing?(isNeighbor: (id: NodeId) => boolean): number;
  /** The neighbors that the user has named. */
  readonly fixedIds?: readonly NodeId[];
  /**
   * The other addresses that `--connect` and `--neighbors` stand for now. More may follow unless
   * the name server has answered for every name.
   */
  readonly contacts?: {
    readonly ids: readonly NodeId[];
    readonly isAnswered: boolean;
    readonly missingName: string | undefined;
  };
  /** All seeds that the peer may register with. */
  readonly seeds?: readonly NodeId[];
  /** The list of each seed, if the seeds decide by majority: then a single one is not trusted. */
  readonly listsToCompare?: readonly (readonly NodeId[])[];
  /** Whether a newer list can be requested. */
  readonly canRefresh: boolean;
  /** Whether the seeds read only lines without the Hearsay tag. Their peers then do so too. */
  readonly rejectsTag?: boolean;
  /** Whether the peer waits for its first lists. */
  readonly isJoining?: boolean;
  /** Whether the known peers are those that seeds have listed. */
  readonly usesSeeds?: boolean;
  readonly registeredSeeds: readonly NodeId[];
  /** The number of seeds with which the peer must register. */
  readonly needed?: number;
  /** Lines for `/seeds`. */
  describe(): string[];
  /** Asks the seeds for their lists, and calls back once they have answered or are overdue. */
  withNewLists?(callback: () => void): void;
  /** With too few neighbors, lists are requested more often. */
  setNeedsPeers?(needsPeers: boolean): void;
  /** Requests a new list soon. @param peerId a peer that connected but is not in any list yet. */
  refreshSoon(peerId?: NodeId): void;
  /** A liveness request has come over a new connection. @returns the registered seeds it names. */
  probedBy?(request: LivenessRequest): readonly NodeId[];
  reportDead?(deadPeer: NodeId): void;
  leave(): void;
  /** Called before the process ends. */
  stop?(): void;
  /** The process was paused, so answers may have been missed. */
  resetAfterPause?(): void;
  /** Given if neighbors tell each other about peers. */
  readonly extension?: ProtocolExtension;
  /** A peer that connected can be reached at its address. */
  addressVerified?(id: NodeId): void;
  /** A neighbor has said goodbye. */
  peerLeft?(id: NodeId): void;
  /** The member list names these peers as alive. */
  introduce?(ids: readonly NodeId[]): void;
  /** The peer moved to another address. */
  forgetAddress?(id: NodeId): void;
}

export type DiscoveryFactory = (context: PeerContext, events: DiscoveryEvents) => Discovery;

export interface DiscoveryEvents {
  /** The known peers have changed, or it is time to try failed candidates again. */
  knownPeersChanged(): void;
  neighborIds(): Iterable<NodeId>;
  /** Whether a member had this address, and no neighbor is there now. */
  mayBeStranger(id: NodeId): boolean;
  /** Checks whether a peer can be reached at its address. If so, `addressVerified` is called. */
  verifyAddress(id: NodeId): void;
  /** These peers became known when most seeds answered again: a partition may have hidden them. */
  foundAfterPartition(peers: readonly NodeId[]): void;
  /**
   * The process at this address has ended, and the address is no longer a known peer.
   * @param stayedMs how long the process was a neighbor.
   */
  ended(id: NodeId, stayedMs: number): void;
  /** These peers are neighbors of a neighbor, so they are alive. */
  namedByNeighbor(peers: readonly NodeId[]): void;
  /** A seed has said that the seeds decide by majority (A16). */
  majorityOffered(): void;
}

/** The addresses that at least two lists name. @param lists each without duplicates. */
export function confirmedIds(lists: readonly (readonly NodeId[])[]): Set<NodeId> {
  const seen = new Set<NodeId>();
  const confirmed = new Set<NodeId>();
  for (const id of lists.flat()) (seen.has(id) ? confirmed : seen).add(id);
  return confirmed;
}
