/**
 * Messages on topics, and large messages. Every peer forwards them, and only subscribers see them.
 * A short text travels inside its broadcast. For other content, the broadcast has hash and size.
 */
import { hash } from 'node:crypto';
import type { Message, PublishResult } from '@hearsay/common/api';
import type { Broadcast, BroadcastBody, Profile } from '@hearsay/common/protocol/agent-message';
import { messageIdOf } from '@hearsay/common/protocol/message';
import { success } from '@hearsay/common/result';
import type { Neighbor } from '../neighbors/neighbor.js';
import { bytesText } from '../sizes.js';
import type { AgentContext } from './agent-context.js';
import type { Answers } from './answers.js';
import type { Arrival, Broadcasts, Envelope } from './broadcasts.js';
import { refusal } from './checks.js';
import { Contents } from './contents.js';
import type { Members } from './members.js';
import { subscribes, TopicLimiter } from './topic-limits.js';
import type { Done, PublishOptions } from './types.js';
import { Validation } from './validation.js';

type TopicBody = Exclude<BroadcastBody, { type: 'Query' }>;

export class Topics {
  readonly contents: Contents;
  readonly validation: Validation;
  private readonly limiter: TopicLimiter;

  constructor(
    private readonly context: AgentContext,
    private readonly members: Members,
    private readonly broadcasts: Broadcasts,
    private readonly answers: Answers,
  ) {
    this.contents = new Contents(context);
    this.validation = new Validation(context);
    this.limiter = new TopicLimiter(context.peer, members.list);
  }

  /** @param content must not change afterwards, since a buffer is kept without a copy. */
  publish(content: string | Buffer, options: PublishOptions, done: Done<PublishResult>): void {
    const { limits } = this.context.peer;
    const { topic } = options;
    const bytes = Buffer.byteLength(content);
    const mayFit = typeof content === 'string' && bytes < limits.messageBytesMax;
    const line =
      mayFit && topic !== undefined
        ? this.broadcasts.write({ type: 'Topic', topic, text: content })
        : undefined;
    if (line === undefined && !this.contents.makeRoom(bytes)) {
      const message =
        `large messages of ${bytesText(limits.heldContentBytesMax)} together are on their way: ` +
        'wait until one has arrived';
      return done(refusal('TOO_MANY_MESSAGES', message));
    }
    const problem = topic === undefined ? undefined : this.limiter.takeOwn(topic, bytes);
    if (problem !== undefined) return done(problem);
    if (line === undefined) {
      const data = typeof content === 'string' ? Buffer.from(content) : content;
      return this.publishLarge(data, options, done);
    }
    const { sentTo } = this.send(line, topic, content);
    done(success({ sentTo, recipients: this.recipientsOf(topic).length }));
  }

  private publishLarge(data: Buffer, options: PublishOptions, done: Done<PublishResult>): void {
    const { topic, onProgress, timeoutMs = this.context.peer.limits.deliveryMs } = options;
    const info = { sha256: hash('sha256', data, 'hex'), size: data.length };
    const line = this.broadcasts.write({ type: 'Large', topic, ...info }) as string;
    const { envelope, sentTo } = this.send(line, topic, data);
    const expected = this.recipientsOf(topic);
    const unable = topic === undefined ? this.members.withoutAgent() : [];
    let recipients = expected.length + unable.length;
    let [sentBytes, deliveredTo, isOver] = [0, 0, false];
    const report = () => {
      if (!isOver) onProgress?.({ bytes: data.length, sentBytes, deliveredTo, recipients });
    };
    const onBlockSent = (bytes: number) => {
      sentBytes += bytes;
      report();
    };
    const own = { ...info, id: messageIdOf(envelope.id), author: envelope.author, onBlockSent };
    const release = this.contents.addOwn(own, data);
    report();
    this.answers.collect(envelope, {
      expected,
      timeoutMs,
      onAnswer: ({ address, error }) => {
        // A peer that was not expected has joined or subscribed just now.
        if (!expected.some((one) => one.address === address)) recipients += 1;
        if (error === undefined) deliveredTo += 1;
        report();
      },
      onEnd: ({ answers, silent }) => {
        isOver = true;
        release();
        const missing = [
          ...answers.flatMap(({ address, name, error }) =>
            error === undefined ? [] : { address, name, reason: error },
          ),
          ...silent.map((peer) => ({ ...peer, reason: 'silent' })),
          ...unable.map((peer) => ({ ...peer, reason: 'classic or older program, or behind one' })),
        ];
        done(success({ sentTo, recipients, deliveredTo, missing }));
      },
    });
  }

