/**
 * Runs the code of the program in order, outside of the node's own calls. All promises that follow
 * from one callback run before the next, so that `await once(peer, 'message')` misses nothing.
 * Only a message that no such program waits for lets the next one follow at once, which is faster.
 * While the program lags behind, the callbacks of the maps go first in every second slice.
 */
import type { Message } from '@hearsay/common/api';
import { Fifo } from '@hearsay/common/fifo';
import type { Run } from '@hearsay/service/topics/sink';
import { inOwnContext, withoutContext } from './async-context.js';
import type { Environment } from './environment.js';

/** After this time, the event loop gets a turn, so that the peer can answer its neighbors. */
const sliceMs = 5;
/** Short slices can follow each other without end, for example if two peers publish in turn. */
const slicesPerTurnMax = 64;
/** A program lags behind if the inbox has not been empty for this long. */
const lagMs = 100;
/** Reading the clock costs as much as a quick handler. After a quick one, readings are skipped. */
const quickMs = 0.05;
const skippedReadings = 3;

/** A message that waits for the program, and the run in which it has come. */
export interface Received {
  readonly message: Message;
  readonly run: Run;
}

/** The inbox gives a message to `onMessage`. A callback for each message would be slower. */
export type Task = (() => void) | Received;

export class Inbox {
  private readonly callbacks = new Fifo<Task>();
  /** Each of these has its usual place after so many other callbacks. */
  private readonly mapCallbacks = new Fifo<{ after: number; callback: Task }>();
  private takenCount = 0;
  private activeSinceMs: number | undefined;
  private prefersMaps = false;
  private areResultsOfMaps = false;
  /** The results of the last callback, if it has any and has not run yet. */
  private results: (() => void)[] | undefined;
  private isActive = false;
  private slices = 0;
  private sliceEndMs = 0;
  private readMs = 0;
  private skipsLeft = 0;
  private isOffering = false;
  /** Whether a slice has been too short for its callbacks since the inbox was last empty. */
  isBehind = false;
  onMessage: (received: Received) => void = () => {};
  /** A callback can set this, so that the next one waits for it. */
  pause: Promise<unknown> | undefined;
  /**
   * A callback can set this if the next one need not wait for its promises, or if the reader that
   * it has woken may take the following messages itself.
   */
  next: 'waits' | 'follows' | 'may-be-taken' = 'waits';

  constructor(private readonly environment: Environment) {}

  get size(): number {
    return this.callbacks.length + this.mapCallbacks.length;
  }

  readonly add = (callback: Task, isOfMaps = false): void => {
    if (isOfMaps)
      this.mapCallbacks.push({ after: this.takenCount + this.callbacks.length, callback });
    else this.callbacks.push(callback);
    this.results = undefined;
    if (this.isActive) return;
    this.isActive = true;
    this.activeSinceMs = undefined;
    this.isBehind = false;
    this.slices += 1;
    // A virtual clock stops only for a deferred callback.
    if (this.environment.passTimeUntil || this.slices % slicesPerTurnMax === 0) this.deferSlice();
    else withoutContext(this.startSliceSoon);
  };

  /** Consecutive results share one callback, since none needs to wait for another's promises. */
  addResult(settle: () => void, isOfMaps = false): void {
    if (this.results === undefined || this.areResultsOfMaps !== isOfMaps) {
      const results: (() => void)[] = [];
      this.add(() => {
        if (this.results === results) this.results = undefined;
        for (const one of results) one();
      }, isOfMaps);
      this.results = results;
      this.areResultsOfMaps = isOfMaps;
    }
    this.results.push(settle);
  }

  /** The next message, if a reader may take it now. */
  get offered(): Received | undefined {
    if (!this.isOffering || this.isMapNext) return undefined;
    const task = this.callbacks.at(0);
    return typeof task === 'function' ? undefined : task;
  }

  takeOffered(): void {
    this.takeNext();
    this.isOffering = this.hasTime();
  }

  private readonly deferSlice = () => this.environment.defer(this.startSlice);

  private readonly startSliceSoon = () => this.environment.afterPromises(this.startSlice);

  private readonly startSlice = () => {
    const nowMs = this.environment.monotonicMs();
    this.sliceEndMs = nowMs + sliceMs;
    this.readMs = nowMs;
    this.skipsLeft = 0;
    this.activeSinceMs ??= nowMs;
    this.prefersMaps = !this.prefersMaps && nowMs - this.activeSinceMs > lagMs;
    this.pause = undefined;
    this.runNext();
  };

  private hasTime(): boolean {
    if (this.skipsLeft > 0) {
      this.skipsLeft -= 1;
      return true;
    }
    const nowMs = this.environment.monotonicMs();
    if (nowMs >= this.sliceEndMs) return false;
    if (nowMs - this.readMs < quickMs) this.skipsLeft = skippedReadings;
    this.readMs = nowMs;
    return true;
  }

  private get isMapNext(): boolean {
    const next = this.mapCallbacks.at(0);
    return next !== undefined && (this.prefersMaps || next.after <= this.takenCount);
  }

  private takeNext(): Task | undefined {
    if (this.isMapNext) return this.mapCallbacks.shift()?.callback;
    this.takenCount += 1;
    return this.callbacks.shift();
  }

  /** @returns whether the next callback may follow at once. */
  private readonly runFirst = (): boolean => {
    const task = this.takeNext() as Task;
    if (typeof task === 'function') task();
    else this.onMessage(task);
    return this.next === 'follows' && this.pause === undefined;
  };

  private readonly runNext = () => {
    this.isOffering = false;
    this.isActive = this.size > 0;
    if (!this.isActive) return;
    try {
      do this.next = 'waits';
      while (inOwnContext(this.runFirst) && this.size > 0 && this.hasTime());
    } catch (error) {
      this.pause ??= Promise.resolve();
      this.environment.defer(() => {
        throw error;
      });
    }
    this.goOn();
  };

  private goOn(): void {
    if (this.pause === undefined && this.environment.monotonicMs() < this.sliceEndMs) {
      this.isOffering = this.next === 'may-be-taken';
      this.isActive = this.next !== 'follows' || this.size > 0;
      if (this.isActive) this.environment.afterPromises(this.runNext);
      return;
    }
    this.isBehind = true;
    if (this.pause === undefined) this.deferSlice();
    else void this.pause.then(this.deferSlice);
  }
}
