/**
 * Gossip (A7 to A9). A peer sends a message of its own every gossip interval. A message that it
 * receives for the first time is logged, added to the message list, and forwarded to every neighbor
 * that does not have it. A neighbor that sends a copy needs none.
 */

import type { NodeId } from '@hearsay/common/address';
import type { Message as DeliveredMessage } from '@hearsay/common/api';
import type { Timer } from '@hearsay/common/node/timers';
import { pluralize } from '@hearsay/common/pluralize';
import { type Message, messageIdOf } from '@hearsay/common/protocol/message';
import type { GossipRefusal } from '@hearsay/common/reasons';
import type { PeerContext } from '../context.js';
import type { Discovery } from '../neighbors/discovery.js';
import type { Neighbors } from '../neighbors/neighbors.js';
import { Diffusion } from './diffusion.js';
import { GossipRateLimits } from './gossip-rate-limits.js';
import type {
  GossipTarget,
  GossipTargets,
  MessageSource,
  OutgoingMessage,
} from './gossip-target.js';
import { type MessageFormat, type MessageInfo, typedTextOf } from './message-format.js';
import type { MessageCheck, MessageList } from './message-list.js';
import { MessageListLog } from './message-list-log.js';
import type { Repair, WithheldFilter } from './repair.js';

/** A message to forward, with the nodes that have it: its author, and those that sent a copy. */
interface ForwardedMessage extends OutgoingMessage {
  readonly alreadyHave: (GossipTarget | undefined)[];
}

export interface GossipParts {
  readonly messages: MessageList;
  readonly repair: Repair;
  readonly discovery: Discovery;
  readonly neighbors: Neighbors;
}

export class Gossip {
  made = 0;
  received = 0;
  duplicates = 0;
  refused = 0;
  /** Copies sent, of own and forwarded messages. With diffusion, some are still waiting. */
  sent = 0;
  /** They must not call the peer. */
  listeners: ((message: DeliveredMessage) => void)[] = [];
  readonly listLog: MessageListLog;
  private automaticCount = 0;
  private nextSendMs = 0;
  private readonly rateLimits: GossipRateLimits;
  private readonly sendTimer: Timer;
  /**
   * Messages to forward at the end of this batch. Several neighbors often send a message at the
   * same time: by the end of the batch it is known which of them do not need a copy (A9).
   */
  private pending = new Map<string, ForwardedMessage>();
  private readonly diffusion: Diffusion | undefined;

  /** @param messageNumber number of the last message before a restart, or 0. */
  constructor(
    private readonly context: PeerContext,
    private readonly parts: GossipParts,
    readonly format: MessageFormat,
    private readonly targets: GossipTargets,
    private messageNumber: number,
  ) {
    const { limits, settings } = context;
    const { messages } = parts;
    this.rateLimits = new GossipRateLimits(limits, settings.limitsAuthors === true);
    this.diffusion =
      settings.diffusionMs === undefined ? undefined : new Diffusion(context, settings.diffusionMs);
    this.sendTimer = context.timers.create((nowMs) => this.sendAutomatic(nowMs));
    this.listLog = new MessageListLog(context, messages, () => this.forwardPending());
    const now = {
      monotonicMs: context.runtime.monotonicMs(),
      wallMs: context.runtime.wallMs(),
    };
    messages.restore(context.peerStore?.messages ?? [], now);
  }

  /** Number of the last own message. */
  get lastNumber(): number {
    return this.messageNumber;
  }

  /** Called with each new neighbor; only the first call starts the timer. */
  startAutomaticMessages(): void {
    const { runtime, limits } = this.context;
    if (this.sendTimer.atMs !== undefined || this.isFinished()) return;
    this.nextSendMs = runtime.monotonicMs() + limits.gossipSettleMs;
    this.sendTimer.set(this.nextSendMs);
  }

  /** No more neighbors are expected, so the first automatic message need not wait for them. */
  skipFirstWait(): void {
    if (this.sendTimer.atMs === undefined || this.automaticCount > 0) return;
    this.nextSendMs = this.context.runtime.monotonicMs();
    this.sendTimer.set(this.nextSendMs);
  }

