/**
 * Answers to queries, and receipts of large messages. A peer sends them straight to the author:
 * over the existing connection if the author is a neighbor, and otherwise over a new one.
 */
import { addressOf, type NodeId } from '@hearsay/common/address';
import type { Answer, AskResult, NamedMember } from '@hearsay/common/api';
import { isTimeout, OneShotRequest } from '@hearsay/common/node/one-shot-request';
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

/** The answers to one broadcast of this peer. */
interface Collection {
  receive(address: NodeId, body: AnswerPart['body']): void;
  stopWaitingFor(address: NodeId): void;
  end(): void;
}

export class Answers {
  private readonly collections = new Map<MessageId, Collection>();
  private sendingCount = 0;

  constructor(
    private readonly context: AgentContext,
    private readonly members: MemberList,
  ) {
    context.listeners.add((change) => {
      // A member that is dead or has left will not answer.
      if (change.event !== 'dead' && change.event !== 'left') return;
      for (const one of [...this.collections.values()]) one.stopWaitingFor(change.member.address);
    });
  }

  /** Collects the answers to a broadcast of this peer, until all expected ones have arrived. */
  collect(envelope: Envelope, { expected, timeoutMs, onAnswer, onEnd }: CollectOptions): void {
    const { runtime, timers, limits } = this.context.peer;
    const id = messageIdOf(envelope.id);
    const startMs = runtime.monotonicMs();
    const awaited = new Set(expected.map(({ address }) => address));
    const beginnings = new Map<NodeId, string>();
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
    const receive: Collection['receive'] = (address, body) => {
      const member = this.members.entries.get(address);
      if (member === undefined || answers.has(address)) return;
      const text = (beginnings.get(address) ?? '') + body.text;
      beginnings.set(address, text);
      if (body.more === true && text.length <= limits.answerBytesMax) return;
      beginnings.delete(address);
      const ms = Math.round(10 * (runtime.monotonicMs() - startMs)) / 10;
      const answer = { ...nameOf(member), ...this.bounded({ ...body, text }), ms };
      answers.set(address, answer);
      onAnswer(answer);
      stopWaitingFor(address);
    };
    const timer = timers.create(end);
    timer.after(timeoutMs);
    this.collections.set(id, { receive, stopWaitingFor, end });
    if (awaited.size === 0) end();
  }

  /** Late answers, second answers and those of unknown peers are ignored. */
  receive({ id, from, body }: AnswerPart): void {
    this.collections.get(id)?.receive(from, body);
  }

  endAll(): void {
    for (const collection of [...this.collections.values()]) collection.end();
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

  /** Splits a reply into parts that each fit into a message. */
  private linesOf(head: Omit<AnswerPart, 'body'>, reply: Reply): string[] {
    const whole = encodeAgentMessage({ ...head, body: reply });
    if (Buffer.byteLength(whole) <= this.context.peer.limits.messageBytesMax) return [whole];
    // In JSON a character takes up to six bytes.
    const pieces = reply.text.match(/.{1,150}/gsu) ?? [];
    const bodies = [...pieces.map((text) => ({ text, more: true })), { ...reply, text: '' }];
    return bodies.map((body) => encodeAgentMessage({ ...head, body }));
  }

  private dial(id: MessageId, peer: NodeId, text: string, attempt: number): void {
    const { limits, log } = this.context.peer;
    const fail = (reason: string) => log.write({ event: 'answer-failed', id, reason, peer });
    if (this.sendingCount >= limits.answerLinksMax) return fail('too many answers at once');
    this.sendingCount += 1;
    const request = {
      to: addressOf(peer),
      text,
      isLineFramed: true,
      answerTimeoutMs: limits.dialMs,
    };
    new OneShotRequest(this.context.peer, request, (outcome) => {
      this.sendingCount -= 1;
      if (outcome.kind !== 'failed') return;
      if (!isTimeout(outcome)) fail(outcome.reason);
      else if (attempt < attemptsMax) this.dial(id, peer, text, attempt + 1);
      else fail('timed-out');
    });
  }
}
