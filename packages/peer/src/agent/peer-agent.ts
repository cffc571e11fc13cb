/** The {@link Agent} of a peer: checks what users give, and passes it to the extension. */
import type { Profile, Tags, TopicLimits } from '@hearsay/common/protocol/agent-message';
import { isObject } from '@hearsay/common/protocol/agent-message';
import { failure, type Result, success } from '@hearsay/common/result';
import type { PeerContext } from '../context.js';
import type { DeliveredMessage } from '../gossip/gossip.js';
import type { PublishAllowance } from '../publish-allowance.js';
import type {
  Agent,
  AgentError,
  AgentEvent,
  Member,
  PublishOptions,
  PublishResult,
  QueryOptions,
  QueryResult,
  Responder,
  Validator,
} from './agent.js';
import type { AgentExtension } from './agent-extension.js';
import {
  contentProblem,
  lineProblem,
  profileProblem,
  tagsProblem,
  timeoutProblem,
  topicProblem,
} from './checks.js';

/** The messages of the assignment. */
export interface PlainGossip {
  readonly textBytesMax: number;
  readonly allowance: PublishAllowance;
  isDecodable(text: string): boolean;
  subscribe(listener: (message: DeliveredMessage) => void): void;
  publish(text: string): Result<number, string>;
  /** The message that `publish` has just sent. */
  ownMessage(text: string): DeliveredMessage;
}

type Done<T> = (result: Result<T, AgentError>) => void;

const ended = { code: 'CLOSED', message: 'the peer has ended meanwhile' } as const;
const closed = failure<AgentError>(ended);
const closedAfterSending = failure<AgentError>({ ...ended, unconfirmed: true });

function invalidOption(message: string) {
  return failure<AgentError>({ code: 'INVALID_OPTION', message });
}

export class PeerAgent implements Agent {
  private hearsGossip = false;

  /** @param timersChanged must follow each call that may have set a timer. */
  constructor(
    private readonly context: PeerContext,
    private readonly extension: AgentExtension,
    private readonly gossip: PlainGossip,
    private readonly timersChanged: () => void,
  ) {}

  members(): Member[] {
    return this.extension.members.all();
  }

  refreshMembers(done: (members: Member[]) => void): void {
    if (this.extension.isStopped) return done(this.members());
    this.run(() => this.extension.members.refresh(() => done(this.members())));
  }

  watchMembers(): void {
    this.run(() => this.extension.members.list.activate());
  }

  setTags(changes: Readonly<Record<string, string | null>>): Result<Tags, AgentError> {
    if (!isObject(changes)) return invalidOption(tagsProblem(changes) as string);
    const entries = Object.entries({ ...this.profile.tags, ...changes });
    const tags = Object.fromEntries(entries.filter(([, value]) => value !== null)) as Tags;
    const result = this.setProfile({ ...this.profile, tags });
    return result.ok ? success({ ...tags }) : result;
  }

  get topics(): string[] {
    return Object.keys(this.profile.topics ?? {});
  }

  subscribe(topic: string, { rate, size }: TopicLimits = {}): Result<undefined, AgentError> {
    const problem = topicProblem(topic);
    if (problem !== undefined) return invalidOption(problem);
    const topics = { ...this.profile.topics, [topic]: { rate, size } };
    return this.setProfile({ ...this.profile, topics });
  }

  unsubscribe(topic: string): void {
    const others = Object.entries(this.profile.topics ?? {}).filter(([name]) => name !== topic);
    this.setProfile({ ...this.profile, topics: Object.fromEntries(others) });
  }

  listen(listener: (event: AgentEvent) => void): () => void {
    const { extension } = this;
    if (!this.hearsGossip) {
      this.gossip.subscribe((message) => {
        if (message.text !== '') extension.emit({ event: 'message', message });
      });
    }
    this.hearsGossip = true;
    extension.listeners.add(listener);
    return () => extension.listeners.delete(listener);
  }

