/**
 * What a program can ask of a peer: members, maps, topics, queries and messages. The agent
 * checks these calls for the library, the control socket and the handlers. A message then waits in
 * the `PublishQueue` and travels in this peer's stream, a query is flooded by `Broadcasts`, and
 * `Answers` brings the replies back.
 *
 * Callbacks run inside the peer, possibly before the call that takes them returns. They must not
 * throw, so the code of a user has to be deferred.
 */

import { formatAddress, parseAddress } from '@hearsay/common/address';
import type * as api from '@hearsay/common/api';
import { isObject } from '@hearsay/common/json';
import { LIMITS } from '@hearsay/common/limits';
import type { Profile, TopicLimits } from '@hearsay/common/protocol/agent-message';
import { decode } from '@hearsay/common/protocol/codec';
import { failure, type Result, success } from '@hearsay/common/result';
import type { EncodedMessage } from '../gossip/message-format.js';
import { mapNameProblem, profileProblem, tagsProblem, topicProblem } from '../settings/profile.js';
import type { AgentParts } from './agent-context.js';
import type { AgentExtension } from './agent-extension.js';
import * as checks from './checks.js';
import type { Maps } from './maps.js';
import { Owners } from './owners.js';
import { PublishQueue, type RateOptions } from './publish-queue.js';
import type * as types from './types.js';

const { ended } = checks;

export class Agent {
  /** Counts the liveness requests of nodes that are not neighbors. */
  probesAnswered = 0;
  private readonly queue: PublishQueue;
  private readonly owners: Owners;
  private headerBytes: number | undefined;

  /** @param timersChanged must follow each call that may have set a timer. */
  constructor(
    private readonly parts: AgentParts,
    private readonly extension: AgentExtension,
    private readonly startLeaving: () => void,
    private readonly timersChanged: () => void,
  ) {
    this.queue = new PublishQueue(extension, () => this.neighbors().length > 0 && this.hasJoined);
    this.owners = new Owners(extension.context, extension.members);
    extension.onStop = () => this.queue.refuseAll(ended);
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
    return this.setProfile({ ...this.profile, tags }, { ...tags }, (one) => one.tags ?? {});
  }

  /** The topics that this peer subscribes to. */
  get topics(): string[] {
    return Object.keys(this.profile.topics ?? {});
  }

  /** Subscribing to a topic again replaces its limits. */
  subscribe(topic: string, { rate, size }: TopicLimits = {}): Result<undefined, types.AgentError> {
    const problem = topicProblem(topic, { rate, size });
    if (problem !== undefined) return checks.invalidOption(problem);
    const topics = { ...this.profile.topics, [topic]: { rate, size } };
    return this.setProfile({ ...this.profile, topics }, undefined, (one) => one.topics?.[topic]);
  }

  unsubscribe(topic: string): void {
    const { [topic]: _, ...topics } = this.profile.topics ?? {};
    this.setProfile({ ...this.profile, topics }, undefined, (one) => one.topics?.[topic]);
  }

  private get profile(): Profile {
    return this.extension.members.list.profile;
  }

  /** @param partOf selects what may have changed, since comparing thousands of topics is slow. */
  private setProfile<T>(profile: Profile, result: T, partOf: (profile: Profile) => unknown) {
    const problem = profileProblem(profile);
    if (problem !== undefined) return checks.invalidOption(problem);
    if (this.extension.isStopped) return failure(ended);
    const isSame = JSON.stringify(partOf(profile)) === JSON.stringify(partOf(this.profile));
    if (!isSame) this.run(() => this.extension.members.list.setProfile(profile));
    if (!isSame) this.owners.check();
    return success(result);
  }

  /** The messages that this peer has published and delivered, apart from gossip. */
  get counts() {
    return this.extension.context.counts;
  }

  // Shared state

  /** Starts the exchange of maps in the whole network. @param names are checked first. */
  useMaps(...names: unknown[]): Result<Maps, types.AgentError> {
    const problem = names.map(mapNameProblem).find(Boolean);
    if (problem !== undefined) return checks.invalidOption(problem);
    const maps = this.extension.useMaps();
    this.timersChanged();
    return success(maps);
  }

