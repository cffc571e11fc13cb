/**
 * The connections of one node. Incoming bytes become messages for the connection's handler;
 * outgoing messages use the framing of the other side. A new incoming connection belongs to the
 * initial handler until its first message shows which part of the node should take it over.
 *
 * Guarantees: a handler receives `closed` exactly once, unless it has closed the connection itself;
 * incoming connections never exceed `connectionsMax`; silent connections are closed; send queues
 * are bounded.
 */

import {
  type Address,
  formatAddress,
  isLoopbackIp,
  isWildcardIp,
  type NodeId,
} from '../address.js';
import type { Fingerprint } from '../fingerprint.js';
import type { Limits } from '../limits.js';
import { decode, encode } from '../protocol/codec.js';
import {
  binaryHeadBytes,
  encodeFrame,
  FrameDecoder,
  type FrameEvent,
  isFromClosedNetwork,
  isHttp,
  isTls,
} from '../protocol/framing.js';
import { type CloseReason, type DialFailure, type KeyRefusal, publicReason } from '../reasons.js';
import { type EvictionClass, EvictionPolicy } from './eviction-policy.js';
import { FailedHandshakes } from './failed-handshakes.js';
import type { RateLimitedLog } from './rate-limited-log.js';
import type { ConnectionId, ConnectionInfo, Runtime } from './runtime.js';
import { type FrameBytes, lengthOf, SendQueue } from './send-queue.js';
import type { Timer, Timers } from './timers.js';

export interface ConnectionHandler {
  /** The address of the node at the other end, if the handler knows it. */
  readonly nodeId?: NodeId;
  opened?(connection: Connection): void;
  messageReceived(connection: Connection, text: string): void;
  /**
   * Whether an unterminated text is complete without waiting for a pause, such as an expected list.
   */
  isComplete?(connection: Connection, text: string): boolean;
  /** Only an empty line has arrived, which is no message but may stand for an empty list. */
  emptyLineReceived?(connection: Connection): void;
  /** The other side sends no more but still reads. Without this method the connection is closed. */
  ended?(connection: Connection): void;
  /** The connection is closed, or the dial has failed. */
  closed(connection: Connection, reason: CloseReason): void;
}

/** Takes the binary frames of a connection. */
export interface FrameHandler {
  /** The payload is never overwritten. */
  frameReceived(payload: Buffer): void;
  /** Follows the messages of each chunk. Bulk is a long chunk, or a part of a binary frame. */
  chunkReceived(isBulk: boolean): void;
  /** The connection was full, and may have room again. */
  drained(): void;
}

/** Sees the messages of all connections, except those that are forwarded for other nodes. */
export type TrafficObserver = (way: 'sent' | 'received', on: Connection, text: string) => void;

/** A full packet is longer than this on any network, and the lines of an idle peer are shorter. */
const bulkBytesMin = 500;

/** One connection. Its handler may change `handler` and `isLineFramed`. */
export class Connection {
  /** Fingerprint of the other side's key; undefined in plain text and while dialing. */
  fingerprint: Fingerprint | undefined;
  /** Whether the other side expects messages that end with a line feed. */
  isLineFramed = false;
  /** Monotonic milliseconds when the other side last sent bytes, or when the connection opened. */
  lastActiveMs: number;
  isClosed = false;
  hasReceived = false;
  receivedBytes = 0;
  /** The frames that were sent since the last bytes arrived. */
  framesSinceHeard = 0;
  /** The part of the next TLS record that had arrived at the last `poll`. */
  withheldBytes = 0;
  /** A service sets this whenever its frames arrive, which shows that the other side is alive. */
  progressMs = Number.NEGATIVE_INFINITY;
  frameHandler: FrameHandler | undefined;
  /** Whether further bytes would have to wait in the queue. */
  isFull = false;
  /** @internal */ readonly decoder: FrameDecoder;
  /** @internal */ evictionClass: EvictionClass = 'retained';
  /** @internal */ readonly sendQueue = new SendQueue();
  /** @internal */ messageEndTimer: Timer | undefined;

  /** @internal Made by {@link Connections}. */
  constructor(
    readonly id: ConnectionId,
    readonly direction: 'in' | 'out',
    readonly remote: Address,
    public handler: ConnectionHandler,
    bytesMax: number,
    nowMs: number,
  ) {
    this.decoder = new FrameDecoder(bytesMax);
    this.lastActiveMs = nowMs;
  }

