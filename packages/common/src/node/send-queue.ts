/**
 * Messages for one connection whose buffer is full. The node's own messages go first: a neighbor
 * that lags behind with gossip must still get its liveness replies in time.
 */
import { Fifo } from '../fifo.js';

export class SendQueue {
  bytes = 0;
  private readonly ownMessages = new Fifo<Uint8Array>();
  private readonly forwardedMessages = new Fifo<Uint8Array>();

  push(bytes: Uint8Array, isForwarded: boolean): void {
    this.bytes += bytes.length;
    (isForwarded ? this.forwardedMessages : this.ownMessages).push(bytes);
  }

  /** Undefined if the queue is empty. */
  shift(): Uint8Array | undefined {
    const bytes = this.ownMessages.shift() ?? this.forwardedMessages.shift();
    this.bytes -= bytes?.length ?? 0;
    return bytes;
  }
}
