/**
 * The rate and size limits of topics. Subscribers state their limits with their topics, and the
 * strictest holds for all. So a publisher gets an error for a message that some peers would drop.
 */

import type { NodeId } from '@hearsay/common/address';
import { quote } from '@hearsay/common/control-characters';
import { exactBytesText } from '@hearsay/common/sizes';
import { RateLimiter } from '@hearsay/common/token-bucket';
import { refusal } from '../checks.js';
import type { HostContext } from '../host-context.js';
import type { MemberList } from '../members/member-list.js';
import type { TopicIndex } from './topic-index.js';

interface Limit {
  readonly value: number;
  /** The subscriber that has set it. */
  readonly by?: string;
}

type Limits = { readonly rate: Limit; readonly size: Limit };

export class TopicLimiter {
  /** The strictest of each array of stated limits, at a revision of the member list. */
  private readonly strictest = new WeakMap<object, Limits & { revision: number }>();
  private readonly unlimited: Limits;
  private readonly ownRates: RateLimiter;
  private readonly otherRates: RateLimiter;

  constructor(
    private readonly peer: HostContext,
    private readonly members: MemberList,
    private readonly index: TopicIndex,
  ) {
    const { topicMessagesPerSecondMax, largeMessageBytesMax } = peer.limits;
    this.unlimited = {
      rate: { value: topicMessagesPerSecondMax },
      size: { value: largeMessageBytesMax },
    };
    this.ownRates = new RateLimiter(1, 1, peer.limits.countedAuthorsMax);
    this.otherRates = new RateLimiter(1, 1, peer.limits.countedAuthorsMax);
  }

  /** Counts a message of this peer, unless it exceeds a limit. */
  takeOwn(topic: string, name: string, bytes: number) {
    const { runtime } = this.peer;
    const { rate, size } = this.limitsOf(topic);
    const setBy = ({ by }: Limit) => (by === undefined ? '' : ` (set by ${by})`);
    if (bytes > size.value) {
      const message =
        `the message has ${bytes} bytes, but the topic ${quote(name)} takes ` +
        `${exactBytesText(size.value)}${setBy(size)}: shorten it, or raise the topic's size`;
      return refusal('TEXT_TOO_LONG', message);
    }
    const nowMs = runtime.monotonicMs();
    const burst = Math.max(1, rate.value);
    const bucket = this.ownRates.bucketOf(`${topic} ${rate.value}`, burst, rate.value);
    if (bucket.take(nowMs)) return undefined;
    const message =
      `the topic ${quote(name)} takes ${rate.value} per second from each peer${setBy(rate)}: ` +
      `try again in ${Math.ceil(bucket.readyAtMs(nowMs) - nowMs)} ms, or raise the topic's rate`;
    return refusal('TOO_MANY_MESSAGES', message);
  }

  /** Whether a subscriber has set a limit. */
  isLimited(topic: string): boolean {
    const { rate, size } = this.limitsOf(topic);
    return rate.by !== undefined || size.by !== undefined;
  }

  /** Counts a message of another peer at a time. @returns the limit that it exceeds. */
  take(topic: string, bytes: number, author: NodeId, atMs: number): string | undefined {
    const { limits } = this.peer;
    const { rate, size } = this.limitsOf(topic);
    if (bytes > size.value) return 'too large for its topic';
    const burst = 2 + (rate.value * limits.topicBurstMs) / 1_000;
    const bucket = this.otherRates.bucketOf(`${topic} ${author} ${rate.value}`, burst, rate.value);
    return bucket.take(atMs) ? undefined : 'too many messages on its topic';
  }

  private limitsOf(topic: string): Limits {
    const stated = this.index.termsOf(topic);
    if (stated === undefined) return this.unlimited;
    const { revision } = this.members;
    const known = this.strictest.get(stated);
    if (known?.revision === revision) return known;
    let { rate, size } = this.unlimited;
    for (const one of stated) {
      const entry = this.members.liveAt(one.member);
      if (entry === undefined) continue;
      const by = entry.claim.profile.name ?? one.member;
      if (one.rate !== undefined && one.rate < rate.value) rate = { value: one.rate, by };
      if (one.size !== undefined && one.size < size.value) size = { value: one.size, by };
    }
    this.strictest.set(stated, { rate, size, revision });
    return { rate, size };
  }
}
