/** Counts the subscribers at this peer and at all live members, as Redis counts its own. */

import type { NodeId } from '@hearsay/common/address';
import type { Links } from '../link/links.js';
import type { MemberList } from '../members/member-list.js';
import type { OwnTopics } from '../topic-lists/own-topics.js';
import type { TopicIndex } from '../topic-lists/topic-index.js';
import type { TopicLists } from '../topic-lists/topic-lists.js';
import { isPatternKey, keyOf } from '../wire/topic-key.js';
import type { SubscriptionTable } from './subscription-table.js';

export class SubscriberCounts {
  private readonly own: OwnTopics;
  private readonly index: TopicIndex;

  constructor(
    private readonly table: SubscriptionTable,
    private readonly topicLists: TopicLists,
    private readonly members: MemberList,
    private readonly links: Links,
  ) {
    this.own = topicLists.own;
    this.index = topicLists.index;
  }

  /** A live member whose subscribers are not counted, since its topics did not fit into memory. */
  get uncounted(): NodeId | undefined {
    for (const { member, refusedBytesPerTopic } of this.topicLists.others.lists.values())
      if (refusedBytesPerTopic !== undefined && this.members.liveAt(member)) return member;
    return undefined;
  }

  byName(topic: string): number {
    const key = keyOf(topic);
    return this.own.countOf(key) + this.othersOf(key);
  }

  /** A subscriber counts once for each of its patterns that match. */
  byPattern(topic: string): number {
    if (this.table.live.patterns.size + this.index.patterns.size === 0) return 0;
    let count = 0;
    for (const [one] of this.table.live.patterns.matching(topic))
      if (one !== undefined) count += this.own.countOf(one.key);
    for (const key of this.index.patterns.matching(topic)) count += this.othersOf(key);
    return count;
  }

  /** The topics to which any subscriber has subscribed by name. */
  topics(): string[] {
    const own = this.table.selectors.filter((one) => typeof one === 'string');
    const keys = [...this.index.topics()].filter((key) => !isPatternKey(key));
    return [...new Set([...own, ...this.namesInUse(keys)])];
  }

  patterns(): string[] {
    const own = this.table.selectors.flatMap((one) => (typeof one === 'string' ? [] : one.pattern));
    return [...new Set([...own, ...this.namesInUse([...this.index.patterns.values()])])];
  }

  private namesInUse(keys: readonly string[]): string[] {
    return keys.flatMap((key) => (this.othersOf(key) > 0 ? (this.index.nameOf(key) ?? []) : []));
  }

  /** Programs wait for as many answers as they count, so a death need not be certain. */
  private counts(member: NodeId): boolean {
    const entry = this.members.liveAt(member);
    return entry !== undefined && !this.links.hasHungUp(member, entry.status === 'suspect');
  }

  private othersOf(key: string): number {
    let sum = 0;
    for (const member of this.index.subscribersOf(key)) if (this.counts(member)) sum += 1;
    const terms = this.index.termsOf(key);
    if (terms === undefined) return sum;
    for (const { member, count } of terms)
      if (count !== undefined && this.counts(member)) sum += count - 1;
    return sum;
  }
}
