/**
 * A Redis client without a socket, each of whose subscriptions is a sink for the oracle. It sends a
 * request only when the one before is answered, so the peer executes each at the time of its call.
 */
import type { TopicSelector } from '@hearsay/common/api';
import type { Client } from '@hearsay/service/redis/client';
import type { RedisServer } from '@hearsay/service/redis/redis-server';
import type { SequenceChecker } from '../properties/sequence-checker.js';
import { type Publication, Sink, type User } from '../properties/user.js';

const address = { ip: '127.0.0.1', port: 6_379 };

export class RedisSubscriber {
  state: 'waiting' | 'idle' | 'closed' = 'waiting';
  /** By channel or pattern. A sink that has ended stays here, and covers no topic. */
  private readonly sinks = new Map<string, Sink>();
  /** A subscription that has ended in the same millisecond may have ended in the same turn. */
  private ended: { atMs: number; intervals: Sink['intervals'] }[] = [];
  private readonly session: Client;

  /** @param messages by their text. */
  constructor(
    server: RedisServer,
    private readonly user: User,
    private readonly sequences: SequenceChecker,
    private readonly messages: ReadonlyMap<string, Publication>,
    private readonly clock: { readonly nowMs: number },
  ) {
    this.session = server.accept({
      remote: address,
      local: address,
      write: (parts) => {
        this.read(parts.map((part) => Buffer.from(part).toString()).join(''));
        return true;
      },
      setReading: () => {},
      end: () => this.disconnected(),
      destroy: () => this.disconnected(),
    });
    this.send('PING');
  }

  get selectors(): TopicSelector[] {
    return [...this.sinks.values()].flatMap(({ selectors }) => selectors);
  }

  /** Ends the subscription if the client has it, and otherwise begins it. */
  toggle(selector: TopicSelector): void {
    const { nowMs } = this.clock;
    const [prefix, name] = typeof selector === 'string' ? ['', selector] : ['P', selector.pattern];
    if (this.selectors.includes(selector)) return this.send(`${prefix}UNSUBSCRIBE ${name}`);
    const sink = new Sink(this.user, `Redis client ${this.session.id} on ${name}`);
    sink.select([selector], nowMs);
    // If an overlapping subscription ends, this one takes over the messages on their way to it.
    this.ended = this.ended.filter(({ atMs }) => atMs === nowMs);
    for (const { intervals } of [...this.sinks.values(), ...this.ended])
      for (const [topic, interval] of intervals) sink.mayContinue(topic, interval);
    this.sinks.set(name, sink);
    this.user.sinks.add(sink);
    this.user.noteSubscription(selector, nowMs);
    this.send(`${prefix}SUBSCRIBE ${name}`);
  }

  private send(request: string): void {
    this.state = 'waiting';
    this.session.received(Buffer.from(`${request}\r\n`));
  }

  /** The peer writes whole replies, and no word of this workload looks like a mark of RESP. */
  private read(replies: string): void {
    for (const reply of replies.split(/^(?=[*+-])/m).filter(Boolean)) {
      const [kind = '', name = '', ...rest] = reply.match(/^[^*$\r\n].*/gm) ?? [];
      const sink = this.sinks.get(name) as Sink;
      if (kind.endsWith('message'))
        this.sequences.checkMessage(sink, this.messages.get(rest.at(-1) ?? '') as Publication);
      else this.state = 'idle';
      if (kind.endsWith('unsubscribe')) this.end(sink);
    }
  }

  private disconnected(): void {
    this.state = 'closed';
    const sinks = [...this.sinks.values()];
    this.sequences.checkDisconnect(
      this.user,
      sinks.filter((one) => this.user.sinks.has(one)),
    );
    for (const sink of sinks) this.end(sink);
  }

  private end(sink: Sink): void {
    this.ended.push({ atMs: this.clock.nowMs, intervals: new Map(sink.intervals) });
    sink.select([], this.clock.nowMs);
    this.user.sinks.delete(sink);
  }
}
