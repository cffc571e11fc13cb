/** The sender to each neighbor that has a channel. */

import type { NodeId } from '@hearsay/common/address';
import type { Neighbor } from '@hearsay/common/node/service';
import type { ServiceContext } from '../context.js';
import type { Sender } from './sender.js';

export class Senders extends Map<Neighbor, Sender> {
  /** This number grows whenever a channel opens or closes. */
  revision = 0;

  constructor(private readonly service: ServiceContext) {
    super();
  }

  to(address: NodeId): Sender | undefined {
    const neighbor = this.service.neighbors.get(address);
    return neighbor && this.get(neighbor);
  }

  /** The senders to the neighbors that are not closing. */
  get staying(): Sender[] {
    return [...this.values()].filter(({ channel }) => !this.service.closing.has(channel.neighbor));
  }
}
