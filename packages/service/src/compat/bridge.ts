/**
 * The bridge to older versions, which flood each message as a line and know no streams. This peer
 * forwards and delivers their lines as they do. For their sake an author also floods its own
 * messages, as numbered lines. A peer adds those to their stream, whichever way they come.
 */

import { addressOf } from '@hearsay/common/address';
import type { Neighbor } from '@hearsay/common/node/service';
import { suitsGossipLine } from '@hearsay/common/protocol/codec';
import { messageIdOf } from '@hearsay/common/protocol/message';
import { bytesText } from '@hearsay/common/sizes';
import type { ServiceContext } from '../context.js';
import type { Broadcasts } from '../link/broadcasts.js';
import type { Answers } from '../queries/answers.js';
import type { SentListener } from '../streams/own-stream.js';
import { bytesOf } from '../streams/retention.js';
import type { Streams } from '../streams/streams.js';
import type { Delivery } from '../topics/delivery.js';
import { copyOf, messageOf } from '../topics/message-object.js';
import type { NumberedLines } from '../topics/numbered-lines.js';
import type { FallbackRoute } from '../topics/publisher.js';
import type { Checked, Sent } from '../types.js';
import type { Broadcast } from '../wire/agent-message.js';
import { type BatchHead, decodeBatch, type Entry, isPlain } from '../wire/batch.js';
import { type TopicBody, topicBodyOf } from '../wire/compat/topic-lines.js';
import { nameOf } from '../wire/topic-key.js';
import { Contents } from './contents.js';
import type { OldNodes } from './old-nodes.js';

export class Bridge implements FallbackRoute {
  readonly contents: Contents;

  constructor(
    private readonly context: ServiceContext,
    private readonly broadcasts: Broadcasts,
    private readonly answers: Answers,
    private readonly delivery: Delivery,
    private readonly streams: Streams,
    private readonly lines: NumberedLines,
    private readonly oldNodes: OldNodes,
  ) {
    this.contents = new Contents(context);
  }

  // Writing

  get isNeeded(): boolean {
    return this.oldNodes.arePresent();
  }

  whyFull(message: Checked): string | undefined {
    if (travelsAsText(message) || this.contents.makeRoom(message.bytes)) return;
    const size = bytesText(this.context.peer.limits.heldContentBytesMax);
    return `large messages of ${size} together are on their way: wait until one has arrived`;
  }

  send(message: Checked, onSent: SentListener | undefined): Sent {
    const { lines, broadcasts } = this;
    const [{ topic }, content] = [message, contentOf(message)];
    const head = lines.nextPlace();
    const header = broadcasts.write(topicBodyOf(topic, content, head?.run), head) as string;
    const { envelope, sentTo } = broadcasts.send(header);
    const { id, sentAt, author } = envelope;
    const isText = typeof content === 'string';
    const form = isText ? 'Topic' : 'Large';
    if (head) lines.addOwn({ ...head, form, header }, { topic, content }, onSent);
    if (isText) return { id, sentAt, sentTo };
    return { id, sentAt, sentTo, release: this.hold(id, content, author, onSent) };
  }

  /** Offers the content of a `Large` line. @returns a function that allows its eviction. */
  private hold(lineHash: string, data: Buffer, author: string, onBlockSent?: SentListener) {
    const id = messageIdOf(lineHash);
    const own = { id, sha256: '', size: data.length, author, ...(onBlockSent && { onBlockSent }) };
    return this.contents.addOwn(own, data);
  }

  /**
   * An older version has appeared. The retained messages become lines, so that repair can bring
   * them to it. Where lines are signed, only their author can write them.
   */
  writeRetainedLines(): void {
    const { runtime, limits, selfId } = this.context.peer;
    this.streams.own?.seal();
    const isSigned = this.context.signer !== undefined;
    const nowMs = runtime.monotonicMs();
    const found: { entry: Entry; head: BatchHead; isFresh: boolean }[] = [];
    for (const stored of this.streams.retention.newest(limits.recentMessagesMax)) {
      if (found.length >= limits.recentMessagesMax) break;
      const { publishedMs, refused } = stored;
      const batch = decodeBatch(bytesOf(stored), false);
      const ageMs = nowMs - publishedMs;
      if (batch?.form !== 'Batch' || ageMs > limits.repairWindowMs) continue;
      if (isSigned && batch.author !== selfId) continue;
      for (let index = batch.entries.length - 1; index >= 0; index -= 1) {
        const isFresh = ageMs < limits.lateFloodMs && found.length < limits.ownMessagesMax;
        const head = { ...batch, first: batch.first + index };
        const entry = batch.entries[index] as Entry;
        // A line cannot hold an empty message.
        if (!refused?.includes(index) && entry.content.length > 0)
          found.push({ entry, head, isFresh });
      }
    }
    for (const { entry, head, isFresh } of found.reverse()) this.addLine(entry, head, isFresh);
  }

