/**
 * With `--detect fast`, a neighbor whose connection closes is probed at its address at once. If its
 * process has ended, the connection is refused, which counts as a strike without waiting for an
 * interval. Only a refusal counts: a busy, stopped or restarted process is left to the intervals.
 * refusals.ts says when a hang-up is a refusal too.
 */

import type { OneShotRequestOutcome } from '@hearsay/common/node/one-shot-request';
import { TokenBucket } from '@hearsay/common/token-bucket';
import type { PeerContext } from '../context.js';
import type { Neighbors } from '../neighbors/neighbors.js';
import { probeAddress } from '../neighbors/probe.js';
import type { Suspicions } from './indirect-probes.js';
import type { LivenessEvents } from './liveness.js';
import { isRefusal } from './refusals.js';
import { strikeCause, type Watch } from './watch.js';

/** Windows sends at least three packets before it reports a refusal from another machine. */
const repeatedRefusalStrikes = 3;

export class FastProbes {
  private readonly rate: TokenBucket;

  constructor(
    private readonly context: PeerContext,
    private readonly neighbors: Neighbors,
    private readonly suspicions: Suspicions | undefined,
    private readonly peer: LivenessEvents,
  ) {
    const { fastProbesMax, fastProbesPerSecondMax } = context.limits;
    this.rate = new TokenBucket(fastProbesMax, fastProbesPerSecondMax);
  }

  start(watch: Watch): void {
    const { runtime, settings, limits } = this.context;
    if (!this.rate.take(runtime.monotonicMs())) return;
    // One attempt is added, because a process that is ending may still accept the first connection.
    const probe = () => this.probeFast(watch, 0, settings.strikesMax + 1);
    if (!watch.neighbor.isFarInRing) return probe();
    // The adjacent members go first. Otherwise all would find the death, and each tell the others.
    this.probeAfter(watch, (settings.strikesMax + 3) * limits.fastProbePauseMs, () =>
      this.probeAfter(watch, this.randomTurnMs(), probe),
    );
  }

  /** The members that remain take turns, so the first one begins soon in a mesh of any size. */
  private randomTurnMs(): number {
    const { random, limits } = this.context;
    const connected = [...this.neighbors.list()].filter(({ connection }) => connection);
    return random.fraction() * connected.length * limits.fastProbePauseMs;
  }

  private probeAfter(watch: Watch, pauseMs: number, step: () => void): void {
    const timer = this.context.timers.create(step);
    timer.after(pauseMs);
    watch.cancelFastProbe = () => timer.clear();
  }

  /** @param refusals the strikes of this fast probe, which do not add to those of the intervals. */
  private probeFast(watch: Watch, refusals: number, attemptsLeft: number): void {
    const { runtime, settings, limits } = this.context;
    const { neighbor } = watch;
    const startMs = runtime.monotonicMs();
    let sentRequest: string | undefined;
    const onSent = (text: string): void => {
      sentRequest = text;
    };
    const done = (outcome: OneShotRequestOutcome): void => {
      // The neighbor runs. If it does not reconnect, this peer may be hanging up on its dials.
      if (outcome.kind === 'answered' && settings.dialsFromBothEnds)
        return this.probeAfter(watch, limits.hangUpPauseMs, () =>
          this.neighbors.dialer.redial(neighbor),
        );
      const reason = outcome.kind === 'failed' ? outcome.reason : undefined;
      if (reason !== 'refused' && reason !== 'closed' && reason !== 'hung-up') return;
      const counted = this.strikesFor(reason, runtime.monotonicMs() - startMs);
      const strikes = Math.min(refusals + counted, settings.strikesMax);
      const cause = strikeCause(sentRequest, reason);
      for (let strike = refusals + 1; strike <= strikes; strike += 1)
        runtime.record({ event: 'strike', neighbor: neighbor.id, strikes: strike, ...cause });
      const isConfirmed = watch.isDeadToOthers && reason === 'refused';
      if (isConfirmed || strikes >= settings.strikesMax) {
        // The next dial is seconds away, and the last member is not ready without this knowledge.
        this.context.connectFailures.setNewest(neighbor.id, reason);
        // If the witnesses do not find it silent, the intervals decide.
        if (isConfirmed || !this.suspicions?.ask(neighbor)) this.peer.reportDead(neighbor);
      } else if (attemptsLeft > 1) {
        const isHangUp = reason !== 'refused' && counted > 0;
        const pauseMs = isHangUp ? limits.hangUpPauseMs : limits.fastProbePauseMs;
        this.probeAfter(watch, pauseMs, () => this.probeFast(watch, strikes, attemptsLeft - 1));
      }
    };
    const connectTimeoutMs = Math.max(settings.livenessIntervalMs, limits.dialMs);
    const request = probeAddress(this.context, neighbor.route, done, {
      connectTimeoutMs,
      onSent,
    });
    watch.cancelFastProbe = () => request.cancel();
  }

  /** The strikes for one failed attempt of a fast probe. */
  private strikesFor(reason: string, tookMs: number): number {
    const { dialMs, repeatedRefusalMs, hangUpMsMax } = this.context.limits;
    if (!isRefusal(this.context, reason)) return 0;
    if (reason !== 'refused') return tookMs <= hangUpMsMax ? 1 : 0;
    // If the system has repeated the dial, the neighbor's machine has refused it several times.
    // Time beyond `dialMs` only shows that this process was paused.
    return Math.min(tookMs, dialMs) >= repeatedRefusalMs ? repeatedRefusalStrikes : 1;
  }
}
