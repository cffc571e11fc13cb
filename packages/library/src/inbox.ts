/**
 * Runs the code of the program in order, outside of the node's own calls. All promises that follow
 * from one callback run before the next, so that `await once(peer, 'message')` misses nothing.
 * Only a message that no such program waits for lets the next one follow at once, which is faster.
 * While the program lags behind, the callbacks of the maps go first in every second slice.
 */
import { Fifo } from '@hearsay/common/fifo';
import type { Run } from '@hearsay/service/delivery/sink';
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

/** A run of messages that wait for the program. A callback for each message would be slower. */
export interface Received {
  readonly run: Run;
  /** The index of the next message. */
  next: number;
}

export type Task = (() => void) | Received;

/**
 * After a message, the next callback waits for its promises, or follows at once. With `reads`, it
 * waits too, but the reader that was woken may take the following messages itself meanwhile.
 */
export type Sequel = 'waits' | 'follows' | 'reads';

export class Inbox {
  /** The number of callbacks and messages that wait. */
  size = 0;
  private readonly callbacks = new Fifo<Task>();
  /** Each of these has its usual place after so many other callbacks. */
  private readonly mapCallbacks = new Fifo<{ after: number; callback: () => void }>();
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
  private sequel: Sequel = 'waits';
  /** Whether a slice has been too short for its callbacks since the inbox was last empty. */
  isBehind = false;
  /** This gets the message before `next`. */
  onMessage: (received: Received) => Sequel = () => 'follows';
  /** While this gives results, it goes ahead of the callbacks. One of them must be waiting. */
  prelude: (() => Sequel | undefined) | undefined;
  /** A callback can set this, so that the next one waits for it. */
  pause: Promise<unknown> | undefined;

  constructor(private readonly environment: Environment) {}

  readonly add = (task: Task, isOfMaps = false): void => {
    if (isOfMaps && typeof task === 'function')
      this.mapCallbacks.push({ after: this.takenCount + this.callbacks.length, callback: task });
    else this.callbacks.push(task);
    this.size += typeof task === 'function' ? 1 : task.run.messages.length;
    this.results = undefined;
    if (this.isActive) return;
    this.isActive = true;
    this.activeSinceMs = undefined;
    this.isBehind = false;
    this.slices += 1;
    // A virtual clock stops only for a deferred callback.
    if (this.environment.passTimeUntil || this.slices % slicesPerTurnMax === 0) this.deferSlice();
    else withoutContext(this.environment.afterPromises, this.startSlice);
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

  /** Lets a reader take the next message, if that is due. @returns the run, as for `onMessage`. */
  read<Reader>(isOnlyFor: (received: Received, reader: Reader) => boolean, reader: Reader) {
    const task = this.callbacks.at(0);
    if (this.sequel !== 'reads' || typeof task !== 'object' || this.isMapNext) return undefined;
    if (this.prelude !== undefined || !isOnlyFor(task, reader)) return undefined;
    this.takeNext();
    if (!this.hasTime()) this.sequel = 'waits';
    return task;
  }

  private readonly deferSlice = () => this.environment.defer(this.startSlice, true);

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

  private takeNext(): Task {
    this.size -= 1;
    if (this.mapCallbacks.length > 0 && this.isMapNext)
      return this.mapCallbacks.shift()?.callback as Task;
    const task = this.callbacks.at(0) as Task;
    if (typeof task === 'object') task.next += 1;
    if (typeof task === 'object' && task.next < task.run.messages.length) return task;
    this.takenCount += 1;
    this.callbacks.shift();
    return task;
  }

  private readonly runFirst = (): Sequel => {
    const early = this.prelude?.();
    if (early !== undefined) return early;
    const task = this.takeNext();
    if (typeof task === 'object') return this.onMessage(task);
    task();
    return 'waits';
  };

  private readonly runNext = () => {
    let sequel: Sequel = 'waits';
    this.sequel = sequel;
    this.isActive = this.size > 0;
    if (!this.isActive) return;
    try {
      do sequel = inOwnContext(this.runFirst);
      while (sequel === 'follows' && this.pause === undefined && this.size > 0 && this.hasTime());
    } catch (error) {
      this.pause ??= Promise.resolve();
      this.environment.defer(() => {
        throw error;
      });
    }
    this.isActive = sequel !== 'follows' || this.pause !== undefined || this.size > 0;
    if (this.isActive) this.goOn(sequel);
  };

  private goOn(sequel: Sequel): void {
    if (this.pause === undefined && this.environment.monotonicMs() < this.sliceEndMs) {
      this.sequel = sequel;
      return this.environment.afterPromises(this.runNext);
    }
    this.isBehind = true;
    if (this.pause === undefined) this.deferSlice();
    else void this.pause.then(this.deferSlice);
  }
}
