/**
 * Real seeds and peers in one simulated network, for tests. Peers are named by their ports.
 *
 *     const cluster = new TestCluster({ peer: { strikesMax: 5 } });
 *     const peer = cluster.startSeeds().startPeer();
 *     cluster.simulator.run({ forMs: 5_000 }); // five virtual seconds
 *     const records = recordsOf(peer, 'registered'); // the peer's log records of that event
 */

import { type Address, formatAddress, type NodeId, parseAddress } from '@hearsay/common/address';
import type { EventName, RecordOf } from '@hearsay/common/log/records';
import { InMemoryPeerStore } from '@hearsay/common/node/peer-store';
import type { Runtime } from '@hearsay/common/node/runtime';
import { Random } from '@hearsay/common/random';
import type { Signer } from '@hearsay/common/signatures';
import { Peer } from '@hearsay/peer/peer';
import type { PeerSettings } from '@hearsay/peer/settings/options';
import { ServicePeer, type ServicePeerOptions } from '@hearsay/peer/with-service/service-peer';
import { Seed } from '@hearsay/seed/seed';
import type { SeedSettings } from '@hearsay/seed/settings';
import { ALL_LIMITS, type AllLimits } from '../all-limits.js';
import { deterministicSigner } from '../cluster/deterministic-keys.js';
import { InMemoryFileStore } from '../cluster/in-memory-file-store.js';
import { watchInvariants } from '../cluster/invariant-checks.js';
import type { SimulatedProcess } from '../network/simulated-process.js';
import { Simulator, type SimulatorOptions } from '../simulator.js';
import { firstPort, sixNodeGraphFrom } from './six-node-graph.js';

/** Short intervals, so that little virtual time has to pass. */
const fastPeer = { gossipIntervalMs: 1_000, livenessIntervalMs: 1_000, statusIntervalMs: 1_000 };
const fastSeed = { statusIntervalMs: 1_000 };
/** A peer without seeds sends only what a test types, and needs no more than one neighbor. */
const seedlessPeer = { gossipCount: 0, forwardsOnly: true, neighborsMin: 1 };

/** The graph of the classic UDP program, as neighbors by port. */
export const sixNodeGraph: Readonly<Record<number, readonly number[]>> = Object.fromEntries(
  sixNodeGraphFrom(firstPort),
);

export const addressAt = (port: number): Address => ({ ip: '127.0.0.1', port });
export const idAt = (port: number): NodeId => formatAddress(addressAt(port));

/** Parses an address; tests write addresses as text. */
export function toAddress(text: string): Address {
  const address = parseAddress(text);
  if (!address.ok) throw new Error(`no address: ${text}`);
  return address.value;
}

/** The same name always gives the same key. */
export function testSigner(name: string): Signer {
  return deterministicSigner(1, name);
}

export interface TestClusterOptions extends SimulatorOptions {
  readonly seeds?: number;
  readonly peer?: Partial<PeerSettings>;
  /** Without this, peers may publish at any rate. */
  readonly publishLimit?: ServicePeerOptions['publishLimit'];
  readonly seed?: Partial<SeedSettings>;
  readonly limits?: Partial<AllLimits>;
  /** For peers without seeds. The default is `udp` on a graph, and `tcp` otherwise. */
  readonly transport?: 'tcp' | 'tls' | 'udp';
  /** The IP of the peer with this port; 127.0.0.1 by default. */
  readonly ipOf?: (port: number) => string;
}

type PeerParts = Omit<ServicePeerOptions, 'runtime' | 'random' | 'self' | 'limits'>;

export class TestCluster {
  readonly simulator: Simulator;
  readonly seedAddresses: readonly Address[];
  readonly seeds = new Map<NodeId, SimulatedProcess<Seed>>();
  readonly peers = new Map<NodeId, SimulatedProcess<ServicePeer>>();
  /** The shared folder of each port. It outlives the process. */
  readonly stores = new Map<number, InMemoryFileStore>();
  /** What the last peer with each key has stored. */
  private readonly peerStores = new Map<string, InMemoryPeerStore>();
  private readonly limits: AllLimits;
  private nextPort = 6_001;
  private filePeerCount = 0;

