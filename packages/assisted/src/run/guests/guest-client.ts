/**
 * The base of all nodes that the lab plays itself. A guest uses the message format of the programs
 * around it, and keeps one connection or opens one per message, as they do.
 */

import { connect, createServer, type Server, type Socket } from 'node:net';
import { setTimeout as elapsed } from 'node:timers/promises';
import type { Address, NodeRole } from '@hearsay/common/address';
import type { MessageKind } from '../../adapters/dialect.js';
import type { Direction, MessageCodec } from '../../adapters/message-codec.js';
import { type CompleteMessage, MessageSplitter } from '../../adapters/message-splitter.js';
import type { MessageValues, MessageWriter } from '../../adapters/message-writer.js';
import { StepError } from '../scenario/scenario.js';
import type { Utterance } from './openings.js';

/** A guest gives up a connection that is not accepted within this time. */
const connectTimeoutMs = 3_000;
/** A guest accepts no more connections than this, since some programs connect without end. */
const socketsMax = 512;
/** The pause between two halves is longer than any program needs to read the first. */
const halvesDelayMs = 400;
/** How long the lab waits for an answer. */
const answerTimeoutMs = 5_000;
/** The pause after a message that has no answer, so that a program reads it alone. */
const pauseMs = 200;
const pollIntervalMs = 20;

/** Returns false if the condition is not met in time. */
export async function waitFor(condition: () => boolean, withinMs = answerTimeoutMs) {
  const deadlineMs = performance.now() + withinMs;
  while (!condition() && performance.now() < deadlineMs)
    await elapsed(pollIntervalMs, undefined, { ref: false });
  return condition();
}

export abstract class GuestClient {
  protected readonly role: NodeRole = 'peer';
  protected readonly codec: MessageCodec;
  private readonly sockets = new Set<Socket>();
  private server: Server | undefined;
  /** Why the guest could not answer a message, the first time that this happened. */
  problem: string | undefined;
  /** Messages held back on connections where a message is being sent in halves. */
  private readonly heldBack = new Map<Socket, string[]>();

  constructor(
    protected readonly writer: MessageWriter,
    /** The address that the guest announces to others. */
    readonly address: Address,
  ) {
    this.codec = writer.codec;
  }

  protected abstract handleMessage(message: CompleteMessage, socket: Socket): void;

  get keepsConnections(): boolean {
    return this.codec.dialect.connections === 'kept';
  }

  /** Rejects if the address is not available. */
  listen({ ip, port }: Address): Promise<void> {
    const server = createServer({ allowHalfOpen: false, noDelay: true }, (socket) => {
      if (this.sockets.size >= socketsMax) socket.destroy();
      else this.readFrom(socket, { from: 'peer', to: this.role });
    });
    this.server = server;
    return new Promise((resolve, reject) => {
      server.once('error', reject);
      server.listen({ host: ip, port, exclusive: true }, resolve);
    });
  }

  /** Returns undefined if the connection fails. Answers go to `handleMessage`. */
  dial({ ip, port }: Address, role: NodeRole): Promise<Socket | undefined> {
    const socket = connect({ host: ip, port, noDelay: true });
    this.readFrom(socket, { from: role, to: 'peer' });
    return new Promise((resolve) => {
      socket.setTimeout(connectTimeoutMs, () => socket.destroy());
      socket.once('connect', () => resolve(socket.setTimeout(0)));
      socket.once('close', () => resolve(undefined));
    });
  }

  /** A conversation of one message, which is written from its template or its example. */
  utter(kind: MessageKind, isAnswered: boolean): Utterance[] {
    return [{ connection: 1, text: this.textFor(kind), isAnswered }];
  }

  /** Says its part of a conversation, and returns the connections that were accepted. */
  async converse(at: Address, role: NodeRole, utterances: readonly Utterance[]): Promise<Socket[]> {
    const sockets = new Map<number, Socket>();
    for (const [index, { connection, text, isAnswered }] of utterances.entries()) {
      const socket = sockets.get(connection) ?? (await this.dial(at, role));
      if (socket === undefined) break;
      sockets.set(connection, socket);
      const { bytesRead } = socket;
      if (text === '') socket.end();
      else this.send(socket, text);
      if (isAnswered) await waitFor(() => socket.bytesRead > bytesRead || socket.destroyed);
      else if (index < utterances.length - 1) await elapsed(pauseMs);
    }
    return [...sockets.values()];
  }

  /** Sends a message as the program's own nodes would say it. */
  say(socket: Socket, kind: MessageKind, values: Partial<MessageValues> = {}): void {
    this.send(socket, this.textFor(kind, values));
  }

  /** The bytes of a message. Throws if it is not known how the program says it. */
  textFor(kind: MessageKind, values: Partial<MessageValues> = {}): string {
    const text = this.writer.write(kind, { sender: this.address, ...values });
    if (text !== undefined) return text;
    throw new StepError('lab', this.writer.obstacleTo(kind));
  }

  /** Sends messages in one write. */
  send(socket: Socket, ...texts: readonly string[]): void {
    const piece = texts.join('');
    const held = this.heldBack.get(socket);
    if (held !== undefined) held.push(piece);
    else if (socket.writable) socket.write(piece, 'latin1');
  }

  /** Sends one message in two writes with a pause. Other messages wait until it is complete. */
  async sendHalves(socket: Socket, text: string): Promise<void> {
    const middle = Math.floor(text.length / 2);
    this.send(socket, text.slice(0, middle));
    const held: string[] = [];
    this.heldBack.set(socket, held);
    await elapsed(halvesDelayMs);
    this.heldBack.delete(socket);
    this.send(socket, text.slice(middle));
    if (held.length > 0) this.send(socket, ...held);
  }

  /** Closes all connections without a message. */
  close(): void {
    this.server?.close();
    for (const socket of this.sockets) socket.destroy();
  }

  private readFrom(socket: Socket, direction: Direction): void {
    const splitter = new MessageSplitter(this.codec, direction);
    this.sockets.add(socket);
    socket.on('data', (piece: Buffer) =>
      this.handle(splitter.split(piece.toString('latin1')), socket),
    );
    socket.on('end', () => this.handle(splitter.finish(), socket));
    // A `close` event follows each error.
    socket.on('error', () => {});
    socket.on('close', () => this.sockets.delete(socket));
  }

  /** An answer that the lab cannot give is no fault of the program. */
  private handle(messages: readonly CompleteMessage[], socket: Socket): void {
    for (const message of messages) {
      try {
        this.handleMessage(message, socket);
      } catch (error) {
        if (!(error instanceof StepError)) throw error;
        this.problem ??= error.message;
      }
    }
  }
}
