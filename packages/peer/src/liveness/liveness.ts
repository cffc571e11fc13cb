/**
 * Detects dead neighbors (A10, A11). Each neighbor gets a liveness request every interval. If it
 * has not answered by the next one, that is a strike; an answer resets the strikes; after
 * `strikesMax` in a row the neighbor is dead. So a death is found within (strikesMax + 1)
 * intervals, whether the process was killed or only stopped. `Peer.reportDead` then reports the
 * neighbor, and each seed checks that report in `Membership.examineReport`.
 *
 * Only an answer counts as a sign of life, or the progress of a transfer of the service. Before the
 * last strike, the neighbor is also probed at its own address: the connection may be broken, or
 * belong to an impostor. If it answers there, it is removed but not reported.
 *
 * With `--detect fast`, a neighbor whose connection closes is probed at its address at once. If its
 * process has ended, the connection is refused, which counts as a strike without waiting for an
 * interval. Only a refusal counts: a busy, stopped or restarted process is left to the intervals.
 * refusals.ts says when a hang-up is a refusal too.
 *
 * With {@link Suspicions}, the last strike only makes the neighbor a suspect. It is dead when
 * most witnesses find it silent, and `suspicionIntervals` later whatever they say.
 *
 * In a mesh with `--profile lan`, a link rests after each answer, until watch-ring.ts asks again.
 *
 * Deadlines use the monotonic clock. A process that was paused counts no strikes for that time.
 */
import type { NodeId } from '@hearsay/common/address';
import type { OneShotRequest, OneShotRequestOutcome } from '@hearsay/common/node/one-shot-request';
import type { Timer } from '@hearsay/common/node/timers';
import { TokenBucket } from '@hearsay/common/token-bucket';
import type { PeerContext } from '../context.js';
import type { Neighbor } from '../neighbors/neighbor.js';
import type { Neighbors } from '../neighbors/neighbors.js';
import {
  type AddressVerifier,
  isLivenessReply,
  livenessRequest,
  probeAddress,
} from '../neighbors/probe.js';
import { Suspicions, UdpWitnesses } from './indirect-probes.js';
import { isRefusal } from './refusals.js';

/** Windows sends at least three packets before it reports a refusal from another machine. */
const repeatedRefusalStrikes = 3;

export interface LivenessEvents {
  struck(neighbor: Neighbor): void;
  dead(neighbor: Neighbor): void;
}

/** What this peer knows about the liveness of one neighbor. */
class Watch {
  strikes = 0;
  isAnswerPending = false;
  tickedMs = Number.NEGATIVE_INFINITY;
  /** Monotonic time of the last request over the connection. */
  requestedAtMs: number | undefined;
  answeredAtAddress = false;
  /** With `--transport udp`: a witness could reach it, so this interval counts no strike. */
  isConfirmedByOthers = false;
  /** Whether another member of the ring has called it dead since its last answer. */
  isDeadToOthers = false;
  addressProbe: OneShotRequest | undefined;
  /** Ends the fast probe that is running or waits for its next attempt. */
  cancelFastProbe: (() => void) | undefined;

  constructor(
    readonly neighbor: Neighbor,
    readonly intervalTimer: Timer,
  ) {}
}

export class Liveness {
  /** A peer uses at most one of the two kinds of indirect probes, depending on its transport. */
  readonly suspicions: Suspicions | undefined;
  readonly udpWitnesses: UdpWitnesses | undefined;
  private readonly watches = new Map<NodeId, Watch>();
  private readonly fastProbeRate: TokenBucket;

  constructor(
    private readonly context: PeerContext,
    private readonly neighbors: Neighbors,
    private readonly addressVerifier: AddressVerifier,
    private readonly events: LivenessEvents,
  ) {
    const { quickLooksMax, quickLooksPerSecondMax } = context.limits;
    this.fastProbeRate = new TokenBucket(quickLooksMax, quickLooksPerSecondMax);
    if (context.settings.transport !== 'udp') {
      this.suspicions = new Suspicions(context, (one) => this.strikesOf(one) > 0, events.dead);
    } else if (context.settings.indirectProbes !== 'off') {
      this.udpWitnesses = new UdpWitnesses(context, ({ id }) => {
        const watch = this.watches.get(id);
        if (watch !== undefined) watch.isConfirmedByOthers = true;
      });
    }
  }

  /**
   * The first request to a Hearsay neighbor is sent at once, the next at a random time within the
   * interval: peers that join together would otherwise all ask, and notice a death, at the same
   * time.
   */
  watch(neighbor: Neighbor): void {
    const { timers, random, runtime, settings } = this.context;
    const intervalTimer = timers.create((nowMs) => this.tick(watch, nowMs));
    const watch: Watch = new Watch(neighbor, intervalTimer);
    watch.requestedAtMs = runtime.monotonicMs();
    const isHearsay = neighbor.kind === 'hearsay';
    const firstFraction = isHearsay ? random.fraction() : 1;
    watch.intervalTimer.after(firstFraction * settings.livenessIntervalMs);
    this.watches.set(neighbor.id, watch);
    // A missing answer to this first request is no strike, as it had less than an interval.
    if (isHearsay) neighbor.send(livenessRequest(this.context));
  }

