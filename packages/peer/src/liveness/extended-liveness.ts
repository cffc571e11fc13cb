/**
 * Adds to the three strikes of `Liveness` what other networks than the assignment's need:
 * - A classic neighbor gets each request over a connection of its own.
 * - With witnesses (indirect-probes.ts), the last strike only makes the neighbor a suspect. It is
 *   dead when most witnesses find it silent, and `suspicionIntervals` later whatever they say.
 * - With `--detect fast`, a closed connection starts a fast probe (fast-probes.ts).
 * - In a mesh with `--profile lan`, a link rests after each reply, until watch-ring.ts asks again.
 * - The frames of the service count as a reply, since the real one may wait behind them.
 * - With `--profile lan`, strikes are waived for a while if the path is congested (`Patience`).
 */

import type { PeerContext } from '../context.js';
import type { Neighbor } from '../neighbors/neighbor.js';
import type { Neighbors } from '../neighbors/neighbors.js';
import { type AddressVerifier, isLivenessReply, livenessRequest } from '../neighbors/probe.js';
import { FastProbes } from './fast-probes.js';
import { Suspicions, UdpWitnesses } from './indirect-probes.js';
import { Liveness, type LivenessEvents } from './liveness.js';
import type { Watch } from './watch.js';

export class ExtendedLiveness extends Liveness {
  /** A peer uses at most one of the two kinds of indirect probes, depending on its transport. */
  readonly suspicions: Suspicions | undefined;
  readonly udpWitnesses: UdpWitnesses | undefined;
  private readonly fastProbes: FastProbes | undefined;

  /** @param suspected is told of a neighbor that has enough strikes to warn the other members. */
  constructor(
    context: PeerContext,
    neighbors: Neighbors,
    peer: LivenessEvents,
    private readonly addressVerifier: AddressVerifier,
    private readonly suspected: (neighbor: Neighbor) => void,
  ) {
    super(context, neighbors, peer);
    const { transport, indirectProbes, detect } = context.settings;
    if (transport !== 'udp') {
      this.suspicions = new Suspicions(context, (one) => this.strikesOf(one) > 0, peer.reportDead);
    } else if (indirectProbes !== 'off') {
      this.udpWitnesses = new UdpWitnesses(context, ({ id }) => {
        const watch = this.watches.get(id);
        if (watch !== undefined) watch.isConfirmedByOthers = true;
      });
    }
    if (detect === 'fast')
      this.fastProbes = new FastProbes(context, neighbors, this.suspicions, peer);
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
    if (neighbor.isInRing && this.strikesOf(neighbor) > 0) this.peer.reportDead(neighbor);
  }

  /** Starts a fast probe with `--detect fast`. Otherwise the next request notices the loss. */
  disconnected(neighbor: Neighbor): void {
    const { settings, random } = this.context;
    const watch = this.watches.get(neighbor.id);
    if (neighbor.isResting)
      watch?.intervalTimer.after(random.fraction() * settings.livenessIntervalMs);
    neighbor.endRest();
    if (watch !== undefined) this.fastProbes?.start(watch);
  }

  override reconnected(neighbor: Neighbor): void {
    const watch = this.watches.get(neighbor.id);
    if (watch === undefined) return;
    watch.cancelFastProbe?.();
    this.suspicions?.cancel(neighbor);
    if (neighbor.isResting) watch.intervalTimer.after(this.context.settings.livenessIntervalMs);
    neighbor.endRest();
    super.reconnected(neighbor);
  }

  override answered(neighbor: Neighbor): void {
    const watch = this.watches.get(neighbor.id);
    if (watch === undefined) return;
    const { runtime, settings, knownKeys } = this.context;
    if (watch.requestedAtMs !== undefined) {
      const ms = Math.round(10 * (runtime.monotonicMs() - watch.requestedAtMs)) / 10;
      if (settings.logsPings) runtime.record({ event: 'ping', neighbor: neighbor.id, ms });
      if (watch.strikes === 0) neighbor.rttMs = ms;
      watch.requestedAtMs = undefined;
    }
    super.answered(neighbor);
    // Each answer is another attempt to verify the address.
    this.addressVerifier.verify(neighbor.id);
    neighbor.isResting = neighbor.isInRing && knownKeys.isVerified(neighbor.id);
    if (neighbor.isResting) watch.intervalTimer.clear();
  }

  protected override clearStrikes(watch: Watch): void {
    super.clearStrikes(watch);
    watch.isDeadToOthers = false;
    watch.neighbor.patience.recordLife();
    this.suspicions?.cancel(watch.neighbor);
  }

  protected override tick(watch: Watch, nowMs: number): void {
    this.excuseIfProgressing(watch);
    super.tick(watch, nowMs);
  }

  /** The request or its reply may wait behind the frames of the service. */
  private excuseIfProgressing(watch: Watch): void {
    const { connections, health, runtime } = this.context;
    const { neighbor } = watch;
    if (neighbor.connection !== undefined) connections.poll(neighbor.connection);
    if (watch.isAnswerPending && neighbor.progressMs > watch.tickedMs) {
      health.recordCongestion();
      this.clearStrikes(watch);
    }
    watch.tickedMs = runtime.monotonicMs();
  }

  protected override strike(watch: Watch): void {
    if (watch.isConfirmedByOthers) return;
    if (this.mayBeCongested(watch.neighbor)) return watch.neighbor.patience.recordWaivedStrike();
    super.strike(watch);
    const { neighbor, strikes } = watch;
    // Members whose links rest need an interval to check a suspect before it is called dead.
    const isNearlyDead = neighbor.isInRing && this.isLastRequest(watch);
    if (strikes >= this.context.limits.suspectStrikes || isNearlyDead) this.suspected(neighbor);
  }

  /** No queue explains that the neighbor's machine refuses connections. */
  private mayBeCongested({ id, connection, patience }: Neighbor): boolean {
    const isRefused = !connection && this.context.connectFailures.get(id) === 'refused';
    return patience.isWaiting && !isRefused;
  }

  /** Asks the witnesses after the last strike, and waits for them if there are any. */
  protected override givesUpOn(watch: Watch): boolean {
    if (!super.givesUpOn(watch)) return false;
    const { settings, limits } = this.context;
    const mayWait = watch.strikes < settings.strikesMax + limits.suspicionIntervals;
    return !mayWait || this.suspicions?.ask(watch.neighbor) !== true;
  }

  protected override request(watch: Watch): void {
    const { settings } = this.context;
    const { neighbor } = watch;
    if (neighbor.classicSender === undefined) {
      if (this.isLastRequest(watch)) this.udpWitnesses?.ask(neighbor);
      return super.request(watch);
    }
    // A slow classic program is alive too, so a late reply is accepted.
    const answerTimeoutMs = settings.strikesMax * settings.livenessIntervalMs;
    const text = livenessRequest(this.context);
    const options = { text, answerTimeoutMs, isAnswer: isLivenessReply, onSent: watch.onSent };
    neighbor.classicSender.request(options, (outcome) => {
      if (outcome.kind === 'failed') watch.failure = outcome.reason;
      else this.answered(neighbor);
    });
  }
}
