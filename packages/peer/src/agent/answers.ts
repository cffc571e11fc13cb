/**
 * Answers to queries, and receipts of large messages. A peer sends them straight to the author:
 * over the existing connection if the author is a neighbor, and otherwise over a new one, which
 * all answers to that author share until it has opened.
 */
import { addressOf, type NodeId } from '@hearsay/common/address';
import type { Answer, AskResult, NamedMember } from '@hearsay/common/api';
import { isTimeout, OneShotRequest } from '@hearsay/common/node/one-shot-request';
import type { Timer } from '@hearsay/common/node/timers';
import { type AnswerPart, encodeAgentMessage } from '@hearsay/common/protocol/agent-message';
import { type MessageId, messageIdOf } from '@hearsay/common/protocol/message';
import type { AgentContext } from './agent-context.js';
import type { Envelope } from './broadcasts.js';
import { nameOf } from './member-entry.js';
import type { MemberList } from './member-list.js';
import type { Reply } from './types.js';

/** A dial that times out is repeated, since it may only have lost a packet. */
const attemptsMax = 3;
const errorCharactersMax = 100;

interface CollectOptions {
  readonly expected: readonly NamedMember[];
  readonly timeoutMs: number;
  onAnswer(answer: Answer): void;
  onEnd(collected: Omit<AskResult, 'dead'>): void;
}

/** The answers to one message of this peer. A burst of messages opens tens of thousands. */
interface Collection {
  readonly id: MessageId;
  readonly options: CollectOptions;
  readonly startMs: number;
  readonly timer: Timer;
  readonly answers: Answer[];
  /** The number of expected members that have neither answered nor ended. */
  awaitedCount: number;
  /** The members that have answered, or that have ended without an answer. */
  states?: Map<NodeId, 'answered' | 'ended'>;
  beginnings?: Map<NodeId, string>;
}

/** The answers that wait for the connection to one author. */
interface Parcel {
  readonly ids: MessageId[];
  text: string;
}

export class Answers {
  private readonly collections = new Map<MessageId, Collection>();
  /** Collections that were given the same array of expected members share one set. */
  private readonly addresses = new WeakMap<readonly NamedMember[], Set<NodeId>>();
  private readonly parcels = new Map<NodeId, Parcel>();

  constructor(
    private readonly context: AgentContext,
    private readonly members: MemberList,
  ) {
    context.listeners.add((change) => {
      // A member that is dead or has left will not answer.
      if (change.event !== 'dead' && change.event !== 'left') return;
      const { address } = change.member;
      for (const one of [...this.collections.values()]) this.stopWaiting(one, address, 'ended');
    });
  }

  /** Collects the answers to a message of this peer, until all expected ones have arrived. */
  collect(envelope: Pick<Envelope, 'id'>, options: CollectOptions): void {
    const { runtime, timers } = this.context.peer;
    const { expected, timeoutMs } = options;
    if (!this.addresses.has(expected))
      this.addresses.set(expected, new Set(expected.map(({ address }) => address)));
    const collection: Collection = {
      id: messageIdOf(envelope.id),
      options,
      startMs: runtime.monotonicMs(),
      timer: timers.create(() => this.end(collection)),
      answers: [],
      awaitedCount: expected.length,
    };
    collection.timer.set(collection.startMs + timeoutMs);
    this.collections.set(collection.id, collection);
    if (expected.length === 0) this.end(collection);
  }

  /** Late answers, second answers and those of unknown peers are ignored. */
  receive({ id, from, body }: AnswerPart): void {
    for (let index = 0; index < (body.count ?? 1); index += 1) {
      const collection = this.collections.get(index === 0 ? id : idAfter(id, index));
      if (collection !== undefined) this.add(collection, from, body);
    }
  }

  endAll(): void {
    for (const collection of [...this.collections.values()]) this.end(collection);
  }

  private add(collection: Collection, address: NodeId, body: AnswerPart['body']): void {
    const { runtime, limits } = this.context.peer;
    const member = this.members.entries.get(address);
    if (member === undefined || collection.states?.get(address) === 'answered') return;
    const text = (collection.beginnings?.get(address) ?? '') + body.text;
    if (body.more === true && text.length <= limits.answerBytesMax) {
      collection.beginnings ??= new Map();
      collection.beginnings.set(address, text);
      return;
    }
    collection.beginnings?.delete(address);
    const ms = Math.round(10 * (runtime.monotonicMs() - collection.startMs)) / 10;
    const answer = { ...nameOf(member), ...this.bounded({ ...body, text }), ms };
    collection.answers.push(answer);
    collection.options.onAnswer(answer);
    this.stopWaiting(collection, address, 'answered');
  }

