/**
 * Decides which peers may become neighbors. Unlisted peers connected to this peer, and no seed
 * lists them: an attacker can create any number of them. So they get at most half of the places,
 * and lose them to listed peers and to those that this peer picks. A peer that was listed once
 * counts as listed from then on, because a restarted seed has a short list at first.
 */
import type { NodeId } from '@hearsay/common/address';
import type { ConnectRefusal } from '@hearsay/common/reasons';
import type { PeerContext } from '../context.js';
import type { Discovery } from './discovery.js';
import type { Neighbor } from './neighbor.js';

export class AdmissionPolicy {
  /** @param attempts pending connect requests of this peer. */
  constructor(
    private readonly context: PeerContext,
    private readonly discovery: Pick<Discovery, 'knownPeers' | 'knows' | 'canRefresh'>,
    private readonly neighbors: ReadonlyMap<NodeId, Neighbor>,
    private readonly attempts: ReadonlyMap<NodeId, unknown>,
  ) {}

  /** Called for new neighbors, and when the list of known peers changes. */
  updateListed(neighbor: Neighbor): void {
    if (!neighbor.isUnlisted) return;
    if (neighbor.isDialedByUs || this.discovery.knows(neighbor.id)) neighbor.isUnlisted = false;
  }

  /** Oldest first. */
  unlistedNeighbors(): Neighbor[] {
    return [...this.neighbors.values()].filter(({ isUnlisted }) => isUnlisted);
  }

  /** Attempts to restore a connection are not counted. */
  pendingCount(): number {
    return [...this.attempts.keys()].filter((id) => !this.neighbors.has(id)).length;
  }

  /** Places for neighbors that this peer picks, including pending ones. */
  ownCapacity(): number {
    return (
      this.context.settings.neighborsMax - this.neighbors.size + this.unlistedNeighbors().length
    );
  }

  /** Undefined if the request is accepted. */
  refusalReason(id: NodeId, kind: Neighbor['kind']): ConnectRefusal | undefined {
    const { selfId, settings } = this.context;
    if (id === selfId) return 'self';
    if (kind === 'classic' && settings.refusesClassic === true) return 'classic';
    const neighbor = this.neighbors.get(id);
    if (neighbor?.connection !== undefined) return 'duplicate';
    // Within an interval, a neighbor cannot be replaced by a peer of the other kind.
    if (neighbor !== undefined && neighbor.kind !== kind && neighbor.isAlive) return 'duplicate';
    // Both ends dialed: the connection of the smaller address stays.
    if (this.attempts.has(id) && selfId < id) return 'duplicate';
    return neighbor !== undefined || this.hasRoomFor(id) ? undefined : 'full';
  }

  private hasRoomFor(id: NodeId): boolean {
    // Places are reserved for pending attempts.
    const reserved = this.pendingCount() - (this.attempts.has(id) ? 1 : 0);
    if (this.discovery.knows(id)) return this.ownCapacity() - reserved > 0;
    const { neighborsMax } = this.context.settings;
    if (this.neighbors.size + reserved >= neighborsMax) return false;
    // Without a current list there are no unlisted peers.
    const canJudge = this.discovery.knownPeers.length > 0 && this.discovery.canRefresh;
    return !canJudge || this.unlistedNeighbors().length < Math.ceil(neighborsMax / 2);
  }
}
