/**
 * Checks the delivery promise: for each process of a subscriber and of an author, the delivered
 * messages and the gaps add up to what the author has published for the subscriber, in order.
 *
 * It sees only what users see. A gap names an address, at which several processes may have run, so
 * the checker follows every reading of the events until a later event rules that reading out.
 */
import type { NodeId } from '@hearsay/common/address';
import type { Gap, Tags } from '@hearsay/common/api';
import type { Agent } from '@hearsay/service/agent';
import type { PeerMember } from '../cluster/cluster-member.js';
import type { SimulatedCluster } from '../cluster/simulated-cluster.js';
import { connectedComponents } from '../cluster/static-graph.js';
import { mayCauseTimeouts } from '../faults/fault-injector.js';
import { faultScheduleOf } from '../plans/fault-schedule.js';
import type { ReportBreach, UnmetProperty } from './properties.js';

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

/** Milliseconds by which a message may precede a subscriber's start. */
const earlyMsMax = 2_000;

export class SequenceChecker {
  /** All honest processes with streams that have ever run. */
  readonly users: User[] = [];
  private readonly earlyMs: number;
  /** Whether every message stays available for as long as its author runs. */
  private readonly keepsAll: boolean;

  constructor(
    private readonly cluster: SimulatedCluster,
    private readonly report: ReportBreach,
  ) {
    const { plan, simulator } = cluster;
    const { old, lie, busyMs, settings: { retentionBytes, retentionMs } = {} } = plan.agent ?? {};
    // A new peer begins where its first source is, and almost any trouble can leave that behind.
    const isCalm = !(old || lie || busyMs || mayCauseTimeouts(simulator.options));
    const delays = faultScheduleOf(plan).filter(({ kind }) => plan.graph || kind !== 'crash');
    this.earlyMs = isCalm && delays.length === 0 ? earlyMsMax : Infinity;
    // The default retention outlasts two minutes of faults and the recovery.
    this.keepsAll = !(retentionBytes || retentionMs || old) && plan.forMs <= 120_000;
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
    const runs = this.runsAt(gap.author);
    const readingsWith = (authors: readonly User[]) =>
      this.readingsOf(user, gap.author).flatMap((reading) =>
        authors.flatMap((author) => {
          const run = runs.indexOf(author);
          const [min, max] = this.placeAfter(user, author, reading[run] as Place, gap);
          return min <= max ? [reading.with(run, [min, max])] : [];
        }),
      );
    const fitting = readingsWith(runs);
    const found = JSON.stringify(gap);
    const total = Object.values(gap.topics).reduce((sum, count) => sum + count, 0);
    if (fitting.length === 0 || gap.missed < 1 || total !== (gap.exact ? gap.missed : 0))
      return this.report('in-order-or-gap', [user.peer], `${found} does not fit the messages`);
    const isRefusal = gap.reason === 'refused' && this.users.some((one) => one.validates);
    // An author that was told to leave sends nothing more, though its process lasts a moment.
    const ended = runs.filter((one) => one.instance?.isDead || one.peer.changedAtMs > one.startMs);
    if (this.keepsAll && !isRefusal && readingsWith(ended).length === 0)
      this.report('no-needless-gap', [user.peer], found);
    this.keep(user, gap.author, fitting);
  }

  /** Processes that have not heard of a message which a process connected to them has. */
  incomplete(): UnmetProperty[] {
    const { cluster } = this;
    const living = this.users.filter(({ instance }) => !instance?.isDead);
    const graph = living.map(({ instance }) =>
      living.flatMap(({ address }, n) => (instance?.node.neighbors.get(address) ? n : [])),
    );
    return connectedComponents(graph, [...living.keys()]).flatMap((places) => {
      const group = places.map((n) => living[n] as User);
      const isHeld = ({ author, receivers }: Publication) =>
        group.some((one) => one === author || receivers.includes(one));
      return group.flatMap((user) =>
        cluster.peers.flatMap((other): UnmetProperty | [] => {
          const lacking = this.readingsOf(user, other.id).map((reading) =>
            this.runsAt(other.id).flatMap((author, run) => {
              const end = author.published.findLastIndex(isHeld) + 1;
              return this.firstOwed(user, author, reading[run] as Place, end)?.name ?? [];
            }),
          );
          if (lacking.some((names) => names.length === 0)) return [];
          const found = `it has neither ${lacking[0]?.[0]} nor a gap for it`;
          return { property: 'nothing-unreported', members: [user.peer, other], found };
        }),
      );
    });
  }

  /** Whether a process must hear of a message, may hear of it, or must not. */
  private claimOf(user: User, message: Publication): 'owed' | 'allowed' | 'none' {
    const { topic, calledMs, endedMs, isRefused, name, author } = message;
    if (isRefused || author.address === user.address || endedMs < user.startMs - this.earlyMs)
      return 'none';
    if (calledMs <= (user.changedMs.get(topic) ?? -1)) return 'allowed';
    if (topic !== '' && !user.topics.has(topic)) return 'none';
    const isIgnored = user.validates && name.startsWith(spam);
    return calledMs <= user.startMs || isIgnored ? 'allowed' : 'owed';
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
    return [last < 0 ? Number.POSITIVE_INFINITY : last + 1, beyond < 0 ? published.length : beyond];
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
