/**
 * Tells when a peer cannot avoid a gap, and when it cannot know what the gap consists of. Each
 * public method returns the first excuse that applies, or undefined.
 */
import type { Gap } from '@hearsay/common/api';
import { peerDefaults } from '@hearsay/peer/settings/options';
import { faultGraceMs } from '../cluster/cluster-member.js';
import type { SimulatedCluster } from '../cluster/simulated-cluster.js';
import { wantsHistory } from '../plans/plan.js';
import type { Claims } from './claims.js';
import type { Excuse } from './excuses.js';
import type { Station } from './routes.js';
import type { SafetyChecker } from './safety-checker.js';
import { isClockFault, meetingMs } from './troubles.js';
import { type Publication, type Sink, spam, type User } from './user.js';

/** With more peers or longer messages, the way around a ring takes longer than a peer waits. */
const shortRingPeersMax = 5;
const shortBytesMax = 100_000;
/** A retained message takes at most this much memory beside its content. */
const messageOverheadBytes = 1_000;
/** A peer uses at least this share of `retentionBytes` for the messages that it must keep. */
const retainedShareMin = 0.4;
/** The manual's time for which a subscriber waits for members that may hold the messages. */
const holderWaitMs = 20_000;
/** The manual's time for which it waits outside of a mesh. */
const relayWaitMs = 60_000;

/** In all methods, `uncovered` has the messages of one author since the sink's last event. */
export class GapExcuses {
  constructor(
    private readonly cluster: SimulatedCluster,
    private readonly checker: Pick<SafetyChecker, 'troubles' | 'routes' | 'handovers'>,
    private readonly claims: Claims,
    private readonly users: readonly User[],
    private readonly publications: readonly Publication[],
  ) {}

  /** @param covered the messages that a gap with the reason `refused` can stand for. */
  mayRefuse(
    user: User,
    covered: readonly Publication[],
    counts: Gap['topics'],
  ): Excuse | undefined {
    const [first] = covered;
    if (first === undefined) return undefined;
    const route = this.routeOf(user, first);
    const hasLiar = route.some(({ isLiar }) => isLiar);
    // A liar can delay the subscriber until only other neighbors retain the messages.
    const isDiverted = hasLiar && this.mayBeEvicted(user, first) !== undefined;
    const relays = isDiverted ? [...route, ...user.station.neighborsSince(first.calledMs)] : route;
    const validators = this.users.filter((one) => one.validates && relays.includes(one.station));
    const spamOn = (topic: string) =>
      covered.filter((one) => one.topic === topic && one.name.startsWith(spam)).length;
    const isSpam = Object.entries(counts).every(([topic, count]) => count <= spamOn(topic));
    // A liar is not among the users, but it can have a validator like them.
    const liarMayValidate = hasLiar && Boolean(this.cluster.plan.agent?.validators);
    if (isSpam && (liarMayValidate || validators.some((one) => one !== user)))
      return 'validator-refuses';
    const posesAsValidator = hasLiar && this.cluster.plan.agent?.lie === 'refuses';
    if (!posesAsValidator) return undefined;
    const { routes } = this.checker;
    const hasDetour =
      routes.relayCount(first.author.station, user.station, first.calledMs) !== undefined;
    const isSlow =
      isDiverted || this.isDetourSlow(route) || this.hasDetourJustFailed(user, first.author);
    // After a validator has refused a message too, its lazy notes come later than the liar's data.
    const hasSpam = first.author.published.some(({ name }) => name.startsWith(spam));
    const isDetourRefusing = hasSpam && validators.some((one) => one !== user);
    return !hasDetour || isSlow || isDetourRefusing ? 'liar-refuses' : undefined;
  }

  /** A neighbor that has just lacked evicted messages is not asked again at once. */
  private hasDetourJustFailed(user: User, author: User): boolean {
    const { plan, simulator, limits } = this.cluster;
    const gapMs = user.gapMs.get(author.address) ?? -Infinity;
    const isRecent = gapMs > simulator.nowMs - limits.sourceTimeoutMsMax;
    return isRecent && plan.agent?.settings?.retentionBytes !== undefined;
  }

