/**
 * Shares the node's time between connections. Node delivers all data of one socket before the next,
 * so a flood over forty connections would delay every timer.
 *
 * Small chunks are delivered at once. A connection with a large chunk is paused, and after each
 * poll the chunks are delivered in slices, in turn, for a limited time. Timers, new connections and
 * small messages come before the next turn.
 *
 * The chunks of long frames are not sliced, and they wait only if the node is busy. While the node
 * catches up after the work of its program, no chunk waits.
 */

import { LIMITS } from '@hearsay/common/limits';
import { realTime } from '../system/real-time.js';
import type { EventLoop } from './event-loop.js';

const { smallChunkBytesMax, sliceBytesMax, turnMs } = LIMITS;
/** For this part of a turn, the large chunks of long frames are delivered at once. */
const bulkMs = turnMs / 10;
/** Until chunks have taken this long, no turn is scheduled only to start the count again. */
const uncountedMs = bulkMs / 5;

export interface ReadSource {
  /** Whether it carries long frames. */
  readonly isBulk?: boolean;
  deliver(bytes: Uint8Array): void;
  /** All held bytes were delivered: read on. */
  resume(): void;
}

export class FairReader {
  /** One chunk per paused connection, in the order of their turns. */
  private readonly pending = new Map<ReadSource, Uint8Array>();
  /** Milliseconds spent since the last turn on chunks that did not wait. */
  private spentMs = 0;
  private isTurnScheduled = false;
  /** Whether this poll has accepted a connection. */
  private hasAccepted = false;
  /** Since when every poll has accepted one. */
  private acceptingSinceMs: number | undefined;
  private turnCallbacks: (() => void)[] = [];

  constructor(private readonly eventLoop?: EventLoop) {}

  /**
   * @param chunk may be overwritten after this call.
   * @returns false if the chunk is held: stop reading until `resume` is called.
   */
  take(source: ReadSource, chunk: Uint8Array): boolean {
    const startMs = realTime.monotonicMs();
    this.eventLoop?.turned(startMs);
    const held = this.pending.get(source);
    if (held !== undefined || !this.mayPass(source, chunk)) {
      this.pending.set(source, Buffer.concat(held ? [held, chunk] : [chunk]));
      this.scheduleTurn();
      return false;
    }
    source.deliver(chunk);
    this.spentMs += realTime.monotonicMs() - startMs;
    if (this.spentMs >= uncountedMs) this.scheduleTurn();
    return true;
  }

  private mayPass({ isBulk = false }: ReadSource, chunk: Uint8Array): boolean {
    if (this.eventLoop?.isCatchingUp) return true;
    if (chunk.length <= smallChunkBytesMax) return this.spentMs < turnMs;
    return isBulk && this.spentMs < bulkMs && this.pending.size === 0 && !this.hasAccepted;
  }

  /**
   * Each poll accepts at most one connection. While clients are waiting, large chunks are delayed
   * (but not for longer than one turn), so that clients need not wait for a whole turn each.
   */
  connectionAccepted(): void {
    this.hasAccepted = true;
    if (this.pending.size > 0) this.scheduleTurn();
  }

  hasPending(source: ReadSource): boolean {
    return this.pending.has(source);
  }

  /**
   * Calls back after the input of the next poll has been handled, within the limits of one turn.
   */
  afterTurn(callback: () => void): void {
    // A turn that is already scheduled may belong to the previous poll.
    realTime.setImmediate(() => {
      if (this.isTurnScheduled) this.turnCallbacks.push(callback);
      else callback();
    });
  }

  private scheduleTurn(): void {
    if (this.isTurnScheduled) return;
    this.isTurnScheduled = true;
    realTime.setImmediate(() => this.runTurn());
  }

  private runTurn(): void {
    this.isTurnScheduled = false;
    const startMs = realTime.monotonicMs();
    if (this.isAccepting(startMs) && this.pending.size > 0) return this.scheduleTurn();
    this.spentMs = 0;
    const endMs = startMs + turnMs;
    // A source that is added again moves to the end and is visited again.
    for (const [source, chunk] of this.pending) {
      this.pending.delete(source);
      const length = source.isBulk ? chunk.length : sliceBytesMax;
      source.deliver(chunk.subarray(0, length));
      if (chunk.length > length) this.pending.set(source, chunk.subarray(length));
      else source.resume();
      if (realTime.monotonicMs() >= endMs) break;
    }
    if (this.pending.size > 0) this.scheduleTurn();
    for (const callback of this.turnCallbacks.splice(0)) callback();
  }

  private isAccepting(nowMs: number): boolean {
    if (!this.hasAccepted) {
      this.acceptingSinceMs = undefined;
      return false;
    }
    this.hasAccepted = false;
    this.acceptingSinceMs ??= nowMs;
    if (nowMs - this.acceptingSinceMs < turnMs) return true;
    this.acceptingSinceMs = undefined;
    return false;
  }
}