  writeMap(write: types.MapWrite, done: types.Done<undefined>): void {
    const problem = checks.entryProblem(write);
    if (problem !== undefined) return done(checks.refusal('INVALID_ENTRY', problem));
    if (this.parts.context.settings.diffusionMs !== undefined) {
      const cause = 'an entry names its author, which --diffusion hides';
      return done(checks.invalidOption(`${cause}: use a peer without it`));
    }
    const maps = this.extension.isStopped ? failure(ended) : this.useMaps(write.map);
    if (maps.ok) maps.value.write(write, done);
    else done(maps);
  }

  useOwners(): Owners {
    this.watchMembers();
    return this.owners;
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
    this.run(() => this.extension.streams.receiver.setBusy(isBusy));
  }

  get hasLaggingNeighbor(): boolean {
    return this.extension.streams.own?.isComplete === false;
  }

  /** Whether no message waits in this peer, except for neighbors that have stopped reading. */
  get isSent(): boolean {
    const { streams, maps } = this.extension;
    return this.queue.bytes === 0 && !streams.own?.unsentBytes && maps?.isSent !== false;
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
    const { validators } = this.extension.delivery.validation;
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

  /** Asks one member, given by its name or address. An answer may have an `error` of its own. */
  request(
    member: string,
    given: string | Uint8Array,
    { timeoutMs = this.parts.context.limits.queryMs }: Pick<types.QueryOptions, 'timeoutMs'>,
    done: types.Done<api.Answer>,
  ): void {
    const base64 = given instanceof Uint8Array;
    const text = base64 ? Buffer.from(given).toString('base64') : given;
    const refusal = checks.queryRefusal(text, { timeoutMs }) ?? this.diffusionRefusal();
    if (refusal !== undefined) return done(refusal);
    const body = { text, ms: timeoutMs, ...(base64 && { base64 }) };
    this.broadcast(done, (finish) => this.extension.queries.request(member, body, finish));
  }

  /**
   * A message that other peers would drop in silence is refused here, and never waits for that.
   * With receipts, the call ends when all recipients have it or the time is over.
   */
  publish(
    given: string | Uint8Array,
    options: types.PublishOptions,
    done: types.Done<api.PublishResult>,
  ): void {
    const { limits, settings } = this.parts.context;
    const invalid = checks.publishRefusal(given, options, limits);
    if (invalid !== undefined) return done(invalid);
    const { topic, receipts = settings.preset === 'lan' ? false : 'large' } = options;
    const bytes = Buffer.byteLength(given);
    const isText = typeof given === 'string';
    const isShort =
      isText &&
      (topic === undefined
        ? bytes <= this.textBytesMax
        : this.extension.bridge.fitsLine(topic, given, this.textBytesMax));
    const hasNoTopic = isText && topic === undefined;
    const refusal =
      isShort && hasNoTopic
        ? checks.lineRefusal(given, () => decode(this.longestMessage(given)).ok)
        : this.diffusionRefusal(hasNoTopic && options.waitsForTurn ? bytes : undefined);
    const problem = refusal ?? (receipts === true ? this.diffusionRefusal() : undefined);
    if (problem !== undefined) return done(problem);
    if (this.extension.isStopped) return done(failure(ended));
    // The caller may change its bytes afterwards.
    const content = isShort ? given : Buffer.from(given);
    const wantsReceipt = receipts === 'large' ? !isShort : receipts;
    this.queue.add({ topic, content, wantsReceipt, bytes, options, done });
    this.timersChanged();
  }

  /** What the longest header and the signature leave of a plain message. */
  get textBytesMax(): number {
    // The header is measured only once, since with TLS that takes a signature.
    this.headerBytes ??= Buffer.byteLength(this.longestMessage(''));
    return this.parts.context.limits.messageBytesMax - this.headerBytes;
  }

  limitRate(options: RateOptions): void {
    this.queue.limitRate(options);
  }

  /** Counts a message against the rate limit, unless it comes too early. */
  takeTurn(): boolean {
    return this.queue.takeTurn();
  }

  /** Ends the calls whose messages wait for more than room in the send buffer. */
  refuseWaiting(error: types.AgentError): void {
    this.run(() => this.queue.close(error));
  }

  /** Sends a query once the members are known. */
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

  /** Whether the first lists have arrived, and each chosen neighbor knows this peer or failed. */
  get hasJoined(): boolean {
    const { discovery, neighbors } = this.parts;
    if (discovery.isJoining === true || neighbors.isConnecting) return false;
    if (this.extension.context.unconfirmed.size > 0) return false;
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

  private run(action: () => void): void {
    if (this.extension.isStopped) return;
    action();
    this.timersChanged();
  }
}
