/**
 * Checks the delivery promise: for each sink and each process of an author, the delivered messages
 * and the gaps add up to what the sink is owed, in order. `Claims` says what a sink is owed, and
 * `GapExcuses` says when a gap may replace that.
 *
 * It sees only what users see. A gap names an address, at which several processes may have run, so
 * the checker follows every reading of the events until a later event rules that reading out.
 *
 * In random plans, a neighbor lies about where a stream begins only in an open network with TLS,
 * because the peers of other networks believe their neighbors.
 */
import type { NodeId } from '@hearsay/common/address';
import type { Gap } from '@hearsay/common/api';
import { faultGraceMs } from '../cluster/cluster-member.js';
import type { SimulatedCluster } from '../cluster/simulated-cluster.js';
import { connectedComponents } from '../cluster/static-graph.js';
import { Claims } from './claims.js';
import type { Excuse } from './excuses.js';
import { GapExcuses } from './gap-excuses.js';
import type { Property, ReportBreach, UnmetProperty } from './properties.js';
import type { SafetyChecker } from './safety-checker.js';
import { meetingMs } from './troubles.js';
import type { Publication, Sink, User } from './user.js';

/**
 * The first message of an author that no event has covered. It is a range, since events need not
 * cover the messages that are not owed.
 */
type Place = readonly [min: number, max: number];
/** A place for each process that has run at one address. */
type Reading = readonly Place[];

const isHistory = ({ user }: Sink, { calledMs }: Publication) => calledMs < user.startMs;

/** An author has told each neighbor of a message after this time, even if it has left it out. */
const noticeMs = 3_000;

export class SequenceChecker {
  /** All honest processes with the service that have ever run. */
  readonly users: User[] = [];
  /** The messages of all processes, in the order of their calls. */
  readonly publications: Publication[] = [];
  private readonly report: ReportBreach;
  private readonly claims: Claims;
  private readonly excuses: GapExcuses;
  /** For each sink, by the address of the author. */
  private readonly readings = new WeakMap<Sink, Map<NodeId, Reading[]>>();

  constructor(
    private readonly cluster: SimulatedCluster,
    private readonly checker: Pick<
      SafetyChecker,
      'report' | 'excuses' | 'troubles' | 'routes' | 'handovers'
    >,
  ) {
    this.report = checker.report;
    this.claims = new Claims(cluster, checker);
    this.excuses = new GapExcuses(cluster, checker, this.claims, this.users, this.publications);
  }

  checkMessage(sink: Sink, message: Publication): void {
    const { author, name, receivers, index, topic } = message;
    const { user } = sink;
    const fail = (property: Property, problem: string) =>
      this.report(property, [user.peer, author.peer], `${name} reaches ${sink.name} ${problem}`);
    const interval = sink.intervals.get(topic);
    if (interval === undefined) return fail('delivered-if-wanted', 'without a subscription');
    if (author === user) return;
    if (!receivers.includes(user)) receivers.push(user);
    const isFirst = !user.heard.has(author);
    user.heard.add(author);
    const run = this.runsAt(author.address).indexOf(author);
    if (run < 0 || !this.users.includes(user)) return;
    if (isFirst) this.noteGuess(user, author, index);
    // Repair may bring the plain gossip of an earlier process at the same address.
    if (topic === '' && author.address === user.address) return;
    if (message.isRefused || user.ignores(message) || author.address === user.address)
      return fail('in-order-or-gap', 'although it is not for this process');
    if (author.instance?.isDead) user.undated.add(author);
    if (this.claims.isEarly(sink, message) && !this.accept(this.claims.mayBeEarly(sink, message))) {
      const earlyMs = Math.round(interval.calledMs - message.endedMs);
      fail('begins-at-call', `although it was published ${earlyMs} ms before the subscription`);
    }
    interval.firsts.getOrInsert(author, index);
    const readings = this.readingsOf(sink, author.address);
    const skippedIn = (one: Reading) => this.firstOwed(sink, author, one[run] as Place, index);
    const fitting = readings.filter((one) => (one[run] as Place)[0] <= index && !skippedIn(one));
    const skipped = skippedIn(readings[0] as Reading);
    if (fitting.length === 0)
      return skipped
        ? fail(
            isHistory(sink, skipped) ? 'history-owed' : 'in-order-or-gap',
            `without ${skipped.name}`,
          )
        : fail('in-order-or-gap', 'too late');
    const covered = Math.max(...fitting.map((one) => (one[run] as Place)[1]));
    for (const missed of this.promisedIn(sink, author, covered, index))
      this.accept(this.claims.mayMiss(sink, missed));
    const next = fitting.map((one) => one.with(run, [index + 1, index + 1]));
    this.keep(sink, author.address, next);
  }

