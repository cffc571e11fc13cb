/**
 * What a program can ask of a peer: members, maps, topics, queries and messages. The agent checks
 * these calls for the library, the control socket and the handlers. A message then travels in this
 * peer's stream, a query is flooded by `Broadcasts`, and `Answers` brings the replies back.
 *
 * Callbacks run inside the peer, possibly before the call that takes them returns. They must not
 * throw, so the code of a user has to be deferred.
 */

import { formatAddress, parseAddress } from '@hearsay/common/address';
import type * as api from '@hearsay/common/api';
import { isBytes } from '@hearsay/common/bytes';
import { isObject } from '@hearsay/common/json';
import {
  isPattern,
  mapNameProblem,
  profileProblem,
  selectorProblem,
  tagsProblem,
  topicCountProblem,
  topicProblem,
} from '@hearsay/common/options/profile';
import type { Profile, TopicLimits } from '@hearsay/common/protocol/member-profile';
import { failure, type Result, success } from '@hearsay/common/result';
import * as checks from './checks.js';
import type { ServiceContext } from './context.js';
import { type Follower, isAutomaticGossip, type Sink, type Subscription } from './delivery/sink.js';
import { SubscriberCounts } from './delivery/subscriber-counts.js';
import type { SubscriptionTable } from './delivery/subscription-table.js';
import type { Flow } from './flow/flow.js';
import type { HandoverDone } from './handover/handover.js';
import { lossText } from './handover/loss-text.js';
import type { Lifecycle } from './lifecycle.js';
import type { Maps } from './maps/maps.js';
import { Owners } from './members/owners.js';
import type { MemoryBudget } from './memory/budget.js';
import type { Reader } from './memory/reader.js';
import { needsParts } from './queries/parts.js';
import type { MessagingService } from './service.js';
import { detached, detachedBytes, discard, memoryOfText } from './text-memory.js';
import { weightOf } from './topic-lists/patterns.js';
import type * as types from './types.js';

const { ended } = checks;
/** An open request or query takes about this much memory besides its content. */
const callBytes = 1_100;

export class Agent {
  readonly table: SubscriptionTable;
  readonly subscribers: SubscriberCounts;
  /** These are called when the peer begins to close, and takes no new work. */
  readonly closingListeners = new Set<() => void>();
  /** The reader of each shell handler that runs, by the number of its run. */
  readonly shellReaders = new Map<number, Reader>();
  private readonly context: ServiceContext;
  private readonly owners: Owners;

  constructor(private readonly service: MessagingService) {
    this.context = service.context;
    this.owners = new Owners(service.members, this.context.life);
    const { table, topicLists, members, links } = service;
    this.table = table;
    this.subscribers = new SubscriberCounts(table, topicLists, members.list, links);
  }

  // Members

  /** Lists this peer first, and includes members that are dead or have left. Sends nothing. */
  members(): api.MemberInfo[] {
    return this.service.members.all();
  }

  liveMembers(): api.MemberInfo[] {
    return this.service.members.live();
  }

  /** Whether the member list or the contacts name another peer, whether or not it is running. */
  get knowsOfOthers(): boolean {
    const { neighbors, peer } = this.context;
    return this.members().length > 1 || neighbors.contacts().some((id) => id !== peer.selfId);
  }

  get self(): api.NamedMember {
    const { selfId: address } = this.context.peer;
    return { address, name: this.profile.name ?? address };
  }

  /** Gives the members after their list has arrived and the round-trip times were measured. */
  refreshMembers(done: (members: api.MemberInfo[]) => void): void {
    if (this.context.isStopped) return done(this.members());
    this.service.members.refresh(() => done(this.members()));
  }

  /** Starts the exchange of member lists in the whole network, which never stops again. */
  watchMembers(): void {
    if (!this.context.isStopped) this.service.members.list.activate();
  }

