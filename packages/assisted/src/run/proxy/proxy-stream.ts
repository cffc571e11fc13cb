/**
 * One direction of a proxied connection. Pieces are forwarded in order, one write each, followed by
 * the end or reset of the source. A delayed piece delays all that follow, like a lost TCP segment.
 */
import type { Socket } from 'node:net';
import { setTimeout as elapsed } from 'node:timers/promises';

/** Reading pauses beyond this limit, which is about what the system itself would buffer. */
const waitingBytesMax = 262_144;
/** Time to wait for the rest of a partial piece. A delayed acknowledgment holds it for 40 ms. */
const partialPieceMs = 60;
/** The pause between the parts of a piece, so that the receiver reads each alone. */
const partsApartMs = 50;

/**
 * Data to forward. It is a promise if an endpoint for one of its addresses must be opened first.
 */
export type Translated = Buffer | Promise<Buffer>;

export interface StreamHandler {
  transform(piece: Buffer): Translated;
  /** Whether the piece seems to end in the middle of a message. */
  isPartial(piece: Buffer): boolean;
  /** The parts in which the piece is written; usually it is the only one. */
  partsOf(piece: Buffer): Buffer[];
  /** How long the piece may wait for the next one that is held back; 0 if it is not held back. */
  holdMs(piece: Buffer): number;
  /** Current delay of the link. */
  delayMs(): number;
  /** The source has ended its stream, or has reset the connection. */
  onEnd(): void;
  endSink(sink: Socket): void;
}

export class ProxyStream {
  /** Resolves when all that has arrived so far is forwarded. */
  private forwarded: Promise<void> = Promise.resolve();
  private waitingBytes = 0;
  private partialPiece: Buffer | undefined;
  private heldPiece: Buffer | undefined;
  private timer: NodeJS.Timeout | undefined;

  constructor(
    private readonly source: Socket,
    private readonly sink: Socket,
    private readonly handler: StreamHandler,
    /** Data already read from the source. */
    firstPiece?: Buffer,
  ) {
    if (firstPiece !== undefined) this.receive(firstPiece);
    source.on('data', (piece: Buffer) => this.receive(piece));
    source.on('end', () => this.finish('end'));
    source.on('error', () => this.finish('reset'));
    // A source that sends one message and closes may have ended before these listeners were added.
    if (source.readableEnded) this.finish('end');
    else if (source.errored) this.finish('reset');
  }

  /** Gives the receiver time to read what has been forwarded, before more follows. */
  pause(): void {
    this.forwarded = this.forwarded.then(() => elapsed(partsApartMs));
  }

  private receive(piece: Buffer): void {
    const combined =
      this.partialPiece === undefined ? piece : Buffer.concat([this.partialPiece, piece]);
    this.partialPiece = combined;
    clearTimeout(this.timer);
    const mayGoOn = combined.length < waitingBytesMax && this.handler.isPartial(combined);
    if (mayGoOn) this.timer = setTimeout(() => this.flush(), partialPieceMs).unref();
    else this.flush();
  }

  /** Forwards what has been received, even if it ends in the middle of a message. */
  private flush(): void {
    const piece = this.partialPiece;
    clearTimeout(this.timer);
    this.partialPiece = undefined;
    if (piece === undefined) return;
    const holdMs = this.handler.holdMs(piece);
    if (holdMs === 0) {
      for (const [index, part] of this.handler.partsOf(piece).entries()) {
        if (index > 0) this.pause();
        this.forward(part);
      }
    } else if (this.heldPiece !== undefined) this.release(piece);
    else {
      this.heldPiece = piece;
      setTimeout(() => this.release(), holdMs).unref();
    }
  }

  /** Forwards the piece that was held back, in one write with these. */
  private release(...more: Buffer[]): void {
    if (this.heldPiece !== undefined) this.forward(this.heldPiece, ...more);
    this.heldPiece = undefined;
  }

  /** The pieces are recorded one by one, and written together. */
  private forward(...pieces: Buffer[]): void {
    const bytes = pieces.reduce((sum, { length }) => sum + length, 0);
    const translated = Promise.all(pieces.map((piece) => this.handler.transform(piece)));
    this.waitingBytes += bytes;
    this.enqueue(translated.then(Buffer.concat), bytes);
    if (this.waitingBytes > waitingBytesMax) this.source.pause();
  }

  private finish(how: 'end' | 'reset'): void {
    this.flush();
    this.release();
    this.handler.onEnd();
    this.enqueue(how, 0);
  }

  /** @param content is the data to write, or the end of the stream. */
  private enqueue(content: Translated | 'end' | 'reset', bytes: number): void {
    const dueMs = performance.now() + this.handler.delayMs();
    this.forwarded = this.forwarded.then(async () => {
      const earlyMs = dueMs - performance.now();
      if (earlyMs > 0) await elapsed(earlyMs, undefined, { ref: false });
      if (content === 'end') this.handler.endSink(this.sink);
      else if (content === 'reset') resetConnection(this.sink);
      else await this.write(await content);
      this.waitingBytes -= bytes;
      if (this.source.isPaused() && this.waitingBytes <= waitingBytesMax) this.source.resume();
    });
  }

  /** Resolves when the system has taken the data, so that each piece is a separate write. */
  private write(piece: Buffer): Promise<void> {
    return new Promise((resolve) => {
      if (this.sink.writable) {
        this.sink.write(piece, () => resolve());
      } else {
        // The sender learns that the connection is gone.
        resetConnection(this.source);
        resolve();
      }
    });
  }
}

/** Time to close normally. A receiver that does not read may never let it finish. */
const closeTimeoutMs = 100;

/**
 * Resets a connection as soon as possible. Node rejects a reset (`EINVAL`) while the socket is
 * still closing normally, and then never frees it; a lab that grades a class would run out of file
 * descriptors.
 */
export function resetConnection(socket: Socket | undefined): void {
  const isEnding = socket?.writableEnded === true && !socket.writableFinished;
  if (socket === undefined || !isEnding) {
    socket?.resetAndDestroy();
    return;
  }
  const timer = setTimeout(() => socket.destroy(), closeTimeoutMs).unref();
  socket.once('finish', () => {
    clearTimeout(timer);
    socket.resetAndDestroy();
  });
}
