/**
 * Detects dead neighbors (A10, A11). In every interval of 13 seconds, each neighbor gets
 * `Liveness Request:<timestamp>:<IP>`. If it has not replied when the next request is due, it gets
 * a strike. Any reply over its usual connection clears its strikes, even a late one. After three
 * strikes in a row the neighbor is dead. So a death is found after three to four intervals, and
 * `Peer.reportDead` then reports it.
 *
 * A frozen neighbor keeps its connection, so the requests are sent but get no reply. The connection
 * of a killed neighbor closes. Then the peer tries a new connection in each interval, and counts
 * the same strikes. The subclass `ExtendedLiveness` adds classic neighbors and other networks.
 */
import type { NodeId } from '@hearsay/common/address';
import type { OneShotRequestOutcome } from '@hearsay/common/node/one-shot-request';
import type { PeerContext } from '../context.js';
import type { Neighbor } from '../neighbors/neighbor.js';
import type { Neighbors } from '../neighbors/neighbors.js';
import { livenessRequest, probeAddress } from '../neighbors/probe.js';
import { Watch } from './watch.js';

export interface LivenessEvents {
  reportDead(neighbor: Neighbor): void;
}

export class Liveness {
  /** A `Watch` holds the strikes and the timer of one neighbor. */
  protected readonly watches = new Map<NodeId, Watch>();

  constructor(
    protected readonly context: PeerContext,
    protected readonly neighbors: Neighbors,
    protected readonly peer: LivenessEvents,
  ) {}

  /**
   * A new Hearsay neighbor gets a request at once, and its regular requests begin at a random time
   * within the interval. Otherwise peers that join together would all ask at the same time.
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
    // A missing reply to this first request is no strike, because it had less than an interval.
    if (isHearsay) this.requestOverConnection(watch);
  }

  unwatch(neighbor: Neighbor): void {
    this.watches.get(neighbor.id)?.end();
    this.watches.delete(neighbor.id);
  }

  /** Runs once an interval for each neighbor. It judges the last request, and sends the next. */
  protected tick(watch: Watch, nowMs: number): void {
    const { runtime, settings, health } = this.context;
    const { neighbor } = watch;
    if (watch.isAnswerPending) {
      // If the neighbor has replied over a separate connection, only its usual one is broken.
      if (watch.answeredAtAddress)
        return this.neighbors.remove(neighbor, 'connection lost, but the peer answers');
      this.strike(watch);
    }
    if (this.givesUpOn(watch)) return this.peer.reportDead(neighbor);
    // With `--profile lan`, an overloaded peer stretches the interval.
    watch.intervalTimer.set(nowMs + health.stretch(settings.livenessIntervalMs));
    watch.isAnswerPending = true;
    watch.beginInterval(runtime.monotonicMs());
    this.request(watch);
  }

  /** The log line names the unanswered request, or says why none could be sent. */
  protected strike(watch: Watch): void {
    const { runtime, connectFailures } = this.context;
    watch.strikes += 1;
    const { neighbor, strikes } = watch;
    const cause = watch.causeOfStrike(connectFailures.get(neighbor.id));
    runtime.record({ event: 'strike', neighbor: neighbor.id, strikes, ...cause });
  }

  protected givesUpOn(watch: Watch): boolean {
    return watch.strikes >= this.context.settings.strikesMax;
  }

  protected isLastRequest(watch: Watch): boolean {
    return watch.strikes >= this.context.settings.strikesMax - 1;
  }

  protected request(watch: Watch): void {
    const { neighbor } = watch;
    if (neighbor.connection !== undefined) {
      this.requestOverConnection(watch);
      // Before the last strike, the peer rules out that only this connection is at fault.
      if (this.isLastRequest(watch)) this.requestAtAddress(watch);
    } else if (neighbor.isDialedByUs || this.context.settings.dialsFromBothEnds) {
      // The end that opened the connection restores it, and only with `--profile lan` both do.
      // If that succeeds, `reconnected` sends the request.
      this.neighbors.dialer.redial(neighbor);
    } else {
      this.requestAtAddress(watch);
    }
  }

  private requestOverConnection(watch: Watch): void {
    const request = livenessRequest(this.context);
    if (watch.neighbor.sendLivenessRequest(request)) watch.onSent(request);
  }

  /** Sends a request over a separate connection. The next tick looks at the result. */
  private requestAtAddress(watch: Watch): void {
    if (watch.addressProbe !== undefined) return;
    const { neighbor, onSent } = watch;
    const done = (outcome: OneShotRequestOutcome): void => {
      watch.addressProbe = undefined;
      watch.answeredAtAddress ||= outcome.kind === 'answered';
      if (outcome.kind === 'failed') watch.failure = outcome.reason;
    };
    watch.addressProbe = probeAddress(this.context, neighbor.route, done, { onSent });
  }

  /** The neighbor has sent a `Liveness Reply`. Its gossip does not count as a sign of life. */
  answered(neighbor: Neighbor): void {
    const watch = this.watches.get(neighbor.id);
    if (watch === undefined) return;
    this.clearStrikes(watch);
    this.neighbors.dialer.answered(neighbor);
  }

  protected clearStrikes(watch: Watch): void {
    watch.strikes = 0;
    watch.isAnswerPending = false;
    watch.answeredAtAddress = false;
  }

  /**
   * The neighbor must reply over its new connection. The interval timer stays as it is. Otherwise
   * all neighbors that lost their connections together would be asked together.
   */
  reconnected(neighbor: Neighbor): void {
    const watch = this.watches.get(neighbor.id);
    if (watch === undefined) return;
    watch.requestedAtMs = this.context.runtime.monotonicMs();
    this.requestOverConnection(watch);
  }

  /** This process was paused, so the requests that are unanswered now count no strike. */
  resetAfterPause(): void {
    for (const watch of this.watches.values()) watch.isAnswerPending = false;
  }

  strikesOf(neighbor: Neighbor): number {
    return this.watches.get(neighbor.id)?.strikes ?? 0;
  }

  neighborsWithStrikes(): NodeId[] {
    return this.watches
      .entries()
      .filter(([, { strikes }]) => strikes > 0)
      .map(([id]) => id)
      .toArray();
  }
}
