/**
 * Checks the delivery promise: for each process of a subscriber and of an author, the delivered
 * messages and the gaps add up to what the author has published for the subscriber, in order.
 *
 * It sees only what users see. A gap names an address, at which several processes may have run, so
 * the checker follows every reading of the events until a later event rules that reading out.
 *
 * The checks have these exceptions:
 *
 * - A subscriber may get messages from two seconds before its start. It may get older ones if a
 *   fault delays frames or changes a clock.
 * - If a peer's wall clock and monotonic clock both stand still in its first three seconds, the
 *   peer may miss the messages of that time. It may also miss those that a drifting clock dates
 *   before its start.
 * - Peers of a version without streams acknowledge nothing. If a plan has such peers, the handover
 *   of a closing peer's messages is not checked. A subscriber that started after an author may then
 *   also miss the first messages without a gap, or get them late.
 * - In random plans, a neighbor lies about where a stream begins only in an open network with TLS,
 *   because the peers of other networks believe their neighbors.
 */
import type { NodeId } from '@hearsay/common/address';
import type { Gap, Tags } from '@hearsay/common/api';
import { peerDefaults } from '@hearsay/peer/settings/options';
import type { Agent } from '@hearsay/service/agent';
import type { PeerMember } from '../cluster/cluster-member.js';
import type { SimulatedCluster } from '../cluster/simulated-cluster.js';
import { connectedComponents } from '../cluster/static-graph.js';
import { clockRateMax } from '../plans/plan.js';
import type { Property, ReportBreach, UnmetProperty } from './properties.js';
import type { SafetyChecker } from './safety-checker.js';

/** Validators ignore the messages that begin with this word. */
export const spam = 'spam';

/** One process of a peer, as author and as subscriber. Times are virtual milliseconds. */
export class User {
  readonly instance: PeerMember['instance'];
  readonly address: NodeId;
  readonly startMs: number;
  readonly topics = new Set<string>();
  /** When it last subscribed to each topic, or unsubscribed. */
  readonly changedMs = new Map<string, number>();
  readonly published: Publication[] = [];
  /** By the address of the author. */
  readonly readings = new Map<NodeId, Reading[]>();
  /** The index at which it may have guessed that an author's stream begins. */
  readonly guesses = new Map<User, number>();
  /** When it was last told of a gap of unknown size, which covers all earlier messages. */
  unknownGapMs = -1;
  tags: Tags = {};

  /** @param validates whether it has validators, which ignore spam. */
  constructor(
    readonly peer: PeerMember,
    readonly agent: Agent,
    readonly validates: boolean,
  ) {
    [this.instance, this.address, this.startMs] = [peer.instance, peer.id, peer.changedAtMs];
  }
}

/** The message gets its number between the call of `publish` and the end of that call. */
export class Publication {
  endedMs = Number.POSITIVE_INFINITY;
  isRefused = false;
  isAccepted = false;
  readonly receivers: User[] = [];

  /** @param topic empty for none. */
  constructor(
    readonly name: string,
    readonly author: User,
    readonly topic: string,
    readonly calledMs: number,
  ) {}
}

/**
 * The first message of an author that no event has covered. It is a range, since events need not
 * cover the messages that are not owed.
 */
type Place = readonly [min: number, max: number];
/** A place for each process that has run at one address. */
type Reading = readonly Place[];

/**
 * Milliseconds by which a message may precede a subscriber's start. Without a common clock, peers
 * can order the two only up to the time that their frames take, and faults add to that time.
 */
const earlyMsMax = 2_000;
/** With more peers or longer messages, the way around a ring takes longer than a peer waits. */
const shortRingPeersMax = 6;
const shortBytesMax = 100_000;

export class SequenceChecker {
  /** All honest processes with streams that have ever run. */
  readonly users: User[] = [];
  private readonly report: ReportBreach;

  constructor(
    private readonly cluster: SimulatedCluster,
    private readonly checker: Pick<SafetyChecker, 'report' | 'troubles' | 'handovers'>,
  ) {
    this.report = checker.report;
  }

