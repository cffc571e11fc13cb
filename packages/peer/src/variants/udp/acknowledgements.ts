/**
 * Acknowledgements of datagrams. A Hearsay neighbor lists the messages that it received
 * (`Offered:ids`, over TCP). Others are sent again, with growing pauses, for some seconds. Sending
 * the same message back also acknowledges it.
 *
 * TCP can stall for seconds if many packets are lost; then some messages are sent more often than
 * necessary. Where no datagrams arrive at all, as behind some firewalls, messages are finally sent
 * over TCP.
 */
import { Backoff } from '@hearsay/common/backoff';
import { withDefaults } from '@hearsay/common/limits';
import type { Timer } from '@hearsay/common/node/timers';
import { encode } from '@hearsay/common/protocol/codec';
import type { MessageId } from '@hearsay/common/protocol/message';
import type { PeerContext } from '../../context.js';
import type { MessageList } from '../../gossip/message-list.js';
import type { Neighbor } from '../../neighbors/neighbor.js';
import { UDP_LIMITS, type UdpLimits } from './limits.js';

const pauseGrowth = 1.25;

/**
 * Datagrams before a message is sent over TCP, within 2.5 s. If a fifth of all packets is lost,
 * this happens to one message in 3,000.
 */
const datagramsBeforeFallback = 5;

interface NeighborAcks {
  /** Messages without an acknowledgement, with the timers that send them again. */
  readonly unacknowledged: Map<MessageId, Timer>;
  /** Received messages that are not acknowledged yet. */
  readonly toAcknowledge: Set<MessageId>;
}

export class Acknowledgements {
  private readonly limits: UdpLimits;
  private readonly byNeighbor = new Map<Neighbor, NeighborAcks>();
  private readonly sendTimer: Timer;

  constructor(
    private readonly context: PeerContext,
    private readonly messages: MessageList,
  ) {
    this.limits = withDefaults(UDP_LIMITS, context.limits);
    this.sendTimer = context.timers.create(() => {
      for (const neighbor of this.byNeighbor.keys()) this.acknowledge(neighbor);
    });
  }

  get areOutstanding(): boolean {
    return this.byNeighbor.values().some(({ unacknowledged }) => unacknowledged.size > 0);
  }

  /** @param resend sends the message once more. */
  expectAck(neighbor: Neighbor, text: string, resend: () => void): void {
    let sent = 1;
    const { runtime, timers } = this.context;
    const { limits } = this;
    const { unacknowledged, toAcknowledge } = this.acksOf(neighbor);
    const id = this.messages.idOf(text);
    // Sending the same message back tells the neighbor that it has arrived.
    toAcknowledge.delete(id);
    const sentMs = runtime.monotonicMs();
    const backoff = new Backoff(limits.resendMs, Number.POSITIVE_INFINITY, pauseGrowth);
    const timer = timers.create((nowMs) => {
      if (nowMs - sentMs >= limits.resendForMs) return void unacknowledged.delete(id);
      timer.set(nowMs + backoff.next());
      if (sent === datagramsBeforeFallback) neighbor.forwardByConnection(text);
      else resend();
      sent += 1;
    });
    timer.set(sentMs + backoff.next());
    unacknowledged.get(id)?.clear();
    unacknowledged.set(id, timer);
  }

  messageReceived(neighbor: Neighbor, text: string): void {
    const { limits } = this;
    const { toAcknowledge } = this.acksOf(neighbor);
    const id = this.messages.idOf(text);
    if (this.clearResend(neighbor, id)) return;
    toAcknowledge.add(id);
    if (toAcknowledge.size >= limits.idsPerRepairMax) this.acknowledge(neighbor);
    else if (!this.sendTimer.isSet) this.sendTimer.after(limits.acknowledgeMs);
  }

  acknowledged(neighbor: Neighbor, ids: readonly MessageId[]): void {
    for (const id of ids) this.clearResend(neighbor, id);
  }

  neighborRemoved(neighbor: Neighbor): void {
    for (const timer of this.byNeighbor.get(neighbor)?.unacknowledged.values() ?? []) timer.clear();
    this.byNeighbor.delete(neighbor);
  }

  /** @returns whether the message was waiting for an acknowledgement. */
  private clearResend(neighbor: Neighbor, id: MessageId): boolean {
    const { unacknowledged } = this.acksOf(neighbor);
    unacknowledged.get(id)?.clear();
    return unacknowledged.delete(id);
  }

  private acknowledge(neighbor: Neighbor): void {
    const { toAcknowledge } = this.acksOf(neighbor);
    if (toAcknowledge.size === 0) return;
    neighbor.send(encode({ kind: 'offered', ids: [...toAcknowledge] }));
    toAcknowledge.clear();
  }

  private acksOf(neighbor: Neighbor): NeighborAcks {
    return this.byNeighbor.getOrInsertComputed(neighbor, () => ({
      unacknowledged: new Map(),
      toAcknowledge: new Set(),
    }));
  }
}
