/**
 * One connection to the Redis port: its state, and the order of its requests and replies. While a
 * request waits, such as a message for the rate limit, no further one is read.
 */

import type { Address } from '@hearsay/common/address';
import type { Gap } from '@hearsay/common/api';
import { Fifo } from '@hearsay/common/fifo';
import type { ByteString } from '@hearsay/common/protocol/topic-name';
import type { Agent } from '../agent.js';
import { gapText } from '../control/protocol.js';
import { Charge } from '../memory/budget.js';
import { Channels, type Content, type Start } from './channels.js';
import type { RedisLimits } from './limits.js';
import { Outbox, type Part, type SharedBuffers, type Slot } from './outbox.js';
import { error, type Protocol, pushMark } from './replies.js';
import { type Malformed, type Phase, RequestParser, type Words } from './request-parser.js';
import { Topology } from './topology.js';

export interface ClientSocket {
  readonly remote: Address;
  readonly local: Address;
  /** Returns false if the buffer is full: wait for `drained`. */
  write(parts: readonly Part[]): boolean;
  setReading(isReading: boolean): void;
  /** Closes the connection after the written bytes. */
  end(): void;
  destroy(): void;
}

/** Why the peer disconnects or refuses a client. */
export interface Cause {
  readonly reason: string;
  readonly remedy: string;
}

/** The server, as a client and its commands see it. */
export interface Port {
  readonly agent: Agent;
  readonly clients: ReadonlySet<Client>;
  /** The version of Hearsay. */
  readonly version: string;
  /** This is undefined if the port has no password. */
  readonly isPassword: ((given: ByteString) => boolean) | undefined;
  readonly limits: RedisLimits;
  readonly buffers: SharedBuffers;
  monotonicMs(): number;
  execute(client: Client, words: Words): void;
  loginFailed(client: Client, cause: Cause): void;
  /** Calls `proceed` of the client soon, outside of the peer's own calls. */
  schedule(client: Client): void;
  /** The client has been given messages of so many bytes. */
  delivered(client: Client, bytes: number): void;
  /** The buffers of the client have grown. */
  checkBuffers(client: Client): void;
  removed(client: Client, cause: Cause | undefined): void;
}

/** The requests between `MULTI` and `EXEC`. */
export interface Transaction {
  readonly requests: Words[];
  bytes: number;
  hasFailed: boolean;
}

/** A connection takes about this much memory. */
export const connectionBytes = 4_500;
/** A request in a transaction takes this much besides its words. */
const requestBytes = 64;

export class Client {
  protocol: Protocol = 2;
  name: ByteString = '';
  readonly software = { 'lib-name': '', 'lib-ver': '' };
  readonly topology: Topology = new Topology(this);
  database = 0;
  lastCommand = 'NULL';
  readonly openedMs: number;
  heardMs: number;
  isAnonymous = false;
  /** The number of requests, from the present one on, whose reply the client does not want. */
  unansweredCount = 0;
  transaction: Transaction | undefined;
  /** Whether the present request belongs to a transaction that is being executed. */
  isCommitting = false;
  readonly subscribed: Channels;
  readonly outbox: Outbox;
  inputBytes = 0;
  /** The number of times that the socket has taken all that was written. */
  drainCount = 0;
  /** Whether messages may be on their way that were published before its last request. */
  mayLackMessages = false;
  isScheduled = false;
  isClosed = false;
  private parser: RequestParser;
  readonly charge: Charge;
  /** The requests of the transaction that is being executed. */
  private committed = new Fifo<Words>();
  private committedBytes = 0;
  /** The place of the present reply, if it needs one. */
  private slot: Slot | undefined;
  private postponed: Words | undefined;
  /** No message is owed to a client before a subscription was confirmed. */
  private isConfirmedSubscriber = false;
  /** The confirmations of the subscriptions up to this serial have their final places. */
  private confirmedSerial = 0;
  private isWaiting = false;
  private isExecuting = false;
  /** After `ended`, the requests so far are still executed. After `quit`, none is. */
  private input: 'open' | 'ended' | 'quit' = 'open';

