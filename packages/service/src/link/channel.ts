/**
 * The frames on the connection to one neighbor. A sender has at most a window of bytes on their
 * way, and the receiver acknowledges them when it can take more. That gives backpressure and rate
 * limits without loss, and liveness requests never wait behind more than one window.
 *
 * Each end names in its `hello` the frames that it understands, and no other frame is sent to it.
 */

import { Fifo } from '@hearsay/common/fifo';
import type { Connection } from '@hearsay/common/node/connections';
import type { HostContext, Neighbor } from '@hearsay/common/node/service';
import { binaryHeadBytes } from '@hearsay/common/protocol/framing';
import { firstFrames } from '../wire/compat/first-frames.js';
import {
  type Ack,
  type Data,
  type Frame,
  type FrameName,
  frameOf,
  type Hello,
  knownFrames,
  type StreamMessage,
} from '../wire/stream-message.js';

export class Channel {
  /** When the neighbor's process started, by this peer's clock. Undefined until it has said so. */
  startMs: number | undefined;
  /** When the neighbor last acknowledged bytes. */
  acknowledgedMs = Number.NEGATIVE_INFINITY;
  /** The parts of the batch that is arriving. */
  parts: Buffer[] = [];
  partBytes = 0;
  partOf: Data | undefined;
  private namedFrames: readonly string[] = [];
  private sentBytes = 0;
  private confirmedBytes = 0;
  private receivedBytes = 0;
  private grantedBytes = 0;
  private readonly watchers = new Fifo<{ bytes: number; notify: () => void }>();

  /** @param offeredMs when this peer offered the extension. The neighbor answered after that. */
  constructor(
    private readonly context: HostContext,
    readonly neighbor: Neighbor,
    private readonly connection: Connection,
    readonly offeredMs: number,
  ) {}

  // Greeting

  greet(uptimeMs: number): void {
    this.send({ type: 'hello', uptimeMs, frames: knownFrames });
  }

  /** Only the first `hello` of the neighbor counts. */
  greeted({ uptimeMs, frames = [] }: Hello): void {
    if (this.startMs !== undefined) return;
    this.startMs = this.offeredMs - uptimeMs;
    this.namedFrames = frames;
  }

  /** A feature with a newer frame must ask this, and do without the frame if necessary. */
  understands(name: FrameName): boolean {
    return firstFrames.has(name) || this.namedFrames.includes(name);
  }

  // Sending

  /** Sends a short message ahead of the batches that wait. */
  send(message: StreamMessage): boolean {
    return this.write(frameOf(message), false);
  }

  get hasRoom(): boolean {
    return this.sentBytes - this.confirmedBytes < this.context.limits.streamWindowBytes;
  }

  /** Sends a frame that counts against the window. @param notify follows its acknowledgement. */
  sendCounted(frame: Frame, notify?: () => void): boolean {
    if (!this.write(frame, true)) return false;
    this.sentBytes += frame.bytes.length - binaryHeadBytes;
    if (notify !== undefined) this.watchers.push({ bytes: this.sentBytes, notify });
    return true;
  }

  private write({ name, bytes }: Frame, isForwarded: boolean): boolean {
    const { connections, log, selfId } = this.context;
    if (this.understands(name)) return connections.sendBytes(this.connection, bytes, isForwarded);
    log.recordDropped(`${this.neighbor.id} does not know this frame`, name, selfId, bytes.length);
    return false;
  }

  acknowledged({ bytes }: Ack): void {
    if (bytes <= this.confirmedBytes || bytes > this.sentBytes) return;
    this.confirmedBytes = bytes;
    this.acknowledgedMs = this.context.runtime.monotonicMs();
    while ((this.watchers.at(0)?.bytes ?? Infinity) <= bytes) this.watchers.shift()?.notify();
  }

  get isClosed(): boolean {
    return this.connection.isClosed;
  }

  close(): void {
    this.context.connections.closeAndNotify(this.connection, 'evicted');
  }

  // Receiving

  /** All bytes that were read from the neighbor, including those of an incomplete frame. */
  get heardBytes(): number {
    return this.connection.receivedBytes;
  }

  /** Counts a frame against the window. @returns false if the neighbor has ignored the window. */
  count(payloadBytes: number): boolean {
    const isWithin = !this.isHeldBack;
    this.receivedBytes += payloadBytes;
    return isWithin;
  }

  /** Whether the neighbor must wait for an acknowledgement of this peer. */
  get isHeldBack(): boolean {
    return this.unacknowledgedBytes >= this.context.limits.streamWindowBytes;
  }

  get unacknowledgedBytes(): number {
    return this.receivedBytes - this.grantedBytes;
  }

  acknowledge(): void {
    if (this.send({ type: 'ack', bytes: this.receivedBytes }))
      this.grantedBytes = this.receivedBytes;
  }
}
