/**
 * The flooded lines of one stream that have come before their turn. A line waits here until the
 * stream has reached it. Classic programs forward lines, but cannot say where a stream begins
 * or which lines are lost for good. So after some time the peer guesses, or reports a gap.
 *
 * A busy reader holds back batches, but no lines. So a hole is no sign of loss while a neighbor
 * with streams can still fill it, or say that it is lost.
 */

import type { Timer } from '@hearsay/common/node/timers';
import type { HostContext } from '../host-context.js';
import { unknownPast } from '../streams/past.js';
import type { Source } from '../streams/source.js';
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
    private readonly source: Source,
    private readonly startMs: number,
    private readonly isAllOwed: () => boolean,
  ) {
    this.timer = peer.timers.create((nowMs) => {
      if (this.mayStillFill(nowMs)) this.timer.after(peer.limits.stallMs);
      else this.giveUpHole();
    });
    stream.observe(this);
  }

  /**
   * Unless the peer learns in time where to begin, it begins at the lowest number it has seen.
   * @param canAsk whether a neighbor should tell it. The earlier messages are then a gap. So they
   * are if this peer may have forgotten its position, because it may be owed them.
   */
  awaitBeginning(number: number, waitMs: number, canAsk: boolean): void {
    if (canAsk || this.stream.mayBeForgotten) this.stream.markGapInexact();
    this.guess = Math.min(this.guess, number);
    if (!this.timer.isSet) this.timer.after(waitMs);
  }

  add(arrived: Arrived): void {
    const { lines } = this;
    const { limits, runtime } = this.peer;
    const { first } = arrived.batch;
    const before = lines.findLastIndex((line) => line.first <= first);
    const isFull = lines.length >= limits.earlyMessagesMax;
    const canComeAgain = this.source.current !== undefined || arrived.link !== undefined;
    if (lines[before]?.first === first || (isFull && canComeAgain)) return;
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

  /** The neighbor that has brought the line has the earlier messages, or waits for them too. */
  private mayStillFill(nowMs: number): boolean {
    const { lines, stream, source, peer } = this;
    if (lines[0] === undefined || stream.position.kind === 'unknown') return false;
    const { link, arrivedMs } = lines[0].arrived;
    if (nowMs >= arrivedMs + peer.settings.retentionMs) return false;
    if (source.current?.link.isHeldBack) return true;
    return link !== undefined && !link.isClosed && link.holdings.streams.get(stream) !== undefined;
  }

  private giveUpHole(): void {
    const { lines, stream } = this;
    if (stream.position.kind === 'unknown') {
      // A neighbor that knows the stream may have connected since the first line came.
      if (stream.position.isGapExact && this.source.knownLast > 0) {
        stream.markGapInexact();
        return this.timer.after(this.peer.limits.holeMs);
      }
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
