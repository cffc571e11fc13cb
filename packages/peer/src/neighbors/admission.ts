/**
 * Decides whether a peer accepts a connect request:
 * - Two peers have one connection. If both dial at the same time, that of the smaller address
 *   stays.
 * - A request in the name of a live neighbor is refused. If that neighbor had dialed this peer, the
 *   peer dials its address, and keeps the node that answers there.
 * - Unlisted peers connected to this peer, and no seed lists them, so an attacker can create any
 *   number of them. They get at most half of the places, and lose these to listed peers and to
 *   those that this peer picks. A peer that was listed once counts as listed from then on, because
 *   a restarted seed has a short list at first.
 * - A peer that has accepted behind a forwarded port only claims its address, so it is judged too.
 * - A request that is meant for a former member at this address is refused (former-members.ts).
 * - A banned peer is refused, and with TLS so is a peer with an unexpected key.
 */
import type { NodeId } from '@hearsay/common/address';
import type { Connection } from '@hearsay/common/node/connections';
import { encode } from '@hearsay/common/protocol/codec';
import type { ConnectRefusal } from '@hearsay/common/reasons';
import type { PeerContext } from '../context.js';
import { banKeyOf } from '../trust/ban-list.js';
import type { Dialer } from './dialer.js';
import type { Discovery } from './discovery.js';
import type { Neighbor } from './neighbor.js';
import type { NeighborTable } from './neighbor-table.js';

export class Admission {
  /** @param doubted is told if another connection claims to be that of a neighbor. */
  constructor(
    private readonly context: PeerContext,
    private readonly discovery: Discovery,
    private readonly table: NeighborTable,
    private readonly dialer: Dialer,
    private readonly doubted: (neighbor: Neighbor) => void,
  ) {}

  /** Returns true, or else refuses the request and closes its connection. */
  admit(connection: Connection, id: NodeId, isTagged: boolean): boolean {
    const { banList, knownKeys } = this.context;
    const { classic, formerMembers } = this.dialer;
    // This comes first, so that the peer learns nothing of the other cluster.
    if (formerMembers.isForOther(connection, id)) {
      this.refuse(connection, 'stranger');
      return false;
    }
    const { fingerprint, kind } = connection;
    const isBanned = banList.isBanned(banKeyOf(connection.remote.ip, id, fingerprint));
    knownKeys.recordClaim(id, fingerprint);
    const refusal = this.refusalReason(id, connection, isBanned);
    if (isTagged) classic.recordTaggedRequest(id);
    if (kind === 'hearsay') classic.requesters.delete(id);
    else if (refusal === undefined || refusal === 'full') classic.requesters.setNewest(id, true);
    if (refusal === undefined) classic.recordForm(id, kind === 'hearsay' && !isTagged);
    else this.refuseRequest(connection, id, refusal);
    return refusal === undefined;
  }

  /** Judges the peer that has accepted behind a way. Returns true, or closes the connection. */
  admitBehind(connection: Connection, id: NodeId): boolean {
    const { banList, knownKeys, selfId, runtime, limits, connections } = this.context;
    const { fingerprint, remote } = connection;
    knownKeys.recordClaim(id, fingerprint);
    const rival = this.table.get(id);
    // If each has dialed a way to the other, both have accepted.
    const isNew = runtime.monotonicMs() < (rival?.addedAtMs ?? 0) + limits.connectAnswerMs;
    const isFree = rival?.connection === undefined || (isNew && !rival.isDialedByUs && selfId < id);
    const isBanned = banList.isBanned(banKeyOf(remote.ip, id, fingerprint));
    const isAllowed = id !== selfId && !isBanned && !knownKeys.refusalReason(id, fingerprint);
    if (isAllowed && isFree) return true;
    connections.close(connection);
    if (isAllowed && rival !== undefined) this.doubted(rival);
    return false;
  }

  /** Tells a Hearsay peer why its connection ends, and closes it. */
  refuse(connection: Connection | undefined, reason: ConnectRefusal): void {
    if (connection === undefined) return;
    this.context.connections.close(connection, encode({ kind: 'connect-refused', reason }));
  }

  /** Undefined if the request is accepted. */
  private refusalReason(id: NodeId, { kind, fingerprint }: Connection, isBanned: boolean) {
    const { selfId, settings, knownKeys } = this.context;
    if (this.table.hasLeft) return 'leaving';
    if (isBanned) return 'shut out';
    const keyRefusal = knownKeys.refusalReason(id, fingerprint);
    if (keyRefusal !== undefined) return keyRefusal;
    if (id === selfId) return 'self';
    if (kind === 'classic' && settings.refusesClassic) return 'classic';
    const neighbor = this.table.get(id);
    if (neighbor?.connection !== undefined) return 'duplicate';
    // Within an interval, a neighbor cannot be replaced by a peer of the other kind.
    if (neighbor !== undefined && neighbor.kind !== kind && neighbor.isAlive) return 'duplicate';
    // If both ends have dialed, the connection of the smaller address stays.
    const attempt = this.table.attempts.get(id);
    const hasDialed = settings.dialsFromBothEnds ? attempt?.hasSentRequest : attempt !== undefined;
    // A classic peer knows no such rule, so its request always stays.
    if (hasDialed === true && selfId < id && kind === 'hearsay') return 'duplicate';
    return neighbor !== undefined || this.hasRoomFor(id) ? undefined : 'full';
  }

  private hasRoomFor(id: NodeId): boolean {
    const reserved = this.table.pendingCount() - (this.table.attempts.has(id) ? 1 : 0);
    if (this.discovery.knows(id)) return this.table.ownCapacity() > reserved;
    const { neighborsMax } = this.context.settings;
    if (this.table.size + reserved >= neighborsMax) return false;
    // Without a current list, this peer cannot tell which peers are unlisted.
    const canJudge = this.discovery.knownPeers.length > 0 && this.discovery.canRefresh;
    return !canJudge || this.table.unlistedNeighbors().length < Math.ceil(neighborsMax / 2);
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
    if (kind !== 'hearsay' || this.table.attempts.has(id)) return;
    const neighbor = this.table.get(id);
    if (neighbor?.takeIdentityCheck() === true) this.dialer.dial(id);
    if (neighbor !== undefined) this.doubted(neighbor);
  }
}
