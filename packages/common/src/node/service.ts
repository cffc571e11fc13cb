/**
 * The seam between a peer and a service that runs on top of it. The peer calls only a `Service`,
 * and works without one. The service calls only its `ServiceHost`. Neither imports the other.
 */
import type { Address, NodeId } from '../address.js';
import type { Message } from '../api.js';
import type { Fingerprint } from '../fingerprint.js';
import type { ServiceSettings } from '../options/service-options.js';
import type { Result } from '../result.js';
import type { NodeContext } from './base-node.js';
import type { Connection } from './connections.js';
import type { OneShotRequestOutcome } from './one-shot-request.js';
import type { PeerStore } from './peer-store.js';

export interface Service {
  peerChanged(change: PeerChange): void;
  neighborChanged(neighbor: Neighbor, change: NeighborChange): void;
  /** A peer has accepted a connection, but has not answered the handshake or the request. */
  dialStalled(address: NodeId, hasClosed: boolean): void;
  /** Returns the names of the extensions to offer over a new connection. */
  extensionsFor(neighbor: Neighbor): string[];
  /** The neighbor has offered these extensions. */
  handleExtensions(neighbor: Neighbor, names: readonly string[]): void;
  /** Sees each line before the peer decodes it. @returns false if the line is for the peer. */
  receive(line: string, source: LineSource): boolean;
  /** The peer has logged a new gossip message, and will forward it. */
  gossipReceived(message: Message, line: string, sender: NodeId | undefined): void;
  /** Selects the lines that repair must hide from the neighbors. Undefined stands for none. */
  readonly withheldLines: ((line: string) => boolean) | undefined;
}

export type PeerChange =
  | 'started'
  /** The peer has handled all input that had arrived. */
  | 'turn-ended'
  /** The peer has sent a message that its user has typed. */
  | 'typed'
  /** The process was paused, so answers may still be unread. */
  | 'resumed'
  | 'leaving'
  | 'stopped';

export type NeighborChange =
  | 'added'
  /** It has answered a liveness request, or has missed so many that it is suspect. */
  | 'answered'
  | 'suspect'
  /** Its connection has closed, but it is still a neighbor. */
  | 'disconnected'
  /** `removed` follows each of these two, and has other causes too. */
  | 'dead'
  | 'left'
  | 'removed';

export interface LineSource {
  readonly from: string;
  readonly neighbor?: Neighbor;
  readonly connection: Connection;
}

export interface ServiceHost {
  readonly context: OfferedContext;
  readonly neighbors: Neighborhood;
  readonly flood: Flood;
  readonly trust: Trust;
  /** While this is on, `turn-ended` follows each event of the peer. */
  watchEvents(isOn: boolean): void;
  /** Says goodbye to the seeds and the neighbors. The peer exits after `leaveMs`. */
  leave(): void;
}

export interface OfferedContext extends NodeContext {
  readonly settings: ServiceSettings;
  readonly selfId: NodeId;
  readonly peerStore: PeerStore | undefined;
}

/** This is the part of the peer's class `Neighbor` that a service may use. */
export interface Neighbor {
  readonly id: NodeId;
  readonly kind: 'hearsay' | 'classic';
  readonly connection: Connection | undefined;
  readonly fingerprint: Fingerprint | undefined;
  readonly isUnlisted: boolean;
  /** A link that rests counts as answering until a request over it is overdue. */
  readonly isAnswering: boolean;
  /** Whether both ends belong to a mesh in which only a few members watch each member. */
  readonly isInRing: boolean;
  /** Whether one end watches the other in that ring. Such links pass on news of members. */
  readonly isAdjacent: boolean;
  /** Whether it is in the ring, but not adjacent. */
  readonly isFarInRing: boolean;
  /** Whether it has answered the last request, and gets the next one only for a reason. */
  readonly isResting: boolean;
  readonly rttMs: number | undefined;
  readonly hasAnswered: boolean;
  readonly answeredMs: number;
  /** Whether it has answered a liveness request that followed the last offer on its connection. */
  readonly hasReadOffer: boolean;
  /** Whether congestion may explain its silence. peer/src/neighbors/patience.ts has the rule. */
  readonly patience: { readonly isWaiting: boolean; recordSign(): void; recordHint(): boolean };
  offer(extensions: readonly string[]): void;
  send(line: string): boolean;
  forward(line: string): boolean;
  forwardByConnection(line: string): boolean;
}

/** What tells a member from another process that later runs at its address. */
export interface MemberIdentity {
  readonly run?: number | undefined;
  readonly name?: string | undefined;
  readonly dataFile?: string | undefined;
}