  checkMessage(user: User, message: Publication): void {
    const { author, name, receivers } = message;
    receivers.push(user);
    const run = this.runsAt(author.address).indexOf(author);
    const index = author.published.indexOf(message);
    if (run < 0 || !this.users.includes(user)) return;
    // Behind an old relay, a peer cannot tell what an older author has published for it.
    const mayGuess = this.cluster.plan.agent?.old && user.startMs > author.startMs;
    if (mayGuess && !user.guesses.has(author)) user.guesses.set(author, index);
    if (index < (user.guesses.get(author) ?? 0)) return;
    const fail = (problem: string) =>
      this.report('in-order-or-gap', [user.peer, author.peer], `${name} ${problem}`);
    if (this.claimOf(user, message) === 'none' || (user.validates && name.startsWith(spam)))
      return fail('is not for this process');
    const readings = this.readingsOf(user, author.address);
    const skippedIn = (one: Reading) => this.firstOwed(user, author, one[run] as Place, index);
    const fitting = readings.filter((one) => (one[run] as Place)[0] <= index && !skippedIn(one));
    const skipped = skippedIn(readings[0] as Reading)?.name;
    if (fitting.length === 0) return fail(skipped ? `comes without ${skipped}` : 'comes too late');
    const next = fitting.map((one) => one.with(run, [index + 1, index + 1]));
    this.keep(user, author.address, next);
  }

  checkGap(user: User, gap: Gap): void {
    if (!this.users.includes(user)) return;
    const fail = (property: Property, problem: string) =>
      this.report(property, [user.peer], `${JSON.stringify(gap)} ${problem}`);
    if (gap.unknown) {
      user.unknownGapMs = this.cluster.simulator.nowMs;
      // The only neighbor may have mere samples of older streams, or may have forged its copies.
      const { limits, plan } = this.cluster;
      const isSampled = this.streamCount > limits.announcedStreamsMax || plan.agent?.lie;
      if (!this.mayForget && !isSampled)
        fail('gaps-true', 'comes although no table has overflowed');
      return;
    }
    const runs = this.runsAt(gap.author);
    const fitting = this.readingsOf(user, gap.author).flatMap((reading) =>
      runs.flatMap((author, run) => {
        const place = reading[run] as Place;
        const [min, max] = this.placeAfter(user, author, place, gap);
        const uncovered = author.published.slice(place[0]);
        return min <= max ? { author, uncovered, next: reading.with(run, [min, max]) } : [];
      }),
    );
    const total = Object.values(gap.topics).reduce((sum, count) => sum + count, 0);
    if (fitting.length === 0 || gap.missed < 1 || total !== (gap.exact ? gap.missed : 0))
      return fail('in-order-or-gap', 'does not fit the messages');
    if (Object.keys(gap.topics).some((topic) => topic !== '' && !user.topics.has(topic)))
      fail('gaps-true', 'counts another topic');
    if (!gap.exact && !fitting.some(({ uncovered }) => this.mayBeVague(user, uncovered, gap)))
      fail('gaps-true', 'is vaguer than it needs to be');
    const isRefusal = gap.reason === 'refused' && this.mayRefuse;
    const isNeedless = ({ author, uncovered }: (typeof fitting)[number]) =>
      this.isAvailable(author, uncovered) && !this.mayDistrustStart(user, uncovered, gap);
    if (!isRefusal && fitting.every(isNeedless))
      fail('no-needless-gap', 'is about messages that are still retained');
    this.keep(
      user,
      gap.author,
      fitting.map(({ next }) => next),
    );
  }

  /** A liar looks like a validator, and no peer can wait forever for a way around it. */
  private get mayRefuse(): boolean {
    const { agent, graph, peers } = this.cluster.plan;
    const hasFaults = this.checker.troubles.since(this.cluster.simulator.nowMs).length > 0;
    const hasLarge = [agent?.largeBytes ?? 0].flat().some((bytes) => bytes > shortBytesMax);
    const isDetourSlow = hasFaults || (graph === 'ring' && (peers > shortRingPeersMax || hasLarge));
    return (agent?.lie === 'refuses' && isDetourSlow) || this.users.some((one) => one.validates);
  }

