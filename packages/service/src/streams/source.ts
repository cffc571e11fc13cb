/** Chooses the one neighbor from which this peer takes a stream, by the rules in streams.ts. */

import { Backoff } from '@hearsay/common/backoff';
import type { Timer } from '@hearsay/common/node/timers';
import type { HostContext } from '../host-context.js';
import { invariant } from '../invariant.js';
import type { Link } from '../link/link.js';
import type { AbsentMembers } from './absent-members.js';
import type { Stream, StreamHost } from './stream.js';
import type { Transfers } from './transfers.js';

/** What a neighbor has said about the stream, and how well it has served. */
export interface Supplier {
  readonly link: Link;
  first: number;
  last: number;
  /** The times that it was asked in vain since it last brought a batch. */
  failures: number;
  failedMs: number;
  /** It cannot send this message without loss. */
  lacks: number | undefined;
  lackedMs: number;
  /** It was asked for the messages before this one. */
  backfilledBefore?: number;
}

type SourceState =
  /** No neighbor sends the stream. Each says at once when it has more than this peer. */
  | { readonly kind: 'seeking' }
  /** One neighbor sends each batch as soon as it has it. */
  | { readonly kind: 'following'; readonly from: Supplier }
  /** No neighbor had the message `at`, so this one goes on past what it lacks or has refused. */
  | { readonly kind: 'skipping'; readonly from: Supplier; readonly at: number }
  /** The neighbor sends the messages before the log into a second stream, which has no reader. */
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
  readonly suppliers = new Map<Link, Supplier>();
  /** Whether the neighbors were told that this peer has its present source. */
  isAnnounced = false;
  /** Its neighbor is one of the suppliers. During a backfill, the timer is always set. */
  private state: SourceState = { kind: 'seeking' };
  /** These three follow from the state. They are fields, because each batch needs them. */
  current: Supplier | undefined;
  isBackfilling = false;
  /** The link to the author, if that is the source and may leave messages out. */
  selectingAuthor: Link | undefined;
  /** The bytes of new batches that have arrived. */
  private bytes = 0;
  /** The state when the source was given some time to catch up. */
  private watched = { last: 0, bytes: 0, heardBytes: 0, ms: 0 };
  private slow: { sinceMs: number; forMs: number } | undefined;
  /** The author has left. What no other member has up to this message is lost. */
  private end: { last: number; giveUp: () => void } | undefined;
  /** Since when no neighbor has had the next message of an author that has ended. */
  private missingSinceMs: number | undefined;
  private readonly context: HostContext;
  private readonly patience: Backoff;
  private readonly timer: Timer;

  /** @param earliestMs no neighbor is asked before this time. */
  constructor(
    private readonly host: StreamHost,
    private readonly transfers: Transfers,
    private readonly absent: AbsentMembers,
    private readonly stream: Stream,
    private readonly earliestMs: number,
  ) {
    this.context = host.context;
    const { limits, timers } = host.context;
    this.patience = new Backoff(limits.sourcePatienceMs, limits.sourcePatienceMsMax);
    this.timer = timers.create(() => this.check());
  }

  /** The last message that any neighbor has named. */
  get knownLast(): number {
    let last = this.end?.last ?? 0;
    for (const supplier of this.suppliers.values()) last = Math.max(last, supplier.last);
    return last;
  }

  private enter(state: SourceState): void {
    this.state = state;
    this.current = state.kind === 'seeking' ? undefined : state.from;
    this.isBackfilling = state.kind === 'backfilling';
    const link = this.current?.link;
    const isAuthor = link?.neighbor.id === this.stream.author && link.can.select;
    this.selectingAuthor = isAuthor && this.context.settings.overlay === 'mesh' ? link : undefined;
  }

  noted(link: Link, first: number, last: number): void {
    const { runtime, limits } = this.context;
    const supplier = this.suppliers.get(link) ?? { ...untried, link, first, last };
    this.suppliers.set(link, Object.assign(supplier, { first, last }));
    // A neighbor that has the older messages is better than one that must ask for them itself.
    const asked = this.isBackfilling ? this.current : undefined;
    if (asked && !this.hasOlder(asked) && this.hasOlder(supplier) && this.isUnasked(supplier))
      this.replace();
    const isForgiven = runtime.monotonicMs() - supplier.failedMs > limits.sourcePatienceMsMax;
    const isAuthor = link.neighbor.id === this.stream.author && isForgiven;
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
    supplier.lacks = this.stream.position.next;
    supplier.lackedMs = this.nowMs;
    this.replace();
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
    if (this.current?.link !== link) return;
    this.current.failures = 0;
    if (this.state.kind === 'interrupted') this.enter({ kind: 'following', from: this.current });
  }

  /** The neighbor has shown that it has the messages up to this one. */
  brings(link: Link, last: number): void {
    if (this.current?.link === link) this.current.last = Math.max(this.current.last, last);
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
    const sinceMs = this.nowMs - this.context.limits.sourcePatienceMsMax;
    const mayHave = (one: Supplier) =>
      one !== current &&
      one.first <= stream.position.next &&
      (cause === 'missing' || Math.max(one.lackedMs, one.failedMs) < sinceMs);
    if (
      state.kind === 'skipping' &&
      (state.at === stream.position.next || !this.ranked().some(mayHave)) &&
      (cause === 'refused' || this.mayGiveUp())
    )
      return true;
    this.seek(link);
    this.lacked(link);
    return false;
  }

  /**
   * An author that ends may have handed its messages to a single member, which this peer has not
   * met yet, or which is frozen or cut off. So each member gets the chance to say that it has them.
   * Outside of a mesh, a neighbor that is ahead has had all messages, and its word is enough.
   */
  private mayGiveUp(): boolean {
    const { absent, stream, nowMs } = this;
    const { settings, limits } = this.context;
    const isMesh = settings.overlay === 'mesh';
    if (this.end === undefined && !(isMesh && absent.hasAuthorEnded(stream))) return true;
    this.missingSinceMs ??= nowMs;
    const isLate = nowMs >= this.missingSinceMs + limits.holderWaitMs;
    return isLate || absent.probeMembers(stream, this.missingSinceMs);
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
  backfill(mayAsk: (link: Link) => boolean, since: number, createOlder: () => Stream) {
    if (this.state.kind === 'backfilling') return true;
    const { key, log } = this.stream;
    // A source that has joined late too can ask its own source.
    const [best] = [...this.suppliers.values()]
      .filter((one) => mayAsk(one.link) && this.isUnasked(one))
      .filter((one) => this.hasOlder(one) || one === this.current)
      .sort((a, b) => a.first - b.first);
    if (best === undefined) return false;
    best.backfilledBefore = log.first;
    if (this.current !== undefined) this.seek(this.current.link);
    const former = this.current === best ? undefined : this.current?.link;
    this.enter({ kind: 'backfilling', from: best, older: createOlder(), since, former });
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

  private isUnasked({ backfilledBefore }: Supplier): boolean {
    return backfilledBefore !== this.stream.log.first;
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
    const isFromAuthor = state.from.link.neighbor.id === stream.author;
    if (log.next === stream.log.first) stream.log.prepend(log);
    if (isFromAuthor && stream.log.first > state.since) stream.log.before = 'evicted';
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
    this.isAnnounced = false;
    link.send({ type: 'notes', notes: [this.stream.noteOf(true)] });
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
      this.host.changed(this.stream);
    }
    this.enter({ kind: 'seeking' });
    const [best = fallback] = this.ranked().filter((one) => !this.lacksNext(one));
    if (best !== undefined) this.take(best);
    else for (const link of this.suppliers.keys()) this.seek(link);
    this.watch();
  }

  private take(supplier: Supplier): void {
    const { settings } = this.context;
    const { state, current } = this;
    if (this.nowMs < this.earliestMs || state.kind === 'backfilling') return;
    const { key, position } = this.stream;
    const from = position.next;
    // A running transfer never moves back, so an interrupted one is stopped first.
    if (supplier !== current || state.kind === 'interrupted') {
      if (current !== undefined) this.seek(current.link);
      this.timer.clear();
      this.isAnnounced = false;
      this.enter({ kind: 'following', from: supplier });
    }
    if (this.lacksNext(supplier)) this.enter({ kind: 'skipping', from: supplier, at: from });
    this.stream.ages.sendQuestion(supplier.link);
    supplier.link.send({
      type: 'want',
      stream: key,
      from,
      historyMs: settings.wantsHistory ? settings.retentionMs : 0,
      acceptsLoss: this.state.kind === 'skipping',
      awakeMs: position.kind === 'settled' ? undefined : Math.ceil(this.nowMs - this.host.startMs),
      resume: this.transfers.resumeOf(key, from, supplier.link),
    });
    this.watch();
  }

  private watch(): void {
    if (this.timer.isSet) return;
    const last = this.knownLast;
    const { isBackfilling } = this;
    if (!isBackfilling && (last === 0 || last < this.stream.position.next)) {
      this.slow = undefined;
      this.missingSinceMs = undefined;
      return this.patience.reset();
    }
    const ms = isBackfilling ? this.context.limits.stallMs : this.patience.pauseMs;
    const heardBytes = this.current?.link.heardBytes ?? 0;
    this.watched = { last, bytes: this.arrivedBytes, heardBytes, ms };
    this.timer.after(ms);
  }

  private check(): void {
    const { current, watched } = this;
    const bytesMin = (this.context.limits.contentBytesPerSecondMin * watched.ms) / 1_000;
    const isWorking = this.arrivedBytes - watched.bytes >= bytesMin;
    const isHeldBack = current?.link.isHeldBack === true;
    if (this.state.kind === 'backfilling') {
      const { from } = this.state;
      if (!isWorking && !isHeldBack && !this.toleratesSlow(from)) {
        // The author has what it has left out, so it is asked again if the link recovers.
        if (from.link === this.selectingAuthor) delete from.backfilledBefore;
        this.replace();
      }
    } else if (this.stream.position.next > watched.last || isWorking) this.patience.reset();
    else if (!isHeldBack) {
      const isKept =
        current !== undefined && this.mayBeSending(current) && this.toleratesSlow(current);
      if (current !== undefined) this.patience.grow();
      if (current !== undefined && !isKept) {
        current.failures += 1;
        current.failedMs = this.nowMs;
      }
      const best = isKept ? current : this.choose();
      if (best !== undefined && this.isWorthAsking(best)) this.take(best);
      else if (best === undefined && this.end !== undefined && this.mayGiveUp()) this.end.giveUp();
    }
    this.watch();
  }

  /** While this peer waits for a silent member, it would only refuse the same loss again. */
  private isWorthAsking(supplier: Supplier): boolean {
    return !this.lacksNext(supplier) || this.missingSinceMs === undefined || this.mayGiveUp();
  }

  /** The author has all that others have heard of, even if its last note is older. */
  private choose(): Supplier | undefined {
    const [best] = this.ranked();
    if (best === undefined || !this.lacksNext(best)) return best;
    const isUntriedAuthor = (one: Supplier) =>
      one.link.neighbor.id === this.stream.author &&
      one.failures < authorTriesMax &&
      !this.lacksNext(one);
    return [...this.suppliers.values()].find(isUntriedAuthor) ?? best;
  }

  private mayBeSending(source: Supplier): boolean {
    const hasMore = this.isAhead(source) || source.link.neighbor.id === this.stream.author;
    return hasMore && this.state.kind !== 'interrupted';
  }

  /** Whether bytes still arrive from the source, and its time as a slow one is not yet over. */
  private toleratesSlow({ link }: Supplier): boolean {
    const { watched, nowMs } = this;
    if (link.heardBytes - watched.heardBytes < (slowBytesPerSecondMin * watched.ms) / 1_000)
      return false;
    this.slow ??= { sinceMs: nowMs, forMs: slowSourceMs };
    if (nowMs < this.slow.sinceMs + this.slow.forMs) return true;
    this.slow = { sinceMs: nowMs, forMs: 2 * this.slow.forMs };
    return false;
  }

  /** This includes the parts of a large batch that the source is still sending. */
  private get arrivedBytes(): number {
    const { current, stream, transfers } = this;
    const part = current && transfers.resumeOf(stream.key, stream.position.next, current.link);
    return this.bytes + (part?.[1] ?? 0);
  }

  private get nowMs(): number {
    return this.context.runtime.monotonicMs();
  }

  private ranked(): Supplier[] {
    const penalty = (one: Supplier) => one.failures + (this.lacksNext(one) ? lossPenalty : 0);
    const ahead = [...this.suppliers.values()].filter((one) => this.isAhead(one));
    return ahead.sort((a, b) => penalty(a) - penalty(b) || a.first - b.first);
  }

  private isAhead({ last }: Supplier): boolean {
    return last > 0 && last >= this.stream.position.next;
  }

  private lacksNext({ lacks }: Supplier): boolean {
    return lacks === this.stream.position.next;
  }
}
