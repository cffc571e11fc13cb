/**
 * Lets a slow reader slow its publishers before its queue runs out of memory.
 *
 * Holding a neighbor back delays all of that neighbor's messages. So a neighbor is held back only
 * while all its messages have to wait in queues, the readers make progress, and no other member
 * gets its messages through this peer. Otherwise the queues fill their memory, and the slow readers
 * lose their oldest messages.
 */
import type { Timer, Timers } from '@hearsay/common/node/timers';
import type { Agent } from '@hearsay/service/agent';
import type { Share } from '@hearsay/service/memory/budget';
import type { Environment } from './environment.js';

/** Readers that have taken no message for this long are stuck. */
const stuckMs = 10_000;
const checkMs = 100;
/** While less than this waits, the room need not be computed. */
const harmlessBytes = 262_144;

export class Backpressure {
  /** When a reader last took a message from a queue. */
  progressMs = Number.NEGATIVE_INFINITY;
  private readonly held = new Set<string>();
  /** These neighbors have brought a message that did not have to wait. */
  private readonly spared = new Set<string>();
  private readonly share: Share;
  private readonly timer: Timer;

  constructor(
    private readonly agent: Agent,
    private readonly environment: Environment,
    timers: Timers,
  ) {
    this.share = agent.memory.shares.unread;
    this.timer = timers.create(() => this.check());
  }

  /** Short messages take many times the size in which they travel, so they need more room. */
  get isDue(): boolean {
    const { share } = this;
    if (share.bytes < harmlessBytes || share.room > share.objects + share.bytes / 8) return false;
    return !this.agent.isRelay && this.environment.monotonicMs() < this.progressMs + stuckMs;
  }

  /** Whether the peer can wait for its slow readers without delaying any other reader. */
  get isHarmless(): boolean {
    return this.held.size > 0 && this.spared.size === 0;
  }

  /** Call this for each message while backpressure is due. */
  add(neighbor: string, mustWait: boolean): void {
    if (!mustWait) {
      this.spared.add(neighbor);
      this.held.delete(neighbor);
    } else if (!this.spared.has(neighbor)) this.held.add(neighbor);
    if (!this.timer.isSet) this.check();
  }

  private check(): void {
    if (this.isDue && this.agent.life.takesWork) this.timer.after(checkMs);
    else for (const neighbors of [this.held, this.spared]) neighbors.clear();
    this.agent.holdBack(this.held);
  }
}
