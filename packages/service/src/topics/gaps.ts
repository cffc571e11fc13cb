/** Divides lost messages among the sinks. A sink hears of a gap only if the gap can concern it. */

import type { Gap } from '@hearsay/common/api';
import type { Skipped } from '../streams/stream-log.js';
import type { Outline } from '../streams/topic-outline.js';
import { sumOf, type Totals } from '../streams/totals.js';
import { keyOf } from '../wire/topic-key.js';
import { type Moment, precedes, type Sink, type Subscription } from './sink.js';
import type { SubscriptionTable } from './subscription-table.js';

export interface Lost extends Pick<Gap, 'author' | 'reason'>, Pick<Skipped, 'version'> {
  /** The number on each topic whose name and count are known. This can be 0. */
  readonly counts: Totals;
  /** The number of the other messages, and an outline of their topics. */
  readonly others: { readonly count: number; readonly outline: Outline };
  /** This is false if the counts may include messages that were not owed to this peer. */
  readonly isExact: boolean;
  /** The subscriptions up to this serial had begun before. */
  readonly begun: number;
  /** When the first and the last of the messages were published. */
  readonly first: Moment;
  readonly last: Moment;
}

/** What one sink has lost. */
class Share {
  private readonly counts: Totals = new Map();
  private otherCount = 0;
  private isExact = true;

  constructor(private readonly lost: Lost) {}

  /** @param topic is undefined for the messages that are not counted by their topics. */
  add(topic: string | undefined, isExact: boolean): void {
    if (topic === undefined) this.otherCount = this.lost.others.count;
    else this.counts.set(topic, this.lost.counts.get(topic) as number);
    this.isExact &&= isExact && topic !== undefined;
  }

  get gap(): Gap {
    const { author, reason, isExact } = this.lost;
    const [missed, exact] = [sumOf(this.counts) + this.otherCount, isExact && this.isExact];
    return { author, missed, exact, topics: exact ? Object.fromEntries(this.counts) : {}, reason };
  }
}

/** The gap of each sink that is concerned. `all` has the gap of all sinks together. */
export function gapsOf(table: SubscriptionTable, lost: Lost): Map<Sink | 'all', Gap> {
  const { counts, others, begun, first, last, version = Infinity } = lost;
  const shares = new Map<Sink | 'all', Share>();
  const add = (sink: Sink, topic: string | undefined, isExact: boolean) => {
    for (const one of [sink, 'all'] as const) {
      if (!shares.has(one)) shares.set(one, new Share(lost));
      shares.get(one)?.add(topic, isExact);
    }
  };
  const starts = new Map<string | undefined, (subscription: Subscription) => Moment>();
  const hasBegunBy = (moment: Moment, subscription: Subscription, topic: string | undefined) => {
    if (subscription.serial <= begun) return true;
    const startOf = starts.get(topic) ?? table.startsOn(topic);
    starts.set(topic, startOf);
    const start = startOf(subscription);
    return start.serial <= begun || !precedes(moment, start);
  };
  for (const [topic, count] of counts) {
    if (count === 0) continue;
    const all = topic === '' ? [] : table.live.matching(topic);
    const owedAll = all.filter((one) => one.version <= version && hasBegunBy(first, one, topic));
    const exactSinks = new Set(owedAll.map(({ sink }) => sink));
    if (topic === '') add(table.program, topic, true);
    for (const one of all)
      if (hasBegunBy(last, one, topic)) add(one.sink, topic, exactSinks.has(one.sink));
  }
  if (others.count > 0) {
    const counted = new Set([...counts.keys()].map((topic) => topic && keyOf(topic)));
    const outline = others.outline.filter((entry) => !counted.has(entry));
    if (!counts.has('') && outline.some((entry) => entry === '' || entry === '*'))
      add(table.program, undefined, false);
    for (const one of table.within(outline)) {
      const topic = typeof one.selector === 'string' ? one.selector : undefined;
      const isCounted = topic !== undefined && counts.has(topic);
      if (!isCounted && hasBegunBy(last, one, topic)) add(one.sink, undefined, false);
    }
  }
  return new Map([...shares].map(([sink, { gap }]) => [sink, gap]));
}
