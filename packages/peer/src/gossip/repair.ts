/**
 * Repair (anti-entropy): neighbors compare the messages of the last minutes, and request those that
 * they missed.
 *
 * A comparison has a checksum for each first digit of the message IDs. Where checksums differ, the
 * other end compares the next digit, as in a Merkle tree, or lists its IDs once these fit into a
 * message. Only requested messages are sent.
 *
 * A new peer does not request messages from before it joined, unless it wants the history. Its
 * neighbors compare those through it ({@link RepairProxy}).
 *
 * The checksums do not resist an attacker, which can construct messages that hide a difference.
 */
import type { NodeId } from '@hearsay/common/address';
import { BoundedMap } from '@hearsay/common/bounded-map';
import type { Timer } from '@hearsay/common/node/timers';
import { encode } from '@hearsay/common/protocol/codec';
import {
  formatTimestamp,
  type Message,
  type MessageId,
  type MessageRange,
  messageIdOf,
  type RangeChecksums,
  type RangeContents,
  timestampMs,
} from '@hearsay/common/protocol/message';
import { TokenBucket } from '@hearsay/common/token-bucket';
import type { PeerContext } from '../context.js';
import type { Neighbor, ProtocolExtension } from '../neighbors/neighbor.js';
import { type MessageFormat, mayBeGossip } from './message-format.js';
import type { HistoryRange, MessageHistory } from './message-history.js';
import type { MessageList } from './message-list.js';
import { RepairProxy } from './repair-proxy.js';
import type { HashedMessage } from './seen-messages.js';

const extensionName = 'repair';

/** Spreads the first comparisons after several connections opened at once. */
const spreadMs = 1_000;

export type WithheldFilter = ((text: string) => boolean) | undefined;

interface RepairPartner {
  readonly compareTimer: Timer;
  readonly messageRate: TokenBucket;
  readonly comparisonRate: TokenBucket;
  readonly forwardRate: TokenBucket;
  /** When this neighbor was last told that this peer compares a later range. */
  correctedAtMs: number;
}

export class Repair implements ProtocolExtension {
  private readonly history: MessageHistory;
  private readonly proxy: RepairProxy;
  private readonly compareTimer: Timer;
  /** The neighbor compared longest ago comes first. */
  private readonly partners = new Map<Neighbor, RepairPartner>();
  /** The missing messages that this peer has requested, each with its latest request. */
  private readonly requested: BoundedMap<MessageId, { askedNeighbor: Neighbor; atMs: number }>;
  /** When the peer got its first neighbor or sent its first message, by the monotonic clock. */
  private joinedAtMs: number | undefined;

  /**
   * @param withheldFilter the messages that a neighbor must not learn of: diffusion still holds
   * them back, or they are not for it. Undefined if there are none.
   */
  constructor(
    private readonly context: PeerContext,
    private readonly messages: MessageList,
    private readonly format: MessageFormat,
    private readonly withheldFilter: (neighbor: Neighbor) => WithheldFilter,
  ) {
    this.history = messages.history;
    this.requested = new BoundedMap(context.limits.recentMessagesMax);
    this.proxy = new RepairProxy(context.limits);
    this.compareTimer = context.timers.create(() => this.compareNext());
  }

  /** Starts the comparisons when the peer first has a neighbor or sends a message. */
  join(): void {
    if (this.joinedAtMs !== undefined) return;
    const { runtime, random, limits } = this.context;
    this.joinedAtMs = runtime.monotonicMs();
    this.compareTimer.set(this.joinedAtMs + random.jitter(limits.repairIntervalMs));
  }

  isRequested(hash: string): boolean {
    return this.requested.size > 0 && this.requested.has(messageIdOf(hash));
  }

  /** Whether a message is older than this peer's joining, and was requested. */
  isRequestedHistory(id: MessageId, stampMs: number): boolean {
    return stampMs < this.joinedWallMs() && this.requested.has(id);
  }

  /** The message was over a rate limit, so it may be requested again. */
  messageRefused(id: MessageId, by: NodeId | undefined): void {
    if (this.requested.get(id)?.askedNeighbor.id === by) this.requested.delete(id);
  }

  extensionNameFor(): string {
    return extensionName;
  }

  /**
   * Both ends start a comparison, because one may have joined earlier. The end that dialed starts
   * first, which usually leaves nothing for the other end to repair.
   */
  handleExtensions(neighbor: Neighbor, names: readonly string[]): void {
    if (!names.includes(extensionName)) return;
    const { random, limits } = this.context;
    const partner = this.partners.getOrInsertComputed(neighbor, () => this.createPartner(neighbor));
    // Wait until messages in flight have arrived.
    const settleMs = (neighbor.isDialedByUs ? 2 : 3) * limits.repairSettleMs;
    // A new peer dials all its neighbors at once, but the proxy tells comparisons apart by range.
    partner.compareTimer.aboutAfter(settleMs + random.below(spreadMs));
    // Answers may have been lost with the old connection.
    for (const [id, { askedNeighbor }] of this.requested)
      if (askedNeighbor === neighbor) this.requested.delete(id);
  }

