/**
 * Prevents amplification attacks. UDP sender addresses can be forged, and a short request for a
 * file has a long answer. So long answers go only to clients that return a token, which was sent to
 * their address (as in RFC 9000, 8.1). Classic programs do not know tokens; they get at most one
 * long answer a second.
 */
import { type Address, formatAddress, isLoopbackIp } from '@hearsay/common/address';
import type { Timer } from '@hearsay/common/node/timers';
import { TokenBucket } from '@hearsay/common/token-bucket';
import { getOrCreate } from '../bounded-map.js';
import type { FileContext } from './file-context.js';

export class AddressTokens {
  /** Time of the last long answer to a client without a token. */
  private readonly lastLongAnswers = new Map<string, { atMs: number }>();
  private readonly shortAnswerRates = new Map<string, TokenBucket>();
  private readonly longAnswerRate: TokenBucket;
  private waitingAnswers: { readonly to: Address; readonly answer: () => void }[] = [];
  private readonly answerTimer: Timer;

  constructor(private readonly context: FileContext) {
    const { unprovenRepliesPerSecondMax } = context.limits;
    this.longAnswerRate = new TokenBucket(unprovenRepliesPerSecondMax, unprovenRepliesPerSecondMax);
    this.answerTimer = context.timers.create(() => this.answerWaiting());
  }

  /** Derived from the address, so nothing needs to be stored. */
  tokenOf(requester: Address): string {
    return this.tokenAt(requester, this.period);
  }

  isValid(requester: Address, token: string | undefined): boolean {
    if (token === undefined) return false;
    return [0, 1].some((periodsAgo) => token === this.tokenAt(requester, this.period - periodsAgo));
  }

  /** Short answers to clients without a token are limited too. */
  mayAnswerBriefly(to: Address): boolean {
    const { runtime, limits } = this.context;
    const { unprovenShortRepliesMax, unprovenShortRepliesPerSecondMax } = limits;
    const rate = getOrCreate(
      this.shortAnswerRates,
      rateKeyOf(to),
      limits.answeredClientsMax,
      () => new TokenBucket(unprovenShortRepliesMax, unprovenShortRepliesPerSecondMax),
    );
    return rate.take(runtime.monotonicMs());
  }

  /** Sends a long answer to a client without a token: now, after a pause, or never. */
  answerWhenAllowed(to: Address, answer: () => void): void {
    const nowMs = this.context.runtime.monotonicMs();
    // A client that need not wait is answered even if the queue is full.
    if (this.mayAnswer(to, nowMs)) return answer();
    if (this.waitingAnswers.length >= this.context.limits.waitingRepliesMax) return;
    this.waitingAnswers.push({ to, answer });
    if (this.answerTimer.atMs === undefined)
      this.answerTimer.set(nowMs + this.context.limits.fileCheckMs);
  }

  private get period(): number {
    const { runtime, limits } = this.context;
    return Math.floor(runtime.monotonicMs() / limits.tokenMs);
  }

  private tokenAt(requester: Address, period: number): string {
    return this.context.secretTokens.tokenFor(`${formatAddress(requester)} ${period}`);
  }

  private answerWaiting(): void {
    const nowMs = this.context.runtime.monotonicMs();
    this.waitingAnswers = this.waitingAnswers.filter(({ to, answer }) => {
      if (!this.mayAnswer(to, nowMs)) return true;
      answer();
      return false;
    });
    if (this.waitingAnswers.length > 0)
      this.answerTimer.set(nowMs + this.context.limits.fileCheckMs);
  }

  private mayAnswer(to: Address, nowMs: number): boolean {
    const { unprovenPauseMs, answeredClientsMax } = this.context.limits;
    const last = getOrCreate(this.lastLongAnswers, rateKeyOf(to), answeredClientsMax, () => ({
      atMs: Number.NEGATIVE_INFINITY,
    }));
    if (nowMs - last.atMs < unprovenPauseMs || !this.longAnswerRate.take(nowMs)) return false;
    last.atMs = nowMs;
    return true;
  }
}

/** Limits apply to a whole machine. On loopback, only the machine itself could forge addresses. */
function rateKeyOf(address: Address): string {
  return isLoopbackIp(address.ip) ? formatAddress(address) : address.ip;
}
