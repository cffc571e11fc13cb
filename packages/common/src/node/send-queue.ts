/**
 * Messages for one connection whose buffer is full. The node's own messages go first: a neighbor
 * that lags behind with gossip must still get its liveness replies in time.
 */
import { Fifo } from '../fifo.js';

/** One whole frame. Its parts stay adjacent, and their bytes must not change afterwards. */
export type FrameBytes = Uint8Array | readonly Uint8Array[];

export function lengthOf(frame: FrameBytes): number {
  return ArrayBuffer.isView(frame)
    ? frame.length
    : frame.reduce((sum, { length }) => sum + length, 0);
}

export class SendQueue {
  bytes = 0;
  private readonly ownMessages = new Fifo<FrameBytes>();
  private readonly forwardedMessages = new Fifo<FrameBytes>();

  push(bytes: FrameBytes, isForwarded: boolean): void {
    this.bytes += lengthOf(bytes);
    (isForwarded ? this.forwardedMessages : this.ownMessages).push(bytes);
  }

  /** Undefined if the queue is empty. */
  shift(): FrameBytes | undefined {
    const bytes = this.ownMessages.shift() ?? this.forwardedMessages.shift();
    if (bytes !== undefined) this.bytes -= lengthOf(bytes);
    return bytes;
  }
}
