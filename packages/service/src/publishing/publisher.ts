/**
 * Checks and sends one message of this peer, and collects its receipts if they are wanted. Between
 * `check` and `send`, a message may be among the `PendingMessages`. `Flow` ends the call.
 *
 * A message goes into the peer's stream. A *plain* message is one short line of text without a
 * topic, and may also be flooded as the assignment's gossip (`NumberedLines`). A *large* message is
 * bytes, a text beyond that length, or a text without a topic that gossip cannot hold.
 */

import type { PublishResult } from '@hearsay/common/api';
import { hasUsualRate } from '@hearsay/common/limits';
import { suitsGossipLine } from '@hearsay/common/protocol/codec';
import { messageIdOf } from '@hearsay/common/protocol/message';
import { failure } from '@hearsay/common/result';
import { bytesOf, ended, namesAuthor, publishRefusal, refusal, tooManyCalls } from '../checks.js';
import type { ServiceContext } from '../context.js';
import { messageOf } from '../delivery/message-object.js';
import type { SubscriptionTable } from '../delivery/subscription-table.js';
import type { Flow } from '../flow/flow.js';
import type { NumberedLines } from '../streams/numbered-lines.js';
import type { Streams } from '../streams/streams.js';
import { detached } from '../text-memory.js';
import type { TopicLists } from '../topic-lists/topic-lists.js';
import type { Checked, Done, PublishOptions, Sent } from '../types.js';
import { isPlainName, keyOf, packed, unpacked } from '../wire/topic-key.js';
import type { Receipts } from './receipts.js';

/** Without receipts, no other option matters. Sharing these saves memory while messages wait. */
const usualOptions = { waitsForTurn: true };

export class Publisher {
  private headerBytes: number | undefined;
  /** The stream keeps the names of its topics, and consecutive messages share one copy. */
  private lastName: string | undefined;
  /** At the usual message rate, each topic has a limit. */
  private readonly limitsAllTopics: boolean;

  constructor(
    private readonly context: ServiceContext,
    private readonly topicLists: TopicLists,
    private readonly table: SubscriptionTable,
    private readonly receipts: Receipts,
    private readonly streams: Streams,
    private readonly lines: NumberedLines,
    private readonly flow: Flow,
  ) {
    this.limitsAllTopics = hasUsualRate(context.peer.limits);
  }

  // Checking

  /** What the longest header and the signature leave of a plain message. */
  get textBytesMax(): number {
    const { self, runtime, limits } = this.context.peer;
    // The header is measured only once, since with TLS that takes a signature.
    if (this.headerBytes === undefined) {
      const head = { self, number: limits.messageNumberMax, wallMs: runtime.wallMs() };
      this.headerBytes = Buffer.byteLength(this.context.flood.writeGossip('', head).line);
    }
    return limits.messageBytesMax - this.headerBytes;
  }

  /** @returns undefined if the message is refused, which ends the call. */
  check(
    given: string | Uint8Array,
    options: PublishOptions,
    done: Done<PublishResult>,
  ): Checked | undefined {
    const { limits, settings } = this.context.peer;
    const givenBytes = bytesOf(given);
    const invalid = publishRefusal(given, options, limits, givenBytes);
    if (invalid !== undefined) return void done(invalid);
    const { topic: givenName, receipts = settings.awaitsLargeReceipts && 'large' } = options;
    if (givenName !== this.lastName) this.lastName = givenName && detached(givenName);
    const name = this.lastName;
    const topic = name === undefined || isPlainName(name) ? name : keyOf(name);
    const content =
      name === undefined || topic === name ? given : packed(topic as string, name, given);
    const bytes = content === given ? givenBytes : bytesOf(content);
    const isLarge = !this.fitsOneLine(topic, content, bytes);
    const wantsReceipt = receipts === 'large' ? isLarge : receipts;
    const isUsual = options.waitsForTurn && !wantsReceipt && !options.isOfClient;
    const message = {
      topic,
      name,
      content,
      isLarge,
      wantsReceipt,
      bytes,
      givenBytes,
      options: isUsual ? usualOptions : options,
      caller: options.caller,
      done,
    };
    if (settings.diffusionMs !== undefined && !fitsGossip(message))
      return void done(this.diffusionRefusal(message));
    return this.context.isClosing ? void done(failure(ended)) : message;
  }

