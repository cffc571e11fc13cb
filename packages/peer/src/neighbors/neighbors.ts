/**
 * The neighbors of a peer: connecting, accepting, replacing and removing them. These rules keep the
 * number of connections stable and the network connected (docs/PROTOCOL.md, Overlay):
 * - a new peer picks `neighborsMin` neighbors by rank, and accepts up to `neighborsMax`;
 * - a lost neighbor is replaced by the end that dialed it, or by an end that has too few left;
 * - two peers have one connection: if both dial at the same time, that of the smaller address
 *   stays;
 * - once a liveness interval, for an hour, a peer tries a lost neighbor again, which heals
 *   partitions. If it was replaced meanwhile, the peer closes another connection;
 * - a neighbor whose connection closes before it answers a liveness request, or several times soon
 *   after it opened, is removed.
 */
import {
  type Address,
  addressOf,
  formatAddress,
  isWildcardIp,
  type NodeId,
} from '@hearsay/common/address';
import type { Fingerprint } from '@hearsay/common/fingerprint';
import type { LogRecord } from '@hearsay/common/log/records';
import type { Connection } from '@hearsay/common/node/connections';
import { encode } from '@hearsay/common/protocol/codec';
import type { Message } from '@hearsay/common/protocol/message';
import type { ConnectRefusal, NeighborLoss } from '@hearsay/common/reasons';
import type { PeerContext } from '../context.js';
import { banKeyOf } from '../trust/ban-list.js';
import { AdmissionPolicy } from './admission-policy.js';
import { CandidatePool } from './candidate-pool.js';
import { ConnectAttempt, type ConnectOutcome } from './connect-attempt.js';
import { type DegreePolicy, FullMeshDegree, StableDegree } from './degree-policy.js';
import type { Discovery } from './discovery.js';
import { Neighbor, type NeighborConnectionEvents, type NeighborSource } from './neighbor.js';
import type { NeighborSelector } from './neighbor-selector.js';

export interface NeighborEvents {
  received(text: string, source: NeighborSource): void;
  added(neighbor: Neighbor): void;
  removed(neighbor: Neighbor): void;
  /** The connection closed, but the node is still a neighbor. */
  disconnected(neighbor: Neighbor): void;
  reconnected(neighbor: Neighbor): void;
  /** The names of the extensions to offer over a new connection. */
  extensionsFor(neighbor: Neighbor): readonly string[];
}

/** A neighbor, or a classic program that gossips by datagram. */
type Offender = Pick<Neighbor, 'id' | 'banKey'>;

export class Neighbors {
  private readonly all = new Map<NodeId, Neighbor>();
  private readonly attempts = new Map<NodeId, ConnectAttempt>();
  private readonly candidates: CandidatePool;
  private readonly admission: AdmissionPolicy;
  private readonly degreePolicy: DegreePolicy;
  private readonly connectionEvents: NeighborConnectionEvents;
  /** Whether this peer is leaving the network. */
  hasLeft = false;

  constructor(
    private readonly context: PeerContext,
    selector: NeighborSelector,
    private readonly discovery: Discovery,
    private readonly events: NeighborEvents,
  ) {
    this.candidates = new CandidatePool(context, selector, () => this.connectMore());
    this.admission = new AdmissionPolicy(context, discovery, this.all, this.attempts);
    this.connectionEvents = {
      received: events.received,
      connectionClosed: (source) => this.connectionClosed(source),
    };
    const { isFullMesh, neighborsMin } = context.settings;
    this.degreePolicy = isFullMesh === true ? new FullMeshDegree() : new StableDegree(neighborsMin);
  }

  get size(): number {
    return this.all.size;
  }

  /** Whether a connect request of this peer waits for its answer. */
  get isConnecting(): boolean {
    return this.attempts.size > 0;
  }

  /** Oldest first. */
  list(): Iterable<Neighbor> {
    return this.all.values();
  }

  ids(): Iterable<NodeId> {
    return this.all.keys();
  }

  has(id: NodeId): boolean {
    return this.all.has(id);
  }

  get(id: NodeId): Neighbor | undefined {
    return this.all.get(id);
  }

  /** The connected neighbor with a key. */
  neighborWithKey(fingerprint: Fingerprint): NodeId | undefined {
    for (const neighbor of this.all.values()) {
      if (neighbor.fingerprint === fingerprint && neighbor.connection !== undefined)
        return neighbor.id;
    }
    return undefined;
  }

