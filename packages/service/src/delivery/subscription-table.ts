/**
 * All subscriptions at this peer, and the rule for what each is owed.
 *
 * A subscription begins at one position of each author's stream, and ends at another. Its sink
 * gets exactly the matching messages in between, or a gap. The sinks are the program with its
 * handlers, the Redis clients, the monitors and the shell handlers.
 *
 * - It begins at the first matching message that may have been published after its call. Older
 *   subscriptions begin no later, so one serial for each stream says which have begun. That serial
 *   only grows, so no clock can cause a hole after the first message.
 * - It ends at the last message that its sink has been given, and takes none of these back. The
 *   messages on their way are dropped, unless another subscription replaces it (`Predecessors`).
 * - A pattern can begin earlier on the topics that its sink had covered before than on its others.
 *   The sink would otherwise lose messages, or get old ones.
 */

import type { Gap, TopicSelector } from '@hearsay/common/api';
import { sumOf } from '@hearsay/common/averages';
import { Fifo } from '@hearsay/common/fifo';
import type { TopicLimits } from '@hearsay/common/protocol/member-profile';
import type { ServiceContext } from '../context.js';
import { headroom, type Share } from '../memory/budget.js';
import { detached, memoryOfText } from '../text-memory.js';
import type { OwnTopics } from '../topic-lists/own-topics.js';
import { mayMatchStarts } from '../topic-lists/patterns.js';
import type { TopicIndex } from '../topic-lists/topic-index.js';
import { steps } from '../turn.js';
import { isPlainName, keyOf, nameOf, nameStartsOf, spellingOf } from '../wire/topic-key.js';
import { isPrefix, type Outline, outlineOf } from '../wire/topic-outline.js';
import { always, laterBy, type Moment, precedes } from './moment.js';
import { Predecessors } from './predecessors.js';
import { SelectorMap } from './selector-map.js';
import { type Follower, type Run, type Sink, type Subscription, sinkOfFollowers } from './sink.js';

/** A program that wants the history makes its subscriptions within this time after its start. */
const historySubscriptionMs = 5_000;

/** A message may be up to a second older than it seems, so this margin must be short. */
const recentMs = 500;

/** Each pattern is compared with each prefix of an outline, so their number needs a bound. */
const prefixesMax = 64;
const additionsMax = 1_024;
const listedKeysMax = 500;

const none: readonly never[] = [];

export class SubscriptionTable {
  readonly live = new SelectorMap<Subscription>();
  readonly followers = new Set<Follower>();
  /** The program counts as one subscriber, and gets its messages through its followers. */
  readonly program: Sink = sinkOfFollowers();
  /** The serial of the newest subscription. */
  serial = 0;
  revision = 0;
  private readonly predecessors = new Predecessors();
  /** The latest selectors on the topic list. They spare a large table a search through all. */
  private readonly additions = new Fifo<Pick<Subscription, 'selector' | 'version'>>();
  private readonly historyUntilMs: number;
  private readonly share: Share;

  /** @param topics are subscribed to from the start, like the patterns of the settings. */
  constructor(
    private readonly context: ServiceContext,
    private readonly own: OwnTopics,
    private readonly index: TopicIndex,
    topics: Readonly<Record<string, TopicLimits>> = {},
  ) {
    const { peer, memory } = context;
    this.share = memory.shares.subscriptions;
    const untilMs = peer.runtime.monotonicMs() + historySubscriptionMs;
    this.historyUntilMs = peer.settings.wantsHistory ? untilMs : -Infinity;
    const memoryOfAll = (all: readonly Subscription[]) =>
      sumOf(all, (one) => memoryOf(one, one === all[0]));
    this.share.owners.push(() => sumOf(this.live.lists, memoryOfAll));
    for (const [topic, limits] of Object.entries(topics))
      this.add(topic, this.program, undefined, limits, always);
    for (const pattern of peer.settings.patterns)
      this.add({ pattern }, this.program, undefined, {}, always);
  }

  // Changes

  /**
   * Without a detail, a second call for the same selector and sink returns the same subscription.
   * @param limits replace the program's limits for the topic.
   */
  subscribe<Detail>(
    selector: TopicSelector,
    sink: Sink<Detail>,
    detail: Detail,
    limits?: TopicLimits,
  ): Subscription<Detail> {
    this.context.turn.request(steps.subscriptions);
    return this.add(selector, sink, detail, limits, this.nextMoment());
  }

