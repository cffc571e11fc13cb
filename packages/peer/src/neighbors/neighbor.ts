/**
 * One neighbor, and how messages get to it and from it. A Hearsay neighbor has one connection that
 * stays open; a classic one takes each message over a connection of its own ({@link
 * ClassicSender}).
 */
import { type Address, formatAddress, type NodeId } from '@hearsay/common/address';
import type { Fingerprint } from '@hearsay/common/fingerprint';
import type { Connection } from '@hearsay/common/node/connections';
import { encode } from '@hearsay/common/protocol/codec';
import type { Message } from '@hearsay/common/protocol/message';
import type { PeerContext } from '../context.js';
import { banKeyOf } from '../trust/ban-list.js';
import { ClassicSender } from './classic-sender.js';
import { Patience } from './patience.js';

/** The source of a text that came over a connection, which may belong to a neighbor. */
export interface ConnectionSource {
  readonly from: string;
  readonly neighbor?: Neighbor;
  readonly connection: Connection;
}

/** A gossip message that is ready to be sent. */
export interface GossipText {
  readonly text: string;
  /** The peer's own messages are sent before those that it forwards. */
  readonly isOwn: boolean;
  readonly author: NodeId | undefined;
}

export class Neighbor {
  readonly id: NodeId;
  readonly addedAtMs: number;
  /** Where this peer dials it. That is its address, unless only a forwarded port leads to it. */
  route: Address;
  /** Undefined for a classic neighbor, and while the connection is broken. */
  connection: Connection | undefined;
  /** Fingerprint of its key; undefined without TLS. */
  fingerprint: Fingerprint | undefined;
  readonly classicSender: ClassicSender | undefined;
  /** Sends gossip as a datagram, with `--transport udp`. */
  sendDatagram: ((text: string, author: NodeId | undefined) => void) | undefined;
  /** Whether it ever answered a liveness request. */
  hasAnswered = false;
  /** When it last did so. */
  answeredMs = Number.NEGATIVE_INFINITY;
  /** The round-trip time of the last request that was answered at the first attempt. */
  rttMs: number | undefined;
  /** `WatchRing` sets these two. */
  isInRing = false;
  isAdjacent = false;
  /** Whether it has answered the last request, and gets the next one only for a reason. */
  isResting = false;
  /** Whether it answered over a connection that was open for an interval. */
  isProven = false;
  /** Whether it connected to this peer and no seed has ever listed it. */
  isUnlisted = true;
  /** Connections in a row that closed within an interval. */
  shortConnections = 0;
  readonly patience: Patience;
  private requestedMs = Number.NEGATIVE_INFINITY;
  private offered: readonly string[] = [];
  /**
   * The liveness requests and replies on the present connection, and the number of requests that
   * preceded the last offer. Invariant: `replies` is at most `requests`.
   */
  private counts = { requests: 0, replies: 0, requestsBeforeOffer: 0 };
  private connectedAtMs: number;
  private lastSeenMs: number;
  private identityCheckedAtMs = Number.NEGATIVE_INFINITY;

  /** @param isDialedByUs which end opened the connection: that end replaces it when it is lost. */
  constructor(
    private readonly context: PeerContext,
    readonly address: Address,
    readonly kind: 'hearsay' | 'classic',
    public isDialedByUs: boolean,
  ) {
    this.id = formatAddress(address);
    this.route = address;
    this.classicSender = kind === 'classic' ? new ClassicSender(context, address) : undefined;
    this.patience = new Patience(context);
    this.addedAtMs = context.runtime.monotonicMs();
    this.connectedAtMs = this.addedAtMs;
    this.lastSeenMs = this.addedAtMs;
  }

  /** Whether it is in the ring, but other members watch it and pass on news to it. */
  get isFarInRing(): boolean {
    return this.isInRing && !this.isAdjacent;
  }

  /** A node that connects can announce any address, so a ban applies to its socket's IP. */
  get banKey(): string {
    const ip = this.isDialedByUs ? this.route.ip : this.connection?.remote.ip;
    return banKeyOf(ip, this.id, this.fingerprint);
  }

  /** False if it cannot be reached now. */
  send(text: string): boolean {
    if (this.classicSender !== undefined) return this.classicSender.send(text, true);
    return this.connection !== undefined && this.context.connections.send(this.connection, text);
  }

  /**
   * Offers extensions over this connection. Earlier ones are repeated, since a peer that gossips
   * by datagram refuses a line without its key.
   */
  offer(names: readonly string[]): void {
    this.offered = [...this.offered, ...names];
    this.send(encode({ kind: 'extensions', names: this.offered }));
    this.counts.requestsBeforeOffer = this.counts.requests;
  }

  sendLivenessRequest(request: string): boolean {
    if (!this.send(request)) return false;
    this.counts.requests += 1;
    this.requestedMs = this.context.runtime.monotonicMs();
    return true;
  }

  /** A connection keeps the order, so the reply to a later request follows the offer's answer. */
  get hasReadOffer(): boolean {
    return this.connection !== undefined && this.counts.replies > this.counts.requestsBeforeOffer;
  }

