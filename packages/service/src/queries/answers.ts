/**
 * Waits for answers and receipts, and sends these and other direct messages. A message takes the
 * first route that is open:
 *
 * 1. A frame, if the receiver is a neighbor of a recent version (`DirectLinks`).
 * 2. Lines, if it is any other neighbor.
 * 3. Lines over a new connection, which all messages share until it has opened.
 * 4. A detour through other members, if that connection is late (`Detours`).
 */

import { addressOf, type NodeId } from '@hearsay/common/address';
import type { Answer, AskResult, NamedMember } from '@hearsay/common/api';
import { sumOf } from '@hearsay/common/averages';
import { BoundedMap } from '@hearsay/common/bounded-map';
import type { Connection } from '@hearsay/common/node/connections';
import { isTimeout, OneShotRequest } from '@hearsay/common/node/one-shot-request';
import type { Timer } from '@hearsay/common/node/timers';
import { type MessageId, messageIdOf } from '@hearsay/common/protocol/message';
import type { ServiceContext } from '../context.js';
import type { Envelope } from '../link/broadcasts.js';
import type { MemberList } from '../members/member-list.js';
import { Charge, type Share } from '../memory/budget.js';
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

/** The wait for the answers to one message of this peer. */
interface Wait {
  readonly id: MessageId;
  readonly startMs: number;
  readonly endMs: number;
  timer: Timer | undefined;
  /** Gets a member's answer, or none if the member has ended. @returns whether the wait is over. */
  hear(address: NodeId, answer?: Answer): boolean;
  onEnd(lastAnswer?: Answer): void;
}

/** The lines that wait for the connection to one peer, and their messages without a detour. */
type Parcel = { text: string; messages: DirectMessage[]; isLate: boolean; charge: Charge };

/** A parcel has each message as a text and as an object. */
const parcelFactor = 4;

/** A topic list is too long for a frame, and any other neighbor can supply it. */
const mayDetour = ({ type }: DirectMessage) => type !== 'Topics';

export class Answers {
  readonly links: DirectLinks;
  private readonly waits = new IdTable<Wait>();
  /** Most waits end early, so they get timers only when the first of them has reached its end. */
  private readonly firstTimer: Timer;
  private firstEndMs = Infinity;
  private readonly share: Share;
  private readonly parcels = new Map<NodeId, Parcel>();
  private readonly beginnings = new WeakMap<Connection, string>();
  private readonly listBeginnings = new BoundedMap<Connection, string>(64);

  constructor(
    private readonly context: ServiceContext,
    private readonly members: MemberList,
    private readonly detours: Detours,
  ) {
    this.links = new DirectLinks(context, detours, (to, message) => this.sendMessage(to, message));
    this.share = context.memory.shares.responding;
    this.share.owners.push(() => sumOf(this.parcels.values(), ({ charge }) => charge.bytes));
    // The callers charge each call while it waits, here or for the member list.
    const hasCalls = () => !this.waits.isEmpty || context.life.phase === 'joining';
    context.memory.shares.requests.owners.push(() => (hasCalls() ? Infinity : 0));
    this.firstTimer = context.peer.timers.create(() => this.setTimers());
    members.listeners.add((change, { address }) => {
      // A member that is dead or has left will not answer.
      if (change !== 'dead' && change !== 'left') return;
      for (const wait of this.waits.values()) if (wait.hear(address)) this.end(wait);
    });
  }

  /** Collects the answers to a message of this peer, until all expected ones have arrived. */
  collect(envelope: Pick<Envelope, 'id'>, options: CollectOptions): void {
    const { expected, timeoutMs, onAnswer, onEnd } = options;
    const awaited = new Set(expected.map(({ address }) => address));
    const answers = new Map<NodeId, Answer>();
    const hear: Wait['hear'] = (address, answer) => {
      if (answer !== undefined && !answers.has(address)) {
        answers.set(address, answer);
        onAnswer(answer);
      }
      return awaited.delete(address) && awaited.size === 0;
    };
    const wait = this.begin(messageIdOf(envelope.id), timeoutMs, hear, () => {
      const silent = expected.filter(({ address }) => !answers.has(address));
      const ms = Math.round(this.context.peer.runtime.monotonicMs() - wait.startMs);
      onEnd({ answers: [...answers.values()], silent, ms });
    });
    if (awaited.size === 0) this.end(wait);
  }

