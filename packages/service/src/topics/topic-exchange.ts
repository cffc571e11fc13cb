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
import type { HostContext, Neighbor } from '@hearsay/common/node/service';
import type { Timer } from '@hearsay/common/node/timers';
import type { Channel } from '../link/channel.js';
import type { ListNote, ListWant, Page, TopicsFrame } from '../wire/topics-frame.js';
import type { MemberTopics } from './member-topics.js';
import type { OwnTopics } from './own-topics.js';
import type { TopicLog } from './topic-log.js';

export interface KnownLists {
  readonly lists: ReadonlyMap<NodeId, MemberTopics>;
  /** Whether the list may be read, if it has so many topics. */
  hasRoomFor(list: MemberTopics, size: number): boolean;
  read(list: MemberTopics, page: Page, text: string, isOldest: boolean): boolean;
}

/** The state of the exchange with one neighbor. */
class Link {
  /** The neighbor's process. */
  run: number | undefined;
  needs: ReadonlySet<NodeId> | 'all' = new Set();
  /** The members that this peer's open request names. */
  asked: NodeId[] | undefined;
  heardMs = 0;
  /** The next page of this peer's log, and the bytes that may still be pushed. */
  own = { next: 0, creditBytes: 0 };
  /** What has yet to be sent. */
  readonly dueNotes = new Set<NodeId>();
  dueFields: Pick<TopicsFrame, 'run' | 'needs' | 'isAnswer'> | undefined;

  constructor(
    readonly channel: Channel,
    /** The neighbor's notes that this peer has not caught up with. */
    readonly offers: Map<NodeId, ListNote>,
  ) {}
}

/** So many notes, wants or needs fit into a frame. */
const listsPerFrameMax = 1_000;

export class TopicExchange {
  private readonly links = new Map<Neighbor, Link>();
  /** These sets spare a change the walk over all neighbors. */
  private readonly needing = new Set<Link>();
  private readonly offering = new Set<Link>();
  private readonly due = new Set<Link>();
  /** The neighbor that was last asked for each list. */
  private readonly sources = new WeakMap<MemberTopics, Link>();
  /** The neighbor that has sent the last page of each list. */
  private readonly senders = new WeakMap<MemberTopics, Link>();
  private needs: readonly NodeId[] | 'all';
  private mayAsk = false;
  private readonly retryTimer: Timer;

  constructor(
    private readonly context: HostContext,
    private readonly own: OwnTopics,
    private readonly run: number,
    private readonly known: KnownLists,
  ) {
    this.needs = context.settings.overlay === 'mesh' ? [] : 'all';
    this.retryTimer = context.timers.create(() => this.askSoon());
  }

  /** The process at the other end of a neighbor's channel, if it exchanges logs. */
  runOf(neighbor: Neighbor): number | undefined {
    return this.links.get(neighbor)?.run;
  }

  /** A channel has no link once a newer channel to its neighbor has replaced it. */
  linkOf(channel: Channel): Link | undefined {
    const link = this.links.get(channel.neighbor);
    return link?.channel === channel ? link : undefined;
  }

  add(channel: Channel): void {
    if (!channel.can.exchangeTopics || this.linkOf(channel)) return;
    this.remove(channel.neighbor);
    const { own, run } = this;
    // Notes on members that never appear must not crowd out later ones.
    const link = new Link(channel, new BoundedMap(this.context.limits.memberPeersMax));
    this.links.set(channel.neighbor, link);
    // The neighbor may have most of a long log from an earlier connection.
    const { topicWindowBytes } = this.context.limits;
    if (own.log.bytes < topicWindowBytes) link.own.creditBytes = topicWindowBytes;
    link.dueFields = { run, needs: this.needs.length > 0 ? this.needs : undefined };
    this.due.add(link);
  }

  remove(neighbor: Neighbor): void {
    const link = this.links.get(neighbor);
    if (link === undefined) return;
    this.links.delete(neighbor);
    for (const set of [this.needing, this.offering, this.due]) set.delete(link);
    link.asked = undefined;
    this.askSoon();
  }

