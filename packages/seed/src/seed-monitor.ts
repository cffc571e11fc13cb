/** The figures and the readiness of a seed. */
import type { SeedStats } from '@hearsay/common/api';
import { Monitor } from '@hearsay/common/node/monitor';
import type { Seed } from './seed.js';

export class SeedMonitor extends Monitor<Seed, SeedStats> {
  stats(): SeedStats {
    const status = this.node.status();
    return {
      ...this.nodeStats(status),
      peersListed: this.node.listedPeers.length,
      peersUnlisted: status.unlistedCount,
      peersRemoved: status.removals,
      votesFailed: this.count('votes-missing'),
    };
  }

  protected get log() {
    return this.node.log;
  }

  /** A seed does not wait for other seeds, since they may find it only once it is ready. */
  protected whyNotJoined(members: number): string | undefined {
    const listed = this.node.listedPeers.length;
    return listed < members ? `this seed lists ${listed} of ${members} peers` : undefined;
  }
}