  /**
   * A classic relay cannot tell a peer where an author's messages begin for it.
   * @param index the latest message with which they can have begun.
   */
  private noteGuess({ station, startMs, guesses }: User, author: User, index: number): void {
    const sinceMs = Math.max(startMs, author.published[0]?.calledMs ?? 0);
    const mayGuess = this.checker.routes.mayHaveOnlyLines(author.station, station, sinceMs);
    guesses.set(author, mayGuess ? index : 0);
  }

  /** The process has guessed a beginning, and was owed the message before that. */
  private mayHaveGuessedLate({ user }: Sink, author: User): Excuse | undefined {
    const skipped = author.published[(user.guesses.get(author) ?? 0) - 1];
    return skipped && !this.claims.isBeforeStart(user, skipped) ? 'only-classic-path' : undefined;
  }

  mayBeLate(message: Publication, calmMs: number): Excuse | undefined {
    return this.excuses.mayForget ?? this.excuses.mayWaitForRelay(message, calmMs);
  }

  /** Whether a sink still waits for this message or a gap for it. */
  lacks(sink: Sink, message: Publication): boolean {
    const { author, index } = message;
    if (!this.claims.isPromised(sink, message)) return false;
    const run = this.runsAt(author.address).indexOf(author);
    const isCovered = (reading: Reading) => run < 0 || (reading[run] as Place)[1] > index;
    if (this.readingsOf(sink, author.address).some(isCovered)) return false;
    return this.claims.isOwed(sink, message);
  }

  checkGap(user: User, gap: Gap): void {
    if (!this.users.includes(user)) return;
    const [sink, { excuses }] = [user.program, this];
    const fail = (property: Property, problem: string) =>
      this.report(property, [user.peer], `${JSON.stringify(gap)} ${problem}`);
    if (gap.unknown) {
      user.unknownGapMs = this.cluster.simulator.nowMs;
      if (!this.accept(excuses.mayLoseTrack(user)))
        fail('gaps-true', 'comes although no table has overflowed');
      return;
    }
    const runs = this.runsAt(gap.author);
    // A guess begins at a line, which may have expired before a neighbor passes that guess on.
    for (const author of gap.exact ? [] : runs.filter((one) => !user.heard.has(one))) {
      const lastLine = author.published.findLastIndex(({ topic }) => topic === '');
      this.noteGuess(user, author, Math.max(0, lastLine));
    }
    const fitting = this.readingsOf(sink, gap.author).flatMap((reading) =>
      runs.flatMap((author, run) => {
        const place = reading[run] as Place;
        const [min, max] = this.placeAfter(sink, author, place, gap);
        const uncovered = author.published.slice(place[0]);
        const covered = author.published.slice(place[0], max);
        const next = reading.with(run, [min, max]);
        return min <= max
          ? { uncovered, covered, lost: gap.exact ? author.published[min - 1] : uncovered[0], next }
          : [];
      }),
    );
    // A guessed beginning can turn out to be too late when later messages are already delivered.
    const isLate = !gap.exact && runs.some((one) => gap.missed <= (user.guesses.get(one) ?? 0));
    const readings = fitting.map(({ next }) => next);
    if (isLate && gap.missed > 0 && this.accept('only-classic-path'))
      return this.keep(sink, gap.author, [...this.readingsOf(sink, gap.author), ...readings]);
    const total = Object.values(gap.topics).reduce((sum, count) => sum + count, 0);
    if (fitting.length === 0 || gap.missed < 1 || total !== (gap.exact ? gap.missed : 0))
      return fail('in-order-or-gap', 'does not fit the messages');
    if (Object.keys(gap.topics).some((topic) => !sink.intervals.has(topic)))
      fail('gaps-true', 'counts another topic');
    const excuseOf = (may: (one: (typeof fitting)[number]) => Excuse | undefined) =>
      fitting.map(may).find(Boolean);
    const whyVague = () =>
      excuseOf(({ uncovered }) => excuses.mayBeVague(sink, uncovered, gap.missed));
    if (!gap.exact && !this.accept(whyVague())) fail('gaps-true', 'is vaguer than it needs to be');
    const whyLost = excuseOf(({ uncovered, covered, lost }) => {
      if (gap.reason === 'refused') return excuses.mayRefuse(user, covered, gap.topics);
      if (lost === undefined) return excuses.mayForget;
      const excuse = excuses.mayLose(user, lost);
      return gap.exact ? excuse : (excuse ?? excuses.mayDoubtOlder(user, uncovered));
    });
    if (!this.accept(whyLost)) fail('no-needless-gap', 'is about messages that are still retained');
    this.keep(sink, gap.author, readings);
  }

