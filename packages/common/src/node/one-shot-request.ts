/**
 * Sends one message over a connection of its own and optionally waits for an answer. Classic
 * programs communicate this way, and seeds and peers use it for probes.
 */

import type { Address } from '../address.js';
import type { Fingerprint } from '../fingerprint.js';
import type { CloseReason, RequestFailure } from '../reasons.js';
import type { Connection, ConnectionHandler, Connections } from './connections.js';
import type { Timer, Timers } from './timers.js';

/** Exactly one outcome is reported. Without `isAnswer`, `sent` is all that can be known. */
export type OneShotRequestOutcome =
  | { readonly kind: 'sent' }
  /** Undefined in plain text. */
  | { readonly kind: 'answered'; readonly fingerprint: Fingerprint | undefined }
  | { readonly kind: 'failed'; readonly reason: RequestFailure };

/** Unlike a refusal, a timeout may be a lost packet. */
export function isTimeout(outcome: OneShotRequestOutcome): boolean {
  if (outcome.kind !== 'failed') return false;
  const { reason } = outcome;
  return reason === 'unanswered' || reason === 'timed-out' || reason === 'handshake-timed-out';
}

export interface OneShotRequestOptions {
  readonly to: Address;
  /** Nothing is sent if it is empty. */
  readonly text: string;
  /** Whether messages end with a line feed. */
  readonly isLineFramed: boolean;
  /** Milliseconds, counted from when the connection opens. */
  readonly answerTimeoutMs: number;
  /** Milliseconds; `answerTimeoutMs` by default. */
  readonly connectTimeoutMs?: number;
  /** Recognizes the answer; without it the request does not wait for one. */
  readonly isAnswer?: (text: string) => boolean;
}

/** Calls `onDone` once, never before the constructor returns. */
export class OneShotRequest implements ConnectionHandler {
  /** From the opening of the connection to the answer. */
  elapsedMs = 0;
  private openedAtMs = 0;
  private readonly connection: Connection;
  private readonly timeout: Timer;

  constructor(
    private readonly connections: Connections,
    timers: Timers,
    nowMs: number,
    private readonly options: OneShotRequestOptions,
    private readonly onDone: (outcome: OneShotRequestOutcome) => void,
  ) {
    this.connection = connections.dial(options.to, this);
    this.timeout = timers.create(() => this.end({ kind: 'failed', reason: 'unanswered' }));
    this.timeout.set(nowMs + (options.connectTimeoutMs ?? options.answerTimeoutMs));
  }

  opened(connection: Connection): void {
    this.openedAtMs = connection.lastActiveMs;
    connection.isLineFramed = this.options.isLineFramed;
    if (this.options.text !== '') this.connections.send(connection, this.options.text);
    if (this.options.isAnswer === undefined) return this.end({ kind: 'sent' });
    // Counted from now: if this process was paused, the other side must still get its full time.
    this.timeout.set(connection.lastActiveMs + this.options.answerTimeoutMs);
  }

  /** An unterminated answer must not wait for a pause, or it could miss the timeout. */
  isComplete(_connection: Connection, text: string): boolean {
    return this.options.isAnswer?.(text) === true;
  }

  messageReceived({ fingerprint, lastActiveMs }: Connection, text: string): void {
    this.elapsedMs = lastActiveMs - this.openedAtMs;
    if (this.options.isAnswer?.(text) === true) this.end({ kind: 'answered', fingerprint });
  }

  closed(_connection: Connection, reason: CloseReason): void {
    this.end({ kind: 'failed', reason });
  }

  /** Closes the connection without calling `onDone`. */
  cancel(): void {
    this.timeout.clear();
    this.connections.close(this.connection);
  }

  private end(outcome: OneShotRequestOutcome): void {
    this.cancel();
    this.onDone(outcome);
  }
}