  constructor(
    readonly id: number,
    readonly socket: ClientSocket,
    readonly port: Port,
  ) {
    this.openedMs = port.monotonicMs();
    this.heardMs = this.openedMs;
    this.subscribed = new Channels(port.agent, this);
    this.parser = new RequestParser(port.limits);
    this.outbox = new Outbox((parts) => socket.write(parts), port.buffers);
    this.charge = new Charge(port.buffers.share);
    this.charge.set(connectionBytes);
  }

  get isSubscriber(): boolean {
    const { channel, pattern, shard } = this.subscribed;
    return channel.size + pattern.size + shard.size > 0;
  }

  /** The memory that it holds besides that of its connection. */
  get heldBytes(): number {
    return this.inputBytes + this.outbox.bytes + this.outbox.writtenBytes;
  }

  // The socket

  /** The chunk is not used after this call. */
  received(chunk: Buffer): void {
    if (this.isClosed || this.input === 'quit') return;
    this.heardMs = this.port.monotonicMs();
    this.parser.push(chunk);
    this.isConfirmedSubscriber &&= this.isSubscriber;
    this.mayLackMessages = this.isConfirmedSubscriber;
    this.proceed();
    this.parser.keepRest();
  }

  drained(): void {
    this.drainCount += 1;
    this.outbox.drained();
    this.flush();
  }

  /** The client sends no more, but still gets the replies to its requests. */
  ended(): void {
    if (this.input === 'open') this.input = 'ended';
    this.proceed();
  }

  /** Executes the requests that have arrived, and writes what is due. */
  proceed(): void {
    while (!this.isWaiting && !this.isClosed && this.input !== 'quit') {
      const request = this.postponed ?? this.committed.shift() ?? this.parser.next(this.phase);
      this.postponed = undefined;
      if (request === undefined) break;
      if ('problem' in request) return this.refuse(request);
      this.isExecuting = true;
      this.port.execute(this, request);
      this.isExecuting = false;
      if (!this.isWaiting) this.finishRequest();
    }
    if (this.input === 'ended' && !this.isWaiting) this.quit();
    if (this.isClosed) return;
    this.socket.setReading(!this.isWaiting);
    this.countInput();
    this.flush();
    if (!this.isClosed) this.port.checkBuffers(this);
  }

  private get phase(): Phase {
    if (this.isAnonymous) return 'anonymous';
    return this.transaction === undefined ? 'runs-requests' : 'keeps-requests';
  }

  flush(): void {
    this.outbox.flush();
    if (this.input === 'quit' && this.outbox.bytes === 0 && !this.outbox.isFull) this.close();
  }

  private finishRequest(): void {
    if (this.postponed !== undefined) return;
    this.isCommitting = this.committed.length > 0;
    if (this.isCommitting) return;
    if (this.unansweredCount > 0) this.unansweredCount -= 1;
    if (this.slot !== undefined) this.slot.holds -= 1;
    this.slot = undefined;
  }

  private refuse({ problem, isForeign }: Malformed): void {
    if (!isForeign) this.confirm(error(`Protocol error: ${problem}`));
    const reason = isForeign ? problem : `its request is malformed (${problem})`;
    const remedy = isForeign
      ? 'connect a Redis client with a URL that begins with redis://'
      : 'use a Redis client, and keep to the limits of the port';
    this.close({ reason, remedy });
  }

  // Commands

  reply(text: ByteString): void {
    if (this.unansweredCount === 0) this.confirm(text);
  }

  /** Sends a reply even if the client has turned replies off. */
  confirm(text: ByteString): void {
    if (this.isClosed) return;
    if (this.slot === undefined) this.outbox.anchor();
    this.outbox.add(text, this.slot);
    if (this.outbox.bytes > this.port.limits.lagBytes) this.port.checkBuffers(this);
  }

  /** Messages that arrive before the present request is finished will follow its reply. */
  keepPlace(): void {
    this.slot ??= this.outbox.reserve();
    this.outbox.anchor();
  }

