/**
 * The tables of seeds and peers: their columns, and the order in which columns shrink on a narrow
 * terminal.
 */
import { addressOf, formatIp, type NodeId } from '@hearsay/common/address';
import type { Colors, TerminalStyle } from '@hearsay/runtime/cli/colors';
import {
  type CellPainter,
  type Column,
  type ColumnVariant,
  formatTable,
} from '@hearsay/runtime/cli/text-table';
import type { NetworkState } from './network-state.js';
import type { PeerState, SeedState } from './node-state.js';

/** Returns the short name of a node. */
export type NodeNamer = (node: NodeId) => string;

interface TableSource {
  readonly network: NetworkState;
  readonly logDir: string;
}

/** The port alone, if all nodes share one IP; otherwise the whole address. */
export function shortNamesFor(nodes: readonly (SeedState | PeerState)[]): NodeNamer {
  const [ip, ...others] = new Set(nodes.map((node) => addressOf(node.address).ip));
  if (ip === undefined || others.length > 0) return (node) => node;
  const prefix = `${formatIp(ip)}:`;
  return (node) => (node.startsWith(prefix) ? node.slice(prefix.length) : node);
}

export function sortByPort<N extends SeedState | PeerState>(nodes: Iterable<N>): N[] {
  return [...nodes].sort((a, b) => addressOf(a.address).port - addressOf(b.address).port);
}

export function seedTable(
  seeds: readonly SeedState[],
  { network, logDir }: TableSource,
  { columns, colors }: TerminalStyle,
  name: NodeNamer,
): string[] {
  const states = seeds.map((seed) => network.stateOf(seed));
  const builder = new ColumnBuilder(seeds);
  const table: Record<string, readonly (ColumnVariant | undefined)[]> = {
    node: builder.nodeNames('seed', name),
    pid: [builder.number('pid', (seed) => seed.process), undefined],
    state: [{ title: 'state', cells: states }],
    peers: builder.nodeLists('registered peers', 'peers', name, (seed) => seed.peers),
    registrations: [builder.number('registrations', (seed) => seed.registrations), undefined],
    reports: [builder.number('reports', (seed) => seed.reports), undefined],
    refused: [builder.number('ignored', (seed) => seed.refused), undefined],
    removals: [builder.number('removed', (seed) => seed.removals), undefined],
    log: builder.logPaths(logDir),
  };
  const shrinkOrder = [
    ...['log', 'registrations', 'node', 'peers', 'refused', 'peers', 'reports'],
    ...['peers', 'removals', 'pid'],
  ];
  return formatTable(toColumns(table), shrinkOrder, columns, statePainter(states, colors));
}

/** Columns in the order in which they shrink. */
const shrinkOrderWithSeeds = [
  ...['log', 'duplicates', 'received', 'reports', 'node', 'neighbors', 'seeds', 'neighbors'],
  ...['seeds', 'neighbors', 'seeds', 'reports', 'strikes', 'pid', 'seeds', 'made', 'neighbors'],
];
const shrinkOrderInMesh = [
  ...['log', 'duplicates', 'received', 'node', 'neighbors', 'pings', 'pings'],
  ...['strikes', 'pid', 'pings', 'made'],
];

export function peerTable(
  peers: readonly PeerState[],
  { network, logDir }: TableSource,
  { columns, colors }: TerminalStyle,
  name: NodeNamer,
): string[] {
  const states = peers.map((peer) => network.stateOf(peer));
  const builder = new ColumnBuilder(peers);
  const received = (peer: PeerState): number => peer.received;
  const duplicates = (peer: PeerState): number => peer.duplicates;
  const reports = (peer: PeerState): number => peer.reports;
  const { isMesh } = network;
  const connectionColumns = isMesh
    ? meshColumns(builder, network, name)
    : {
        seeds: builder.nodeLists('seeds', 'seeds', name, (peer) => network.seedsOf(peer)),
        neighbors: builder.nodeLists('neighbors', 'nbrs', name, (peer) =>
          network.neighborsOf(peer),
        ),
      };
  const table: Record<string, readonly (ColumnVariant | undefined)[]> = {
    node: builder.nodeNames('peer', name),
    pid: [builder.number('pid', (peer) => peer.process), undefined],
    state: [{ title: 'state', cells: states }],
    ...connectionColumns,
    made: [builder.number('made', (peer) => peer.made), undefined],
    received: [builder.number('received', received), builder.number('recv', received)],
    duplicates: [builder.number('duplicates', duplicates), builder.number('dup', duplicates)],
    ml: [builder.number('seen', (peer) => peer.messageList)],
    strikes: [builder.text('strikes', (peer) => strikesOf(peer, name)), undefined],
    reports: isMesh
      ? [undefined]
      : [builder.number('reported', reports), builder.number('rep', reports), undefined],
    log: builder.logPaths(logDir),
  };
  const shrinkOrder = isMesh ? shrinkOrderInMesh : shrinkOrderWithSeeds;
  return formatTable(toColumns(table), shrinkOrder, columns, statePainter(states, colors));
}

