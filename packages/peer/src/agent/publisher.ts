/**
 * Sends one message of this peer, and collects its receipts if they are wanted. A message goes into
 * the peer's stream. It is also flooded as a numbered line while old nodes are present, and always
 * if it is the assignment's gossip: a short text without a topic, at the assignment's rates.
 */
import type { NamedMember, PublishResult } from '@hearsay/common/api';
import { LIMITS } from '@hearsay/common/limits';
import type { Batch, BatchHead, Entry } from '@hearsay/common/protocol/batch';
import { messageIdOf } from '@hearsay/common/protocol/message';
import { failure, success } from '@hearsay/common/result';
import type { HistoryEntry } from '../gossip/message-list.js';
import { bytesText } from '../sizes.js';
import type { SentListener } from '../streams/own-stream.js';
import type { AgentExtension } from './agent-extension.js';
import { ended, refusal } from './checks.js';
import { copyOf, messageOf } from './delivery.js';
import { subscribes, TopicLimiter } from './topic-limits.js';
import type { Done, PublishOptions } from './types.js';

/** A checked message that has not been sent yet. */
export interface Outgoing extends Entry {
  readonly bytes: number;
  readonly options: PublishOptions;
  readonly done: Done<PublishResult>;
}

interface Sent {
  readonly id: string;
  readonly sentAt: number;
  readonly sentTo: number;
  /** Ends the duty to hold the content for old nodes. */
  readonly release?: (isOver: boolean) => void;
}

/** A plain message is one of the assignment: a short text without a topic. */
function isPlain({ topic, content }: Pick<Entry, 'topic' | 'content'>): boolean {
  return topic === undefined && typeof content === 'string';
}

export class Publisher {
  private readonly limiter: TopicLimiter;
  /** The recipients of each topic, for as long as the member list stays the same. */
  private readonly recipients = new Map<string | undefined, NamedMember[]>();
  private revision = -1;
  private readonly isUsualRate: boolean;

  constructor(private readonly extension: AgentExtension) {
    this.limiter = new TopicLimiter(extension.context.peer, extension.members.list);
    const rate = extension.context.peer.limits.neighborMessagesPerSecondMax;
    this.isUsualRate = rate <= LIMITS.neighborMessagesPerSecondMax;
  }

  /** Whether a message travels as gossip even without old nodes, which needs no member list. */
  isGossip(message: Outgoing): boolean {
    const { lacksStreams, transport } = this.extension.context.peer.settings;
    const isUsual = lacksStreams || this.isUsualRate || transport === 'udp';
    return isUsual && isPlain(message) && !message.wantsReceipt;
  }

  send(message: Outgoing): void {
    const { context, oldNodes, bridge, delivery } = this.extension;
    const { topic, content, bytes, done } = message;
    const { runtime, limits, settings, selfId: author } = context.peer;
    const isLine = this.isGossip(message) || settings.lacksStreams || oldNodes.arePresent;
    // Only the recipients of a `Large` line send a receipt.
    const isLarge = typeof content !== 'string' || (isLine && message.wantsReceipt);
    if (isLine && isLarge && !bridge.contents.makeRoom(bytes)) {
      const cause = `large messages of ${bytesText(limits.heldContentBytesMax)} together`;
      return done(
        refusal('TOO_MANY_MESSAGES', `${cause} are on their way: wait until one has arrived`),
      );
    }
    const isLimited = topic !== undefined && (this.isUsualRate || this.limiter.isLimited(topic));
    const problem = isLimited ? this.limiter.takeOwn(topic, bytes) : undefined;
    if (problem !== undefined) return done(problem);
    const receipts = message.wantsReceipt ? this.receiptsFor(message) : undefined;
    const isGossip = isLine && !isLarge && topic === undefined;
    const sent = isGossip
      ? this.sendGossip(content as string)
      : isLine
        ? this.sendLine(topic, isLarge ? bufferOf(content) : content, receipts?.onSent)
        : this.addToBatch(message, receipts?.onSent);
    if (typeof sent === 'string')
      return done(refusal('TOO_MANY_MESSAGES', `${sent}: add a counter to the text`));
    const { id, sentAt, sentTo } = sent;
    if (!isGossip) context.counts.published += 1;
    if (!isGossip && context.logsMessages) {
      const [text, short] = [typeof content === 'string' ? content : undefined, messageIdOf(id)];
      runtime.record({ event: 'published', topic, text, bytes, id: short, neighbors: sentTo });
    }
    if (delivery.subscribes(topic)) {
      const own = { author, receivedFrom: author, sentAt, id, signer: context.signer?.fingerprint };
      context.emit({ event: 'message', message: messageOf(own, topic, copyOf(content)) });
    }
    if (receipts !== undefined) return receipts.collect(sent);
    sent.release?.(false);
    if (isPlain(message)) done(success({ sentTo }));
    else done(success({ sentTo, recipients: this.recipientsOf(topic).length }));
  }

