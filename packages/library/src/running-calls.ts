/**
 * Counts the calls of a handler, a listener or a responder that have not finished, so that closing
 * can wait for them. The step of a `for await` loop counts as such a call.
 *
 * The asynchronous context tells which call is running. Closing must not wait for a call that
 * awaits `close`, and a wait in `publish` counts as progress of the reader that has made the call.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import type { Reader } from '@hearsay/service/memory/reader';
import { areScopesReusable, inOwnContext, Scope, withoutContext } from './async-context.js';

/** The asynchronous context of a call. Its timers keep it after the call has ended. */
interface Context {
  calls: RunningCalls | undefined;
  awaitsClose: boolean;
}

const storage = new AsyncLocalStorage<Context>();
/** A loop keeps its context after its end, where that must not hide the one of a handler. */
const loopStorage = new AsyncLocalStorage<Context>();

function activeContext(): Context | undefined {
  const context = storage.getStore();
  return context?.calls === undefined ? loopStorage.getStore() : context;
}

/** The steps of one loop. */
export interface LoopSteps {
  begin<T>(value: T): IteratorYieldResult<T>;
  end(): void;
}

/** A context of its own slows a call down, so functions that never return a promise share one. */
let shared: { readonly context: Context; readonly scope: Scope } | undefined;

function newShared() {
  const context: Context = { calls: undefined, awaitsClose: false };
  let scope!: Scope;
  withoutContext(() => (scope = storage.run(context, () => new Scope('hearsay'))));
  return { context, scope };
}

function callIn<T>(context: Context, call: (given: T) => unknown, given: T): unknown {
  return inOwnContext(() => {
    // This is twice as fast as `run`, but only a reusable scope is sure to forget the context.
    if (!areScopesReusable) return storage.run(context, call, given);
    storage.enterWith(context);
    return call(given);
  });
}

export class RunningCalls {
  count = 0;
  private awaitingClose = 0;
  /** Whether each call so far has ended at once. It is undefined before the first one. */
  private isSynchronous: boolean | undefined;

  /**
   * @param owner the peer whose `close` waits for these calls.
   * @param readerOf is given if the calls read messages.
   */
  constructor(
    private readonly owner: object,
    private readonly readerOf?: () => Reader,
  ) {}

  /** The reader whose code is running, if any. */
  static get reader(): Reader | undefined {
    return activeContext()?.calls?.readerOf?.();
  }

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
    const common = this.isSynchronous && areScopesReusable ? (shared ?? newShared()) : undefined;
    // The call takes the shared context with it if it does return a promise.
    if (common) shared = undefined;
    const context = common?.context ?? { calls: undefined, awaitsClose: false };
    context.calls = this;
    this.count += 1;
    let result: unknown;
    try {
      result = common
        ? common.scope.runInAsyncScope(call, undefined, given)
        : callIn(context, call, given);
    } catch (error) {
      this.end(context);
      return failed(error);
    }
    if (typeof (result as Partial<Promise<unknown>> | undefined)?.then !== 'function') {
      this.end(context);
      this.isSynchronous ??= true;
      if (common) shared = common;
      return finished?.(result);
    }
    this.isSynchronous = false;
    const settle = (report: typeof finished) => (outcome: unknown) => {
      this.end(context);
      report?.(outcome);
      onSettled?.();
    };
    Promise.resolve(result).then(settle(finished), settle(failed));
  }

  newLoop(): LoopSteps {
    const context: Context = { calls: undefined, awaitsClose: false };
    const begin = () => {
      context.calls = this;
      this.count += 1;
    };
    return {
      begin: (value) => {
        if (loopStorage.getStore() === context) {
          if (context.calls === undefined) begin();
          return { done: false, value };
        }
        // Only the loop's own code reads the value. Its first `next` still runs within its caller.
        let isRead = false;
        return {
          done: false,
          get value() {
            if (!isRead && context.calls === undefined) begin();
            if (!isRead) loopStorage.enterWith(context);
            isRead = true;
            return value;
          },
        };
      },
      end: () => context.calls && this.end(context),
    };
  }

  private end(context: Context): void {
    this.count -= 1;
    if (context.awaitsClose) this.awaitingClose -= 1;
    context.calls = undefined;
    context.awaitsClose = false;
  }

  /** The result of the owner's `close` for its present caller, who may be one of its calls. */
  static closing<T>(owner: object, closed: Promise<T>): Promise<T> {
    const context = activeContext();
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
