/**
 * What the neighbors that were lost without closing have acknowledged. A peer that is cut off has
 * only their word, and each of them may have crashed since.
 */

import type { NodeId } from '@hearsay/common/address';
import { BoundedMap } from '@hearsay/common/bounded-map';
import type { Members } from '../members/members.js';
import type { Sender } from '../streams/sender.js';
import type { Stream } from '../streams/stream.js';

export class AbsentMembers {
  private readonly lost: BoundedMap<NodeId, { held: Sender['held']; run: number | undefined }>;

  constructor(
    private readonly members: Members,
    countMax: number,
  ) {
    this.lost = new BoundedMap(countMax);
  }

  add({ channel: { neighbor }, held }: Sender): void {
    this.lost.setNewest(neighbor.id, { held, run: this.members.runAt(neighbor.id) });
  }

  /** The last message that each of them has acknowledged, unless its process has ended. */
  positionsIn(stream: Stream): number[] {
    return [...this.lost]
      .filter(([id, { run }]) => this.members.mayStillRun(id, run))
      .map(([, { held }]) => held.get(stream)?.last ?? 0);
  }

  /** The members that have acknowledged a message. */
  holdersOf(stream: Stream, number: number): NodeId[] {
    return [...this.lost]
      .filter(([, { held }]) => (held.get(stream)?.last ?? 0) >= number)
      .map(([id]) => id);
  }
}
