/**
 * For each key of a topic or a pattern, the other members that subscribe to it, and the terms that
 * subscribers have stated. A change replaces the key's array, so a result that was derived from an
 * array holds for as long as that array is current.
 */

import type { NodeId } from '@hearsay/common/address';
import { sumOf } from '@hearsay/common/averages';
import { BoundedMap } from '@hearsay/common/bounded-map';
import { LIMITS } from '@hearsay/common/limits';
import { SERVICE_LIMITS } from '../limits.js';
import type { Share } from '../memory/budget.js';
import { isPatternKey, nameOf } from '../wire/topic-key.js';
import { subscriptionOf, type Terms } from '../wire/topics-frame.js';
import type { MatchingBudget } from './matching-budget.js';
import { PatternMap } from './patterns.js';

interface StatedTerms extends Terms {
  readonly member: NodeId;
}

/** All topics that have no other subscriber share this array. */
export type Alone = readonly [member: NodeId];

const noSubscribers: readonly NodeId[] = [];

/** The memory of a topic beside its name, of an array, of one element, of terms, of a pattern. */
const overheadBytes = { topic: 72, array: 48, subscriber: 8, terms: 200, pattern: 400 };

export class TopicIndex {
  /** This number grows with each change of the subscribers. */
  revision = 0;
  /** The key of each pattern. */
  readonly patterns = new PatternMap<string>();
  private readonly subscribers = new Map<string, readonly NodeId[]>();
  hasTerms = false;
  private readonly terms = new Map<string, readonly StatedTerms[]>();
  /** The number of patterns of each member that has any. */
  private readonly patternCounts = new Map<NodeId, number>();
  private readonly audiences = new BoundedMap<string, readonly NodeId[]>(
    SERVICE_LIMITS.countedTopicsMax,
  );

  /** @param share is charged for the index. `MemberTopics` also charges it for its log. */
  constructor(
    readonly share: Share,
    private readonly selfId: NodeId,
  ) {
    share.owners.push(
      () => sumOf(this.subscribers, ([key, all]) => bytesOf(key, all.length)),
      () => sumOf(this.terms.values(), bytesOfTerms),
      () => sumOf(this.patterns.values(), (key) => Buffer.byteLength(this.nameOf(key) ?? '')),
      () => overheadBytes.pattern * this.patterns.weight,
    );
  }

  topics(): Iterable<string> {
    return this.subscribers.keys();
  }

  subscribersOf(key: string): readonly NodeId[] {
    return this.subscribers.get(key) ?? noSubscribers;
  }

  /** The members that subscribe to a topic by its name or by a pattern, including dead ones. */
  audienceOf(key: string, name = key): readonly NodeId[] {
    if (this.patterns.size === 0) return this.subscribers.get(key) ?? noSubscribers;
    return this.audiences.getOrInsertComputed(key, () => {
      const keys = [key, ...this.patterns.matching(name)];
      return [...new Set(keys.flatMap((one) => this.subscribersOf(one)))];
    });
  }

  /** If the key is a hash or the budget is spent, any pattern of the member may match. */
  maySubscribe(member: NodeId, key: string, budget: MatchingBudget): boolean {
    if (!this.patternCounts.has(member)) return this.subscribersOf(key).includes(member);
    const name = nameOf(key);
    if (name === undefined || (!this.audiences.has(key) && budget.mustYield())) return true;
    return this.audienceOf(key, name).includes(member);
  }

  /** This is undefined if no subscriber has stated any. */
  termsOf(key: string): readonly StatedTerms[] | undefined {
    return this.terms.get(key);
  }

  /** The name or the pattern of a key that has a subscriber. */
  nameOf(key: string): string | undefined {
    return nameOf(key, this.terms.get(key)?.[0]?.spelling);
  }

  /** @returns whether the member did not have the topic. */
  add(alone: Alone, key: string, terms: Terms | undefined): boolean {
    const before = this.subscribersOf(key);
    this.setTerms(alone[0], key, terms);
    if (before.includes(alone[0])) return false;
    this.replace(alone[0], key, before === noSubscribers ? alone : before.concat(alone));
    return true;
  }

  /** @returns whether the member had the topic. */
  remove(member: NodeId, key: string): boolean {
    const before = this.subscribersOf(key);
    const at = before.indexOf(member);
    if (at < 0) return false;
    this.replace(member, key, before.slice(0, at).concat(before.slice(at + 1)));
    this.setTerms(member, key, undefined);
    return true;
  }

  /** The limits of this peer count too, although it is not among the subscribers. */
  setTerms(member: NodeId, key: string, terms: Terms | undefined): void {
    const before = this.terms.get(key);
    const stated = terms && subscriptionOf(key, terms);
    if (before === undefined && typeof stated !== 'object') return;
    const others = before?.filter((one) => one.member !== member) ?? [];
    const after = others.concat(typeof stated === 'object' ? [{ member, ...stated[1] }] : []);
    // The terms of this peer are part of its subscriptions.
    if (member !== this.selfId) this.share.add(bytesOfTerms(after) - bytesOfTerms(before));
    if (after.length === 0) this.terms.delete(key);
    else this.terms.set(key, after);
    this.hasTerms = this.terms.size > 0;
  }

  private replace(member: NodeId, key: string, after: readonly NodeId[]): void {
    const before = this.subscribersOf(key);
    this.revision += 1;
    this.share.add(bytesOf(key, after.length) - bytesOf(key, before.length));
    if (after.length === 0) this.subscribers.delete(key);
    else this.subscribers.set(key, after);
    if (!isPatternKey(key)) return void this.audiences.delete(key);
    this.audiences.clear();
    const count = (this.patternCounts.get(member) ?? 0) + after.length - before.length;
    if (count === 0) this.patternCounts.delete(member);
    else this.patternCounts.set(member, count);
    const pattern = this.nameOf(key);
    if (pattern === undefined || pattern.length > LIMITS.patternBytesMax) return;
    const { size, weight } = this.patterns;
    if (after.length === 0) this.patterns.delete(pattern);
    else if (before.length === 0) this.patterns.set(pattern, key);
    // Patterns count by their weight, so that the bound on memory also bounds the time of a search.
    this.share.add(overheadBytes.pattern * (this.patterns.weight - weight));
    this.share.add(Buffer.byteLength(pattern) * (this.patterns.size - size));
  }
}

function bytesOf(key: string, subscribers: number): number {
  if (subscribers === 0) return 0;
  const arrayBytes = overheadBytes.array + subscribers * overheadBytes.subscriber;
  return overheadBytes.topic + key.length + (subscribers > 1 ? arrayBytes : 0);
}

function bytesOfTerms(all: readonly Terms[] = []): number {
  return all.reduce((sum, { spelling = '' }) => sum + overheadBytes.terms + spelling.length, 0);
}
