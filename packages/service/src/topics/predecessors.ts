/**
 * A sink that replaces a subscription without a pause is still owed the messages on their way. So
 * for each topic that both match, the new subscription begins where its predecessor began. There
 * is no pause if the two overlap, or if the new one follows within the same turn.
 */

import type { TopicSelector } from '@hearsay/common/api';
import { Fifo } from '@hearsay/common/fifo';
import { LIMITS } from '@hearsay/common/limits';
import { SelectorMap } from './selector-map.js';
import { always, type Moment, type Subscription } from './sink.js';

interface Predecessor extends Moment {
  readonly selector: TopicSelector;
  readonly sinkId: symbol;
  /** The subscriptions up to this serial were made before its end, or in the same turn. */
  readonly until: number;
}

/** This bounds their number and the weight of their patterns together. */
const predecessorsMax = 2_048;

export class Predecessors {
  /** These subscriptions have ended in the present turn. */
  readonly ended: Subscription[] = [];
  private readonly bySelector = new SelectorMap<Predecessor>();
  private readonly oldestFirst = new Fifo<Predecessor>();
  /** Subscriptions up to this serial may have a forgotten predecessor, so they are owed all. */
  private forgottenUntil = 0;

  endTurn(live: SelectorMap<Subscription>, until: number): void {
    const { bySelector, oldestFirst } = this;
    for (const { selector, sink, serial, monotonicMs, wallMs } of this.ended.splice(0)) {
      const isSuccessor = (one: Subscription) => one.sink === sink && one.serial > serial;
      // No index finds the subscriptions that overlap with a pattern, so each later one may.
      const canSearch =
        typeof selector === 'string' && live.patterns.steps < LIMITS.matchingStepsMax;
      if (serial === until || (canSearch && !live.matching(selector).some(isSuccessor))) continue;
      const predecessor = { selector, sinkId: sink.id, serial, monotonicMs, wallMs, until };
      bySelector.add(predecessor);
      oldestFirst.push(predecessor);
      while (oldestFirst.length + bySelector.patterns.weight > predecessorsMax) {
        const oldest = oldestFirst.shift() as Predecessor;
        bySelector.delete(oldest);
        this.forgottenUntil = oldest.until;
      }
    }
  }

  /** Since when the sink has covered a topic without a pause. Without a topic, this is a bound. */
  startOf(subscription: Subscription, topic: string | undefined): Moment {
    const { serial, sink } = subscription;
    if (serial <= this.forgottenUntil) return always;
    const newest = this.oldestFirst.at(this.oldestFirst.length - 1);
    if (newest === undefined || newest.until < serial) return subscription;
    if (topic === undefined) return always;
    const candidates = this.bySelector.matching(topic).filter(({ sinkId }) => sinkId === sink.id);
    let start: Moment = subscription;
    for (const one of candidates.sort((a, b) => b.until - a.until))
      if (one.serial < start.serial && start.serial <= one.until) start = one;
    return start.serial <= this.forgottenUntil ? always : start;
  }
}