  /** Whether the bytes that have arrived end inside a binary frame or a TLS record. */
  get isInFrame(): boolean {
    return this.decoder.binary !== undefined || this.withheldBytes > 0;
  }

  /** A program that ends its messages with a line feed is treated like a Hearsay node. */
  get kind(): 'hearsay' | 'classic' {
    return this.isLineFramed ? 'hearsay' : 'classic';
  }

  /**
   * The address of a node that has announced one. A classic program may not know its own IP, so
   * that of the socket counts, as it does for a wildcard. But a program that listens at 127.0.0.2
   * usually still connects from 127.0.0.1.
   * @param mayBeLoopback false for a classic program on another machine. Many announce 127.0.0.1
   * wherever they run.
   */
  addressOfSender(announced: Address, mayBeLoopback: boolean): Address {
    const isUsable = isLoopbackIp(announced.ip) ? mayBeLoopback : !isWildcardIp(announced.ip);
    const isOtherLoopback = this.remote.ip === '127.0.0.1' && announced.ip.startsWith('127.0.0.');
    const knowsIp = isOtherLoopback || (this.isLineFramed && isUsable);
    return knowsIp ? announced : { ip: this.remote.ip, port: announced.port };
  }

  /** The other side's address as it appears in the log. */
  get from(): string {
    return formatAddress(this.remote);
  }
}

export class Connections {
  readonly failedHandshakes: FailedHandshakes;
  private readonly all = new Map<ConnectionId, Connection>();
  private readonly evictionPolicy: EvictionPolicy<Connection>;
  private readonly silenceTimer: Timer;
  /** Bytes in all send queues together. */
  private queuedBytes = 0;
  /** Messages dropped because a send queue was full. */
  lostMessages = 0;
  observer: TrafficObserver | undefined;
  /** A node that remembers keys sets this. It says why a dialed node is not the expected one. */
  identityMismatch: ((connection: Connection) => KeyRefusal | undefined) | undefined;

  /**
   * @param initialHandler handles each incoming connection until it passes it on.
   * @param unidentifiedMax maximum number of unidentified connections.
   */
  constructor(
    private readonly runtime: Runtime,
    private readonly timers: Timers,
    private readonly limits: Limits,
    private readonly connectionsMax: number,
    private readonly log: RateLimitedLog,
    private readonly initialHandler: ConnectionHandler,
    private readonly unidentifiedMax = connectionsMax,
  ) {
    this.failedHandshakes = new FailedHandshakes(runtime, log, limits);
    this.evictionPolicy = new EvictionPolicy(limits);
    this.silenceTimer = timers.create((nowMs) => this.closeSilent(nowMs));
  }

  /** The number of connections, including those that are being dialed. */
  get count(): number {
    return this.all.size;
  }

  get(id: ConnectionId): Connection | undefined {
    return this.all.get(id);
  }

  /** Dials a node. The handler receives `opened` or `closed` later. */
  dial(to: Address, handler: ConnectionHandler): Connection {
    if (this.all.size >= this.connectionsMax) this.evict(this.evictionPolicy.victimForOutgoing());
    const connection = this.add(this.runtime.dial(to), { direction: 'out', remote: to }, handler);
    this.evictionPolicy.assign(connection, 'retained');
    return connection;
  }

  private add(
    id: ConnectionId,
    { direction, remote }: ConnectionInfo,
    handler: ConnectionHandler,
  ): Connection {
    const { messageBytesMax } = this.limits;
    const nowMs = this.runtime.monotonicMs();
    const connection = new Connection(id, direction, remote, handler, messageBytesMax, nowMs);
    this.all.set(id, connection);
    return connection;
  }

  /** Keeps a connection open even if it is silent, and evicts it after unidentified ones. */
  retain(connection: Connection): void {
    if (!connection.isClosed) this.evictionPolicy.assign(connection, 'retained');
  }

  /** Sets the maximum message size. Peer lists are longer than other messages. */
  setMessageBytesMax(connection: Connection, bytesMax: number): void {
    connection.decoder.bytesMax = bytesMax;
  }

