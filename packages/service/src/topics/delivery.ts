/**
 * Reads the streams for the `SubscriptionTable`. It lets the validators judge each batch, says when
 * the batch was published, and gives the table its runs. Messages that are lost become gaps.
 */

import type { Message } from '@hearsay/common/api';
import { messageIdOf } from '@hearsay/common/protocol/message';
import type { ServiceContext } from '../context.js';
import type { Envelope } from '../link/broadcasts.js';
import type { MemberList } from '../members/member-list.js';
import type { Answers } from '../queries/answers.js';
import { clockToleranceMs } from '../streams/start-time.js';
import { type Arrived, refusedOnTheWay, type StreamReader } from '../streams/stream.js';
import { add, type Totals } from '../streams/totals.js';
import { type Entry, idOf } from '../wire/batch.js';
import { topicIn } from '../wire/topic-key.js';
import { Gaps } from './gaps.js';
import { copyOf, messageOf } from './message-object.js';
import { type Moment, momentOf } from './moment.js';
import type { Run } from './sink.js';
import type { SubscriptionTable } from './subscription-table.js';
import type { Subscriptions } from './subscriptions.js';
import { TopicLimiter } from './topic-limits.js';
import { isVerdict, Validation } from './validation.js';

export class Delivery implements StreamReader {
  readonly validation: Validation;
  readonly limiter: TopicLimiter;
  readonly gaps: Gaps;
  /** The IDs that earlier processes have stored. A batch has that of its first message. */
  private readonly formerIds: ReadonlySet<string>;
  private readonly table: SubscriptionTable;

  /** @param onGossip is called for gossip that has come in a stream, before it is delivered. */
  constructor(
    private readonly context: ServiceContext,
    members: MemberList,
    private readonly subscriptions: Subscriptions,
    private readonly answers: Answers,
    private readonly onGossip: (arrived: Arrived) => void,
  ) {
    this.table = subscriptions.table;
    this.gaps = new Gaps(context, this.table);
    this.validation = new Validation(context);
    this.limiter = new TopicLimiter(context.peer, members, subscriptions.index);
    this.formerIds = new Set(context.peer.peerStore?.messages.map(({ hash }) => hash));
  }

  judgesOtherTopics(): boolean {
    for (const topic of this.validation.validators.keys())
      if (this.table.live.matching(topic).length === 0) return true;
    return false;
  }

  judge(arrived: Arrived, done: () => void): void {
    const { stream, batch, channel, isCopy } = arrived;
    const { askedAgain, ages } = stream;
    arrived.serial = batch.first <= askedAgain.last ? askedAgain.serial : this.table.serial;
    const mayBegin = channel !== undefined && !isCopy && stream.begun < arrived.serial;
    if (!mayBegin || !ages.observe(arrived) || !this.mayBeginTooEarly(arrived))
      return this.validate(arrived, done);
    // Validators must see the batches in their order, so they do not wait for the answer.
    let openCount = 2;
    const finish = () => {
      openCount -= 1;
      if (openCount === 0) done();
    };
    ages.ask(channel, arrived, finish);
    this.validate(arrived, finish);
  }

  /** Whether the batch matches a new subscription that its author's clock dates long after it. */
  private mayBeginTooEarly({ stream, batch }: Arrived): boolean {
    const isMuchLater = ({ serial, wallMs }: Moment) =>
      serial > stream.begun && wallMs > batch.sentAt + clockToleranceMs;
    const topics = new Set(batch.entries.map((one) => one?.topic ?? ''));
    return this.table.within([...topics]).some(isMuchLater);
  }

