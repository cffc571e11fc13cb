/**
 * The present state of a local network. Each node is a `LoggedNode`, as on the page; this file adds
 * what concerns several nodes: whether the network has formed, and how it handled each death. All
 * times are milliseconds since the epoch by the clock of one machine, so they can be subtracted.
 *
 * The inputs are log entries and the exits of processes, which the log of a killed node cannot
 * show. Old deaths and dead peers are forgotten, so memory stays bounded however long it runs.
 */
import { type NodeId, parseAddress } from '@hearsay/common/address';
import type { LogEntry } from '@hearsay/common/log/log-line';
import type { NeighborLoss } from '@hearsay/common/reasons';
import { connectedParts } from '@hearsay/web/model/headline';
import { LoggedNode } from '@hearsay/web/model/logged-node';
import type { NetworkEvent } from '@hearsay/web/model/network-event';
import { eventOfEntry } from '@hearsay/web/read/log-line-event';
import { DeliveryTracker } from './delivery-tracker.js';

/** The delivery of a message is evaluated at this age, when all logs about it have been read. */
const evaluationDelayMs = 6_000;
/**
 * A message reaches all peers in a few milliseconds. The rest of this time is for slow machines.
 */
const deliveryTimeMs = 1_000;
/** Only this many dead peers are kept, so that they do not fill the table of a long run. */
const deadPeersMax = 8;
const deathsMax = 1_000;
/** A live neighbor can be lost for other reasons, for example because it has moved. */
const foundDead: NeighborLoss = 'dead';

/** With `ranked`, seeds list the peers, which choose their neighbors. In a `mesh` all connect. */
export type Overlay = 'ranked' | 'mesh';

export class LocalNode extends LoggedNode {
  /** How its process has ended: `killed` by a signal, or `ended` by itself. */
  exitKind: 'killed' | 'ended' | undefined;
  /** When a peer was first reported as dead, unless it has returned since. */
  reportedMs: number | undefined;
}

/** In a mesh, the neighbors of a peer take the place of the seeds, and there are no reports. */
export class Death {
  reportedMs: number | undefined;
  /** When the last of its neighbors dropped it. */
  droppedMs: number | undefined;
  /** When it logged again, if it had only been suspended. */
  returnedMs: number | undefined;
  /** The times at which each seed has removed it. A correct seed does that once. */
  readonly removals = new Map<NodeId, number[]>();
  /** The number of reports about it that each seed has logged. */
  readonly reportCounts = new Map<NodeId, number>();

  /**
   * @param how is `silent` if the death is known only because a seed has removed the peer.
   * @param listedAt the seeds that listed the peer when it died.
   */
  constructor(
    readonly peer: NodeId,
    readonly how: 'killed' | 'ended' | 'stopped' | 'silent',
    readonly atMs: number,
    readonly listedAt: readonly NodeId[],
  ) {}
}

export class NetworkState {
  readonly seeds = new Map<NodeId, LocalNode>();
  readonly peers = new Map<NodeId, LocalNode>();
  readonly deliveries = new DeliveryTracker();
  /** The oldest comes first. Deaths of peers that have returned are included. */
  readonly deaths: Death[] = [];
  /** This is undefined until the network has formed. */
  formedMs: number | undefined;
  private readonly currentDeaths = new Map<NodeId, Death>();
  private forgottenTotals = { made: 0, received: 0, duplicates: 0, reports: 0 };

  /** @param expectedPeers the number of peers in a complete network. */
  constructor(
    private readonly expectedPeers = 0,
    readonly overlay: Overlay = 'ranked',
  ) {}

  get isMesh(): boolean {
    return this.overlay === 'mesh';
  }

  /** The entries of one node must come in order. */
  apply(entry: LogEntry): void {
    const event = eventOfEntry(entry);
    const { address, role } = entry;
    const nodes = role === 'seed' ? this.seeds : this.peers;
    if (event.kind === 'start') {
      const known = nodes.get(address);
      // A running node repeats its first line at the top of each new log file.
      if (known?.started.process === event.process && known?.exitKind === undefined) return;
      if (parseAddress(address).ok) nodes.set(address, new LocalNode(address, role));
    }
    const node = nodes.get(address);
    // A node that has stopped keeps its last list and neighbors, just as a killed one does.
    if (node === undefined || event.kind === 'stop') return;
    this.applyAcrossNodes(node, event);
    node.apply(event);
  }

