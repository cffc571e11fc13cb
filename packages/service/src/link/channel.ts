/**
 * The frames on the connection to one neighbor. A sender has at most a window of bytes on their
 * way, and the receiver acknowledges them when it can take more. That gives backpressure and rate
 * limits without loss. Within the window, the `Pacer` keeps the queues of a narrow link short.
 *
 * Data can still delay a liveness request or its reply. So the progress of a transfer counts as a
 * sign of life at both ends: the reader sees the bytes, and tells the sender so in `read` frames.
 * A neighbor that sends only short lines may be deaf, and must answer the requests.
 *
 * Each end names in its `hello` the frames that it understands, and `can` follows from those.
 */

import { Fifo } from '@hearsay/common/fifo';
import type { Connection } from '@hearsay/common/node/connections';
import { type FrameBytes, lengthOf } from '@hearsay/common/node/send-queue';
import type { HostContext, Neighbor } from '@hearsay/common/node/service';
import type { Timer } from '@hearsay/common/node/timers';
import { binaryHeadBytes } from '@hearsay/common/protocol/framing';
import { invariant } from '../invariant.js';
import {
  type Ack,
  type Frame,
  frameOf,
  type Hello,
  knownFrames,
  type Piece,
  partsOf,
  type Read,
  type StreamMessage,
} from '../wire/stream-message.js';
import type { BlockWatch } from './block-watch.js';
import { bytesPerReply, sendUnaskedReply } from './compat/unasked-reply.js';
import { type Features, featuresOf, sendableFrames } from './features.js';
import { Pacer } from './pacer.js';
import { type Lane, lanes, Windows } from './windows.js';

type Watcher = { readonly ack: Ack; notify(): void };

export class Channel {
  /** When the neighbor's process started, by this peer's clock and not counting any sleep. */
  startMs: number | undefined;
  /** When the neighbor last showed that it takes messages. */
  acknowledgedMs = Number.NEGATIVE_INFINITY;
  /** The neighbor's greeting sets this once. Until then, it counts as a node of 0.1.2. */
  can: Features = featuresOf();
  private sendable = sendableFrames();
  /** When the neighbor last said that bytes reach it. */
  readMs = Number.NEGATIVE_INFINITY;
  /** An older neighbor confirms no pieces, so it has no pacer. */
  pacer: Pacer | undefined;
  readonly received = new Windows();
  private readonly sent = new Windows();
  /** These wait for frames that the neighbor has not acknowledged yet. */
  private readonly watchers = { messages: new Fifo<Watcher>(), maps: new Fifo<Watcher>() };
  private bytesSinceReply = 0;
  private isKnownAsFast = false;
  private readonly pollTimer: Timer;
  private pieceCount = 0;
  /** The frame that is arriving in pieces. */
  private joined: { buffer: Buffer; bytes: number; sinceMs: number } | undefined;
  private reported = { pieces: 0, bytes: 0, atMs: Number.NEGATIVE_INFINITY };

  /** @param offeredMs when this peer offered the extension. The neighbor answered after that. */
  constructor(
    private readonly context: HostContext,
    readonly neighbor: Neighbor,
    private readonly connection: Connection,
    readonly offeredMs: number,
    private readonly blocks: BlockWatch,
  ) {
    connection.onChunk = (isBulk) => this.heard(isBulk);
    this.pollTimer = context.timers.create(() => context.connections.poll(connection));
  }

  // Greeting

  greet(fields: Omit<Hello, 'type' | 'frames'>): void {
    this.send({ type: 'hello', ...fields, frames: knownFrames });
  }

  greeted({ frames, uptimeMs, awakeMs = uptimeMs }: Hello): void {
    this.startMs = this.offeredMs - awakeMs;
    const named = frames?.slice(0, 2 * knownFrames.length);
    this.can = featuresOf(named);
    this.sendable = sendableFrames(named);
    if (!this.can.pace) return;
    const { context, connection, blocks } = this;
    const write = (bytes: FrameBytes) => context.connections.sendBytes(connection, bytes, true);
    this.pacer = new Pacer(context, blocks, write, context.runtime.monotonicMs() - this.offeredMs);
    this.separateWindows();
  }