  private add<Detail>(
    given: TopicSelector,
    sink: Sink<Detail>,
    detail: Detail,
    limits: TopicLimits | undefined,
    moment: Moment,
  ): Subscription<Detail> {
    const all = this.live.get(given);
    const known = sameIn(all, sink, detail);
    if (known !== undefined) {
      this.changed(known, 0, limits);
      return known as Subscription<Detail>;
    }
    const selector = all[0]?.selector ?? copyOf(given);
    const { key = keyOf(selector), version = this.own.version + 1 } = all[0] ?? {};
    const one = { selector, key, sink, detail, version, isLeaving: false, ...moment };
    this.share.add(memoryOf(one, all.length === 0));
    const growth = this.addsSubscriber(one) ? 1 : 0;
    this.live.add(one);
    this.predecessors.newestSerials.set(sink, moment.serial);
    if (all.length === 0) this.additions.push({ selector, version });
    if (this.additions.length > additionsMax) this.additions.shift();
    this.changed(one, growth, limits);
    return one;
  }

  /** Says why a new subscription does not fit, if so. Clients leave some room to the program. */
  memoryProblem(selector: TopicSelector, sink: Sink, detail: unknown): string | undefined {
    const all = this.live.get(selector);
    const bytes = memoryOf({ selector, detail }, all.length === 0);
    if (this.share.fits(bytes + (sink === this.program ? 0 : headroom))) return undefined;
    if (sameIn(all, sink, detail) !== undefined) return undefined;
    const remedy = 'use fewer or shorter names, or give the peer more memory';
    return `this peer's memory for subscriptions is full: ${remedy}`;
  }

  markLeaving(subscription: Subscription): void {
    if (subscription.isLeaving) return;
    this.changed(subscription, -1);
    subscription.isLeaving = true;
    this.context.turn.request(steps.subscriptions);
  }

  end(subscription: Subscription): void {
    if (!this.live.delete(subscription)) return;
    this.share.add(-memoryOf(subscription, this.live.get(subscription.selector).length === 0));
    this.predecessors.ended.push(subscription);
    this.changed(subscription, this.addsSubscriber(subscription) ? -1 : 0);
    this.context.turn.request(steps.subscriptions);
  }

  /** A subscription that is made after this call follows the ended ones with a pause. */
  endTurn(): void {
    if (this.predecessors.ended.length > 0) this.predecessors.endTurn(this.live, this.serial);
  }

  /** Brings the topic list, from which the other members learn of the table, up to date. */
  private changed({ selector, key, sink }: Subscription, growth: number, limits?: TopicLimits) {
    const { own } = this;
    const all = this.live.get(selector);
    this.revision += 1;
    const { rate, size } = sink === this.program && growth < 0 ? {} : (limits ?? own.termsOf(key));
    const spelling = spellingOf(key, typeof selector === 'string' ? selector : selector.pattern);
    const terms = { rate, size, count: own.countOf(key) + growth, spelling };
    const isNews = all.length === 0 ? own.delete(key) : own.set(key, terms);
    if (isNews && sink === this.program) own.programVersion = own.version;
    this.index.setTerms(this.context.peer.selfId, key, { ...own.termsOf(key), count: undefined });
  }

  /** Whether a subscription counts as one more subscriber beside those in the table. */
  private addsSubscriber({ selector, sink, isLeaving }: Subscription): boolean {
    return sink === this.program ? !this.live.get(selector).some(this.isOfProgram) : !isLeaving;
  }

  private nextMoment(): Moment {
    const { runtime } = this.context.peer;
    const nowMs = runtime.monotonicMs();
    this.serial += 1;
    const monotonicMs = nowMs < this.historyUntilMs ? -Infinity : nowMs;
    return { serial: this.serial, monotonicMs, wallMs: runtime.wallMs() };
  }

  // Questions

  readonly isOfProgram = ({ sink }: Subscription): boolean => sink === this.program;

  /** The version of this peer's topic list at which a selector was last added. */
  get addedVersion(): number {
    return this.own.addedVersion;
  }

