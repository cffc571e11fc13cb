/**
 * All nodes of a simulated network: real `Seed` and `Peer` objects in processes that can end and
 * start again.
 */

import { type Address, formatAddress, type NodeId } from '@hearsay/common/address';
import type { LogEntry } from '@hearsay/common/log/log-line';
import { InMemoryPeerStore } from '@hearsay/common/node/peer-store';
import type { Runtime } from '@hearsay/common/node/runtime';
import { Random } from '@hearsay/common/random';
import type { Signer } from '@hearsay/common/signatures';
import type { Peer } from '@hearsay/peer/peer';
import { PeerMonitor } from '@hearsay/peer/with-service/peer-monitor';
import type { ServicePeer } from '@hearsay/peer/with-service/service-peer';
import type { Seed } from '@hearsay/seed/seed';
import { mapFileHeader } from '@hearsay/service/maps/map-file';
import type { AllLimits } from '../all-limits.js';
import type { SimulatedProcess } from '../network/simulated-process.js';
import type { SocketOwner } from '../network/simulated-socket.js';
import { type Fault, limitsOf, type Plan, type StrangerKind } from '../plans/plan.js';
import type { Simulator } from '../simulator.js';
import {
  ClusterMember,
  isRunning,
  type Member,
  type PeerMember,
  type SeedMember,
} from './cluster-member.js';
import { deterministicSigner } from './deterministic-keys.js';
import { watchInvariants } from './invariant-checks.js';
import { MetPeers } from './met-peers.js';
import { NodeFactory } from './node-factory.js';
import { SimulatedDisk } from './simulated-disk.js';
import { SimulatedLan } from './simulated-lan.js';
import { chainGraph, connectedComponents, randomGraph, type StaticGraph } from './static-graph.js';

/** The first ports of seeds and peers, as in config.txt and the documents. */
const seedPort = 5_001;
const peerPort = 6_001;
/** Peers per IP address; further peers get the next one. */
const peersPerIp = 40_000;

function addressOfPeer(index: number, areFar: boolean): Address {
  if (areFar)
    return { ip: `10.${index >> 16}.${(index >> 8) & 255}.${index & 255}`, port: peerPort };
  const subnet = Math.floor(index / peersPerIp) + 1;
  return { ip: `127.0.0.${subnet}`, port: peerPort + (index % peersPerIp) };
}

export class SimulatedCluster {
  readonly seeds: readonly SeedMember[];
  readonly peers: readonly PeerMember[];
  readonly all: readonly Member[];
  readonly lan: SimulatedLan | undefined;
  /** The processes that try to join a `lan` cluster, but do not belong to it. */
  readonly strangers = new Map<SocketOwner, StrangerKind>();
  private readonly byId: Map<NodeId, Member>;
  private readonly byName: ReadonlyMap<string, Member>;
  /** The neighbors of each peer, if the plan sets them. */
  private readonly graph: StaticGraph | undefined;
  readonly limits: AllLimits;
  private readonly factory: NodeFactory;
  private readonly random: Random;
  /** Processes started so far. */
  processCount = 0;
  /** Called for each signature of a seed; `isOwnFinding` is false if a liar has made it. */
  onSigned?: (seed: SeedMember, text: string, signature: string, isOwnFinding: boolean) => void;
  /** Called for each new process with the service, before it has handled any event. */
  readonly onPeerStarted: ((peer: PeerMember, node: ServicePeer) => void)[] = [];
  /** The same for each new classic relay. */
  readonly onClassicRelayStarted: ((peer: PeerMember) => void)[] = [];
  /** Called when a peer with the service is asked to exit. */
  readonly onClosing: ((peer: PeerMember) => void)[] = [];
  /** Each makes the calls of a job, and returns a function that tells whether they have ended. */
  readonly onJob: ((peer: PeerMember) => () => boolean)[] = [];