  /** A liar looks like a validator, and no peer can wait forever for a way around it. */
  private isDetourSlow(route: readonly Station[]): boolean {
    const { agent, graph, peers } = this.cluster.plan;
    const { nowMs } = this.cluster.simulator;
    if (this.checker.routes.isHindered(route, nowMs - faultGraceMs)) return true;
    // A peer that has found no way while the network formed waits before it searches again.
    const searchMs = meetingMs + this.cluster.limits.sourceTimeoutMsMax;
    if (!graph && route.some(({ startMs }) => nowMs < startMs + searchMs)) return true;
    const hasLarge = [agent?.largeBytes ?? 0].flat().some((bytes) => bytes > shortBytesMax);
    const isOpenRing = route.some(({ isClassic, stays }) => isClassic || !stays);
    return graph === 'ring' && (peers > shortRingPeersMax || hasLarge || isOpenRing);
  }

  /**
   * A peer may report messages from before its start although they are retained. Its store does not
   * say whether the earlier process has delivered them. In an open network, an author's clock that
   * is ahead looks like a relay that hides messages.
   */
  mayDoubtOlder(user: User, [oldest]: readonly Publication[]): Excuse | undefined {
    if (oldest === undefined || oldest.calledMs >= user.startMs) return undefined;
    if (user.remembers && user.heard.has(oldest.author)) return 'delivered-before-restart';
    const isClockWrong = () =>
      this.claims.clockFaultsFor(user, oldest.author, oldest.calledMs).length > 0;
    return this.isOpen && isClockWrong() ? 'start-by-wrong-clock' : undefined;
  }

  private get isOpen(): boolean {
    const { transport, isClosed, lan } = this.cluster.plan;
    return transport === 'tls' && !isClosed && !lan;
  }

  /** There have been more streams than a peer can remember. */
  get mayForget(): Excuse | undefined {
    return this.streamCount > this.cluster.limits.streamsMax ? 'streams-forgotten' : undefined;
  }

  private get streamCount(): number {
    const authors = this.users.filter(({ published }) => published.length > 0);
    // A liar has a stream too, and so has each peer that sends the assignment's gossip.
    const { plan, processCount } = this.cluster;
    return plan.agent?.burstMax && !plan.agent.lie ? authors.length : processCount;
  }

  /** A neighbor may have mere samples of older streams, or may have forged its copies. */
  mayLoseTrack(user: User): Excuse | undefined {
    const { station } = user;
    if (this.mayForget) return this.mayForget;
    if (this.streamCount > this.cluster.limits.announcedStreamsMax) return 'streams-unannounced';
    if (this.publications.some((one) => this.isUncountedHistory(user, one)))
      return 'history-uncounted';
    if (this.mayMisdateSample(user)) return 'sample-by-wrong-clock';
    return station.neighborsSince(0).some(({ isLiar }) => isLiar) ? 'liar-miscounts' : undefined;
  }

  /** A wrong clock can make a neighbor date this process before an ended author's messages. */
  private mayMisdateSample(user: User): boolean {
    const { routes, troubles } = this.checker;
    const faults = [user.station, ...user.station.neighborsSince(0)]
      .flatMap((one) => routes.faultsOn([one], one.startMs))
      .filter(isClockFault);
    const sinceMs = user.startMs - troubles.ageErrorMs([...new Set(faults)], user);
    return this.publications.some(
      ({ author, calledMs }) =>
        !author.station.stays && sinceMs < calledMs && calledMs < user.startMs,
    );
  }

  /** A member that has joined after an author's end knows at most a sample of its stream. */
  private isUncountedHistory(user: User, message: Publication): boolean {
    const { author, calledMs } = message;
    const { plan, isMesh } = this.cluster;
    if (!isMesh || !wantsHistory(plan, user.peer.name) || author.station.stays) return false;
    if (calledMs > user.startMs || user.heard.has(author)) return false;
    const { nowMs } = this.cluster.simulator;
    const hasCounted = (one: Station) =>
      one.stays &&
      one.startMs <= calledMs &&
      one.wasLinkedTo(user.station, nowMs - meetingMs, nowMs);
    if (user.station.neighborsSince(nowMs).some(hasCounted)) return false;
    return this.mayLose(user, message) !== undefined;
  }

