/**
 * Notices that a neighbor's short frames arrive ever later. Each fits into a packet, so `Trickle`
 * does not see them, but a queue that fills spreads them out: they arrive much further apart than
 * they were written. Only differences count, so the two clocks need not agree.
 *
 * A busy neighbor writes all that waits when it runs again, so its delay does not keep growing.
 * This process may fall behind too, but then its timers are late between the frames.
 */

import type { Timer, Timers } from '@hearsay/common/node/timers';
import { arrivalBytesMax, pauseMsMin } from './trickle.js';

const stretchesToProve = 4;
/** Jitter and a few lost packets add less delay than this. */
const growthMsMin = 750;
/** A process is idle if a timer of this length takes at most twice as long, which is no pause. */
const idleMs = 20;

/** The frames between two pauses. The times are those of the last one. */
interface Arrival {
  /** All bytes that had arrived on the connection by its end. */
  heardBytes: number;
  atMs: number;
  /** When the neighbor wrote it, by the neighbor's clock. */
  writtenAt: number;
}

export class GrowingDelay {
  private current: Arrival | undefined;
  private previous: Arrival | undefined;
  /** So many arrivals in a row were stretched, and have added this much delay. */
  private readonly series = { stretches: 0, growthMs: 0 };
  /** It runs after each frame of a series, and ends the series if this process is busy. */
  private readonly idleTimer: Timer;

  constructor(timers: Timers) {
    this.idleTimer = timers.create((nowMs) => {
      if (nowMs > (this.current as Arrival).atMs + 2 * idleMs) this.endSeries();
    });
  }

  /** @returns whether the arrivals before this frame show that a queue grows. */
  add(atMs: number, heardBytes: number, writtenAt: number): boolean {
    const { current, previous, series, idleTimer } = this;
    if (current !== undefined && atMs < current.atMs + pauseMsMin) {
      current.heardBytes = heardBytes;
      current.atMs = atMs;
      current.writtenAt = writtenAt;
    } else {
      this.previous = current;
      this.current = { heardBytes, atMs, writtenAt };
      // A timer that is still set has had no chance to run during the pause.
      if (current && previous && !idleTimer.isSet) this.compare(previous, current);
      else this.endSeries();
    }
    if (series.stretches > 0) idleTimer.set(atMs + idleMs);
    return series.stretches >= stretchesToProve && series.growthMs >= growthMsMin;
  }

  private compare(earlier: Arrival, later: Arrival): void {
    const apartMs = later.atMs - earlier.atMs;
    const growthMs = apartMs - (later.writtenAt - earlier.writtenAt);
    const isSmall = later.heardBytes - earlier.heardBytes <= arrivalBytesMax;
    if (!isSmall || 2 * growthMs < apartMs) return this.endSeries();
    this.series.stretches += 1;
    this.series.growthMs += growthMs;
  }

  private endSeries(): void {
    this.series.stretches = 0;
    this.series.growthMs = 0;
    this.idleTimer.clear();
  }
}
