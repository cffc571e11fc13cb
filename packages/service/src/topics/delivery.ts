/**
 * Gives the messages of the streams to the users of this peer, if they have subscribed to them. A
 * message that a subscriber will never get is reported as a gap.
 */

import type { NodeId } from '@hearsay/common/address';
import type { Gap, Message } from '@hearsay/common/api';
import { messageIdOf } from '@hearsay/common/protocol/message';
import type { ServiceContext } from '../context.js';
import type { Envelope } from '../link/broadcasts.js';
import type { MemberList } from '../members/member-list.js';
import type { Answers } from '../queries/answers.js';
import { type Arrived, refusedOnTheWay, type StreamReader } from '../streams/stream.js';
import { add, sumOf, type Totals } from '../streams/totals.js';
import { type Entry, idOf } from '../wire/batch.js';
import type { TopicTotals } from '../wire/stream-message.js';
import { keyOf, topicIn, unpacked } from '../wire/topic-key.js';
import type { Moment } from './local-subscribers.js';
import type { Subscriptions } from './subscriptions.js';
import { TopicLimiter } from './topic-limits.js';
import { isVerdict, Validation } from './validation.js';

/** A program that wants the history makes its subscriptions within this time after its start. */
const historySubscriptionMs = 5_000;

export class Delivery implements StreamReader {
  readonly validation: Validation;
  readonly limiter: TopicLimiter;
  /** The IDs that earlier processes have stored. A batch has that of its first message. */
  private readonly formerIds: ReadonlySet<string>;
  private readonly startMs: number;

  /** @param onGossip is called for gossip that has come in a stream, before it is delivered. */
  constructor(
    private readonly context: ServiceContext,
    members: MemberList,
    private readonly subscriptions: Subscriptions,
    private readonly answers: Answers,
    private readonly onGossip: (arrived: Arrived) => void,
  ) {
    this.startMs = context.peer.runtime.monotonicMs();
    this.validation = new Validation(context);
    this.limiter = new TopicLimiter(context.peer, members, subscriptions);
    this.formerIds = new Set(context.peer.peerStore?.messages.map(({ hash }) => hash));
  }

  subscribes(key: string | undefined, name?: string): boolean {
    return key === undefined || this.subscriptions.local.wants(key, name);
  }

  judgesOtherTopics(): boolean {
    for (const topic of this.validation.validators.keys())
      if (!this.subscribes(keyOf(topic), topic)) return true;
    return false;
  }

  judge(arrived: Arrived, done: () => void): void {
    const { validation, limiter } = this;
    const { batch, refusals, neighbor } = arrived;
    // A copy may hold messages that have counted against their topic's rate already.
    const isLimited = (topic: string | undefined): topic is string =>
      topic !== undefined && arrived.isCopy !== true && limiter.isLimited(topic);
    const beginsLimitedTopic = (entry: Entry | undefined, index: number) =>
      entry?.topic !== batch.entries[index - 1]?.topic && isLimited(entry?.topic);
    if (validation.isIdle && !batch.entries.some(beginsLimitedTopic)) return done();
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
    const { budget } = this.subscriptions;
    const { batch, refusals } = arrived;
    const { author, entries, form } = batch;
    // An earlier process at this address has published it, and this peer only passes it on.
    if (author === this.context.peer.selfId) return;
    if (form === 'Gossip') this.onGossip(arrived);
    const envelopeAt = this.envelopesOf(arrived);
    const { peerStore } = this.context.peer;
    if (peerStore !== undefined) {
      const { id } = envelopeAt(0);
      if (this.formerIds.has(id)) return;
      if (form !== 'Gossip') peerStore.saveMessage({ hash: id, stampMs: batch.sentAt });
    }
    /** Consecutive messages with the same outcome share one receipt. */
    const receipts: { start: number; count: number; error: string | undefined }[] = [];
    const refused: Totals = new Map();
    const isRetold = batch.first <= arrived.stream.cleared.last;
    let index = start;
    // A flooded line never waits, because no window would bound the lines behind it.
    for (; index < entries.length && !(budget.mustYield() && form === 'Batch'); index += 1) {
      const entry = entries[index];
      if (entry === undefined) continue;
      const { topic, content, wantsReceipt } = entry;
      const name = topic === undefined ? undefined : topicIn(topic, content);
      if (!this.subscribes(topic, name) || (isRetold && this.precedesSubscription(arrived, name)))
        continue;
      const error = refusals.size === 0 ? undefined : refusals.get(index);
      if (error === undefined) {
        this.reportRefused(author, refused);
        this.emit(envelopeAt(index), topic, content, form !== 'Gossip');
      } else if (!isVerdict(error)) add(refused, name ?? '', 1);
      // A closing program no longer reads its messages.
      if (!wantsReceipt || this.context.isClosing) continue;
      const last = receipts.at(-1);
      if (last && last.start + last.count === index && last.error === error) last.count += 1;
      else receipts.push({ start: index, count: 1, error });
    }
    this.reportRefused(author, refused);
    for (const { start: index, count, error } of receipts)
      this.answers.send(envelopeAt(index), { text: '', ...(error && { error }) }, count);
    if (index === entries.length) return undefined;
    budget.waiting.add(resume);
    return index;
  }

