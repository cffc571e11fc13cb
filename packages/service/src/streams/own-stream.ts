/**
 * The stream that this peer writes. A single message leaves at the end of its turn. If messages
 * follow each other closely, a batch stays open while the next turns bring more, so that they share
 * one write.
 *
 * The peer stops taking messages while its subscribers are too far behind, but no single one can
 * stop it for long:
 * - it waits while all subscribers have more than the send buffer to read;
 * - it also waits for a neighbor that is about to lose messages, but only half of the time;
 * - it does not wait for a neighbor that has stopped reading.
 */
import type { HostContext } from '@hearsay/common/node/service';
import type { Timer } from '@hearsay/common/node/timers';
import { type Batch, BatchWriter, type NewEntry } from '../wire/batch.js';
import type { Sender } from './sender.js';
import type { Senders } from './senders.js';
import type { Stream } from './stream.js';
import { type NewBatch, type Stored, topicsOf } from './stream-log.js';
import { add } from './totals.js';

/** This is told how many more bytes of a message a neighbor has acknowledged. */
export type SentListener = (bytes: number) => void;

interface Lag {
  position: number;
  wasComplete: boolean;
  /** When the neighbor last moved, or had nothing to read. */
  movedMs: number;
  /** The time that the others have waited for it, less the time that they have not. */
  debtMs: number;
  /** A neighbor that has used up the others' patience is left behind until it has caught up. */
  state: 'keeping-up' | 'waited-for' | 'left-behind';
}

const noLag: Lag = {
  position: 1,
  wasComplete: true,
  movedMs: 0,
  debtMs: 0,
  state: 'keeping-up',
};

const recheckMs = 50;
/** An open batch leaves when so many turns in a row have brought no message. */
const idleTurnsMax = 3;

export class OwnStream {
  /** Whether the publisher must wait. `onRoom` follows. */
  isFull = false;
  onRoom: (() => void) | undefined;
  /** The time of day on the latest batch. */
  sentAt = 0;
  private readonly writer = new BatchWriter();
  private topics: Stored['topics'] = '';
  private openedMs = 0;
  /** The end of the turn after the last batch, whose writes may take longer than `batchMs`. */
  private writtenMs = Number.NEGATIVE_INFINITY;
  private idleTurns = 0;
  private turnBytes = 0;
  /** The bytes that were added since the stream has become full. */
  private excessBytes = 0;
  private readonly bufferBytes: number;
  /** A small retention needs small batches, because it evicts them whole. */
  private readonly batchBytes: number;
  private listeners: { bytes: number; onSent: SentListener }[] = [];
  private readonly lags = new WeakMap<Sender, Lag>();
  private checkedMs = 0;
  private checkedNext = 1;
  /** Since when some neighbor has had more than the send buffer to read at each check. */
  private behindSinceMs = Number.POSITIVE_INFINITY;
  private readonly timer: Timer;

  /** @param sign is undefined unless the network signs its messages. */
  constructor(
    private readonly context: HostContext,
    private readonly senders: Senders,
    readonly stream: Stream,
    private readonly sign: ((text: string) => string) | undefined,
    private readonly addToLog: (batch: NewBatch, parts: readonly Uint8Array[]) => Stored,
  ) {
    const { limits, settings } = context;
    this.bufferBytes = Math.min(limits.sendBufferBytes, settings.retentionBytes / 8);
    const fittingBytes = Math.max(this.bufferBytes / 8, limits.framePartBytesMax);
    this.batchBytes = Math.min(limits.batchBytesMax, fittingBytes);
    this.timer = context.timers.create(() => this.check());
  }

  /** Whether `add` may be called although the stream is full, to save a waiting message a copy. */
  takesExcess(bytes: number): boolean {
    return this.excessBytes + bytes <= this.bufferBytes;
  }

  /** Makes the publisher wait for the end of this turn, even with a long message. */
  fillTurn(): void {
    this.isFull = true;
    this.excessBytes = Number.POSITIVE_INFINITY;
  }