  /** If either end paces its frames, messages and maps have a window each. */
  private separateWindows(): void {
    this.sent.isShared = false;
    this.received.isShared = false;
  }

  // Sending

  /** Sends a short message ahead of the batches that wait. */
  send(message: StreamMessage, part?: Uint8Array): boolean {
    return this.write(frameOf(message, part), false);
  }

  /** Sends a frame in the same way. */
  sendFrame(frame: Frame): boolean {
    return this.write(frame, false);
  }

  /** Sends a frame behind this peer's own lines, and outside of the windows. */
  forward(frame: Frame): boolean {
    return this.write(frame, true);
  }

  get hasRoom(): boolean {
    return this.pacer?.isIdle !== false && !this.isFull(this.sent, 'messages');
  }

  get hasMapRoom(): boolean {
    return this.pacer?.isIdle !== false && !this.isFull(this.sent, 'maps');
  }

  /** An older neighbor joins no pieces, so on a slow link it needs short frames. */
  get partBytesMax(): number {
    const { framePartBytesMax, fastPartBytesMax } = this.context.limits;
    if (this.pacer?.sendsWhole(fastPartBytesMax)) return fastPartBytesMax;
    return Math.min(this.pacer || this.isKnownAsFast ? Infinity : bytesPerReply, framePartBytesMax);
  }

  private isFull(windows: Windows, lane: Lane): boolean {
    return windows.openBytes(lane) >= this.context.limits.streamWindowBytes;
  }

  /** Sends a frame that counts against a window. @param notify follows its acknowledgement. */
  sendCounted(frame: Frame, notify?: () => void): boolean {
    const bytes = partsOf(frame);
    if (this.pacer && this.sendable.has(frame.name) && !this.isClosed) this.pacer.add(bytes);
    else if (!this.writeUnpaced(frame)) return false;
    const lane = frame.name.startsWith('map/') ? 'maps' : 'messages';
    this.sent.counted[lane] += lengthOf(bytes) - binaryHeadBytes;
    if (notify !== undefined) this.watchers[lane].push({ ack: this.sent.complete, notify });
    return true;
  }

  private writeUnpaced(frame: Frame): boolean {
    if (!this.forward(frame)) return false;
    this.bytesSinceReply += lengthOf(partsOf(frame));
    if (this.bytesSinceReply < bytesPerReply) return true;
    this.bytesSinceReply = 0;
    sendUnaskedReply(this.context, this.neighbor);
    return true;
  }

  private write(frame: Frame, isForwarded: boolean): boolean {
    const [{ name }, bytes] = [frame, partsOf(frame)];
    const { connections, log, selfId } = this.context;
    if (this.sendable.has(name)) return connections.sendBytes(this.connection, bytes, isForwarded);
    log.recordDropped(
      `${this.neighbor.id} does not know this frame`,
      name,
      selfId,
      lengthOf(bytes),
    );
    return false;
  }

  acknowledged(ack: Ack): void {
    const before = this.sent.openBytes('messages');
    this.sent.apply(ack);
    if (this.sent.openBytes('messages') < before) {
      const nowMs = this.context.runtime.monotonicMs();
      this.isKnownAsFast = nowMs - this.acknowledgedMs < this.context.limits.linkDelayMs;
      this.acknowledgedMs = nowMs;
    }
    for (const lane of lanes) {
      const watchers = this.watchers[lane];
      while (watchers.length > 0 && this.sent.covers(lane, (watchers.at(0) as Watcher).ack))
        watchers.shift()?.notify();
    }
  }

  confirmed(read: Read): void {
    this.readMs = this.context.runtime.monotonicMs();
    this.connection.progressMs = this.readMs;
    // A neighbor whose listener is stuck still reads the maps, which is no reason to wait for it.
    if (read.isBusy !== true) this.acknowledgedMs = this.readMs;
    this.pacer?.confirmed(read);
  }

