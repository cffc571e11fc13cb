/**
 * Reads the streams for the `SubscriptionTable`. It lets the validators judge each batch, says when
 * the batch was published, and gives the table its runs. Messages that are lost become gaps.
 */

import type { Message } from '@hearsay/common/api';
import { messageIdOf } from '@hearsay/common/protocol/message';
import type { ServiceContext } from '../context.js';
import type { MemberList } from '../members/member-list.js';
import type { Answers } from '../queries/answers.js';
import { clockToleranceMs } from '../streams/start-time.js';
import {
  type Arrived,
  refusedOnTheWay,
  type Stream,
  type StreamReader,
} from '../streams/stream.js';
import { add, type Totals } from '../streams/totals.js';
import type { Envelope } from '../types.js';
import { idOf } from '../wire/batch.js';
import { topicIn } from '../wire/topic-key.js';
import { Gaps } from './gaps.js';
import { copyOf, messageOf } from './message-object.js';
import { type Moment, momentOf } from './moment.js';
import { ReaderPosition } from './reader-position.js';
import type { Run } from './sink.js';
import type { SubscriptionTable } from './subscription-table.js';
import type { Subscriptions } from './subscriptions.js';
import { TopicLimiter } from './topic-limits.js';
import { isVerdict, Validation } from './validation.js';

/** Consecutive messages with the same outcome share one receipt. */
type Receipt = { readonly start: number; count: number; readonly error: string | undefined };

export class Delivery implements StreamReader {
  readonly validation: Validation;
  readonly limiter: TopicLimiter;
  readonly gaps: Gaps;
  /** The IDs that earlier processes have stored. A batch has that of its first message. */
  private readonly formerIds: ReadonlySet<string>;
  private readonly table: SubscriptionTable;
  private readonly positions = new WeakMap<object, ReaderPosition>();

  /** @param onGossip is called for gossip that has come in a stream, before it is delivered. */
  constructor(
    private readonly context: ServiceContext,
    members: MemberList,
    private readonly subscriptions: Subscriptions,
    private readonly answers: Answers,
    private readonly onGossip: (arrived: Arrived) => void,
  ) {
    this.table = subscriptions.table;
    this.gaps = new Gaps(context, this.table, (one) => this.positionIn(one).begunSerial);
    this.validation = new Validation(context);
    this.limiter = new TopicLimiter(context.peer, members, subscriptions.index);
    this.formerIds = new Set(context.peer.peerStore?.messages.map(({ hash }) => hash));
  }

  positionIn({ identity }: Stream): ReaderPosition {
    const known = this.positions.get(identity);
    if (known !== undefined) return known;
    const position = new ReaderPosition(this.subscriptions);
    this.positions.set(identity, position);
    return position;
  }

  judgesOtherTopics(): boolean {
    for (const topic of this.validation.validators.keys())
      if (this.table.live.matching(topic).length === 0) return true;
    return false;
  }

  judge(arrived: Arrived, done: (arrived: Arrived) => void): boolean {
    const { stream, batch, link } = arrived;
    const { ages, isCopy } = stream;
    const position = this.positionIn(stream);
    arrived.serial = position.serialAt(batch.first);
    const isLive = link !== undefined && !isCopy;
    const mayBegin = isLive && position.begunSerial < arrived.serial;
    const asks = mayBegin && ages.observe(arrived) && this.mayBeginTooEarly(arrived);
    const hasLimits = this.subscriptions.index.hasTerms && this.hasLimitedTopic(arrived);
    const validates = hasLimits || !this.validation.isIdle;
    if (!asks && !validates) return true;
    // Validators must see the batches in their order, so they do not wait for the answer.
    let openCount = Number(asks) + Number(validates);
    const finish = () => {
      openCount -= 1;
      if (openCount === 0) done(arrived);
    };
    if (asks) ages.ask(link, arrived, finish);
    if (validates) this.validate(arrived, finish);
    return false;
  }

  /** Whether the batch matches a new subscription that its author's clock dates long after it. */
  private mayBeginTooEarly({ stream, batch }: Arrived): boolean {
    const { begunSerial } = this.positionIn(stream);
    const isMuchLater = ({ serial, wallMs }: Moment) =>
      serial > begunSerial && wallMs > batch.sentAt + clockToleranceMs;
    const topics = new Set(batch.entries.map((one) => one?.topic ?? ''));
    return this.table.within([...topics]).some(isMuchLater);
  }

  /** A copy may hold messages that have counted against their topic's rate already. */
  private isLimited({ stream }: Arrived, topic: string | undefined): topic is string {
    return topic !== undefined && !stream.isCopy && this.limiter.isLimited(topic);
  }