  recordExit(address: NodeId, how: 'killed' | 'ended', atMs: number): void {
    const node = this.peers.get(address) ?? this.seeds.get(address);
    if (node === undefined) return;
    node.exitKind = how;
    if (node.role === 'seed') return;
    this.recordDeath(address, how, atMs);
    const forgotten = [...this.peers.values()]
      .filter((one) => one.exitKind)
      .slice(0, -deadPeersMax);
    this.forgottenTotals = this.totals(forgotten);
    for (const { name } of forgotten) this.peers.delete(name);
  }

  /** Returns the existing record if the death is already known. */
  recordDeath(peer: NodeId, how: Death['how'], atMs: number): Death {
    const known = this.currentDeaths.get(peer);
    if (known !== undefined) return known;
    const death = new Death(peer, how, atMs, this.nodesListing(peer));
    if (how === 'silent') death.reportedMs = this.peers.get(peer)?.reportedMs;
    this.currentDeaths.set(peer, death);
    const oldest = this.deaths.push(death) > deathsMax ? this.deaths.shift() : undefined;
    if (oldest && oldest.returnedMs === undefined) this.currentDeaths.delete(oldest.peer);
    return death;
  }

  /** Updates what depends on the time. */
  tick(nowMs: number): void {
    if (this.formedMs === undefined && this.isComplete) this.formedMs = nowMs;
    this.evaluateDeliveries(nowMs - evaluationDelayMs);
  }

