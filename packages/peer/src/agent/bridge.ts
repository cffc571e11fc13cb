/**
 * The bridge to older versions, which flood each message as a line and know no streams. This peer
 * forwards and delivers their lines as they do. For their sake an author also floods its own
 * messages, as numbered lines. A peer adds those to their stream, whichever way they come.
 */
import { hash } from 'node:crypto';
import { addressOf } from '@hearsay/common/address';
import { type Broadcast, type BroadcastBody, isKey } from '@hearsay/common/protocol/agent-message';
import {
  type BatchHead,
  decodeBatch,
  decodeHeader,
  type Entry,
} from '@hearsay/common/protocol/batch';
import { decode } from '@hearsay/common/protocol/codec';
import { messageIdOf } from '@hearsay/common/protocol/message';
import type { EncodedMessage } from '../gossip/message-format.js';
import type { Neighbor } from '../neighbors/neighbor.js';
import type { Arrived } from '../streams/stream.js';
import type { Streams } from '../streams/streams.js';
import type { AgentContext } from './agent-context.js';
import type { Answers } from './answers.js';
import type { Broadcasts } from './broadcasts.js';
import { Contents } from './contents.js';
import { copyOf, type Delivery, messageOf } from './delivery.js';
import type { MemberList } from './member-list.js';
import { TopicLimiter } from './topic-limits.js';

type TopicBody = Exclude<BroadcastBody, { type: 'Query' }>;

/** Older versions drop a line whose topic they do not accept, so this one takes its place. */
const standIn = 'hearsay.other';
/** Gossip that is older when it comes in a stream has been flooded long ago. */
const freshMs = 1_000;

export class Bridge {
  readonly contents: Contents;
  private readonly limiter: TopicLimiter;
  private readonly startedAt: number;

  constructor(
    private readonly context: AgentContext,
    private readonly members: MemberList,
    private readonly broadcasts: Broadcasts,
    private readonly answers: Answers,
    private readonly delivery: Delivery,
    private readonly streams: Streams,
  ) {
    this.contents = new Contents(context);
    this.limiter = new TopicLimiter(context.peer, members);
    this.startedAt = context.peer.runtime.wallMs();
    delivery.onGossip = (arrived) => this.addToGossip(arrived);
    context.parts.gossip.takeNumbered = (text, { from, neighbor, sharedWith }) =>
      sharedWith !== undefined ||
      this.addToStream(text, undefined, from, neighbor && context.parts.neighbors.get(neighbor.id));
  }

  // Writing

  /** The `Topic` or `Large` line of a message. @param head its place, if it is in a stream. */
  lineOf({ topic, content }: Pick<Entry, 'topic' | 'content'>, head?: BatchHead): string {
    const isAccepted = topic === undefined || isKey(topic);
    const names = isAccepted ? { topic } : { topic: standIn, name: topic };
    const body =
      typeof content === 'string'
        ? { type: 'Topic', ...names, text: content }
        : { type: 'Large', ...names, sha256: hash('sha256', content, 'hex'), size: content.length };
    return this.broadcasts.write({ ...body, run: head?.run } as TopicBody, head) as string;
  }

  /** Whether a text on a topic fits into its line. @param textBytesMax what fits into gossip. */
  fitsLine(topic: string, text: string, textBytesMax: number): boolean {
    // In JSON a character takes up to six bytes. The field names and the run take less than 70.
    if (6 * text.length + topic.length + 70 <= textBytesMax) return true;
    if (text.length > textBytesMax) return false;
    const fields = isKey(topic) ? { topic, text } : { topic: standIn, name: topic, text };
    return Buffer.byteLength(JSON.stringify(fields)) + 7 <= textBytesMax;
  }

  /** Offers the content of a `Large` line. @returns a function that allows its eviction. */
  hold(line: string, data: Buffer, author: string, onBlockSent?: (bytes: number) => void) {
    const id = this.context.parts.messages.idOf(line);
    const own = { id, sha256: '', size: data.length, author, ...(onBlockSent && { onBlockSent }) };
    return this.contents.addOwn(own, data);
  }

  /**
   * An older version has appeared. The retained messages become lines, so that repair can bring
   * them to it. Where lines are signed, only their author can write them.
   */
  backfill(): void {
    const { runtime, limits, selfId } = this.context.peer;
    this.streams.own?.seal();
    const { batches } = this.streams.retention;
    const isSigned = this.context.signer !== undefined;
    const nowMs = runtime.monotonicMs();
    const found: { entry: Entry; head: BatchHead; isFresh: boolean }[] = [];
    for (let at = batches.length - 1; at >= 0 && found.length < limits.recentMessagesMax; at -= 1) {
      const { bytes, publishedMs, refused } = batches.at(at) ?? {};
      const batch = decodeBatch(bytes as Buffer, false);
      const ageMs = nowMs - (publishedMs as number);
      if (batch?.form !== 'Batch' || ageMs > limits.repairWindowMs) continue;
      if (isSigned && batch.author !== selfId) continue;
      for (let index = batch.entries.length - 1; index >= 0; index -= 1) {
        const isFresh = ageMs < limits.lateFloodMs && found.length < limits.ownMessagesMax;
        const head = { ...batch, first: batch.first + index };
        if (!refused?.includes(index))
          found.push({ entry: batch.entries[index] as Entry, head, isFresh });
      }
    }
    for (const { entry, head, isFresh } of found.reverse()) this.addLine(entry, head, isFresh);
  }

