/**
 * Who at this peer subscribes to which topic or pattern. The *program* that runs the peer has a
 * subscription at most once. The *clients* of its Redis port and its control socket come and go,
 * and the program must not get the messages that only they have asked for.
 */

import type { TopicSelector } from '@hearsay/common/api';
import type { TopicLimits } from '@hearsay/common/protocol/member-profile';
import { keyOf, nameOf, spellingOf } from '../wire/topic-key.js';
import type { Terms } from '../wire/topics-frame.js';
import { mayOverlap, PatternMap } from './patterns.js';

export interface Moment {
  readonly monotonicMs: number;
  readonly wallMs: number;
}

export interface LocalSubscription {
  readonly selector: TopicSelector;
  /**
   * When its first subscriber came, or that of a subscription that it has replaced. This is
   * undefined for a subscription from the options.
   */
  since: Moment | undefined;
  /** This is undefined unless the program subscribes. */
  ofProgram: TopicLimits | undefined;
  clients: number;
  /** So many of the clients no longer count, and only wait for the messages on their way. */
  leaving: number;
}

export type LocalChange = (subscription: LocalSubscription) => void;

export const subscriberCountOf = ({ ofProgram, clients, leaving }: LocalSubscription): number =>
  clients - leaving + (ofProgram === undefined ? 0 : 1);

const startMsOf = (since: Moment | undefined) => since?.monotonicMs ?? Number.NEGATIVE_INFINITY;

/** Each ended pattern is compared with all subscriptions, so their number needs a bound. */
const endedPatternsMax = 8;

/**
 * More patterns count as one that matches every topic. That loses no message, but a subscription
 * that has just begun may get some from the moment before it.
 */
function withFewPatterns(ended: LocalSubscription[]): LocalSubscription[] {
  const patterns = ended.filter(({ selector }) => typeof selector !== 'string');
  if (patterns.length <= endedPatternsMax) return ended;
  const oldest = patterns.reduce((a, b) => (startMsOf(b.since) < startMsOf(a.since) ? b : a));
  const topics = ended.filter(({ selector }) => typeof selector === 'string');
  return [...topics, { ...oldest, selector: { pattern: '*' } }];
}

export class LocalSubscribers {
  /** The subscriptions of all clients together. */
  clientCount = 0;
  readonly patterns = new PatternMap<LocalSubscription>();
  private readonly byKey = new Map<string, LocalSubscription>();
  /** The subscriptions that have ended since the last call of `passOnBeginnings`. */
  private readonly ended: LocalSubscription[] = [];

  get size(): number {
    return this.byKey.size;
  }

  get(key: string): LocalSubscription | undefined {
    return this.byKey.get(key);
  }

  get selectors(): TopicSelector[] {
    const counted = [...this.byKey.values()].filter((one) => subscriberCountOf(one) > 0);
    return counted.map(({ selector }) => selector);
  }

  /** @returns what the other members must know now, or undefined if no subscriber is left. */
  change(key: string, selector: TopicSelector, change: LocalChange, since?: Moment) {
    const known = this.byKey.get(key);
    const one = known ?? { selector, since, ofProgram: undefined, clients: 0, leaving: 0 };
    this.clientCount -= one.clients;
    change(one);
    this.clientCount += one.clients;
    const count = subscriberCountOf(one);
    const isPattern = typeof selector !== 'string';
    const name = isPattern ? selector.pattern : selector;
    if (count + one.leaving === 0) {
      this.byKey.delete(key);
      if (isPattern) this.patterns.delete(name);
      if (known !== undefined) this.ended.push(known);
      return undefined;
    }
    this.byKey.set(key, one);
    if (isPattern && known === undefined) this.patterns.set(name, one);
    const { rate, size } = one.ofProgram ?? {};
    return { rate, size, count, spelling: spellingOf(key, name) } satisfies Terms;
  }

  /**
   * A subscription that replaces another is owed the messages that were on their way to the other.
   * So each ended subscription passes its beginning on to the younger ones that share its topics.
   */
  passOnBeginnings(): void {
    if (this.ended.length === 0) return;
    for (const { selector, since } of withFewPatterns(this.ended.splice(0))) {
      const isTopic = typeof selector === 'string';
      for (const one of isTopic ? this.matching(selector) : this.byKey.values()) {
        const isYounger = startMsOf(one.since) > startMsOf(since);
        if (isYounger && (isTopic || mayOverlap(selector.pattern, one.selector))) one.since = since;
      }
    }
  }

  /** @param name is undefined if only its hash is known. Any pattern may then match it. */
  wants(key: string, name?: string): boolean {
    if (this.byKey.has(key)) return true;
    if (this.patterns.size === 0) return false;
    const topic = name ?? nameOf(key);
    return topic === undefined || this.patterns.matching(topic).length > 0;
  }

  /** The subscriptions that a message on a topic is for. */
  matching(topic: string): readonly LocalSubscription[] {
    const [exact, byPattern] = [this.byKey.get(keyOf(topic)), this.patterns.matching(topic)];
    return exact === undefined ? byPattern : [exact, ...byPattern];
  }

  /** The name of a key, which for a hash is known only if it has a subscriber here. */
  nameOf(key: string): string | undefined {
    const selector = this.byKey.get(key)?.selector;
    return typeof selector === 'string' ? selector : nameOf(key);
  }
}
