/** How many messages a peer may publish without its neighbors refusing them. */

import { LIMITS } from '@hearsay/common/limits';
import type { Runtime } from '@hearsay/common/node/runtime';
import { messageRateOf, type ServiceValues } from '@hearsay/common/options/service-options';
import { TokenBucket } from '@hearsay/common/token-bucket';
import type { ClassicNeighbors } from '../members/classic-neighbors.js';

export type RateOptions = Partial<ServiceValues> & { readonly publishRate?: number | undefined };

interface Allowance {
  readonly bucket: TokenBucket;
  readonly perSecond: number;
}

/** No program publishes this many messages a second, so the clock need not be read for each. */
const unreachablePerSecond = 10_000_000;

export class PublishRate {
  /** This is undefined if the peer has no limit. */
  private readonly own: Allowance | undefined;
  /** A classic program takes a connection for each message, so its neighbor queues only a few. */
  private readonly ofClassic: Allowance | undefined;
  private hasLogged = false;

  /** Without options, nothing is limited. */
  constructor(
    private readonly runtime: Runtime,
    private readonly classic: ClassicNeighbors,
    options: RateOptions | undefined,
  ) {
    if (options === undefined) return;
    const { burst, usual } = publishRates(options);
    const { transport = 'tcp', overlay = 'ranked', publishRate = usual } = options;
    const unraised = publishRates({ transport, overlay });
    this.own = allowanceOf(burst, publishRate);
    if (publishRate > unraised.max) this.ofClassic = allowanceOf(burst, unraised.usual);
  }

  /** Whether a message waits for the limit of classic programs, which get only gossip. */
  isSlowed(isGossip: boolean): boolean {
    return isGossip && this.ofClassic !== undefined && this.classic.arePresent();
  }

  allowanceFor(isGossip: boolean): Allowance | undefined {
    return this.isSlowed(isGossip) ? this.ofClassic : this.own;
  }

  /** Counts a message against its allowance, unless it comes too early. */
  take(isGossip: boolean): boolean {
    const allowance = this.allowanceFor(isGossip);
    if (allowance === undefined) return true;
    const isTaken = allowance.bucket.take(this.runtime.monotonicMs());
    if (!isTaken && allowance === this.ofClassic) this.logSlowdown(allowance);
    return isTaken;
  }

  private logSlowdown({ perSecond }: Allowance): void {
    if (this.hasLogged) return;
    this.hasLogged = true;
    const remedy = 'publish on a topic, or close the network with a secret';
    this.runtime.record({ event: 'old-version', perSecond, remedy });
  }
}

function allowanceOf(burst: number, perSecond: number): Allowance | undefined {
  if (perSecond >= unreachablePerSecond) return undefined;
  return { bucket: new TokenBucket(Math.max(burst, perSecond / 10), perSecond), perSecond };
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
    : [LIMITS.unlistedMessagesMax, LIMITS.unlistedMessagesPerSecondMax];
  const max = isUdp ? perSecond : messageRateOf(values);
  const isRaised = max > LIMITS.neighborMessagesPerSecondMax;
  const usual = values.overlay === 'mesh' || isRaised ? max : Math.min(perSecond, max);
  // The rest of the burst is for messages that were delayed and arrive together.
  return { burst: 0.8 * burst, usual, max };
}