  private send(line: string, topic: string | undefined, content: string | Buffer) {
    const { envelope, sentTo } = this.broadcasts.send(line);
    const fields = logFieldsOf(envelope, topic, content);
    this.context.peer.runtime.record({ event: 'published', ...fields, neighbors: sentTo });
    if (this.subscribes(topic)) this.emit(envelope, topic, content);
    return { envelope, sentTo };
  }

  private recipientsOf(topic: string | undefined) {
    const isRecipient = (profile: Profile) => subscribes(profile, topic);
    const { selfId } = this.context.peer;
    return this.members.select('live', isRecipient).filter(({ address }) => address !== selfId);
  }

  // Receiving

  receive(text: string, broadcast: Broadcast, body: TopicBody, neighbor: Neighbor): void {
    const { topic } = body;
    const { author } = broadcast;
    const bytes = body.type === 'Topic' ? Buffer.byteLength(body.text) : body.size;
    const limitOf = () =>
      this.validation.refusalOf(neighbor, author, topic) ??
      (topic === undefined ? undefined : this.limiter.take(topic, bytes, author));
    const arrival = this.broadcasts.receive(text, broadcast, neighbor, limitOf);
    if (arrival === undefined) return;
    if (body.type === 'Topic') {
      return this.validate(arrival, topic, body.text, (reason) => {
        if (reason === undefined) arrival.forward();
      });
    }
    arrival.forward();
    const { envelope } = arrival;
    const onFetched = (data: Buffer, done: (isAccepted: boolean) => void) =>
      this.validate(arrival, topic, data, (error) => {
        done(error === undefined);
        if (!this.subscribes(topic)) return;
        this.answers.send(envelope, { text: '', ...(error && { error }) });
      });
    const content = { id: messageIdOf(envelope.id), sha256: body.sha256, size: body.size };
    this.contents.add(
      { ...content, author, announcer: neighbor, onFetched },
      this.subscribes(topic),
    );
  }

  /** Tells `passOn` the verdict of the validator, and then delivers an accepted message. */
  private validate(
    arrival: Arrival,
    topic: string | undefined,
    content: string | Buffer,
    passOn: (reason: string | undefined) => void,
  ): void {
    const { envelope } = arrival;
    const message = () => messageOf(envelope, topic, content);
    this.validation.check(arrival, topic, message, (reason) => {
      passOn(reason);
      if (reason !== undefined || !this.subscribes(topic)) return;
      const fields = logFieldsOf(envelope, topic, content);
      this.context.peer.runtime.record({ event: 'delivered', ...fields, author: envelope.author });
      this.emit(envelope, topic, content);
    });
  }

  private subscribes(topic: string | undefined): boolean {
    return subscribes(this.members.list.profile, topic);
  }

  private emit(envelope: Envelope, topic: string | undefined, content: string | Buffer): void {
    this.context.emit({ event: 'message', message: messageOf(envelope, topic, content) });
  }
}

function logFieldsOf({ id }: Envelope, topic: string | undefined, content: string | Buffer) {
  return {
    ...(topic !== undefined && { topic }),
    ...(typeof content === 'string' && { text: content }),
    bytes: Buffer.byteLength(content),
    id: messageIdOf(id),
  };
}

/**
 * Users get a copy of the bytes, since neighbors would ban this peer for changed ones. The copy
 * and the text are made when they are first read.
 */
function messageOf(envelope: Envelope, topic: string | undefined, content: string | Buffer) {
  const head = { ...envelope, ...(topic !== undefined && { topic }) };
  if (typeof content === 'string') return { text: content, ...head } satisfies Message;
  let text: string | undefined;
  let data: Buffer | undefined;
  return {
    get text() {
      text ??= content.toString();
      return text;
    },
    ...head,
    get data() {
      data ??= Buffer.from(content);
      return data;
    },
  } satisfies Message;
}