  /** Allows binary frames between the lines of a connection, for its `frameHandler`. */
  acceptBinary(connection: Connection): void {
    connection.decoder.binaryBytesMax = this.limits.frameBytesMax;
    this.runtime.expectBulk?.(connection.id);
  }

  /** Sends a message. Returns false if the connection is closed or its queue is full. */
  send(connection: Connection, text: string, isLine = connection.isLineFramed): boolean {
    const isSent = this.sendBytes(connection, encodeFrame(text, isLine), false);
    if (isSent) this.observer?.('sent', connection, text);
    return isSent;
  }

  /** Forwards another node's message. It is queued behind the node's own and dropped first. */
  forward(connection: Connection, text: string): boolean {
    return this.sendBytes(connection, encodeFrame(text, connection.isLineFramed), true);
  }

  /** Sends one whole frame, as `send` or as `forward` does. */
  sendBytes(connection: Connection, bytes: FrameBytes, isForwarded: boolean): boolean {
    if (connection.isClosed) return false;
    connection.framesSinceHeard += 1;
    if (!connection.isFull) {
      this.write(connection, bytes);
      return true;
    }
    const length = lengthOf(bytes);
    if (!this.canQueue(connection, length, isForwarded)) {
      this.lostMessages += 1;
      return false;
    }
    connection.sendQueue.push(bytes, isForwarded);
    this.queuedBytes += length;
    return true;
  }

  private write(connection: Connection, bytes: FrameBytes): void {
    const { runtime } = this;
    const { id } = connection;
    connection.isFull = ArrayBuffer.isView(bytes)
      ? !runtime.send(id, bytes)
      : !(runtime.sendParts?.(id, bytes) ?? runtime.send(id, Buffer.concat(bytes)));
  }

  /** Whether `sendBytes` would take any binary frame. If not, `drained` follows. */
  hasRoom(connection: Connection, isForwarded: boolean): boolean {
    const bytes = this.limits.frameBytesMax + binaryHeadBytes;
    if (connection.isClosed) return false;
    return !connection.isFull || this.canQueue(connection, bytes, isForwarded);
  }

  /** Whether a full connection may queue more bytes. Unidentified clients get no queue. */
  private canQueue(connection: Connection, bytes: number, isForwarded: boolean): boolean {
    const { sendQueueBytesMax, sendQueueRelayedBytesMax } = this.limits;
    const { nodeQueueBytesMax, nodeQueueRelayedBytesMax } = this.limits;
    return (
      connection.evictionClass === 'retained' &&
      connection.sendQueue.bytes + bytes <=
        (isForwarded ? sendQueueRelayedBytesMax : sendQueueBytesMax) &&
      this.queuedBytes + bytes <= (isForwarded ? nodeQueueRelayedBytesMax : nodeQueueBytesMax)
    );
  }

  /** Closes a connection after sending its queue, and then `lastText`. The handler is not told. */
  close(connection: Connection, lastText?: string): void {
    if (connection.isClosed) return;
    this.flushQueue(connection, () => true);
    connection.isFull = false;
    if (lastText !== undefined) this.send(connection, lastText);
    this.remove(connection);
    this.runtime.close(connection.id);
  }

  closeAll(): void {
    for (const connection of [...this.all.values()]) this.close(connection);
  }

  opened(id: ConnectionId, info: ConnectionInfo): void {
    const dialed = this.all.get(id);
    const nowMs = this.runtime.monotonicMs();
    if (dialed !== undefined) {
      this.failedHandshakes.dialEnded(dialed.remote);
      dialed.lastActiveMs = nowMs;
      dialed.fingerprint = info.fingerprint;
      const reason = this.identityMismatch?.(dialed);
      if (reason !== undefined) {
        this.send(dialed, encode({ kind: 'connect-refused', reason }));
        return this.closeAndNotify(dialed, 'another key');
      }
      this.evictionPolicy.assign(dialed, 'retained');
      dialed.handler.opened?.(dialed);
      return;
    }
    if (info.direction === 'out') return; // The node has closed it while dialing.
    const isFull =
      this.all.size >= this.connectionsMax ||
      this.evictionPolicy.unidentifiedCount >= this.unidentifiedMax;
    if (isFull) this.evict(this.evictionPolicy.victimForIncoming(nowMs));
    const connection = this.add(id, info, this.initialHandler);
    connection.fingerprint = info.fingerprint;
    this.evictionPolicy.assign(connection, 'neverSent');
    this.scheduleSilenceCheck(connection);
  }

