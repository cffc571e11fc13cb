/**
 * Who subscribes to which topic. Each member writes its changes into a log (`OwnTopics`), which
 * `TopicExchange` brings to the others. A change writes no member record, so nothing is flooded.
 *
 * A record names the version that the list had when it was written, and holds a short list itself.
 * A member with a longer list joins when that list has arrived. Old nodes read and write only
 * records, so while one of them is a member, each change also writes a record (`TopicLists`).
 */

import type { NodeId } from '@hearsay/common/address';
import type { Neighbor, NeighborChange } from '@hearsay/common/node/service';
import type { Timer } from '@hearsay/common/node/timers';
import { closedBy } from '@hearsay/common/options/node-options';
import type { TopicLimits } from '@hearsay/common/protocol/member-profile';
import type { ServiceContext } from '../context.js';
import type { Channel } from '../link/channel.js';
import type { MemberList } from '../members/member-list.js';
import type { MemberClaim } from '../wire/agent-message.js';
import { decodePage, type TopicsFrame } from '../wire/topics-frame.js';
import { OtherTopics } from './other-topics.js';
import { OwnTopics } from './own-topics.js';
import { TopicExchange } from './topic-exchange.js';
import { type StatedLimits, TopicIndex } from './topic-index.js';

export class Subscriptions {
  readonly own: OwnTopics;
  private readonly index = new TopicIndex();
  private readonly others: OtherTopics;
  private readonly exchange: TopicExchange;
  /** The members of a closed network trust each other, so their pages need no signature. */
  private readonly signsPages: boolean;
  private readonly needsTimer: Timer;
  /** The members whose changes did not come over a connection of their own at the last check. */
  private unreached = new Set<NodeId>();

  constructor(
    private readonly context: ServiceContext,
    private readonly members: MemberList,
  ) {
    const { peer } = context;
    const { run } = members.own;
    this.signsPages = closedBy(peer.settings) === undefined;
    const own = new OwnTopics(peer, run, (text) => (this.signsPages ? context.signed(text) : text));
    this.own = own;
    const others = new OtherTopics(context, members, this.index, {
      dropped: ({ member, run }) => this.exchange.forget(member, run),
      refused: (list, note) => this.exchange.keepOffer(list, note),
      mayRead: () => this.exchange.askSoon(),
      oldMembersChanged: () => this.updateRecord(),
    });
    this.others = others;
    this.exchange = new TopicExchange(peer, {
      own,
      run,
      lists: others.lists,
      hasRoomFor: (list, size) => others.hasRoomFor(list, size),
      read: (...page) => others.read(...page),
    });
    this.needsTimer = peer.timers.create(() => this.checkNeeds());
    const { topics = {} } = members.profile;
    for (const topic in topics) {
      own.set(topic, topics[topic] as TopicLimits);
      this.index.setLimits(peer.selfId, topic, topics[topic]);
    }
    members.own.currentTopics = () => {
      this.sendChanges();
      return { own, areForOldNodes: others.hasOldMembers };
    };
    context.listeners.add((event) => {
      if (!('member' in event)) return;
      const { address, previousAddress } = event.member;
      if (!others.isReporting) this.checkNeedsSoon();
      if (event.event === 'dead') others.follow(address);
      if (previousAddress !== undefined) others.follow(previousAddress);
    });
  }

  // This peer

  /** Subscribing to a topic again replaces its limits. */
  subscribe(topic: string, limits: TopicLimits): void {
    const { runtime } = this.context.peer;
    const since = { monotonicMs: runtime.monotonicMs(), wallMs: runtime.wallMs() };
    if (this.own.set(topic, limits, since)) this.ownChanged(topic, limits);
  }

  unsubscribe(topic: string): void {
    if (this.own.delete(topic)) this.ownChanged(topic, {});
  }

  private ownChanged(topic: string, limits: TopicLimits): void {
    this.index.setLimits(this.context.peer.selfId, topic, limits);
    this.members.activate();
    this.context.peer.runtime.requestBatchEnd();
  }

