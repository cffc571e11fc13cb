/**
 * Brings the members' topic logs to all peers, in `topics` frames.
 *
 * 1. A peer pushes the new pages of its own log to each neighbor. After a window of bytes it sends
 *    only notes on its version, until the neighbor asks for more.
 * 2. A peer sends a note on another member's list to the neighbors that need it. In a mesh, a peer
 *    needs only the lists of the members that it does not reach. Elsewhere it needs all.
 * 3. A peer that is behind a note asks one neighbor for the pages, and gets at most a window of
 *    them. It has one open request with each neighbor, so the connection's queue stays short.
 */

import type { NodeId } from '@hearsay/common/address';
import { BoundedMap } from '@hearsay/common/bounded-map';
import type { Neighbor } from '@hearsay/common/node/service';
import type { Timer } from '@hearsay/common/node/timers';
import type { ServiceContext } from '../context.js';
import type { HostContext } from '../host-context.js';
import type { Link } from '../link/link.js';
import { type Producer, ranks } from '../link/producer.js';
import { steps } from '../turn.js';
import { type Frame, frameOf } from '../wire/stream-message.js';
import type { ListNote, ListWant, Page, TopicsFrame } from '../wire/topics-frame.js';
import type { MemberTopics } from './member-topics.js';
import type { OwnTopics } from './own-topics.js';
import type { TopicLog } from './topic-log.js';

/** The state of the exchange with one neighbor. */
class Exchange implements Producer {
  readonly rank = ranks.topics;
  /** The neighbor's process. */
  run: number | undefined;
  needs: ReadonlySet<NodeId> | 'all' = new Set();
  /** The members that this peer's open request names. */
  asked: NodeId[] | undefined;
  heardMs = 0;
  /** The next page of this peer's log, and the bytes that may still be pushed. */
  own = { next: 0, creditBytes: 0 };
  /** What has yet to be sent. The pages of other members share one window. */
  wanted: { lists: [member: NodeId, run: number, next: number][]; creditBytes: number } = {
    lists: [],
    creditBytes: 0,
  };
  isOwnNoteDue = false;
  readonly dueNotes = new Set<NodeId>();
  dueFields: Pick<TopicsFrame, 'run' | 'needs' | 'isAnswer'> | undefined;

  constructor(
    readonly link: Link,
    /** The neighbor's notes that this peer has not caught up with. */
    readonly offers: Map<NodeId, ListNote>,
    readonly next: () => Frame | undefined,
  ) {}
}

/** So many notes, wants or needs fit into a frame. */
const listsPerFrameMax = 1_000;

export class TopicExchange {
  private readonly exchanges = new Map<Neighbor, Exchange>();
  /** These sets spare a change the walk over all neighbors. */
  private readonly needing = new Set<Exchange>();
  private readonly offering = new Set<Exchange>();
  /** The neighbor that was last asked for each list. */
  private readonly sources = new WeakMap<MemberTopics, Exchange>();
  /** The neighbor that has sent the last page of each list. */
  private readonly senders = new WeakMap<MemberTopics, Exchange>();
  private needs: readonly NodeId[] | 'all';
  private mayAsk = false;
  private readonly retryTimer: Timer;
  private readonly peer: HostContext;

  constructor(
    private readonly context: ServiceContext,
    private readonly own: OwnTopics,
    private readonly lists: ReadonlyMap<NodeId, MemberTopics>,
  ) {
    const { peer } = context;
    this.peer = peer;
    own.listeners.add(() => {
      for (const exchange of this.exchanges.values()) this.sendNow(exchange);
    });
    this.needs = peer.settings.overlay === 'mesh' ? [] : 'all';
    this.retryTimer = peer.timers.create(() => this.askSoon());
  }

  /** The process at the other end of a neighbor's link, once it has named itself. */
  runOf(neighbor: Neighbor): number | undefined {
    return this.exchanges.get(neighbor)?.run;
  }

  add(link: Link): void {
    if (this.exchanges.has(link.neighbor)) return;
    const { own } = this;
    const { run } = this.context;
    // Notes on members that never appear must not crowd out later ones.
    const offers = new BoundedMap<NodeId, ListNote>(this.peer.limits.memberPeersMax);
    const exchange: Exchange = new Exchange(link, offers, () => this.nextFrame(exchange));
    this.exchanges.set(link.neighbor, exchange);
    // The neighbor may have most of a long log from an earlier connection.
    const { topicWindowBytes } = this.peer.limits;
    if (own.log.bytes < topicWindowBytes) exchange.own.creditBytes = topicWindowBytes;
    exchange.dueFields = { run, needs: this.needs.length > 0 ? this.needs : undefined };
    this.sendNow(exchange);
  }

