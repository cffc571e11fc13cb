/**
 * Merges separate parts of a ranked network whose peers have enough neighbors, and therefore look
 * for no others. For each name, a peer connects once to the address that follows its own, or to the
 * next one if that fails. These connections form a ring through all parts, and each peer replaces
 * only one of its connections for it.
 */
import type { NodeId } from '@hearsay/common/address';
import type { PeerContext } from '../../context.js';
import type { DiscoveryEvents } from '../../neighbors/discovery.js';

export class IslandBridges {
  /** `joined`: the peer at the address is in the same part of the network. */
  private readonly states = new Map<NodeId, 'tried' | 'joined'>();
  private clearedAtMs: number;

  constructor(
    private readonly context: PeerContext,
    private readonly events: DiscoveryEvents,
  ) {
    this.clearedAtMs = context.runtime.monotonicMs();
  }

  markJoined(id: NodeId): void {
    this.states.set(id, 'joined');
  }

  /** @param idsByName the addresses of each name. */
  build(idsByName: readonly (readonly NodeId[])[]): void {
    const { runtime, limits, selfId } = this.context;
    const neighbors = new Set(this.events.neighborIds());
    if (neighbors.size === 0) return;
    // Lost neighbors are retried only for this long, so a longer partition needs new bridges.
    if (runtime.monotonicMs() > this.clearedAtMs + limits.lostNeighborMs) {
      this.clearedAtMs = runtime.monotonicMs();
      this.states.clear();
    }
    for (const ids of idsByName) {
      for (const id of ids) if (neighbors.has(id)) this.markJoined(id);
      const sorted = ids.toSorted();
      const ring = [...sorted.filter((id) => id > selfId), ...sorted.filter((id) => id < selfId)];
      const next = ring.find((id) => this.states.get(id) !== 'tried');
      if (next === undefined || this.states.has(next)) continue;
      this.states.set(next, 'tried');
      this.events.foundAfterPartition([next]);
    }
  }

  forget(id: NodeId): void {
    this.states.delete(id);
  }
}
