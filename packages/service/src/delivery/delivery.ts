/**
 * Gives the messages of a batch to the `SubscriptionTable`, in runs of one topic, and sends their
 * receipts. Messages that are refused on the way become gaps.
 */

import type { NodeId } from '@hearsay/common/address';
import type { Message } from '@hearsay/common/api';
import { messageIdOf } from '@hearsay/common/protocol/message';
import type { ServiceContext } from '../context.js';
import type { Links } from '../link/links.js';
import type { Answers } from '../queries/answers.js';
import type { MatchingBudget } from '../topic-lists/matching-budget.js';
import { topicIn } from '../wire/topic-key.js';
import { add, type Totals } from '../wire/totals.js';
import { Gaps } from './gaps.js';
import { messageOf } from './message-object.js';
import { momentOf } from './moment.js';
import { envelopeOf, type ReceivedBatch } from './received-batch.js';
import type { Run } from './sink.js';
import { StreamReader } from './stream-reader.js';
import type { SubscriptionTable } from './subscription-table.js';
import { isVerdict } from './validation.js';

/** Gossip that is older when it comes in a stream has been flooded long ago. */
const freshMs = 1_000;

/** Consecutive messages with the same outcome share one receipt. */
type Receipt = { readonly start: number; count: number; readonly error: string | undefined };

export class Delivery {
  readonly gaps: Gaps;
  /** The IDs that earlier processes have stored. A batch has that of its first message. */
  private readonly formerIds: ReadonlySet<string>;

  constructor(
    private readonly context: ServiceContext,
    private readonly table: SubscriptionTable,
    private readonly budget: MatchingBudget,
    private readonly answers: Answers,
    private readonly links: Links,
  ) {
    this.gaps = new Gaps(context, table);
    this.formerIds = new Set(context.peer.peerStore?.messages.map(({ hash }) => hash));
  }

  /** A reader for a further stream of this author. */
  newReader(author: NodeId): StreamReader {
    return new StreamReader(this.table, author);
  }

  /**
   * @param start the index of the first message that the reader has not had.
   * @param publishedMs the latest time at which the batch may have been published.
   * @returns the next `start`, if the rest must wait for a later turn.
   */
  deliver(
    reader: StreamReader,
    received: ReceivedBatch,
    start: number,
    publishedMs: number,
  ): number | undefined {
    const { context, table, budget } = this;
    const { runtime, selfId, peerStore } = context.peer;
    const { batch, refusals, serial } = received;
    const { entries, form } = batch;
    // An earlier process at this address has published it, and this peer only passes it on.
    if (batch.author === selfId) return undefined;
    if (form === 'Gossip') this.addToGossip(received);
    if (peerStore !== undefined && !this.remember(received)) {
      // No message comes twice. That moves the beginning, or after a first message makes a gap.
      if (reader.hasDelivered) this.gaps.withheld(reader, received, start);
      return undefined;
    }
    const mayBegin = reader.begunSerial < table.serial;
    const published = mayBegin ? momentOf(runtime, serial, publishedMs, batch.sentAt) : undefined;
    const refused: Totals | undefined = refusals && new Map();
    let receipts: Receipt[] | undefined;
    let run: Run | undefined;
    let key: string | undefined;
    table.endTurn();
    let index = start;
    for (; index < entries.length; index += 1) {
      const entry = entries[index];
      if (entry === undefined) continue;
      const { topic, content } = entry;
      const error = refusals?.get(index);
      // Only the content tells the name that belongs to a key which is not the name itself.
      const isSame = topic === key && topic === run?.topic;
      const name = isSame || topic === undefined ? topic : topicIn(topic, content);
      if (run === undefined || run.topic !== name || error !== undefined) {
        // A flooded line never waits, because no window would bound the lines behind it.
        if (budget.mustYield() && form === 'Batch') break;
        if (run?.messages.length) table.deliver(run);
        run = reader.openRun(name, published);
      }
      key = topic;
      if (name !== undefined && run.owed.length === 0) continue;
      if (error === undefined) {
        if (refused !== undefined) this.gaps.refused(reader, refused);
        const message = messageOf(envelopeOf(received, index), topic, content, name);
        // Gossip has a record of its own.
        if (form !== 'Gossip') this.record(message);
        run.messages.push(message);
        reader.delivered();
      } else if (refused && !isVerdict(error)) add(refused, name ?? '', 1);
      // A closing program no longer reads its messages.
      if (entry.wantsReceipt && context.life.takesMessages)
        receipts = withReceipt(receipts, index, error);
    }
    if (run?.messages.length) table.deliver(run);
    if (refused !== undefined) this.gaps.refused(reader, refused);
    if (receipts !== undefined) this.sendReceipts(received, receipts);
    return index === entries.length ? undefined : index;
  }

  /** Gossip that has come only in its stream is still logged, and forwarded to classic programs. */
  private addToGossip({ batch, from, neighbor, arrivedMs, publishedMs }: ReceivedBatch): void {
    const { flood, peer } = this.context;
    if (flood.has(batch.header)) return;
    const isFresh = peer.runtime.monotonicMs() - publishedMs < freshMs;
    const sharedWith = isFresh ? [] : [...this.links.open.keys()];
    const isRequested = arrivedMs - publishedMs >= freshMs;
    flood.receiveGossip(batch.header, { from, neighbor, sharedWith, isRequested });
  }

  /** Stores the batch's ID. @returns false if an earlier process has stored it already. */
  private remember(received: ReceivedBatch): boolean {
    const { batch } = received;
    const { id } = envelopeOf(received, 0);
    if (this.formerIds.has(id)) return false;
    if (batch.form !== 'Gossip')
      this.context.peer.peerStore?.saveMessage({ hash: id, stampMs: batch.sentAt });
    return true;
  }

  private sendReceipts(received: ReceivedBatch, receipts: readonly Receipt[]): void {
    for (const { start, count, error } of receipts)
      this.answers.send(envelopeOf(received, start), { text: '', ...(error && { error }) }, count);
  }

  /** Delivers a message that has no place in a stream to all present subscriptions. */
  deliverUnordered(message: Message): void {
    const run = this.table.match(message.topic, 'member');
    run.messages.push(message);
    this.table.deliver(run);
  }

  /** Counts and logs a message that is delivered. */
  private record(message: Message): void {
    this.context.counts.delivered += 1;
    if (!this.context.logsMessages) return;
    const { author = '', topic, data } = message;
    const text = data === undefined ? message.text : undefined;
    const [bytes, id] = [Buffer.byteLength(data ?? message.text), messageIdOf(message.id)];
    this.context.peer.runtime.record({ event: 'delivered', topic, text, bytes, id, author });
  }
}

function withReceipt(receipts: Receipt[] = [], index: number, error: string | undefined) {
  const last = receipts.at(-1);
  if (last && last.start + last.count === index && last.error === error) last.count += 1;
  else receipts.push({ start: index, count: 1, error });
  return receipts;
}
