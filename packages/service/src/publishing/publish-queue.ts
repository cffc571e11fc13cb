/**
 * The messages of this peer that wait: for its first neighbor and its first member list, for its
 * rate limit, or for room in the send buffer. The program's messages keep their order. Each Redis
 * client has a place of its own, so it never waits for the subscribers of another's message. All
 * draw on one allowance, and take turns.
 */

import { sumOf } from '@hearsay/common/averages';
import { Fifo } from '@hearsay/common/fifo';
import { LIMITS } from '@hearsay/common/limits';
import type { Timer } from '@hearsay/common/node/timers';
import { serviceOptions } from '@hearsay/common/options/service-options';
import { failure } from '@hearsay/common/result';
import { refusal } from '../checks.js';
import type { ServiceContext } from '../context.js';
import { SERVICE_LIMITS } from '../limits.js';
import type { Members } from '../members/members.js';
import type { Share } from '../memory/budget.js';
import type { Streams } from '../streams/streams.js';
import { detached, detachedBytes, memoryOfText } from '../text-memory.js';
import { steps } from '../turn.js';
import type { AgentError, Checked } from '../types.js';
import type { PublishRate } from './publish-rate.js';
import type { Publisher } from './publisher.js';

/** A waiting message takes about this much memory besides its content. */
const overheadBytes = 384;
/** Four messages of the largest size may always wait. */
const waitingBytesMin = 4 * LIMITS.largeMessageBytesMax;

/** A message waits for its own readers, or for something that concerns all messages. */
type Hold = 'readers' | 'all' | undefined;

const memoryOf = ({ content, bytes }: Checked) =>
  overheadBytes + (typeof content === 'string' ? memoryOfText(content) : bytes);

export class PublishQueue {
  private readonly ofProgram = new Fifo<Checked>();
  /** The messages of each caller that has any. A client publishes one message at a time. */
  private readonly callers = new Set<Fifo<Checked>>();
  private holdsAll = false;
  /** The calls whose messages are in the stream already end when that has room for their topics. */
  private heldResults: { readonly topic: string | undefined; release(): void }[] = [];
  private readonly share: Share;
  private readonly timer: Timer;
  private sentCount = 0;
  private isSending = false;
  private closing: AgentError | undefined;

  constructor(
    private readonly context: ServiceContext,
    private readonly members: Members,
    private readonly streams: Streams,
    private readonly publisher: Publisher,
    private readonly rate: PublishRate,
  ) {
    this.share = context.memory.shares.outgoing;
    this.share.owners.push(() => sumOf(this.callers, (waiting) => sumOf(waiting, memoryOf)));
    this.timer = context.peer.timers.create(this.sendWaiting);
    context.turn.define(steps.room, () => this.checkRoom());
  }

  /** The stream may take messages again that had to wait for their readers. */
  private checkRoom(): void {
    const isNextForAll = this.ofProgram.length > 0 && this.ofProgram.at(0)?.topic === undefined;
    if (this.streams.own?.checkRoom(isNextForAll)) this.sendWaiting();
  }

  add(message: Checked): void {
    const { waitsForTurn, isOfClient } = message.options;
    const isGossip = this.publisher.isGossip(message);
    if (!waitsForTurn && !this.rate.take(isGossip)) {
      const perSecond = this.rate.allowanceFor(isGossip)?.perSecond;
      const cause = `this peer may publish ${perSecond} messages a second`;
      const remedy = 'wait, or publish several lines as one message';
      const text = `${cause}, or its neighbors would refuse them: ${remedy}`;
      return message.done(refusal('TOO_MANY_MESSAGES', text));
    }
    const isFirst =
      !this.isSending && !this.holdsAll && (isOfClient || this.ofProgram.length === 0);
    const hold = isFirst ? this.checkHold(message) : 'all';
    if (hold === undefined) this.sendAtOnce(message);
    else if (hold === 'readers' && this.mayGoAhead(message)) this.sendAhead(message);
    else this.enqueue(message, isFirst);
  }

  private enqueue(given: Checked, isFirst: boolean): void {
    const { content, isLarge, options } = given;
    // A text cannot change, so it moves to a buffer only to keep a long queue off the heap.
    const isShort =
      this.streams.retention.waitingBytes + given.bytes <= SERVICE_LIMITS.sendBufferBytes;
    const text = typeof content === 'string' && (isShort || !isLarge) ? content : undefined;
    const objects = overheadBytes + memoryOfText(text ?? '');
    const isOverOption = this.streams.retention.waitingBytes + given.bytes > this.waitingBytesMax;
    if (isOverOption || !this.share.fits(objects, text === undefined ? given.bytes : 0)) {
      const count = sumOf(this.callers, ({ length }) => length);
      const cause = `${count} messages wait to be sent, and fill their memory`;
      return given.done(
        refusal('TOO_MANY_MESSAGES', `${cause}: await publish() before the next call`),
      );
    }
    const waiting = options.isOfClient ? new Fifo<Checked>() : this.ofProgram;
    const message =
      text === undefined
        ? { ...given, content: detachedBytes(content) }
        : { ...given, content: detached(text) };
    this.charge(message, 1);
    waiting.push(message);
    this.callers.add(waiting);
    if (isFirst && this.closing !== undefined) this.sendWaiting();
  }

