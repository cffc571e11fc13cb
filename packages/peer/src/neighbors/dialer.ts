/**
 * Sends this peer's connect requests, and handles those that fail. Once a liveness interval, for an
 * hour, it also tries a lost neighbor again, which heals partitions.
 */
import { addressOf, type NodeId } from '@hearsay/common/address';
import type { Connection } from '@hearsay/common/node/connections';
import type { ConnectRefusal } from '@hearsay/common/reasons';
import type { PeerContext } from '../context.js';
import { usesRing } from '../settings/options.js';
import { banKeyOf } from '../trust/ban-list.js';
import { CandidatePool } from './candidate-pool.js';
import { ClassicPeers } from './classic-peers.js';
import { ConnectAttempt, type ConnectOutcome, confirmClassic } from './connect-attempt.js';
import { DialQuota } from './dial-quota.js';
import type { Discovery } from './discovery.js';
import { FormerMembers } from './former-members.js';
import type { Neighbor } from './neighbor.js';
import type { NeighborTable } from './neighbor-table.js';
import { Ways } from './ways.js';

export interface DialerEvents {
  /** @param connection is undefined for a classic peer. */
  accepted(id: NodeId, connection: Connection | undefined): void;
  /** Whether the peer that has accepted behind a way may become a neighbor. */
  admitBehind(connection: Connection, id: NodeId): boolean;
  /** A neighbor has refused to restore its connection. */
  refused(neighbor: Neighbor, reason: ConnectRefusal): void;
  /** A dial has reached a listener, which gave no answer. */
  stalled(id: NodeId, hasClosed: boolean): void;
  /** An attempt has ended, or candidates are available again. */
  connectMore(): void;
}

export class Dialer {
  readonly candidates: CandidatePool;
  readonly quota: DialQuota;
  readonly classic: ClassicPeers;
  readonly ways: Ways;
  readonly formerMembers: FormerMembers;
  private retryCount = 0;

  constructor(
    private readonly context: PeerContext,
    discovery: Discovery,
    private readonly table: NeighborTable,
    private readonly events: DialerEvents,
  ) {
    this.candidates = new CandidatePool(context, discovery, events.connectMore);
    this.quota = new DialQuota(context, discovery, table);
    this.classic = new ClassicPeers(context, discovery);
    this.ways = new Ways(context, discovery, table, this.candidates);
    this.formerMembers = new FormerMembers(context, discovery);
  }

  /** Picks known peers at random, so that `wanted` attempts are under way once they are dialed. */
  pick(wanted: number): NodeId[] {
    const { health, limits, settings } = this.context;
    const { table, candidates } = this;
    if (wanted === 0) return [];
    const isEligible = (id: NodeId) => !table.isNeighborOrPending(id) && !this.isBanned(id);
    const dialsLeft = health.isOverloaded
      ? limits.overloadHandshakesMax - table.attempts.size
      : wanted;
    const picks = candidates.pick(isEligible, Math.min(wanted - table.pendingCount(), dialsLeft));
    // An ended member's address that is known again gets the usual attempts.
    if (settings.overlay === 'mesh') for (const id of picks) candidates.lost.delete(id);
    return picks;
  }

  dial(id: NodeId): void {
    const done = (outcome: ConnectOutcome): void => {
      this.table.attempts.delete(id);
      // After any outcome but a refused dial, the classic peer is past its start.
      if (outcome.kind !== 'failed' || outcome.reason !== 'refused')
        this.classic.requesters.delete(id);
      if (outcome.kind === 'failed' && outcome.isStalled)
        this.events.stalled(id, outcome.reason !== 'unanswered');
      this.handleOutcome(id, outcome);
      this.events.connectMore();
    };
    const { table, ways } = this;
    if (ways.needsOnlyProbe(id)) return void table.attempts.set(id, ways.probe(id, done));
    const answered = (outcome: ConnectOutcome): void => {
      ways.watchDuplicates(id, outcome);
      if (!ways.needsProbeAfter(id, outcome)) return done(outcome);
      table.attempts.set(id, ways.probe(id, done, outcome));
    };
    const to = table.get(id)?.route ?? addressOf(id);
    const mayDialAgain = () => !this.context.settings.refusesClassic && this.candidates.takeDial();
    const wasNeighbor = this.table.has(id) || this.candidates.lost.has(id);
    const sought = this.formerMembers.soughtAt(id);
    // A member reads the first form, and no other form can name its marks.
    const forms = sought
      ? ({ sought, expectedForm: 'taggedLine', mayDialAgain: () => false } as const)
      : { expectedForm: this.classic.expectedFormAt(id, wasNeighbor), mayDialAgain };
    const attempt = this.classic.requesters.has(id)
      ? confirmClassic(this.context, to, done)
      : new ConnectAttempt(this.context, to, forms, ways.arePossible, answered);
    this.table.attempts.set(id, attempt);
  }

  cancel(id: NodeId): void {
    this.table.attempts.get(id)?.cancel();
    this.table.attempts.delete(id);
  }

  redial(neighbor: Neighbor): void {
    if (neighbor.kind === 'hearsay' && !this.table.attempts.has(neighbor.id))
      this.dial(neighbor.id);
  }

  /** Dials a certain peer, such as the one behind an entrance or a way, if there is room. */
  private invite(id: NodeId): void {
    const { selfId, ways } = this.context;
    if (this.table.hasLeft || id === selfId || ways.has(id)) return;
    if (this.table.isNeighborOrPending(id) || this.isBanned(id)) return;
    if (this.table.ownCapacity() > this.table.pendingCount() && this.candidates.takeDial())
      this.dial(id);
  }

