/** How many messages a peer may publish without its neighbors refusing them. */

import { LIMITS, type Limits } from '@hearsay/common/limits';
import { messageRateOf, type ServiceValues } from '@hearsay/common/options/service-options';
import { TokenBucket } from '@hearsay/common/token-bucket';

export type RateOptions = Partial<ServiceValues> & { readonly publishRate?: number | undefined };

export interface Allowance {
  readonly bucket: TokenBucket;
  readonly perSecond: number;
}

/** Returns undefined for a rate without a limit. */
export function allowanceOf(burst: number, perSecond: number): Allowance | undefined {
  if (!Number.isFinite(perSecond)) return undefined;
  return { bucket: new TokenBucket(Math.max(burst, perSecond / 10), perSecond), perSecond };
}

/** Whether the network is open, and `--message-rate` has not been raised. */
export function hasUsualRate(limits: Limits): boolean {
  return limits.neighborMessagesPerSecondMax <= LIMITS.neighborMessagesPerSecondMax;
}

/**
 * The messages per second that neighbors accept. At the usual message rate and outside of a mesh,
 * they may not have this peer on their lists yet. With datagrams they limit each author, and ban
 * one that exceeds the limit.
 */
export function publishRates(values: RateOptions) {
  const isUdp = values.transport === 'udp';
  const [burst, perSecond] = isUdp
    ? [LIMITS.ownMessagesMax, LIMITS.ownMessagesPerSecondMax]
    : [LIMITS.strangerMessagesMax, LIMITS.strangerMessagesPerSecondMax];
  const max = isUdp ? perSecond : messageRateOf(values);
  const isRaised = max > LIMITS.neighborMessagesPerSecondMax;
  const usual = values.overlay === 'mesh' || isRaised ? max : Math.min(perSecond, max);
  // The rest of the burst is for messages that were delayed and arrive together.
  return { burst: 0.8 * burst, usual, max };
}
