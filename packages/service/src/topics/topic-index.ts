/**
 * For each topic, the other members that subscribe to it, and the limits that subscribers have set.
 * A change replaces the topic's array, so a result that was derived from an array holds for as long
 * as that array is current.
 */

import type { NodeId } from '@hearsay/common/address';
import type { TopicLimits } from '@hearsay/common/protocol/member-profile';

export interface StatedLimits extends TopicLimits {
  readonly member: NodeId;
}

/** All topics that have no other subscriber share this array. */
export type Alone = readonly [member: NodeId];

const noSubscribers: readonly NodeId[] = [];

/** The memory of a topic beside its name, of an array, of one element, and of stated limits. */
const overheadBytes = { topic: 72, array: 48, subscriber: 8, limits: 200 };

export class TopicIndex {
  /** An estimate of the memory that the index takes. */
  bytes = 0;
  private readonly subscribers = new Map<string, readonly NodeId[]>();
  private readonly limits = new Map<string, readonly StatedLimits[]>();

  topics(): Iterable<string> {
    return this.subscribers.keys();
  }

  subscribersOf(topic: string): readonly NodeId[] {
    return this.subscribers.get(topic) ?? noSubscribers;
  }

  /** This is undefined if no subscriber has set a limit. */
  limitsOf(topic: string): readonly StatedLimits[] | undefined {
    return this.limits.get(topic);
  }

  /** @returns whether the member did not have the topic. */
  add(alone: Alone, topic: string, limits: TopicLimits | undefined): boolean {
    const before = this.subscribersOf(topic);
    this.setLimits(alone[0], topic, limits);
    if (before.includes(alone[0])) return false;
    this.replace(topic, before, before === noSubscribers ? alone : before.concat(alone));
    return true;
  }

  /** @returns whether the member had the topic. */
  remove(member: NodeId, topic: string): boolean {
    const before = this.subscribersOf(topic);
    const at = before.indexOf(member);
    if (at < 0) return false;
    this.setLimits(member, topic, undefined);
    this.replace(topic, before, before.slice(0, at).concat(before.slice(at + 1)));
    return true;
  }

  /** The limits of this peer count too, although it is not among the subscribers. */
  setLimits(member: NodeId, topic: string, { rate, size }: TopicLimits = {}): void {
    const before = this.limits.get(topic);
    const isLimited = rate !== undefined || size !== undefined;
    if (before === undefined && !isLimited) return;
    const others = before?.filter((one) => one.member !== member) ?? [];
    const after = others.concat(isLimited ? [{ member, rate, size }] : []);
    this.bytes += overheadBytes.limits * (after.length - (before?.length ?? 0));
    if (after.length === 0) this.limits.delete(topic);
    else this.limits.set(topic, after);
  }

  private replace(topic: string, before: readonly NodeId[], after: readonly NodeId[]): void {
    this.bytes += bytesOf(topic, after.length) - bytesOf(topic, before.length);
    if (after.length === 0) this.subscribers.delete(topic);
    else this.subscribers.set(topic, after);
  }
}

function bytesOf(topic: string, subscribers: number): number {
  if (subscribers === 0) return 0;
  const arrayBytes = overheadBytes.array + subscribers * overheadBytes.subscriber;
  return overheadBytes.topic + topic.length + (subscribers > 1 ? arrayBytes : 0);
}
