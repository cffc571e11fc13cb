/** Queries: a question is flooded, and each member with the tags answers straight back. */
import type { NodeId } from '@hearsay/common/address';
import type { AskResult, Tags } from '@hearsay/common/api';
import type { BroadcastBody, Profile } from '@hearsay/common/protocol/agent-message';
import { messageIdOf } from '@hearsay/common/protocol/message';
import { success } from '@hearsay/common/result';
import { RateLimiter } from '@hearsay/common/token-bucket';
import type { AgentContext } from './agent-context.js';
import type { Answers } from './answers.js';
import type { Broadcasts, Envelope } from './broadcasts.js';
import { refusal } from './checks.js';
import type { Members } from './members.js';
import type { Done, QueryOptions, Reply, Responder } from './types.js';

type QueryBody = BroadcastBody & { readonly type: 'Query' };

/** Values are compared in their normal form, since accents can be typed in two ways. */
export function hasTags(own: Tags, wanted: Tags): boolean {
  return Object.entries(wanted).every(
    ([key, value]) => Object.hasOwn(own, key) && own[key]?.normalize() === value.normalize(),
  );
}

export class Queries {
  readonly responders = new Set<Responder>();
  private readonly rates: RateLimiter;

  constructor(
    private readonly context: AgentContext,
    private readonly members: Members,
    private readonly broadcasts: Broadcasts,
    private readonly answers: Answers,
  ) {
    const { queryRequestsMax, queryRequestsPerSecondMax, countedMakersMax } = context.peer.limits;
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

  /** Counts a query. Receivers allow a larger burst, since queries may arrive together. */
  refusalOf(author: NodeId): string | undefined {
    const { runtime, limits, selfId } = this.context.peer;
    const burst = (author === selfId ? 1 : 2) * limits.queryRequestsMax;
    const isAllowed = this.rates.bucketOf(author, burst).take(runtime.monotonicMs());
    return isAllowed ? undefined : 'too many queries';
  }

  answer(envelope: Envelope, { text, tags, ms: timeoutMs }: QueryBody): void {
    const { runtime, log } = this.context.peer;
    if (!hasTags(this.members.list.profile.tags ?? {}, tags)) return;
    const { author, signer } = envelope;
    const id = messageIdOf(envelope.id);
    const query = { id, text, author, ...(signer !== undefined && { signer }), tags, timeoutMs };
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
