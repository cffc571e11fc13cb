/** Chooses the one neighbor from which this peer takes a stream, by the rules in streams.ts. */

import { Backoff } from '@hearsay/common/backoff';
import type { Timer } from '@hearsay/common/node/timers';
import type { HostContext } from '../host-context.js';
import { invariant } from '../invariant.js';
import type { Link } from '../link/link.js';
import type { Links } from '../link/links.js';
import type { Note } from '../wire/stream-message.js';
import type { AbsentMembers } from './absent-members.js';
import { linkToAuthorOf, processAt } from './authors.js';
import { Stream } from './stream.js';
import type { Transfers } from './transfers.js';

/** What the sources of all streams share. */
export interface SourceParts {
  readonly peer: HostContext;
  readonly links: Links;
  readonly transfers: Transfers;
  readonly absent: AbsentMembers;
  /** When this peer has started. */
  readonly startMs: number;
}

/** A stream of another process. */
export interface KnownStream {
  readonly stream: Stream;
  readonly source: Source;
}

/** What a neighbor has said about the stream, and how well it has served. */
export interface Supplier {
  readonly link: Link;
  /**
   * Whether it had the author's address at its last note, and nothing showed it to be a successor.
   * Its start can show that (authors.ts), and so can a note that seeks a source. An author's
   * handover sends a seeking note too, but takes it back at once.
   */
  isAuthor: boolean;
  first: number;
  last: number;
  /** The times that it was asked in vain since it last brought a batch. */
  failures: number;
  failedMs: number;
  /** It cannot send this message without loss. */
  lacks: number | undefined;
  lackedMs: number;
  /** When it was last asked for the messages from `since` up to `before`. */
  backfilled?: { readonly since: number; readonly before: number; readonly atMs: number };
}

/** A request for the messages from `since` up to the log. */
interface BackfillRequest {
  readonly since: number;
  mayAsk(link: Link): boolean;
  /** Whether all neighbors are asked, and again and again, since each can ask its own neighbors. */
  readonly searches: boolean;
}

type SourceState =
  /** No neighbor sends the stream. Each says at once when it has more than this peer. */
  | { readonly kind: 'seeking' }
  /** One neighbor sends each batch as soon as it has it. */
  | { readonly kind: 'following'; readonly from: Supplier }
  /** No neighbor had the message `at`, so this one goes on past what it lacks or has refused. */
  | { readonly kind: 'skipping'; readonly from: Supplier; readonly at: number }
  /** The neighbor sends the messages before the log into a copy of the stream. */
  | {
      readonly kind: 'backfilling';
      readonly from: Supplier;
      readonly older: Stream;
      readonly since: number;
      /** The source that has made way for this neighbor. */
      readonly former: Link | undefined;
    }
  /** This peer has discarded data of that neighbor, so the transfer must begin anew. */
  | { readonly kind: 'interrupted'; readonly from: Supplier };

/** How long a peer that is behind has been patient. */
interface Wait {
  /** The source has sent too slowly since then, and is replaced after that time. */
  slow?: { readonly sinceMs: number; readonly forMs: number };
  /** No neighbor has the next message of an author that has ended, so the members are probed. */
  search?: { readonly sinceMs: number; readonly isOver: boolean };
}

const untried = { failures: 0, failedMs: -Infinity, lacks: undefined, lackedMs: -Infinity };
const allHistoryMs = Number.MAX_SAFE_INTEGER;
/** A source that sends this many bytes a second is slow, and one that sends fewer has stalled. */
const slowBytesPerSecondMin = 400;
/** The narrow link may be this peer's own, so a slow source is replaced rarely, and ever less. */
const slowSourceMs = 20_000;

/** A neighbor that has said nothing of loss gets two tries before loss is accepted from another. */
const lossPenalty = 1.5;
/** The author gets about as long as TCP needs to recover from a cut that is no death. */
const authorTriesMax = 5;

