/**
 * Tells when the batches of a stream were published, so that a subscription can find its beginning.
 *
 * The age in a frame leaves out the time that the frame has spent on the way, which after a
 * partition or a pause can be long. The author's time on the batch shows such a delay, but so would
 * a clock that was set back. So where it matters, this peer asks its source for the ages again.
 */

import { clockOffsetOf, clockToleranceMs } from '../clock.js';
import type { HostContext } from '../host-context.js';
import type { Link } from '../link/link.js';
import type { Batch } from '../wire/batch.js';
import type { AgeList, StreamKey } from '../wire/stream-message.js';
import type { StreamLog } from './stream-log.js';

interface Dated {
  readonly batch: Batch;
  readonly publishedMs: number;
}

/** The batches of this many milliseconds share an entry of the answer. */
const stepMs = 250;
const entriesMax = 1_200;
/** After a partition, the way back to the source may heal seconds later than the way from it. */
const patienceMs = 5_000;

export function agesIn(log: StreamLog, from: number, nowMs: number): AgeList {
  const ages: [last: number, ageMs: number][] = [];
  let sinceMs = Number.NEGATIVE_INFINITY;
  for (const { last, publishedMs } of log.batchesIn(from)) {
    if (publishedMs < sinceMs + stepMs) ages.pop();
    else sinceMs = publishedMs;
    ages.push([last, Math.floor(nowMs - publishedMs)]);
  }
  return ages.slice(0, entriesMax);
}

export class Ages {
  /** The author's clock seems to be behind that of this peer by this much. */
  private behindMs = 0;
  /** The messages up to each number were published by that time. */
  private told: (readonly [last: number, publishedMs: number])[] = [];
  private question: { readonly from: number; isRead(): boolean; end(): void } | undefined;

  constructor(
    private readonly peer: HostContext,
    private readonly key: StreamKey,
  ) {}

  /** The latest time at which the batch may have been published, by this peer's monotonic clock. */
  publishedMsOf({ batch, publishedMs }: Dated): number {
    if (this.told.length === 0) return publishedMs;
    return Math.min(publishedMs, this.told.find(([last]) => last >= batch.first)?.[1] ?? Infinity);
  }

  /** @returns whether the batch seems to be delayed, and no question about that is open. */
  observe(dated: Dated): boolean {
    const lagMs = this.lagMsOf(dated);
    this.behindMs = Math.min(this.behindMs, lagMs);
    return lagMs > this.behindMs + clockToleranceMs && this.question === undefined;
  }

  /** A neighbor without the stream gives no answer, so the wait ends when it has read this. */
  ask(link: Link, dated: Dated, done: () => void): void {
    const { runtime, timers, limits } = this.peer;
    const endMs = runtime.monotonicMs() + patienceMs;
    const end = () => {
      timer.clear();
      this.question = undefined;
      this.behindMs = this.lagMsOf(dated);
      done();
    };
    const timer = timers.create((nowMs) => {
      if (nowMs >= endMs || this.question?.isRead()) end();
      else timer.after(limits.syncMs);
    });
    timer.after(limits.syncMs);
    this.question = { from: dated.batch.first, isRead: () => false, end };
    this.sendQuestion(link);
  }

  /** Delayed frames are often the last of their connection, so each new source is asked too. */
  sendQuestion(link: Link): void {
    if (this.question === undefined) return;
    link.send({ type: 'notes', notes: [], wantsAges: [this.key, this.question.from] });
    const askedMs = this.peer.runtime.monotonicMs();
    link.pacer.probe(askedMs);
    this.question.isRead = () => link.pacer.probe(askedMs);
  }

  answered(ages: AgeList): void {
    if (this.question === undefined) return;
    const nowMs = this.peer.runtime.monotonicMs();
    this.told = ages.slice(0, entriesMax).map(([last, ageMs]) => [last, nowMs - ageMs]);
    this.question.end();
  }

  private lagMsOf(dated: Dated): number {
    const publishedAt = this.publishedMsOf(dated) + clockOffsetOf(this.peer.runtime);
    return Math.max(0, publishedAt - dated.batch.sentAt);
  }
}
