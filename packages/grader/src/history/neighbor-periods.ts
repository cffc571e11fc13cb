/**
 * When each node had another as a neighbor: from an accepted connect request, or from its first
 * gossip or liveness request, since some programs never ask.
 *
 * Some programs keep a connection to each neighbor, others dial for each message. So the end of a
 * connection ends the period only if it carried more than one message. A period is only certain up
 * to its last message.
 */

import { PairMap } from './pair-map.js';
import type { NodeName, RunEvent, RunEventOf } from './run-event.js';

export interface NeighborPeriod {
  readonly fromMs: number;
  /** Infinity until it ends. */
  toMs: number;
  /** The event that began it. */
  readonly event: RunEvent;
  /** The last gossip or liveness request that the node sent to this neighbor. */
  lastMessage?: RunEvent;
}

export class NeighborPeriods {
  private readonly periods = new PairMap<NeighborPeriod[]>(() => []);
  private readonly accepted = new Set<number>();
  /** The gossip and liveness requests on each open connection. */
  private readonly counts = new Map<number, number>();

  apply(event: RunEvent): void {
    if (event.kind === 'said') this.applyMessage(event);
    else if (event.kind === 'hung-up' || event.kind === 'unreachable') {
      const { connection } = event;
      const wasKept = (this.counts.get(connection) ?? 0) > (this.accepted.has(connection) ? 0 : 1);
      this.counts.delete(connection);
      this.accepted.delete(connection);
      if (wasKept) this.endBoth(event.from, event.to, event.atMs);
    } else if (event.kind === 'cut') this.endBoth(...event.between, event.atMs);
    else if (event.kind === 'ended') {
      // A restarted node has no neighbors, and is none.
      for (const other of this.periods.allFrom(event.node).keys())
        this.end(event.node, other, event.atMs);
      for (const peer of this.periods.keys) this.end(peer, event.node, event.atMs);
    }
  }

  /** In order of time. */
  of(peer: NodeName, neighbor: NodeName): readonly NeighborPeriod[] {
    return this.periods.get(peer, neighbor) ?? [];
  }

  /** By neighbor. */
  allOf(peer: NodeName): ReadonlyMap<NodeName, readonly NeighborPeriod[]> {
    return this.periods.allFrom(peer);
  }

  /** The period in which two nodes were neighbors at a time, whichever of them counts the other. */
  between(one: NodeName, other: NodeName, atMs: number): NeighborPeriod | undefined {
    return this.at(one, other, atMs) ?? this.at(other, one, atMs);
  }

  at(peer: NodeName, neighbor: NodeName, atMs: number): NeighborPeriod | undefined {
    return this.of(peer, neighbor).findLast(({ fromMs, toMs }) => fromMs <= atMs && atMs < toMs);
  }

  private applyMessage(event: RunEventOf<'said'>): void {
    const { from, to, atMs, message, connection } = event;
    switch (message.kind) {
      case 'accepted':
        this.accepted.add(connection);
        this.begin(from, to, event);
        this.begin(to, from, event);
        break;
      case 'refused':
        // On an accepted connection a refusal ends the neighborhood.
        if (this.accepted.has(connection)) this.endBoth(from, to, atMs);
        break;
      case 'gossip':
      case 'liveness-request':
        this.counts.set(connection, (this.counts.get(connection) ?? 0) + 1);
        this.begin(from, to, event).lastMessage = event;
        break;
      case 'dead-node':
        if (message.dead !== undefined) this.end(from, message.dead, atMs);
    }
  }

  /** The current period, or a new one. */
  private begin(peer: NodeName, neighbor: NodeName, event: RunEvent): NeighborPeriod {
    const periods = this.periods.getOrCreate(peer, neighbor);
    const last = periods.at(-1);
    if (last?.toMs === Number.POSITIVE_INFINITY) return last;
    const period = { fromMs: event.atMs, toMs: Number.POSITIVE_INFINITY, event };
    periods.push(period);
    return period;
  }

  private endBoth(one: NodeName, other: NodeName, atMs: number): void {
    this.end(one, other, atMs);
    this.end(other, one, atMs);
  }

  private end(peer: NodeName, neighbor: NodeName, atMs: number): void {
    const last = this.periods.get(peer, neighbor)?.at(-1);
    if (last !== undefined) last.toMs = Math.min(last.toMs, atMs);
  }
}
