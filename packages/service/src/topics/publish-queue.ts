/**
 * The messages of this peer that wait, in order: for its first neighbor and its first member list,
 * for its rate limit, or for room in the send buffer. The library, the control socket and typed
 * lines all draw on one allowance.
 */

import { Fifo } from '@hearsay/common/fifo';
import { LIMITS } from '@hearsay/common/limits';
import type { Timer } from '@hearsay/common/node/timers';
import { failure } from '@hearsay/common/result';
import { refusal } from '../checks.js';
import type { ServiceContext } from '../context.js';
import type { Members } from '../members/members.js';
import type { Streams } from '../streams/streams.js';
import type { AgentError, Checked } from '../types.js';
import type { Allowance } from './publish-rate.js';
import type { Publisher } from './publisher.js';

/** For this long after the start, messages wait for a neighbor, so that new peers can meet. */
const meetingMs = 2_000;
const meetingPollMs = 2;
/** A waiting message takes about this much memory besides its content. */
const overheadBytes = 384;
/** No program publishes this many messages a second, so the clock need not be read for each. */
const unreachablePerSecond = 10_000_000;

export class PublishQueue {
  /** The memory that the waiting messages take. */
  bytes = 0;
  /** Gives the rate limit that holds at the moment, if there is one. */
  allowance: () => Allowance | undefined = () => undefined;
  private readonly waiting = new Fifo<Checked>();
  /** These end the calls whose messages are in the stream already, when that has room again. */
  private readonly heldResults: (() => void)[] = [];
  private readonly timer: Timer;
  private meetingEndMs: number;
  private addedCount = 0;
  private isSending = false;
  private closing: AgentError | undefined;

  constructor(
    private readonly context: ServiceContext,
    private readonly members: Members,
    private readonly streams: Streams,
    private readonly publisher: Publisher,
  ) {
    this.timer = context.peer.timers.create(() => this.sendWaiting());
    this.meetingEndMs = this.nowMs + meetingMs;
  }

  /** Counts a message against the allowance, unless it comes too early. */
  takeTurn(): boolean {
    const allowance = this.allowance();
    if (allowance === undefined || allowance.perSecond >= unreachablePerSecond) return true;
    return allowance.bucket.take(this.nowMs);
  }

  add(message: Checked): void {
    const { settings } = this.context.peer;
    const bytes = this.bytes + message.bytes + overheadBytes;
    if (bytes > Math.max(settings.retentionBytes, LIMITS.heldContentBytesMax)) {
      const cause = `${this.waiting.length} messages wait to be sent`;
      const remedy = 'await publish() before the next call';
      return message.done(refusal('TOO_MANY_MESSAGES', `${cause}: ${remedy}`));
    }
    if (!message.options.waitsForTurn && !this.takeTurn()) {
      const cause = `this peer may publish ${this.allowance()?.perSecond} messages a second`;
      const remedy = 'wait, or publish several lines as one message';
      const text = `${cause}, or its neighbors would refuse them: ${remedy}`;
      return message.done(refusal('TOO_MANY_MESSAGES', text));
    }
    this.addedCount += 1;
    const isFirst = this.waiting.length === 0 && !this.isSending;
    if (isFirst && this.mayGo(message)) return this.sendAtOnce(message);
    if (isFirst && this.mayGoAhead(message)) return this.sendAhead(message);
    // A text cannot change, so it is copied only to keep a long queue off the heap.
    const isKept = typeof message.content === 'string' && bytes <= LIMITS.sendBufferBytes;
    this.bytes = bytes;
    if (isKept || !message.isLarge) this.waiting.push(message);
    else this.waiting.push({ ...message, content: Buffer.from(message.content), isCopy: true });
    if (isFirst && this.closing !== undefined) this.sendWaiting();
  }

  /** A long message that waits only for room would have to be copied. Its caller waits instead. */
  private mayGoAhead({ isLarge, wantsReceipt, bytes, options }: Checked): boolean {
    const { own } = this.streams;
    if (!isLarge || wantsReceipt || own?.isFull !== true || !own.takesExcess(bytes)) return false;
    return this.members.isSettled && (!options.waitsForTurn || this.takeTurn());
  }

  private sendAhead(message: Checked): void {
    const done: Checked['done'] = (result) =>
      void this.heldResults.push(() => message.done(result));
    this.sendAtOnce({ ...message, done });
  }

  private sendAtOnce(message: Checked): void {
    this.isSending = true;
    this.publisher.send(message);
    this.isSending = false;
    if (this.waiting.length > 0) this.sendWaiting();
  }

  /** @returns a function that says how many of the messages that wait now are still waiting. */
  countDown(): () => number {
    const { addedCount } = this;
    return () => Math.max(0, this.waiting.length - (this.addedCount - addedCount));
  }

  /** From now on, a message is refused unless it waits only for room in the send buffer. */
  close(error: AgentError): void {
    this.closing ??= error;
    this.sendWaiting();
  }

  /** Ends the calls whose messages still wait. */
  refuseAll(error: AgentError): void {
    this.bytes = 0;
    this.releaseResults();
    while (this.waiting.length > 0) this.waiting.shift()?.done(failure(error));
  }

  private readonly sendWaiting = (): void => {
    if (this.isSending) return;
    this.isSending = true;
    if (this.streams.own?.isFull !== true) this.releaseResults();
    for (let next = this.waiting.at(0); next && this.mayGo(next); next = this.waiting.at(0)) {
      this.waiting.shift();
      this.bytes -= next.bytes + overheadBytes;
      this.publisher.send(next);
    }
    this.isSending = false;
  };

  private releaseResults(): void {
    for (const release of this.heldResults.splice(0)) release();
  }

  /** If the message must wait, this arranges to go on when it is due. */
  private mayGo(message: Checked): boolean {
    const { members, streams } = this;
    const { waitsForTurn } = message.options;
    if (waitsForTurn && this.isMeeting()) this.timer.after(meetingPollMs);
    else if (!members.isSettled && !this.publisher.isGossip(message))
      members.whenSettled(this.sendWaiting);
    else if (streams.own?.isFull === true) {
      streams.own.onRoom = this.sendWaiting;
      return false;
    } else if (!waitsForTurn || this.takeTurn()) return true;
    else this.timer.set(this.allowance()?.bucket.readyAtMs(this.nowMs) ?? 0);
    if (this.closing !== undefined) this.refuseAll(this.closing);
    return false;
  }

  private isMeeting(): boolean {
    if (this.meetingEndMs === 0) return false;
    const { neighbors, hasJoined } = this.context;
    const hasMet = hasJoined && [...neighbors.ids()].length > 0;
    if (this.nowMs < this.meetingEndMs && !hasMet) return true;
    this.meetingEndMs = 0;
    return false;
  }

  private get nowMs(): number {
    return this.context.peer.runtime.monotonicMs();
  }
}
