/**
 * The end of a turn of the event loop, at which the service sends what the turn has brought. Each
 * part asks for its own step, so a turn costs nothing for the parts that it does not concern.
 *
 * All waiting is done here too. A condition may depend on anything that the peer knows, so while a
 * caller waits, each event of the peer ends a turn, and nothing needs to poll.
 */

import type { ServiceHost } from '@hearsay/common/node/service';
import type { Timer } from '@hearsay/common/node/timers';

/** Each step is a bit, and the lowest runs first. A part may ask for the step of any other. */
export const steps = {
  subscriptions: 1,
  broadcasts: 2,
  maps: 4,
  readiness: 8,
  pending: 16,
  batch: 32,
  tick: 64,
  positions: 128,
  links: 256,
  retention: 512,
  flow: 1_024,
  waits: 2_048,
  detours: 4_096,
} as const;

type Step = (typeof steps)[keyof typeof steps];

interface Wait {
  readonly condition: (nowMs: number) => boolean;
  readonly deadlineMs: number;
  readonly done: (isMet: boolean) => void;
}

export class Turn {
  private readonly runs: (() => void)[] = [];
  /** The bits of the requested steps, and of the steps that the present end has yet to reach. */
  private requested = 0;
  private ahead = 0;
  private readonly waits = new Set<Wait>();
  private hasStopped = false;
  private readonly timer: Timer;

  constructor(private readonly host: ServiceHost) {
    this.timer = host.context.timers.create(() => this.request(steps.waits));
    this.define(steps.waits, () => this.checkWaits());
  }

  define(step: Step, run: () => void): void {
    this.runs[31 - Math.clz32(step)] = run;
  }

  /** A step that the present end has passed runs at the end of the next turn. */
  request(step: Step): void {
    this.requested |= step;
    if ((step & this.ahead) === 0) this.host.context.runtime.requestBatchEnd();
  }

  end(): void {
    const { ahead } = this;
    if (this.waits.size > 0) this.requested |= steps.waits;
    for (let due = this.requested; due !== 0; due = this.requested & this.ahead) {
      const step = due & -due;
      this.requested &= ~step;
      this.ahead = -2 * step;
      (this.runs[31 - Math.clz32(step)] as () => void)();
    }
    // A step may have stopped the peer, which ends a turn of its own.
    this.ahead = ahead;
  }

  /**
   * Checks a condition at the end of each turn, until it holds, the deadline passes or the peer
   * stops. A condition that depends on the time calls `lookAt`.
   * @returns a function that ends the wait without calling `done`.
   */
  until(condition: Wait['condition'], deadlineMs: number, done: Wait['done']): () => void {
    const wait = { condition, deadlineMs, done };
    if (this.hasStopped) done(false);
    else {
      this.waits.add(wait);
      this.host.watchEvents(true);
      this.request(steps.waits);
    }
    return () => this.remove(wait);
  }

  /** Makes sure that a turn ends at this time or earlier, if a caller still waits. */
  lookAt(atMs: number): void {
    if (atMs < (this.timer.atMs ?? Infinity)) this.timer.set(atMs);
  }

  /** Ends a last turn, and all waits with it. */
  stop(): void {
    this.hasStopped = true;
    this.end();
  }

  /** The end of one wait may be what an earlier one waits for. */
  private checkWaits(): void {
    const nowMs = this.host.context.runtime.monotonicMs();
    let hasEnded = false;
    for (const wait of [...this.waits]) {
      if (!this.waits.has(wait)) continue;
      const isMet = wait.condition(nowMs);
      if (!isMet && nowMs < wait.deadlineMs && !this.hasStopped) this.lookAt(wait.deadlineMs);
      else if (this.waits.has(wait)) {
        this.remove(wait);
        hasEnded = true;
        wait.done(isMet);
      }
    }
    if (hasEnded && this.waits.size > 0) this.request(steps.waits);
  }

  private remove(wait: Wait): void {
    if (!this.waits.delete(wait) || this.waits.size > 0) return;
    this.timer.clear();
    this.host.watchEvents(false);
  }
}
