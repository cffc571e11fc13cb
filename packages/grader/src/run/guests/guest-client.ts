/**
 * The network side of a guest. It uses the message format of the programs around it, and keeps one
 * connection or opens one per message, as they do.
 */
import { connect, createServer, type Server, type Socket } from 'node:net';
import type { Address } from '@hearsay/common/address';
import type { MessageKind } from '../../program/adapters/dialect.js';
import type {
  Direction,
  MessageCodec,
  ParsedMessage,
} from '../../program/adapters/message-codec.js';
import { MessageSplitter } from '../../program/adapters/message-splitter.js';
import type { MessageValues, MessageWriter } from '../../program/adapters/message-writer.js';
import { StepError } from '../scenario/scenario.js';

/** For connecting, and for the answer to a single message. */
const connectTimeoutMs = 3_000;
/** Limits programs that connect without end. */
const socketsMax = 512;

/** @param raw the message as it was sent. */
export type GuestMessageHandler = (parsed: ParsedMessage, socket: Socket, raw: string) => void;

export class GuestClient {
  private readonly sockets = new Set<Socket>();
  private server: Server | undefined;
  private firstProblem: StepError | undefined;
  /** Messages held back on connections where a message is being sent in pieces. */
  private readonly pendingPieces = new Map<Socket, string[]>();

  constructor(
    readonly codec: MessageCodec,
    private readonly writer: MessageWriter,
    private readonly onMessage: GuestMessageHandler,
  ) {}

  get keepsConnections(): boolean {
    return this.codec.dialect.connections === 'kept';
  }

  /** Why a message could not be answered. */
  get problem(): string | undefined {
    return this.firstProblem?.message;
  }

  /** Rejects if the address is not available. */
  listen({ ip, port }: Address, direction: Direction): Promise<void> {
    const server = createServer({ allowHalfOpen: false, noDelay: true }, (socket) => {
      if (this.sockets.size >= socketsMax) socket.destroy();
      else this.register(socket, direction);
    });
    this.server = server;
    return new Promise((resolve, reject) => {
      server.once('error', reject);
      server.listen({ host: ip, port, exclusive: true }, resolve);
    });
  }

  /** Undefined if the connection fails. Answers go to `onMessage`. */
  dial({ ip, port }: Address, direction: Direction): Promise<Socket | undefined> {
    const socket = connect({ host: ip, port, noDelay: true });
    this.register(socket, direction);
    return new Promise((resolve) => {
      const timer = setTimeout(() => socket.destroy(), connectTimeoutMs);
      socket.once('connect', () => {
        clearTimeout(timer);
        resolve(socket);
      });
      socket.once('close', () => {
        clearTimeout(timer);
        resolve(undefined);
      });
    });
  }

  /** Sends a message as the program's own nodes would say it. */
  say(socket: Socket, kind: MessageKind, values: MessageValues): void {
    this.send(socket, this.textFor(kind, values));
  }

  /** The bytes of a message. Throws if it is not known how the program says it. */
  textFor(kind: MessageKind, values: MessageValues): string {
    const text = this.writer.write(kind, values);
    if (text !== undefined) return text;
    const fix = `add a real one to the adapter's \`examples.${kind}\``;
    throw new StepError('lab', `the lab does not know how this program says \`${kind}\`: ${fix}`);
  }

  /** Sends messages in one write. */
  send(socket: Socket, ...texts: readonly string[]): void {
    const piece = texts.join('');
    const held = this.pendingPieces.get(socket);
    if (held !== undefined) held.push(piece);
    else if (socket.writable) socket.write(piece, 'latin1');
  }

  /** Sends one message in pieces. Other messages wait until it is complete. */
  async sendPieces(
    socket: Socket,
    pieces: readonly string[],
    pause: () => Promise<unknown>,
  ): Promise<void> {
    const held: string[] = [];
    this.pendingPieces.set(socket, held);
    for (const [index, piece] of pieces.entries()) {
      if (index > 0) await pause();
      if (socket.writable) socket.write(piece, 'latin1');
    }
    this.pendingPieces.delete(socket);
    if (socket.writable && held.length > 0) socket.write(held.join(''), 'latin1');
  }

  close(): void {
    this.server?.close();
    for (const socket of this.sockets) socket.destroy();
  }

  private register(socket: Socket, direction: Direction): void {
    const splitter = new MessageSplitter(this.codec, direction);
    this.sockets.add(socket);
    socket.on('data', (piece: Buffer) => {
      for (const { parsed, raw } of splitter.split(piece.toString('latin1')))
        this.handle(parsed, socket, raw);
    });
    socket.on('end', () => {
      for (const { parsed, raw } of splitter.finish()) this.handle(parsed, socket, raw);
    });
    // `close` follows.
    socket.on('error', () => {});
    socket.on('close', () => this.sockets.delete(socket));
  }

  /** An answer that the lab cannot give is no fault of the program. */
  private handle(...message: Parameters<GuestMessageHandler>): void {
    try {
      this.onMessage(...message);
    } catch (error) {
      if (!(error instanceof StepError)) throw error;
      this.firstProblem ??= error;
    }
  }
}
