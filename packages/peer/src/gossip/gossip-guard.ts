/**
 * Protects the Message List. It refuses and logs a new message that is too old, over a rate limit,
 * in this peer's own name, or (with TLS) not signed by its author.
 */
import type { NodeId } from '@hearsay/common/address';
import { messageIdOf } from '@hearsay/common/protocol/message';
import type { GossipRefusal } from '@hearsay/common/reasons';
import type { PeerContext } from '../context.js';
import type { Discovery } from '../neighbors/discovery.js';
import type { Neighbors } from '../neighbors/neighbors.js';
import { recordOffence } from '../neighbors/offences.js';
import { GossipRateLimits } from './gossip-rate-limits.js';
import type { GossipTargets, MessageSource } from './gossip-target.js';
import type { MessageInfo } from './message-format.js';
import type { MessageCheck, MessageList, RefusedMessage } from './message-list.js';
import type { Repair } from './repair.js';
import type { HashedMessage } from './seen-messages.js';

interface GuardParts {
  readonly messages: MessageList;
  readonly repair: Repair;
  readonly discovery: Discovery;
  readonly neighbors: Neighbors;
  readonly targets: GossipTargets;
}

export class GossipGuard {
  private readonly rateLimits: GossipRateLimits;

  constructor(
    private readonly context: PeerContext,
    private readonly parts: GuardParts,
  ) {
    this.rateLimits = new GossipRateLimits(context.limits, context.settings.limitsAuthors);
  }

  /** Adds a message to the list if it is new and may be accepted. */
  addIfAccepted(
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

  refuse(
    text: string,
    { status: refusal, hashed }: RefusedMessage,
    { stampMs, logFields }: MessageInfo,
    author: NodeId | undefined,
    { from, neighbor }: MessageSource,
  ): void {
    const { repair, neighbors, discovery, targets } = this.parts;
    if (refusal === 'signature missing or wrong') {
      // An honest neighbor checks the signature before it forwards a message.
      recordOffence(this.context, neighbors, neighbor, 'forged messages', true);
    } else if (hashed !== undefined) {
      repair.messageRefused(messageIdOf(hashed.hash), neighbor?.id);
      targets.messageRefused?.(neighbor, author);
    }
    // The seeds may have listed the neighbor since their last lists, which would raise its limit.
    if (neighbor?.isUnlisted && refusal === 'too many new messages') discovery.refreshSoon();
    const aheadMs = stampMs - this.context.runtime.wallMs();
    const reason = withClockDifference(refusal, aheadMs, logFields !== undefined);
    this.context.log.write({ event: 'gossip-refused', message: text, reason, from });
  }

  /** Whether this peer had missed the message, and has asked a neighbor for it. */
  isRequested({ hash }: HashedMessage): boolean {
    return this.parts.repair.isRequested(hash);
  }

  /**
   * With `--history`, a message from before this peer joined is not forwarded. Most other peers
   * have it, and repair brings it to the rest.
   */
  mayForward({ hash }: HashedMessage, { stampMs }: MessageInfo): boolean {
    const { wantsHistory } = this.context.settings;
    return !wantsHistory || !this.parts.repair.isRequestedHistory(messageIdOf(hash), stampMs);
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
