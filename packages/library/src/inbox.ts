/**
 * Runs the code of the program in order, outside of the node's own calls. All promises that follow
 * from one callback run before the next, so that `await once(peer, 'message')` misses nothing.
 * While the program lags behind, the callbacks of the maps go first in every second slice.
 */
import { Fifo } from '@hearsay/common/fifo';
import { inOwnContext, withoutContext } from './async-context.js';
import type { Environment } from './environment.js';

/** After this time, the event loop gets a turn, so that the peer can answer its neighbors. */
const sliceMs = 5;
/** Short slices can follow each other without end, for example if two peers publish in turn. */
const slicesPerTurnMax = 64;
/** A program lags behind if the inbox has not been empty for this long. */
const lagMs = 100;

export class Inbox {
  private readonly callbacks = new Fifo<() => void>();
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
  /** A callback can set this, so that the next one waits for it. */
  pause: Promise<unknown> | undefined;
  /** A callback can set this if the next one need not wait for its promises, which is faster. */
  goesOn = false;

  constructor(private readonly environment: Environment) {}

  get size(): number {
    return this.callbacks.length + this.mapCallbacks.length;
  }

  readonly add = (callback: () => void, isOfMaps = false): void => {
    if (isOfMaps)
      this.mapCallbacks.push({ after: this.takenCount + this.callbacks.length, callback });
    else this.callbacks.push(callback);
    this.results = undefined;
    if (this.isActive) return;
    this.isActive = true;
    this.activeSinceMs = undefined;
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

  private readonly deferSlice = () => this.environment.defer(this.startSlice);

  private readonly startSliceSoon = () => this.environment.afterPromises(this.startSlice);

  private readonly startSlice = () => {
    const nowMs = this.environment.monotonicMs();
    this.sliceEndMs = nowMs + sliceMs;
    this.activeSinceMs ??= nowMs;
    this.prefersMaps = !this.prefersMaps && nowMs - this.activeSinceMs > lagMs;
    this.pause = undefined;
    this.runNext();
  };

  private takeNext(): (() => void) | undefined {
    const next = this.mapCallbacks.at(0);
    if (next !== undefined && (this.prefersMaps || next.after <= this.takenCount))
      return this.mapCallbacks.shift()?.callback;
    this.takenCount += 1;
    return this.callbacks.shift();
  }

  private readonly runNext = () => {
    this.isActive = this.size > 0;
    if (!this.isActive) return;
    try {
      do {
        this.goesOn = false;
        inOwnContext(this.takeNext() as () => void);
      } while (this.goesOn && this.size > 0 && this.environment.monotonicMs() < this.sliceEndMs);
    } catch (error) {
      this.pause ??= Promise.resolve();
      this.environment.defer(() => {
        throw error;
      });
    }
    if (this.pause !== undefined) void this.pause.then(this.deferSlice);
    else if (this.environment.monotonicMs() >= this.sliceEndMs) this.deferSlice();
    else this.environment.afterPromises(this.runNext);
  };
}
