/**
 * The stream that this peer writes. The messages of one turn form a batch. The peer stops taking
 * messages while its neighbors are too far behind, but no single neighbor can stop it for long:
 * - it waits while all neighbors have more than the send buffer to read;
 * - it also waits for a neighbor that is about to lose messages, but only half of the time;
 * - it does not wait for a neighbor that has stopped reading.
 */
import type { HostContext } from '@hearsay/common/node/service';
import type { Timer } from '@hearsay/common/node/timers';
import {
  type Batch,
  type BatchHead,
  type Entry,
  encodeBatch,
  entryBytesMax,
} from '../wire/batch.js';
import type { Sender } from './sender.js';
import type { Stream } from './stream.js';
import type { Stored } from './stream-log.js';

export interface OwnStreamHost {
  readonly context: HostContext;
  readonly senders: ReadonlyMap<unknown, Sender>;
  readonly sign: ((text: string) => string) | undefined;
  /** Adds a batch of this peer to its log. */
  store(stream: Stream, batch: Batch, body?: Uint8Array): Stored;
}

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

export class OwnStream {
  /** Whether `add` must not be called now. `onRoom` follows. */
  isFull = false;
  onRoom: (() => void) | undefined;
  private entries: Entry[] = [];
  private bytes = 0;
  private turnBytes = 0;
  private readonly bufferBytes: number;
  private sentAt = 0;
  private listeners: { bytes: number; onSent: SentListener }[] = [];
  private readonly lags = new WeakMap<Sender, Lag>();
  private checkedMs = 0;
  private readonly timer: Timer;

  constructor(
    private readonly host: OwnStreamHost,
    readonly stream: Stream,
  ) {
    const { limits, settings } = host.context;
    this.bufferBytes = Math.min(limits.sendBufferBytes, settings.retentionBytes / 8);
    this.timer = host.context.timers.create(() => this.check());
  }

  /** The place of the next message. */
  get head(): BatchHead {
    const { author, run, log } = this.stream;
    const sentAt = this.entries.length > 0 ? this.sentAt : this.host.context.runtime.wallMs();
    return { author, run, first: log.next + this.entries.length, sentAt };
  }

  /** @param bytes the size of the content. */
  add(entry: Entry, bytes: number, onSent?: SentListener): void {
    const { runtime, limits } = this.host.context;
    if (bytes >= limits.batchBytesMax) this.seal();
    if (this.entries.length === 0) {
      this.sentAt = Math.round(runtime.wallMs());
      runtime.requestBatchEnd();
    }
    this.entries.push(entry);
    this.bytes += bytes + entryBytesMax + (entry.topic?.length ?? 0);
    if (onSent !== undefined) this.listeners.push({ bytes, onSent });
    if (this.bytes < limits.batchBytesMax && this.entries.length < limits.batchMessagesMax) return;
    // After a few batches the turn must end, so that a loop cannot starve the sockets.
    this.turnBytes += Math.max(this.bytes, limits.batchBytesMax);
    this.isFull = this.turnBytes >= this.bufferBytes / 8;
    this.seal();
  }

  /** Adds a message that has been sent as a numbered line. `seal` must precede its writing. */
  addLine(batch: Batch, body?: Buffer, onSent?: SentListener): void {
    const stored = this.host.store(this.stream, batch, body);
    if (onSent !== undefined) watch(stored, [{ bytes: body?.length ?? 0, onSent }]);
  }

  /** Ends the current batch. */
  seal(): void {
    const { entries, listeners, stream, host, sentAt } = this;
    if (entries.length === 0) return;
    const head = { author: stream.author, run: stream.run, first: stream.log.next, sentAt };
    const { header, body } = encodeBatch(head, entries, host.sign);
    [this.entries, this.listeners, this.bytes] = [[], [], 0];
    const stored = host.store(stream, { ...head, form: 'Batch', header, entries }, body);
    if (listeners.length > 0) watch(stored, listeners);
  }

  /** The bytes that have yet to be sent to the neighbors that still read. */
  get unsentBytes(): number {
    const senders = [...this.host.senders.values()];
    return senders.reduce((sum, one) => sum + (this.unreadBytesOf(one) ?? 0), this.bytes);
  }

  /** Decides whether the peer may go on. This follows each turn and each acknowledgement. */
  check(): void {
    const { runtime, limits, settings } = this.host.context;
    const nowMs = runtime.monotonicMs();
    const { bufferBytes } = this;
    this.turnBytes = 0;
    const farBehind: Lag[] = [];
    let isAnyReading = false;
    let isAnyReady = false;
    for (const sender of this.host.senders.values()) {
      const bytes = this.unreadBytesOf(sender);
      const lag = this.lags.get(sender) as Lag;
      const wasWaitedFor = lag.state === 'waited-for';
      lag.debtMs = Math.max(0, lag.debtMs + (wasWaitedFor ? 1 : -1) * (nowMs - this.checkedMs));
      if (wasWaitedFor) lag.state = 'keeping-up';
      if (bytes === undefined) continue;
      if (bytes <= bufferBytes) lag.state = 'keeping-up';
      else if (lag.debtMs > limits.holdMs) lag.state = 'left-behind';
      if (lag.state === 'keeping-up' && bytes > settings.retentionBytes / 4) farBehind.push(lag);
      isAnyReady ||= bytes <= bufferBytes;
      isAnyReading = true;
    }
    this.checkedMs = nowMs;
    // If all neighbors are slow, none of them is to blame.
    if (isAnyReady) for (const lag of farBehind) lag.state = 'waited-for';
    const wasFull = this.isFull;
    this.isFull = isAnyReady ? farBehind.length > 0 : isAnyReading;
    if (this.isFull) this.timer.after(recheckMs);
    else if (wasFull) this.onRoom?.();
  }

  /** Undefined for a neighbor that has stopped reading. */
  private unreadBytesOf(sender: Sender): number | undefined {
    const { runtime, limits } = this.host.context;
    const { log } = this.stream;
    const nowMs = runtime.monotonicMs();
    const lag = this.lags.get(sender) ?? { ...noLag };
    this.lags.set(sender, lag);
    const wanted = sender.positionIn(this.stream);
    const position = wanted || lag.position;
    if (position !== lag.position || lag.wasComplete) lag.movedMs = nowMs;
    lag.position = position;
    lag.wasComplete = position >= log.next;
    if (lag.wasComplete) return 0;
    const activeMs = Math.max(lag.movedMs, wanted ? sender.channel.acknowledgedMs : 0);
    if (nowMs - activeMs > limits.stallMs) return undefined;
    return log.offset - (log.find(Math.max(position, log.first))?.offset ?? 0);
  }
}

function watch(stored: Stored, listeners: readonly { bytes: number; onSent: SentListener }[]) {
  stored.onSent = (before, after) => {
    for (const { bytes, onSent } of listeners)
      onSent(Math.floor(bytes * after) - Math.floor(bytes * before));
  };
}