  /** The topics and patterns that have a subscriber. */
  get selectors(): TopicSelector[] {
    return this.live.lists.flatMap(
      (some) => some.find(({ isLeaving }) => !isLeaving)?.selector ?? [],
    );
  }

  /** The keys of all that the program gets, unless this peer has too many to list them often. */
  get programKeys(): string[] | undefined {
    if (this.own.size > listedKeysMax) return undefined;
    return ['', ...this.live.lists.flatMap((all) => all.find(this.isOfProgram)?.key ?? [])];
  }

  /** The name of a key, which for a hash is known only if it has a subscriber here. */
  nameOf(key: string): string | undefined {
    return nameOf(key, this.own.termsOf(key).spelling);
  }

  /** This leaves out prefixes, unknown hashes, and the keys that would take too long to match. */
  *matchAll(keys: Iterable<string>) {
    const { live } = this;
    for (const key of keys) {
      const hasTime = live.patterns.steps < 2 * this.context.peer.limits.matchingStepsMax;
      const name = hasTime && !isPrefix(key) ? this.nameOf(key) : undefined;
      if (key === '') yield { key, name: key, matching: none };
      else if (name !== undefined) yield { key, name, matching: live.matching(name) };
    }
  }

  /** The subscriptions that may match a topic of an outline, and that a version did not list. */
  within(outline: Outline, afterVersion = 0): Subscription[] {
    const found = new Set<Subscription>();
    const vague = new Set(outline);
    for (const { key, matching } of this.matchAll(outline)) {
      vague.delete(key);
      for (const one of matching) found.add(one);
    }
    if (vague.size > 0) {
      const mayMatch = selectorTestFor([...vague]);
      for (const all of this.listsAfter(afterVersion))
        if (all[0] && mayMatch(all[0])) for (const one of all) found.add(one);
    }
    return [...found].filter(({ version }) => version > afterVersion);
  }

  /** The subscriptions of at least those selectors that a version of the topic list lacked. */
  private listsAfter(version: number): (readonly Subscription[])[] {
    const { live, additions } = this;
    const lists = [];
    for (let at = additions.length - 1; at >= 0; at -= 1) {
      const added = additions.at(at) as Subscription;
      if (added.version <= version) return lists;
      lists.push(live.get(added.selector));
    }
    return live.lists;
  }

  /** Tells from when each subscription is owed the messages on a topic, or on an unknown one. */
  startsOn(topic: string | undefined): (subscription: Subscription) => Moment {
    this.endTurn();
    const startOf = this.predecessors.startsOn(topic);
    // What the program is owed without a handler also goes to the handlers that it adds later.
    const [plain] = (topic === undefined ? none : this.live.matching(topic))
      .filter((one) => this.isOfProgram(one) && one.detail === undefined)
      .sort((a, b) => a.serial - b.serial);
    return (one) => startOf(plain?.sink === one.sink && plain.serial < one.serial ? plain : one);
  }

  // Messages

  /**
   * Finds the subscriptions that are owed the next messages on a topic.
   * @param begunSerial the result of the stream's last run. Without a stream, all have begun.
   * @param published the latest moment at which the stream's author may have published them.
   */
  match(
    topic: Run['topic'],
    origin: Run['origin'],
    begunSerial = this.serial,
    published?: Moment,
  ): Run {
    const all = topic === undefined ? none : this.live.matching(topic);
    const run = { topic, messages: [], origin, begunSerial, owed: all, revision: this.revision };
    if (published === undefined || begunSerial === this.serial) return run;
    return all.every(({ serial }) => serial <= begunSerial) ? run : this.begin(run, published);
  }

  /** Lets the subscriptions begin that were made before the run was published. */
  private begin({ ...run }: Run, published: Moment): Run {
    const { owed: all, topic, begunSerial } = run;
    const startOf = this.startsOn(topic);
    for (const one of all) {
      const start = precedes(published, one) ? startOf(one) : one;
      if (start.serial > begunSerial && precedes(published, start)) continue;
      // A pattern that takes a recent message over begins on all its topics, so it sees no hole.
      const isJustBefore = !precedes(laterBy(recentMs, published), one);
      const beginsWhole = isJustBefore && typeof one.selector !== 'string';
      run.begunSerial = Math.max(run.begunSerial, (beginsWhole ? one : start).serial);
    }
    run.owed = this.owedOn(topic as string, run.begunSerial);
    return run;
  }

