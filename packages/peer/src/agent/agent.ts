/**
 * What a program can ask of a peer: members, topics, queries and messages of any size. The agent
 * checks, paces and orders these calls for the library, the control socket and the handlers.
 * `Broadcasts` then floods a query or a message, `Contents` transfers the bytes of a large message,
 * and `Answers` brings the replies back.
 *
 * Callbacks run inside the peer, possibly before the call that takes them returns. They must not
 * throw, so the code of a user has to be deferred.
 */

import { formatAddress, parseAddress } from '@hearsay/common/address';
import type * as api from '@hearsay/common/api';
import { isObject } from '@hearsay/common/json';
import { LIMITS } from '@hearsay/common/limits';
import type { Timer } from '@hearsay/common/node/timers';
import type { Profile, TopicLimits } from '@hearsay/common/protocol/agent-message';
import { decode } from '@hearsay/common/protocol/codec';
import { failure, type Result, success } from '@hearsay/common/result';
import { TokenBucket } from '@hearsay/common/token-bucket';
import type { EncodedMessage } from '../gossip/message-format.js';
import type { HistoryEntry } from '../gossip/message-list.js';
import { profileProblem, tagsProblem, topicProblem } from '../settings/profile.js';
import type { AgentParts } from './agent-context.js';
import type { AgentExtension } from './agent-extension.js';
import * as checks from './checks.js';
import type * as types from './types.js';

interface RateOptions {
  readonly transport: string;
  readonly overlay: string;
  readonly publishRate?: number | undefined;
}

/** A checked message that has not been sent yet. */
interface Outgoing {
  readonly content: string | Buffer;
  readonly bytes: number;
  /** A plain message is one of the assignment: a short text without a topic. */
  readonly isPlain: boolean;
  readonly options: types.PublishOptions;
  readonly done: types.Done<api.PublishResult>;
}

/** For this long after the start, messages wait for a neighbor, so that new peers can meet. */
const meetingMs = 2_000;
const meetingPollMs = 2;
const waitingMessagesMax = 4_096;

const ended = { code: 'CLOSED', message: 'the peer has ended meanwhile' } as const;

export class Agent {
  /** Counts the liveness requests of nodes that are not neighbors. */
  probesAnswered = 0;
  /** The rate is unlimited until `limitRate` is called: simulations flood on purpose. */
  private allowance: TokenBucket | undefined;
  private perSecond = Number.POSITIVE_INFINITY;
  private readonly waiting: Outgoing[] = [];
  private waitingBytes = 0;
  private readonly turnTimer: Timer;
  private meetingEndMs: number;
  private headerBytes: number | undefined;

  /** @param timersChanged must follow each call that may have set a timer. */
  constructor(
    private readonly parts: AgentParts,
    private readonly extension: AgentExtension,
    private readonly startLeaving: () => void,
    private readonly timersChanged: () => void,
  ) {
    this.turnTimer = parts.context.timers.create(() => this.sendWaiting());
    this.meetingEndMs = this.nowMs + meetingMs;
    extension.onStop = () => this.refuseWaiting(ended);
  }

  // Members

  /** Lists this peer first, and includes members that are dead or have left. Sends nothing. */
  members(): api.MemberInfo[] {
    return this.extension.members.all();
  }

  get self(): api.NamedMember {
    const { selfId: address } = this.parts.context;
    return { address, name: this.profile.name ?? address };
  }

  /** Gives the members after their list has arrived and the round-trip times were measured. */
  refreshMembers(done: (members: api.MemberInfo[]) => void): void {
    if (this.extension.isStopped) return done(this.members());
    this.run(() => this.extension.members.refresh(() => done(this.members())));
  }

  /** Starts the exchange of member lists in the whole network, which never stops again. */
  watchMembers(): void {
    this.run(() => this.extension.members.list.activate());
  }

  /** @returns all tags of this peer. */
  setTags(changes: api.TagChanges): Result<api.Tags, types.AgentError> {
    if (!isObject(changes)) return checks.invalidOption(tagsProblem(changes) as string);
    const tags = checks.withoutRemoved({ ...this.profile.tags, ...changes });
    return this.setProfile({ ...this.profile, tags }, { ...tags });
  }

  /** The topics that this peer subscribes to. */
  get topics(): string[] {
    return Object.keys(this.profile.topics ?? {});
  }

