/**
 * Decides whether a neighbor's silence may be due to a congested path. If a router's queue is full,
 * TCP can deliver nothing on a connection for many seconds, which looks like a frozen neighbor.
 *
 * After a sign of congestion, a peer waits for up to `congestionGraceMs` before it counts strikes.
 * A prompt reply shows that the path has no queue, and ends this patience. Without a sign there is
 * none, so a link that was fast until it fell silent gets its strikes at once.
 *
 * The service finds the signs (service/src/link/congestion.ts), and only with `--profile lan`.
 */

import type { PeerContext } from '../context.js';

/** A reply is prompt if it takes at most this much longer than the fastest one. */
const promptMs = 100;
/** A path that has proved to be free stays so for longer than hints are apart and strikes take. */
const freeMs = 15_000;
/**
 * A queue can be empty for a moment. So a prompt reply counts only this long after a late one, and
 * the proof of a free path takes two refuted hints that are this far apart.
 */
const proofMs = 4_000;
/** However many hints arrive, they cause at most one request in this time. */
const hintPauseMs = 1_000;

export class Patience {
  /** The last sign of congestion. Invariant: no prompt reply has refuted it. */
  private signMs = Number.NEGATIVE_INFINITY;
  /** When the first strike since the neighbor's last sign of life was waived. */
  private waivedMs: number | undefined;
  private hintMs = Number.NEGATIVE_INFINITY;
  /** The latest series of hints that prompt replies have refuted. */
  private refuted = { firstMs: Number.NEGATIVE_INFINITY, lastMs: Number.NEGATIVE_INFINITY };
  /** The last reply that was not prompt. */
  private lateMs = Number.NEGATIVE_INFINITY;
  private fastestMs = Number.POSITIVE_INFINITY;

  constructor(private readonly context: PeerContext) {}

  /** Whether the neighbor's silence says nothing about its life. */
  get isWaiting(): boolean {
    const sinceMs = Math.min(this.signMs, this.waivedMs ?? Infinity);
    return this.context.runtime.monotonicMs() < sinceMs + this.context.limits.congestionGraceMs;
  }

  /** The path to this neighbor is congested. */
  recordSign(): void {
    this.signMs = this.context.runtime.monotonicMs();
  }

  /**
   * Another path is congested, which may share its narrow link with this one.
   * @returns whether the caller must send a liveness request, whose reply settles that.
   */
  recordHint(): boolean {
    const nowMs = this.context.runtime.monotonicMs();
    if (nowMs < this.hintMs + hintPauseMs) return false;
    this.hintMs = nowMs;
    const { firstMs, lastMs } = this.refuted;
    const isFree = nowMs < lastMs + freeMs && lastMs >= firstMs + proofMs;
    if (!isFree) this.signMs = nowMs;
    return true;
  }

  /** The neighbor has answered all requests, of which the last was sent at this time. */
  recordReply(requestedMs: number): void {
    const nowMs = this.context.runtime.monotonicMs();
    this.fastestMs = Math.min(this.fastestMs, nowMs - requestedMs);
    const promptSinceMs = nowMs - this.fastestMs - promptMs;
    if (requestedMs < promptSinceMs) this.lateMs = nowMs;
    if (nowMs < this.lateMs + proofMs || requestedMs < this.signMs) return;
    this.signMs = Number.NEGATIVE_INFINITY;
    if (this.hintMs < promptSinceMs) return;
    const { firstMs, lastMs } = this.refuted;
    this.refuted = { firstMs: nowMs < lastMs + freeMs ? firstMs : nowMs, lastMs: nowMs };
  }

  recordWaivedStrike(): void {
    this.waivedMs ??= this.context.runtime.monotonicMs();
  }

  recordLife(): void {
    this.waivedMs = undefined;
  }
}
