/**
 * Bounds the matching of patterns in one turn. Some sets of patterns defeat any index, and these
 * may slow a peer down, but must not keep it from answering probes. When the budget is spent:
 * - the publisher's next message waits for the next turn;
 * - a neighbor with patterns is sent the messages that have not been matched, and selects itself;
 * - the rest of a received batch waits for the next turn, and so do the acknowledgements.
 */

import type { HostContext } from '../host-context.js';
import type { PatternMap } from './patterns.js';

export class MatchingBudget {
  constructor(
    private readonly peer: HostContext,
    private readonly ours: Pick<PatternMap<unknown>, 'steps'>,
    private readonly theirs: Pick<PatternMap<unknown>, 'steps'>,
  ) {}

  /** If the budget is spent, this also sees to it that `renew` follows. */
  mustYield(): boolean {
    const steps = this.ours.steps + this.theirs.steps;
    if (steps === 0 || steps < this.peer.limits.matchingStepsMax) return false;
    this.peer.runtime.requestBatchEnd();
    return true;
  }

  /** This runs at the end of each turn. */
  renew(): void {
    this.ours.steps = 0;
    this.theirs.steps = 0;
  }
}
