/**
 * Answers, receipts and other direct messages. A peer sends them to their receiver over the
 * connection to a neighbor, and otherwise over a new one, which they share until it has opened.
 * `Detours` takes over where neither works. Only a recent neighbor gets frames instead of lines.
 */

import { addressOf, type NodeId } from '@hearsay/common/address';
import type { Answer, AskResult, NamedMember } from '@hearsay/common/api';
import { BoundedMap } from '@hearsay/common/bounded-map';
import type { Connection } from '@hearsay/common/node/connections';
import { isTimeout, OneShotRequest } from '@hearsay/common/node/one-shot-request';
import { type MessageId, messageIdOf } from '@hearsay/common/protocol/message';
import type { ServiceContext } from '../context.js';
import type { Envelope } from '../link/broadcasts.js';
import type { MemberList } from '../members/member-list.js';
import type { Reply } from '../types.js';
import { type DirectMessage, encodeAgentMessage, withBase64 } from '../wire/agent-message.js';
import { idAfter } from '../wire/batch.js';
import type { Detours } from './detours.js';
import { DirectLinks } from './direct-links.js';
import { IdTable } from './id-table.js';

/** A dial that times out is repeated, since it may only have lost a packet. */
const attemptsMax = 3;
const errorCharactersMax = 100;

interface CollectOptions {
  readonly expected: readonly NamedMember[];
  readonly timeoutMs: number;
  onAnswer(answer: Answer): void;
  onEnd(collected: Omit<AskResult, 'dead'>): void;
}

/** The answers to one message of this peer. */
interface Collection {
  receive(address: NodeId, reply: Reply): void;
  stopWaitingFor(address: NodeId): void;
  end(): void;
}

type Outgoing = Omit<DirectMessage, 'kind' | 'from'>;

/** The lines that wait for the connection to one peer, and their messages without a detour. */
type Parcel = { text: string; messages: DirectMessage[]; isLate: boolean };

/** A topic list is too long for a frame, and any other neighbor can supply it. */
const mayDetour = ({ type }: DirectMessage) => type !== 'Topics';

export class Answers {
  readonly links: DirectLinks;
  private readonly collections = new IdTable<Collection>();
  private readonly parcels = new Map<NodeId, Parcel>();
  private readonly beginnings = new WeakMap<Connection, string>();
  private readonly listBeginnings = new BoundedMap<Connection, string>(64);

  constructor(
    private readonly context: ServiceContext,
    private readonly members: MemberList,
    private readonly detours: Detours,
  ) {
    this.links = new DirectLinks(context, detours, (to, message) => this.sendMessage(to, message));
    members.listeners.add((change, { address }) => {
      // A member that is dead or has left will not answer.
      if (change !== 'dead' && change !== 'left') return;
      for (const one of this.collections.values()) one.stopWaitingFor(address);
    });
  }

  /** Collects the answers to a message of this peer, until all expected ones have arrived. */
  collect(envelope: Pick<Envelope, 'id'>, options: CollectOptions): void {
    const { expected, timeoutMs, onAnswer, onEnd } = options;
    const { runtime, timers } = this.context.peer;
    const id = messageIdOf(envelope.id);
    const startMs = runtime.monotonicMs();
    const awaited = new Set(expected.map(({ address }) => address));
    const answers = new Map<NodeId, Answer>();
    const end = () => {
      if (!this.collections.delete(id)) return;
      timer.clear();
      const silent = expected.filter(({ address }) => !answers.has(address));
      const ms = Math.round(runtime.monotonicMs() - startMs);
      onEnd({ answers: [...answers.values()], silent, ms });
    };
    const stopWaitingFor = (address: NodeId) => {
      if (awaited.delete(address) && awaited.size === 0) end();
    };
    const receive: Collection['receive'] = (address, reply) => {
      const answer = answers.has(address) ? undefined : this.answerOf(address, reply, startMs);
      if (answer === undefined) return;
      answers.set(address, answer);
      onAnswer(answer);
      stopWaitingFor(address);
    };
    const timer = timers.create(end);
    timer.after(timeoutMs);
    this.collections.set(id, { receive, stopWaitingFor, end });
    if (awaited.size === 0) end();
  }