  /** Tells the neighbors in a mesh which members this peer does not reach. */
  need(members: readonly NodeId[]): void {
    const needs = members.length > listsPerFrameMax ? 'all' : members;
    if (String(needs) === String(this.needs)) return;
    this.needs = needs;
    for (const link of this.links.values()) this.sendSoon(link, { needs });
  }

  ownChanged(): void {
    for (const link of this.links.values()) this.due.add(link);
  }

  /** This peer has a new version of a list. */
  private announce(member: NodeId, from: Neighbor): void {
    for (const link of this.needing) {
      const { neighbor } = link.channel;
      if (neighbor === from || neighbor.id === member) continue;
      if (link.needs !== 'all' && !link.needs.has(member)) continue;
      link.dueNotes.add(member);
      this.sendSoon(link);
    }
  }

  /** A neighbor that passes a record on has its list too. @returns whether it can be asked. */
  expect(neighbor: Neighbor, note: ListNote): boolean {
    const link = this.links.get(neighbor);
    // A member offers its own list unasked, up to the frame that names its run.
    const isOffered = note[0] === neighbor.id && link?.run === undefined;
    if (link && !isOffered && !link.offers.has(note[0])) this.offered(link, note);
    return link !== undefined;
  }

  /** This peer has dropped a list, which the neighbor that has sent it can send again. */
  keepOffer(list: MemberTopics, note: ListNote): void {
    const link = this.senders.get(list);
    if (link !== undefined && this.linkOf(link.channel)) this.offered(link, note);
  }

  /** A list may have become readable. */
  askSoon(): void {
    if (this.offering.size + this.due.size === 0) return;
    this.mayAsk = true;
    this.context.runtime.requestBatchEnd();
  }

  // Receiving

  receive(channel: Channel, frame: TopicsFrame): void {
    const link = this.linkOf(channel);
    if (link === undefined) return;
    link.run ??= frame.run;
    if (frame.isAnswer === true) {
      for (const member of link.asked ?? []) link.offers.delete(member);
      link.asked = undefined;
      this.askSoon();
    }
    for (const note of frame.notes ?? []) this.offered(link, note);
    if (frame.needs !== undefined) this.receiveNeeds(link, frame.needs);
    if (frame.wants !== undefined) this.answer(link, frame.wants.slice(0, listsPerFrameMax));
  }

  receivePage(channel: Channel, page: Page, text: string, isOldest: boolean): void {
    const { member, run, version, size } = page;
    const [link, list] = [this.linkOf(channel), this.known.lists.get(member)];
    if (link === undefined) return;
    link.heardMs = this.context.runtime.monotonicMs();
    const isWanted =
      list?.run === run &&
      (member === channel.neighbor.id || this.sources.get(list) === link) &&
      this.known.hasRoomFor(list, size);
    if (isWanted) this.senders.set(list, link);
    if (!isWanted || !this.known.read(list, page, text, isOldest))
      this.offered(link, [member, run, version, size]);
    else if (list.version !== undefined) this.announce(member, channel.neighbor);
  }

  private offered(link: Link, note: ListNote): void {
    const [member, run, version] = note;
    const list = this.known.lists.get(member);
    link.offers.delete(member);
    if (member === this.context.selfId || (list?.run === run && !list.isBehind(version))) return;
    link.offers.set(member, note);
    this.offering.add(link);
    this.askSoon();
  }

  /** The member has left. */
  forget(member: NodeId, run: number | undefined): void {
    for (const { offers } of this.offering)
      if (offers.get(member)?.[1] === run) offers.delete(member);
  }

  private receiveNeeds(link: Link, needs: readonly NodeId[] | 'all'): void {
    const before = link.needs;
    link.needs = needs === 'all' ? needs : new Set(needs.slice(0, listsPerFrameMax));
    if (needs.length === 0) this.needing.delete(link);
    else this.needing.add(link);
    if (before === 'all') return;
    for (const member of link.needs === 'all' ? this.known.lists.keys() : link.needs) {
      const isNew = member !== link.channel.neighbor.id && !before.has(member);
      if (isNew && this.known.lists.get(member)?.log) link.dueNotes.add(member);
    }
    this.sendSoon(link);
  }