  sendGossip({ text, isOwn, author }: GossipText): boolean {
    if (this.sendDatagram === undefined) return isOwn ? this.send(text) : this.forward(text);
    this.sendDatagram(text, author);
    return true;
  }

  /**
   * Sends the message of another peer, behind this peer's own. With `--transport udp` only repair
   * calls this, and the message travels over TCP unless it has a line break.
   */
  forward(text: string): boolean {
    // A text with a line break would arrive as two messages over TCP.
    if (this.sendDatagram !== undefined && lineEndPattern.test(text)) {
      this.sendDatagram(text, undefined);
      return true;
    }
    if (this.classicSender !== undefined) return this.classicSender.send(text, false);
    return this.forwardByConnection(text);
  }

  /** False if there is no connection, or the text is more than one line. */
  forwardByConnection(text: string): boolean {
    if (this.sendDatagram !== undefined && lineEndPattern.test(text)) return false;
    return this.connection !== undefined && this.context.connections.forward(this.connection, text);
  }

  /** Whether a new connection leads to a node of the same kind, with the same key. */
  isSameNode(connection: Connection | undefined): boolean {
    const kind = connection === undefined ? 'classic' : 'hearsay';
    return this.kind === kind && this.fingerprint === connection?.fingerprint;
  }

  connected(connection: Connection): void {
    if (this.connection !== undefined && this.connection !== connection)
      this.context.connections.close(this.connection);
    this.connection = connection;
    this.offered = [];
    this.counts = { requests: 0, replies: 0, requestsBeforeOffer: 0 };
    this.fingerprint = connection.fingerprint;
    this.connectedAtMs = this.context.runtime.monotonicMs();
  }

  /** Returns whether the connection was open for a liveness interval. */
  disconnected(): boolean {
    this.connection = undefined;
    const hasHeld = this.isOlderThanInterval(this.connectedAtMs);
    this.isProven ||= hasHeld && this.isResting;
    this.shortConnections = hasHeld ? 0 : this.shortConnections + 1;
    return hasHeld;
  }

  end(): void {
    this.sendDatagram = undefined;
    this.classicSender?.stop();
    if (this.connection !== undefined) this.context.connections.close(this.connection);
  }

  /**
   * Whether to check, at most once an interval, which node answers at the neighbor's address. A
   * node that this peer dialed there is known; one that connected may have announced another's
   * address, and a classic program may have been replaced by a Hearsay peer.
   */
  takeIdentityCheck(): boolean {
    const isSure = this.kind === 'hearsay' && this.isDialedByUs;
    if (isSure || !this.isOlderThanInterval(this.identityCheckedAtMs)) return false;
    this.identityCheckedAtMs = this.context.runtime.monotonicMs();
    return true;
  }

  answered(): void {
    this.hasAnswered = true;
    this.counts.replies = Math.min(this.counts.replies + 1, this.counts.requests);
    if (this.counts.replies === this.counts.requests) this.patience.recordReply(this.requestedMs);
    this.answeredMs = this.context.runtime.monotonicMs();
    this.lastSeenMs = this.answeredMs;
    if (this.isOlderThanInterval(this.connectedAtMs)) this.isProven = true;
  }

  /** A request follows. The neighbor counts as answering for one more interval. */
  endRest(): void {
    if (!this.isResting) return;
    const { runtime, settings } = this.context;
    this.isResting = false;
    const beforeMs = runtime.monotonicMs() - settings.livenessIntervalMs;
    this.lastSeenMs = Math.max(this.lastSeenMs, beforeMs);
  }

  /** When its last bytes arrived. */
  get heardMs(): number {
    return this.connection?.lastActiveMs ?? Number.NEGATIVE_INFINITY;
  }

  /** Whether it is connected, or answered within the last interval. */
  get isAlive(): boolean {
    return this.connection !== undefined || !this.isOlderThanInterval(this.lastSeenMs);
  }

  get progressMs(): number {
    return this.connection?.progressMs ?? Number.NEGATIVE_INFINITY;
  }

  /** Whether it is connected, and rests or has given a sign of life in the last two intervals. */
  get isAnswering(): boolean {
    if (this.isResting) return this.connection !== undefined;
    const { livenessIntervalMs } = this.context.settings;
    const seenMs = Math.max(this.lastSeenMs, this.progressMs);
    const wasSeenLately = !this.isOlderThanInterval(seenMs + livenessIntervalMs);
    return this.connection !== undefined && wasSeenLately;
  }

  private isOlderThanInterval(atMs: number): boolean {
    const { runtime, settings } = this.context;
    return runtime.monotonicMs() - atMs >= settings.livenessIntervalMs;
  }
}

const lineEndPattern = /[\r\n]/;

/** A feature beyond version 1 of the protocol. Two neighbors use it if both offer it. */
export interface ProtocolExtension {
  /** The name to offer to a neighbor over each new connection; undefined while it is off. */
  extensionNameFor(neighbor: Neighbor): string | undefined;
  /** @param names all extensions that the neighbor offers. */
  handleExtensions(neighbor: Neighbor, names: readonly string[]): void;
  /** @returns false if the message does not belong to this extension. */
  handleMessage?(neighbor: Neighbor, message: Message): boolean;
  neighborRemoved(neighbor: Neighbor): void;
}
