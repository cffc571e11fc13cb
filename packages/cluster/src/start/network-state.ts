/**
 * The state of a network as its log files show it. `status` records bring each node's counters
 * about once a second; the events between them keep the state current.
 *
 * The only other input is the exit of a process, which the log of a killed node cannot show.
 */
import { type NodeId, parseAddress } from '@hearsay/common/address';
import type { LogEntry } from '@hearsay/common/log/log-line';
import { type Death, Deaths, removedEverywhereMs } from './deaths.js';
import { DeliveryTracker } from './delivery-tracker.js';
import {
  applyToPeer,
  applyToSeed,
  newPeer,
  newSeed,
  type PeerState,
  type SeedState,
} from './node-state.js';

/** Age at which the delivery of a message is evaluated: by then all logs have been read. */
const evaluationDelayMs = 6_000;
/**
 * Time for a message to reach all peers. It takes a few milliseconds; the rest is for slow
 * machines.
 */
const deliveryTimeMs = 1_000;
/** Rows of dead peers, so that they do not fill the table of a long run. */
const deadRowsMax = 8;

/**
 * `ranked`: seeds list the peers, which choose their neighbors. `mesh`: every peer connects to
 * every other.
 */
export type Overlay = 'ranked' | 'mesh';

interface Totals {
  made: number;
  received: number;
  duplicates: number;
  reports: number;
}

export class NetworkState {
  readonly seeds = new Map<NodeId, SeedState>();
  readonly peers = new Map<NodeId, PeerState>();
  readonly deliveries = new DeliveryTracker();
  readonly deaths = new Deaths();
  /** Undefined until the network has formed. */
  formedMs: number | undefined;
  /** Counters of peers whose rows were dropped. */
  private readonly droppedTotals: Totals = { made: 0, received: 0, duplicates: 0, reports: 0 };

  /** @param expectedPeers the number of peers in a complete network. */
  constructor(
    private readonly expectedPeers: number,
    readonly overlay: Overlay = 'ranked',
  ) {}

  get isMesh(): boolean {
    return this.overlay === 'mesh';
  }

  /** Applies one log entry. Entries of one node must come in order. */
  apply(entry: LogEntry): void {
    const { record } = entry;
    if (!parseAddress(entry.address).ok) return;
    if (record.event === 'seed-started') this.seeds.set(entry.address, newSeed(entry, record));
    if (record.event === 'peer-started') this.peers.set(entry.address, newPeer(entry, record));
    const seed = entry.role === 'seed' ? this.seeds.get(entry.address) : undefined;
    if (seed !== undefined) {
      if (record.event === 'removed') this.recordRemoval(record.peer, seed.address, entry.wallMs);
      applyToSeed(seed, entry);
    }
    const peer = entry.role === 'peer' ? this.peers.get(entry.address) : undefined;
    if (peer !== undefined) {
      this.applyAcrossNodes(peer, entry);
      applyToPeer(peer, entry);
    }
  }

  /** A process has exited. `killed`: by a signal. */
  recordExit(address: NodeId, how: 'killed' | 'ended', wallMs: number): void {
    const node = this.peers.get(address) ?? this.seeds.get(address);
    if (node === undefined) return;
    node.exitKind = how;
    if (node.role === 'seed') return;
    this.deaths.recordDeath(address, how, wallMs, this.nodesListing(address));
    const [oldest, ...others] = [...this.peers.values()].filter(
      (peer) => peer.exitKind !== undefined,
    );
    if (oldest === undefined || others.length < deadRowsMax) return;
    addTo(this.droppedTotals, oldest);
    this.peers.delete(oldest.address);
  }

  /** This program has just killed or stopped a peer. */
  recordDeath(address: NodeId, how: 'killed' | 'stopped', wallMs: number): Death {
    return this.deaths.recordDeath(address, how, wallMs, this.nodesListing(address));
  }

  /** Updates what depends on the time. */
  tick(nowMs: number): void {
    if (this.formedMs === undefined && this.isComplete) this.formedMs = nowMs;
    this.evaluateDeliveries(nowMs - evaluationDelayMs);
  }

  /** Evaluates the remaining messages, except those still in flight at the end. */
  finish(endMs: number): void {
    this.evaluateDeliveries(endMs - deliveryTimeMs);
  }

  /**
   * Whether the network is complete and every peer has sent a message. Before that, its neighbors
   * do not report its death (docs/PROTOCOL.md, Overlay), and the seeds may take a minute to notice
   * it.
   */
  get isSettled(): boolean {
    const haveAllSent = this.runningPeers().every(({ made }) => made > 0);
    return this.formedMs !== undefined && this.isComplete && haveAllSent;
  }

  /** Sums over all peers, dead ones included. */
  totals(): Readonly<Totals> {
    const totals = { ...this.droppedTotals };
    for (const peer of this.peers.values()) addTo(totals, peer);
    return totals;
  }

  private evaluateDeliveries(untilMs: number): void {
    const sinceMs = this.formedMs ?? untilMs;
    this.deliveries.evaluate(sinceMs, untilMs, (atMs) => this.participantsAt(atMs));
  }

  /** The `state` column of the tables. */
  stateOf(node: SeedState | PeerState): string {
    const death = node.role === 'peer' ? this.deaths.of(node.address) : undefined;
    if (death !== undefined && this.removedMs(death) !== undefined) return 'removed';
    if (death?.reportedMs !== undefined) return 'reported';
    if (node.exitKind !== undefined) return node.exitKind;
    if (this.runningPeers().some((peer) => peer.strikes.has(node.address))) return 'silent';
    return node.role === 'peer' && node.joinedMs === undefined ? 'joining' : 'running';
  }

