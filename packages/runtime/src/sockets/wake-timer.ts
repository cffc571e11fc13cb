/**
 * A timer that fires after all input that arrived before its time.
 *
 * In each turn, Node's event loop runs timers first, then polls sockets, then runs immediates.
 * After a pause of the process, a plain timer would run before the poll, and neighbors would seem
 * late although their replies are waiting in the sockets. So the timer only schedules an immediate,
 * which runs after the poll. The program's own work may come between the two, so the callback gets
 * the time up to which the input is handled. All times are those of `realTime.monotonicMs`.
 */
import { type Immediate, realTime, type Timer } from '../system/real-time.js';

/** `setTimeout` fires at once for longer delays. */
const timeoutMsMax = 2 ** 31 - 1;
/** An idle node postpones its wake a few times between two wakes, and a busy one all the time. */
const postponementsMax = 4;
/** A timeout of this length is set a millisecond later, so that it never fires too early. */
const longMs = 100;

export class WakeTimer {
  private deadlineMs: number | undefined;
  /** The time for which a timeout or an immediate is active. */
  private armedMs: number | undefined;
  private timeout: Timer | undefined;
  private immediate: Immediate | undefined;
  /** Changes whenever the timer is set or cleared, to ignore outdated callbacks. */
  private armCount = 0;
  private postponements = 0;

  /** @param deliverPending handles the input of the next poll, then calls back. */
  constructor(
    private readonly deliverPending: (onDelivered: () => void) => void,
    private readonly onWake: (polledSinceMs: number) => void,
  ) {}

  /** Replaces the time; undefined clears the timer. A time in the past fires in the next turn. */
  set(deadlineMs: number | undefined): void {
    this.deadlineMs = deadlineMs;
    if (deadlineMs === undefined) this.disarm();
    else if (this.armedMs === undefined || deadlineMs < this.armedMs) this.arm(deadlineMs);
    // Nodes change the time with every message, so this must be cheap. After a few changes, the
    // earlier timeout stays active and is extended when it fires.
    else if (deadlineMs > this.armedMs + longMs && this.postponements < postponementsMax) {
      this.postponements += 1;
      this.arm(deadlineMs);
    }
  }

  private disarm(): void {
    realTime.clearTimeout(this.timeout);
    realTime.clearImmediate(this.immediate);
    this.armCount += 1;
    this.armedMs = undefined;
  }

  private arm(deadlineMs: number): void {
    this.disarm();
    this.armedMs = deadlineMs;
    const delayMs = Math.ceil(deadlineMs - realTime.monotonicMs());
    if (delayMs > 0) {
      const timeoutMs = delayMs < longMs ? delayMs : Math.min(delayMs + 1, timeoutMsMax);
      this.timeout = realTime.setTimeout(this.fireAfterPoll, timeoutMs);
    } else {
      // The current poll may have started before this time.
      this.immediate = realTime.setImmediate(this.fireAfterPoll);
    }
  }

  private readonly fireAfterPoll = (): void => {
    const polledSinceMs = realTime.monotonicMs();
    const { armCount } = this;
    this.postponements = 0;
    this.deliverPending(() => {
      if (armCount === this.armCount) this.fireIfDue(polledSinceMs);
    });
  };

  /** @param polledSinceMs all input that arrived before this has been handled. */
  private fireIfDue(polledSinceMs: number): void {
    const deadlineMs = this.deadlineMs as number;
    // Timeouts can fire a millisecond early, and the time may have changed.
    if (polledSinceMs < deadlineMs) {
      this.arm(deadlineMs);
      return;
    }
    this.deadlineMs = undefined;
    this.armedMs = undefined;
    const wokeMs = realTime.monotonicMs();
    this.onWake(polledSinceMs);
    if ((this.armedMs ?? wokeMs) >= wokeMs) return;
    // This time has passed since the last poll, and the next poll comes before any new immediate.
    realTime.clearImmediate(this.immediate);
    this.fireAfterPoll();
  }
}
