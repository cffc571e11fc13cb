/**
 * Keeps a peer from calling a member dead that is no neighbor, while a congested link delays its
 * refutation. A mesh has such members too, because no handshake may succeed over that link.
 *
 * Only neighbors see the signs of congestion (link/congestion.ts). So a peer that waits out the
 * silence of a suspected neighbor says so, and outside of a mesh all peers pass that on once. They
 * then leave the verdict to the suspect's neighbors. A peer does the same if all its own links may
 * be congested when its verdict is due.
 */

import type { NodeId } from '@hearsay/common/address';
import type { ServiceContext } from '../context.js';
import type { Links } from '../link/links.js';
import type { MemberClaim } from '../wire/agent-message.js';
import type { MemberEntry } from './member-entry.js';
import type { MemberList } from './member-list.js';

export class DistantSuspects {
  /** Until when the verdict on each suspicion waits. Invariant: once set, it never changes. */
  private readonly deferredUntilMs = new WeakMap<MemberClaim, number>();

  constructor(
    private readonly context: ServiceContext,
    private readonly list: MemberList,
    private readonly links: Links,
  ) {
    list.listeners.add((change, { address }) => {
      if (change === 'suspect' && context.mayBeCongested(address) && this.defer(address))
        this.announce(address);
    });
  }

  /** A link to this member is congested. That matters here only while the member is suspected. */
  reported(member: NodeId): void {
    if (this.defer(member) && this.context.peer.settings.overlay !== 'mesh') this.announce(member);
  }

  /** @returns whether the verdict, which is due now, must wait. */
  deferVerdict({ claim }: MemberEntry): boolean {
    const neighbors = [...this.context.neighbors.list()];
    const isCutOff = neighbors.length > 0 && neighbors.every(({ patience }) => patience.isWaiting);
    if (isCutOff) this.defer(claim.address);
    return this.context.peer.runtime.monotonicMs() < (this.deferredUntilMs.get(claim) ?? -Infinity);
  }

  /** @returns false unless the member is a suspect whose verdict was not deferred yet. */
  private defer(member: NodeId): boolean {
    const { runtime, limits, settings } = this.context.peer;
    const claim = this.list.entries.get(member)?.claim;
    if (!settings.waitsOutCongestion || claim?.status !== 'suspect') return false;
    if (this.deferredUntilMs.has(claim)) return false;
    this.deferredUntilMs.set(claim, runtime.monotonicMs() + limits.congestionGraceMs);
    return true;
  }

  private announce(member: NodeId): void {
    for (const link of this.links.open.values())
      if (link.neighbor.id !== member) link.send({ type: 'congested', member });
  }
}