export class Source {
  private readonly suppliers = new Map<Link, Supplier>();
  /** Invariants: its neighbor is one of the suppliers, and a backfill always has the timer set. */
  private state: SourceState = { kind: 'seeking' };
  /** Invariant: this follows from the state. It is stored because each batch needs it. */
  private selecting: Link | undefined;
  /** Whether the other neighbors were told that this peer has its present source. */
  private announcement: 'due' | 'sent' = 'due';
  /** The bytes of new batches that have arrived. Invariant: this only grows. */
  private bytes = 0;
  /** What this peer had when it last set the timer, and for how long it has set it. */
  private watched = { last: 0, bytes: 0, heardBytes: 0, isHeldBack: false, ms: 0 };
  /** This is set while the peer is behind. Invariant: it ends when no neighbor is ahead. */
  private wait: Wait = {};
  /** When this peer first asked for the stream. Invariant: once set, it never changes. */
  private firstAskedMs: number | undefined;
  /** The author has left. What no other member has up to this message is lost. */
  private end: { readonly last: number; readonly giveUp: () => void } | undefined;
  private readonly peer: HostContext;
  private readonly patience: Backoff;
  private readonly timer: Timer;

  /**
   * @param earliestMs no neighbor is asked before this time.
   * @param onBackfilled is called when a backfill has ended, with or without the older messages.
   */
  constructor(
    private readonly parts: SourceParts,
    private readonly stream: Stream,
    private readonly earliestMs: number,
    private readonly onBackfilled: () => void,
  ) {
    this.peer = parts.peer;
    const { limits, timers } = parts.peer;
    this.patience = new Backoff(limits.sourceTimeoutMs, limits.sourceTimeoutMsMax);
    this.timer = timers.create(() => this.check());
  }

  /** The last message that any neighbor has named. */
  get knownLast(): number {
    let last = this.end?.last ?? 0;
    for (const supplier of this.suppliers.values()) last = Math.max(last, supplier.last);
    return last;
  }

  get current(): Supplier | undefined {
    return this.state.kind === 'seeking' ? undefined : this.state.from;
  }

  get isBackfilling(): boolean {
    return this.state.kind === 'backfilling';
  }

  get hasSupplier(): boolean {
    return this.suppliers.size > 0;
  }

  /** Whether a neighbor sends the stream, or is its author and so is about to. */
  get isExpected(): boolean {
    const { links } = this.parts;
    if (this.current !== undefined) return true;
    return !!links.to(this.stream.author) && processAt(links, this.stream) !== 'successor';
  }

  /** The link to the author, if that is the source and may leave messages out. */
  get selectingAuthor(): Link | undefined {
    return this.selecting;
  }

  get isAnnounced(): boolean {
    return this.announcement === 'sent';
  }

  announced(): void {
    this.announcement = 'sent';
  }

  private enter(state: SourceState): void {
    this.state = state;
    const { current } = this;
    const selects = current?.isAuthor === true;
    this.selecting = selects && this.peer.settings.overlay === 'mesh' ? current.link : undefined;
  }

  private addSupplier(link: Link): Supplier {
    const supplier = { ...untried, link, isAuthor: false, first: 0, last: 0 };
    this.suppliers.set(link, supplier);
    return supplier;
  }

  noted(link: Link, [, first, last, isSeeking]: Note): void {
    const { runtime, limits } = this.peer;
    const supplier = this.suppliers.get(link) ?? this.addSupplier(link);
    const hasAddress = link.neighbor.id === this.stream.author;
    const mayBeAuthor = hasAddress && processAt(this.parts.links, this.stream) !== 'successor';
    Object.assign(supplier, { first, last, isAuthor: mayBeAuthor && !isSeeking });
    if (hasAddress) this.enter(this.state);
    // A neighbor that has the older messages is better than one that must ask for them itself.
    const asked = this.isBackfilling ? this.current : undefined;
    if (asked && !this.hasOlder(asked) && this.hasOlder(supplier) && this.isUnasked(supplier))
      this.replace();
    const isForgiven = runtime.monotonicMs() - supplier.failedMs > limits.sourceTimeoutMsMax;
    const isAuthor = supplier.isAuthor && isForgiven;
    const isAhead = this.isAhead(supplier);
    if (isAuthor && last > 0 && !isAhead) this.stream.settle();
    // A source that is sending writes no notes, so this one has stopped, or was not asked yet.
    const mayTake = this.current === supplier ? isAhead : this.current === undefined && isAhead;
    const isBetter = isAuthor && this.current !== supplier && last > 0;
    if ((mayTake || isBetter) && !this.lacksNext(supplier)) this.take(supplier);
    // The author may only have put off telling its position.
    else if (isAhead && !this.timer.isSet)
      this.selectingAuthor?.send({ type: 'retell', stream: this.stream.key });
    this.watch();
  }

