/**
 * Tells when the batches of a stream were published, so that a subscription can find its beginning.
 *
 * The age in a frame leaves out the time that the frame has spent on the way, which after a
 * partition or a pause can be long. The author's time on the batch shows such a delay, but so would
 * a clock that was set back. So where it matters, this peer asks its source for the ages again.
 * A relay may have got the batch late itself, so in a mesh the author has the last word.
 */

import type { NodeId } from '@hearsay/common/address';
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

interface Question {
  readonly dated: Dated;
  /** When each neighbor was asked. */
  readonly askedMs: Map<Link, number>;
  /** Whether no neighbor can tell more than this one. */
  hasLastWord(link: Link): boolean;
  end(): void;
}

/** The batches of this many milliseconds share a step, and an entry of the answer. */
const stepMs = 250;
/** These last for five minutes, or longer if the author pauses. */
const entriesMax = 1_200;
/** After a partition, the way back to the source may heal seconds later than the way from it. */
const patienceMs = 5_000;

/** The messages up to `last` were published by this time. */
interface Step {
  last: number;
  publishedMs: number;
}

const stepOf = (ms: number) => Math.floor(ms / stepMs);

/** When the latest batches were published. A delayed frame can outlast the original batch. */
export class Timeline {
  readonly steps: Step[] = [];

  add({ last, publishedMs }: Step): void {
    const { steps } = this;
    const latest = steps.at(-1);
    if (latest && stepOf(latest.publishedMs) === stepOf(publishedMs)) {
      latest.last = last;
      latest.publishedMs = publishedMs;
    } else if (steps.push({ last, publishedMs }) > entriesMax) steps.shift();
  }
}

/** @param own dates the evicted messages, which only their author can do. */
export function agesIn(log: StreamLog, from: number, nowMs: number, own?: Timeline): AgeList {
  const asked = new Timeline();
  const evicted = own?.steps.filter(({ last }) => last >= from && last < log.first) ?? [];
  for (const step of [...evicted, ...log.batchesIn(from)]) {
    if (asked.steps.length === entriesMax) break;
    asked.add(step);
  }
  return asked.steps.map(({ last, publishedMs }) => [last, Math.floor(nowMs - publishedMs)]);
}

export class Ages {
  /** The author's clock seems to be behind that of this peer by this much. */
  private behindMs = 0;
  /** The messages up to each number were published by that time. */
  private told: (readonly [last: number, publishedMs: number])[] = [];
  private question: Question | undefined;

  constructor(
    private readonly peer: HostContext,
    private readonly key: StreamKey,
    private readonly author: NodeId,
  ) {}

  /** The latest time at which the batch may have been published, by this peer's monotonic clock. */
  publishedMsOf({ batch, publishedMs }: Dated): number {
    // The answer is kept, so each later batch would search it in vain.
    if (batch.first > (this.told.at(-1)?.[0] ?? 0)) return publishedMs;
    return Math.min(publishedMs, this.told.find(([last]) => last >= batch.first)?.[1] ?? Infinity);
  }

  /** @returns whether the batch seems to be delayed, and no question about that is open. */
  observe(dated: Dated): boolean {
    this.behindMs = Math.min(this.behindMs, this.lagMsOf(dated));
    return this.seemsDelayed(dated) && this.question === undefined;
  }

  /**
   * A neighbor without the stream gives no answer, so the wait ends when it has read the question.
   * @param awaitsAuthor tells whether the author may still be asked, if it has no link now.
   */
  ask(dated: Dated, awaitsAuthor: () => boolean, done: () => void): void {
    const { runtime, timers, limits } = this.peer;
    const endMs = runtime.monotonicMs() + patienceMs;
    const askedMs = new Map<Link, number>();
    const hasLastWord = (link: Link) => link.neighbor.id === this.author || !awaitsAuthor();
    const end = () => {
      timer.clear();
      this.question = undefined;
      this.behindMs = this.lagMsOf(dated);
      done();
    };
    const timer = timers.create((nowMs) => {
      const isRead = [...askedMs].some(([link, ms]) => hasLastWord(link) && link.pacer.probe(ms));
      if (nowMs >= endMs || isRead) end();
      else timer.after(limits.syncMs);
    });
    timer.after(limits.syncMs);
    this.question = { dated, askedMs, hasLastWord, end };
  }

  /** Delayed frames are often the last of their connection, so each new source is asked too. */
  sendQuestion(link: Link | undefined): void {
    const { question } = this;
    if (question === undefined || link === undefined || question.askedMs.has(link)) return;
    link.send({ type: 'notes', notes: [], wantsAges: [this.key, question.dated.batch.first] });
    const nowMs = this.peer.runtime.monotonicMs();
    link.pacer.probe(nowMs);
    question.askedMs.set(link, nowMs);
  }

  answered(link: Link, ages: AgeList): void {
    const { question } = this;
    if (question === undefined) return;
    const nowMs = this.peer.runtime.monotonicMs();
    this.told = ages.slice(0, entriesMax).map(([last, ageMs]) => [last, nowMs - ageMs]);
    if (question.hasLastWord(link) || !this.seemsDelayed(question.dated)) question.end();
  }

  private seemsDelayed(dated: Dated): boolean {
    return this.lagMsOf(dated) > this.behindMs + clockToleranceMs;
  }

  private lagMsOf(dated: Dated): number {
    const publishedAt = this.publishedMsOf(dated) + clockOffsetOf(this.peer.runtime);
    return Math.max(0, publishedAt - dated.batch.sentAt);
  }
}
