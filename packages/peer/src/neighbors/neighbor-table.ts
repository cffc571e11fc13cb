/**
 * The table of a peer's neighbors, and of its connect requests that wait for an answer. It has
 * `neighborsMax` places. Only `Neighbors` changes the neighbors, and only `Dialer` the attempts.
 */
import type { NodeId } from '@hearsay/common/address';
import type { Fingerprint } from '@hearsay/common/fingerprint';
import type { PeerContext } from '../context.js';
import type { Attempt } from './connect-attempt.js';
import type { Neighbor } from './neighbor.js';

export class NeighborTable {
  protected readonly all = new Map<NodeId, Neighbor>();
  readonly attempts = new Map<NodeId, Attempt>();
  /** Whether this peer is leaving the network. */
  hasLeft = false;

  constructor(protected readonly context: PeerContext) {}

  get size(): number {
    return this.all.size;
  }

  /** Whether a connect request of this peer waits for its answer. */
  get isConnecting(): boolean {
    return this.attempts.size > 0;
  }

  /** Oldest first. */
  list(): IteratorObject<Neighbor> {
    return this.all.values();
  }

  ids(): Iterable<NodeId> {
    return this.all.keys();
  }

  has(id: NodeId): boolean {
    return this.all.has(id);
  }

  get(id: NodeId): Neighbor | undefined {
    return this.all.get(id);
  }

  /** Finds the connected neighbor that holds this key. */
  neighborWithKey(fingerprint: Fingerprint): NodeId | undefined {
    for (const neighbor of this.all.values()) {
      if (neighbor.fingerprint === fingerprint && neighbor.connection !== undefined)
        return neighbor.id;
    }
    return undefined;
  }

  isNeighborOrPending(id: NodeId): boolean {
    return this.all.has(id) || this.attempts.has(id);
  }

  /** The places for neighbors that this peer picks: free ones, and those of unlisted neighbors. */
  ownCapacity(): number {
    return this.context.settings.neighborsMax - this.size + this.unlistedNeighbors().length;
  }

  /** The places that are reserved for attempts. An attempt to reconnect needs none. */
  pendingCount(): number {
    return this.attempts
      .keys()
      .filter((id) => !this.all.has(id))
      .toArray().length;
  }

  unlistedNeighbors(): Neighbor[] {
    return this.all
      .values()
      .filter(({ isUnlisted }) => isUnlisted)
      .toArray();
  }
}
