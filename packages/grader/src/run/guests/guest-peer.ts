/**
 * A peer played by the lab. It registers with all seeds, connects to the given peers, answers
 * requests and forwards gossip, unless its behavior says otherwise. `adversarial-client.ts` sends
 * faulty messages through it.
 *
 * It has no log, since the proxy records everything it sends.
 */
import type { Socket } from 'node:net';
import type { Address } from '@hearsay/common/address';
import type { MessageId, NodeName } from '../../history/run-event.js';
import { unwrapMessages } from '../../program/adapters/envelope.js';
import type { MessageCodec, ParsedMessage } from '../../program/adapters/message-codec.js';
import type { MessageWriter } from '../../program/adapters/message-writer.js';
import { findAddresses, type PartialAddress } from '../../program/adapters/partial-address.js';
import type { manners } from '../scenario/scenario.js';
import { GuestClient } from './guest-client.js';

export type GuestBehavior = keyof typeof manners;

interface GuestNeighbor {
  readonly address: Address;
  /** Only if the programs keep connections. */
  socket: Socket | undefined;
}

const peerToPeer = { from: 'peer', to: 'peer' } as const;
const seedToPeer = { from: 'seed', to: 'peer' } as const;

function addressKey({ ip, port }: Address): string {
  return `${ip}:${port}`;
}

/** @param text a gossip message as it is sent. */
export function gossipIdOf(codec: MessageCodec, text: string): MessageId | undefined {
  return codec.gossipId(unwrapMessages(text)?.[0]?.text ?? text);
}

export class GuestPeer {
  readonly client: GuestClient;
  /** Connections over which it registered. */
  readonly registrations = new Map<NodeName, Socket>();
  private readonly answered = new Set<Socket>();
  private readonly neighbors = new Map<string, GuestNeighbor>();
  private readonly requestedPeers = new Map<Socket, Address>();
  /** All of them, since answers may come on other connections. */
  private readonly requested = new Map<string, Address>();
  private readonly seenMessages = new Set<MessageId>();

  constructor(
    readonly codec: MessageCodec,
    private readonly writer: MessageWriter,
    /** The address that it gives to others. */
    readonly address: Address,
    private readonly behavior: GuestBehavior,
  ) {
    this.client = new GuestClient(codec, writer, (parsed, socket, raw) =>
      this.handleMessage(parsed, socket, raw),
    );
  }

  listen(at: Address): Promise<void> {
    return this.client.listen(at, peerToPeer);
  }

  /** False if the seed does not answer. */
  async register(seed: NodeName, at: Address): Promise<boolean> {
    const socket = await this.client.dial(at, seedToPeer);
    if (socket === undefined) return false;
    this.registrations.set(seed, socket);
    this.client.say(socket, 'register', { sender: this.address });
    return true;
  }

  /** False if the peer does not answer. */
  async requestConnection(at: Address): Promise<boolean> {
    if (this.neighbors.has(addressKey(at))) return true;
    const socket = await this.client.dial(at, peerToPeer);
    if (socket === undefined) return false;
    this.requestedPeers.set(socket, at);
    this.requested.set(addressKey(at), at);
    socket.once('close', () => this.requestedPeers.delete(socket));
    if (this.codec.has('connect')) this.client.say(socket, 'connect', { sender: this.address });
    if (this.codec.dialect.connections === 'one-way') socket.end();
    // Some formats have no request or no answer; then connecting is enough.
    if (!this.codec.has('connect') || !this.codec.has('accepted')) this.addNeighbor(socket);
    return true;
  }

  /** The number of seeds that have answered its registration. */
  get answerCount(): number {
    return [...this.registrations.values()].filter((socket) => this.answered.has(socket)).length;
  }

  /** Marks its own message, so that it is not forwarded again. */
  markSeen(text: string): void {
    this.seenMessages.add(gossipIdOf(this.codec, text) ?? text);
  }

  get neighborCount(): number {
    return this.neighbors.size;
  }

  /** Sends messages to its neighbors, in one write if connections are kept. */
  async sendToNeighbors(texts: readonly string[], except?: GuestNeighbor): Promise<void> {
    const others = [...this.neighbors.values()].filter((neighbor) => neighbor !== except);
    await Promise.all(others.map((neighbor) => this.sendTo(neighbor, texts)));
  }

