/**
 * Real Hearsay peers on the socket runtime, in one process. Only two things differ from normal use:
 * the graph decides which peers connect, and no peer sends messages by a timer.
 */
import { setTimeout as elapsed } from 'node:timers/promises';
import { formatAddress, type NodeId } from '@hearsay/common/address';
import type { Runtime } from '@hearsay/common/node/runtime';
import { Random } from '@hearsay/common/random';
import { signerOf } from '@hearsay/common/signatures';
import type { PeerSettings } from '@hearsay/peer/context';
import { createPeer } from '@hearsay/peer/create-peer';
import type { Discovery, DiscoveryFactory } from '@hearsay/peer/neighbors/discovery';
import type { NeighborSelector } from '@hearsay/peer/neighbors/neighbor-selector';
import type { Peer } from '@hearsay/peer/peer';
import { makeCredentials } from '@hearsay/runtime/keys/credentials';
import type { NodeLog } from '@hearsay/runtime/log/node-log';
import {
  openSocketRuntime,
  type SocketRuntime,
  type SocketRuntimeOptions,
} from '@hearsay/runtime/sockets/socket-runtime';
import { type BenchGraph, neighborsIn } from './graph.js';
import { checkMs, type MeasuredCluster, type ReceiptHandler } from './measured-cluster.js';
import { openPeerLog } from './peer-log.js';

/** The default settings, except for the neighbors. */
const settings = {
  gossipIntervalMs: 5_000,
  gossipCount: 0,
  forwardsOnly: true,
  livenessIntervalMs: 13_000,
  strikesMax: 3,
  statusIntervalMs: 10_000,
};

/** Options for `--transport udp`. */
export interface UdpOptions {
  /** Places another runtime between a peer and its sockets. */
  wrapRuntime(sockets: Runtime): Runtime;
}

export interface HearsayOptions {
  /** The folder of the logs; none are written without it. */
  readonly logDir?: string;
  readonly udp?: UdpOptions;
  /** Encrypts all connections (`--transport tls`). */
  readonly encryption?: {
    /** Whether messages are signed, which is the default for users. */
    readonly isSigned: boolean;
  };
}

export async function openHearsay(
  graph: BenchGraph,
  onMessage: ReceiptHandler,
  options: HearsayOptions = {},
): Promise<MeasuredCluster> {
  const degrees = neighborsIn(graph).map(({ length }) => length);
  const targets = Array.from({ length: graph.nodes }, (): number[] => []);
  for (const [from, to] of graph.edges) targets[from]?.push(to);
  const nodes: BenchPeer[] = [];
  for (const [node, neighborsMax] of degrees.entries()) {
    const neighborsMin = Math.max(1, targets[node]?.length ?? 0);
    const neighbors = { neighborsMin, neighborsMax };
    nodes.push(await openPeer(node, neighbors, onMessage, options));
  }
  const before = process.cpuUsage();
  // One peer after the other: if all did their handshakes at once on one processor, these would
  // time out.
  for (const [node, { peer, connectTo }] of nodes.entries()) {
    const own = targets[node]?.map((to) => (nodes[to] as BenchPeer).id) ?? [];
    while (!own.every((id) => peer.status().neighbors.includes(id))) {
      // Repeats the dial, since a peer that did not answer in time is retried after a pause.
      connectTo(own);
      await elapsed(checkMs);
    }
  }
  const isWhole = () =>
    nodes.every(({ peer }, node) => peer.status().neighbors.length === degrees[node]);
  while (!isWhole()) await elapsed(checkMs);
  const { user, system } = process.cpuUsage(before);
  return {
    linkCpuMs: (user + system) / 1_000 / graph.edges.length,
    publish: (node, text) => nodes[node]?.peer.lineEntered(text),
    copies: () =>
      nodes.reduce((sum, { peer }) => {
        const { received, duplicates } = peer.status();
        return sum + received + duplicates;
      }, 0),
    close: async () => {
      for (const { runtime } of nodes) runtime.destroy();
      await Promise.all(nodes.map(({ log }) => log?.close()));
    },
  };
}

interface BenchPeer {
  readonly id: NodeId;
  readonly peer: Peer;
  readonly runtime: SocketRuntime;
  readonly log: NodeLog | undefined;
  /** Sets the peers to dial. */
  connectTo(ids: readonly NodeId[]): void;
}

/** Selects every eligible peer. */
const connectToAll: NeighborSelector = {
  pick: (union, isEligible, count) => union.filter(isEligible).slice(0, Math.max(0, count)),
};

async function openPeer(
  node: number,
  neighbors: Pick<PeerSettings, 'neighborsMin' | 'neighborsMax'>,
  onMessage: ReceiptHandler,
  { logDir, udp, encryption }: HearsayOptions,
): Promise<BenchPeer> {
  const credentials = encryption && (await makeCredentials());
  let log: NodeLog | undefined;
  let peer: Peer | undefined;
  let union: readonly NodeId[] = [];
  let unionChanged = (): void => {};
  const discovery: DiscoveryFactory = (_, events) => {
    unionChanged = () => events.knownPeersChanged();
    return fixedDiscovery(() => union);
  };
  const options: SocketRuntimeOptions = {
    credentials,
    makeNode: (sockets, self) => {
      if (logDir !== undefined) log = openPeerLog(self, logDir);
      peer = createPeer({
        runtime: udp?.wrapRuntime(sockets) ?? sockets,
        random: new Random(node),
        self,
        discovery,
        neighborSelector: connectToAll,
        signer: credentials && encryption?.isSigned ? signerOf(credentials.privateKey) : undefined,
        transport: udp === undefined ? 'tcp' : 'udp',
        udp: { secret: `${node}`, name: `${node}`, utcOffsetMsAt: () => 0 },
        settings: { ...settings, ...neighbors },
      });
      return peer;
    },
    log: {
      record: (record) => {
        log?.record(record);
        if (record.event === 'gossip-received') onMessage(record.message);
      },
    },
    print: () => {},
    onExit: () => {},
  };
  const opened = await openSocketRuntime({ ip: '127.0.0.1', port: 0 }, options, udp && 'same');
  if (!opened.ok || peer === undefined) throw new Error('a peer cannot listen on loopback');
  return {
    id: formatAddress(opened.value.listenAddress),
    peer,
    runtime: opened.value,
    log,
    connectTo: (ids) => {
      union = ids;
      unionChanged();
    },
  };
}

/** Replaces the seeds: the graph decides which peers are known. */
function fixedDiscovery(union: () => readonly NodeId[]): Discovery {
  const nothing = (): void => {};
  return {
    start: nothing,
    get knownPeers() {
      return union();
    },
    // Otherwise they would be unlisted peers, with low rate limits.
    knows: () => true,
    canRefresh: false,
    registeredSeeds: [],
    describe: () => [],
    setNeedsPeers: nothing,
    refreshSoon: nothing,
    reportDead: nothing,
    leave: nothing,
    stop: nothing,
    resetAfterPause: nothing,
  };
}
