/** What a peer knows about the liveness of one neighbor. */

import type { OneShotRequest } from '@hearsay/common/node/one-shot-request';
import type { Timer } from '@hearsay/common/node/timers';
import type { Neighbor } from '../neighbors/neighbor.js';

interface StrikeCause {
  readonly reason: string;
  readonly request?: string | undefined;
}

/** A strike names the timestamp of its unanswered request, or says why there was no request. */
export function strikeCause(sentRequest: string | undefined, failure = 'unanswered'): StrikeCause {
  if (sentRequest !== undefined) return { reason: 'no reply', request: sentRequest.split(':')[1] };
  return { reason: `no request could be sent: no connection (${failure})` };
}

export class Watch {
  strikes = 0;
  isAnswerPending = false;
  /** The request that was sent in this interval, if one could be sent. */
  sentRequest: string | undefined;
  /** Why the last request over a separate connection has failed. */
  failure: string | undefined;
  tickedMs = Number.NEGATIVE_INFINITY;
  /** Monotonic time of the last request over the connection. */
  requestedAtMs: number | undefined;
  answeredAtAddress = false;
  /** With `--transport udp`: a witness could reach it, so this interval counts no strike. */
  isConfirmedByOthers = false;
  /** Whether another member of the ring has called it dead since its last answer. */
  isDeadToOthers = false;
  addressProbe: OneShotRequest | undefined;
  /** Ends the fast probe that is running or waits for its next attempt. */
  cancelFastProbe: (() => void) | undefined;

  constructor(
    readonly neighbor: Neighbor,
    readonly intervalTimer: Timer,
  ) {}

  /** Forgets what became of the last request. */
  beginInterval(nowMs: number): void {
    this.requestedAtMs = nowMs;
    this.answeredAtAddress = false;
    this.isConfirmedByOthers = false;
    this.failure = undefined;
    // If a request over a separate connection still waits for its reply, no other one follows.
    const isWaiting = this.addressProbe !== undefined && this.neighbor.connection === undefined;
    if (!isWaiting) this.sentRequest = undefined;
  }

  readonly onSent = (request: string): void => {
    this.sentRequest ??= request;
  };

  /**
   * The log fields that explain a strike.
   * @param dialFailure why the neighbor's own connection could not be restored.
   */
  causeOfStrike(dialFailure: string | undefined): StrikeCause {
    const { sentRequest, neighbor, failure = dialFailure } = this;
    if (sentRequest === undefined && neighbor.connection !== undefined)
      return { reason: 'no request could be sent: the send queue is full' };
    return strikeCause(sentRequest, failure);
  }

  end(): void {
    this.intervalTimer.clear();
    this.addressProbe?.cancel();
    this.cancelFastProbe?.();
  }
}
