/**
 * Sends requests, answers and receipts. A message takes the first route that is open:
 *
 * 1. A frame, if the receiver is a neighbor with a link (`DirectLinks`).
 * 2. Lines, if it is a neighbor without one.
 * 3. Lines over a new connection, which all messages share until it has opened.
 * 4. A detour through other members, if that connection is late (`Detours`).
 */

import { addressOf, type NodeId } from '@hearsay/common/address';
import { sumOf } from '@hearsay/common/averages';
import { BoundedMap } from '@hearsay/common/bounded-map';
import type { Connection } from '@hearsay/common/node/connections';
import { isTimeout, OneShotRequest } from '@hearsay/common/node/one-shot-request';
import type { MessageId } from '@hearsay/common/protocol/message';
import type { ServiceContext } from '../context.js';
import type { MemberList } from '../members/member-list.js';
import { Charge, type Share } from '../memory/budget.js';
import { type DirectMessage, encodeAgentMessage, withBase64 } from '../wire/agent-message.js';
import type { AwaitedAnswers } from './awaited-answers.js';
import type { Detours } from './detours.js';
import { DirectLinks } from './direct-links.js';
import { kept } from './parts.js';

/** A dial that times out is repeated, since it may only have lost a packet. */
const attemptsMax = 3;

/** The lines that wait for the connection to one peer, and their messages without a detour. */
interface Parcel {
  text: string;
  messages: DirectMessage[];
  isLate: boolean;
  readonly charge: Charge;
  readonly sinceMs: number;
}

/** A parcel has each message as a text and as an object. */
const parcelFactor = 4;

export class Routes {
  readonly links: DirectLinks;
  private readonly share: Share;
  private readonly parcels = new Map<NodeId, Parcel>();
  private readonly beginnings = new WeakMap<Connection, string>();
  private readonly longBeginnings = new BoundedMap<Connection, string>(64);

  constructor(
    private readonly context: ServiceContext,
    private readonly members: MemberList,
    private readonly detours: Detours,
    private readonly awaited: AwaitedAnswers,
  ) {
    this.links = new DirectLinks(context, detours, awaited, (to, one) => this.send(to, one));
    this.share = context.memory.shares.responding;
    this.share.owners.push(() => sumOf(this.parcels.values(), ({ charge }) => charge.bytes));
  }

  /** Whether answers wait for a member that is likely to take them. */
  get isSendingAnswers(): boolean {
    const { runtime, limits } = this.context.peer;
    const sinceMs = runtime.monotonicMs() - limits.stallMs;
    const isAwaited = (parcel: Parcel) =>
      parcel.sinceMs > sinceMs && parcel.messages.some(({ type }) => type === 'Answer');
    if (this.detours.hasParts) return true;
    return this.links.hasAnswersFor(sinceMs) || this.parcels.values().some(isAwaited);
  }

  /** The lines of a message follow each other. @returns the message after its last line. */
  join(connection: Connection, line: DirectMessage): DirectMessage | undefined {
    const { answerBytesMax, requestPartBytes } = this.context.peer.limits;
    const isLong = line.body.part !== undefined;
    const beginnings = isLong ? this.longBeginnings : this.beginnings;
    let text = beginnings.get(connection) ?? '';
    // Twice the size leaves room for Base64, and for noticing that an answer is too long.
    if (text.length < 2 * (isLong ? requestPartBytes : answerBytesMax)) text += line.body.text;
    if (line.body.more === true) return void beginnings.set(connection, text);
    beginnings.delete(connection);
    return { ...line, body: { ...line.body, text } };
  }

  send(peer: NodeId, message: DirectMessage): void {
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
    const link = partner && this.detours.links.open.get(partner);
    if (this.links.send(link, message)) return true;
    const text = this.linesOf(withBase64(message)).join('\n');
    if (partner?.send(text)) return true;
    const isInParcel = this.addToParcel(peer, message, text);
    const parcel = this.parcels.get(peer);
    if (!parcel?.isLate) return isInParcel;
    this.divert(peer, parcel);
    return isInParcel || this.detours.send(peer, [message].filter(this.awaited.markResent));
  }

  /** Requests that a responder holds must not keep the answers to other requests from leaving. */
  private get isBacklogged(): boolean {
    const { share, context } = this;
    return share.isOverfull(share.objects + context.peer.limits.sendQueueBytesMax);
  }

  private addToParcel(peer: NodeId, message: DirectMessage, text: string): boolean {
    const { limits, settings, runtime } = this.context.peer;
    const parcel = this.parcels.get(peer);
    if (parcel === undefined) {
      if (this.parcels.size >= limits.answerConnectionsMax) return false;
      // In a mesh, the link to a member that is not connected has failed already.
      const [isLate, charge] = [settings.overlay === 'mesh', new Charge(this.share)];
      const sinceMs = runtime.monotonicMs();
      this.dial(peer, { text, messages: [kept(message)], isLate, charge, sinceMs }, 1);
    } else {
      const isFull = parcel.text.length >= limits.sendQueueBytesMax && !message.body.part;
      if (isFull || this.share.isOverfull()) return false;
      parcel.text += `\n${text}`;
      parcel.messages.push(kept(message));
      parcel.charge.set(parcelFactor * parcel.text.length);
    }
    return true;
  }

  private divert(peer: NodeId, parcel: Parcel): void {
    parcel.isLate = this.detours.canReach(peer);
    if (!parcel.isLate) return;
    this.detours.send(peer, parcel.messages.filter(this.awaited.markResent));
    parcel.messages = [];
  }

  private logFailure(id: MessageId, peer: NodeId, reason: string): void {
    this.context.peer.log.write({ event: 'answer-failed', id, reason, peer });
  }

  /** Splits a message into pieces that each fit into a line. */
  private linesOf({ body: reply, ...head }: DirectMessage): string[] {
    const whole = encodeAgentMessage({ ...head, body: reply });
    if (Buffer.byteLength(whole) <= this.context.peer.limits.messageBytesMax) return [whole];
    // In JSON a character takes up to six bytes, but printable ASCII at most two.
    const pieces = reply.text.match(/[ -~]{150,440}|.{1,150}/gsu) ?? [];
    const bodies = [
      ...pieces.map((text) => ({ text, more: true as const, part: reply.part })),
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
      if (reason === 'refused') for (const one of parcel.messages) this.awaited.neverSent(one);
      this.divert(peer, parcel);
      for (const { id } of parcel.messages) this.logFailure(id, peer, reason);
    });
  }
}