  private hasLimitedTopic(arrived: Arrived): boolean {
    return arrived.batch.entries.some(
      (entry, index, all) =>
        entry?.topic !== all[index - 1]?.topic && this.isLimited(arrived, entry?.topic),
    );
  }

  private validate(arrived: Arrived, done: () => void): void {
    const { validation, limiter } = this;
    const { batch, neighbor } = arrived;
    const refusals = arrived.refusals ?? new Map<number, string>();
    arrived.refusals = refusals;
    const { runtime, settings } = this.context.peer;
    // Catching up is no burst, so a message counts at the time when it was published.
    const nowMs = runtime.monotonicMs();
    const atMs = Math.min(nowMs, Math.max(arrived.publishedMs, nowMs - settings.retentionMs));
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
      const message = messageOf(envelopeOf(arrived, index), topic, copyOf(content));
      const bytes = Buffer.byteLength(message.data ?? message.text);
      const excess = this.isLimited(arrived, topic)
        ? limiter.take(topic, bytes, batch.author, atMs)
        : undefined;
      // A peer with a validator of its own does not depend on the verdict of another.
      const isStopped = refusals.has(index) && !validation.validators.has(message.topic ?? '');
      if (excess !== undefined) decided(validation.refuse(message, excess));
      else if (isStopped) decided(refusedOnTheWay);
      else validation.check(message, neighbor, decided);
    }
  }

  deliver(arrived: Arrived, start: number, resume: () => void): number | undefined {
    const { context, table } = this;
    const { budget } = this.subscriptions;
    const { stream, batch, refusals } = arrived;
    const { entries, form } = batch;
    // An earlier process at this address has published it, and this peer only passes it on.
    if (batch.author === context.peer.selfId) return;
    if (form === 'Gossip') this.onGossip(arrived);
    const position = this.positionIn(stream);
    if (context.peer.peerStore !== undefined && !this.remember(arrived)) {
      // No message comes twice. That moves the beginning, or after a first message makes a gap.
      if (position.hasDelivered) stream.withhold(arrived, start);
      return;
    }
    const published = position.begunSerial < table.serial ? this.momentOf(arrived) : undefined;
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
        run = position.openRun(name, published);
      }
      key = topic;
      if (name !== undefined && run.owed.length === 0) continue;
      if (error === undefined) {
        if (refused !== undefined) this.gaps.refused(stream, refused);
        const message = messageOf(envelopeOf(arrived, index), topic, content, name);
        // Gossip has a record of its own.
        if (form !== 'Gossip') this.record(message);
        run.messages.push(message);
        position.delivered();
      } else if (refused && !isVerdict(error)) add(refused, name ?? '', 1);
      // A closing program no longer reads its messages.
      if (entry.wantsReceipt && context.life.takesWork)
        receipts = withReceipt(receipts, index, error);
    }
    if (run?.messages.length) table.deliver(run);
    if (refused !== undefined) this.gaps.refused(stream, refused);
    if (receipts !== undefined) this.sendReceipts(arrived, receipts);
    if (index === entries.length) return undefined;
    budget.waiting.add(resume);
    return index;
  }

  private momentOf(arrived: Arrived): Moment {
    const { stream, serial, batch } = arrived;
    const publishedMs = stream.ages.publishedMsOf(arrived);
    return momentOf(this.context.peer.runtime, serial, publishedMs, batch.sentAt);
  }

  /** Stores the batch's ID. @returns false if an earlier process has stored it already. */
  private remember(arrived: Arrived): boolean {
    const { batch } = arrived;
    const { id } = envelopeOf(arrived, 0);
    if (this.formerIds.has(id)) return false;
    if (batch.form !== 'Gossip')
      this.context.peer.peerStore?.saveMessage({ hash: id, stampMs: batch.sentAt });
    return true;
  }

  private sendReceipts(arrived: Arrived, receipts: readonly Receipt[]): void {
    for (const { start, count, error } of receipts)
      this.answers.send(envelopeOf(arrived, start), { text: '', ...(error && { error }) }, count);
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

function envelopeOf({ stream, batch, from, signer }: Arrived, index: number): Envelope {
  const id = idOf(batch, index, stream.idAt);
  return { author: batch.author, receivedFrom: from, sentAt: batch.sentAt, id, signer };
}

function withReceipt(receipts: Receipt[] = [], index: number, error: string | undefined) {
  const last = receipts.at(-1);
  if (last && last.start + last.count === index && last.error === error) last.count += 1;
  else receipts.push({ start: index, count: 1, error });
  return receipts;
}
