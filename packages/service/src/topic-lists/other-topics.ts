/**
 * Keeps a list of topics for each other member, in step with the member list and within the share
 * `topics` of the memory budget. It tells users of a changed list as an update of the member.
 */

import type { NodeId } from '@hearsay/common/address';
import { sumOf } from '@hearsay/common/averages';
import type { Neighbor } from '@hearsay/common/node/service';
import { TokenBucket } from '@hearsay/common/token-bucket';
import type { ServiceContext } from '../context.js';
import type { Link } from '../link/link.js';
import { isLive } from '../members/member-entry.js';
import type { MemberList } from '../members/member-list.js';
import type { MemberClaim } from '../wire/agent-message.js';
import { type Page, subscriptionOf, type Terms } from '../wire/topics-frame.js';
import { MemberTopics } from './member-topics.js';
import type { OwnTopics } from './own-topics.js';
import { TopicExchange } from './topic-exchange.js';
import type { TopicIndex } from './topic-index.js';

const isDead = ({ state }: MemberTopics) => state.kind === 'dead';

export class OtherTopics {
  readonly lists = new Map<NodeId, MemberTopics>();
  readonly exchange: TopicExchange;

  constructor(
    private readonly context: ServiceContext,
    private readonly members: MemberList,
    private readonly index: TopicIndex,
    own: OwnTopics,
  ) {
    this.exchange = new TopicExchange(context, own, this.lists);
    index.share.owners.push(() => sumOf(this.lists.values(), ({ log }) => log?.bytes ?? 0));
    members.listeners.add((change, { address, previousAddress }) => {
      if (change === 'dead') this.follow(address);
      if (previousAddress !== undefined) this.follow(previousAddress);
    });
  }

  // The member list

  /** Calls `merge`, which puts the claim on the member list, once the claim's topics are known. */
  prepare(claim: MemberClaim, from: Neighbor, merge: () => void): void {
    const { address, status, incarnation, profile } = claim;
    const { run, topicsVersion: version = 0 } = profile;
    const entry = this.members.entries.get(address);
    const finish = () => {
      merge();
      this.follow(address);
    };
    const isOutdated = entry !== undefined && incarnation < entry.claim.incarnation;
    const isKnown = entry !== undefined && isLive(entry.status) && entry.claim.profile.run === run;
    const known = this.lists.get(address);
    const awaited = known?.state.kind === 'joining' ? known.state.incarnation : 0;
    const isFormerRun = known?.run !== run && incarnation < awaited;
    if (!isLive(status) || isOutdated || isFormerRun) return finish();
    const list = this.listOf(claim);
    if (!isKnown) list.reportedVersion = Math.max(list.reportedVersion, version);
    this.readRecord(list, claim);
    if (run === undefined || !list.isBehind(version)) return finish();
    const isComing =
      list.refusedBytesPerTopic === undefined &&
      this.exchange.expect(from, [address, run, version, 0]);
    // A refutation must not wait.
    if (!isComing || isKnown || entry?.status === 'suspect') return finish();
    const { runtime, limits } = this.context.peer;
    if (list.state.kind !== 'joining') {
      const untilMs = runtime.monotonicMs() + limits.topicListWaitMs;
      list.state = { kind: 'joining', version, incarnation, untilMs, merges: new Map() };
      list.timer.after(limits.refuteMs);
    }
    list.state.merges.set(from.id, finish);
  }

  /** Brings a member's list in line with its entry. */
  private follow(member: NodeId): void {
    const entry = this.members.entries.get(member);
    if (member === this.context.peer.selfId) return;
    const isThere = entry !== undefined && isLive(entry.status);
    if (this.lists.get(member)?.state.kind === 'joining') return;
    const list = isThere ? this.listOf(entry.claim) : this.lists.get(member);
    if (list === undefined) return;
    if (isThere) {
      list.state = { kind: 'live' };
      this.readRecord(list, entry.claim);
      this.report(list);
    } else if (entry?.status !== 'dead' || entry.identity === 'replaced') this.drop(list);
    else if (!isDead(list)) {
      list.state = { kind: 'dead' };
      list.timer.after(this.context.peer.settings.retentionMs);
    }
  }

