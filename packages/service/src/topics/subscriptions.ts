/**
 * Who subscribes to which topic. Each member writes its changes into a log (`OwnTopics`), which
 * `TopicExchange` brings to the others. A change writes no member record, so nothing is flooded.
 *
 * A record names the version that the list had when it was written, and holds a short list itself.
 * A member with a longer list joins when that list has arrived.
 */

import type { NodeId } from '@hearsay/common/address';
import type { Timer } from '@hearsay/common/node/timers';
import { closedBy } from '@hearsay/common/options/node-options';
import type { ServiceContext } from '../context.js';
import type { Link } from '../link/link.js';
import type { Links } from '../link/links.js';
import type { MemberList } from '../members/member-list.js';
import { decodePage, type TopicsFrame } from '../wire/topics-frame.js';
import { MatchingBudget } from './matching-budget.js';
import { always } from './moment.js';
import { OtherTopics } from './other-topics.js';
import { OwnTopics } from './own-topics.js';
import { SubscriberCounts } from './subscriber-counts.js';
import { SubscriptionTable } from './subscription-table.js';
import { TopicIndex } from './topic-index.js';

export class Subscriptions {
  readonly table: SubscriptionTable;
  readonly own: OwnTopics;
  readonly budget: MatchingBudget;
  readonly counts: SubscriberCounts;
  readonly index: TopicIndex;
  readonly others: OtherTopics;
  /** The members of a closed network trust each other, so their pages need no signature. */
  private readonly signsPages: boolean;
  private readonly needsTimer: Timer;
  /** The members whose changes did not come over a connection of their own at the last check. */
  private unreached = new Set<NodeId>();

  constructor(
    private readonly context: ServiceContext,
    private readonly members: MemberList,
    links: Links,
  ) {
    const { peer } = context;
    const { run } = members.own;
    const { shares } = context.memory;
    this.index = new TopicIndex(shares.topics, peer.selfId);
    this.signsPages = closedBy(peer.settings) === undefined;
    const own = new OwnTopics(peer, run, (text) => (this.signsPages ? context.signed(text) : text));
    this.own = own;
    const step = context.turn.step('subscriptions', () => this.flush());
    const flushSoon = () => context.turn.request(step);
    const others = new OtherTopics(context, members, this.index, own, flushSoon);
    this.others = others;
    this.needsTimer = peer.timers.create(() => this.checkNeeds());
    const { topics = {} } = members.profile;
    // The options' subscriptions are made before the peer's start.
    let hasOptions = false;
    const table = new SubscriptionTable(peer, own, shares.subscriptions, (key) => {
      this.index.setTerms(peer.selfId, key, { ...own.termsOf(key), count: undefined });
      if (hasOptions) flushSoon();
    });
    this.table = table;
    this.budget = new MatchingBudget(peer, table.live.patterns, this.index.patterns);
    for (const topic in topics)
      table.subscribe(topic, table.program, undefined, topics[topic], always);
    for (const pattern of peer.settings.patterns)
      table.subscribe({ pattern }, table.program, undefined, {}, always);
    hasOptions = true;
    this.counts = new SubscriberCounts(table, own, this.index, members, others.lists, (member) =>
      links.hasHungUp(member, members.entries.get(member)?.status === 'suspect'),
    );
    members.own.currentTopics = () => {
      this.sendChanges();
      return { own };
    };
    members.listeners.add(() => this.checkNeedsSoon());
  }

  // This peer

  /** Sends the pending changes to the neighbors. */
  flush(): void {
    this.table.endTurn();
    this.sendChanges();
  }

  private sendChanges(): void {
    if (this.own.write()) this.others.exchange.ownChanged();
    this.others.exchange.flush();
  }

  // Other members

  /** The version of the list of the process at a link's other end, if that list is complete. */
  versionOf(link: Link): number | undefined {
    const list = this.others.lists.get(link.neighbor.id);
    const run = this.others.exchange.runOf(link.neighbor);
    return run !== undefined && list?.run === run ? list.version : undefined;
  }

  hasTopics(member: NodeId): boolean {
    return this.others.lists.get(member)?.size !== 0;
  }

  subscribes(member: NodeId, key: string): boolean {
    return this.index.maySubscribe(member, key, this.budget);
  }

  // Neighbors

  greeted(link: Link): void {
    this.flush();
    this.others.exchange.add(link);
  }

  /** @returns why the frame was dropped, if it was. */
  receive(link: Link, frame: TopicsFrame, body: Buffer): string | undefined {
    this.others.exchange.receive(link, frame);
    if (body.length === 0) return undefined;
    const text = body.toString();
    const page = decodePage(text);
    if (page === undefined) return 'malformed topic list';
    const forgery = this.signsPages && this.context.forgeryReason(text, page.member, link.neighbor);
    if (forgery) return forgery;
    this.others.exchange.receivePage(link, page, text, frame.isOldest === true);
    return undefined;
  }

  /** This follows each change of the members or the neighbors. */
  checkNeedsSoon(): void {
    const { settings, limits } = this.context.peer;
    if (settings.overlay === 'mesh' && this.members.isActive && !this.needsTimer.isSet)
      this.needsTimer.after(limits.refuteMs);
  }

  /** It takes two checks, so that a member that joins can connect, and a crash is noticed first. */
  private checkNeeds(): void {
    const before = this.unreached;
    const unreached = [...this.others.lists.keys()].filter((member) => {
      const { status } = this.members.entries.get(member)?.claim ?? {};
      const neighbor = this.context.neighbors.get(member);
      const isThere = status === 'alive' || (status === 'suspect' && before.has(member));
      const isReached = neighbor?.isAnswering && this.others.exchange.runOf(neighbor) !== undefined;
      return isThere && !isReached;
    });
    this.unreached = new Set(unreached);
    this.others.exchange.need(unreached.filter((member) => before.has(member)));
    if (unreached.length > 0) this.checkNeedsSoon();
  }
}
