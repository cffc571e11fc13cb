/**
 * The neighbors of a peer (A5, A6). A new peer picks four peers at random from the union of its
 * seeds' lists, and sends each a connect request over TCP. It also accepts the requests of other
 * peers, up to `neighborsMax` neighbors. A peer replaces a lost neighbor if it had opened that
 * connection or has too few left, so the graph stays connected.
 *
 * To dial means to open a connection. `Dialer` sends this peer's requests, and `Admission` judges
 * those of others. A neighbor is unlisted if it has dialed this peer and no seed has named it yet.
 * The `quota` counts the connections that this peer still has to open: `owe` adds one, and `repay`
 * takes one off.
 */
import { type Address, addressOf, formatAddress, sharesLoopback } from '@hearsay/common/address';
import type { LogRecord } from '@hearsay/common/log/records';
import type { Connection } from '@hearsay/common/node/connections';
import { encode } from '@hearsay/common/protocol/codec';
import type { Message } from '@hearsay/common/protocol/message';
import type { NeighborLoss } from '@hearsay/common/reasons';
import type { PeerContext } from '../context.js';
import { Admission } from './admission.js';
import { Dialer, type DialerEvents } from './dialer.js';
import type { Discovery } from './discovery.js';
import { Neighbor } from './neighbor.js';
import { attachConnection, type ConnectionEvents } from './neighbor-connection.js';
import { NeighborTable } from './neighbor-table.js';

export interface NeighborEvents extends ConnectionEvents, Pick<DialerEvents, 'stalled'> {
  neighborAdded(neighbor: Neighbor): void;
  neighborRemoved(neighbor: Neighbor): void;
  /** The connection closed, but the node is still a neighbor. */
  disconnected(neighbor: Neighbor): void;
  reconnected(neighbor: Neighbor): void;
  /** Another connection claims to be this neighbor's, so the present one may be broken. */
  doubted(neighbor: Neighbor): void;
}

export class Neighbors extends NeighborTable {
  readonly dialer: Dialer;
  private readonly admission: Admission;

  constructor(
    context: PeerContext,
    private readonly discovery: Discovery,
    private readonly peer: NeighborEvents,
  ) {
    super(context);
    this.dialer = new Dialer(context, discovery, this, {
      accepted: (id, connection) => this.add(addressOf(id), true, connection, id),
      admitBehind: (connection, id) => this.admission.admitBehind(connection, id),
      refused: (neighbor, reason) => this.remove(neighbor, `refused: ${reason}`),
      stalled: peer.stalled,
      connectMore: () => this.connectMore(),
    });
    this.admission = new Admission(context, discovery, this, this.dialer, peer.doubted);
  }

  // Connecting

  /** The known peers have changed, or it is time to try failed candidates again. */
  knownPeersChanged(): void {
    for (const neighbor of this.all.values())
      neighbor.isUnlisted &&= !this.discovery.knows(neighbor.id);
    this.connectMore();
  }

  /**
   * Dials as many known peers as the quota wants. The random choice prefers older peers, so a
   * few peers get many neighbors and most get few, which is the power law of A6.
   */
  private connectMore(): void {
    if (this.hasLeft) return;
    const { missing, wanted } = this.dialer.quota.update();
    for (const id of this.dialer.pick(wanted)) this.dialer.dial(id);
    // The seeds are asked more often while the peer is below its minimum, or has no peer to dial.
    const isStuck = wanted > 0 && !this.isConnecting;
    this.discovery.setNeedsPeers?.(missing > 0 || isStuck);
  }

  /** Another peer has sent `New Connect Request From:<IP>:<port>`. */
  handleRequest(connection: Connection, request: Message & { kind: 'connect-request' }): void {
    const isLocal = sharesLoopback(this.context.self, connection.remote.ip);
    const address = connection.addressOfSender(request.from, isLocal || request.isTagged);
    if (!this.admission.admit(connection, formatAddress(address), request.isTagged)) return;
    this.context.connections.send(connection, encode({ kind: 'connect-accepted' }));
    const lasting = connection.kind === 'hearsay' ? connection : undefined;
    this.add(address, false, lasting, connection.from);
    this.connectMore();
  }

