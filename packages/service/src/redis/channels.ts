/**
 * The subscriptions of one Redis client, which is a sink of the peer's `SubscriptionTable`. A
 * channel is the topic of the same name. Redis keeps its shard channels apart from the others, so
 * their topics have a prefix.
 */

import type { Gap, Message } from '@hearsay/common/api';
import { BoundedMap } from '@hearsay/common/bounded-map';
import { LIMITS } from '@hearsay/common/limits';
import { type ByteString, bytesOfName, nameOfBytes } from '@hearsay/common/protocol/topic-name';
import type { Agent } from '../agent.js';
import type { Run, Sink, Subscription } from '../delivery/sink.js';
import { bulk, utf8Of } from './replies.js';

export type Kind = keyof typeof heads;

const shardPrefix = '__shard__:';
const heads = {
  channel: `3\r\n${bulk('message')}`,
  pattern: `4\r\n${bulk('pmessage')}`,
  shard: `3\r\n${bulk('smessage')}`,
};
/** The subscribers of a message with more bytes than these share one copy of them. */
const copiedBytesMax = 32_768;
const authorsMax = 128;

export const isShardTopic = (topic: string): boolean => topic.startsWith(shardPrefix);

/**
 * The topic or the pattern for a name that a client has given. Decoding megabytes would block the
 * peer, so a name is cut off where it is too long in any case.
 */
export function nameFor(kind: Kind, given: ByteString): string {
  const bytes = given.slice(0, LIMITS.topicBytesMax + 1);
  return nameOfBytes(kind === 'shard' ? shardPrefix + bytes : bytes);
}

export function channelOf(kind: Kind, name: string): ByteString {
  return bytesOfName(name).slice(kind === 'shard' ? shardPrefix.length : 0);
}

/** How each message of a run begins for one subscription. */
export interface Start {
  readonly text: ByteString;
  readonly serial: number;
}

export interface Content {
  readonly content: ByteString;
  /** The bytes of a long message, which its clients share. Its line end is not among them. */
  readonly rest?: Uint8Array;
}

/** The clients that get the same run share its encoded messages. */
const sharedContents = new WeakMap<Run, Content[]>();

export class Channels implements Sink<Kind> {
  readonly id = Symbol();
  /** The subscriptions of each kind, by their topics or patterns. */
  readonly channel = new Map<string, Subscription<Kind>>();
  readonly pattern = new Map<string, Subscription<Kind>>();
  readonly shard = new Map<string, Subscription<Kind>>();
  /** The members whose messages the client has been given. */
  readonly authors = new BoundedMap<string, true>(authorsMax);

  constructor(
    private readonly agent: Agent,
    private readonly client: {
      deliver(contents: readonly Content[], starts: readonly Start[]): void;
      lost(gap: Gap): void;
    },
  ) {}

  /** @returns the problem if the peer refuses the subscription. */
  add(kind: Kind, name: string): string | undefined {
    if (this[kind].has(name)) return undefined;
    const added = this.agent.subscribeSink(
      kind === 'pattern' ? { pattern: name } : name,
      this,
      kind,
    );
    if (!added.ok) return added.error.message;
    // All subscribers of a name share the table's copy of it.
    const { selector } = added.value;
    return void this[kind].set(
      typeof selector === 'string' ? selector : selector.pattern,
      added.value,
    );
  }

  markLeaving(kind: Kind, name: string): void {
    const subscription = this[kind].get(name);
    if (subscription !== undefined) this.agent.table.markLeaving(subscription);
  }

  remove(kind: Kind, name: string): void {
    const subscription = this[kind].get(name);
    if (subscription !== undefined) this.agent.table.end(subscription);
    this[kind].delete(name);
  }

  removeAll(): void {
    for (const kind of ['channel', 'pattern', 'shard'] as const)
      for (const name of this[kind].keys()) this.remove(kind, name);
  }

  receive(run: Run, subscriptions: readonly Subscription<Kind>[]): void {
    const { topic = '', messages, origin, owed } = run;
    const starts: Start[] = [];
    if (origin === 'member') this.authors.set(messages[0]?.author ?? '', true);
    for (const { selector, detail: kind, isLeaving, serial } of subscriptions) {
      // A client that is leaving gets only what other members may have published before.
      if ((isLeaving && origin !== 'member') || (kind === 'pattern' && isShardTopic(topic)))
        continue;
      const pattern = typeof selector === 'string' ? '' : bulk(bytesOfName(selector.pattern));
      starts.push({ text: heads[kind] + pattern + bulk(channelOf(kind, topic)), serial });
    }
    if (starts.length === 0) return;
    const contents = sharedContents.get(run) ?? this.contentsOf(run);
    if (owed.length > subscriptions.length) sharedContents.set(run, contents);
    this.client.deliver(contents, starts);
  }

  private contentsOf({ messages, owed }: Run): Content[] {
    const isForProgram = owed.some(this.agent.table.isOfProgram);
    return messages.map((message) => contentOf(message, isForProgram));
  }

  gap(gap: Gap): void {
    const isMissed = (topic: string) =>
      !isShardTopic(topic) || this.shard.has(topic) || this.channel.has(topic);
    if (!gap.exact || Object.keys(gap.topics).some(isMissed)) this.client.lost(gap);
  }
}

/** A program may change the bytes of a message that it gets, so those are copied. */
function contentOf(message: Message, isForProgram: boolean): Content {
  const data = message.data as Buffer | undefined;
  if (data === undefined) return { content: bulk(utf8Of(message.text)) };
  if (data.length <= copiedBytesMax) return { content: bulk(data.toString('latin1')) };
  return { content: `$${data.length}\r\n`, rest: isForProgram ? Buffer.from(data) : data };
}
