/**
 * Timers of one node, in a binary heap. They request one wake from the runtime, for the earliest
 * timer, so any code may set a timer at any time. Each timer knows its index in the heap, so
 * setting and clearing take logarithmic time. Timers with equal times fire in the order in which
 * they were set, which keeps simulations reproducible.
 */
import type { Runtime } from './runtime.js';

export class Timer {
  /** @internal Index in the heap, and the order among equal times. */
  index = -1;
  order = 0;
  /** Only {@link Timers} changes this. */
  isSet = false;

  /** @internal Made by {@link Timers.create}. */
  constructor(
    private readonly timers: Timers,
    readonly fire: (nowMs: number) => void,
  ) {}

  /** Monotonic milliseconds when the timer fires; undefined if it is not set. */
  get atMs(): number | undefined {
    return this.timers.dueTimeOf(this);
  }

  /** Sets or moves the timer. */
  set(atMs: number): void {
    this.timers.schedule(this, atMs);
  }

  /** Sets or moves the timer so that it fires `delayMs` from now. */
  after(delayMs: number): void {
    this.set(this.timers.clock.monotonicMs() + delayMs);
  }

  /** As `after`, but on the nearest beat if the node has one, so that timers share a wake. */
  aboutAfter(delayMs: number): void {
    const { beat, clock } = this.timers;
    if (beat === undefined || delayMs < 0.75 * beat.everyMs) return this.after(delayMs);
    const beats = Math.round((clock.monotonicMs() + delayMs - beat.firstMs) / beat.everyMs);
    this.set(beat.firstMs + beats * beat.everyMs);
  }

  clear(): void {
    this.timers.cancel(this);
  }
}

export class Timers {
  /** Waking up is most of what an idle process costs, so periodic work keeps to these times. */
  beat: { readonly firstMs: number; readonly everyMs: number } | undefined;
  private readonly heap: Timer[] = [];
  /**
   * The times in heap order. Comparing numbers in their own array is faster than reading timers.
   */
  private readonly dueTimesMs: number[] = [];
  private lastOrder = 0;
  private firingAtMs = Number.NEGATIVE_INFINITY;
  /** The time of the requested wake. During a wake, the next request waits for its end. */
  private requestedMs: number | undefined;
  private isFiring = false;

  constructor(readonly clock: Pick<Runtime, 'monotonicMs' | 'wakeAt'>) {}

  /** Creates a timer that is not set yet. */
  create(fire: (nowMs: number) => void): Timer {
    return new Timer(this, fire);
  }

  /** The earliest time of all timers. */
  nextDueMs(): number | undefined {
    return this.dueTimesMs[0];
  }

  /**
   * Handles a wake. A timer that sets itself again for now fires in the next call.
   * @param untilMs later timers wait too, since the input that they wait for may still be unread.
   */
  fireDue(nowMs: number, untilMs = nowMs): void {
    const last = this.lastOrder;
    this.firingAtMs = nowMs;
    this.requestedMs = undefined;
    this.isFiring = true;
    try {
      for (;;) {
        const due = this.heap[0];
        if (due === undefined || (this.dueTimesMs[0] as number) > untilMs || due.order > last)
          return;
        this.remove(due);
        due.fire(nowMs);
      }
    } finally {
      this.isFiring = false;
      this.requestWake();
    }
  }

  /** @internal */
  dueTimeOf({ index }: Timer): number | undefined {
    return index < 0 ? undefined : this.dueTimesMs[index];
  }

  /** @internal */
  schedule(timer: Timer, atMs: number): void {
    this.remove(timer);
    this.lastOrder += 1;
    timer.order = this.lastOrder;
    timer.isSet = true;
    // A time in the past counts as now: it must not fire before timers that have been due longer.
    const timeMs = Math.max(atMs, this.firingAtMs);
    this.heap.push(timer);
    this.dueTimesMs.push(timeMs);
    this.siftUp(timer, timeMs, this.heap.length - 1);
    this.requestWake();
  }

  /** @internal */
  cancel(timer: Timer): void {
    this.remove(timer);
    this.requestWake();
  }

  private requestWake(): void {
    const dueMs = this.nextDueMs();
    if (this.isFiring || dueMs === this.requestedMs) return;
    this.requestedMs = dueMs;
    this.clock.wakeAt(dueMs);
  }

  private remove(timer: Timer): void {
    const index = timer.index;
    if (index < 0) return;
    timer.index = -1;
    timer.isSet = false;
    const last = this.heap.pop() as Timer;
    const timeMs = this.dueTimesMs.pop() as number;
    if (last === timer) return;
    this.siftDown(last, timeMs, index);
    this.siftUp(last, timeMs, last.index);
  }

  private siftUp(timer: Timer, timeMs: number, from: number): void {
    let index = from;
    while (index > 0) {
      const parent = (index - 1) >> 1;
      if (this.firesBefore(parent, timer, timeMs)) break;
      this.move(parent, index);
      index = parent;
    }
    this.put(timer, timeMs, index);
  }

  private siftDown(timer: Timer, timeMs: number, from: number): void {
    const { length } = this.heap;
    let index = from;
    for (;;) {
      const left = 2 * index + 1;
      if (left >= length) break;
      const right = left + 1;
      const isRight =
        right < length &&
        this.firesBefore(right, this.heap[left] as Timer, this.dueTimesMs[left] as number);
      const child = isRight ? right : left;
      if (!this.firesBefore(child, timer, timeMs)) break;
      this.move(child, index);
      index = child;
    }
    this.put(timer, timeMs, index);
  }

  private firesBefore(index: number, other: Timer, otherMs: number): boolean {
    const timeMs = this.dueTimesMs[index] as number;
    return (
      timeMs < otherMs || (timeMs === otherMs && (this.heap[index] as Timer).order < other.order)
    );
  }

  private move(from: number, to: number): void {
    this.put(this.heap[from] as Timer, this.dueTimesMs[from] as number, to);
  }

  private put(timer: Timer, timeMs: number, index: number): void {
    this.heap[index] = timer;
    this.dueTimesMs[index] = timeMs;
    timer.index = index;
  }
}
