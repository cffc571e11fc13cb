/**
 * Chooses the owner of a key by rendezvous hashing (Thaler and Ravishankar, 1998). Peers with the
 * same member list agree, and a member that comes or goes moves only its own share of the keys.
 */

import { hash } from 'node:crypto';
import type { MemberInfo, OwnerOptions } from '@hearsay/common/api';
import type { Lifecycle } from '../lifecycle.js';
import { hasTags } from './member-entry.js';
import type { Members } from './members.js';

export class Owners {
  private readonly watchers = new Set<() => void>();

  constructor(
    private readonly members: Members,
    private readonly life: Lifecycle,
  ) {
    life.workListeners.add(() => this.check());
    members.list.listeners.add(() => this.check());
    members.clocks.listeners.add(() => this.check());
  }

  /** Reports the first owner once the members and the maps are known, and then each change. */
  watch(key: string, options: OwnerOptions, listener: (owner: MemberInfo | undefined) => void) {
    let last: { address: string | undefined } | undefined;
    const check = () => {
      if (!this.members.isSettled || !this.watchers.has(check)) return;
      if (last === undefined && this.life.lacksMaps) return;
      const owner = this.of(key, options);
      if (last === undefined || last.address !== owner?.address) listener(owner);
      last = { address: owner?.address };
    };
    this.watchers.add(check);
    this.members.whenSettled(check);
    return () => void this.watchers.delete(check);
  }

  /** This must follow each change of this peer's own tags. */
  check(): void {
    for (const check of this.watchers) check();
  }

  of(key: string, { tags, quorum = 0 }: OwnerOptions): MemberInfo | undefined {
    const { members } = this;
    const { problem, refused } = members.clocks;
    if (problem !== undefined) return undefined;
    const live = members.live().filter((one) => !refused.has(one.address));
    const described = live.filter(({ version }) => version !== undefined);
    // Until the first list has arrived, some members are known only by their addresses. That is
    // enough to choose among them, unless tags matter.
    const candidates = members.isSettled ? described : live;
    if (candidates.length > described.length && Object.keys(tags).length > 0) return undefined;
    const matching = candidates.filter((one) => hasTags(one.tags, tags));
    // Suspects do not count, so a minority usually gives up before the majority takes over.
    if (matching.filter(({ status }) => status === 'alive').length < quorum) return undefined;
    let best: { member: MemberInfo; score: string } | undefined;
    for (const member of matching) {
      const score = hash('sha256', `${member.address} ${key}`);
      if (best === undefined || score > best.score) best = { member, score };
    }
    const isOwn = best?.member.address === members.list.own.claim.address;
    return isOwn && this.life.lacksMaps ? undefined : best?.member;
  }
}