  /** In an open network, an author's clock that is ahead looks like a relay that hides messages. */
  private mayDistrustStart(user: User, [oldest]: readonly Publication[], { exact }: Gap): boolean {
    const { transport, isClosed, lan } = this.cluster.plan;
    const isEarly = !exact && oldest !== undefined && oldest.calledMs < user.startMs;
    const isOpen = transport === 'tls' && !isClosed && !lan;
    return isOpen && isEarly && this.checker.troubles.haveClocksDisagreed;
  }

  /** Whether there have been more streams than a peer can remember. */
  private get mayForget(): boolean {
    return this.streamCount > this.cluster.limits.streamsMax;
  }

  private get streamCount(): number {
    const authors = this.users.filter(({ published }) => published.length > 0);
    // A liar has a stream too, and so has each peer that sends the assignment's gossip.
    const { plan, processCount } = this.cluster;
    return plan.agent?.burstMax && !plan.agent.lie ? authors.length : processCount;
  }

  private mayBeVague(user: User, uncovered: readonly Publication[], { missed }: Gap): boolean {
    const { agent, limits } = this.cluster.plan;
    // Old peers count no topics, a liar's counts are false, and a full table has lost its counts.
    if (agent?.old || agent?.lie || this.mayForget || limits.countedTopicsMax) return true;
    if (this.checker.troubles.haveClocksDisagreed) return true;
    // No bounded log knows the time of each evicted message, so a start among them is uncertain.
    const [first] = uncovered;
    if (first === undefined || first.calledMs > user.startMs + this.doubtMs(user, user.startMs))
      return false;
    const recent = uncovered.filter((one) => !this.isBeforeStart(user, one));
    const hasFewSpans = (limits.pastSpansMax ?? limits.detailedStreamsMax) !== undefined;
    return hasFewSpans || missed <= recent.length;
  }

  /** Whether the subscriber could still get all these messages, if it waited for them. */
  private isAvailable({ instance }: User, [oldest]: readonly Publication[]): boolean {
    const { plan, simulator } = this.cluster;
    const { troubles, handovers } = this.checker;
    const { retentionBytes, retentionMs = peerDefaults.retentionMs } = plan.agent?.settings ?? {};
    // A small retention may be full at any time, an old relay cannot be asked, and a peer that has
    // lost its position must not risk duplicates.
    if (oldest === undefined || retentionBytes || plan.agent?.old || this.mayForget) return false;
    const rate = troubles.haveClocksDisagreed ? clockRateMax : 1;
    if (rate * (simulator.nowMs - oldest.calledMs) >= retentionMs) return false;
    if (!instance?.isDead && !instance?.isClosing) return true;
    // A subscriber cannot wait for a member that it does not reach, since that may be dead.
    const isWhole = troubles.since(oldest.calledMs).every(({ kind }) => kind === 'narrow');
    if (!isWhole || troubles.areConstant || !this.cluster.isMesh) return false;
    const living = this.users.flatMap((one) =>
      one.instance?.isClosing || one.instance?.isDead ? [] : one.instance,
    );
    return handovers.isInherited('messages', instance, living);
  }

  /** Processes that have not heard of a message which a process connected to them has. */
  incomplete(): UnmetProperty[] {
    const living = this.users.filter(({ instance }) => !instance?.isDead);
    const graph = living.map(({ instance }) =>
      living.flatMap(({ address }, n) => (instance?.node.neighbors.get(address) ? n : [])),
    );
    return connectedComponents(graph, [...living.keys()]).flatMap((places) => {
      const group = places.map((n) => living[n] as User);
      const isHeld = ({ author, receivers }: Publication) =>
        group.some((one) => one === author || receivers.includes(one));
      const processes = group.map(({ instance }) => instance);
      const isHandedOver = ({ author, isAccepted }: Publication) =>
        isAccepted && this.checker.handovers.isInherited('messages', author.instance, processes);
      const unreported = group.flatMap((user) => this.unheard(user, 'nothing-unreported', isHeld));
      if (unreported.length > 0) return unreported;
      return group.flatMap((user) => this.unheard(user, 'handed-over', isHandedOver));
    });
  }