  /** Sends the pending changes to the neighbors. This runs at the end of each turn. */
  flush(): void {
    if (this.sendChanges() && this.others.hasOldMembers) this.updateRecord();
  }

  private sendChanges(): boolean {
    const hasChanged = this.own.write();
    if (hasChanged) this.exchange.ownChanged();
    this.exchange.flush();
    return hasChanged;
  }

  /** Old nodes need a record with the current topics. Without them, no peer should fetch a list. */
  private updateRecord(): void {
    const { topicsVersion, hasMoreTopics, topicsHash } = this.members.profile;
    const isOutdated = this.others.hasOldMembers
      ? topicsVersion !== this.own.version || (hasMoreTopics && topicsHash === undefined)
      : topicsHash !== undefined;
    if (isOutdated && this.members.isActive) this.members.own.announce();
  }

  // Other members

  /** The version of the list of the process at a channel's other end, if that list is complete. */
  versionOf(channel: Channel): number | undefined {
    const list = this.others.lists.get(channel.neighbor.id);
    const run = this.exchange.isCurrent(channel)
      ? this.exchange.runOf(channel.neighbor)
      : undefined;
    return run !== undefined && list?.run === run ? list.version : undefined;
  }

  /** This includes members that are dead but may come back. A change replaces the array. */
  subscribersOf(topic: string): readonly NodeId[] {
    return this.index.subscribersOf(topic);
  }

  hasTopics(member: NodeId): boolean {
    return this.others.lists.get(member)?.size !== 0;
  }

  subscribes(member: NodeId, topic: string): boolean {
    return this.index.subscribersOf(topic).includes(member);
  }

  /** The limits that subscribers have set, including this peer. A change replaces the array. */
  limitsOf(topic: string): readonly StatedLimits[] | undefined {
    return this.index.limitsOf(topic);
  }

  /** Calls `merge`, which puts the claim on the member list, once the claim's topics are known. */
  prepare(claim: MemberClaim, from: Neighbor, merge: () => void): void {
    this.others.prepare(claim, from.id, merge, (note) => this.exchange.expect(from, note));
  }

  /** The list that the record of a member names by its hash has arrived. */
  recordCompleted(member: NodeId): void {
    this.others.follow(member);
  }

  // Neighbors

  greeted(channel: Channel): void {
    this.exchange.add(channel);
    this.flush();
  }

  neighborChanged(neighbor: Neighbor, change: NeighborChange): void {
    if (change === 'answered') return;
    if (change === 'disconnected' || change === 'removed') this.exchange.remove(neighbor);
    this.checkNeedsSoon();
  }

  /** @returns why the frame was dropped, if it was. */
  receive(channel: Channel, frame: TopicsFrame, body: Buffer): string | undefined {
    this.exchange.receive(channel, frame);
    if (body.length === 0) return undefined;
    const text = body.toString();
    const page = decodePage(text);
    if (page === undefined) return 'malformed topic list';
    const forgery =
      this.signsPages && this.context.forgeryReason(text, page.member, channel.neighbor);
    if (forgery) return forgery;
    this.exchange.receivePage(channel, page, text, frame.isOldest === true);
    return undefined;
  }

  private checkNeedsSoon(): void {
    const { settings, limits } = this.context.peer;
    if (settings.overlay === 'mesh' && this.members.isActive && !this.needsTimer.isSet)
      this.needsTimer.after(limits.refuteMs);
  }

  /** It takes two checks, so that a member that joins can connect, and a crash is noticed first. */
  private checkNeeds(): void {
    const before = this.unreached;
    const unreached = [...this.others.lists.keys()].filter((member) => {
      const { status, profile } = this.members.entries.get(member)?.claim ?? {};
      const neighbor = this.context.neighbors.get(member);
      const isThere = status === 'alive' || (status === 'suspect' && before.has(member));
      const isReached = neighbor?.isAnswering && this.exchange.runOf(neighbor) !== undefined;
      return isThere && !isReached && profile?.topicsVersion !== undefined;
    });
    this.unreached = new Set(unreached);
    this.exchange.need(unreached.filter((member) => before.has(member)));
    if (unreached.length > 0) this.checkNeedsSoon();
  }
}