  /**
   * Both ends have agreed. Adds a neighbor, or gives a known neighbor its new connection.
   * @param connection is undefined for a classic program, which opens one for each message.
   */
  private add(
    address: Address,
    isDialedByUs: boolean,
    connection: Connection | undefined,
    from: string,
  ): void {
    const { quota } = this.dialer;
    const id = formatAddress(address);
    const kind = connection === undefined ? 'classic' : 'hearsay';
    const before = this.all.get(id);
    // If both ends have dialed, this connection stays, and the other attempt ends.
    this.dialer.cancel(id);
    // The last place may have been taken while this peer waited for the answer to its request.
    if (before === undefined && !this.makeRoom()) return this.admission.refuse(connection, 'full');
    const wasDialedByUs = before?.isDialedByUs === true;
    // From now on the other end replaces this connection, so this end needs another.
    if (wasDialedByUs && !isDialedByUs) quota.owe();

    // A node with another key or of another kind is a new neighbor, even at a known address.
    const isSame = before?.isSameNode(connection) === true;
    const neighbor = isSame ? before : new Neighbor(this.context, address, kind, isDialedByUs);
    if (!isSame) before?.end();
    neighbor.isDialedByUs = isDialedByUs;
    neighbor.isUnlisted =
      before?.isUnlisted !== false && !isDialedByUs && !this.discovery.knows(id);
    this.all.set(id, neighbor);
    const wasLost = this.dialer.connected(id);
    if (connection !== undefined) this.attach(neighbor, connection);
    if (isSame) return this.peer.reconnected(neighbor);

    // If a lost neighbor returns after it was replaced, this peer has one connection too many.
    const isExtra = isDialedByUs && !wasDialedByUs && !quota.repay();
    if (isExtra && wasLost) this.release(quota.chooseSurplus(neighbor));
    const dialedBy = isDialedByUs ? 'us' : 'it';
    this.logChange(neighbor, { event: 'neighbor', neighbor: id, kind, dialedBy, from });
    if (before !== undefined) this.peer.neighborRemoved(before);
    this.peer.neighborAdded(neighbor);
    this.discovery.setNeedsPeers?.(quota.missingCount() > 0);
  }

  /** From now on, each text from this connection reaches `Peer.receive` with its neighbor. */
  private attach(neighbor: Neighbor, connection: Connection): void {
    neighbor.connected(connection);
    this.context.connections.retain(connection);
    attachConnection({ from: neighbor.id, neighbor, connection }, this.dialer.classic, this.peer, {
      closed: (hasHeld) => this.connectionClosed(neighbor, hasHeld),
      continueAsClassic: () => {
        this.add(neighbor.address, neighbor.isDialedByUs, undefined, connection.from);
        return this.get(neighbor.id);
      },
    });
  }

  /** Removes an unlisted neighbor if all places are taken. @returns whether there is a place. */
  private makeRoom(): boolean {
    if (this.size < this.context.settings.neighborsMax) return true;
    const [unlisted] = this.unlistedNeighbors();
    this.release(unlisted);
    return unlisted !== undefined;
  }

  // Losing a neighbor

  /**
   * A closed connection does not prove a death, which takes three strikes (A11). So the node stays
   * a neighbor, unless it has never replied or its connections keep breaking. Such a node is not
   * reported. If it is dead, its other neighbors or the seeds' own probes find that out.
   * @param hasHeld whether the connection was open for a liveness interval.
   */
  private connectionClosed(neighbor: Neighbor, hasHeld: boolean): void {
    if (!neighbor.hasAnswered) return this.remove(neighbor, 'closed before it answered');
    if (neighbor.shortConnections >= this.context.limits.brokenConnectionsMax)
      return this.remove(neighbor, 'connection breaks again and again');
    // A connection that closed soon is dialed again only at the next liveness request.
    if (neighbor.isDialedByUs && hasHeld) this.dialer.redial(neighbor);
    this.peer.disconnected(neighbor);
  }

  /** Removes a neighbor that seems dead. It is retried later, as a partition looks the same. */
  removeDead(neighbor: Neighbor): void {
    this.dialer.candidates.recordDead(neighbor);
    this.remove(neighbor, 'dead');
  }

  /** Removes a neighbor, and replaces it if this end dialed it or has too few left. */
  remove(neighbor: Neighbor, reason: NeighborLoss): void {
    if (this.all.get(neighbor.id) !== neighbor) return;
    if (neighbor.isDialedByUs) this.dialer.quota.owe();
    // Unlisted peers are never picked, so there is nothing to remember.
    if (!neighbor.isUnlisted) this.dialer.candidates.recordLeft(neighbor);
    this.close(neighbor, reason);
    this.connectMore();
  }

  /** Removes a neighbor to free its place. The other end replaces the connection if it dialed. */
  private release(surplus: Neighbor | undefined): void {
    if (surplus === undefined) return;
    this.admission.refuse(surplus.connection, 'surplus');
    if (!surplus.isUnlisted) this.dialer.candidates.pause(surplus.id);
    this.close(surplus, 'surplus');
  }

  /** Takes a neighbor out of the table, and closes its connection. */
  private close(neighbor: Neighbor, reason: NeighborLoss): void {
    const { id } = neighbor;
    this.all.delete(id);
    this.dialer.cancel(id);
    neighbor.end();
    this.logChange(neighbor, { event: 'neighbor-lost', neighbor: id, reason });
    this.peer.neighborRemoved(neighbor);
  }

  /** Says goodbye to all neighbors, and replaces none. Without that they would report a death. */
  leave(): void {
    this.hasLeft = true;
    for (const id of this.attempts.keys()) this.dialer.cancel(id);
    const neighbors = [...this.all.values()];
    this.all.clear();
    for (const neighbor of neighbors) {
      this.admission.refuse(neighbor.connection, 'leaving');
      this.peer.neighborRemoved(neighbor);
    }
  }

  /** Other peers can connect at will, so their lines go through `log`, which has a rate limit. */
  private logChange({ isDialedByUs }: Neighbor, record: LogRecord): void {
    if (isDialedByUs) this.context.runtime.record(record);
    else this.context.log.writeRequired(record);
  }
}