  private stopWaiting(collection: Collection, address: NodeId, state: 'answered' | 'ended'): void {
    collection.states ??= new Map();
    const isFirst = !collection.states.has(address);
    if (isFirst || state === 'answered') collection.states.set(address, state);
    if (!isFirst || !this.addresses.get(collection.options.expected)?.has(address)) return;
    collection.awaitedCount -= 1;
    if (collection.awaitedCount === 0) this.end(collection);
  }

  private end({ id, options, startMs, timer, answers, states }: Collection): void {
    if (!this.collections.delete(id)) return;
    timer.clear();
    const silent = options.expected.filter(({ address }) => states?.get(address) !== 'answered');
    const ms = Math.round(this.context.peer.runtime.monotonicMs() - startMs);
    options.onEnd({ answers, silent, ms });
  }

  // Sending

  /** @param count makes this the receipt of that many consecutive messages of a stream. */
  send({ id: hash, author }: Pick<Envelope, 'id' | 'author'>, reply: Reply, count = 1): void {
    const { selfId: from, limits } = this.context.peer;
    const head = { kind: 'answer', id: messageIdOf(hash), from } as const;
    const { receiptMessagesMax: countMax } = limits;
    for (let done = 0; done < count; done += countMax) {
      const id = done === 0 ? head.id : idAfter(head.id, done);
      const rest = count > 1 && { count: Math.min(count - done, countMax) };
      const part = { ...head, id, body: { ...this.bounded(reply), ...rest } };
      if (author === from) this.receive(part);
      else this.sendTo(author, id, this.linesOf(part).join('\n'));
    }
  }

  private sendTo(peer: NodeId, id: MessageId, lines: string): void {
    const { partners, parts, peer: own } = this.context;
    const neighbor = parts.neighbors.get(peer);
    if (neighbor !== undefined && partners.has(neighbor) && neighbor.send(lines)) return;
    const parcel = this.parcels.get(peer);
    if (parcel === undefined && this.parcels.size < own.limits.answerLinksMax) {
      this.dial(peer, { ids: [id], text: lines }, 1);
    } else if (parcel !== undefined && parcel.text.length < own.limits.linkQueueBytesMax) {
      parcel.ids.push(id);
      parcel.text += `\n${lines}`;
    } else own.log.write({ event: 'answer-failed', id, reason: 'too many answers at once', peer });
  }

  private bounded({ text, error }: Reply): Reply {
    const { answerBytesMax } = this.context.peer.limits;
    const isCut = Buffer.byteLength(text) > answerBytesMax;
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

  /** Splits a reply into parts that each fit into a message. */
  private linesOf({ body: reply, ...head }: AnswerPart): string[] {
    const whole = encodeAgentMessage({ ...head, body: reply });
    if (Buffer.byteLength(whole) <= this.context.peer.limits.messageBytesMax) return [whole];
    // In JSON a character takes up to six bytes.
    const pieces = reply.text.match(/.{1,150}/gsu) ?? [];
    const bodies = [...pieces.map((text) => ({ text, more: true })), { ...reply, text: '' }];
    return bodies.map((body) => encodeAgentMessage({ ...head, body }));
  }

  private dial(peer: NodeId, parcel: Parcel, attempt: number): void {
    const { limits, log } = this.context.peer;
    this.parcels.set(peer, parcel);
    const request = {
      to: addressOf(peer),
      // The text is read when the connection opens.
      get text() {
        return parcel.text;
      },
      isLineFramed: true,
      answerTimeoutMs: limits.dialMs,
    };
    new OneShotRequest(this.context.peer, request, (outcome) => {
      this.parcels.delete(peer);
      if (outcome.kind !== 'failed') return;
      if (isTimeout(outcome) && attempt < attemptsMax) return this.dial(peer, parcel, attempt + 1);
      const reason = isTimeout(outcome) ? 'timed-out' : outcome.reason;
      for (const id of parcel.ids) log.write({ event: 'answer-failed', id, reason, peer });
    });
  }
}

/** The last ten hex digits of the ID of a stream's message are its number. */
function idAfter(id: MessageId, distance: number): MessageId {
  const number = Number.parseInt(id.slice(6), 16) + distance;
  return id.slice(0, 6) + number.toString(16).padStart(10, '0');
}