  /** A user who lowers the retention wants a small process, so that bounds the queue too. */
  private get waitingBytesMax(): number {
    const { retentionBytes } = this.context.peer.settings;
    if (retentionBytes >= serviceOptions.retentionBytes.fallback) return Infinity;
    return Math.max(retentionBytes, waitingBytesMin);
  }

  private charge(message: Checked, sign: 1 | -1): void {
    const { content, bytes } = message;
    this.streams.retention.addWaiting(sign * (bytes + overheadBytes));
    if (typeof content === 'string') this.share.add(sign * memoryOf(message));
    else this.share.add(sign * overheadBytes, sign * bytes);
  }

  /** A long message that waits only for room would have to be copied. Its caller waits instead. */
  private mayGoAhead({ isLarge, wantsReceipt, bytes, options }: Checked): boolean {
    if (!isLarge || wantsReceipt || this.streams.own?.takesExcess(bytes) !== true) return false;
    return !options.waitsForTurn || this.rate.take(false);
  }

  private sendAhead(message: Checked): void {
    const { topic } = message;
    const done: Checked['done'] = (result) =>
      void this.heldResults.push({ topic, release: () => message.done(result) });
    this.sendAtOnce({ ...message, done });
  }

  private sendAtOnce(message: Checked): void {
    const { waitingBytes } = this.streams.retention;
    this.isSending = true;
    this.publisher.send(message);
    this.isSending = false;
    if (this.streams.retention.waitingBytes > waitingBytes) this.sendWaiting();
  }

  /** @returns a function that says how many of the messages that wait now are still waiting. */
  countDown(): () => number {
    const { ofProgram } = this;
    const lastCount = this.sentCount + ofProgram.length;
    const ofClients = [...this.callers].filter((one) => one !== ofProgram);
    return () =>
      Math.min(ofProgram.length, Math.max(0, lastCount - this.sentCount)) +
      ofClients.filter(({ length }) => length > 0).length;
  }

  /** From now on, a message is refused unless it waits only for room in the send buffer. */
  close(error: AgentError): void {
    this.closing ??= error;
    this.sendWaiting();
  }

  /** Ends the calls whose messages still wait. */
  refuseAll(error: AgentError): void {
    this.holdsAll = false;
    for (const { release } of this.heldResults.splice(0)) release();
    for (const waiting of this.callers) {
      this.callers.delete(waiting);
      for (let message = waiting.shift(); message !== undefined; message = waiting.shift()) {
        this.charge(message, -1);
        message.done(failure(error));
      }
    }
  }

  private readonly sendWaiting = (): void => {
    if (this.isSending) return;
    const { callers, streams } = this;
    this.isSending = true;
    this.holdsAll = false;
    for (const held of this.heldResults.splice(0)) {
      streams.own?.limitTurn();
      if (streams.own?.mustWait(held.topic)) this.heldResults.push(held);
      else held.release();
    }
    // A caller that is added again moves to the end, and is visited again.
    for (const waiting of callers) {
      const message = waiting.at(0) as Checked;
      const hold = this.checkHold(message);
      if (hold === 'all') break;
      if (hold !== undefined) continue;
      waiting.shift();
      callers.delete(waiting);
      if (waiting.length > 0) callers.add(waiting);
      if (waiting === this.ofProgram) this.sentCount += 1;
      this.charge(message, -1);
      this.publisher.send(message);
    }
    this.isSending = false;
  };

  /** If the message must wait, this arranges to go on when it is due. */
  private checkHold(message: Checked): Hold {
    const { life } = this.context;
    const { own } = this.streams;
    const { waitsForTurn } = message.options;
    own?.limitTurn();
    if (waitsForTurn && life.holdForMeeting(this.sendWaiting)) return this.holdAll();
    const isGossip = this.publisher.isGossip(message);
    if (life.phase === 'joining' && !isGossip) {
      this.members.whenSettled(this.sendWaiting);
      return this.holdAll();
    }
    if (own?.mustWait(message.topic)) return 'readers';
    if (!waitsForTurn || this.rate.take(isGossip)) return undefined;
    this.timer.set(this.rate.allowanceFor(isGossip)?.bucket.readyAtMs(this.nowMs) ?? 0);
    return this.rate.isSlowed(isGossip) && this.closing === undefined ? 'readers' : this.holdAll();
  }

  /** A closing peer waits only for its subscribers, so it refuses what waits for anything else. */
  private holdAll(): Hold {
    this.holdsAll = true;
    if (this.closing !== undefined) this.refuseAll(this.closing);
    return 'all';
  }

  private get nowMs(): number {
    return this.context.peer.runtime.monotonicMs();
  }
}