  /** Sends a message, with the text that a user typed or without. Returns an error, if any. */
  publish(text?: string): string | undefined {
    const { runtime, limits, self, selfId } = this.context;
    const wallMs = runtime.wallMs();
    const isKnown = (other: string) => this.parts.messages.checkOwn(other).status === 'known';
    const own = { self, number: this.messageNumber + 1, wallMs, text };
    const encoded = this.format.write(own, isKnown);
    if (encoded === undefined) return 'not sent: the same text too often within a second';
    const { message, stampMs, isClassicSafe } = encoded;
    const overBytes = Buffer.byteLength(message) - limits.messageBytesMax;
    if (overBytes > 0) return `not sent: ${pluralize(overBytes, 'byte')} too long`;
    const now = { monotonicMs: runtime.monotonicMs(), wallMs };
    this.diffusion?.chooseStemRelay(this.targets.list());
    const { hash } = this.parts.messages.addOwn(message, stampMs, now);
    this.context.peerStore?.saveMessage({ hash, stampMs });
    this.messageNumber += 1;
    this.made += 1;
    this.listLog.rowAdded();
    const neighbors = this.sendToTargets(
      {
        text: message,
        isOwn: true,
        isClassicSafe,
        author: this.authorToReveal(selfId),
        historyRow: this.parts.messages.history.newestRow,
      },
      noTargets,
    );
    runtime.record({ event: 'gossip-made', message, hash, neighbors });
    return undefined;
  }

  /**
   * Handles a text if it is a copy of a recent message: most texts are, and these need not be
   * parsed. @returns whether it was one.
   */
  receiveCopy(text: string, neighbor?: GossipTarget): boolean {
    // Gossip begins with a digit: messages that begin with a letter need no lookup.
    const isCopy = text.charCodeAt(0) <= digitNine && this.parts.messages.isRecent(text);
    if (isCopy) this.recordCopy(text, neighbor);
    return isCopy;
  }

  /** Handles a message of another peer. @returns false if it is not gossip. */
  receive(text: string, message: Message, source: MessageSource): boolean {
    const { runtime, log, settings } = this.context;
    const wallMs = runtime.wallMs();
    const info = this.format.read(message, text, wallMs);
    if (info === undefined) return false;
    const { stampMs, isClassicSafe, logFields, proof, author = source.author } = info;
    const { from, neighbor } = source;
    const { status, hashed } = this.addIfAccepted(text, info, author, wallMs, source);
    if (status === 'known') {
      this.recordCopy(text, neighbor);
    } else if (status === 'new' && hashed !== undefined) {
      // Use the stored string: peers of one process share it, and comparing it is quicker.
      const { text: storedText, hash } = hashed;
      this.received += 1;
      this.listLog.rowAdded();
      const received = { event: 'gossip-received', message: storedText, hash, from } as const;
      const signer = proof?.signer;
      const isPlain = logFields === undefined && signer === undefined;
      runtime.record(isPlain ? received : { ...received, ...logFields, ...(signer && { signer }) });
      this.context.peerStore?.saveMessage({ hash, stampMs });
      for (const listener of this.listeners) {
        const typed = typedTextOf(message, info);
        listener({ text: typed, author, receivedFrom: from, sentAt: stampMs, id: hash, signer });
      }
      // A message from before this peer joined is not forwarded: most others have it, and repair
      // brings it to the rest.
      if (
        settings.wantsHistory === true &&
        this.parts.repair.isRequestedHistory(messageIdOf(hash), stampMs)
      )
        return true;
      const alreadyHave = [neighbor, author === undefined ? undefined : this.targets.get(author)];
      const historyRow = this.parts.messages.history.newestRow;
      const publicAuthor = this.authorToReveal(author);
      if (this.pending.size === 0) runtime.requestBatchEnd();
      this.pending.set(storedText, {
        text: storedText,
        isOwn: false,
        isClassicSafe,
        author: publicAuthor,
        historyRow,
        alreadyHave,
      });
    } else if (status !== 'new') {
      this.refused += 1;
      if (status === 'signature missing or wrong')
        this.parts.neighbors.recordOffence(neighbor, 'forged messages', true);
      else if (hashed !== undefined) {
        this.parts.repair.messageRefused(messageIdOf(hashed.hash), neighbor?.id);
        this.targets.messageRefused?.(neighbor, author);
      }
      if (neighbor?.isUnlisted === true && status === 'too many new messages') {
        this.parts.discovery.refreshSoon();
      }
      const hint =
        logFields !== undefined && looksLikeTimeZoneError(stampMs - wallMs)
          ? '; another time zone (TZ)?'
          : '';
      const reason = withClockDifference(status, stampMs - wallMs, hint);
      log.write({ event: 'gossip-refused', message: text, reason, from });
    }
    return true;
  }

  /** Called at the end of a batch, or when a neighbor requests a message that may be pending. */
  forwardPending(): void {
    const { pending } = this;
    this.pending = new Map();
    for (const message of pending.values()) this.sendToTargets(message, message.alreadyHave);
  }

  /** With diffusion no message names its author: naming only others would reveal the own ones. */
  private authorToReveal(author: NodeId | undefined): NodeId | undefined {
    return this.diffusion === undefined ? author : undefined;
  }

