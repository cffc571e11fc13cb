/**
 * Measures delivery from the log lines: which share of the (message, peer) pairs has a first
 * receipt.
 *
 * Lines of different peers arrive in any order, so a message is evaluated once it is old enough,
 * and then forgotten: memory does not grow with the run.
 */
import type { NodeId } from '@hearsay/common/address';

/** Messages in flight; a network with quick timing has a few hundred. */
const messagesMax = 20_000;

interface MessageReceipts {
  author: NodeId | undefined;
  madeMs: number;
  readonly receivers: Set<NodeId>;
}

export interface DeliveryCounts {
  /** Messages evaluated. */
  readonly messages: number;
  /** Pairs of an evaluated message and a peer that should have received it. */
  readonly pairs: number;
  readonly delivered: number;
  /** First receipts that a peer logged twice; there should be none. */
  readonly loggedTwice: number;
}

/** The peers that took part when a message was made, its author included. */
export type ParticipantsAt = (madeMs: number) => Iterable<NodeId>;

export class DeliveryTracker {
  private readonly messages = new Map<string, MessageReceipts>();
  private counted = { messages: 0, pairs: 0, delivered: 0, loggedTwice: 0 };

  get counts(): DeliveryCounts {
    return this.counted;
  }

  recordMade(hash: string, author: NodeId, wallMs: number): void {
    const message = this.receiptsOf(hash, wallMs);
    message.author = author;
    message.madeMs = wallMs;
  }

  recordReceived(hash: string, peer: NodeId, wallMs: number): void {
    const { receivers } = this.receiptsOf(hash, wallMs);
    if (receivers.has(peer)) this.counted.loggedTwice += 1;
    receivers.add(peer);
  }

  /** Evaluates the messages made up to `untilMs`; those made before `sinceMs` do not count. */
  evaluate(sinceMs: number, untilMs: number, participantsAt: ParticipantsAt): void {
    for (const [hash, message] of this.messages) {
      // The map is in order of the first log line, which is nearly that of creation.
      if (message.madeMs > untilMs) break;
      this.messages.delete(hash);
      if (message.author === undefined || message.madeMs < sinceMs) continue;
      this.counted.messages += 1;
      for (const peer of participantsAt(message.madeMs)) {
        if (peer === message.author) continue;
        this.counted.pairs += 1;
        if (message.receivers.has(peer)) this.counted.delivered += 1;
      }
    }
  }

  private receiptsOf(hash: string, wallMs: number): MessageReceipts {
    let message = this.messages.get(hash);
    if (message === undefined) {
      message = { author: undefined, madeMs: wallMs, receivers: new Set() };
      this.messages.set(hash, message);
      if (this.messages.size > messagesMax) {
        this.messages.delete(this.messages.keys().next().value as string);
      }
    }
    return message;
  }
}