  /** Also called when it is time to try failed candidates again. */
  knownPeersChanged(): void {
    for (const neighbor of this.all.values()) this.admission.updateListed(neighbor);
    this.connectMore();
  }

  /** Tries some of these peers in turn, as if they were neighbors that a partition cut off. */
  foundAfterPartition(peers: readonly NodeId[]): void {
    const { random, settings } = this.context;
    for (const id of random.shuffle(peers).slice(0, settings.neighborsMin))
      this.candidates.queueReconnect(id);
  }

  /** These peers are connected to a neighbor, so they are alive. */
  namedByNeighbor(peers: readonly NodeId[]): void {
    this.candidates.shortenBackoffs(peers);
    this.connectMore();
  }

  /** Dials as many candidates as neighbors are missing. */
  connectMore(): void {
    if (this.hasLeft) return;
    const { knownPeers } = this.discovery;
    this.degreePolicy.updateKnownPeers(knownPeers, (id) => this.all.has(id));
    const wanted = Math.min(
      this.degreePolicy.missingCount(this.size),
      this.admission.ownCapacity(),
    );
    const isEligible = (id: NodeId) => !this.isNeighborOrPending(id) && !this.isBanned(id);
    const count = wanted - this.admission.pendingCount();
    for (const id of this.candidates.pick(knownPeers, isEligible, count)) this.startAttempt(id);
    const isStuck = wanted > 0 && this.attempts.size === 0;
    this.discovery.setNeedsPeers?.(this.degreePolicy.needsPeers(this.size) || isStuck);
  }

  /**
   * Dials the next peer of the reconnect queue: a dead neighbor, or a peer found after a partition.
   * Called once a liveness interval.
   */
  retryLost(): void {
    if (this.hasLeft) return;
    // Places are reserved for pending attempts.
    if (this.admission.ownCapacity() <= this.admission.pendingCount()) return;
    const id = this.candidates.nextLost((lost) => !this.isNeighborOrPending(lost));
    if (id !== undefined) this.startAttempt(id);
  }

  redial(neighbor: Neighbor): void {
    if (neighbor.kind === 'hearsay' && !this.attempts.has(neighbor.id))
      this.startAttempt(neighbor.id);
  }

  /** The neighbor answered a liveness request. */
  answered(neighbor: Neighbor): void {
    neighbor.answered();
    if (neighbor.isProven) this.candidates.clearBackoff(neighbor.id);
  }

  /** Removes a neighbor, and replaces it if this end dialed it. */
  remove(neighbor: Neighbor, reason: NeighborLoss): void {
    if (this.all.get(neighbor.id) !== neighbor) return;
    if (neighbor.isDialedByUs) this.degreePolicy.connectionLost();
    // Unlisted peers are never picked, so there is nothing to remember.
    if (!neighbor.isUnlisted) this.candidates.recordLeft(neighbor);
    this.close(neighbor, reason);
    this.connectMore();
  }

  /** Removes a neighbor that seems dead, but keeps trying it: a partition looks the same. */
  removeDead(neighbor: Neighbor): void {
    // A full mesh picks it again anyway.
    if (this.context.settings.isFullMesh !== true) this.candidates.recordDead(neighbor);
    this.remove(neighbor, 'dead');
  }

  /** Bans a neighbor after too many offences, or at once after a severe one. */
  recordOffence(offender: Offender | undefined, reason: string, isSevere = false): void {
    if (offender === undefined) return;
    const forMs = this.context.banList.recordOffence(offender.banKey, isSevere);
    if (forMs === undefined) return;
    this.context.runtime.record({ event: 'shut-out', peer: offender.id, reason, forMs });
    const neighbor = this.all.get(offender.id);
    if (neighbor !== undefined) this.remove(neighbor, 'shut out');
  }

  private close(neighbor: Neighbor, reason: NeighborLoss): void {
    const { id } = neighbor;
    this.all.delete(id);
    this.attempts.get(id)?.cancel();
    this.attempts.delete(id);
    neighbor.end();
    this.logChange(neighbor, { event: 'neighbor-lost', neighbor: id, reason });
    this.events.removed(neighbor);
  }

  /** Others can connect and disconnect at will, so such records are limited. */
  private logChange({ isDialedByUs }: Neighbor, record: LogRecord): void {
    if (isDialedByUs) this.context.runtime.record(record);
    else this.context.log.writeRequired(record);
  }

