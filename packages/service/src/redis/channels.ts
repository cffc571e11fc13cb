/**
 * Which clients of this port subscribe to what. Each subscription also counts at the peer, which
 * then gets the messages. A channel is the topic of the same name. Redis keeps its shard channels
 * apart from the others, so their topics have a prefix.
 */

import type { Gap, Message, TopicSelector } from '@hearsay/common/api';
import { LIMITS } from '@hearsay/common/limits';
import { type ByteString, bytesOfName, nameOfBytes } from '@hearsay/common/protocol/topic-name';
import type { TopicCalls } from '../topic-calls.js';
import { PatternMap } from '../topics/patterns.js';
import type { Client } from './client.js';
import { bulk, pushMark, utf8Of } from './replies.js';

export type Kind = keyof Client['subscribed'];

/** The clients with the same subscription. */
interface Audience {
  readonly kind: Kind;
  /** A client that is leaving gets only what other members may have published before. */
  readonly clients: Map<Client, 'staying' | 'leaving'>;
  /** What each of its messages begins with, after the mark of the client's protocol. */
  readonly head: ByteString;
}

const shardPrefix = '__shard__:';
const heads = {
  channel: `3\r\n${bulk('message')}`,
  pattern: `4\r\n${bulk('pmessage')}`,
  shard: `3\r\n${bulk('smessage')}`,
};
/** The subscribers of a message with more bytes than these share one copy of them. */
const copiedBytesMax = 32_768;
const lineEnd = Buffer.from('\r\n');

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

const selectorOf = (kind: Kind, name: string): TopicSelector =>
  kind === 'pattern' ? { pattern: name } : name;

export class Channels {
  private readonly audiences = {
    channel: new Map<string, Audience>(),
    pattern: new PatternMap<Audience>(),
    shard: new Map<string, Audience>(),
  };

  constructor(private readonly topics: TopicCalls) {}

  /** @returns the problem if the peer refuses the subscription. */
  add(client: Client, kind: Kind, name: string): string | undefined {
    if (client.subscribed[kind].has(name)) return undefined;
    const added = this.topics.addClient(selectorOf(kind, name));
    if (!added.ok) return added.error.message;
    client.subscribed[kind].add(name);
    const table = this.audiences[kind];
    let audience = table.get(name);
    if (audience === undefined) {
      audience = { kind, head: heads[kind] + bulk(channelOf(kind, name)), clients: new Map() };
      table.set(name, audience);
    }
    audience.clients.set(client, 'staying');
    return undefined;
  }

  markLeaving(client: Client, kind: Kind, name: string): void {
    const { clients } = this.audiences[kind].get(name) ?? {};
    if (clients?.get(client) !== 'staying') return;
    clients.set(client, 'leaving');
    this.topics.markLeaving(selectorOf(kind, name));
  }

  remove(client: Client, kind: Kind, name: string): void {
    if (!client.subscribed[kind].delete(name)) return;
    const { clients } = this.audiences[kind].get(name) as Audience;
    this.topics.removeClient(selectorOf(kind, name), clients.get(client) === 'leaving');
    clients.delete(client);
    if (clients.size === 0) this.audiences[kind].delete(name);
  }

  removeAll(client: Client): void {
    for (const kind of ['channel', 'pattern', 'shard'] as const)
      for (const name of client.subscribed[kind]) this.remove(client, kind, name);
  }

  deliver(message: Message, isOwn: boolean): void {
    const { topic } = message;
    const audiences = topic === undefined ? [] : this.audiencesOf(topic);
    if (topic === undefined || audiences.length === 0) return;
    const { content, rest } = contentOf(message);
    for (const { kind, head, clients } of audiences) {
      const text = head + (kind === 'pattern' ? bulk(bytesOfName(topic)) : '') + content;
      for (const client of clients.keys()) {
        if (isOwn && clients.get(client) === 'leaving') continue;
        client.deliver(pushMark(client.protocol) + text, rest);
      }
    }
  }

  /** Whether a client has lost messages, or may have. */
  concerns(gap: Gap): (client: Client) => boolean {
    if (!gap.exact) return (client) => client.isSubscriber;
    const audiences = Object.keys(gap.topics).flatMap((one) => (one ? this.audiencesOf(one) : []));
    const concerned = new Set(audiences.flatMap(({ clients }) => [...clients.keys()]));
    return (client) => concerned.has(client);
  }

  private audiencesOf(topic: string): readonly Audience[] {
    const { channel, pattern, shard } = this.audiences;
    const named = channel.get(topic);
    const others = isShardTopic(topic) ? [shard.get(topic) ?? []].flat() : pattern.matching(topic);
    return named === undefined ? others : [named, ...others];
  }
}

/** The program may change the bytes of a message, so they are copied. */
function contentOf(message: Message): { content: ByteString; rest?: Uint8Array } {
  const data = message.data as Buffer | undefined;
  if (data === undefined) return { content: bulk(utf8Of(message.text)) };
  if (data.length <= copiedBytesMax) return { content: bulk(data.toString('latin1')) };
  return { content: `$${data.length}\r\n`, rest: Buffer.concat([data, lineEnd]) };
}
