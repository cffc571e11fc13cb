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
import { GossipRateLimits } from './gossip-rate-limits.js';
import type {
  GossipDelay,
  GossipTarget,
  GossipTargets,
  MessageSource,
  OutgoingMessage,
} from './gossip-target.js';
import {
  type MessageFormat,
  type MessageInfo,
  mayBeGossip,
  typedTextOf,
} from './message-format.js';
import type { MessageCheck, MessageList, RefusedMessage } from './message-list.js';
import { MessageListLog } from './message-list-log.js';
import type { Repair } from './repair.js';
import type { HashedMessage } from './seen-messages.js';

/** The parts of a peer that gossip builds on. */
export interface GossipParts {
  readonly messages: MessageList;
  readonly repair: Repair;
  readonly discovery: Discovery;
  readonly neighbors: Neighbors;
  readonly format: MessageFormat;
  /** These are the neighbors, and with UDP also the programs that have no connection. */
  readonly targets: GossipTargets;
  readonly diffusion: GossipDelay | undefined;
  /** This is told of each new message of another peer. */
  delivered(message: DeliveredMessage, line: string, sender: NodeId | undefined): void;
}

export class Gossip {
  made = 0;
  received = 0;
  duplicates = 0;
  refused = 0;
  /** Copies sent, of own and forwarded messages. With diffusion, some are still waiting. */
  sent = 0;
  readonly listLog: MessageListLog;
  private automaticCount = 0;
  private nextSendMs = 0;
  private readonly rateLimits: GossipRateLimits;
  private readonly sendTimer: Timer;
  /**
   * Messages to forward at the end of this batch. Several neighbors often send a message at the
   * same time: by the end of the batch it is known which of them do not need a copy (A9).
   */
  private pending = new Map<string, OutgoingMessage>();
  readonly format: MessageFormat;
  readonly targets: GossipTargets;
  private readonly diffusion: GossipDelay | undefined;

  /** @param lastNumber the number of the last own message, which is 0 unless the peer restarts. */
  constructor(
    private readonly context: PeerContext,
    private readonly parts: GossipParts,
    public lastNumber = 0,
  ) {
    const { runtime, limits, settings } = context;
    const { messages } = parts;
    this.rateLimits = new GossipRateLimits(limits, settings.limitsAuthors);
    this.format = parts.format;
    this.targets = parts.targets;
    this.diffusion = parts.diffusion;
    this.sendTimer = context.timers.create((nowMs) => this.sendAutomatic(nowMs));
    this.listLog = new MessageListLog(context, messages, () => this.forwardPending());
    const now = { monotonicMs: runtime.monotonicMs(), wallMs: runtime.wallMs() };
    messages.restore(context.peerStore?.messages ?? [], now);
  }

  /** Called with each new neighbor; only the first call starts the timer. */
  startAutomaticMessages(): void {
    const { runtime, limits } = this.context;
    if (this.sendTimer.isSet || this.isFinished()) return;
    this.nextSendMs = runtime.monotonicMs() + limits.gossipSettleMs;
    this.sendTimer.set(this.nextSendMs);
  }

  /** No more neighbors are expected, so the first automatic message need not wait for them. */
  skipFirstWait(): void {
    if (!this.sendTimer.isSet || this.automaticCount > 0) return;
    this.nextSendMs = this.context.runtime.monotonicMs();
    this.sendTimer.set(this.nextSendMs);
  }