  /** The neighbor has stopped at a message that it does not have, or has refused. */
  lacked(link: Link): void {
    const supplier = this.suppliers.get(link);
    if (supplier === undefined || supplier !== this.current) return;
    const isNews = !this.lacksNext(supplier);
    supplier.lacks = this.stream.position.next;
    supplier.lackedMs = this.nowMs;
    this.replace();
    // The timer has grown for a silent source, but now all neighbors have answered.
    const { sourceTimeoutMs } = this.peer.limits;
    if (isNews && this.current === undefined && this.watched.ms > sourceTimeoutMs)
      this.timer.after(sourceTimeoutMs);
  }

  removed(link: Link): void {
    const supplier = this.suppliers.get(link);
    this.suppliers.delete(link);
    if (supplier !== undefined && supplier === this.current) this.replace();
  }

  endsAt(next: number, giveUp: () => void): void {
    this.end = { last: next - 1, giveUp };
    this.watch();
  }

  brought(link: Link, bytes: number): void {
    this.bytes += bytes;
    const { current } = this;
    if (current?.link !== link) return;
    current.failures = 0;
    if (this.state.kind === 'interrupted') this.enter({ kind: 'following', from: current });
  }

  /** The neighbor has shown that it has the messages up to this one. */
  brings(link: Link, last: number): void {
    const { current } = this;
    if (current?.link === link) current.last = Math.max(current.last, last);
  }

  dropped(link: Link, last: number): void {
    if (this.current?.link !== link || this.state.kind === 'backfilling') return;
    this.enter({ kind: 'interrupted', from: this.current });
    this.brings(link, last);
    this.watch();
  }

  /**
   * Decides whether the neighbor may leave out the next messages, and otherwise asks another one.
   * Each loss is decided anew, unless the other neighbors have just refused messages as well.
   */
  acceptLoss(link: Link, cause: 'refused' | 'missing'): boolean {
    const { state, stream, current } = this;
    if (current?.link !== link) return false;
    const sinceMs = this.nowMs - this.peer.limits.sourceTimeoutMsMax;
    const mayHave = (one: Supplier) =>
      one !== current &&
      one.first <= stream.position.next &&
      (cause === 'missing' || Math.max(one.lackedMs, one.failedMs) < sinceMs);
    const isLastResort =
      state.kind === 'skipping' &&
      (state.at === stream.position.next || !this.ranked().some(mayHave));
    if (isLastResort && cause === 'missing') this.searchHolders();
    if (isLastResort && (cause === 'refused' || this.mayGiveUp())) return true;
    this.seek(link);
    this.lacked(link);
    return false;
  }

  /**
   * An author that ends may have handed its messages to a single member, which this peer has not
   * met yet, or which is frozen or cut off. So each member gets the chance to say that it has them.
   * Without a link to the author's own process, this peer cannot be sure that it has not ended.
   * An author names its stream on each new link, so a process that has not done so is no proof.
   * Outside of a mesh, a neighbor that is ahead has had all messages, and its word is enough.
   */
  private get mayHaveHolder(): boolean {
    const isMesh = this.peer.settings.overlay === 'mesh';
    const link = linkToAuthorOf(this.parts.links, this.stream);
    const hasAuthor = link !== undefined && this.suppliers.get(link)?.isAuthor === true;
    return this.end !== undefined || (isMesh && !hasAuthor);
  }