  /** The peer may be unable to tell how many of these messages were for the sink. */
  mayBeVague(sink: Sink, uncovered: readonly Publication[], missed = 1): Excuse | undefined {
    const [{ user }, [first]] = [sink, uncovered];
    if (first === undefined) return this.mayForget;
    if (this.hasSubscribedSince(sink, uncovered, first)) return 'subscribed-within-gap';
    if (this.hasStartedAmong(user, uncovered, missed)) return 'started-within-gap';
    const route = this.routeOf(user, first);
    if (this.mayLackTime(sink, uncovered, route)) return 'subscribed-before-gap';
    if (this.mayLackCounts(sink, first, route)) return 'many-topics';
    if (this.mayKnowOnlyLines(user, uncovered)) return 'only-lines-left';
    if (route.some(({ isLiar }) => isLiar)) return 'liar-miscounts';
    return (
      this.mayDoubtOlder(user, uncovered) ??
      this.mayForget ??
      this.checker.routes.mayHaveOnlyLines(first.author.station, user.station, first.calledMs)
    );
  }

  /**
   * A flooded line has no counts, and it may be all that is left of an author that has died. If
   * such a line has ended one gap, the counts at the beginning of the next gap are unknown too.
   */
  private mayKnowOnlyLines(user: User, [first, ...later]: readonly Publication[]): boolean {
    const { simulator, limits } = this.cluster;
    if (first?.author.instance?.isDead !== true) return false;
    const { author, index } = first;
    const hasWaitedBy = (atMs: number, line?: Publication) =>
      line?.topic === '' && line.calledMs + limits.missingLineMs <= atMs;
    return (
      later.some((one) => hasWaitedBy(simulator.nowMs, one)) ||
      hasWaitedBy(user.gapMs.get(author.address) ?? 0, author.published[index - 1])
    );
  }

  /**
   * An author with many topics does not count each. That is no excuse if it has only crashed, and
   * has published on no topic like those of the sink.
   */
  private mayLackCounts(sink: Sink, { author, calledMs }: Publication, route: readonly Station[]) {
    const [{ limits, isMesh }, { routes, troubles }] = [this.cluster, this.checker];
    const topics = new Set(author.published.map(({ topic }) => topic));
    const countedMax = Math.min(
      limits.countedTopicsMax,
      isMesh ? limits.passedTopicsMax : Infinity,
    );
    if (topics.size <= countedMax) return false;
    const sinceMs = calledMs - faultGraceMs;
    const wasHindered =
      routes.faultsOn(route, sinceMs).some(({ kind }) => kind !== 'crash') ||
      routes.pausedMs(route, sinceMs) > 0;
    if (wasHindered || troubles.isNetworkBad || !isMesh) return true;
    return sink.intervals.keys().some((topic) => author.mayOutline(topic, limits.passedTopicsMax));
  }

  /** No bounded log knows the time of each evicted message, so a call among them is uncertain. */
  private hasSubscribedSince(sink: Sink, uncovered: readonly Publication[], since?: Publication) {
    const { user, intervals } = sink;
    return uncovered.some(({ topic }) => {
      const calledMs = intervals.get(topic)?.calledMs ?? user.startMs;
      return calledMs > user.startMs && calledMs >= (since?.calledMs ?? 0);
    });
  }

  /**
   * A relay that has started after a message knows only that it has followed the previous one. So
   * does a peer that has summed up both in one span.
   */
  private mayLackTime(sink: Sink, uncovered: readonly Publication[], route: readonly Station[]) {
    const { author, index, calledMs } = uncovered[0] as Publication;
    const isYoungRelay = (one: Station) =>
      one !== author.station && one !== sink.user.station && one.startMs > calledMs;
    const previous = author.published[index - 1];
    const lacksTime = route.some(isYoungRelay) || this.hasFewSpans;
    return lacksTime && this.hasSubscribedSince(sink, uncovered, previous);
  }

