/**
 * The frames on the connection to one neighbor. No part of the service pushes a stream of frames. A
 * part *wakes* its `Producer`, and the link asks that for frames while the connection has room.
 *
 * A sender has at most a window of data on its way, and the receiver acknowledges that when it can
 * take more. That gives backpressure and rate limits without loss. Within the window, the `Pacer`
 * keeps the queues of a narrow link short.
 *
 * Frames can still delay a liveness request or its reply, so `Progress` takes them for signs of
 * life. If the neighbor's bytes trickle in, or come ever later, the link tells `Congestion`.
 */

import { Fifo } from '@hearsay/common/fifo';
import type { Connection, FrameHandler } from '@hearsay/common/node/connections';
import { lengthOf } from '@hearsay/common/node/send-queue';
import type { Neighbor } from '@hearsay/common/node/service';
import { binaryHeadBytes } from '@hearsay/common/protocol/framing';
import type { ServiceContext } from '../context.js';
import type { HostContext } from '../host-context.js';
import { invariant } from '../invariant.js';
import { steps } from '../turn.js';
import {
  type Ack,
  decodeStreamMessage,
  type Frame,
  frameOf,
  type Hello,
  knownFrames,
  type Read,
  type StreamMessage,
} from '../wire/stream-message.js';
import { GrowingDelay } from './growing-delay.js';
import { Holdings } from './holdings.js';
import { Pacer } from './pacer.js';
import { Pieces } from './pieces.js';
import { controlRanks, dataRanks, Notices, type Producer, ranks } from './producer.js';
import { Progress } from './progress.js';
import { SendLimit } from './send-limit.js';
import type { Start } from './start-time.js';
import { Trickle } from './trickle.js';
import { Windows } from './windows.js';

/** @returns why the frame was dropped, if the neighbor is to blame. */
export type OnFrame = (
  link: Link,
  message: StreamMessage,
  body: Buffer,
  bytes: number,
) => string | undefined;

/** What all links of a peer share. */
export interface LinkGroup {
  readonly open: ReadonlyMap<Neighbor, Link>;
  /** These links run at the end of this turn. */
  readonly due: Link[];
  readonly onFrame: OnFrame;
  readonly onCongestion: (neighbor: Neighbor) => void;
}

type Watcher = { readonly ack: Ack; notify(): void };

export class Link implements FrameHandler {
  /** When the neighbor's process started, by this peer's clock and not counting any sleep. */
  startMs: number | undefined;
  /** The bounds of that start if any clock may be wrong. The neighbor's greeting sets both. */
  start: Start | undefined;
  wantsHistory = false;
  /** The stream that the neighbor had begun when it greeted this peer. */
  ownStream: string | undefined;
  /** When the neighbor last showed that it takes messages. Invariant: it only grows. */
  acknowledgedMs = Number.NEGATIVE_INFINITY;
  /** When the neighbor last said that bytes reach it. */
  readMs = Number.NEGATIVE_INFINITY;
  readonly pacer: Pacer;
  readonly holdings = new Holdings();
  readonly received = new Windows();
  private readonly sent = new Windows();
  /** Invariant: these wait for frames that the neighbor has not acknowledged yet. */
  private readonly watchers = new Fifo<Watcher>();
  /** Invariant: this is true exactly while the link is among the group's `due`. */
  private isDue = false;
  private readonly producers: Producer[] = [];
  /** A set of ranks. Invariant: it contains each producer that has a frame. */
  private woken = 0;
  /** The ranks of the producers that are woken when any bytes arrive. */
  private listening = 0;
  /** If messages and maps both have frames, the one that has not sent last goes first. */
  private lastDataRank: number = ranks.maps;
  private isRunning = false;
  private readonly notices = new Notices();
  private readonly pieces: Pieces;
  private readonly progress: Progress;
  private readonly trickle = new Trickle();
  private readonly growingDelay: GrowingDelay;
  private readonly peer: HostContext;

  /** @param offeredMs when this peer offered the extension. The neighbor answered after that. */
  constructor(
    private readonly context: ServiceContext,
    private readonly group: LinkGroup,
    readonly neighbor: Neighbor,
    readonly connection: Connection,
    readonly offeredMs: number,
    /** When the former link to this address last brought anything, if this peer has lost one. */
    readonly silentSinceMs: number | undefined,
  ) {
    const { peer } = context;
    this.peer = peer;
    connection.frameHandler = this;
    const isAnyNarrow = () => group.open.values().some(({ pacer }) => pacer.seemsNarrow);
    this.pacer = new Pacer(peer, connection, new SendLimit(peer, isAnyNarrow), () =>
      this.drained(),
    );
    this.pieces = new Pieces(peer);
    this.growingDelay = new GrowingDelay(peer.timers);
    this.progress = new Progress(peer, connection, () => this.sendRead(this.isHeldBack));
  }

  // Greeting