  /** Waits for one member's answer. `onEnd` gets undefined if that cannot come any more. */
  expect(id: MessageId, from: NodeId, timeoutMs: number, onEnd: Wait['onEnd']): void {
    this.begin(id, timeoutMs, (address) => address === from, onEnd);
  }

  private begin(id: MessageId, timeoutMs: number, hear: Wait['hear'], onEnd: Wait['onEnd']): Wait {
    const startMs = this.context.peer.runtime.monotonicMs();
    const wait: Wait = { id, startMs, endMs: startMs + timeoutMs, timer: undefined, hear, onEnd };
    this.waits.set(id, wait);
    if (wait.endMs < this.firstEndMs) {
      this.firstEndMs = wait.endMs;
      this.firstTimer.set(wait.endMs);
    }
    return wait;
  }

  private setTimers(): void {
    this.firstEndMs = Infinity;
    for (const wait of this.waits.values()) {
      if (wait.timer !== undefined) continue;
      wait.timer = this.context.peer.timers.create(() => this.end(wait));
      wait.timer.set(wait.endMs);
    }
  }

  private end(wait: Wait, lastAnswer?: Answer): void {
    if (!this.waits.delete(wait.id)) return;
    wait.timer?.clear();
    wait.onEnd(lastAnswer);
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
    this.waits.visit(id, body.count ?? 1, (wait) => {
      const answer = this.answerOf(from, reply, wait.startMs);
      if (answer !== undefined && wait.hear(from, answer)) this.end(wait, answer);
    });
  }

  endAll(): void {
    for (const wait of this.waits.values()) this.end(wait);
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

  sendMessage(peer: NodeId, message: DirectMessage): void {
    if (!this.route(peer, message)) this.logFailure(message.id, peer, 'too many answers at once');
  }

  /** Tries the four routes in their order. @returns false if the message finds no room. */
  private route(peer: NodeId, message: DirectMessage): boolean {
    const neighbor = this.context.neighbors.get(peer);
    // A member that has said goodbye waits for no answer.
    if (neighbor === undefined && this.members.entries.get(peer)?.status === 'left') return true;
    // A request has been charged by its call.
    if (message.type === 'Answer' && this.isBacklogged) return false;
    const partner = neighbor && this.context.partners.has(neighbor) ? neighbor : undefined;
    const link = partner && mayDetour(message) ? this.detours.links.open.get(partner) : undefined;
    if (this.links.send(link, message)) return true;
    const text = this.linesOf(withBase64(message)).join('\n');
    if (partner?.send(text)) return true;
    const isInParcel = this.addToParcel(peer, message, text);
    const parcel = this.parcels.get(peer);
    if (!parcel?.isLate) return isInParcel;
    this.divert(peer, parcel);
    return isInParcel || (mayDetour(message) && this.detours.send(peer, [message]));
  }

  /** Requests that a responder holds must not keep the answers to other requests from leaving. */
  private get isBacklogged(): boolean {
    const { share, context } = this;
    return share.isOverfull(share.objects + context.peer.limits.linkQueueBytesMax);
  }

  private addToParcel(peer: NodeId, message: DirectMessage, text: string): boolean {
    const { limits, settings } = this.context.peer;
    const parcel = this.parcels.get(peer);
    if (parcel === undefined) {
      if (this.parcels.size >= limits.answerLinksMax) return false;
      // In a mesh, the link to a member that is not connected has failed already.
      const [isLate, charge] = [settings.overlay === 'mesh', new Charge(this.share)];
      this.dial(peer, { text, messages: [message], isLate, charge }, 1);
    } else {
      if (parcel.text.length >= limits.linkQueueBytesMax || this.share.isOverfull()) return false;
      parcel.text += `\n${text}`;
      parcel.messages.push(message);
      parcel.charge.set(parcelFactor * parcel.text.length);
    }
    return true;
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
      ? Buffer.from(text.slice(0, answerBytesMax + 1))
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
    parcel.charge.set(parcelFactor * parcel.text.length);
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
      parcel.charge.set(0);
      if (outcome.kind !== 'failed') return;
      if (isTimeout(outcome) && attempt < attemptsMax) return this.dial(peer, parcel, attempt + 1);
      const reason = isTimeout(outcome) ? 'timed-out' : outcome.reason;
      this.divert(peer, parcel);
      for (const { id } of parcel.messages) this.logFailure(id, peer, reason);
    });
  }
}