  neighborRemoved(neighbor: Neighbor): void {
    this.partners.get(neighbor)?.compareTimer.clear();
    this.partners.delete(neighbor);
    this.proxy.neighborRemoved(neighbor);
  }

  handleMessage(neighbor: Neighbor, message: Message): boolean {
    if (message.kind === 'compare') this.handleComparison(neighbor, message);
    else if (message.kind === 'holding') this.handleHolding(neighbor, message);
    else if (message.kind === 'offered') this.requestMissing(neighbor, message.ids);
    else if (message.kind === 'wanted') this.sendRequested(neighbor, message.ids);
    else return false;
    return true;
  }

  private createPartner(neighbor: Neighbor): RepairPartner {
    const { timers, limits } = this.context;
    const { repairedMessagesMax, repairedMessagesPerSecondMax } = limits;
    const { comparisonRequestsMax, comparisonRequestsPerSecondMax } = limits;
    const { forwardedComparisonsMax, repairSettleMs } = limits;
    return {
      compareTimer: timers.create(() => this.compare(neighbor)),
      messageRate: new TokenBucket(repairedMessagesMax, repairedMessagesPerSecondMax),
      comparisonRate: new TokenBucket(comparisonRequestsMax, comparisonRequestsPerSecondMax),
      forwardRate: new TokenBucket(forwardedComparisonsMax, 1_000 / repairSettleMs),
      correctedAtMs: Number.NEGATIVE_INFINITY,
    };
  }

  private compareNext(): void {
    this.compareTimer.aboutAfter(this.context.random.jitter(this.context.limits.repairIntervalMs));
    const [first] = this.partners;
    if (first === undefined) return;
    this.partners.delete(first[0]);
    this.partners.set(...first);
    this.compare(first[0]);
  }

  private compare(neighbor: Neighbor): void {
    const { runtime, limits, settings } = this.context;
    const nowMs = runtime.wallMs();
    this.history.evictOld(nowMs);
    // A mesh has many links and rarely any gossip. The end that has messages starts to compare.
    if (neighbor.isInRing && this.messages.size === 0 && !settings.wantsHistory) return;
    // The range starts a little later, since old messages are evicted during the comparison.
    const keptMs = this.history.completeSinceMs(nowMs) + limits.repairSettleMs;
    const fromMs = Math.max(keptMs, this.historyStartMs());
    const range = { fromMs, toMs: nowMs - limits.repairSettleMs, prefix: '' };
    if (range.fromMs < range.toMs) this.sendSums(neighbor, range);
  }

  private sendSums(neighbor: Neighbor, range: HistoryRange): void {
    const sums = this.history.sumsOf(range, this.withheldFilter(neighbor));
    neighbor.send(encode({ kind: 'compare', ...toWireRange(range), sums }));
  }

  private handleComparison(neighbor: Neighbor, comparison: RangeChecksums): void {
    const { runtime, limits } = this.context;
    if (!this.isWithinRate(neighbor)) return;
    const range = toHistoryRange(comparison);
    const isWithheld = this.withheldFilter(neighbor);
    const sums = this.history.sumsOf(range, isWithheld);
    const isSame = comparison.sums.every((sum, digit) => sum === sums[digit]);
    const wholeSinceMs = this.history.completeSinceMs(runtime.wallMs());
    // Peers that joined together can compare, although their times differ a little.
    const isBeforeUs = range.fromMs < this.historyStartMs() - limits.repairSettleMs;
    const isNewcomer = this.joinedWallMs() > wholeSinceMs;
    if (isBeforeUs && isNewcomer) {
      const hasRoom = () =>
        this.partners.get(neighbor)?.forwardRate.take(runtime.monotonicMs()) === true;
      this.proxy.forwardComparison(neighbor, comparison, this.partners.keys(), hasRoom);
    }
    if (isSame) return;
    // This peer may lack messages of that time, so it proposes a later range.
    if (isBeforeUs || range.fromMs < wholeSinceMs) return this.sendCorrection(neighbor);
    for (const [digit, sum] of comparison.sums.entries()) {
      if (sum === sums[digit]) continue;
      const inner = { ...range, prefix: range.prefix + digit.toString(16) };
      const held = this.history.messagesIn(inner, isWithheld);
      if (held.length > limits.idsPerRepairMax) this.sendSums(neighbor, inner);
      else {
        const ids = held.map(({ hash }) => messageIdOf(hash));
        neighbor.send(encode({ kind: 'holding', ...toWireRange(inner), ids }));
      }
    }
  }

  /** Answers with a comparison of a later range, but rarely, as both ends could do so in turn. */
  private sendCorrection(neighbor: Neighbor): void {
    const { runtime, limits } = this.context;
    const partner = this.partners.get(neighbor);
    const nowMs = runtime.monotonicMs();
    if (partner === undefined || partner.correctedAtMs + limits.repairSettleMs > nowMs) return;
    partner.correctedAtMs = nowMs;
    this.compare(neighbor);
  }

