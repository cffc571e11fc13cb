/**
 * The neighbors of a peer: connecting, accepting, replacing and removing them. These rules keep the
 * number of connections stable and the network connected:
 * - a new peer picks `neighborsMin` neighbors by rank, and accepts up to `neighborsMax`;
 * - a lost neighbor is replaced by the end that dialed it, or by an end that has too few left. If
 *   both ends replaced it, the number of connections would grow with every death;
 * - two peers have one connection: if both dial at the same time, that of the smaller address
 *   stays;
 * - once a liveness interval, for an hour, a peer tries a lost neighbor again, which heals
 *   partitions. If it was replaced meanwhile, the peer closes another connection;
 * - a connect request in the name of a live neighbor is refused. If that neighbor had dialed this
 *   peer, the peer dials its address, and keeps the node that answers there;
 * - a neighbor whose connection closes before it answers a liveness request, or several times soon
 *   after it opened, is removed;
 * - unlisted peers connected to this peer, and no seed lists them, so an attacker can create any
 *   number of them. They get at most half of the places, and lose these to listed peers and to
 *   those that this peer picks. A peer that was listed once counts as listed from then on, because
 *   a restarted seed has a short list at first.
 */
import { type Address, addressOf, formatAddress, type NodeId } from '@hearsay/common/address';
import { BoundedMap } from '@hearsay/common/bounded-map';
import type { Fingerprint } from '@hearsay/common/fingerprint';
import type { LogRecord } from '@hearsay/common/log/records';
import type { Connection } from '@hearsay/common/node/connections';
import { encode } from '@hearsay/common/protocol/codec';
import type { Message } from '@hearsay/common/protocol/message';
import type { ConnectRefusal, NeighborLoss } from '@hearsay/common/reasons';
import type { PeerContext } from '../context.js';
import { usesRing } from '../settings/options.js';
import { banKeyOf } from '../trust/ban-list.js';
import { CandidatePool } from './candidate-pool.js';
import {
  type Attempt,
  ConnectAttempt,
  type ConnectOutcome,
  confirmClassic,
} from './connect-attempt.js';
import type { Discovery } from './discovery.js';
import type { FirstContactOptions } from './first-contact.js';
import { type ConnectionSource, Neighbor } from './neighbor.js';

export interface NeighborEvents {
  received(text: string, source: ConnectionSource): void;
  added(neighbor: Neighbor): void;
  removed(neighbor: Neighbor): void;
  /** The connection closed, but the node is still a neighbor. */
  disconnected(neighbor: Neighbor): void;
  reconnected(neighbor: Neighbor): void;
  /** Another connection claims to be this neighbor's, so the present one may be broken. */
  doubted(neighbor: Neighbor): void;
  /** A dial has reached a listener, which gave no answer. */
  stalled(id: NodeId, hasClosed: boolean): void;
  /** The names of the extensions to offer over a new connection. */
  extensionsFor(neighbor: Neighbor): readonly string[];
}

/** A neighbor, or a classic program that gossips by datagram. */
type Offender = Pick<Neighbor, 'id' | 'banKey'>;

export class Neighbors {
  private readonly all = new Map<NodeId, Neighbor>();
  private readonly attempts = new Map<NodeId, Attempt>();
  private readonly candidates: CandidatePool;
  /**
   * Classic peers that have sent a connect request, and no liveness reply since. They list this
   * peer whatever became of the request, and would list it twice after a request of its own.
   */
  private readonly classicRequesters: BoundedMap<NodeId, true>;
  /** Peers whose last connection began with a line without the Hearsay tag. */
  private readonly untagged: BoundedMap<NodeId, true>;
  /**
   * The connections that this peer still has to open: those that it picks when it joins, and one
   * for each that it opened and lost. So the number of connections in the network stays the same.
   */
  private owed = 0;
  private hasPicked = false;
  private retryCount = 0;
  /** Whether this peer is leaving the network. */
  hasLeft = false;

