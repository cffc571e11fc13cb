/** Divides lost messages among the sinks. A sink hears of a gap only if the gap can concern it. */

import type { Gap } from '@hearsay/common/api';
import type { ServiceContext } from '../context.js';
import { clockOffsetOf, clockToleranceMs } from '../streams/start-time.js';
import type { GapReader, Stream } from '../streams/stream.js';
import type { Skipped } from '../streams/stream-log.js';
import { anyTopic, isPrefix, type Outline } from '../streams/topic-outline.js';
import { sumOf, type Totals } from '../streams/totals.js';
import { decodeHeader } from '../wire/batch.js';
import { keyOf } from '../wire/topic-key.js';
import { always, type Moment, momentOf, precedes } from './moment.js';
import type { Sink, Subscription } from './sink.js';
import type { SubscriptionTable } from './subscription-table.js';

interface Lost extends Pick<Gap, 'author' | 'reason'>, Pick<Skipped, 'countMax' | 'version'> {
  /** The number on each topic whose name and count are known. This can be 0. */
  readonly counts: Totals;
  /** The number of the other messages, and an outline of their topics. */
  readonly others: { readonly count: number; readonly outline: Outline };
  /** This is false if the counts may include messages that were not owed to this peer. */
  readonly isExact: boolean;
  /** The subscriptions up to this serial had begun before. */
  readonly begunSerial: number;
  /** When the first and the last of the messages were published. */
  readonly first: Moment;
  readonly last: Moment;
}

export class Gaps implements GapReader {
  constructor(
    private readonly context: ServiceContext,
    private readonly table: SubscriptionTable,
    private readonly begunSerialIn: (stream: Stream) => number,
  ) {}

  skipped(stream: Stream, skipped: Skipped, isExact: boolean): void {
    const { author, log } = stream;
    const { runtime, selfId } = this.context.peer;
    if (author === selfId) return;
    const { topics: outline, firstMs, lastMs, proof } = skipped;
    const counts: Totals = new Map(skipped.counts && [['', 0]]);
    const onlyKeys = outline.some(isPrefix) ? undefined : new Set(outline);
    let { count } = skipped;
    for (const { key, name } of this.table.matchAll(skipped.counts?.keys() ?? [])) {
      const number = skipped.counts?.get(key) as number;
      // The counts can include messages that this peer had passed before the gap.
      counts.set(name, onlyKeys?.has(key) === false ? 0 : number);
      count -= number;
    }
    // The gap follows the message before it. That one seems too young if its frame was delayed.
    const before = log.pastOf(log.next);
    const beforeMs = Math.min(before.lastMs, this.sentAtOf(before.proof) - clockOffsetOf(runtime));
    const earliestMs = Math.max(firstMs, beforeMs);
    const first = momentOf(runtime, this.table.serial, earliestMs + clockToleranceMs);
    const last = momentOf(runtime, this.table.serial, lastMs, this.sentAtOf(proof));
    const others = { count, outline };
    const times = { begunSerial: this.begunSerialIn(stream), first, last };
    this.report({ ...skipped, author, reason: 'expired', counts, others, isExact, ...times });
  }

  /** @param counts the refused messages on each topic. This call empties it. */
  refused(stream: Stream, counts: Totals): void {
    if (counts.size === 0) return;
    const { author } = stream;
    const others = { count: 0, outline: [] };
    const times = { begunSerial: this.begunSerialIn(stream), first: always, last: always };
    this.report({ author, reason: 'refused', counts, others, isExact: true, ...times });
    counts.clear();
  }

  lostTrack(): void {
    const { table } = this;
    const fields = { author: '', missed: 0, reason: 'expired' } as const;
    const unknown = 'an unknown number of messages';
    this.context.peer.runtime.record({ event: 'gap', ...fields, unknown });
    const gap = { ...fields, exact: false, topics: {}, unknown: true } as const;
    const sinks = [table.program, ...table.within(anyTopic).map(({ sink }) => sink)];
    table.report(new Map(['all' as const, ...sinks].map((sink) => [sink, gap])));
  }

  private sentAtOf(header = ''): number {
    return decodeHeader(header, this.context.signer !== undefined)?.sentAt ?? Infinity;
  }

  private report(lost: Lost): void {
    const gaps = gapsOf(this.table, lost);
    const whole = gaps.get('all');
    if (whole === undefined) return;
    const { author, missed, exact, reason } = whole;
    const doubt = !exact && { atMost: 'yes' };
    this.context.peer.runtime.record({ event: 'gap', author, missed, ...doubt, reason });
    this.table.report(gaps);
  }
}

/** What one sink has lost. */
class SinkLoss {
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
    const { author, reason, isExact, countMax = Infinity } = this.lost;
    const sum = sumOf(this.counts) + this.otherCount;
    const missed = Math.min(sum, countMax);
    const exact = isExact && this.isExact && missed === sum;
    return { author, missed, exact, topics: exact ? Object.fromEntries(this.counts) : {}, reason };
  }
}

/** The gap of each sink that is concerned. `all` has the gap of all sinks together. */
function gapsOf(table: SubscriptionTable, lost: Lost): Map<Sink | 'all', Gap> {
  const { counts, others, begunSerial, first, last, version = Infinity } = lost;
  const losses = new Map<Sink | 'all', SinkLoss>();
  const add = (sink: Sink, topic: string | undefined, isExact: boolean) => {
    for (const one of [sink, 'all'] as const) {
      if (!losses.has(one)) losses.set(one, new SinkLoss(lost));
      losses.get(one)?.add(topic, isExact);
    }
  };
  const starts = new Map<string | undefined, (subscription: Subscription) => Moment>();
  const hasBegunBy = (moment: Moment, subscription: Subscription, topic: string | undefined) => {
    if (subscription.serial <= begunSerial) return true;
    const startOf = starts.get(topic) ?? table.startsOn(topic);
    starts.set(topic, startOf);
    const start = startOf(subscription);
    return start.serial <= begunSerial || !precedes(moment, start);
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
  return new Map([...losses].map(([sink, { gap }]) => [sink, gap]));
}
