/**
 * Topic lists as nodes of 0.1.2 exchange them. If a list does not fit into a member's record,
 * the record has its hash. Newer members write such records only while an old node is a member. A
 * peer fetches each list once: from the neighbor that sent the record, or else from the member.
 */

import type { NodeId } from '@hearsay/common/address';
import { parseObject } from '@hearsay/common/json';
import type { Neighbor } from '@hearsay/common/node/service';
import type { HostContext } from '../host-context.js';
import { isLive } from '../members/member-entry.js';
import type { MemberList } from '../members/member-list.js';
import { hashOfTopics } from '../members/own-record.js';
import type { Answers } from '../queries/answers.js';
import type { OtherTopics } from '../topics/other-topics.js';
import { isTopics, type MemberClaim } from '../wire/agent-message.js';
import { knowsDirectLines } from '../wire/compat/member-record.js';

export class TopicLists {
  /** For each missing list, the claims that wait for it until the next attempt. */
  private readonly wanted = new Map<string, Map<MemberClaim, () => void>>();

  constructor(
    private readonly peer: HostContext,
    private readonly members: MemberList,
    private readonly answers: Answers,
    private readonly others: OtherTopics,
  ) {}

  /** Gives a claim its list before `merge`, unless the list is late or a suspicion may be over. */
  complete(claim: MemberClaim, neighbor: Neighbor, done: () => void): void {
    const [{ entries }, from] = [this.members, neighbor.id];
    const merge = () => this.others.prepare(claim, neighbor, done);
    const { topicsHash: hash } = claim.profile;
    if (hash === undefined) return merge();
    const known = this.claimsWith(hash).find((one) => one.topicsText);
    if (known !== undefined) Object.assign(claim, { topicsText: known.topicsText });
    if (known !== undefined || !isLive(claim.status)) return merge();
    const source = knowsDirectLines(entries.get(from)?.claim.profile) ? from : claim.address;
    if (!this.wanted.has(hash)) this.fetch(hash, [source], this.peer.limits.refuteMs);
    if (entries.get(claim.address)?.status === 'suspect') merge();
    else this.wanted.get(hash)?.set(claim, merge);
  }

  /** The text is a list, or the hash of a wanted one. @returns why it was dropped, if it was. */
  receive(from: NodeId, text: string): string | undefined {
    const served = this.claimsWith(text).find(({ topicsText }) => topicsText)?.topicsText;
    if (served !== undefined) return void this.send(from, served);
    const hash = hashOfTopics(text);
    const waiting = this.wanted.get(hash);
    if (waiting === undefined) return undefined;
    if (!isTopics(parseObject(text))) return 'malformed topic list';
    const texts = new Set([...this.members.entries.values()].map(({ claim }) => claim.topicsText));
    const bytes = [...texts].reduce((sum, one = '') => sum + one.length, text.length);
    // The index of a list takes more than twice the memory of its text.
    if (2 * bytes > this.others.bytesMax) return 'too many topic lists';
    const late = this.claimsWith(hash);
    for (const claim of [...late, ...waiting.keys()]) Object.assign(claim, { topicsText: text });
    this.wanted.delete(hash);
    for (const { address } of late) this.others.follow(address);
    for (const merge of waiting.values()) merge();
    return undefined;
  }

  private fetch(hash: string, sources: [NodeId, ...NodeId[]], pauseMs: number): void {
    const waiting = new Map<MemberClaim, () => void>();
    this.wanted.set(hash, waiting);
    for (const source of new Set(sources)) this.send(source, hash);
    const retry = () => {
      if (this.wanted.get(hash) !== waiting) return;
      this.wanted.delete(hash);
      for (const merge of waiting.values()) merge();
      const holder = this.claimsWith(hash).findLast(({ status }) => isLive(status));
      const nextMs = Math.min(2 * pauseMs, this.peer.limits.repairIntervalMs);
      if (holder !== undefined) this.fetch(hash, [sources[0], holder.address], nextMs);
    };
    this.peer.timers.create(retry).after(pauseMs);
  }

  private send(to: NodeId, text: string): void {
    const head = { kind: 'direct', type: 'Topics', id: '0'.repeat(16) } as const;
    this.answers.routes.send(to, { ...head, from: this.peer.selfId, body: { text } });
  }

  private claimsWith(hash: string): MemberClaim[] {
    const claims = [...this.members.entries.values()].map(({ claim }) => claim);
    return claims.filter(({ profile }) => profile.topicsHash === hash);
  }
}
