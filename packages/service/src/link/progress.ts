/**
 * Keeps a running neighbor from being taken for dead while frames delay the liveness lines.
 *
 * A connection delivers in order, so on a narrow link a request and its reply can wait behind
 * frames for any time. Many short frames delay them as much as one long frame. Two rules cover the
 * two directions:
 *
 * 1. The reply may wait behind the neighbor's frames. So each frame that arrives is a sign of life,
 *    and so is a part of one.
 * 2. The request may wait behind this peer's frames. So a peer reports regularly while frames keep
 *    arriving, and its report is a sign of life by the first rule.
 *
 * A dead or frozen neighbor sends no frames, so neither rule delays its strikes. A neighbor that
 * hears nothing soon sends none either, because TCP needs acknowledgements. Short lines do not
 * count, since the assignment accepts only a reply (A11).
 */

import type { Connection } from '@hearsay/common/node/connections';
import type { Timer } from '@hearsay/common/node/timers';
import type { HostContext } from '../host-context.js';
import type { StreamMessage } from '../wire/stream-message.js';

/** What a chunk has brought, from the most urgent reason for a report to the least urgent one. */
type Reason = 'piece' | 'bulk' | 'short frame';

/** Frames keep arriving unless they pause for so many liveness intervals. */
const idleIntervals = 1.5;

export class Progress {
  /** Invariant: this is undefined between two chunks. */
  private reason: Reason | undefined;
  private reportedMs: number | undefined;
  /** When frames began to arrive without a pause, and when the last one did. */
  private flow: { readonly firstMs: number; lastMs: number } | undefined;
  private readonly pollTimer: Timer;
  private pollUntilMs = Number.NEGATIVE_INFINITY;

  /** @param report tells the neighbor that its bytes arrive. */
  constructor(
    private readonly peer: HostContext,
    private readonly connection: Connection,
    private readonly report: () => void,
  ) {
    this.pollTimer = peer.timers.create((nowMs) => this.poll(nowMs));
  }

  /** TLS shows a part of a record only on request, and `Trickle` must see each few packets. */
  private poll(nowMs: number): void {
    if (nowMs < this.pollUntilMs) this.pollTimer.after(this.peer.limits.linkDelayMs);
    this.peer.connections.poll(this.connection);
  }

  /** Counts the last bytes as a sign of life. No other code writes `progressMs`. */
  private record(): void {
    this.connection.progressMs = this.connection.lastActiveMs;
  }

  frameReceived(type: StreamMessage['type']): void {
    this.record();
    if (type === 'piece') this.reason = 'piece';
    // If a report were answered with a report, the two ends would never stop.
    else if (type !== 'read') this.reason ??= 'short frame';
  }

  /** This must follow the frames of each chunk. */
  chunkReceived(isBulk: boolean): void {
    const { limits, settings } = this.peer;
    if (isBulk) {
      this.record();
      if (this.reason !== 'piece') this.reason = 'bulk';
      this.pollUntilMs = this.connection.lastActiveMs + limits.stallMs / 2;
      if (!this.pollTimer.isSet) this.pollTimer.after(limits.linkDelayMs);
    }
    const { reason } = this;
    if (reason === undefined) return;
    this.reason = undefined;
    const nowMs = this.connection.lastActiveMs;
    if (!this.flow || nowMs >= this.flow.lastMs + idleIntervals * settings.livenessIntervalMs)
      this.flow = { firstMs: nowMs, lastMs: nowMs };
    this.flow.lastMs = nowMs;
    if (!this.isReportDue(reason, this.flow.firstMs, nowMs)) return;
    this.reportedMs = nowMs;
    this.report();
  }

  private isReportDue(reason: Reason, flowingSinceMs: number, nowMs: number): boolean {
    const { limits, settings } = this.peer;
    const { livenessIntervalMs } = settings;
    const quietMs = this.reportedMs === undefined ? Infinity : nowMs - this.reportedMs;
    // The neighbor's pacer times each piece.
    if (reason === 'piece') return true;
    // A publisher stops waiting for a neighbor that shows no progress for `stallMs`.
    if (reason === 'bulk') return quietMs >= Math.min(limits.stallMs, livenessIntervalMs) / 4;
    return Math.min(quietMs, nowMs - flowingSinceMs) >= livenessIntervalMs / 2;
  }
}
