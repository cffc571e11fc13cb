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

  /**
   * Tells who the neighbor at a stream's address is. A successor is a process that has started
   * after the stream's messages. That is unknown until this peer has both times.
   */
  processAt({ author, facts }: Stream): 'author' | 'successor' | 'unknown' {
    const startMs = this.to(author)?.start?.earliestMs;
    const activeMs = Math.max(facts.activeMs, facts.beganMs ?? -Infinity);
    if (startMs === undefined || activeMs === -Infinity) return 'unknown';
    return activeMs < startMs ? 'successor' : 'author';
  }

  toAuthorOf(stream: Stream): Sender | undefined {
    return this.processAt(stream) === 'author' ? this.to(stream.author) : undefined;
  }

  /** The senders to the neighbors that are not closing. */
  get staying(): Sender[] {
    return this.all.filter(({ link }) => !this.service.closing.has(link.neighbor));
  }
}