  bytesReceived(connection: Connection, chunk: Uint8Array): void {
    if (connection.isClosed) return;
    if (!connection.hasReceived && isTls(chunk)) return this.refuseTls(connection, chunk);
    const { decoder, evictionClass } = connection;
    const nowMs = this.runtime.monotonicMs();
    connection.hasReceived = true;
    connection.framesSinceHeard = 0;
    connection.withheldBytes = 0;
    connection.receivedBytes += chunk.length;
    connection.lastActiveMs = nowMs;
    if (evictionClass !== 'retained') this.evictionPolicy.assign(connection, 'unidentified');
    if (evictionClass === 'neverSent') this.scheduleSilenceCheck(connection);
    const events = decoder.isLineFramed ? decoder.push(chunk) : this.pushBare(connection, chunk);
    if (decoder.isLineFramed) connection.isLineFramed = true;
    for (let at = 0; at < events.length; at += 1) this.deliver(connection, events[at]);
    if (events.length === 0 && connection.isLineFramed && decoder.pendingBytes === 0)
      connection.handler.emptyLineReceived?.(connection);
    const isBulk = chunk.length >= bulkBytesMin || decoder.binary !== undefined;
    connection.frameHandler?.chunkReceived(isBulk);
    if (!decoder.isLineFramed || connection.messageEndTimer !== undefined)
      this.awaitMessageEnd(connection, nowMs + this.limits.validTextSilenceMs);
  }

  /** Without line ends, only the handler can tell that a text is complete. */
  private pushBare(connection: Connection, chunk: Uint8Array): FrameEvent[] {
    const isComplete = (text: string) => connection.handler.isComplete?.(connection, text) === true;
    return connection.decoder.push(chunk, isComplete);
  }

  /** Looks for progress within a TLS record, which can take many seconds on a narrow link. */
  poll(connection: Connection): void {
    const bytes = this.runtime.withheldBytes?.(connection.id) ?? 0;
    if (bytes <= connection.withheldBytes) return;
    connection.withheldBytes = bytes;
    connection.lastActiveMs = this.runtime.monotonicMs();
    connection.frameHandler?.chunkReceived(true);
  }

  ended(id: ConnectionId): void {
    const connection = this.all.get(id);
    if (connection === undefined) return;
    this.deliver(connection, connection.decoder.end());
    if (connection.isClosed) return;
    if (connection.handler.ended === undefined) this.closeAndNotify(connection, 'closed');
    else connection.handler.ended(connection);
  }

  closed(id: ConnectionId): void {
    const connection = this.all.get(id);
    if (connection === undefined) return;
    this.deliver(connection, connection.decoder.end());
    if (!connection.isClosed) this.removeAndNotify(connection, 'closed');
  }

  dialFailed(id: ConnectionId, reason: DialFailure): void {
    const connection = this.all.get(id);
    if (connection === undefined) return;
    this.failedHandshakes.dialEnded(connection.remote, reason);
    this.removeAndNotify(connection, publicReason(reason));
  }

  /** The addresses of the connected nodes that have one of these keys. */
  nodesWithKeys(keys: ReadonlySet<Fingerprint>): NodeId[] {
    const connections = this.all
      .values()
      .filter(({ fingerprint }) => fingerprint !== undefined && keys.has(fingerprint))
      .toArray();
    const ids = connections.flatMap(
      ({ direction, from, handler }) => handler.nodeId ?? (direction === 'out' ? from : []),
    );
    return [...new Set(ids)];
  }

  drained(id: ConnectionId): void {
    const connection = this.all.get(id);
    if (connection === undefined) return;
    connection.isFull = false;
    this.flushQueue(connection, () => !connection.isFull);
    connection.frameHandler?.drained();
  }

  private flushQueue(connection: Connection, canSend: () => boolean): void {
    while (canSend()) {
      const bytes = connection.sendQueue.shift();
      if (bytes === undefined) return;
      this.queuedBytes -= lengthOf(bytes);
      this.write(connection, bytes);
    }
  }