  constructor(
    private readonly context: PeerContext,
    private readonly discovery: Discovery,
    private readonly events: NeighborEvents,
  ) {
    this.candidates = new CandidatePool(context, discovery, () => this.connectMore());
    this.classicRequesters = new BoundedMap(context.limits.candidatesRestingMax);
    this.untagged = new BoundedMap(context.limits.candidatesRestingMax);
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

  /** Finds the connected neighbor that holds this key. */
  neighborWithKey(fingerprint: Fingerprint): NodeId | undefined {
    for (const neighbor of this.all.values()) {
      if (neighbor.fingerprint === fingerprint && neighbor.connection !== undefined)
        return neighbor.id;
    }
    return undefined;
  }

  /** The known peers have changed, or it is time to try failed candidates again. */
  knownPeersChanged(): void {
    for (const neighbor of this.all.values())
      neighbor.isUnlisted &&= !this.discovery.knows(neighbor.id);
    this.connectMore();
  }

  /** Tries some of these peers in turn, as if they were neighbors that a partition cut off. */
  foundAfterPartition(peers: readonly NodeId[]): void {
    const { runtime, random, settings } = this.context;
    for (const id of random.shuffle(peers).slice(0, settings.neighborsMin))
      this.candidates.lost.setNewest(id, runtime.monotonicMs());
  }

  /** These peers are connected to a neighbor, so they are alive. */
  namedByNeighbor(peers: readonly NodeId[]): void {
    this.candidates.shortenBackoffs(peers);
    this.connectMore();
  }

  /** Dials as many candidates as neighbors are missing. */
  connectMore(): void {
    if (this.hasLeft) return;
    const { overlay, neighborsMin } = this.context.settings;
    const knownPeers = this.hasPicked ? [] : this.discovery.knownPeers;
    if (knownPeers.length > 0) {
      this.hasPicked = true;
      this.owed = Math.min(neighborsMin, knownPeers.length);
    }
    const missing = this.missingCount();
    if (overlay === 'mesh' && missing === 0) return this.discovery.setNeedsPeers?.(false);
    const wanted = Math.min(
      overlay === 'mesh' ? missing : Math.max(missing, this.owed),
      this.ownCapacity(),
    );
    const isEligible = (id: NodeId) => !this.isNeighborOrPending(id) && !this.isBanned(id);
    const { health, limits } = this.context;
    const dialsLeft = health.isOverloaded ? limits.slowHandshakesMax - this.attempts.size : wanted;
    const count = Math.min(wanted - this.pendingCount(), dialsLeft);
    for (const id of this.candidates.pick(isEligible, count)) {
      // An ended member's address that is known again gets the usual attempts.
      if (overlay === 'mesh') this.candidates.lost.delete(id);
      this.startAttempt(id);
    }
    const isStuck = wanted > 0 && this.attempts.size === 0;
    this.discovery.setNeedsPeers?.(missing > 0 || isStuck);
  }

  /** How far the peer is below its minimum, which in a full mesh is every known peer. */
  private missingCount(): number {
    const { overlay, neighborsMin } = this.context.settings;
    if (overlay !== 'mesh') return neighborsMin - this.size;
    const { discovery } = this;
    const isNeighbor = (id: NodeId) => this.all.has(id);
    if (discovery.countMissing !== undefined) return discovery.countMissing(isNeighbor);
    return discovery.knownPeers.filter((id) => !isNeighbor(id)).length;
  }

  /** The places for neighbors that this peer picks: free ones, and those of unlisted neighbors. */
  private ownCapacity(): number {
    return this.context.settings.neighborsMax - this.size + this.unlistedNeighbors().length;
  }

  /** The places that are reserved for attempts. An attempt to reconnect needs none. */
  private pendingCount(): number {
    return [...this.attempts.keys()].filter((id) => !this.all.has(id)).length;
  }

  private unlistedNeighbors(): Neighbor[] {
    return [...this.all.values()].filter(({ isUnlisted }) => isUnlisted);
  }

  /** A mesh no longer needs this peer. It may start again, and know no address to join through. */
  retryRarely(id: NodeId): void {
    this.candidates.lost.setNewest(id, this.context.runtime.monotonicMs());
  }

  /**
   * Dials the next peer of the reconnect queue: a dead neighbor, or a peer found after a partition.
   * Called once a liveness interval.
   */
  retryLost(): void {
    const { runtime, settings, limits } = this.context;
    this.retryCount += 1;
    if (settings.overlay === 'mesh' && this.retryCount % limits.endedMemberIntervals !== 0) return;
    if (this.hasLeft || this.ownCapacity() <= this.pendingCount()) return;
    const nowMs = runtime.monotonicMs();
    const id = this.candidates.lost.next(nowMs, (lost) => !this.isNeighborOrPending(lost));
    if (id !== undefined) this.startAttempt(id);
  }

  /** Accepts the next key at an address, and dials it again. @returns whether one was known. */
  forgetKey(id: NodeId): boolean {
    if (!this.context.knownKeys.forget(id)) return false;
    this.candidates.clearBackoff(id);
    if (this.context.settings.overlay === 'mesh' && this.candidates.lost.has(id)) this.invite(id);
    this.connectMore();
    return true;
  }

  /** Dials a peer that has met an entrance, or that is behind one. */
  invite(id: NodeId): void {
    const { selfId, entrances } = this.context;
    if (this.hasLeft || id === selfId || entrances.has(id)) return;
    if (this.isNeighborOrPending(id) || this.isBanned(id)) return;
    if (this.ownCapacity() > this.pendingCount() && this.candidates.takeDial())
      this.startAttempt(id);
  }

  redial(neighbor: Neighbor): void {
    if (neighbor.kind === 'hearsay' && !this.attempts.has(neighbor.id))
      this.startAttempt(neighbor.id);
  }

  /** The neighbor answered a liveness request. */
  answered(neighbor: Neighbor): void {
    neighbor.answered();
    this.classicRequesters.delete(neighbor.id);
    if (neighbor.isProven) this.candidates.clearBackoff(neighbor.id);
  }

  /** Removes a neighbor, and replaces it if this end dialed it. */
  remove(neighbor: Neighbor, reason: NeighborLoss): void {
    if (this.all.get(neighbor.id) !== neighbor) return;
    if (neighbor.isDialedByUs) this.owed += 1;
    // Unlisted peers are never picked, so there is nothing to remember.
    if (!neighbor.isUnlisted) this.candidates.recordLeft(neighbor);
    this.close(neighbor, reason);
    this.connectMore();
  }

  /** Removes a neighbor that seems dead, but keeps trying it: a partition looks the same. */
  removeDead(neighbor: Neighbor): void {
    // A full mesh needs no reconnect queue, because it keeps dialing every known peer.
    if (this.context.settings.overlay !== 'mesh') this.candidates.recordDead(neighbor);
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
    this.cancelAttempt(id);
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

  /** Removes a neighbor to free its place. The other end replaces the connection if it dialed. */
  private releaseSurplus(surplus: Neighbor): void {
    this.refuse(surplus.connection, 'surplus');
    if (!surplus.isUnlisted) this.candidates.pause(surplus.id);
    this.close(surplus, 'surplus');
  }

  /** Tells a Hearsay peer why its connection ends, and closes it. */
  private refuse(connection: Connection | undefined, reason: ConnectRefusal): void {
    if (connection === undefined) return;
    this.context.connections.close(connection, encode({ kind: 'connect-refused', reason }));
  }

  /** Removes an unlisted neighbor if all places are taken. @returns whether there is a place. */
  private makeRoom(): boolean {
    if (this.size < this.context.settings.neighborsMax) return true;
    const [unlisted] = this.unlistedNeighbors();
    if (unlisted !== undefined) this.releaseSurplus(unlisted);
    return unlisted !== undefined;
  }

  /** Says goodbye to all neighbors, and replaces none. Without that they would report a death. */
  leave(): void {
    this.hasLeft = true;
    for (const id of this.attempts.keys()) this.cancelAttempt(id);
    const neighbors = [...this.all.values()];
    this.all.clear();
    for (const neighbor of neighbors) {
      this.refuse(neighbor.connection, 'leaving');
      this.events.removed(neighbor);
    }
  }

  // Connect requests of others

  handleRequest(connection: Connection, request: Message & { kind: 'connect-request' }): void {
    const { banList, knownKeys, connections } = this.context;
    const { fingerprint, kind } = connection;
    const socketIp = connection.remote.ip;
    const address = connection.addressOfSender(request.from);
    const id = formatAddress(address);
    const isBanned = banList.isBanned(banKeyOf(socketIp, id, fingerprint));
    knownKeys.recordClaim(id, fingerprint);
    const refusal = this.refusalReason(id, connection, isBanned);
    if (kind === 'hearsay') this.classicRequesters.delete(id);
    else if (refusal === undefined || refusal === 'full')
      this.classicRequesters.setNewest(id, true);
    if (refusal !== undefined) return this.refuseRequest(connection, id, refusal);
    this.recordForm(id, kind === 'hearsay' && !request.isTagged);
    connections.send(connection, encode({ kind: 'connect-accepted' }));
    this.addOrReconnect(
      address,
      false,
      kind === 'hearsay' ? connection : undefined,
      connection.from,
    );
    this.connectMore();
  }

  /** Undefined if the request is accepted. */
  private refusalReason(id: NodeId, { kind, fingerprint }: Connection, isBanned: boolean) {
    const { selfId, settings, knownKeys } = this.context;
    if (this.hasLeft) return 'leaving';
    if (isBanned) return 'shut out';
    const keyRefusal = knownKeys.refusalReason(id, fingerprint);
    if (keyRefusal !== undefined) return keyRefusal;
    if (id === selfId) return 'self';
    if (kind === 'classic' && settings.refusesClassic) return 'classic';
    const neighbor = this.all.get(id);
    if (neighbor?.connection !== undefined) return 'duplicate';
    // Within an interval, a neighbor cannot be replaced by a peer of the other kind.
    if (neighbor !== undefined && neighbor.kind !== kind && neighbor.isAlive) return 'duplicate';
    // If both ends have dialed, the connection of the smaller address stays.
    const attempt = this.attempts.get(id);
    const hasDialed = settings.dialsFromBothEnds ? attempt?.hasSentRequest : attempt !== undefined;
    // A classic peer knows no such rule, so its request always stays.
    if (hasDialed === true && selfId < id && kind === 'hearsay') return 'duplicate';
    return neighbor !== undefined || this.hasRoomFor(id) ? undefined : 'full';
  }

  private hasRoomFor(id: NodeId): boolean {
    const reserved = this.pendingCount() - (this.attempts.has(id) ? 1 : 0);
    if (this.discovery.knows(id)) return this.ownCapacity() > reserved;
    const { neighborsMax } = this.context.settings;
    if (this.size + reserved >= neighborsMax) return false;
    // Without a current list, this peer cannot tell which peers are unlisted.
    const canJudge = this.discovery.knownPeers.length > 0 && this.discovery.canRefresh;
    return !canJudge || this.unlistedNeighbors().length < Math.ceil(neighborsMax / 2);
  }

  private refuseRequest(connection: Connection, id: NodeId, reason: ConnectRefusal): void {
    const { connections, log, knownKeys } = this.context;
    const { kind } = connection;
    if (kind === 'hearsay') this.refuse(connection, reason);
    else connections.close(connection);
    log.write({ event: 'neighbor-refused', neighbor: id, reason, by: 'us' });
    // Another key is known for that address, so the requester is not the node there.
    const known = knownKeys.keyAt(id);
    if (known !== undefined && known !== connection.fingerprint) return;
    // The seeds may not have listed it yet. Then it is accepted when it tries again.
    if (reason === 'full') return this.discovery.refreshSoon(id);
    // It announced the address of a neighbor: find out which node answers there.
    if (kind !== 'hearsay' || this.attempts.has(id)) return;
    const neighbor = this.all.get(id);
    if (neighbor?.takeIdentityCheck() === true) this.startAttempt(id);
    if (neighbor !== undefined) this.events.doubted(neighbor);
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
    const done = (outcome: ConnectOutcome): void => {
      this.attempts.delete(id);
      // After any outcome but a refused dial, the classic peer is past its start.
      if (outcome.kind !== 'failed' || outcome.reason !== 'refused')
        this.classicRequesters.delete(id);
      if (outcome.kind === 'failed' && outcome.isStalled)
        this.events.stalled(id, outcome.reason !== 'unanswered');
      this.handleOutcome(id, outcome);
      this.connectMore();
    };
    const mayDialAgain = () => !this.context.settings.refusesClassic && this.candidates.takeDial();
    const forms = { expectedForm: this.expectedFormAt(id), mayDialAgain };
    const attempt = this.classicRequesters.has(id)
      ? confirmClassic(this.context, addressOf(id), done)
      : new ConnectAttempt(this.context, addressOf(id), forms, done);
    this.attempts.set(id, attempt);
  }

  private expectedFormAt(id: NodeId): FirstContactOptions['expectedForm'] {
    const { refusesClassic, overlay } = this.context.settings;
    if (refusesClassic || overlay === 'mesh') return 'taggedLine';
    if (this.untagged.has(id) || this.discovery.rejectsTag) return 'plainLine';
    return this.all.has(id) || this.candidates.lost.has(id) ? 'taggedLine' : undefined;
  }

  private recordForm(id: NodeId, isPlainLine: boolean): void {
    if (isPlainLine) this.untagged.setNewest(id, true);
    else this.untagged.delete(id);
  }

  private cancelAttempt(id: NodeId): void {
    this.attempts.get(id)?.cancel();
    this.attempts.delete(id);
  }

  private handleOutcome(id: NodeId, outcome: ConnectOutcome): void {
    const known = this.all.get(id);
    switch (outcome.kind) {
      case 'accepted': {
        const isClassic = outcome.connection === undefined;
        // A classic neighbor is dialed again only to check whether it is still a classic program.
        if (isClassic && known?.kind === 'classic') return;
        if (isClassic && this.context.settings.refusesClassic)
          return this.candidates.recordFailure(id, 'classic');
        this.recordForm(id, outcome.isTagged === false);
        // The rate limit is for dead addresses. It would hold up a join to a large mesh for long.
        if (known === undefined && usesRing(this.context.settings)) this.candidates.returnDial();
        return this.addOrReconnect(addressOf(id), true, outcome.connection, id);
      }
      case 'refused':
        this.context.connectFailures.setNewest(id, outcome.reason);
        if (outcome.reason !== 'duplicate' && known !== undefined)
          return this.remove(known, `refused: ${outcome.reason}`);
        // Both ends have dialed, and the other end's connection stays in place of this one.
        if (outcome.reason === 'duplicate' && known === undefined) this.repay();
        return this.candidates.recordRefusal(id, outcome.reason);
      case 'entrance':
        // A peer that had this address has ended, as if its machine had refused the connection.
        this.context.connectFailures.setNewest(id, 'refused');
        this.context.entrances.setNewest(id, outcome.peer);
        this.candidates.recordAbsence(id, this.size === 0);
        return this.invite(outcome.peer);
      case 'failed':
        this.context.connectFailures.setNewest(id, outcome.reason);
        // Whether a neighbor is dead is for `Liveness` to find out.
        if (known === undefined) this.candidates.recordFailure(id, outcome.reason, this.size === 0);
    }
  }

  /** Counts a new connection against those that this peer owes; false if it owed none. */
  private repay(): boolean {
    if (this.owed === 0) return false;
    this.owed -= 1;
    return true;
  }

  /**
   * Both ends have agreed: adds a neighbor, or gives a known one its new connection.
   * @param connection undefined for a classic peer.
   */
  private addOrReconnect(
    address: Address,
    isDialedByUs: boolean,
    connection: Connection | undefined,
    from: string,
  ): void {
    const id = formatAddress(address);
    const kind = connection === undefined ? 'classic' : 'hearsay';
    const before = this.all.get(id);
    // If both ends dialed, this is the connection of the smaller address, which stays.
    this.cancelAttempt(id);
    // The last place may have been taken while this peer waited for the answer to its request.
    if (before === undefined && !this.makeRoom()) return this.refuse(connection, 'full');
    const wasDialedByUs = before?.isDialedByUs === true;
    // From now on the other end replaces this connection, so this end needs another.
    if (wasDialedByUs && !isDialedByUs) this.owed += 1;
    const isSame = before?.kind === kind && before.fingerprint === connection?.fingerprint;
    const neighbor = isSame ? before : new Neighbor(this.context, address, kind, isDialedByUs);
    if (neighbor !== before) before?.end();
    neighbor.isDialedByUs = isDialedByUs;
    neighbor.isUnlisted =
      before?.isUnlisted !== false && !isDialedByUs && !this.discovery.knows(id);
    this.all.set(id, neighbor);
    this.context.connectFailures.delete(id);
    this.context.entrances.delete(id);
    const wasLost = this.candidates.lost.delete(id) && this.context.settings.overlay !== 'mesh';
    if (connection !== undefined) this.attach(neighbor, connection);
    if (neighbor === before) return this.events.reconnected(neighbor);
    if (isDialedByUs && !wasDialedByUs && !this.repay() && wasLost) this.trimConnections(neighbor);
    const dialedBy = isDialedByUs ? 'us' : 'it';
    this.logChange(neighbor, { event: 'neighbor', neighbor: id, kind, dialedBy, from });
    if (before !== undefined) this.events.removed(before);
    this.events.added(neighbor);
    this.discovery.setNeedsPeers?.(this.missingCount() > 0);
  }

  private attach(neighbor: Neighbor, connection: Connection): void {
    const source = { from: neighbor.id, neighbor, connection };
    neighbor.connected(connection);
    const offer = () => neighbor.offer(this.events.extensionsFor(neighbor));
    // A program that rejects the tag may fail on an offer too, so it has to make the first one.
    let awaitsOffer = neighbor.isDialedByUs && this.untagged.has(neighbor.id);
    let hasSpoken = false;
    connection.handler = {
      nodeId: neighbor.id,
      messageReceived: (_, text) => {
        if (awaitsOffer && text.startsWith('Extensions:')) offer();
        awaitsOffer = false;
        hasSpoken = true;
        this.events.received(text, source);
      },
      closed: () => this.connectionClosed(neighbor, connection, hasSpoken),
    };
    this.context.connections.retain(connection);
    if (!awaitsOffer) offer();
  }

  /**
   * A program that does without the tag, and closes the connection without a word, uses one
   * connection for each line. It lists this peer all the same.
   */
  private continueAsClassic({ id, address, isDialedByUs }: Neighbor, from: string): void {
    this.addOrReconnect(address, isDialedByUs, undefined, from);
    const sender = this.all.get(id)?.classicSender;
    if (sender !== undefined) sender.isLineFramed = true;
  }

  /** A closed connection does not mean a dead neighbor (A11): it is dialed again. */
  private connectionClosed(neighbor: Neighbor, connection: Connection, hasSpoken: boolean): void {
    if (neighbor.connection !== connection) return;
    const hasHeld = neighbor.disconnected();
    const mayBeClassic = !this.context.settings.refusesClassic && this.untagged.has(neighbor.id);
    if (mayBeClassic && !hasSpoken && !hasHeld && !neighbor.hasAnswered)
      return this.continueAsClassic(neighbor, connection.from);
    if (!neighbor.hasAnswered) return this.remove(neighbor, 'closed before it answered');
    if (neighbor.shortConnections >= this.context.limits.brokenLinksMax) {
      return this.remove(neighbor, 'connection breaks again and again');
    }
    // If it closed soon, dial again only at the next liveness request.
    if (neighbor.isDialedByUs && hasHeld) this.redial(neighbor);
    this.events.disconnected(neighbor);
  }
}
