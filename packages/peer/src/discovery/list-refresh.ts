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
  private needsPeers = false;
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
