/**
 * What a node is told when it starts: its own address and intervals and, if there are no seeds, the
 * addresses of its given neighbors, or of the members it joins through.
 */

import { type Address, formatAddress, type NodeRole } from '@hearsay/common/address';
import type { NodeName } from '@hearsay/grader/history/run-event';
import type { Timing } from '@hearsay/grader/history/run-history';
import type { Adapter } from '../adapters/adapter.js';
import { type PlaceholderValues, usesPlaceholder } from '../adapters/placeholders.js';
import type { ProxyOptions } from './proxy/proxy-context.js';
import type { ProxyNetwork } from './proxy/proxy-network.js';

/** How the proxy has to treat the traffic of a program. */
export function proxyModeFor(adapter: Adapter) {
  // The connections are encrypted or binary.
  const isOpaque = adapter.encrypted || sharesFiles(adapter);
  return {
    isOpaque,
    // The lab cannot translate addresses that it cannot read, or that the program signs or hashes.
    hasSharedEndpoints: isOpaque || usesPlaceholder(adapter, 'advertised'),
    keepsGossip: adapter['compares-hashes'] ?? false,
    hasDatagrams: adapter.transport === 'udp' || sharesFiles(adapter),
    isBypassed: !adapter.relayed,
  } satisfies Partial<ProxyOptions>;
}

export function sharesFiles(adapter: Adapter): boolean {
  return usesPlaceholder(adapter, 'shared');
}

/** Whether a seed is told its port or its number, by which it finds its row in the list. */
export function isToldItsRow(adapter: Adapter): boolean {
  const told = ['port', 'seed-port', 'number', 'index'] as const;
  return told.some((one) => usesPlaceholder(adapter, one, adapter.seed && [adapter.seed]));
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

/** What each node is told: its own address, the number of seeds, its intervals and neighbors. */
export function nodePlaceholders(
  { ip, port }: Address,
  timing: Timing,
  seedCount: number,
  neighbors: readonly Address[],
): PlaceholderValues {
  return {
    ip,
    port: String(port),
    'seeds-count': String(seedCount),
    'gossip-seconds': String(timing.gossipMs / 1_000),
    'gossip-count': String(timing.gossipCount),
    'liveness-seconds': String(timing.livenessMs / 1_000),
    strikes: String(timing.strikes),
    ...(neighbors.length > 0 && {
      neighbors: neighbors.map(formatAddress).join(','),
      'neighbor-ports': neighbors.map(({ port }) => port).join(','),
    }),
  };
}

export interface StartupOptions {
  readonly adapter: Adapter;
  readonly seeds: readonly NodeName[];
  /** Initial neighbors; empty if the programs find them on their own. */
  readonly links: readonly (readonly [NodeName, NodeName])[];
  readonly timing: Timing;
}

/** Works out what the nodes of a run are told, which depends on how they reach each other. */
export class StartupValues {
  readonly knownNodes: KnownNodes;

  constructor(
    private readonly run: StartupOptions,
    private readonly proxy: ProxyNetwork,
  ) {
    this.knownNodes = new KnownNodes(run.links);
  }

  async valuesFor(name: NodeName): Promise<PlaceholderValues> {
    const { proxy, run } = this;
    const { ports, hasSharedEndpoints } = proxy.options;
    const addressOf = (other: NodeName) =>
      run.adapter.relayed ? proxy.endpointFor(name, other) : ports.addressOf(other);
    const neighbors = await Promise.all(this.knownNodes.of(name).map(addressOf));
    const advertised = hasSharedEndpoints && (await proxy.advertisedAddressOf(name));
    return {
      ...nodePlaceholders(ports.addressOf(name), run.timing, run.seeds.length, neighbors),
      ...(advertised && { advertised: formatAddress(advertised) }),
    };
  }

  /** The seeds in a program's config file. Those that it runs itself have their own address. */
  seedsFor(role: NodeRole, client: NodeName, ownNodes: readonly NodeName[]): Promise<Address[]> {
    const { adapter, seeds } = this.run;
    // In a shared config file, each seed must find its own address.
    const isCommon = adapter.folder === 'shared';
    const own = !adapter.relayed || (isCommon && role === 'seed') ? seeds : ownNodes;
    // A seed that is not told its port takes the first address that is free, so its own is first.
    const isInOrder = role === 'peer' || isToldItsRow(adapter);
    const listed = isInOrder ? seeds : [...new Set([...ownNodes, ...seeds])];
    const addressOf = (seed: NodeName) =>
      own.includes(seed)
        ? this.proxy.options.ports.addressOf(seed)
        : this.proxy.endpointFor(isCommon ? undefined : client, seed);
    return Promise.all(listed.map(addressOf));
  }
}

export function needsOwnIps(adapter: Adapter): boolean {
  return adapter['own-ips'] || proxyModeFor(adapter).hasSharedEndpoints;
}