  greet(fields: Omit<Hello, 'type' | 'frames'>): void {
    const { bytes } = frameOf({ type: 'hello', ...fields, frames: knownFrames });
    // No frame may precede this one.
    if (!this.peer.connections.sendBytes(this.connection, bytes, false)) this.closeSoon();
  }

  greeted({ awakeMs, noHistory, stream }: Hello, start: Start): void {
    this.ownStream = stream;
    this.start = start;
    this.wantsHistory = noHistory !== true;
    this.startMs = this.offeredMs - awakeMs;
    this.pacer.limit.path.recordGreeting(this.peer.runtime.monotonicMs() - this.offeredMs);
  }

  // Sending

  /** The producer has work. It is asked for frames until it has none. */
  wake(producer: Producer, isForTurnEnd = true): void {
    this.producers[31 - Math.clz32(producer.rank)] = producer;
    // A producer that is woken already waits for room, or for the end of this turn.
    const isNews = (this.woken & producer.rank) === 0;
    this.woken |= producer.rank;
    if (isNews && isForTurnEnd) this.runSoon();
  }

  private runSoon(): void {
    if (this.isDue) return;
    this.isDue = true;
    if (this.group.due.push(this) === 1) this.context.turn.request(steps.links);
  }

  runAtTurnEnd(): void {
    this.run();
    this.isDue = false;
  }

  /** A producer that has just had no frame is asked again when any bytes arrive. */
  wakeWhenHeard({ rank }: Producer): void {
    this.listening |= rank;
  }

  /** The frames of this producer and of those before it go ahead of the lines that follow. */
  sendNow(producer: Producer): void {
    this.wake(producer, false);
    this.run(2 * producer.rank - 1);
  }

  /** Sends a single short frame ahead of the data. It is lost only with the connection. */
  send(message: StreamMessage, part?: Uint8Array): void {
    if (this.isClosed) return;
    this.notices.add(frameOf(message, part));
    this.sendNow(this.notices);
    if (this.notices.bytes > this.peer.limits.sendQueueBytesMax) this.closeSoon();
  }

  /** The neighbor reads nothing. The connection's handler must not run inside the present call. */
  private closeSoon(): void {
    this.peer.timers.create(() => this.close()).after(0);
  }

  /** Sends a frame behind this peer's own lines. @returns false if it is dropped. */
  forward({ bytes }: Frame): boolean {
    return this.peer.connections.sendBytes(this.connection, bytes, true);
  }

  /** Whether the connection takes a frame that is no data. */
  get hasRoom(): boolean {
    return this.peer.connections.hasRoom(this.connection, false);
  }

  /** Asks the woken producers for frames, by their ranks. Messages and maps take turns. */
  run(allowedRanks = controlRanks | dataRanks): void {
    if (this.isRunning) return;
    this.isRunning = true;
    const { connection, pacer, sent } = this;
    const { limits } = this.peer;
    while (this.woken !== 0 && !connection.isClosed) {
      let ready = this.woken & allowedRanks;
      if (connection.isFull) ready &= this.ranksWithRoom();
      if (!pacer.isIdle) ready &= controlRanks;
      if (sent.openBytes('messages') >= limits.streamWindowBytes) ready &= ~ranks.messages;
      if (ready >= ranks.maps && sent.openBytes('maps') >= limits.streamWindowBytes)
        ready &= ~ranks.maps;
      if (ready === 0) break;
      if (ready === dataRanks) ready &= ~this.lastDataRank;
      const rank = ready & -ready;
      this.woken &= ~rank;
      const producer = this.producers[31 - Math.clz32(rank)] as Producer;
      const isWide = 2 * limits.fastPartBytesMax <= pacer.limit.bytes;
      const frame = producer.next(isWide ? limits.fastPartBytesMax : limits.framePartBytesMax);
      if (frame === undefined) continue;
      this.woken |= rank;
      if (rank >= ranks.messages) this.writeData(frame, rank);
      else this.peer.connections.sendBytes(connection, frame.bytes, false);
    }
    this.isRunning = false;
  }

  private ranksWithRoom(): number {
    const hasDataRoom = this.peer.connections.hasRoom(this.connection, true);
    return (this.hasRoom ? controlRanks : 0) | (hasDataRoom ? dataRanks : 0);
  }

  private writeData({ bytes: head, body, onAcknowledged }: Frame, rank: number): void {
    const bytes = body === undefined ? head : [head, ...body];
    const length = body === undefined ? head.length : lengthOf(bytes);
    this.lastDataRank = rank;
    this.sent.count(rank === ranks.maps ? 'maps' : 'messages', length - binaryHeadBytes);
    if (onAcknowledged !== undefined) this.whenAcknowledged(onAcknowledged);
    this.pacer.add(bytes, length);
  }

  /** Calls back when the neighbor has acknowledged all messages that were sent so far. */
  whenAcknowledged(notify: () => void): void {
    if (this.sent.openBytes('messages') === 0) notify();
    else this.watchers.push({ ack: this.sent.complete, notify });
  }