  constructor(protected readonly options: TestClusterOptions = {}) {
    this.simulator = new Simulator(options);
    this.limits = { ...ALL_LIMITS, ...options.limits };
    this.seedAddresses = Array.from({ length: options.seeds ?? 3 }, (_, n) => addressAt(5_001 + n));
  }

  // Networks with seeds

  startSeeds(): this {
    for (const address of this.seedAddresses) this.startSeed(address);
    return this;
  }

  startSeed(self: Address, own: Partial<SeedSettings> = {}): SimulatedProcess<Seed> {
    const { seedAddresses: seeds, limits } = this;
    const settings = { ...fastSeed, ...this.options.seed, ...own };
    const make = (runtime: Runtime) =>
      new Seed({ runtime, random: this.randomOf(self), self, seeds, settings, limits });
    const instance = this.simulator.spawn(self, make, 'seed');
    this.seeds.set(formatAddress(self), instance);
    return instance;
  }

  /** Starts a peer that registers with the seeds, at this address or at the next port. */
  startPeer(own: Partial<PeerSettings> = {}, text?: string): SimulatedProcess<ServicePeer> {
    const self = text === undefined ? this.addressOf(this.nextPort++) : toAddress(text);
    const { peer, publishLimit } = this.options;
    const settings = { ...peer, ...own };
    return this.spawn(self, { seeds: this.seedAddresses, settings, publishLimit });
  }

  startPeers(count: number, settings: Partial<PeerSettings> = {}): SimulatedProcess<ServicePeer>[] {
    return Array.from({ length: count }, () => this.startPeer(settings));
  }

  // Networks without seeds

  startWithoutSeeds(port: number, parts: PeerParts): SimulatedProcess<ServicePeer> {
    const settings = { ...seedlessPeer, ...parts.settings, ...this.options.peer };
    return this.spawn(this.addressOf(port), { ...parts, settings });
  }

  /** Starts a peer that knows these members, with the peer store of the last peer with its key. */
  startInMesh(port: number, members: readonly number[] = [], key = `key of ${port}`) {
    const previousStore = this.peerStores.get(key) ?? new InMemoryPeerStore(this.limits);
    const peerStore = previousStore.forNextRun(this.simulator.wallMs);
    this.peerStores.set(key, peerStore);
    return this.startWithoutSeeds(port, {
      connect: members.map(addressAt),
      signer: this.options.transport === 'tls' ? testSigner(key) : undefined,
      peerStore,
      settings: { overlay: 'mesh', alpha: 0, logsPings: true, refusesClassic: true },
    });
  }

  /** Starts a peer with these neighbors, or with members through which it finds some. */
  startOnGraph(port: number, neighbors: readonly number[], members: readonly number[] = []) {
    const { transport = 'udp' } = this.options;
    const neighborsMin = members.length > 0 ? 4 : Math.max(1, neighbors.length);
    return this.startWithoutSeeds(port, {
      neighbors: neighbors.map(addressAt),
      connect: members.map(addressAt),
      udp: { secret: `secret of ${port}`, name: idAt(port), utcOffsetMsAt: () => 3_600_000 },
      settings: { transport, neighborsMin, limitsAuthors: true, refusesClassic: true },
    });
  }

  /**
   * Starts the assignment's peer without the service, with these neighbors over TCP. Like a classic
   * program, it forwards only gossip. It has no agent, so it is not among the `peers`.
   */
  startClassicRelay(port: number, neighbors: readonly number[] = []): SimulatedProcess<Peer> {
    const self = this.addressOf(port);
    const neighborsMin = Math.max(1, neighbors.length);
    const options = {
      self,
      random: this.randomOf(self),
      limits: this.limits,
      neighbors: neighbors.map((one) => this.addressOf(one)),
      settings: { ...fastPeer, quiet: true, ...seedlessPeer, neighborsMin, ...this.options.peer },
    };
    return this.simulator.spawn(self, (runtime) => new Peer({ ...options, runtime }), 'peer');
  }

