/** Decides which messages of a batch are refused, by a topic's limits or by its validator. */

import type { ServiceContext } from '../context.js';
import type { TopicLists } from '../topic-lists/topic-lists.js';
import type { Batch } from '../wire/batch.js';
import { copyOf, messageOf } from './message-object.js';
import { envelopeOf, type ReceivedBatch, refusedOnTheWay } from './received-batch.js';
import type { SubscriptionTable } from './subscription-table.js';
import type { Validation } from './validation.js';

export class BatchValidation {
  constructor(
    private readonly context: ServiceContext,
    private readonly validation: Validation,
    private readonly topicLists: TopicLists,
    private readonly table: SubscriptionTable,
  ) {}

  /** Whether a validator must see a topic to which this peer has not subscribed. */
  get needsOtherTopics(): boolean {
    const { validators } = this.validation;
    return validators.keys().some((topic) => this.table.live.matching(topic).length === 0);
  }

  /** @param isCopy whether the messages may have counted against their topic's rate already. */
  concerns(batch: Batch, isCopy: boolean): boolean {
    if (!this.validation.isIdle) return true;
    return this.topicLists.index.hasTerms && !isCopy && this.hasLimitedTopic(batch);
  }

  private hasLimitedTopic({ entries }: Batch): boolean {
    return entries.some(
      (entry, index) => entry?.topic !== entries[index - 1]?.topic && this.isLimited(entry?.topic),
    );
  }

  private isLimited(topic: string | undefined): topic is string {
    return topic !== undefined && this.topicLists.limiter.isLimited(topic);
  }

  /** Fills the batch's `refusals`. @param done follows the last verdict, which can take time. */
  run(received: ReceivedBatch, isCopy: boolean, done: () => void): void {
    const { validation, topicLists } = this;
    const { batch, neighbor, publishedMs } = received;
    const refusals = received.refusals ?? new Map<number, string>();
    received.refusals = refusals;
    const { runtime, settings } = this.context.peer;
    // Catching up is no burst, so a message counts at the time when it was published.
    const nowMs = runtime.monotonicMs();
    const atMs = Math.min(nowMs, Math.max(publishedMs, nowMs - settings.retentionMs));
    let openCount = batch.entries.length;
    for (const [index, entry] of batch.entries.entries()) {
      const decided = (refusal: string | undefined) => {
        if (refusal === undefined) refusals.delete(index);
        else refusals.set(index, refusal);
        openCount -= 1;
        if (openCount === 0) done();
      };
      if (entry === undefined) {
        decided(undefined);
        continue;
      }
      const { topic, content } = entry;
      const message = messageOf(envelopeOf(received, index), topic, copyOf(content));
      const bytes = Buffer.byteLength(message.data ?? message.text);
      const excess =
        !isCopy && this.isLimited(topic)
          ? topicLists.limiter.take(topic, bytes, batch.author, atMs)
          : undefined;
      // A peer with a validator of its own does not depend on the verdict of another.
      const isStopped = refusals.has(index) && !validation.validators.has(message.topic ?? '');
      if (excess !== undefined) decided(validation.refuse(message, excess));
      else if (isStopped) decided(refusedOnTheWay);
      else validation.check(message, neighbor, decided);
    }
  }
}