/** Neighbors out of all other peers, and their round-trip times. */
function meshColumns(
  builder: ColumnBuilder<PeerState>,
  network: NetworkState,
  name: NodeNamer,
): Record<string, (ColumnVariant | undefined)[]> {
  const { knownPeers } = network;
  const share = (peer: PeerState, between: string): string => {
    const others = knownPeers.size - (knownPeers.has(peer.address) ? 1 : 0);
    return `${network.neighborsOf(peer).size}${between}${others}`;
  };
  const title = 'pings, ms';
  return {
    neighbors: [
      builder.text('neighbors', (peer) => share(peer, ' of ')),
      builder.text('nbrs', (peer) => share(peer, '/')),
    ],
    pings: [
      builder.firstItems(title, 8, (peer) => pingsOf(peer, (neighbor) => `${name(neighbor)}:`)),
      builder.firstItems(title, 8, (peer) => pingsOf(peer)),
      builder.firstItems(title, 2, (peer) => pingsOf(peer)),
      undefined,
    ],
  };
}

/** Builds the variants of a column. */
class ColumnBuilder<N extends SeedState | PeerState> {
  constructor(private readonly nodes: readonly N[]) {}

  text(title: string, cellOf: (node: N) => string): ColumnVariant {
    return { title, cells: this.nodes.map(cellOf) };
  }

  number(title: string, countOf: (node: N) => number): ColumnVariant {
    return { ...this.text(title, (node) => String(countOf(node))), align: 'right' };
  }

  /** The first items of each node, and how many more there are. */
  firstItems(title: string, shown: number, textsOf: (node: N) => readonly string[]): ColumnVariant {
    return this.text(title, (node) => {
      const texts = textsOf(node);
      const hidden = texts.length - shown;
      return hidden > 0 ? `${texts.slice(0, shown).join(' ')} +${hidden}` : texts.join(' ');
    });
  }

  /** The address, or the short name. */
  nodeNames(title: string, name: NodeNamer): ColumnVariant[] {
    return [
      this.text(title, (node) => node.address),
      this.text(title, (node) => name(node.address)),
    ];
  }

  /** The first eight, four or two nodes, their number, or nothing. */
  nodeLists(
    title: string,
    countTitle: string,
    name: NodeNamer,
    listOf: (node: N) => ReadonlySet<NodeId>,
  ): (ColumnVariant | undefined)[] {
    const firstNodes = (shown: number): ColumnVariant =>
      this.firstItems(title, shown, (node) => [...listOf(node)].map(name).sort());
    const count = this.number(countTitle, (node) => listOf(node).size);
    return [firstNodes(8), firstNodes(4), firstNodes(2), count, undefined];
  }

  logPaths(logDir: string): (ColumnVariant | undefined)[] {
    const fileOf = ({ role, address }: N): string =>
      `${logDir}/${role}log_${addressOf(address).port}.txt`;
    return [this.text('log', fileOf), undefined];
  }
}

function toColumns(
  table: Readonly<Record<string, readonly (ColumnVariant | undefined)[]>>,
): Column[] {
  return Object.entries(table).map(([name, variants]) => ({ name, variants }));
}

function strikesOf(peer: PeerState, name: NodeNamer): string {
  return [...peer.strikes].map(([neighbor, strikes]) => `${name(neighbor)}:${strikes}`).join(' ');
}

/** Padded to a fixed width, so that the table does not jump. */
function pingsOf({ exitKind, pings }: PeerState, prefixOf: NodeNamer = () => ''): string[] {
  if (exitKind !== undefined) return [];
  const sorted = [...pings].sort(([a], [b]) => (a < b ? -1 : 1));
  return sorted.map(
    ([neighbor, ms]) => prefixOf(neighbor) + ms.toFixed(ms < 9.95 ? 1 : 0).padEnd(3),
  );
}

function statePainter(states: readonly string[], colors: Colors): CellPainter {
  return (text, column, row) => {
    if (row < 0) return colors.dim(text);
    const state = states[row] ?? '';
    if (state === 'removed') return colors.dim(text);
    if (column !== 'state') return text;
    if (state === 'running') return colors.green(text);
    return state === 'joining' ? colors.yellow(text) : colors.red(text);
  };
}
