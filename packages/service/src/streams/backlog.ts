/**
 * Decides for which neighbors a publisher waits. No single one can stop it for long:
 * - it waits while all subscribers have more than the send buffer to read;
 * - it also waits for a neighbor that is about to lose messages, but only half of the time;
 * - it does not wait for a neighbor that has stopped reading.
 */

import type { HostContext } from '../host-context.js';
import type { Retention } from './retention.js';
import type { Sender } from './sender.js';
import type { Senders } from './senders.js';
import type { Stream } from './stream.js';

/** How far a neighbor is behind in this peer's own stream. */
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

const none: readonly Sender[] = [];

export class Backlog {
  awaited = none;
  private readonly lags = new WeakMap<Sender, Lag>();
  private checkedMs = 0;
  /** Since when some neighbor has had more than the send buffer to read at each check. */
  private behindSinceMs = Number.POSITIVE_INFINITY;

  constructor(
    private readonly peer: HostContext,
    private readonly senders: Senders,
    private readonly retention: Retention,
    private readonly stream: Stream,
    private readonly bufferBytes: number,
  ) {}

  /** The bytes that have yet to be sent to the neighbors that still read. */
  get unsentBytes(): number {
    const nowMs = this.peer.runtime.monotonicMs();
    const { stream } = this;
    // A neighbor may have got the messages from another peer.
    const lacks = ({ held }: Sender) => (held.get(stream)?.last ?? 0) < stream.log.next - 1;
    const lacking = this.senders.all.filter(lacks);
    return lacking.reduce((sum, one) => sum + (this.updateLag(one, nowMs) ?? 0), 0);
  }

  /**
   * Usually each neighbor has been sent everything, which needs no further thought.
   * @param isAwaitedByAll whether every neighbor wants the message that is next to be published.
   */
  check(isAwaitedByAll: boolean): void {
    const { all } = this.senders;
    const { next } = this.stream.log;
    for (let at = 0; at < all.length; at += 1) {
      const sender = all[at] as Sender;
      if ((sender.unsentIn(this.stream) ?? 0) < next) return this.weigh(isAwaitedByAll);
      const lag = this.lagOf(sender);
      lag.position = next;
      lag.wasComplete = true;
      if (lag.state === 'left-behind') lag.state = 'keeping-up';
    }
    if (this.behindSinceMs < Infinity) this.weigh(isAwaitedByAll);
  }

  private lagOf(sender: Sender): Lag {
    return this.lags.getOrInsertComputed(sender, () => ({
      position: 1,
      wasComplete: true,
      movedMs: 0,
      debtMs: 0,
      state: 'keeping-up',
    }));
  }

  private weigh(isAwaitedByAll: boolean): void {
    const { runtime, limits } = this.peer;
    const { bufferBytes, retention } = this;
    const nowMs = runtime.monotonicMs();
    const behind: Sender[] = [];
    const farBehind: Sender[] = [];
    let isAnyReady = false;
    const isWaitLong = nowMs - this.behindSinceMs > limits.holdMs;
    for (const sender of this.senders.all) {
      const bytes = this.updateLag(sender, nowMs);
      const lag = this.lagOf(sender);
      const wasWaitedFor = lag.state === 'waited-for';
      lag.debtMs = Math.max(0, lag.debtMs + (wasWaitedFor ? 1 : -1) * (nowMs - this.checkedMs));
      if (wasWaitedFor) lag.state = 'keeping-up';
      if (bytes === undefined) continue;
      if (bytes <= bufferBytes) lag.state = 'keeping-up';
      else if (lag.debtMs > limits.holdMs) lag.state = 'left-behind';
      if (lag.state === 'keeping-up' && bytes > retention.sizeBytes / 4) farBehind.push(sender);
      // A neighbor that has wanted no message so far loses nothing while the publisher waits. After
      // a long wait it counts as a reader, if a waiting message may be for it.
      const interest = sender.selection?.interest ?? 'shown';
      const mayWait = interest === 'possible' || isAwaitedByAll;
      if (bytes > bufferBytes) behind.push(sender);
      else isAnyReady ||= interest === 'shown' || (mayWait && isWaitLong);
    }
    this.checkedMs = nowMs;
    this.behindSinceMs = behind.length > 0 ? Math.min(this.behindSinceMs, nowMs) : Infinity;
    // If all neighbors are slow, none of them is to blame.
    if (isAnyReady) for (const one of farBehind) this.lagOf(one).state = 'waited-for';
    this.awaited = isAnyReady ? farBehind : behind;
  }

  /** @returns the bytes that the neighbor has yet to read, or undefined if it has stopped. */
  private updateLag(sender: Sender, nowMs: number): number | undefined {
    const { log } = this.stream;
    const lag = this.lagOf(sender);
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
    if (nowMs - activeMs > this.peer.limits.stallMs) return undefined;
    return log.isEmpty ? log.offset : log.bytesFrom(position);
  }
}
