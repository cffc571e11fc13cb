/**
 * Limits the log records that other nodes can cause, so that a flood cannot fill the disk.
 * Suppressed records are counted and reported as one. Records that the assignment requires (A13)
 * have a much higher limit, and one per event: a flood of registrations must not hide a dead node.
 */

import { type Address, formatAddress } from '../address.js';
import type { Limits } from '../limits.js';
import type { EventName, LogRecord } from '../log/records.js';
import { type AdmissionFailure, publicReason, remedyFor } from '../reasons.js';
import { RateLimiter, type TokenBucket } from '../token-bucket.js';
import type { Runtime } from './runtime.js';
import type { Timer, Timers } from './timers.js';

export class RateLimitedLog {
  /** Dropped messages so far, logged or not. */
  dropped = 0;
  /** The records of each event that were suppressed so far. The metrics count them too. */
  readonly unlogged = new Map<EventName, number>();
  private writtenThisSecond = 0;
  private suppressed = 0;
  private readonly requiredRates: RateLimiter<EventName>;
  private readonly admissionRates: RateLimiter;
  private readonly secondTimer: Timer;

  constructor(
    private readonly runtime: Runtime,
    private readonly limits: Limits,
    timers: Timers,
  ) {
    const { requiredRecordsMax, requiredRecordsPerSecondMax } = limits;
    this.requiredRates = new RateLimiter(requiredRecordsMax, requiredRecordsPerSecondMax, Infinity);
    this.admissionRates = new RateLimiter(1, 1 / 60, limits.countedNeighborsMax);
    this.secondTimer = timers.create(() => {
      this.writtenThisSecond = 0;
      this.flushSuppressed();
    });
  }

  /** Logs a message that was dropped: why, its length, and its beginning. */
  recordDropped(reason: string, text: string, from: string, bytes = Buffer.byteLength(text)): void {
    this.dropped += 1;
    const quoted = text.slice(0, this.limits.quotedCharactersMax);
    this.write({ event: 'dropped', reason, bytes, text: quoted, from });
  }

  /** A refused node keeps trying, so each reason is logged once a minute for each IP. */
  recordAdmissionFailure(reason: AdmissionFailure, other: Address, way: 'in' | 'out'): void {
    const subject = `${reason} ${way} ${other.ip}`;
    if (!this.admissionRates.take(subject, this.runtime.monotonicMs()))
      return this.countUnlogged('not-admitted');
    const [remedy, from] = [remedyFor(reason), formatAddress(other)];
    const dialedBy = way === 'out' ? 'us' : 'it';
    this.write({ event: 'not-admitted', reason: publicReason(reason), remedy, dialedBy, from });
  }

  /** Logs a record that any node can cause, within the common limit. */
  write(record: LogRecord): void {
    const hasRoom = this.writtenThisSecond < this.limits.droppedRecordsPerSecondMax;
    if (hasRoom) this.writtenThisSecond += 1;
    this.writeOrCount(hasRoom, record);
  }

  /**
   * Logs a record that A13 requires or that explains the network, within the higher limit of its
   * event.
   *
   * @param extraLimit a further limit, for example per peer.
   */
  writeRequired(record: LogRecord, extraLimit?: TokenBucket): void {
    const nowMs = this.runtime.monotonicMs();
    const hasRoom =
      extraLimit?.take(nowMs) !== false && this.requiredRates.take(record.event, nowMs);
    this.writeOrCount(hasRoom, record);
  }

  /** Logs a record within a limit of the caller's own. */
  writeWithin(limit: TokenBucket, record: LogRecord): void {
    this.writeOrCount(limit.take(this.runtime.monotonicMs()), record);
  }

  /** Reports the number of suppressed records, once a second and at the end of a run. */
  flushSuppressed(): void {
    if (this.suppressed === 0) return;
    this.runtime.record({ event: 'dropped-more', count: this.suppressed });
    this.suppressed = 0;
  }

  private writeOrCount(hasRoom: boolean, record: LogRecord): void {
    if (hasRoom) this.runtime.record(record);
    else {
      this.suppressed += 1;
      this.countUnlogged(record.event);
    }
    if (!this.secondTimer.isSet) this.secondTimer.after(1_000);
  }

  private countUnlogged(event: EventName): void {
    this.unlogged.set(event, (this.unlogged.get(event) ?? 0) + 1);
  }
}