  publish(content: string | Uint8Array, options: PublishOptions, done: Done<PublishResult>): void {
    const { topic, timeoutMs } = options;
    const isPlain =
      typeof content === 'string' &&
      topic === undefined &&
      Buffer.byteLength(content) <= this.gossip.textBytesMax;
    const invalid = contentProblem(content, this.context.limits);
    if (invalid !== undefined) return done(failure(invalid));
    const problem =
      (topic === undefined ? undefined : topicProblem(topic)) ??
      (timeoutMs === undefined ? undefined : timeoutProblem(timeoutMs));
    if (problem !== undefined) return done(invalidOption(problem));
    const { allowance } = this.gossip;
    if (!allowance.take()) {
      const message =
        `this peer may publish ${allowance.perSecond} messages a second, or its neighbors would ` +
        'refuse them: wait, or publish several lines as one message';
      return done(failure({ code: 'TOO_MANY_MESSAGES', message }));
    }
    if (isPlain) return done(this.publishPlain(content));
    // The caller may change its bytes afterwards.
    const kept = typeof content === 'string' ? content : Buffer.from(content);
    this.broadcast(done, (finish) => this.extension.topics.publish(kept, options, finish));
  }

  ask(text: string, options: QueryOptions, done: Done<QueryResult>): void {
    const { tags = {}, timeoutMs } = options;
    if (typeof text !== 'string' || text === '') {
      const message = 'the query is empty or no text: give at least one character';
      return done(failure({ code: 'INVALID_TEXT', message }));
    }
    const problem =
      tagsProblem(tags) ?? (timeoutMs === undefined ? undefined : timeoutProblem(timeoutMs));
    if (problem !== undefined) return done(invalidOption(problem));
    this.broadcast(done, (finish) => this.extension.queries.ask(text, options, finish));
  }

  respond(responder: Responder): () => void {
    const { responders } = this.extension.queries;
    const wrapped: Responder = (query, reply) =>
      responder(query, (answer) => this.run(() => reply(answer)));
    responders.add(wrapped);
    return () => responders.delete(wrapped);
  }

  validate(topic: string, validator: Validator | undefined): Result<undefined, AgentError> {
    const problem = topicProblem(topic);
    if (problem !== undefined) return invalidOption(problem);
    const { validators } = this.extension.topics.validation;
    if (validator === undefined) validators.delete(topic);
    else {
      validators.set(topic, (message, decide) =>
        validator(message, (verdict) => this.run(() => decide(verdict))),
      );
    }
    return success(undefined);
  }

  private get profile(): Profile {
    return this.extension.members.list.profile;
  }

  private setProfile(profile: Profile): Result<undefined, AgentError> {
    const problem = profileProblem(profile);
    if (problem !== undefined) return invalidOption(problem);
    if (this.extension.isStopped) return closed;
    const textOf = ({ tags = {}, topics = {} }: Profile) => JSON.stringify([tags, topics]);
    const isSame = textOf(profile) === textOf(this.profile);
    if (!isSame) this.run(() => this.extension.members.list.setProfile(profile));
    return success(undefined);
  }

  private publishPlain(text: string): Result<PublishResult, AgentError> {
    const message = lineProblem(text, (line) => this.gossip.isDecodable(line));
    if (message !== undefined) return failure({ code: 'INVALID_TEXT', message });
    if (this.extension.isStopped) return closed;
    const sent = this.gossip.publish(text);
    if (!sent.ok) {
      const line = `${sent.error}: add a counter to the text`;
      return failure({ code: 'TOO_MANY_MESSAGES', message: line });
    }
    this.extension.emit({ event: 'message', message: this.gossip.ownMessage(text) });
    return success({ sentTo: sent.value });
  }

  /** Sends once the members are known. */
  private broadcast<T>(done: Done<T>, send: (done: Done<T>) => void): void {
    const { extension } = this;
    if (this.context.settings.diffusionMs !== undefined) {
      const line = 'topics, queries and large messages name their author, which --diffusion hides';
      return done(invalidOption(`${line}: use a peer without it`));
    }
    if (extension.isStopped) return done(closed);
    const finish: Done<T> = (result) => done(extension.isStopped ? closedAfterSending : result);
    this.run(() =>
      extension.members.whenSettled(() => (extension.isStopped ? done(closed) : send(finish))),
    );
  }

  private run(action: () => void): void {
    if (this.extension.isStopped) return;
    action();
    this.timersChanged();
  }
}
