/** The nodes to which a peer sends gossip. */
import type { NodeId } from '@hearsay/common/address';
import type { GossipText } from '../neighbors/neighbor.js';

export interface OutgoingMessage extends GossipText {
  /** Whether classic programs can read it. */
  readonly isClassicSafe: boolean;
  /** Its row in the {@link MessageHistory}. */
  readonly historyRow: number;
  /** The nodes that have it: its author, and those that sent a copy. */
  readonly alreadyHave: (GossipTarget | undefined)[];
}

export interface GossipTarget {
  readonly id: NodeId;
  readonly kind: 'hearsay' | 'classic';
  /** Whether it connected to this peer and no seed lists it. */
  readonly isUnlisted: boolean;
  readonly isDialedByUs: boolean;
  /** Key of its entry in the ban list. */
  readonly banKey: string;
  /** False if it cannot be reached now. */
  sendGossip(message: OutgoingMessage): boolean;
}

export interface GossipTargets {
  readonly size: number;
  ids(): Iterable<NodeId>;
  list(): Iterable<GossipTarget>;
  get(id: NodeId): GossipTarget | undefined;
  /** Called when a new message was over a rate limit, or was signed by another peer. */
  messageRefused?(sender: GossipTarget | undefined, author: NodeId | undefined): void;
}

/** Where a message came from. */
export interface MessageSource {
  /** The sender as it appears in the log. */
  readonly from: string;
  /** Undefined if the sender is not a neighbor. */
  readonly neighbor?: GossipTarget | undefined;
  /** The author, if it was sent beside the message. */
  readonly author?: NodeId | undefined;
  /** If the service has received and checked the message, these are the peers that need no copy. */
  readonly sharedWith?: readonly GossipTarget[];
  /** Whether the service has requested the message, because this peer had missed it. */
  readonly isRequested?: boolean;
}