  /** When the last running node that listed the peer removed it. */
  removedMs(death: Death): number | undefined {
    return removedEverywhereMs(death, (listedBy) => this.isRunning(listedBy));
  }

  /** The running nodes that list a peer: seeds, or its neighbors in a mesh. */
  nodesListing(peer: NodeId): NodeId[] {
    if (this.isMesh) return this.peersConnectedTo(peer);
    const seeds = [...this.seeds.values()];
    return seeds
      .filter((seed) => seed.exitKind === undefined && seed.peers.has(peer))
      .map((seed) => seed.address);
  }

  /** Where a peer is registered; for a dead peer, by the seeds' logs. */
  seedsOf(peer: PeerState): ReadonlySet<NodeId> {
    return peer.exitKind === undefined ? peer.seeds : new Set(this.nodesListing(peer.address));
  }

  /** A peer's neighbors; for a dead peer, those that still hold the connection. */
  neighborsOf(peer: PeerState): ReadonlySet<NodeId> {
    return peer.exitKind === undefined
      ? peer.neighbors
      : new Set(this.peersConnectedTo(peer.address));
  }

  /** All running peers and their neighbors. */
  get knownPeers(): ReadonlySet<NodeId> {
    return new Set(this.runningPeers().flatMap((peer) => [peer.address, ...peer.neighbors]));
  }

  runningPeers(): PeerState[] {
    return [...this.peers.values()].filter((peer) => this.isRunning(peer.address));
  }

  /**
   * Whether all expected peers are running and connected. In a mesh each has all others; otherwise
   * each is registered and listed by its seeds, and the overlay is connected.
   */
  get isComplete(): boolean {
    const peers = this.runningPeers();
    if (peers.length < this.expectedPeers) return false;
    if (this.isMesh) {
      const others = this.knownPeers.size - 1;
      return peers.every((peer) => peer.neighbors.size === others);
    }
    return (
      peers.every((peer) => peer.majority !== undefined && this.isListed(peer)) &&
      isConnected(peers)
    );
  }

  private isRunning(address: NodeId): boolean {
    const node = this.peers.get(address) ?? this.seeds.get(address);
    return (
      node !== undefined && node.exitKind === undefined && this.deaths.of(address) === undefined
    );
  }

  private peersConnectedTo(peer: NodeId): NodeId[] {
    const connected = this.runningPeers().filter(({ neighbors }) => neighbors.has(peer));
    return connected.map(({ address }) => address);
  }

  private isListed(peer: PeerState): boolean {
    return [...peer.seeds].every((address) => {
      const seed = this.seeds.get(address);
      return seed === undefined || seed.exitKind !== undefined || seed.peers.has(peer.address);
    });
  }

  /** Peers that had joined at a time and have logged since: a suspended peer has not. */
  private *participantsAt(atMs: number): Iterable<NodeId> {
    for (const peer of this.runningPeers()) {
      const hasJoined = peer.joinedMs !== undefined && peer.joinedMs <= atMs;
      if (hasJoined && peer.lastMs >= atMs) yield peer.address;
    }
  }

  /** Updates what depends on several nodes. */
  private applyAcrossNodes(peer: PeerState, { record, wallMs }: LogEntry): void {
    const death = this.deaths.of(peer.address);
    if (death !== undefined && peer.exitKind === undefined && wallMs > death.atMs) {
      this.deaths.recordReturn(peer.address, wallMs);
      peer.reportedMs = undefined;
    }
    if (record.event === 'gossip-made') {
      this.deliveries.recordMade(record.hash, peer.address, wallMs);
    } else if (record.event === 'gossip-received') {
      this.deliveries.recordReceived(record.hash, peer.address, wallMs);
    } else if (record.event === 'dead-reported') {
      this.deaths.recordReport(record.peer, wallMs);
      const accused = this.peers.get(record.peer);
      if (accused !== undefined) accused.reportedMs ??= wallMs;
    } else if (record.event === 'neighbor-lost' && this.isMesh) {
      // A live neighbor can be lost for other reasons, for example because it has moved.
      const isDead = record.reason === 'dead' || this.deaths.of(record.neighbor) !== undefined;
      if (isDead) this.recordRemoval(record.neighbor, peer.address, wallMs);
    }
  }

  private recordRemoval(address: NodeId, listedBy: NodeId, wallMs: number): void {
    const peer = this.peers.get(address);
    // Nothing reported its death: its last log line is its last sign of life.
    if (peer !== undefined && this.deaths.of(address) === undefined) {
      const death = this.deaths.recordDeath(
        address,
        'silent',
        peer.lastMs,
        this.nodesListing(address),
      );
      death.reportedMs = peer.reportedMs;
    }
    this.deaths.recordRemoval(address, listedBy, wallMs);
  }
}

function addTo(totals: Totals, peer: PeerState): void {
  totals.made += peer.made;
  totals.received += peer.received;
  totals.duplicates += peer.duplicates;
  totals.reports += peer.reports;
}

/** Whether all peers reach each other over neighbors. */
function isConnected(peers: readonly PeerState[]): boolean {
  const unreached = new Map(peers.map((peer) => [peer.address, peer]));
  const reached = peers.slice(0, 1);
  for (const peer of reached) {
    unreached.delete(peer.address);
    for (const other of [...unreached.values()]) {
      if (!peer.neighbors.has(other.address) && !other.neighbors.has(peer.address)) continue;
      unreached.delete(other.address);
      reached.push(other);
    }
  }
  return unreached.size === 0;
}
