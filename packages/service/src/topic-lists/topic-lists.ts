/**
 * Who subscribes to which topic. Each member writes its changes into a log (`OwnTopics`), which
 * `TopicExchange` brings to the others. A change writes no member record, so nothing is flooded.
 *
 * A record names the version that the list had when it was written, and holds a short list itself.
 * A member with a longer list joins when that list has arrived.
 */

import type { NodeId } from '@hearsay/common/address';
import type { Timer } from '@hearsay/common/node/timers';
import type { ServiceContext } from '../context.js';
import type { Link } from '../link/link.js';
import type { Links } from '../link/links.js';
import type { MemberList } from '../members/member-list.js';
import { decodePage, type TopicsFrame } from '../wire/topics-frame.js';
import type { MatchingBudget } from './matching-budget.js';
import { OtherTopics } from './other-topics.js';
import { type OwnTopics, signsPages } from './own-topics.js';
import type { TopicIndex } from './topic-index.js';
import { TopicLimiter } from './topic-limits.js';

export class TopicLists {
  readonly others: OtherTopics;
  readonly limiter: TopicLimiter;
  private readonly needsTimer: Timer;
  /** The members whose changes did not come over a connection of their own at the last check. */
  private unreached = new Set<NodeId>();

  constructor(
    private readonly context: ServiceContext,
    private readonly members: MemberList,
    links: Links,
    readonly own: OwnTopics,
    readonly index: TopicIndex,
    readonly budget: MatchingBudget,
  ) {
    this.others = new OtherTopics(context, members, index, own);
    this.limiter = new TopicLimiter(context.peer, members, index);
    this.needsTimer = context.peer.timers.create(() => this.checkNeeds());
    members.listeners.add(() => this.checkNeedsSoon());
    links.listeners.push({ closed: (link) => this.others.exchange.remove(link) });
  }

  /** Sends the changes of this peer's topics ahead of all later frames, and asks for due lists. */
  flush(): void {
    this.own.write();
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

  /** @param key is `''` for the messages without a topic, which every member gets. */
  subscribes(member: NodeId, key: string): boolean {
    return key === '' || this.index.maySubscribe(member, key, this.budget);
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
    const { context } = this;
    const forgery = signsPages(context) && context.forgeryReason(text, page.member, link.neighbor);
    if (forgery) return forgery;
    this.others.receivePage(link, page, text, frame.isOldest === true);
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
