/**
 * Connections of the socket runtime: {@link TcpConnection} sends and receives, and {@link
 * FairReader} shares the node's time between connections.
 */

import type { Socket } from 'node:net';
import { LIMITS } from '@hearsay/common/limits';
import type { ConnectionId, ConnectionInfo, Node } from '@hearsay/common/node/runtime';
import type { DialFailure } from '@hearsay/common/reasons';
import { dialFailureOf } from './socket-address.js';

const { briefBytesMax, sliceBytesMax, turnMs } = LIMITS;
/** Bytes of long frames that share a write. Node's own limit would allow one frame in each turn. */
const bulkWriteBytesMax = LIMITS.streamWindowBytes / 2;
/** For this part of a turn, the large chunks of long frames are delivered at once. */
const bulkMs = turnMs / 10;
/** Until chunks have taken this long, no turn is scheduled only to start the count again. */
const uncountedMs = bulkMs / 5;

/**
 * One plain or encrypted socket.
 *
 * Bytes that the node sends during one turn of the event loop are written together: a peer that
 * forwards a burst of gossip sends many small messages, and a write costs the same for thirty bytes
 * as for thirty thousand.
 */
export class TcpConnection implements ReadSource {
  isBulk = false;
  /** Sent in this turn but not written yet. */
  private unsentChunks: Uint8Array[] = [];
  private unsentBytes = 0;
  /** Written while dialing, and kept for `redial`. */
  private earlyWrites: Uint8Array[] = [];
  /**
   * Whether `send` has returned false. Exactly one `drained` follows, unless the connection closes.
   */
  private isFull = false;
  private isOpen = false;
  private encryptedBytesAtChunk = 0;
  private failure: DialFailure = 'unreachable';
  /** For dialing, and later for closing. */
  private timeout: NodeJS.Timeout | undefined;
  /** Events that must follow the bytes that `reader` holds. */
  private delayedEvents: (() => void)[] = [];

  /**
   * @param node undefined after `detach`.
   * @param onClosed called before the node is notified.
   */
  constructor(
    readonly id: ConnectionId,
    private socket: Socket,
    private node: Node | undefined,
    private readonly reader: FairReader,
    private readonly onClosed: () => void,
  ) {
    this.listenTo(socket);
  }

  /** Continues a dial on another socket. The first socket has delivered nothing. */
  redial(socket: Socket): void {
    const { writableEnded } = this.socket;
    this.socket = socket;
    this.listenTo(socket);
    for (const bytes of this.earlyWrites) socket.write(bytes);
    if (writableEnded) socket.end();
  }

  private listenTo(socket: Socket): void {
    const { id, reader } = this;
    socket.setNoDelay(true);
    socket.on('data', (chunk) => {
      // The socket of a refused node stays open until the refusal is written.
      if (!this.isOpen) return;
      this.encryptedBytesAtChunk = encryptedBytesOf(socket);
      if (!reader.take(this, chunk)) socket.pause();
    });
    socket.on('end', () => {
      // Otherwise the dial has failed, which `close` reports.
      if (this.isOpen) this.afterPendingBytes(() => this.node?.ended(id));
    });
    socket.on('drain', () => this.notifyDrained());
    // `close` follows and notifies the node. TLS sockets with corrupted data only close when
    // destroyed.
    socket.on('error', (error: NodeJS.ErrnoException) => {
      this.failure = dialFailureOf(error.code);
      socket.destroy();
    });
    socket.on('close', () => {
      if (socket !== this.socket) return;
      clearTimeout(this.timeout);
      this.afterPendingBytes(() => {
        this.onClosed();
        if (this.isOpen) this.node?.closed(id);
        else this.node?.dialFailed(id, this.failure);
      });
    });
  }

  get withheldBytes(): number {
    return encryptedBytesOf(this.socket) - this.encryptedBytesAtChunk;
  }

  deliver(bytes: Uint8Array): void {
    this.node?.bytesReceived(this.id, bytes);
  }

  resume(): void {
    this.socket.resume();
    for (const notify of this.delayedEvents.splice(0)) notify();
  }

  private afterPendingBytes(notify: () => void): void {
    if (this.reader.hasPending(this)) this.delayedEvents.push(notify);
    else notify();
  }

