/**
 * A peer played by the lab. It registers with all seeds, connects to the given peers, answers
 * requests and forwards gossip, unless its behavior says otherwise. `adversarial-client.ts` sends
 * faulty messages through it.
 *
 * It has no log, since the proxy records everything it sends.
 */

import type { Socket } from 'node:net';
import { type Address, formatAddress } from '@hearsay/common/address';
import { formatTimestamp } from '@hearsay/common/protocol/message';
import type { MessageId, NodeName } from '@hearsay/grader/history/run-event';
import { unwrapMessage } from '../../adapters/envelope.js';
import type { MessageCodec } from '../../adapters/message-codec.js';
import type { CompleteMessage } from '../../adapters/message-splitter.js';
import type { MessageWriter } from '../../adapters/message-writer.js';
import type { PartialAddress } from '../../adapters/partial-address.js';
import type { manners } from '../scenario/scenario.js';
import { GuestClient } from './guest-client.js';
import type { Openings } from './openings.js';

export type GuestBehavior = keyof typeof manners;

interface GuestNeighbor {
  readonly address: Address;
  /** The open connection to it, if the programs keep their connections. */
  socket: Socket | undefined;
}

/** @param text a gossip message as it is sent. */
export function gossipIdOf(codec: MessageCodec, text: string): MessageId | undefined {
  return codec.gossipId(unwrapMessage(text));
}

export class GuestPeer extends GuestClient {
  /** The connections over which it registered with each seed. */
  readonly registrations = new Map<NodeName, Socket[]>();
  private readonly neighbors = new Map<string, GuestNeighbor>();
  /** The peers that it has asked, by their ports. An answer may come on another connection. */
  private readonly requested = new Map<number, Address>();
  private readonly seenMessages = new Set<MessageId>();
  private gossipCount = 0;

  constructor(
    writer: MessageWriter,
    address: Address,
    private readonly behavior: GuestBehavior,
    private readonly openings?: Openings,
  ) {
    super(writer, address);
  }

  /** Registers with a seed, if that accepts the connection. Not every seed answers. */
  async register(seed: NodeName, at: Address): Promise<void> {
    const opening =
      this.openings?.repeat('seed', this.address, at) ??
      this.utter('register', this.behavior !== 'registering');
    this.registrations.set(seed, await this.converse(at, 'seed', opening));
  }

  /** Asks a peer to become a neighbor, if that accepts the connection. */
  async requestConnection(at: Address): Promise<void> {
    if (this.neighbors.has(formatAddress(at))) return;
    const hasRequest = this.codec.has('connect');
    const opening =
      this.openings?.repeat('peer', this.address, at) ??
      (hasRequest ? this.utter('connect', false) : []);
    this.requested.set(at.port, at);
    const [socket] =
      opening.length > 0 ? await this.converse(at, 'peer', opening) : [await this.dial(at, 'peer')];
    if (socket === undefined) return;
    if (this.codec.dialect.connections === 'one-way') socket.end();
    // Some formats have no request or no answer; then connecting is enough.
    if (!hasRequest || !this.codec.has('accepted')) this.keepNeighbor(at, socket);
  }

  /**
   * A dead-node message. If no peer of the program was seen to send one, the guest tries the format
   * of the assignment: a seed that understands it passes, and one that does not is not blamed.
   */
  reportOf(dead: Address): string {
    if (!this.writer.isImitating || this.writer.hasExample('dead-node'))
      return this.textFor('dead-node', { dead });
    this.problem ??=
      'the grader has seen no dead-node message of this program, and had to guess one';
    const time = formatTimestamp(Date.now());
    const guess = `Dead Node:${formatAddress(dead)}:${time}:${this.address.ip}`;
    const written = this.writer.write('dead-node', { sender: this.address, dead });
    return written ?? guess + this.codec.terminator;
  }

  /** Writes its next gossip message, which it will not forward if it comes back. */
  nextGossip(): string {
    const text = this.textFor('gossip', { number: this.gossipCount });
    this.gossipCount += 1;
    this.seenMessages.add(gossipIdOf(this.codec, text) ?? text);
    return text;
  }