  /**
   * Sends a request over a link that rests.
   * @param earlierMs shortens the time for the first answer.
   */
  ask(neighbor: Neighbor, earlierMs = 0): void {
    const watch = this.watches.get(neighbor.id);
    if (watch?.neighbor !== neighbor || !neighbor.isResting) return;
    neighbor.endRest();
    this.tick(watch, this.context.runtime.monotonicMs() - earlierMs);
  }

  /** Another member calls a neighbor dead, so a fast probe needs only one refusal. */
  accusedByOthers(neighbor: Neighbor): void {
    const watch = this.watches.get(neighbor.id);
    if (watch !== undefined && neighbor.isFarInRing) watch.isDeadToOthers = true;
  }

  /** The members that watch a neighbor have begun to count its strikes before this peer. */
  confirmDead(neighbor: Neighbor): void {
    if (neighbor.isInRing && this.strikesOf(neighbor) > 0) this.events.dead(neighbor);
  }

  /** Starts a fast probe with `--detect fast`. Otherwise the next request notices the loss. */
  disconnected(neighbor: Neighbor): void {
    const { runtime, settings, random, limits } = this.context;
    const watch = this.watches.get(neighbor.id);
    if (neighbor.isResting)
      watch?.intervalTimer.after(random.fraction() * settings.livenessIntervalMs);
    neighbor.endRest();
    if (watch === undefined || settings.detect !== 'fast') return;
    if (!this.fastProbeRate.take(runtime.monotonicMs())) return;
    // One attempt is added, because a process that is ending may still accept the first connection.
    const probe = () => this.probeFast(watch, 0, settings.strikesMax + 1);
    if (!neighbor.isFarInRing) return probe();
    // The adjacent members go first. Otherwise all would find the death, and each tell the others.
    this.probeAfter(watch, (settings.strikesMax + 3) * limits.quickLookPauseMs, () =>
      this.probeAfter(watch, this.randomTurnMs(), probe),
    );
  }