  /** Forgets the failures of a peer that is connected now. @returns whether it counted as lost. */
  connected(id: NodeId): boolean {
    this.context.connectFailures.delete(id);
    this.ways.connected(id);
    return this.candidates.lost.delete(id);
  }

  /** The neighbor answered a liveness request. */
  answered(neighbor: Neighbor): void {
    neighbor.answered();
    this.classic.requesters.delete(neighbor.id);
    if (neighbor.isProven) this.candidates.clearBackoff(neighbor.id);
  }

  /**
   * Dials the next peer of the reconnect queue: a dead neighbor, or a peer found after a partition.
   * Called once a liveness interval.
   */
  retryLost(): void {
    const { runtime, settings, limits } = this.context;
    this.retryCount += 1;
    if (settings.overlay === 'mesh' && this.retryCount % limits.endedMemberIntervals !== 0) return;
    if (this.table.hasLeft || this.table.ownCapacity() <= this.table.pendingCount()) return;
    const nowMs = runtime.monotonicMs();
    const isEligible = (id: NodeId) => !this.table.isNeighborOrPending(id);
    const next = this.candidates.lost.next(nowMs, isEligible);
    if (next !== undefined) this.dial(next);
    const longLived = this.candidates.lost.nextLongLived(nowMs, isEligible);
    if (longLived !== undefined) this.dial(longLived);
  }

  /** A mesh no longer needs this peer. It may start again, and know no address to join through. */
  retryRarely(id: NodeId, stayedMs: number): void {
    this.candidates.lost.addEnded(id, this.context.runtime.monotonicMs(), stayedMs);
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
    this.events.connectMore();
  }

  /** Accepts the next key at an address, and dials it again. @returns whether one was known. */
  forgetKey(id: NodeId): boolean {
    if (!this.context.knownKeys.forget(id)) return false;
    this.candidates.clearBackoff(id);
    if (this.context.settings.overlay === 'mesh') this.invite(id);
    this.events.connectMore();
    return true;
  }

  private isBanned(id: NodeId): boolean {
    const { banList, knownKeys } = this.context;
    if (banList.isEmpty) return false;
    return banList.isBanned(banKeyOf(addressOf(id).ip, id, knownKeys.keyAt(id)));
  }

  /** The connection stays, because the peer's own address may not be reachable from here. */
  private acceptedBehind(connection: Connection, peer: NodeId): void {
    const way = connection.from;
    const isAdmitted = this.events.admitBehind(connection, peer);
    if (!isAdmitted && peer === way) return this.candidates.recordAbsence(way, false);
    this.ways.found(way, peer);
    if (isAdmitted) this.events.accepted(peer, connection);
    const neighbor = this.table.get(peer);
    if (peer !== way && neighbor?.connection === connection) this.ways.route(neighbor, way);
  }

  private handleOutcome(id: NodeId, outcome: ConnectOutcome): void {
    const known = this.table.get(id);
    switch (outcome.kind) {
      case 'accepted': {
        const { connection, peer = id } = outcome;
        const isBehindWay = peer !== id || this.context.ways.has(id);
        if (connection !== undefined && isBehindWay) return this.acceptedBehind(connection, peer);
        const isClassic = connection === undefined;
        // A classic neighbor is dialed again only to check whether it is still a classic program.
        if (isClassic && known?.kind === 'classic') return;
        if (isClassic && this.context.settings.refusesClassic)
          return this.candidates.recordFailure(id, 'classic');
        this.classic.recordForm(id, outcome.isTagged === false);
        // The rate limit is for dead addresses. It would hold up a join to a large mesh for long.
        if (known === undefined && usesRing(this.context.settings)) this.candidates.returnDial();
        return this.events.accepted(id, connection);
      }
      case 'refused':
        // If a stranger has the address, the member has ended, as if no process listened there.
        this.context.connectFailures.setNewest(
          id,
          outcome.reason === 'stranger' ? 'refused' : outcome.reason,
        );
        if (outcome.reason !== 'duplicate' && known !== undefined)
          return this.events.refused(known, outcome.reason);
        // Both ends have dialed, and the other end's connection stays in place of this one.
        if (outcome.reason === 'duplicate' && known === undefined) this.quota.repay();
        return this.candidates.recordRefusal(id, outcome.reason);
      case 'entrance':
        // A peer that had this address has ended, as if its machine had refused the connection.
        this.context.connectFailures.setNewest(id, 'refused');
        this.context.ways.setNewest(id, { peer: outcome.peer, isEntrance: true, repeats: 0 });
        this.candidates.recordAbsence(id, this.table.size === 0);
        // The worker behind a former member's port may belong to another cluster.
        return this.formerMembers.soughtAt(id) ? undefined : this.invite(outcome.peer);
      case 'way':
        this.ways.found(id, outcome.peer);
        // If the peer's own address has failed, the next request goes through the way.
        if (!this.context.connectFailures.has(outcome.peer)) this.invite(outcome.peer);
        return;
      case 'failed':
        this.context.connectFailures.setNewest(id, outcome.reason);
        // Whether a neighbor is dead is for `Liveness` to find out.
        if (known === undefined)
          this.candidates.recordFailure(id, outcome.reason, this.table.size === 0);
    }
  }
}
