/**
 * The link to each neighbor. A link opens when both ends have offered the extension `streams` over
 * a connection, and ends with that connection.
 */

import type { NodeId } from '@hearsay/common/address';
import { BoundedMap } from '@hearsay/common/bounded-map';
import type { Neighbor } from '@hearsay/common/node/service';
import type { ServiceContext } from '../context.js';
import { streamsExtension } from '../wire/stream-message.js';
import { Congestion } from './congestion.js';
import type { Holdings } from './holdings.js';
import { Link, type LinkGroup, type OnFrame } from './link.js';

/** A neighbor whose link has ended although it was not closing. It may have crashed since. */
export interface Departed {
  readonly holdings: Holdings;
  readonly run: number | undefined;
  readonly sinceMs: number;
  /** When its link last brought anything. A peer that was only told of the member has no time. */
  readonly heardMs?: number;
}

export interface LinkListener {
  activated?(): void;
  opened?(link: Link): void;
  closed?(link: Link): void;
}

export class Links {
  /** Whether this peer offers the extension. */
  isActive = false;
  readonly open = new Map<Neighbor, Link>();
  readonly departed: BoundedMap<NodeId, Departed>;
  readonly congestion: Congestion;
  /** This number grows whenever a link opens or closes. */
  revision = 0;
  /** When the newest link has opened. */
  openedMs = Number.NEGATIVE_INFINITY;
  readonly listeners: LinkListener[] = [];
  /** Invariant: an entry is about the neighbor's present connection. */
  private readonly offerTimes = new WeakMap<Neighbor, number>();
  private readonly group: LinkGroup;

  constructor(
    private readonly context: ServiceContext,
    private readonly runAt: (address: NodeId) => number | undefined,
    onFrame: OnFrame,
  ) {
    this.departed = new BoundedMap(context.peer.limits.absentHoldersMax);
    this.congestion = new Congestion(context, this.open);
    const onCongestion = (neighbor: Neighbor) => this.congestion.observed(neighbor);
    this.group = { open: this.open, due: [], onFrame, onCongestion };
  }

  /** Lets the links send what their producers have. A link may become due meanwhile. */
  runDue(): void {
    const { due } = this.group;
    for (let at = 0; at < due.length; at += 1) (due[at] as Link).runAtTurnEnd();
    due.length = 0;
  }

  to(address: NodeId): Link | undefined {
    const neighbor = this.context.neighbors.get(address);
    return neighbor && this.open.get(neighbor);
  }

  /** When this peer offered streams over the neighbor's present connection, if it has. */
  offeredMsOf(neighbor: Neighbor): number | undefined {
    return this.offerTimes.get(neighbor);
  }

  /**
   * Whether a member has probably been killed: its connection has just closed without a goodbye, or
   * it is a suspect whose machine refuses connections.
   */
  hasHungUp(member: NodeId, isSuspect: boolean): boolean {
    const { neighbors, peer } = this.context;
    if (isSuspect && neighbors.failureAt(member) === 'refused') return true;
    const sinceMs = this.departed.get(member)?.sinceMs;
    const neighbor = sinceMs === undefined ? undefined : neighbors.get(member);
    if (sinceMs === undefined || !neighbor || neighbor.connection !== undefined) return false;
    return (
      neighbor.answeredMs <= sinceMs && peer.runtime.monotonicMs() < sinceMs + peer.limits.stallMs
    );
  }

  /** Offers the extension to all neighbors. @param others further names for the same line. */
  activate(others: readonly string[] = []): void {
    const isNew = !this.isActive;
    if (!isNew && others.length === 0) return;
    this.isActive = true;
    if (isNew) for (const listener of this.listeners) listener.activated?.();
    for (const neighbor of this.context.neighbors.list()) {
      if (neighbor.connection === undefined) continue;
      neighbor.offer(isNew ? [...others, this.offerTo(neighbor) as string] : others);
    }
  }

  /** @returns the name of the extension, if this peer offers it. */
  offerTo(neighbor: Neighbor): string | undefined {
    const { runtime, connections } = this.context.peer;
    if (!this.isActive || neighbor.connection === undefined) return undefined;
    this.offerTimes.set(neighbor, runtime.monotonicMs());
    connections.acceptBinary(neighbor.connection);
    return streamsExtension;
  }

  /** The neighbor has offered these extensions. */
  offered(neighbor: Neighbor, names: readonly string[]): void {
    const { connection } = neighbor;
    if (this.open.has(neighbor) || connection === undefined) return;
    if (!names.includes(streamsExtension)) return;
    this.activate();
    const offeredMs = this.offerTimes.get(neighbor);
    if (offeredMs === undefined) return;
    const { heardMs } = this.departed.get(neighbor.id) ?? {};
    const link = new Link(this.context, this.group, neighbor, connection, offeredMs, heardMs);
    this.open.set(neighbor, link);
    this.openedMs = this.context.peer.runtime.monotonicMs();
    this.departed.delete(neighbor.id);
    this.revision += 1;
    for (const listener of this.listeners) listener.opened?.(link);
  }

  /** The connection has closed, or a new one replaces it, which may lead to a restarted process. */
  disconnected(neighbor: Neighbor): void {
    const link = this.open.get(neighbor);
    this.offerTimes.delete(neighbor);
    if (link === undefined) return;
    this.open.delete(neighbor);
    this.revision += 1;
    link.connection.frameHandler = undefined;
    const sinceMs = this.context.peer.runtime.monotonicMs();
    const heardMs = link.connection.lastActiveMs;
    const departed = { holdings: link.holdings, run: this.runAt(neighbor.id), sinceMs, heardMs };
    if (!this.context.closing.has(neighbor)) this.departed.setNewest(neighbor.id, departed);
    for (const listener of this.listeners) listener.closed?.(link);
  }
}