  private get hasFewSpans(): boolean {
    const { pastSpansMax, detailedStreamsMax } = this.cluster.plan.limits;
    return (pastSpansMax ?? detailedStreamsMax) !== undefined;
  }

  /** The same holds for the start of a process. */
  private hasStartedAmong(user: User, uncovered: readonly Publication[], missed: number): boolean {
    const first = uncovered[0] as Publication;
    const { author, calledMs } = first;
    // A peer that has delivered a message of the author knows where the stream begins for it. That
    // says nothing about its subscriptions if the message was a late one from before its start.
    const isOwed = calledMs >= user.startMs || wantsHistory(this.cluster.plan, user.peer.name);
    if (isOwed && user.heard.has(author)) return false;
    if (calledMs > user.startMs + this.claims.doubtMs(user, author, user.startMs)) return false;
    // A relay may have no signature that proves an evicted message to be older than this peer.
    if (this.isOpen && user.undated.has(author) && this.mayBeEvicted(user, first)) return true;
    if (this.hasFewSpans) return true;
    return missed <= uncovered.filter((one) => !this.claims.isBeforeStart(user, one)).length;
  }

  /** The time or the size of the retention may have removed the message. */
  private mayBeEvicted(user: User, message: Publication): Excuse | undefined {
    const { plan, simulator } = this.cluster;
    const { retentionMs = peerDefaults.retentionMs } = plan.agent?.settings ?? {};
    const ageMs = simulator.nowMs - message.calledMs;
    if (this.hasKeptReading(user, message)) return undefined;
    if (ageMs >= retentionMs) return 'retention-time';
    if (this.mayFillRetention(message)) return 'retention-size';
    const rateOf = (one: { kind: string; rate?: number }) => Math.max(1, one.rate ?? 1);
    const isFastEnough = (one: { kind: string }) => rateOf(one) * ageMs >= retentionMs;
    const mayBeFast =
      this.checker.troubles.since(message.calledMs).some(isFastEnough) &&
      this.claims.clockFaultsFor(user, message.author, message.calledMs).some(isFastEnough);
    return mayBeFast ? 'retention-time' : undefined;
  }

  /** Whether the subscriber has been present since before the message, and has made progress. */
  private hasKeptReading(user: User, message: Publication): boolean {
    const { routes, troubles } = this.checker;
    const { plan, limits } = this.cluster;
    const { author, calledMs, topic } = message;
    const sinceMs = calledMs - meetingMs;
    const route = this.routeOf(user, message);
    const isSteady = (one: Station) =>
      one.stays && one.startMs < sinceMs && !one.isClassic && !one.isLiar;
    if (!route.every(isSteady) || (user.subscribedMs.get(topic) ?? 0) >= sinceMs) return false;
    if (routes.relayCount(author.station, user.station, sinceMs) === undefined) return false;
    if (troubles.isNetworkBad || routes.faultsOn(route, calledMs - faultGraceMs).length > 0)
      return false;
    // A pause that a slow reader causes is no lack of progress.
    const stillMs = plan.agent?.readers ? 0 : routes.pausedMs(route, calledMs - limits.stuckMs);
    return stillMs < limits.stuckMs - meetingMs;
  }

  /** A peer takes no more while its retention is full of what a hindered neighbor lacks. */
  mayWaitForRelay(message: Publication, calmMs: number): Excuse | undefined {
    const { routes } = this.checker;
    const isHindered = !this.cluster.isMesh && routes.isHindered(routes.all, calmMs);
    return isHindered && this.mayFillRetention(message) ? 'relay-is-full' : undefined;
  }

  private mayFillRetention(message: Publication): boolean {
    const { retentionBytes } = this.cluster.plan.agent?.settings ?? {};
    return !!retentionBytes && this.bytesAfter(message) >= retainedShareMin * retentionBytes;
  }