  /** The members that remain take turns, so the first one begins soon in a mesh of any size. */
  private randomTurnMs(): number {
    const { random, limits } = this.context;
    const connected = [...this.watches.values()].filter(({ neighbor }) => neighbor.connection);
    return random.fraction() * connected.length * limits.quickLookPauseMs;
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
    const done = (outcome: OneShotRequestOutcome): void => {
      // The neighbor runs. If it does not reconnect, this peer may be hanging up on its dials.
      if (outcome.kind === 'answered' && settings.dialsFromBothEnds)
        return this.probeAfter(watch, limits.hangUpPauseMs, () => this.neighbors.redial(neighbor));
      const reason = outcome.kind === 'failed' ? outcome.reason : undefined;
      if (reason !== 'refused' && reason !== 'closed' && reason !== 'hung-up') return;
      const counted = this.strikesFor(reason, runtime.monotonicMs() - startMs);
      const strikes = Math.min(refusals + counted, settings.strikesMax);
      for (let strike = refusals + 1; strike <= strikes; strike += 1)
        runtime.record({ event: 'strike', neighbor: neighbor.id, strikes: strike });
      const isConfirmed = watch.isDeadToOthers && reason === 'refused';
      if (isConfirmed || strikes >= settings.strikesMax) {
        // The next dial is seconds away, and the last member is not ready without this knowledge.
        this.context.connectFailures.setNewest(neighbor.id, reason);
        // If the witnesses do not find it silent, the intervals decide.
        if (isConfirmed || !this.suspicions?.ask(neighbor)) this.events.dead(neighbor);
      } else if (attemptsLeft > 1) {
        const isHangUp = reason !== 'refused' && counted > 0;
        const pauseMs = isHangUp ? limits.hangUpPauseMs : limits.quickLookPauseMs;
        this.probeAfter(watch, pauseMs, () => this.probeFast(watch, strikes, attemptsLeft - 1));
      }
    };
    const connectTimeoutMs = Math.max(settings.livenessIntervalMs, limits.dialMs);
    const request = probeAddress(this.context, neighbor.address, done, { connectTimeoutMs });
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

  /**
   * The neighbor must answer over the new connection. The interval timer stays as it is: otherwise
   * all neighbors that lost their connections together would be asked together.
   */
  reconnected(neighbor: Neighbor): void {
    const watch = this.watches.get(neighbor.id);
    if (watch === undefined) return;
    watch.cancelFastProbe?.();
    this.suspicions?.cancel(neighbor);
    const { runtime, settings } = this.context;
    if (neighbor.isResting) watch.intervalTimer.after(settings.livenessIntervalMs);
    neighbor.endRest();
    watch.requestedAtMs = runtime.monotonicMs();
    neighbor.send(livenessRequest(this.context));
  }

  unwatch(neighbor: Neighbor): void {
    const watch = this.watches.get(neighbor.id);
    watch?.intervalTimer.clear();
    watch?.addressProbe?.cancel();
    watch?.cancelFastProbe?.();
    this.watches.delete(neighbor.id);
  }

  answered(neighbor: Neighbor): void {
    const watch = this.watches.get(neighbor.id);
    if (watch === undefined) return;
    const { runtime, settings, knownKeys } = this.context;
    if (watch.requestedAtMs !== undefined) {
      const ms = Math.round(10 * (runtime.monotonicMs() - watch.requestedAtMs)) / 10;
      if (settings.logsPings) runtime.record({ event: 'ping', neighbor: neighbor.id, ms });
      if (watch.strikes === 0) neighbor.rttMs = ms;
      watch.requestedAtMs = undefined;
    }
    this.acquit(watch);
    this.neighbors.answered(neighbor);
    this.addressVerifier.verify(neighbor.id);
    // Each answer is another attempt to verify the address.
    neighbor.isResting = neighbor.isInRing && knownKeys.isVerified(neighbor.id);
    if (neighbor.isResting) watch.intervalTimer.clear();
  }

  private acquit(watch: Watch): void {
    watch.strikes = 0;
    watch.isAnswerPending = false;
    watch.answeredAtAddress = false;
    watch.isDeadToOthers = false;
    this.suspicions?.cancel(watch.neighbor);
  }

  /** This process was paused, so the requests that are unanswered now count no strike. */
  resetAfterPause(): void {
    for (const watch of this.watches.values()) watch.isAnswerPending = false;
  }

  strikesOf(neighbor: Neighbor): number {
    return this.watches.get(neighbor.id)?.strikes ?? 0;
  }

  neighborsWithStrikes(): NodeId[] {
    return [...this.watches].filter(([, { strikes }]) => strikes > 0).map(([id]) => id);
  }

  private tick(watch: Watch, nowMs: number): void {
    const { runtime, settings, limits, health } = this.context;
    const { neighbor } = watch;
    this.excuseIfProgressing(watch);
    if (watch.isAnswerPending) {
      if (watch.answeredAtAddress)
        return this.neighbors.remove(neighbor, 'connection lost, but the peer answers');
      if (!watch.isConfirmedByOthers) {
        watch.strikes += 1;
        runtime.record({ event: 'strike', neighbor: neighbor.id, strikes: watch.strikes });
        // Members whose links rest need an interval to check a suspect before it is called dead.
        const isNearlyDead = neighbor.isInRing && watch.strikes >= settings.strikesMax - 1;
        if (watch.strikes >= limits.suspectStrikes || isNearlyDead) this.events.struck(neighbor);
      }
    }
    if (watch.strikes >= settings.strikesMax) {
      const mayWait = watch.strikes < settings.strikesMax + limits.suspicionIntervals;
      // The assignment has no witnesses, so there the last strike decides.
      const awaitsWitnesses = mayWait && this.suspicions?.ask(neighbor) === true;
      if (!awaitsWitnesses) return this.events.dead(neighbor);
    }
    watch.intervalTimer.set(nowMs + health.stretch(settings.livenessIntervalMs));
    watch.isAnswerPending = true;
    watch.answeredAtAddress = false;
    watch.isConfirmedByOthers = false;
    watch.requestedAtMs = runtime.monotonicMs();
    this.probe(watch);
  }

  /** The request or its reply may wait behind the data of a transfer. */
  private excuseIfProgressing(watch: Watch): void {
    const { connections, health, runtime } = this.context;
    const { neighbor } = watch;
    if (neighbor.connection !== undefined) connections.poll(neighbor.connection);
    if (watch.isAnswerPending && neighbor.progressMs > watch.tickedMs) {
      health.recordCongestion();
      this.acquit(watch);
    }
    watch.tickedMs = runtime.monotonicMs();
  }

  private probe(watch: Watch): void {
    const { settings } = this.context;
    const { neighbor } = watch;
    const request = livenessRequest(this.context);
    if (neighbor.classicSender !== undefined) {
      // Slow classic programs are alive too: accept a late answer.
      const answerTimeoutMs = settings.strikesMax * settings.livenessIntervalMs;
      const options = { text: request, answerTimeoutMs, isAnswer: isLivenessReply };
      neighbor.classicSender.request(options, (isAnswered) => {
        if (isAnswered) this.answered(neighbor);
      });
      return;
    }
    const isLinked = neighbor.connection !== undefined;
    const isLast = watch.strikes >= settings.strikesMax - 1;
    if (isLast) this.udpWitnesses?.ask(neighbor);
    if (isLinked) neighbor.send(request);
    // Usually only the end that dialed restores a connection. Otherwise both would open one.
    else if (neighbor.isDialedByUs || settings.dialsFromBothEnds)
      return this.neighbors.redial(neighbor);
    if (isLast || !isLinked) this.probeAtAddress(watch);
  }

  /** Probes a neighbor over a new connection. The next tick looks at the result. */
  private probeAtAddress(watch: Watch): void {
    if (watch.addressProbe !== undefined) return;
    watch.addressProbe = probeAddress(this.context, watch.neighbor.address, (outcome) => {
      watch.addressProbe = undefined;
      watch.answeredAtAddress ||= outcome.kind === 'answered';
    });
  }
}
