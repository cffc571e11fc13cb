/**
 * Checks the delivery promise: for each sink and each process of an author, the delivered messages
 * and the gaps add up to what the sink is owed, in order. `Claims` says what a sink is owed, and
 * `GapExcuses` says when a gap may replace that.
 *
 * It sees only what users see. A gap names an address, at which several processes may have run, so
 * the checker follows every reading of the events until a later event rules that reading out.
 *
 * Beside the exceptions in those two files, the checks have these:
 *
 * - Peers of a version without streams acknowledge nothing. If a plan has such peers, the handover
 *   of a closing peer's messages is not checked. A subscriber that started after an author may then
 *   also miss the first messages without a gap, or get them late.
 * - In random plans, a neighbor lies about where a stream begins only in an open network with TLS,
 *   because the peers of other networks believe their neighbors.
 */
import type { NodeId } from '@hearsay/common/address';
import type { Gap } from '@hearsay/common/api';
import type { SimulatedCluster } from '../cluster/simulated-cluster.js';
import { connectedComponents } from '../cluster/static-graph.js';
import { Claims } from './claims.js';
import { GapExcuses } from './gap-excuses.js';
import type { Property, ReportBreach, UnmetProperty } from './properties.js';
import type { SafetyChecker } from './safety-checker.js';
import type { Publication, Sink, User } from './user.js';

/**
 * The first message of an author that no event has covered. It is a range, since events need not
 * cover the messages that are not owed.
 */
type Place = readonly [min: number, max: number];
/** A place for each process that has run at one address. */
type Reading = readonly Place[];

export class SequenceChecker {
  /** All honest processes with streams that have ever run. */
  readonly users: User[] = [];
  private readonly report: ReportBreach;
  private readonly claims: Claims;
  private readonly excuses: GapExcuses;
  /** For each sink, by the address of the author. */
  private readonly readings = new WeakMap<Sink, Map<NodeId, Reading[]>>();

  constructor(
    private readonly cluster: SimulatedCluster,
    private readonly checker: Pick<SafetyChecker, 'report' | 'troubles' | 'handovers'>,
  ) {
    this.report = checker.report;
    this.claims = new Claims(cluster.plan, checker.troubles);
    this.excuses = new GapExcuses(cluster, checker, this.claims, this.users);
  }

  checkMessage(sink: Sink, message: Publication): void {
    const { author, name, receivers, index, topic } = message;
    const { user } = sink;
    const { guesses } = user;
    const fail = (property: Property, problem: string) =>
      this.report(property, [user.peer, author.peer], `${name} reaches ${sink.name} ${problem}`);
    const interval = sink.intervals.get(topic);
    if (interval === undefined) return fail('delivered-if-wanted', 'without a subscription');
    if (author === user) return;
    if (!receivers.includes(user)) receivers.push(user);
    const run = this.runsAt(author.address).indexOf(author);
    if (run < 0 || !this.users.includes(user)) return;
    // Behind an old relay, a peer cannot tell what an older author has published for it.
    const mayGuess = this.cluster.plan.agent?.old && user.startMs > author.startMs;
    if (mayGuess && !guesses.has(author)) guesses.set(author, index);
    if (index < (guesses.get(author) ?? 0)) return;
    // Repair may bring the plain gossip of an earlier process at the same address.
    if (topic === '' && author.address === user.address) return;
    if (message.isRefused || user.ignores(message) || author.address === user.address)
      return fail('in-order-or-gap', 'although it is not for this process');
    if (author.instance?.isDead || this.excuses.mayBeEvicted(message)) user.undated.add(author);
    if (this.claims.of(sink, message) === 'none') {
      const earlyMs = Math.round(interval.calledMs - message.endedMs);
      fail('begins-at-call', `although it was published ${earlyMs} ms before the subscription`);
    }
    if (!interval.firsts.has(author)) interval.firsts.set(author, index);
    const readings = this.readingsOf(sink, author.address);
    const skippedIn = (one: Reading) => this.firstOwed(sink, author, one[run] as Place, index);
    const fitting = readings.filter((one) => (one[run] as Place)[0] <= index && !skippedIn(one));
    const skipped = skippedIn(readings[0] as Reading)?.name;
    if (fitting.length === 0)
      return fail('in-order-or-gap', skipped ? `without ${skipped}` : 'too late');
    const next = fitting.map((one) => one.with(run, [index + 1, index + 1]));
    this.keep(sink, author.address, next);
  }

