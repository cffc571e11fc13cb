/**
 * Gossip (A7 to A9). A peer sends ten messages `<timestamp>:<IP>:<number>` of its own, one every
 * five seconds. When it receives a message for the first time, it adds the message to the Message
 * List, logs it, and forwards it to every neighbor that is not known to have it. It ignores later
 * copies, so it sends a message over each link only once.
 *
 * A message has the form above with `--format literal`. The default form is
 * `<timestamp>:<IP>:<port>:GOSSIP<number>`. Some classic peers fail on a message without a port, so
 * they get only messages that are `isClassicSafe`.
 */
import type { NodeId } from '@hearsay/common/address';
import type { Message as DeliveredMessage } from '@hearsay/common/api';
import type { Timer } from '@hearsay/common/node/timers';
import { pluralize } from '@hearsay/common/pluralize';
import type { Message } from '@hearsay/common/protocol/message';
import type { PeerContext } from '../context.js';
import type { GossipGuard } from './gossip-guard.js';
import type {
  GossipTarget,
  GossipTargets,
  MessageSource,
  OutgoingMessage,
} from './gossip-target.js';
import {
  forProgram,
  type MessageFormat,
  type MessageInfo,
  mayBeGossip,
  receivedRecord,
} from './message-format.js';
import type { MessageList } from './message-list.js';
import { MessageListLog } from './message-list-log.js';
import type { HashedMessage } from './seen-messages.js';

/** The parts of a peer that gossip builds on. */
export interface GossipParts {
  readonly messages: MessageList;
  readonly guard: GossipGuard;
  /** This writes and reads the text of a message, with ports or in the literal format. */
  readonly format: MessageFormat;
  /** In the assignment's network, these are the neighbors. */
  readonly targets: GossipTargets;
  /** This tells an application that embeds the peer of each new message. */
  delivered(message: DeliveredMessage, line: string, sender: NodeId | undefined): void;
}

export class Gossip {
  made = 0;
  received = 0;
  duplicates = 0;
  refused = 0;
  /** The copies that were sent, of own and of forwarded messages. */
  sent = 0;
  /** This writes the rows of the Message List into the log, as `ml-entry` (A14). */
  readonly listLog: MessageListLog;
  readonly format: MessageFormat;
  readonly targets: GossipTargets;
  private automaticCount = 0;
  private nextSendMs = 0;
  private readonly sendTimer: Timer;
  /**
   * New messages wait here until the peer has read the batch of input that has already arrived.
   * Several neighbors often send a message at the same time, and none of them needs a copy (A9).
   */
  private pending = new Map<string, OutgoingMessage>();

  /** @param lastNumber the number of the last own message, which is 0 unless the peer restarts. */
  constructor(
    private readonly context: PeerContext,
    protected readonly parts: GossipParts,
    public lastNumber = 0,
  ) {
    this.format = parts.format;
    this.targets = parts.targets;
    this.sendTimer = context.timers.create((nowMs) => this.sendAutomatic(nowMs));
    // A row names its recipients, so waiting messages are forwarded before rows are logged.
    this.listLog = new MessageListLog(context, parts.messages, () => this.forwardPending());
  }

  // Own messages (A7)

  /** The first neighbor starts the timer, which waits a moment for further neighbors. */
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

  private isFinished(): boolean {
    const { gossipCount, forwardsOnly } = this.context.settings;
    return forwardsOnly || (gossipCount > 0 && this.automaticCount >= gossipCount);
  }

