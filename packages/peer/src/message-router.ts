/** Gives each text that a peer receives to the part that handles it. */
import { formatEndpoint } from '@hearsay/common/address';
import type { Connection } from '@hearsay/common/node/connections';
import { decode } from '@hearsay/common/protocol/codec';
import type { LivenessRequest, Message } from '@hearsay/common/protocol/message';
import type { AgentExtension } from './agent/agent-extension.js';
import type { PeerContext } from './context.js';
import type { NeighborLists } from './discovery/neighbor-lists.js';
import type { Gossip } from './gossip/gossip.js';
import type { GossipTarget } from './gossip/gossip-target.js';
import type { Liveness } from './liveness/liveness.js';
import type { SelfCheck } from './liveness/self-check.js';
import type { Neighbor, NeighborSource, ProtocolExtension } from './neighbors/neighbor.js';
import type { Neighbors } from './neighbors/neighbors.js';
import type { ReceivedDatagram } from './udp/udp-gossip.js';

/** The source of a text: a neighbor's connection, another connection, or a datagram. */
type Source =
  | NeighborSource
  | { readonly from: string; readonly connection: Connection; readonly neighbor?: undefined }
  | ReceivedDatagram;

interface RouterParts {
  readonly context: PeerContext;
  readonly neighborLists: NeighborLists;
  readonly neighbors: Neighbors;
  readonly gossip: Gossip;
  readonly liveness: Liveness;
  readonly selfCheck: SelfCheck;
  readonly agent: AgentExtension;
  readonly extensions: readonly ProtocolExtension[];
}

interface RouterEvents {
  livenessRequested(connection: Connection, request: LivenessRequest, by?: Neighbor): void;
  offenceCommitted(offender: GossipTarget | undefined, reason: string): void;
}

export class MessageRouter {
  constructor(
    private readonly parts: RouterParts,
    private readonly events: RouterEvents,
  ) {}

  /**
   * Handles texts from neighbors, from connections without a neighbor, and from datagrams.
   * Gossip comes first, because most texts are gossip.
   */
  receive(text: string, source: Source): void {
    if (this.parts.gossip.receiveCopy(text, source.neighbor)) return;
    if (source.connection !== undefined && this.parts.agent.receive(text, source)) return;
    const decoded = decode(text);
    if (!decoded.ok) {
      this.drop(decoded.error.reason, text, source.from);
      return this.handleInvalid(source);
    }
    const message = decoded.value;
    if (this.parts.gossip.receive(text, message, source)) return;
    if (source.connection === undefined) {
      this.drop(`${message.kind} in a datagram`, text, source.from, source.bytes);
      return this.handleInvalid(source);
    }
    const isHandled =
      source.neighbor === undefined
        ? this.handleRequest(source.connection, message)
        : this.handleNeighborMessage(source.neighbor, message);
    if (isHandled || message.kind === 'extensions') return;
    if (message.kind !== 'liveness-request') {
      return this.drop(`${message.kind} at a peer`, text, source.from);
    }
    this.parts.selfCheck.livenessRequested(formatEndpoint(message.ip, message.port), message);
    this.events.livenessRequested(source.connection, message, source.neighbor);
  }

  /** Handles a message over a connection that belongs to no neighbor. */
  private handleRequest(connection: Connection, message: Message): boolean {
    if (message.kind === 'connect-request') {
      this.parts.neighbors.handleRequest(connection, message);
    } else if (message.kind === 'connect-refused') {
      // The other end knows this address by another key, and says so before it closes.
      const { from: by } = connection;
      const { reason } = message;
      this.parts.context.log.write({ event: 'neighbor-refused', neighbor: by, reason, by });
    } else if (message.kind === 'register') {
      this.parts.neighborLists.answer(connection, message.peer);
    } else {
      return false;
    }
    return true;
  }

  private handleNeighborMessage(neighbor: Neighbor, message: Message): boolean {
    if (message.kind === 'liveness-reply') {
      const own = formatEndpoint(message.ownIp, message.ownPort);
      this.parts.context.knownKeys.recordClaim(own, neighbor.fingerprint);
      this.parts.liveness.answered(neighbor);
    } else if (message.kind === 'connect-refused') {
      if (message.reason === 'leaving') this.parts.agent.members.neighborGone(neighbor.id, 'left');
      this.parts.neighbors.remove(neighbor, `refused: ${message.reason}`);
    } else if (message.kind === 'extensions') {
      for (const one of this.parts.extensions) {
        // An extension can remove the neighbor.
        const isNeighbor = this.parts.neighbors.get(neighbor.id) === neighbor;
        if (isNeighbor) one.handleExtensions(neighbor, message.names);
      }
    } else {
      // Forward first: otherwise a message that is both requested and pending is sent twice (A9).
      if (message.kind === 'wanted') this.parts.gossip.forwardPending();
      return this.parts.extensions.some((one) => one.handleMessage(neighbor, message));
    }
    return true;
  }

  private handleInvalid({ connection, neighbor }: Source): void {
    if (connection === undefined) this.events.offenceCommitted(neighbor, 'invalid messages');
    // A classic program would wait minutes for an answer.
    else if (neighbor === undefined && !connection.isLineFramed)
      this.parts.context.connections.close(connection);
  }

  private drop(reason: string, text: string, from: string, bytes = Buffer.byteLength(text)): void {
    this.parts.context.log.recordDropped(reason, bytes, text, from);
  }
}