  /** @param recorder receives the records of all members. */
  constructor(
    readonly simulator: Simulator,
    readonly plan: Plan,
    private readonly recorder: (member: Member, entry: LogEntry) => void,
  ) {
    this.lan = plan.lan === null ? undefined : new SimulatedLan(simulator, plan.lan, plan.rng);
    const addressOf = (n: number) =>
      this.lan?.newAddress() ?? addressOfPeer(n, plan.files?.areFar === true);
    this.seeds = Array.from(
      { length: plan.seeds },
      (_, n) => new ClusterMember('seed', n + 1, { ip: '127.0.0.1', port: seedPort + n }, plan),
    );
    this.peers = Array.from(
      { length: plan.peers },
      (_, n) => new ClusterMember('peer', n + 1, addressOf(n), plan),
    );
    this.all = [...this.seeds, ...this.peers];
    this.byId = new Map(this.all.map((member) => [member.id, member]));
    this.byName = new Map(this.all.map((member) => [member.name, member]));
    if (plan.graph !== undefined) this.graph = chainGraph(plan);
    else if (plan.transport === 'udp') this.graph = randomGraph(plan);
    this.limits = limitsOf(plan);
    const seedAddresses = this.seeds.map(({ address }) => address);
    this.factory = new NodeFactory(plan, this.limits, seedAddresses);
    this.random = new Random(plan.rng ^ 0x3e5b);
    if (plan.maps || plan.faults.some(({ kind }) => kind === 'deploy' || kind === 'job')) {
      this.onPeerStarted.push((peer, node) => {
        const monitor = new PeerMonitor();
        peer.monitor = monitor;
        peer.instance?.run(() => monitor.watch(node));
      });
    }
  }

  memberAt(id: NodeId): Member | undefined {
    return this.byId.get(id);
  }

  /** Throws if the plan has no such member. */
  memberNamed(name: string): Member {
    const member = this.byName.get(name);
    if (member === undefined) throw new Error(`there is no ${name} in this plan`);
    return member;
  }

  running<M extends Member>(members: readonly M[]): M[] {
    return members.filter(isRunning);
  }

  /** Whether the plan sets the neighbors; otherwise peers find their own. */
  get hasStaticGraph(): boolean {
    return this.graph !== undefined;
  }

  get isMesh(): boolean {
    return this.plan.overlay === 'mesh';
  }

  get decidesByMajority(): boolean {
    return this.plan.seed.decide === 'majority';
  }

  /** Signs with the seed's current key; undefined if it decides alone. */
  signerOf(seed: SeedMember, isOwnFinding: boolean): Signer | undefined {
    const key = seed.votingKey;
    if (key === undefined) return undefined;
    const sign = (text: string) => {
      const signature = key.sign(text);
      this.onSigned?.(seed, text, signature, isOwnFinding);
      return signature;
    };
    return { fingerprint: key.fingerprint, sign };
  }

  /** Undefined without a static graph. */
  staticNeighborsOf({ index }: PeerMember): PeerMember[] | undefined {
    return this.graph?.[index]?.map((other) => this.peers[other] as PeerMember);
  }

  /**
   * The running peers, grouped so that each group can reach all its members. There is one group,
   * unless peers that connected others are gone: on a static graph, or in a mesh whose join point
   * died before it could introduce them.
   */
  connectedComponents(): PeerMember[][] {
    const living = this.running(this.peers);
    if (this.lan !== undefined) return [living];
    const graph = this.graph ?? (this.isMesh ? this.metPeersGraph(living) : undefined);
    if (graph === undefined) return [living];
    const places = living.map(({ index }) => index);
    return connectedComponents(graph, places).map((component) =>
      component.map((index) => this.peers[index] as PeerMember),
    );
  }

  /**
   * For the service, a classic relay is a partition. This groups the other peers of a component, so
   * that each part is connected without classic relays.
   */
  servicePartsOf(component: readonly PeerMember[]): (readonly PeerMember[])[] {
    const members = component.filter(({ isClassic }) => !isClassic);
    if (members.length === component.length) return [members];
    const graph = members.map(({ instance }) =>
      members.flatMap(({ id }, n) => (instance?.node.neighbors.get(id) ? n : [])),
    );
    return connectedComponents(graph, [...members.keys()]).map((places) =>
      places.map((n) => members[n] as PeerMember),
    );
  }

