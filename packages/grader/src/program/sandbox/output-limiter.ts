/**
 * Limits how much output of a program is examined. A spinning program prints millions of lines a
 * second, and reading them all would take processor time from the others. Skipped output is
 * counted, since a missing line then proves nothing.
 */
import { TokenBucket } from '@hearsay/common/token-bucket';

/** Far more than a network of a few dozen nodes logs. */
const linesPerSecondMax = 2_000;
export const linesBurstMax = 10_000;
/** In total, since reports keep the output of all nodes. */
export const acceptedBytesMax = 8_388_608;
/** Repetitions reported per line: enough to detect a line that is logged twice. */
export const repeatsReportedMax = 16;
/** Pause after exceeding the limit. */
const pauseMs = 100;

export class OutputLimiter {
  skippedBytes = 0;
  private readonly bucket = new TokenBucket(linesBurstMax, linesPerSecondMax);
  private acceptedBytes = 0;
  private pausedUntilMs = 0;

  /** Whether new output should be split into lines at all. */
  get isAccepting(): boolean {
    return performance.now() >= this.pausedUntilMs;
  }

  /** Whether the next line is within the limit. */
  accepts(lineBytes: number): boolean {
    const nowMs = performance.now();
    if (this.acceptedBytes + lineBytes <= acceptedBytesMax && this.bucket.take(nowMs)) {
      this.acceptedBytes += lineBytes;
      return true;
    }
    this.pausedUntilMs = nowMs + pauseMs;
    return false;
  }

  countSkipped(bytes: number): void {
    this.skippedBytes += bytes;
  }
}