  /** The memory of this message, and of those that a peer can have stored after it. */
  private bytesAfter({ calledMs }: Publication): number {
    const { routes, troubles } = this.checker;
    // An older message can arrive later if a fault has held it up, or if it is fetched as history.
    const isUnordered =
      troubles.isNetworkBad ||
      this.cluster.plan.agent?.subscriptions?.history ||
      routes.pausedMs(routes.all, calledMs) > 0;
    const faultsMs = troubles.since(calledMs).map(({ atMs }) => atMs);
    const sinceMs = isUnordered ? 0 : Math.min(calledMs, ...faultsMs) - meetingMs;
    return this.publications
      .filter((one) => one.calledMs >= sinceMs)
      .reduce((sum, { bytes }) => sum + bytes + messageOverheadBytes, 0);
  }

  /** The subscriber may be unable to get this message, even if it waits for it. */
  mayLose(user: User, message: Publication): Excuse | undefined {
    const excuse = this.mayBeEvicted(user, message) ?? this.mayLoseWithAuthor(user, message);
    if (excuse !== undefined) return excuse;
    const { author, calledMs } = message;
    const { routes } = this.checker;
    const route = this.routeOf(user, message);
    const hasOwnPath =
      routes.relayCount(author.station, user.station, calledMs) !== undefined &&
      !routes.isHindered(route, calledMs);
    const sinceMs = this.cluster.simulator.nowMs - meetingMs;
    const hasHonestPath = routes.relayCount(author.station, user.station, sinceMs) !== undefined;
    if (!hasHonestPath && route.some(({ isLiar }) => isLiar)) return 'liar-miscounts';
    // A peer that has lost its position must not risk duplicates.
    return (
      (hasOwnPath ? undefined : this.mayEndWait(user, message, route)) ??
      this.mayForget ??
      routes.mayHaveOnlyLines(author.station, user.station, calledMs)
    );
  }

  /** A relay that lacks a message waits for its author, but must not lose the later messages. */
  private mayEndWait(user: User, { author, calledMs }: Publication, route: readonly Station[]) {
    const { plan, isMesh } = this.cluster;
    const { nowMs } = this.cluster.simulator;
    const { routes, handovers } = this.checker;
    // In a mesh, a subscriber asks all members for the messages of an author that has ended.
    if (isMesh && !author.station.stays) return undefined;
    const hasPath =
      routes.relayCount(author.station, user.station, nowMs - meetingMs) !== undefined;
    if (hasPath && !routes.isHindered(route, nowMs - faultGraceMs)) return undefined;
    const lacking = route
      .filter((one) => one !== author.station && one !== user.station)
      .filter(({ startMs }) => isMesh || startMs + meetingMs > calledMs);
    const hasClosed = ({ instance }: Station) =>
      calledMs <= handovers.closedMsOf(instance) && handovers.closedMsOf(instance) <= nowMs;
    if (lacking.some(hasClosed)) return 'relay-closes';
    const { retentionMs = peerDefaults.retentionMs } = plan.agent?.settings ?? {};
    const hasWaited = nowMs - calledMs >= Math.min(relayWaitMs, retentionMs / 2);
    return !isMesh && hasWaited && lacking.length > 0 ? 'relay-has-waited' : undefined;
  }

  private mayLoseWithAuthor(user: User, message: Publication): Excuse | undefined {
    const { routes, handovers } = this.checker;
    const { author, calledMs } = message;
    if (author.station.stays) return undefined;
    const staying = this.users.filter(({ station }) => station.stays);
    const processes = staying.map(({ instance }) => instance);
    const excuse = handovers.mayLose('messages', author.instance, processes);
    if (excuse !== undefined) return excuse;
    const route = this.routeOf(user, message);
    const isHindered = routes.isHindered(route, calledMs - faultGraceMs);
    if (!this.cluster.isMesh) {
      const hasChanged = (one: Station) =>
        one !== author.station && (!one.stays || one.startMs + meetingMs > calledMs);
      return isHindered || route.some(hasChanged) ? 'holder-is-no-neighbor' : undefined;
    }
    const missedMs = Math.max(handovers.closedMsOf(author.instance), user.startMs);
    const hasWaited = this.cluster.simulator.nowMs - missedMs >= 0.9 * holderWaitMs;
    return isHindered && hasWaited ? 'holder-unreachable' : undefined;
  }

  private routeOf(user: User, { author, calledMs }: Publication): Station[] {
    return this.checker.routes.between(author.station, user.station, calledMs);
  }
}
