/**
 * When each node was able to act. It was not before it listened, while it was suspended, and after
 * it had exited. Guests are always able to act.
 */
import type { NodeName, RunEvent } from '../../history/run-event.js';

/** A time during which a node could not act. */
export interface Downtime {
  readonly fromMs: number;
  /** Infinity until it ends. */
  toMs: number;
  /** The event that began it. */
  readonly event: RunEvent;
  /** Whether the process exited during this time and lost its state. */
  hasEnded: boolean;
}

export class Availability {
  private readonly downtimes = new Map<NodeName, Downtime[]>();
  private readonly listened = new Set<NodeName>();
  private readonly starts = new Map<NodeName, number[]>();

  apply(event: RunEvent): void {
    if (event.kind === 'started') {
      const starts = this.starts.get(event.node) ?? [];
      this.starts.set(event.node, [...starts, event.atMs]);
      // Before its first start a node was down as well.
      if (starts.length === 0 && !this.downtimes.has(event.node)) this.beginDowntime(event, 0);
    } else if (event.kind === 'stopped' || event.kind === 'ended') {
      const downtime = this.currentDowntime(event.node) ?? this.beginDowntime(event, event.atMs);
      downtime.hasEnded ||= event.kind === 'ended';
    } else if (event.kind === 'listening') {
      this.listened.add(event.node);
      const downtime = this.currentDowntime(event.node);
      if (downtime !== undefined) downtime.toMs = event.atMs;
    } else if (event.kind === 'continued') {
      const downtime = this.currentDowntime(event.node);
      if (downtime !== undefined && !downtime.hasEnded) downtime.toMs = event.atMs;
    }
  }

  wasStarted(node: NodeName): boolean {
    return this.starts.has(node);
  }

  /**
   * Whether it has ever listened, and so joined the network. Guests listen when a scenario needs
   * them.
   */
  hasListened(node: NodeName): boolean {
    return this.listened.has(node);
  }

  currentDowntime(node: NodeName): Downtime | undefined {
    const last = this.downtimes.get(node)?.at(-1);
    return last?.toMs === Number.POSITIVE_INFINITY ? last : undefined;
  }

  /** The downtimes that overlap a time, including the one before the first start. */
  downtimesIn(node: NodeName, fromMs: number, toMs: number): Downtime[] {
    const all = this.downtimes.get(node) ?? [];
    return all.filter((downtime) => downtime.fromMs <= toMs && downtime.toMs > fromMs);
  }

  /** When the process that ran at a time was started; 0 for guests. */
  runStartMs(node: NodeName, atMs: number): number {
    return this.starts.get(node)?.findLast((startMs) => startMs <= atMs) ?? 0;
  }

  private beginDowntime(event: RunEvent & { readonly node: NodeName }, fromMs: number): Downtime {
    const downtime: Downtime = { fromMs, toMs: Number.POSITIVE_INFINITY, event, hasEnded: false };
    this.downtimes.set(event.node, [...(this.downtimes.get(event.node) ?? []), downtime]);
    return downtime;
  }
}