  private listOf({ address, profile }: MemberClaim): MemberTopics {
    const known = this.lists.get(address);
    if (known !== undefined && known.run === profile.run) return known;
    if (known !== undefined) this.drop(known);
    const timer = this.context.peer.timers.create(() => {
      if (list.state.kind === 'joining') this.endJoining(list);
      else if (isDead(list)) this.drop(list);
      else this.report(list);
    });
    const list: MemberTopics = new MemberTopics(address, profile.run, this.index, timer);
    list.reportedVersion = profile.topicsVersion ?? 0;
    this.lists.set(address, list);
    this.exchange.askSoon();
    return list;
  }

  private drop(list: MemberTopics): void {
    list.clear();
    list.timer.clear();
    this.lists.delete(list.member);
    this.exchange.forget(list.member, list.run);
    this.exchange.askSoon();
  }

  private endJoining(list: MemberTopics): void {
    if (list.state.kind !== 'joining') return;
    const { merges } = list.state;
    list.state = { kind: 'live' };
    list.timer.clear();
    list.reportedVersion = Math.max(list.reportedVersion, list.version ?? 0);
    for (const merge of merges.values()) merge();
  }

  /** Updates are as rare as a member's records may be, so changes in between share one. */
  private report(list: MemberTopics): void {
    const { runtime, limits } = this.context.peer;
    const entry = this.members.liveAt(list.member);
    const { version, lastPage } = list;
    const programVersion = lastPage?.version === version ? lastPage?.programVersion : undefined;
    if (version === undefined || (programVersion ?? version) <= list.reportedVersion) return;
    if (entry === undefined || entry.claim.profile.run !== list.run) return;
    const nowMs = runtime.monotonicMs();
    list.reportRate ??= new TokenBucket(limits.ownClaimsMax, limits.ownClaimsPerSecondMax);
    if (!list.reportRate.take(nowMs)) return list.timer.set(list.reportRate.readyAtMs(nowMs));
    list.reportedVersion = version;
    this.members.tellUsers('update', entry, list.member);
  }

  // Topics

  /** A record counts unless the log has brought, or is bringing, at least as much. */
  private readRecord(list: MemberTopics, { profile }: MemberClaim): void {
    const { topicsVersion = 0, hasMoreTopics } = profile;
    const version = hasMoreTopics ? undefined : topicsVersion;
    if (!list.isBehind(topicsVersion)) return;
    if (list.log !== undefined && (version === undefined || version <= list.loggedVersion)) return;
    const key = `${version} ${JSON.stringify(profile.topics)}`;
    if (key === list.recordKey) return;
    list.recordKey = key;
    const topics = Object.entries(profile.topics ?? {});
    list.readRecord(
      topics.map(([topic, terms]) => subscriptionOf(topic, terms as Terms)),
      version,
    );
    this.changed(list);
  }

  receivePage(link: Link, page: Page, text: string, isOldest: boolean): void {
    const list = this.exchange.acceptPage(link, page);
    if (!list?.read(page, text, isOldest)) return this.exchange.pageUnread(link, page);
    this.changed(list);
    const { state } = list;
    const { runtime, limits } = this.context.peer;
    if (state.kind !== 'joining') this.report(list);
    else if (!list.isBehind(state.version)) this.endJoining(list);
    else list.timer.set(Math.min(state.untilMs, runtime.monotonicMs() + limits.refuteMs));
    if (list.version !== undefined) this.exchange.announce(list.member, link.neighbor);
  }

  // Memory

  /** The lists of dead members give way first, and then the longest. */
  private changed(list: MemberTopics): void {
    if (list.size === 0) this.exchange.askSoon();
    const { share } = this.index;
    if (!share.isOverfull()) return;
    const weightOf = (one: MemberTopics) => (one.log?.bytes ?? 0) + 64 * one.size;
    const lists = [...this.lists.values()].filter((one) => weightOf(one) > 0);
    lists.sort((a, b) => Number(isDead(b)) - Number(isDead(a)) || weightOf(b) - weightOf(a));
    for (const one of lists) {
      if (!share.isOverfull()) return;
      if (isDead(one)) this.drop(one);
      else this.refuse(one);
    }
  }

  private refuse(list: MemberTopics): void {
    const [{ member, run, size, lastPage }, { bytes }] = [list, this.index.share];
    list.clear();
    list.refusedBytesPerTopic = (bytes - this.index.share.bytes) / Math.max(1, size);
    if (run !== undefined && lastPage !== undefined)
      this.exchange.keepOffer(list, [member, run, lastPage.version, lastPage.size]);
    const remedy = 'use fewer topics, since recipients, receipts and limits leave this member out';
    this.context.peer.log.writeRequired({ event: 'topics-unknown', peer: member, remedy });
    this.endJoining(list);
  }
}
