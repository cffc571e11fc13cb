/** Divides lost messages among the sinks. A sink hears of a gap only if the gap can concern it. */

import type { Gap } from '@hearsay/common/api';
import { clockOffsetOf, clockToleranceMs } from '../clock.js';
import type { ServiceContext } from '../context.js';
import { decodeHeader } from '../wire/batch.js';
import { keyOf } from '../wire/topic-key.js';
import { anyTopic, isPrefix, type Outline } from '../wire/topic-outline.js';
import { add, sumOf, type Totals } from '../wire/totals.js';
import { always, type Moment, momentOf, precedes } from './moment.js';
import type { ReceivedBatch } from './received-batch.js';
import type { Sink, Subscription } from './sink.js';
import type { StreamReader } from './stream-reader.js';
import type { SubscriptionTable } from './subscription-table.js';

/** Messages that this peer will never deliver. */
export interface Skipped {
  readonly count: number;
  /** This is less than `count` if the counts include messages that the peer has passed before. */
  readonly countMax?: number;
  /** The number on each counted topic, if that is known. */
  readonly counts: Totals | undefined;
  /** The count can be too high for a topic that this version of the peer's list did not cover. */
  readonly version?: number | undefined;
  readonly topics: Outline;
  /** When the first and the last of them were published, and the header of the last batch. */
  readonly firstMs: number;
  readonly lastMs: number;
  readonly proof: string | undefined;
}

/** When the message before a gap was published, and the header of its batch. */
type Before = Pick<Skipped, 'lastMs' | 'proof'>;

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

export class Gaps {
  constructor(
    private readonly context: ServiceContext,
    private readonly table: SubscriptionTable,
  ) {}

  /** @param isExact is false if some of the messages may not be owed to the reader. */
  skipped(reader: StreamReader, skipped: Skipped, isExact: boolean, before?: Before): void {
    const { author, begunSerial } = reader;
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
    const beforeMs = before
      ? Math.min(before.lastMs, this.sentAtOf(before.proof) - clockOffsetOf(runtime))
      : -Infinity;
    const earliestMs = Math.max(firstMs, beforeMs);
    const first = momentOf(runtime, this.table.serial, earliestMs + clockToleranceMs);
    const last = momentOf(runtime, this.table.serial, lastMs, this.sentAtOf(proof));
    const others = { count, outline };
    const times = { begunSerial, first, last };
    this.report({ ...skipped, author, reason: 'expired', counts, others, isExact, ...times });
  }

  /** Reports a gap in place of the messages from an index on, which may have come before. */
  withheld(reader: StreamReader, { batch, publishedMs }: ReceivedBatch, start: number): void {
    const counts: Totals = new Map();
    for (const entry of batch.entries.slice(start)) if (entry) add(counts, entry.topic ?? '', 1);
    const lost = { count: sumOf(counts), counts, topics: [...counts.keys()] };
    const times = { firstMs: publishedMs, lastMs: publishedMs, proof: batch.header };
    this.skipped(reader, { ...lost, ...times }, false);
  }

  /** @param counts the refused messages on each topic. This call empties it. */
  refused({ author, begunSerial }: StreamReader, counts: Totals): void {
    if (counts.size === 0) return;
    const others = { count: 0, outline: [] };
    const times = { begunSerial, first: always, last: always };
    this.report({ author, reason: 'refused', counts, others, isExact: true, ...times });
    counts.clear();
  }

  /** The sinks may have missed any number of messages of any authors. */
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
  const addLoss = (sink: Sink, topic: string | undefined, isExact: boolean) => {
    for (const one of [sink, 'all'] as const)
      losses.getOrInsertComputed(one, () => new SinkLoss(lost)).add(topic, isExact);
  };
  const starts = new Map<string | undefined, (subscription: Subscription) => Moment>();
  const hasBegunBy = (moment: Moment, subscription: Subscription, topic: string | undefined) => {
    if (subscription.serial <= begunSerial) return true;
    const startOf = starts.getOrInsertComputed(topic, () => table.startsOn(topic));
    const start = startOf(subscription);
    return start.serial <= begunSerial || !precedes(moment, start);
  };
  for (const [topic, count] of counts) {
    if (count === 0) continue;
    const all = topic === '' ? [] : table.live.matching(topic);
    const owedAll = all.filter((one) => one.version <= version && hasBegunBy(first, one, topic));
    const exactSinks = new Set(owedAll.map(({ sink }) => sink));
    if (topic === '') addLoss(table.program, topic, true);
    for (const one of all)
      if (hasBegunBy(last, one, topic)) addLoss(one.sink, topic, exactSinks.has(one.sink));
  }
  if (others.count > 0) {
    const counted = new Set([...counts.keys()].map((topic) => topic && keyOf(topic)));
    const outline = others.outline.filter((entry) => !counted.has(entry));
    if (!counts.has('') && outline.some((entry) => entry === '' || entry === '*'))
      addLoss(table.program, undefined, false);
    for (const one of table.within(outline)) {
      const topic = typeof one.selector === 'string' ? one.selector : undefined;
      const isCounted = topic !== undefined && counts.has(topic);
      if (!isCounted && hasBegunBy(last, one, topic)) addLoss(one.sink, undefined, false);
    }
  }
  return new Map([...losses].map(([sink, { gap }]) => [sink, gap]));
}
