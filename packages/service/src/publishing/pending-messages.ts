/**
 * The messages that cannot enter the stream yet: the peer waits for its first neighbor or its first
 * member list, exceeds its rate, or has matched patterns for long enough in this turn. No message
 * waits here for a reader.
 *
 * The program's messages keep their order. Each Redis client has a place of its own. All draw on
 * one allowance, and take turns.
 */

import { sumOf } from '@hearsay/common/averages';
import { Fifo } from '@hearsay/common/fifo';
import type { Timer } from '@hearsay/common/node/timers';
import { failure } from '@hearsay/common/result';
import { refusal } from '../checks.js';
import type { ServiceContext } from '../context.js';
import { callBytes } from '../flow/waiting-calls.js';
import type { Members } from '../members/members.js';
import type { Share } from '../memory/budget.js';
import { detached, detachedBytes, memoryOfText } from '../text-memory.js';
import type { MatchingBudget } from '../topic-lists/matching-budget.js';
import { steps } from '../turn.js';
import type { AgentError, Checked } from '../types.js';
import type { PublishRate } from './publish-rate.js';
import type { Publisher } from './publisher.js';

/** A message waits for something that concerns only its kind, or all messages. */
type Hold = 'kind' | 'all' | undefined;

const memoryOf = ({ content, bytes }: Checked) =>
  callBytes + (typeof content === 'string' ? memoryOfText(content) : bytes);

export class PendingMessages {
  private readonly ofProgram = new Fifo<Checked>();
  /** The messages of each caller that has any. A client publishes one message at a time. */
  private readonly callers = new Set<Fifo<Checked>>();
  private holdsAll = false;
  private readonly share: Share;
  private readonly timer: Timer;
  private sentCount = 0;
  private isSending = false;
  private closing: AgentError | undefined;

  constructor(
    private readonly context: ServiceContext,
    private readonly members: Members,
    private readonly budget: MatchingBudget,
    private readonly publisher: Publisher,
    private readonly rate: PublishRate,
  ) {
    this.share = context.memory.shares.outgoing;
    this.share.owners.push(() => sumOf(this.callers, (waiting) => sumOf(waiting, memoryOf)));
    this.timer = context.peer.timers.create(this.sendWaiting);
    context.turn.define(steps.pending, this.sendWaiting);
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
    if (!isFirst || this.checkHold(message) !== undefined) return this.enqueue(message, isFirst);
    const { size } = this.callers;
    this.isSending = true;
    this.publisher.send(message);
    this.isSending = false;
    // The end of the call may have made the next one.
    if (this.callers.size > size) this.sendWaiting();
  }

  private enqueue(given: Checked, isFirst: boolean): void {
    const { content, isLarge, options } = given;
    // A large text moves to a buffer, to keep a long queue off the heap.
    const text = typeof content === 'string' && !isLarge ? content : undefined;
    const objects = callBytes + memoryOfText(text ?? '');
    if (!this.share.fits(objects, text === undefined ? given.bytes : 0)) {
      const count = sumOf(this.callers, ({ length }) => length);
      const cause = `${count} messages wait to be sent, and fill their memory`;
      return given.done(
        refusal('TOO_MANY_MESSAGES', `${cause}: await publish() before the next call`),
      );
    }
    const waiting = options.isOfClient ? new Fifo<Checked>() : this.ofProgram;
    const kept = text === undefined ? detachedBytes(content) : detached(text);
    const message = { ...given, content: kept };
    this.charge(message, 1);
    waiting.push(message);
    this.callers.add(waiting);
    if (isFirst && this.closing !== undefined) this.sendWaiting();
  }

  private charge(message: Checked, sign: 1 | -1): void {
    if (typeof message.content === 'string') this.share.add(sign * memoryOf(message));
    else this.share.add(sign * callBytes, sign * message.bytes);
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

  /** From now on, a message is refused unless it waits only for the next turn. */
  close(error: AgentError): void {
    this.closing ??= error;
    this.sendWaiting();
  }

  /** Ends the calls whose messages still wait. */
  refuseAll(error: AgentError): void {
    this.holdsAll = false;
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
    const { callers } = this;
    this.isSending = true;
    this.holdsAll = false;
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
    const { life, turn, peer } = this.context;
    const { waitsForTurn } = message.options;
    if (waitsForTurn && life.holdForMeeting(this.sendWaiting)) return this.holdAll();
    const isGossip = this.publisher.isGossip(message);
    if (life.phase === 'joining' && !isGossip) {
      this.members.whenSettled(this.sendWaiting);
      return this.holdAll();
    }
    if (this.budget.mustYield()) {
      turn.request(steps.pending);
      return 'all';
    }
    if (!waitsForTurn || this.rate.take(isGossip)) return undefined;
    const { bucket } = this.rate.allowanceFor(isGossip) ?? {};
    this.timer.set(bucket?.readyAtMs(peer.runtime.monotonicMs()) ?? 0);
    return this.rate.isSlowed(isGossip) && this.closing === undefined ? 'kind' : this.holdAll();
  }

  /** A closing peer refuses the messages that wait for its start or its rate. */
  private holdAll(): Hold {
    this.holdsAll = true;
    if (this.closing !== undefined) this.refuseAll(this.closing);
    return 'all';
  }
}