  private addToBatch(message: Outgoing, onSent: SentListener | undefined): Sent {
    const { streams } = this.extension;
    const own = streams.openOwn();
    const { head } = own;
    own.add(message, message.bytes, onSent);
    return { id: own.stream.idAt(head.first), sentAt: head.sentAt, sentTo: streams.senders.size };
  }

  /** @returns the problem if the message cannot be sent. */
  private sendGossip(text: string): Sent | string {
    const { gossip, messages, context } = this.extension.context.parts;
    // The format of datagrams has no number.
    const head = context.settings.transport === 'udp' ? undefined : this.nextPlace();
    const sentBefore = gossip.sent;
    const problem = gossip.publish(text, head && { run: head.run, number: head.first });
    if (problem !== undefined) return problem;
    const [{ hashed, receivedAtMs: sentAt }] = messages.history.newest(1) as [HistoryEntry];
    this.addLine(head, 'Gossip', hashed.text, { topic: undefined, content: text });
    return { id: hashed.hash, sentAt, sentTo: gossip.sent - sentBefore };
  }

  private sendLine(
    topic: string | undefined,
    content: string | Buffer,
    onSent?: SentListener,
  ): Sent {
    const { bridge, broadcasts } = this.extension;
    const head = this.nextPlace();
    const line = bridge.lineOf({ topic, content }, head);
    const { envelope, sentTo } = broadcasts.send(line);
    const { id, sentAt, author } = envelope;
    const isText = typeof content === 'string';
    this.addLine(head, isText ? 'Topic' : 'Large', line, { topic, content }, onSent);
    if (isText) return { id, sentAt, sentTo };
    return { id, sentAt, sentTo, release: bridge.hold(line, content, author, onSent) };
  }

  private nextPlace(): BatchHead | undefined {
    if (this.extension.context.peer.settings.lacksStreams) return undefined;
    const own = this.extension.streams.openOwn();
    own.seal();
    return own.head;
  }

  private addLine(
    head: BatchHead | undefined,
    form: Batch['form'],
    header: string,
    { topic, content }: Pick<Entry, 'topic' | 'content'>,
    onSent?: SentListener,
  ): void {
    if (head === undefined) return;
    const batch = { ...head, form, header, entries: [{ topic, content, wantsReceipt: false }] };
    const body = typeof content === 'string' ? undefined : content;
    this.extension.streams.openOwn().addLine(batch, body, onSent);
  }

  private receiptsFor({ topic, bytes, options, done }: Outgoing) {
    const { context, members, oldNodes, answers } = this.extension;
    const { onProgress, timeoutMs = context.peer.limits.deliveryMs } = options;
    // A peer without a record may only be slow, unless old nodes are known to be present.
    const undescribed = topic === undefined ? members.withoutAgent() : [];
    const isOld = context.peer.settings.lacksStreams || oldNodes.arePresent;
    const unable = isOld ? undescribed : [];
    const described = this.recipientsOf(topic);
    const expected = isOld || undescribed.length === 0 ? described : [...described, ...undescribed];
    let recipients = expected.length + unable.length;
    let [sentBytes, deliveredTo, isOver] = [0, 0, false];
    const report = () => {
      if (!isOver) onProgress?.({ bytes, sentBytes, deliveredTo, recipients });
    };
    const onSent = (more: number) => {
      sentBytes += more;
      report();
    };
    const collect = (sent: Sent) => {
      report();
      answers.collect(sent, {
        expected,
        timeoutMs,
        onAnswer: ({ address, error }) => {
          // A peer that was not expected has joined or subscribed just now.
          if (!expected.some((one) => one.address === address)) recipients += 1;
          if (error === undefined) deliveredTo += 1;
          report();
        },
        onEnd: ({ answers: given, silent }) => {
          isOver = true;
          sent.release?.(true);
          const missing = [
            ...given.flatMap(({ address, name, error }) =>
              error === undefined ? [] : { address, name, reason: error },
            ),
            ...silent.map((peer) => ({ ...peer, reason: 'silent' })),
            ...unable.map((peer) => ({ ...peer, reason: unableReason })),
          ];
          const result = { sentTo: sent.sentTo, recipients, deliveredTo, missing };
          done(this.extension.isStopped ? unconfirmed : success(result));
        },
      });
    };
    return { onSent: onProgress && onSent, collect };
  }

  private recipientsOf(topic: string | undefined): NamedMember[] {
    const { members, context } = this.extension;
    const isFull = this.recipients.size > context.peer.limits.countedTopicsMax;
    if (this.revision !== members.list.revision || isFull) this.recipients.clear();
    this.revision = members.list.revision;
    const known = this.recipients.get(topic);
    if (known !== undefined) return known;
    const subscribers = members.select('live', (profile) => subscribes(profile, topic));
    const others = subscribers.filter(({ address }) => address !== context.peer.selfId);
    this.recipients.set(topic, others);
    return others;
  }
}

const unableReason = 'classic or older program, or behind one';
const unconfirmed = failure({ ...ended, unconfirmed: true } as const);

function bufferOf(content: string | Buffer): Buffer {
  return typeof content === 'string' ? Buffer.from(content) : content;
}
