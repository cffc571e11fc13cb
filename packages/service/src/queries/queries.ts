/**
 * A query is flooded, and each member with the tags answers straight back. If its author reaches
 * all members of a ring itself, they pass it only to the adjacent ones, which covers a link that
 * was cut in silence. A request goes directly to one member, whose responders see it as a query
 * without tags.
 *
 * Both wait while the peer lacks the maps. A closing peer starts neither. It declines a request,
 * and stays silent for a query.
 */

import type { NodeId } from '@hearsay/common/address';
import type { AskResult, Query } from '@hearsay/common/api';
import { Fifo } from '@hearsay/common/fifo';
import type { Neighbor } from '@hearsay/common/node/service';
import { closedBy } from '@hearsay/common/options/node-options';
import type { Profile } from '@hearsay/common/protocol/member-profile';
import { messageIdOf } from '@hearsay/common/protocol/message';
import { success } from '@hearsay/common/result';
import { RateLimiter } from '@hearsay/common/token-bucket';
import { refusal } from '../checks.js';
import type { ServiceContext } from '../context.js';
import { hasTags } from '../members/member-entry.js';
import type { Members } from '../members/members.js';
import { memoryOfText, withLazyText } from '../text-memory.js';
import type { Done, Envelope, QueryOptions, Reply, Responder } from '../types.js';
import type { Broadcast, DirectMessage, QueryBody, RequestKey } from '../wire/agent-message.js';
import { type Direct, decodeDirectFrame } from '../wire/direct-frame.js';
import type { Answers } from './answers.js';
import type { AwaitedAnswers } from './awaited-answers.js';
import type { Broadcasts } from './broadcasts.js';
import { Assemblies } from './parts.js';
import { SeenRequests } from './seen-requests.js';
import { Unanswered } from './unanswered.js';

type Draft = { -readonly [Field in keyof Query]: Query[Field] };

/** A request or a query that waits for the maps. */
interface Held {
  readonly query: Query;
  readonly bytesMax: number;
  readonly endMs: number;
  reply(answer: Reply): void;
}

/** A responder's promises and closures take about this much for each request. */
const overheadBytes = 512;

export const noHandler: Reply = { text: '', error: 'no handler', declined: true };
const isFull: Reply = { text: '', error: 'too many requests at once', declined: true };
export const isClosing: Reply = { text: '', error: 'closing', declined: true };

export class Queries {
  readonly responders = new Set<Responder>();
  private readonly rates: RateLimiter;
  private readonly seen: SeenRequests;
  private readonly unanswered: Unanswered;
  private readonly assemblies: Assemblies;
  private readonly held = new Fifo<Held>();
  /** A closed network does not limit the rate of requests. */
  private readonly requestRates: RateLimiter | undefined;

  constructor(
    private readonly context: ServiceContext,
    private readonly members: Members,
    private readonly broadcasts: Broadcasts,
    private readonly answers: Answers,
    private readonly awaited: AwaitedAnswers,
  ) {
    const { queryRequestsMax, queryRequestsPerSecondMax, countedAuthorsMax } = context.peer.limits;
    this.seen = new SeenRequests(context.peer.limits);
    this.rates = new RateLimiter(queryRequestsMax, queryRequestsPerSecondMax, countedAuthorsMax);
    this.unanswered = new Unanswered(context.peer, context.memory.shares.responding);
    this.assemblies = new Assemblies(context.peer, context.memory.shares.responding);
    context.life.workListeners.add(() => this.startHeld());
    const { settings } = context.peer;
    const rate = settings.messageRate;
    if (closedBy(settings) === undefined)
      this.requestRates = new RateLimiter(2 * rate, rate, countedAuthorsMax);
  }

  /** This check is quick, and `ask` makes the exact one. */
  lengthRefusal(text: string) {
    return text.length > this.context.peer.limits.messageBytesMax ? this.tooLong : undefined;
  }