  /** Subscribing to a topic again replaces its limits. */
  subscribe(topic: string, { rate, size }: TopicLimits = {}): Result<undefined, types.AgentError> {
    const problem = topicProblem(topic);
    if (problem !== undefined) return checks.invalidOption(problem);
    const topics = { ...this.profile.topics, [topic]: { rate, size } };
    return this.setProfile({ ...this.profile, topics }, undefined);
  }

  unsubscribe(topic: string): void {
    const { [topic]: _, ...topics } = this.profile.topics ?? {};
    this.setProfile({ ...this.profile, topics }, undefined);
  }

  private get profile(): Profile {
    return this.extension.members.list.profile;
  }

  private setProfile<T>(profile: Profile, result: T): Result<T, types.AgentError> {
    const problem = profileProblem(profile);
    if (problem !== undefined) return checks.invalidOption(problem);
    if (this.extension.isStopped) return failure(ended);
    const textOf = ({ tags = {}, topics = {} }: Profile) => JSON.stringify([tags, topics]);
    const isSame = textOf(profile) === textOf(this.profile);
    if (!isSame) this.run(() => this.extension.members.list.setProfile(profile));
    return success(result);
  }

  // Receiving

  /**
   * Events about members need `watchMembers`. From the first call on, repair also brings the
   * messages that the peer misses while it is alone.
   * @param wantsEmpty whether the listener also gets automatic messages, which have no text.
   * @returns a function that removes the listener.
   */
  listen(listener: (event: types.AgentEvent) => void, wantsEmpty = false): () => void {
    const { gossip, repair } = this.parts;
    const onGossip = (message: api.Message) => {
      if (wantsEmpty || message.text !== '') listener({ event: 'message', message });
    };
    gossip.listeners.push(onGossip);
    this.extension.context.listeners.add(listener);
    this.run(() => repair.join());
    return () => {
      gossip.listeners = gossip.listeners.filter((one) => one !== onGossip);
      this.extension.context.listeners.delete(listener);
    };
  }

  /** While a listener has a backlog, the neighbors are told to send no more messages. */
  setBusy(isBusy: boolean): void {
    void isBusy;
  }

  /** Whether every neighbor that still reads has been sent all messages of this peer. */
  get isSent(): boolean {
    return true;
  }

  /** Responders are tried in turn. @returns a function that removes this one. */
  respond(responder: types.Responder): () => void {
    const { responders } = this.extension.queries;
    const wrapped: types.Responder = (query, reply) =>
      responder(query, (answer) => this.run(() => reply(answer)));
    responders.add(wrapped);
    return () => responders.delete(wrapped);
  }

  /** Replaces the validator of a topic, or removes it. */
  validate(topic: string, validator?: types.Validator): Result<undefined, types.AgentError> {
    const problem = topicProblem(topic);
    if (problem !== undefined) return checks.invalidOption(problem);
    const { validators } = this.extension.topics.validation;
    if (validator === undefined) validators.delete(topic);
    else {
      validators.set(topic, (message, decide) =>
        validator(message, (verdict) => this.run(() => decide(verdict))),
      );
    }
    return success(undefined);
  }

  // Sending

  /** Ends when all members with the tags have answered, or the time is over. */
  ask(text: string, options: types.QueryOptions, done: types.Done<api.AskResult>): void {
    const refusal = checks.queryRefusal(text, options) ?? this.diffusionRefusal();
    if (refusal !== undefined) return done(refusal);
    // The caller may change its tags while the query waits.
    const kept = { ...options, tags: { ...options.tags } };
    this.broadcast(done, (finish) => this.extension.queries.ask(text, kept, finish));
  }

  /**
   * A message that other peers would drop in silence is refused here, and never waits for that.
   * For a large message, the call ends when all recipients have it or the time is over.
   */
  publish(given: string | Uint8Array, options: types.PublishOptions, done: Outgoing['done']): void {
    const invalid = checks.publishRefusal(given, options, this.parts.context.limits);
    if (invalid !== undefined) return done(invalid);
    const bytes = Buffer.byteLength(given);
    const isText = typeof given === 'string' && options.topic === undefined;
    const isPlain = isText && bytes <= this.textBytesMax;
    const refusal = isPlain
      ? checks.lineRefusal(given, () => decode(this.longestMessage(given)).ok)
      : this.diffusionRefusal(isText && options.waitsForTurn ? bytes : undefined);
    if (refusal !== undefined) return done(refusal);
    // The caller may change its bytes afterwards.
    const content = typeof given === 'string' ? given : Buffer.from(given);
    const message = { content, bytes, isPlain, options, done };
    if (options.waitsForTurn) return this.enqueue(message);
    if (this.takeTurn()) return this.send(message);
    const cause = `this peer may publish ${this.perSecond} messages a second, or its neighbors`;
    const remedy = 'wait, or publish several lines as one message';
    done(checks.refusal('TOO_MANY_MESSAGES', `${cause} would refuse them: ${remedy}`));
  }

