/**
 * What a node is told when it starts: its own address and intervals and, if there are no seeds, the
 * addresses of its given neighbors, or of the members it joins through.
 */

import type { RunPorts } from '@hearsay/cluster/ports/run-ports';
import { type Address, formatAddress } from '@hearsay/common/address';
import type { NodeName } from '../history/run-event.js';
import type { Timing } from '../history/run-history.js';
import type { Adapter } from '../program/adapters/adapter.js';
import type { PlaceholderValues } from '../program/adapters/placeholders.js';
import { usesPlaceholder } from '../program/adapters/placeholders.js';
import type { ProxyNetwork } from './proxy/proxy-network.js';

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

export class StartupAddresses {
  private readonly knownNodes = new Map<NodeName, readonly NodeName[]>();

  /** @param links initial neighbors. */
  constructor(
    private readonly adapter: Adapter,
    private readonly ports: RunPorts,
    private readonly proxy: ProxyNetwork,
    links: readonly (readonly [NodeName, NodeName])[],
  ) {
    for (const [one, other] of links) {
      this.addKnownNodes([one], [other]);
      this.addKnownNodes([other], [one]);
    }
  }

  /** Passes additional addresses to these nodes when they start next. */
  addKnownNodes(names: readonly NodeName[], others: readonly NodeName[]): void {
    for (const name of names) {
      const more = others.filter((other) => other !== name);
      this.knownNodes.set(name, [...(this.knownNodes.get(name) ?? []), ...more]);
    }
  }

  async valuesFor(name: NodeName): Promise<PlaceholderValues> {
    const { adapter, proxy, ports } = this;
    const neighbors = (this.knownNodes.get(name) ?? []).map((other) =>
      adapter.relayed ? proxy.endpointFor(name, other) : ports.addressOf(other),
    );
    return {
      ...neighborPlaceholders(await Promise.all(neighbors)),
      ...(usesCommonAddresses(adapter)
        ? { advertised: formatAddress(await proxy.endpointFor(undefined, name)) }
        : {}),
    };
  }
}

function neighborPlaceholders(neighbors: readonly Address[]): PlaceholderValues {
  if (neighbors.length === 0) return {};
  return {
    neighbors: neighbors.map(formatAddress).join(','),
    'neighbor-ports': neighbors.map(({ port }) => port).join(','),
  };
}

/** What each node is told: its own address, the number of seeds, and its intervals. */
export function nodePlaceholders(
  { ip, port }: Address,
  { timing, seeds }: { readonly timing: Timing; readonly seeds: readonly NodeName[] },
): PlaceholderValues {
  return {
    ip,
    port: String(port),
    'seeds-count': String(seeds.length),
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
