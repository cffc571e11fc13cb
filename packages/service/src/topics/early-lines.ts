/**
 * The flooded lines of one stream that have come before their turn. A line waits here until the
 * stream has reached it. Nodes without streams forward lines, but cannot say where a stream begins
 * or which lines are lost for good. So after some time the peer guesses, or reports a gap.
 */

import type { Timer } from '@hearsay/common/node/timers';
import type { HostContext } from '../host-context.js';
import { unknownPast } from '../streams/past.js';
import type { Arrived, Stream, StreamObserver } from '../streams/stream.js';

export class EarlyLines implements StreamObserver {
  /** These are sorted by number. `dueMs` is the time at which a hole before a line is given up. */
  private readonly lines: { first: number; arrived: Arrived; dueMs: number }[] = [];
  /** The beginning that the peer will choose if no neighbor names one. */
  private guess = Number.POSITIVE_INFINITY;
  /** The end of the log when the timer was set. Each progress restarts the wait. */
  private watchedNext = 0;
  private readonly timer: Timer;

  /** @param isAllOwed is asked late, because an author's lines can overtake its member record. */
  constructor(
    private readonly peer: HostContext,
    private readonly stream: Stream,
    private readonly startMs: number,
    private readonly isAllOwed: () => boolean,
  ) {
    this.timer = peer.timers.create(() => this.giveUpHole());
    stream.observe(this);
  }

  /**
   * Unless the peer learns in time where to begin, it begins at the lowest number it has seen.
   * @param canAsk whether a neighbor should tell it. The earlier messages are then a gap.
   */
  awaitBeginning(number: number, waitMs: number, canAsk: boolean): void {
    if (canAsk) this.stream.markGapInexact();
    this.guess = Math.min(this.guess, number);
    if (!this.timer.isSet) this.timer.after(waitMs);
  }

  /** @param hasSource whether a neighbor will send the line again if it is dropped here. */
  add(arrived: Arrived, hasSource: boolean): void {
    const { lines } = this;
    const { limits, runtime } = this.peer;
    const { first } = arrived.batch;
    const before = lines.findLastIndex((line) => line.first <= first);
    const isFull = lines.length >= limits.earlyMessagesMax;
    if (lines[before]?.first === first || (isFull && hasSource)) return;
    lines.splice(before + 1, 0, { first, arrived, dueMs: runtime.monotonicMs() + limits.holeMs });
    this.stream.judge(arrived);
    if (isFull) this.giveUpHole();
    else this.advanced();
  }

  /** Gives the stream the lines that it has reached, and drops those that it has passed. */
  advanced(): void {
    const { lines, stream, timer } = this;
    if (lines.length === 0) return timer.clear();
    if (stream.log.next !== this.watchedNext || !timer.isSet) timer.after(this.peer.limits.holeMs);
    this.watchedNext = stream.log.next;
    const reached: Arrived[] = [];
    let { next } = stream.position;
    while (lines[0] !== undefined && lines[0].first <= next) {
      const { arrived } = lines[0];
      lines.shift();
      if (arrived.batch.last >= next) reached.push(arrived);
      next = Math.max(next, arrived.batch.last + 1);
    }
    if (lines.length === 0) timer.clear();
    if (reached.length > 0) stream.addEarly(reached);
  }

  stopped(): void {
    this.lines.length = 0;
    this.timer.clear();
  }

  private giveUpHole(): void {
    const { lines, stream } = this;
    if (stream.position.kind === 'unknown') {
      // The guess holds only for this peer. A neighbor that is older may have missed messages.
      const past = { ...unknownPast, lastMs: this.startMs - 1, isGuess: true };
      if (stream.position.isGapExact)
        return this.isAllOwed() ? stream.begin() : stream.begin(this.guess, past);
      stream.begin();
    }
    const lastMs = this.peer.runtime.monotonicMs();
    if (lines[0] !== undefined) stream.skipTo(lines[0].first, { ...unknownPast, lastMs });
    // The next hole has waited as well. Otherwise each hole would add to the delay.
    if (lines[0] !== undefined) this.timer.set(lines[0].dueMs);
  }
}
