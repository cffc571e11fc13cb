/** Rate limits: one for all events, or one for each key, such as the address of a sender. */
import { BoundedMap } from './bounded-map.js';

/** A rate limit that allows bursts: a token bucket (RFC 2697). */
export class TokenBucket {
  private tokens: number;
  private filledAtMs: number | undefined;

  /**
   * @param burst tokens when the bucket is full.
   * @param perSecond tokens added per second.
   */
  constructor(
    private readonly burst: number,
    private readonly perSecond: number,
  ) {
    this.tokens = burst;
  }

  /** Takes a token if there is one. */
  take(nowMs: number): boolean {
    this.fill(nowMs);
    if (this.tokens < 1) return false;
    this.tokens -= 1;
    return true;
  }

  giveBack(): void {
    this.tokens = Math.min(this.burst, this.tokens + 1);
  }

  /** When the next token will be available, on the same clock; infinity if never. */
  readyAtMs(nowMs: number): number {
    this.fill(nowMs);
    const missing = Math.max(0, 1 - this.tokens);
    // Rounded up, so that rounding errors never leave slightly less than one token.
    return missing === 0 ? nowMs : nowMs + Math.ceil((1_000 * missing) / this.perSecond);
  }

  private fill(nowMs: number): void {
    this.filledAtMs ??= nowMs;
    if (nowMs <= this.filledAtMs) return;
    const elapsedMs = nowMs - this.filledAtMs;
    this.filledAtMs = nowMs;
    this.tokens = Math.min(this.burst, this.tokens + (elapsedMs * this.perSecond) / 1_000);
  }
}

/** A token bucket for each key. A key that was evicted starts again with a full bucket. */
export class RateLimiter<K = string> {
  private readonly buckets: BoundedMap<K, TokenBucket>;

  constructor(
    private readonly burst: number,
    private readonly perSecond: number,
    keysMax: number,
  ) {
    this.buckets = new BoundedMap(keysMax);
  }

  /** Takes a token from the key's bucket if there is one. */
  take(key: K, nowMs: number): boolean {
    return this.bucketOf(key).take(nowMs);
  }

  /** A key can get a burst and a rate of its own, which apply when its bucket is created. */
  bucketOf(key: K, burst = this.burst, perSecond = this.perSecond): TokenBucket {
    return this.buckets.getOrInsertComputed(key, () => new TokenBucket(burst, perSecond));
  }
}
