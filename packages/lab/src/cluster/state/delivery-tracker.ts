/**
 * Measures delivery from the log lines: which share of the (message, peer) pairs has a first
 * receipt.
 *
 * Lines of different peers arrive in any order, so a message is evaluated once it is old enough,
 * and then forgotten: memory does not grow with the run.
 */
import type { NodeId } from '@hearsay/common/address';
import { BoundedMap } from '@hearsay/common/bounded-map';
import type { NetworkEvent } from '@hearsay/web/model/network-event';

/** The limit for messages that wait to be evaluated. A network with quick timing has hundreds. */
const messagesMax = 20_000;

interface Receipts {
  author?: NodeId;
  madeMs: number;
  readonly receivers: Set<NodeId>;
}

export class DeliveryTracker {
  readonly counts = {
    /** The messages that have been evaluated. */
    messages: 0,
    /** The pairs of an evaluated message and a peer that should have received it. */
    pairs: 0,
    delivered: 0,
    /** The first receipts that a peer logged twice. There should be none. */
    loggedTwice: 0,
  };
  private readonly messages = new BoundedMap<NetworkEvent['message'], Receipts>(messagesMax);

  /** Takes a `send` or a `receive`. */
  add({ kind, node, message, atMs }: NetworkEvent): void {
    const one = this.messages.getOrInsertComputed(message, () => ({
      madeMs: atMs,
      receivers: new Set(),
    }));
    if (kind === 'send') Object.assign(one, { author: node, madeMs: atMs });
    else if (one.receivers.has(node)) this.counts.loggedTwice += 1;
    else one.receivers.add(node);
  }

  /**
   * Evaluates the messages made up to `untilMs`. Those made before `sinceMs` do not count.
   *
   * @param peersAt returns the peers that took part at a time.
   */
  evaluate(sinceMs: number, untilMs: number, peersAt: (atMs: number) => NodeId[]): void {
    for (const [key, { author, madeMs, receivers }] of this.messages) {
      // The map is in order of the first log line, which is nearly that of creation.
      if (madeMs > untilMs) break;
      this.messages.delete(key);
      if (author === undefined || madeMs < sinceMs) continue;
      const due = peersAt(madeMs).filter((peer) => peer !== author);
      this.counts.messages += 1;
      this.counts.pairs += due.length;
      this.counts.delivered += due.filter((peer) => receivers.has(peer)).length;
    }
  }
}
