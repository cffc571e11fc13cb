/**
 * Tells whether a timeout says something about a peer. If most listed peers are silent, the fault
 * is probably in this seed or its network, and the seed abstains (Dadgar, Phillips and Currey,
 * "Lifeguard", DSN-W 2018). A refused connection shows that the network works.
 */
import type { SeedContext } from '../membership/membership.js';
import type { PeerList } from '../membership/peer-list.js';
import { type ProbeOutcome, Prober, type ProbeTarget } from '../membership/prober.js';

/** With fewer listed peers the check is skipped, since the suspect alone could be "most peers". */
const listedPeersMin = 3;

export class HealthCheck {
  private readonly prober: Prober<ProbeTarget>;
  private controls: ProbeTarget[] = [];
  private reached = 0;
  private silent = 0;
  private waiting: ((isHealthy: boolean) => void)[] = [];
  private isHealthy = true;
  /** Monotonic times of the last result, and of the first in a row that found most peers silent. */
  private checkedAtMs = Number.NEGATIVE_INFINITY;
  private silentSinceMs: number | undefined;

  constructor(
    private readonly context: SeedContext,
    private readonly list: PeerList,
  ) {
    this.prober = new Prober(context, (_, outcome) => this.count(outcome));
  }

  /** Probes some listed peers, or calls back at once if a recent result is known. */
  check(done: (isHealthy: boolean) => void): void {
    const { runtime, limits, random } = this.context;
    if (this.list.listedCount < listedPeersMin) return done(true);
    if (runtime.monotonicMs() < this.checkedAtMs + limits.refutedMs) return done(this.isHealthy);
    this.waiting.push(done);
    if (this.controls.length > 0) return;
    const ids = this.list.listedIds;
    const chosen = new Set<string>();
    while (chosen.size < Math.min(ids.length, limits.controlProbesMax))
      chosen.add(ids[random.below(ids.length)] as string);
    this.reached = 0;
    this.silent = 0;
    this.controls = [...chosen].flatMap((id) => this.list.get(id) ?? []);
    for (const control of this.controls) this.prober.probe(control);
  }

  restartProbes(): void {
    this.prober.restart();
  }

  private count(outcome: ProbeOutcome): void {
    if (outcome === 'alive' || outcome === 'refused') this.reached += 1;
    else this.silent += 1;
    const isMostSilent = 2 * this.silent > this.controls.length;
    if (isMostSilent || 2 * this.reached >= this.controls.length) this.finish(isMostSilent);
  }

  private finish(isMostSilent: boolean): void {
    const { runtime, limits } = this.context;
    const nowMs = runtime.monotonicMs();
    for (const control of this.controls.splice(0)) this.prober.cancel(control);
    // An abstaining seed checks again after each pause between rounds. After a longer gap, the time
    // for which most peers have been silent is counted anew.
    if (nowMs > this.checkedAtMs + 2 * limits.roundPauseMsMax) this.silentSinceMs = undefined;
    this.silentSinceMs = isMostSilent ? (this.silentSinceMs ?? nowMs) : undefined;
    this.isHealthy =
      this.silentSinceMs === undefined || nowMs >= this.silentSinceMs + limits.abstainMs;
    this.checkedAtMs = nowMs;
    for (const done of this.waiting.splice(0)) done(this.isHealthy);
  }
}
