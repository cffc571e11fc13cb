/**
 * When each node was able to act. It was not before it listened, while it was suspended, and after
 * it had exited. Guests are always able to act.
 *
 * The connections of a process end before the lab learns of its exit. If a peer reports the death
 * in between, the downtime begins with the end of the connections, so that the report follows it.
 */
import type { NodeName, RunEvent } from '@hearsay/grader/history/run-event';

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

/** On a busy machine, the lab may learn of an exit this late. */
const exitDelayMsMax = 5_000;

export class Availability {
  /** When connections of each node ended or failed, since it last sent a message. */
  private readonly disconnects = new Map<NodeName, number[]>();
  /** The latest report about each node. The key is undefined for reports that name only an IP. */
  private readonly reportedMs = new Map<NodeName | undefined, number>();
  private readonly downtimes = new Map<NodeName, Downtime[]>();
  private readonly listened = new Set<NodeName>();
  private readonly starts = new Map<NodeName, number[]>();

  apply(event: RunEvent): void {
    if (event.kind === 'said') {
      this.disconnects.delete(event.from);
      if (event.message.kind === 'dead-node') this.reportedMs.set(event.message.dead, event.atMs);
    } else if (event.kind === 'hung-up' || event.kind === 'unreachable') {
      this.disconnects
        .getOrInsert(event.kind === 'hung-up' ? event.from : event.to, [])
        .push(event.atMs);
    } else if (event.kind === 'started') {
      this.disconnects.delete(event.node);
      const starts = this.starts.get(event.node) ?? [];
      this.starts.set(event.node, [...starts, event.atMs]);
      // Before its first start a node was down as well.
      if (starts.length === 0 && !this.downtimes.has(event.node)) this.beginDowntime(event, 0);
    } else if (event.kind === 'stopped' || event.kind === 'ended') {
      const fromMs = event.kind === 'ended' ? this.exitMs(event.node, event.atMs) : event.atMs;
      const downtime = this.currentDowntime(event.node) ?? this.beginDowntime(event, fromMs);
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

  private exitMs(node: NodeName, noticedMs: number): number {
    const reportedMs = Math.max(...[node, undefined].map((one) => this.reportedMs.get(one) ?? 0));
    const isCause = (atMs: number) => atMs >= noticedMs - exitDelayMsMax && atMs <= reportedMs;
    return this.disconnects.get(node)?.find(isCause) ?? noticedMs;
  }

  private beginDowntime(event: RunEvent & { readonly node: NodeName }, fromMs: number): Downtime {
    const downtime: Downtime = { fromMs, toMs: Number.POSITIVE_INFINITY, event, hasEnded: false };
    this.downtimes.set(event.node, [...(this.downtimes.get(event.node) ?? []), downtime]);
    return downtime;
  }
}
