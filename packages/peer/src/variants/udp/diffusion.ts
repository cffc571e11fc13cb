/**
 * Diffusion (`--diffusion`) hides which peer sent a message first. Each message waits for a random,
 * exponential time before it goes to a neighbor. As in Bitcoin, connections that others opened wait
 * longer and share one timer, because an observer can open many (Fanti and Viswanath,
 * "Deanonymization in the Bitcoin P2P Network", NIPS 2017).
 *
 * This alone hides little from an observer with many peers (study `diffusion`). So the peer's own
 * messages first go to only one neighbor, the stem relay, which spreads them. An observer then
 * finds that neighbor instead of the author. The relay stays the same as long as possible, because
 * each change tells an observer more (Venkatakrishnan, Fanti and Viswanath, "Dandelion: Redesigning
 * the Bitcoin Network for Anonymity", SIGMETRICS 2017).
 */

import { withDefaults } from '@hearsay/common/limits';
import type { Timer } from '@hearsay/common/node/timers';
import type { PeerContext } from '../../context.js';
import type { GossipTarget, OutgoingMessage } from '../../gossip/gossip-target.js';
import { UDP_LIMITS, type UdpLimits } from './limits.js';

/** Connections that others opened wait longer by this factor. */
const incomingFactor = 2.5;

/**
 * The time for which only the stem relay has a message, in average delays. After five of them, a
 * message has reached a network of hundreds.
 */
const embargoFactor = 10;

/** Messages that are sent at the same moment, by target and text. */
interface DelayedBatch {
  readonly queued: Map<GossipTarget, Map<string, OutgoingMessage>>;
  readonly sendTimer: Timer;
}

/** Each neighbor that this peer dialed has a batch of its own, and all others share one. */
type BatchKey = GossipTarget | 'incoming';

const batchKeyOf = (target: GossipTarget): BatchKey => (target.isDialedByUs ? target : 'incoming');

/** An own message that only the stem relay has. */
interface StemMessage {
  readonly message: OutgoingMessage;
  /** Targets that get it after the embargo, unless they have sent a copy by then. */
  readonly waitingTargets: Set<GossipTarget>;
  readonly embargoTimer: Timer;
}

export class Diffusion {
  private readonly limits: UdpLimits;
  private readonly batches = new Map<BatchKey, DelayedBatch>();
  private stemRelay: GossipTarget | undefined;
  private readonly stemMessages = new Map<string, StemMessage>();

  /** @param meanDelayMs average delay on connections that this peer opened. */
  constructor(
    private readonly context: PeerContext,
    private readonly meanDelayMs: number,
  ) {
    this.limits = withDefaults(UDP_LIMITS, context.limits);
  }

  /**
   * Called before an own message is sent. Neighbors that this peer dialed are preferred, because an
   * observer would have opened the connection itself.
   */
  chooseStemRelay(targets: readonly GossipTarget[]): void {
    if (this.stemRelay !== undefined && targets.includes(this.stemRelay)) return;
    const hearsay = targets.filter(({ kind }) => kind === 'hearsay');
    const dialed = hearsay.filter(({ isDialedByUs }) => isDialedByUs);
    [this.stemRelay] = this.context.random.shuffle(dialed.length > 0 ? dialed : hearsay);
  }

  /** Delays a message. If too many wait already, it is sent now; false if that fails. */
  schedule(target: GossipTarget, message: OutgoingMessage): boolean {
    const isEmbargoed = message.isOwn && this.stemRelay !== undefined && target !== this.stemRelay;
    const stemMessage = isEmbargoed ? this.stemMessageOf(message) : undefined;
    stemMessage?.waitingTargets.add(target);
    return stemMessage !== undefined || this.enqueue(target, message);
  }

  /** The target sent a copy, so it needs none. @returns the message if it was waiting for it. */
  markReceived(target: GossipTarget, text: string): OutgoingMessage | undefined {
    const stemMessage = this.stemMessages.get(text);
    if (stemMessage?.waitingTargets.delete(target) === true) return stemMessage.message;
    const texts = this.queuedFor(target);
    const waiting = texts?.get(text);
    texts?.delete(text);
    return waiting;
  }

  isWaiting(target: GossipTarget, text: string): boolean {
    const isEmbargoed = this.stemMessages.get(text)?.waitingTargets.has(target) === true;
    return isEmbargoed || this.queuedFor(target)?.has(text) === true;
  }

  neighborRemoved(target: GossipTarget): void {
    for (const { waitingTargets } of this.stemMessages.values()) waitingTargets.delete(target);
    this.batches.get('incoming')?.queued.delete(target);
    this.batches.get(target)?.sendTimer.clear();
    this.batches.delete(target);
  }

  /** Sends everything now, before the peer ends. */
  flush(): void {
    for (const stemMessage of this.stemMessages.values()) this.endEmbargo(stemMessage);
    for (const key of ['incoming' as const, ...this.batches.keys()]) this.sendBatch(key);
  }

  /** Starts the embargo of a message if necessary; undefined if too many are embargoed. */
  private stemMessageOf(message: OutgoingMessage): StemMessage | undefined {
    const { timers } = this.context;
    const { limits } = this;
    const known = this.stemMessages.get(message.text);
    if (known !== undefined || this.stemMessages.size >= limits.diffusedMessagesMax) return known;
    const embargoTimer = timers.create(() => this.endEmbargo(created));
    const created: StemMessage = { message, waitingTargets: new Set(), embargoTimer };
    embargoTimer.after(embargoFactor * this.meanDelayMs);
    this.stemMessages.set(message.text, created);
    return created;
  }

  private endEmbargo({ message, waitingTargets, embargoTimer }: StemMessage): void {
    this.stemMessages.delete(message.text);
    embargoTimer.clear();
    for (const target of waitingTargets) this.enqueue(target, message);
  }

  private queuedFor(target: GossipTarget): Map<string, OutgoingMessage> | undefined {
    return this.batches.get(batchKeyOf(target))?.queued.get(target);
  }

  private enqueue(target: GossipTarget, message: OutgoingMessage): boolean {
    const texts = this.queuedFor(target) ?? new Map<string, OutgoingMessage>();
    if (texts.size >= this.limits.diffusedMessagesMax) return target.sendGossip(message);
    const key = batchKeyOf(target);
    const batch = this.batches.getOrInsertComputed(key, () => this.startBatch(key));
    batch.queued.set(target, texts.set(message.text, message));
    return true;
  }

  private startBatch(key: BatchKey): DelayedBatch {
    const { timers, random } = this.context;
    const batch = { queued: new Map(), sendTimer: timers.create(() => this.sendBatch(key)) };
    const meanDelayMs = this.meanDelayMs * (key === 'incoming' ? incomingFactor : 1);
    batch.sendTimer.after(-Math.log(1 - random.fraction()) * meanDelayMs);
    return batch;
  }

  private sendBatch(key: BatchKey): void {
    const batch = this.batches.get(key);
    this.batches.delete(key);
    batch?.sendTimer.clear();
    for (const [target, texts] of batch?.queued ?? [])
      for (const message of texts.values()) target.sendGossip(message);
  }
}
