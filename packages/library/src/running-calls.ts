/**
 * Counts the calls of a handler or a responder that have not finished, so that closing can wait for
 * them. A call that itself awaits `close` cannot finish first, so closing must not wait for it. The
 * asynchronous context tells which call that is.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import { Fifo } from '@hearsay/common/fifo';
import { areScopesReusable, Scope, withoutContext } from './async-context.js';

/** The asynchronous context of one call at a time. */
interface Context {
  scope: Scope;
  calls: RunningCalls | undefined;
  awaitsClose: boolean;
}

/**
 * Creating a context takes longer than a whole delivery, so contexts are used again. A timer of a
 * finished call still has its context, so each rests until many others have had their turn.
 */
const spareCount = { min: 256, max: 4_096 };
const spare = new Fifo<Context>();
const storage = new AsyncLocalStorage<Context>();

function newContext(): Context {
  const context = { calls: undefined, awaitsClose: false } as Context;
  withoutContext(() => {
    context.scope = storage.run(context, () => new Scope('hearsay'));
  });
  return context;
}

export class RunningCalls {
  count = 0;
  private awaitingClose = 0;

  /** @param owner the peer whose `close` waits for these calls. */
  constructor(private readonly owner: object) {}

  /** The calls that closing waits for. */
  get awaitedCount(): number {
    return this.count - this.awaitingClose;
  }

  /**
   * Calls a function of the program, and gives its result to `finished` or its error to `failed`.
   * @param onSettled follows either of them, unless the call has ended at once.
   */
  run<T>(
    call: (given: T) => unknown,
    given: T,
    finished: ((value: unknown) => void) | undefined,
    failed: (error: unknown) => void,
    onSettled?: () => void,
  ): void {
    const context = spare.length < spareCount.min ? newContext() : (spare.shift() as Context);
    context.calls = this;
    this.count += 1;
    let result: unknown;
    try {
      result = context.scope.runInAsyncScope(call, undefined, given);
    } catch (error) {
      this.end(context);
      return failed(error);
    }
    if (typeof (result as Partial<Promise<unknown>> | undefined)?.then !== 'function') {
      this.end(context);
      return finished?.(result);
    }
    const settle = (report: typeof finished) => (outcome: unknown) => {
      this.end(context);
      report?.(outcome);
      onSettled?.();
    };
    Promise.resolve(result).then(settle(finished), settle(failed));
  }

  private end(context: Context): void {
    this.count -= 1;
    if (context.awaitsClose) this.awaitingClose -= 1;
    context.calls = undefined;
    context.awaitsClose = false;
    if (areScopesReusable && spare.length < spareCount.max) spare.push(context);
  }

  /** The result of the owner's `close` for its present caller, who may be one of its calls. */
  static closing<T>(owner: object, closed: Promise<T>): Promise<T> {
    const context = storage.getStore();
    const calls = context?.calls;
    if (context === undefined || calls?.owner !== owner) return closed;
    return new WatchedPromise(closed, () => {
      if (context.calls !== calls || context.awaitsClose) return;
      context.awaitsClose = true;
      calls.awaitingClose += 1;
    });
  }
}

/** A promise that notices when it is awaited. A call that only starts the closing goes on. */
class WatchedPromise<T> extends Promise<T> {
  static override readonly [Symbol.species] = Promise;
  readonly #onAwaited: () => void;

  constructor(outcome: Promise<T>, onAwaited: () => void) {
    super((resolve) => resolve(outcome));
    this.#onAwaited = onAwaited;
  }

  // biome-ignore lint/suspicious/noThenProperty: this class is a promise.
  override then<A = T, B = never>(
    onValue?: ((value: T) => A | PromiseLike<A>) | null,
    onError?: ((error: unknown) => B | PromiseLike<B>) | null,
  ): Promise<A | B> {
    this.#onAwaited();
    return super.then(onValue, onError);
  }
}
