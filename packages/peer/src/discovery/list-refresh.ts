/** Asks the seeds for new lists at intervals, and more often while the peer needs neighbors. */

import { Backoff } from '@hearsay/common/backoff';
import type { Timer } from '@hearsay/common/node/timers';
import type { PeerContext } from '../context.js';
import type { DiscoveryEvents } from '../neighbors/discovery.js';
import type { Registration } from './registration.js';

export class ListRefresh {
  private readonly refreshTimer: Timer;
  private readonly earlyRefreshTimer: Timer;
  private refreshedAtMs = Number.NEGATIVE_INFINITY;
  private askedAtMs = Number.NEGATIVE_INFINITY;
  private needsPeers = false;
  /** The callbacks of `withNewLists` that wait for the seeds. */
  private readonly waiting: (() => void)[] = [];
  private readonly waitTimer: Timer;
  /** The pause between refreshes while the peer needs more neighbors. */
  private readonly backoff: Backoff;

  constructor(
    private readonly context: PeerContext,
    private readonly events: DiscoveryEvents,
    private readonly registrations: readonly Registration[],
  ) {
    this.backoff = new Backoff(context.limits.refreshBackoffMs, context.limits.refreshBackoffMsMax);
    this.refreshTimer = context.timers.create((nowMs) => this.refreshAll(nowMs));
    this.earlyRefreshTimer = context.timers.create((nowMs) => this.refreshAll(nowMs));
    this.waitTimer = context.timers.create(() => this.endWaiting());
  }

  /** Begins the regular refreshes, unless they have begun. */
  start(): void {
    if (!this.refreshTimer.isSet) this.scheduleRefresh();
  }

  get isRefreshing(): boolean {
    return this.registrations.some(({ isRefreshing }) => isRefreshing);
  }

  setNeedsPeers(needsPeers: boolean): void {
    if (needsPeers === this.needsPeers) return;
    this.needsPeers = needsPeers;
    this.backoff.reset();
    this.scheduleRefresh();
  }

  refreshSoon(): void {
    if (this.earlyRefreshTimer.isSet) return;
    const { runtime, random, limits } = this.context;
    const soonMs = runtime.monotonicMs() + random.jitter(limits.refreshBackoffMs);
    // Other peers can trigger a refresh, so it comes no sooner than a regular one could.
    this.earlyRefreshTimer.set(Math.max(soonMs, this.refreshedAtMs + limits.refreshBackoffMsMax));
  }

  /** For a user's question. The regular refreshes keep their times. */
  withNewLists(callback: () => void): void {
    const { runtime, limits } = this.context;
    const nowMs = runtime.monotonicMs();
    // A seed drops requests that come too often, and the peer would then take it for lost.
    if (nowMs >= this.askedAtMs + limits.askedListsMs) {
      this.askedAtMs = nowMs;
      for (const one of this.registrations) if (!one.isRefreshing) one.refresh();
    }
    this.waiting.push(callback);
    if (!this.waitTimer.isSet) this.waitTimer.after(limits.askedListsMs);
    this.checkAnswers();
  }

  /** Called when a seed has answered or failed. */
  checkAnswers(): void {
    if (this.waiting.length > 0 && !this.isRefreshing) this.endWaiting();
  }

  /** Calls back at once, with the lists that the peer has. */
  endWaiting(): void {
    this.waitTimer.clear();
    for (const callback of this.waiting.splice(0)) callback();
  }

  private scheduleRefresh(): void {
    const { random, limits, settings } = this.context;
    const pauseMs = this.needsPeers
      ? this.backoff.pauseMs
      : limits.refreshIntervals * settings.livenessIntervalMs;
    this.refreshTimer.after(random.jitter(pauseMs));
  }

  private refreshAll(nowMs: number): void {
    if (this.isRefreshing) {
      // Wait for the pending answers. Otherwise two slow seeds could delay the merge forever.
      this.earlyRefreshTimer.set(nowMs + this.context.limits.refreshBackoffMsMax);
    } else {
      this.earlyRefreshTimer.clear();
      this.refreshedAtMs = nowMs;
      for (const registration of this.registrations) registration.refresh();
    }
    this.backoff.grow();
    this.scheduleRefresh();
    // Even without a new list, failed candidates may be back.
    this.events.knownPeersChanged();
  }
}