  /** The number of the next message. */
  get next(): number {
    return this.stream.log.next + this.writer.count;
  }

  /** Copies a message into the open batch. @param bytes the size of the content. */
  add(entry: NewEntry, bytes: number, onSent?: SentListener): void {
    const { runtime, limits } = this.context;
    const { writer } = this;
    const { topic = '' } = entry;
    if (this.isFull) this.excessBytes += bytes;
    if (writer.count > 0 && !this.hasRoomFor(bytes)) this.sealFull(0);
    if (writer.count === 0) {
      this.sentAt = Math.round(runtime.wallMs());
      this.openedMs = runtime.monotonicMs();
      this.topics = topic;
      runtime.requestBatchEnd();
    } else if (topic !== this.topics) {
      if (typeof this.topics === 'string') this.topics = new Map([[this.topics, writer.count]]);
      add(this.topics, topic, 1);
    }
    writer.add(entry, bytes, bytes >= limits.framePartBytesMax);
    this.idleTurns = 0;
    if (onSent !== undefined) this.listeners.push({ bytes, onSent });
    // The next message probably has the same size, and should not begin a batch as the turn ends.
    if (!this.hasRoomFor(bytes) || writer.count >= limits.batchMessagesMax) this.sealFull(bytes);
  }

  /** A long message never shares its batch. */
  private hasRoomFor(bytes: number): boolean {
    const { framePartBytesMax } = this.context.limits;
    return bytes < framePartBytesMax && this.writer.bytes + bytes <= this.batchBytes;
  }

  /** After a few batches the turn must end, so that a loop cannot starve the sockets. */
  private sealFull(lastBytes: number): void {
    const { framePartBytesMax } = this.context.limits;
    this.turnBytes += Math.max(lastBytes, this.writer.bytes, framePartBytesMax);
    this.isFull ||= this.turnBytes >= this.bufferBytes / 8;
    this.seal();
  }

  /** Adds a message that has been sent as a numbered line. `seal` must precede its writing. */
  addLine(batch: Batch, body?: Buffer, onSent?: SentListener): void {
    const parts = [Buffer.from(`${batch.header}\n`), ...(body ? [body] : [])];
    const stored = this.store(batch.first, batch.header, topicsOf(batch, 0), parts);
    if (onSent !== undefined) watch(stored, [{ bytes: body?.length ?? 0, onSent }]);
  }

  /** Ends the current batch, unless the next turn may bring more messages for it. */
  endTurn(): void {
    const { runtime, limits, settings } = this.context;
    if (this.writer.count === 0) {
      if (this.writtenMs === Number.POSITIVE_INFINITY) this.writtenMs = runtime.monotonicMs();
      return;
    }
    const isLoaded = this.openedMs - this.writtenMs < limits.batchMs;
    const mayWait = isLoaded && !settings.yieldsAfterEachMessage && this.idleTurns < idleTurnsMax;
    if (mayWait && runtime.monotonicMs() - this.openedMs < limits.batchMs) this.idleTurns += 1;
    else this.seal();
    runtime.requestBatchEnd();
  }

  /** Ends the current batch. */
  seal(): void {
    const { writer, listeners, sentAt, next } = this;
    if (writer.count === 0) return;
    const { author, run, log } = this.stream;
    const head = { author, run, first: log.next, sentAt };
    const { header, parts } = writer.finish(head, this.sign);
    const stored = this.store(next - 1, header, this.topics, parts);
    if (listeners.length > 0) watch(stored, listeners.splice(0));
  }

  private store(last: number, header: string, topics: Stored['topics'], parts: Uint8Array[]) {
    const publishedMs = this.context.runtime.monotonicMs();
    this.writtenMs = Number.POSITIVE_INFINITY;
    const batch = { last, header, topics, publishedMs, refused: undefined };
    return this.addToLog(batch, parts);
  }

