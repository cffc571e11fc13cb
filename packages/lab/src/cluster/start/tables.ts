/** The tables of seeds and peers, and the order in which their columns shrink to fit a terminal. */
import { addressOf, formatIp, type NodeId } from '@hearsay/common/address';
import type { TerminalStyle } from '@hearsay/runtime/cli/colors';
import { type Columns, formatTable, type Variant } from '@hearsay/runtime/cli/text-table';
import type { Counters } from '@hearsay/web/model/network-event';
import type { LocalNode, NetworkState } from '../state/network-state.js';

const shrinkOrders = {
  seeds: 'log registrations node peers refused peers reports peers removals pid',
  peers:
    'log duplicates received reports node neighbors seeds neighbors seeds neighbors seeds ' +
    'reports strikes pid seeds made neighbors',
  mesh: 'log duplicates received node neighbors pings pings strikes pid pings made',
};

export function sortByPort(nodes: Iterable<LocalNode>): LocalNode[] {
  return [...nodes].sort((a, b) => addressOf(a.name).port - addressOf(b.name).port);
}

export class NodeTables {
  /** The IP that all nodes share, with its colon. It is empty if they have several. */
  private readonly sharedPrefix: string;

  constructor(
    private readonly network: NetworkState,
    private readonly logFiles: ReadonlyMap<NodeId, string>,
    private readonly style: TerminalStyle,
  ) {
    const names = [...network.seeds.keys(), ...network.peers.keys()];
    const [ip, ...others] = new Set(names.map((name) => addressOf(name).ip));
    this.sharedPrefix = ip === undefined || others.length > 0 ? '' : `${formatIp(ip)}:`;
  }

  /** The port alone if all nodes share one IP, and otherwise the whole address. */
  readonly shortName = (node: NodeId): string =>
    node.startsWith(this.sharedPrefix) ? node.slice(this.sharedPrefix.length) : node;

  seedLines(): string[] {
    return this.format('seed', this.network.seeds.values(), shrinkOrders.seeds, {
      peers: this.nodeList('registered peers', 'peers', ({ open }) => [...open.listed.keys()]),
      registrations: [counter('registrations'), undefined],
      reports: [counter('reports'), undefined],
      refused: [counter('refused', 'ignored'), undefined],
      removals: [counter('removals', 'removed'), undefined],
    });
  }

  peerLines(peers: Iterable<LocalNode> = this.network.peers.values()): string[] {
    const { isMesh } = this.network;
    const strikesOf = ({ open }: LocalNode) =>
      [...open.strike].map(([name, { count = 1 }]) => `${this.shortName(name)}:${count}`).join(' ');
    return this.format('peer', peers, isMesh ? shrinkOrders.mesh : shrinkOrders.peers, {
      ...(isMesh ? this.meshColumns() : this.rankedColumns()),
      made: [counter('made'), undefined],
      received: [counter('received'), counter('received', 'recv')],
      duplicates: [counter('duplicates'), counter('duplicates', 'dup')],
      ml: [counter('messageList', 'seen')],
      strikes: [['strikes', strikesOf], undefined],
      reports: isMesh ? [] : [counter('reports', 'reported'), counter('reports', 'rep'), undefined],
    });
  }

  private rankedColumns(): Columns<LocalNode> {
    return {
      seeds: this.nodeList('seeds', 'seeds', (peer) => this.network.seedsOf(peer)),
      neighbors: this.nodeList('neighbors', 'nbrs', (peer) => this.network.neighborsOf(peer)),
    };
  }

  /**
   * In a mesh, the table shows how many of the others are neighbors, and their round-trip times.
   */
  private meshColumns(): Columns<LocalNode> {
    const { knownPeers } = this.network;
    const share = (between: string) => (peer: LocalNode) => {
      const others = knownPeers.size - (knownPeers.has(peer.name) ? 1 : 0);
      return `${this.network.neighborsOf(peer).length}${between}${others}`;
    };
    const pings = (shown: number, isNamed = false) =>
      firstItems('pings, ms', shown, ({ exitKind, pings }) =>
        (exitKind === undefined ? [...pings] : [])
          .sort(([a], [b]) => (a < b ? -1 : 1))
          .map(([name, ms]) => (isNamed ? `${this.shortName(name)}:` : '') + formatPing(ms)),
      );
    return {
      neighbors: [
        ['neighbors', share(' of ')],
        ['nbrs', share('/')],
      ],
      pings: [pings(8, true), pings(8), pings(2), undefined],
    };
  }

  /** Shows the first eight, four or two nodes, then only their number, and at last nothing. */
  private nodeList(title: string, countTitle: string, listOf: (node: LocalNode) => NodeId[]) {
    const first = (shown: number) =>
      firstItems(title, shown, (node) => listOf(node).map(this.shortName).sort());
    const count: Variant<LocalNode> = [countTitle, (node) => `${listOf(node).length}`, 'right'];
    return [first(8), first(4), first(2), count, undefined];
  }

  /** Puts the columns that both tables have around those of one role. */
  private format(
    role: 'seed' | 'peer',
    shown: Iterable<LocalNode>,
    shrinkOrder: string,
    own: Columns<LocalNode>,
  ): string[] {
    const { network, logFiles } = this;
    const { columns: width, colors } = this.style;
    const nodes = sortByPort(shown);
    const states = nodes.map((node) => network.stateOf(node));
    const columns: Columns<LocalNode> = {
      node: [
        [role, ({ name }) => name],
        [role, ({ name }) => this.shortName(name)],
      ],
      pid: [['pid', ({ started }) => `${started.process}`, 'right'], undefined],
      state: [['state', (node) => states[nodes.indexOf(node)] as string]],
      ...own,
      log: [['log', ({ name }) => logFiles.get(name) ?? ''], undefined],
    };
    return formatTable(nodes, columns, shrinkOrder, width, (text, column, row) => {
      const state = states[row];
      if (row < 0 || state === 'removed') return colors.dim(text);
      if (column !== 'state') return text;
      if (state === 'running') return colors.green(text);
      return state === 'joining' ? colors.yellow(text) : colors.red(text);
    });
  }
}

function counter(key: keyof Counters, title: string = key): Variant<LocalNode> {
  return [title, ({ counters }) => String(counters[key]), 'right'];
}

/** Shows the first items of each node, and how many more there are. */
function firstItems(title: string, shown: number, itemsOf: (node: LocalNode) => string[]) {
  const cellOf = (node: LocalNode) => {
    const items = itemsOf(node);
    const more = items.length > shown ? ` +${items.length - shown}` : '';
    return items.slice(0, shown).join(' ') + more;
  };
  return [title, cellOf] as const;
}

/** The time is padded to a fixed width, so that the table does not jump. */
function formatPing(ms: number): string {
  return ms.toFixed(ms < 9.95 ? 1 : 0).padEnd(3);
}
