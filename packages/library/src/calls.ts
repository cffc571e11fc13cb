/** Turns the callbacks of a peer's calls into promises, which settle in order with its events. */
import { failure, type Result } from '@hearsay/common/result';
import type { AgentError, Done } from '@hearsay/service/types';
import { errorOf, lateFailure } from './call-options.js';
import type { Environment } from './environment.js';
import type { Inbox } from './inbox.js';

export interface CallKind<T = unknown> {
  /** Whether the result skips a backlog that is long, or that a loop has no room for. */
  readonly mayOvertake?: boolean;
  readonly isOfMaps?: boolean;
  /**
   * Whether the call needs no callback of the inbox if it succeeds at once. The peer itself lets
   * the event loop turn during a series of such calls, and ends those that wait when it stops.
   */
  readonly isPaced?: boolean;
  /** Whether the peer ends the call when it stops. A set of many short calls is slow. */
  readonly isEndedByPeer?: boolean;
  /** This is called just before the promise resolves. */
  readonly onValue?: ((value: T) => void) | undefined;
}

type Resolve<T> = (value: T | Promise<T>) => void;

export class Calls {
  private readonly pending = new Set<Done<never>>();
  private readonly isIdle = () => this.pending.size === 0;
  private overtaking: (() => void)[] = [];

  constructor(
    private readonly environment: Environment,
    private readonly inbox: Inbox,
    private readonly backlog: { holdsUp(isOfMaps: boolean): boolean },
  ) {}

  /** The promise settles after the callbacks that the call has deferred. */
  start<T>(begin: (done: Done<T>) => void, kind: CallKind<T> = {}): Promise<T> {
    let early: Result<T, AgentError> | undefined;
    let resolve: Resolve<T> | undefined;
    const done: Done<T> = (result) => {
      if (resolve === undefined) early ??= result;
      else {
        if (this.pending.size > 0) this.pending.delete(done);
        this.end(resolve, result, kind);
      }
    };
    try {
      begin(done);
    } catch (error) {
      return Promise.reject(error);
    }
    if (early?.ok && kind.isPaced && this.inbox.size === 0) {
      kind.onValue?.(early.value);
      return Promise.resolve(early.value);
    }
    const promise = new Promise<T>((given) => {
      resolve = given;
    });
    // During the call, the stack still leads to the caller, even if it awaits nothing.
    if (early) this.end(resolve as Resolve<T>, early, kind, early.ok || errorOf(early.error));
    else if (!(kind.isPaced || kind.isEndedByPeer) || this.environment.passTimeUntil) {
      this.pending.add(done);
      this.environment.passTimeUntil?.(this.isIdle);
    }
    return promise;
  }

  /** A peer that a test has crashed calls nothing back. */
  failAll(error: AgentError): void {
    for (const done of this.pending) done(failure(error));
  }

  private end<T>(
    resolve: Resolve<T>,
    result: Result<T, AgentError>,
    { mayOvertake, isOfMaps = false, onValue }: CallKind<T>,
    error?: Error | true,
  ): void {
    const settle = () => {
      if (!result.ok) return resolve(error ? Promise.reject(error) : lateFailure(result.error));
      onValue?.(result.value);
      resolve(result.value);
    };
    if (!mayOvertake || !this.backlog.holdsUp(isOfMaps)) this.inbox.addResult(settle, isOfMaps);
    else if (this.overtaking.push(settle) === 1) this.environment.defer(this.overtake, true);
  }

  private readonly overtake = (): void => {
    for (const settle of this.overtaking.splice(0)) settle();
  };
}
