/**
 * Counts the connections that a peer has to open. A new peer picks `neighborsMin` neighbors. A lost
 * neighbor is replaced by the end that dialed it, or by an end that has too few left. If both ends
 * replaced it, the number of connections would grow with every death. In a full mesh, a peer needs
 * a connection to every known peer.
 */
import type { NodeId } from '@hearsay/common/address';
import type { PeerContext } from '../context.js';
import type { Discovery } from './discovery.js';
import type { Neighbor } from './neighbor.js';
import type { NeighborTable } from './neighbor-table.js';

export class DialQuota {
  /** The connections that this peer picks when it joins, and one for each that it has lost. */
  private owed = 0;
  private hasPicked = false;

  constructor(
    private readonly context: PeerContext,
    private readonly discovery: Discovery,
    private readonly table: NeighborTable,
  ) {}

  /** Brings the count up to date. `wanted` includes the attempts that are under way. */
  update(): { readonly missing: number; readonly wanted: number } {
    const { overlay, neighborsMin } = this.context.settings;
    const knownPeers = this.hasPicked ? [] : this.discovery.knownPeers;
    if (knownPeers.length > 0) {
      this.hasPicked = true;
      this.owed = Math.min(neighborsMin, knownPeers.length);
    }
    const missing = this.missingCount();
    const due = overlay === 'mesh' ? missing : Math.max(missing, this.owed);
    return { missing, wanted: due === 0 ? 0 : Math.min(due, this.table.ownCapacity()) };
  }

  /** How far the peer is below its minimum, which in a full mesh is every known peer. */
  missingCount(): number {
    const { overlay, neighborsMin } = this.context.settings;
    if (overlay !== 'mesh') return neighborsMin - this.table.size;
    const { discovery } = this;
    const isNeighbor = (id: NodeId) => this.table.has(id);
    if (discovery.countMissing !== undefined) return discovery.countMissing(isNeighbor);
    return discovery.knownPeers.filter((id) => !isNeighbor(id)).length;
  }

  /** This peer has lost a connection that it had opened. */
  owe(): void {
    this.owed += 1;
  }

  /** Counts a new connection against those that this peer owes; false if it owed none. */
  repay(): boolean {
    if (this.owed === 0) return false;
    this.owed -= 1;
    return true;
  }

  /** Chooses a connection that this end dialed, other than the one given or a fixed one. */
  chooseSurplus(kept: Neighbor): Neighbor | undefined {
    const { random, settings } = this.context;
    if (settings.overlay === 'mesh' || this.table.size <= settings.neighborsMin) return undefined;
    const surplus = [...this.table.list()].filter(
      (neighbor) => neighbor !== kept && neighbor.isDialedByUs && neighbor.connection !== undefined,
    );
    const fixed = this.discovery.fixedIds?.map((id) => this.context.ways.get(id)?.peer ?? id);
    return random.shuffle(surplus).find(({ id }) => !fixed?.includes(id));
  }
}
