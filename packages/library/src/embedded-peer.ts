/** The {@link Peer} that `createPeer` returns. */
import { EventEmitter } from 'node:events';
import { LIMITS } from '@hearsay/common/limits';
import type { LogRecord } from '@hearsay/common/log/records';
import { TokenBucket } from '@hearsay/common/token-bucket';
import { getOrCreate } from '@hearsay/peer/bounded-map';
import { peerProgram, usesSeeds } from '@hearsay/peer/options';
import type { Peer as PeerNode } from '@hearsay/peer/peer';
import { setUpPeer } from '@hearsay/peer/setup';
import type { Environment, RunningNode } from './environment.js';
import { MessageQueue } from './message-queue.js';
import { NodeLifecycle } from './node-lifecycle.js';
import { type EmbeddedPeerValues, readPeerOptions } from './node-options.js';
import { Publisher } from './publisher.js';
import type {
  Member,
  Message,
  Neighbor,
  Peer,
  PeerEvents,
  PeerOptions,
  PublishResult,
} from './types.js';

/** The longest wait for silent seeds and peers. The peer goes on trying them afterwards. */
const joinMs = 3_000;
/** The longest wait for the seeds to dial back. A classic seed never does. */
const dialBackMs = 250;
/** The longest wait for acknowledgements before leaving: a datagram is sent five times in it. */
const acknowledgeMs = 2_000;

export class EmbeddedPeer extends EventEmitter<PeerEvents> implements Peer {
  address = '';
  fingerprint: string | undefined;
  readonly #environment: Environment;
  readonly #values: EmbeddedPeerValues;
  readonly #lifecycle: NodeLifecycle<PeerNode>;
  readonly #queue: MessageQueue<Message>;
  /** One a minute. */
  readonly #refusalWarnings = new TokenBucket(1, 1 / 60);
  #publisher!: Publisher;
  /** Neighbors that died or left, with the time until which the seeds' lists may still name them. */
  readonly #goneUntilMs = new Map<string, number>();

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
      join: () => this.#join(),
      leave: (running) => this.#leave(running),
      onClosed: () => this.#queue.end(),
    });
  }

  publish(text: string): Promise<PublishResult> {
    return this.#publisher.publish(text);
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

  members(): Member[] {
    if (this.closed) return [];
    const nowMs = this.#environment.monotonicMs();
    // Without seeds, no node checks whether the other known peers are alive.
    const listed = usesSeeds(this.#values) ? this.#lifecycle.node.control.knownPeers : [];
    const addresses = new Set([
      this.address,
      ...this.neighbors().map(({ address }) => address),
      ...listed.filter((address) => nowMs >= (this.#goneUntilMs.get(address) ?? 0)),
    ]);
    return [...addresses].map((address) => ({ address }));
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

  async #join(): Promise<void> {
    const { control } = this.#lifecycle.node;
    control.subscribe((message) => this.#lifecycle.notify(() => this.#deliver(message)));
    this.#publisher = new Publisher(control, this.#environment, this.#values, () => this.closed);
    await this.#environment.waitUntil(() => this.closed || control.hasJoined, joinMs);
    await this.#environment.waitUntil(() => this.closed || control.isListed, dialBackMs);
    const { connect, neighbors } = this.#values;
    if (connect.length + neighbors.length > 0 && control.neighbors.length === 0) {
      const flag = connect.length > 0 ? '--connect' : '--neighbors';
      this.#lifecycle.warn(`no peer of ${flag} has accepted this one yet: ${checkOthers}`);
    }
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
        return this.#messageRefused(record.from, record.reason);
      case 'neighbor-lost':
        return this.#neighborLost(
          record.neighbor,
          record.reason.replace('refused: leaving', 'left'),
        );
      case 'majority-lacking':
        return lifecycle.warn(
          `too few seeds answer (${record.registered}, needed: ${record.needed}): ${checkOthers}`,
        );
      case 'unreachable':
        return lifecycle.warn(`no seed can reach ${record.advertised}: ${record.remedy}`);
      case 'clock-differs':
        return lifecycle.warn(`this clock differs by ${record.aheadMs} ms: ${record.remedy}`);
      case 'key-refused':
        return lifecycle.warn(
          `${record.peer} was refused (${record.reason}): ` +
            'give each node that restarts its own --key and --cert',
        );
    }
  }

  #messageRefused(from: string, reason: string): void {
    if (!this.#refusalWarnings.take(this.#environment.monotonicMs())) return;
    const fix = reason.startsWith('too many') ? ': publish less, or lower `publishRate`' : '';
    this.#lifecycle.warn(`messages from ${from} are refused and may be lost (${reason})${fix}`);
  }

  #neighborAdded(address: string): void {
    this.#goneUntilMs.delete(address);
    this.#lifecycle.notify(() => {
      if (!this.closed) this.#lifecycle.node.control.lookUp(address);
      this.emit('neighbor', { address });
    });
  }

  #neighborLost(address: string, reason: string): void {
    this.#lifecycle.notify(() => this.emit('neighbor-lost', { address, reason }));
    if (reason === 'dead') this.#lifecycle.notify(() => this.emit('peer-dead', { address }));
    if (reason !== 'dead' && reason !== 'left') return;
    // The next list may have been made before the seeds removed it.
    const { period, livenessInterval } = this.#values;
    const twoListsMs = 2 * LIMITS.refreshIntervals * (period ?? livenessInterval);
    const untilMs = this.#environment.monotonicMs() + twoListsMs;
    getOrCreate(this.#goneUntilMs, address, LIMITS.removedPeersMax, () => untilMs);
  }
}

const checkOthers = 'check that they run, with the same --transport; this peer keeps trying';
