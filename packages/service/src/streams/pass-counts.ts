/**
 * Tells a neighbor how many messages on each topic its `pass` frames have covered, so that it can
 * still size a gap. The first frame has the stream's totals, and later ones only what was added.
 */

import type { ServiceLimits } from '../limits.js';
import type { Pass } from '../wire/stream-message.js';
import { add, type Totals } from '../wire/totals.js';
import { countsOf, type Stored, type StreamLog } from './stream-log.js';

type CountState =
  /** The next counts must be the totals, because the neighbor has none or may have lost them. */
  | { readonly kind: 'needs-totals' }
  /** The neighbor has counted all messages that it has heard of. */
  | { readonly kind: 'counted' }
  /** It has yet to count these messages. Invariant: the log's totals have each of their topics. */
  | { readonly kind: 'counting'; readonly since: number; readonly topics: Totals };

export class PassCounts {
  private state: CountState = { kind: 'needs-totals' };

  constructor(
    private readonly limits: ServiceLimits,
    private readonly log: StreamLog,
  ) {}

  /** The number of topics that the next counts would name. */
  get topicCount(): number {
    const { state, log } = this;
    if (state.kind === 'needs-totals') return log.totals?.size ?? 0;
    return state.kind === 'counting' ? state.topics.size : 0;
  }

  forgetTotals(): void {
    this.state = { kind: 'needs-totals' };
  }

  add(stored: Stored): void {
    if (this.state.kind === 'needs-totals') return;
    if (this.state.kind === 'counted')
      this.state = { kind: 'counting', since: stored.first, topics: new Map() };
    const { topics } = this.state;
    const totals = this.log.totals as Totals;
    for (const [topic, number] of countsOf(stored))
      if (totals.has(topic)) add(topics, topic, number);
    // Once most topics have a count, the totals are hardly longer, and need no further counting.
    if (topics.size > Math.max(this.limits.passedTopicsMax, 0.75 * totals.size))
      this.forgetTotals();
  }

  /** Takes the fields of a frame that counts all messages before `next`. */
  take(next: number): Pick<Pass, 'totals' | 'since' | 'counts'> {
    const { state, log } = this;
    this.state = { kind: 'counted' };
    if (state.kind === 'needs-totals') return { totals: [...(log.pastOf(next).totals ?? [])] };
    if (state.kind === 'counted') return { counts: [] };
    return { since: state.since, counts: [...state.topics] };
  }
}