  private get tooLong() {
    const { messageBytesMax } = this.context.peer.limits;
    const cause = `a query and its tags must fit into a message of ${messageBytesMax} bytes`;
    return refusal('TEXT_TOO_LONG', `${cause}: shorten it, and publish long texts as messages`);
  }

  ask(
    text: string,
    {
      tags = {},
      timeoutMs = this.context.peer.limits.queryMs,
      onAnswer = () => {},
      cancellation,
    }: QueryOptions,
    done: Done<AskResult>,
  ): void {
    const { limits, selfId, runtime } = this.context.peer;
    const body = { text, tags, ms: timeoutMs };
    const direct = this.reachesAll() && this.broadcasts.write({ ...body, direct: true });
    const line = direct || this.broadcasts.write(body);
    if (line === undefined) return done(this.tooLong);
    if (this.refusalOf(selfId) !== undefined) {
      const rate = limits.queryRequestsPerSecondMax;
      return done(
        refusal('TOO_MANY_MESSAGES', `more than ${rate} queries a second: ask less often`),
      );
    }
    const isAsked = (profile: Profile) => hasTags(profile.tags ?? {}, tags);
    const envelope = this.broadcasts.send(line);
    this.awaited.collect(envelope, {
      expected: this.members.select('live', isAsked),
      timeoutMs,
      cancellation,
      onAnswer,
      onEnd: ({ answers, silent, ms }) => {
        const counts = { answers: answers.length, silent: silent.map(({ address }) => address) };
        runtime.record({ event: 'query-ended', text, id: messageIdOf(envelope.id), ...counts, ms });
        const named = new Set([...answers, ...silent].map(({ address }) => address));
        const dead = this.members.select('dead', isAsked).filter((one) => !named.has(one.address));
        done(success({ answers, silent, dead, ms }));
      },
    });
    this.answer(envelope, body);
  }

  private reachesAll(): boolean {
    const { partners } = this.context;
    const [, ...others] = this.members.list.live;
    return (
      others.length > 0 &&
      others.every(({ claim }) => {
        const neighbor = this.context.neighbors.get(claim.address);
        return neighbor?.isInRing === true && neighbor.isAnswering && partners.has(neighbor);
      })
    );
  }

  /** Forwards and answers a query that a neighbor has flooded. */
  receiveQuery(text: string, broadcast: Broadcast, neighbor: Neighbor): void {
    const limitOf = () => this.refusalOf(broadcast.author);
    const envelope = this.broadcasts.receive(text, broadcast, neighbor, limitOf);
    if (envelope !== undefined) this.answer(envelope, broadcast.body);
  }

  /** Counts a query. Receivers allow a larger burst, since queries may arrive together. */
  private refusalOf(author: NodeId): string | undefined {
    const { runtime, limits, selfId } = this.context.peer;
    const burst = (author === selfId ? 1 : 2) * limits.queryRequestsMax;
    const isAllowed = this.rates.bucketOf(author, burst).take(runtime.monotonicMs());
    return isAllowed ? undefined : 'too many queries';
  }

  /** @returns why the frame was dropped, if the neighbor is to blame. */
  receiveFrame({ id, fingerprint }: Neighbor, head: Direct, part: Buffer): string | undefined {
    const messages = decodeDirectFrame(head, part, id);
    if (messages === undefined) return 'malformed direct frame';
    if (!this.members.list.isActive) return undefined;
    for (const message of messages) {
      const isAnswer = message.type === 'Answer';
      const problem = isAnswer
        ? this.awaited.receive(message)
        : this.receiveRequest(message, id, fingerprint);
      if (problem) this.context.peer.log.recordDropped(problem, `Request:${message.id}:${id}`, id);
    }
    return undefined;
  }