  remove({ neighbor }: Link): void {
    const exchange = this.exchanges.get(neighbor);
    if (exchange === undefined) return;
    this.exchanges.delete(neighbor);
    for (const set of [this.needing, this.offering]) set.delete(exchange);
    exchange.asked = undefined;
    this.askSoon();
  }

  /** Tells the neighbors in a mesh which members this peer does not reach. */
  need(members: readonly NodeId[]): void {
    const needs = members.length > listsPerFrameMax ? 'all' : members;
    if (String(needs) === String(this.needs)) return;
    this.needs = needs;
    for (const exchange of this.exchanges.values()) this.sendSoon(exchange, { needs });
  }

  /** This peer has a new version of a list. */
  announce(member: NodeId, from: Neighbor): void {
    for (const exchange of this.needing) {
      const { neighbor } = exchange.link;
      if (neighbor === from || neighbor.id === member) continue;
      if (exchange.needs !== 'all' && !exchange.needs.has(member)) continue;
      exchange.dueNotes.add(member);
      this.sendSoon(exchange);
    }
  }

  /** A neighbor that passes a record on has its list too. @returns whether it can be asked. */
  expect(neighbor: Neighbor, note: ListNote): boolean {
    const exchange = this.exchanges.get(neighbor);
    // A member offers its own list unasked, up to the frame that names its run.
    const isOffered = note[0] === neighbor.id && exchange?.run === undefined;
    if (exchange && !isOffered && !exchange.offers.has(note[0])) this.offered(exchange, note);
    return exchange !== undefined;
  }

  /** This peer has dropped a list, which the neighbor that has sent it can send again. */
  keepOffer(list: MemberTopics, note: ListNote): void {
    const exchange = this.senders.get(list);
    if (exchange !== undefined && !exchange.link.isClosed) this.offered(exchange, note);
  }

  /** A list may have become readable. */
  askSoon(): void {
    if (this.offering.size === 0) return;
    this.mayAsk = true;
    this.context.turn.request(steps.subscriptions);
  }

  // Receiving

  receive(link: Link, frame: TopicsFrame): void {
    const exchange = this.exchanges.get(link.neighbor);
    if (exchange === undefined) return;
    exchange.run ??= frame.run;
    if (frame.isAnswer === true) {
      for (const member of exchange.asked ?? []) exchange.offers.delete(member);
      exchange.asked = undefined;
      this.askSoon();
    }
    for (const note of frame.notes ?? []) this.offered(exchange, note);
    if (frame.needs !== undefined) this.receiveNeeds(exchange, frame.needs);
    if (frame.wants !== undefined) this.answer(exchange, frame.wants.slice(0, listsPerFrameMax));
  }

  /** @returns the list that should read the page, if this peer wants it from this neighbor. */
  acceptPage(link: Link, { member, run, size }: Page): MemberTopics | undefined {
    const [exchange, list] = [this.exchanges.get(link.neighbor), this.lists.get(member)];
    if (exchange === undefined) return undefined;
    exchange.heardMs = this.peer.runtime.monotonicMs();
    const isWanted =
      list?.run === run &&
      (member === link.neighbor.id || this.sources.get(list) === exchange) &&
      list.hasRoomFor(size);
    if (!isWanted) return undefined;
    this.senders.set(list, exchange);
    return list;
  }

  /** A page that no list has read still shows what the neighbor has. */
  pageUnread(link: Link, { member, run, version, size }: Page): void {
    const exchange = this.exchanges.get(link.neighbor);
    if (exchange !== undefined) this.offered(exchange, [member, run, version, size]);
  }

  private offered(exchange: Exchange, note: ListNote): void {
    const [member, run, version] = note;
    const list = this.lists.get(member);
    exchange.offers.delete(member);
    if (member === this.peer.selfId || (list?.run === run && !list.isBehind(version))) return;
    exchange.offers.set(member, note);
    this.offering.add(exchange);
    this.askSoon();
  }

  /** The member has left. */
  forget(member: NodeId, run: number | undefined): void {
    for (const { offers } of this.offering)
      if (offers.get(member)?.[1] === run) offers.delete(member);
  }

  private receiveNeeds(exchange: Exchange, needs: readonly NodeId[] | 'all'): void {
    const before = exchange.needs;
    exchange.needs = needs === 'all' ? needs : new Set(needs.slice(0, listsPerFrameMax));
    if (needs.length === 0) this.needing.delete(exchange);
    else this.needing.add(exchange);
    if (before === 'all') return;
    for (const member of exchange.needs === 'all' ? this.lists.keys() : exchange.needs) {
      const isNew = member !== exchange.link.neighbor.id && !before.has(member);
      if (isNew && this.lists.get(member)?.log) exchange.dueNotes.add(member);
    }
    this.sendSoon(exchange);
  }

