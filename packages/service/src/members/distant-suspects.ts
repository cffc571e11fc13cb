/**
 * Keeps a peer from calling a distant member dead while a congested link delays its refutation.
 *
 * Only neighbors see the signs of congestion (link/congestion.ts). So a peer that waits out the
 * silence of a suspected neighbor says so, and all peers pass that on once. They then leave the
 * verdict to the suspect's neighbors. A peer does the same if all its own links may be congested.
 */

import type { NodeId } from '@hearsay/common/address';
import type { ServiceContext } from '../context.js';
import type { Links } from '../link/links.js';
import type { MemberEntry } from './member-entry.js';
import type { MemberList } from './member-list.js';

export class DistantSuspects {
  constructor(
    private readonly context: ServiceContext,
    private readonly list: MemberList,
    private readonly links: Links,
  ) {
    list.listeners.add((change, { address }) => {
      if (change === 'suspect') this.suspected(address);
    });
  }

  /** A link to this member is congested. That matters here only while the member is suspected. */
  passOn(member: NodeId): void {
    const entry = this.suspectAt(member);
    if (entry === undefined) return;
    this.defer(entry);
    for (const link of this.links.open.values())
      if (link.can.hearOfCongestion && link.neighbor.id !== member)
        link.send({ type: 'congested', member });
  }

  private suspected(member: NodeId): void {
    if (this.context.mayBeCongested(member)) return this.passOn(member);
    const entry = this.suspectAt(member);
    const neighbors = [...this.context.neighbors.list()];
    const isCutOff = neighbors.length > 0 && neighbors.every(({ patience }) => patience.isWaiting);
    if (entry !== undefined && isCutOff) this.defer(entry);
  }

  /** The entry of a suspect whose verdict is not deferred yet. A mesh has no distant members. */
  private suspectAt(member: NodeId): MemberEntry | undefined {
    const { overlay, waitsOutCongestion } = this.context.peer.settings;
    const entry = this.list.entries.get(member);
    if (!waitsOutCongestion || overlay === 'mesh' || entry?.claim.status !== 'suspect') return;
    return entry.deferral?.claim === entry.claim ? undefined : entry;
  }

  private defer(entry: MemberEntry): void {
    const { runtime, limits } = this.context.peer;
    entry.deferral = { claim: entry.claim, untilMs: runtime.monotonicMs() + limits.patienceMs };
  }
}
