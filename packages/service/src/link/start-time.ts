/**
 * A peer is owed what was published since its start. That time is needed only until the peer has a
 * position in a stream. No single clock can be trusted with it: the monotonic clock stands still
 * while a machine sleeps, and a wall clock can be wrong or jump. So a message counts as older than
 * a peer only if all clocks say so. Where they disagree, it is owed, and a gap for it is not exact.
 */

import type { Runtime } from '@hearsay/common/node/runtime';
import { clockOffsetOf, clockToleranceMs, sleepIn } from '../clock.js';
import type { Hello } from '../wire/stream-message.js';

/** A peer meets its first neighbors within this time. Their clocks differ, but it has not slept. */
const meetingMs = 3_000;

export class StartTime {
  readonly ms: number;
  private readonly offsetMs: number;
  /** The start by the wall clock of the first neighbor, when they met, and when to tell it. */
  private witnessed: { startedAt: number; metMs: number; fromMs: number } | undefined;

  constructor(private readonly runtime: Runtime) {
    this.ms = runtime.monotonicMs();
    this.offsetMs = clockOffsetOf(runtime);
  }

  /** What this peer tells a new neighbor about its start. */
  get greeting(): Pick<Hello, 'uptimeMs' | 'awakeMs' | 'wallMs' | 'startedAt'> {
    const { runtime, witnessed } = this;
    const nowMs = runtime.monotonicMs();
    const toldAt = witnessed && witnessed.fromMs <= nowMs ? witnessed.startedAt : undefined;
    const ownAt = Math.floor(this.ms + this.offsetMs);
    const awakeMs = Math.ceil(nowMs - this.ms);
    return {
      uptimeMs: awakeMs + Math.ceil(sleepIn(clockOffsetOf(runtime) - this.offsetMs)),
      awakeMs,
      wallMs: Math.round(runtime.wallMs()),
      startedAt: this.wasAlone ? Math.min(ownAt, toldAt ?? Infinity) : toldAt,
    };
  }

  /** A peer whose start no neighbor has seen may have been paused, so its own clock counts too. */
  private get wasAlone(): boolean {
    return (this.witnessed?.metMs ?? this.runtime.monotonicMs()) > this.ms + meetingMs;
  }

  linkClosed(): void {
    if (this.witnessed !== undefined) this.witnessed.fromMs = -Infinity;
  }

  /** @param offeredMs the neighbor has written its `hello` after this time. */
  read({ uptimeMs, awakeMs, wallMs, startedAt }: Hello, offeredMs: number): Start {
    const nowMs = this.runtime.monotonicMs();
    const ownStartedAt = wallMs - this.greeting.uptimeMs;
    this.witnessed ??= { startedAt: ownStartedAt, metMs: nowMs, fromMs: nowMs + meetingMs };
    const toldMs = offeredMs - uptimeMs;
    // Both clocks of a paused virtual machine stand still, but that of this peer has gone on.
    const witnessedMs = (startedAt ?? Infinity) - clockOffsetOf(this.runtime);
    // If both wall clocks agree, the neighbor's clock was not set: its machine has really slept.
    const isConfirmed = Math.abs(toldMs - witnessedMs) <= clockToleranceMs;
    const latestMs = (isConfirmed ? toldMs : offeredMs - awakeMs) + sleepIn(nowMs - offeredMs);
    if (isConfirmed || startedAt === undefined) return new Start(this.runtime, toldMs, latestMs);
    // A wrong clock can hide a pause. So the neighbor's own clock counts too, and so does that of
    // this peer before it was set back.
    const earliestAt = Math.min(startedAt, wallMs - uptimeMs);
    const earliestMs = earliestAt - Math.max(this.offsetMs, clockOffsetOf(this.runtime));
    return new Start(this.runtime, toldMs - sleepIn(toldMs - earliestMs), latestMs);
  }
}

/**
 * The start of a neighbor's process lies between two times of this peer's monotonic clock. A
 * message that is published while this peer sleeps gets a time before the sleep on that clock, so
 * the earlier bound moves back with each sleep.
 */
export class Start {
  private readonly offsetMs: number;
  private correctedMs = Number.POSITIVE_INFINITY;

  constructor(
    private readonly runtime: Runtime,
    private readonly toldMs: number,
    readonly latestMs: number,
  ) {
    this.offsetMs = clockOffsetOf(runtime);
  }

  get earliestMs(): number {
    const sleptMs = sleepIn(clockOffsetOf(this.runtime) - this.offsetMs);
    return Math.min(this.toldMs - sleptMs, this.correctedMs);
  }

  /** The neighbor's uptime shows a sleep even if both clocks of this peer have stood still. */
  correctByUptime(uptimeMs: number): void {
    const startMs = this.runtime.monotonicMs() - uptimeMs;
    // The uptime is rounded up, and it has been on its way for some time.
    const sleptMs = this.toldMs - startMs - 1;
    if (sleptMs > 0)
      this.correctedMs = Math.min(this.correctedMs, startMs - Math.min(sleptMs, clockToleranceMs));
  }
}