  private searchHolders(): void {
    const { stream, nowMs } = this;
    const { links, absent } = this.parts;
    if (!this.mayHaveHolder) return;
    const sinceMs = this.wait.search?.sinceMs ?? nowMs;
    const isLate = nowMs >= sinceMs + this.peer.limits.holderWaitMs;
    // A neighbor with many streams may not have named this one yet, but it answers a seeking note.
    const unasked = [...links.open.values()].filter((link) => !this.suppliers.has(link));
    for (const link of unasked) {
      this.addSupplier(link);
      this.seek(link);
    }
    const haveAnswered = absent.probeMembers(sinceMs, stream) && unasked.length === 0;
    this.wait.search = { sinceMs, isOver: isLate || haveAnswered };
  }

  private mayGiveUp(): boolean {
    return !this.mayHaveHolder || this.wait.search?.isOver === true;
  }

  checkInvariants(): void {
    const { current, suppliers } = this;
    invariant(!current || suppliers.get(current.link) === current, 'a source is a supplier');
    invariant(!this.isBackfilling || this.timer.isSet, 'a backfill has a timeout');
  }

  // Backfilling

  /**
   * Fetches the messages before the log, and gives each neighbor one try at that.
   * @returns false if no neighbor is left that may have them.
   */
  backfill({ mayAsk, since, searches }: BackfillRequest): boolean {
    if (this.state.kind === 'backfilling') return true;
    const { key, log, author, run } = this.stream;
    const repeatMs = searches ? this.nowMs - this.peer.limits.stallMs : -Infinity;
    const isDue = (one: Supplier) => this.isUnasked(one) || (one.backfilled?.atMs ?? 0) < repeatMs;
    // A source that has joined late too can ask its own source.
    const rankOf = (one: Supplier) => (this.hasOlder(one) ? 0 : one === this.current ? 1 : 2);
    const [best] = [...this.suppliers.values()]
      .filter((one) => mayAsk(one.link) && isDue(one))
      .filter((one) => rankOf(one) < 2 || (searches && one.last > 0))
      .sort((a, b) => rankOf(a) - rankOf(b) || a.first - b.first);
    if (best === undefined) return false;
    best.backfilled = { since, before: log.first, atMs: this.nowMs };
    if (this.current !== undefined) this.seek(this.current.link);
    const former = this.current === best ? undefined : this.current?.link;
    const older = new Stream(this.peer, author, run, { kind: 'copy' });
    this.enter({ kind: 'backfilling', from: best, older, since, former });
    best.link.send({
      type: 'want',
      stream: key,
      from: 0,
      historyMs: allHistoryMs,
      acceptsLoss: true,
      since,
    });
    this.timer.clear();
    this.watch();
    return true;
  }

  private hasOlder({ first, last }: Supplier): boolean {
    return first < this.stream.log.first && last >= this.stream.log.first - 1;
  }

  private isUnasked({ backfilled }: Supplier): boolean {
    return backfilled?.before !== this.stream.log.first;
  }

  /** The stream for the older messages, if this neighbor is sending them. */
  olderFrom(link: Link): Stream | undefined {
    const { state } = this;
    return state.kind === 'backfilling' && state.from.link === link ? state.older : undefined;
  }

  /** The log stays as it is until the older messages reach up to it. */
  olderChanged(): void {
    const { state, stream } = this;
    if (state.kind !== 'backfilling' || state.older.log.next < stream.log.first) return;
    const { log } = state.older;
    if (log.next === stream.log.first) stream.log.prepend(log);
    if (stream.log.first > state.since) {
      // In a mesh, a neighbor's word counts for less, because the author is within reach too.
      const isMesh = this.peer.settings.overlay === 'mesh';
      if (state.from.isAuthor) stream.log.giveUpOlder('evicted');
      else if (!isMesh && log.before !== 'passed') stream.log.giveUpOlder('unread');
    }
    this.replace(state.from);
  }