  /** Waits for one member's answer. `onEnd` gets undefined if that cannot come any more. */
  expect(id: MessageId, from: NodeId, timeoutMs: number, onEnd: (answer?: Answer) => void): void {
    const { runtime, timers } = this.context.peer;
    const startMs = runtime.monotonicMs();
    const end = (answer?: Answer) => {
      if (!this.collections.delete(id)) return;
      timer.clear();
      onEnd(answer);
    };
    const timer = timers.create(() => end());
    timer.set(startMs + timeoutMs);
    this.collections.set(id, {
      receive: (address, reply) => address === from && end(this.answerOf(from, reply, startMs)),
      stopWaitingFor: (address) => address === from && end(),
      end,
    });
  }

  private answerOf(address: NodeId, { text, error }: Reply, startMs: number): Answer | undefined {
    const member = this.members.entries.get(address);
    if (member === undefined) return undefined;
    const { name = address } = member.claim.profile;
    const ms = Math.round(10 * (this.context.peer.runtime.monotonicMs() - startMs)) / 10;
    return error === undefined ? { address, name, text, ms } : { address, name, text, error, ms };
  }

  /** Parts follow each other on their connection. @returns the message after its last part. */
  join(connection: Connection, part: DirectMessage): DirectMessage | undefined {
    const { answerBytesMax, topicListBytesMax } = this.context.peer.limits;
    const isList = part.type === 'Topics';
    const beginnings = isList ? this.listBeginnings : this.beginnings;
    let text = beginnings.get(connection) ?? '';
    // Twice the size leaves room for Base64, and for noticing that an answer is too long.
    if (text.length < (isList ? topicListBytesMax : 2 * answerBytesMax)) text += part.body.text;
    if (part.body.more === true) return void beginnings.set(connection, text);
    beginnings.delete(connection);
    return { ...part, body: { ...part.body, text } };
  }

  /** Late answers, second answers and those of unknown peers are ignored. */
  receive({ id, from, body }: Pick<DirectMessage, 'id' | 'from' | 'body'>): void {
    const reply = this.bounded(body);
    this.collections.visit(id, body.count ?? 1, (one) => one.receive(from, reply));
  }

  endAll(): void {
    for (const collection of this.collections.values()) collection.end();
  }

  // Sending

  /** @param count makes this the receipt of that many consecutive messages of a stream. */
  send({ id: hash, author: peer }: Pick<Envelope, 'id' | 'author'>, reply: Reply, count = 1): void {
    const { selfId: from, limits } = this.context.peer;
    const { text, error } = this.bounded(reply);
    for (let done = 0; done < count; done += limits.receiptMessagesMax) {
      const id = done === 0 ? messageIdOf(hash) : idAfter(messageIdOf(hash), done);
      const part = count > 1 ? Math.min(count - done, limits.receiptMessagesMax) : undefined;
      const body = { text, error, count: part };
      const answer = { kind: 'direct', type: 'Answer', id, from, body, data: undefined } as const;
      if (peer === from) this.receive(answer);
      else this.sendMessage(peer, answer);
    }
  }

  sendTo(peer: NodeId, outgoing: Outgoing): void {
    this.sendMessage(peer, { kind: 'direct', from: this.context.peer.selfId, ...outgoing });
  }

