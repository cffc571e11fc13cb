/** Tells when a peer cannot avoid a gap, and when it cannot know what the gap consists of. */
import { peerDefaults } from '@hearsay/peer/settings/options';
import type { SimulatedCluster } from '../cluster/simulated-cluster.js';
import { clockRateMax } from '../plans/plan.js';
import type { Claims } from './claims.js';
import type { SafetyChecker } from './safety-checker.js';
import { meetingMs } from './troubles.js';
import type { Publication, Sink, User } from './user.js';

/** With more peers or longer messages, the way around a ring takes longer than a peer waits. */
const shortRingPeersMax = 5;
const shortBytesMax = 100_000;

const hasHeard = (user: User, author: User) =>
  author.published.some(({ receivers }) => receivers.includes(user));

/** In all methods, `uncovered` has the messages of one author since the sink's last event. */
export class GapExcuses {
  constructor(
    private readonly cluster: SimulatedCluster,
    private readonly checker: Pick<SafetyChecker, 'troubles' | 'handovers'>,
    private readonly claims: Claims,
    private readonly users: readonly User[],
  ) {}

  /** A liar looks like a validator, and no peer can wait forever for a way around it. */
  get mayRefuse(): boolean {
    const { agent, graph, peers } = this.cluster.plan;
    const { nowMs } = this.cluster.simulator;
    const hasFaults = this.checker.troubles.since(nowMs).length > 0;
    // A peer that has found no way while the network formed waits before it searches again.
    const searchMs = meetingMs + this.cluster.limits.sourcePatienceMsMax;
    const isMeeting = !graph && this.users.some(({ startMs }) => nowMs < startMs + searchMs);
    const hasLarge = [agent?.largeBytes ?? 0].flat().some((bytes) => bytes > shortBytesMax);
    const isLongRing = graph === 'ring' && (peers > shortRingPeersMax || hasLarge);
    const isDetourSlow = hasFaults || isMeeting || isLongRing;
    return (agent?.lie === 'refuses' && isDetourSlow) || this.users.some((one) => one.validates);
  }

  /**
   * Whether a peer may report messages from before its start although they are retained. Its store
   * does not say whether the earlier process has delivered them. In an open network, an author's
   * clock that is ahead looks like a relay that hides messages.
   */
  mayDoubtOlder(user: User, [oldest]: readonly Publication[]): boolean {
    if (oldest === undefined || oldest.calledMs >= user.startMs) return false;
    if (user.remembers && hasHeard(user, oldest.author)) return true;
    return this.isOpen && this.checker.troubles.haveClocksDisagreed;
  }

  private get isOpen(): boolean {
    const { transport, isClosed, lan } = this.cluster.plan;
    return transport === 'tls' && !isClosed && !lan;
  }

  /** Whether there have been more streams than a peer can remember. */
  get mayForget(): boolean {
    return this.streamCount > this.cluster.limits.streamsMax;
  }

  private get streamCount(): number {
    const authors = this.users.filter(({ published }) => published.length > 0);
    // A liar has a stream too, and so has each peer that sends the assignment's gossip.
    const { plan, processCount } = this.cluster;
    return plan.agent?.burstMax && !plan.agent.lie ? authors.length : processCount;
  }

  /** The only neighbor may have mere samples of older streams, or may have forged its copies. */
  get mayLoseTrack(): boolean {
    const { limits, plan } = this.cluster;
    return this.mayForget || this.streamCount > limits.announcedStreamsMax || !!plan.agent?.lie;
  }

  /** Whether the peer may be unable to tell how many of these messages were for the sink. */
  mayBeVague(sink: Sink, uncovered: readonly Publication[], missed = 1): boolean {
    const { agent } = this.cluster.plan;
    // Old peers count no topics, a liar's counts are false, and a full table has lost its counts.
    if (agent?.old || agent?.lie || this.mayForget) return true;
    return (
      this.checker.troubles.haveClocksDisagreed ||
      this.mayDoubtOlder(sink.user, uncovered) ||
      this.mayKnowOnlyLines(uncovered) ||
      this.mayLackCounts(sink, uncovered) ||
      this.hasSubscribedAmong(sink, uncovered) ||
      this.hasStartedAmong(sink.user, uncovered, missed)
    );
  }

