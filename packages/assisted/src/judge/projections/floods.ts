/**
 * When the gossip rate exceeded what a network can be expected to carry. Lost or late messages are
 * no defect then: a program may use rate limits.
 */

import { PairMap } from '@hearsay/grader/history/pair-map';
import type { RunEvent } from '@hearsay/grader/history/run-event';

/**
 * Messages per connection and second that count as a flood; 64 peers with one message a second send
 * 64.
 */
const floodMessages = 100;
const secondMs = 1_000;
/** How long a program may take to work off its backlog. */
const aftermathMs = 5_000;

interface Flood {
  readonly fromMs: number;
  toMs: number;
}

export class Floods {
  private readonly all: Flood[] = [];
  private readonly windows = new PairMap(() => ({ fromMs: Number.NEGATIVE_INFINITY, count: 0 }));

  apply(event: RunEvent): void {
    if (event.kind !== 'said' || event.message.kind !== 'gossip') return;
    const window = this.windows.getOrCreate(event.from, event.to);
    if (event.atMs - window.fromMs >= secondMs) {
      window.fromMs = event.atMs;
      window.count = 0;
    }
    window.count += 1;
    if (window.count < floodMessages) return;
    const last = this.all.at(-1);
    if (last !== undefined && window.fromMs <= last.toMs + aftermathMs) last.toMs = event.atMs;
    else this.all.push({ fromMs: window.fromMs, toMs: event.atMs });
  }

  overlap(fromMs: number, toMs: number): boolean {
    return this.all.some((flood) => flood.fromMs <= toMs && flood.toMs + aftermathMs >= fromMs);
  }
}
