/**
 * The peer of the assignment. It does five things, and each has a section below:
 *
 * 1. It registers with a majority of the seeds, and merges their lists (seed-discovery.ts).
 * 2. It connects to some of the listed peers, which become its neighbors (neighbors.ts).
 * 3. It sends its own messages, and forwards each new message once (gossip.ts, message-list.ts).
 * 4. It probes its neighbors with liveness requests (liveness.ts).
 * 5. It reports a neighbor to its seeds when three requests in a row are unanswered.
 *
 * These six files hold the peer's side of the rules, and packages/seed has the seed's side. Marks
 * such as A7 cite docs/learn/the-assignment.md. The numbers in comments are the default settings.
 *
 * `WiredPeer` builds the parts. When a part calls `this.peer.reportDead`, for example, the method
 * of that name below runs. An event without such a method has no effect in the assignment. All
 * parts share a `context` with the settings, the timers and the `runtime`, whose `record` writes a
 * line into the log.
 *
 * A Hearsay peer runs this program, and a classic peer runs another solution of the assignment.
 * A reader can skip `extensions` and the `service`, which hold what the assignment does not ask.
 */
import { formatEndpoint, type NodeId } from '@hearsay/common/address';
import { decode, encodeLivenessReply } from '@hearsay/common/protocol/codec';
import type { LivenessRequest } from '@hearsay/common/protocol/message';
import type { ConnectionSource, Neighbor } from './neighbors/neighbor.js';
import { WiredPeer } from './wired-peer.js';

export class Peer extends WiredPeer {
  // 1. Register

  /** This is the peer's first action. In a network with seeds, `discovery` is a `SeedDiscovery`. */
  protected register(): void {
    this.discovery.start();
  }

  // 2. Connect

  /** The lists of the seeds have been merged, so the peer can choose its neighbors. */
  protected knownPeersChanged(): void {
    this.neighbors.knownPeersChanged();
  }

  /** The peer probes each neighbor, and begins to gossip when it has the first. */
  protected neighborAdded(neighbor: Neighbor): void {
    this.liveness.watch(neighbor);
    this.extensions.neighborAdded(neighbor);
    this.gossip.startAutomaticMessages();
    if (!this.context.settings.startsEarly || this.neighbors.isConnecting) return;
    // All connect requests are answered, so the first message can go at once. It still waits if a
    // classic neighbor may not be reading yet, or if a neighbor has dialed it, as more may follow.
    const isReady = ({ kind, isDialedByUs }: Neighbor) => kind === 'hearsay' && isDialedByUs;
    if ([...this.neighbors.list()].every(isReady)) this.gossip.skipFirstWait();
  }

  /** A neighbor has a new connection, over which it must prove that it is alive. */
  protected reconnected(neighbor: Neighbor): void {
    this.liveness.reconnected(neighbor);
  }

  protected neighborRemoved(neighbor: Neighbor): void {
    this.liveness.unwatch(neighbor);
    this.extensions.neighborRemoved(neighbor);
  }

  // 3. Gossip

  /**
   * Each text from another peer enters here, and so do the probes of the seeds. Gossip comes first,
   * because most texts are gossip.
   * @param source has no neighbor if the sender has not connected as one.
   */
  protected receive(text: string, source: ConnectionSource): void {
    const { neighbor, connection } = source;
    if (this.gossip.receiveCopy(text, neighbor)) return;
    if (this.extensions.service?.receive(text, source)) return;
    const decoded = decode(text);
    if (!decoded.ok) return this.dropInvalid(decoded.error, text, source);
    const message = decoded.value;
    if (this.gossip.receive(text, message, source)) return;
    if (message.kind === 'liveness-request') return this.answerRequest(message, source);
    if (message.kind === 'liveness-reply' && neighbor !== undefined)
      return this.replyReceived(neighbor, formatEndpoint(message.ownIp, message.ownPort));
    if (message.kind === 'connect-request' && neighbor === undefined)
      return this.neighbors.handleRequest(connection, message);
    if (!this.extensions.receive(message, source))
      this.log.recordDropped(`${message.kind} at a peer`, text, source.from);
  }

  private dropInvalid(reason: string, text: string, source: ConnectionSource): void {
    const { from, neighbor, connection } = source;
    this.log.recordDropped(reason, text, from);
    // A text without a line end comes from a classic peer, which would wait minutes for an answer.
    if (neighbor === undefined && !connection.isLineFramed) this.connections.close(connection);
  }

  /** All input that had arrived is read, so it is known which neighbors lack the new messages. */
  override batchEnded(): void {
    this.gossip.forwardPending();
    this.extensions.service?.peerChanged('turn-ended');
  }

  // 4. Probe

  /** Sends `Liveness Reply:<the request's timestamp>:<its sender>:<this peer>` (A10). */
  private answerRequest(request: LivenessRequest, source: ConnectionSource): void {
    const { self, settings } = this.context;
    this.connections.send(source.connection, encodeLivenessReply(request, self, settings.format));
    this.extensions.requestAnswered(request, source);
  }

  private replyReceived(neighbor: Neighbor, claimedAddress: NodeId): void {
    this.extensions.addressClaimed(neighbor, claimedAddress);
    this.liveness.answered(neighbor);
    this.extensions.replyReceived(neighbor);
  }

  // 5. Report

  /** After three strikes, the peer closes the link and sends `Dead Node:…` to its seeds (A11). */
  protected reportDead(neighbor: Neighbor): void {
    this.reports += 1;
    this.extensions.service?.neighborChanged(neighbor, 'dead');
    this.neighbors.removeDead(neighbor);
    this.discovery.reportDead?.(neighbor.id);
  }
}
