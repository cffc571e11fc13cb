/**
 * The {@link api.Peer} that `createPeer` returns. It turns the callbacks of the agent into promises
 * and events, and runs the code of the program outside of the peer's own calls.
 */

import type { EventEmitter } from 'node:events';
import { escapeControlCharacters } from '@hearsay/common/control-characters';
import { isObject } from '@hearsay/common/json';
import { LIMITS } from '@hearsay/common/limits';
import type { LogRecord } from '@hearsay/common/log/records';
import { closedBy } from '@hearsay/common/options/node-options';
import { pluralize } from '@hearsay/common/pluralize';
import { success } from '@hearsay/common/result';
import { setUpPeer } from '@hearsay/peer/cli/setup';
import { accessRemedies, hasAccessRule } from '@hearsay/peer/settings/access';
import { behaviorOf } from '@hearsay/peer/settings/behavior';
import { PeerMonitor } from '@hearsay/peer/with-service/peer-monitor';
import type { ServicePeer } from '@hearsay/peer/with-service/service-peer';
import type { Machine } from '@hearsay/runtime/machine';
import { mapFileOf } from '@hearsay/service/cli/map-store';
import type { Subscription } from '@hearsay/service/delivery/sink';
import type { HandoverDone } from '@hearsay/service/handover/handover';
import { changeOf, type Maps } from '@hearsay/service/maps/maps';
import type { Change } from '@hearsay/service/maps/replica';
import type { AgentEvent, Cancellation } from '@hearsay/service/types';
import {
  abortable,
  errorOf,
  orThrow,
  readAskOptions,
  readHandlerOptions,
  readHandoverTimeout,
  readOwnerOptions,
  readPublishOptions,
  readReadyOptions,
  readRequest,
  readSelector,
} from './call-options.js';
import { type CallKind, Calls } from './calls.js';
import { ClusterWorker } from './cluster-worker.js';
import { Dispatcher } from './dispatcher.js';
import { EmbeddedNode } from './embedded-node.js';
import type { Environment, RunningNode } from './environment.js';
import { AbortError, TimeoutError } from './errors.js';
import { optionTables, withOptionNames } from './flag-options.js';
import {
  type EmbeddedPeerValues,
  readPeerOptions,
  readTopicLimits,
  refuseOption,
} from './node-options.js';
import { invalidOption } from './option-reader.js';
import { checkFunction, type FailureListener, shown, verdictOf } from './program-functions.js';
import { ProgramResponder } from './program-responder.js';
import { RunningCalls } from './running-calls.js';
import { sendAtExit } from './send-at-exit.js';
import { type MapCall, SharedMap } from './shared-map.js';
import type { Handler } from './topic-handlers.js';
import type * as api from './types.js';
import { gapWarning } from './warnings.js';

/** The longest wait for a name server, or for seeds to dial back. A classic seed never does. */
const dialBackMs = 250;
/** The longest wait for acknowledgements before leaving: a datagram is sent five times in it. */
const acknowledgeMs = 2_000;
/** The memory of a change that waits for its event. The maps are charged for its value. */
const changeBytes = 250;

const overtaking: CallKind = { mayOvertake: true };
const requesting: CallKind = { mayOvertake: true, isEndedByPeer: true };
const aloneWarning =
  'published without a neighbor, so the message may be lost: see ready({ members })';

export class EmbeddedPeer extends EmbeddedNode<ServicePeer, api.PeerEvents> implements api.Peer {
  redisUrl: string | undefined;
  readonly #values: EmbeddedPeerValues;
  /** This is missing only if the start has failed, and then the program can make no call. */
  #dispatcher!: Dispatcher;
  readonly #calls: Calls;
  readonly #monitor = new PeerMonitor();
  readonly #sharedMaps = new Map<string, SharedMap<unknown>>();
  readonly #waits = new Set<() => void>();
  #maps: Maps | undefined;
  #closeTimeoutMs: number | undefined;
  #loss: api.Loss | undefined;
  readonly #responder: ProgramResponder;
  /** A closing peer goes on serving its program until the work in hand has finished. */
  #isServing = true;
  #worker: ClusterWorker | undefined;
  #stopSendingAtExit: (() => void) | undefined;
  #controlSocket: { close(): void } | undefined;

