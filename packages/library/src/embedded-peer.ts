/** The {@link Peer} that `createPeer` returns. */

import { LIMITS } from '@hearsay/common/limits';
import type { LogRecord, RecordOf } from '@hearsay/common/log/records';
import type { NeighborLoss } from '@hearsay/common/reasons';
import { success } from '@hearsay/common/result';
import type { Agent, AgentEvent } from '@hearsay/peer/agent/agent';
import { isLive } from '@hearsay/peer/agent/member-list';
import { peerProgram } from '@hearsay/peer/options';
import type { Peer as PeerNode } from '@hearsay/peer/peer';
import { setUpPeer } from '@hearsay/peer/setup';
import { AgentCalls } from './agent-calls.js';
import { readAskOptions } from './call-options.js';
import type { Environment, RunningNode } from './environment.js';
import { ListenedEmitter } from './listened-emitter.js';
import { MessageQueue } from './message-queue.js';
import { NodeLifecycle } from './node-lifecycle.js';
import { type EmbeddedPeerValues, readPeerOptions, readTopicLimits } from './node-options.js';
import { Publisher } from './publisher.js';
import type {
  AskOptions,
  AskResult,
  MemberInfo,
  Message,
  Neighbor,
  Peer,
  PeerEvents,
  PeerOptions,
  PublishOptions,
  PublishResult,
  Responder,
  TagChanges,
  Tags,
  TopicMessage,
  TopicOptions,
  Validator,
} from './types.js';

/** The longest wait for silent seeds and peers. The peer goes on trying them afterwards. */
const joinMs = 3_000;
/** The longest wait for the seeds to dial back. A classic seed never does. */
const dialBackMs = 250;
/** The longest wait for acknowledgements before leaving: a datagram is sent five times in it. */
const acknowledgeMs = 2_000;

export class EmbeddedPeer extends ListenedEmitter<PeerEvents> implements Peer {
  address = '';
  fingerprint: string | undefined;
  readonly #environment: Environment;
  readonly #values: EmbeddedPeerValues;
  readonly #lifecycle: NodeLifecycle<PeerNode>;
  readonly #queue: MessageQueue<Message>;
  #publisher!: Publisher;
  #calls!: AgentCalls;
  #controlSocket: { close(): void } | undefined;

  static async start(environment: Environment, options: PeerOptions): Promise<Peer> {
    const peer = new EmbeddedPeer(environment, options);
    return Object.assign(peer, await peer.#lifecycle.start());
  }

  private constructor(environment: Environment, options: PeerOptions) {
    super();
    this.#environment = environment;
    this.#values = readPeerOptions(options, environment);
    this.#queue = new MessageQueue(this.#values.queueSize);
    const givenIp = options.host === undefined ? {} : { ipToward: undefined };
    this.#lifecycle = new NodeLifecycle(environment, options, {
      program: peerProgram,
      emitter: this,
      setUp: (machine) => setUpPeer(this.#values, { ...machine, ...givenIp }, { skipsSelf: true }),
      onRecord: (record) => this.#handleRecord(record),
      join: (running) => this.#join(running),
      leave: (running) => this.#leave(running).finally(() => this.#controlSocket?.close()),
      onClosed: () => {
        this.#queue.end();
        // Undefined if the start has failed.
        this.#calls?.end();
      },
    });
  }

  publish(content: string | Uint8Array, options?: PublishOptions): Promise<PublishResult> {
    return this.#publisher.publish(content, options);
  }

  get textBytesMax(): number {
    return this.#publisher.textBytesMax;
  }

  [Symbol.asyncIterator](): AsyncIterator<Message> {
    return this.#queue.read();
  }

  get droppedMessages(): number {
    return this.#queue.dropped;
  }

  subscribe(topic: string, limits: TopicOptions = {}): void {
    this.#calls.now(() => this.#agent.subscribe(topic, readTopicLimits(topic, limits)));
  }

  unsubscribe(topic: string): void {
    if (!this.closed) this.#agent.unsubscribe(topic);
  }

  validate(topic: string, validator: Validator | undefined): void {
    this.#calls.validate(topic, validator);
  }

  async ask(text: string, options: AskOptions = {}): Promise<AskResult> {
    const read = readAskOptions(options, (callback) => this.#environment.defer(callback));
    return this.#calls.call((done) => this.#agent.ask(text, read, done));
  }

  respond(responder: Responder | undefined): void {
    this.#calls.respond(responder);
  }

  async setTags(changes: TagChanges): Promise<Tags> {
    return this.#calls.now(() => this.#agent.setTags(changes));
  }

  members(): MemberInfo[] {
    if (this.closed) return [];
    return this.#agent.members().filter(({ status }) => isLive(status));
  }

  fetchMembers(): Promise<MemberInfo[]> {
    return this.#calls.call((done) => this.#agent.refreshMembers((all) => done(success(all))));
  }

  neighbors(): Neighbor[] {
    return this.closed ? [] : this.#lifecycle.node.control.neighbors;
  }

  get closed(): boolean {
    return this.#lifecycle.isClosed;
  }

  close(): Promise<void> {
    return this.#lifecycle.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  protected listenerAdded(event: string): void {
    if (event.startsWith('member-') && !this.closed) this.#agent.watchMembers();
  }

  get #agent(): Agent {
    return this.#lifecycle.node.control.agent;
  }