  /** Closes one connection that this end dialed, other than the one given or a fixed one. */
  private trimConnections(kept: Neighbor): void {
    const { random, settings } = this.context;
    if (this.size <= settings.neighborsMin) return;
    const surplus = [...this.all.values()].filter(
      (neighbor) => neighbor !== kept && neighbor.isDialedByUs && neighbor.connection !== undefined,
    );
    const chosen = random.shuffle(surplus).find(({ id }) => !this.discovery.fixedIds?.includes(id));
    if (chosen !== undefined) this.releaseSurplus(chosen);
  }

  /** Removes a neighbor for want of a place. The other end replaces it if it dialed. */
  private releaseSurplus(surplus: Neighbor): void {
    const { connection } = surplus;
    const text = encode({ kind: 'connect-refused', reason: 'surplus' });
    if (connection !== undefined) this.context.connections.send(connection, text);
    if (!surplus.isUnlisted) this.candidates.pause(surplus.id);
    this.close(surplus, 'surplus');
  }

  /** This peer's last place was taken while it waited for the answer to its own request. */
  private refuseFull(connection: Connection | undefined): void {
    if (connection === undefined) return;
    this.context.connections.send(connection, encode({ kind: 'connect-refused', reason: 'full' }));
    this.context.connections.close(connection);
  }

  /** Removes an unlisted neighbor if all places are taken. @returns whether there is a place. */
  private makeRoom(): boolean {
    if (this.size < this.context.settings.neighborsMax) return true;
    const [unlisted] = this.admission.unlistedNeighbors();
    if (unlisted !== undefined) this.releaseSurplus(unlisted);
    return unlisted !== undefined;
  }

  /** Says goodbye to all neighbors, and replaces none. Without that they would report a death. */
  leave(): void {
    this.hasLeft = true;
    for (const attempt of this.attempts.values()) attempt.cancel();
    this.attempts.clear();
    const neighbors = [...this.all.values()];
    this.all.clear();
    const goodbye = encode({ kind: 'connect-refused', reason: 'leaving' });
    for (const neighbor of neighbors) {
      if (neighbor.connection !== undefined) {
        this.context.connections.send(neighbor.connection, goodbye);
        this.context.connections.close(neighbor.connection);
      }
      this.events.removed(neighbor);
    }
  }

  // Connect requests of others

  handleRequest(connection: Connection, request: Message & { kind: 'connect-request' }): void {
    const { banList, knownKeys, connections } = this.context;
    const { fingerprint, kind } = connection;
    const socketIp = connection.remote?.ip ?? request.from.ip;
    // A classic program does not know its own IP.
    const hasUnknownIp = kind === 'classic' || isWildcardIp(request.from.ip);
    const address = { ip: hasUnknownIp ? socketIp : request.from.ip, port: request.from.port };
    const id = formatAddress(address);
    const isBanned = banList.isBanned(banKeyOf(socketIp, id, fingerprint));
    knownKeys.recordClaim(id, fingerprint);
    const refusal = this.hasLeft
      ? 'leaving'
      : isBanned
        ? 'shut out'
        : (knownKeys.refusalReason(id, fingerprint) ?? this.admission.refusalReason(id, kind));
    if (refusal !== undefined) return this.refuseRequest(connection, id, kind, refusal);
    connections.send(connection, encode({ kind: 'connect-accepted' }));
    const own = kind === 'hearsay' ? connection : undefined;
    this.addOrReconnect(address, kind, false, own, connection.from);
    this.connectMore();
  }

  private refuseRequest(
    connection: Connection,
    id: NodeId,
    kind: Neighbor['kind'],
    reason: ConnectRefusal,
  ): void {
    const { connections, log, knownKeys } = this.context;
    if (kind === 'hearsay')
      connections.send(connection, encode({ kind: 'connect-refused', reason }));
    connections.close(connection);
    log.write({ event: 'neighbor-refused', neighbor: id, reason, by: 'us' });
    // Another key is known for that address, so the requester is not the node there.
    const known = knownKeys.keyAt(id);
    if (known !== undefined && known !== connection.fingerprint) return;
    // The seeds may not have listed it yet. Then it is accepted when it tries again.
    if (reason === 'full') return this.discovery.refreshSoon(id);
    // It announced the address of a neighbor: find out which node answers there.
    if (kind !== 'hearsay' || this.attempts.has(id)) return;
    if (this.all.get(id)?.takeIdentityCheck() === true) this.startAttempt(id);
  }

  // Connect requests of this peer

  private isBanned(id: NodeId): boolean {
    const { banList, knownKeys } = this.context;
    if (banList.isEmpty) return false;
    return banList.isBanned(banKeyOf(addressOf(id).ip, id, knownKeys.keyAt(id)));
  }

