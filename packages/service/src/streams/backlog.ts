/**
 * Decides for which neighbors a publisher waits. No single one can stop it for long:
 * - it waits while all subscribers have more than the send buffer to read;
 * - it also waits for a neighbor that is about to lose messages, but only half of the time;
 * - it does not wait for a neighbor that has stopped reading.
 */

import type { HostContext } from '../host-context.js';
import type { Sender } from './sender.js';
import type { Senders } from './senders.js';
import type { Stream } from './stream.js';

const nobody: readonly Sender[] = [];

export class Backlog {
  awaited = nobody;
  private checkedMs = 0;
  /** Since when some neighbor has had more than the send buffer to read at each check. */
  private behindSinceMs = Number.POSITIVE_INFINITY;

  constructor(
    private readonly context: HostContext,
    private readonly senders: Senders,
    private readonly stream: Stream,
    private readonly bufferBytes: number,
  ) {}

  /** The bytes that have yet to be sent to the neighbors that still read. */
  get unsentBytes(): number {
    const nowMs = this.context.runtime.monotonicMs();
    return this.senders.all.reduce((sum, one) => sum + (this.unreadBytesOf(one, nowMs) ?? 0), 0);
  }

  /** Usually each neighbor has been sent everything, which needs no further thought. */
  check(): void {
    const { all } = this.senders;
    const { next } = this.stream.log;
    for (let at = 0; at < all.length; at += 1) {
      const sender = all[at] as Sender;
      if ((sender.unsentIn(this.stream) ?? 0) < next) return this.weigh();
      sender.lag.position = next;
      sender.lag.wasComplete = true;
      if (sender.lag.state === 'left-behind') sender.lag.state = 'keeping-up';
    }
    if (this.behindSinceMs < Infinity) this.weigh();
  }

  private weigh(): void {
    const { runtime, limits } = this.context;
    const { bufferBytes, stream } = this;
    const nowMs = runtime.monotonicMs();
    const behind: Sender[] = [];
    const farBehind: Sender[] = [];
    let isAnyReady = false;
    const isWaitLong = nowMs - this.behindSinceMs > limits.holdMs;
    for (const sender of this.senders.all) {
      const bytes = this.unreadBytesOf(sender, nowMs);
      const { lag } = sender;
      const wasWaitedFor = lag.state === 'waited-for';
      lag.debtMs = Math.max(0, lag.debtMs + (wasWaitedFor ? 1 : -1) * (nowMs - this.checkedMs));
      if (wasWaitedFor) lag.state = 'keeping-up';
      if (bytes === undefined) continue;
      if (bytes <= bufferBytes) lag.state = 'keeping-up';
      else if (lag.debtMs > limits.holdMs) lag.state = 'left-behind';
      if (lag.state === 'keeping-up' && bytes > stream.retentionBytes / 4) farBehind.push(sender);
      // A neighbor that has wanted no message so far loses nothing while the publisher waits. After
      // a long wait it counts as a reader, since a waiting message may be on one of its topics.
      const interest = sender.selection?.interest ?? 'shown';
      if (bytes > bufferBytes) behind.push(sender);
      else isAnyReady ||= interest === 'shown' || (interest === 'possible' && isWaitLong);
    }
    this.checkedMs = nowMs;
    this.behindSinceMs = behind.length > 0 ? Math.min(this.behindSinceMs, nowMs) : Infinity;
    // If all neighbors are slow, none of them is to blame.
    if (isAnyReady) for (const { lag } of farBehind) lag.state = 'waited-for';
    this.awaited = isAnyReady ? farBehind : behind;
  }

  /** Undefined for a neighbor that has stopped reading. */
  private unreadBytesOf(sender: Sender, nowMs: number): number | undefined {
    const { log } = this.stream;
    const { lag } = sender;
    const wanted = sender.unsentIn(this.stream);
    const position = wanted || lag.position;
    // The pacer also sends to a silent neighbor, which is no progress of that neighbor.
    const hasMoved =
      position !== lag.position && sender.link.connection.lastActiveMs >= lag.movedMs;
    if (hasMoved || lag.wasComplete) lag.movedMs = nowMs;
    lag.position = position;
    lag.wasComplete = position >= log.next;
    if (lag.wasComplete) return 0;
    const activeMs = Math.max(lag.movedMs, wanted ? sender.link.acknowledgedMs : 0);
    if (nowMs - activeMs > this.context.limits.stallMs) return undefined;
    return log.isEmpty ? log.offset : log.bytesFrom(position);
  }
}
