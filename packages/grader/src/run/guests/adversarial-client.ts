/**
 * Sends what a faulty or malicious peer could send: messages in unusual pieces, floods, and
 * garbage.
 */
import { setTimeout as elapsed } from 'node:timers/promises';
import type { Address } from '@hearsay/common/address';
import type { Random } from '@hearsay/common/random';
import type { NodeName } from '../../history/run-event.js';
import type { FileRequestKind, provocations } from '../scenario/scenario.js';
import type { GuestPeer } from './guest-peer.js';

export type AdversarialMessage = Exclude<keyof typeof provocations, FileRequestKind>;

/** The addresses are those that the guest knows. */
export interface MessageTargets {
  readonly count: number;
  /** Receivers of messages that do not go to neighbors. */
  readonly to: readonly { readonly name: NodeName; readonly address: Address }[];
  /** Subjects of dead-node messages. */
  readonly about: readonly Address[];
}

/** Longer than any program needs to read the first half. */
const halvesDelayMs = 400;
/** Messages written at once. */
const floodBatchSize = 100;
/** More than a classic program reads at once. */
const garbageBytes = 2_048;

/** Calls `onGossip` before each gossip message is sent. */
export class AdversarialClient {
  private number = 0;

  constructor(
    private readonly guest: GuestPeer,
    private readonly random: Random,
    private readonly onGossip: (text: string) => void,
  ) {}

  async send(what: AdversarialMessage, targets: MessageTargets): Promise<void> {
    switch (what) {
      case 'gossip':
        return this.repeat(targets.count, () => this.guest.sendToNeighbors([this.nextGossip()]));
      case 'glued':
        return this.repeat(targets.count, () =>
          this.guest.sendToNeighbors([this.nextGossip(), this.nextGossip()]),
        );
      case 'halved':
        return this.repeat(targets.count, () => this.halved());
      case 'flood':
        return this.flood(targets.count);
      case 'garbage':
        return this.garbage(targets);
      case 'silence':
        return this.openSilently(targets);
      case 'dead-report':
        return this.reportDead(targets);
      case 'hang-up':
        return this.hangUp(targets);
    }
  }

  private async repeat(count: number, sendOnce: () => Promise<void>): Promise<void> {
    for (let done = 0; done < count; done += 1) await sendOnce();
  }

  private nextGossip(): string {
    this.number += 1;
    const { client, address } = this.guest;
    const text = client.textFor('gossip', { sender: address, number: this.number });
    this.guest.markSeen(text);
    this.onGossip(text);
    return text;
  }

  private halved(): Promise<void> {
    const text = this.nextGossip();
    const middle = Math.floor(text.length / 2);
    const halves = [text.slice(0, middle), text.slice(middle)];
    return this.guest.sendInPieces(halves, () => elapsed(halvesDelayMs));
  }

  private async flood(count: number): Promise<void> {
    for (let sent = 0; sent < count; sent += floodBatchSize) {
      const messages = Math.min(floodBatchSize, count - sent);
      await this.guest.sendToNeighbors(Array.from({ length: messages }, () => this.nextGossip()));
    }
  }

  private async garbage({ count, to }: MessageTargets): Promise<void> {
    for (const { address } of to) {
      for (let sent = 0; sent < count; sent += 1) {
        const socket = await this.guest.client.dial(address, { from: 'peer', to: 'peer' });
        const bytes = Array.from({ length: garbageBytes }, () => this.random.below(256));
        socket?.end(Buffer.from(bytes));
      }
    }
  }

  /** Opens connections and sends nothing. */
  private async openSilently({ count, to }: MessageTargets): Promise<void> {
    for (const { address } of to) {
      for (let opened = 0; opened < count; opened += 1) {
        await this.guest.client.dial(address, { from: 'peer', to: 'peer' });
      }
    }
  }

  private async reportDead({ count, to, about }: MessageTargets): Promise<void> {
    const { client, registrations, address } = this.guest;
    const texts = about.flatMap((dead) =>
      Array.from({ length: count }, () => client.textFor('dead-node', { sender: address, dead })),
    );
    for (const { name, address: at } of to) {
      const keptSocket = client.keepsConnections ? registrations.get(name) : undefined;
      for (const text of texts) {
        const socket = keptSocket ?? (await client.dial(at, { from: 'seed', to: 'peer' }));
        if (socket !== undefined) client.send(socket, text);
        if (keptSocket === undefined) socket?.end();
      }
    }
  }

  private async hangUp({ count, to }: MessageTargets): Promise<void> {
    const { client, address } = this.guest;
    for (const { address: at } of to) {
      for (let sent = 0; sent < count; sent += 1) {
        const socket = await client.dial(at, { from: 'seed', to: 'peer' });
        socket?.end(client.textFor('register', { sender: address }), 'latin1');
      }
    }
  }
}
