/**
 * Answers to queries, and receipts of large messages. They go straight to the author: over the
 * connection if it is a neighbor, otherwise over one of their own.
 */
import { addressOf, type NodeId } from '@hearsay/common/address';
import type { Answer, NamedMember } from '@hearsay/common/api';
import { isTimeout, OneShotRequest } from '@hearsay/common/node/one-shot-request';
import type { Timer } from '@hearsay/common/node/timers';
import { type AnswerPart, encodeAgentMessage } from '@hearsay/common/protocol/agent-message';
import { type MessageId, messageIdOf } from '@hearsay/common/protocol/message';
import type { AgentContext } from './agent-context.js';
import type { Envelope } from './broadcasts.js';
import type { MemberList } from './member-list.js';
import type { Reply } from './types.js';

/** A dial that times out may have lost a packet. */
const attemptsMax = 3;
const errorCharactersMax = 100;

export interface Collected {
  readonly answers: readonly Answer[];
  readonly silent: readonly NamedMember[];
  readonly ms: number;
}

export interface CollectOptions {
  readonly expected: readonly NamedMember[];
  readonly timeoutMs: number;
  onAnswer(answer: Answer): void;
  onEnd(collected: Collected): void;
}

interface Collection extends CollectOptions {
  readonly startMs: number;
  readonly awaited: Set<NodeId>;
  readonly beginnings: Map<NodeId, string>;
  readonly answers: Map<NodeId, Answer>;
  readonly timer: Timer;
}

export class Answers {
  private readonly collections = new Map<MessageId, Collection>();
  private sendingCount = 0;

  constructor(
    private readonly context: AgentContext,
    private readonly members: MemberList,
  ) {}

  /** Waits for answers to an own broadcast, until the expected ones are there. */
  collect(envelope: Envelope, options: CollectOptions): void {
    const { runtime, timers } = this.context.peer;
    const id = messageIdOf(envelope.id);
    const startMs = runtime.monotonicMs();
    const awaited = new Set(options.expected.map(({ address }) => address));
    const timer = timers.create(() => this.end(id));
    timer.set(startMs + options.timeoutMs);
    const state = { startMs, awaited, beginnings: new Map(), answers: new Map(), timer };
    this.collections.set(id, { ...options, ...state });
    if (awaited.size === 0) this.end(id);
  }

  /** Late answers, second ones and those of unknown peers are ignored. */
  receive({ id, from: address, body }: AnswerPart): void {
    const { runtime, limits } = this.context.peer;
    const collection = this.collections.get(id);
    const member = this.members.entries.get(address);
    if (collection === undefined || member === undefined || collection.answers.has(address)) return;
    const text = (collection.beginnings.get(address) ?? '') + body.text;
    collection.beginnings.delete(address);
    if (body.more === true && text.length <= limits.answerBytesMax) {
      collection.beginnings.set(address, text);
      return;
    }
    const ms = Math.round(10 * (runtime.monotonicMs() - collection.startMs)) / 10;
    const name = member.claim.profile.name ?? address;
    const answer = { address, name, ...this.bounded({ ...body, text }), ms };
    collection.answers.set(address, answer);
    collection.onAnswer(answer);
    this.stopWaiting(id, address);
  }

  /** A member that is dead or has left will not answer. */
  memberGone(address: NodeId): void {
    for (const id of [...this.collections.keys()]) this.stopWaiting(id, address);
  }

  endAll(): void {
    for (const id of [...this.collections.keys()]) this.end(id);
  }

  private stopWaiting(id: MessageId, address: NodeId): void {
    const awaited = this.collections.get(id)?.awaited;
    if (awaited?.delete(address) === true && awaited.size === 0) this.end(id);
  }

  private end(id: MessageId): void {
    const collection = this.collections.get(id);
    if (collection === undefined) return;
    const { timer, answers, expected, startMs } = collection;
    this.collections.delete(id);
    timer.clear();
    collection.onEnd({
      answers: [...answers.values()],
      silent: expected.filter(({ address }) => !answers.has(address)),
      ms: Math.round(this.context.peer.runtime.monotonicMs() - startMs),
    });
  }

  // Sending

  send({ id: hash, author }: Envelope, reply: Reply): void {
    const { selfId: from } = this.context.peer;
    const head = { kind: 'answer', id: messageIdOf(hash), from } as const;
    if (author === from) return this.receive({ ...head, body: reply });
    const lines = this.linesOf(head, this.bounded(reply)).join('\n');
    const neighbor = [...this.context.partners].find(({ id }) => id === author);
    if (neighbor?.send(lines) !== true) this.dial(head.id, author, lines, 1);
  }

  private bounded({ text, error }: Reply): Reply {
    const { answerBytesMax } = this.context.peer.limits;
    const bytes = Buffer.from(text);
    const isCut = bytes.length > answerBytesMax;
    const problem = error ?? (isCut ? `cut off after ${answerBytesMax} bytes` : undefined);
    const kept = isCut ? bytes.toString('utf8', 0, answerBytesMax).replace(/\ufffd$/, '') : text;
    if (problem === undefined) return { text: kept };
    const line = problem.slice(0, errorCharactersMax).replace(/[\p{C}\p{Zl}\p{Zp}]/gu, ' ');
    return { text: kept, error: line };
  }

  /** Splits a reply into messages. */
  private linesOf(head: Omit<AnswerPart, 'body'>, reply: Reply): string[] {
    const whole = encodeAgentMessage({ ...head, body: reply });
    if (Buffer.byteLength(whole) <= this.context.peer.limits.messageBytesMax) return [whole];
    // In JSON a character takes up to six bytes.
    const pieces = reply.text.match(/.{1,150}/gsu) ?? [];
    const bodies = [...pieces.map((text) => ({ text, more: true })), { ...reply, text: '' }];
    return bodies.map((body) => encodeAgentMessage({ ...head, body }));
  }

  private dial(id: MessageId, peer: NodeId, text: string, attempt: number): void {
    const { connections, timers, limits, log } = this.context.peer;
    const fail = (reason: string) => log.write({ event: 'answer-failed', id, reason, peer });
    if (this.sendingCount >= limits.answerLinksMax) return fail('too many answers at once');
    this.sendingCount += 1;
    const request = {
      to: addressOf(peer),
      text,
      isLineFramed: true,
      answerTimeoutMs: limits.dialMs,
    };
    new OneShotRequest({ connections, timers }, request, (outcome) => {
      this.sendingCount -= 1;
      if (outcome.kind !== 'failed') return;
      if (!isTimeout(outcome)) fail(outcome.reason);
      else if (attempt < attemptsMax) this.dial(id, peer, text, attempt + 1);
      else fail('timed-out');
    });
  }
}