  /** RESP has no gaps, so a client is disconnected instead. @param sinks its subscriptions. */
  checkDisconnect(user: User, sinks: readonly Sink[]): void {
    const { excuses, claims } = this;
    const mayHaveLost = (sink: Sink, author: User) => {
      const run = this.runsAt(author.address).indexOf(author);
      const starts = this.readingsOf(sink, author.address).map((one) => (one[run] as Place)[0]);
      const uncovered = author.published.slice(Math.min(...starts));
      const oldest = excuses.mayBeVague(sink, uncovered)
        ? uncovered[0]
        : uncovered.find((one) => claims.isAllowed(sink, one));
      if (oldest === undefined) return undefined;
      return (
        excuses.mayLose(user, oldest) ??
        excuses.mayDoubtOlder(user, uncovered) ??
        excuses.mayRefuse(user, [oldest], { [oldest.topic]: 1 })
      );
    };
    const authors = this.users.filter(({ address }) => address !== user.address);
    const found = sinks.flatMap((sink) =>
      authors.map((author) => mayHaveLost(sink, author) ?? this.mayHaveGuessedLate(sink, author)),
    );
    if (this.accept(found.find(Boolean) ?? (sinks.length > 0 && excuses.mayLoseTrack(user))))
      return;
    const names = sinks.map(({ name }) => name).join(', ') || 'a client without subscriptions';
    this.report('gaps-true', [user.peer], `${names} is disconnected, but has lost nothing`);
  }

  /** Sinks that have not heard of a message which a process connected to them has. */
  incomplete(): UnmetProperty[] {
    const living = this.users.filter(({ instance }) => !instance?.isDead);
    const graph = living.map(({ instance }) =>
      living.flatMap(({ address }, n) => (instance?.node.neighbors.get(address) ? n : [])),
    );
    const groups = connectedComponents(graph, [...living.keys()]).map((places) =>
      places.map((n) => living[n] as User),
    );
    const unmet = groups.flatMap((group) => {
      const isHeld = ({ author, receivers }: Publication) =>
        group.some((one) => one === author || receivers.includes(one));
      const processes = group.map(({ instance }) => instance);
      const isHandedOver = ({ author, isAccepted }: Publication) =>
        isAccepted && this.checker.handovers.isInherited('messages', author.instance, processes);
      const sinks = group.flatMap((user) => [...user.sinks]);
      const unreported = sinks.flatMap((sink) => this.unheard(sink, 'nothing-unreported', isHeld));
      if (unreported.length > 0) return unreported;
      const lost = sinks.flatMap((sink) => this.unheard(sink, 'handed-over', isHandedOver));
      if (lost.length > 0) return lost;
      const isKnown = (message: Publication) => this.isKnownTo(group, message);
      return sinks.flatMap((sink) => this.unheard(sink, 'nothing-unreported', isKnown));
    });
    if (unmet.length === 0) for (const group of groups) this.acceptSilentLosses(group);
    return unmet;
  }

