/**
 * Gives copies of one stream to a few neighbors. In a mesh, only the author has all its messages,
 * and in any network a neighbor may have joined after them. These *keepers* can bring the messages
 * around a cut link, and they still have them when the author has ended.
 *
 * A member that is late, `flush` and `close` each state a demand. Only this class chooses the
 * keepers for those, and asks them.
 */

import type { NodeId } from '@hearsay/common/address';
import type { HostContext } from '../host-context.js';
import type { Sender } from './sender.js';
import type { Senders } from './senders.js';
import type { Stream } from './stream.js';

/**
 * So many neighbors that stay should have the messages from `from` to `upTo`. Only the class that
 * has made a demand changes it.
 */
export interface Demand {
  from: number;
  /** An ongoing demand also covers all later messages, until it asks for no holders. */
  readonly upTo: number | 'ongoing';
  holders: number;
}

export interface Request {
  /** The keepers are chosen among these. By default, they must have come to `upTo` already. */
  readonly among?: readonly Sender[];
  /** Whether the keepers that were asked before are asked again. */
  readonly isRepeated: boolean;
  /** The keepers tell these members of the stream, since they may not hear its author. */
  readonly behind?: NodeId[];
}

export class Copies {
  private readonly keepers = new WeakMap<Demand, readonly Sender[]>();

  constructor(
    private readonly peer: HostContext,
    private readonly senders: Senders,
    private readonly stream: Stream,
  ) {}

  lastAt({ held }: Sender): number {
    return held.get(this.stream)?.last ?? 0;
  }

  /** Whether a neighbor lacks messages from this one on, because the author has left them out. */
  hasPassed({ held }: Sender, from: number): boolean {
    const known = held.get(this.stream);
    return known?.hasPassed === true && known.first > Math.max(from, this.stream.log.first);
  }

  /** A latecomer has a position in the stream, but not the messages from before its start. */
  isLatecomer({ held, link: { start } }: Sender): boolean {
    const { log } = this.stream;
    const { publishedMs = Infinity } = log.find(log.first) ?? {};
    return (
      (held.get(this.stream)?.first ?? 0) > log.first && publishedMs < (start?.earliestMs ?? 0)
    );
  }

  /** Whether a neighbor is known to lack some of the messages before its position. */
  lacks(sender: Sender, from: number): boolean {
    const isAfter = (sender.held.get(this.stream)?.first ?? 0) > from;
    return this.hasPassed(sender, from) || (isAfter && this.isLatecomer(sender));
  }

  holdersOf(demand: Demand): Sender[] {
    return this.finishedWith(demand).filter((one) => !this.lacks(one, demand.from));
  }

  /** The neighbors that stay and have come to the end of a demand. An ongoing one has no end. */
  private finishedWith({ upTo }: Demand): Sender[] {
    return upTo === 'ongoing' ? [] : this.senders.staying.filter((one) => this.lastAt(one) >= upTo);
  }

  keepersOf(demand: Demand): readonly Sender[] {
    return this.keepers.get(demand) ?? [];
  }

  /** Chooses the keepers that a demand lacks, and asks them to fetch the messages. */
  require(demand: Demand, { among, isRepeated, behind }: Request): void {
    const { stream, peer } = this;
    const { from, upTo } = demand;
    const holders = this.holdersOf(demand).slice(0, demand.holders);
    // A neighbor gets nothing new while it fetches, so it should have come to the end.
    const candidates = among ?? this.finishedWith(demand).filter((one) => this.lacks(one, from));
    const former = this.keepersOf(demand);
    const keepers = this.ranked(candidates, former).slice(0, demand.holders - holders.length);
    this.keepers.set(demand, keepers);
    // A further pass would drop a copy before the author has noticed a member that depends on it.
    const untilMs = peer.runtime.monotonicMs() + peer.limits.wholeBatchesMs;
    for (const sender of new Set([...holders, ...former, ...keepers])) {
      if (sender.selection?.stream !== stream) continue;
      if (upTo === 'ongoing')
        sender.selection.assign(keepers.includes(sender) ? 'keeper' : 'subscriber');
      else sender.sendWhole(untilMs);
    }
    for (const keeper of keepers) {
      if (!isRepeated && former.includes(keeper)) continue;
      keeper.hurry(stream);
      keeper.link.send({ type: 'keep', stream: stream.key, from, behind });
    }
  }

  /**
   * A keeper stays one while it answers, since another would have to begin anew. Then come the
   * neighbors that have the least to fetch. Each stream spreads its copies differently.
   */
  private ranked(senders: readonly Sender[], former: readonly Sender[]): Sender[] {
    const { stream } = this;
    const rankOf = (one: Sender) =>
      (one.link.neighbor.isAnswering ? 0 : Number.MAX_SAFE_INTEGER / 2) +
      (former.includes(one) ? 0 : (one.held.get(stream)?.first ?? stream.log.next));
    const turn = stream.run % Math.max(1, senders.length);
    return [...senders.slice(turn), ...senders.slice(0, turn)].sort(
      (a, b) => rankOf(a) - rankOf(b),
    );
  }
}
