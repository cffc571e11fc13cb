/** The sender on each open link. */

import type { NodeId } from '@hearsay/common/address';
import type { Neighbor } from '@hearsay/common/node/service';
import type { ServiceContext } from '../context.js';
import type { Sender } from './sender.js';

export class Senders {
  /** A change replaces this array. */
  all: readonly Sender[] = [];
  private readonly byNeighbor = new Map<Neighbor, Sender>();

  constructor(private readonly service: ServiceContext) {}

  add(sender: Sender): void {
    this.byNeighbor.set(sender.link.neighbor, sender);
    this.all = [...this.byNeighbor.values()];
  }

  delete(neighbor: Neighbor): void {
    this.byNeighbor.delete(neighbor);
    this.all = [...this.byNeighbor.values()];
  }

  get(neighbor: Neighbor): Sender | undefined {
    return this.byNeighbor.get(neighbor);
  }

  to(address: NodeId): Sender | undefined {
    const neighbor = this.service.neighbors.get(address);
    return neighbor && this.byNeighbor.get(neighbor);
  }

  /** The senders to the neighbors that are not closing. */
  get staying(): Sender[] {
    return this.all.filter(({ link }) => !this.service.closing.has(link.neighbor));
  }
}
