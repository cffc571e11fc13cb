/** Tells staff how long grading will take, and learns from the graded submissions. */

/** Corrects estimates by measured durations. */
export class DurationEstimator {
  private estimatedMs = 0;
  private measuredMs = 0;

  /** Records how long a submission took. */
  addMeasurement(estimateMs: number, tookMs: number): void {
    this.estimatedMs += estimateMs;
    this.measuredMs += tookMs;
  }

  /** Milliseconds that the remaining submissions will take. */
  remainingMs(estimatesMs: readonly number[]): number {
    const factor = this.estimatedMs === 0 ? 1 : this.measuredMs / this.estimatedMs;
    return estimatesMs.reduce((sum, one) => sum + one, 0) * factor;
  }
}

/**
 * How long grading takes, for the reader: without repetitions, and if all failures are repeated.
 */
export function durationText(firstMs: number, confirmationMs: number): string {
  return (
    `takes about ${formatRoughly(firstMs)}, and up to ${formatRoughly(firstMs + confirmationMs)} ` +
    'if failures in every scenario have to be confirmed'
  );
}

/** A rounded duration: `40 s`, `12 min`, `3 h 10 min`. */
export function formatRoughly(ms: number): string {
  const tens = Math.max(1, Math.ceil(ms / 10_000));
  if (tens < 12) return `${tens * 10} s`;
  const minutes = Math.ceil(ms / 60_000);
  if (minutes < 90) return `${minutes} min`;
  return `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
}