  private unheard(user: User, property: Property, exists: (message: Publication) => boolean) {
    const addresses = new Map(this.users.map(({ address, peer }) => [address, peer]));
    return [...addresses].flatMap(([address, other]): UnmetProperty | [] => {
      const lacking = this.readingsOf(user, address).map((reading) =>
        this.runsAt(address).flatMap((author, run) => {
          const end = author.published.findLastIndex(exists) + 1;
          return this.firstOwed(user, author, reading[run] as Place, end)?.name ?? [];
        }),
      );
      if (lacking.some((names) => names.length === 0)) return [];
      const found = `it has neither ${lacking[0]?.[0]} nor a gap for it`;
      return { property, members: [user.peer, other], found };
    });
  }

  private doubtMs(user: User, atMs: number): number {
    return earlyMsMax + this.checker.troubles.ageErrorMs(atMs, user);
  }

  private isBeforeStart(user: User, { endedMs }: Publication): boolean {
    return endedMs < user.startMs && endedMs < user.startMs - this.doubtMs(user, endedMs);
  }

  /** Whether a process must hear of a message, may hear of it, or must not. */
  private claimOf(user: User, message: Publication): 'owed' | 'allowed' | 'none' {
    const { topic, calledMs, isRefused, name, author } = message;
    if (isRefused || author.address === user.address || this.isBeforeStart(user, message))
      return 'none';
    // The message may have arrived before the subscription changed, or after that.
    if (calledMs <= (user.changedMs.get(topic) ?? -1)) return 'allowed';
    if (topic !== '' && !user.topics.has(topic)) return 'none';
    const isIgnored = user.validates && name.startsWith(spam);
    const sinceMs = Math.max(this.checker.troubles.apparentStartMs(user), user.unknownGapMs);
    return calledMs <= sinceMs || isIgnored ? 'allowed' : 'owed';
  }

  private firstOwed(user: User, author: User, [, max]: Place, end: number) {
    const start = Math.max(max, user.guesses.get(author) ?? 0);
    return author.published.slice(start, end).find((one) => this.claimOf(user, one) === 'owed');
  }

  /**
   * The gap ends at the earliest when enough messages could be meant, and at the latest before an
   * owed message that it does not count. If it fits nowhere, `min` is above `max`.
   */
  private placeAfter(user: User, { published }: User, [min, max]: Place, gap: Gap): Place {
    const countsOf = () => new Map(Object.entries(gap.exact ? gap.topics : { '': gap.missed }));
    const take = (counts: Map<string, number>, { topic }: Publication) => {
      const key = gap.exact ? topic : '';
      const count = counts.get(key) ?? 0;
      if (count > 1) counts.set(key, count - 1);
      else counts.delete(key);
      return count > 0;
    };
    const [unexplained, unused] = [countsOf(), countsOf()];
    const last = published.findIndex((one, index) => {
      if (index >= min && (!gap.exact || this.claimOf(user, one) !== 'none'))
        take(unexplained, one);
      return unexplained.size === 0;
    });
    const beyond = published.findIndex(
      (one, index) => index >= max && this.claimOf(user, one) === 'owed' && !take(unused, one),
    );
    const end = beyond < 0 ? published.length : beyond;
    // A peer that has lost its position may count messages again that it has had.
    if (!gap.exact && this.mayForget && gap.missed <= published.length) return [min, end];
    return [last < 0 ? Number.POSITIVE_INFINITY : last + 1, end];
  }

  private runsAt(address: NodeId): User[] {
    return this.users.filter((one) => one.address === address);
  }

  private readingsOf(user: User, address: NodeId): Reading[] {
    const runs = this.runsAt(address);
    const readings = user.readings.get(address) ?? [[]];
    return readings.map((reading) => runs.map((_, run) => reading[run] ?? [0, 0]));
  }

  private keep(user: User, address: NodeId, readings: readonly Reading[]): void {
    const distinct = new Map(readings.map((one) => [one.join(), one]));
    user.readings.set(address, [...distinct.values()]);
  }
}