  /** The bytes that have yet to be sent to the neighbors that still read. */
  get unsentBytes(): number {
    const nowMs = this.context.runtime.monotonicMs();
    const senders = [...this.senders.values()];
    return senders.reduce(
      (sum, one) => sum + (this.unreadBytesOf(one, nowMs) ?? 0),
      this.writer.bytes,
    );
  }

  /** Decides whether the peer may go on. This follows each turn and each acknowledgement. */
  check(): void {
    const { runtime, limits, settings } = this.context;
    this.turnBytes = 0;
    if (!this.isFull && this.checkedNext === this.stream.log.next) return;
    this.checkedNext = this.stream.log.next;
    const nowMs = runtime.monotonicMs();
    const { bufferBytes } = this;
    const farBehind: Lag[] = [];
    let isAnyReading = false;
    let isAnyReady = false;
    let isAnyBehind = false;
    const isWaitLong = nowMs - this.behindSinceMs > limits.holdMs;
    for (const sender of this.senders.values()) {
      const bytes = this.unreadBytesOf(sender, nowMs);
      const lag = this.lags.get(sender) as Lag;
      const wasWaitedFor = lag.state === 'waited-for';
      lag.debtMs = Math.max(0, lag.debtMs + (wasWaitedFor ? 1 : -1) * (nowMs - this.checkedMs));
      if (wasWaitedFor) lag.state = 'keeping-up';
      if (bytes === undefined) continue;
      if (bytes <= bufferBytes) lag.state = 'keeping-up';
      else if (lag.debtMs > limits.holdMs) lag.state = 'left-behind';
      if (lag.state === 'keeping-up' && bytes > settings.retentionBytes / 4) farBehind.push(lag);
      // A neighbor that has wanted no message so far loses nothing while the publisher waits. After
      // a long wait it counts as a reader, since a waiting message may be on one of its topics.
      const interest = sender.selection?.interest ?? 'shown';
      const isIdle = interest === 'none' || (interest === 'possible' && !isWaitLong);
      if (bytes <= bufferBytes && isIdle) continue;
      isAnyBehind ||= bytes > bufferBytes;
      isAnyReady ||= bytes <= bufferBytes;
      isAnyReading = true;
    }
    this.checkedMs = nowMs;
    this.behindSinceMs = isAnyBehind ? Math.min(this.behindSinceMs, nowMs) : Infinity;
    // If all neighbors are slow, none of them is to blame.
    if (isAnyReady) for (const lag of farBehind) lag.state = 'waited-for';
    const wasFull = this.isFull;
    this.isFull = isAnyReady ? farBehind.length > 0 : isAnyReading;
    if (this.isFull) this.timer.after(recheckMs);
    else if (wasFull) {
      this.excessBytes = 0;
      this.onRoom?.();
    }
  }

  /** Undefined for a neighbor that has stopped reading. */
  private unreadBytesOf(sender: Sender, nowMs: number): number | undefined {
    const { limits } = this.context;
    const { log } = this.stream;
    if (!this.lags.has(sender)) this.lags.set(sender, { ...noLag });
    const lag = this.lags.get(sender) as Lag;
    const wanted = sender.unsentIn(this.stream);
    const position = wanted || lag.position;
    if (position !== lag.position || lag.wasComplete) lag.movedMs = nowMs;
    lag.position = position;
    lag.wasComplete = position >= log.next;
    if (lag.wasComplete) return 0;
    const activeMs = Math.max(lag.movedMs, wanted ? sender.channel.acknowledgedMs : 0);
    if (nowMs - activeMs > limits.stallMs) return undefined;
    return log.isEmpty ? log.offset : log.bytesFrom(position);
  }
}

function watch(stored: Stored, listeners: readonly { bytes: number; onSent: SentListener }[]) {
  stored.onSent = (before, after) => {
    for (const { bytes, onSent } of listeners)
      onSent(Math.floor(bytes * after) - Math.floor(bytes * before));
  };
}
