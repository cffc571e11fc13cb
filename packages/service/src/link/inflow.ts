/**
 * Decides when the neighbors may send more. It holds a neighbor's acknowledgement back while the
 * reader is busy, or the neighbor exceeds its rate. Messages and maps are judged apart.
 */

import { BoundedMap } from '@hearsay/common/bounded-map';
import type { HostContext } from '@hearsay/common/node/service';
import type { Timer } from '@hearsay/common/node/timers';
import type { StreamMessage } from '../wire/stream-message.js';
import type { Channel } from './channel.js';
import { type Lane, lanes } from './windows.js';

export class Inflow {
  private readonly isBusy = { messages: false, maps: false };
  /** The channels whose acknowledgement is due. */
  private readonly owing = { messages: new Set<Channel>(), maps: new Set<Channel>() };
  /** When each neighbor will be within its rate again. All unlisted ones share one entry. */
  private readonly paidUntilMs: BoundedMap<string, number>;
  private readonly rateTimer: Timer;

  constructor(
    private readonly context: HostContext,
    private readonly streams: {
      readonly unjudgedBytes: number;
      readonly reader: { readonly isPaused?: boolean };
    },
  ) {
    this.paidUntilMs = new BoundedMap(lanes.length * context.limits.countedNeighborsMax);
    this.rateTimer = context.timers.create(() => this.acknowledgeAll());
  }

  /** Counts a frame against the window. @returns false if the neighbor has ignored the window. */
  count(channel: Channel, { type }: StreamMessage, bytes: number): boolean {
    const { limits, runtime } = this.context;
    const lane = type === 'map' ? 'maps' : 'messages';
    if (!channel.count(lane, bytes)) return false;
    if (channel.received.openBytes(lane) >= limits.streamWindowBytes / 4) {
      this.owing[lane].add(channel);
      runtime.requestBatchEnd();
    }
    if (type === 'map') this.charge(channel, 1, lane);
    return true;
  }

  /** Acknowledges as soon as that is allowed, however few bytes have arrived. */
  acknowledge(channel: Channel, lane: Lane = 'messages'): void {
    this.owing[lane].add(channel);
    this.acknowledgeAll();
  }

  setBusy(isBusy: boolean, lane: Lane): void {
    this.isBusy[lane] = isBusy;
    this.acknowledgeAll();
  }

  /** @returns whether an acknowledgement is still due. */
  acknowledgeAll(): boolean {
    for (const lane of lanes) {
      for (const channel of this.owing[lane]) {
        const opened = channel.received.isShared ? lanes : [lane];
        const isReady = channel.isClosed || opened.every((one) => this.takesMore(channel, one));
        if (isReady && channel.acknowledge(lane)) this.owing[lane].delete(channel);
      }
    }
    return this.owing.messages.size + this.owing.maps.size > 0;
  }

  private takesMore(channel: Channel, lane: Lane): boolean {
    const { runtime, limits } = this.context;
    if (this.isBusy[lane] || (lane === 'messages' && this.streams.reader.isPaused)) return false;
    if (lane === 'messages' && this.streams.unjudgedBytes > limits.streamWindowBytes) return false;
    const readyMs = this.paidUntilMs.get(payerOf(channel, lane)) ?? -Infinity;
    if (readyMs <= runtime.monotonicMs()) return true;
    this.rateTimer.set(Math.min(readyMs, this.rateTimer.atMs ?? Infinity));
    return false;
  }

  /** A neighbor may save its rate up for as long as a partition can be repaired. */
  charge(channel: Channel, count: number, lane: Lane = 'messages'): void {
    const { runtime, limits } = this.context;
    const payer = payerOf(channel, lane);
    const savedMs = runtime.monotonicMs() - limits.repairWindowMs;
    const costMs = (1_000 * count) / limits.neighborMessagesPerSecondMax;
    this.paidUntilMs.set(payer, Math.max(this.paidUntilMs.get(payer) ?? savedMs, savedMs) + costMs);
  }
}

function payerOf({ neighbor }: Channel, lane: Lane): string {
  return neighbor.isUnlisted ? lane : `${lane} ${neighbor.id}`;
}
