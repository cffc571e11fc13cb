/**
 * The requests of this peer: numbers each request, and waits for its answer. A request to a role
 * goes to one member after another, but only while it is certain that none has started it.
 */

import { hash } from 'node:crypto';
import type { NodeId } from '@hearsay/common/address';
import type { Answer } from '@hearsay/common/api';
import { closedBy } from '@hearsay/common/options/node-options';
import { messageIdOf } from '@hearsay/common/protocol/message';
import { failure, success } from '@hearsay/common/result';
import { TokenBucket } from '@hearsay/common/token-bucket';
import { refusal } from '../checks.js';
import type { ServiceContext } from '../context.js';
import { type MemberEntry, nameOf } from '../members/member-entry.js';
import type { MemberList } from '../members/member-list.js';
import type { Cancellation, Done, Target } from '../types.js';
import type { DirectMessage } from '../wire/agent-message.js';
import type { Attempt, AwaitedAnswers } from './awaited-answers.js';
import { isLongerThan, needsParts, sendInParts } from './parts.js';
import { isClosing, type Queries } from './queries.js';
import { type Found, type Receivers, unavailable } from './receivers.js';
import type { Routes } from './routes.js';

/** IDs share a hash, and differ in their last two digits. */
const idEnds = Array.from({ length: 256 }, (_, n) => n.toString(16).padStart(2, '0'));
const none: readonly MemberEntry[] = [];

export interface Call {
  readonly target: Target;
  readonly content: string | Buffer;
  readonly timeoutMs: number;
  readonly cancellation: Cancellation | undefined;
  readonly done: Done<Answer>;
}

/** What has become of a request to a role so far. */
interface Declines {
  readonly members: readonly MemberEntry[];
  readonly endMs: number;
  /** The last reason that a member has given. The caller gets it if no other member is left. */
  readonly answer: Answer | undefined;
}

export class Requests {
  private readonly rate: TokenBucket | undefined;
  private count = 0;
  private idStart = '';

  constructor(
    private readonly context: ServiceContext,
    private readonly list: MemberList,
    private readonly receivers: Receivers,
    private readonly queries: Queries,
    private readonly routes: Routes,
    private readonly awaited: AwaitedAnswers,
  ) {
    const { settings } = context.peer;
    const isOpen = closedBy(settings) === undefined;
    this.rate = isOpen ? new TokenBucket(settings.messageRate, settings.messageRate) : undefined;
  }

  send(call: Call): void {
    const found = this.find(call, none);
    if (!found.ok) return call.done(found);
    const overload = this.rateRefusal();
    if (overload !== undefined) return call.done(overload);
    this.sendTo(found.value, call, call.timeoutMs);
  }

  private find({ target }: Call, tried: readonly MemberEntry[]): Found {
    if (typeof target === 'string') return this.receivers.named(target);
    return this.receivers.withTags(target.tags, tried);
  }

  private sendTo(member: MemberEntry, call: Call, ms: number, declines?: Declines): void {
    const { selfId: from, runtime } = this.context.peer;
    const { address: to, profile } = member.claim;
    const { content, target } = call;
    const id = this.nextId();
    const once =
      to === from ? undefined : ([this.context.run, this.count, profile.run ?? 0] as const);
    const isForRole = typeof target !== 'string';
    const endMs = isForRole ? (declines?.endMs ?? runtime.monotonicMs() + ms) : 0;
    const tried = () => [...(declines?.members ?? none), member];
    const attempt: Attempt = {
      to,
      key: once,
      mayMove: () => isForRole && this.find(call, tried()).ok,
      onEnd: (answer, isDeclined) => {
        this.receivers.countOpen(to, -1);
        if (!isDeclined) return call.done(answer ? success(answer) : this.silenceOf(member, call));
        const reason = answer?.error === isClosing.error ? undefined : answer;
        if (isForRole)
          this.moveOn(call, { members: tried(), endMs, answer: reason ?? declines?.answer });
        else call.done(reason ? success(reason) : unavailable(`${target} is closing`));
      },
    };
    this.receivers.countOpen(to, 1);
    this.awaited.expect(id, attempt, ms, call.cancellation);
    const isText = typeof content === 'string';
    const body = { text: isText ? content : '', ms, once, takesParts: true } as const;
    const data = isText ? undefined : content;
    const request = { kind: 'direct', type: 'Request', id, from, body, data } as const;
    if (needsParts(content)) sendInParts(request, content, (part) => this.dispatch(to, part));
    else this.dispatch(to, request);
  }

  private dispatch(to: NodeId, request: DirectMessage): void {
    if (to !== request.from) this.routes.send(to, request);
    else this.queries.receiveRequest(request, to, this.context.signer?.fingerprint);
  }

  private nextId(): string {
    const { selfId } = this.context.peer;
    if (this.count % idEnds.length === 0)
      this.idStart = messageIdOf(
        hash('sha256', `${selfId} ${this.context.run} ${this.count}`),
      ).slice(0, -2);
    const id = this.idStart + idEnds[this.count % idEnds.length];
    this.count += 1;
    return id;
  }

  private moveOn(call: Call, declines: Declines): void {
    const found = this.find(call, declines.members);
    if (!found.ok) return call.done(declines.answer ? success(declines.answer) : found);
    const leftMs = Math.floor(declines.endMs - this.context.peer.runtime.monotonicMs());
    if (leftMs > 0) return this.sendTo(found.value, call, leftMs, declines);
    call.done(refusal('TIMEOUT', `no member has taken the request within ${call.timeoutMs} ms`));
  }

  private silenceOf(member: MemberEntry, { target, timeoutMs }: Call) {
    const name = typeof target === 'string' ? target : nameOf(member).name;
    const { error } = this.list.liveAt(member.claim.address)
      ? refusal('TIMEOUT', `${name} has not answered within ${timeoutMs} ms`)
      : unavailable(`${name} has died or left before it answered`);
    return failure({ ...error, unconfirmed: true as const });
  }

  lengthRefusal(content: string | Uint8Array) {
    const { requestBytesMax } = this.context.peer.limits;
    if (!isLongerThan(content, requestBytesMax)) return undefined;
    const bytes = Buffer.byteLength(content);
    const cause = `the request has ${bytes} bytes, but the limit is ${requestBytesMax}`;
    return refusal('TEXT_TOO_LONG', `${cause}: shorten it, or publish it as a message`);
  }

  private rateRefusal() {
    const { runtime, settings } = this.context.peer;
    if (this.rate?.take(runtime.monotonicMs()) !== false) return undefined;
    const cause = `more than ${settings.messageRate} requests a second`;
    return refusal('TOO_MANY_MESSAGES', `${cause}: raise --message-rate on all peers`);
  }
}
