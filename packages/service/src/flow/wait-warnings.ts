/** Warns of the calls of `publish` that wait for long, and names the member that they wait for. */

import type { NodeId } from '@hearsay/common/address';
import { BoundedMap } from '@hearsay/common/bounded-map';
import type { HostContext } from '../host-context.js';
import { nameOf } from '../members/member-entry.js';
import type { MemberList } from '../members/member-list.js';
import type { Line } from './waiting-calls.js';

const longWaitMs = 5_000;
/** The time between two warnings about one member. */
const pauseMs = 60_000;

const remedies = {
  reader: 'make it faster, or give it a queueSize if it may lose messages',
  neighbor: 'check its process and the network',
};

export class WaitWarnings {
  private readonly warnedMs: BoundedMap<NodeId, number>;

  constructor(
    private readonly peer: HostContext,
    private readonly members: MemberList,
  ) {
    this.warnedMs = new BoundedMap(peer.limits.countedNeighborsMax);
  }

  check(lines: Iterable<Line>): void {
    const { runtime } = this.peer;
    const nowMs = runtime.monotonicMs();
    for (const { obstacle, calls } of lines) {
      const { sinceMs = nowMs, name: topic } = calls.at(0) ?? {};
      const { member: address, kind } = obstacle;
      const quietMs = nowMs - (this.warnedMs.get(address) ?? -Infinity);
      if (nowMs - sinceMs < longWaitMs || quietMs < pauseMs) continue;
      this.warnedMs.setNewest(address, nowMs);
      const entry = this.members.entries.get(address);
      const reader = { name: entry ? nameOf(entry).name : address, peer: address };
      const remedy = remedies[kind];
      runtime.record({ event: 'slow-reader', ...reader, topic: topic || undefined, remedy });
    }
  }
}