  /** Evaluates the remaining messages, except those that were still in flight at the end. */
  finish(endMs: number): void {
    this.evaluateDeliveries(endMs - deliveryTimeMs);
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
      return peers.every(({ open }) => open.neighbor.size === others);
    }
    const isListed = ({ name, seeds, hasTriedSeeds }: LocalNode) =>
      hasTriedSeeds &&
      this.runningSeeds().every((seed) => !seeds.has(seed.name) || seed.open.listed.has(name));
    return peers.every(isListed) && countParts(peers) <= 1;
  }

  /** Whether a peer is the only path between some others, so that its death would split them. */
  isOnlyPath(peer: NodeId): boolean {
    const peers = this.runningPeers();
    return countParts(peers.filter(({ name }) => name !== peer)) > countParts(peers);
  }

  /**
   * Whether the network is complete and every peer has sent a message. Before that, its neighbors
   * do not report its death, and the seeds may take a minute to notice it.
   */
  get isSettled(): boolean {
    const haveAllSent = this.runningPeers().every(({ counters }) => counters.made > 0);
    return this.formedMs !== undefined && haveAllSent && this.isComplete;
  }

  /** Adds up the counters of all peers, including the dead and forgotten ones. */
  totals(peers: Iterable<LocalNode> = this.peers.values()) {
    const totals = { ...this.forgottenTotals };
    for (const { counters } of peers)
      for (const key of Object.keys(totals) as (keyof typeof totals)[])
        totals[key] += counters[key];
    return totals;
  }

  /** The text in the `state` column of the tables. */
  stateOf({ name, role, exitKind, joinedMs }: LocalNode) {
    const death = this.currentDeaths.get(name);
    if (death !== undefined && this.removedMs(death) !== undefined) return 'removed';
    if (death?.reportedMs !== undefined) return 'reported';
    if (exitKind !== undefined) return exitKind;
    if (this.runningPeers().some(({ open }) => open.strike.has(name))) return 'silent';
    return role === 'peer' && joinedMs === undefined ? 'joining' : 'running';
  }

  /** When the last running node that listed the peer removed it; undefined while one lists it. */
  removedMs({ listedAt, removals }: Death): number | undefined {
    const isListed = listedAt.some((node) => this.isRunning(node) && !removals.has(node));
    const firstTimes = [...removals.values()].map(([atMs]) => atMs as number);
    return isListed || removals.size === 0 ? undefined : Math.max(...firstTimes);
  }

  /** The peers that a seed has removed at this time or later. */
  removedPeers(sinceMs = 0): NodeId[] {
    const isRemoved = ({ removals }: Death) =>
      Math.max(...[...removals.values()].flat()) >= sinceMs;
    return [...new Set(this.deaths.filter(isRemoved).map(({ peer }) => peer))];
  }

  /** How a death was handled, as the summary and soak print it. Null means that it never was. */
  outcomeOf(death: Death) {
    const after = (atMs: number | undefined) => (atMs === undefined ? null : atMs - death.atMs);
    return {
      reportedAfterMs: after(death.reportedMs),
      removedAfterMs: after(this.removedMs(death)),
      listedAt: death.listedAt.length,
      removedAt: death.removals.size,
    };
  }

  /** The seeds that a peer is registered with. For a dead peer, their own logs are asked. */
  seedsOf({ name, exitKind, seeds }: LocalNode): NodeId[] {
    return exitKind === undefined ? [...seeds] : this.nodesListing(name);
  }

  /** The neighbors of a peer. For a dead peer, they are the peers that have not yet dropped it. */
  neighborsOf({ name, exitKind, open }: LocalNode): NodeId[] {
    return exitKind === undefined ? [...open.neighbor.keys()] : this.nodesListing(name, true);
  }

  /** All running peers and their neighbors. */
  get knownPeers(): ReadonlySet<NodeId> {
    return new Set(
      this.runningPeers().flatMap(({ name, open }) => [name, ...open.neighbor.keys()]),
    );
  }

  runningSeeds(): LocalNode[] {
    return [...this.seeds.values()].filter(({ name }) => this.isRunning(name));
  }

  runningPeers(): LocalNode[] {
    return [...this.peers.values()].filter(({ name }) => this.isRunning(name));
  }

  private isRunning(name: NodeId): boolean {
    const node = this.peers.get(name) ?? this.seeds.get(name);
    return node !== undefined && node.exitKind === undefined && !this.currentDeaths.has(name);
  }

  /** The running seeds that list a peer, or the running peers that have it as a neighbor. */
  private nodesListing(peer: NodeId, asNeighbor = this.isMesh): NodeId[] {
    const nodes = asNeighbor ? this.runningPeers() : this.runningSeeds();
    const relation = asNeighbor ? 'neighbor' : 'listed';
    return nodes.filter(({ open }) => open[relation].has(peer)).map(({ name }) => name);
  }

  /** A message is due at the peers that had joined and have logged since, so were not suspended. */
  private evaluateDeliveries(untilMs: number): void {
    this.deliveries.evaluate(this.formedMs ?? untilMs, untilMs, (atMs) =>
      this.runningPeers()
        .filter(
          ({ joinedMs, lastMs }) => joinedMs !== undefined && joinedMs <= atMs && atMs <= lastMs,
        )
        .map(({ name }) => name),
    );
  }

  /** Must be called before the node has applied the event. */
  private applyAcrossNodes(node: LocalNode, event: NetworkEvent): void {
    const { kind, atMs, other = '', reason } = event;
    const own = this.currentDeaths.get(node.name);
    if (own !== undefined && node.exitKind === undefined && atMs > own.atMs) {
      own.returnedMs = atMs;
      node.reportedMs = undefined;
      this.currentDeaths.delete(node.name);
    }
    if (kind === 'send' || kind === 'receive') return this.deliveries.add(event);
    const peer = this.peers.get(other);
    const isNoticedInMesh = kind === 'unlink' && this.isMesh;
    // If a removal is the first sign of a death, the peer's last line is its last sign of life.
    if (peer !== undefined && (kind === 'remove' || (isNoticedInMesh && reason === foundDead)))
      this.recordDeath(other, 'silent', peer.lastMs);
    if (kind === 'report' && peer !== undefined) peer.reportedMs ??= atMs;
    const death = this.currentDeaths.get(other);
    if (death === undefined) return;
    const { removals, reportCounts } = death;
    if (kind === 'report') death.reportedMs ??= atMs;
    if (kind === 'arrival') reportCounts.set(node.name, (reportCounts.get(node.name) ?? 0) + 1);
    if (kind === 'unlink') death.droppedMs = atMs;
    if (kind === 'remove' || isNoticedInMesh)
      removals.set(node.name, [...(removals.get(node.name) ?? []), atMs]);
  }
}

function countParts(peers: readonly LocalNode[]): number {
  const isLinked = (one: LocalNode, other: LocalNode) => one.open.neighbor.has(other.name);
  const neighborsOf = (peer: LocalNode) =>
    peers.filter((other) => isLinked(peer, other) || isLinked(other, peer));
  return connectedParts(peers, neighborsOf).length;
}
