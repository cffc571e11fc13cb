/**
 * Judges the subscriptions that change. Each is owed the matching posts that were published after
 * its call, or a gap, and has no hole from its first post on. It is not owed the posts that are
 * still on their way at its end. It gets nothing from long before its call, or after its end.
 *
 * A handler that overlaps or replaces another may *inherit* the earlier posts in the rooms that
 * both match. Such a post begins the subscription only for its own room.
 */
import { type Gap, type Line, patterns, roomOf, type Violation } from './history.js';

/** The promise is about one second, and a busy machine may add another. */
const earlyMsMax = 2_000;
/** A post of this age is too early for any subscription, so its time is forgotten. */
const memoryMs = 600_000;

class Member {
  isRunning = true;
  posted = 0;
  handedOver = 0;
  /** Its last line has ended this subscription, which its next line may replace. */
  justEnded: Subscription | undefined;
  /** By these times, its posts had been published. */
  readonly postedAt = new Map<number, number>();
  readonly subscriptions = new Map<number, Subscription>();
  /** The last post of each author that any of its handlers has got. */
  readonly arrived = new Map<Member, number>();
  /** When it has last taken each running author for dead, which ends their connection. */
  readonly lostAt = new Map<Member, number>();

  constructor(
    readonly name: string,
    readonly address: string,
  ) {}
}

class Subscription {
  /** How many posts each author had when the call returned. */
  owedFrom: Map<Member, number> | undefined;
  readonly next = new Map<Member, number>();
  readonly gaps: Gap[] = [];
  /** The posts that it has gone past, which its gaps must cover. */
  readonly skipped = new Map<Member, number[]>();

  /** For each author, the rooms in which its posts so far have begun the subscription. */
  readonly begun = new Map<Member, ReadonlySet<string>>();

  constructor(
    readonly call: Line & { is: 'subscribing' },
    readonly inherited: readonly string[],
  ) {}

  get name(): string {
    const { by, sink, id, selector } = this.call;
    return `${sink} ${id} of ${by} on ${selector}`;
  }

  get rooms(): readonly string[] {
    return patterns[this.call.selector] ?? [this.call.selector];
  }

  matches(number: number): boolean {
    return this.rooms.includes(roomOf(number));
  }

  lackingBefore(author: Member, end: number): number[] {
    const owedFrom = this.owedFrom ? (this.owedFrom.get(author) ?? 0) : end;
    const from = this.next.get(author) ?? owedFrom;
    const isOwed = (one: number) =>
      one >= owedFrom ? this.matches(one) : this.begun.get(author)?.has(roomOf(one));
    const numbers = Array.from({ length: end - from }, (_, index) => from + index);
    return [...(this.skipped.get(author) ?? []), ...numbers.filter(isOwed)];
  }

  lossesBefore(author: Member, end: number): Violation[] {
    const gaps = this.gaps.filter((gap) => gap.unknown || gap.author === author.address);
    const told: Record<string, number> = {};
    let vague = 0;
    for (const { exact, unknown, missed, topics } of gaps) {
      if (!exact) vague += unknown ? Number.POSITIVE_INFINITY : missed;
      for (const [room, count] of Object.entries(topics)) told[room] = (told[room] ?? 0) + count;
    }
    const untold = this.lackingBefore(author, end).filter((number) => {
      const left = told[roomOf(number)] ?? 0;
      told[roomOf(number)] = left - 1;
      return left <= 0;
    });
    if (untold.length <= vague) return [];
    const posts = `${untold.length} posts from ${author.name}#${untold[0]} on`;
    const text = `${this.name} lacks ${posts}, with the gaps ${JSON.stringify(gaps)}`;
    return [{ rule: 'lost', text }];
  }
}