  private validate(arrived: Arrived, done: () => void): void {
    const { validation, limiter } = this;
    const { batch, refusals, neighbor } = arrived;
    // A copy may hold messages that have counted against their topic's rate already.
    const isLimited = (topic: string | undefined): topic is string =>
      topic !== undefined && arrived.isCopy !== true && limiter.isLimited(topic);
    const beginsLimitedTopic = (entry: Entry | undefined, index: number) =>
      entry?.topic !== batch.entries[index - 1]?.topic && isLimited(entry?.topic);
    const hasLimits = this.subscriptions.index.hasTerms && batch.entries.some(beginsLimitedTopic);
    if (validation.isIdle && !hasLimits) return done();
    const { runtime, settings } = this.context.peer;
    // Catching up is no burst, so a message counts at the time when it was published. Only the
    // author's clock tells that time for a flooded line.
    const nowMs = runtime.monotonicMs();
    const lineAgeMs = batch.form === 'Batch' ? 0 : runtime.wallMs() - batch.sentAt;
    const ageMs = Math.max(nowMs - arrived.publishedMs, lineAgeMs);
    const atMs = nowMs - Math.min(ageMs, settings.retentionMs);
    const envelopeAt = this.envelopesOf(arrived);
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
      const message = messageOf(envelopeAt(index), topic, copyOf(content));
      const bytes = Buffer.byteLength(message.data ?? message.text);
      const excess = isLimited(topic)
        ? limiter.take('stream', topic, bytes, batch.author, atMs)
        : undefined;
      // A peer with a validator of its own does not depend on the verdict of another.
      const isStopped = refusals.has(index) && !validation.validators.has(message.topic ?? '');
      if (excess !== undefined) decided(validation.refuse(message, excess));
      else if (isStopped) decided(refusedOnTheWay);
      else if (batch.form === 'Batch') validation.check(message, neighbor, decided);
      else validation.checkOnce(message, neighbor, decided);
    }
  }

  get isPaused(): boolean {
    return this.subscriptions.budget.waiting.size > 0;
  }

  deliver(arrived: Arrived, start: number, resume: () => void): number | undefined {
    const { budget, table } = this.subscriptions;
    const { stream, batch, refusals, serial } = arrived;
    const { author, entries, form } = batch;
    // An earlier process at this address has published it, and this peer only passes it on.
    if (author === this.context.peer.selfId) return;
    if (form === 'Gossip') this.onGossip(arrived);
    const envelopeAt = this.envelopesOf(arrived);
    const { peerStore, runtime } = this.context.peer;
    if (peerStore !== undefined) {
      const { id } = envelopeAt(0);
      // No message comes twice. That moves the beginning, or after a first message makes a gap.
      if (this.formerIds.has(id))
        return stream.hasDelivered ? void stream.withhold(arrived, start) : undefined;
      if (form !== 'Gossip') peerStore.saveMessage({ hash: id, stampMs: batch.sentAt });
    }
    /** Consecutive messages with the same outcome share one receipt. */
    const receipts: { start: number; count: number; error: string | undefined }[] = [];
    const refused: Totals = new Map();
    const published = momentOf(runtime, serial, stream.ages.publishedMsOf(arrived), batch.sentAt);
    let run: Run | undefined;
    const endRun = () => {
      if (run !== undefined && run.messages.length > 0) table.deliver(run);
      run = undefined;
    };
    table.endTurn();
    let index = start;
    for (; index < entries.length; index += 1) {
      const entry = entries[index];
      if (entry === undefined) continue;
      const { topic, content, wantsReceipt } = entry;
      const name = topic === undefined ? undefined : topicIn(topic, content);
      const error = refusals.size === 0 ? undefined : refusals.get(index);
      if (run === undefined || run.topic !== name || error !== undefined) {
        // A flooded line never waits, because no window would bound the lines behind it.
        if (budget.mustYield() && form === 'Batch') break;
        endRun();
        run = table.match(name, 'member', stream.begun, published);
        stream.begun = run.begun;
      }
      if (name !== undefined && run.owed.length === 0) continue;
      if (error === undefined) {
        this.gaps.refused(stream, refused);
        const message = messageOf(envelopeAt(index), topic, content);
        // Gossip has a record of its own.
        if (form !== 'Gossip') this.record(message);
        run.messages.push(message);
        stream.hasDelivered = true;
      } else if (!isVerdict(error)) add(refused, name ?? '', 1);
      // A closing program no longer reads its messages.
      if (!wantsReceipt || this.context.isClosing) continue;
      const last = receipts.at(-1);
      if (last && last.start + last.count === index && last.error === error) last.count += 1;
      else receipts.push({ start: index, count: 1, error });
    }
    endRun();
    this.gaps.refused(stream, refused);
    for (const { start: index, count, error } of receipts)
      this.answers.send(envelopeAt(index), { text: '', ...(error && { error }) }, count);
    if (index === entries.length) return undefined;
    budget.waiting.add(resume);
    return index;
  }

  /** Delivers a message that has no place in a stream to all present subscriptions. */
  deliverUnordered(message: Message): void {
    const run = this.table.match(message.topic, 'member');
    run.messages.push(message);
    this.table.deliver(run);
  }

  /** Whether a message with this key may have a sink. */
  mayWant(key: string | undefined, name = key && this.table.nameOf(key)): boolean {
    const { live } = this.table;
    if (key === undefined) return true;
    return (name === undefined ? live.patterns.size : live.matching(name).length) > 0;
  }

  /** Counts and logs a message that is delivered. */
  record(message: Message): void {
    this.context.counts.delivered += 1;
    if (!this.context.logsMessages) return;
    const { author = '', topic, data } = message;
    const text = data === undefined ? message.text : undefined;
    const [bytes, id] = [Buffer.byteLength(data ?? message.text), messageIdOf(message.id)];
    this.context.peer.runtime.record({ event: 'delivered', topic, text, bytes, id, author });
  }

  private envelopesOf({ stream, batch, from }: Arrived): (index: number) => Envelope {
    const { author, sentAt, header } = batch;
    const signer = this.context.signer && this.context.readSigned(header)?.signer;
    return (index) => ({
      author,
      receivedFrom: from,
      sentAt,
      id: idOf(batch, index, stream.idAt),
      signer,
    });
  }
}