  /**
   * In a mesh: for each peer all peers that it can connect to, because one of the two knows the
   * other.
   */
  private metPeersGraph(living: readonly PeerMember[]): StaticGraph {
    const graph: number[][] = this.peers.map(() => []);
    for (const { index, metPeers } of living) {
      for (const id of metPeers?.ids ?? []) {
        const other = this.byId.get(id)?.index ?? index;
        graph[index]?.push(other);
        graph[other]?.push(index);
      }
    }
    return graph;
  }

  /** Starts a process, with the state of the previous one if `keepsState`. */
  start(member: Member, keepsState = false): void {
    if (isRunning(member)) return;
    member.processNumber = this.processCount;
    member.joinedMs = undefined;
    member.changedAtMs = this.simulator.nowMs;
    this.processCount += 1;
    if (member.role === 'seed') this.startSeed(member, keepsState);
    else if (this.lan !== undefined) this.startLanPeer(member, this.lan);
    else this.startPeer(member, keepsState);
  }

  /** Starts a member that is down, at another address if it `moves`. @returns a sentence. */
  restart(member: Member, how: { keepsState: boolean; moves?: boolean | undefined }): string {
    const moves = how.moves === true && !isRunning(member);
    const address = moves ? this.lan?.exchange(member.address) : undefined;
    if (address !== undefined) this.move(member, address);
    this.start(member, how.keepsState);
    return `${member.name} restarts${moves ? ` at ${member.id}` : ''}`;
  }

  /** Asks a running process to exit, unless it was asked before. */
  close(member: Member, by: 'SIGTERM' | '/leave'): void {
    const { instance } = member;
    if (instance === undefined || instance.isDead || instance.isClosing) return;
    if (by === 'SIGTERM') instance.interrupt();
    else instance.type(by);
    this.lan?.updateRecord(member, -1);
    member.changedAtMs = this.simulator.nowMs;
    if (member.role === 'seed') return;
    instance.isClosing = true;
    if (!member.isClassic) for (const listener of this.onClosing) listener(member);
  }

  /** Gives another address to the next process of a member that is down. */
  private move(member: Member, address: Address): void {
    this.byId.delete(member.id);
    member.address = address;
    member.id = formatAddress(member.address);
    this.byId.set(member.id, member);
  }

  /** @returns the stranger's address. A member that had it moves. */
  startStranger({ has, node }: Fault & { kind: 'stranger' }): NodeId {
    const { plan, simulator } = this;
    const lan = this.lan as SimulatedLan;
    const member = node === undefined ? undefined : this.memberNamed(node);
    const former = member && !isRunning(member) ? member : undefined;
    const address = former?.address ?? lan.newAddress();
    if (former !== undefined) this.move(former, lan.newAddress());
    const memberName = `stranger-${this.strangers.size + 1}`;
    const signer = has === 'no-secret' ? undefined : deterministicSigner(plan.rng, memberName);
    const [network, secrets] =
      has === 'other-network'
        ? [memberName, lan.secretsOf(member ?? (this.peers[0] as PeerMember))]
        : [plan.lan?.network, signer && [memberName]];
    const peer = { address, memberName, signer, index: this.all.length + this.strangers.size };
    const make = (runtime: Runtime) => this.factory.lanPeer(runtime, peer, lan.ips(), network);
    const stranger = simulator.spawn(address, make, 'peer', () => {}, signer?.fingerprint, secrets);
    this.strangers.set(stranger, has);
    return stranger.id;
  }

  /** It has no files, so it keeps nothing of an earlier process. */
  private startLanPeer(peer: PeerMember, lan: SimulatedLan): void {
    const { rng, lan: options } = this.plan;
    peer.receiverIndex = peer.processNumber;
    peer.signer = deterministicSigner(rng, `${peer.processNumber}`);
    const instance = this.spawn(peer, (runtime) =>
      this.factory.lanPeer(runtime, peer, lan.ips(), options?.network),
    );
    lan.updateRecord(peer, 1);
    this.serviceStarted(peer, instance);
  }