  /** Requests missing messages, and offers those that the neighbor lacks. */
  private handleHolding(neighbor: Neighbor, holding: RangeContents): void {
    if (!this.isWithinRate(neighbor) || this.proxy.forwardAnswer(neighbor, holding)) return;
    const theirs = new Set(holding.ids);
    const own = this.history.messagesIn(toHistoryRange(holding), this.withheldFilter(neighbor));
    this.requestMissing(neighbor, holding.ids);
    const ids = own.map(({ hash }) => messageIdOf(hash)).filter((id) => !theirs.has(id));
    // One answer offers a limited number of messages; the next comparison offers the rest.
    this.sendIds(neighbor, 'offered', ids.slice(0, 2 * this.context.limits.idsPerRepairMax));
  }

  private isWithinRate(neighbor: Neighbor): boolean {
    const nowMs = this.context.runtime.monotonicMs();
    return this.partners.get(neighbor)?.comparisonRate.take(nowMs) === true;
  }

  /**
   * Requests missing messages, unless another neighbor was asked recently. The same neighbor is not
   * asked twice in a row: it may offer messages that it never sends.
   */
  private requestMissing(neighbor: Neighbor, ids: readonly MessageId[]): void {
    const { runtime, limits } = this.context;
    const nowMs = runtime.monotonicMs();
    for (const [id, { atMs }] of this.requested) {
      if (atMs + limits.repairWindowMs > nowMs) break;
      this.requested.delete(id);
    }
    const missing = ids.filter((id) => {
      const earlier = this.requested.get(id);
      if (this.messages.knows(id) || earlier?.askedNeighbor === neighbor) return false;
      return earlier === undefined || earlier.atMs + limits.repairIntervalMs / 2 <= nowMs;
    });
    for (const id of missing)
      this.requested.setNewest(id, { askedNeighbor: neighbor, atMs: nowMs });
    this.sendIds(neighbor, 'wanted', missing);
  }

  private sendIds(neighbor: Neighbor, kind: 'offered' | 'wanted', all: readonly MessageId[]): void {
    const { idsPerRepairMax } = this.context.limits;
    for (let at = 0; at < all.length; at += idsPerRepairMax) {
      neighbor.send(encode({ kind, ids: all.slice(at, at + idsPerRepairMax) }));
    }
  }

  private sendRequested(neighbor: Neighbor, ids: readonly MessageId[]): void {
    const { runtime, limits } = this.context;
    const messageRate = this.partners.get(neighbor)?.messageRate;
    const settledMs = runtime.wallMs() - limits.repairSettleMs;
    const isWithheld = this.withheldFilter(neighbor);
    const heldElsewhere = new Map<Neighbor, MessageId[]>();
    for (const id of ids) {
      const entry = this.messages.get(id);
      if (entry === undefined) {
        const holder = this.proxy.messageHolders.get(id);
        if (holder === undefined || holder === neighbor) continue;
        heldElsewhere.getOrInsert(holder, []).push(id);
        continue;
      }
      // A message that was sent to the neighbor a moment ago has crossed its request.
      const isUnderWay = entry.receivedAtMs > settledMs && entry.sentTo.includes(neighbor.id);
      const isWanted = !isUnderWay && isWithheld?.(entry.hashed.text) !== true;
      if (isWanted && messageRate?.take(runtime.monotonicMs()) === true)
        this.send(neighbor, entry.hashed);
    }
    // The neighbor learned of these messages through this peer, which forwards them.
    for (const [holder, missingIds] of heldElsewhere) this.requestMissing(holder, missingIds);
  }

  /** The row of the message was logged before, so this further recipient gets a line (A9). */
  private send(neighbor: Neighbor, { text, hash }: HashedMessage): void {
    const { settings, log } = this.context;
    if (!neighbor.forward(text) || !settings.logsNewRows || !mayBeGossip(text)) return;
    this.messages.addNote(text, neighbor.id, 'requested it');
    log.writeRequired({ event: 'ml-requested', hash, sentTo: neighbor.id });
  }

  /**
   * Start of the range that this peer compares. Rounded down to the resolution of timestamps, so
   * that messages sent right after joining are included.
   */
  private historyStartMs(): number {
    if (this.context.settings.wantsHistory) return 0;
    const stepMs = this.format.timestampStepMs;
    return Math.floor(this.joinedWallMs() / stepMs) * stepMs;
  }

  /** Wall time of joining, by the clock as it is now: it may have been set since. */
  private joinedWallMs(): number {
    const { runtime } = this.context;
    const nowMs = runtime.monotonicMs();
    return runtime.wallMs() - Math.ceil(nowMs - (this.joinedAtMs ?? nowMs));
  }
}

function toWireRange({ fromMs, toMs, prefix }: HistoryRange): MessageRange {
  return { from: formatTimestamp(fromMs), to: formatTimestamp(toMs), prefix };
}

function toHistoryRange({ from, to, prefix }: MessageRange): HistoryRange {
  return { fromMs: timestampMs(from), toMs: timestampMs(to), prefix };
}