export interface Neighborhood {
  get(id: NodeId): Neighbor | undefined;
  list(): IteratorObject<Neighbor>;
  /** This also names the classic programs that only exchange datagrams. */
  ids(): Iterable<NodeId>;
  /** Whether the peer waits for its first lists, or for the answer to a connect request. */
  isJoining(): boolean;
  /** Why a peer without neighbors cannot take itself for the first member, if it cannot. */
  whyNotFirst(): string | undefined;
  /** A name among the contacts that has no address, unless the contacts have named this peer. */
  missingName(): string | undefined;
  /** Whether no process listens at any contact, nor at any seed that has failed. */
  areAllDown(): boolean;
  /** The peers that the options name, or else the seeds. */
  contacts(): readonly NodeId[];
  /** Why the last attempt to connect has failed. With `refused`, no process listens there. */
  failureAt(id: NodeId): string | undefined;
  registeredSeeds(): readonly NodeId[];
  /** Names the peers on the lists of the seeds. */
  listed(): readonly NodeId[];
  refreshLists(): void;
  /** These members are alive but no neighbors, so a mesh dials them. */
  introduce(ids: readonly NodeId[]): void;
  /** The names to offer along with `agent`, by which the others recognize this member later. */
  ownMarks(): string[];
  /** From now on, the peer connects to this address only if it finds the same member there. */
  memberEnded(id: NodeId, identity: MemberIdentity): void;
  /** The peer seeks this member at its address, and no longer a former one. */
  memberIsAlive(id: NodeId, identity: MemberIdentity): void;
  /** Sends a liveness request if the link rests. */
  check(neighbor: Neighbor): void;
  /** Sends an extra liveness request over its connection. A missing reply is no strike. */
  requestReply(neighbor: Neighbor): void;
  /** Another member calls it dead, which saves this peer most of its own probes. */
  accusedByOthers(neighbor: Neighbor): void;
  /** The members have found it dead. A neighbor in the ring is removed if it has a strike here. */
  confirmDead(neighbor: Neighbor): void;
  /** Sends a liveness request over a new connection. */
  probe(to: Address, timeoutMs: number, done: (outcome: OneShotRequestOutcome) => void): void;
}

/**
 * Lets a service use the peer's gossip, and keep its own flooded lines in the message list. The
 * peer then recognizes their duplicates, and repair brings gossip to neighbors that have missed it.
 */
export interface Flood {
  /** From now on, repair also brings the messages that the peer misses while it is alone. */
  join(): void;
  has(line: string): boolean;
  /** This is faster than `has`, but knows only the latest lines. */
  isRecent(line: string): boolean;
  addOwn(line: string, sentAt: number): KeptLine;
  /** @returns the reason if the line is refused, and undefined if it is a duplicate. */
  addReceived(line: ReceivedLine): Result<KeptLine, string> | undefined;
  /** Returns a text as a line of gossip, and sends nothing. */
  writeGossip(text: string, head: GossipHead): { line: string; sentAt: number };
  sendGossip(text: string, place?: { run: number; number: number }): Result<SentGossip, string>;
  /** Logs and forwards gossip that the service has received and checked in another way. */
  receiveGossip(line: string, source: GossipDetour): void;
}

export interface KeptLine {
  /** This is the SHA-256 of the line. */
  readonly id: string;
  recordRecipients(neighbors: NodeId[]): void;
}

export interface ReceivedLine {
  readonly line: string;
  readonly sentAt: number;
  readonly author: NodeId;
  readonly neighbor: Neighbor;
  /** These say why a new line is refused. The neighbor's rate limit is checked between the two. */
  quickRefusal(): string | undefined;
  slowRefusal(): string | undefined;
}

export interface GossipHead {
  readonly self: Address;
  readonly number: number;
  readonly wallMs: number;
  /** The stream in which the message has that number. */
  readonly run?: number;
}

export interface SentGossip {
  readonly line: string;
  readonly id: string;
  readonly sentAt: number;
  readonly sentTo: number;
}

export interface GossipDetour {
  readonly from: string;
  readonly neighbor: Neighbor | undefined;
  /** These neighbors need no copy. */
  readonly sharedWith: readonly Neighbor[];
  /** Whether this peer had missed the message, and has requested it with its stream. */
  readonly isRequested: boolean;
}

export interface Trust {
  maySignFor(author: NodeId, key: Fingerprint | undefined): boolean;
  /** Repeated offences lead to a ban, and a severe one does so at once. */
  recordOffence(neighbor: Neighbor, reason: string, isSevere?: boolean): void;
  /** Forgets the key at an address. @returns whether one was known. */
  forgetKey(address: NodeId): boolean;
}
