/**
 * The rule for what a sink is owed. A subscription is owed each matching message that is published
 * after its call, for as long as it lasts. It may begin about a second earlier. From its first
 * message of an author on, it is owed all later ones. Messages without a topic need no
 * subscription, and may precede the start of a process by two seconds.
 *
 * With `history`, a subscription that a process makes at its start is also owed the messages that
 * are younger than the retention time. It may begin at any earlier time.
 *
 * `mayMiss` and `mayBeEarly` name the excuses for a later or an earlier beginning.
 */
import { peerDefaults } from '@hearsay/peer/settings/options';
import type { SimulatedCluster } from '../cluster/simulated-cluster.js';
import { type Fault, wantsHistory } from '../plans/plan.js';
import type { Excuse } from './excuses.js';
import type { Judging } from './judging.js';
import type { Station } from './routes.js';
import { isClockFault, meetingMs } from './troubles.js';
import type { Interval, Publication, Sink, User } from './user.js';

/**
 * Milliseconds by which a message may precede a subscriber's start. Without a common clock, peers
 * can order the two only up to the time that their frames take, and faults add to that time.
 */
const beforeStartMsMax = 2_000;
/** Milliseconds by which a message may precede the call of `subscribe`, if the clocks agree. */
const beforeCallMsMax = 1_500;
/** Clocks that differ by at most this many milliseconds agree, and so excuse nothing. */
const clockToleranceMs = 1_000;
/** A process gets the history for the subscriptions that it makes this soon after its start. */
const historyCallMsMax = 5_000;
/** A new process has asked for the history this long after its start, or after the faults. */
const historyRequestMsMax = 60_000;

export class Claims {
  constructor(
    private readonly cluster: SimulatedCluster,
    private readonly checker: Judging,
  ) {}

  /** Whether a sink must get this message or a gap for it. */
  isOwed(sink: Sink, message: Publication): boolean {
    return this.isPromised(sink, message) && !this.mayMiss(sink, message);
  }

  /** Whether a sink may get this message or a gap for it. */
  isAllowed(sink: Sink, message: Publication): boolean {
    if (intervalFor(sink, message) === undefined) return false;
    return !this.isEarly(sink, message) || this.mayBeEarly(sink, message) !== undefined;
  }

  /** Whether the rule gives this message to the sink, if no excuse applies. */
  isPromised(sink: Sink, message: Publication): boolean {
    const interval = intervalFor(sink, message);
    const { user } = sink;
    if (!interval || user.ignores(message) || message.calledMs <= user.unknownGapMs) return false;
    return hasBegun(interval, message) || message.calledMs > this.owedSinceMs(user, interval);
  }

  /** The history has what is unexpired when the peer asks for it, which no user can see. */
  private owedSinceMs(user: User, { calledMs }: Interval): number {
    if (calledMs > user.startMs || !this.wantsHistory(user)) return calledMs;
    const { plan, simulator } = this.cluster;
    const { retentionMs = peerDefaults.retentionMs } = plan.agent?.settings ?? {};
    const askedMs = Math.min(simulator.nowMs, plan.forMs + historyRequestMsMax);
    return Math.min(calledMs, askedMs - retentionMs + beforeCallMsMax);
  }

  /** The excuse for a sink that hears nothing of a promised message. */
  mayMiss(sink: Sink, message: Publication): Excuse | undefined {
    const { troubles } = this.checker;
    const { user } = sink;
    const { author, index, calledMs } = message;
    if (index < (user.guesses.get(author) ?? 0)) return 'only-classic-path';
    const interval = intervalFor(sink, message) as Interval;
    if (hasBegun(interval, message)) return undefined;
    const pausedMs = troubles.pauseAtStartMs(user);
    const owedMs = this.owedSinceMs(user, interval);
    const sinceMs = Math.max(owedMs, Math.min(owedMs, user.startMs) + pausedMs);
    if (calledMs <= sinceMs) return 'paused-at-start';
    if (this.mayHideSleep(user, message, owedMs)) return 'sleep-behind-wrong-clock';
    const excuse = calledMs <= user.startMs ? this.mayMissHistory(user, message) : undefined;
    if (excuse !== undefined) return excuse;
    const mayDrift = (faults: readonly Fault[]) => calledMs <= sinceMs + troubles.driftMs(faults);
    // The route takes long to find, and few plans have a clock that drifts.
    if (!mayDrift(troubles.since(0))) return undefined;
    const faults = this.clockFaultsFor(user, author, Math.min(user.startMs, calledMs));
    return mayDrift(faults) ? 'clock-drifts' : undefined;
  }

