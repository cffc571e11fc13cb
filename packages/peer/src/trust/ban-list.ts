/**
 * Temporary bans of nodes that flood, or send invalid messages. Each ban is twice as long as the
 * last. A ban applies to the key, or else to the IP and the announced address: so reconnecting does
 * not help, and nodes at other IPs cannot cause it.
 */
import { formatIp, type NodeId } from '@hearsay/common/address';
import type { Fingerprint } from '@hearsay/common/fingerprint';
import type { Limits } from '@hearsay/common/limits';
import type { Runtime } from '@hearsay/common/node/runtime';
import { TokenBucket } from '@hearsay/common/token-bucket';
import { getOrCreate } from '../bounded-map.js';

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
  private readonly records = new Map<string, BanRecord>();

  constructor(
    private readonly runtime: Pick<Runtime, 'monotonicMs'>,
    private readonly limits: Limits,
  ) {}

  /** Lets callers skip lookups in the usual case. */
  get isEmpty(): boolean {
    return this.records.size === 0;
  }

  isBanned(banKey: string): boolean {
    const known = this.records.get(banKey);
    return known !== undefined && known.bannedUntilMs > this.runtime.monotonicMs();
  }

  /** @param isSevere ban at once. @returns the duration, if this led to a ban. */
  recordOffence(banKey: string, isSevere = false): number | undefined {
    const nowMs = this.runtime.monotonicMs();
    const known = this.recordOf(banKey);
    if (!isSevere && known.offences.take(nowMs)) return undefined;
    const { shutOutMs, shutOutMsMax } = this.limits;
    // Start again after a long time without offences.
    if (known.bannedUntilMs + shutOutMsMax < nowMs) known.banCount = 0;
    const forMs = Math.min(shutOutMs * 2 ** known.banCount, shutOutMsMax);
    known.bannedUntilMs = nowMs + forMs;
    known.banCount += 1;
    return forMs;
  }

  private recordOf(banKey: string): BanRecord {
    const { offencesMax, offencesPerSecondMax, countedNeighborsMax } = this.limits;
    return getOrCreate(this.records, banKey, countedNeighborsMax, () => ({
      offences: new TokenBucket(offencesMax, offencesPerSecondMax),
      bannedUntilMs: Number.NEGATIVE_INFINITY,
      banCount: 0,
    }));
  }
}