  /**
   * Sends a message, with the text that a user typed or without. Returns an error, if any.
   * @param place its run and number, if the service has numbered it.
   */
  publish(text?: string, place?: { run: number; number: number }): string | undefined {
    const { runtime, limits, self, selfId } = this.context;
    const wallMs = runtime.wallMs();
    const own = { self, number: this.lastNumber + 1, wallMs, text, ...place };
    const encoded = this.format.write(own, (other) => this.parts.messages.has(other));
    if (encoded === undefined) return 'not sent: the same text too often within a second';
    const { message, stampMs, isClassicSafe } = encoded;
    const overBytes = Buffer.byteLength(message) - limits.messageBytesMax;
    if (overBytes > 0) return `not sent: ${pluralize(overBytes, 'byte')} too long`;
    const now = { monotonicMs: runtime.monotonicMs(), wallMs };
    this.diffusion?.chooseStemRelay([...this.targets.list()]);
    const { hash } = this.parts.messages.addOwn(message, stampMs, now);
    if (place === undefined) this.lastNumber += 1;
    this.made += 1;
    this.listLog.rowAdded();
    const author = this.authorToReveal(selfId);
    const historyRow = this.parts.messages.history.newestRow;
    const outgoing = {
      text: message,
      isOwn: true,
      isClassicSafe,
      author,
      historyRow,
      alreadyHave: [],
    };
    const neighbors = this.sendToTargets(outgoing);
    runtime.record({ event: 'gossip-made', message, hash, neighbors });
    return undefined;
  }

  /**
   * Handles a text if it is a copy of a recent message: most texts are, and these need not be
   * parsed. @returns whether it was one.
   */
  receiveCopy(text: string, neighbor?: GossipTarget): boolean {
    const isCopy = mayBeGossip(text) && this.parts.messages.isRecent(text);
    if (isCopy) this.recordCopy(text, neighbor);
    return isCopy;
  }

  /** Handles a message of another peer. @returns false if it is not gossip. */
  receive(text: string, message: Message, source: MessageSource): boolean {
    const wallMs = this.context.runtime.wallMs();
    const info = this.format.read(message, text, wallMs);
    if (info === undefined) return false;
    const author = info.author ?? source.author;
    const check = this.addIfAccepted(text, info, author, wallMs, source);
    if (check.status === 'new') this.deliver(check.hashed, message, info, author, source);
    else if (check.status === 'known') this.recordCopy(text, source.neighbor);
    else this.refuse(text, check, info, author, source);
    return true;
  }

  /** Logs a new message, and forwards it at the end of the batch. */
  private deliver(
    { text, hash }: HashedMessage,
    message: Message,
    info: MessageInfo,
    author: NodeId | undefined,
    source: MessageSource,
  ): void {
    const { from, neighbor, sharedWith } = source;
    const { runtime, settings } = this.context;
    const { messages, repair } = this.parts;
    const { stampMs, isClassicSafe, logFields, proof } = info;
    this.received += 1;
    this.listLog.rowAdded();
    const received = { event: 'gossip-received', message: text, hash, from } as const;
    const signer = proof?.signer;
    const isPlain = logFields === undefined && signer === undefined;
    runtime.record(isPlain ? received : { ...received, ...logFields, ...(signer && { signer }) });
    const isFromService = sharedWith !== undefined;
    if (!isFromService) {
      const typed = typedTextOf(message, info);
      const shown = { text: typed, author, receivedFrom: from, sentAt: stampMs, id: hash, signer };
      this.parts.delivered(shown, text, neighbor?.id);
    }
    // A message from before this peer joined is not forwarded: most others have it, and repair
    // brings it to the rest.
    if (settings.wantsHistory && repair.isRequestedHistory(messageIdOf(hash), stampMs)) return;
    if (this.pending.size === 0) runtime.requestBatchEnd();
    const alreadyHave = [neighbor, author === undefined ? undefined : this.targets.get(author)];
    if (isFromService) alreadyHave.push(...sharedWith);
    this.pending.set(text, {
      text,
      isOwn: false,
      isClassicSafe,
      author: this.authorToReveal(author),
      historyRow: messages.history.newestRow,
      alreadyHave,
    });
  }