  /**
   * Only a wall clock shows that the subscriber has slept: its own, or that of another machine if
   * its own has stood still. A wrong clock hides as much of the sleep as its error amounts to.
   */
  private mayHideSleep(user: User, { author, calledMs }: Publication, owedMs: number): boolean {
    const { routes, troubles } = this.checker;
    const canHide = (faults: readonly Fault[]) =>
      calledMs - owedMs < troubles.ageErrorMs(faults, user);
    const sleeps = routes
      .faultsOn([user.station], Math.max(owedMs, user.startMs))
      .filter((one) => one.kind === 'sleep');
    if (!canHide(sleeps)) return false;
    const needsOtherClocks = sleeps.some(({ behindMs }) => behindMs > 0);
    return canHide(
      this.clockFaultsFor(user, author, calledMs).filter(
        (one) => one.kind === 'clock' && (needsOtherClocks || one.node === user.peer.name),
      ),
    );
  }

  private mayMissHistory(user: User, { author, calledMs }: Publication): Excuse | undefined {
    const { routes } = this.checker;
    const mayHaveHad = (one: Station) =>
      one !== user.station && one.peer === user.peer && one.neighborsSince(calledMs).length > 0;
    if (user.remembers && routes.all.some(mayHaveHad)) return 'history-before-restart';
    return routes.mayHaveOnlyLines(author.station, user.station, calledMs);
  }

  /** Whether the message is too old for the sink, if no excuse applies. */
  isEarly(sink: Sink, message: Publication): boolean {
    const interval = intervalFor(sink, message);
    if (interval === undefined || hasBegun(interval, message)) return false;
    const { startMs } = sink.user;
    if (this.wantsHistory(sink.user) && interval.earliestCallMs <= startMs + historyCallMsMax)
      return false;
    const earlyMsMax = message.topic === '' ? beforeStartMsMax : beforeCallMsMax;
    return interval.earliestCallMs - message.endedMs > earlyMsMax;
  }

  /** The excuse for a message that `isEarly`. A delay explains only as much time as it has cost. */
  mayBeEarly(sink: Sink, message: Publication): Excuse | undefined {
    const { routes, troubles } = this.checker;
    const { user } = sink;
    const { author, topic, endedMs } = message;
    const { earliestCallMs } = intervalFor(sink, message) as Interval;
    const route = routes.between(author.station, user.station, message.calledMs);
    const doubtsStart = () =>
      earliestCallMs - user.startMs - historyCallMsMax <= this.doubtMs(user, author, user.startMs);
    const isExplained =
      earliestCallMs - endedMs <= this.doubtMs(user, author, message.calledMs) ||
      (this.wantsHistory(user) && doubtsStart());
    if (isExplained) {
      // In a mesh, a subscriber asks the author for the age of a message that seems late.
      const isAnswerLate =
        user.undated.has(author) ||
        troubles.isNetworkBad ||
        routes.pausedMs(route, endedMs) > 0 ||
        routes.faultsOn(route, endedMs).some(({ kind }) => kind === 'slow' || kind === 'narrow');
      if (topic === '' || !this.cluster.isMesh || isAnswerLate) return 'age-unknown';
      if (this.clockFaultsFor(user, author, endedMs).length > 0) return 'age-by-wrong-clock';
    }
    const faults = routes.faultsOn(route, message.calledMs);
    if (this.mayCountAsNew(user, message, faults.filter(isClockFault))) return 'age-by-wrong-clock';
    // Without a prompt answer of the author, a narrow link's queue looks like a wrong clock.
    const queues = faults.filter(({ kind }) => kind === 'narrow');
    if (user.undated.has(author) && this.mayCountAsNew(user, message, queues)) return 'age-unknown';
    if (this.mayBeMisdatedByRelay(user, message, route)) return 'age-unknown';
    if (this.hasWaitedForRelay(user, message, route)) return 'age-unknown';
    if (route.some(({ isLiar }) => isLiar)) return 'delayed-by-liar';
    // A flooded line has no age.
    if (topic !== '') return undefined;
    return routes.mayHaveOnlyLines(author.station, user.station, message.calledMs);
  }