  private fitsOneLine(topic: string | undefined, content: string | Uint8Array, bytes: number) {
    if (typeof content !== 'string' || bytes > this.textBytesMax) return false;
    return topic !== undefined || suitsGossipLine(content, this.headerBytes);
  }

  /** A user may not know that a text is a large message, so the error says why it is one. */
  private diffusionRefusal({ topic, content, isLarge, bytes, options }: Checked) {
    if (topic !== undefined || typeof content !== 'string' || !isLarge) return namesAuthor;
    if (bytes <= this.textBytesMax) {
      return refusal(
        'INVALID_TEXT',
        'a text with line breaks or other control characters is a large message and names its ' +
          'author, which --diffusion hides: escape those characters, or use a peer without it',
      );
    }
    if (!options.waitsForTurn) return namesAuthor;
    return refusal(
      'TEXT_TOO_LONG',
      `the text has ${bytes} bytes, but only ${this.textBytesMax} fit into a message of ` +
        `${this.context.peer.limits.messageBytesMax} bytes, and a large one would name its ` +
        'author: shorten it, or use a peer without `diffusion`',
    );
  }

  // Sending

  /** Whether a message travels as gossip, which needs no member list. */
  isGossip(message: Checked): boolean {
    return fitsGossip(message) && this.lines.prefersGossip;
  }

  /** The content of the message is not used after this call. */
  send(message: Checked): void {
    const { context, topicLists, table, streams, flow } = this;
    const { done, name } = message;
    const isGossip = this.isGossip(message);
    const isLimited = this.limitsAllTopics || topicLists.index.hasTerms;
    const problem =
      flow.refusalOf(message) ?? (isLimited ? this.takeFromLimits(message) : undefined);
    if (problem !== undefined) return done(problem);
    if (message.wantsReceipt && !this.receipts.hasRoom) return done(tooManyCalls);
    const receipts = message.wantsReceipt ? this.receipts.expect(message, flow) : undefined;
    let sent: Sent | string;
    if (isGossip) sent = this.lines.send(message.content as string);
    else {
      const own = streams.own ?? streams.openOwn();
      const id = own.stream.idAt(own.next);
      own.add(message, message.bytes, receipts?.onSent);
      sent = { id, sentAt: own.sentAt, sentTo: streams.links.open.size };
    }
    if (typeof sent === 'string') return done(tooMany(sent));
    // Gossip has its own counter and its own record.
    if (!isGossip) context.counts.published += 1;
    if (!isGossip && context.logsMessages) this.record(message, sent);
    if (name === undefined || table.live.matching(name).length > 0)
      this.deliverToSelf(message, sent);
    if (receipts !== undefined) return receipts.collect(sent);
    const { sentTo } = sent;
    if (name === undefined && !message.isLarge) flow.finish(message, { sentTo });
    else flow.finish(message, { sentTo, recipients: this.receipts.recipientsOf(message).length });
  }

  /** A message that is not refused counts against the limits of its topic. */
  private takeFromLimits({ topic, name, givenBytes }: Checked) {
    const { limiter } = this.topicLists;
    if (topic === undefined || name === undefined) return undefined;
    const isLimited = this.limitsAllTopics || limiter.isLimited(topic);
    return isLimited ? limiter.takeOwn(topic, name, givenBytes) : undefined;
  }

  private record(message: Checked, sent: Sent): void {
    const { peer } = this.context;
    const { topic: key = '', name: topic, content, isLarge, givenBytes: bytes } = message;
    const text = isLarge ? undefined : (unpacked(key, content as string) as string);
    const id = messageIdOf(sent.id);
    peer.runtime.record({ event: 'published', topic, text, bytes, id, neighbors: sent.sentTo });
  }

  private deliverToSelf({ topic, name, content, isLarge, options }: Checked, sent: Sent): void {
    const { context, table } = this;
    const run = table.match(name, options.isOfClient ? 'client' : 'program');
    if (!table.hasSink(run)) return;
    const author = context.peer.selfId;
    const { id, sentAt } = sent;
    const own = { author, receivedFrom: author, sentAt, id, signer: context.signer?.fingerprint };
    const message = messageOf(
      own,
      topic,
      isLarge ? Buffer.from(content) : detached(content as string),
    );
    run.messages.push(message);
    table.deliver(run);
  }
}

const fitsGossip = ({ topic, isLarge, wantsReceipt }: Checked) =>
  topic === undefined && !isLarge && !wantsReceipt;
const tooMany = (problem: string) => refusal('TOO_MANY_MESSAGES', problem);