  private isNeighborOrPending(id: NodeId): boolean {
    return this.all.has(id) || this.attempts.has(id);
  }

  private startAttempt(id: NodeId): void {
    const hasTag = !this.candidates.omitsTag(id);
    const attempt = new ConnectAttempt(this.context, addressOf(id), hasTag, (outcome) => {
      this.attempts.delete(id);
      this.handleOutcome(attempt, outcome);
      this.connectMore();
    });
    this.attempts.set(id, attempt);
  }

  private handleOutcome({ id, address }: ConnectAttempt, outcome: ConnectOutcome): void {
    const known = this.all.get(id);
    switch (outcome.kind) {
      case 'hearsay':
        return this.addOrReconnect(address, 'hearsay', true, outcome.connection, id);
      case 'classic':
        // This was only an identity check.
        if (known?.kind === 'classic') return;
        if (this.context.settings.refusesClassic)
          return this.candidates.recordFailure(id, 'classic');
        return this.addOrReconnect(address, 'classic', true, undefined, id);
      case 'refused':
        if (outcome.reason !== 'duplicate' && known !== undefined)
          return this.remove(known, `refused: ${outcome.reason}`);
        // Both ends dialed: the other connection stays.
        if (outcome.reason === 'duplicate' && known === undefined)
          this.degreePolicy.connectionReplaced();
        return this.candidates.recordRefusal(id, outcome.reason);
      case 'failed':
        // Whether a neighbor is dead is for `Liveness` to find out.
        if (known === undefined) this.candidates.recordFailure(id, outcome.reason, this.size === 0);
    }
  }

  /** Both ends have agreed: adds a neighbor, or gives a known one its new connection. */
  private addOrReconnect(
    address: Address,
    kind: 'hearsay' | 'classic',
    isDialedByUs: boolean,
    connection: Connection | undefined,
    from: string,
  ): void {
    const id = formatAddress(address);
    const before = this.all.get(id);
    // If both ends dialed, this is the connection of the smaller address, which stays.
    this.attempts.get(id)?.cancel();
    this.attempts.delete(id);
    if (before === undefined && !this.makeRoom()) return this.refuseFull(connection);
    const wasDialedByUs = before?.isDialedByUs === true;
    // From now on the other end replaces this connection, so this end needs another.
    if (wasDialedByUs && !isDialedByUs) this.degreePolicy.connectionLost();
    const isSame = before?.kind === kind && before.fingerprint === connection?.fingerprint;
    const neighbor = isSame
      ? before
      : new Neighbor(this.context, address, kind, isDialedByUs, this.connectionEvents);
    if (neighbor !== before) before?.end();
    neighbor.isDialedByUs = isDialedByUs;
    neighbor.isUnlisted = before?.isUnlisted !== false;
    this.admission.updateListed(neighbor);
    this.all.set(id, neighbor);
    const wasLost = this.candidates.isLost(id);
    this.candidates.recordAccepted(id);
    if (connection !== undefined) this.attachConnection(connection, neighbor);
    if (neighbor === before) return this.events.reconnected(neighbor);
    if (isDialedByUs && !wasDialedByUs && !this.degreePolicy.connectionReplaced() && wasLost)
      this.trimConnections(neighbor);
    const dialedBy = isDialedByUs ? 'us' : 'it';
    this.logChange(neighbor, { event: 'neighbor', neighbor: id, kind, dialedBy, from });
    if (before !== undefined) this.events.removed(before);
    this.events.added(neighbor);
    this.discovery.setNeedsPeers?.(this.degreePolicy.needsPeers(this.size));
  }

  private attachConnection(connection: Connection, neighbor: Neighbor): void {
    neighbor.connected(connection);
    this.context.connections.retain(connection);
    neighbor.offer(this.events.extensionsFor(neighbor));
  }

  /** A closed connection does not mean a dead neighbor (A11): it is dialed again. */
  private connectionClosed({ neighbor, connection }: NeighborSource): void {
    if (neighbor.connection !== connection) return;
    const hasHeld = neighbor.disconnected();
    if (!neighbor.hasAnswered) return this.remove(neighbor, 'closed before it answered');
    if (neighbor.shortConnections >= this.context.limits.brokenLinksMax) {
      return this.remove(neighbor, 'connection breaks again and again');
    }
    // If it closed soon, dial again only at the next liveness request.
    if (neighbor.isDialedByUs && hasHeld) this.redial(neighbor);
    this.events.disconnected(neighbor);
  }
}