  get neighborCount(): number {
    return this.neighbors.size;
  }

  /** Sends messages to its neighbors, in one write if connections are kept. */
  async sendToNeighbors(texts: readonly string[], except?: GuestNeighbor): Promise<void> {
    const others = [...this.neighbors.values()].filter((neighbor) => neighbor !== except);
    await Promise.all(others.map((neighbor) => this.sendTo(neighbor, texts)));
  }

  /** Sends one message to each neighbor in two halves, with a pause in between. */
  async sendHalvesToNeighbors(text: string): Promise<void> {
    const neighbors = [...this.neighbors.values()].map(async (neighbor) => {
      const socket = await this.socketTo(neighbor);
      if (socket === undefined) return;
      await this.sendHalves(socket, text);
      if (!this.keepsConnections) socket.end();
    });
    await Promise.all(neighbors);
  }

  private async sendTo(neighbor: GuestNeighbor, texts: readonly string[]): Promise<void> {
    if (this.keepsConnections) {
      const socket = await this.socketTo(neighbor);
      if (socket !== undefined) this.send(socket, ...texts);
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
    const socket = await this.dial(neighbor.address, 'peer');
    if (this.keepsConnections) neighbor.socket = socket;
    return socket;
  }

  protected handleMessage({ parsed, raw }: CompleteMessage, socket: Socket): void {
    if (parsed.kind === 'connect') this.answerRequest(parsed.peer, socket);
    else if (parsed.kind === 'accepted') this.addNeighbor(socket, raw);
    else if (parsed.kind === 'gossip') this.forward(parsed.id, socket, raw);
    else if (parsed.kind === 'liveness-request' && this.behavior !== 'mute')
      this.answer(socket, 'liveness-reply', parsed.peer, parsed.time);
  }

  private answerRequest(asker: PartialAddress | undefined, socket: Socket): void {
    if (this.behavior === 'refusing') {
      this.answer(socket, 'refused', asker);
      socket.end();
      return;
    }
    this.answer(socket, 'accepted', asker);
    if (asker?.port === undefined) return;
    this.keepNeighbor({ ip: asker.ip, port: asker.port }, socket);
  }

  /** Some programs have no such answer, or expect it on a connection of its own. */
  private answer(
    socket: Socket,
    kind: 'accepted' | 'refused' | 'liveness-reply',
    asker: PartialAddress | undefined,
    time?: string,
  ): void {
    if (!this.codec.has(kind)) return;
    const text = this.textFor(kind, { asker, time });
    if (this.codec.dialect.connections !== 'one-way' || asker?.port === undefined) {
      this.send(socket, text);
      return;
    }
    const address = { ip: asker.ip, port: asker.port };
    void this.dial(address, 'peer').then((other) => other?.end(text, 'latin1'));
  }

  /** @param raw the answer; it names its sender if it comes on a connection of its own. */
  private addNeighbor(socket: Socket, raw: string): void {
    const ports = [socket.remotePort, ...(unwrapMessage(raw).match(/\d{4,5}/g) ?? [])];
    const [address] = ports.flatMap((port) => this.requested.get(Number(port)) ?? []);
    if (address !== undefined) this.keepNeighbor(address, socket);
  }

  private keepNeighbor(address: Address, socket: Socket): void {
    if (!this.keepsConnections && socket.remotePort === address.port) socket.end();
    const keptSocket = this.keepsConnections ? socket : undefined;
    this.neighbors.set(formatAddress(address), { address, socket: keptSocket });
  }

  private forward(id: MessageId, socket: Socket, raw: string): void {
    // The peers would take a message that a drafted template has cut wrongly for a new one.
    if (this.seenMessages.has(id) || this.writer.isImitating) return;
    this.seenMessages.add(id);
    const sender = this.neighbors.values().find((neighbor) => neighbor.socket === socket);
    void this.sendToNeighbors([raw], sender);
  }
}
