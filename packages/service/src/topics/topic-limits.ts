/**
 * The rate and size limits of topics. Subscribers state their limits on the member list, and the
 * strictest holds for all. So a publisher gets an error for a message that some peers would drop.
 */

import type { NodeId } from '@hearsay/common/address';
import { BoundedMap } from '@hearsay/common/bounded-map';
import type { HostContext } from '@hearsay/common/node/service';
import type { Profile } from '@hearsay/common/protocol/member-profile';
import { exactBytesText } from '@hearsay/common/sizes';
import { RateLimiter } from '@hearsay/common/token-bucket';
import { refusal } from '../checks.js';
import { isLive } from '../members/member-entry.js';
import type { MemberList } from '../members/member-list.js';

interface Limit {
  readonly value: number;
  /** The subscriber that has set it. */
  readonly by?: string;
}

/** A message may come both in its stream and as a flooded line, so each way counts separately. */
type Way = 'own' | 'stream' | 'line';

/** All peers want a message without a topic. */
export function subscribes({ topics = {} }: Profile, topic: string | undefined): boolean {
  return topic === undefined || Object.hasOwn(topics, topic);
}

export class TopicLimiter {
  private readonly strictest: BoundedMap<string, { rate: Limit; size: Limit }>;
  private revision = -1;
  private readonly rates: Record<Way, RateLimiter>;

  constructor(
    private readonly context: HostContext,
    private readonly members: MemberList,
  ) {
    this.strictest = new BoundedMap(context.limits.countedMakersMax);
    const counter = () => new RateLimiter(1, 1, context.limits.countedMakersMax);
    this.rates = { own: counter(), stream: counter(), line: counter() };
  }

  /** Counts a message of this peer, unless it exceeds a limit. */
  takeOwn(topic: string, bytes: number) {
    const { runtime, selfId } = this.context;
    const { rate, size } = this.limitsOf(topic);
    const setBy = ({ by }: Limit) => (by === undefined ? '' : ` (set by ${by})`);
    if (bytes > size.value) {
      const message =
        `the message has ${bytes} bytes, but the topic ${topic} takes ` +
        `${exactBytesText(size.value)}${setBy(size)}: shorten it, or raise the topic's size`;
      return refusal('TEXT_TOO_LONG', message);
    }
    const nowMs = runtime.monotonicMs();
    const bucket = this.bucketOf('own', topic, selfId, rate.value, Math.max(1, rate.value));
    if (bucket.take(nowMs)) return undefined;
    const message =
      `the topic ${topic} takes ${rate.value} per second from each peer${setBy(rate)}: ` +
      `try again in ${Math.ceil(bucket.readyAtMs(nowMs) - nowMs)} ms, or raise the topic's rate`;
    return refusal('TOO_MANY_MESSAGES', message);
  }

  /** Whether a subscriber has set a limit. */
  isLimited(topic: string): boolean {
    const { rate, size } = this.limitsOf(topic);
    return rate.by !== undefined || size.by !== undefined;
  }

  /** Counts a message of another peer at a time. @returns the limit that it exceeds. */
  take(way: Way, topic: string, bytes: number, author: NodeId, atMs: number): string | undefined {
    const { limits } = this.context;
    const { rate, size } = this.limitsOf(topic);
    if (bytes > size.value) return 'too large for its topic';
    const burst = 2 + (rate.value * limits.topicBurstMs) / 1_000;
    const bucket = this.bucketOf(way, topic, author, rate.value, burst);
    return bucket.take(atMs) ? undefined : 'too many messages on its topic';
  }

  private bucketOf(way: Way, topic: string, author: NodeId, rate: number, burst: number) {
    return this.rates[way].bucketOf(`${topic} ${author} ${rate}`, burst, rate);
  }

  private limitsOf(topic: string): { rate: Limit; size: Limit } {
    const { limits } = this.context;
    if (this.revision !== this.members.revision) this.strictest.clear();
    this.revision = this.members.revision;
    return this.strictest.getOrCreate(topic, () => {
      let rate: Limit = { value: limits.topicMessagesPerSecondMax };
      let size: Limit = { value: limits.contentBytesMax };
      for (const { status, claim } of this.members.entries.values()) {
        if (!isLive(status) || !subscribes(claim.profile, topic)) continue;
        const { name: by = claim.address, topics } = claim.profile;
        const own = topics?.[topic];
        if (own?.rate !== undefined && own.rate < rate.value) rate = { value: own.rate, by };
        if (own?.size !== undefined && own.size < size.value) size = { value: own.size, by };
      }
      return { rate, size };
    });
  }
}