  /** Whether the neighbor has answered a probe since then. An older one only has to be alive. */
  probe(sinceMs: number): boolean {
    return this.pacer?.probe(sinceMs) ?? (this.startMs !== undefined && this.neighbor.isAnswering);
  }

  get isClosed(): boolean {
    return this.connection.isClosed;
  }

  close(): void {
    this.context.connections.closeAndNotify(this.connection, 'evicted');
  }

  checkInvariants(): void {
    this.sent.checkInvariants();
    this.received.checkInvariants();
    this.pacer?.checkInvariants();
    for (const lane of lanes) {
      const ack = this.watchers[lane].at(0)?.ack;
      invariant(!ack || !this.sent.covers(lane, ack), 'only unacknowledged frames are watched');
    }
  }

  // Receiving

  /** All bytes that were read from the neighbor, including those of an incomplete frame. */
  get heardBytes(): number {
    return this.connection.receivedBytes + this.connection.withheldBytes;
  }

  private heard(isBulk: boolean): void {
    const { context, pacer, pieceCount: pieces } = this;
    const nowMs = this.connection.lastActiveMs;
    // An older reader reports no progress, so any of its bytes must do during a transfer.
    if (isBulk || (!pacer && this.sent.openBytes('messages') >= bytesPerReply))
      this.connection.progressMs = nowMs;
    pacer?.flush();
    const pauseMs = Math.min(context.limits.stallMs, context.settings.livenessIntervalMs) / 4;
    const isDue = isBulk && nowMs >= this.reported.atMs + pauseMs;
    if (isBulk && !this.pollTimer.isSet) this.pollTimer.after(context.limits.stallMs / 2);
    if (!isDue && pieces === this.reported.pieces) return;
    const { bytes } = this.received.complete;
    const expectsReads = pacer !== undefined || (pieces > 0 && this.sendable.has('read'));
    if (!expectsReads) sendUnaskedReply(context, this.neighbor);
    else {
      const isBusy = this.isHeldBack || undefined;
      const isTransfer = bytes > this.reported.bytes || this.joined !== undefined;
      const blockedMs = this.blocks.blockedMs(isTransfer);
      if (!this.send({ type: 'read', pieces, blockedMs, isBusy })) return;
    }
    this.reported = { pieces, bytes, atMs: nowMs };
  }

  /** @returns the frame that the piece completes, or false if that frame is too long. */
  join({ more }: Piece, part: Buffer): Buffer | false | undefined {
    if (this.pieceCount === 0) this.separateWindows();
    this.pieceCount += 1;
    if (part.length === 0) return undefined;
    const { limits, health } = this.context;
    const nowMs = this.connection.lastActiveMs;
    this.connection.progressMs = nowMs;
    const sinceMs = this.joined?.sinceMs ?? nowMs;
    if (nowMs - sinceMs > limits.dialMs) health.recordCongestion();
    const { buffer: before = part.subarray(0, 0), bytes: offset = 0 } = this.joined ?? {};
    const bytes = offset + part.length;
    this.joined = undefined;
    if (bytes > limits.frameBytesMax) return false;
    const buffer = bytes > before.length ? Buffer.concat([before], 2 * bytes) : before;
    part.copy(buffer, offset);
    if (more !== true) return buffer.subarray(0, bytes);
    this.joined = { buffer, bytes, sinceMs };
    return undefined;
  }

  /** Counts a frame against its window. @returns false if the neighbor has ignored the window. */
  count(lane: Lane, payloadBytes: number): boolean {
    const isWithin = !this.isFull(this.received, lane);
    this.received.counted[lane] += payloadBytes;
    return isWithin;
  }

  /** Whether the neighbor must wait for an acknowledgement before it sends more messages. */
  get isHeldBack(): boolean {
    return this.isFull(this.received, 'messages');
  }

  /** @returns false if the acknowledgement has to be tried again. */
  acknowledge(lane: Lane): boolean {
    const ack = this.received.ackOf(lane);
    if (!this.send(ack)) return this.isClosed;
    this.received.apply(ack);
    return true;
  }
}