  /** Sends one message to each neighbor in pieces, with pauses in between. */
  async sendInPieces(pieces: readonly string[], pause: () => Promise<unknown>): Promise<void> {
    const neighbors = [...this.neighbors.values()].map(async (neighbor) => {
      const socket = await this.socketTo(neighbor);
      if (socket === undefined) return;
      await this.client.sendPieces(socket, pieces, pause);
      if (!this.client.keepsConnections) socket.end();
    });
    await Promise.all(neighbors);
  }

  /** Closes all connections without a message. */
  close(): void {
    this.client.close();
  }

  private async sendTo(neighbor: GuestNeighbor, texts: readonly string[]): Promise<void> {
    if (this.client.keepsConnections) {
      const socket = await this.socketTo(neighbor);
      if (socket !== undefined) this.client.send(socket, ...texts);
      return;
    }
    // One connection per message, all at the same time.
    const sockets = await Promise.all(texts.map(() => this.socketTo(neighbor)));
    for (const [index, socket] of sockets.entries()) {
      socket?.end(texts[index] as string, 'latin1');
    }
  }

  private async socketTo(neighbor: GuestNeighbor): Promise<Socket | undefined> {
    if (neighbor.socket?.writable) return neighbor.socket;
    const socket = await this.client.dial(neighbor.address, peerToPeer);
    if (this.client.keepsConnections) neighbor.socket = socket;
    return socket;
  }

  private handleMessage(parsed: ParsedMessage, socket: Socket, raw: string): void {
    switch (parsed.kind) {
      case 'list':
      case 'registered':
        this.answered.add(socket);
        return;
      case 'connect':
        return this.answerRequest(parsed.peer, socket);
      case 'accepted':
        return this.addNeighbor(socket, raw);
      case 'liveness-request':
        if (this.behavior === 'mute') return;
        return this.answer(socket, 'liveness-reply', parsed.peer, parsed.time);
      case 'gossip':
        return this.forward(parsed.id, socket, raw);
      default:
        return;
    }
  }

  private answerRequest(asker: PartialAddress | undefined, socket: Socket): void {
    if (this.behavior === 'refusing') {
      this.answer(socket, 'refused', asker);
      socket.end();
      return;
    }
    this.answer(socket, 'accepted', asker);
    if (asker?.port === undefined) return;
    const address = { ip: asker.ip, port: asker.port };
    const keptSocket = this.client.keepsConnections ? socket : undefined;
    this.neighbors.set(addressKey(address), { address, socket: keptSocket });
  }

  /** Some programs have no such answer, or expect it on a connection of its own. */
  private answer(
    socket: Socket,
    kind: 'accepted' | 'refused' | 'liveness-reply',
    asker: PartialAddress | undefined,
    time?: string,
  ): void {
    if (!this.codec.has(kind)) return;
    const text = this.client.textFor(kind, { sender: this.address, asker, time });
    if (this.codec.dialect.connections !== 'one-way' || asker?.port === undefined) {
      this.client.send(socket, text);
      return;
    }
    const address = { ip: asker.ip, port: asker.port };
    void this.client.dial(address, peerToPeer).then((other) => other?.end(text, 'latin1'));
  }

  /** @param raw the answer; it names its sender if it comes on a connection of its own. */
  private addNeighbor(socket: Socket, raw = ''): void {
    const named = findAddresses(raw).map(({ port }) => port);
    const address =
      this.requestedPeers.get(socket) ??
      [...this.requested.values()].find(({ port }) => named.includes(port));
    if (address === undefined) return;
    const keptSocket = this.client.keepsConnections ? socket : undefined;
    if (keptSocket === undefined) socket.end();
    this.neighbors.set(addressKey(address), { address, socket: keptSocket });
  }

  private forward(id: MessageId, socket: Socket, raw: string): void {
    if (this.seenMessages.has(id)) return;
    this.seenMessages.add(id);
    const sender = [...this.neighbors.values()].find((neighbor) => neighbor.socket === socket);
    const text = this.writer.passOn(raw, sender?.address, this.address);
    void this.sendToNeighbors([text], sender);
  }
}