  open(info: ConnectionInfo): void {
    // The node has closed it while dialing; only its last bytes are sent.
    if (this.node === undefined || this.socket.destroyed) return;
    clearTimeout(this.timeout);
    this.isOpen = true;
    this.encryptedBytesAtChunk = encryptedBytesOf(this.socket);
    this.earlyWrites = [];
    this.node.opened(this.id, info);
  }

  startDialTimeout(dialMs: number): void {
    const giveUp = () => {
      if (this.isOpen || this.socket.destroyed) return;
      const isReached = this.socket.remoteAddress !== undefined;
      this.fail(isReached ? 'handshake-timed-out' : 'timed-out');
    };
    // If this process was paused, the answer may be waiting in the socket.
    this.timeout = setTimeout(() => this.reader.afterTurn(giveUp), dialMs);
  }

  /** Fails a dial; the node receives `dialFailed`. */
  fail(failure: DialFailure): void {
    this.failure = failure;
    this.socket.destroy();
  }

  get hasUnsent(): boolean {
    return this.unsentBytes > 0;
  }

  /** Queues bytes until the end of this turn. Returns false if the buffer is full. */
  send(bytes: Uint8Array): boolean {
    if (this.node === undefined) return true;
    this.unsentChunks.push(bytes);
    this.unsentBytes += bytes.length;
    const waiting = this.socket.writableLength + this.unsentBytes;
    const bytesMax = this.isBulk ? bulkWriteBytesMax : this.socket.writableHighWaterMark;
    if (waiting > bytesMax) this.isFull = true;
    return !this.isFull;
  }

  /** Writes all queued bytes at once. */
  flush(): void {
    if (this.unsentChunks.length === 0) return;
    const { socket } = this;
    const chunks = joinSmall(this.unsentChunks);
    this.unsentChunks = [];
    this.unsentBytes = 0;
    if (!this.isOpen) this.earlyWrites.push(...chunks);
    if (chunks.length === 1) return void socket.write(chunks[0] as Uint8Array);
    socket.cork();
    for (const chunk of chunks) socket.write(chunk);
    socket.uncork();
  }

  /** Reports that a full connection accepts data again. Never called from inside the node. */
  notifyDrained(): void {
    if (!this.isFull || this.unsentChunks.length > 0 || this.socket.writableNeedDrain) return;
    this.isFull = false;
    this.node?.drained(this.id);
  }

  /** Sends the remaining bytes and closes. The node receives no more events. */
  close(lingerMs: number): void {
    if (this.node === undefined) return;
    this.detach();
    if (this.socket.destroyed) return;
    this.flush();
    if (!this.isOpen && this.socket.writableLength === 0) {
      this.socket.destroy();
      return;
    }
    this.socket.end();
    clearTimeout(this.timeout);
    this.timeout = setTimeout(() => this.socket.destroy(), lingerMs);
  }

  detach(): void {
    this.node = undefined;
  }

  /** Resolves when the system has accepted all bytes, or the socket is closed. */
  flushed(): Promise<void> {
    return new Promise((resolve) => {
      if (this.socket.closed || this.socket.writableFinished) return resolve();
      this.socket.once('close', resolve);
      if (this.socket.writableEnded) this.socket.once('finish', resolve);
      else this.socket.write('', () => resolve());
    });
  }

  destroy(): void {
    this.detach();
    this.socket.destroy();
  }
}

/** Joining is faster for small chunks that follow each other, but a costly copy of large ones. */
function joinSmall(chunks: Uint8Array[]): Uint8Array[] {
  if (chunks.length === 1) return chunks;
  const joined: Uint8Array[] = [];
  const isSmall = (chunk?: Uint8Array) => chunk !== undefined && chunk.length <= briefBytesMax;
  for (let start = 0, end = 1; start < chunks.length; end += 1) {
    if (isSmall(chunks[start]) && isSmall(chunks[end])) continue;
    const run = chunks.slice(start, end);
    joined.push(run.length === 1 ? (run[0] as Uint8Array) : Buffer.concat(run));
    start = end;
  }
  return joined;
}

