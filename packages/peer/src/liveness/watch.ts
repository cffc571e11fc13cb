/** What a peer knows about the liveness of one neighbor. */

import type { OneShotRequest } from '@hearsay/common/node/one-shot-request';
import type { Timer } from '@hearsay/common/node/timers';
import type { Neighbor } from '../neighbors/neighbor.js';

export class Watch {
  strikes = 0;
  isAnswerPending = false;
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

  end(): void {
    this.intervalTimer.clear();
    this.addressProbe?.cancel();
    this.cancelFastProbe?.();
  }
}
