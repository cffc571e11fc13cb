/** A connection of the socket runtime, which turns the events of its socket into the node's. */

import type { Socket } from 'node:net';
import { LIMITS } from '@hearsay/common/limits';
import type { ConnectionId, ConnectionInfo, Node } from '@hearsay/common/node/runtime';
import type { DialFailure } from '@hearsay/common/reasons';
import { realTime, type Timer } from '../system/real-time.js';
import type { FairReader, ReadSource } from './fair-reader.js';
import { readIntoSharedBuffer } from './read-buffer.js';
import { dialFailureOf } from './socket-address.js';

const { smallChunkBytesMax } = LIMITS;
/** Bytes of long frames that share a write. Node's own limit would allow one frame in each turn. */
const bulkWriteBytesMax = LIMITS.streamWindowBytes / 2;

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
  unsentBytes = 0;
  /** Written while dialing, and kept for `redial`. */
  private earlyWrites: Uint8Array[] = [];
  /**
   * Whether `send` has returned false. Exactly one `drained` follows, unless the connection closes.
   */
  isFull = false;
  private isOpen = false;
  private isEncrypted = false;
  private hasTriedSharedBuffer = false;
  private encryptedBytesAtChunk = 0;
  private failure: DialFailure = 'unreachable';
  /** For dialing, and later for closing. */
  private timeout: Timer | undefined;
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
    const { id } = this;
    socket.setNoDelay(true);
    socket.on('data', (chunk: Buffer) => {
      // The socket of a refused node stays open until the refusal is written.
      if (!this.isOpen) return;
      this.receive(chunk);
      if (!this.isBulk || this.hasTriedSharedBuffer || socket.readableLength > 0) return;
      this.hasTriedSharedBuffer = true;
      readIntoSharedBuffer(socket, this.receive);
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
      realTime.clearTimeout(this.timeout);
      this.afterPendingBytes(() => {
        this.onClosed();
        if (this.isOpen) this.node?.closed(id);
        else this.node?.dialFailed(id, this.failure);
      });
    });
  }

  private readonly receive = (chunk: Buffer): void => {
    if (this.isEncrypted) this.encryptedBytesAtChunk = encryptedBytesOf(this.socket);
    if (!this.reader.take(this, chunk)) this.socket.pause();
  };

  get withheldBytes(): number {
    return this.isEncrypted ? encryptedBytesOf(this.socket) - this.encryptedBytesAtChunk : 0;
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
    realTime.clearTimeout(this.timeout);
    this.isOpen = true;
    this.isEncrypted = info.fingerprint !== undefined;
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
    this.timeout = realTime.setTimeout(() => this.reader.afterTurn(giveUp), dialMs);
  }

  /** Fails a dial; the node receives `dialFailed`. */
  fail(failure: DialFailure): void {
    this.failure = failure;
    this.socket.destroy();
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
    const chunks = this.unsentChunks.length > 1 ? joinSmall(this.unsentChunks) : this.unsentChunks;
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
    realTime.clearTimeout(this.timeout);
    this.timeout = realTime.setTimeout(() => this.socket.destroy(), lingerMs);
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
  const joined: Uint8Array[] = [];
  const isSmall = (chunk?: Uint8Array) => chunk !== undefined && chunk.length <= smallChunkBytesMax;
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