  private answer(exchange: Exchange, wants: readonly ListWant[]): void {
    const { selfId, limits } = this.peer;
    const creditBytes = limits.topicWindowBytes;
    for (const [member, run, next] of wants)
      if (member === selfId && run === this.context.run) exchange.own = { next, creditBytes };
    exchange.wanted = {
      lists: wants.map(([member, run, next]) => [member, run, next]),
      creditBytes,
    };
    this.sendSoon(exchange, { isAnswer: true });
  }

  // Sending

  /** Asks for the lists that have become readable. */
  flush(): void {
    if (this.mayAsk) for (const exchange of this.offering) this.ask(exchange);
    this.mayAsk = false;
  }

  private sendSoon(exchange: Exchange, fields?: Exchange['dueFields']): void {
    if (fields !== undefined) exchange.dueFields = { ...exchange.dueFields, ...fields };
    exchange.isOwnNoteDue = true;
    exchange.link.wake(exchange);
  }

  private sendNow(exchange: Exchange): void {
    exchange.isOwnNoteDue = true;
    exchange.link.sendNow(exchange);
  }

  private retryLater(): void {
    if (!this.retryTimer.isSet) this.retryTimer.after(this.peer.limits.stallMs / 2);
  }

  /** The pages come first, so that the frame which ends an answer follows them. */
  private nextFrame(exchange: Exchange): Frame | undefined {
    const { wanted, dueNotes } = exchange;
    for (let want = wanted.lists[0]; want !== undefined; want = wanted.lists[0]) {
      const [member, run, next] = want;
      const list = this.lists.get(member);
      const log = list?.run === run ? list.log : undefined;
      const cursor = { next, creditBytes: wanted.creditBytes };
      const page = log && nextPage(log, cursor);
      [want[2], wanted.creditBytes] = [cursor.next, cursor.creditBytes];
      if (page !== undefined) return page;
      if (log !== undefined && next < log.next) dueNotes.add(member);
      wanted.lists.shift();
    }
    return nextPage(this.own.log, exchange.own) ?? this.nextNotes(exchange);
  }

  private nextNotes(exchange: Exchange): Frame | undefined {
    const { own, lists } = this;
    const { dueNotes, dueFields, isOwnNoteDue } = exchange;
    const isBehind = isOwnNoteDue && own.version > 0 && exchange.own.next < own.log.next;
    const notes: ListNote[] = isBehind
      ? [[this.peer.selfId, this.context.run, own.version, own.size]]
      : [];
    for (const member of dueNotes) {
      const { run, version, size = 0, log } = lists.get(member) ?? {};
      if (log && run !== undefined && version !== undefined)
        notes.push([member, run, version, size]);
      dueNotes.delete(member);
      if (notes.length > listsPerFrameMax) break;
    }
    exchange.isOwnNoteDue = false;
    exchange.dueFields = undefined;
    if (notes.length === 0 && dueFields === undefined) return undefined;
    return frameOf({ type: 'topics', ...dueFields, ...(notes.length > 0 && { notes }) });
  }

  private ask(exchange: Exchange): void {
    const { runtime, limits } = this.peer;
    const nowMs = runtime.monotonicMs();
    if (exchange.asked !== undefined) return;
    const wanted = new Map<MemberTopics, ListWant>();
    for (const [member, run, version, size] of exchange.offers.values()) {
      const list = this.lists.get(member);
      if (list?.run !== run || wanted.size === listsPerFrameMax) continue;
      const source = this.sources.get(list);
      if (!list.isBehind(version)) exchange.offers.delete(member);
      else if (source?.asked && nowMs < source.heardMs + limits.stallMs) this.retryLater();
      else if (list.hasRoomFor(size)) wanted.set(list, [member, run, list.log?.next ?? 0]);
      // Any other share of the memory may make room.
      else this.retryLater();
    }
    if (exchange.offers.size === 0) this.offering.delete(exchange);
    if (wanted.size === 0) return;
    const wants = [...wanted.values()];
    exchange.link.send({ type: 'topics', wants });
    [exchange.asked, exchange.heardMs] = [wants.map(([member]) => member), nowMs];
    for (const list of wanted.keys()) this.sources.set(list, exchange);
  }
}

function nextPage(log: TopicLog, cursor: Exchange['own']): Frame | undefined {
  const number = Math.max(cursor.next, log.first);
  if (cursor.creditBytes <= 0 || number >= log.next) return undefined;
  const page = Buffer.from(log.textAt(number));
  const isOldest = number > cursor.next || undefined;
  cursor.creditBytes -= page.length;
  cursor.next = number + 1;
  return frameOf({ type: 'topics', isOldest }, page);
}