  /**
   * Sends an own message to all neighbors. Returns the problem if it cannot be sent.
   * @param text is given if a user has typed the message.
   * @param place is given only by the service, which numbers its messages itself.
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
    const { hash } = this.parts.messages.addOwn(message, stampMs, now);
    if (place === undefined) this.lastNumber += 1;
    this.made += 1;
    this.listLog.rowAdded();
    const historyRow = this.parts.messages.history.newestRow;
    const outgoing = {
      text: message,
      isOwn: true,
      isClassicSafe,
      author: selfId,
      historyRow,
      alreadyHave: [],
    };
    const neighbors = this.sendToTargets(outgoing);
    runtime.record({ event: 'gossip-made', message, hash, neighbors });
    return undefined;
  }

  // Messages of other peers (A8)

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
    const { guard } = this.parts;
    // This calls `MessageList.addIfNew`, with further checks against floods and forgeries.
    const check = guard.addIfAccepted(text, info, author, wallMs, source);
    if (check.status === 'new') this.deliver(check.hashed, message, info, author, source);
    else if (check.status === 'known') this.recordCopy(text, source.neighbor);
    else {
      this.refused += 1;
      guard.refuse(text, check, info, author, source);
    }
    return true;
  }

  /** Logs a new message as `gossip-received` (A14), and lets it wait for `forwardPending`. */
  private deliver(
    hashed: HashedMessage,
    message: Message,
    info: MessageInfo,
    author: NodeId | undefined,
    { from, neighbor, sharedWith, isRequested }: MessageSource,
  ): void {
    const { runtime } = this.context;
    const { messages, guard, delivered } = this.parts;
    const { text } = hashed;
    this.received += 1;
    this.listLog.rowAdded();
    runtime.record(receivedRecord(hashed, info, from, isRequested || guard.isRequested(hashed)));
    // Only the service sets `sharedWith`, to the neighbors that it has served itself.
    if (sharedWith === undefined)
      delivered(forProgram(hashed, message, info, author, from), text, neighbor?.id);
    // A message stops here only if this peer has requested it with the option `--history`.
    if (!guard.mayForward(hashed, info)) return;
    if (this.pending.size === 0) runtime.requestBatchEnd();
    const alreadyHave = [neighbor, author === undefined ? undefined : this.targets.get(author)];
    if (sharedWith !== undefined) alreadyHave.push(...sharedWith);
    const { isClassicSafe } = info;
    const historyRow = messages.history.newestRow;
    this.pending.set(text, { text, isOwn: false, isClassicSafe, author, historyRow, alreadyHave });
  }

  /** Counts a copy, and remembers that its sender does not need one. */
  protected recordCopy(text: string, neighbor: GossipTarget | undefined): void {
    this.duplicates += 1;
    if (neighbor === undefined) return;
    const pending = this.pending.size > 0 ? this.pending.get(text) : undefined;
    pending?.alreadyHave.push(neighbor);
    // A copy that comes after the forwarding changes nothing, so it matters only for a log file.
    if (pending !== undefined || this.context.settings.logsNewRows)
      this.parts.messages.addNote(text, neighbor.id, 'sent a copy');
  }

  // Forwarding (A8, A9)

  /** `Peer.batchEnded` calls this when all input that had arrived is read. */
  forwardPending(): void {
    const { pending } = this;
    if (pending.size === 0) return;
    this.pending = new Map();
    for (const message of pending.values()) this.sendToTargets(message);
  }

  /** Sends everything that waits, before the peer ends. */
  flush(): void {
    this.forwardPending();
  }

  /**
   * Sends a message, and records in its row what was done for each neighbor.
   * @returns the number of copies.
   */
  protected sendToTargets(message: OutgoingMessage): number {
    const { alreadyHave, isClassicSafe, author, historyRow } = message;
    const { history } = this.parts.messages;
    const sentTo: NodeId[] = [];
    for (const target of this.targets.list()) {
      if (alreadyHave.includes(target)) {
        if (target.id === author) history.recordNote(historyRow, target.id, 'is its author');
      } else if (target.kind === 'classic' && !isClassicSafe) {
        history.recordNote(historyRow, target.id, 'cannot read it');
      } else if (this.send(target, message)) {
        sentTo.push(target.id);
      } else {
        history.recordNote(historyRow, target.id, 'is unreachable');
      }
    }
    this.sent += sentTo.length;
    history.recordRecipients(historyRow, sentTo);
    return sentTo.length;
  }

  protected send(target: GossipTarget, message: OutgoingMessage): boolean {
    return target.sendGossip(message);
  }
}
