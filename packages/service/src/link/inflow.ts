/**
 * Decides when the neighbors may send more. It holds a neighbor's acknowledgement back while the
 * reader is busy, or the neighbor exceeds its rate.
 */

import { BoundedMap } from '@hearsay/common/bounded-map';
import type { HostContext } from '@hearsay/common/node/service';
import type { Timer } from '@hearsay/common/node/timers';
import type { StreamMessage } from '../wire/stream-message.js';
import type { Channel } from './channel.js';

export class Inflow {
  private isBusy = false;
  /** The channels whose acknowledgement is due. */
  private readonly owing = new Set<Channel>();
  /** When each neighbor will be within its rate again. All unlisted ones share one entry. */
  private readonly paidUntilMs: BoundedMap<string, number>;
  private readonly rateTimer: Timer;

  constructor(
    private readonly context: HostContext,
    private readonly streams: { readonly unjudgedBytes: number },
  ) {
    this.paidUntilMs = new BoundedMap(context.limits.countedNeighborsMax);
    this.rateTimer = context.timers.create(() => this.acknowledgeAll());
  }

  /** Counts a frame against the window. @returns false if the neighbor has ignored the window. */
  count(channel: Channel, { type }: StreamMessage, bytes: number): boolean {
    const { limits, runtime } = this.context;
    if (!channel.count(bytes)) return false;
    if (channel.unacknowledgedBytes >= limits.streamWindowBytes / 4) {
      this.owing.add(channel);
      runtime.requestBatchEnd();
    }
    if (type === 'map') this.charge(channel, 1);
    return true;
  }

  /** Acknowledges as soon as that is allowed, however few bytes have arrived. */
  acknowledge(channel: Channel): void {
    this.owing.add(channel);
    this.acknowledgeAll();
  }

  setBusy(isBusy: boolean): void {
    this.isBusy = isBusy;
    this.acknowledgeAll();
  }

  /** @returns whether an acknowledgement is still due. */
  acknowledgeAll(): boolean {
    if (this.owing.size === 0) return false;
    const { runtime, limits } = this.context;
    if (this.isBusy || this.streams.unjudgedBytes > limits.streamWindowBytes) return true;
    for (const channel of this.owing) {
      const readyMs = this.paidUntilMs.get(payerOf(channel)) ?? -Infinity;
      if (readyMs > runtime.monotonicMs()) {
        this.rateTimer.set(Math.min(readyMs, this.rateTimer.atMs ?? Infinity));
        continue;
      }
      channel.acknowledge();
      if (channel.unacknowledgedBytes === 0 || channel.isClosed) this.owing.delete(channel);
    }
    return this.owing.size > 0;
  }

  /** A neighbor may save its rate up for as long as a partition can be repaired. */
  charge(channel: Channel, count: number): void {
    const { runtime, limits } = this.context;
    const payer = payerOf(channel);
    const savedMs = runtime.monotonicMs() - limits.repairWindowMs;
    const costMs = (1_000 * count) / limits.neighborMessagesPerSecondMax;
    this.paidUntilMs.set(payer, Math.max(this.paidUntilMs.get(payer) ?? savedMs, savedMs) + costMs);
  }
}

function payerOf({ neighbor }: Channel): string {
  return neighbor.isUnlisted ? '' : neighbor.id;
}