  /** The stream is forgotten, so its source must begin anew if it is asked again. */
  release(): void {
    this.stop();
    if (this.current !== undefined) this.seek(this.current.link);
  }

  /** All neighbors have the whole stream, and will say so if it goes on after all. */
  retire(): void {
    this.release();
    this.enter({ kind: 'seeking' });
    this.suppliers.clear();
  }

  private stop(): void {
    this.timer.clear();
    if (this.state.kind === 'backfilling') this.state.older.stop();
  }

  // Choosing

  /** Tells a neighbor to stop sending, and to say at once when it has more. */
  private seek(link: Link): void {
    this.announcement = 'due';
    link.send({ type: 'notes', notes: [this.stream.noteOf(true)] });
  }

  private seekBesides(source?: Link): void {
    for (const link of this.suppliers.keys()) if (link !== source) this.seek(link);
  }

  /** A failed backfill returns to the former source, which can still ask its own source. */
  private get formerSource(): Supplier | undefined {
    const former = this.state.kind === 'backfilling' ? this.state.former : undefined;
    return former && this.suppliers.get(former);
  }

  /** @param fallback becomes the source if no neighbor is ahead. */
  private replace(fallback = this.formerSource): void {
    if (this.state.kind === 'backfilling') {
      this.stop();
      this.seek(this.state.from.link);
      this.onBackfilled();
    }
    this.enter({ kind: 'seeking' });
    const [best = fallback] = this.ranked().filter((one) => !this.lacksNext(one));
    if (best !== undefined) this.take(best);
    else this.seekBesides();
    this.watch();
  }

  private take(supplier: Supplier): void {
    const { settings } = this.peer;
    const { state, current } = this;
    if (this.nowMs < this.earliestMs || state.kind === 'backfilling') return;
    const { key, position } = this.stream;
    const from = position.next;
    // A running transfer never moves back, so an interrupted one is stopped first.
    if (supplier !== current || state.kind === 'interrupted') {
      if (current !== undefined) this.seek(current.link);
      this.timer.clear();
      this.announcement = 'due';
      this.enter({ kind: 'following', from: supplier });
    }
    if (this.lacksNext(supplier)) this.enter({ kind: 'skipping', from: supplier, at: from });
    this.stream.ages.sendQuestion(supplier.link);
    this.firstAskedMs ??= this.nowMs;
    const awaitsHistory = settings.wantsHistory && position.kind !== 'settled';
    supplier.link.send({
      type: 'want',
      stream: key,
      from,
      historyMs: settings.wantsHistory ? settings.retentionMs : 0,
      waitedMs: awaitsHistory ? Math.floor(this.nowMs - this.firstAskedMs) : undefined,
      acceptsLoss: this.state.kind === 'skipping',
      awakeMs: position.kind === 'settled' ? undefined : Math.ceil(this.nowMs - this.parts.startMs),
      resume: this.parts.transfers.resumeOf(key, from, supplier.link),
    });
    this.watch();
  }

  private watch(): void {
    if (this.timer.isSet) return;
    const last = this.knownLast;
    const { isBackfilling } = this;
    if (!isBackfilling && (last === 0 || last < this.stream.position.next)) {
      this.wait = {};
      return this.patience.reset();
    }
    const ms = isBackfilling ? this.peer.limits.stallMs : this.patience.pauseMs;
    const { heardBytes = 0, isHeldBack = false } = this.current?.link ?? {};
    this.watched = { last, bytes: this.arrivedBytes, heardBytes, isHeldBack, ms };
    this.timer.after(ms);
  }