  async #join(running: RunningNode<PeerNode>): Promise<void> {
    const { control } = running.node;
    const isClosed = () => this.closed;
    control.subscribe((message) => this.#lifecycle.notify(() => this.#deliver(message)));
    control.agent.listen((event) => this.#handleEvent(event));
    this.#calls = new AgentCalls(control.agent, this.#environment, this.#lifecycle);
    this.#publisher = new Publisher(
      control,
      this.#calls,
      this.#environment,
      this.#values,
      isClosed,
    );
    if (this.#values.control === 'on') await this.#serveControl(running);
    await this.#environment.waitUntil(() => this.closed || control.hasJoined, joinMs);
    await this.#environment.waitUntil(() => this.closed || control.isListed, dialBackMs);
    const { connect, neighbors } = this.#values;
    if (connect.length + neighbors.length > 0 && control.neighbors.length === 0) {
      const flag = connect.length > 0 ? '--connect' : '--neighbors';
      this.#lifecycle.warn(`no peer of ${flag} has accepted this one yet: ${checkOthers}`);
    }
  }

  async #serveControl(running: RunningNode<PeerNode>): Promise<void> {
    const socket = await running.serveControl?.({
      agent: this.#agent,
      leave: () => void this.close(),
      record: (record) => this.#lifecycle.record(record),
    });
    if (socket?.ok === false) return this.#lifecycle.warn(socket.error);
    this.#controlSocket = socket?.value;
    if (this.closed) this.#controlSocket?.close();
  }

  async #leave(running: RunningNode<PeerNode>): Promise<void> {
    const { control } = running.node;
    control.flush();
    // After the goodbye, a neighbor refuses the datagrams that are still on their way.
    await this.#environment.waitUntil(() => control.isAcknowledged, acknowledgeMs);
    if (running.hasExited) return;
    control.leave();
    await this.#environment.waitUntil(() => !control.hasConnections, LIMITS.leaveMs);
  }

  #handleEvent(event: AgentEvent): void {
    if (event.event === 'query') return;
    if (event.event !== 'message') {
      return this.#lifecycle.notify(() => this.emit(`member-${event.event}`, event.member));
    }
    const { message } = event;
    if (message.author === this.address) return;
    const deliver = () => this.#deliver(message);
    if (message.topic !== undefined) this.#calls.deliver(message as TopicMessage, deliver);
    // The others come from `control.subscribe`, which also gives those without a text.
    else if ('data' in message) this.#lifecycle.notify(deliver);
  }

  #deliver(message: Message): void {
    // After a restart, repair can bring what this address has published before.
    if (message.author === this.address) return;
    // A program that only listens for events needs no queue.
    if (this.#queue.hasReaders || this.listenerCount('message') === 0) this.#queue.push(message);
    this.emit('message', message);
  }

  #handleRecord(record: LogRecord): void {
    const lifecycle = this.#lifecycle;
    switch (record.event) {
      case 'neighbor':
        return this.#neighborAdded(record.neighbor);
      case 'gossip-refused':
        return this.#messageRefused(record);
      case 'content-missed':
        return lifecycle.warnRarely(
          'missed',
          `a message of ${record.bytes} bytes from ${record.author} is lost (${record.reason}): ` +
            'publish it again',
        );
      case 'neighbor-lost':
        return this.#neighborLost(
          record.neighbor,
          record.reason === 'refused: leaving' ? 'left' : record.reason,
        );
      case 'majority-lacking':
        return lifecycle.warn(
          `too few seeds answer (${record.registered}, needed: ${record.needed}): ${checkOthers}`,
        );
      case 'unreachable':
        return lifecycle.warn(`no seed can reach ${record.advertised}: ${record.remedy}`);
      case 'clock-differs':
        return lifecycle.warn(`this clock differs by ${record.aheadMs} ms: ${record.remedy}`);
      case 'control-lost':
        return lifecycle.warn(`the control socket ${record.path} is lost: ${record.reason}`);
      case 'key-refused':
        return lifecycle.warn(
          `${record.peer} was refused (${record.reason}): ` +
            'give each node that restarts its own --key and --cert',
        );
    }
  }

  #messageRefused({ from, reason }: RecordOf<'gossip-refused'>): void {
    const fix = reason === 'too many new messages' ? ': publish less, or lower `publishRate`' : '';
    const line = `messages from ${from} are refused and may be lost (${reason})${fix}`;
    this.#lifecycle.warnRarely('refused', line);
  }

  #neighborAdded(address: string): void {
    this.#lifecycle.notify(() => {
      if (!this.closed) this.#lifecycle.node.control.lookUp(address);
      this.emit('neighbor', { address });
    });
  }

  #neighborLost(address: string, reason: NeighborLoss | 'left'): void {
    this.#lifecycle.notify(() => this.emit('neighbor-lost', { address, reason }));
    if (reason === 'dead') this.#lifecycle.notify(() => this.emit('peer-dead', { address }));
  }
}

const checkOthers = 'check that they run, with the same --transport; this peer keeps trying';
