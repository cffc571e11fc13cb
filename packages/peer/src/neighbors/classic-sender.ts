/**
 * Sends messages to a classic neighbor. It reads only one message from each connection, so each
 * message gets its own; a few connections are open at a time.
 */
import type { Address } from '@hearsay/common/address';
import {
  OneShotRequest,
  type OneShotRequestOptions,
  type OneShotRequestOutcome,
} from '@hearsay/common/node/one-shot-request';
import type { PeerContext } from '../context.js';

export class ClassicSender {
  /** The peer's own messages are sent before forwarded ones, and dropped after them. */
  private readonly ownMessages: string[] = [];
  private readonly forwardedMessages: string[] = [];
  /** Whether the neighbor reads a line from each connection. */
  isLineFramed = false;
  private inFlight = 0;
  private readonly requests = new Set<OneShotRequest>();

  constructor(
    private readonly context: PeerContext,
    private readonly to: Address,
  ) {}

  /** Queues a message, and returns false if the queue is full. */
  send(text: string, isOwn: boolean): boolean {
    const { classicQueueMax, classicQueueRelayedMax } = this.context.limits;
    const forwarded = this.forwardedMessages.length;
    if (this.ownMessages.length + forwarded >= classicQueueMax) return false;
    if (!isOwn && forwarded >= classicQueueRelayedMax) return false;
    (isOwn ? this.ownMessages : this.forwardedMessages).push(text);
    this.sendNext();
    return true;
  }

  /** Sends a text at once, without waiting for the queue. */
  request(
    options: Pick<OneShotRequestOptions, 'text' | 'answerTimeoutMs' | 'isAnswer' | 'onSent'>,
    done: (outcome: OneShotRequestOutcome) => void,
  ): void {
    const toNeighbor = { to: this.to, isLineFramed: this.isLineFramed, ...options };
    const request = new OneShotRequest(this.context, toNeighbor, (outcome) => {
      this.requests.delete(request);
      done(outcome);
    });
    this.requests.add(request);
  }

  /** Drops the queue and cancels what is in flight. */
  stop(): void {
    this.ownMessages.length = 0;
    this.forwardedMessages.length = 0;
    for (const request of this.requests) request.cancel();
    this.requests.clear();
  }

  private sendNext(): void {
    if (this.inFlight >= this.context.limits.classicConnectionsMax) return;
    const text = this.ownMessages.shift() ?? this.forwardedMessages.shift();
    if (text === undefined) return;
    this.inFlight += 1;
    this.request({ text, answerTimeoutMs: this.context.limits.dialMs }, () => {
      this.inFlight -= 1;
      this.sendNext();
    });
  }
}
