/**
 * Sends one message of this peer, and collects its receipts if they are wanted. A message goes into
 * the peer's stream. It is also flooded as a numbered line while old nodes are present, and always
 * if it is the assignment's gossip: a short text without a topic, at the assignment's rates.
 */

import { messageIdOf } from '@hearsay/common/protocol/message';
import { success } from '@hearsay/common/result';
import { refusal } from '../checks.js';
import type { ServiceContext } from '../context.js';
import type { Members } from '../members/members.js';
import type { Answers } from '../queries/answers.js';
import type { SentListener } from '../streams/own-stream.js';
import type { Stream } from '../streams/stream.js';
import type { Streams } from '../streams/streams.js';
import { unpacked } from '../wire/topic-key.js';
import { type Delivery, messageOf } from './delivery.js';
import type { NumberedLines } from './numbered-lines.js';
import { hasUsualRate } from './publish-rate.js';
import { Receipts } from './receipts.js';
import { type Checked, type FallbackRoute, outgoingOf, type Route, type Sent } from './route.js';
import type { Subscriptions } from './subscriptions.js';

export interface PublisherParts {
  readonly context: ServiceContext;
  readonly members: Members;
  readonly subscriptions: Subscriptions;
  readonly answers: Answers;
  readonly streams: Streams;
  readonly delivery: Delivery;
  readonly lines: NumberedLines;
  readonly bridge: FallbackRoute;
}

export class Publisher {
  private readonly receipts: Receipts;

  constructor(private readonly parts: PublisherParts) {
    this.receipts = new Receipts(parts.context, parts.members, parts.subscriptions, parts.answers);
  }

  /** Whether a message travels as gossip even without old nodes, which needs no member list. */
  isGossip(message: Checked): boolean {
    return fitsGossip(message) && this.parts.lines.prefersGossip;
  }

  /** The content of the message is not used after this call. */
  send(checked: Checked): void {
    const route = this.routeOf(checked);
    const message = route === undefined ? checked : outgoingOf(checked);
    const { done } = message;
    const full = route?.whyFull?.(outgoingOf(message));
    const problem = full === undefined ? this.refusalOf(message, route) : tooMany(full);
    if (problem !== undefined) return done(problem);
    const receipts = message.wantsReceipt
      ? this.receipts.expect(message, route === this.parts.bridge)
      : undefined;
    const onSent = receipts?.onSent;
    const sent = route ? route.send(outgoingOf(message), onSent) : this.addToBatch(message, onSent);
    if (typeof sent === 'string') return done(tooMany(sent));
    // Gossip has its own counter and its own record.
    if (route !== this.parts.lines) this.record(message, sent);
    this.deliverToSelf(message, sent);
    if (receipts !== undefined) return receipts.collect(sent);
    sent.release?.(false);
    const { sentTo } = sent;
    if (isPlain(message)) done(success({ sentTo }));
    else done(success({ sentTo, recipients: this.receipts.recipientsOf(message).length }));
  }

  /** @returns undefined for the usual way, which is a batch. */
  private routeOf(message: Checked): Route | undefined {
    const { lines, bridge } = this.parts;
    if (this.isGossip(message)) return lines;
    if (!bridge.isNeeded) return undefined;
    return fitsGossip(message) ? lines : bridge;
  }

  /** A message that is not refused counts against the limits of its topic. */
  private refusalOf({ topic, name, bytes, givenBytes }: Checked, route: Route | undefined) {
    const { context, delivery, subscriptions } = this.parts;
    if (topic === undefined || name === undefined) return undefined;
    const old = bytes === 0 && (route ? 'a member' : subscriptions.oldSubscriberOf(topic));
    if (old) {
      const cause = `${old} runs an older version, which cannot receive an empty message`;
      return refusal('INVALID_TEXT', `${cause}: upgrade it, or give at least one character`);
    }
    if (route !== undefined && bytes > context.peer.limits.contentBytesMax) {
      const cause = 'with the long name of its topic, the message is too long for older members';
      return refusal('TEXT_TOO_LONG', `${cause}: shorten one of them`);
    }
    const isLimited = hasUsualRate(context.peer.limits) || delivery.limiter.isLimited(topic);
    return isLimited ? delivery.limiter.takeOwn(topic, name, givenBytes) : undefined;
  }

  private addToBatch(message: Checked, onSent: SentListener | undefined): Sent {
    const { streams } = this.parts;
    const own = streams.openOwn();
    const { next } = own;
    own.add(message, message.bytes, onSent);
    return new Batched(own.stream, next, own.sentAt, streams.senders.size);
  }

  private record(message: Checked, sent: Sent): void {
    const { counts, logsMessages, peer } = this.parts.context;
    counts.published += 1;
    if (!logsMessages) return;
    const { topic: key = '', name: topic, content, isLarge, givenBytes: bytes } = message;
    const text = isLarge ? undefined : (unpacked(key, content as string) as string);
    const id = messageIdOf(sent.id);
    peer.runtime.record({ event: 'published', topic, text, bytes, id, neighbors: sent.sentTo });
  }

  private deliverToSelf({ topic, name, content, isLarge, options }: Checked, sent: Sent): void {
    const { context, delivery } = this.parts;
    if (context.ownMessageListeners.size === 0 || !delivery.subscribes(topic, name)) return;
    const author = context.peer.selfId;
    const { id, sentAt } = sent;
    const own = { author, receivedFrom: author, sentAt, id, signer: context.signer?.fingerprint };
    const message = messageOf(own, topic, isLarge ? Buffer.from(content) : (content as string));
    for (const listener of context.ownMessageListeners)
      listener(message, options.isOfClient === true);
  }
}

/** A message in a batch. Its ID is rarely read, so it is made only then. */
class Batched implements Sent {
  constructor(
    private readonly stream: Pick<Stream, 'idAt'>,
    private readonly number: number,
    readonly sentAt: number,
    readonly sentTo: number,
  ) {}

  get id(): string {
    return this.stream.idAt(this.number);
  }
}

const isPlain = ({ topic, isLarge }: Checked) => topic === undefined && !isLarge;
const fitsGossip = (message: Checked) => isPlain(message) && !message.wantsReceipt;
const tooMany = (problem: string) => refusal('TOO_MANY_MESSAGES', problem);