  static async start(environment: Environment, options: api.PeerOptions): Promise<api.Peer> {
    const peer = new EmbeddedPeer(environment, options);
    const givenIp = options.host === undefined ? {} : { ipToward: undefined };
    return peer.start(
      () => peer.#worker?.values ?? peer.#values,
      (machine) => peer.#setUp({ ...machine, ...givenIp }),
    );
  }

  private constructor(environment: Environment, options: api.PeerOptions) {
    super(environment, options, 'peer');
    this.#values = readPeerOptions(options, environment);
    this.#calls = new Calls(environment, this.inbox, {
      holdsUp: (isOfMaps) => this.#dispatcher.holdsUp(isOfMaps),
    });
    this.#responder = new ProgramResponder(this, environment, this.notify.bind(this), this.#failed);
  }

  // Calls

  publish(content: string | Uint8Array, given: api.PublishOptions = {}) {
    const yields = this.node.context.settings.yieldsAfterEachMessage && given?.topic !== undefined;
    const mayOvertake = given?.onProgress === undefined;
    const onValue = yields ? undefined : this.#warnIfAlone;
    const published = this.#calls.start<api.PublishResult>(
      (done) => {
        const options = readPublishOptions(given, this.inbox.add, RunningCalls.reader);
        if (!this.#isServing) throw errorOf(closedError('publish()'));
        this.node.agent.publish(content, options, done);
      },
      mayOvertake && !yields ? this.#usualPublish : { mayOvertake, isPaced: mayOvertake, onValue },
    );
    return yields ? this.#afterTurn(published) : published;
  }

  async #afterTurn(published: Promise<api.PublishResult>): Promise<api.PublishResult> {
    const result = await published;
    await new Promise<void>((done) => this.environment.defer(done));
    this.#warnIfAlone(result);
    return result;
  }

  readonly #warnIfAlone = ({ sentTo }: api.PublishResult): void => {
    if (sentTo === 0 && this.mayWarn('alone'))
      this.warn(aloneWarning, 'PUBLISHED_ALONE', { isHarmless: true });
  };

  readonly #usualPublish = { mayOvertake: true, isPaced: true, onValue: this.#warnIfAlone };

  ask(text: string, given: api.AskOptions = {}): Promise<api.AskResult> {
    const start = (cancellation?: Cancellation) =>
      this.#calls.start<api.AskResult>((done) => {
        const options = readAskOptions(given, this.inbox.add);
        this.#openAgent.ask(text, { ...options, cancellation }, done);
      });
    return given?.signal ? abortable('ask()', given.signal, start) : start();
  }

  request(
    member: string | api.Member | api.Role,
    content: string | Uint8Array,
    given: api.RequestOptions = {},
  ) {
    const start = (cancellation?: Cancellation) =>
      this.#calls.start<api.Answer>((done) => {
        const { target, timeoutMs } = readRequest(member, given);
        this.#openAgent.request(target, content, { timeoutMs, cancellation }, done);
      }, requesting);
    return given?.signal ? abortable('request()', given.signal, start) : start();
  }

  fetchMembers(): Promise<api.MemberInfo[]> {
    return this.#calls.start((done) => this.#openAgent.refreshMembers((all) => done(success(all))));
  }

  async setTags(changes: api.TagChanges): Promise<api.Tags> {
    return orThrow(this.#openAgent.setTags(changes));
  }

  async forget(address: string): Promise<api.ForgetResult> {
    return orThrow(this.#openAgent.forget(address));
  }

  subscribe(topic: api.TopicSelector, limits?: api.TopicOptions): void;
  subscribe(
    topic: api.TopicSelector,
    handler: api.TopicHandler,
    options?: api.HandlerOptions,
  ): () => void;
  subscribe(
    selector: api.TopicSelector,
    given: api.TopicHandler | api.TopicOptions = {},
    options?: object,
  ) {
    const agent = this.#openAgent;
    const topic = readSelector(selector);
    if (typeof given !== 'function')
      return void orThrow(agent.subscribe(topic, readTopicLimits(topic, given)));
    const { limits, concurrency } = readHandlerOptions(topic, options);
    // The subscription has its own copy of the name, which keeps no text of the caller alive.
    const handler = this.#dispatcher.handlers.create(
      () => subscription.selector,
      given,
      concurrency,
    );
    const result = agent.subscribeSink(topic, agent.table.program, handler, limits);
    if (!result.ok) this.#dispatcher.handlers.end(handler);
    const subscription: Subscription = orThrow(result);
    this.#dispatcher.handlerAdded(topic);
    return () => {
      agent.table.end(subscription);
      this.#removeHandler(handler);
    };
  }

  unsubscribe(topic: api.TopicSelector): void {
    for (const { detail } of this.node.agent.unsubscribe(topic))
      if (detail !== undefined) this.#removeHandler(detail as Handler);
  }

  #removeHandler(handler: Handler): void {
    const count = this.#dispatcher.handlers.end(handler);
    if (count > 0) this.#warnOfRemoval(`its queue of ${pluralize(count, 'message')} is discarded`);
  }

  #warnOfRemoval(effect: string): void {
    if (!this.mayWarn('removal')) return;
    const problem = `a handler was removed, and ${effect}`;
    const fix = 'to let a handler finish, call close() without removing the handler';
    this.warn(`${problem}: ${fix}`, 'HANDLERS_BEHIND', { isAboutClosing: true });
  }

  members(): api.MemberInfo[] {
    return this.#isServing ? this.node.agent.liveMembers() : [];
  }

  neighbors(): api.Neighbor[] {
    return this.#isServing ? this.node.agent.neighbors() : [];
  }

  stats(): api.PeerStats {
    return this.#monitor.stats();
  }

  async ready(given: api.ReadyOptions = {}): Promise<void> {
    const { members, timeoutMs, signal } = readReadyOptions(given);
    // The work in hand may check that its peer is ready, although that has begun to close.
    if (this.closed && this.members().length >= members) return;
    if (!this.closed) this.node.agent.watchReadiness();
    if (members > 1 && !this.closed) this.node.agent.watchMembers();
    const whyNot = () => this.#monitor.whyNotReady(members);
    const isMet = !signal?.aborted && (await this.#until(() => !whyNot(), timeoutMs, signal));
    if (signal?.aborted)
      throw new AbortError('ABORT_ERR', 'ready() was aborted', { cause: signal.reason });
    if (this.closed)
      throw errorOf({ code: 'CLOSED', message: 'the peer was closed before it was ready' });
    const problem = isMet ? undefined : whyNot();
    if (problem !== undefined) {
      const text = withOptionNames(problem, optionTables.peer);
      throw new TimeoutError('TIMEOUT', `not ready after ${timeoutMs} ms: ${text}`);
    }
    // The events that have made the peer ready come first.
    await new Promise<void>((resolve) => this.inbox.add(resolve));
  }

  /** Resolves with false if the time is over, the peer closes or the signal is aborted. */
  #until(condition: () => boolean, withinMs: number, signal?: AbortSignal): Promise<boolean> {
    if (this.closed || condition()) return Promise.resolve(!this.closed);
    return new Promise((resolve) => {
      let cancel: (() => void) | undefined;
      const giveUp = () => end(false);
      const end = (isMet: boolean) => {
        cancel?.();
        this.#waits.delete(giveUp);
        signal?.removeEventListener('abort', giveUp);
        // The program goes on outside of the peer's own calls.
        this.environment.defer(() => resolve(isMet));
      };
      this.#waits.add(giveUp);
      signal?.addEventListener('abort', giveUp);
      cancel = this.node.agent.until(condition, withinMs, end);
      this.environment.passTimeUntil?.(() => !this.#waits.has(giveUp));
    });
  }

  protected get monitor(): PeerMonitor {
    return this.#monitor;
  }

  get textBytesMax(): number {
    return this.node.agent.textBytesMax;
  }

  protected override get isServing(): boolean {
    return this.#isServing;
  }

  get #openAgent() {
    if (!this.#isServing) throw errorOf(closedError());
    return this.node.agent;
  }

  // Shared state

  map<T>(name: string): api.SharedMap<T> {
    if (!this.#sharedMaps.has(name)) {
      const maps = orThrow(this.#openAgent.useMaps(name));
      const isWatched = (one: string) =>
        Boolean(this.#sharedMaps.get(one)?.listenerCount('change'));
      if (this.#maps === undefined)
        maps.copy.watch(isWatched, (changes) => this.#emitChanges(changes));
      this.#maps = maps;
      const call: MapCall = (start) =>
        this.#calls.start<undefined>((done) => start(this.#openAgent, done), {
          ...overtaking,
          isOfMaps: true,
        });
      this.#sharedMaps.set(name, new SharedMap(name, maps, call));
    }
    return this.#sharedMaps.get(name) as api.SharedMap<T>;
  }

  /** A value is parsed only when its event is due, since all of them would double the maps. */
  #emitChanges(changes: readonly Change[]): void {
    if (!this.#isServing) return;
    for (const change of changes) {
      const bytes = 1_000 + change.write.bytes;
      this.#dispatcher.addBacklog(bytes, 'maps', changeBytes);
      this.inbox.add(() => {
        this.#dispatcher.addBacklog(-bytes, 'maps', -changeBytes);
        this.#sharedMaps.get(change.write.map)?.emit('change', changeOf(change));
      }, true);
    }
  }

  owner(key: string, given: api.OwnerOptions): api.MemberInfo | undefined {
    const options = readOwnerOptions(key, given);
    return this.#isServing ? this.node.agent.useOwners().of(key, options) : undefined;
  }

  watchOwner(key: string, listener: api.OwnerListener, given: api.OwnerOptions) {
    if (typeof listener !== 'function')
      throw invalidOption('listener', listener, 'Use a function.');
    let hasEnded = false;
    const tell: api.OwnerListener = (owner) => this.notify(() => hasEnded || listener(owner));
    const stop = this.#openAgent.useOwners().watch(key, readOwnerOptions(key, given), tell);
    return () => {
      hasEnded = true;
      stop();
    };
  }

  // Responders and validators

  readonly #failed: FailureListener = (code, what, error) => {
    this.#monitor.add('handler-failed');
    if (this.mayWarn(what))
      this.warn(`${what}: ${shown(error)}`, code, { error, isAboutClosing: true });
  };

  /** Two modules of one program can each set their function, without knowing of the other. */
  #warnIfReplaced(call: string, code: api.WarningCode, before: unknown, after: unknown): void {
    if (!before || !after || before === after || !this.mayWarn(code)) return;
    const fix = 'combine the two, or first remove the earlier one by passing undefined';
    this.warn(`${call} has replaced an earlier function, which is no longer called: ${fix}`, code);
  }

  respond(responder: api.Responder | undefined): void {
    checkFunction('responder', responder);
    if (responder !== undefined && this.isExposed && !hasAccessRule(this.#values)) {
      const risk = `anyone who can reach ${this.address} could call the responder of this peer`;
      refuseOption(withOptionNames(`${risk}: ${accessRemedies}`, optionTables.peer));
    }
    this.#warnIfReplaced('respond()', 'RESPONDER_REPLACED', this.#responder.call, responder);
    this.#responder.call = responder;
  }

  validate(topic: string, validator: api.Validator | undefined): void {
    checkFunction('validator', validator);
    // A verdict is due within seconds, so it must not wait in the inbox behind a slow listener.
    const check = (message: api.TopicMessage, decide: (verdict: api.Verdict) => void) =>
      this.environment.defer(() => this.closed || this.#check(message, decide), true);
    orThrow(this.#openAgent.validate(topic, validator && check));
    const { validators } = this.#dispatcher;
    const before = validators.get(topic);
    const call = `validate('${escapeControlCharacters(topic)}')`;
    this.#warnIfReplaced(call, 'VALIDATOR_REPLACED', before, validator);
    if (validator === undefined) validators.delete(topic);
    else validators.set(topic, validator);
  }

  /** The program may have replaced or removed its validator since the message has arrived. */
  async #check(message: api.TopicMessage, decide: (verdict: api.Verdict) => void): Promise<void> {
    const validator = this.#dispatcher.validators.get(message.topic);
    const verdict = validator ? await verdictOf(validator, message, this.#failed) : 'accept';
    if (!this.closed) decide(verdict);
  }

  // Events

  [Symbol.asyncIterator](): AsyncIterator<api.Message> {
    return this.#dispatcher.loop();
  }

  get droppedMessages(): number {
    return this.#dispatcher.droppedCount;
  }

  protected override listenerAdded(event: string): void {
    super.listenerAdded(event);
    if (event.startsWith('member-') && !this.closed) this.node.agent.watchMembers();
    if (event === 'message' && this.#isServing) this.#dispatcher.listenerAdded();
  }

  #listen({ agent }: ServicePeer): void {
    const { queueSize, echo } = this.#values;
    const dispatcher = new Dispatcher(this.environment, this.inbox, agent, {
      peer: this as EventEmitter & this,
      queueSize,
      echo,
      behavior: behaviorOf(this.#values),
      failed: this.#failed,
      notify: this.notify.bind(this),
      gap: (gap) => {
        this.record({ event: 'gap', author: gap.author, missed: gap.missed, reason: gap.reason });
        this.#emitGap(gap);
      },
      leftUnhandled: () => this.#warnOfRemoval('it has not got all messages that had arrived'),
    });
    this.#dispatcher = dispatcher;
    agent.respond(this.#responder.accept);
    agent.life.work.add({
      isRunning: () => this.#hasWork,
      readsMessages: () => this.#readsMessages,
      end: () => this.#stopServing(),
    });
    agent.listen((event) => this.#handleEvent(event), { echo, receive: dispatcher.receive });
  }

  #handleEvent(event: AgentEvent): void {
    if (event.event === 'gap') this.#dispatcher.schedule(() => this.#emitGap(event.gap));
    else if ('member' in event) this.notify(() => this.emit(`member-${event.event}`, event.member));
  }

  #emitGap(gap: api.Gap): void {
    if (!this.emit('gap', gap) && this.mayWarn('gap')) this.warn(gapWarning(gap), 'GAP');
  }

  protected handleRecord(record: LogRecord): void {
    if (record.event === 'redis-listening')
      this.redisUrl = withPassword(record.url, this.#values.redisPassword);
    else if (record.event === 'neighbor') {
      this.notify(() => {
        if (!this.closed) this.node.lookUp(record.neighbor);
        this.emit('neighbor', { address: record.neighbor });
      });
    } else if (record.event === 'neighbor-lost') {
      this.#worker?.neighborLost();
      const address = record.neighbor;
      const reason = record.reason === 'refused: leaving' ? 'left' : record.reason;
      this.notify(() => this.emit('neighbor-lost', { address, reason }));
      if (reason === 'dead') this.notify(() => this.emit('peer-dead', { address }));
    }
  }

  // Joining and leaving

  async #setUp(machine: Machine) {
    const values = this.#values;
    const mapFile = mapFileOf(values);
    if (mapFile) this.claimFile(mapFile, '--data-dir');
    const sharesPort = values.port !== 0 && (await this.environment.isClusterWorker?.());
    if (!sharesPort) return setUpPeer(values, machine);
    if (values.transport === 'tls' && closedBy(values) === undefined) {
      // Without a secret, the others expect a fixed key at each address.
      const inUseFix = 'several workers can use TLS only with a `secret` or `ca`';
      return { ...(await setUpPeer(values, machine)), inUseFix };
    }
    this.#worker = await ClusterWorker.create(values, machine);
    return this.#worker.setUp(machine);
  }

  protected override async onStarted(running: RunningNode<ServicePeer>): Promise<void> {
    const { agent, discovery } = running.node;
    this.#listen(running.node);
    const { endTurn } = running;
    if (endTurn !== undefined && !running.node.context.settings.yieldsAfterEachMessage) {
      this.#stopSendingAtExit = sendAtExit(() => {
        agent.hurry();
        endTurn();
      });
    }
    const { control, connect, neighbors, http } = this.#values;
    this.#worker?.keepEntranceOpen({
      peer: running.node,
      serve: (server) => running.serveEntrance?.(server),
      bindHttp: () =>
        http?.port ? this.environment.bindHttp?.(http, 'peer', this.#monitor) : undefined,
    });
    if (control === 'on' && running.serveControl !== undefined) {
      const leave = () => void this.close();
      const socket = await running.serveControl({ agent, leave, record: this.record.bind(this) });
      if (socket.ok) this.#controlSocket = socket.value;
      else this.warn(socket.error, 'CONTROL_SOCKET');
      if (this.closed) this.#controlSocket?.close();
    }
    const { life } = agent;
    const joinMs = life.joinEndMs - running.node.context.runtime.monotonicMs();
    await this.#until(() => !life.isConnecting, joinMs);
    const isListed = () => running.node.isListed && discovery.contacts?.isAnswered !== false;
    await this.#until(isListed, dialBackMs);
    const isAlone = agent.neighbors().length === 0 && this.#monitor.whyNotReady() !== undefined;
    if (isAlone && connect.length + neighbors.length > 0) {
      const flag = connect.length > 0 ? '--connect' : '--neighbors';
      const problem = `no peer of ${flag} has accepted this one yet`;
      this.warn(`${problem}: ${this.connectionHint}`, 'NOT_JOINED', { isHarmless: true });
    }
  }

  async flush(given: api.HandoverOptions = {}): Promise<void> {
    const timeoutMs = readHandoverTimeout(given);
    await this.#calls.start<undefined>(
      (done) => this.#openAgent.flush(done, timeoutMs),
      overtaking,
    );
  }

  override close(options: api.HandoverOptions): Promise<api.Loss | undefined>;
  override close(): Promise<void>;
  override close(given?: api.HandoverOptions): Promise<unknown> {
    return RunningCalls.closing(this, this.#close(given));
  }

  async #close(given: api.HandoverOptions | undefined): Promise<api.Loss | undefined> {
    // As a listener, `close` gets the name of a signal or an event.
    if (isObject(given) && 'timeout' in given) this.#closeTimeoutMs ??= readHandoverTimeout(given);
    if (!this.#hasWork && !this.#readsMessages) this.#isServing = false;
    await super.close();
    return this.#loss;
  }

  get #hasWork(): boolean {
    if (!this.#isServing || !this.isRunning) return false;
    return this.#responder.isRunning || this.#dispatcher?.isRunning === true;
  }

  get #readsMessages(): boolean {
    return this.#isServing && this.isRunning && this.#dispatcher?.readsMessages === true;
  }

  /** This runs inside the node, between the work in hand and the handover. */
  #stopServing(): string[] {
    this.#isServing = false;
    this.node.agent.refuseWaiting(closedError('publish()'));
    const count = this.#responder.unfinishedCount;
    const requests = count > 0 ? [pluralize(count, 'request')] : [];
    const unfinished = [...requests, ...(this.#dispatcher?.unfinished ?? [])];
    const all = [...unfinished, ...this.node.agent.life.unfinished];
    if (all.length === 0) return unfinished;
    const problem = `this peer closes before its program has finished ${all.join(', ')}`;
    const effect = 'That work goes on while the process runs, but can no longer use the peer';
    const text = `${problem}. ${effect}: make it quicker, or raise --close-timeout`;
    this.warn(text, 'HANDLERS_BEHIND', { isAboutClosing: true });
    return unfinished;
  }

  protected override async onClosing(running: RunningNode<ServicePeer>): Promise<void> {
    const { agent } = running.node;
    this.#worker?.closeEntrance();
    for (const giveUp of this.#waits) giveUp();
    let isHandedOver = false;
    const done: HandoverDone = (loss) => {
      [isHandedOver, this.#loss] = [true, loss];
    };
    const timeoutMs = this.#closeTimeoutMs ?? this.#values.closeTimeoutMs;
    if (!running.hasExited) agent.handOver(done, timeoutMs);
    await this.environment.waitUntil(() => running.hasExited || isHandedOver, timeoutMs);
    if (!running.hasExited) agent.handOver(done, 0);
    else if (!isHandedOver) this.#stopServing();
    if (!running.hasExited) {
      running.node.flushGossip();
      // After the goodbye, a neighbor refuses the datagrams that are still on their way.
      await this.environment.waitUntil(() => running.node.isAcknowledged, acknowledgeMs);
    }
    if (!running.hasExited) {
      agent.leave();
      await this.environment.waitUntil(() => !running.node.hasConnections, LIMITS.leaveMs);
    }
    this.#controlSocket?.close();
  }

  protected override onReleased(): void {
    this.#worker?.close();
    this.#stopSendingAtExit?.();
  }

  protected override onClosed(): void {
    this.#dispatcher?.end();
    this.#calls.failAll({ ...closedError(), unconfirmed: true });
  }
}

/** redis-cli takes an empty user for a name, so the URL names the only user. */
function withPassword(url: string, password: string | undefined): string {
  return password === undefined ? url : url.replace('//', `//default:${password}@`);
}

function closedError(call = 'the call') {
  return { code: 'CLOSED', message: `the peer is closed: await ${call} before close()` } as const;
}