  private addLine(entry: Entry, head: BatchHead, isFresh: boolean): void {
    const { flood, neighbors } = this.context;
    const { topic, content } = entry;
    const { author, run, first: number, sentAt: wallMs } = head;
    if (typeof content !== 'string' && !this.contents.makeRoom(content.length)) return;
    // A faulty author may have put a line break into a plain message, which would end its line.
    if (isPlain(entry) && !suitsGossipLine(content as string)) return;
    const { line, sentAt } = isPlain(entry)
      ? flood.writeGossip(content as string, { self: addressOf(author), number, run, wallMs })
      : {
          line: this.broadcasts.write(topicBodyOf(topic, content, run), head),
          sentAt: wallMs,
        };
    if (line === undefined || flood.has(line)) return;
    const { id } = flood.addOwn(line, sentAt);
    if (isFresh && isPlain(entry)) for (const neighbor of neighbors.list()) neighbor.forward(line);
    else if (isFresh) this.context.sendToPartners(line);
    if (typeof content !== 'string') this.hold(id, content, author)(true);
  }

  // Reading

  receive(text: string, broadcast: Broadcast, body: TopicBody, neighbor: Neighbor): void {
    const { delivery, answers, lines } = this;
    const { validation, limiter } = delivery;
    const { runtime } = this.context.peer;
    const { author } = broadcast;
    const topic = body.name ?? body.topic;
    const bytes = body.type === 'Topic' ? Buffer.byteLength(body.text) : body.size;
    const limitOf = () =>
      validation.refusalOf(topic && nameOf(topic)) ??
      (topic && limiter.take('line', topic, bytes, author, runtime.monotonicMs()));
    const arrival = this.broadcasts.receive(text, broadcast, neighbor, limitOf);
    if (arrival === undefined) return;
    const { envelope } = arrival;
    const onContent = (content: string | Buffer, passOn: (isAccepted: boolean) => void) => {
      const data = typeof content === 'string' ? undefined : content;
      const isNumbered = lines.addToStream(text, data, neighbor.id, neighbor);
      const message = messageOf(envelope, topic, copyOf(content));
      validation.checkOnce(message, neighbor, (error) => {
        passOn(error === undefined);
        if (isNumbered || !delivery.mayWant(topic, message.topic)) return;
        if (error === undefined) {
          delivery.record(message);
          delivery.deliverUnordered(messageOf(envelope, topic, copyOf(content)));
        }
        if (data !== undefined) answers.send(envelope, { text: '', ...(error && { error }) });
      });
    };
    if (body.type === 'Topic')
      return onContent(body.text, (isAccepted) => isAccepted && arrival.forward());
    arrival.forward();
    // A neighbor with streams sends the content in the stream, which needs it on every topic.
    const place = lines.place(text, neighbor);
    const isWanted =
      place === 'unordered'
        ? delivery.mayWant(topic)
        : place === 'new' && !this.streams.links.open.has(neighbor);
    const content = { id: messageIdOf(envelope.id), sha256: body.sha256, size: body.size, author };
    this.contents.add({ ...content, announcer: neighbor, onFetched: onContent }, isWanted);
  }
}

/** Only the recipients of a `Large` line send a receipt, so a text that wants one becomes bytes. */
function travelsAsText({ isLarge, wantsReceipt }: Checked): boolean {
  return !isLarge && !wantsReceipt;
}

function contentOf(message: Checked): string | Buffer {
  const { content, isCopy } = message;
  return isCopy || travelsAsText(message) ? (content as string | Buffer) : Buffer.from(content);
}