  /** Starts all nodes of a graph except `without`, and lets them connect. */
  startGraph(graph = sixNodeGraph, without: readonly number[] = []): this {
    for (const [port, neighbors] of Object.entries(graph)) {
      if (!without.includes(Number(port))) this.startOnGraph(Number(port), neighbors);
    }
    this.simulator.run({ forMs: 3_000 });
    return this;
  }

  /** Starts a peer that shares files and knows only these peers. Returns its folder. */
  startSharing(port: number, known: readonly number[] = []): InMemoryFileStore {
    const store = this.stores.getOrInsertComputed(port, () => new InMemoryFileStore());
    const namedPeers = known.map((one) => this.addressOf(one));
    this.filePeerCount += 1;
    const secret = `secret ${this.filePeerCount}`;
    const files = { store, downloadTarget: store, port, namedPeers, secret };
    this.startWithoutSeeds(port, { files });
    return store;
  }

  // Driving and reading the network

  addressOf(port: number): Address {
    return { ip: this.options.ipOf?.(port) ?? '127.0.0.1', port };
  }

  idOf(port: number): NodeId {
    return formatAddress(this.addressOf(port));
  }

  /** The ports of all peers that were started. */
  get ports(): number[] {
    return [...this.peers.values()].map(({ address }) => address.port);
  }

  peerAt(port: number): SimulatedProcess<ServicePeer> {
    const peer = this.peers.get(this.idOf(port));
    if (peer === undefined) throw new Error(`no peer was started at ${port}`);
    return peer;
  }

  /** Enters a line at a peer's terminal. */
  type(port: number, text: string): void {
    this.peerAt(port).type(text);
  }

  /** Advances the time until the condition holds; throws if it does not within the limit. */
  runUntil(condition: () => boolean, withinMs = 60_000, description = String(condition)): void {
    if (!this.simulator.runUntil(condition, { withinMs })) {
      throw new Error(`not within ${withinMs} ms: ${description}`);
    }
  }

  /** The texts of the received gossip, in order. */
  receivedAt(port: number): string[] {
    return recordsOf(this.peerAt(port), 'gossip-received').map(({ text = '' }) => text);
  }

  /** The ports of all peers that have received a text. */
  portsReached(text: string): number[] {
    return this.ports.filter((port) => this.receivedAt(port).includes(text));
  }

  /** The neighbors in the last status of a peer, sorted. */
  neighborsOf(port: number): NodeId[] {
    return [...(lastRecordOf(this.peerAt(port), 'peer-status')?.neighbors ?? [])].sort();
  }

  /** Whether each of these peers has all others as neighbors, and no more. */
  isComplete(ports: readonly number[]): boolean {
    return ports.every((port) => {
      const others = ports.filter((other) => other !== port).map(idAt);
      return this.neighborsOf(port).join() === others.sort().join();
    });
  }

  private spawn(self: Address, parts: PeerParts): SimulatedProcess<ServicePeer> {
    const { limits } = this;
    const [random, settings] = [
      this.randomOf(self),
      { ...fastPeer, quiet: true, ...parts.settings },
    ];
    const make = (runtime: Runtime) =>
      new ServicePeer({ ...parts, runtime, random, self, settings, limits });
    const instance = this.simulator.spawn(self, make, 'peer', undefined, parts.signer?.fingerprint);
    watchInvariants(instance);
    this.peers.set(formatAddress(self), instance);
    return instance;
  }

  private randomOf({ port }: Address): Random {
    return new Random((this.options.rng ?? 1) + port);
  }
}

type WithRecords = Pick<SimulatedProcess, 'records'>;

/** All records of one event that a node has logged, the oldest first. */
export function recordsOf<E extends EventName>(instance: WithRecords, event: E): RecordOf<E>[] {
  return instance.records
    .map(({ record }) => record)
    .filter((r): r is RecordOf<E> => r.event === event);
}

export function lastRecordOf<E extends EventName>(
  instance: WithRecords,
  event: E,
): RecordOf<E> | undefined {
  return recordsOf(instance, event).at(-1);
}