  private check(): void {
    const { current, watched } = this;
    const bytesMin = (this.peer.limits.sourceBytesPerSecondMin * watched.ms) / 1_000;
    const isWorking = this.arrivedBytes - watched.bytes >= bytesMin;
    // A source that this peer has just let go on has had no time to send more.
    const isHeldBack = current !== undefined && (watched.isHeldBack || current.link.isHeldBack);
    if (this.state.kind === 'backfilling') {
      const { from } = this.state;
      if (!isWorking && !isHeldBack && !this.grantTimeToSlow(from)) {
        // The author has what it has left out, so it is asked again if the link recovers.
        if (from.link === this.selectingAuthor) delete from.backfilled;
        this.replace();
      }
    } else if (this.stream.position.next > watched.last || isWorking) this.patience.reset();
    else if (!isHeldBack) {
      const isKept =
        current !== undefined && this.mayBeSending(current) && this.grantTimeToSlow(current);
      if (current !== undefined) this.patience.grow();
      if (current !== undefined && !isKept) {
        current.failures += 1;
        current.failedMs = this.nowMs;
      }
      const best = isKept ? current : this.choose();
      // The other neighbors may be further than they have said, because this peer has a source.
      if (!isKept && best !== undefined && best === current) this.seekBesides(best.link);
      this.askOrGiveUp(best);
    }
    this.watch();
  }

  private askOrGiveUp(best: Supplier | undefined): void {
    const isMissing =
      best === undefined
        ? this.end !== undefined
        : this.lacksNext(best) && this.wait.search !== undefined;
    if (isMissing) this.searchHolders();
    // While this peer waits for a silent member, it would only refuse the same loss again.
    if (isMissing && !this.mayGiveUp()) return;
    if (best === undefined) this.end?.giveUp();
    else this.take(best);
  }

  /** The author has all that others have heard of, even if its last note is older. */
  private choose(): Supplier | undefined {
    const [best] = this.ranked();
    if (best === undefined || !this.lacksNext(best)) return best;
    const isUntriedAuthor = (one: Supplier) =>
      one.isAuthor && one.failures < authorTriesMax && !this.lacksNext(one);
    return this.suppliers.values().find(isUntriedAuthor) ?? best;
  }

  /** The bytes from a source that lacks the next message belong to other streams. */
  private mayBeSending(source: Supplier): boolean {
    if (this.lacksNext(source) && this.ranked().some((one) => !this.lacksNext(one))) return false;
    const hasMore = this.isAhead(source) || source.isAuthor;
    return hasMore && this.state.kind !== 'interrupted';
  }

  /** A source from which bytes still arrive gets some time. @returns false if it gets no more. */
  private grantTimeToSlow({ link }: Supplier): boolean {
    const { watched, nowMs } = this;
    if (link.heardBytes - watched.heardBytes < (slowBytesPerSecondMin * watched.ms) / 1_000)
      return false;
    this.wait.slow ??= { sinceMs: nowMs, forMs: slowSourceMs };
    if (nowMs < this.wait.slow.sinceMs + this.wait.slow.forMs) return true;
    this.wait.slow = { sinceMs: nowMs, forMs: 2 * this.wait.slow.forMs };
    return false;
  }

  /** This includes the parts of a large batch that the source is still sending. */
  private get arrivedBytes(): number {
    const { current, stream } = this;
    const { transfers } = this.parts;
    const part = current && transfers.resumeOf(stream.key, stream.position.next, current.link);
    return this.bytes + (part?.[1] ?? 0);
  }

  private get nowMs(): number {
    return this.peer.runtime.monotonicMs();
  }

  /** Among equals the author comes first, since a relay in a mesh must fetch all topics. */
  private ranked(): Supplier[] {
    const hops = (one: Supplier) => (one.isAuthor ? 1 : 2);
    const penalty = (one: Supplier) => one.failures + (this.lacksNext(one) ? lossPenalty : 0);
    const ahead = [...this.suppliers.values()].filter((one) => this.isAhead(one));
    return ahead.sort((a, b) => penalty(a) - penalty(b) || a.first - b.first || hops(a) - hops(b));
  }

  private isAhead({ last }: Supplier): boolean {
    return last > 0 && last >= this.stream.position.next;
  }

  private lacksNext({ lacks }: Supplier): boolean {
    return lacks === this.stream.position.next;
  }
}
