/**
 * How fast a peer may publish, so that its neighbors refuse nothing. The library, the control
 * socket, which handlers use, and typed lines all draw on this one allowance.
 */
import { LIMITS } from '@hearsay/common/limits';
import type { Runtime } from '@hearsay/common/node/runtime';
import { TokenBucket } from '@hearsay/common/token-bucket';

interface PublishOptions {
  readonly transport: string;
  readonly overlay: string;
  readonly publishRate?: number | undefined;
}

/**
 * Messages per second. Outside of a mesh, neighbors may not have this peer on their lists yet. With
 * datagrams they limit each author, and ban one that goes on.
 */
export function publishRates({ transport, overlay }: PublishOptions) {
  const isUdp = transport === 'udp';
  const [burst, perSecond] = isUdp
    ? [LIMITS.ownMessagesMax, LIMITS.ownMessagesPerSecondMax]
    : [LIMITS.strangerMessagesMax, LIMITS.strangerMessagesPerSecondMax];
  const max = isUdp ? perSecond : LIMITS.neighborMessagesPerSecondMax;
  // The rest of the burst is for messages that were delayed and arrive together.
  return { burst: 0.8 * burst, usual: overlay === 'mesh' ? max : perSecond, max };
}

/** Unlimited until `limitTo` is called: simulations and benchmarks flood on purpose. */
export class PublishAllowance {
  perSecond = Number.POSITIVE_INFINITY;
  private bucket: TokenBucket | undefined;

  constructor(private readonly runtime: Runtime) {}

  limitTo(options: PublishOptions): void {
    const { burst, usual } = publishRates(options);
    this.perSecond = options.publishRate ?? usual;
    this.bucket = new TokenBucket(burst, this.perSecond);
  }

  /** Counts a message, unless it comes too early. */
  take(): boolean {
    return this.bucket?.take(this.runtime.monotonicMs()) ?? true;
  }

  /** The time until the next message is allowed. */
  get delayMs(): number {
    const nowMs = this.runtime.monotonicMs();
    return (this.bucket?.readyAtMs(nowMs) ?? nowMs) - nowMs;
  }
}