  private answer(link: Link, wants: readonly ListWant[]): void {
    const { selfId, limits } = this.context;
    let creditBytes = limits.topicWindowBytes;
    for (const [member, run, next] of wants) {
      const list = this.known.lists.get(member);
      if (member === selfId && run === this.run)
        link.own = { next, creditBytes: limits.topicWindowBytes };
      if (list?.run !== run || list.log === undefined) continue;
      const cursor = { next, creditBytes };
      this.sendPages(link, list.log, cursor);
      creditBytes = cursor.creditBytes;
      if (cursor.next < list.log.next) link.dueNotes.add(member);
    }
    this.sendSoon(link, { isAnswer: true });
  }

  // Sending

  flush(): void {
    if (this.due.size === 0 && !this.mayAsk) return;
    for (const link of this.due) if (this.sendDue(link)) this.due.delete(link);
    if (this.mayAsk) for (const link of this.offering) this.ask(link);
    this.mayAsk = false;
    if (this.due.size > 0) this.retryLater();
  }

  private sendSoon(link: Link, fields?: Link['dueFields']): void {
    if (fields !== undefined) link.dueFields = { ...link.dueFields, ...fields };
    this.due.add(link);
    this.context.runtime.requestBatchEnd();
  }

  private retryLater(): void {
    if (!this.retryTimer.isSet) this.retryTimer.after(this.context.limits.stallMs / 2);
  }

  /** @returns false if the connection's queue has no room. */
  private sendDue(link: Link): boolean {
    const { own, run, known } = this;
    const { channel, dueNotes } = link;
    this.sendPages(link, own.log, link.own);
    const isBehind = own.version > 0 && link.own.next < own.log.next;
    let ownNote = isBehind && ([this.context.selfId, run, own.version, own.size] as const);
    while (ownNote || link.dueFields !== undefined || dueNotes.size > 0) {
      const members = [...dueNotes].slice(0, listsPerFrameMax);
      const notes: ListNote[] = ownNote ? [ownNote] : [];
      for (const member of members) {
        const { run, version, size = 0, log } = known.lists.get(member) ?? {};
        if (log && run !== undefined && version !== undefined)
          notes.push([member, run, version, size]);
      }
      const frame = {
        type: 'topics',
        ...link.dueFields,
        ...(notes.length > 0 && { notes }),
      } as const;
      if ((notes.length > 0 || link.dueFields) && !channel.send(frame)) return channel.isClosed;
      for (const member of members) dueNotes.delete(member);
      [ownNote, link.dueFields] = [false, undefined];
    }
    return true;
  }

  private sendPages({ channel }: Link, log: TopicLog, cursor: Link['own']): void {
    while (cursor.creditBytes > 0) {
      const number = Math.max(cursor.next, log.first);
      if (number >= log.next) return;
      const page = Buffer.from(log.textAt(number));
      const isOldest = number > cursor.next || undefined;
      const isSent = channel.send({ type: 'topics', isOldest }, page);
      cursor.creditBytes = isSent ? cursor.creditBytes - page.length : 0;
      if (isSent) cursor.next = number + 1;
    }
  }

  private ask(link: Link): void {
    const { runtime, limits } = this.context;
    const nowMs = runtime.monotonicMs();
    if (link.asked !== undefined) return;
    const wanted = new Map<MemberTopics, ListWant>();
    for (const [member, run, version, size] of link.offers.values()) {
      const list = this.known.lists.get(member);
      if (list?.run !== run || wanted.size === listsPerFrameMax) continue;
      const source = this.sources.get(list);
      if (!list.isBehind(version)) link.offers.delete(member);
      else if (source?.asked && nowMs < source.heardMs + limits.stallMs) this.retryLater();
      else if (this.known.hasRoomFor(list, size))
        wanted.set(list, [member, run, list.log?.next ?? 0]);
    }
    if (link.offers.size === 0) this.offering.delete(link);
    if (wanted.size === 0) return;
    const wants = [...wanted.values()];
    if (!link.channel.send({ type: 'topics', wants })) return this.retryLater();
    [link.asked, link.heardMs] = [wants.map(([member]) => member), nowMs];
    for (const list of wanted.keys()) this.sources.set(list, link);
  }
}
