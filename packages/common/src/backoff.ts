/**
 * Exponential backoff: the pause before a retry grows with each failure, up to a maximum. The
 * caller adds jitter where several nodes could otherwise retry at the same moment.
 */
export class Backoff {
  private currentMs: number;

  /** @param growth the factor by which each failure lengthens the pause. */
  constructor(
    private readonly firstMs: number,
    private readonly maxMs: number,
    private readonly growth = 2,
  ) {
    this.currentMs = firstMs;
  }

  get pauseMs(): number {
    return this.currentMs;
  }

  /** Returns the pause before this retry, at most `capMs`, and lengthens the following pause. */
  next(capMs = Number.POSITIVE_INFINITY): number {
    const pauseMs = Math.min(this.currentMs, capMs);
    this.currentMs = Math.min(this.growth * pauseMs, this.maxMs);
    return pauseMs;
  }

  /** Lengthens the pause and returns its new length. */
  grow(): number {
    this.next();
    return this.currentMs;
  }

  reset(): void {
    this.currentMs = this.firstMs;
  }
}

/** The pause after a number of failures, for callers that keep only this number for each node. */
export function backoffMs(firstMs: number, failures: number, maxMs = Infinity): number {
  return Math.min(firstMs * 2 ** failures, maxMs);
}