  /** @returns all tags of this peer. */
  setTags(changes: api.TagChanges): Result<api.Tags, types.AgentError> {
    if (!isObject(changes)) return checks.invalidOption(tagsProblem(changes) as string);
    const tags = checks.withoutRemoved({ ...this.profile.tags, ...changes });
    return this.setProfile({ ...this.profile, tags }, { ...tags });
  }

  private get profile(): Profile {
    return this.service.members.list.profile;
  }

  private setProfile<T>(profile: Profile, result: T) {
    const problem = profileProblem(profile, this.service.topicLists.own.size);
    if (problem !== undefined) return checks.invalidOption(problem);
    if (this.context.isStopped) return failure(ended);
    const isSame = JSON.stringify(profile.tags) === JSON.stringify(this.profile.tags ?? {});
    if (isSame) return success(result);
    this.service.members.list.setProfile(profile);
    this.owners.check();
    return success(result);
  }

  /** The messages that this peer has published and delivered, apart from gossip. */
  get counts() {
    return this.context.counts;
  }

  get memory(): MemoryBudget {
    return this.context.memory;
  }

  // Shared state

  /** Starts the exchange of maps in the whole network. @param names are checked first. */
  useMaps(...names: unknown[]): Result<Maps, types.AgentError> {
    const problem = names.map(mapNameProblem).find(Boolean);
    if (problem !== undefined) return checks.invalidOption(problem);
    return success(this.service.useMaps());
  }

  writeMap(write: types.MapWrite, done: types.Done<undefined>): void {
    const problem = checks.entryProblem(write);
    if (problem !== undefined) return done(checks.refusal('INVALID_ENTRY', problem));
    if (this.context.peer.settings.diffusionMs !== undefined) {
      const cause = 'an entry names its author, which --diffusion hides';
      return done(checks.invalidOption(`${cause}: use a peer without it`));
    }
    const maps = this.context.isClosing ? failure(ended) : this.useMaps(write.map);
    if (maps.ok) maps.value.write(write, done);
    else done(maps);
  }

  /** Starts the exchange that tells a new peer whether its neighbors have caught up. */
  watchReadiness(): void {
    if (!this.context.isStopped) this.service.catchUp.ask();
  }

  useOwners(): Owners {
    this.watchMembers();
    return this.owners;
  }

  // Subscribing

  /** The result is the handle for `table.end`. */
  subscribeSink<Detail>(
    selector: api.TopicSelector,
    sink: Sink<Detail>,
    detail: Detail,
    limits?: TopicLimits,
  ): Result<Subscription<Detail>, types.AgentError> {
    const problem =
      selectorProblem(selector, limits) ??
      this.countProblem(selector) ??
      this.table.memoryProblem(selector, sink, detail);
    if (problem !== undefined) return checks.invalidOption(problem);
    if (this.context.isStopped) return failure(ended);
    const subscription = this.table.subscribe(selector, sink, detail, limits);
    this.service.members.list.activate();
    this.context.flood.join();
    return success(subscription);
  }

  /** Subscribes the program. Doing so again replaces the topic's limits. */
  subscribe(selector: api.TopicSelector, limits: TopicLimits = {}) {
    return this.subscribeSink(selector, this.table.program, undefined, limits);
  }

  /** Ends all subscriptions of the program with this selector. @returns them. */
  unsubscribe(selector: api.TopicSelector): Subscription[] {
    const { table } = this;
    // No subscription can have an invalid name.
    if (selectorProblem(selector) !== undefined) return [];
    const all = table.live.get(selector).filter(table.isOfProgram);
    for (const one of all) table.end(one);
    return all;
  }

  private countProblem(selector: api.TopicSelector): string | undefined {
    const [{ live }, { size }] = [this.table, this.service.topicLists.own];
    if (live.get(selector).length > 0) return undefined;
    if (size === 0) return profileProblem(this.profile, 1);
    const weight = isPattern(selector) ? weightOf(selector.pattern) : 0;
    return topicCountProblem(size + 1, live.patterns.weight + weight);
  }