/** A TLS socket has no public count of these. The result is 0 for a socket without this handle. */
function encryptedBytesOf(socket: Socket): number {
  const { _handle: tls } = socket as { _handle?: { _parent?: { bytesRead?: number } } };
  return tls?._parent?.bytesRead ?? 0;
}

export interface ReadSource {
  /** Whether it carries long frames. A frame that is delivered in slices must be copied. */
  readonly isBulk?: boolean;
  deliver(bytes: Uint8Array): void;
  /** All held bytes were delivered: read on. */
  resume(): void;
}

/**
 * Shares the node's time between connections. Node delivers all data of one socket before the next,
 * so a flood over forty connections would delay every timer.
 *
 * Small chunks are delivered at once. A connection with a large chunk is paused, and after each
 * poll the chunks are delivered in slices, in turn, for a limited time. Timers, new connections and
 * small messages come before the next turn.
 *
 * The chunks of long frames are not sliced, and they wait only if the node is busy.
 */
export class FairReader {
  /** One chunk per paused connection, in the order of their turns. */
  private readonly pending = new Map<ReadSource, Uint8Array>();
  /** Milliseconds spent since the last turn on chunks that did not wait. */
  private spentMs = 0;
  private isTurnScheduled = false;
  /** Whether this poll has accepted a connection. */
  private hasAccepted = false;
  /** Since when every poll has accepted one. */
  private acceptingSinceMs: number | undefined;
  private turnCallbacks: (() => void)[] = [];

  /**
   * Call this only if nothing is pending for the source.
   * @returns false if the chunk is held: do not read before `resume` is called.
   */
  take(source: ReadSource, chunk: Uint8Array): boolean {
    if (!this.mayPass(source, chunk)) {
      this.pending.set(source, chunk);
      this.scheduleTurn();
      return false;
    }
    const startMs = performance.now();
    source.deliver(chunk);
    this.spentMs += performance.now() - startMs;
    if (this.spentMs >= uncountedMs) this.scheduleTurn();
    return true;
  }

  private mayPass({ isBulk = false }: ReadSource, chunk: Uint8Array): boolean {
    if (chunk.length <= briefBytesMax) return this.spentMs < turnMs;
    return isBulk && this.spentMs < bulkMs && this.pending.size === 0 && !this.hasAccepted;
  }

  /**
   * Each poll accepts at most one connection. While clients are waiting, large chunks are delayed
   * (but not for longer than one turn), so that clients need not wait for a whole turn each.
   */
  connectionAccepted(): void {
    this.hasAccepted = true;
    if (this.pending.size > 0) this.scheduleTurn();
  }

  hasPending(source: ReadSource): boolean {
    return this.pending.has(source);
  }

  /**
   * Calls back after the input of the next poll has been handled, within the limits of one turn.
   */
  afterTurn(callback: () => void): void {
    // A turn that is already scheduled may belong to the previous poll.
    setImmediate(() => {
      if (this.isTurnScheduled) this.turnCallbacks.push(callback);
      else callback();
    });
  }

  private scheduleTurn(): void {
    if (this.isTurnScheduled) return;
    this.isTurnScheduled = true;
    setImmediate(() => this.runTurn());
  }

  private runTurn(): void {
    this.isTurnScheduled = false;
    const startMs = performance.now();
    if (this.isAccepting(startMs)) return this.scheduleTurn();
    this.spentMs = 0;
    const endMs = startMs + turnMs;
    // A source that is added again moves to the end and is visited again.
    for (const [source, chunk] of this.pending) {
      this.pending.delete(source);
      const length = source.isBulk ? chunk.length : sliceBytesMax;
      source.deliver(chunk.subarray(0, length));
      if (chunk.length > length) this.pending.set(source, chunk.subarray(length));
      else source.resume();
      if (performance.now() >= endMs) break;
    }
    if (this.pending.size > 0) this.scheduleTurn();
    for (const callback of this.turnCallbacks.splice(0)) callback();
  }

  private isAccepting(nowMs: number): boolean {
    if (!this.hasAccepted) {
      this.acceptingSinceMs = undefined;
      return false;
    }
    this.hasAccepted = false;
    this.acceptingSinceMs ??= nowMs;
    if (nowMs - this.acceptingSinceMs < turnMs) return true;
    this.acceptingSinceMs = undefined;
    return false;
  }
}
