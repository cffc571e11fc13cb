/**
 * Sends what a faulty or malicious peer could send: messages in unusual pieces, floods, and
 * garbage.
 */

import type { Socket } from 'node:net';
import { setTimeout as elapsed } from 'node:timers/promises';
import type { Address } from '@hearsay/common/address';
import type { Random } from '@hearsay/common/random';
import type { NodeName } from '@hearsay/grader/history/run-event';
import type { FileRequestKind, provocations } from '../scenario/scenario.js';
import type { GuestPeer } from './guest-peer.js';

export type AdversarialMessage = Exclude<keyof typeof provocations, FileRequestKind>;

/** What a step of a scenario lets a guest send. */
export interface SendRequest {
  readonly what: keyof typeof provocations;
  readonly count: number;
  /** Receivers of messages that do not go to neighbors. */
  readonly to: readonly NodeName[];
  /** Subjects of dead-node messages. */
  readonly about: readonly NodeName[];
  readonly file: string | undefined;
}

/** Messages written at once. */
const floodBatchSize = 100;
/** Garbage is longer than what a classic program reads at once. */
const garbageBytes = 2_048;
/** The lab has caught up if it waits for input during most of such a period. */
const idlePeriodMs = 10;
/** Other runs in this process, or a program that floods by itself, may never let the lab rest. */
const catchUpMsMax = 1_000;

export class AdversarialClient {
  /**
   * @param addressOf returns the address at which the guest knows a node.
   * @param nextGossip returns the next gossip message that the guest sends.
   */
  constructor(
    readonly guest: GuestPeer,
    private readonly random: Random,
    private readonly addressOf: (node: NodeName) => Promise<Address>,
    private readonly nextGossip: () => string,
  ) {}

  async send(what: AdversarialMessage, request: SendRequest): Promise<void> {
    const { guest, nextGossip } = this;
    const { count } = request;
    const senders = {
      gossip: () => repeat(count, () => guest.sendToNeighbors([nextGossip()])),
      glued: () => repeat(count, () => guest.sendToNeighbors([nextGossip(), nextGossip()])),
      halved: () => repeat(count, () => guest.sendHalvesToNeighbors(nextGossip())),
      flood: () => this.flood(count),
      garbage: () => this.dialEach(request, (socket) => socket.end(this.garbage())),
      silence: () => this.dialEach(request, () => {}),
      'dead-report': () => this.reportDead(request),
      'hang-up': () => Promise.all(request.to.map((name) => this.hangUp(name, count))),
    };
    await senders[what]();
  }

  /** The flood is meant for the programs, so it is never faster than the lab can pass it on. */
  private async flood(count: number): Promise<void> {
    for (let sent = 0; sent < count; sent += floodBatchSize) {
      const messages = Math.min(floodBatchSize, count - sent);
      await this.guest.sendToNeighbors(Array.from({ length: messages }, () => this.nextGossip()));
      await untilLabHasCaughtUp();
    }
  }

  private garbage(): Buffer {
    return Buffer.from(Array.from({ length: garbageBytes }, () => this.random.below(256)));
  }

  /** Opens `count` connections to each receiver, one after the other. */
  private async dialEach({ count, to }: SendRequest, use: (socket: Socket) => void): Promise<void> {
    for (const name of to) {
      await repeat(count, async () => {
        const socket = await this.guest.dial(await this.addressOf(name), 'peer');
        if (socket !== undefined) use(socket);
      });
    }
  }

  /** Like a peer that restarts, the guest closes its connections before it registers again. */
  private async hangUp(seed: NodeName, count: number): Promise<void> {
    const { guest } = this;
    for (let done = 0; done <= count; done += 1) {
      for (const socket of guest.registrations.get(seed) ?? []) socket.end();
      if (done < count) await guest.register(seed, await this.addressOf(seed));
    }
  }

  private async reportDead({ count, to, about }: SendRequest): Promise<void> {
    const { guest } = this;
    const accused = await Promise.all(about.map(this.addressOf));
    const texts = accused.flatMap((dead) =>
      Array.from({ length: count }, () => guest.reportOf(dead)),
    );
    for (const name of to) {
      const open = guest.registrations.get(name)?.findLast(({ writable }) => writable);
      const keptSocket = guest.keepsConnections ? open : undefined;
      for (const text of texts) {
        const socket = keptSocket ?? (await guest.dial(await this.addressOf(name), 'seed'));
        if (socket !== undefined) guest.send(socket, text);
        if (keptSocket === undefined) socket?.end();
      }
    }
  }
}

/**
 * Waits until the lab has handled what the programs have sent so far. The lab carries all their
 * messages, so its backlog delays their liveness replies as a congested network would.
 */
async function untilLabHasCaughtUp(): Promise<void> {
  for (const endMs = performance.now() + catchUpMsMax; performance.now() < endMs;) {
    const before = performance.eventLoopUtilization();
    await elapsed(idlePeriodMs);
    if (performance.eventLoopUtilization(before).utilization < 0.5) return;
  }
}

async function repeat(count: number, sendOnce: () => Promise<void>): Promise<void> {
  for (let done = 0; done < count; done += 1) await sendOnce();
}