export class RoomChecker {
  private readonly members = new Map<string, Member>();
  private faultAt: number | undefined;
  /** A fault may have delayed the frames that were sent until then, which hides their age. */
  private disturbedUntil = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly report: (...violations: Violation[]) => void,
    private readonly count: (what: string) => void,
  ) {}

  add(fact: Line): void {
    const { is, at, by } = fact;
    if (is === 'starting') this.members.set(by, new Member(by, fact.address));
    else if (is === 'cut' || is === 'frozen') this.faultAt = at;
    else if (is === 'stalled') this.disturbedUntil = Math.max(this.disturbedUntil, at);
    else if (is === 'healed') {
      // TCP doubles its pauses, so a connection can stay silent for as long again.
      this.disturbedUntil = Math.max(this.disturbedUntil, 2 * at - (this.faultAt ?? at));
      this.faultAt = undefined;
    } else if (is === 'settled') this.forgetBefore(at - memoryMs);
    const member = this.members.get(by);
    if (member) this.follow(member, fact);
  }

  /** The member's posts so far must survive its end. */
  handedOver(name: string): void {
    const member = this.members.get(name);
    if (member) member.handedOver = member.posted;
  }

  /** What the present subscriptions would lack if the round ended now. */
  *unsettled(): Iterable<Violation> {
    for (const member of this.members.values()) {
      for (const one of member.subscriptions.values()) {
        if (!one.owedFrom) yield { rule: 'lost', text: `${one.name} is not confirmed` };
        for (const author of this.members.values()) {
          const end = author.isRunning ? author.posted : author.handedOver;
          // Without `echo`, only Redis clients get the posts of their own peer.
          if (author !== member || one.call.sink === 'redis') yield* one.lossesBefore(author, end);
        }
      }
    }
  }

  private follow(member: Member, fact: Line): void {
    const { subscriptions, justEnded } = member;
    const subscription = 'id' in fact ? subscriptions.get(fact.id) : undefined;
    member.justEnded = fact.is === 'unsubscribed' ? subscription : undefined;
    switch (fact.is) {
      case 'post':
        for (let left = fact.count; left > 0; left--)
          member.postedAt.set(member.posted++, Number.POSITIVE_INFINITY);
        break;
      case 'posted':
        for (let back = fact.count; back > 0; back--)
          member.postedAt.set(member.posted - back, fact.at);
        break;
      case 'subscribing': {
        const inherited = [...subscriptions.values(), justEnded].flatMap((one) =>
          fact.sink === 'handler' && one?.call.sink === 'handler' ? one.rooms : [],
        );
        subscriptions.set(fact.id, new Subscription(fact, inherited));
        break;
      }
      case 'subscribed':
        if (subscription)
          subscription.owedFrom = new Map([...this.members.values()].map((m) => [m, m.posted]));
        break;
      case 'heard':
        if (subscription) this.hear(member, subscription, fact.author, fact.number);
        else this.report({ rule: 'ended', text: `sink ${fact.id} of ${fact.by} is still called` });
        break;
      case 'gap':
        for (const one of subscriptions.values())
          if (one.call.sink === 'handler') one.gaps.push(fact);
        break;
      case 'unsubscribed':
      case 'disconnected':
        if (subscription?.call.sink === 'handler')
          for (const [author, last] of member.arrived)
            this.report(...subscription.lossesBefore(author, last));
        subscriptions.delete(fact.id);
        break;
      case 'dead': {
        const author = this.members.get(fact.name);
        if (author?.isRunning) member.lostAt.set(author, fact.at);
        break;
      }
      case 'closed':
      case 'killed':
        member.isRunning = false;
        subscriptions.clear();
    }
  }

  private hear(member: Member, subscription: Subscription, name: string, number: number): void {
    const { call, next, skipped, begun } = subscription;
    const author = this.members.get(name);
    const got = `${subscription.name} got ${name}#${number}`;
    if (!author || number >= author.posted || !subscription.matches(number))
      return this.report({ rule: 'invented', text: `${got}, which was not published for it` });
    if (number < (next.get(author) ?? 0))
      return this.report({ rule: 'order', text: `${got} again, or after a later post` });
    const postedAt = author.postedAt.get(number) ?? Number.NEGATIVE_INFINITY;
    const earlyMs = call.at - postedAt;
    const isInherited = subscription.inherited.includes(roomOf(number));
    if (!isInherited && earlyMs > earlyMsMax && !this.mayBeDelayed(member, author, postedAt))
      this.report({ rule: 'early', text: `${got} from ${earlyMs} ms before its call` });
    const losses = subscription.lossesBefore(author, number);
    this.report(...losses);
    if (losses.length === 0) skipped.set(author, subscription.lackingBefore(author, number));
    next.set(author, number + 1);
    const rooms = isInherited ? [...(begun.get(author) ?? []), roomOf(number)] : subscription.rooms;
    begun.set(author, new Set(rooms));
    if (call.sink === 'handler') member.arrived.set(author, number);
    this.count(`heard-by-${call.sink}`);
  }

  /** The frames that a connection has held up end with it, and the next frames have true ages. */
  private mayBeDelayed({ lostAt }: Member, author: Member, postedAt: number): boolean {
    if (postedAt < (lostAt.get(author) ?? Number.NEGATIVE_INFINITY)) return false;
    return this.faultAt !== undefined || postedAt <= this.disturbedUntil;
  }

  private forgetBefore(oldestAt: number): void {
    for (const { postedAt } of this.members.values())
      for (const [number, at] of postedAt) if (at < oldestAt) postedAt.delete(number);
  }
}