  checkGap(user: User, gap: Gap): void {
    if (!this.users.includes(user)) return;
    const [sink, { excuses }] = [user.program, this];
    const fail = (property: Property, problem: string) =>
      this.report(property, [user.peer], `${JSON.stringify(gap)} ${problem}`);
    if (gap.unknown) {
      user.unknownGapMs = this.cluster.simulator.nowMs;
      if (!excuses.mayLoseTrack) fail('gaps-true', 'comes although no table has overflowed');
      return;
    }
    const runs = this.runsAt(gap.author);
    const fitting = this.readingsOf(sink, gap.author).flatMap((reading) =>
      runs.flatMap((author, run) => {
        const place = reading[run] as Place;
        const [min, max] = this.placeAfter(sink, author, place, gap);
        const uncovered = author.published.slice(place[0]);
        return min <= max ? { author, uncovered, next: reading.with(run, [min, max]) } : [];
      }),
    );
    const total = Object.values(gap.topics).reduce((sum, count) => sum + count, 0);
    if (fitting.length === 0 || gap.missed < 1 || total !== (gap.exact ? gap.missed : 0))
      return fail('in-order-or-gap', 'does not fit the messages');
    if (Object.keys(gap.topics).some((topic) => !sink.intervals.has(topic)))
      fail('gaps-true', 'counts another topic');
    if (
      !gap.exact &&
      !fitting.some(({ uncovered }) => excuses.mayBeVague(sink, uncovered, gap.missed))
    )
      fail('gaps-true', 'is vaguer than it needs to be');
    const isRefusal = gap.reason === 'refused' && excuses.mayRefuse;
    const isNeedless = ({ author, uncovered }: (typeof fitting)[number]) =>
      excuses.isAvailable(author, uncovered) &&
      (gap.exact || !excuses.mayDoubtOlder(user, uncovered));
    if (!isRefusal && fitting.every(isNeedless))
      fail('no-needless-gap', 'is about messages that are still retained');
    this.keep(
      sink,
      gap.author,
      fitting.map(({ next }) => next),
    );
  }

  /** RESP has no gaps, so a client is disconnected instead. @param sinks its subscriptions. */
  checkDisconnect(user: User, sinks: readonly Sink[]): void {
    const { excuses, claims } = this;
    if (sinks.length > 0 && excuses.mayLoseTrack) return;
    const mayHaveLost = (sink: Sink, author: User) => {
      const run = this.runsAt(author.address).indexOf(author);
      const starts = this.readingsOf(sink, author.address).map((one) => (one[run] as Place)[0]);
      const uncovered = author.published.slice(Math.min(...starts));
      if (excuses.mayDoubtOlder(user, uncovered)) return true;
      const concerning = excuses.mayBeVague(sink, uncovered)
        ? uncovered
        : uncovered.filter((one) => claims.of(sink, one) !== 'none');
      return concerning.length > 0 && !excuses.isAvailable(author, concerning);
    };
    const authors = this.users.filter(({ address }) => address !== user.address);
    if (sinks.some((sink) => authors.some((author) => mayHaveLost(sink, author)))) return;
    const names = sinks.map(({ name }) => name).join(', ') || 'a client without subscriptions';
    this.report('gaps-true', [user.peer], `${names} is disconnected, but has lost nothing`);
  }

  /** Sinks that have not heard of a message which a process connected to them has. */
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
      const sinks = group.flatMap((user) => [...user.sinks]);
      const unreported = sinks.flatMap((sink) => this.unheard(sink, 'nothing-unreported', isHeld));
      if (unreported.length > 0) return unreported;
      return sinks.flatMap((sink) => this.unheard(sink, 'handed-over', isHandedOver));
    });
  }

  private unheard(sink: Sink, property: Property, exists: (message: Publication) => boolean) {
    const addresses = new Map(this.users.map(({ address, peer }) => [address, peer]));
    return [...addresses].flatMap(([address, other]): UnmetProperty | [] => {
      const lacking = this.readingsOf(sink, address).map((reading) =>
        this.runsAt(address).flatMap((author, run) => {
          const end = author.published.findLastIndex(exists) + 1;
          return this.firstOwed(sink, author, reading[run] as Place, end)?.name ?? [];
        }),
      );
      if (lacking.some((names) => names.length === 0)) return [];
      const found = `${sink.name} has neither ${lacking[0]?.[0]} nor a gap for it`;
      return { property, members: [sink.user.peer, other], found };
    });
  }

  private firstOwed(sink: Sink, author: User, [, max]: Place, end: number) {
    const start = Math.max(max, sink.user.guesses.get(author) ?? 0);
    return author.published.slice(start, end).find((one) => this.claims.of(sink, one) === 'owed');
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
      if (index >= min && (!gap.exact || this.claims.of(sink, one) !== 'none'))
        take(unexplained, one);
      return unexplained.size === 0;
    });
    const beyond = published.findIndex(
      (one, index) => index >= max && this.claims.of(sink, one) === 'owed' && !take(unused, one),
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
    const byAddress = this.readings.get(sink) ?? new Map<NodeId, Reading[]>();
    this.readings.set(sink, byAddress.set(address, [...distinct.values()]));
  }
}