  private startSeed(seed: SeedMember, keepsState: boolean): void {
    if (!keepsState || seed.disk === undefined) {
      seed.disk = this.plan.seed.dataDir ? new SimulatedDisk() : undefined;
      seed.memory = {};
      if (this.decidesByMajority)
        seed.votingKey = seed.signer ?? deterministicSigner(this.plan.rng, `${seed.processNumber}`);
    }
    const listed = keepsState && !seed.disk ? (seed.instance?.node.listedPeers ?? []) : [];
    const peers = listed.map((id) => (this.byId.get(id) as Member).address);
    seed.instance = this.spawn(seed, (runtime) =>
      this.factory.seed(runtime, seed, peers, this.signerOf(seed, true)),
    );
  }

  private startPeer(peer: PeerMember, keepsState: boolean): void {
    if (this.plan.maps?.dataDir && !(keepsState && peer.disk))
      peer.disk = new SimulatedDisk(mapFileHeader);
    const previousStore = keepsState ? peer.peerStore : undefined;
    if (previousStore === undefined) peer.receiverIndex = peer.processNumber;
    if (peer.signer !== undefined) {
      peer.peerStore =
        previousStore?.forNextRun(this.simulator.wallMs) ?? new InMemoryPeerStore(this.limits);
    }
    // A peer with a store is started by the same command as before.
    if (previousStore === undefined)
      peer.knownPeers = this.staticNeighborsOf(peer) ?? this.joinPointFor(peer);
    if (this.isMesh) {
      const known = peer.peerStore?.peers ?? [];
      peer.metPeers = new MetPeers(new Set([...known, ...peer.knownPeers].map(({ id }) => id)));
    }
    const lastNumber = keepsState ? (peer.instance?.node.gossip.lastNumber ?? 0) : 0;
    const classicShare = this.plan.agent?.classic ?? 0;
    peer.isClassic = classicShare > 0 && this.random.fraction() < classicShare;
    if (peer.isClassic) return this.startClassicRelay(peer, lastNumber);
    const instance = this.spawn(peer, (runtime) => this.factory.peer(runtime, peer, lastNumber));
    this.serviceStarted(peer, instance);
  }

  private startClassicRelay(peer: PeerMember, lastNumber: number): void {
    peer.monitor = undefined;
    peer.instance = this.spawn(peer, (runtime) =>
      this.factory.classicRelay(runtime, peer, lastNumber),
    );
    for (const listener of this.onClassicRelayStarted) listener(peer);
  }

  private serviceStarted(peer: PeerMember, instance: SimulatedProcess<ServicePeer>): void {
    peer.instance = instance;
    watchInvariants(instance);
    for (const listener of this.onPeerStarted) listener(peer, instance.node);
  }

  private spawn<N extends Peer | Seed>(
    member: Member,
    make: (runtime: Runtime) => N,
  ): SimulatedProcess<N> {
    const { address, role, signer } = member;
    const recorder = (entry: LogEntry) => {
      member.monitor?.record(entry.record);
      this.recorder(member, entry);
    };
    const shared = this.plan.isClosed ? ['secret'] : undefined;
    const secrets = this.lan?.secretsOf(member) ?? shared;
    const start = (process: SimulatedProcess) => {
      process.clock.jump(member.clockErrorMs);
      return make(process);
    };
    return this.simulator.spawn(address, start, role, recorder, signer?.fingerprint, secrets);
  }

  /**
   * The peer through which another joins a mesh: a random running one. It is reachable if possible,
   * so that each side of a split gains members.
   */
  private joinPointFor(joiner: PeerMember): PeerMember[] {
    if (!this.isMesh) return [];
    const running = this.running(this.peers);
    const reachable = running.filter((other) => this.simulator.isReachable(joiner, other));
    const [joinPoint] = this.random.shuffle(reachable.length > 0 ? reachable : running);
    return joinPoint === undefined ? [] : [joinPoint];
  }
}
