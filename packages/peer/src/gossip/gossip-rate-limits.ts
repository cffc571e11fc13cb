/**
 * Limits on new messages: one for each neighbor, and one for all unlisted peers together. A
 * neighbor's own messages have a separate limit, so that they arrive even while it forwards a
 * flood. Limits belong to the address of a neighbor, so reconnecting does not reset them.
 *
 * With `limitsAuthors` each author has a limit too, separately for each neighbor that forwards its
 * messages. So the first honest node slows a spammer down, and others behind the same neighbor are
 * not affected. Author names can be forged; a forger uses up the author's limit only on its own
 * path.
 */
import type { NodeId } from '@hearsay/common/address';
import { BoundedMap } from '@hearsay/common/bounded-map';
import { RateLimiter, TokenBucket } from '@hearsay/common/token-bucket';
import type { PeerLimits } from '../limits.js';
import type { GossipTarget } from './gossip-target.js';

type MessageSender = Pick<GossipTarget, 'id' | 'isUnlisted' | 'kind'>;

export class GossipRateLimits {
  private readonly unlistedRate: TokenBucket;
  private readonly neighborRates: BoundedMap<NodeId, { own: TokenBucket; any: TokenBucket }>;
  private readonly authorRates: RateLimiter;

  constructor(
    private readonly limits: PeerLimits,
    private readonly limitsAuthors = false,
  ) {
    const { unlistedMessagesMax, unlistedMessagesPerSecondMax } = limits;
    const { ownMessagesMax, ownMessagesPerSecondMax, countedAuthorsMax } = limits;
    this.unlistedRate = new TokenBucket(unlistedMessagesMax, unlistedMessagesPerSecondMax);
    this.neighborRates = new BoundedMap(limits.countedNeighborsMax);
    this.authorRates = new RateLimiter(ownMessagesMax, ownMessagesPerSecondMax, countedAuthorsMax);
  }

  /** Whether to accept one more new message. @param sender undefined if it is not a neighbor. */
  take(sender: MessageSender | undefined, author: NodeId | undefined, nowMs: number): boolean {
    const { limits } = this;
    // A message that a Hearsay peer forwards without an author cannot be counted for one.
    if (this.limitsAuthors && (sender?.kind !== 'hearsay' || author !== undefined)) {
      // All senders that are not neighbors count as one author, and so does a classic neighbor
      // with all that it forwards.
      const key = sender === undefined ? '' : `${sender.id} ${author ?? ''}`;
      if (!this.authorRates.take(key, nowMs)) return false;
    }
    if (sender === undefined || sender.isUnlisted) return this.unlistedRate.take(nowMs);
    const { own, any } = this.neighborRates.getOrInsertComputed(sender.id, () => ({
      own: new TokenBucket(limits.ownMessagesMax, limits.ownMessagesPerSecondMax),
      any: this.limitsAuthors
        ? new TokenBucket(limits.typedMessagesMax, limits.typedMessagesPerSecondMax)
        : new TokenBucket(limits.neighborMessagesMax, limits.neighborMessagesPerSecondMax),
    }));
    return (author === sender.id && own.take(nowMs)) || any.take(nowMs);
  }
}
