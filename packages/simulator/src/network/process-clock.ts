/**
 * The two clocks of one process, derived from the simulator's time. Both may run too fast or too
 * slowly, and the wall clock may jump. The monotonic clock never jumps, but it stands still while
 * the machine sleeps.
 */
import type { VirtualClock } from './virtual-clock.js';

export class ProcessClock {
  private rate = 1;
  /** The simulator's time and the monotonic time at the last change of the rate. */
  private rateSinceMs = 0;
  private monotonicThenMs = 0;
  private wallOffsetMs: number;
  private stoppedAtMs: number | undefined;

  /** @param wallStartMs milliseconds since the epoch at the start of the simulation. */
  constructor(
    private readonly simulatorClock: VirtualClock,
    private readonly wallStartMs: number,
  ) {
    this.wallOffsetMs = wallStartMs;
  }

  monotonicMs(): number {
    return this.monotonicAt(this.stoppedAtMs ?? this.simulatorClock.nowMs);
  }

  wallMs(): number {
    return Math.floor(this.wallOffsetMs + this.monotonicMs());
  }

  private monotonicAt(simulatorMs: number): number {
    if (this.rate === 1 && this.rateSinceMs === 0) return simulatorMs;
    return this.monotonicThenMs + (simulatorMs - this.rateSinceMs) * this.rate;
  }

  /** The whole millisecond of the simulator's time at which the monotonic clock shows this. */
  simulatorMsAt(monotonicMs: number): number {
    const simulatorMs = Math.ceil(
      this.rateSinceMs + (monotonicMs - this.monotonicThenMs) / this.rate,
    );
    // A rounding error must not wake a process too early, again and again.
    return this.monotonicAt(simulatorMs) < monotonicMs ? simulatorMs + 1 : simulatorMs;
  }

  /** Sets the wall clock ahead, or back if negative. */
  jump(byMs: number): void {
    this.wallOffsetMs += byMs;
  }

  stop(): void {
    this.stoppedAtMs ??= this.simulatorClock.nowMs;
  }

  /** The monotonic clock goes on where it has stopped, and the wall clock catches up. */
  resume(): void {
    const { nowMs } = this.simulatorClock;
    const stoppedMs = nowMs - (this.stoppedAtMs ?? nowMs);
    this.stoppedAtMs = undefined;
    this.rateSinceMs += stoppedMs;
    this.jump(stoppedMs);
  }

  /** Corrects both the rate and the wall clock. */
  correct(): void {
    this.drift(1);
    this.wallOffsetMs = this.wallStartMs + this.rateSinceMs - this.monotonicThenMs;
  }

  /** Changes the rate of both clocks: 1.001 gains one second in a thousand. */
  drift(rate: number): void {
    this.monotonicThenMs = this.monotonicMs();
    this.rateSinceMs = this.stoppedAtMs ?? this.simulatorClock.nowMs;
    this.rate = rate;
  }
}