  /**
   * If clocks disagree about a message, the subscriber cannot rule out a pause of its own machine.
   * It then takes the message for new, however long that has waited for a path.
   */
  private mayCountAsNew(user: User, { author, calledMs }: Publication, faults: readonly Fault[]) {
    const { routes, troubles } = this.checker;
    if (troubles.ageErrorMs(faults, user) <= clockToleranceMs) return false;
    return routes.relayCount(author.station, user.station, calledMs) === undefined;
  }

  /**
   * A relay that was frozen or cut off dates a message too late, and an author that is dead or has
   * no link cannot correct that. To the subscriber this looks like clocks that disagree, so the
   * message counts as new.
   */
  private mayBeMisdatedByRelay(user: User, message: Publication, route: readonly Station[]) {
    const { author, calledMs } = message;
    const { routes, troubles } = this.checker;
    const relays = route.filter((one) => one !== author.station && one !== user.station);
    const delaysAt = (relay: Station) => [
      ...routes.faultsOn([relay], calledMs).filter(({ kind }) => kind === 'stop'),
      ...routes
        .faultsOn([relay, author.station], calledMs, calledMs + clockToleranceMs)
        .filter(({ kind }) => kind === 'cut'),
    ];
    const { nowMs } = this.cluster.simulator;
    const isApart = this.cluster.isMesh && !user.station.wasLinkedTo(author.station, nowMs, nowMs);
    const delayMs = troubles.ageErrorMs([...new Set(relays.flatMap(delaysAt))], user);
    return (user.undated.has(author) || isApart) && delayMs > clockToleranceMs;
  }

  /** Outside of a mesh, the only path has led through a relay that started with the subscriber. */
  private hasWaitedForRelay(user: User, message: Publication, route: readonly Station[]) {
    const { author, calledMs } = message;
    const { routes } = this.checker;
    const isLate = (one: Station) =>
      one !== user.station && one.startMs > Math.max(calledMs, user.startMs - meetingMs);
    if (this.cluster.isMesh || calledMs > user.startMs || !route.some(isLate)) return false;
    const others = route.filter((one) => one !== user.station && !isLate(one) && one.stays);
    return others.every(
      (one) =>
        one === author.station || routes.relayCount(author.station, one, calledMs) === undefined,
    );
  }

  /** By how much a process may misjudge whether a message of that time has preceded its start. */
  doubtMs(user: User, author: User, atMs: number): number {
    const { routes, troubles } = this.checker;
    if (troubles.isNetworkBad) return Infinity;
    const route = routes.between(author.station, user.station, atMs);
    const faults = new Set([
      ...routes.faultsOn(route, atMs),
      ...this.clockFaultsFor(user, author, atMs),
    ]);
    const errorMs = troubles.ageErrorMs([...faults], user, author);
    return beforeStartMsMax + errorMs + routes.pausedMs(route, atMs);
  }

  /** The faults of the clocks by which a subscriber dates an author's messages of that time. */
  clockFaultsFor(user: User, author: User, atMs: number): Fault[] {
    const { routes } = this.checker;
    const route = routes.between(author.station, user.station, atMs);
    // A process compares its clocks with their readings at its start, so it never forgets a jump.
    const faultsOf = (one: Station) => routes.faultsOn([one], one.startMs).filter(isClockFault);
    return [...new Set([...route, ...user.station.witnesses].flatMap(faultsOf))];
  }

  isBeforeStart(user: User, { author, calledMs, endedMs }: Publication): boolean {
    if (this.wantsHistory(user) || endedMs >= user.startMs) return false;
    return endedMs < user.startMs - this.doubtMs(user, author, calledMs);
  }

  private wantsHistory({ peer }: User): boolean {
    return wantsHistory(this.cluster.plan, peer.name);
  }
}

/** This is undefined unless the sink has a subscription that matches the message. */
function intervalFor({ user, intervals }: Sink, { topic, isRefused, author }: Publication) {
  return isRefused || author.address === user.address ? undefined : intervals.get(topic);
}

function hasBegun({ firsts }: Interval, { author, index }: Publication): boolean {
  return index > (firsts.get(author) ?? Infinity);
}
