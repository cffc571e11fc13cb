/**
 * Tells the neighbors that this peer closes. Each answers `staying`, or is closing too, so two
 * members that close at the same moment never rely on each other. Closing peers also pass on who
 * else closes, so that none of them waits for another when a whole network ends.
 */

import type { NodeId } from '@hearsay/common/address';
import type { ServiceContext } from '../context.js';
import type { Channel } from '../link/channel.js';
import type { StreamMessage } from '../wire/stream-message.js';

export class ClosingMembers {
  readonly addresses = new Set<NodeId>();
  /** How many of the addresses each neighbor was told, and whether it has answered. */
  private readonly told = new WeakMap<Channel, { count: number; hasAnswered: boolean }>();

  constructor(private readonly context: ServiceContext) {}

  receive(channel: Channel, intent: StreamMessage<'closing' | 'staying'>): void {
    const { context, addresses } = this;
    const told = this.told.get(channel);
    if (told !== undefined) told.hasAnswered = true;
    if (intent.type === 'staying') return;
    const isNews = !context.closing.has(channel.neighbor);
    context.closing.add(channel.neighbor);
    if (!context.isClosing) return void (isNews && channel.send({ type: 'staying' }));
    for (const address of [channel.neighbor.id, ...(intent.others ?? [])])
      if (addresses.size < context.peer.limits.memberPeersMax) addresses.add(address);
  }

  tell(channels: readonly Channel[]): void {
    const { context, addresses } = this;
    for (const { neighbor } of channels)
      if (context.closing.has(neighbor)) addresses.add(neighbor.id);
    for (const channel of channels.filter((one) => one.can.announceClosing)) {
      const told = this.told.get(channel);
      // A neighbor that stays would not keep the addresses.
      const count = context.closing.has(channel.neighbor) ? addresses.size : 0;
      if (told?.count === count) continue;
      const others = [...addresses].slice(told?.count, count);
      if (channel.send({ type: 'closing', others }))
        this.told.set(channel, { hasAnswered: false, ...told, count });
    }
  }

  /** Undefined for a neighbor that could not be told. */
  hasAnswered(channel: Channel): boolean | undefined {
    return this.told.get(channel)?.hasAnswered;
  }
}
