/**
 * Real Hearsay peers on the socket runtime, in one process. Only two things differ from normal use:
 * the graph decides which peers connect, and no peer sends messages by a timer.
 */
import { setTimeout as elapsed } from 'node:timers/promises';
import { type Address, formatAddress, type NodeId } from '@hearsay/common/address';
import type { Runtime } from '@hearsay/common/node/runtime';
import { Random } from '@hearsay/common/random';
import { signerOf } from '@hearsay/common/signatures';
import type { DiscoveryFactory } from '@hearsay/peer/neighbors/discovery';
import { Peer } from '@hearsay/peer/peer';
import type { PeerSettings } from '@hearsay/peer/settings/options';
import { colorsFor } from '@hearsay/runtime/cli/colors';
import { makeCredentials } from '@hearsay/runtime/keys/credentials';
import { NodeLog } from '@hearsay/runtime/log/node-log';
import {
  openSocketRuntime,
  type SocketRuntimeOptions,
} from '@hearsay/runtime/sockets/socket-runtime';
import { neighborsIn } from '../graph.js';
import type { LossyTraffic } from '../measuring/lossy-traffic.js';
import { trialFolder } from '../measuring/trial-folder.js';
import { checkMs, type InProcess, type ReceiptHandler, type System } from '../system.js';

export interface HearsayOptions {
  /** Whether the peers write no log files. */
  readonly hasNoLog?: boolean;
  /** With this, gossip travels in datagrams (`--transport udp`), which it counts and drops. */
  readonly traffic?: LossyTraffic;
  /** With this, all connections are encrypted (`--transport tls`). Users also sign by default. */
  readonly encryption?: { readonly isSigned: boolean };
}

export function hearsayInProcess(options: HearsayOptions = {}): System<InProcess> {
  return async (graph, onMessage) => {
    const logDir = options.hasNoLog ? undefined : trialFolder();
    const degrees = neighborsIn(graph).map(({ length }) => length);
    const targets = Array.from({ length: graph.nodes }, (): number[] => []);
    for (const [from, to] of graph.edges) targets[from]?.push(to);
    const nodes: BenchPeer[] = [];
    for (const [node, neighborsMax] of degrees.entries()) {
      const neighborsMin = Math.max(1, targets[node]?.length ?? 0);
      const neighbors = { neighborsMin, neighborsMax };
      nodes.push(await openPeer(node, neighbors, onMessage, logDir, options));
    }
    const before = process.cpuUsage();
    // The peers connect one after the other. If all did their handshakes at once on one processor,
    // these would time out.
    for (const [node, { peer, connectTo }] of nodes.entries()) {
      const own = targets[node]?.map((to) => (nodes[to] as BenchPeer).id) ?? [];
      while (!own.every((id) => peer.status().neighbors.includes(id))) {
        // The dial is repeated, since a peer that did not answer in time is retried after a pause.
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
  };
}

type BenchPeer = Awaited<ReturnType<typeof openPeer>>;

async function openPeer(
  node: number,
  neighbors: Pick<PeerSettings, 'neighborsMin' | 'neighborsMax'>,
  onMessage: ReceiptHandler,
  logDir: string | undefined,
  { traffic, encryption }: HearsayOptions,
) {
  const credentials = encryption && (await makeCredentials());
  const transport = traffic === undefined ? 'tcp' : 'udp';
  let log: NodeLog | undefined;
  let peer: Peer | undefined;
  const { discovery, connectTo } = fixedDiscovery();
  const options: SocketRuntimeOptions = {
    credentials,
    makeNode: (sockets, self) => {
      if (logDir !== undefined) log = openPeerLog(self, logDir);
      if (traffic !== undefined) observe(sockets, traffic);
      peer = new Peer({
        runtime: sockets,
        random: new Random(node),
        self,
        discovery,
        signer: credentials && encryption?.isSigned ? signerOf(credentials.privateKey) : undefined,
        udp: { secret: `${node}`, name: `${node}`, utcOffsetMsAt: () => 0 },
        settings: { ...neighbors, transport, gossipCount: 0, forwardsOnly: true },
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
  const opened = await openSocketRuntime({ ip: '127.0.0.1', port: 0 }, options, traffic && 'same');
  if (!opened.ok || peer === undefined) throw new Error('a peer cannot listen on loopback');
  const runtime = opened.value;
  return { id: formatAddress(runtime.listenAddress), peer, runtime, log, connectTo };
}

/** Replaces the seeds. The peer knows the peers that `connectTo` has named last, and dials them. */
function fixedDiscovery() {
  const nothing = (): void => {};
  let onChange = nothing;
  const fixed = {
    knownPeers: [] as readonly NodeId[],
    // Neighbors that the discovery does not know would be unlisted peers, with low rate limits.
    knows: () => true,
    canRefresh: false,
    registeredSeeds: [],
    describe: () => [],
    start: nothing,
    setNeedsPeers: nothing,
    refreshSoon: nothing,
    reportDead: nothing,
    leave: nothing,
    stop: nothing,
    resetAfterPause: nothing,
  };
  const discovery: DiscoveryFactory = (_, events) => {
    onChange = () => events.knownPeersChanged();
    return fixed;
  };
  const connectTo = (ids: readonly NodeId[]): void => {
    fixed.knownPeers = ids;
    onChange();
  };
  return { discovery, connectTo };
}

/** Makes the sockets of a peer count all bytes that they send, and lose datagrams. */
function observe(sockets: Runtime, traffic: LossyTraffic): void {
  traffic.applyTo(sockets);
  const send = sockets.send.bind(sockets);
  sockets.send = (connection, bytes) => {
    traffic.sent.linkBytes += bytes.length;
    return send(connection, bytes);
  };
}

/** Opens the log file of a peer as with `--quiet`, which prints nothing to the screen. */
export function openPeerLog(self: Address, logDir: string): NodeLog {
  return new NodeLog({
    role: 'peer',
    address: formatAddress(self),
    port: self.port,
    dir: logDir,
    format: 'text',
    screen: undefined,
    colors: colorsFor(process.stdout, process.env),
    // A peer that cannot log would be faster than a real one.
    warn: (line) => {
      throw new Error(line);
    },
  });
}