  private addLine(entry: Entry, head: BatchHead, isFresh: boolean): void {
    const { gossip, messages, neighbors } = this.context.parts;
    const { runtime } = this.context.peer;
    const { topic, content } = entry;
    const { author, run, first: number, sentAt: wallMs } = head;
    const isPlain = typeof content === 'string' && topic === undefined;
    if (typeof content !== 'string' && !this.contents.makeRoom(content.length)) return;
    const own = { self: addressOf(author), number, run, wallMs, text: String(isPlain && content) };
    const { message: line, stampMs } = isPlain
      ? (gossip.format.write(own, () => false) as EncodedMessage)
      : { message: this.lineOf(entry, head) as string | undefined, stampMs: wallMs };
    if (line === undefined || messages.has(line)) return;
    messages.addOwn(line, stampMs, {
      monotonicMs: runtime.monotonicMs(),
      wallMs: runtime.wallMs(),
    });
    if (isFresh && isPlain) for (const neighbor of neighbors.list()) neighbor.forward(line);
    else if (isFresh) this.context.sendToPartners(line);
    if (typeof content !== 'string') this.hold(line, content, author)(true);
  }

  // Reading

  receive(text: string, broadcast: Broadcast, body: TopicBody, neighbor: Neighbor): void {
    const { validation } = this.delivery;
    const { runtime } = this.context.peer;
    const { author } = broadcast;
    const topic = body.name ?? body.topic;
    const bytes = body.type === 'Topic' ? Buffer.byteLength(body.text) : body.size;
    const limitOf = () =>
      validation.refusalOf(topic) ??
      (topic && this.limiter.take(topic, bytes, author, runtime.monotonicMs()));
    const arrival = this.broadcasts.receive(text, broadcast, neighbor, limitOf);
    if (arrival === undefined) return;
    const { envelope } = arrival;
    const onContent = (content: string | Buffer, passOn: (isAccepted: boolean) => void) => {
      const data = typeof content === 'string' ? undefined : content;
      const isNumbered = this.addToStream(text, data, neighbor.id, neighbor);
      validation.checkOnce(messageOf(envelope, topic, copyOf(content)), neighbor, (error) => {
        passOn(error === undefined);
        if (isNumbered || !this.delivery.subscribes(topic)) return;
        if (error === undefined) this.delivery.emit(envelope, topic, copyOf(content));
        if (data !== undefined) this.answers.send(envelope, { text: '', ...(error && { error }) });
      });
    };
    if (body.type === 'Topic')
      return onContent(body.text, (isAccepted) => isAccepted && arrival.forward());
    arrival.forward();
    // A neighbor with streams sends the content in the stream, which needs it on every topic.
    const place = this.place(text, neighbor);
    const isWanted =
      place === 'unordered'
        ? this.delivery.subscribes(topic)
        : place === 'new' && !this.streams.senders.has(neighbor);
    const content = { id: messageIdOf(envelope.id), sha256: body.sha256, size: body.size, author };
    this.contents.add({ ...content, announcer: neighbor, onFetched: onContent }, isWanted);
  }

  private place(line: string, neighbor: Neighbor | undefined) {
    const { settings, selfId } = this.context.peer;
    const isSigned = this.context.signer !== undefined;
    const head = settings.lacksStreams ? undefined : decodeHeader(line, isSigned);
    if (head === undefined || head.author === selfId) return 'unordered';
    const authorStartedAt = this.members.entries.get(head.author)?.claim.profile.run ?? 0;
    return this.streams.receiver.placeLine(head, neighbor, authorStartedAt >= this.startedAt);
  }

  /** @returns false if the line has no place in a stream. */
  private addToStream(line: string, data: Buffer | undefined, from: string, neighbor?: Neighbor) {
    const { runtime } = this.context.peer;
    const place = this.place(line, neighbor);
    if (place !== 'new') return place === 'known';
    const bytes = this.streams.retention.join(line, data);
    const batch = decodeBatch(Buffer.from(bytes), this.context.signer !== undefined);
    if (batch === undefined) return false;
    // A flooded line has no age, and repair may have brought it late.
    const publishedMs = runtime.monotonicMs() - Math.max(0, runtime.wallMs() - batch.sentAt);
    const arrived = { batch, bytes, publishedMs, from, neighbor, refusals: new Map() };
    this.streams.receiver.addLine({ ...arrived, isJudged: false });
    return true;
  }

  /** Gossip that has come only in its stream is still logged, and forwarded to older versions. */
  private addToGossip({ batch, from, neighbor, publishedMs }: Arrived): void {
    const { gossip, messages } = this.context.parts;
    const decoded = messages.has(batch.header) ? undefined : decode(batch.header);
    if (!decoded?.ok) return;
    const isFresh = this.context.peer.runtime.monotonicMs() - publishedMs < freshMs;
    const sharedWith = isFresh ? [] : [...this.streams.senders.keys()];
    gossip.receive(batch.header, decoded.value, { from, neighbor, sharedWith });
  }
}