  private refuse(
    text: string,
    { status: refusal, hashed }: RefusedMessage,
    { stampMs, logFields }: MessageInfo,
    author: NodeId | undefined,
    { from, neighbor }: MessageSource,
  ): void {
    const { repair, neighbors, discovery } = this.parts;
    this.refused += 1;
    if (refusal === 'signature missing or wrong') {
      // An honest neighbor checks the signature before it forwards a message.
      neighbors.recordOffence(neighbor, 'forged messages', true);
    } else if (hashed !== undefined) {
      repair.messageRefused(messageIdOf(hashed.hash), neighbor?.id);
      this.targets.messageRefused?.(neighbor, author);
    }
    // The seeds may have listed the neighbor since their last lists, which would raise its limit.
    if (neighbor?.isUnlisted && refusal === 'too many new messages') discovery.refreshSoon();
    const aheadMs = stampMs - this.context.runtime.wallMs();
    const reason = withClockDifference(refusal, aheadMs, logFields !== undefined);
    this.context.log.write({ event: 'gossip-refused', message: text, reason, from });
  }

  /** Called at the end of a batch, or when a neighbor requests a message that may be pending. */
  forwardPending(): void {
    const { pending } = this;
    this.pending = new Map();
    for (const message of pending.values()) this.sendToTargets(message);
  }

  /** With diffusion no message names its author: naming only others would reveal the own ones. */
  private authorToReveal(author: NodeId | undefined): NodeId | undefined {
    return this.diffusion === undefined ? author : undefined;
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
    { from, neighbor, sharedWith }: MessageSource,
  ): MessageCheck<GossipRefusal> {
    const { messages, repair } = this.parts;
    if (author === this.context.selfId) {
      if (messages.has(text)) return { status: 'known' };
      // After a restart, repair may bring this peer its own earlier messages.
      const isWanted = repair.isRequestedHistory(messages.idOf(text), stampMs);
      if (!isWanted) return { status: "in this peer's name" };
    }
    const monotonicMs = this.context.runtime.monotonicMs();
    const refusalOf = () => {
      // The service has checked the messages that it passes on.
      if (sharedWith !== undefined) return undefined;
      if (!this.context.knownKeys.maySignFor(author, proof?.signer))
        return 'signed by another peer';
      if (!this.rateLimits.take(neighbor, author, monotonicMs)) return 'too many new messages';
      // The slow check comes last, so that a flood of forgeries cannot use up the processor.
      return proof?.isGenuine() === false ? 'signature missing or wrong' : undefined;
    };
    return messages.addIfNew(text, stampMs, from, { monotonicMs, wallMs }, refusalOf);
  }

  private isFinished(): boolean {
    const { gossipCount, forwardsOnly } = this.context.settings;
    return forwardsOnly || (gossipCount > 0 && this.automaticCount >= gossipCount);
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
  private sendToTargets(message: OutgoingMessage): number {
    const { alreadyHave, isClassicSafe } = message;
    const { targets, diffusion } = this;
    const sentTo: NodeId[] = [];
    for (const target of targets.list()) {
      if (alreadyHave.includes(target) || (target.kind === 'classic' && !isClassicSafe)) continue;
      const isSent =
        diffusion === undefined ? target.sendGossip(message) : diffusion.schedule(target, message);
      if (isSent) sentTo.push(target.id);
    }
    this.sent += sentTo.length;
    this.parts.messages.history.recordRecipients(message.historyRow, sentTo);
    return sentTo.length;
  }
}

/** Tells the user how far the clocks differ, and whether a time zone may be the reason. */
function withClockDifference(refusal: GossipRefusal, aheadMs: number, isLocalTime: boolean) {
  if (refusal !== 'from the future' && refusal !== 'too old') return refusal;
  const seconds = Math.round(Math.abs(aheadMs) / 1_000);
  // Time zones differ by whole quarters of an hour, and a message travels for a few seconds.
  const quarters = aheadMs / 900_000;
  const isZone = Math.abs(quarters - Math.round(quarters)) * 900 < 5 && Math.abs(quarters) > 0.9;
  const hint = isLocalTime && isZone ? '; another time zone (TZ)?' : '';
  const direction = aheadMs > 0 ? 'ahead of' : 'behind';
  return `${refusal} (${seconds} s ${direction} our clock${hint})` as const;
}
