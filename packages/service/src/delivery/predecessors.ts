/**
 * A sink that replaces a subscription without a pause is still owed the messages on their way. So
 * for each topic that both match, the new subscription begins where its predecessor began. There
 * is no pause if the two overlap, or if the new one follows within the same turn.
 */

import type { TopicSelector } from '@hearsay/common/api';
import { Fifo } from '@hearsay/common/fifo';
import { SERVICE_LIMITS } from '../limits.js';
import { always, type Moment } from './moment.js';
import { SelectorMap } from './selector-map.js';
import type { Sink, Subscription } from './sink.js';

interface Predecessor extends Moment {
  readonly selector: TopicSelector;
  readonly sinkId: symbol;
  /** The subscriptions up to this serial were made before its end, or in the same turn. */
  until: number;
}

/** This bounds their number, the weight of their patterns and their long names together. */
const predecessorsMax = 2_048;

const weightOfName = (selector: TopicSelector) =>
  Math.floor((typeof selector === 'string' ? selector : selector.pattern).length / 512);

export class Predecessors {
  /** These subscriptions have ended in the present turn. */
  readonly ended: Subscription[] = [];
  /** The serial of each sink's newest subscription. */
  readonly newestSerials = new WeakMap<Sink, number>();
  private readonly bySelector = new SelectorMap<Predecessor>();
  private readonly oldestFirst = new Fifo<Predecessor>();
  /** Subscriptions up to this serial may have a forgotten predecessor, so they are owed all. */
  private forgottenUntil = 0;
  private newestUntil = 0;
  private nameWeight = 0;

  endTurn(live: SelectorMap<Subscription>, until: number): void {
    const { bySelector, oldestFirst } = this;
    for (const { selector, sink, serial, monotonicMs, wallMs } of this.ended.splice(0)) {
      if ((this.newestSerials.get(sink) ?? 0) <= serial) continue;
      const isSuccessor = (one: Subscription) => one.sink === sink && one.serial > serial;
      // No index finds the subscriptions that overlap with a pattern, so each later one may.
      const canSearch =
        typeof selector === 'string' && live.patterns.steps < SERVICE_LIMITS.matchingStepsMax;
      if (canSearch && !live.matching(selector).some(isSuccessor)) continue;
      this.newestUntil = until;
      // Handlers that come and go on one topic share an entry.
      const last = bySelector.get(selector).at(-1);
      if (last?.sinkId === sink.id && last.serial <= serial && serial <= last.until) {
        last.until = until;
        continue;
      }
      const predecessor = { selector, sinkId: sink.id, serial, monotonicMs, wallMs, until };
      bySelector.add(predecessor);
      oldestFirst.push(predecessor);
      this.nameWeight += weightOfName(selector);
      while (oldestFirst.length + bySelector.patterns.weight + this.nameWeight > predecessorsMax) {
        const oldest = oldestFirst.shift() as Predecessor;
        bySelector.delete(oldest);
        this.nameWeight -= weightOfName(oldest.selector);
        this.forgottenUntil = Math.max(this.forgottenUntil, oldest.until);
      }
    }
  }

  /** Tells since when each subscription's sink has covered a topic. Without one, it is a bound. */
  startsOn(topic: string | undefined): (subscription: Subscription) => Moment {
    const { newestUntil, forgottenUntil } = this;
    if (topic === undefined) return (one) => (one.serial <= newestUntil ? always : one);
    /** For each sink, the predecessors that follow each other without a pause. */
    const chains = new Map<symbol, { start: Moment; until: number }[]>();
    for (const one of this.bySelector.matching(topic).toSorted((a, b) => a.serial - b.serial)) {
      const own = chains.getOrInsert(one.sinkId, []);
      const last = own.at(-1);
      if (last && one.serial <= last.until) last.until = Math.max(last.until, one.until);
      else own.push({ start: one, until: one.until });
    }
    return (one) => {
      const chain = chains.get(one.sink.id)?.findLast(({ start }) => start.serial < one.serial);
      const start = chain !== undefined && one.serial <= chain.until ? chain.start : one;
      return start.serial <= forgottenUntil ? always : start;
    };
  }
}
