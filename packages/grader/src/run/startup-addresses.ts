/**
 * What a node is told when it starts: its own address and intervals and, if there are no seeds, the
 * addresses of its given neighbors, or of the members it joins through.
 */

import { type Address, formatAddress } from '@hearsay/common/address';
import type { NodeName } from '../history/run-event.js';
import type { Timing } from '../history/run-history.js';
import type { Adapter } from '../program/adapters/adapter.js';
import type { PlaceholderValues } from '../program/adapters/placeholders.js';
import { usesPlaceholder } from '../program/adapters/placeholders.js';

/**
 * Whether every node has one address for all others. This is necessary if the lab cannot translate
 * addresses, because the traffic is unreadable, or because the program signs or hashes them.
 */
export function usesCommonAddresses(adapter: Adapter): boolean {
  return isUnreadable(adapter) || usesPlaceholder(adapter, 'advertised');
}

/** Whether connections are encrypted or binary. */
export function isUnreadable(adapter: Adapter): boolean {
  return adapter.encrypted || sharesFiles(adapter);
}

/** Whether the seeds know each other by their own addresses. */
export function connectsSeedsDirectly(adapter: Adapter): boolean {
  return adapter.folder === 'shared' || adapter['one-process-for-all-seeds'];
}

export function sharesFiles(adapter: Adapter): boolean {
  return usesPlaceholder(adapter, 'shared');
}

/** The nodes whose addresses each node is given at its start, if there are no seeds. */
export class KnownNodes {
  private readonly known = new Map<NodeName, readonly NodeName[]>();

  /** @param links the initial neighbors. */
  constructor(links: readonly (readonly [NodeName, NodeName])[]) {
    for (const link of links) this.add(link, link);
  }

  /** These nodes are also given the addresses of the others, from their next start on. */
  add(names: readonly NodeName[], others: readonly NodeName[]): void {
    for (const name of names)
      this.known.set(name, [...this.of(name), ...others.filter((other) => other !== name)]);
  }

  of(name: NodeName): readonly NodeName[] {
    return this.known.get(name) ?? [];
  }
}

export function neighborPlaceholders(neighbors: readonly Address[]): PlaceholderValues {
  if (neighbors.length === 0) return {};
  return {
    neighbors: neighbors.map(formatAddress).join(','),
    'neighbor-ports': neighbors.map(({ port }) => port).join(','),
  };
}

/** What each node is told: its own address, the number of seeds, and its intervals. */
export function nodePlaceholders(
  { ip, port }: Address,
  timing: Timing,
  seedCount: number,
): PlaceholderValues {
  return {
    ip,
    port: String(port),
    'seeds-count': String(seedCount),
    'gossip-seconds': String(timing.gossipMs / 1_000),
    'gossip-count': String(timing.gossipCount),
    'liveness-seconds': String(timing.livenessMs / 1_000),
    strikes: String(timing.strikes),
  };
}

/** A seed that is not told its port takes the first address that is free: its own has to be first. */
export function inSeedOrder(
  all: readonly Address[],
  own: readonly Address[],
  adapter: Adapter,
): Address[] {
  const isToldPort = usesPlaceholder(adapter, 'port', adapter.seed && [adapter.seed]);
  const isOwn = ({ port }: Address): number => Number(own.some((one) => one.port === port));
  return isToldPort ? [...all] : all.toSorted((a, b) => isOwn(b) - isOwn(a));
}
