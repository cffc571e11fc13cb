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
import type { Streams } from '../streams/streams.js';
import { isPlain } from '../wire/batch.js';
import { copyOf, type Delivery, messageOf } from './delivery.js';
import type { NumberedLines } from './numbered-lines.js';
import { hasUsualRate } from './publish-rate.js';
import { Receipts } from './receipts.js';
import type { FallbackRoute, Outgoing, Route, Sent } from './route.js';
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
  private readonly batches: Route = { send: (message, onSent) => this.addToBatch(message, onSent) };

  constructor(private readonly parts: PublisherParts) {
    this.receipts = new Receipts(parts.context, parts.members, parts.subscriptions, parts.answers);
  }

  /** Whether a message travels as gossip even without old nodes, which needs no member list. */
  isGossip(message: Outgoing): boolean {
    return fitsGossip(message) && this.parts.lines.prefersGossip;
  }

  send(message: Outgoing): void {
    const { topic, done } = message;
    const route = this.routeOf(message);
    const full = route.whyFull?.(message);
    const problem = full === undefined ? this.takeTopicLimit(message) : tooMany(full);
    if (problem !== undefined) return done(problem);
    const receipts = message.wantsReceipt
      ? this.receipts.expect(message, route === this.parts.bridge)
      : undefined;
    const sent = route.send(message, receipts?.onSent);
    if (typeof sent === 'string') return done(tooMany(sent));
    // Gossip has its own counter and its own record.
    if (route !== this.parts.lines) this.record(message, sent);
    this.deliverToSelf(message, sent);
    if (receipts !== undefined) return receipts.collect(sent);
    sent.release?.(false);
    const { sentTo } = sent;
    if (isPlain(message)) done(success({ sentTo }));
    else done(success({ sentTo, recipients: this.receipts.recipientsOf(topic).length }));
  }

  private routeOf(message: Outgoing): Route {
    const { lines, bridge } = this.parts;
    if (this.isGossip(message)) return lines;
    if (!bridge.isNeeded) return this.batches;
    return fitsGossip(message) ? lines : bridge;
  }

  private takeTopicLimit({ topic, bytes }: Outgoing) {
    const { context, delivery } = this.parts;
    if (topic === undefined) return undefined;
    const isLimited = hasUsualRate(context.peer.limits) || delivery.limiter.isLimited(topic);
    return isLimited ? delivery.limiter.takeOwn(topic, bytes) : undefined;
  }

  private addToBatch(message: Outgoing, onSent: SentListener | undefined): Sent {
    const { streams } = this.parts;
    const own = streams.openOwn();
    const { head } = own;
    own.add(message, message.bytes, onSent);
    return { id: own.stream.idAt(head.first), sentAt: head.sentAt, sentTo: streams.senders.size };
  }

  private record({ topic, content, bytes }: Outgoing, sent: Sent): void {
    const { counts, logsMessages, peer } = this.parts.context;
    counts.published += 1;
    if (!logsMessages) return;
    const [text, id] = [typeof content === 'string' ? content : undefined, messageIdOf(sent.id)];
    peer.runtime.record({ event: 'published', topic, text, bytes, id, neighbors: sent.sentTo });
  }

  private deliverToSelf({ topic, content }: Outgoing, { id, sentAt }: Sent): void {
    const { context, delivery } = this.parts;
    if (!delivery.subscribes(topic)) return;
    const author = context.peer.selfId;
    const own = { author, receivedFrom: author, sentAt, id, signer: context.signer?.fingerprint };
    context.emit({ event: 'message', message: messageOf(own, topic, copyOf(content)) });
  }
}

const fitsGossip = (message: Outgoing) => isPlain(message) && !message.wantsReceipt;
const tooMany = (problem: string) => refusal('TOO_MANY_MESSAGES', problem);
