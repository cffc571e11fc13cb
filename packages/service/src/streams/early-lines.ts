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
import type { Members } from '../members/members.js';
import { unknownPast } from './past.js';
import type { KnownStream } from './source.js';
import type { Arrived } from './stream.js';

export class EarlyLines {
  /** These are sorted by number. `dueMs` is the time at which a hole before a line is given up. */
  private readonly lines: { first: number; arrived: Arrived; dueMs: number }[] = [];
  /** The beginning that the peer will choose if no neighbor names one. */
  private guess = Number.POSITIVE_INFINITY;
  /** The stream's position when the timer was set. Each progress restarts the wait. */
  private watchedNext = 0;
  private readonly timer: Timer;

  /** @param onTimeout is called when the wait has ended, so that the stream may have new steps. */
  constructor(
    private readonly peer: HostContext,
    private readonly known: KnownStream,
    private readonly members: Members,
    private readonly startMs: number,
    onTimeout: () => void,
  ) {
    this.timer = peer.timers.create((nowMs) => {
      if (known.stream.isStopped) return;
      if (this.mayStillFill(nowMs)) return this.timer.after(peer.limits.stallMs);
      this.giveUpHole();
      onTimeout();
    });
  }

  /**
   * Unless the peer learns in time where to begin, it begins at the lowest number it has seen.
   * @param canAsk whether a neighbor should tell it. The earlier messages are then a gap. So they
   * are if this peer may have forgotten its position, because it may be owed them.
   */
  awaitBeginning(number: number, waitMs: number, canAsk: boolean): void {
    const { stream } = this.known;
    if (canAsk || stream.mayBeForgotten) stream.markGapInexact();
    this.guess = Math.min(this.guess, number);
    if (!this.timer.isSet) this.timer.after(waitMs);
  }

  /** @returns false if the line is dropped. */
  add(arrived: Arrived): boolean {
    const { lines } = this;
    const { limits, runtime } = this.peer;
    const { first } = arrived.batch;
    const before = lines.findLastIndex((line) => line.first <= first);
    const isFull = lines.length >= limits.earlyMessagesMax;
    const canComeAgain = this.known.source.isExpected || arrived.link !== undefined;
    if (lines[before]?.first === first || (isFull && canComeAgain)) return false;
    lines.splice(before + 1, 0, {
      first,
      arrived,
      dueMs: runtime.monotonicMs() + limits.missingLineMs,
    });
    if (isFull) this.giveUpHole();
    return true;
  }

  /** Gives the stream the lines that it has reached, and drops those that it has passed. */
  release(): void {
    const { lines, timer } = this;
    const { stream } = this.known;
    const { position } = stream;
    if (stream.isStopped) lines.length = 0;
    while (lines[0] !== undefined && lines[0].first <= position.next) {
      if (lines[0].first === position.next) stream.add(lines[0].arrived);
      lines.shift();
    }
    if (lines.length === 0) timer.clear();
    else if (position.next !== this.watchedNext || !timer.isSet)
      timer.after(this.peer.limits.missingLineMs);
    this.watchedNext = position.next;
  }

  /** The neighbor that has brought the line has the earlier messages, or waits for them too. */
  private mayStillFill(nowMs: number): boolean {
    const { lines, peer } = this;
    const { stream, source } = this.known;
    if (lines[0] === undefined || stream.position.kind === 'unknown') return false;
    const { link, arrivedMs } = lines[0].arrived;
    if (nowMs >= arrivedMs + peer.settings.retentionMs) return false;
    if (source.current?.link.isHeldBack) return true;
    return link !== undefined && !link.isClosed && link.holdings.streams.get(stream) !== undefined;
  }

  private giveUpHole(): void {
    const { lines, peer } = this;
    const { stream, source } = this.known;
    if (stream.position.kind === 'unknown') {
      if (stream.position.isGapExact) {
        if (source.knownLast === 0) return this.guessBeginning();
        // A neighbor that knows the stream has connected since the first line came.
        stream.markGapInexact();
        return this.timer.after(peer.limits.missingLineMs);
      }
      stream.begin();
      this.release();
    }
    const lastMs = peer.runtime.monotonicMs();
    if (lines[0] !== undefined) stream.skipTo(lines[0].first, { ...unknownPast, lastMs });
    this.release();
    // The next hole has waited as well. Otherwise each hole would add to the delay.
    if (lines[0] !== undefined) this.timer.set(lines[0].dueMs);
  }

  /** The author's age is asked for late, because its lines can overtake its member record. */
  private guessBeginning(): void {
    const { stream } = this.known;
    if (this.members.isYounger(stream.author)) return stream.begin();
    // The guess holds only for this peer. A neighbor that is older may have missed messages.
    stream.begin(this.guess, { ...unknownPast, lastMs: this.startMs - 1, isGuess: true });
  }
}
