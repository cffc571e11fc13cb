/**
 * The limits that only gossip over UDP reads.
 * common/src/limits.ts explains the names, and has the limits that several packages read.
 */
import type { LimitsOf } from '@hearsay/common/limits';
import type { PeerLimits } from '../../limits.js';

export const UDP_LIMITS = {
  /** Messages that wait for one neighbor with diffusion; further ones are sent at once. */
  diffusedMessagesMax: 1_024,
  /** Milliseconds for which acknowledgements to a neighbor are batched. */
  acknowledgeMs: 50,
  /**
   * Milliseconds before an unacknowledged datagram is sent again: more than a round trip around the
   * world plus `acknowledgeMs`. Each further pause is 25 percent longer.
   */
  resendMs: 300,
  /**
   * Milliseconds after which retransmission ends; repair delivers the rest. With 33 percent loss,
   * that is one message in a hundred thousand.
   */
  resendForMs: 10_000,
} as const;

export type UdpLimits = PeerLimits & LimitsOf<typeof UDP_LIMITS>;
