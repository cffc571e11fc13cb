/** Lends the peer's gossip, its message list and its repair to the service. */
import type {
  Flood,
  GossipDetour,
  GossipHead,
  KeptLine,
  ReceivedLine,
} from '@hearsay/common/node/service';
import { decode } from '@hearsay/common/protocol/codec';
import { failure, success } from '@hearsay/common/result';
import { GossipRateLimits } from '../gossip/gossip-rate-limits.js';
import type { MessageSource } from '../gossip/gossip-target.js';
import type { EncodedMessage } from '../gossip/message-format.js';
import type { HistoryEntry } from '../gossip/message-history.js';
import type { Peer } from '../peer.js';

export class PeerFlood implements Flood {
  /** The lines of the service do not count against the limits of gossip. */
  private readonly rateLimits: GossipRateLimits;

  constructor(private readonly peer: Peer) {
    this.rateLimits = new GossipRateLimits(peer.context.limits);
  }

  join(): void {
    this.peer.repair.join();
  }

  has(line: string): boolean {
    return this.peer.messages.has(line);
  }

  isRecent(line: string): boolean {
    return this.peer.messages.isRecent(line);
  }

  addOwn(line: string, sentAt: number): KeptLine {
    return this.newestLine(this.peer.messages.addOwn(line, sentAt, this.now()).hash);
  }

  addReceived({ line, sentAt, author, neighbor, quickRefusal, slowRefusal }: ReceivedLine) {
    const { messages, repair, discovery } = this.peer;
    const now = this.now();
    const rateRefusal = () => {
      if (this.rateLimits.take(neighbor, author, now.monotonicMs)) return undefined;
      if (neighbor.isUnlisted) discovery.refreshSoon();
      return 'too many new messages';
    };
    const refusalOf = () => quickRefusal() ?? rateRefusal() ?? slowRefusal();
    const check = messages.addIfNew(line, sentAt, neighbor.id, now, refusalOf);
    if (check.status === 'known') return undefined;
    if (check.status !== 'new' || check.hashed === undefined) {
      repair.messageRefused(messages.idOf(line), neighbor.id);
      return failure(check.status);
    }
    return success(this.newestLine(check.hashed.hash));
  }

  writeGossip(text: string, head: GossipHead) {
    const written = this.peer.gossip.format.write({ ...head, text }, () => false) as EncodedMessage;
    return { line: written.message, sentAt: written.stampMs };
  }

  sendGossip(text: string, place?: { run: number; number: number }) {
    const { gossip, messages } = this.peer;
    const sentBefore = gossip.sent;
    const problem = gossip.publish(text, place);
    if (problem !== undefined) return failure(problem);
    const [{ hashed, receivedAtMs: sentAt }] = messages.history.newest(1) as [HistoryEntry];
    const sentTo = gossip.sent - sentBefore;
    return success({ line: hashed.text, id: hashed.hash, sentAt, sentTo });
  }

  receiveGossip(line: string, source: GossipDetour & MessageSource): void {
    const decoded = decode(line);
    if (decoded.ok) this.peer.gossip.receive(line, decoded.value, source);
  }

  private newestLine(id: string): KeptLine {
    const { history } = this.peer.messages;
    const row = history.newestRow;
    return { id, recordRecipients: (sentTo) => history.recordRecipients(row, sentTo) };
  }

  private now() {
    const { runtime } = this.peer.context;
    return { monotonicMs: runtime.monotonicMs(), wallMs: runtime.wallMs() };
  }
}
