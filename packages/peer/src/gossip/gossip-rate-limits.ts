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
import type { Limits } from '@hearsay/common/limits';
import { TokenBucket } from '@hearsay/common/token-bucket';
import { getOrCreate } from '../bounded-map.js';
import type { GossipTarget } from './gossip-target.js';

export type MessageSender = Pick<GossipTarget, 'id' | 'isUnlisted' | 'kind'>;

export class GossipRateLimits {
  private readonly unlistedRate: TokenBucket;
  private readonly neighborRates = new Map<NodeId, { own: TokenBucket; any: TokenBucket }>();
  private readonly authorRates = new Map<string, TokenBucket>();

  constructor(
    private readonly limits: Limits,
    private readonly limitsAuthors = false,
  ) {
    const { strangerMessagesMax, strangerMessagesPerSecondMax } = limits;
    this.unlistedRate = new TokenBucket(strangerMessagesMax, strangerMessagesPerSecondMax);
  }

  /** Whether to accept one more new message. @param sender undefined if it is not a neighbor. */
  take(sender: MessageSender | undefined, author: NodeId | undefined, nowMs: number): boolean {
    if (this.limitsAuthors && this.authorRateOf(sender, author)?.take(nowMs) === false)
      return false;
    if (sender === undefined || sender.isUnlisted) return this.unlistedRate.take(nowMs);
    const { own, any } = this.neighborRatesOf(sender.id);
    return (author === sender.id && own.take(nowMs)) || any.take(nowMs);
  }

  private neighborRatesOf(neighbor: NodeId): { own: TokenBucket; any: TokenBucket } {
    const { limits } = this;
    return getOrCreate(this.neighborRates, neighbor, limits.countedNeighborsMax, () => ({
      own: this.createOwnRate(),
      any: this.limitsAuthors
        ? new TokenBucket(limits.typedMessagesMax, limits.typedMessagesPerSecondMax)
        : new TokenBucket(limits.neighborMessagesMax, limits.neighborMessagesPerSecondMax),
    }));
  }

  /**
   * All senders that are not neighbors count as one author, and so does a classic neighbor with all
   * that it forwards. Messages without an author from a Hearsay peer have no such limit.
   */
  private authorRateOf(
    sender: MessageSender | undefined,
    author: NodeId | undefined,
  ): TokenBucket | undefined {
    if (sender?.kind === 'hearsay' && author === undefined) return undefined;
    const key = sender === undefined ? '' : `${sender.id} ${author ?? ''}`;
    return getOrCreate(this.authorRates, key, this.limits.countedMakersMax, () =>
      this.createOwnRate(),
    );
  }

  private createOwnRate(): TokenBucket {
    return new TokenBucket(this.limits.ownMessagesMax, this.limits.ownMessagesPerSecondMax);
  }
}