  sendMessage(peer: NodeId, message: DirectMessage): void {
    const { limits, settings } = this.context.peer;
    const neighbor = this.context.neighbors.get(peer);
    const partner = neighbor && this.context.partners.has(neighbor) ? neighbor : undefined;
    if (partner && mayDetour(message)) {
      if (this.links.waitingBytes >= limits.directQueueBytesMax)
        return this.logFailure(message.id, peer, 'too many answers at once');
      if (this.links.send(this.detours.channelTo(partner), message)) return;
    }
    const text = this.linesOf(withBase64(message)).join('\n');
    if (partner?.send(text)) return;
    let parcel = this.parcels.get(peer);
    if (parcel === undefined && this.parcels.size < limits.answerLinksMax) {
      // In a mesh, the link to a member that is not connected has failed already.
      parcel = { text, messages: [message], isLate: settings.overlay === 'mesh' };
      this.dial(peer, parcel, 1);
    } else if (parcel !== undefined && parcel.text.length < limits.linkQueueBytesMax) {
      parcel.text += `\n${text}`;
      parcel.messages.push(message);
    } else if (!parcel?.isLate || !mayDetour(message) || !this.detours.send(peer, [message]))
      this.logFailure(message.id, peer, 'too many answers at once');
    if (parcel?.isLate) this.divert(peer, parcel);
  }

  private divert(peer: NodeId, parcel: Parcel): void {
    parcel.isLate = this.detours.send(peer, parcel.messages.filter(mayDetour));
    if (parcel.isLate) parcel.messages = parcel.messages.filter((one) => !mayDetour(one));
  }

  private logFailure(id: MessageId, peer: NodeId, reason: string): void {
    this.context.peer.log.write({ event: 'answer-failed', id, reason, peer });
  }

  private bounded({ text, error }: DirectMessage['body']): Reply {
    const { answerBytesMax } = this.context.peer.limits;
    // A character takes up to three bytes.
    const isCut = 3 * text.length > answerBytesMax && Buffer.byteLength(text) > answerBytesMax;
    const problem = error ?? (isCut ? `cut off after ${answerBytesMax} bytes` : undefined);
    const kept = isCut
      ? Buffer.from(text)
          .toString('utf8', 0, answerBytesMax)
          .replace(/\ufffd$/, '')
      : text;
    if (problem === undefined) return { text: kept };
    const line = problem.slice(0, errorCharactersMax).replace(/[\p{C}\p{Zl}\p{Zp}]/gu, ' ');
    return { text: kept, error: line };
  }

  /** Splits a message into parts that each fit into a line. */
  private linesOf({ body: reply, ...head }: DirectMessage): string[] {
    const whole = encodeAgentMessage({ ...head, body: reply });
    if (Buffer.byteLength(whole) <= this.context.peer.limits.messageBytesMax) return [whole];
    // In JSON a character takes up to six bytes, but printable ASCII at most two.
    const pieces = reply.text.match(/[ -~]{150,440}|.{1,150}/gsu) ?? [];
    const bodies = [
      ...pieces.map((text) => ({ text, more: true as const })),
      { ...reply, text: '' },
    ];
    return bodies.map((body) => encodeAgentMessage({ ...head, body }));
  }

  private dial(peer: NodeId, parcel: Parcel, attempt: number): void {
    this.parcels.set(peer, parcel);
    const request = {
      to: addressOf(peer),
      // The text is read when the connection opens.
      get text() {
        return parcel.text;
      },
      isLineFramed: true,
      answerTimeoutMs: this.context.peer.limits.dialMs,
    };
    const lateTimer = this.context.peer.timers.create(() => this.divert(peer, parcel));
    lateTimer.after(2 * this.context.peer.limits.detourMs);
    new OneShotRequest(this.context.peer, request, (outcome) => {
      lateTimer.clear();
      this.parcels.delete(peer);
      if (outcome.kind !== 'failed') return;
      if (isTimeout(outcome) && attempt < attemptsMax) return this.dial(peer, parcel, attempt + 1);
      const reason = isTimeout(outcome) ? 'timed-out' : outcome.reason;
      this.divert(peer, parcel);
      for (const { id } of parcel.messages) this.logFailure(id, peer, reason);
    });
  }
}