  /**
   * The present reply, and the replies that follow it, wait until the other members count a changed
   * subscription, as a later `PUBLISH` there expects.
   */
  replyWhenKnown(): void {
    const { agent } = this.port;
    const { serial } = agent.table;
    const slot = this.slot ?? this.outbox.reserve();
    this.slot = slot;
    slot.holds += 1;
    agent.afterRoundTrip(() => {
      slot.holds -= 1;
      this.outbox.anchor(slot);
      this.confirmedSerial = Math.max(this.confirmedSerial, serial);
      this.isConfirmedSubscriber = this.isSubscriber;
      this.port.schedule(this);
    });
  }

  /** No further request is executed before `resume`. */
  wait(): void {
    this.isWaiting = true;
  }

  resume(): void {
    this.isWaiting = false;
    if (this.isExecuting) return;
    this.finishRequest();
    this.port.schedule(this);
  }

  /** The request is executed again after a round trip, which also serves all requests so far. */
  postpone(request: Words): void {
    [this.postponed, this.isWaiting, this.mayLackMessages] = [request, true, false];
    this.port.agent.afterRoundTrip(() => this.resume(), this.subscribed.authors);
  }

  /** The request is executed again when the peer knows the other members' subscribers. */
  awaitMembers(request: Words): void {
    [this.postponed, this.isWaiting] = [request, true];
    this.port.agent.whenSettled(() => this.resume());
  }

  /** Executes these requests next. Their replies belong to that of the present one. */
  commit({ requests, bytes }: Transaction): void {
    this.committedBytes = bytes;
    for (const request of requests) this.committed.push(request);
  }

  /** Each message goes to each subscription, whose confirmation must come first. */
  deliver(contents: readonly Content[], starts: readonly Start[]): void {
    if (this.isClosed || this.input === 'quit') return;
    const { outbox } = this;
    const mark = pushMark(this.protocol);
    let bytes = 0;
    for (const { content, rest } of contents) {
      for (const { text, serial } of starts) {
        if (serial > this.confirmedSerial) outbox.anchor();
        outbox.add(mark + text + content);
        bytes += text.length + content.length;
        if (rest === undefined) continue;
        outbox.addShared(rest);
        outbox.add('\r\n');
      }
      // Many patterns can multiply a run beyond all memory.
      if (starts.length > 1) this.port.checkBuffers(this);
      if (this.isClosed) return;
    }
    this.port.delivered(this, bytes);
  }

  // The end

  /** RESP cannot tell of lost messages, so the client is disconnected. */
  lost(gap: Gap): void {
    const remedy = 'let it subscribe again, and refresh what it has derived from messages';
    this.close({ reason: `it has missed ${gapText(gap)}`, remedy });
  }

  /** Closes the connection when the client has read all so far, for which it has the usual time. */
  quit(): void {
    this.input = 'quit';
  }

  /** Closes the connection, and leaves the client a few seconds to read the rest. */
  close(cause?: Cause): void {
    if (this.isClosed) return;
    this.socket.write(this.release(cause));
    this.socket.end();
  }

  /** Closes the connection at once. */
  drop(cause?: Cause): void {
    if (this.isClosed) return;
    this.release(cause);
    this.socket.destroy();
  }

  private release(cause: Cause | undefined): Part[] {
    this.isClosed = true;
    // The socket keeps this object until the end of the turn, in which others may take the memory.
    [this.transaction, this.postponed, this.committed] = [undefined, undefined, new Fifo()];
    this.parser = new RequestParser(this.port.limits);
    this.charge.set(0);
    this.port.removed(this, cause);
    return this.outbox.takeAll();
  }

  /** The words of requests are on the heap, and the bytes that are still unparsed are not. */
  private countInput(): void {
    const { parser, transaction, name, software } = this;
    if (this.committed.length === 0) this.committedBytes = 0;
    const wordBytes = parser.wordBytes + (transaction?.bytes ?? 0) + this.committedBytes;
    const labelBytes = name.length + software['lib-name'].length + software['lib-ver'].length;
    this.inputBytes = wordBytes + parser.unreadBytes;
    const requestCount = (transaction?.requests.length ?? 0) + this.committed.length;
    const otherBytes = connectionBytes + labelBytes + requestCount * requestBytes;
    this.charge.set(otherBytes + wordBytes, parser.unreadBytes);
  }
}