  /** A flooded line has no counts, and it may be all that is left of an author that has died. */
  private mayKnowOnlyLines([first, ...later]: readonly Publication[]): boolean {
    const { simulator, limits } = this.cluster;
    const hasWaited = ({ topic, calledMs }: Publication) =>
      topic === '' && calledMs + limits.holeMs <= simulator.nowMs;
    return first?.author.instance?.isDead === true && later.some(hasWaited);
  }

  /**
   * An author with many topics does not count each. That is no excuse if it has only crashed, and
   * has published on no topic like those of the sink.
   */
  private mayLackCounts(sink: Sink, uncovered: readonly Publication[]): boolean {
    const [{ limits }, { troubles }, [first]] = [this.cluster, this.checker, uncovered];
    const topics = new Set(first?.author.published.map(({ topic }) => topic));
    if (!first || topics.size <= Math.min(limits.countedTopicsMax, limits.passedTopicsMax))
      return false;
    const wasHindered = troubles.since(first.calledMs).some(({ kind }) => kind !== 'crash');
    if (wasHindered || troubles.areConstant || !this.cluster.isMesh) return true;
    return [...sink.intervals.keys()].some((topic) =>
      first.author.mayOutline(topic, limits.passedTopicsMax),
    );
  }

  /** No bounded log knows the time of each evicted message, so a call among them is uncertain. */
  private hasSubscribedAmong({ user, intervals }: Sink, uncovered: readonly Publication[]) {
    return uncovered.some(({ topic }) => {
      const calledMs = intervals.get(topic)?.calledMs ?? user.startMs;
      return calledMs > user.startMs && calledMs >= (uncovered[0] as Publication).calledMs;
    });
  }

  /** The same holds for the start of a process. */
  private hasStartedAmong(user: User, uncovered: readonly Publication[], missed: number): boolean {
    const [{ limits }, [first]] = [this.cluster.plan, uncovered];
    if (!first || first.calledMs > user.startMs + this.claims.doubtMs(user, user.startMs))
      return false;
    // A peer that has delivered a message of the author knows where the stream begins for it.
    if (hasHeard(user, first.author)) return false;
    // A relay may have no signature that proves an evicted message to be older than this peer.
    if (this.isOpen && user.undated.has(first.author) && this.mayBeEvicted(first)) return true;
    const recent = uncovered.filter((one) => !this.claims.isBeforeStart(user, one));
    const hasFewSpans = (limits.pastSpansMax ?? limits.detailedStreamsMax) !== undefined;
    return hasFewSpans || missed <= recent.length;
  }

  /** A small retention may be full at any time. */
  mayBeEvicted({ calledMs }: Publication): boolean {
    const { plan, simulator } = this.cluster;
    const { retentionBytes, retentionMs = peerDefaults.retentionMs } = plan.agent?.settings ?? {};
    const rate = this.checker.troubles.haveClocksDisagreed ? clockRateMax : 1;
    return retentionBytes !== undefined || rate * (simulator.nowMs - calledMs) >= retentionMs;
  }

  /** Whether the subscriber could still get all these messages, if it waited for them. */
  isAvailable({ instance }: User, [oldest]: readonly Publication[]): boolean {
    const { troubles, handovers } = this.checker;
    if (oldest === undefined || this.mayBeEvicted(oldest)) return false;
    // An old relay cannot be asked, and a peer that has lost its position must not risk duplicates.
    if (this.cluster.plan.agent?.old || this.mayForget) return false;
    if (!instance?.isDead && !instance?.isClosing) return true;
    // A subscriber cannot wait for a member that it does not reach, since that may be dead.
    const isWhole = troubles.since(oldest.calledMs).every(({ kind }) => kind === 'narrow');
    if (!isWhole || troubles.areConstant || !this.cluster.isMesh) return false;
    const living = this.users.flatMap((one) =>
      one.instance?.isClosing || one.instance?.isDead ? [] : one.instance,
    );
    return handovers.isInherited('messages', instance, living);
  }
}
