/**
 * The Message List (A8, A9). It has two parts. `digests` holds the hash of each message of the last
 * minutes, by which the peer recognizes a copy. `history` holds a row for each of the newest
 * messages, with its text and with the neighbors that it came from and went to.
 *
 * The list must not grow forever, so it forgets a hash after 15 minutes. A message is refused if
 * its timestamp is over 10 minutes old (the window) or over 5 minutes ahead (the clock skew). So a
 * message that is forgotten after that time never counts as new again. A full list forgets hashes
 * early, and then refuses all messages up to their timestamps. In that case, a message whose
 * timestamp lay in the future when it arrived can count as new once more (see `add`).
 *
 * The hash is SHA-256. Its first 64 bits are the message's digest or ID, which is kept as the two
 * numbers `high` and `low`.
 */

import type { NodeId } from '@hearsay/common/address';
import type { PeerStore, StoredMessage } from '@hearsay/common/node/peer-store';
import { type MessageId, messageIdOf } from '@hearsay/common/protocol/message';
import type { GossipRefusal } from '@hearsay/common/reasons';
import type { PeerLimits } from '../limits.js';
import { type HistoryEntry, MessageHistory, type NeighborNote } from './message-history.js';
import {
  type DigestHalves,
  DigestSet,
  digestHalves,
  type HashedMessage,
  type MessageHashCache,
  SlidingBitSet,
} from './seen-messages.js';

export interface RefusedMessage<Refusal = GossipRefusal> {
  readonly status: GossipRefusal | Refusal;
  /** Missing if the message was refused for its age. */
  readonly hashed?: HashedMessage;
}

export type MessageCheck<Refusal> =
  | { readonly status: 'new'; readonly hashed: HashedMessage }
  | { readonly status: 'known'; readonly hashed?: undefined }
  | RefusedMessage<Refusal>;

interface CurrentTime {
  readonly monotonicMs: number;
  readonly wallMs: number;
}

export class MessageList {
  readonly history: MessageHistory;
  private readonly digests: DigestSet;
  /** A shortcut for `isRecent`: the positions in `hashCache` of the messages in this list. */
  private readonly recentNumbers: SlidingBitSet;
  /** Messages with a timestamp up to this are refused, because digests were evicted early. */
  private floorMs = Number.NEGATIVE_INFINITY;

  /** @param peerStore keeps the digests for the next run. */
  constructor(
    private readonly limits: PeerLimits,
    private readonly hashCache: MessageHashCache,
    private readonly peerStore?: PeerStore,
  ) {
    this.history = new MessageHistory(limits);
    this.recentNumbers = new SlidingBitSet(2 * limits.recentTextsMin);
    this.digests = new DigestSet(limits.messageHashesMax);
  }

  get size(): number {
    return this.digests.size;
  }

  /** Recognizes a copy of one of the newest messages by its text, which saves hashing it. */
  isRecent(text: string): boolean {
    const known = this.hashCache.find(text);
    return known !== undefined && this.recentNumbers.has(known.number);
  }

  idOf(text: string): MessageId {
    return messageIdOf(this.hashCache.hashOf(text).hash);
  }

  has(text: string): boolean {
    return this.hasDigest(this.hashCache.hashOf(text));
  }

  knows(id: MessageId): boolean {
    return this.hasDigest(digestHalves(id));
  }

  /**
   * Finds a message by its ID; undefined if its text is no longer kept. Each new message adds one
   * digest and one row of the history, so its distance from the newest is the same in both.
   */
  get(id: MessageId): HistoryEntry | undefined {
    const { high, low } = digestHalves(id);
    const others = this.digests.addedAfter(high, low);
    return others === undefined ? undefined : this.history.entryBefore(others);
  }

  /**
   * Adds a message unless it is known or out of the window.
   * @param refusalOf called for a new message: a reason not to add it.
   */
  addIfNew<Refusal extends string>(
    text: string,
    stampMs: number,
    from: string,
    now: CurrentTime,
    refusalOf: () => Refusal | undefined,
  ): MessageCheck<Refusal> {
    const hashed = this.hashCache.hashOf(text);
    this.evictOld(now);
    if (this.hasDigest(hashed)) return { status: 'known' };
    if (stampMs > now.wallMs + this.limits.clockSkewMs) return { status: 'from the future' };
    const isOld = stampMs < now.wallMs - this.limits.messageWindowMs || stampMs <= this.floorMs;
    if (isOld) return { status: 'too old' };
    const refusal = refusalOf();
    if (refusal !== undefined) return { status: refusal, hashed };
    return { status: 'new', hashed: this.add(hashed, stampMs, from, now) };
  }

  /** Own messages are always new, whatever the clock says. */
  addOwn(text: string, stampMs: number, now: CurrentTime): HashedMessage {
    this.evictOld(now);
    return this.add(this.hashCache.hashOf(text), stampMs, 'self', now);
  }

  /** Adds a further sender or recipient to the row of a message (A9). */
  addNote(text: string, neighbor: NodeId, note: NeighborNote): void {
    const { high, low } = this.hashCache.hashOf(text);
    const others = this.digests.addedAfter(high, low);
    if (others === undefined) return;
    this.history.recordNote(this.history.newestRow - others, neighbor, note);
  }

  /** Restores the messages of an earlier run, without their texts. */
  restore(messages: readonly StoredMessage[], { monotonicMs, wallMs }: CurrentTime): void {
    for (const { hash, stampMs } of messages) {
      const halves = digestHalves(hash);
      if (!this.hasDigest(halves)) this.digests.add(halves.high, halves.low, monotonicMs, stampMs);
    }
    // A full store may lack some digests, so all messages from before this run are refused.
    if (messages.length >= this.limits.rememberedMessagesMax) this.floorMs = wallMs;
  }

  private add(
    hashed: HashedMessage,
    stampMs: number,
    from: string,
    { monotonicMs, wallMs }: CurrentTime,
  ): HashedMessage {
    const evicted = this.digests.add(hashed.high, hashed.low, monotonicMs, stampMs);
    if (evicted !== undefined) {
      // A timestamp in the future counts as the time of arrival. Otherwise a flood of such messages
      // would make this peer refuse all others for minutes.
      const arrivedMs = wallMs - (monotonicMs - evicted.addedAtMs);
      this.floorMs = Math.max(this.floorMs, Math.min(evicted.stampMs, arrivedMs));
    }
    const cached = this.hashCache.add(hashed);
    this.recentNumbers.add(cached.number);
    this.history.add(cached, stampMs, wallMs, from);
    this.peerStore?.saveMessage({ hash: cached.hash, stampMs });
    return cached;
  }

  private hasDigest({ high, low }: DigestHalves): boolean {
    return this.digests.has(high, low);
  }

  private evictOld({ monotonicMs }: CurrentTime): void {
    const { messageWindowMs, clockSkewMs } = this.limits;
    const evictedStampMs = this.digests.forgetBefore(monotonicMs - messageWindowMs - clockSkewMs);
    // The floor keeps evicted messages out even if the wall clock is set back.
    this.floorMs = Math.max(this.floorMs, evictedStampMs ?? this.floorMs);
  }
}