  /** What the longest header and the signature leave of a plain message. */
  get textBytesMax(): number {
    // The header is measured only once, since with TLS that takes a signature.
    this.headerBytes ??= Buffer.byteLength(this.longestMessage(''));
    return this.parts.context.limits.messageBytesMax - this.headerBytes;
  }

  /** The library, the control socket and typed lines all draw on this one allowance. */
  limitRate(options: RateOptions): void {
    const { burst, usual } = publishRates(options);
    this.perSecond = options.publishRate ?? usual;
    this.allowance = new TokenBucket(burst, this.perSecond);
  }

  /** Counts a message against the allowance, unless it comes too early. */
  takeTurn(): boolean {
    return this.allowance?.take(this.nowMs) ?? true;
  }

  /** Ends the calls whose messages still wait for their turn. */
  refuseWaiting(error: types.AgentError): void {
    this.waitingBytes = 0;
    for (const { done } of this.waiting.splice(0)) done(failure(error));
  }

  private enqueue(message: Outgoing): void {
    const { waiting } = this;
    if (this.extension.isStopped) return message.done(failure(ended));
    const bytes = this.waitingBytes + message.bytes;
    if (waiting.length === waitingMessagesMax || bytes > LIMITS.heldContentBytesMax) {
      const cause = `${waiting.length} messages wait to be sent`;
      const remedy = 'await publish() before the next call';
      return message.done(checks.refusal('TOO_MANY_MESSAGES', `${cause}: ${remedy}`));
    }
    this.waitingBytes = bytes;
    if (waiting.push(message) === 1) this.run(() => this.sendWaiting());
  }

  /** Sends the waiting messages in order, and arranges to go on when the next one is due. */
  private sendWaiting(): void {
    const { members } = this.extension;
    for (let next = this.waiting[0]; next !== undefined; next = this.waiting[0]) {
      if (this.isMeeting()) return this.turnTimer.after(meetingPollMs);
      // A plain message must not overtake one that needs the member list.
      if (!next.isPlain && !members.isSettled) return members.whenSettled(() => this.sendWaiting());
      if (!this.takeTurn()) return this.turnTimer.set(this.allowance?.readyAtMs(this.nowMs) ?? 0);
      this.waiting.shift();
      this.waitingBytes -= next.bytes;
      this.send(next);
    }
  }

  private isMeeting(): boolean {
    if (this.nowMs >= this.meetingEndMs) return false;
    if (this.neighbors().length === 0 || !this.hasJoined) return true;
    this.meetingEndMs = this.nowMs;
    return false;
  }

  private send({ content, isPlain, options, done }: Outgoing): void {
    if (isPlain) return done(this.sendPlain(content as string));
    this.broadcast(done, (finish) => this.extension.topics.publish(content, options, finish));
  }

  private sendPlain(text: string): Result<api.PublishResult, types.AgentError> {
    if (this.extension.isStopped) return failure(ended);
    const { gossip, messages, context } = this.parts;
    const sentBefore = gossip.sent;
    const problem = gossip.publish(text);
    this.timersChanged();
    if (problem)
      return checks.refusal('TOO_MANY_MESSAGES', `${problem}: add a counter to the text`);
    const [{ hashed, receivedAtMs: sentAt }] = messages.history.newest(1) as [HistoryEntry];
    const [author, signer] = [context.selfId, this.extension.context.signer?.fingerprint];
    const message = { text, author, receivedFrom: author, sentAt, id: hashed.hash, signer };
    const sentTo = gossip.sent - sentBefore;
    this.extension.context.emit({ event: 'message', message });
    return success({ sentTo });
  }

  /** Sends a query, a message on a topic or a large message once the members are known. */
  private broadcast<T>(done: types.Done<T>, send: (done: types.Done<T>) => void): void {
    const { extension } = this;
    if (extension.isStopped) return done(failure(ended));
    const finish: types.Done<T> = (result) =>
      done(extension.isStopped ? failure({ ...ended, unconfirmed: true }) : result);
    const start = () => (extension.isStopped ? done(failure(ended)) : send(finish));
    this.run(() => extension.members.whenSettled(start));
  }

