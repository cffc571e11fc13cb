/** What the parts of the service have in common. */

import type { NodeId } from '@hearsay/common/address';
import type {
  Flood,
  Neighbor,
  Neighborhood,
  ServiceHost,
  Trust,
} from '@hearsay/common/node/service';
import { closedBy } from '@hearsay/common/options/node-options';
import { readSigned, type SignedText, type Signer } from '@hearsay/common/signatures';
import { type HostContext, hostContextOf } from './host-context.js';
import { Lifecycle } from './lifecycle.js';
import { MemoryBudget } from './memory/budget.js';
import { steps, Turn } from './turn.js';
import type { AgentEvent } from './types.js';

export interface SigningOptions {
  /** Only a peer with TLS signs its messages. */
  readonly signer?: Signer | undefined;
  /** Reads signed messages; a cache can replace it where many peers run in one process. */
  readonly readSigned?: typeof readSigned | undefined;
}

export class ServiceContext {
  readonly peer: HostContext;
  readonly neighbors: Neighborhood;
  readonly flood: Flood;
  readonly trust: Trust;
  /** The time at which this process started. It tells it from others that have had its address. */
  readonly run: number;
  readonly turn: Turn;
  readonly life: Lifecycle;
  readonly memory: MemoryBudget;
  /**
   * These neighbors hand over in order to leave, so they cannot keep data for this peer. Only
   * `ClosingMembers` changes the set. Invariant: an entry is about the neighbor's last connection.
   */
  readonly closing = new WeakSet<Neighbor>();
  /** These neighbors have yet to say that they have the maps. Only `CatchUp` changes the set. */
  readonly starting = new WeakSet<Neighbor>();
  /** The neighbors that offer the extension `agent`. */
  readonly partners = new Set<Neighbor>();
  /** These get the events about members and queries. */
  readonly listeners = new Set<(event: AgentEvent) => void>();
  readonly signer: Signer | undefined;
  readonly readSigned: typeof readSigned;
  /** These count the messages that are not gossip. */
  readonly counts = { published: 0, delivered: 0 };
  /** The operator's log has no record for each message, so none is made. */
  readonly logsMessages: boolean;

  constructor(host: ServiceHost, options: SigningOptions) {
    this.peer = hostContextOf(host.context);
    this.neighbors = host.neighbors;
    this.flood = host.flood;
    this.trust = host.trust;
    this.turn = new Turn(host);
    this.life = new Lifecycle(host, this.peer.limits, this.turn);
    const { limits, settings, runtime } = this.peer;
    this.run = Math.floor(runtime.wallMs());
    this.memory = new MemoryBudget(limits, settings.retentionBytes, () => {
      if (this.memory.shares.retained.bytes > 0 && !this.isStopped)
        this.turn.request(steps.retention);
    });
    this.logsMessages = settings.logEvents === 'all';
    this.signer = options.signer;
    this.readSigned = options.readSigned ?? readSigned;
  }

  get isStopped(): boolean {
    return this.life.phase === 'stopped';
  }

  /** Whether the peer takes no more messages and writes. */
  get isClosing(): boolean {
    return this.life.phase === 'closing' || this.life.phase === 'stopped';
  }

  emit(event: AgentEvent): void {
    for (const listener of this.listeners) listener(event);
  }

  /** Whether a member is a neighbor that answers the peer's liveness requests. */
  isAnswering(member: NodeId): boolean {
    return this.neighbors.get(member)?.isAnswering === true;
  }

  /** Whether the member is a neighbor whose silence may be due to a congested path. */
  mayBeCongested(member: NodeId): boolean {
    return this.neighbors.get(member)?.patience.isWaiting === true;
  }

  signed(text: string): string {
    return text + (this.signer?.sign(text) ?? '');
  }

  /** Says why a text cannot be from its author, if so. A neighbor that forges one is banned. */
  forgeryReason(text: string, author: NodeId, neighbor: Neighbor): string | undefined {
    if (this.signer === undefined) return undefined;
    return this.forgeryReasonOf(this.readSigned(text), author, neighbor);
  }

  /** The same in a network that signs, for a caller that has read the signature already. */
  forgeryReasonOf(proof: SignedText | undefined, author: NodeId, neighbor: Neighbor) {
    // TLS has proved the neighbor's key, and the members of a closed network are trusted.
    const isOwnWord = proof !== undefined && proof.signer === neighbor.fingerprint;
    if (isOwnWord && closedBy(this.peer.settings) !== undefined) return undefined;
    if (proof?.isGenuine() !== true) {
      this.trust.recordOffence(neighbor, 'forged messages', true);
      return 'signature missing or wrong';
    }
    const isOwnKey = this.trust.maySignFor(author, proof.signer);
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
