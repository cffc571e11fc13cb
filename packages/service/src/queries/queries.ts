/**
 * A query is flooded, and each member with the tags answers straight back. A request goes directly
 * to one member, whose responders see it as a query without tags.
 */

import { hash } from 'node:crypto';
import type { NodeId } from '@hearsay/common/address';
import type { Answer, AskResult } from '@hearsay/common/api';
import { quote } from '@hearsay/common/control-characters';
import type { Neighbor } from '@hearsay/common/node/service';
import { closedBy } from '@hearsay/common/options/node-options';
import type { Profile } from '@hearsay/common/protocol/member-profile';
import { messageIdOf } from '@hearsay/common/protocol/message';
import { failure, success } from '@hearsay/common/result';
import { RateLimiter } from '@hearsay/common/token-bucket';
import { refusal } from '../checks.js';
import type { ServiceContext } from '../context.js';
import type { Broadcasts, Envelope } from '../link/broadcasts.js';
import { hasTags, isLive } from '../members/member-entry.js';
import type { Members } from '../members/members.js';
import type { Done, QueryOptions, Reply, Responder } from '../types.js';
import type { Broadcast, BroadcastBody, DirectMessage } from '../wire/agent-message.js';
import { knowsDirectLines } from '../wire/compat/member-record.js';
import type { Answers } from './answers.js';
import { SeenRequests } from './seen-requests.js';

type Request = Pick<DirectMessage, 'id' | 'from' | 'body'>;
type QueryBody = Omit<BroadcastBody & { readonly type: 'Query' }, 'type'>;

const unavailable = (message: string) => refusal('MEMBER_UNAVAILABLE', message);

export class Queries {
  readonly responders = new Set<Responder>();
  private readonly rates: RateLimiter;
  private readonly seen: SeenRequests;
  private requestCount = 0;

  constructor(
    private readonly context: ServiceContext,
    private readonly members: Members,
    private readonly broadcasts: Broadcasts,
    private readonly answers: Answers,
  ) {
    const { queryRequestsMax, queryRequestsPerSecondMax, countedMakersMax } = context.peer.limits;
    this.seen = new SeenRequests(context.peer.limits);
    this.rates = new RateLimiter(queryRequestsMax, queryRequestsPerSecondMax, countedMakersMax);
  }