  /** Nodes with different transports can never communicate, so the log says what to change. */
  private refuseTls(connection: Connection, chunk: Uint8Array): void {
    const reason = 'the other node uses TLS: start this node with --transport tls';
    // The first five bytes are the TLS record header; the rest is binary.
    const beginning = Buffer.from(chunk.subarray(0, 5)).toString('latin1');
    if (isFromClosedNetwork(chunk))
      this.log.recordAdmissionFailure('needs-secret', connection.remote, connection.direction);
    else this.log.recordDropped(reason, beginning, connection.from, chunk.length);
    // Any plain text shows the other side that this is not TLS.
    this.send(connection, encode({ kind: 'connect-refused', reason: 'plain text' }));
    this.closeAndNotify(connection, 'uses TLS');
  }

  private refuseHttp(connection: Connection, line: string): void {
    this.log.recordDropped(
      'an HTTP request: only the port of --http takes those',
      line,
      connection.from,
    );
    this.closeAndNotify(connection, 'closed');
  }

  private deliver(connection: Connection, event: FrameEvent | undefined): void {
    if (event === undefined || connection.isClosed) return;
    if (event.kind === 'message') {
      const isFromClient = connection.direction === 'in' && connection.evictionClass !== 'retained';
      if (isFromClient && isHttp(event.text)) return this.refuseHttp(connection, event.text);
      this.observer?.('received', connection, event.text);
      connection.handler.messageReceived(connection, event.text);
      return;
    }
    if (event.kind === 'binary') return connection.frameHandler?.frameReceived(event.payload);
    const { code, bytes, beginning } = event;
    this.log.recordDropped(code, beginning, connection.from, bytes);
  }

  /**
   * An unterminated text counts as a message after a pause, if it can be decoded. Any other
   * text counts as one after a longer pause.
   */
  private awaitMessageEnd(connection: Connection, atMs: number): void {
    if (connection.decoder.isLineFramed || connection.decoder.pendingBytes === 0) {
      connection.messageEndTimer?.clear();
      connection.messageEndTimer = undefined;
      return;
    }
    connection.messageEndTimer ??= this.timers.create((nowMs) =>
      this.endBareMessage(connection, nowMs),
    );
    connection.messageEndTimer.set(atMs);
  }

  private endBareMessage(connection: Connection, nowMs: number): void {
    const text = connection.decoder.pendingText;
    const isMessage = text !== undefined && decode(text).ok;
    const giveUpMs = connection.lastActiveMs + this.limits.invalidTextSilenceMs;
    if (isMessage || nowMs >= giveUpMs) this.deliver(connection, connection.decoder.take());
    else connection.messageEndTimer?.set(giveUpMs);
  }

  private evict(connection: Connection | undefined): void {
    if (connection === undefined) return;
    this.log.write({ event: 'evicted', bound: 'linksMax', from: connection.from });
    this.closeAndNotify(connection, 'evicted');
  }

  /** Checks for silent connections when this one reaches its limit, or earlier. */
  private scheduleSilenceCheck(connection: Connection): void {
    const atMs = this.evictionPolicy.silenceEndMs(connection);
    if (this.silenceTimer.atMs === undefined || atMs < this.silenceTimer.atMs)
      this.silenceTimer.set(atMs);
  }

  private closeSilent(nowMs: number): void {
    const { evictionPolicy } = this;
    for (const evictionClass of ['neverSent', 'unidentified'] as const) {
      let next = evictionPolicy.longestSilent(evictionClass);
      while (next !== undefined && evictionPolicy.silenceEndMs(next) <= nowMs) {
        this.closeAndNotify(next, 'silent');
        next = evictionPolicy.longestSilent(evictionClass);
      }
      if (next !== undefined) this.scheduleSilenceCheck(next);
    }
  }

  /** Closes a connection without sending its queue, and tells its handler why. */
  closeAndNotify(connection: Connection, reason: CloseReason): void {
    this.runtime.close(connection.id);
    this.removeAndNotify(connection, reason);
  }

  private removeAndNotify(connection: Connection, reason: CloseReason): void {
    this.remove(connection);
    connection.handler.closed(connection, reason);
  }

  private remove(connection: Connection): void {
    connection.isClosed = true;
    connection.messageEndTimer?.clear();
    this.queuedBytes -= connection.sendQueue.bytes;
    this.all.delete(connection.id);
    this.evictionPolicy.delete(connection);
  }
}