  /** The messages that diffusion still holds back from a neighbor. */
  withheldFrom(neighbor: GossipTarget): WithheldFilter {
    const { diffusion } = this;
    return diffusion && ((text) => diffusion.isWaiting(neighbor, text));
  }

  neighborRemoved(neighbor: GossipTarget): void {
    this.diffusion?.neighborRemoved(neighbor);
  }

  /** Sends everything that waits, before the peer ends. */
  flush(): void {
    this.forwardPending();
    this.diffusion?.flush();
  }

  /** Counts a copy, and remembers that its sender does not need one. */
  private recordCopy(text: string, neighbor: GossipTarget | undefined): void {
    this.duplicates += 1;
    if (neighbor === undefined) return;
    if (this.pending.size > 0) this.pending.get(text)?.alreadyHave.push(neighbor);
    const unsent = this.diffusion?.markReceived(neighbor, text);
    if (unsent === undefined) return;
    this.sent -= 1;
    this.parts.messages.history.removeRecipient(unsent.historyRow, neighbor.id);
  }

  /** Adds a message to the list if it is new and may be accepted. */
  private addIfAccepted(
    text: string,
    { stampMs, proof }: MessageInfo,
    author: NodeId | undefined,
    wallMs: number,
    { from, neighbor }: MessageSource,
  ): MessageCheck {
    if (author === this.context.selfId) {
      const { status, hashed } = this.parts.messages.checkOwn(text);
      // After a restart, repair may bring this peer its own earlier messages.
      const isWanted =
        hashed !== undefined &&
        this.parts.repair.isRequestedHistory(messageIdOf(hashed.hash), stampMs);
      if (!isWanted) return { status };
    }
    const monotonicMs = this.context.runtime.monotonicMs();
    const refusalOf = () => {
      if (!this.context.knownKeys.maySignFor(author, proof?.signer))
        return 'signed by another peer';
      if (!this.rateLimits.take(neighbor, author, monotonicMs)) return 'too many new messages';
      // Last, because it is slow: a flood of forgeries must not use up the processor.
      return proof?.isGenuine() === false ? 'signature missing or wrong' : undefined;
    };
    return this.parts.messages.addIfNew(text, stampMs, from, { monotonicMs, wallMs }, refusalOf);
  }

  private isFinished(): boolean {
    const { gossipCount, forwardsOnly } = this.context.settings;
    return forwardsOnly === true || (gossipCount > 0 && this.automaticCount >= gossipCount);
  }

  private sendAutomatic(nowMs: number): void {
    const { gossipIntervalMs } = this.context.settings;
    // Count from the due time, so that delays do not add up; but send no burst after a pause.
    const dueMs = this.nextSendMs + gossipIntervalMs;
    this.nextSendMs = dueMs > nowMs ? dueMs : nowMs + gossipIntervalMs;
    // Without a neighbor no message is sent, and none is counted.
    if (this.targets.size > 0) {
      this.automaticCount += 1;
      this.publish();
    }
    if (!this.isFinished()) this.sendTimer.set(this.nextSendMs);
  }

  /** Returns the number of neighbors to which the message was sent. */
  private sendToTargets(
    message: OutgoingMessage,
    alreadyHave: readonly (GossipTarget | undefined)[],
  ): number {
    const { targets, diffusion } = this;
    const sentTo: NodeId[] = [];
    for (const target of targets.list()) {
      if (alreadyHave.includes(target) || (target.kind === 'classic' && !message.isClassicSafe))
        continue;
      const isSent =
        diffusion === undefined ? target.sendGossip(message) : diffusion.schedule(target, message);
      if (isSent) sentTo.push(target.id);
    }
    this.sent += sentTo.length;
    this.parts.messages.history.recordRecipients(message.historyRow, sentTo);
    return sentTo.length;
  }
}

const noTargets: readonly GossipTarget[] = [];

const digitNine = 0x39;

/** Tells the user which clock may be wrong. */
function withClockDifference(status: GossipRefusal, aheadMs: number, hint: string) {
  if (status !== 'from the future' && status !== 'too old') return status;
  const seconds = Math.round(Math.abs(aheadMs) / 1_000);
  const direction = aheadMs > 0 ? 'ahead of' : 'behind';
  return `${status} (${seconds} s ${direction} our clock${hint})` as const;
}

/** Time zones differ by whole quarters of an hour, and a message travels for a few seconds. */
function looksLikeTimeZoneError(aheadMs: number): boolean {
  const quarters = aheadMs / 900_000;
  const isClose = Math.abs(quarters - Math.round(quarters)) * 900 < 5;
  return isClose && Math.abs(quarters) > 0.9;
}
