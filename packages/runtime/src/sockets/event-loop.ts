/**
 * Notices that the program around an embedded node works for long stretches without a break.
 *
 * A node leaves some work to the next turn of the event loop: writes, so that they are joined, and
 * long chunks and callbacks, so that others get a turn. In a busy program each such turn costs a
 * whole stretch of work. So after a stretch, the node first *catches up* without any further turn.
 * It does the same for a moment after a silence, in case the program's work begins just then.
 */

import { performance } from 'node:perf_hooks';
import { realTime } from '../system/real-time.js';

/** The node's own turns are shorter than this. */
const stretchMs = 100;
/** Catching up may take this share of the time for which the program has worked. */
const catchUp = { share: 0.25, msMin: 10, msMax: 250 };

export class EventLoop {
  private turnMs = Number.NEGATIVE_INFINITY;
  private sample = { atMs: 0, idleMs: 0 };
  /** This is undefined unless the node catches up. */
  private untilMs: number | undefined;

  /** Call this only if the loop has turned since the last call, or catching up would never end. */
  turned(nowMs = realTime.monotonicMs()): void {
    const isAfterGap = nowMs - this.turnMs >= stretchMs;
    this.turnMs = nowMs;
    // Reading the idle time costs more than reading the clock, so most turns leave it out.
    if (nowMs - this.sample.atMs < stretchMs) return;
    // Bun and Deno may not count the idle time, and then all time counts as work.
    const idleMs = performance.nodeTiming?.idleTime ?? 0;
    const workedMs = nowMs - this.sample.atMs - (idleMs - this.sample.idleMs);
    this.sample = { atMs: nowMs, idleMs };
    const { share, msMin, msMax } = catchUp;
    if (isAfterGap) this.untilMs = nowMs + Math.min(msMax, Math.max(msMin, share * workedMs));
  }

  get isCatchingUp(): boolean {
    if (this.untilMs !== undefined && realTime.monotonicMs() >= this.untilMs)
      this.untilMs = undefined;
    return this.untilMs !== undefined;
  }
}

/** A tick that a microtask has scheduled runs when no microtask is left. */
export function afterPromises(callback: () => void): void {
  void Promise.resolve(callback).then(realTime.nextTick);
}
