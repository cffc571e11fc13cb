/**
 * Sends one message over a connection of its own and optionally waits for an answer. Classic
 * programs communicate this way, and seeds and peers use it for probes.
 */

import type { Address } from '../address.js';
import type { Fingerprint } from '../fingerprint.js';
import type { CloseReason, RequestFailure } from '../reasons.js';
import type { Connection, ConnectionHandler, Connections } from './connections.js';
import type { Timer, Timers } from './timers.js';

export interface RequestContext {
  readonly connections: Connections;
  readonly timers: Timers;
}

/** Exactly one outcome is reported. Without `isAnswer`, `sent` is all that can be known. */
export type OneShotRequestOutcome =
  | { readonly kind: 'sent' }
  /** The fingerprint is undefined if the connection is not encrypted. */
  | {
      readonly kind: 'answered';
      readonly text: string;
      readonly fingerprint: Fingerprint | undefined;
      /** Milliseconds from the opening of the connection to the answer. */
      readonly ms: number;
    }
  | { readonly kind: 'failed'; readonly reason: RequestFailure };

/** Unlike a refusal, a timeout may only mean that a packet was lost. */
export function isTimeout(outcome: OneShotRequestOutcome): boolean {
  if (outcome.kind !== 'failed') return false;
  const { reason } = outcome;
  return reason === 'unanswered' || reason === 'timed-out' || reason === 'handshake-timed-out';
}

export interface OneShotRequestOptions {
  readonly to: Address;
  /** If the text is empty, the request only opens the connection. */
  readonly text: string;
  /** Whether messages end with a line feed. */
  readonly isLineFramed: boolean;
  /** For a node of unknown framing: a line end follows a bare text after half of the timeout. */
  readonly endsLineLate?: boolean;
  /** Milliseconds, counted from when the connection opens. */
  readonly answerTimeoutMs: number;
  /** Milliseconds; `answerTimeoutMs` by default. */
  readonly connectTimeoutMs?: number;
  /** Recognizes the answer; without it the request does not wait for one. */
  readonly isAnswer?: (text: string) => boolean;
  /** This is called when the connection has opened and the text was sent. */
  readonly onSent?: (text: string) => void;
}

/** Calls `onDone` once, never before the constructor returns. */
export class OneShotRequest implements ConnectionHandler {
  private openedAtMs = 0;
  private readonly connection: Connection;
  private readonly timeout: Timer;
  private lineEndTimer: Timer | undefined;

  constructor(
    private readonly context: RequestContext,
    private readonly options: OneShotRequestOptions,
    private readonly onDone: (outcome: OneShotRequestOutcome) => void,
  ) {
    this.connection = context.connections.dial(options.to, this);
    this.timeout = context.timers.create(() => this.end({ kind: 'failed', reason: 'unanswered' }));
    this.timeout.after(options.connectTimeoutMs ?? options.answerTimeoutMs);
  }

  opened(connection: Connection): void {
    this.openedAtMs = connection.lastActiveMs;
    connection.isLineFramed = this.options.isLineFramed;
    if (this.options.text !== '') this.context.connections.send(connection, this.options.text);
    this.options.onSent?.(this.options.text);
    if (this.options.isAnswer === undefined) return this.end({ kind: 'sent' });
    // Counted from now: if this process was paused, the other side must still get its full time.
    this.timeout.set(connection.lastActiveMs + this.options.answerTimeoutMs);
    if (!this.options.endsLineLate) return;
    const { timers, connections } = this.context;
    this.lineEndTimer = timers.create(() => connections.send(connection, '', true));
    this.lineEndTimer.after(this.options.answerTimeoutMs / 2);
  }

  /** An unterminated answer must not wait for a pause, or it could miss the timeout. */
  isComplete(_connection: Connection, text: string): boolean {
    return this.options.isAnswer?.(text) === true;
  }

  messageReceived({ fingerprint, lastActiveMs }: Connection, text: string): void {
    const ms = lastActiveMs - this.openedAtMs;
    if (this.options.isAnswer?.(text) === true)
      this.end({ kind: 'answered', text, fingerprint, ms });
  }

  closed(_connection: Connection, reason: CloseReason): void {
    this.end({ kind: 'failed', reason });
  }

  /** Closes the connection without calling `onDone`. */
  cancel(): void {
    this.timeout.clear();
    this.lineEndTimer?.clear();
    this.context.connections.close(this.connection);
  }

  private end(outcome: OneShotRequestOutcome): void {
    this.cancel();
    this.onDone(outcome);
  }
}
