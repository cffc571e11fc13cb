/**
 * What the simulated users have really done: their processes, their messages and their sinks. The
 * oracle compares the events of the peers with this record.
 */
import type { NodeId } from '@hearsay/common/address';
import type { Tags, TopicSelector } from '@hearsay/common/api';
import type { Agent } from '@hearsay/service/agent';
import type { PeerMember } from '../cluster/cluster-member.js';
import type { Station } from './routes.js';

/** Validators ignore the messages that begin with this word. */
export const spam = 'spam';

/** One process of a peer, as author and as subscriber. Times are virtual milliseconds. */
export class User {
  readonly peer: PeerMember;
  readonly instance: PeerMember['instance'];
  readonly address: NodeId;
  readonly startMs: number;
  readonly program = new Sink(this, 'the program');
  /** The program, and the present subscriptions of the Redis clients. */
  readonly sinks = new Set([this.program]);
  /** When one of its sinks last made a subscription that matches each topic. */
  readonly subscribedMs = new Map<string, number>();
  /**
   * The authors whose messages it may be unable to date. `DatingMonitor` has found a reason, or
   * one of their messages has arrived when they no longer had it.
   */
  readonly undated = new Set<User>();
  /** The authors of which it has received a message. */
  readonly heard = new Set<User>();
  /** The index at which it may have guessed that an author's stream begins, or else 0. */
  readonly guesses = new Map<User, number>();
  /** Whether it remembers messages of an earlier process, which it must not deliver again. */
  readonly remembers: boolean;
  readonly published: Publication[] = [];
  /** When it was last told of a gap of unknown size, which covers all earlier messages. */
  unknownGapMs = -1;
  /** When it was last told of a gap in the messages of each author. */
  readonly gapMs = new Map<NodeId, number>();
  tags: Tags = {};

  /**
   * @param validates whether it has validators, which ignore spam.
   * @param allTopics all topics of the run.
   */
  constructor(
    readonly station: Station,
    readonly agent: Agent,
    readonly validates: boolean,
    readonly allTopics: readonly string[],
  ) {
    const { peer, instance, address, startMs } = station;
    [this.peer, this.instance, this.address, this.startMs] = [peer, instance, address, startMs];
    this.remembers = (peer.peerStore?.messages.length ?? 0) > 0;
    this.program.begin('', this.startMs);
  }

  /** In one turn, the program ends each of these subscriptions if it has it, or else begins it. */
  toggle(selectors: readonly TopicSelector[], nowMs: number): void {
    const present = new Set(this.program.selectors);
    for (const selector of selectors) {
      if (present.delete(selector)) this.agent.unsubscribe(selector);
      else if (this.agent.subscribe(selector).ok) {
        present.add(selector);
        this.noteSubscription(selector, nowMs);
      }
    }
    this.program.select([...present], nowMs);
  }

  noteSubscription(selector: TopicSelector, nowMs: number): void {
    // A pattern that matches no topic can still match an outline, by the beginning of its text.
    if (typeof selector !== 'string') this.subscribedMs.set(selector.pattern, nowMs);
    for (const topic of this.allTopics)
      if (matches(selector, topic)) this.subscribedMs.set(topic, nowMs);
  }

  /**
   * Whether an outline of this author's topics may cover a topic. To fit into `entriesMax` entries,
   * an outline keeps only the beginnings of the topics, or in the end covers all topics.
   */
  mayOutline(topic: string, entriesMax: number): boolean {
    const topics = new Set(this.published.map((one) => one.topic));
    if (topics.size <= entriesMax) return topics.has(topic);
    const initials = new Set(topics.values().map((one) => one.charAt(0)));
    return initials.size > entriesMax || initials.has(topic.charAt(0));
  }

  ignores({ name }: Publication): boolean {
    return this.validates && name.startsWith(spam);
  }
}

/** The message gets its number between the call of `publish` and the end of that call. */
export class Publication {
  endedMs = Number.POSITIVE_INFINITY;
  isRefused = false;
  isAccepted = false;
  readonly receivers: User[] = [];
  /** Its place among the messages of its author. */
  readonly index: number;

  /** @param topic empty for none. */
  constructor(
    readonly name: string,
    readonly author: User,
    readonly topic: string,
    readonly calledMs: number,
    readonly bytes: number,
  ) {
    this.index = author.published.length;
  }
}

export interface Interval {
  readonly calledMs: number;
  /** The call of an interval whose messages this one may take over, or else `calledMs`. */
  readonly earliestCallMs: number;
  /** The index of its first message from each author. The topics of one call share this table. */
  readonly firsts: Map<User, number>;
}

/**
 * A program, or one subscription of a Redis client. A sink has an interval for each topic that it
 * covers, which lasts for as long as any of its selectors matches the topic after each turn.
 */
export class Sink {
  selectors: readonly TopicSelector[] = [];
  /** By topic, where `''` stands for no topic. */
  readonly intervals = new Map<string, Interval>();
  private readonly ended = new Map<string, Interval & { endedMs: number }>();

  /** @param name how a breach names the sink. */
  constructor(
    readonly user: User,
    readonly name: string,
  ) {}

  /** Takes the selectors that the sink has after a turn, oldest first. */
  select(selectors: readonly TopicSelector[], nowMs: number): void {
    this.selectors = selectors;
    const firstsOfCalls = selectors.map(() => new Map<User, number>());
    for (const topic of this.user.allTopics) {
      const firsts = firstsOfCalls[selectors.findIndex((one) => matches(one, topic))];
      if (firsts === undefined) this.end(topic, nowMs);
      else if (!this.intervals.has(topic)) this.begin(topic, nowMs, firsts);
    }
  }

  begin(topic: string, calledMs: number, firsts = new Map<User, number>()): void {
    this.intervals.set(topic, { calledMs, earliestCallMs: calledMs, firsts });
    const former = this.ended.get(topic);
    // The peer may have seen two calls of the same millisecond in one turn.
    if (former?.endedMs === calledMs) this.mayContinue(topic, former);
  }

  /** The topic may begin where another interval began, and so before the others of its call. */
  mayContinue(topic: string, other: Interval): void {
    const interval = this.intervals.get(topic);
    if (interval === undefined) return;
    const earliestCallMs = Math.min(interval.earliestCallMs, other.earliestCallMs);
    this.intervals.set(topic, { ...interval, earliestCallMs, firsts: new Map() });
  }

  private end(topic: string, endedMs: number): void {
    const interval = this.intervals.get(topic);
    if (interval !== undefined) this.ended.set(topic, { ...interval, endedMs });
    this.intervals.delete(topic);
  }
}

/** The oracle must not rely on the matcher under test. Its patterns have only `*` and `?`. */
export function matches(selector: TopicSelector, topic: string): boolean {
  if (typeof selector === 'string') return selector === topic;
  const source = selector.pattern.replaceAll('?', '.').replaceAll('*', '.*');
  return new RegExp(`^${source}$`).test(topic);
}
