/**
 * Temporary bans of nodes that flood, or send invalid messages. Each ban is twice as long as the
 * last. A ban applies to the key, or else to the IP and the announced address: so reconnecting does
 * not help, and nodes at other IPs cannot cause it.
 */
import { formatIp, type NodeId } from '@hearsay/common/address';
import { backoffMs } from '@hearsay/common/backoff';
import { BoundedMap } from '@hearsay/common/bounded-map';
import type { Fingerprint } from '@hearsay/common/fingerprint';
import type { Runtime } from '@hearsay/common/node/runtime';
import { TokenBucket } from '@hearsay/common/token-bucket';
import type { PeerLimits } from '../limits.js';

export function banKeyOf(ip: string | undefined, id: NodeId, fingerprint?: Fingerprint): string {
  return fingerprint ?? `${formatIp(ip ?? '-')} ${id}`;
}

interface BanRecord {
  readonly offences: TokenBucket;
  bannedUntilMs: number;
  /** Bans in a row. */
  banCount: number;
}

export class BanList {
  private readonly records: BoundedMap<string, BanRecord>;

  constructor(
    private readonly runtime: Pick<Runtime, 'monotonicMs'>,
    private readonly limits: PeerLimits,
  ) {
    this.records = new BoundedMap(limits.countedNeighborsMax);
  }

  /** Usually no node has committed an offence, and then callers need not build a ban key. */
  get isEmpty(): boolean {
    return this.records.size === 0;
  }

  isBanned(banKey: string): boolean {
    const known = this.records.get(banKey);
    return known !== undefined && known.bannedUntilMs > this.runtime.monotonicMs();
  }

  /**
   * Counts an offence. A node that commits too many, or one that is severe, is banned.
   * @returns the duration of the ban, if this offence led to one.
   */
  recordOffence(banKey: string, isSevere = false): number | undefined {
    const { offencesMax, offencesPerSecondMax, banMs, banMsMax } = this.limits;
    const nowMs = this.runtime.monotonicMs();
    const known = this.records.getOrInsertComputed(banKey, () => ({
      offences: new TokenBucket(offencesMax, offencesPerSecondMax),
      bannedUntilMs: Number.NEGATIVE_INFINITY,
      banCount: 0,
    }));
    if (!isSevere && known.offences.take(nowMs)) return undefined;
    // After a long time without a ban, the next one is short again.
    if (known.bannedUntilMs + banMsMax < nowMs) known.banCount = 0;
    const forMs = backoffMs(banMs, known.banCount, banMsMax);
    known.bannedUntilMs = nowMs + forMs;
    known.banCount += 1;
    return forMs;
  }
}
