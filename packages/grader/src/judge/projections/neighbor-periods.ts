/**
 * When each node had another as a neighbor: from an accepted connect request, or from its first
 * gossip or liveness request, since some programs never ask.
 *
 * Some programs keep a connection to each neighbor, others dial for each message. So the end of a
 * connection ends the period only if it carried more than one message. A period is only certain up
 * to its last message.
 */

import type { NodeName, RunEvent, RunEventOf } from '../../history/run-event.js';
import { PairMap } from './pair-map.js';

export interface NeighborPeriod {
  readonly fromMs: number;
  /** Infinity until it ends. */
  toMs: number;
  /** The event that began it. */
  readonly event: RunEvent;
  /** The last gossip or liveness request that the node sent to this neighbor. */
  lastMessage?: RunEvent;
}

interface ConnectionState {
  isAccepted: boolean;
  /** Gossip and liveness requests. */
  messageCount: number;
}

export class NeighborPeriods {
  readonly firstConnectRequests = new Map<NodeName, RunEvent>();
  private readonly periods = new PairMap<NeighborPeriod[]>(() => []);
  private readonly connectionStates = new Map<number, ConnectionState>();

  apply(event: RunEvent): void {
    if (event.kind === 'said') this.applyMessage(event);
    else if (event.kind === 'hung-up' || event.kind === 'unreachable') {
      const state = this.connectionStates.get(event.connection);
      this.connectionStates.delete(event.connection);
      if (state === undefined) return;
      const wasPersistent = state.messageCount > (state.isAccepted ? 0 : 1);
      if (wasPersistent) this.endBoth(event.from, event.to, event.atMs);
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
    const { from, to, atMs, message } = event;
    switch (message.kind) {
      case 'connect':
        if (!this.firstConnectRequests.has(from)) this.firstConnectRequests.set(from, event);
        break;
      case 'accepted':
        this.connectionState(event.connection).isAccepted = true;
        this.begin(from, to, event);
        this.begin(to, from, event);
        break;
      case 'refused':
        // On an accepted connection a refusal ends the neighborhood.
        if (this.connectionStates.get(event.connection)?.isAccepted) this.endBoth(from, to, atMs);
        break;
      case 'gossip':
      case 'liveness-request':
        this.connectionState(event.connection).messageCount += 1;
        this.begin(from, to, event).lastMessage = event;
        break;
      case 'dead-node':
        if (message.dead !== undefined) this.end(from, message.dead, atMs);
    }
  }

  private connectionState(number: number): ConnectionState {
    let state = this.connectionStates.get(number);
    if (state === undefined) {
      state = { isAccepted: false, messageCount: 0 };
      this.connectionStates.set(number, state);
    }
    return state;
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
