/**
 * Sends messages to a classic neighbor. It reads only one message from each connection, so each
 * message gets its own; a few connections are open at a time.
 */
import type { Address } from '@hearsay/common/address';
import { OneShotRequest, type OneShotRequestOutcome } from '@hearsay/common/node/one-shot-request';
import type { PeerContext } from '../context.js';

export class ClassicSender {
  /** Own messages are sent first. */
  private readonly ownMessages: string[] = [];
  private readonly forwardedMessages: string[] = [];
  private inFlight = 0;
  private readonly requests = new Set<OneShotRequest>();

  constructor(
    private readonly context: PeerContext,
    private readonly to: Address,
  ) {}

  /** False if the queue is full. */
  send(text: string): boolean {
    return this.enqueue(text, this.ownMessages, this.context.limits.errandsPerNeighborMax);
  }

  /** Sends a message of another peer: after own messages, and dropped before them. */
  forward(text: string): boolean {
    return this.enqueue(
      text,
      this.forwardedMessages,
      this.context.limits.errandsRelayedPerNeighborMax,
    );
  }

  /** Sends a request at once, beside the queue. */
  sendRequest(
    text: string,
    answerTimeoutMs: number,
    isAnswer: (text: string) => boolean,
    done: (isAnswered: boolean) => void,
  ): void {
    this.startRequest(text, { answerTimeoutMs, isAnswer }, (outcome) =>
      done(outcome.kind === 'answered'),
    );
  }

  /** Drops the queue and cancels what is in flight. */
  stop(): void {
    this.ownMessages.length = 0;
    this.forwardedMessages.length = 0;
    for (const request of this.requests) request.cancel();
    this.requests.clear();
  }

  private enqueue(text: string, queue: string[], queueMax: number): boolean {
    const queuedCount = this.ownMessages.length + this.forwardedMessages.length;
    if (queue.length >= queueMax || queuedCount >= this.context.limits.errandsPerNeighborMax)
      return false;
    queue.push(text);
    this.sendNext();
    return true;
  }

  private sendNext(): void {
    if (this.inFlight >= this.context.limits.errandsAtOnceMax) return;
    const text = this.ownMessages.shift() ?? this.forwardedMessages.shift();
    if (text === undefined) return;
    this.inFlight += 1;
    this.startRequest(text, { answerTimeoutMs: this.context.limits.dialMs }, () => {
      this.inFlight -= 1;
      this.sendNext();
    });
  }

  private startRequest(
    text: string,
    options: { readonly answerTimeoutMs: number; readonly isAnswer?: (text: string) => boolean },
    done: (outcome: OneShotRequestOutcome) => void,
  ): void {
    const request = new OneShotRequest(
      this.context,
      { to: this.to, text, isLineFramed: false, ...options },
      (outcome) => {
        this.requests.delete(request);
        done(outcome);
      },
    );
    this.requests.add(request);
  }
}