  /** The connection, the pacer or a window may have room again. */
  drained(): void {
    if (this.pacer.hasWork) this.pacer.flush();
    if (this.woken !== 0) this.runSoon();
  }

  /** This peer ends, so only the system's buffers can still deliver what waits. */
  release(): void {
    this.pacer.release();
    this.drained();
  }

  get isClosed(): boolean {
    return this.connection.isClosed;
  }

  close(): void {
    if (!this.isClosed) this.peer.connections.closeAndNotify(this.connection, 'evicted');
  }

  /** @param busy the producers that have frames to send. */
  checkInvariants(busy: readonly Producer[]): void {
    this.sent.checkInvariants();
    this.received.checkInvariants();
    this.pacer.checkInvariants();
    const ack = this.watchers.at(0)?.ack;
    invariant(!ack || !this.sent.covers('messages', ack), 'only unacknowledged frames are watched');
    for (const { rank } of busy)
      invariant((this.woken & rank) !== 0, 'a producer with work is woken');
  }

  // Receiving

  frameReceived(payload: Buffer): void {
    const frame = decodeStreamMessage(payload);
    if (frame !== undefined) this.progress.frameReceived(frame.message.type);
    let problem: string | undefined;
    if (frame === undefined) problem = 'malformed stream message';
    else if (frame.message.type === 'piece') problem = this.receivePiece(frame.message, frame.part);
    else if (frame.message.type === 'ack') this.acknowledged(frame.message);
    else if (frame.message.type === 'read') this.confirmed(frame.message);
    else problem = this.group.onFrame(this, frame.message, frame.part, payload.length);
    if (problem !== undefined) this.refuseFrame(problem, payload);
  }

  private refuseFrame(problem: string, payload: Buffer): void {
    const { neighbor, peer } = this;
    peer.log.recordDropped(problem, payload.toString('latin1', 0, 64), neighbor.id, payload.length);
    this.context.trust.recordOffence(neighbor, 'invalid messages');
  }

  private receivePiece({ more }: StreamMessage<'piece'>, part: Buffer): string | undefined {
    const { pieces, connection } = this;
    const whole = pieces.add(part, more === true, connection.lastActiveMs);
    if (whole === undefined) return undefined;
    const frame = whole && decodeStreamMessage(whole);
    if (!frame) return 'malformed stream message';
    return this.group.onFrame(this, frame.message, frame.part, whole.length);
  }

  private acknowledged(ack: Ack): void {
    const { sent, watchers } = this;
    const before = sent.openBytes('messages');
    sent.apply(ack);
    if (sent.openBytes('messages') < before) this.acknowledgedMs = this.peer.runtime.monotonicMs();
    while (watchers.length > 0 && sent.covers('messages', (watchers.at(0) as Watcher).ack))
      watchers.shift()?.notify();
  }

  private confirmed(read: Read): void {
    this.readMs = this.peer.runtime.monotonicMs();
    // A neighbor whose listener is stuck still reads the maps, which is no reason to wait for it.
    if (read.isBusy !== true) this.acknowledgedMs = this.readMs;
    this.pacer.confirmed(read);
  }

  /** The neighbor's readers have worked at this time, so it will take more messages. */
  progressed(atMs: number): void {
    this.acknowledgedMs = Math.max(this.acknowledgedMs, atMs);
  }

  /** All bytes that were read from the neighbor, including those of an incomplete frame. */
  get heardBytes(): number {
    return this.connection.receivedBytes + this.connection.withheldBytes;
  }

  /** The frame that has just arrived was written at this time of the neighbor's clock. */
  frameWrittenAt(writtenAt: number): void {
    if (this.growingDelay.add(this.connection.lastActiveMs, this.heardBytes, writtenAt))
      this.group.onCongestion(this.neighbor);
  }

  chunkReceived(isBulk: boolean): void {
    const { pacer, connection } = this;
    if (this.trickle.add(connection.lastActiveMs, this.heardBytes, connection.isInFrame))
      this.group.onCongestion(this.neighbor);
    this.woken |= this.listening;
    this.listening = 0;
    if (this.woken !== 0 || pacer.hasWork) this.drained();
    this.progress.chunkReceived(isBulk);
  }

  /** Tells the neighbor that its messages are being read, although it must wait. */
  reportReading(): void {
    this.sendRead(false);
  }

  private sendRead(isHeldBack: boolean): void {
    const isBusy = isHeldBack || undefined;
    this.notices.replaceRead({ type: 'read', pieces: this.pieces.count, blockedMs: 0, isBusy });
    this.sendNow(this.notices);
  }

  /** Whether the neighbor must wait for an acknowledgement before it sends more messages. */
  get isHeldBack(): boolean {
    return this.received.openBytes('messages') >= this.peer.limits.streamWindowBytes;
  }
}
