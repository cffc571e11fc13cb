/**
 * Prevents amplification attacks. UDP sender addresses can be forged, and a short request for a
 * file has a long answer. So long answers go only to clients that return a token, which was sent to
 * their address (as in RFC 9000, 8.1). Classic programs do not know tokens; they get at most one
 * long answer a second.
 */
import { type Address, formatAddress, isLoopbackIp } from '@hearsay/common/address';
import { BoundedMap } from '@hearsay/common/bounded-map';
import type { Timer } from '@hearsay/common/node/timers';
import { RateLimiter, TokenBucket } from '@hearsay/common/token-bucket';
import type { FileContext } from './file-context.js';

export class AddressTokens {
  /** Time of the last long answer to a client without a token. */
  private readonly lastLongAnswerMs: BoundedMap<string, number>;
  private readonly shortAnswerRates: RateLimiter;
  private readonly longAnswerRate: TokenBucket;
  private waitingAnswers: { readonly to: Address; readonly answer: () => void }[] = [];
  private readonly answerTimer: Timer;

  constructor(private readonly context: FileContext) {
    const { unverifiedRepliesPerSecondMax, answeredClientsMax } = context.limits;
    const { unverifiedShortRepliesMax: burst, unverifiedShortRepliesPerSecondMax } = context.limits;
    this.shortAnswerRates = new RateLimiter(
      burst,
      unverifiedShortRepliesPerSecondMax,
      answeredClientsMax,
    );
    this.lastLongAnswerMs = new BoundedMap(answeredClientsMax);
    this.longAnswerRate = new TokenBucket(
      unverifiedRepliesPerSecondMax,
      unverifiedRepliesPerSecondMax,
    );
    this.answerTimer = context.timers.create(() => this.answerWaiting());
  }

  /** A token is derived from the address and the time, so the server stores nothing. */
  tokenOf(requester: Address, periodsAgo = 0): string {
    const { runtime, limits, secretTokens } = this.context;
    const period = Math.floor(runtime.monotonicMs() / limits.tokenMs) - periodsAgo;
    return secretTokens.tokenFor(`${formatAddress(requester)} ${period}`);
  }

  isValid(requester: Address, token: string | undefined): boolean {
    if (token === undefined) return false;
    return token === this.tokenOf(requester) || token === this.tokenOf(requester, 1);
  }

  /** Short answers to clients without a token are limited too. */
  mayAnswerBriefly(to: Address): boolean {
    return this.shortAnswerRates.take(rateKeyOf(to), this.context.runtime.monotonicMs());
  }

  /** Sends a long answer to a client without a token: now, after a pause, or never. */
  answerWhenAllowed(to: Address, answer: () => void): void {
    // A client that need not wait is answered even if the queue is full.
    if (this.mayAnswer(to)) return answer();
    if (this.waitingAnswers.length >= this.context.limits.waitingRepliesMax) return;
    this.waitingAnswers.push({ to, answer });
    if (!this.answerTimer.isSet) this.answerTimer.after(this.context.limits.fileCheckMs);
  }

  private answerWaiting(): void {
    this.waitingAnswers = this.waitingAnswers.filter(({ to, answer }) => {
      if (!this.mayAnswer(to)) return true;
      answer();
      return false;
    });
    if (this.waitingAnswers.length > 0) this.answerTimer.after(this.context.limits.fileCheckMs);
  }

  private mayAnswer(to: Address): boolean {
    const { runtime, limits } = this.context;
    const nowMs = runtime.monotonicMs();
    const lastMs = this.lastLongAnswerMs.get(rateKeyOf(to)) ?? Number.NEGATIVE_INFINITY;
    if (nowMs - lastMs < limits.unverifiedPauseMs || !this.longAnswerRate.take(nowMs)) return false;
    this.lastLongAnswerMs.set(rateKeyOf(to), nowMs);
    return true;
  }
}

/** Limits apply to a whole machine. On loopback, only the machine itself could forge addresses. */
function rateKeyOf(address: Address): string {
  return isLoopbackIp(address.ip) ? formatAddress(address) : address.ip;
}
