/** The sender on each open link. */

import type { NodeId } from '@hearsay/common/address';
import type { Neighbor } from '@hearsay/common/node/service';
import type { ServiceContext } from '../context.js';
import type { Sender } from './sender.js';
import type { Stream } from './stream.js';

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

  /** Another process may have taken the author's address, and it has started after the stream. */
  toAuthorOf({ author, facts }: Stream): Sender | undefined {
    const sender = this.to(author);
    const activeMs = Math.max(facts.activeMs, facts.beganMs ?? -Infinity);
    return activeMs < (sender?.start?.earliestMs ?? Infinity) ? undefined : sender;
  }

  /** The senders to the neighbors that are not closing. */
  get staying(): Sender[] {
    return this.all.filter(({ link }) => !this.service.closing.has(link.neighbor));
  }
}