  /**
   * Calls back when the neighbors count the subscribers so far.
   * @param authors is given if the caller also needs the neighbors' messages, above all of these.
   */
  afterRoundTrip(done: () => void, authors?: ReadonlyMap<string, unknown>): void {
    this.whenSettled(() => this.service.roundTrips.start(done, authors));
  }

  /** Calls back when this peer knows the other members and their subscriptions. */
  whenSettled(done: () => void): void {
    if (!this.context.isStopped) this.context.life.whenSettled(done);
  }

  get isSettled(): boolean {
    return this.service.members.isSettled;
  }

  // Receiving

  /**
   * Events about members need `watchMembers`. From the first call on, repair also brings the
   * messages that the peer misses while it is alone.
   * @param given by default, the listener gets the program's messages one by one, with its own.
   * @returns a function that removes the listener.
   */
  listen(listener: (event: types.AgentEvent) => void, given: Partial<Follower> = {}): () => void {
    const follower: Follower = {
      follows: 'program',
      echo: true,
      receive: (run) => {
        if (isAutomaticGossip(run)) return;
        for (const message of run.messages) listener({ event: 'message', message });
      },
      gap: (gap) => listener({ event: 'gap', gap }),
      ...given,
    };
    this.table.followers.add(follower);
    this.context.listeners.add(listener);
    if (!this.context.isStopped) this.context.flood.join();
    return () => {
      this.table.followers.delete(follower);
      this.context.listeners.delete(listener);
    };
  }

  /** Decides who waits for whom, and has the queues of all readers. */
  get flow(): Flow {
    return this.service.flow;
  }

  /** Responders are tried in turn. @returns a function that removes this one. */
  respond(responder: types.Responder): () => void {
    const { responders } = this.service.queries;
    responders.add(responder);
    return () => responders.delete(responder);
  }

  /** Replaces the validator of a topic, or removes it. */
  validate(topic: string, validator?: types.Validator): Result<undefined, types.AgentError> {
    const problem = topicProblem(topic);
    if (problem !== undefined) return checks.invalidOption(problem);
    const { validators } = this.service.validation;
    if (validator === undefined) validators.delete(topic);
    else validators.set(topic, validator);
    return success(undefined);
  }

  // Sending

  /** Ends when all members with the tags have answered, or the time is over. */
  ask(given: string, options: types.QueryOptions, done: types.Done<api.AskResult>): void {
    const refusal =
      checks.queryRefusal(given, options) ?? this.service.queries.lengthRefusal(given);
    if (refusal !== undefined) return done(refusal);
    // The caller may change its tags while the query waits.
    const kept = { ...options, tags: { ...options.tags } };
    const text = detached(given);
    this.broadcast(text, options, done, (finish) => this.service.queries.ask(text, kept, finish));
  }

  /** Asks one member. An answer may have an `error` of its own. */
  request(
    to: types.Target,
    given: string | Uint8Array,
    options: types.RequestOptions,
    done: types.Done<api.Answer>,
  ): void {
    const { timeoutMs = this.context.peer.limits.queryMs, cancellation } = options;
    const tags = typeof to === 'string' ? undefined : to.tags;
    // For bytes, the check only needs to know whether there are any.
    const text = isBytes(given) ? `${given[0] ?? ''}` : given;
    const refusal =
      checks.queryRefusal(text, { tags, timeoutMs }) ?? this.service.requests.lengthRefusal(given);
    if (refusal !== undefined) return done(refusal);
    // The caller may change its bytes and tags after this call.
    const target = typeof to === 'string' ? to : { tags: { ...to.tags } };
    const content = typeof given === 'string' ? detached(given) : detachedBytes(given);
    const end: typeof done = (result) => {
      // The routes have only borrowed a long content.
      if (typeof content !== 'string' && needsParts(content)) discard(content);
      done(result);
    };
    this.broadcast(content, options, end, (finish) =>
      this.service.requests.send({ target, content, timeoutMs, cancellation, done: finish }),
    );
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
    const message = this.service.publisher.check(given, options, done);
    if (message !== undefined) this.service.pending.add(message);
  }