  /** @returns why the request was dropped, if it was. */
  receiveRequest(message: DirectMessage, source: string, signer?: string): string | undefined {
    const { runtime, limits, selfId } = this.context.peer;
    const { id, from: author, body } = message;
    const { once, part, ms = limits.queryMs } = body;
    // The former process at this address may have run another copy.
    if (once && once[2] !== this.context.run) return 'request for another process';
    const request = part ? this.assemblies.add(message, part, runtime.monotonicMs() + ms) : message;
    if (request === undefined) return undefined;
    if (request === 'malformed') return 'malformed part';
    const state = once ? this.seen.add(author, once[0], once[1]) : 'new';
    if (state !== 'new') return state === 'seen' ? undefined : 'request too late';
    if (this.requestRates?.take(source, runtime.monotonicMs()) === false)
      return 'too many requests';
    const asker = { id, author };
    // A request of this peer itself belongs to its work in hand.
    if (!this.context.life.takesWork && source !== selfId) this.answers.send(asker, isClosing);
    else if (request === 'no room') this.answers.send(asker, isFull);
    else {
      const { data } = request;
      const query = { id, text: data ? '' : request.body.text, author, tags: {}, timeoutMs: ms };
      this.respond(query, signer, limits.requestBytesMax, data);
    }
    return undefined;
  }

  /** The last request of a member that this peer has accepted, if that is certain. */
  lastRequestOf(member: NodeId): RequestKey | undefined {
    const run = this.members.runAt(member);
    if (run === undefined) return undefined;
    const number = this.seen.highestOf(member, run);
    return number === undefined ? undefined : [run, number, this.context.run];
  }

  private answer({ id, author, signer }: Envelope, { text, tags, ms: timeoutMs }: QueryBody): void {
    const { peer, life } = this.context;
    if (!life.takesWork && author !== peer.selfId) return;
    if (!hasTags(this.members.list.profile.tags ?? {}, tags)) return;
    const query = { id: messageIdOf(id), text, author, tags, timeoutMs };
    this.respond(query, signer, peer.limits.answerBytesMax);
  }

  /** @param bytesMax the longest answer that the asking peer takes. */
  private respond(query: Draft, signer: string | undefined, bytesMax: number, data?: Buffer): void {
    const { runtime, log, limits } = this.context.peer;
    const { id, text, author, timeoutMs } = query;
    const asker = { id, author };
    if (signer !== undefined) query.signer = signer;
    if (data !== undefined) withLazyText(query, data).data = data;
    if (this.context.logsMessages) {
      const { answerBytesMax: end } = limits;
      const beginning = data?.toString('utf8', 0, end) ?? text.slice(0, end);
      log.writeRequired({ event: 'query-received', text: beginning, id, author });
    }
    this.context.emit({ event: 'query', query });
    const nowMs = runtime.monotonicMs();
    const bytes = overheadBytes + memoryOfText(text) + (data?.length ?? 0);
    let cohort = this.unanswered.add(bytes, nowMs + timeoutMs);
    if (cohort === undefined) return this.answers.send(asker, isFull);
    const reply = (answer: Reply) => {
      if (cohort === undefined || this.context.isStopped) return;
      this.unanswered.remove(cohort, bytes);
      cohort = undefined;
      if (runtime.monotonicMs() <= nowMs + timeoutMs) this.answers.answer(asker, answer, bytesMax);
    };
    if (!this.context.life.lacksMaps) return this.callResponders(query, reply, bytesMax);
    while ((this.held.at(0)?.endMs ?? Infinity) < nowMs) this.held.shift();
    this.held.push({ query, reply, bytesMax, endMs: nowMs + timeoutMs });
    this.startHeld();
  }

  private callResponders(query: Query, reply: Held['reply'], bytesMax: number): void {
    for (const responder of this.responders) if (responder(query, reply, bytesMax)) return;
    reply(noHandler);
  }

  private startHeld(): void {
    const { life, peer } = this.context;
    if (life.lacksMaps && life.takesWork) return;
    for (let one = this.held.shift(); one !== undefined; one = this.held.shift()) {
      if (life.lacksMaps) one.reply(isClosing);
      else if (one.endMs >= peer.runtime.monotonicMs())
        this.callResponders(one.query, one.reply, one.bytesMax);
    }
  }
}
