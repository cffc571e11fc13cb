/** What the parts of the agent have in common. */
import type { NodeId } from '@hearsay/common/address';
import { closedBy } from '@hearsay/common/options/node-options';
import type { Profile } from '@hearsay/common/protocol/agent-message';
import { readSigned, type Signer } from '@hearsay/common/signatures';
import type { PeerContext } from '../context.js';
import type { Gossip, GossipParts } from '../gossip/gossip.js';
import type { MapStore } from '../maps/map-file.js';
import type { Neighbor } from '../neighbors/neighbor.js';
import type { UdpGossip } from '../udp/udp-gossip.js';
import type { AgentEvent } from './types.js';

/** The parts of the peer that the agent builds on. */
export interface AgentParts extends GossipParts {
  readonly context: PeerContext;
  readonly gossip: Gossip;
  readonly udpGossip: UdpGossip | undefined;
}

export interface AgentOptions {
  /** What the peer says about itself on the member list. */
  readonly profile?: Profile | undefined;
  /** The maps of an earlier process, and the file that keeps them. */
  readonly mapStore?: MapStore | undefined;
  /** Only a peer with TLS signs its messages. */
  readonly signer?: Signer | undefined;
  /** Reads signed messages; a cache can replace it where many peers run in one process. */
  readonly readSigned?: typeof readSigned | undefined;
}

export class AgentContext {
  readonly peer: PeerContext;
  /** The neighbors that offer the extension. */
  readonly partners = new Set<Neighbor>();
  /** The partners with streams that have not yet sent this peer's record back. */
  readonly unconfirmed = new Set<Neighbor>();
  readonly listeners = new Set<(event: AgentEvent) => void>();
  readonly signer: Signer | undefined;
  readonly readSigned: typeof readSigned;
  /** These count the messages that are not gossip. */
  readonly counts = { published: 0, delivered: 0 };
  /** The operator's log has no record for each message, so none is made. */
  readonly logsMessages: boolean;

  constructor(
    readonly parts: AgentParts,
    options: AgentOptions,
  ) {
    this.peer = parts.context;
    this.logsMessages = this.peer.settings.logEvents === 'all';
    this.signer = options.signer;
    this.readSigned = options.readSigned ?? readSigned;
  }

  emit(event: AgentEvent): void {
    for (const listener of this.listeners) listener(event);
  }

  signed(text: string): string {
    return text + (this.signer?.sign(text) ?? '');
  }

  /** Says why a text cannot be from its author, if so. A neighbor that forges one is banned. */
  forgeryReason(text: string, author: NodeId, neighbor: Neighbor): string | undefined {
    if (this.signer === undefined) return undefined;
    const proof = this.readSigned(text);
    // TLS has proved the neighbor's key, and the members of a closed network are trusted.
    const isOwnWord = proof !== undefined && proof.signer === neighbor.fingerprint;
    if (isOwnWord && closedBy(this.peer.settings) !== undefined) return undefined;
    if (proof?.isGenuine() !== true) {
      this.parts.neighbors.recordOffence(neighbor, 'forged messages', true);
      return 'signature missing or wrong';
    }
    const isOwnKey = this.peer.knownKeys.maySignFor(author, proof.signer);
    return isOwnKey ? undefined : 'signed by another peer';
  }

  /** Sends a line to all partners but some. @returns those that it was sent to. */
  sendToPartners(text: string, isSkipped?: (neighbor: Neighbor) => boolean): NodeId[] {
    const sentTo: NodeId[] = [];
    for (const neighbor of this.partners) {
      if (!isSkipped?.(neighbor) && neighbor.forwardByConnection(text)) sentTo.push(neighbor.id);
    }
    return sentTo;
  }
}