  /** The end of this turn sends the messages that would wait for further ones. */
  hurry(): void {
    if (!this.context.isStopped) this.service.streams.hurry();
  }

  /** What the longest header and the signature leave of a plain message. */
  get textBytesMax(): number {
    return this.service.publisher.textBytesMax;
  }

  /** Ends the calls whose messages wait for the peer's start or its rate. */
  refuseWaiting(error: types.AgentError): void {
    this.service.pending.close(error);
  }

  /** Sends a query once the members are known, and charges it until it has ended. */
  private broadcast<T>(
    content: string | Buffer,
    { cancellation }: types.RequestOptions,
    done: types.Done<T>,
    send: (done: types.Done<T>) => void,
  ): void {
    const { context, members } = this.service;
    const { requests: share } = context.memory.shares;
    if (context.peer.settings.diffusionMs !== undefined) return done(checks.namesAuthor);
    if (context.isStopped) return done(failure(ended));
    const bytes =
      callBytes + (typeof content === 'string' ? memoryOfText(content) : content.length);
    // Long requests leave half of the room to the answers, whose work would otherwise be lost.
    const neededBytes = needsParts(content) ? bytes + share.bytes : bytes;
    if (!share.fits(neededBytes)) return done(checks.tooManyCalls);
    share.add(bytes);
    const end: types.Done<T> = (result) => {
      share.add(-bytes);
      done(result);
    };
    const finish: types.Done<T> = (result) =>
      end(context.isStopped ? failure({ ...ended, unconfirmed: true }) : result);
    if (members.isSettled) return send(finish);
    members.whenSettled(() =>
      context.isClosing || cancellation?.isCancelled ? end(failure(ended)) : send(finish),
    );
  }

  // Joining and leaving

  neighbors(): api.Neighbor[] {
    const { neighbors } = this.context;
    const ids = [...neighbors.ids()];
    return ids.map((address) => ({ address, fingerprint: neighbors.get(address)?.fingerprint }));
  }

  /** Forgets the key at an address, so that the peer accepts the next key that it finds there. */
  forget(text: string): Result<api.ForgetResult, types.AgentError> {
    const parsed = parseAddress(String(text));
    if (!parsed.ok) return checks.invalidOption(`cannot forget that address: ${parsed.error}`);
    if (this.context.isStopped) return failure(ended);
    const address = formatAddress(parsed.value);
    const wasKnown = this.context.trust.forgetKey(address);
    return success({ address, wasKnown });
  }

  /** Why a peer that has joined cannot serve yet, if it cannot. */
  whyNotCaughtUp(): string | undefined {
    return this.service.members.clocks.problem ?? this.service.catchUp.whyNot();
  }

  /** The decisions about having joined, and the work that closing waits for. */
  get life(): Lifecycle {
    return this.context.life;
  }

  /** Checks a condition after each event of the peer. @returns a function that ends the wait. */
  until(condition: () => boolean, withinMs: number, done: (isMet: boolean) => void): () => void {
    const { turn, peer } = this.context;
    return turn.until(condition, peer.runtime.monotonicMs() + withinMs, done);
  }

  /** Waits until a member that stays has this peer's messages and all map entries so far. */
  flush(done: types.Done<undefined>, timeoutMs = this.context.peer.settings.closeTimeoutMs): void {
    if (this.context.isStopped) return done(failure(ended));
    this.service.handover.flush(timeoutMs, (loss) => {
      if (loss === undefined) return done(success(undefined));
      const message = `${lossText(loss)}: check that another member runs and can be reached`;
      const code = this.context.isStopped ? 'CLOSED' : 'TIMEOUT';
      done(failure({ code, message, unconfirmed: true }));
    });
  }

  /** This precedes each end of the peer. `Lifecycle` describes its steps. */
  handOver(done: HandoverDone, timeoutMs = this.context.peer.settings.closeTimeoutMs): void {
    for (const listener of this.closingListeners) listener();
    this.service.handover.close(timeoutMs, done);
  }

  leave(): void {
    if (!this.context.isStopped) this.service.host.leave();
  }
}