  /** The subscriptions that are owed a queued run by now. Handlers may have come and gone. */
  stillOwed(run: Run): readonly Subscription[] {
    if (run.revision === this.revision || run.topic === undefined) return run.owed;
    run.revision = this.revision;
    run.owed = this.owedOn(run.topic, run.begunSerial);
    return run.owed;
  }

  /** The present subscriptions that are owed a run with this topic and this `begunSerial`. */
  private owedOn(topic: string, begunSerial: number): readonly Subscription[] {
    const all = this.live.matching(topic);
    if (all.every(({ serial }) => serial <= begunSerial)) return all;
    const startOf = this.startsOn(topic);
    return all.filter((one) => startOf(one).serial <= begunSerial);
  }

  /** Whether `deliver` would call any sink. */
  hasSink(run: Run): boolean {
    for (const follower of this.followers) if (this.isFor(follower, run)) return true;
    return !run.owed.every(this.isOfProgram);
  }

  deliver(run: Run): void {
    const { owed } = run;
    for (const follower of this.followers) if (this.isFor(follower, run)) follower.receive(run);
    const only = owed[0];
    if (owed.length <= 1)
      return only?.sink === this.program ? undefined : only?.sink.receive(run, owed);
    const bySink = new Map<Sink, Subscription[]>();
    for (const one of owed) bySink.getOrInsert(one.sink, []).push(one);
    for (const [sink, subscriptions] of bySink) sink.receive(run, subscriptions);
  }

  /** @param gaps the gap of each sink that has one, and that of all sinks together. */
  report(gaps: ReadonlyMap<Sink | 'all', Gap>): void {
    for (const follower of this.followers) {
      const gap = gaps.get(follower.follows === 'all' ? 'all' : this.program);
      if (gap !== undefined) follower.gap(gap);
    }
    for (const [sink, gap] of gaps) if (sink !== 'all') sink.gap(gap);
  }

  private isFor({ follows, echo }: Follower, { topic, origin, owed }: Run): boolean {
    if (origin === 'program' && !echo) return false;
    if (topic === undefined) return true;
    return follows === 'all' ? owed.length > 0 : owed.some(this.isOfProgram);
  }
}

function sameIn(all: readonly Subscription[], sink: Sink, detail: unknown) {
  if (detail !== undefined) return undefined;
  return all.find((one) => one.sink === sink && one.detail === undefined);
}

function copyOf(selector: TopicSelector): TopicSelector {
  if (typeof selector === 'string') return detached(selector);
  return { pattern: detached(selector.pattern) };
}

/** The only subscription of a selector also pays for its name, and its place on the topic list. */
function memoryOf(
  { selector, detail }: Pick<Subscription, 'selector' | 'detail'>,
  isOnly: boolean,
) {
  const ownBytes = detail === undefined ? 150 : 400;
  if (!isOnly) return ownBytes;
  // The list's log repeats a name, and any name but a plain one is also kept in Base64.
  if (isPlainName(selector)) return ownBytes + 250 + Math.ceil(2.5 * `${selector}`.length);
  const [name, placeBytes] =
    typeof selector === 'string' ? [selector, 250] : [selector.pattern, 450];
  return ownBytes + placeBytes + memoryOfText(name) + 4 * Buffer.byteLength(name);
}

/** Tells by the entries' beginnings alone whether a selector may match a topic of an outline. */
function selectorTestFor(outline: Outline): (subscription: Subscription) => boolean {
  const startOf = (entry: string) => entry.replace('*', '');
  const keyStarts = new Set(outline.map(startOf));
  const lengths = [...new Set([...keyStarts].map(({ length }) => length))];
  const nameStarts = outlineOf(outline, prefixesMax).map(startOf).flatMap(nameStartsOf);
  return ({ selector, key }) =>
    typeof selector === 'string'
      ? lengths.some((length) => keyStarts.has(key.slice(0, length)))
      : mayMatchStarts(selector.pattern, nameStarts);
}
