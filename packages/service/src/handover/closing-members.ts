/**
 * Tells the neighbors that this peer closes. Each answers `staying`, or is closing too, so two
 * members that close at the same moment never rely on each other. Closing peers also pass on who
 * else closes, so that none of them waits for another when a whole network ends.
 *
 * The frame also names the neighbor's last request that this peer has accepted. It starts no later
 * one, so the neighbor can give those to another member.
 */

import type { NodeId } from '@hearsay/common/address';
import type { Neighbor } from '@hearsay/common/node/service';
import type { ServiceContext } from '../context.js';
import type { Link } from '../link/link.js';
import type { Queries } from '../queries/queries.js';
import type { StreamMessage } from '../wire/stream-message.js';

export class ClosingMembers {
  readonly addresses = new Set<NodeId>();
  /** How many of the addresses each neighbor was told, and whether it has answered. */
  private readonly told = new WeakMap<Link, { count: number; hasAnswered: boolean }>();

  constructor(
    private readonly context: ServiceContext,
    private readonly queries: Queries,
  ) {}

  receive(link: Link, intent: StreamMessage<'closing' | 'staying'>): void {
    const { context, addresses } = this;
    const told = this.told.get(link);
    if (told !== undefined) told.hasAnswered = true;
    if (intent.type === 'staying') return;
    const isNews = !context.closing.has(link.neighbor);
    context.closing.add(link.neighbor);
    if (context.life.takesWork) return void (isNews && link.send({ type: 'staying' }));
    for (const address of [link.neighbor.id, ...(intent.others ?? [])])
      if (addresses.size < context.peer.limits.memberPeersMax) addresses.add(address);
  }

  /** A new connection may lead to a restarted process. One that still closes says so again. */
  connected(neighbor: Neighbor): void {
    this.context.closing.delete(neighbor);
  }

  tell(links: readonly Link[]): void {
    const { context, addresses } = this;
    for (const { neighbor } of links) if (context.closing.has(neighbor)) addresses.add(neighbor.id);
    for (const link of links) {
      const told = this.told.get(link);
      // A neighbor that stays would not keep the addresses.
      const count = context.closing.has(link.neighbor) ? addresses.size : 0;
      if (told?.count === count) continue;
      const others = [...addresses].slice(told?.count, count);
      link.send({
        type: 'closing',
        others,
        lastRequest: this.queries.lastRequestOf(link.neighbor.id),
      });
      this.told.set(link, { hasAnswered: false, ...told, count });
    }
  }

  /** Undefined for a neighbor that has not been told yet. */
  hasAnswered(link: Link): boolean | undefined {
    return this.told.get(link)?.hasAnswered;
  }
}