  ask(
    text: string,
    { tags = {}, timeoutMs = this.context.peer.limits.queryMs, onAnswer = () => {} }: QueryOptions,
    done: Done<AskResult>,
  ): void {
    const { limits, selfId, runtime } = this.context.peer;
    const body = { type: 'Query', text, tags, ms: timeoutMs } as const;
    const line = this.broadcasts.write(body);
    if (line === undefined) {
      const message =
        `a query and its tags must fit into a message of ${limits.messageBytesMax} bytes: ` +
        'shorten it, and publish long texts as messages';
      return done(refusal('TEXT_TOO_LONG', message));
    }
    if (this.refusalOf(selfId) !== undefined) {
      const rate = limits.queryRequestsPerSecondMax;
      return done(
        refusal('TOO_MANY_MESSAGES', `more than ${rate} queries a second: ask less often`),
      );
    }
    const isAsked = (profile: Profile) => hasTags(profile.tags ?? {}, tags);
    const { envelope } = this.broadcasts.send(line);
    this.answers.collect(envelope, {
      expected: this.members.select('live', isAsked),
      timeoutMs,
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

  /** Forwards and answers a query that a neighbor has flooded. */
  receiveQuery(text: string, broadcast: Broadcast, body: QueryBody, neighbor: Neighbor): void {
    const limitOf = () => this.refusalOf(broadcast.author);
    const arrival = this.broadcasts.receive(text, broadcast, neighbor, limitOf);
    if (arrival === undefined) return;
    arrival.forward();
    this.answer(arrival.envelope, body);
  }

  /** Counts a query. Receivers allow a larger burst, since queries may arrive together. */
  refusalOf(author: NodeId): string | undefined {
    const { runtime, limits, selfId } = this.context.peer;
    const burst = (author === selfId ? 1 : 2) * limits.queryRequestsMax;
    const isAllowed = this.rates.bucketOf(author, burst).take(runtime.monotonicMs());
    return isAllowed ? undefined : 'too many queries';
  }

  request(member: string, body: DirectMessage['body'] & { ms: number }, done: Done<Answer>): void {
    const { selfId: from, settings, limits } = this.context.peer;
    const bytes = Buffer.byteLength(body.text, body.base64 ? 'base64' : 'utf8');
    if (bytes > limits.answerBytesMax) {
      const cause = `the request has ${bytes} bytes, but the limit is ${limits.answerBytesMax}`;
      return done(refusal('TEXT_TOO_LONG', `${cause}: shorten it, or publish it as a message`));
    }
    const found = this.find(member);
    if (!found.ok) return done(found);
    if (!this.takeRequest(from, 1)) {
      const cause = `more than ${settings.messageRate} requests a second`;
      return done(refusal('TOO_MANY_MESSAGES', `${cause}: raise --message-rate on all peers`));
    }
    const { address } = found.value;
    const { own, entries } = this.members.list;
    this.requestCount += 1;
    const id = messageIdOf(hash('sha256', `${from} ${own.run} ${this.requestCount}`));
    const onEnd = ({ answers }: Pick<AskResult, 'answers'>) => {
      const answer = answers.find((one) => one.address === address);
      if (answer !== undefined) return done(success(answer));
      const { error } = isLive(entries.get(address)?.status ?? 'dead')
        ? refusal('TIMEOUT', `${member} has not answered within ${body.ms} ms`)
        : unavailable(`${member} has died or left before it answered`);
      done(failure({ ...error, unconfirmed: true }));
    };
    const expected = [found.value];
    this.answers.collect({ id }, { expected, timeoutMs: body.ms, onAnswer: () => {}, onEnd });
    const once = [
      own.run,
      this.requestCount,
      entries.get(address)?.claim.profile.run ?? 0,
    ] as const;
    if (address !== from)
      this.answers.sendTo(address, { type: 'Request', id, body: { ...body, once } });
    else this.receiveRequest({ id, from, body }, from, this.context.signer?.fingerprint);
  }

  private find(member: string) {
    const all = this.members.all().filter(({ name, address }) => [name, address].includes(member));
    const [found, ...others] = all.filter(({ status }) => isLive(status));
    if (all.length === 0 || others.length > 0) {
      const cause = `${all.length === 0 ? 'no' : 'more than one'} member is named ${quote(member)}`;
      return refusal('UNKNOWN_MEMBER', `${cause}: use an address from the member list`);
    }
    if (found === undefined) return unavailable(`${member} is dead or has left`);
    const profile = this.members.list.entries.get(found.address)?.claim.profile;
    if (knowsDirectLines(profile) || found.address === this.context.peer.selfId)
      return success(found);
    return unavailable(`${member} runs a version without requests: upgrade it, or send a query`);
  }

  /** @returns why the request was dropped, if it was. */
  receiveRequest({ id, from: author, body }: Request, source: string, signer?: string) {
    if (body.once !== undefined) {
      const [run, number, receiverRun] = body.once;
      // The former process at this address may have run another copy.
      if (receiverRun !== this.members.list.own.run) return 'request for another process';
      const state = this.seen.add(`${author} ${run}`, number);
      if (state !== 'new') return state === 'seen' ? undefined : 'request too late';
    }
    if (!this.takeRequest(`from ${source}`, 2)) return 'too many requests';
    const { text, ms = this.context.peer.limits.queryMs } = body;
    const data = body.base64 === true ? Buffer.from(text, 'base64') : undefined;
    this.answer({ id, author, signer }, { text: data?.toString() ?? text, tags: {}, ms }, data);
    return undefined;
  }

  private takeRequest(source: string, burstSeconds: number): boolean {
    const { runtime, settings } = this.context.peer;
    if (closedBy(settings) !== undefined) return true;
    const rate = settings.messageRate;
    const bucket = this.rates.bucketOf(`request ${source}`, burstSeconds * rate, rate);
    return bucket.take(runtime.monotonicMs());
  }

  private answer(
    envelope: Pick<Envelope, 'id' | 'author' | 'signer'>,
    body: QueryBody,
    data?: Buffer,
  ) {
    const { text, tags, ms: timeoutMs } = body;
    const { runtime, log } = this.context.peer;
    if (!hasTags(this.members.list.profile.tags ?? {}, tags)) return;
    const { author, signer } = envelope;
    const id = messageIdOf(envelope.id);
    const optional = { ...(signer !== undefined && { signer }), ...(data && { data }) };
    const query = { id, text, author, ...optional, tags, timeoutMs };
    log.writeRequired({ event: 'query-received', text, id, author });
    this.context.emit({ event: 'query', query });
    let endMs = runtime.monotonicMs() + timeoutMs;
    const reply = (answer: Reply) => {
      if (runtime.monotonicMs() > endMs) return;
      endMs = Number.NEGATIVE_INFINITY;
      this.answers.send(envelope, answer);
    };
    for (const responder of this.responders) if (responder(query, reply)) return;
    reply({ text: '', error: 'no handler' });
  }
}