  /** Whether a member of the group has heard of the message, or is the heir of one that has. */
  private isKnownTo(group: readonly User[], message: Publication): boolean {
    const { routes, handovers } = this.checker;
    const { author, calledMs, endedMs, isAccepted } = message;
    if (!isAccepted) return false;
    const toldMs = endedMs + noticeMs;
    // An author that closes tells its neighbors before it exits.
    const linkedMs = Math.min(toldMs, handovers.closedMsOf(author.instance));
    const wasTold = ({ station, instance }: User) =>
      handovers.closedMsOf(instance) > toldMs &&
      author.station.wasLinkedTo(station, calledMs - meetingMs, linkedMs) &&
      !routes.isHindered([author.station, station], calledMs - faultGraceMs, toldMs);
    const processes = group.map(({ instance }) => instance);
    return this.users.some(
      (one) => wasTold(one) && handovers.isInherited('messages', one.instance, processes),
    );
  }

  /** Counts the excuses for the promised messages of which a sink will never hear. */
  private acceptSilentLosses(group: readonly User[]): void {
    const processes = group.map(({ instance }) => instance);
    for (const sink of group.flatMap((user) => [...user.sinks])) {
      for (const author of this.users) {
        const run = this.runsAt(author.address).indexOf(author);
        const ends = this.readingsOf(sink, author.address).map((one) => (one[run] as Place)[1]);
        const [first] = this.promisedIn(sink, author, Math.max(...ends), Infinity);
        if (!first?.isAccepted) continue;
        const { handovers } = this.checker;
        this.accept(
          this.claims.mayMiss(sink, first) ??
            (author.station.stays
              ? 'holders-gone'
              : handovers.mayLose('messages', author.instance, processes)),
        );
      }
    }
  }

  private unheard(sink: Sink, property: Property, exists: (message: Publication) => boolean) {
    const addresses = new Map(this.users.map(({ address, peer }) => [address, peer]));
    return [...addresses].flatMap(([address, other]): UnmetProperty | [] => {
      const lacking = this.readingsOf(sink, address).map((reading) =>
        this.runsAt(address).flatMap((author, run) => {
          const end = author.published.findLastIndex(exists) + 1;
          return this.firstOwed(sink, author, reading[run] as Place, end) ?? [];
        }),
      );
      const message = lacking[0]?.[0];
      if (message === undefined || lacking.some((messages) => messages.length === 0)) return [];
      const found = `${sink.name} has neither ${message.name} nor a gap for it`;
      return {
        property: isHistory(sink, message) ? 'history-owed' : property,
        members: [sink.user.peer, other],
        found,
      };
    });
  }

  private firstOwed(sink: Sink, author: User, [, max]: Place, end: number) {
    return author.published.slice(max, end).find((one) => this.claims.isOwed(sink, one));
  }

  private promisedIn(sink: Sink, { published }: User, start: number, end: number): Publication[] {
    return published.slice(start, end).filter((one) => this.claims.isPromised(sink, one));
  }

  private accept(excuse: Excuse | undefined | false): boolean {
    return this.checker.excuses.accept(excuse);
  }

  /**
   * The gap ends at the earliest when enough messages could be meant, and at the latest before an
   * owed message that it does not count. If it fits nowhere, `min` is above `max`.
   */
  private placeAfter(sink: Sink, { published }: User, [min, max]: Place, gap: Gap): Place {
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
      if (index >= min && (!gap.exact || this.claims.isAllowed(sink, one))) take(unexplained, one);
      return unexplained.size === 0;
    });
    const beyond = published.findIndex(
      (one, index) => index >= max && this.claims.isOwed(sink, one) && !take(unused, one),
    );
    const end = beyond < 0 ? published.length : beyond;
    // A peer that has lost its position may count messages again that it has had.
    if (!gap.exact && this.excuses.mayForget && gap.missed <= published.length) return [min, end];
    return [last < 0 ? Number.POSITIVE_INFINITY : last + 1, end];
  }

  private runsAt(address: NodeId): User[] {
    return this.users.filter((one) => one.address === address);
  }

  private readingsOf(sink: Sink, address: NodeId): Reading[] {
    const runs = this.runsAt(address);
    const readings = this.readings.get(sink)?.get(address) ?? [[]];
    return readings.map((reading) => runs.map((_, run) => reading[run] ?? [0, 0]));
  }

  private keep(sink: Sink, address: NodeId, readings: readonly Reading[]): void {
    const distinct = new Map(readings.map((one) => [one.join(), one]));
    this.readings.getOrInsertComputed(sink, () => new Map()).set(address, [...distinct.values()]);
  }
}
