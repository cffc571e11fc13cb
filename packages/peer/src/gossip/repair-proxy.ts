/**
 * After a partition, new peers can be the only connection between members that have a message and
 * members that miss it. A new peer knows nothing of that time, so it forwards comparisons about it
 * from one neighbor to another, and the answers back. This also works across several new peers in a
 * row.
 *
 * A neighbor that keeps sending comparisons also gets those of the other neighbors, and can leave
 * them unanswered.
 */
import { BoundedMap } from '@hearsay/common/bounded-map';
import { encode } from '@hearsay/common/protocol/codec';
import type { MessageId, RangeChecksums, RangeContents } from '@hearsay/common/protocol/message';
import type { PeerLimits } from '../limits.js';
import type { Neighbor } from '../neighbors/neighbor.js';

/** The two neighbors between which a comparison was forwarded. */
type NeighborPair = readonly [Neighbor, Neighbor];

export class RepairProxy {
  private readonly pairsByRange: BoundedMap<string, NeighborPair>;
  /** Neighbors that have a message, according to forwarded answers. */
  readonly messageHolders: BoundedMap<MessageId, Neighbor>;
  private lastRequester: Neighbor | undefined;

  constructor(limits: PeerLimits) {
    this.pairsByRange = new BoundedMap(limits.forwardedComparisonsMax);
    this.messageHolders = new BoundedMap(limits.recentMessagesMax);
  }

  /**
   * Forwards a comparison to the neighbor that sent the previous one. This connects all of them in
   * a chain, so that no two groups stay separate.
   * @param hasRoom rate limit for new comparisons.
   */
  forwardComparison(
    sender: Neighbor,
    comparison: RangeChecksums,
    repairNeighbors: Iterable<Neighbor>,
    hasRoom: () => boolean,
  ): void {
    const pair = this.pairsByRange.get(rangeKey(comparison));
    if (pair !== undefined) return void this.sendToOther(sender, pair, comparison);
    if (!hasRoom()) return;
    const other = [this.lastRequester, ...repairNeighbors].find(
      (one) => one !== sender && one?.connection !== undefined,
    );
    this.lastRequester = sender;
    if (other === undefined) return;
    other.send(encode(comparison));
    this.pairsByRange.set(rangeKey(comparison), [sender, other]);
  }

  /** @returns false if the answer does not belong to a forwarded comparison. */
  forwardAnswer(sender: Neighbor, holding: RangeContents): boolean {
    const pair = this.pairsByRange.get(rangeKey(holding));
    if (pair === undefined) return false;
    if (this.sendToOther(sender, pair, holding)) {
      for (const id of holding.ids) this.messageHolders.setNewest(id, sender);
    }
    return true;
  }

  neighborRemoved(neighbor: Neighbor): void {
    if (this.lastRequester === neighbor) this.lastRequester = undefined;
    for (const [id, holder] of this.messageHolders)
      if (holder === neighbor) this.messageHolders.delete(id);
    for (const [key, pair] of this.pairsByRange)
      if (pair.includes(neighbor)) this.pairsByRange.delete(key);
  }

  /** @returns false if the message came back through a loop of new peers. */
  private sendToOther(
    sender: Neighbor,
    pair: NeighborPair,
    message: RangeChecksums | RangeContents,
  ): boolean {
    const other = pair.find((one) => one !== sender);
    if (!pair.includes(sender) || other === undefined) return false;
    other.send(encode(message));
    return true;
  }
}

/** The range has milliseconds, so that two comparisons hardly ever have the same key. */
function rangeKey({ from, to }: RangeChecksums | RangeContents): string {
  return `${from}:${to}`;
}