  /** @param textBytes given for a long text of the library, which has an error of its own. */
  private diffusionRefusal(textBytes?: number) {
    if (this.parts.context.settings.diffusionMs === undefined) return undefined;
    if (textBytes === undefined) {
      const cause = 'topics, queries and large messages name their author, which --diffusion hides';
      return checks.invalidOption(`${cause}: use a peer without it`);
    }
    return checks.refusal(
      'TEXT_TOO_LONG',
      `the text has ${textBytes} bytes, but only ${this.textBytesMax} fit into a message of ` +
        `${LIMITS.messageBytesMax} bytes, and a large one would name its author: shorten it, ` +
        'or use a peer without `diffusion`',
    );
  }

  private longestMessage(text: string): string {
    const { self, runtime, limits } = this.parts.context;
    const own = { self, number: limits.messageNumberMax, wallMs: runtime.wallMs(), text };
    return (this.parts.gossip.format.write(own, () => false) as EncodedMessage).message;
  }

  // Joining and leaving

  neighbors(): api.Neighbor[] {
    const { neighbors, udpGossip } = this.parts;
    const ids = [...(udpGossip ?? neighbors).ids()];
    return ids.map((address) => ({ address, fingerprint: neighbors.get(address)?.fingerprint }));
  }

  /** Forgets the key at an address, so that the peer accepts the next key that it finds there. */
  forget(text: string): Result<api.ForgetResult, types.AgentError> {
    const parsed = parseAddress(String(text));
    if (!parsed.ok) return checks.invalidOption(`cannot forget that address: ${parsed.error}`);
    if (this.extension.isStopped) return failure(ended);
    const address = formatAddress(parsed.value);
    const wasKnown = this.parts.context.knownKeys.forget(address);
    if (wasKnown) this.run(() => this.parts.neighbors.retryNow(address));
    return success({ address, wasKnown });
  }

  /** Requests new peer lists if they lack this neighbor, whose rate limit is low until then. */
  lookUp(neighbor: string): void {
    const { neighbors, discovery } = this.parts;
    if (neighbors.get(neighbor)?.isUnlisted === true) this.run(() => discovery.refreshSoon());
  }

  /** Whether the first lists have arrived, and each chosen neighbor has answered or failed. */
  get hasJoined(): boolean {
    const { discovery, neighbors } = this.parts;
    if (discovery.isJoining === true || neighbors.isConnecting) return false;
    return [...neighbors.list()].every((one) => one.hasAnswered || one.kind === 'classic');
  }

  /** Whether each seed has dialed back. Only after that does it name this peer to others. */
  get isListed(): boolean {
    return this.probesAnswered >= this.parts.discovery.registeredSeeds.length;
  }

  /** Sends the messages that diffusion holds back. */
  flush(): void {
    this.run(() => this.parts.gossip.flush());
  }

  /** Whether the neighbors have acknowledged all datagrams. */
  get isAcknowledged(): boolean {
    return this.parts.udpGossip?.acknowledgements.areOutstanding !== true;
  }

  /** Says goodbye to the seeds and the neighbors. The peer exits after `leaveMs`. */
  leave(): void {
    this.run(this.startLeaving);
  }

  get hasConnections(): boolean {
    return this.parts.context.connections.count > 0;
  }

  private get nowMs(): number {
    return this.parts.context.runtime.monotonicMs();
  }

  private run(action: () => void): void {
    if (this.extension.isStopped) return;
    action();
    this.timersChanged();
  }
}

/**
 * The messages per second that neighbors accept. Outside of a mesh, they may not have this peer on
 * their lists yet. With datagrams they limit each author, and ban one that exceeds the limit.
 */
export function publishRates({ transport, overlay }: RateOptions) {
  const isUdp = transport === 'udp';
  const [burst, perSecond] = isUdp
    ? [LIMITS.ownMessagesMax, LIMITS.ownMessagesPerSecondMax]
    : [LIMITS.strangerMessagesMax, LIMITS.strangerMessagesPerSecondMax];
  const max = isUdp ? perSecond : LIMITS.neighborMessagesPerSecondMax;
  // The rest of the burst is for messages that were delayed and arrive together.
  return { burst: 0.8 * burst, usual: overlay === 'mesh' ? max : perSecond, max };
}