  /**
   * An author that sends messages again also sends those from just before the subscription. Clocks
   * may sleep or be set, so a message counts as earlier only if all of them say so.
   */
  private precedesSubscription(arrived: Arrived, topic: string | undefined): boolean {
    if (topic === undefined) return false;
    const { local } = this.subscriptions;
    local.passOnBeginnings();
    const all = local.matching(topic);
    return all.every(({ since }) => since !== undefined && this.precedes(arrived, since));
  }

  private precedes({ batch, publishedMs }: Arrived, since: Moment): boolean {
    const { runtime, settings } = this.context.peer;
    if (settings.wantsHistory && since.monotonicMs < this.startMs + historySubscriptionMs)
      return false;
    const publishedAt = runtime.wallMs() - (runtime.monotonicMs() - publishedMs);
    return publishedMs < since.monotonicMs && Math.max(publishedAt, batch.sentAt) < since.wallMs;
  }

  skipped(author: NodeId, count: number, totals: Totals | undefined, isVague: boolean): void {
    if (author === this.context.peer.selfId) return;
    const wanted = [...(totals ?? [])].filter(
      ([topic, some]) => some > 0 && this.subscribes(topic || undefined),
    );
    const { own, local } = this.subscriptions;
    const named = wanted.map(([key, some]) => [local.nameOf(key), some] as const);
    // The totals never have the key of a pattern, which may match any uncounted topic.
    const areCounted =
      totals && own.size <= totals.size && [...own.keys()].every((topic) => totals.has(topic));
    const uncounted = areCounted ? 0 : count - sumOf(totals ?? []);
    const isExact = !isVague && uncounted === 0 && named.every(([name]) => name !== undefined);
    this.report(author, isExact ? (named as TopicTotals) : sumOf(wanted) + uncounted, 'expired');
  }

  lostTrack(): void {
    const fields = { author: '', missed: 0, reason: 'expired' } as const;
    this.context.peer.runtime.record({
      event: 'gap',
      ...fields,
      unknown: 'an unknown number of messages',
    });
    this.context.emit({
      event: 'gap',
      gap: { ...fields, exact: false, topics: {}, unknown: true },
    });
  }

  /** @param isLogged is false for gossip, which has a record of its own. */
  emit(envelope: Envelope, key: string | undefined, content: string | Buffer, isLogged = true) {
    const message = messageOf(envelope, key, content);
    if (isLogged) this.context.counts.delivered += 1;
    if (isLogged && this.context.logsMessages) {
      const [{ author }, { topic, data }] = [envelope, message];
      const text = data === undefined ? message.text : undefined;
      const [bytes, id] = [Buffer.byteLength(data ?? message.text), messageIdOf(envelope.id)];
      this.context.peer.runtime.record({ event: 'delivered', topic, text, bytes, id, author });
    }
    this.context.emit({ event: 'message', message });
  }

  private reportRefused(author: NodeId, refused: Totals): void {
    if (refused.size === 0) return;
    this.report(author, [...refused], 'refused');
    refused.clear();
  }

  /** @param lost the number on each topic, or the number of all messages that may be concerned. */
  private report(author: NodeId, lost: TopicTotals | number, reason: Gap['reason']): void {
    const exact = typeof lost !== 'number';
    const missed = exact ? sumOf(lost) : lost;
    if (missed === 0) return;
    const gap = { author, missed, exact, topics: exact ? Object.fromEntries(lost) : {}, reason };
    const doubt = !gap.exact && { atMost: 'yes' };
    this.context.peer.runtime.record({ event: 'gap', author, missed, ...doubt, reason });
    this.context.emit({ event: 'gap', gap });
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

/** A base class that returns its argument lets a subclass add a private field to any object. */
const Adopter = function (this: unknown, target: object) {
  return target;
} as unknown as new (
  target: object,
) => object;

/** Keeps the text of a message out of sight. Changing the property `text` would be far slower. */
class DecodedText extends Adopter {
  #text = '';

  static of(message: Message): string {
    if (#text in message) return message.#text;
    const text = String(message.data);
    if (Object.isExtensible(message)) new DecodedText(message).#text = text;
    return text;
  }
}

/** Decoding bytes is slow and often needless, so `text` does it when it is first read. */
const lazyText = {
  enumerable: true,
  configurable: true,
  get(this: Message): string {
    return DecodedText.of(this);
  },
};

/** @param sent is given to users, so it must be a copy of what this peer sends to others. */
export function messageOf(
  { author, receivedFrom, sentAt, id, signer }: Envelope,
  key: string | undefined,
  sent: string | Buffer,
): Message {
  const topic = key === undefined ? undefined : topicIn(key, sent);
  const content = key === undefined || key === topic ? sent : unpacked(key, sent);
  if (typeof content === 'string') {
    return topic === undefined
      ? { text: content, author, receivedFrom, sentAt, id, signer }
      : { text: content, author, receivedFrom, sentAt, id, signer, topic };
  }
  const message =
    topic === undefined
      ? { author, receivedFrom, sentAt, id, signer, data: content }
      : { author, receivedFrom, sentAt, id, signer, topic, data: content };
  return Object.defineProperty(message, 'text', lazyText) as Envelope as Message;
}

export function copyOf(content: string | Buffer): string | Buffer {
  return typeof content === 'string' ? content : Buffer.from(content);
}
